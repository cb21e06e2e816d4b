//! `/people/{id}`: a user's profile, account status, credentials and memberships, and the actions on them.

mod account_sections;
mod action;
mod admin_roles;
mod attributes_and_labels;
mod aup_signature;
mod authentication_sections;
mod confirm;
mod delete_erase;
mod email_section;
mod group_and_role_sections;
mod linked_credentials;
mod outcome;
mod password_link;
pub(crate) mod recent_sign_ins;
mod removed_item;
mod reset_mfa;
mod revoke_consent;
mod revoke_sessions;
mod section;
mod show;
mod sign_in_summary;
mod submit;
mod trusted_devices;

use raft_store_core::{AbortError, PermissionDenial, Read, StoredRecord, Tx};
use woad_enrolment::group_request::display_name;
use woad_http::page::PageErrorKind;
use woad_identity::access::{self, Permission};
use woad_identity::realms::realm::{self, Realms};
use woad_identity::transaction_step::{self, HandlerError};
use woad_identity::users::user::Users;
use woad_identity::{DomainError, UserId};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;

use crate::path::IdPath;

pub(super) use password_link::show as show_link;
pub(super) use show::show;
pub(super) use submit::submit;

/// Loads the user named in the path.
pub(super) async fn load_user(request: &AuthenticatedRequest, path: &IdPath) -> Result<StoredRecord<Users>, PageError> {
    let not_found = || request.page.fail(PageErrorKind::NotFound);
    let id = UserId::parse(&path.id).map_err(|_| not_found())?;
    let found = request.read(|view| request.authorize_read(view, Permission::SearchUsers)?.user(id)).await?;
    found.ok_or_else(not_found)
}

/// Runs an operation in one transaction.
async fn run_in_transaction<T: Send>(
    request: &AuthenticatedRequest,
    mut operation: impl FnMut(&mut Tx<'_>, &StoredRecord<Realms>) -> Result<T, HandlerError<DomainError>> + Send,
) -> Result<Result<T, DomainError>, PageError> {
    let run = request.transact(|tx| {
        let Some(realm) = realm::get(tx, request.realm())? else {
            return Err(AbortError::denied(PermissionDenial::CredentialInvalid));
        };
        transaction_step::run_all(tx, |tx| operation(tx, &realm))
    });
    run.await
}

/// Returns the URL of a user's page.
pub(super) fn href(id: UserId) -> String {
    format!("/people/{id}")
}

/// Returns a user's display name.
pub(super) fn user_label(user: &StoredRecord<Users>) -> String {
    display_name(&user.row)
}

/// Returns whether the caller has a permission, including one on a specific user, so that a page offers only allowed
/// actions.
pub(super) fn is_allowed(
    request: &AuthenticatedRequest,
    read: &dyn Read,
    permission: Permission,
) -> Result<bool, AbortError> {
    match access::authorize(read, request.realm(), &request.caller, permission) {
        Ok(_) => Ok(true),
        Err(abort) if abort.denial().is_some() => Ok(false),
        Err(abort) => Err(abort),
    }
}
