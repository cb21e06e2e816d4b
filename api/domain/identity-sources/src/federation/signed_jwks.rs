//! The key set at an entity's `signed_jwks_uri` (OpenID Federation §5.2.1).

use serde::Deserialize;
use serde_json::{Value, json};
use woad_identity::protocols::openid_federation::decode_unverified;

use super::statement::{expiry_if_current, is_signed_by};
use super::trust_chain::TrustChain;

#[derive(Deserialize)]
struct SignedJwksClaims {
    iss: String,
    sub: String,
    keys: Vec<Value>,
    iat: Option<f64>,
    exp: Option<f64>,
}

impl TrustChain {
    /// Verifies a key set that the leaf has signed with a federation key. Returns it as a JWKS, with its expiry time.
    ///
    /// # Errors
    /// A description of why the key set is invalid.
    pub fn verify_signed_jwks(&self, jwt: &str, now_secs: u64) -> Result<(Value, u64), String> {
        let id = self.leaf.subject();
        let claims = decode_unverified::<SignedJwksClaims>(jwt.trim())
            .filter(|claims| {
                claims.iss == id && claims.sub == id && is_signed_by(&self.leaf.keys, jwt.trim(), "jwk-set+jwt")
            })
            .ok_or_else(|| format!("signed_jwks_uri has no key set that {id} has signed about itself"))?;
        let expires_at = expiry_if_current(claims.iat.or(Some(0.0)), claims.exp, now_secs);
        Ok((
            json!({ "keys": claims.keys }),
            expires_at.ok_or("the key set at signed_jwks_uri has expired or is not valid yet")?,
        ))
    }
}
