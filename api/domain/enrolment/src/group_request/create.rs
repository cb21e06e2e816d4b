//! Creates requests to join a group.

use raft_store_core::{AbortError, PermissionDenial, Read as _, StoredRecord, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Caller, Permission};
use woad_identity::lifecycle::group_request::{self, GroupRequest, GroupRequestState, GroupRequests};
use woad_identity::realms::realm::Realms;
use woad_identity::text::{InvalidTextError, normalise_multiline};
use woad_identity::unchecked;
use woad_identity::{ClassifiedError, ErrorClass, GroupId, RequestId, TxResult, UserId};

use super::join_path::{JoinPath, find_join_path};
use super::{expect_written, fail, is_supported};

/// The maximum number of pending requests per user.
pub const MAX_PENDING: usize = 20;
/// The maximum length of the notes that explain a request, in characters.
pub const MAX_NOTES: usize = 1_000;

/// An error from creating a group membership request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CreateGroupRequestError {
    /// The group does not exist.
    #[error("no such group")]
    GroupNotFound,
    /// The user is already a member.
    #[error("you are already a member of this group")]
    AlreadyMember,
    /// The user already has a pending request for this group.
    #[error("you have already asked to join this group")]
    AlreadyRequested,
    /// The user already has [`MAX_PENDING`] pending requests.
    #[error("a user can have at most {MAX_PENDING} pending requests")]
    TooManyPending,
    /// The notes are empty.
    #[error("notes are required: explain why you want to join")]
    MissingNotes,
    /// The notes are not valid text.
    #[error("notes: {0}")]
    InvalidNotes(InvalidTextError),
    /// Nodes running the previous release do not support group membership requests.
    #[error("users can ask to join groups once the cluster's upgrade is finalised")]
    UpgradeNotFinalised,
}

impl ClassifiedError for CreateGroupRequestError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::GroupNotFound => (ErrorClass::Unprocessable, "no-such-group"),
            Self::AlreadyMember => (ErrorClass::Conflict, "already-member"),
            Self::AlreadyRequested => (ErrorClass::AlreadyExists, "already-asked"),
            Self::TooManyPending => (ErrorClass::Unprocessable, "too-many-requests"),
            Self::MissingNotes | Self::InvalidNotes(_) => (ErrorClass::Invalid, "invalid-notes"),
            Self::UpgradeNotFinalised => (ErrorClass::Conflict, "upgrade-not-finalised"),
        }
    }
}

/// Creates a request for the caller to join a group. The `digests` job notifies the approvers.
///
/// # Errors
/// Inner error: see [`CreateGroupRequestError`]; nothing is written in that case.
pub fn create_request(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    group: GroupId,
    notes: &str,
    id: RequestId,
    caller: &Caller,
) -> TxResult<StoredRecord<GroupRequests>, CreateGroupRequestError> {
    // Operators and clients add users to groups directly.
    let user_id =
        caller.user_id().ok_or_else(|| AbortError::denied(PermissionDenial::MissingPermission("a user's token")))?;
    let write_access = access::authorize(tx, &realm.key, caller, Permission::ManageSessions(user_id))?;
    store(tx, realm, user_id, group, notes, id, &write_access)
}

/// Imports a request that is pending at another server.
///
/// # Errors
/// Inner error: see [`CreateGroupRequestError`]; nothing is written in that case.
pub fn import_request(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    user_id: UserId,
    group: GroupId,
    notes: &str,
    id: RequestId,
    caller: &Caller,
) -> TxResult<StoredRecord<GroupRequests>, CreateGroupRequestError> {
    let write_access = access::authorize(tx, &realm.key, caller, Permission::Operate)?;
    store(tx, realm, user_id, group, if notes.trim().is_empty() { "-" } else { notes }, id, &write_access)
}

fn store(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    user_id: UserId,
    group: GroupId,
    notes: &str,
    id: RequestId,
    write_access: &access::WriteAccess<'_>,
) -> TxResult<StoredRecord<GroupRequests>, CreateGroupRequestError> {
    if !is_supported(tx) {
        return fail(CreateGroupRequestError::UpgradeNotFinalised);
    }
    let notes = match normalise_multiline(notes, MAX_NOTES) {
        Ok(notes) if notes.is_empty() => return fail(CreateGroupRequestError::MissingNotes),
        Ok(notes) => notes,
        Err(error) => return fail(CreateGroupRequestError::InvalidNotes(error)),
    };
    match find_join_path(tx, &realm.key, user_id, group)? {
        JoinPath::GroupNotFound => return fail(CreateGroupRequestError::GroupNotFound),
        JoinPath::AlreadyMember => return fail(CreateGroupRequestError::AlreadyMember),
        JoinPath::Through(_) => {}
    }
    let mut pending = group_request::list_for_user(tx, &realm.key, user_id)?;
    pending.retain(|request| request.row.state == GroupRequestState::Pending.stored());
    if pending.iter().any(|request| request.row.group == group.0) {
        return fail(CreateGroupRequestError::AlreadyRequested);
    }
    if pending.len() >= MAX_PENDING {
        return fail(CreateGroupRequestError::TooManyPending);
    }
    let now = tx.now().0;
    let row = GroupRequest {
        user: user_id.0.to_vec(),
        group: group.0.to_vec(),
        state: GroupRequestState::Pending.stored(),
        notes,
        created_ms: now,
        changed_ms: now,
        ..GroupRequest::default()
    };
    let key = (realm.key.clone(), id);
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<GroupRequests>(key.clone(), row)?;
    let changes = json!({ "user": user_id.to_string(), "request": id.to_string() });
    unchecked::record_event(tx, write_access, "group_request.create", &group.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(expect_written(tx.get::<GroupRequests>(&key)?)?)))
}
