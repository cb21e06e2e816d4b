//! The choices of a picker that is limited to the roles of one client.

use woad_authorization::role;
use woad_identity::ClientId;
use woad_identity::access::Permission;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::input::InputChoice;

use crate::panel;

/// Returns the client's roles whose name contains a text, if the user may see them.
pub(super) async fn find(
    request: &AuthenticatedRequest,
    application: &str,
    text: &str,
) -> Result<Vec<InputChoice>, PageError> {
    let Ok(id) = ClientId::parse(application) else { return Ok(Vec::new()) };
    let found = panel::query(request, |view| {
        if !request.has_permission(view, Permission::ReadClients)? {
            return Ok(Vec::new());
        }
        role::list_descriptions(view, request.realm(), &id, &request.caller)
    });
    let term = text.rsplit('/').next().unwrap_or_default().trim().to_lowercase();
    let roles = found.await?.unwrap_or_default().into_iter();
    let matching = roles.filter(|(role, _)| role.name().to_lowercase().contains(&term));
    Ok(matching
        .map(|(role, hint)| InputChoice { value: role.to_string(), text: role.name().to_owned(), hint })
        .collect())
}
