//! Registers invitees who need no approval, because the invitation link has verified their email address.

use raft_store_core::{Read as _, Stored, Tx, TxDecision};
use woad_identity::realm::Realms;
use woad_identity::registration::{RegistrationRequest, RegistrationRequests};
use woad_identity::{Caller, Class, Decided, Refusal, RequestId, UserId, domain};

use super::account::{self, AccountError};
use super::decide::approved;
use super::mail::link_to_password;
use super::new::{ApplyError, NewRegistration};
use super::{put, refuse};
use crate::letter::Fresh;

/// An error from creating an invitee's account.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum AdmitError {
    /// The form contains invalid input.
    #[error(transparent)]
    Form(#[from] ApplyError),
    /// The account cannot be created.
    #[error(transparent)]
    Account(#[from] AccountError),
}

impl Refusal for AdmitError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::Form(error) => error.kind(),
            Self::Account(error) => error.kind(),
        }
    }

    fn field(&self) -> Option<&'static str> {
        match self {
            Self::Form(error) => error.field(),
            Self::Account(error) => error.field(),
        }
    }
}

/// Creates an account immediately, in the invitation's groups. The caller has checked that the invitation is for this
/// address and that the submitter of the form holds its secret. No email is sent: the secret in `fresh` leads to the
/// page for the first password, at `/link/…`.
///
/// # Errors
/// Inner: see [`AdmitError`]; nothing is written in that case.
pub(crate) fn admit(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    new: &NewRegistration,
    id: RequestId,
    person: UserId,
    fresh: &Fresh,
    caller: &Caller,
) -> Decided<Stored<RegistrationRequests>, AdmitError> {
    let row = match new.record(tx, realm, person, false)? {
        Ok(row) => RegistrationRequest { created_ms: tx.now().0, proved: true, ..row },
        Err(error) => return refuse(error.into()),
    };
    let person = match account::make(tx, realm, &row, caller)? {
        Ok(person) => person,
        Err(error) => return refuse(error.into()),
    };
    link_to_password(tx, realm, &person, fresh, caller)?;
    let row = approved(tx, &domain::proven(&realm.key, caller), id, row, &person, None)?;
    Ok(TxDecision::Commit(Ok(put(tx, &realm.key, id, row)?)))
}
