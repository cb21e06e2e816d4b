//! `POST /account/applications/withdraw`: revokes a client's access to the user's account.

use axum::response::Response;
use woad_http::Services;
use woad_http::page::{PageCall, PageErrorKind};
use woad_identity::ClientId;
use woad_identity::access::Permission;
use woad_identity::tokens::consent;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::client_summary;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::html::{message_with_text, message_with_two_texts};
use woad_ui::layout::organisation_name;
use woad_ui::menu::MenuSection;

use super::PATH;

pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let lang = request.lang();
    let user_id = request.user_id();
    let id = request.form().get("client").and_then(|id| ClientId::parse(id).ok());
    let id = id.ok_or_else(|| request.page.fail(PageErrorKind::BadRequest))?;
    let access = request.read(|view| {
        let user_access = request.authorize_read(view, Permission::ManageSessions(user_id))?.client_access(user_id)?;
        Ok(user_access.clients.into_iter().find(|access| access.client.key.1 == id))
    });
    // On a repeated submission the access is already revoked, which counts as success.
    let Some(access) = access.await? else {
        return request
            .redirect_with_outcome(PATH, FlashMessage::success(lang.text("own-applications-revoked-all")))
            .await;
    };
    let name = client_summary::display_name(&access.client);
    let confirmation = access.granted_ms.to_string();
    if !request.has_confirmed(&confirmation) {
        let organisation = organisation_name(&request.page.call.realm);
        let future_access_text = if access.client.row.approved_for_everybody {
            let name = ("name", name);
            let organisation = ("organisation", organisation.as_str());
            message_with_two_texts(lang, "own-applications-revoke-preapproved", name, organisation)
        } else {
            message_with_text(lang, "own-applications-revoke-later", "name", name)
        };
        let prompt = ConfirmationPrompt {
            title: lang.with("own-applications-revoke-title", "name", name),
            text: vec![message_with_text(lang, "own-applications-revoke-now", "name", name), future_access_text],
            submit: lang.text("own-applications-revoke"),
            is_destructive: true,
            action: "/account/applications/withdraw".to_owned(),
            fields: vec![("client".to_owned(), id.to_string())],
            confirmation_value: confirmation,
            back_url: PATH.to_owned(),
            ..ConfirmationPrompt::default()
        };
        return request.render_confirmation(MenuSection::OwnApplications, prompt).await;
    }
    let _already_removed =
        request.transact(|tx| consent::revoke(tx, request.realm(), user_id, &id, &request.caller)).await?;
    request
        .redirect_with_outcome(PATH, FlashMessage::success(lang.with("own-applications-revoked", "name", name)))
        .await
}
