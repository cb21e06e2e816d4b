//! Approves or rejects a registration request.

use raft_store_core::{Abort, Read as _, Stored, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Allowed, Caller, Right};
use woad_identity::ids::MessageId;
use woad_identity::invitation::Invitations;
use woad_identity::realm::Realms;
use woad_identity::registration::{self, RegistrationRequest, RegistrationRequests, RequestStatus};
use woad_identity::text::{TextFault, lines};
use woad_identity::user::{Label, Users};
use woad_identity::{Class, Decided, Refusal, RequestId, domain};

use super::account::{self, AccountError};
use super::mail::{tell_approved, tell_refused};
use super::rights::may_decide;
use super::{KEPT, NoSuchRequest, after, put, refuse};
use crate::letter::Fresh;

/// The maximum length of a rejection reason, in characters.
const MAX_REASON: usize = 1_000;

/// An approver's decision on a registration request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Decision {
    /// The applicant gets an account.
    Approve {
        /// Labels for the account, in addition to those of the request. They are accepted only from administrators, and
        /// from clients that may decide any registration request.
        labels: Vec<Label>,
    },
    /// The applicant gets no account.
    Refuse {
        /// The reason for the rejection; may be empty.
        reason: String,
        /// Whether the applicant is emailed the reason. An applicant who has not verified their address gets no email.
        tell: bool,
    },
}

/// An error from deciding a registration request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DecideError {
    /// The registration request does not exist.
    #[error(transparent)]
    NoSuchRequest(#[from] NoSuchRequest),
    /// The request has already been decided, and decisions are final.
    #[error("this registration has already been {}", .from.name())]
    Decided {
        /// The earlier decision.
        from: RequestStatus,
        /// The attempted decision.
        to: RequestStatus,
    },
    /// The reason is not valid text.
    #[error("reason: {0}")]
    Reason(TextFault),
    /// The account cannot be created.
    #[error(transparent)]
    Account(#[from] AccountError),
}

impl Refusal for DecideError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NoSuchRequest(error) => error.kind(),
            Self::Decided { .. } => (Class::Conflict, "already-decided"),
            Self::Reason(_) => (Class::Invalid, "invalid-reason"),
            Self::Account(error) => error.kind(),
        }
    }

    fn field(&self) -> Option<&'static str> {
        if let Self::Account(error) = self { error.field() } else { None }
    }
}

/// Finds a request that the caller may decide, and returns it with the permission. Other callers do not learn which
/// requests exist.
pub(super) fn find<'a>(
    tx: &Tx<'_>,
    realm: &'a Stored<Realms>,
    id: RequestId,
    caller: &'a Caller,
) -> Result<Result<(Stored<RegistrationRequests>, Allowed<'a>), NoSuchRequest>, Abort> {
    match registration::get(tx, &realm.key, id)? {
        Some(found) => {
            let allowed = may_decide(tx, &realm.key, &found.row, caller)?;
            Ok(Ok((found, allowed)))
        }
        None => access::may(tx, &realm.key, caller, Right::DecideRegistration(None)).map(|_| Err(NoSuchRequest)),
    }
}

/// Decides a registration request, even if its email address is not verified yet. An approved applicant gets an account
/// and an email with a link to choose a password. If no email can be queued, the decision still stands.
///
/// # Errors
/// Inner: see [`DecideError`]; nothing is written in that case.
pub fn decide(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    id: RequestId,
    decision: &Decision,
    fresh: &Fresh,
    caller: &Caller,
) -> Decided<Stored<RegistrationRequests>, DecideError> {
    let (found, allowed) = match find(tx, realm, id, caller)? {
        Ok(found) => found,
        Err(none) => return refuse(none.into()),
    };
    let from = found.row.status()?;
    let to = match decision {
        Decision::Approve { .. } => RequestStatus::Approved,
        Decision::Refuse { .. } => RequestStatus::Refused,
    };
    if !from.is_open() {
        return refuse(DecideError::Decided { from, to });
    }
    let mut row = found.row;
    let row = match decision {
        Decision::Approve { labels } => {
            if !labels.is_empty() && access::can_label_new_user(tx, &realm.key, caller)? {
                add_labels(&mut row, labels);
            }
            let person = match account::make(tx, realm, &row, caller)? {
                Ok(person) => person,
                Err(error) => return refuse(error.into()),
            };
            let message = tell_approved(tx, realm, id, &person, fresh, caller)?;
            approved(tx, &allowed, id, row, &person, message)?
        }
        Decision::Refuse { reason, tell } => {
            row.reason = match lines(reason, MAX_REASON) {
                Ok(reason) => reason,
                Err(fault) => return refuse(DecideError::Reason(fault)),
            };
            let message = if *tell { tell_refused(tx, realm, id, &row, fresh.message)? } else { None };
            domain::record(tx, &allowed, "registration.refuse", &id.to_string(), json!({}))?;
            decided(tx, row, to, message)
        }
    };
    let decided_by = caller.person().map(|person| person.0.to_vec()).unwrap_or_default();
    Ok(TxDecision::Commit(Ok(put(tx, &realm.key, id, RegistrationRequest { decided_by, ..row })?)))
}

fn add_labels(row: &mut RegistrationRequest, labels: &[Label]) {
    for label in labels {
        row.labels.retain(|known| known.prefix != label.prefix || known.name != label.name);
        row.labels.push(label.clone());
    }
}

/// Marks the request of a user who now has an account as approved. Any invitation that led to it is used up.
pub(super) fn approved(
    tx: &mut Tx<'_>,
    allowed: &Allowed<'_>,
    id: RequestId,
    row: RegistrationRequest,
    person: &Stored<Users>,
    message: Option<MessageId>,
) -> Result<RegistrationRequest, Abort> {
    let (realm, account) = &person.key;
    if let Some(invitation) = row.invitation()? {
        tx.delete::<Invitations>(&(realm.clone(), invitation))?;
    }
    domain::record(tx, allowed, "registration.approve", &id.to_string(), json!({ "account": account.to_string() }))?;
    // The requested user name may have been taken in the meantime.
    let row = RegistrationRequest { user_name: person.row.user_name.clone(), ..row };
    Ok(decided(tx, row, RequestStatus::Approved, message))
}

fn decided(
    tx: &Tx<'_>,
    row: RegistrationRequest,
    status: RequestStatus,
    message: Option<MessageId>,
) -> RegistrationRequest {
    RegistrationRequest {
        status: status.stored().into(),
        changed_ms: tx.now().0,
        ends_ms: after(tx.now(), KEPT).0,
        message: message.map(|message| message.0.to_vec()).unwrap_or_default(),
        ..row
    }
}
