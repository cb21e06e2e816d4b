//! The stored record of a user's trusted devices.

use raft_store_core::{AbortError, ClusterLevel, Marker, MarkerId, Read, StoredRecord, Table, TableId, Timestamp, Tx};

use crate::ids::{RealmId, UserId};
use crate::realms::realm::RealmNotBefore;
use crate::users::user::UserNotBefore;
use crate::{restore, tables};

/// A browser that a user has chosen to trust.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct TrustedDevice {
    /// The hash of the token in the browser's cookie.
    #[prost(bytes = "vec", tag = "1")]
    pub token_hash: Vec<u8>,
    /// When the trust began, cluster time in ms.
    #[prost(uint64, tag = "2")]
    pub created_ms: u64,
    /// When the trust expires, cluster time in ms. Use does not extend it.
    #[prost(uint64, tag = "3")]
    pub expires_ms: u64,
    /// The browser's IP address when the trust began; empty if unknown.
    #[prost(string, tag = "4")]
    pub ip: String,
    /// The browser's user agent, truncated.
    #[prost(string, tag = "5")]
    pub user_agent: String,
}

impl TrustedDevice {
    /// Returns the device's public ID: a prefix of its token's hash.
    #[must_use]
    pub fn id(&self) -> String {
        format!("{:016x}", self.token_hash.first_chunk().copied().map_or(0, u64::from_be_bytes))
    }
}

/// A user's trusted devices. The record's revision is compared with revocations, so it must only ever be written with
/// devices that are valid in the same transaction.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct TrustedDeviceList {
    /// The devices, newest first.
    #[prost(message, repeated, tag = "1")]
    pub devices: Vec<TrustedDevice>,
}

/// Trusted devices by realm and user.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TrustedDevices;

impl Table for TrustedDevices {
    type Key = (RealmId, UserId);
    type Row = TrustedDeviceList;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::TRUSTED_DEVICES;
    const NAME: &'static str = "trusted devices";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
    fn expires(row: &TrustedDeviceList) -> Option<Timestamp> {
        row.devices.iter().map(|device| device.expires_ms).max().map(Timestamp)
    }
}

/// A marker that invalidates all trusted devices of a realm. It is touched when the realm shortens or disables trust.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TrustNotBefore;

impl Marker for TrustNotBefore {
    type Key = RealmId;
    const ID: MarkerId = tables::TRUST_NOT_BEFORE;
}

fn get(read: &dyn Read, key: &(RealmId, UserId)) -> Result<Option<StoredRecord<TrustedDevices>>, AbortError> {
    if read.level() < TrustedDevices::SINCE { Ok(None) } else { read.get::<TrustedDevices>(key) }
}

/// Lists a user's stored devices, including those that are no longer trusted.
pub(crate) fn list_stored(read: &dyn Read, key: &(RealmId, UserId)) -> Result<Vec<TrustedDevice>, AbortError> {
    Ok(get(read, key)?.map_or_default(|stored| stored.row.devices))
}

/// Lists the devices that are trusted now, newest first. None survives a restore, which may have lost its removal.
pub(crate) fn list(read: &dyn Read, key: &(RealmId, UserId)) -> Result<Vec<TrustedDevice>, AbortError> {
    let Some(stored) = get(read, key)? else { return Ok(Vec::new()) };
    let revocations = [
        read.marker::<UserNotBefore>(key)?,
        read.marker::<RealmNotBefore>(&key.0)?,
        read.marker::<TrustNotBefore>(&key.0)?,
    ];
    if revocations.into_iter().flatten().any(|not_before| stored.revision < not_before)
        || restore::is_pre_restore(read, stored.revision)?
    {
        return Ok(Vec::new());
    }
    Ok(stored.row.devices.into_iter().filter(|device| !read.has_passed(Timestamp(device.expires_ms))).collect())
}

/// Replaces a user's devices with these, which must be new or come from [`list`].
pub(super) fn put(tx: &mut Tx<'_>, key: (RealmId, UserId), devices: Vec<TrustedDevice>) -> Result<(), AbortError> {
    if devices.is_empty() {
        tx.delete::<TrustedDevices>(&key)?;
    } else {
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<TrustedDevices>(key, TrustedDeviceList { devices })?;
    }
    Ok(())
}

/// Removes all of a user's devices, and returns the number of rows removed.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, user: UserId) -> Result<usize, AbortError> {
    Ok(usize::from(tx.level() >= TrustedDevices::SINCE && tx.delete::<TrustedDevices>(&(realm.clone(), user))?))
}
