//! Entry points for the fuzz targets in `tests/fuzz`. Not part of the crate's API.

use crate::local_sp::LocalSp;
use crate::verify_assertion::VerifiedAssertion;
use crate::xml::{self, NamespaceScope};

/// Reads an assertion as if its signature had been verified, and returns the time from which it would be rejected.
/// Any member of a federation can sign any content.
#[must_use]
pub fn read_assertion_expiry(assertion: &[u8], sp: &LocalSp<'_>, in_response_to: &str, now_secs: u64) -> Option<u64> {
    let element = xml::parse(assertion, NamespaceScope::default()).ok()?;
    VerifiedAssertion::from_element(&element, sp, "", in_response_to, now_secs).ok().map(|read| read.expires_at)
}
