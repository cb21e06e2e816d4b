//! `/account/deletion`: users request the deletion of their account, and cancel the request.

use axum::response::Response;
use woad_enrolment::deletion_request;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::flash::FlashMessage;
use woad_ui::menu::MenuSection;

use super::recent_login;
use crate::error::PageError;
use crate::html::{message_with_text, plain};
use crate::page;

const PATH: &str = "/account/deletion";

/// Handles `GET /account/deletion`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    recent_login::require(&request).await?;
    let lang = request.lang();
    let prompt = ConfirmationPrompt {
        title: lang.text("account-deletion-title"),
        text: vec![
            message_with_text(lang, "account-deletion-effect", "user", &request.session.user().row.user_name),
            plain(&lang.text("account-deletion-text")),
        ],
        submit: lang.text("account-deletion-submit"),
        is_destructive: true,
        action: PATH.to_owned(),
        confirmation_value: request.user_id().to_string(),
        back_url: "/account".to_owned(),
        ..ConfirmationPrompt::default()
    };
    request.render_confirmation(MenuSection::Account, prompt).await
}

/// Handles `POST /account/deletion`.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let id = request.user_id();
    if request.is_redisplay() || !request.has_confirmed(&id.to_string()) {
        return Ok(page::see_other(PATH));
    }
    recent_login::require(&request).await?;
    let (realm, random) = (&request.page.call.realm, request.page.random()?);
    if request.transact(|tx| deletion_request::create(tx, realm, id, random, &request.caller)).await?.is_ok() {
        return Ok(page::see_other("/account"));
    }
    request.redirect_with_outcome("/account", FlashMessage::failure(request.lang().text("groups-too-early"))).await
}

/// Handles `POST /account/deletion/cancel`. Also succeeds if no request is pending.
pub(crate) async fn cancel(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    if request.is_redisplay() {
        return Ok(page::see_other("/account"));
    }
    let id = request.user_id();
    let _not_pending =
        request.transact(|tx| deletion_request::cancel(tx, request.realm(), id, &request.caller)).await?;
    let outcome = FlashMessage::success(request.lang().text("account-deletion-cancelled"));
    request.redirect_with_outcome("/account", outcome).await
}
