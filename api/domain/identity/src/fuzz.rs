//! Entry points for the fuzz targets in `tests/fuzz`. Not part of the crate's interface.

use raft_store_core::Timestamp;
use zeroize::Zeroizing;

use crate::clients::client::{Client, RequestObject, RequestObjectError};
use crate::ids::Kid;
use crate::protocols::oauth::authorize::find_registered_uri;
use crate::tokens::keys::{GeneratedKey, SigningAlg};
use crate::tokens::scope::Scope;
use crate::tokens::scope_policy::scope_matches;

pub use crate::tokens::scope_policy::{MatchingPolicy, PolicyRule};

/// Returns the registered redirect URI that `sent` matches.
#[must_use]
pub fn match_redirect_uri<'a>(registered_uris: &'a [String], sent: &str) -> Option<&'a str> {
    let allow_localhost = false;
    find_registered_uri(allow_localhost, registered_uris, sent)
}

/// Builds a signing key from externally generated material.
#[must_use]
pub fn build_key(kid: Kid, alg: SigningAlg, public_jwk: String, pkcs8: Vec<u8>) -> GeneratedKey {
    GeneratedKey { kid, alg, public_jwk, private_key: Zeroizing::new(pkcs8) }
}

/// Whether a policy for this single scope matches `requested`. `None` if no such policy can exist.
#[must_use]
pub fn policy_matches(matching: MatchingPolicy, rule: PolicyRule, scope: &str, requested: &Scope) -> Option<bool> {
    scope_matches(matching, rule, scope, requested)
}

/// Parses and verifies a request object of a client that has an inline key set, and returns the request's parameters.
///
/// # Errors
/// See [`RequestObjectError`].
pub fn verify_request_object(
    text: &str,
    client_id: &str,
    client: &Client,
    issuer: &str,
    now: Timestamp,
) -> Result<Vec<(String, String)>, RequestObjectError> {
    RequestObject::parse(text, client_id)?.verify(client, None, issuer, now)
}
