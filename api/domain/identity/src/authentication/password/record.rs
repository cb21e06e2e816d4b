//! The stored record of a password: its hash, sealed.

use raft_store_core::{AbortError, Read, Revision, SealedValue, StoredRecord, Table, TableId, Tx};

use super::hash::PasswordHash;
use crate::ids::{RealmId, UserId};
use crate::tables;

/// The stored record of a password.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct PasswordRecord {
    /// The hash in the PHC string format, sealed.
    #[prost(bytes = "vec", tag = "1")]
    pub hash: Vec<u8>,
    /// When the password was set, cluster time in ms.
    #[prost(uint64, tag = "2")]
    pub changed_ms: u64,
    /// Whether the user must replace the password before it grants any access, because they did not choose it.
    #[prost(bool, tag = "3")]
    pub temporary: bool,
}

impl std::fmt::Debug for PasswordRecord {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("PasswordRecord").field("changed_ms", &self.changed_ms).finish_non_exhaustive()
    }
}

/// Passwords by realm and user.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Passwords;

impl Table for Passwords {
    type Key = (RealmId, UserId);
    type Row = PasswordRecord;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::PASSWORDS;
    const NAME: &'static str = "passwords";
}

/// Returns a user's password hash, and the revision at which its record was written.
///
/// # Errors
/// When storage fails or the node is sealed.
pub(crate) fn load_hash(
    read: &dyn Read,
    realm: &RealmId,
    user: UserId,
) -> Result<Option<(PasswordHash, Revision)>, AbortError> {
    let key = (realm.clone(), user);
    let Some(StoredRecord { row, revision, .. }) = read.get::<Passwords>(&key)? else { return Ok(None) };
    let plaintext = read.unseal::<Passwords>(&key, &SealedValue(row.hash))?;
    let text = std::str::from_utf8(&plaintext).map_err(|_| AbortError::corrupt("password"))?;
    let hash = PasswordHash::parse(text).map_err(|_| AbortError::corrupt("password"))?;
    Ok(Some((hash, revision)))
}

/// Returns whether a user's password is temporary and must be replaced.
///
/// # Errors
/// When storage fails.
pub(crate) fn is_temporary(read: &dyn Read, realm: &RealmId, user: UserId) -> Result<bool, AbortError> {
    Ok(read.get::<Passwords>(&(realm.clone(), user))?.is_some_and(|stored| stored.row.temporary))
}

/// Returns the hash of a user's password if it is temporary, so that the new password can be compared with it.
///
/// # Errors
/// When storage fails or the node is sealed.
pub fn load_temporary_hash(read: &dyn Read, realm: &RealmId, user: UserId) -> Result<Option<PasswordHash>, AbortError> {
    let hash = if is_temporary(read, realm, user)? { load_hash(read, realm, user)? } else { None };
    Ok(hash.map(|(hash, _)| hash))
}

/// Stores a stronger hash of the same password, which revokes nothing. Does nothing if the user has no password.
pub(crate) fn rehash(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, hash: &PasswordHash) -> Result<(), AbortError> {
    match tx.get::<Passwords>(&(realm.clone(), user))? {
        Some(stored) => put_with_temporary_flag(tx, realm, user, hash, stored.row.changed_ms, stored.row.temporary),
        None => Ok(()),
    }
}

/// Writes the password record of an existing user.
pub(crate) fn put(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    hash: &PasswordHash,
    changed_ms: u64,
) -> Result<(), AbortError> {
    let temporary = false;
    put_with_temporary_flag(tx, realm, user, hash, changed_ms, temporary)
}

/// Like [`put`], for a password that the user must replace.
pub(crate) fn put_temporary(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    hash: &PasswordHash,
    changed_ms: u64,
) -> Result<(), AbortError> {
    let temporary = true;
    put_with_temporary_flag(tx, realm, user, hash, changed_ms, temporary)
}

fn put_with_temporary_flag(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    hash: &PasswordHash,
    changed_ms: u64,
    temporary: bool,
) -> Result<(), AbortError> {
    let key = (realm.clone(), user);
    let SealedValue(hash) = tx.seal::<Passwords>(&key, hash.reveal().as_bytes())?;
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<Passwords>(key, PasswordRecord { hash, changed_ms, temporary })?;
    Ok(())
}

/// Removes the password of a user who is being deleted, and returns the number of rows removed.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, user: UserId) -> Result<usize, AbortError> {
    Ok(usize::from(tx.delete::<Passwords>(&(realm.clone(), user))?))
}
