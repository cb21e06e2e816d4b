//! Trust marks (§7): attestations about an entity by an issuer that the trust anchor accepts.

use serde::Deserialize;
use serde_json::Value;
use woad_identity::client::KeySet;
use woad_identity::federation::unverified;

use super::chain::Chain;
use super::statement::{end_if_current, has_signed};

/// The maximum number of marks of one type that are checked. Each may have a different issuer, whose trust chain must
/// be fetched.
const MAX_OF_TYPE: usize = 2;

/// The claims of a trust mark or of a delegation.
#[derive(Clone, Debug, Deserialize)]
struct Claims {
    iss: String,
    sub: String,
    trust_mark_type: String,
    iat: Option<f64>,
    exp: Option<f64>,
    delegation: Option<String>,
}

/// A trust mark, valid only with its issuer's signature.
#[derive(Clone, Debug)]
pub struct Mark {
    text: String,
    /// The issuer's entity ID.
    pub issuer: String,
    /// The expiry time.
    pub ends: u64,
}

/// Returns the unverified claims and the expiry time of a JWT, if it has this trust mark type and subject and is
/// currently valid.
fn read(jwt: &str, (kind, subject): (&str, &str), now: u64) -> Option<(Claims, u64)> {
    let claims = unverified::<Claims>(jwt).filter(|claims| claims.trust_mark_type == kind && claims.sub == subject)?;
    end_if_current(claims.iat, claims.exp, now).map(|ends| (claims, ends))
}

impl Chain {
    /// Returns the leaf's trust marks of one type. If the trust anchor lists no issuers for the type, only the anchor
    /// may issue it.
    #[must_use]
    pub fn marks(&self, kind: &str, now: u64) -> Vec<Mark> {
        let anchor = &self.anchor.claims;
        let mark = |text: &str| {
            let (claims, mut ends) = read(text, (kind, self.own.subject()), now)?;
            let issuers = anchor.trust_mark_issuers.get(kind);
            issuers.map_or(claims.iss == anchor.sub, |all| all.is_empty() || all.contains(&claims.iss)).then_some(())?;
            if let Some(owner) = anchor.trust_mark_owners.get(kind) {
                let (jwt, keys) = (claims.delegation.as_ref()?, KeySet::parse(&owner.get("jwks")?.to_string()).ok()?);
                let (delegation, until) = read(jwt, (kind, &claims.iss), now)?;
                (*owner.get("sub")? == delegation.iss && has_signed(&keys, jwt, "trust-mark-delegation+jwt"))
                    .then_some(())?;
                ends = ends.min(until);
            }
            Some(Mark { text: text.to_owned(), issuer: claims.iss, ends })
        };
        let all = self.own.claims.trust_marks.iter().filter_map(|one| one.get("trust_mark").and_then(Value::as_str));
        all.filter_map(mark).take(MAX_OF_TYPE).collect()
    }

    /// Returns whether a trust mark was issued and signed by this chain's leaf or by its trust anchor.
    #[must_use]
    pub fn has_issued(&self, mark: &Mark) -> bool {
        let issuer = [&self.own, &self.anchor].into_iter().find(|one| one.subject() == mark.issuer);
        issuer.is_some_and(|issuer| has_signed(&issuer.keys, &mark.text, "trust-mark+jwt"))
    }
}
