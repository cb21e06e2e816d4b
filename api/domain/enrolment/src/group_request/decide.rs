//! Approves or rejects a group membership request.

use std::time::Duration;

use raft_store_core::{AbortError, DAY_SECS, Read as _, StoredRecord, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Caller, Permission, WriteAccess};
use woad_identity::lifecycle::group_request::{self, GroupRequest, GroupRequestState, GroupRequests};
use woad_identity::realms::realm::Realms;
use woad_identity::text::{InvalidTextError, normalise_multiline};
use woad_identity::unchecked::{self, group as groups, user};
use woad_identity::users::group::{self, MembershipError, MembershipPeriod};
use woad_identity::users::user::Provenance;
use woad_identity::{ClassifiedError, ErrorClass, GroupId, RealmId, RequestId, TxResult, UserId};

use super::join_path::{JoinPath, find_join_path};
use super::{GroupRequestNotFoundError, expect_written, fail};
use crate::dates::format_last_day;
use crate::email::{self, EmailKind, EmailRecipient, EmailRequest, is_email_enabled};

/// The maximum length of a rejection reason, in characters.
const MAX_REASON: usize = 1_000;
/// How long a request stays listed after the decision.
const RETENTION: Duration = Duration::from_secs(365 * DAY_SECS);

/// An approver's decision on a group membership request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum GroupRequestDecision {
    /// The user joins the group.
    Approve {
        /// The membership's expiry time (cluster time in ms). With `None` it expires with the membership in the parent
        /// group, or never.
        expires_ms: Option<u64>,
    },
    /// The user does not join the group.
    Reject {
        /// The reason for the rejection, which is sent to the user.
        reason: String,
    },
}

impl GroupRequestDecision {
    const fn state(&self) -> GroupRequestState {
        match self {
            Self::Approve { .. } => GroupRequestState::Approved,
            Self::Reject { .. } => GroupRequestState::Rejected,
        }
    }
}

/// An error from deciding a group membership request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DecideGroupRequestError {
    /// The request does not exist.
    #[error(transparent)]
    NotFound(#[from] GroupRequestNotFoundError),
    /// The request has already been decided, and decisions are final.
    #[error("this request has already been {}", .from.name())]
    AlreadyDecided {
        /// The earlier decision.
        from: GroupRequestState,
        /// The attempted decision.
        to: GroupRequestState,
    },
    /// A rejection needs a reason, which is sent to the user.
    #[error("a reason is required, because it is sent to the user")]
    MissingReason,
    /// The reason is not valid text.
    #[error("reason: {0}")]
    InvalidReason(InvalidTextError),
    /// The user cannot be added to the group.
    #[error(transparent)]
    Membership(#[from] MembershipError),
}

impl ClassifiedError for DecideGroupRequestError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NotFound(error) => error.kind(),
            Self::AlreadyDecided { .. } => (ErrorClass::Conflict, "already-decided"),
            Self::MissingReason | Self::InvalidReason(_) => (ErrorClass::Invalid, "invalid-reason"),
            Self::Membership(error) => error.kind(),
        }
    }
}

