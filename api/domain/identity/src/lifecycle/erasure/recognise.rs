//! Checks whether a new account would belong to an erased user.

use raft_store_core::{AbortError, Read};

use super::fingerprint::{FingerprintHasher, UserFingerprint};
use super::in_progress::{has_erasures, will_mask_any};
use super::record::ErasedWithFingerprint;
use crate::ids::{RealmId, UserId};
use crate::users::user::{self, IdentityKey, User};

/// The erasure status of a prospective user.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ErasureStatus {
    /// No erased user matches.
    NotErased,
    /// The user was erased, and can return only if an administrator readmits them.
    Erased,
    /// The user may return, even with their previous ID.
    Readmitted,
    /// No erased user matches, but an erasure in progress will mask one of the email addresses.
    AddressReserved,
}

/// Returns the realm's fingerprint hasher, or `None` if no user was ever erased in the realm.
fn load_hasher_if_needed(read: &dyn Read, realm: &RealmId) -> Result<Option<FingerprintHasher>, AbortError> {
    if !has_erasures(read, realm)? {
        return Ok(None);
    }
    FingerprintHasher::load(read, realm).map(Some)
}

fn is_blocked(read: &dyn Read, realm: &RealmId, fingerprint: UserFingerprint) -> Result<bool, AbortError> {
    let erased_users = read.all::<ErasedWithFingerprint>(&(realm.clone(), fingerprint))?;
    Ok(erased_users.iter().any(|erased| erased.row.readmitted_ms == 0))
}

/// Checks whether a new account with this ID and record would belong to an erased user.
pub(crate) fn erasure_status(
    read: &dyn Read,
    realm: &RealmId,
    id: UserId,
    row: &User,
) -> Result<ErasureStatus, AbortError> {
    let Some(hasher) = load_hasher_if_needed(read, realm)? else { return Ok(ErasureStatus::NotErased) };
    let with_id = read.all::<ErasedWithFingerprint>(&(realm.clone(), hasher.hash_id(id)))?;
    if with_id.iter().any(|erased| erased.row.readmitted_ms == 0) {
        return Ok(ErasureStatus::Erased);
    }
    for fingerprint in hasher.hash_user(row, &[]) {
        if is_blocked(read, realm, fingerprint)? {
            return Ok(ErasureStatus::Erased);
        }
    }
    if will_mask_any(read, realm, &row.emails)? {
        return Ok(ErasureStatus::AddressReserved);
    }
    Ok(if with_id.is_empty() { ErasureStatus::NotErased } else { ErasureStatus::Readmitted })
}

/// Whether this ID belonged to an erased user who has not returned with it.
pub(crate) fn is_erased(read: &dyn Read, realm: &RealmId, id: UserId) -> Result<bool, AbortError> {
    let Some(hasher) = load_hasher_if_needed(read, realm)? else { return Ok(false) };
    let was_erased = !read.all::<ErasedWithFingerprint>(&(realm.clone(), hasher.hash_id(id)))?.is_empty();
    Ok(was_erased && user::get(read, realm, id)?.is_none())
}

/// Whether a user name belonged to an erased user.
pub(crate) fn is_name_of_erased(read: &dyn Read, realm: &RealmId, name: &str) -> Result<bool, AbortError> {
    match load_hasher_if_needed(read, realm)? {
        Some(hasher) => is_blocked(read, realm, hasher.hash_login(name)),
        None => Ok(false),
    }
}

/// Whether a certificate, SSH key or external account belonged to an erased user.
pub(crate) fn is_identity_of_erased(
    read: &dyn Read,
    realm: &RealmId,
    identity: &IdentityKey,
) -> Result<bool, AbortError> {
    match load_hasher_if_needed(read, realm)? {
        Some(hasher) => is_blocked(read, realm, hasher.hash_identity(identity)),
        None => Ok(false),
    }
}
