//! `/account/applications`: the clients that have access to a user's account, and the clients that the user registered.

mod create;
mod delete;
mod edit;
mod metadata;
mod revoke_consent;
mod rotate_secret;
mod show;
mod used;

#[cfg(test)]
mod tests;

use raft_store_core::{AbortError, Read, StoredRecord, TxDecision, View};
use woad_http::page::PageErrorKind;
use woad_http::{Route, Services};
use woad_identity::ClientId;
use woad_identity::access::Permission;
use woad_identity::clients::client::Clients;
use woad_identity::clients::client::registration::{self, ManagementRequest, RegistrationError};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::layout::PageLayout;
use woad_ui::{time_format, urls};

use crate::path::IdPath;
pub(crate) use used::{UsedClient, list_used};

/// The page from which all other pages of this section are reached.
const PATH: &str = "/account/applications";

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![
        Route::get(PATH, show::show),
        Route::post("/account/applications/withdraw", revoke_consent::submit),
        Route::get(create::PATH, create::show),
        Route::post(create::PATH, create::submit),
        Route::get("/account/applications/own/{id}", edit::show),
        Route::post("/account/applications/own/{id}", edit::submit),
        Route::post("/account/applications/own/{id}/secret", rotate_secret::submit),
        Route::post("/account/applications/own/{id}/delete", delete::submit),
    ]
}

/// Returns the URL of the page for one of the user's own clients.
fn href(id: &ClientId) -> String {
    urls::with_client_segment("/account/applications/own", id)
}

/// Returns the sentence that says when one of the user's clients will be deleted for being unused, if it will be.
fn describe_expiry(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    id: &ClientId,
) -> Result<Option<String>, AbortError> {
    let reader = request.authorize_read(view, Permission::ManageSessions(request.user_id()))?;
    let expires_ms = reader.registration(id)?.map_or(0, |registration| registration.expires_at_ms);
    let will_expire = expires_ms != 0 && !registration::has_administrator_decision(view, request.realm(), id)?;
    let lang = request.lang();
    Ok(will_expire.then(|| lang.with("own-applications-ends", "day", time_format::format_date(lang, expires_ms).text)))
}

/// Returns the CSRF token for a page's forms.
fn csrf_token(layout: &PageLayout) -> String {
    layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone())
}

/// Parses the client ID from the path.
fn path_client_id(request: &AuthenticatedRequest, path: &IdPath) -> Result<ClientId, PageError> {
    urls::parse_client_segment(&path.id).ok_or_else(|| request.page.fail(PageErrorKind::NotFound))
}

/// Loads a client, provided that the caller may manage it.
fn find_own_client(
    request: &AuthenticatedRequest,
    read: &dyn Read,
    id: &ClientId,
) -> Result<Result<StoredRecord<Clients>, RegistrationError>, AbortError> {
    registration::load_authorized(read, request.realm(), ManagementRequest { id, token: None }, &request.caller)
}

/// Converts an error that was not caused by form input to an error page.
fn to_page_error(request: &AuthenticatedRequest, error: &RegistrationError) -> PageError {
    let page_error = match error {
        RegistrationError::NotOwner | RegistrationError::InvalidToken => PageErrorKind::NotFound,
        RegistrationError::RateLimited { .. } => PageErrorKind::Throttled,
        _ => PageErrorKind::Forbidden,
    };
    request.page.fail(page_error)
}

/// Ends a transaction with `value`, without writing.
#[expect(clippy::unnecessary_wraps, reason = "returns the result type that a transaction closure needs")]
fn no_write<T>(value: T) -> Result<TxDecision<T>, AbortError> {
    Ok(TxDecision::NoWrite(value))
}
