//! The administrators' decisions on a run: approving it, or exempting an account or client.

use raft_store_core::{AbortError, Read as _, StoredRecord, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Permission};
use woad_identity::clients::client::{self, registration};
use woad_identity::lifecycle::expiry::{self, ExpiryStage, ExpiryStates, IGNORE_LABEL, LifecycleSubject};
use woad_identity::realms::realm::Realms;
use woad_identity::unchecked::{self, user as domain_user};
use woad_identity::users::user::{self, Label, Provenance, UpdateUserError, UserPatch};
use woad_identity::{Caller, ClassifiedError, ClientId, ErrorClass, RealmId, TxResult, UserId};

/// An error from exempting an account or client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ExemptError {
    /// The client does not exist.
    #[error("no such client")]
    ClientNotFound,
    /// The end time has passed, and takes effect by itself because the realm has no grace period.
    #[error("the user's end time has passed, and this realm has no grace period: set a new end time")]
    EndTimePassed,
    /// The user's record cannot be updated.
    #[error(transparent)]
    Update(#[from] UpdateUserError),
}

impl ClassifiedError for ExemptError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::ClientNotFound => (ErrorClass::NotFound, "no-such-client"),
            Self::EndTimePassed => (ErrorClass::Conflict, "end-date-passed"),
            Self::Update(error) => error.kind(),
        }
    }

    fn field(&self) -> Option<&'static str> {
        if let Self::Update(error) = self { error.field() } else { None }
    }
}

/// Approves the next stage of these expiries and returns how many were approved. An expiry that has moved to another
/// stage in the meantime is skipped.
///
/// # Errors
/// When storage fails, or the caller may not change the realm.
pub fn approve(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    expiries: &[(LifecycleSubject, ExpiryStage)],
    caller: &Caller,
) -> Result<TxDecision<usize>, AbortError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    let mut approved = 0_usize;
    for (subject, stage) in expiries {
        let Some(mut row) = expiry::get(tx, realm, subject)? else { continue };
        if row.approved || row.stage()? != *stage {
            continue;
        }
        row.approved = true;
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<ExpiryStates>((realm.clone(), subject.clone()), row)?;
        approved += 1;
    }
    if approved == 0 {
        return Ok(TxDecision::NoWrite(0));
    }
    unchecked::record_event(tx, &write_access, "ending.approve", realm.as_str(), json!({ "ends": approved }))?;
    Ok(TxDecision::Commit(approved))
}

/// Exempts an account or a client from the lifecycle. A user gets INDIGO IAM's label `lifecycle.ignore` and stays
/// exempt as long as they have it. For a client, this counts as a use. An account or client that the lifecycle
/// suspended is resumed.
///
/// # Errors
/// Inner error: see [`ExemptError`]; nothing is written in that case.
pub fn exempt(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    subject: &LifecycleSubject,
    caller: &Caller,
) -> TxResult<(), ExemptError> {
    access::authorize(tx, &realm.key, caller, Permission::Administer)?;
    let expiry = expiry::get(tx, &realm.key, subject)?;
    let stage = expiry.map(|expiry| expiry.stage()).transpose()?;
    let is_suspended = matches!(stage, Some(ExpiryStage::Suspended | ExpiryStage::PendingRemoval));
    let result = match subject {
        LifecycleSubject::User(id) => exempt_user(tx, realm, *id, is_suspended, caller)?,
        LifecycleSubject::Client(id) => exempt_client(tx, realm, id, is_suspended, caller)?,
    };
    if let Err(error) = result {
        return Ok(TxDecision::NoWrite(Err(error)));
    }
    expiry::delete(tx, &realm.key, subject.clone())?;
    Ok(TxDecision::Commit(Ok(())))
}

fn exempt_user(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: UserId,
    is_suspended: bool,
    caller: &Caller,
) -> Result<Result<(), ExemptError>, AbortError> {
    let Some(user) = domain_user::get(tx, &realm.key, id)? else { return Ok(Err(UpdateUserError::NotFound.into())) };
    if domain_user::has_expired(&user.row, tx.now()) && realm.row.end_grace_days == 0 {
        return Ok(Err(ExemptError::EndTimePassed));
    }
    let is_other = |label: &&Label| !expiry::is_stage_label(label) && !expiry::is_exempt(std::slice::from_ref(*label));
    let mut labels: Vec<Label> = user.row.labels.iter().filter(is_other).cloned().collect();
    labels.push(Label { name: IGNORE_LABEL.to_owned(), ..Label::default() });
    let patch = UserPatch { labels: Some(labels), active: is_suspended.then_some(true), ..UserPatch::default() };
    let updated = user::update(tx, realm, id, &patch, None, Provenance::Administrator, caller)?.into_inner();
    Ok(updated.map(|_| ()).map_err(ExemptError::from))
}

fn exempt_client(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: &ClientId,
    is_suspended: bool,
    caller: &Caller,
) -> Result<Result<(), ExemptError>, AbortError> {
    let exists = access::authorize_read(tx, &realm.key, caller, Permission::ReadRealm)?.client(id)?.is_some();
    if !exists {
        return Ok(Err(ExemptError::ClientNotFound));
    }
    if is_suspended {
        // Cannot fail: the client exists.
        let _ = client::set_active(tx, &realm.key, id, true, caller)?.into_inner();
    }
    registration::record_use(tx, realm, id)?;
    Ok(Ok(()))
}
