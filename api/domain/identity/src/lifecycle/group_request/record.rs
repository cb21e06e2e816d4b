//! The stored record of a request to join a group.

use raft_store_core::{
    AbortError, ClusterLevel, Index, IndexId, RecordSet, SetAccessPath, SetId, Table, TableId, Timestamp,
};

use crate::ids::{GroupId, RealmId, RequestId, UserId};
use crate::tables;

/// The state of a group membership request. Approved and rejected are final.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum GroupRequestState {
    /// The request awaits a decision.
    Pending,
    /// The user has been added to the group.
    Approved,
    /// The request was rejected.
    Rejected,
}

impl GroupRequestState {
    /// All states.
    pub const ALL: [Self; 3] = [Self::Pending, Self::Approved, Self::Rejected];

    /// The name shown to operators.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Pending => "pending",
            Self::Approved => "approved",
            Self::Rejected => "refused",
        }
    }

    /// The stored value.
    #[must_use]
    pub const fn stored(self) -> u32 {
        match self {
            Self::Pending => 1,
            Self::Approved => 2,
            Self::Rejected => 3,
        }
    }
}

/// A member's request to join a group. Empty and zero mean "not set".
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct GroupRequest {
    /// The ID of the requesting user.
    #[prost(bytes = "vec", tag = "1")]
    pub user: Vec<u8>,
    /// The ID of the group.
    #[prost(bytes = "vec", tag = "2")]
    pub group: Vec<u8>,
    /// A [`GroupRequestState`].
    #[prost(uint32, tag = "3")]
    pub state: u32,
    /// The user's reason for the request.
    #[prost(string, tag = "4")]
    pub notes: String,
    /// The reason for a rejection.
    #[prost(string, tag = "5")]
    pub reason: String,
    /// The creation time. Like all times in this record, it is in milliseconds of cluster time.
    #[prost(uint64, tag = "6")]
    pub created_ms: u64,
    /// The time of the last state change.
    #[prost(uint64, tag = "7")]
    pub changed_ms: u64,
    /// The time at which the approvers were last reminded.
    #[prost(uint64, tag = "8")]
    pub reminded_ms: u64,
    /// The expiry of the record; zero until the request is decided.
    #[prost(uint64, tag = "9")]
    pub kept_until_ms: u64,
}

fn decode_id(bytes: &[u8]) -> Result<[u8; 16], AbortError> {
    <[u8; 16]>::try_from(bytes).map_err(|_| AbortError::corrupt("id in a request to join a group"))
}

impl GroupRequest {
    /// Returns the requesting user.
    ///
    /// # Errors
    /// When the record holds no valid ID.
    pub fn user(&self) -> Result<UserId, AbortError> {
        decode_id(&self.user).map(UserId)
    }

    /// Returns the requested group.
    ///
    /// # Errors
    /// When the record holds no valid ID.
    pub fn group(&self) -> Result<GroupId, AbortError> {
        decode_id(&self.group).map(GroupId)
    }

    /// Returns the request's state.
    ///
    /// # Errors
    /// When the record holds a value that this version does not know.
    pub fn state(&self) -> Result<GroupRequestState, AbortError> {
        let found = GroupRequestState::ALL.into_iter().find(|state| state.stored() == self.state);
        found.ok_or_else(|| AbortError::corrupt("state of a request to join a group"))
    }
}

/// Requests by realm and ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct GroupRequests;

impl Table for GroupRequests {
    type Key = (RealmId, RequestId);
    type Row = GroupRequest;
    type Indexes = (GroupRequestsByUser, PendingByAge);
    type Sets = (GroupRequestsOfUser,);
    const ID: TableId = tables::GROUP_REQUESTS;
    const NAME: &'static str = "group requests";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
    fn expires(row: &GroupRequest) -> Option<Timestamp> {
        Some(Timestamp(row.kept_until_ms)).filter(|timestamp| timestamp.0 != 0)
    }
}

/// Index of requests by the requesting user.
#[derive(Clone, Copy, Debug)]
pub struct GroupRequestsByUser;

impl Index for GroupRequestsByUser {
    type Table = GroupRequests;
    type Key = (RealmId, UserId);
    const ID: IndexId = tables::GROUP_REQUESTS_BY_USER;
    const NAME: &'static str = "group requests by person";
    const UNIQUE: bool = false;
    fn keys((realm, _): &(RealmId, RequestId), row: &GroupRequest) -> Vec<Self::Key> {
        row.user().map(|user| (realm.clone(), user)).into_iter().collect()
    }
}

/// Index of pending requests, oldest first.
#[derive(Clone, Copy, Debug)]
pub struct PendingByAge;

impl Index for PendingByAge {
    type Table = GroupRequests;
    type Key = (RealmId, u64);
    const ID: IndexId = tables::PENDING_GROUP_REQUESTS;
    const NAME: &'static str = "pending group requests";
    const UNIQUE: bool = false;
    fn keys((realm, _): &(RealmId, RequestId), row: &GroupRequest) -> Vec<Self::Key> {
        let is_pending = row.state == GroupRequestState::Pending.stored();
        if is_pending { vec![(realm.clone(), row.created_ms)] } else { Vec::new() }
    }
}

/// The requests of one user, under one guard.
#[derive(Clone, Copy, Debug)]
pub struct GroupRequestsOfUser;

impl RecordSet for GroupRequestsOfUser {
    type Table = GroupRequests;
    type Prefix = (RealmId, UserId);
    const ID: SetId = tables::GROUP_REQUESTS_OF_USER;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Index(tables::GROUP_REQUESTS_BY_USER);
    fn prefixes(key: &(RealmId, RequestId), row: &GroupRequest) -> Vec<Self::Prefix> {
        GroupRequestsByUser::keys(key, row)
    }
}

#[cfg(test)]
mod tests {
    use prost::Message as _;

    use super::*;
    use crate::golden::{compare, hex};
    use crate::lifecycle::membership_expiry_cursor::ExpiryNotice;

    /// A difference means that the format on disk has changed.
    #[test]
    fn records_keep_their_encoding() {
        let request = GroupRequest {
            user: vec![1; 16],
            group: vec![2; 16],
            state: 3,
            notes: "I run the shifts.".into(),
            reason: "Only the crew.".into(),
            created_ms: 1,
            changed_ms: 2,
            reminded_ms: 3,
            kept_until_ms: 4,
        };
        let notice = ExpiryNotice {
            notified_until_ms: 1,
            notifying_until_ms: 2,
            last_member: vec![3; 16],
            notified_count: 4,
            first_notified: vec![vec![5; 16]],
        };
        let request = hex(&request.encode_to_vec());
        let notice = hex(&notice.encode_to_vec());
        compare("records-group-requests.txt", &format!("request: {request}\nnotice: {notice}\n"));
    }
}
