//! The stored schedule of start and end times.

use std::fmt;

use raft_store_core::{
    AbortError, ClusterLevel, Index, IndexId, Key, KeyReader, KeyWriter, Read as _, Table, TableId, Tx,
};

use crate::ids::{GroupId, RealmId, UserId};
use crate::tables;
use crate::users::admin_role::{Role, RoleHolder};
use crate::users::app_role::RoleName;

/// A change of access that takes effect at a scheduled time.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Transition {
    /// The account reaches its end time.
    AccountEnd,
    /// The membership in this group starts.
    MembershipStart(GroupId),
    /// The membership in this group expires.
    MembershipEnd(GroupId),
    /// This administrative role expires. Such roles have no start time.
    RoleEnd(Role),
    /// This application role starts.
    AppRoleStart(RoleName),
    /// This application role expires.
    AppRoleEnd(RoleName),
    /// The user's last sign-in at their identity source is no longer trusted.
    UpstreamLoginEnd,
    /// The view of the user's pages by the session with this public ID reaches its time limit. The view itself writes
    /// and removes this entry.
    UserViewEnd(String),
}

impl fmt::Display for Transition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::AccountEnd => f.write_str("account ends"),
            Self::UpstreamLoginEnd => f.write_str("upstream sign-in expires"),
            Self::UserViewEnd(_) => f.write_str("view by an administrator ends"),
            Self::MembershipStart(group) => write!(f, "membership in {group} starts"),
            Self::MembershipEnd(group) => write!(f, "membership in {group} ends"),
            Self::RoleEnd(role) => write!(f, "role {role} ends"),
            Self::AppRoleStart(role) => write!(f, "application role {role} starts"),
            Self::AppRoleEnd(role) => write!(f, "application role {role} ends"),
        }
    }
}

impl Key for Transition {
    fn write(&self, to: &mut KeyWriter) {
        match self {
            Self::AccountEnd => 1_u8.write(to),
            Self::MembershipStart(group) => (2_u8, *group).write(to),
            Self::MembershipEnd(group) => (3_u8, *group).write(to),
            Self::RoleEnd(role) => (4_u8, *role).write(to),
            Self::AppRoleStart(role) => (5_u8, role.clone()).write(to),
            Self::AppRoleEnd(role) => (6_u8, role.clone()).write(to),
            Self::UpstreamLoginEnd => 7_u8.write(to),
            Self::UserViewEnd(session) => (8_u8, session.clone()).write(to),
        }
    }

    fn read(from: &mut KeyReader<'_>) -> Result<Self, AbortError> {
        match u8::read(from)? {
            1 => Ok(Self::AccountEnd),
            2 => GroupId::read(from).map(Self::MembershipStart),
            3 => GroupId::read(from).map(Self::MembershipEnd),
            4 => Role::read(from).map(Self::RoleEnd),
            5 => RoleName::read(from).map(Self::AppRoleStart),
            6 => RoleName::read(from).map(Self::AppRoleEnd),
            7 => Ok(Self::UpstreamLoginEnd),
            8 => String::read(from).map(Self::UserViewEnd),
            _ => Err(AbortError::corrupt("kind of a scheduled event")),
        }
    }
}

/// A start or end time that has no audit event yet.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct ScheduledEvent {
    /// The time of the transition, in milliseconds of cluster time.
    #[prost(uint64, tag = "1")]
    pub due_ms: u64,
    /// For an application role, its [`created_revision`](crate::users::app_role::RoleDefinition::created_revision); otherwise
    /// zero.
    #[prost(uint64, tag = "2")]
    pub created_revision: u64,
}

/// Start and end times by realm and by the user or group whose access changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ScheduledEvents;

impl Table for ScheduledEvents {
    type Key = (RealmId, RoleHolder, Transition);
    type Row = ScheduledEvent;
    type Indexes = (ScheduledEventsByTime,);
    type Sets = ();
    const ID: TableId = tables::SCHEDULED_EVENTS;
    const NAME: &'static str = "scheduled events";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
}

/// Index of a realm's schedule, earliest first.
#[derive(Clone, Copy, Debug)]
pub struct ScheduledEventsByTime;

impl Index for ScheduledEventsByTime {
    type Table = ScheduledEvents;
    type Key = (RealmId, u64);
    const ID: IndexId = tables::SCHEDULED_EVENTS_BY_TIME;
    const NAME: &'static str = "scheduled events by time";
    const UNIQUE: bool = false;
    fn keys((realm, ..): &(RealmId, RoleHolder, Transition), row: &ScheduledEvent) -> Vec<Self::Key> {
        vec![(realm.clone(), row.due_ms)]
    }
}

/// Removes at most `limit` scheduled events of a user who is being deleted, and returns their number.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, limit: usize) -> Result<usize, AbortError> {
    if tx.level() < ScheduledEvents::SINCE {
        return Ok(0);
    }
    let events = tx.unguarded().scan::<ScheduledEvents>(&(realm.clone(), RoleHolder::User(user)), None, limit)?;
    events.iter().try_for_each(|event| tx.delete::<ScheduledEvents>(&event.key).map(drop))?;
    Ok(events.len())
}
