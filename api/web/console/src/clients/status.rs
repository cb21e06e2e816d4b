//! `POST /applications/{id}/status`: suspends or resumes a client.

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

/// The form field that is present to resume the client and absent to suspend it.
const ACTIVE: &str = "active";

/// Suspends a client after confirmation, or resumes it.
pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = AuthenticatedRequest::for_form(services, call).await?;
    let (lang, id) = (visitor.lang(), path_client_id(&visitor)?);
    let (active, action_url) = (visitor.form().has(ACTIVE), href(&id, "/status"));
    let impact = load_impact(&visitor, &id).await?;
    if !active && !visitor.has_confirmed(&impact.confirmation_token()) {
        let prompt = ConfirmationPrompt {
            title: lang.with("applications-suspend-title", "name", impact.name.as_str()),
            words: impact.paragraphs(lang, lang.text("applications-suspend-words")),
            submit: lang.text("applications-suspend"),
            action: action_url,
            sure: impact.confirmation_token(),
            back: href(&id, ""),
            ..ConfirmationPrompt::default()
        };
        return visitor.render_confirmation(MenuSection::Applications, prompt).await;
    }
    let result = visitor.transact(|tx| client::set_active(tx, visitor.realm(), &id, active, &visitor.caller)).await?;
    result.map_err(|_| not_found_error(&visitor))?;
    let name = impact.name.as_str();
    let outcome = if active {
        FlashMessage::success(lang.with("applications-resumed", "name", name))
    } else {
        FlashMessage::success(lang.with("applications-suspended-now", "name", name))
            .with_undo(action_url, &[(ACTIVE, "true")])
    };
    visitor.redirect_with_outcome(&href(&id, ""), outcome).await
}
