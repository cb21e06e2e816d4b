//! The layout that the account pages share.

use raft_store_core::{AbortError, View};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::flash::FlashMessage;
use woad_ui::menu::MenuSection;

use crate::layout::PageLayout;

/// Returns the success message for the action in the `done` query parameter.
fn success_message(request: &AuthenticatedRequest) -> Option<FlashMessage> {
    let key = match request.query_param("done") {
        "session" => "account-done-session",
        "approval" => "account-done-approval",
        "certificate" => "account-done-certificate",
        "unlinked" => "account-done-unlinked",
        "factor" => "factor-added",
        "again" => "factor-again",
        "joined" => "account-done-joined",
        "merged" => "account-done-merged",
        "profile" => "account-done-profile",
        "rules" => "account-done-aup",
        "asked" => "groups-done-asked",
        "withdrawn" => "groups-done-revoked",
        "read-only" => return Some(FlashMessage::failure(request.lang().text("user-view-blocked"))),
        _ => return None,
    };
    Some(FlashMessage::success(request.lang().text(key)))
}

/// Returns the layout, with the result of the previous action, and the CSRF token for the page's forms.
pub(super) fn load(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    section: MenuSection,
) -> Result<(PageLayout, String), AbortError> {
    let layout = request.layout(view, section)?;
    let csrf = layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone());
    Ok((PageLayout { outcome: layout.outcome.or_else(|| success_message(request)), ..layout }, csrf))
}
