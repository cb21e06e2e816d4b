//! `/applications`: administration of clients, both those that users sign in to and services that act without a user.

mod access;
mod claim_scopes;
mod claims;
pub(crate) mod client_id;
mod create;
mod create_saml;
mod credentials;
mod custom_claim;
mod delete;
pub(crate) mod duration;
mod edit;
mod guides;
mod integration;
mod kind;
mod list;
mod logo;
mod owner_list;
mod owners;
mod proxy_guide;
mod revoke_tokens;
mod roles;
mod saml;
pub(crate) mod search;
mod secret;
mod setting;
mod settings_catalogue;
mod suspend_resume;
mod tabs;
mod user_check;

#[cfg(test)]
mod effects_test;
#[cfg(test)]
mod roles_test;
#[cfg(test)]
mod tabs_test;
#[cfg(test)]
mod tests;

use raft_store_core::{AbortError, Read, StoredRecord, View};
use woad_http::page::PageErrorKind;
use woad_http::{Route, Services};
use woad_identity::ClientId;
use woad_identity::access::Permission;
use woad_identity::clients::client::{Client, Clients};
use woad_identity::tokens::consent::{ClientUserCount, MAX_COUNTED_USERS};
use woad_identity::tokens::token::JwtProfile;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::{ConfirmationItem, ConfirmationPrompt};
use woad_ui::error::PageError;
use woad_ui::html::plain;
use woad_ui::i18n::Lang;
use woad_ui::{client_summary, urls};

use crate::path::IdPath;
pub(crate) use saml::describe_saml_problem;

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![
        Route::get("/applications", list::show),
        Route::get("/applications/new", create::show),
        Route::post("/applications/new", create::submit),
        Route::get("/applications/new/saml", create_saml::show),
        Route::post("/applications/new/saml", create_saml::submit),
        Route::get("/applications/{id}", access::show),
        Route::post("/applications/{id}", access::submit),
        Route::get("/applications/{id}/roles", roles::show),
        Route::post("/applications/{id}/roles", roles::submit),
        Route::get("/applications/{id}/claims", claims::show),
        Route::get("/applications/{id}/claim", custom_claim::show),
        Route::post("/applications/{id}/claim", custom_claim::submit),
        Route::get("/applications/{id}/credentials", credentials::show),
        Route::get("/applications/{id}/integration", integration::show),
        Route::get("/applications/{id}/settings", edit::show),
        Route::get("/applications/{id}/change", edit::show_form),
        Route::post("/applications/{id}/change", edit::submit),
        Route::post("/applications/{id}/secret", secret::submit),
        Route::post("/applications/{id}/owners", owners::submit),
        Route::post("/applications/{id}/logo", logo::submit),
        Route::post("/applications/{id}/status", suspend_resume::submit),
        Route::post("/applications/{id}/end-tokens", revoke_tokens::submit),
        Route::post("/applications/{id}/delete", delete::submit),
    ]
}

/// Returns the URL of a client's page, followed by `suffix`.
pub(crate) fn href(id: &ClientId, suffix: &str) -> String {
    // `/applications/new` is a different page.
    let page = if id.as_str() == "new" {
        "/applications/%6Eew".to_owned()
    } else {
        urls::with_client_segment("/applications", id)
    };
    page + suffix
}

/// Parses the client ID from the path.
fn path_client_id(request: &AuthenticatedRequest, path: &IdPath) -> Result<ClientId, PageError> {
    urls::parse_client_segment(&path.id).ok_or_else(|| not_found_error(request))
}

/// Returns the error for a client that does not exist.
fn not_found_error(request: &AuthenticatedRequest) -> PageError {
    request.page.fail(PageErrorKind::NotFound)
}

/// Loads a client for a caller who may read all clients. Returns `None` if no client has this ID.
fn find_client(
    request: &AuthenticatedRequest,
    read: &dyn Read,
    id: &ClientId,
) -> Result<Option<StoredRecord<Clients>>, AbortError> {
    request.authorize_read(read, Permission::ReadClients)?.client(id)
}

/// Returns the profile of a client's tokens.
fn token_profile(request: &AuthenticatedRequest, client: &Client) -> Result<JwtProfile, AbortError> {
    JwtProfile::for_client(client, &client.scopes()?, &request.page.call.realm.row)
}

/// The facts that a confirmation page shows before an action on a client.
struct ClientImpact {
    /// The client's display name.
    name: String,
    /// The number of users who use the client.
    users: ClientUserCount,
}

impl ClientImpact {
    /// Returns the value that the user confirms.
    fn confirmation_token(&self) -> String {
        format!("{:?}", self.users)
    }

    /// Builds the confirmation page for the action at `suffix`: the affected users, then the action's effect. The last
    /// argument holds the message keys.
    fn build_prompt(
        &self,
        lang: Lang,
        id: &ClientId,
        suffix: &str,
        [title, effect, submit]: [&'static str; 3],
    ) -> ConfirmationPrompt {
        let paragraphs = [format_user_count(lang, self.users), lang.text(effect)];
        ConfirmationPrompt {
            title: lang.with(title, "name", self.name.as_str()),
            item: Some(ConfirmationItem {
                label: self.name.clone(),
                details: vec![format!("{} {id}", lang.text("client-form-id"))],
            }),
            text: paragraphs.iter().filter(|message| !message.is_empty()).map(|message| plain(message)).collect(),
            submit: lang.text(submit),
            action: href(id, suffix),
            confirmation_value: self.confirmation_token(),
            back_url: href(id, "/settings"),
            is_destructive: true,
            ..ConfirmationPrompt::default()
        }
    }

    fn load(request: &AuthenticatedRequest, view: &View<'_>, id: &ClientId) -> Result<Option<Self>, AbortError> {
        let reader = request.authorize_read(view, Permission::ReadClients)?;
        let Some(client) = reader.client(id)? else { return Ok(None) };
        Ok(Some(Self { name: client_summary::display_name(&client).to_owned(), users: reader.count_client_users(id)? }))
    }
}

/// Loads the facts for a confirmation page.
async fn load_impact(request: &AuthenticatedRequest, id: &ClientId) -> Result<ClientImpact, PageError> {
    let found = request.read(|view| ClientImpact::load(request, view, id)).await?;
    found.ok_or_else(|| not_found_error(request))
}

/// Formats the number of a client's users as a sentence.
fn format_user_count(lang: Lang, users: ClientUserCount) -> String {
    match users {
        ClientUserCount::Exact(count) => lang.with("clients-users", "count", count),
        ClientUserCount::OverLimit => lang.with("clients-users-many", "count", lang.format_number(MAX_COUNTED_USERS)),
        ClientUserCount::Unknown => String::new(),
    }
}
