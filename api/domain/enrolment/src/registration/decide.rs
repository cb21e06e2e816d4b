//! Approves or rejects a registration request.

use raft_store_core::{AbortError, Read as _, StoredRecord, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Caller, Permission, WriteAccess};
use woad_identity::ids::MessageId;
use woad_identity::lifecycle::invitation::Invitations;
use woad_identity::lifecycle::registration::{self, RegistrationRequest, RegistrationRequests, RequestStatus};
use woad_identity::realms::realm::Realms;
use woad_identity::text::{InvalidTextError, normalise_multiline};
use woad_identity::users::user::{Label, Users};
use woad_identity::{ClassifiedError, ErrorClass, RequestId, TxResult, unchecked};

use super::account::{self, CreateAccountError};
use super::notifications::{notify_approved, notify_rejected};
use super::permissions::authorize_decision;
use super::{RETENTION, RegistrationNotFoundError, add_duration, fail, save_request};
use crate::email::LinkRandomness;

/// The maximum length of a rejection reason, in characters.
const MAX_REASON: usize = 1_000;

/// An approver's decision on a registration request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RegistrationDecision {
    /// The applicant gets an account.
    Approve {
        /// Labels for the account, in addition to those of the request. They are accepted only from administrators, and
        /// from clients that may decide any registration request.
        labels: Vec<Label>,
    },
    /// The applicant gets no account.
    Reject {
        /// The reason for the rejection; may be empty.
        reason: String,
        /// Whether the applicant is emailed the reason. An applicant who has not verified their address gets no email.
        notify: bool,
    },
}

/// An error from deciding a registration request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DecideRegistrationError {
    /// The registration request does not exist.
    #[error(transparent)]
    NotFound(#[from] RegistrationNotFoundError),
    /// The request has already been decided, and decisions are final.
    #[error("this registration has already been {}", .from.name())]
    AlreadyDecided {
        /// The earlier decision.
        from: RequestStatus,
        /// The attempted decision.
        to: RequestStatus,
    },
    /// The reason is not valid text.
    #[error("reason: {0}")]
    InvalidReason(InvalidTextError),
    /// The account cannot be created.
    #[error(transparent)]
    Account(#[from] CreateAccountError),
}

impl ClassifiedError for DecideRegistrationError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NotFound(error) => error.kind(),
            Self::AlreadyDecided { .. } => (ErrorClass::Conflict, "already-decided"),
            Self::InvalidReason(_) => (ErrorClass::Invalid, "invalid-reason"),
            Self::Account(error) => error.kind(),
        }
    }

    fn field(&self) -> Option<&'static str> {
        if let Self::Account(error) = self { error.field() } else { None }
    }
}

/// Finds a request that the caller may decide, and returns it with the permission. Other callers do not learn which
/// requests exist.
pub(super) fn find_for_decision<'a>(
    tx: &Tx<'_>,
    realm: &'a StoredRecord<Realms>,
    id: RequestId,
    caller: &'a Caller,
) -> Result<Result<(StoredRecord<RegistrationRequests>, WriteAccess<'a>), RegistrationNotFoundError>, AbortError> {
    match registration::get(tx, &realm.key, id)? {
        Some(stored) => {
            let write_access = authorize_decision(tx, &realm.key, &stored.row, caller)?;
            Ok(Ok((stored, write_access)))
        }
        None => access::authorize(tx, &realm.key, caller, Permission::DecideRegistration(None))
            .map(|_| Err(RegistrationNotFoundError)),
    }
}

/// Decides a registration request, even if its email address is not verified yet. An approved applicant gets an account
/// and an email with a link to choose a password. If no email can be queued, the decision still stands.
///
/// # Errors
/// Inner error: see [`DecideRegistrationError`]; nothing is written in that case.
pub fn decide(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: RequestId,
    decision: &RegistrationDecision,
    randomness: &LinkRandomness,
    caller: &Caller,
) -> TxResult<StoredRecord<RegistrationRequests>, DecideRegistrationError> {
    let (stored, write_access) = match find_for_decision(tx, realm, id, caller)? {
        Ok(stored) => stored,
        Err(not_found) => return fail(not_found.into()),
    };
    let from = stored.row.status()?;
    let to = match decision {
        RegistrationDecision::Approve { .. } => RequestStatus::Approved,
        RegistrationDecision::Reject { .. } => RequestStatus::Rejected,
    };
    if !from.is_open() {
        return fail(DecideRegistrationError::AlreadyDecided { from, to });
    }
    let mut row = stored.row;
    let row = match decision {
        RegistrationDecision::Approve { labels } => {
            if !labels.is_empty() && access::can_label_new_user(tx, &realm.key, caller)? {
                add_labels(&mut row, labels);
            }
            let user = match account::create_account(tx, realm, &row, caller)? {
                Ok(user) => user,
                Err(error) => return fail(error.into()),
            };
            let message = notify_approved(tx, realm, id, &user, randomness, caller)?;
            mark_approved(tx, &write_access, id, row, &user, message)?
        }
        RegistrationDecision::Reject { reason, notify } => {
            row.reason = match normalise_multiline(reason, MAX_REASON) {
                Ok(reason) => reason,
                Err(failure) => return fail(DecideRegistrationError::InvalidReason(failure)),
            };
            let message =
                if *notify { notify_rejected(tx, realm, id, &row, randomness.message_id_bytes)? } else { None };
            unchecked::record_event(tx, &write_access, "registration.refuse", &id.to_string(), json!({}))?;
            mark_decided(tx, row, to, message)
        }
    };
    let decided_by = caller.user_id().map_or_default(|user| user.0.to_vec());
    Ok(TxDecision::Commit(Ok(save_request(tx, &realm.key, id, RegistrationRequest { decided_by, ..row })?)))
}

fn add_labels(row: &mut RegistrationRequest, labels: &[Label]) {
    for label in labels {
        row.labels.retain(|existing| existing.prefix != label.prefix || existing.name != label.name);
        row.labels.push(label.clone());
    }
}

/// Marks the request of a user who now has an account as approved. Any invitation that led to it is used up.
pub(super) fn mark_approved(
    tx: &mut Tx<'_>,
    write_access: &WriteAccess<'_>,
    id: RequestId,
    row: RegistrationRequest,
    user: &StoredRecord<Users>,
    message: Option<MessageId>,
) -> Result<RegistrationRequest, AbortError> {
    let (realm, account) = &user.key;
    if let Some(invitation) = row.invitation()? {
        tx.delete::<Invitations>(&(realm.clone(), invitation))?;
    }
    unchecked::record_event(
        tx,
        write_access,
        "registration.approve",
        &id.to_string(),
        json!({ "account": account.to_string() }),
    )?;
    // The requested user name may have been taken in the meantime.
    let row = RegistrationRequest { user_name: user.row.user_name.clone(), ..row };
    Ok(mark_decided(tx, row, RequestStatus::Approved, message))
}

fn mark_decided(
    tx: &Tx<'_>,
    row: RegistrationRequest,
    status: RequestStatus,
    message: Option<MessageId>,
) -> RegistrationRequest {
    RegistrationRequest {
        status: status.stored().into(),
        changed_ms: tx.now().0,
        expires_ms: add_duration(tx.now(), RETENTION).0,
        message_id: message.map_or_default(|message| message.0.to_vec()),
        ..row
    }
}