/// Decides a request and notifies the user. Approval and rejection are final. `random` is used for the email's ID. If
/// no email can be queued, the decision still stands.
///
/// # Errors
/// Inner error: see [`DecideGroupRequestError`]; nothing is written in that case.
pub fn decide(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: RequestId,
    decision: &GroupRequestDecision,
    random: [u8; 10],
    caller: &Caller,
) -> TxResult<StoredRecord<GroupRequests>, DecideGroupRequestError> {
    let Some(stored_request) = group_request::get(tx, &realm.key, id)? else {
        // Other callers must not learn which requests exist.
        access::authorize(tx, &realm.key, caller, Permission::Provision)?;
        return fail(GroupRequestNotFoundError.into());
    };
    let user = stored_request.row.user()?;
    let group = stored_request.row.group()?;
    let join_path = find_join_path(tx, &realm.key, user, group)?;
    let write_access = authorize_decision(tx, &realm.key, group, join_path, caller)?;
    let from = stored_request.row.state()?;
    let to = decision.state();
    // A user who has joined the group by other means no longer needs a decision.
    let is_closed = from != GroupRequestState::Pending
        || (join_path == JoinPath::AlreadyMember && to == GroupRequestState::Rejected);
    if is_closed {
        let from = if from == GroupRequestState::Pending { GroupRequestState::Approved } else { from };
        return fail(DecideGroupRequestError::AlreadyDecided { from, to });
    }
    if join_path == JoinPath::GroupNotFound {
        return fail(GroupRequestNotFoundError.into());
    }
    let now = tx.now();
    let kept_until_ms = now.plus_ms(u64::try_from(RETENTION.as_millis()).unwrap_or(u64::MAX)).0;
    let mut row = GroupRequest { state: to.stored(), changed_ms: now.0, kept_until_ms, ..stored_request.row };
    let mut expires_ms = 0;
    let event = match decision {
        GroupRequestDecision::Approve { expires_ms: requested_expiry } => {
            let validity =
                requested_expiry.map(|expires_ms| MembershipPeriod { expires_ms, ..MembershipPeriod::PERMANENT });
            let provenance = Provenance::Administrator;
            let joined = group::add_member(tx, &realm.key, user, group, validity, provenance, caller)?;
            match joined.into_inner() {
                Ok(member) => expires_ms = member.row.expires_ms,
                Err(error) => return fail(error.into()),
            }
            "group_request.approve"
        }
        GroupRequestDecision::Reject { reason } => {
            row.reason = match normalise_multiline(reason, MAX_REASON) {
                Ok(reason) if reason.is_empty() => return fail(DecideGroupRequestError::MissingReason),
                Ok(reason) => reason,
                Err(failure) => return fail(DecideGroupRequestError::InvalidReason(failure)),
            };
            "group_request.refuse"
        }
    };
    notify_requester(tx, realm, user, group, &row.reason, expires_ms, random)?;
    let key = (realm.key.clone(), id);
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<GroupRequests>(key.clone(), row)?;
    let changes = json!({ "user": user.to_string(), "request": id.to_string() });
    unchecked::record_event(tx, &write_access, event, &group.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(expect_written(tx.get::<GroupRequests>(&key)?)?)))
}

/// Checks that the caller may add the user to the group. If the group has been deleted, this requires the permission to
/// provision users.
pub(super) fn authorize_decision<'a>(
    tx: &Tx<'_>,
    realm: &'a RealmId,
    group: GroupId,
    join_path: JoinPath,
    caller: &'a Caller,
) -> Result<WriteAccess<'a>, AbortError> {
    let permission = match join_path {
        JoinPath::GroupNotFound => Permission::Provision,
        JoinPath::AlreadyMember => Permission::ManageGroup(group),
        JoinPath::Through(topmost) => Permission::ManageGroup(topmost),
    };
    access::authorize(tx, realm, caller, permission)
}

/// Notifies the user of the decision. An empty reason means that the request was approved, until `expires_ms` or, if
/// that is zero, indefinitely.
fn notify_requester(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    user: UserId,
    group: GroupId,
    reason: &str,
    expires_ms: u64,
    random: [u8; 10],
) -> Result<(), AbortError> {
    let user = user::get(tx, &realm.key, user)?.filter(|_| is_email_enabled(&realm.row));
    let Some(to) = user.and_then(|user| EmailRecipient::from_user(&user.row)) else { return Ok(()) };
    let name = groups::full_name(tx, &realm.key, group)?;
    let link_to = |path| email::absolute_url(&realm.row, path);
    let (email_kind, values) = if reason.is_empty() {
        let until = (expires_ms != 0).then(|| format_last_day(expires_ms));
        (EmailKind::GroupApproved, json!({ "group": name, "until": until, "link": link_to("/account/groups") }))
    } else {
        (EmailKind::GroupRejected, json!({ "group": name, "reason": reason, "link": link_to("/account/groups") }))
    };
    let email_request = EmailRequest { kind: email_kind, recipient: &to, values, topic: "", valid_until: None };
    let _ignored_email_error = email::send(tx, realm, &email_request, random)?;
    Ok(())
}
