//! Checks that a restored state signs tokens that relying parties can verify.

use raft_store_core::{AbortError, StoredRecord, View};
use serde_json::{Value, json};

use crate::realms::realm::{self, Realms};
use crate::tokens::keys::KeyCache;

/// Signs a token with each realm's key and verifies it with the published key, as a relying party would. Returns one
/// error message for each realm that fails. The state's sealed fields must be readable.
///
/// # Errors
/// When storage fails, or a private key cannot be unsealed.
pub fn check_signing(view: &View<'_>) -> Result<Vec<String>, AbortError> {
    let keys = KeyCache::new();
    let mut errors = Vec::new();
    for realm in realm::list_recoverable(view)? {
        if let Err(reason) = sign_and_verify(view, &keys, &realm)? {
            errors.push(format!("realm {}: {reason}", realm.key));
        }
    }
    Ok(errors)
}

fn sign_and_verify(
    view: &View<'_>,
    keys: &KeyCache,
    realm: &StoredRecord<Realms>,
) -> Result<Result<(), String>, AbortError> {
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
            verifier.verify::<Value>(&token, &realm.row.issuer).map(drop).map_err(|error| error.to_string())
        }
        Err(none) => Err(none.to_string()),
    })
}
