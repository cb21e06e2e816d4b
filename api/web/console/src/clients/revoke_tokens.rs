//! `POST /applications/{id}/end-tokens`: revokes all tokens issued to a client.

use axum::response::Response;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::client;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::menu::MenuSection;

use super::{href, load_impact, not_found_error, path_client_id};

/// Revokes the client's tokens after confirmation.
pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = AuthenticatedRequest::for_form(services, call).await?;
    let (lang, id) = (visitor.lang(), path_client_id(&visitor)?);
    let impact = load_impact(&visitor, &id).await?;
    if !visitor.has_confirmed(&impact.confirmation_token()) {
        let prompt = ConfirmationPrompt {
            title: lang.with("applications-end-tokens-title", "name", impact.name.as_str()),
            words: impact.paragraphs(lang, lang.text("applications-end-tokens-words")),
            submit: lang.text("applications-end-tokens"),
            action: href(&id, "/end-tokens"),
            sure: impact.confirmation_token(),
            back: href(&id, ""),
            ..ConfirmationPrompt::default()
        };
        return visitor.render_confirmation(MenuSection::Applications, prompt).await;
    }
    let result = visitor.transact(|tx| client::revoke_tokens(tx, visitor.realm(), &id, &visitor.caller)).await?;
    result.map_err(|_| not_found_error(&visitor))?;
    let outcome = FlashMessage::success(lang.with("applications-tokens-ended", "name", impact.name.as_str()));
    visitor.redirect_with_outcome(&href(&id, ""), outcome).await
}
