//! SAML documents as other software produces them: fictitious identity providers and federations, signed and encrypted
//! by `xmlsec1`.

mod key;
mod metadata;
mod response;

use std::time::{SystemTime, UNIX_EPOCH};

use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;

pub use key::{SamlKey, encrypt_element, is_installed, signature_template};
pub use metadata::{entity_descriptor, entity_id, federation_metadata};
pub use response::SamlResponseBuilder;

/// Returns the current Unix time in seconds.
#[must_use]
pub fn unix_now() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs()
}

/// Formats the time `offset_seconds` seconds from now as a SAML timestamp.
#[must_use]
pub fn format_instant(offset_seconds: i64) -> String {
    (OffsetDateTime::now_utc() + time::Duration::seconds(offset_seconds)).format(&Rfc3339).unwrap_or_default()
}
