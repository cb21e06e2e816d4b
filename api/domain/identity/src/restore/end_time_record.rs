//! The table of held end times of accounts and memberships, and its audit events.

use raft_store_core::{
    AbortError, ClusterLevel, Read, RecordSet, SetAccessPath, SetId, StoredRecord, Table, TableId, Tx,
};
use serde_json::{Value, json};

use crate::access::{Caller, WriteAccess};
use crate::ids::{GroupId, RealmId, UserId};
use crate::tables;
use crate::users::group::ROOT;

/// An end time that is held after a restore, and does not apply until an operator decides.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct HeldEndTime {
    /// The held end time, cluster time in ms.
    #[prost(uint64, tag = "1")]
    pub end_ms: u64,
    /// When the end time was held, cluster time in ms.
    #[prost(uint64, tag = "2")]
    pub held_ms: u64,
    /// An extension from after the restore point, which applies until the operator decides; zero if there is none.
    /// Release 0.3 ignores this field, so it is set only at cluster level 4 or higher.
    #[prost(uint64, tag = "3")]
    pub extended_ms: u64,
    /// The end time that the membership last inherited from a parent group; zero if there is none. It is set at every
    /// cluster level: release 0.3 ignores it and treats an inherited end time as a renewal, as it would without this
    /// field.
    #[prost(uint64, tag = "4")]
    pub inherited_ms: u64,
}

impl HeldEndTime {
    /// Returns whether the held end time still applies to a membership that now ends at `expires_ms`, that is, whether
    /// this end time is not a renewal.
    pub(super) fn applies_to(&self, expires_ms: u64) -> bool {
        [0, self.extended_ms, self.inherited_ms].contains(&expires_ms)
    }
}

/// Held end times by realm, user and group. The group is [`ROOT`] for the end time of the account itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HeldEndTimes;

impl Table for HeldEndTimes {
    type Key = (RealmId, UserId, GroupId);
    type Row = HeldEndTime;
    type Indexes = ();
    type Sets = (HeldDatesOfUser,);
    const ID: TableId = tables::HELD_END_TIMES;
    const NAME: &'static str = "held end dates";
    const SINCE: ClusterLevel = ClusterLevel::BACKUPS;
}

/// A user's held end times, under one guard.
#[derive(Clone, Copy, Debug)]
pub struct HeldDatesOfUser;

impl RecordSet for HeldDatesOfUser {
    type Table = HeldEndTimes;
    type Prefix = (RealmId, UserId);
    const ID: SetId = tables::HELD_DATES_OF_USER;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Primary;
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
    fn prefixes((realm, user, _): &(RealmId, UserId, GroupId), _: &HeldEndTime) -> Vec<(RealmId, UserId)> {
        vec![(realm.clone(), *user)]
    }
}

/// Removes at most `limit` held end times of a user who is being deleted, and returns the number removed.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, limit: usize) -> Result<usize, AbortError> {
    if tx.level() < HeldDatesOfUser::SINCE {
        return Ok(0);
    }
    let held_dates = tx.all::<HeldDatesOfUser>(&(realm.clone(), user))?;
    for held_date in held_dates.iter().take(limit) {
        tx.delete::<HeldEndTimes>(&held_date.key)?;
    }
    Ok(held_dates.len().min(limit))
}

pub(super) fn record(
    tx: &mut Tx<'_>,
    event_name: &str,
    (realm, user, group): &(RealmId, UserId, GroupId),
    end_ms: u64,
    caller: &Caller,
) -> Result<(), AbortError> {
    let group = if *group == ROOT { Value::Null } else { group.to_string().into() };
    let changes = json!({ "end_ms": end_ms, "group": group });
    WriteAccess::from_verified_secret(realm, caller).record_event(tx, event_name, &user.to_string(), changes)
}

/// Deletes a held end time and records an audit event. The caller must have been authorized.
pub(crate) fn delete_held_date(
    tx: &mut Tx<'_>,
    held_date: &StoredRecord<HeldEndTimes>,
    caller: &Caller,
) -> Result<(), AbortError> {
    record(tx, "held_end_date.drop", &held_date.key, held_date.row.end_ms, caller)?;
    tx.delete::<HeldEndTimes>(&held_date.key).map(drop)
}
