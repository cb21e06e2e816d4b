//! The stored record of a request to join a group.

use raft_store_core::{Abort, Index, IndexId, Level, Set, SetId, Table, TableId, Through, Timestamp};

use crate::ids::{GroupId, RealmId, RequestId, UserId};
use crate::tables;

/// What became of a request. Approved and refused are final.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum GroupRequestState {
    /// Somebody has to decide.
    Pending,
    /// The person is in the group.
    Approved,
    /// They are not let in.
    Refused,
}

impl GroupRequestState {
    /// All of them.
    pub const ALL: [Self; 3] = [Self::Pending, Self::Approved, Self::Refused];

    /// Its name for operators.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Pending => "pending",
            Self::Approved => "approved",
            Self::Refused => "refused",
        }
    }

    /// As the record has it.
    #[must_use]
    pub const fn stored(self) -> u32 {
        match self {
            Self::Pending => 1,
            Self::Approved => 2,
            Self::Refused => 3,
        }
    }
}

/// A member's request to join a group. Empty and zero mean "not set".
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct GroupRequest {
    /// Who wants to join.
    #[prost(bytes = "vec", tag = "1")]
    pub person: Vec<u8>,
    /// The group.
    #[prost(bytes = "vec", tag = "2")]
    pub group: Vec<u8>,
    /// A [`GroupRequestState`].
    #[prost(uint32, tag = "3")]
    pub state: u32,
    /// Why they want to.
    #[prost(string, tag = "4")]
    pub notes: String,
    /// Why they were refused.
    #[prost(string, tag = "5")]
    pub reason: String,
    /// Cluster time in ms, as all times here.
    #[prost(uint64, tag = "6")]
    pub created_ms: u64,
    /// When the state last changed.
    #[prost(uint64, tag = "7")]
    pub changed_ms: u64,
    /// When those who may decide were last reminded.
    #[prost(uint64, tag = "8")]
    pub reminded_ms: u64,
    /// When the record goes; zero: not before somebody has decided.
    #[prost(uint64, tag = "9")]
    pub kept_until_ms: u64,
}

fn id(bytes: &[u8]) -> Result<[u8; 16], Abort> {
    <[u8; 16]>::try_from(bytes).map_err(|_| Abort::corrupt("id in a request to join a group"))
}

impl GroupRequest {
    /// Who wants to join.
    ///
    /// # Errors
    /// When the record holds no id.
    pub fn person(&self) -> Result<UserId, Abort> {
        id(&self.person).map(UserId)
    }

    /// The group.
    ///
    /// # Errors
    /// When the record holds no id.
    pub fn group(&self) -> Result<GroupId, Abort> {
        id(&self.group).map(GroupId)
    }

    /// What became of it.
    ///
    /// # Errors
    /// When the record holds a value that this version does not know.
    pub fn state(&self) -> Result<GroupRequestState, Abort> {
        let found = GroupRequestState::ALL.into_iter().find(|state| state.stored() == self.state);
        found.ok_or_else(|| Abort::corrupt("state of a request to join a group"))
    }
}

/// Requests by realm and id.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct GroupRequests;

impl Table for GroupRequests {
    type Key = (RealmId, RequestId);
    type Row = GroupRequest;
    type Indexes = (GroupRequestsByPerson, PendingByAge);
    type Sets = (GroupRequestsOfPerson,);
    const ID: TableId = tables::GROUP_REQUESTS;
    const NAME: &'static str = "group requests";
    const SINCE: Level = Level::PEOPLE;
    fn expires(row: &GroupRequest) -> Option<Timestamp> {
        Some(Timestamp(row.kept_until_ms)).filter(|at| at.0 != 0)
    }
}

/// Requests by who made them.
#[derive(Clone, Copy, Debug)]
pub struct GroupRequestsByPerson;

impl Index for GroupRequestsByPerson {
    type Of = GroupRequests;
    type Key = (RealmId, UserId);
    const ID: IndexId = tables::GROUP_REQUESTS_BY_PERSON;
    const NAME: &'static str = "group requests by person";
    const UNIQUE: bool = false;
    fn keys((realm, _): &(RealmId, RequestId), row: &GroupRequest) -> Vec<Self::Key> {
        row.person().map(|person| (realm.clone(), person)).into_iter().collect()
    }
}

/// Requests that wait for a decision, the oldest first.
#[derive(Clone, Copy, Debug)]
pub struct PendingByAge;

impl Index for PendingByAge {
    type Of = GroupRequests;
    type Key = (RealmId, u64);
    const ID: IndexId = tables::PENDING_GROUP_REQUESTS;
    const NAME: &'static str = "pending group requests";
    const UNIQUE: bool = false;
    fn keys((realm, _): &(RealmId, RequestId), row: &GroupRequest) -> Vec<Self::Key> {
        let waits = row.state == GroupRequestState::Pending.stored();
        if waits { vec![(realm.clone(), row.created_ms)] } else { Vec::new() }
    }
}

/// The requests of one person, under one guard.
#[derive(Clone, Copy, Debug)]
pub struct GroupRequestsOfPerson;

impl Set for GroupRequestsOfPerson {
    type Of = GroupRequests;
    type Prefix = (RealmId, UserId);
    const ID: SetId = tables::GROUP_REQUESTS_OF_PERSON;
    const THROUGH: Through = Through::Index(tables::GROUP_REQUESTS_BY_PERSON);
    fn prefixes(key: &(RealmId, RequestId), row: &GroupRequest) -> Vec<Self::Prefix> {
        GroupRequestsByPerson::keys(key, row)
    }
}

#[cfg(test)]
mod tests {
    use prost::Message as _;

    use super::*;
    use crate::golden::{compare, hex};
    use crate::group_request::EndNotice;

    /// A difference means that the format on disk has changed.
    #[test]
    fn records_have_their_bytes() {
        let request = GroupRequest {
            person: vec![1; 16],
            group: vec![2; 16],
            state: 3,
            notes: "I run the shifts.".into(),
            reason: "Only the crew.".into(),
            created_ms: 1,
            changed_ms: 2,
            reminded_ms: 3,
            kept_until_ms: 4,
        };
        let notice = EndNotice { until_ms: 1, next_ms: 2, after: vec![3; 16], told: 4, people: vec![vec![5; 16]] };
        let (request, notice) = (hex(&request.encode_to_vec()), hex(&notice.encode_to_vec()));
        compare("records-group-requests.txt", &format!("request: {request}\nnotice: {notice}\n"));
    }
}
