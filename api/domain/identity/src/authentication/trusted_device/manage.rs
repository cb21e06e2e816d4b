//! Adds, checks and removes trusted devices.

use std::net::IpAddr;
use std::time::Duration;

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};
use serde_json::json;

use super::record::{TrustedDevice, list, put};
use crate::access::{self, Caller, Permission, WriteAccess};
use crate::authentication::session;
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{RealmId, UserId};
use crate::opaque_token::TokenHash;
use crate::realms::realm::Realm;
use crate::users::user::Users;
use crate::{RecordKey as _, TxResult, fail};

/// Maximum number of trusted devices per user; a new one replaces the oldest.
pub const MAX_TRUSTED_DEVICES: usize = 10;
const DAY_MS: u64 = 24 * 60 * 60 * 1000;

/// A browser that its user wants to trust.
#[derive(Clone, Debug)]
pub struct NewTrustedDevice {
    /// The hash of a fresh token, which the browser receives in a cookie.
    pub token: TokenHash,
    /// The browser's IP address.
    pub ip: Option<IpAddr>,
    /// The browser's user agent.
    pub user_agent: String,
}

/// The user has no trusted device with this ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("no such trusted device")]
pub struct DeviceNotFoundError;

impl ClassifiedError for DeviceNotFoundError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        (ErrorClass::NotFound, "no-such-device")
    }
}

/// Returns for how many days this user may trust a device, or `None` if they may not.
///
/// # Errors
/// When storage fails.
pub fn offered_days(read: &dyn Read, realm: &Realm, user: &StoredRecord<Users>) -> Result<Option<u32>, AbortError> {
    let days = realm.trusted_device_days;
    Ok((days > 0 && !access::privileges_need_factor(read, user)?).then_some(days))
}

/// Returns whether the browser whose token has this hash currently spares the user their second factor.
///
/// # Errors
/// When storage fails.
pub fn can_skip_factor(read: &dyn Read, user: &StoredRecord<Users>, token_hash: &[u8]) -> Result<bool, AbortError> {
    Ok(!token_hash.is_empty()
        && list(read, &user.key)?.iter().any(|device| device.token_hash == token_hash)
        && !access::privileges_need_factor(read, user)?)
}

/// Trusts the browser in which a user has just presented a second factor. Returns for how long, or `None` if the user
/// may not trust a device.
pub(crate) fn add(
    tx: &mut Tx<'_>,
    realm: &Realm,
    user: &StoredRecord<Users>,
    new: &NewTrustedDevice,
    write_access: &WriteAccess<'_>,
) -> Result<Option<Duration>, AbortError> {
    let Some(days) = offered_days(tx, realm, user)? else { return Ok(None) };
    let lifetime_ms = u64::from(days) * DAY_MS;
    let device = TrustedDevice {
        token_hash: new.token.as_bytes().to_vec(),
        created_ms: tx.now().0,
        expires_ms: tx.now().plus_ms(lifetime_ms).0,
        ip: new.ip.map_or_default(|address| address.to_string()),
        user_agent: session::sanitise_user_agent(&new.user_agent),
    };
    let changes = json!({ "device": device.id(), "days": days });
    let devices = std::iter::once(device).chain(list(tx, &user.key)?).take(MAX_TRUSTED_DEVICES).collect();
    put(tx, user.key.clone(), devices)?;
    write_access.record_event(tx, "user.add_trusted_device", &user.id().to_string(), changes)?;
    Ok(Some(Duration::from_millis(lifetime_ms)))
}

/// Removes one of a user's trusted devices by its public ID, and terminates the sessions that relied on it. The
/// caller's own session continues, but needs the second factor before it can sign in to another client.
///
/// # Errors
/// Inner error: [`DeviceNotFoundError`].
pub fn remove(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    id: &str,
    caller: &Caller,
) -> TxResult<(), DeviceNotFoundError> {
    let write_access = access::authorize(tx, realm, caller, Permission::ManageSessions(user))?;
    let key = (realm.clone(), user);
    let mut devices = list(tx, &key)?;
    let Some(position) = devices.iter().position(|device| device.id().eq_ignore_ascii_case(id)) else {
        return fail(DeviceNotFoundError);
    };
    let device = devices.remove(position);
    session::terminate_on_device(tx, &key, &device.token_hash, caller.session_hash(), &write_access)?;
    let changes = json!({ "device": device.id() });
    put(tx, key, devices)?;
    write_access.record_event(tx, "user.remove_trusted_device", &user.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(())))
}
