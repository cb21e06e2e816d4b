//! Admission to the admin API for users who have signed in with `woadctl login`.

use raft_store_core::{AbortError, PermissionDenial, Read, StoredRecord};

use super::caller::Caller;
use super::context::AccessContext;
use super::role::CLI_SCOPE;
use crate::ids::RealmId;
use crate::users::user::Users;

/// Checks that the caller has a user's token of this realm in which [`CLI_SCOPE`] is still effective, and has used a
/// second factor if an MFA rule covers them. Returns the user. Each operation also needs its own permission.
///
/// # Errors
/// [`AbortError::denied`] for any other caller.
pub fn authorize_cli_login(
    read: &dyn Read,
    realm: &RealmId,
    caller: &Caller,
) -> Result<StoredRecord<Users>, AbortError> {
    let context = AccessContext::resolve(read, realm, caller)?;
    let lacks_factor = context.lacks_required_factor(read)?;
    match context {
        AccessContext::UserToken { scopes, user, .. } if scopes.has(CLI_SCOPE) => {
            if lacks_factor {
                Err(AbortError::denied(PermissionDenial::StepUpRequired))
            } else {
                Ok(*user)
            }
        }
        _ => Err(AbortError::denied(PermissionDenial::MissingPermission(CLI_SCOPE))),
    }
}
