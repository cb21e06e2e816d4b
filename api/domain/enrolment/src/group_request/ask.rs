//! Creates requests to join a group.

use raft_store_core::{Abort, Denied, Read as _, Stored, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Caller, Right};
use woad_identity::domain;
use woad_identity::group_request::{self, GroupRequest, GroupRequestState, GroupRequests};
use woad_identity::realm::Realms;
use woad_identity::text::{TextFault, lines};
use woad_identity::{Class, Decided, GroupId, Refusal, RequestId, UserId};

use super::way::{Way, way};
use super::{is_open, refuse, written};

/// The maximum number of pending requests per user.
pub const MAX_PENDING: usize = 20;
/// The maximum length of the notes that explain a request, in characters.
pub const MAX_NOTES: usize = 1_000;

/// An error from creating a group membership request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AskError {
    /// The group does not exist.
    #[error("no such group")]
    NoSuchGroup,
    /// The user is already a member.
    #[error("you are already a member of this group")]
    Member,
    /// The user already has a pending request for this group.
    #[error("you have already asked to join this group")]
    Asked,
    /// The user already has [`MAX_PENDING`] pending requests.
    #[error("a user can have at most {MAX_PENDING} pending requests")]
    TooMany,
    /// The notes are empty.
    #[error("notes are required: explain why you want to join")]
    NoNotes,
    /// The notes are not valid text.
    #[error("notes: {0}")]
    Notes(TextFault),
    /// Nodes running the previous release do not support group membership requests.
    #[error("members can ask to join groups once the cluster's upgrade is finalised")]
    TooEarly,
}

impl Refusal for AskError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NoSuchGroup => (Class::Unfit, "no-such-group"),
            Self::Member => (Class::Conflict, "already-member"),
            Self::Asked => (Class::Taken, "already-asked"),
            Self::TooMany => (Class::Unfit, "too-many-requests"),
            Self::NoNotes | Self::Notes(_) => (Class::Invalid, "invalid-notes"),
            Self::TooEarly => (Class::Conflict, "upgrade-not-finalised"),
        }
    }
}

/// Creates a request for the caller to join a group. The `digests` job notifies the approvers.
///
/// # Errors
/// Inner: see [`AskError`]; nothing is written in that case.
pub fn ask(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    group: GroupId,
    notes: &str,
    id: RequestId,
    caller: &Caller,
) -> Decided<Stored<GroupRequests>, AskError> {
    // Operators and clients add users to groups directly.
    let person = caller.person().ok_or_else(|| Abort::denied(Denied::Needs("a user's token")))?;
    let allowed = access::may(tx, &realm.key, caller, Right::ActFor(person))?;
    store(tx, realm, (person, group), notes, id, &allowed)
}

/// Imports a request that is pending at another server.
///
/// # Errors
/// Inner: see [`AskError`]; nothing is written in that case.
pub fn take_over(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    who_and_where: (UserId, GroupId),
    notes: &str,
    id: RequestId,
    caller: &Caller,
) -> Decided<Stored<GroupRequests>, AskError> {
    let allowed = access::may(tx, &realm.key, caller, Right::Operate)?;
    store(tx, realm, who_and_where, if notes.trim().is_empty() { "-" } else { notes }, id, &allowed)
}

fn store(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    (person, group): (UserId, GroupId),
    notes: &str,
    id: RequestId,
    allowed: &access::Allowed<'_>,
) -> Decided<Stored<GroupRequests>, AskError> {
    if !is_open(tx) {
        return refuse(AskError::TooEarly);
    }
    let notes = match lines(notes, MAX_NOTES) {
        Ok(notes) if notes.is_empty() => return refuse(AskError::NoNotes),
        Ok(notes) => notes,
        Err(fault) => return refuse(AskError::Notes(fault)),
    };
    match way(tx, &realm.key, person, group)? {
        Way::NoGroup => return refuse(AskError::NoSuchGroup),
        Way::Inside => return refuse(AskError::Member),
        Way::Through(_) => {}
    }
    let mut waiting = group_request::of_person(tx, &realm.key, person)?;
    waiting.retain(|one| one.row.state == GroupRequestState::Pending.stored());
    if waiting.iter().any(|one| one.row.group == group.0) {
        return refuse(AskError::Asked);
    }
    if waiting.len() >= MAX_PENDING {
        return refuse(AskError::TooMany);
    }
    let now = tx.now().0;
    let row = GroupRequest {
        person: person.0.to_vec(),
        group: group.0.to_vec(),
        state: GroupRequestState::Pending.stored(),
        notes,
        created_ms: now,
        changed_ms: now,
        ..GroupRequest::default()
    };
    let at = (realm.key.clone(), id);
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<GroupRequests>(at.clone(), row)?;
    let changes = json!({ "user": person.to_string(), "request": id.to_string() });
    domain::record(tx, allowed, "group_request.create", &group.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(written(tx.get::<GroupRequests>(&at)?)?)))
}
