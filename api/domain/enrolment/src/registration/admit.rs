//! People who need nobody's decision any more: they are invited, and have shown by the mailed link that the address is theirs.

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

/// Why an invited person got no account.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum AdmitError {
    /// Something in the form is at fault.
    #[error(transparent)]
    Form(#[from] ApplyError),
    /// They can't have this account.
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

/// Makes an account at once, in the groups of the invitation. The caller has checked that the invitation is for this address, and that
/// whoever sends the form holds its secret. No mail is sent: the secret of `fresh` leads to the first password, at `/link/…`.
///
/// # Errors
/// Inner: see [`AdmitError`]; nothing is written then.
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
