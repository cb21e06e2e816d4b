//! The public key set (RFC 7517 §5).

use raft_store_core::{AbortError, Read};

use super::record::{KeyState, SigningAlg};
use super::rsa_variant;
use crate::ids::RealmId;
use crate::realms::realm;

/// Renders the key set with the public part of every key that signs or verifies, ordered by ID. An RSA key appears once
/// for each ID token algorithm that a client has chosen.
///
/// # Errors
/// When storage fails.
pub fn render_jwks(read: &dyn Read, realm: &RealmId) -> Result<String, AbortError> {
    let client_algs = realm::get(read, realm)?.map(|realm| realm.row.id_token_algs()).transpose()?.unwrap_or_default();
    let variants: Vec<_> = client_algs.into_iter().filter(|alg| alg.is_rsa_variant()).collect();
    let mut keys = Vec::new();
    for key in super::list(read, realm)? {
        if key.row.state()? == KeyState::Retired {
            continue;
        }
        if key.row.alg()? == SigningAlg::Rs256 {
            for alg in &variants {
                keys.push(rsa_variant::render_jwk(&key.key.1, &key.row.public_jwk, *alg)?);
            }
        }
        keys.push(key.row.public_jwk);
    }
    // Each key is already a JSON object.
    Ok(format!(r#"{{"keys":[{}]}}"#, keys.join(",")))
}
