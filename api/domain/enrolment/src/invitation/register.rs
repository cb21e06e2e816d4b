//! Registers invitees who have no account.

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

/// The result of submitting an invitee's registration form.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Registered {
    /// The account was created. The secret in `fresh` leads to the page for its first password, at `/link/…`.
    Admitted,
    /// The invitee entered a different address. A confirmation email was sent to it, and the inviter decides.
    Applied,
}

/// An error from registering an invitee.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RegisterError {
    /// The invitation no longer exists.
    #[error(transparent)]
    Gone(#[from] NoInvitation),
    /// The form contains invalid input.
    #[error(transparent)]
    Form(#[from] ApplyError),
    /// The account cannot be created.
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

/// Processes the registration form of the holder of an invitation link. If they enter the invited address, the link has
/// verified it and the account is created immediately. `person` is the ID for the new account.
///
/// # Errors
/// Inner: see [`RegisterError`]; nothing is written in that case.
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
        // Keep the invitation, so that the approver can see which address was invited.
        let row = Invitation { ends_ms: patience(tx.now()).0, ..found.row };
        // Cannot fail with `Taken`: the invitation keeps its token.
        let _ = tx.put::<Invitations>(found.key, row)?;
    }
    Ok(applied.map(|done| done.map(|_| Registered::Applied).map_err(RegisterError::from)))
}
