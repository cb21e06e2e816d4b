//! Users request the deletion of their own account, and an administrator approves or rejects the request.

use raft_store_core::{AbortError, Read, StoredRecord, Table as _, Tx, TxDecision, View};
use serde_json::{Value, json};
use woad_identity::access::{self, Caller, Permission};
use woad_identity::lifecycle::deletion_request::{DeletionRequest, DeletionRequests, PendingDeletionRequests};
use woad_identity::lifecycle::email_rate_limit;
use woad_identity::realms::realm::Realms;
use woad_identity::text::{InvalidTextError, normalise_multiline};
use woad_identity::users::user::{self, DeleteUserError, Users};
use woad_identity::{ClassifiedError, ErrorClass, RealmId, TxResult, UserId, fail, unchecked};

use crate::email::{self, EmailKind, EmailRecipient, EmailRequest};
use crate::message_id::derive_randomness;
use crate::recipients::administrator_recipients;

/// The maximum length of the reason for a rejection, in characters.
pub const MAX_REASON: usize = 1_000;
/// The maximum number of requests in a listing. Newer requests appear as older ones are decided.
const MAX_LISTED: usize = 200;

/// An error from creating, cancelling or deciding a deletion request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DeletionRequestError {
    /// The user has no pending request.
    #[error("this user has no pending deletion request")]
    NotFound,
    /// The reason is empty.
    #[error("a reason is required: it is shown to the user")]
    MissingReason,
    /// The reason is not valid text.
    #[error("reason: {0}")]
    InvalidReason(InvalidTextError),
    /// The user cannot be deleted.
    #[error(transparent)]
    Delete(DeleteUserError),
    /// Nodes of the previous release do not support deletion requests.
    #[error("deletion requests are available once the cluster's upgrade is finalised")]
    UpgradeNotFinalised,
}

impl ClassifiedError for DeletionRequestError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NotFound => (ErrorClass::NotFound, "no-such-request"),
            Self::MissingReason | Self::InvalidReason(_) => (ErrorClass::Invalid, "invalid-reason"),
            Self::Delete(error) => error.kind(),
            Self::UpgradeNotFinalised => (ErrorClass::Conflict, "upgrade-not-finalised"),
        }
    }
}

/// An administrator's decision on a deletion request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DeletionDecision<'a> {
    /// Delete the account.
    Approve,
    /// Keep the account, for this reason.
    Reject(&'a str),
}

/// The oldest pending requests of a realm.
#[derive(Clone, Debug, Default)]
pub struct PendingDeletions {
    /// Each user with their request, oldest first.
    pub requests: Vec<(StoredRecord<Users>, DeletionRequest)>,
    /// Whether more requests are pending than are listed.
    pub has_more: bool,
}

/// Returns whether the cluster's level supports deletion requests.
#[must_use]
pub fn is_available(read: &dyn Read) -> bool {
    read.level() >= DeletionRequests::SINCE
}

/// Returns a user's pending or recently rejected request.
///
/// # Errors
/// When storage fails, or the caller may not read the user's data.
pub fn get(
    read: &dyn Read,
    realm: &RealmId,
    id: UserId,
    caller: &Caller,
) -> Result<Option<DeletionRequest>, AbortError> {
    access::authorize_read(read, realm, caller, Permission::ReadOwned(id))?;
    Ok(read.get::<DeletionRequests>(&(realm.clone(), id))?.map(|request| request.row))
}

/// Lists the oldest pending requests.
///
/// # Errors
/// When storage fails, or the caller may not read users.
pub fn list_pending(view: &View<'_>, realm: &RealmId, caller: &Caller) -> Result<PendingDeletions, AbortError> {
    let reader = access::authorize_read(view, realm, caller, Permission::ReadUsers)?;
    if !is_available(view) {
        return Ok(PendingDeletions::default());
    }
    let records = view.page_index::<PendingDeletionRequests>(realm, None, MAX_LISTED + 1)?;
    let mut pending = PendingDeletions { requests: Vec::new(), has_more: records.len() > MAX_LISTED };
    for request in records.into_iter().take(MAX_LISTED) {
        pending.requests.extend(reader.user(request.key.1)?.map(|user| (user, request.row)));
    }
    Ok(pending)
}

/// Counts the pending requests, or returns zero if the caller does not manage users.
pub(crate) fn count_pending(view: &View<'_>, realm: &RealmId, caller: &Caller) -> Result<usize, AbortError> {
    if access::check_permissions(view, realm, caller, &[Permission::Provision, Permission::ReadUsers])?.contains(&false)
    {
        return Ok(0);
    }
    Ok(list_pending(view, realm, caller)?.requests.len())
}

fn find_pending(
    tx: &Tx<'_>,
    realm: &RealmId,
    id: UserId,
) -> Result<Option<StoredRecord<DeletionRequests>>, AbortError> {
    Ok(tx.get::<DeletionRequests>(&(realm.clone(), id))?.filter(|request| request.row.is_pending()))
}

