//! Fuzzes the content of a validly signed SAML assertion, which any member of a federation can choose.

use woad_saml::fuzz::read_assertion_expiry;

use crate::Target;
use crate::saml_fixture::{
    NOW, REQUEST_ID, XML_TOKENS, find_element, local_sp, plain_response, remove_outer_signature,
};

/// An assertion's maximum age, plus the tolerated clock skew at its start and at its end, in seconds.
const MAX_REMAINING_SECS: u64 = 3600 + 2 * 300;

pub(super) const TARGET: Target =
    Target { name: "saml_assertion", run: target, seeds, dictionary: XML_TOKENS, rounds: 3000 };

fn seeds() -> Vec<Vec<u8>> {
    let assertion = remove_outer_signature(find_element(&plain_response(), "saml:Assertion"));
    let with_session_limit =
        assertion.replace(" SessionIndex=", " SessionNotOnOrAfter=\"2027-01-01T09:00:00.5+01:00\" SessionIndex=");
    let seeds = crate::text_seeds(&[&assertion, &with_session_limit]);
    for seed in &seeds {
        read_assertion_expiry(seed, &local_sp(), REQUEST_ID, NOW).expect("each seed must be accepted");
    }
    seeds
}

/// Checks that an accepted assertion is rejected from its reported expiry on. Its use is remembered only until then, so
/// it could otherwise be replayed.
pub fn target(data: &[u8]) {
    let sp = local_sp();
    let Some(expires_at) = read_assertion_expiry(data, &sp, REQUEST_ID, NOW) else { return };
    assert!(NOW < expires_at && expires_at <= NOW + MAX_REMAINING_SECS);
    assert_eq!(read_assertion_expiry(data, &sp, REQUEST_ID, expires_at), None);
}
