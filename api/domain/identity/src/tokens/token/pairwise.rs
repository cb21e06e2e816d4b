//! Pairwise subjects (OpenID Connect Core §8.1): the clients of a sector know a user by an ID that no other client
//! knows.
//!
//! That ID is the user's real ID, encrypted with a key derived from the realm and the sector. Nothing needs to be
//! stored, and a token that names its sector can be mapped back to the user. Only [subjects imported from another
//! server](crate::import::pairwise_subject) are looked up.

use aws_lc_rs::cipher::{AES_256, DecryptingKey, DecryptionContext, EncryptingKey, UnboundCipherKey};
use aws_lc_rs::error::Unspecified;
use aws_lc_rs::hmac;
use raft_store_core::{Abort, Read};
use serde_json::{Map, Value};

use crate::ids::{RealmId, UserId};
use crate::imported::Ledger;
use crate::realm::secrets::client_secret_key;

/// The claim that holds the sector of a token with a pairwise `sub`.
pub(super) const SECTOR: &str = "sector";
/// Domain separation label for this use of the realm's key.
const PURPOSE: &str = "woad pairwise subject v1";

/// The two directions in which imported subjects are looked up.
pub(crate) const SUBJECT_OF: &str = "subject of";
pub(crate) const PERSON_OF: &str = "person of";

/// Returns the name under which the import records store a mapping.
pub(crate) fn former_name(direction: &str, sector: &str, id: UserId) -> String {
    format!("\0{direction} {sector} {id}")
}

fn former(
    read: &impl Read,
    (realm, sector): (&RealmId, &str),
    direction: &str,
    id: UserId,
) -> Result<Option<UserId>, Abort> {
    let Some(ledger) = (!sector.is_empty()).then(|| Ledger::of(read, realm)).transpose()?.flatten() else {
        return Ok(None);
    };
    Ok(ledger.get(read, &former_name(direction, sector, id))?.map(|entry| UserId(entry.id)))
}

/// Encrypts or decrypts an ID. It is a single block, so no cipher mode needs to be chosen.
fn through(
    read: &impl Read,
    (realm, sector): (&RealmId, &str),
    mut id: UserId,
    cipher: fn(UnboundCipherKey, &mut [u8]) -> Result<(), Unspecified>,
) -> Result<UserId, Abort> {
    if !sector.is_empty() {
        let root = hmac::Key::new(hmac::HMAC_SHA256, &client_secret_key(read, realm)?);
        let key = hmac::sign(&root, format!("{PURPOSE}\0{sector}").as_bytes());
        let done = UnboundCipherKey::new(&AES_256, key.as_ref()).and_then(|key| cipher(key, &mut id.0));
        done.map_err(|_| Abort::corrupt("key of a sector"))?;
    }
    Ok(id)
}

/// Returns a user's subject in a sector. Without a sector, this is the user's real ID.
pub(crate) fn subject(read: &impl Read, realm: &RealmId, sector: &str, user: UserId) -> Result<UserId, Abort> {
    if let Some(subject) = former(read, (realm, sector), SUBJECT_OF, user)? {
        return Ok(subject);
    }
    through(read, (realm, sector), user, |key, block| EncryptingKey::ecb(key)?.encrypt(block).map(drop))
}

/// Returns the ID of the user who has this subject in a sector.
pub(crate) fn person(read: &impl Read, realm: &RealmId, sector: &str, subject: UserId) -> Result<UserId, Abort> {
    if let Some(person) = former(read, (realm, sector), PERSON_OF, subject)? {
        return Ok(person);
    }
    through(read, (realm, sector), subject, |key, block| {
        DecryptingKey::ecb(key)?.decrypt(block, DecryptionContext::None).map(drop)
    })
}

/// Returns the sector in a token's claims; empty if there is none.
pub(super) fn sector_in(claims: &Map<String, Value>) -> &str {
    claims.get(SECTOR).and_then(Value::as_str).unwrap_or_default()
}
