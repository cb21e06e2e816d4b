//! `POST /applications/{id}/end-tokens`: revokes all tokens issued to a client.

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

/// Revokes the client's tokens after confirmation.
pub(super) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let lang = request.lang();
    let id = path_client_id(&request, &path)?;
    let impact = load_impact(&request, &id).await?;
    if !request.has_confirmed(&impact.confirmation_token()) {
        let keys = ["clients-end-tokens-title", "clients-end-tokens-text", "clients-end-tokens"];
        let prompt = impact.build_prompt(lang, &id, "/end-tokens", keys);
        return request.render_confirmation(MenuSection::Applications, prompt).await;
    }
    let result = request.transact(|tx| client::revoke_tokens(tx, request.realm(), &id, &request.caller)).await?;
    result.map_err(|_| not_found_error(&request))?;
    let outcome = FlashMessage::success(lang.with("clients-tokens-ended", "name", impact.name.as_str()));
    request.redirect_with_outcome(&href(&id, "/settings"), outcome).await
}
