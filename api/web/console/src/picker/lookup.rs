//! Resolves the values of pickers. Only an ID or a unique name matches.

use raft_store_core::{AbortError, StoredRecord, View};
use woad_authorization::role::{self, RoleName};
use woad_enrolment::group_request::display_name;
use woad_identity::access::{Permission, ReadAccess};
use woad_identity::transaction_step::OperationError;
use woad_identity::users::group::Groups;
use woad_identity::users::user::Users;
use woad_identity::{ClientId, GroupId, RecordKey as _, UserId};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::client_summary;
use woad_ui::input::InputChoice;
use woad_ui::picker::PickerKind;

/// Returns the permission that is needed to see objects of this kind.
pub(super) const fn required_permission(kind: PickerKind) -> Permission {
    match kind {
        PickerKind::User => Permission::SearchUsers,
        PickerKind::Group | PickerKind::ManagedGroup => Permission::ReadGroups,
        PickerKind::Application => Permission::ReadClients,
        PickerKind::Role => Permission::ReadRealm,
    }
}

/// Finds a user by ID, user name, or an email address that only one user has.
pub(crate) fn find_user(
    reader: ReadAccess<'_, View<'_>>,
    text: &str,
) -> Result<Option<StoredRecord<Users>>, AbortError> {
    let by_id = UserId::parse(text).map_or(Ok(None), |id| reader.user(id))?;
    let by_name = if by_id.is_none() { reader.user_by_name(text)? } else { by_id };
    if by_name.is_some() {
        return Ok(by_name);
    }
    let mut by_email = reader.users_by_email(text)?;
    if reader.is_summary_only() {
        // A match would reveal a secondary address, which this user may not see.
        by_email.retain(|user| user.row.primary_email().is_some_and(|email| email.value.eq_ignore_ascii_case(text)));
    }
    Ok(by_email.pop().filter(|_| by_email.is_empty()))
}

/// Finds a group by ID or full name.
pub(crate) fn find_group(
    reader: ReadAccess<'_, View<'_>>,
    text: &str,
) -> Result<Option<StoredRecord<Groups>>, AbortError> {
    let text = text.trim_matches('/');
    let by_id = GroupId::parse(text).map_or(Ok(None), |id| reader.group(id))?;
    if by_id.is_none() { reader.group_by_full_name(text) } else { Ok(by_id) }
}

/// Returns the name of a client, if it exists and the user may see it.
pub(crate) fn find_client_name(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    id: &str,
) -> Result<Option<String>, AbortError> {
    let Ok(id) = ClientId::parse(id) else { return Ok(None) };
    if !request.has_permission(view, Permission::ReadClients)? {
        return Ok(None);
    }
    let client = request.authorize_read(view, Permission::ReadClients)?.client(&id)?;
    Ok(client.map(|client| client_summary::display_name(&client).to_owned()))
}

/// Returns a role's name for display, such as "Team wiki: editor".
pub(crate) fn role_label(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    role: &RoleName,
) -> Result<String, AbortError> {
    let application = find_client_name(request, view, role.application())?;
    Ok(application.map_or_else(|| role.to_string(), |application| format!("{application}: {}", role.name())))
}

fn find_role_label(request: &AuthenticatedRequest, view: &View<'_>, name: &str) -> Result<Option<String>, AbortError> {
    let Ok(role) = RoleName::parse(name) else { return Ok(None) };
    match role::is_assigned(view, request.realm(), &role, None, &request.caller) {
        Ok(true) => role_label(request, view, &role).map(Some),
        Ok(false) | Err(OperationError::Rejected(_)) => Ok(None),
        Err(OperationError::Abort(abort)) => Err(abort),
    }
}

/// Returns a label for each value that identifies an object that the user may see.
pub(super) fn find_labels(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    kind: PickerKind,
    values: &[&str],
) -> Result<Vec<InputChoice>, AbortError> {
    let mut labels = Vec::new();
    if !request.has_permission(view, required_permission(kind))? {
        return Ok(labels);
    }
    let reader = request.authorize_read(view, required_permission(kind))?;
    for value in values {
        let label = match kind {
            PickerKind::User => find_user(reader, value)?.map(|user| display_name(&user.row)),
            PickerKind::Group | PickerKind::ManagedGroup => {
                find_group(reader, value)?.map_or(Ok(None), |group| reader.full_name(group.id()))?
            }
            PickerKind::Application => find_client_name(request, view, value)?,
            PickerKind::Role => find_role_label(request, view, value)?,
        };
        labels.extend(label.map(|label| InputChoice::new(*value, label)));
    }
    Ok(labels)
}
