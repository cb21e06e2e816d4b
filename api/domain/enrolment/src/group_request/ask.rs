//! Asking to join a group.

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

/// Requests of one person that may wait at the same time.
pub const MAX_PENDING: usize = 20;
/// Characters that say why somebody wants to join.
pub const MAX_NOTES: usize = 1_000;

/// Why nobody was asked.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AskError {
    /// There is no such group.
    #[error("no such group")]
    NoSuchGroup,
    /// They are in it.
    #[error("you are in this group already")]
    Member,
    /// They have asked, and nobody has decided yet.
    #[error("you have asked to join this group already")]
    Asked,
    /// [`MAX_PENDING`] wait.
    #[error("at most {MAX_PENDING} requests of one person may wait")]
    TooMany,
    /// They don't say why.
    #[error("say why you want to join")]
    NoNotes,
    /// What they say can't be read.
    #[error("notes: {0}")]
    Notes(TextFault),
    /// Nodes of the release before would not know of the request.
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

/// Asks in the caller's own name to join a group. The job `digests` tells those who may decide.
///
/// # Errors
/// Inner: see [`AskError`]; nothing is written then.
pub fn ask(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    group: GroupId,
    notes: &str,
    id: RequestId,
    caller: &Caller,
) -> Decided<Stored<GroupRequests>, AskError> {
    // Operators and programs put people into groups themselves.
    let person = caller.person().ok_or_else(|| Abort::denied(Denied::Needs("a person's token")))?;
    let allowed = access::may(tx, &realm.key, caller, Right::ActFor(person))?;
    store(tx, realm, (person, group), notes, id, &allowed)
}

/// The same for a request that waits at another server.
///
/// # Errors
/// Inner: see [`AskError`]; nothing is written then.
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
