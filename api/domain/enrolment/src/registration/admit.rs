//! Registers invitees who need no approval, because the invitation link has verified their email address.

use raft_store_core::{Read as _, StoredRecord, Tx, TxDecision};
use woad_identity::lifecycle::registration::{RegistrationRequest, RegistrationRequests};
use woad_identity::realms::realm::Realms;
use woad_identity::{Caller, ClassifiedError, ErrorClass, RequestId, TxResult, UserId, unchecked};

use super::account::{self, CreateAccountError};
use super::decide::mark_approved;
use super::form::{NewRegistration, SubmitRegistrationError};
use super::notifications::{create_password_link, signs_in_at_provider};
use super::{fail, hooks, save_request};
use crate::email::LinkRandomness;

/// An error from creating an invitee's account.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum AdmitError {
    /// The form contains invalid input.
    #[error(transparent)]
    InvalidForm(#[from] SubmitRegistrationError),
    /// The account cannot be created.
    #[error(transparent)]
    Account(#[from] CreateAccountError),
}

impl ClassifiedError for AdmitError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::InvalidForm(error) => error.kind(),
            Self::Account(error) => error.kind(),
        }
    }

    fn field(&self) -> Option<&'static str> {
        match self {
            Self::InvalidForm(error) => error.field(),
            Self::Account(error) => error.field(),
        }
    }
}

/// Creates an account immediately, in the invitation's groups. The caller has checked that the invitation is for this
/// address and that the submitter of the form holds its secret. No email is sent: the secret in `randomness` leads to
/// the page for the first password, at `/link/…`.
///
/// # Errors
/// Inner error: see [`AdmitError`]; nothing is written in that case.
pub(crate) fn admit(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    new: &NewRegistration,
    id: RequestId,
    user: UserId,
    randomness: &LinkRandomness,
    caller: &Caller,
) -> TxResult<StoredRecord<RegistrationRequests>, AdmitError> {
    let keep_labels = false;
    let row = match new.build_record(tx, realm, user, keep_labels)? {
        Ok(row) => RegistrationRequest { created_ms: tx.now().0, email_verified: true, ..row },
        Err(error) => return fail(error.into()),
    };
    if let Some(query) = hooks::find_pending(tx, realm, &row, &new.hook_answers)? {
        return fail(SubmitRegistrationError::HooksPending(query).into());
    }
    let user = match account::create_account(tx, realm, &row, caller)? {
        Ok(user) => user,
        Err(error) => return fail(error.into()),
    };
    if !signs_in_at_provider(&user) {
        create_password_link(tx, realm, &user, randomness, caller)?;
    }
    let row = mark_approved(tx, &unchecked::unchecked_access(&realm.key, caller), id, row, &user, None)?;
    Ok(TxDecision::Commit(Ok(save_request(tx, &realm.key, id, row)?)))
}
