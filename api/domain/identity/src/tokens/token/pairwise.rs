//! Pairwise subjects (OpenID Connect Core §8.1): the clients of a sector know a user by an ID that no other client
//! knows.
//!
//! That ID is the user's real ID, encrypted with a key derived from the realm and the sector. Nothing needs to be
//! stored, and a token that names its sector can be mapped back to the user. Only [subjects imported from another
//! server](crate::lifecycle::import::set_pairwise_subject) are looked up.

use aws_lc_rs::cipher::{AES_256, DecryptingKey, DecryptionContext, EncryptingKey, UnboundCipherKey};
use aws_lc_rs::error::Unspecified;
use aws_lc_rs::hmac;
use raft_store_core::{AbortError, Read};
use serde_json::{Map, Value};

use crate::ids::{RealmId, UserId};
use crate::lifecycle::import_ledger::ImportLedger;
use crate::realms::realm::secrets::load_client_secret_key;

/// The claim that holds the sector of a token with a pairwise `sub`.
pub(super) const SECTOR: &str = "sector";
/// Domain separation label for this use of the realm's key.
const PURPOSE: &str = "woad pairwise subject v1";

/// The two directions in which imported subjects are looked up.
pub(crate) const USER_TO_SUBJECT: &str = "subject of";
pub(crate) const SUBJECT_TO_USER: &str = "person of";

/// Returns the name under which the import records store a mapping.
pub(crate) fn import_key(direction: &str, sector: &str, id: UserId) -> String {
    format!("\0{direction} {sector} {id}")
}

fn find_imported(
    read: &dyn Read,
    realm: &RealmId,
    sector: &str,
    direction: &str,
    id: UserId,
) -> Result<Option<UserId>, AbortError> {
    let Some(ledger) = (!sector.is_empty()).then(|| ImportLedger::load(read, realm)).transpose()?.flatten() else {
        return Ok(None);
    };
    Ok(ledger.get(read, &import_key(direction, sector, id))?.map(|entry| UserId(entry.id)))
}

/// Encrypts or decrypts an ID. It is a single block, so no cipher mode needs to be chosen.
fn apply_cipher(
    read: &dyn Read,
    realm: &RealmId,
    sector: &str,
    mut id: UserId,
    cipher: fn(UnboundCipherKey, &mut [u8]) -> Result<(), Unspecified>,
) -> Result<UserId, AbortError> {
    if !sector.is_empty() {
        let root = hmac::Key::new(hmac::HMAC_SHA256, &load_client_secret_key(read, realm)?);
        let key = hmac::sign(&root, format!("{PURPOSE}\0{sector}").as_bytes());
        let result = UnboundCipherKey::new(&AES_256, key.as_ref()).and_then(|key| cipher(key, &mut id.0));
        result.map_err(|_| AbortError::corrupt("key of a sector"))?;
    }
    Ok(id)
}

/// Returns a user's subject in a sector. Without a sector, this is the user's real ID.
pub(crate) fn to_subject(read: &dyn Read, realm: &RealmId, sector: &str, user: UserId) -> Result<UserId, AbortError> {
    if let Some(subject) = find_imported(read, realm, sector, USER_TO_SUBJECT, user)? {
        return Ok(subject);
    }
    apply_cipher(read, realm, sector, user, |key, block| EncryptingKey::ecb(key)?.encrypt(block).map(drop))
}

/// Returns the ID of the user who has this subject in a sector.
pub(crate) fn to_user_id(
    read: &dyn Read,
    realm: &RealmId,
    sector: &str,
    subject: UserId,
) -> Result<UserId, AbortError> {
    if let Some(user) = find_imported(read, realm, sector, SUBJECT_TO_USER, subject)? {
        return Ok(user);
    }
    apply_cipher(read, realm, sector, subject, |key, block| {
        DecryptingKey::ecb(key)?.decrypt(block, DecryptionContext::None).map(drop)
    })
}

/// Returns the sector in a token's claims; empty if there is none.
pub(super) fn sector_from_claims(claims: &Map<String, Value>) -> &str {
    claims.get(SECTOR).and_then(Value::as_str).unwrap_or_default()
}
