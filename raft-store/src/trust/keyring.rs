//! The replicated keyring: data keys by ID, wrapped by the cluster key.

use data_encoding::HEXLOWER;
use prost::Message;
use raft_store_core::{AbortError, Read, Table, TableId, Tx, View};
use zeroize::Zeroizing;

use super::cluster_key::{ClusterKey, ClusterKeyId, KEY_BYTES, KeyWrapError};
use super::{FillRandom, events, random_bytes};

/// The ID of a new cluster's first data key.
pub const FIRST_KEY_ID: u32 = 1;

/// The table of data keys, by ID.
pub struct DataKeys;

/// A stored data key. The key with the highest ID is used for sealing, and all keys for opening.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct DataKeyRow {
    /// The key, wrapped once for each cluster key in use: one normally, or two while the cluster key is being rotated.
    #[prost(message, repeated, tag = "1")]
    pub wrappings: Vec<WrappedKey>,
    /// The cluster time at which the key was created, in ms.
    #[prost(uint64, tag = "2")]
    pub created_ms: u64,
    /// See [`DataKeyState`].
    #[prost(enumeration = "DataKeyState", tag = "3")]
    pub state: i32,
}

/// A data key wrapped with one cluster key.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct WrappedKey {
    /// The ID of the cluster key.
    #[prost(bytes = "vec", tag = "1")]
    pub cluster_key: Vec<u8>,
    /// The nonce, ciphertext and tag.
    #[prost(bytes = "vec", tag = "2")]
    pub wrapped: Vec<u8>,
}

/// The operations that a data key may be used for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, prost::Enumeration)]
#[repr(i32)]
pub enum DataKeyState {
    /// Never written.
    Unspecified = 0,
    /// Used for opening, and for sealing if it has the highest ID.
    Active = 1,
    /// Used only for opening.
    Retired = 2,
}

impl Table for DataKeys {
    type Key = u32;
    type Row = DataKeyRow;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = TableId(11);
    const NAME: &'static str = "data_keys";
}

/// A plaintext data key with its ID. It does not implement `Debug`.
#[derive(Clone)]
pub struct DataKey {
    id: u32,
    key: Zeroizing<[u8; KEY_BYTES]>,
}

impl DataKey {
    /// Generates a new key.
    #[must_use]
    pub fn generate(id: u32, fill_random: FillRandom<'_>) -> Self {
        Self { id, key: Zeroizing::new(random_bytes(fill_random)) }
    }

    /// Returns the key's ID.
    #[must_use]
    pub const fn id(&self) -> u32 {
        self.id
    }

    pub(super) fn bytes(&self) -> &[u8; KEY_BYTES] {
        &self.key
    }
}

/// The reason the keyring cannot be opened. It refers to keys only by their IDs.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum KeyringError {
    /// The node's cluster key is not the one that the keyring was wrapped with.
    #[error("wrong cluster key: this node holds {held}, the keyring needs {needed}")]
    WrongClusterKey {
        /// The ID of the key that the node holds.
        held: ClusterKeyId,
        /// The ID of the required key; the first one if there are several.
        needed: String,
    },
    /// A data key cannot be unwrapped although the cluster key is right, so it was modified.
    #[error("data key {0} is damaged")]
    Damaged(u32),
    /// The state has no keyring, or no data key that can be used for sealing.
    #[error("no keyring")]
    Empty,
}

/// Wraps a data key with a cluster key. Call this once per request, outside its transaction, because it uses
/// randomness.
///
/// # Errors
/// When the crypto provider fails.
pub fn wrap_key(
    key: &DataKey,
    wrapping_key: &ClusterKey,
    fill_random: FillRandom<'_>,
) -> Result<WrappedKey, KeyWrapError> {
    let wrapped = wrapping_key.wrap(key.id, key.bytes(), fill_random)?;
    Ok(WrappedKey { cluster_key: wrapping_key.id().0.to_vec(), wrapped })
}

/// Adds a data key to the keyring. It is used for sealing from then on.
///
/// # Errors
/// Only an [`AbortError`], which the caller must propagate.
pub fn add(tx: &mut Tx<'_>, id: u32, wrapping: &WrappedKey) -> Result<(), AbortError> {
    let row =
        DataKeyRow { wrappings: vec![wrapping.clone()], created_ms: tx.now().0, state: DataKeyState::Active.into() };
    if tx.insert::<DataKeys>(id, row)?.is_err() {
        return Err(AbortError::corrupt("the data key already exists"));
    }
    events::record(tx, events::DATA_KEY_CREATED, id.to_string(), String::new());
    Ok(())
}

