//! People without an account who are invited.

use raft_store_core::{Read as _, Stored, Tx, TxDecision};
use woad_identity::access;
use woad_identity::invitation::{self, Invitation, Invitations};
use woad_identity::opaque::TokenHash;
use woad_identity::realm::Realms;
use woad_identity::text::{mailbox, trimmed};
use woad_identity::{Caller, Class, Decided, Refusal, RequestId, UserId};

use super::NoInvitation;
use super::accept::patience;
use crate::letter::Fresh;
use crate::registration::{self, AccountError, AdmitError, ApplyError, NewRegistration};

/// What the form of an invited person led to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Registered {
    /// They have an account, and the secret of `fresh` leads to its first password, at `/link/…`.
    Admitted,
    /// They gave another address: they have a mail there to confirm it, and whoever invited decides.
    Applied,
}

/// Why an invited person did not get on.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RegisterError {
    /// The invitation is gone.
    #[error(transparent)]
    Gone(#[from] NoInvitation),
    /// Something in the form is at fault.
    #[error(transparent)]
    Form(#[from] ApplyError),
    /// They can't have this account.
    #[error(transparent)]
    Account(#[from] AccountError),
}

impl From<AdmitError> for RegisterError {
    fn from(error: AdmitError) -> Self {
        match error {
            AdmitError::Form(error) => Self::Form(error),
            AdmitError::Account(error) => Self::Account(error),
        }
    }
}

impl Refusal for RegisterError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::Gone(error) => error.kind(),
            Self::Form(error) => error.kind(),
            Self::Account(error) => error.kind(),
        }
    }

    fn field(&self) -> Option<&'static str> {
        match self {
            Self::Gone(_) => None,
            Self::Form(error) => error.field(),
            Self::Account(error) => error.field(),
        }
    }
}

/// Takes the form of somebody who holds the mailed link. Whoever gives the invited address has shown by the link that it is theirs, and
/// has the account at once. `person` is the id that it gets.
///
/// # Errors
/// Inner: see [`RegisterError`]; nothing is written then.
pub fn register(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    token: &TokenHash,
    new: &NewRegistration,
    (id, person): (RequestId, UserId),
    fresh: &Fresh,
    caller: &Caller,
) -> Decided<Registered, RegisterError> {
    let Some(found) = invitation::by_token(tx, &realm.key, token)? else {
        return Ok(TxDecision::NoWrite(Err(NoInvitation.into())));
    };
    let new = NewRegistration { invitation: Some(found.key.1), group: None, ..new.clone() };
    let is_invited = mailbox::is_same(trimmed(&new.email), &found.row.email);
    if is_invited && access::is_invitation_authorized(tx, &realm.key, &found.row, None)? {
        let admitted = registration::admit(tx, realm, &new, id, person, fresh, caller)?;
        return Ok(admitted.map(|done| done.map(|_| Registered::Admitted).map_err(RegisterError::from)));
    }
    let applied = registration::apply(tx, realm, &new, id, person, fresh, caller)?;
    if let TxDecision::Commit(Ok(_)) = &applied {
        // Whoever decides sees which address was invited.
        let row = Invitation { ends_ms: patience(tx.now()).0, ..found.row };
        // Cannot fail with `Taken`: it keeps its own token.
        let _ = tx.put::<Invitations>(found.key, row)?;
    }
    Ok(applied.map(|done| done.map(|_| Registered::Applied).map_err(RegisterError::from)))
}
