//! `/people/{id}`: a user's profile, account status, credentials and memberships, and the actions on them.

mod account_sections;
mod action;
mod authentication_sections;
mod confirm;
mod group_and_role_sections;
mod password_link;
mod section;
mod show;
mod submit;

use raft_store_core::{AbortError, Read, StoredRecord};
use woad_enrolment::group_request::display_name;
use woad_http::page::PageErrorKind;
use woad_identity::UserId;
use woad_identity::access::{self, Permission};
use woad_identity::users::user::Users;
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
    read: &impl Read,
    permission: Permission,
) -> Result<bool, AbortError> {
    match access::authorize(read, request.realm(), &request.caller, permission) {
        Ok(_) => Ok(true),
        Err(abort) if abort.denial().is_some() => Ok(false),
        Err(abort) => Err(abort),
    }
}
