//! `POST /applications/{id}/status`: suspends or resumes a client.

use axum::response::Response;
use woad_http::page::PageCall;
use woad_http::{Services, WithPath};
use woad_identity::clients::client;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::menu::MenuSection;

use super::{href, load_impact, not_found_error, path_client_id};
use crate::path::IdPath;

/// The form field that is present to resume the client and absent to suspend it.
const ACTIVE: &str = "active";

/// Suspends a client after confirmation, or resumes it.
pub(super) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let lang = request.lang();
    let id = path_client_id(&request, &path)?;
    let active = request.form().has(ACTIVE);
    let action_url = href(&id, "/status");
    let impact = load_impact(&request, &id).await?;
    if !active && !request.has_confirmed(&impact.confirmation_token()) {
        let keys = ["clients-suspend-title", "clients-suspend-text", "clients-suspend"];
        let prompt = impact.build_prompt(lang, &id, "/status", keys);
        return request.render_confirmation(MenuSection::Applications, prompt).await;
    }
    let result = request.transact(|tx| client::set_active(tx, request.realm(), &id, active, &request.caller)).await?;
    result.map_err(|_| not_found_error(&request))?;
    let name = impact.name.as_str();
    let outcome = if active {
        FlashMessage::success(lang.with("clients-resumed", "name", name))
    } else {
        FlashMessage::success(lang.with("clients-suspended-now", "name", name))
            .with_undo(action_url, &[(ACTIVE, "true")])
    };
    request.redirect_with_outcome(&href(&id, "/settings"), outcome).await
}