/// Requests the deletion of the caller's account, and notifies the administrators. Does nothing if a request is pending.
///
/// # Errors
/// Inner error: see [`DeletionRequestError`]; nothing is written in that case.
pub fn create(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: UserId,
    random: [u8; 10],
    caller: &Caller,
) -> TxResult<(), DeletionRequestError> {
    let write_access = access::authorize_deletion_request(tx, &realm.key, id, caller)?;
    if !is_available(tx) {
        return fail(DeletionRequestError::UpgradeNotFinalised);
    }
    if find_pending(tx, &realm.key, id)?.is_some() {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    let Some(account) = unchecked::user::get(tx, &realm.key, id)? else { return fail(DeletionRequestError::NotFound) };
    let row = DeletionRequest { created_ms: tx.now().0, ..DeletionRequest::default() };
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<DeletionRequests>(account.key, row)?;
    unchecked::record_event(tx, &write_access, "deletion_request.create", &id.to_string(), Value::Null)?;
    // Requesting and cancelling in a loop must not flood the administrators' mailboxes.
    if email_rate_limit::try_acquire(tx, &realm.key, &format!("deletion request {id}"), None)? {
        let recipients = administrator_recipients(tx, realm)?;
        let link = email::absolute_url(&realm.row, "/requests/deletions");
        // The email does not name the user, because an erasure removes only the emails that were sent to them.
        let values = json!({ "link": link });
        notify(tx, realm, EmailKind::DeletionRequested, &values, &recipients, random)?;
    }
    Ok(TxDecision::Commit(Ok(())))
}

/// Cancels the caller's pending request.
///
/// # Errors
/// Inner error: no request is pending.
pub fn cancel(tx: &mut Tx<'_>, realm: &RealmId, id: UserId, caller: &Caller) -> TxResult<(), DeletionRequestError> {
    let write_access = access::authorize_own_session(tx, realm, id, caller)?;
    let Some(request) = find_pending(tx, realm, id)? else { return fail(DeletionRequestError::NotFound) };
    tx.delete::<DeletionRequests>(&request.key)?;
    unchecked::record_event(tx, &write_access, "deletion_request.cancel", &id.to_string(), Value::Null)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Decides a pending request and notifies its user. An approval deletes the account in the same transaction.
///
/// # Errors
/// Inner error: see [`DeletionRequestError`]; nothing is written in that case.
pub fn decide(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: UserId,
    decision: DeletionDecision<'_>,
    random: [u8; 10],
    caller: &Caller,
) -> TxResult<(), DeletionRequestError> {
    let write_access = access::authorize(tx, &realm.key, caller, Permission::UpdateUser(id))?;
    let (Some(request), Some(account)) = (find_pending(tx, &realm.key, id)?, unchecked::user::get(tx, &realm.key, id)?)
    else {
        return fail(DeletionRequestError::NotFound);
    };
    let name = &account.row.user_name;
    let (kind, values) = match decision {
        DeletionDecision::Approve => {
            if let Err(error) = user::delete(tx, &realm.key, id, caller)?.into_inner() {
                return fail(DeletionRequestError::Delete(error));
            }
            tx.delete::<DeletionRequests>(&request.key)?;
            unchecked::record_event(tx, &write_access, "deletion_request.approve", &id.to_string(), Value::Null)?;
            (EmailKind::DeletionApproved, json!({ "user": name }))
        }
        DeletionDecision::Reject(reason) => {
            let reason = match normalise_multiline(reason, MAX_REASON) {
                Ok(reason) if reason.is_empty() => return fail(DeletionRequestError::MissingReason),
                Ok(reason) => reason,
                Err(error) => return fail(DeletionRequestError::InvalidReason(error)),
            };
            let values = json!({ "user": name, "reason": reason });
            let row = DeletionRequest { created_ms: request.row.created_ms, rejected_ms: tx.now().0, reason };
            // Cannot fail with `DuplicateKeyError`: the table has no unique index.
            let _ = tx.put::<DeletionRequests>(request.key, row)?;
            unchecked::record_event(tx, &write_access, "deletion_request.reject", &id.to_string(), Value::Null)?;
            (EmailKind::DeletionRejected, values)
        }
    };
    notify(tx, realm, kind, &values, EmailRecipient::from_user(&account.row).as_slice(), random)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Queues an email for each recipient. The workflow continues without it, because the pages show the request's state.
pub(crate) fn notify(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    kind: EmailKind,
    values: &Value,
    recipients: &[EmailRecipient],
    random: [u8; 10],
) -> Result<(), AbortError> {
    if !email::is_email_enabled(&realm.row) {
        return Ok(());
    }
    for (position, recipient) in recipients.iter().take(email::MAX_RECIPIENTS).enumerate() {
        let request = EmailRequest { kind, recipient, values: values.clone(), topic: "", valid_until: None };
        let _undeliverable = email::send(tx, realm, &request, derive_randomness(random, position))?;
    }
    Ok(())
}