/// Modifies the wrappings of a data key.
///
/// # Errors
/// Only an [`AbortError`], which the caller must propagate.
pub(super) fn rewrap(tx: &mut Tx<'_>, id: u32, change: impl FnOnce(&mut Vec<WrappedKey>)) -> Result<(), AbortError> {
    let Some(stored) = tx.get::<DataKeys>(&id)? else { return Err(AbortError::corrupt("the data key is missing")) };
    let mut row = stored.row;
    change(&mut row.wrappings);
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<DataKeys>(id, row)?;
    Ok(())
}

/// Imports a data key from another state into the keyring, with only the given wrapping.
///
/// # Errors
/// Only an [`AbortError`], which the caller must propagate.
pub(crate) fn import_key(tx: &mut Tx<'_>, id: u32, wrapping: &WrappedKey) -> Result<(), AbortError> {
    let current = tx.get::<DataKeys>(&id)?.map(|stored| stored.row);
    let created_ms = tx.now().0;
    let state = DataKeyState::Active.into();
    let current = current.unwrap_or(DataKeyRow { wrappings: Vec::new(), created_ms, state });
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<DataKeys>(id, DataKeyRow { wrappings: vec![wrapping.clone()], ..current })?;
    Ok(())
}

/// For every data key with an ID below `end_id`, removes all wrappings except the one for the given cluster key.
///
/// # Errors
/// Only an [`AbortError`], which the caller must propagate.
pub(super) fn retain_wrappings(tx: &mut Tx<'_>, cluster_key: &[u8], end_id: u32) -> Result<(), AbortError> {
    for id in FIRST_KEY_ID..end_id {
        if tx.get::<DataKeys>(&id)?.is_some() {
            rewrap(tx, id, |wrappings| wrappings.retain(|wrapping| wrapping.cluster_key == cluster_key))?;
        }
    }
    Ok(())
}

/// Returns the ID of the next data key, according to a view.
///
/// # Errors
/// Only an [`AbortError`], which the caller must propagate.
pub fn next_key_id(view: &View<'_>) -> Result<u32, AbortError> {
    let rows = view.scan::<DataKeys>(&(), None, usize::MAX)?;
    Ok(rows.last().map_or(FIRST_KEY_ID, |stored| stored.key + 1))
}

/// Returns every data key of a view, wrapped with another cluster key.
///
/// # Errors
/// Inner error: `current` does not open the keyring. Outer error: an [`AbortError`], which the caller must propagate.
pub fn rewrap_all(
    view: &View<'_>,
    current: &ClusterKey,
    wrapping_key: &ClusterKey,
    fill_random: FillRandom<'_>,
) -> Result<Result<Vec<(u32, WrappedKey)>, KeyringError>, AbortError> {
    let wrap = |unwrapped: UnwrappedKey| {
        let id = unwrapped.key.id();
        wrap_key(&unwrapped.key, wrapping_key, fill_random)
            .map(|wrapping| (id, wrapping))
            .map_err(|_| KeyringError::Damaged(id))
    };
    Ok(open(view, current)?.and_then(|keys| keys.into_iter().map(wrap).collect()))
}

/// Unwraps every data key of a view, and returns each with its state.
pub(super) fn open(
    view: &View<'_>,
    wrapping_key: &ClusterKey,
) -> Result<Result<Vec<UnwrappedKey>, KeyringError>, AbortError> {
    let rows = view.scan::<DataKeys>(&(), None, usize::MAX)?;
    Ok(rows.iter().map(|stored| unwrap_key(stored.key, &stored.row, wrapping_key)).collect())
}

/// An unwrapped data key from the keyring.
pub(super) struct UnwrappedKey {
    pub(super) key: DataKey,
    pub(super) is_active: bool,
}

fn unwrap_key(id: u32, row: &DataKeyRow, wrapping_key: &ClusterKey) -> Result<UnwrappedKey, KeyringError> {
    let current = wrapping_key.id();
    let Some(wrapping) = row.wrappings.iter().find(|wrapping| wrapping.cluster_key == current.0) else {
        let first = row.wrappings.first().map_or_default(|wrapping| wrapping.cluster_key.as_slice());
        let needed = HEXLOWER.encode(first);
        return Err(KeyringError::WrongClusterKey { held: current, needed });
    };
    let plaintext = wrapping_key.unwrap(id, &wrapping.wrapped).map_err(|_| KeyringError::Damaged(id))?;
    let mut key = Zeroizing::new([0; KEY_BYTES]);
    key.copy_from_slice(&plaintext);
    Ok(UnwrappedKey { key: DataKey { id, key }, is_active: row.state == i32::from(DataKeyState::Active) })
}
