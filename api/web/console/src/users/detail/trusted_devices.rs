//! Lists a user's trusted devices on their page, and removes one.

use raft_store_core::{AbortError, View};
use woad_http::user_agent;
use woad_identity::UserId;
use woad_identity::access::Permission;
use woad_identity::authentication::trusted_device::{self, TrustedDevice};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::time_format;

use super::action::UserAction;
use super::is_allowed;
use super::outcome::UserActionOutcome;
use super::section::{SectionButton, SectionRow};

const DEVICE_FIELD: &str = "device";

/// Builds a row for each device, if the caller may see the user's sessions.
pub(super) fn list_rows(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    id: UserId,
) -> Result<Vec<SectionRow>, AbortError> {
    if !request.has_permission(view, Permission::ReadOwned(id))? {
        return Ok(Vec::new());
    }
    let lang = request.lang();
    let can_remove = is_allowed(request, view, Permission::ManageSessions(id))?;
    let to_row = |device: TrustedDevice| {
        let label = user_agent::recognise(&device.user_agent).unwrap_or_else(|| lang.text("account-session-unknown"));
        let remove = can_remove.then(|| {
            let text = lang.with("user-remove-device", "device", label.as_str());
            SectionButton::user_action(text, id, UserAction::RemoveTrustedDevice, &[(DEVICE_FIELD, &device.id())])
        });
        let expiry = lang.with("user-trusted-until", "day", time_format::format_date(lang, device.expires_ms).text);
        let details = [expiry, device.ip].into_iter().filter(|detail| !detail.is_empty()).collect();
        SectionRow { label, icon: Some("shield"), details, remove, ..SectionRow::default() }
    };
    Ok(request.authorize_read(view, Permission::ReadOwned(id))?.trusted_devices(id)?.into_iter().map(to_row).collect())
}

/// Removes the device named in the form.
pub(super) async fn remove(request: &AuthenticatedRequest, id: UserId) -> Result<UserActionOutcome, PageError> {
    let device = request.form().get(DEVICE_FIELD).unwrap_or_default();
    let _already_removed =
        request.transact(|tx| trusted_device::remove(tx, request.realm(), id, device, &request.caller)).await?;
    Ok(UserActionOutcome::Message(FlashMessage::success(request.lang().text("trusted-removed"))))
}
