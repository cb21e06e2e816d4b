//! `POST /account/applications/own/{id}/secret`: generates a new client secret, which is shown once.

use axum::response::Response;
use http::StatusCode;
use woad_http::page::PageCall;
use woad_http::{Services, WithPath};
use woad_identity::clients::client::registration::{RegistrationError, renew_secret};
use woad_identity::clients::client::{Client, ClientSecret};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::error::PageError;
use woad_ui::html::message_with_text;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::{client_summary, page};

use super::{find_own_client, href, no_write, path_client_id, to_page_error};
use crate::client_form::ClientCredentialsPage;
use crate::path::IdPath;

/// Returns the value that the user confirms: the creation time of the current secret. Reloading the result page
/// therefore asks again.
fn confirmation_token(client: &Client) -> String {
    client.secrets.iter().map(|secret| secret.created_ms).max().unwrap_or(0).to_string()
}

pub(super) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let lang = request.lang();
    let id = path_client_id(&request, &path)?;
    let secret = ClientSecret::from_random(&request.page.random()?);
    // `None` means that the user has not confirmed yet.
    let renewed = request.transact(|tx| {
        let client = match find_own_client(&request, tx, &id)? {
            Ok(client) => client,
            Err(error) => return no_write(Some(Err(error))),
        };
        if !request.has_confirmed(&confirmation_token(&client.row)) {
            return no_write(None);
        }
        Ok(renew_secret(tx, request.realm(), &id, &secret, &request.caller)?.map(Some))
    });
    let Some(renewed) = renewed.await? else { return confirm(&request, &path).await };
    let client = renewed.map_err(|error: RegistrationError| to_page_error(&request, &error))?;
    let layout = request.read(|view| request.layout(view, MenuSection::OwnApplications)).await?;
    let template = ClientCredentialsPage {
        layout: PageLayout { languages: Vec::new(), ..layout },
        title: lang.with("own-applications-secret-created", "name", client.client_name.as_str()),
        heading: message_with_text(lang, "own-applications-secret-created", "name", &client.client_name),
        id: id.to_string(),
        secret: Some(secret),
        issuer: request.page.call.realm.row.issuer.clone(),
        next: href(&id),
    };
    Ok(page::render_console(StatusCode::OK, &template))
}

async fn confirm(request: &AuthenticatedRequest, path: &IdPath) -> Result<Response, PageError> {
    let lang = request.lang();
    let id = path_client_id(request, path)?;
    let client = request
        .read(|view| find_own_client(request, view, &id))
        .await?
        .map_err(|error| to_page_error(request, &error))?;
    let name = client_summary::display_name(&client);
    let prompt = ConfirmationPrompt {
        title: lang.with("own-applications-secret-title", "name", name),
        text: vec![message_with_text(lang, "own-applications-secret-text", "name", name)],
        submit: lang.text("own-applications-secret-submit"),
        is_destructive: true,
        action: format!("{}/secret", href(&id)),
        confirmation_value: confirmation_token(&client.row),
        back_url: href(&id),
        ..ConfirmationPrompt::default()
    };
    request.render_confirmation(MenuSection::OwnApplications, prompt).await
}
