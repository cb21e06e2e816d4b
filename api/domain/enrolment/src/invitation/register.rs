//! Registers invitees who have no account.

use raft_store_core::{Read as _, StoredRecord, Tx, TxDecision};
use woad_identity::access;
use woad_identity::lifecycle::invitation::{self, Invitation, Invitations};
use woad_identity::opaque_token::TokenHash;
use woad_identity::realms::realm::Realms;
use woad_identity::text::{mailbox, trim};
use woad_identity::{Caller, ClassifiedError, ErrorClass, RecordKey as _, RequestId, TxResult, UserId, fail};

use super::accept::approval_deadline;
use super::{InvitationNotFoundError, link};
use crate::email::LinkRandomness;
use crate::registration::{self, AdmitError, CreateAccountError, NewRegistration, SubmitRegistrationError};

/// The IDs for the records that a registration creates.
#[derive(Clone, Copy, Debug)]
pub struct RegistrationIds {
    /// The ID for the registration request.
    pub request: RequestId,
    /// The ID for the new account.
    pub user: UserId,
}

/// The result of submitting an invitee's registration form.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InviteeRegistrationOutcome {
    /// The account was created. Unless it is linked to an account at a provider, the secret in `randomness` leads to
    /// the page for its first password, at `/link/…`.
    Admitted,
    /// The invitee entered a different address. A confirmation email was sent to it, and the inviter decides.
    AwaitingApproval,
}

/// An error from registering an invitee.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InviteeRegistrationError {
    /// The invitation no longer exists.
    #[error(transparent)]
    InvitationNotFound(#[from] InvitationNotFoundError),
    /// The invitation was requested through a link, and verifies another email address than the one in the form.
    #[error("this invitation is for another email address")]
    OtherAddress,
    /// The form contains invalid input.
    #[error(transparent)]
    InvalidForm(#[from] SubmitRegistrationError),
    /// The account cannot be created.
    #[error(transparent)]
    Account(#[from] CreateAccountError),
}

impl From<AdmitError> for InviteeRegistrationError {
    fn from(error: AdmitError) -> Self {
        match error {
            AdmitError::InvalidForm(error) => Self::InvalidForm(error),
            AdmitError::Account(error) => Self::Account(error),
        }
    }
}

impl ClassifiedError for InviteeRegistrationError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::InvitationNotFound(error) => error.kind(),
            Self::OtherAddress => (ErrorClass::Invalid, "other-address"),
            Self::InvalidForm(error) => error.kind(),
            Self::Account(error) => error.kind(),
        }
    }

    fn field(&self) -> Option<&'static str> {
        match self {
            Self::InvitationNotFound(_) | Self::OtherAddress => None,
            Self::InvalidForm(error) => error.field(),
            Self::Account(error) => error.field(),
        }
    }
}

/// Processes the registration form of the holder of an invitation link. If they enter the invited address, the link has
/// verified it and the account is created immediately.
///
/// # Errors
/// Inner error: see [`InviteeRegistrationError`]; nothing is written in that case.
pub fn register(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    token: &TokenHash,
    new: &NewRegistration,
    ids: RegistrationIds,
    randomness: &LinkRandomness,
    caller: &Caller,
) -> TxResult<InviteeRegistrationOutcome, InviteeRegistrationError> {
    let Some(stored) = invitation::find_by_token(tx, &realm.key, token)? else {
        return Ok(TxDecision::NoWrite(Err(InvitationNotFoundError.into())));
    };
    let new = NewRegistration { invitation: Some(stored.id()), group: None, ..new.clone() };
    let is_invited = mailbox::is_same(trim(&new.email), &stored.row.email);
    let parent_link = match stored.row.parent_link()? {
        Some(id) => match link::get_active(tx, &realm.key, id)? {
            Some(active) if is_invited => Some(active),
            Some(_) => return fail(InviteeRegistrationError::OtherAddress),
            None => return fail(InvitationNotFoundError.into()),
        },
        None => None,
    };
    if is_invited && access::is_invitation_authorized(tx, &realm.key, &stored.row, None)? {
        let admitted = registration::admit(tx, realm, &new, ids.request, ids.user, randomness, caller)?;
        if let (Some(active), TxDecision::Commit(Ok(_))) = (parent_link, &admitted) {
            link::count_use(tx, &active, ids.user, caller)?;
        }
        return Ok(admitted.map(|result| {
            result.map(|_| InviteeRegistrationOutcome::Admitted).map_err(InviteeRegistrationError::from)
        }));
    }
    let applied = registration::submit(tx, realm, &new, ids.request, ids.user, randomness, caller)?;
    if let TxDecision::Commit(Ok(_)) = &applied {
        // Keep the invitation, so that the approver can see which address was invited.
        let row = Invitation { expires_ms: approval_deadline(tx.now()).0, ..stored.row };
        // Cannot fail with `DuplicateKeyError`: the invitation keeps its token.
        let _ = tx.put::<Invitations>(stored.key, row)?;
    }
    Ok(applied.map(|result| {
        result.map(|_| InviteeRegistrationOutcome::AwaitingApproval).map_err(InviteeRegistrationError::from)
    }))
}
