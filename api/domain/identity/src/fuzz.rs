//! Entry points for the fuzz targets in `tests/fuzz`. Not part of the crate's interface.

use zeroize::Zeroizing;

use crate::authorize::registered;
use crate::ids::Kid;
use crate::keys::{GeneratedKey, SigningAlg};
use crate::policy::scope_matches;
use crate::scope::{Scope, ScopePath};

pub use crate::policy::{Matching, Rule};

/// Returns the registered redirect URI that `sent` matches.
#[must_use]
pub fn registered_redirect<'a>(known: &'a [String], sent: &str) -> Option<&'a str> {
    registered(false, known, sent)
}

/// Builds a signing key from externally generated material.
#[must_use]
pub fn key(kid: Kid, alg: SigningAlg, public_jwk: String, pkcs8: Vec<u8>) -> GeneratedKey {
    GeneratedKey { kid, alg, public_jwk, private_key: Zeroizing::new(pkcs8) }
}

/// Returns the normal form of a scope's path.
#[must_use]
pub fn scope_path(text: &str) -> Option<String> {
    ScopePath::parse(text).ok().map(|path| path.as_str().to_owned())
}

/// Whether a policy for this single scope matches `asked`. `None` if no such policy can exist.
#[must_use]
pub fn policy_matches(matching: Matching, rule: Rule, scope: &str, asked: &Scope) -> Option<bool> {
    scope_matches(matching, rule, scope, asked)
}
