//! Carries the message of a hook's denial from an application's host to the error page on the realm's host.
//!
//! It travels in a URL. Encryption keeps it out of access logs, and keeps other sites from putting their own text on
//! the page.

use raft_store_core::{AbortError, Read};

use crate::authentication::continuation::{self, ContinuationKind};
use crate::ids::RealmId;

const LIFETIME_MS: u64 = 10 * 60 * 1000;

/// Encrypts a message. The result is URL-safe. `nonce` must be fresh random bytes.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn encrypt_denial_message(
    read: &dyn Read,
    realm: &RealmId,
    message: &str,
    nonce: [u8; 12],
) -> Result<String, AbortError> {
    let payload = [&read.now().plus_ms(LIFETIME_MS).0.to_be_bytes(), message.as_bytes()].concat();
    continuation::encrypt(read, realm, ContinuationKind::DenialMessage, &[], payload, nonce)
}

/// Returns the message, or `None` unless [`encrypt_denial_message`] has recently produced the text for this realm.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn decrypt_denial_message(read: &dyn Read, realm: &RealmId, text: &str) -> Result<Option<String>, AbortError> {
    let payload = continuation::decrypt(read, realm, ContinuationKind::DenialMessage, &[], text)?.unwrap_or_default();
    let current = payload.split_first_chunk().filter(|(expiry, _)| read.now().0 < u64::from_be_bytes(**expiry));
    Ok(current.and_then(|(_, message)| String::from_utf8(message.to_vec()).ok()))
}
