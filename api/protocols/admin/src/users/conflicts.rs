//! Finds the user who already has a unique value. Operators may see all users, so the error names that user.

use raft_store_core::{AbortError, Tx};
use woad_http::Problem;
use woad_identity::access::ReadAccess;
use woad_identity::transaction_step::{HandlerError, OperationError};
use woad_identity::users::user::{IdentityKey, LinkedIdentity, UserPatch};
use woad_identity::{DomainError, ErrorClass, RecordKey as _, UserId};

/// A value that a request assigns to a user and that only one user may have.
pub(super) enum UniqueValue<'a> {
    /// The user name and email addresses in this patch.
    Fields(&'a UserPatch),
    /// A certificate or an SSH key.
    Identity(IdentityKey),
    /// An account at another provider, in any equivalent spelling.
    LinkedAccount(&'a LinkedIdentity),
}

impl UniqueValue<'_> {
    /// Returns the name of another user who has the value.
    fn find_holder(&self, access: ReadAccess<'_, Tx<'_>>, id: UserId) -> Result<Option<String>, AbortError> {
        let mut holders = Vec::new();
        match self {
            Self::Identity(identity) => holders.extend(access.user_by_identity(identity.clone())?),
            Self::LinkedAccount(account) => holders.extend(access.users_by_equivalent_identity(account)?),
            Self::Fields(fields) => {
                let addresses = fields.emails.iter().flatten().map(|email| &email.value);
                for text in fields.user_name.iter().chain(addresses) {
                    holders.extend(access.user_by_name(text)?);
                    holders.extend(access.users_by_email(text)?);
                }
            }
        }
        Ok(holders.into_iter().find(|other| other.id() != id).map(|other| other.row.user_name))
    }

    /// Converts an error to a problem. If the value is taken, the problem names the user who has it.
    pub(super) fn build_problem(
        &self,
        error: DomainError,
        access: ReadAccess<'_, Tx<'_>>,
        id: UserId,
    ) -> Result<Problem, AbortError> {
        let holder = if error.class == ErrorClass::AlreadyExists { self.find_holder(access, id)? } else { None };
        Ok(match holder {
            Some(name) => error.with_holder(&name),
            None => error,
        }
        .into())
    }

    /// Converts the error of a domain operation to a handler error. If the value is taken, it names the user who has
    /// it.
    pub(super) fn build_handler_error(
        &self,
        error: OperationError,
        access: ReadAccess<'_, Tx<'_>>,
        id: UserId,
    ) -> HandlerError<Problem> {
        match error {
            OperationError::Abort(abort) => HandlerError::Abort(abort),
            OperationError::Rejected(error) => {
                self.build_problem(error, access, id).map_or_else(HandlerError::Abort, HandlerError::Response)
            }
        }
    }
}
