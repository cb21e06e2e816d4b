//! Finds the row of a user's page that a form asks to remove, so that the confirmation page can name it.

use raft_store_core::{AbortError, StoredRecord, View};
use woad_identity::access::Permission;
use woad_identity::users::user::Users;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationItem;

use super::action::UserAction;
use super::authentication_sections::{clients_section, credentials_section};
use super::group_and_role_sections::roles_section;
use super::section::SectionButton;

/// Returns `None` if the action removes no single row, the row no longer exists, or the caller may not see it.
pub(super) fn find(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    user: &StoredRecord<Users>,
    action: UserAction,
) -> Result<Option<ConfirmationItem>, AbortError> {
    if !request.has_permission(view, Permission::ReadUsers)? {
        return Ok(None);
    }
    let section = match action {
        UserAction::RemoveTrustedDevice
        | UserAction::RemoveCertificate
        | UserAction::RemoveKey
        | UserAction::UnlinkAccount => credentials_section(request, view, user)?,
        UserAction::RevokeConsent => clients_section(request, view, user)?,
        UserAction::RevokeRole => roles_section(request, view, user)?,
        _ => return Ok(None),
    };
    let was_pressed = |button: &SectionButton| {
        button.fields.iter().all(|(name, value)| request.form().get(name).unwrap_or_default() == value)
    };
    let row = section.rows.into_iter().find(|row| row.remove.as_ref().is_some_and(was_pressed));
    Ok(row.map(|row| ConfirmationItem { label: row.label, details: row.details }))
}
