//! Loads the facts that determine the next lifecycle action.

use raft_store_core::{AbortError, Read, StoredRecord};
use woad_identity::access::{Permission, authorize_read};
use woad_identity::clients::client::Clients;
use woad_identity::lifecycle::expiry::{self, LifecycleSubject, is_exempt};
use woad_identity::lifecycle::last_use::{self, TimestampKey};
use woad_identity::realms::realm::{Realm, Realms};
use woad_identity::unchecked::user::{has_expired, last_login};
use woad_identity::users::user::{UserStatus, Users};
use woad_identity::{Caller, RealmId, RecordKey as _};

use super::stages::{ExpiryState, LifecycleDays, LifecycleState};

fn load_expiry_state(
    read: &dyn Read,
    realm: &RealmId,
    subject: &LifecycleSubject,
) -> Result<Option<ExpiryState>, AbortError> {
    let Some(expiry) = expiry::get(read, realm, subject)? else { return Ok(None) };
    Ok(Some(ExpiryState {
        stage: expiry.stage()?,
        cause: expiry.cause()?,
        until_ms: expiry.until_ms,
        is_due: expiry::is_due(read, realm, &expiry)?,
        is_late: expiry::is_late(read, realm, &expiry)?,
        approved: expiry.approved,
    }))
}

impl LifecycleDays {
    pub(super) const fn for_users(realm: &Realm) -> Self {
        Self { grace: realm.end_grace_days, removal: realm.removal_days, unused: realm.unused_account_days }
    }

    pub(super) const fn for_clients(realm: &Realm) -> Self {
        Self { unused: realm.unused_client_days, ..Self::for_users(realm) }
    }
}

/// Loads the lifecycle state of a user's account.
pub(super) fn for_user(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    user: &StoredRecord<Users>,
) -> Result<LifecycleState, AbortError> {
    let row = &user.row;
    let id = user.id();
    let now = read.now();
    let days = LifecycleDays::for_users(&realm.row);
    let is_usable =
        row.status()? == UserStatus::Active && (!has_expired(row, now) || expiry::is_in_grace_period(read, user)?);
    let idle_since_ms = if days.unused == 0 {
        now.0
    } else {
        let last_seen = [last_login(read, &realm.key, id)?, last_use::get(read, &realm.key, TimestampKey::Used(id))?];
        let last_seen = last_seen.into_iter().flatten().map(|timestamp| timestamp.0).max().unwrap_or_default();
        let known_since = last_use::tracked_since(read, &realm.key, TimestampKey::AccountExpiryEnabled)?.0;
        // A user who was resumed gets the full number of days again.
        last_seen.max(row.created_ms).max(row.status_changed_ms).max(known_since)
    };
    Ok(LifecycleState {
        now_ms: now.0,
        days,
        end_time_ms: row.end_time_ms,
        idle_since_ms,
        is_usable,
        is_exempt: is_exempt(&row.labels),
        expiry: load_expiry_state(read, &realm.key, &LifecycleSubject::User(id))?,
    })
}

/// Loads the lifecycle state of a client. Two kinds of client are exempt: one that expires automatically when unused
/// needs no email, and one without owners or contacts has no one who could say what it is for.
pub(super) fn for_client(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    client: &StoredRecord<Clients>,
    caller: &Caller,
) -> Result<LifecycleState, AbortError> {
    let last_seen = authorize_read(read, &realm.key, caller, Permission::ReadRealm)?;
    let row = &client.row;
    let id = client.client_id();
    let days = LifecycleDays::for_clients(&realm.row);
    let known_since = if days.unused == 0 {
        read.now()
    } else {
        last_use::tracked_since(read, &realm.key, TimestampKey::ClientExpiryEnabled)?
    };
    // Removing a client with a metadata document would let it return without its administrator's changes.
    let expires_automatically = client.row.document.is_some()
        || last_seen.registration(id)?.is_some_and(|registration| registration.expires_at_ms != 0);
    Ok(LifecycleState {
        now_ms: read.now().0,
        days,
        end_time_ms: 0,
        idle_since_ms: row.last_used_ms.max(row.created_ms).max(row.status_changed_ms).max(known_since.0),
        is_usable: row.active,
        is_exempt: expires_automatically || (row.contacts.is_empty() && last_seen.owners(id)?.is_empty()),
        expiry: load_expiry_state(read, &realm.key, &LifecycleSubject::Client(id.clone()))?,
    })
}
