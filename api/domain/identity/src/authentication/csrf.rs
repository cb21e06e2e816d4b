//! CSRF tokens: the proof that a form was shown to the browser that posts it.
//!
//! A token is bound to a secret that only that browser has: its session token or, before sign-in, the token of a
//! dedicated cookie.

use std::time::Duration;

use raft_store_core::{AbortError, Read};
use subtle::ConstantTimeEq;

use crate::authentication::continuation::{self, ContinuationKind};
use crate::ids::RealmId;
use crate::opaque_token::TokenHash;

/// How long a form may stay open. This equals the default session lifetime.
pub const MAX_FORM_AGE: Duration = Duration::from_hours(12);

/// Issues a CSRF token for a form that is shown to this browser.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn issue_token(read: &dyn Read, realm: &RealmId, browser: &TokenHash) -> Result<String, AbortError> {
    continuation::sign(read, realm, ContinuationKind::Csrf, browser.as_bytes())
}

/// Returns whether a posted token was issued for this browser within [`MAX_FORM_AGE`].
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn verify_token(read: &dyn Read, realm: &RealmId, browser: &TokenHash, posted: &str) -> Result<bool, AbortError> {
    let verified = continuation::verify(read, realm, ContinuationKind::Csrf, posted, MAX_FORM_AGE)?;
    Ok(verified.is_some_and(|verified| verified.payload.ct_eq(browser.as_bytes()).into()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{TestRealm, vo};

    #[test]
    fn token_is_valid_only_for_its_browser_and_until_it_expires() {
        let fixture = TestRealm::new();
        let own_session_hash = TokenHash::digest(b"mine");
        let yours = TokenHash::digest(b"yours");
        let csrf_token = fixture.store.with_view(|view| issue_token(view, &vo(), &own_session_hash)).unwrap();
        let is_valid =
            |browser| fixture.store.with_view(|view| verify_token(view, &vo(), browser, &csrf_token)).unwrap();
        assert!(is_valid(&own_session_hash));
        assert!(!is_valid(&yours));
        fixture.advance_seconds(MAX_FORM_AGE.as_secs() + 1);
        assert!(!is_valid(&own_session_hash));
    }
}
