//! Decides whether two email addresses reach the same mailbox.
//!
//! [`fold::email`](super::fold::email) keeps similar addresses from belonging to different accounts, and also equates
//! addresses of different domains, such as `straße.example` and `strasse.example`. Use it to find an account. Use this
//! module to decide which address an emailed secret has verified.

use unicode_normalization::UnicodeNormalization;

/// Returns the address in the form in which accounts store it and emails are sent to it (NFC).
#[must_use]
pub fn normalise(address: &str) -> String {
    address.nfc().collect()
}

/// Returns the form in which mailboxes are compared. Only the case of ASCII letters is ignored.
#[must_use]
pub fn key(address: &str) -> String {
    normalise(address).to_ascii_lowercase()
}

/// Returns whether both addresses reach the same mailbox.
#[must_use]
pub fn is_same(left: &str, other: &str) -> bool {
    key(left) == key(other)
}

/// Returns the SHA-256 of [`key`], which ties a secret to a mailbox without storing the address.
pub(crate) fn digest(address: &str) -> Vec<u8> {
    aws_lc_rs::digest::digest(&aws_lc_rs::digest::SHA256, key(address).as_bytes()).as_ref().to_vec()
}
