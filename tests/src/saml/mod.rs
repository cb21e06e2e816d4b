//! SAML documents as other software produces them: fictitious identity providers and federations, signed and encrypted
//! by `xmlsec1`.

mod key;
mod metadata;
mod response;

use std::time::{SystemTime, UNIX_EPOCH};

use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;

pub use key::{SamlKey, encrypted, is_installed, signature};
pub use metadata::{entity, entity_id, federation};
pub use response::Saying;

/// Returns the current Unix time in seconds.
#[must_use]
pub fn now() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs()
}

/// Formats the time `from_now` seconds from now as a SAML timestamp.
#[must_use]
pub fn instant(from_now: i64) -> String {
    (OffsetDateTime::now_utc() + time::Duration::seconds(from_now)).format(&Rfc3339).unwrap_or_default()
}
