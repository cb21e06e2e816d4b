//! Checks that a restored state signs tokens that relying parties can verify.

use raft_store_core::{Abort, Stored, View};
use serde_json::{Value, json};

use crate::keys::KeyCache;
use crate::realm::{self, Realms};

/// Signs a token with each realm's key and verifies it with the published key, as a relying party would. Returns one
/// error message for each realm that fails. The state's sealed fields must be readable.
///
/// # Errors
/// When storage fails, or a private key cannot be unsealed.
pub fn signing_faults(view: &View<'_>) -> Result<Vec<String>, Abort> {
    let keys = KeyCache::new();
    let mut faults = Vec::new();
    for realm in realm::list(view)? {
        if let Err(why) = signs(view, &keys, &realm)? {
            faults.push(format!("realm {}: {why}", realm.key));
        }
    }
    Ok(faults)
}

fn signs(view: &View<'_>, keys: &KeyCache, realm: &Stored<Realms>) -> Result<Result<(), String>, Abort> {
    let signer = match keys.signer(view, &realm.key, realm.row.access_token_alg()?)? {
        Ok(signer) => signer,
        Err(none) => return Ok(Err(none.to_string())),
    };
    let claims = json!({ "iss": realm.row.issuer, "sub": "restore drill", "exp": 0 });
    let token = match signer.sign_jwt(claims.to_string().as_bytes()) {
        Ok(token) => token,
        Err(error) => return Ok(Err(error.to_string())),
    };
    Ok(match keys.verifier(view, &realm.key, signer.kid())? {
        Ok(verifier) => {
            verifier.verify::<Value>(&token, &realm.row.issuer).map(drop).map_err(|fault| fault.to_string())
        }
        Err(none) => Err(none.to_string()),
    })
}
