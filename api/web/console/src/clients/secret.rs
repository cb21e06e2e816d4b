//! `POST /applications/{id}/secret`: generates a new client secret, which is shown once.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::AbortError;
use woad_http::page::PageCall;
use woad_http::{Services, WithPath};
use woad_identity::ClientId;
use woad_identity::clients::client::{self, ClientOperationError, ClientSecret, RevocationScope};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::html::{message_with_text, plain};
use woad_ui::input::{FormInput, InputKind};
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::{client_summary, page};

use super::{find_client, href, not_found_error, path_client_id};
use crate::client_form::ClientCredentialsPage;
use crate::path::IdPath;

/// The checkbox that also revokes all of the client's tokens.
const LEAKED: &str = "leaked";

/// Returns the client's name and the creation time of its secret. The user confirms that time, so submitting the form
/// twice replaces the secret only once.
fn load_name_and_secret_time(
    request: &AuthenticatedRequest,
    read: &impl raft_store_core::Read,
    id: &ClientId,
) -> Result<Option<(String, String)>, AbortError> {
    let Some(client) = find_client(request, read, id)? else { return Ok(None) };
    let created_ms = client.row.secrets.iter().map(|secret| secret.created_ms).max().unwrap_or_default();
    Ok(Some((client_summary::display_name(&client).to_owned(), created_ms.to_string())))
}

/// Replaces the client's secret after confirmation.
pub(super) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let lang = request.lang();
    let id = path_client_id(&request, &path)?;
    let found = request.read(|view| load_name_and_secret_time(&request, view, &id)).await?;
    let (name, confirmation) = found.ok_or_else(|| not_found_error(&request))?;
    if !request.has_confirmed(&confirmation) {
        let leaked = FormInput {
            kind: InputKind::Checkbox,
            hint: lang.text("clients-leaked-hint"),
            ..FormInput::single_line(LEAKED, lang.text("clients-leaked"), "off")
        };
        let prompt = ConfirmationPrompt {
            title: lang.with("clients-secret-title", "name", name.as_str()),
            text: vec![plain(&lang.text("clients-secret-text"))],
            inputs: vec![leaked],
            submit: lang.text("clients-secret-submit"),
            action: href(&id, "/secret"),
            confirmation_value: confirmation,
            back_url: href(&id, ""),
            ..ConfirmationPrompt::default()
        };
        return request.render_confirmation(MenuSection::Applications, prompt).await;
    }
    let revocation =
        if request.form().has(LEAKED) { RevocationScope::IncludingTokens } else { RevocationScope::SecretOnly };
    let secret = ClientSecret::from_random(&request.page.random()?);
    let result = request
        .transact(|tx| client::rotate_secret(tx, request.realm(), &id, &secret, revocation, &request.caller))
        .await?;
    match result {
        Ok(_) => {}
        Err(ClientOperationError::NotFound) => return Err(not_found_error(&request)),
        Err(ClientOperationError::Other(_)) => {
            return request
                .redirect_with_outcome(&href(&id, ""), FlashMessage::failure(lang.text("clients-no-secret")))
                .await;
        }
    }
    let layout = request.read(|view| request.layout(view, MenuSection::Applications)).await?;
    let credentials = ClientCredentialsPage {
        layout: PageLayout { languages: Vec::new(), ..layout },
        title: lang.text("clients-secret-new"),
        heading: message_with_text(lang, "clients-secret-of", "name", &name),
        id: id.to_string(),
        secret: Some(secret),
        issuer: request.page.call.realm.row.issuer.clone(),
        next: href(&id, ""),
    };
    Ok(page::render_console(StatusCode::OK, &credentials))
}
