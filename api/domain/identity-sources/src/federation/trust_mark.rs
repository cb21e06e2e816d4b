//! Trust marks (OpenID Federation §7): attestations about an entity by an issuer that the trust anchor accepts.

use serde::Deserialize;
use serde_json::Value;
use woad_identity::clients::client::KeySet;
use woad_identity::protocols::openid_federation::decode_unverified;

use super::statement::{expiry_if_current, is_signed_by};
use super::trust_chain::TrustChain;

/// The maximum number of marks of one type that are checked. Each may have a different issuer, whose trust chain must
/// be fetched.
const MAX_MARKS_PER_TYPE: usize = 2;

/// The claims of a trust mark or of a delegation.
#[derive(Clone, Debug, Deserialize)]
struct TrustMarkClaims {
    iss: String,
    sub: String,
    trust_mark_type: String,
    iat: Option<f64>,
    exp: Option<f64>,
    delegation: Option<String>,
}

/// A trust mark, valid only with its issuer's signature.
#[derive(Clone, Debug)]
pub struct TrustMark {
    jwt: String,
    /// The issuer's entity ID.
    pub issuer: String,
    /// The expiry time.
    pub expires_at: u64,
}

/// Returns the unverified claims and the expiry time of a JWT, if it has this trust mark type and subject and is
/// currently valid.
fn parse_current_claims(jwt: &str, mark_type: &str, subject: &str, now_secs: u64) -> Option<(TrustMarkClaims, u64)> {
    let claims = decode_unverified::<TrustMarkClaims>(jwt)
        .filter(|claims| claims.trust_mark_type == mark_type && claims.sub == subject)?;
    expiry_if_current(claims.iat, claims.exp, now_secs).map(|expires_at| (claims, expires_at))
}

impl TrustChain {
    /// Returns the leaf's trust marks of one type. If the trust anchor lists no issuers for the type, only the anchor
    /// may issue it.
    #[must_use]
    pub fn trust_marks(&self, mark_type: &str, now_secs: u64) -> Vec<TrustMark> {
        let anchor = &self.anchor.claims;
        let parse_mark = |text: &str| {
            let (claims, mut expires_at) = parse_current_claims(text, mark_type, self.leaf.subject(), now_secs)?;
            let issuers = anchor.trust_mark_issuers.get(mark_type);
            issuers
                .map_or(claims.iss == anchor.sub, |list| list.is_empty() || list.contains(&claims.iss))
                .then_some(())?;
            if let Some(owner) = anchor.trust_mark_owners.get(mark_type) {
                let jwt = claims.delegation.as_ref()?;
                let keys = KeySet::parse(&owner.get("jwks")?.to_string()).ok()?;
                let (delegation, delegation_expires_at) = parse_current_claims(jwt, mark_type, &claims.iss, now_secs)?;
                (*owner.get("sub")? == delegation.iss && is_signed_by(&keys, jwt, "trust-mark-delegation+jwt"))
                    .then_some(())?;
                expires_at = expires_at.min(delegation_expires_at);
            }
            Some(TrustMark { jwt: text.to_owned(), issuer: claims.iss, expires_at })
        };
        let list =
            self.leaf.claims.trust_marks.iter().filter_map(|entry| entry.get("trust_mark").and_then(Value::as_str));
        list.filter_map(parse_mark).take(MAX_MARKS_PER_TYPE).collect()
    }

    /// Returns whether a trust mark was issued and signed by this chain's leaf or by its trust anchor.
    #[must_use]
    pub fn has_issued(&self, trust_mark: &TrustMark) -> bool {
        let issuer = [&self.leaf, &self.anchor].into_iter().find(|statement| statement.subject() == trust_mark.issuer);
        issuer.is_some_and(|issuer| is_signed_by(&issuer.keys, &trust_mark.jwt, "trust-mark+jwt"))
    }
}
