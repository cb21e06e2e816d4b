//! `POST /account/applications/own/{id}/delete`: deletes a client that the user owns.

use axum::response::Response;
use raft_store_core::{AbortError, StoredRecord, View};
use woad_http::page::PageCall;
use woad_http::{Services, WithPath};
use woad_identity::ClientId;
use woad_identity::access::Permission;
use woad_identity::clients::client::Clients;
use woad_identity::clients::client::registration::{self, ManagementRequest, RegistrationError};
use woad_identity::tokens::consent::ClientUserCount;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::client_summary;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::html::{message_with_text, plain};
use woad_ui::menu::MenuSection;

use super::{PATH, find_own_client, href, path_client_id, to_page_error};
use crate::path::IdPath;

/// A client, with the number of its users.
type ClientWithUserCount = (StoredRecord<Clients>, ClientUserCount);

fn load_usage(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    id: &ClientId,
) -> Result<Result<ClientWithUserCount, RegistrationError>, AbortError> {
    Ok(match find_own_client(request, view, id)? {
        Ok(client) => Ok((client, request.authorize_read(view, Permission::OwnClients)?.count_client_users(id)?)),
        Err(error) => Err(error),
    })
}

pub(super) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let lang = request.lang();
    let id = path_client_id(&request, &path)?;
    let (client, users) = match request.read(|view| load_usage(&request, view, &id)).await? {
        Ok(usage) => usage,
        // On a repeated submission the client is already gone, which counts as success.
        Err(RegistrationError::NotOwner) => {
            return request
                .redirect_with_outcome(PATH, FlashMessage::success(lang.text("own-applications-gone")))
                .await;
        }
        Err(error) => return Err(to_page_error(&request, &error)),
    };
    let name = client_summary::display_name(&client);
    let (confirmation, message) = match users {
        ClientUserCount::Exact(count) => {
            (count.to_string(), lang.with("own-applications-delete-users", "count", count))
        }
        ClientUserCount::OverLimit => ("many".to_owned(), lang.text("own-applications-delete-many")),
        ClientUserCount::Unknown => ("unknown".to_owned(), lang.text("own-applications-delete-unknown")),
    };
    if !request.has_confirmed(&confirmation) {
        let prompt = ConfirmationPrompt {
            title: lang.with("own-applications-delete-title", "name", name),
            text: vec![plain(&message), message_with_text(lang, "own-applications-delete-text", "name", name)],
            submit: lang.text("own-applications-delete"),
            is_destructive: true,
            action: format!("{}/delete", href(&id)),
            confirmation_value: confirmation,
            back_url: href(&id),
            ..ConfirmationPrompt::default()
        };
        return request.render_confirmation(MenuSection::OwnApplications, prompt).await;
    }
    let managed = ManagementRequest { id: &id, token: None };
    let removed = request.transact(|tx| registration::remove(tx, request.realm(), managed, &request.caller)).await?;
    removed.map_err(|error| to_page_error(&request, &error))?;
    request
        .redirect_with_outcome(PATH, FlashMessage::success(lang.with("own-applications-deleted", "name", name)))
        .await
}
