//! `POST /applications/{id}/delete`: deletes a client.

use axum::response::Response;
use woad_http::page::PageCall;
use woad_http::{Services, WithPath};
use woad_identity::access::Permission;
use woad_identity::clients::client;
use woad_identity::references::ReferenceTarget;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::html::plain;
use woad_ui::menu::MenuSection;

use super::{load_impact, not_found_error, path_client_id};
use crate::path::IdPath;
use crate::references::DeletionNotice;

/// Deletes a client after confirmation.
pub(super) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let lang = request.lang();
    let id = path_client_id(&request, &path)?;
    let impact = load_impact(&request, &id).await?;
    if !request.has_confirmed(&impact.confirmation_token()) {
        let notice =
            DeletionNotice::read(&request, Permission::ManageClients, &[ReferenceTarget::Client(id.to_string())])
                .await?;
        let keys = ["clients-delete-title", "clients-delete-text", "clients-delete"];
        let mut prompt = impact.build_prompt(lang, &id, "/delete", keys);
        prompt.text.extend(notice.cascade.as_deref().map(plain));
        return request.render_confirmation(MenuSection::Applications, prompt).await;
    }
    let result = request.transact(|tx| client::delete(tx, request.realm(), &id, &request.caller)).await?;
    result.map_err(|_| not_found_error(&request))?;
    let outcome = FlashMessage::success(lang.with("clients-deleted", "name", impact.name.as_str()));
    request.redirect_with_outcome(MenuSection::Applications.href(), outcome).await
}
