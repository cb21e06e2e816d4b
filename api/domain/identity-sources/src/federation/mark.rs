//! Trust marks (§7): what somebody whom the anchor allows it attests of an entity.

use serde::Deserialize;
use serde_json::Value;
use woad_identity::client::KeySet;
use woad_identity::federation::unverified;

use super::chain::Chain;
use super::statement::{end_if_current, has_signed};

/// Marks of one type that are looked at: each may have another issuer, whose chain has to be fetched.
const MAX_OF_TYPE: usize = 2;

/// Those of a mark, or of a delegation.
#[derive(Clone, Debug, Deserialize)]
struct Claims {
    iss: String,
    sub: String,
    trust_mark_type: String,
    iat: Option<f64>,
    exp: Option<f64>,
    delegation: Option<String>,
}

/// One that counts if its issuer has signed it.
#[derive(Clone, Debug)]
pub struct Mark {
    text: String,
    /// Its issuer's entity id.
    pub issuer: String,
    /// When it ends.
    pub ends: u64,
}

/// The claims of a JWT of this type about this entity, and when it ends, if it counts now.
fn read(jwt: &str, (kind, subject): (&str, &str), now: u64) -> Option<(Claims, u64)> {
    let claims = unverified::<Claims>(jwt).filter(|claims| claims.trust_mark_type == kind && claims.sub == subject)?;
    end_if_current(claims.iat, claims.exp, now).map(|ends| (claims, ends))
}

impl Chain {
    /// The entity's marks of a type. A type for which the anchor names no issuers is the anchor's alone to issue.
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

    /// Whether a mark is the signed work of this chain's entity, or of its anchor.
    #[must_use]
    pub fn has_issued(&self, mark: &Mark) -> bool {
        let issuer = [&self.own, &self.anchor].into_iter().find(|one| one.subject() == mark.issuer);
        issuer.is_some_and(|issuer| has_signed(&issuer.keys, &mark.text, "trust-mark+jwt"))
    }
}
