//! `/applications`: administration of clients, both those that users sign in to and services that act without a user.

mod change;
mod delete;
mod end_tokens;
pub(crate) mod find;
mod kind;
mod learns;
mod list;
mod new;
mod new_saml;
mod owners;
mod secret;
mod setting;
mod settings;
mod show;
mod span;
mod status;

#[cfg(test)]
mod effects_test;
#[cfg(test)]
mod tests;

use askama::filters::Safe;
use raft_store_core::{Abort, Read, Stored, View};
use url::form_urlencoded::byte_serialize;
use woad_http::page::PageFault;
use woad_http::{Route, Services};
use woad_identity::ClientId;
use woad_identity::access::Right;
use woad_identity::client::Clients;
use woad_identity::consent::{MOST_COUNTED, Users};
use woad_ui::client_words;
use woad_ui::error::PageError;
use woad_ui::html::plain;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![
        Route::get("/applications", list::show),
        Route::get("/applications/new", new::show),
        Route::post("/applications/new", new::submit),
        Route::get("/applications/new/saml", new_saml::show),
        Route::post("/applications/new/saml", new_saml::submit),
        Route::get("/applications/{id}", show::show),
        Route::get("/applications/{id}/change", change::show),
        Route::post("/applications/{id}/change", change::submit),
        Route::post("/applications/{id}/secret", secret::submit),
        Route::post("/applications/{id}/owners", owners::submit),
        Route::post("/applications/{id}/status", status::submit),
        Route::post("/applications/{id}/end-tokens", end_tokens::submit),
        Route::post("/applications/{id}/delete", delete::submit),
    ]
}

/// Returns the URL of a client's page, followed by `below`.
pub(crate) fn href(id: &ClientId, below: &str) -> String {
    // Client IDs contain no spaces, which would be encoded as a plus sign.
    let encoded: String = byte_serialize(id.as_str().as_bytes()).collect();
    // `/applications/new` is a different page.
    let encoded = if encoded == "new" { "%6Eew" } else { &encoded };
    format!("/applications/{encoded}{below}")
}

/// Parses the client ID from the path.
fn named(visitor: &Visitor) -> Result<ClientId, PageError> {
    ClientId::parse(visitor.path(0)).map_err(|_| gone(visitor))
}

/// Returns the error for a client that does not exist.
fn gone(visitor: &Visitor) -> PageError {
    visitor.visit.fail(PageFault::NotFound)
}

/// Loads a client for a caller who may read all clients. Returns `None` if no client has this ID.
fn look(visitor: &Visitor, read: &impl Read, id: &ClientId) -> Result<Option<Stored<Clients>>, Abort> {
    visitor.see(read, Right::ReadClients)?.client(id)
}

/// The facts that a confirmation page shows before an action on a client.
struct Concerned {
    /// The client's display name.
    name: String,
    /// The number of users who use the client.
    users: Users,
}

impl Concerned {
    /// Returns the value that the user confirms.
    fn sure(&self) -> String {
        format!("{:?}", self.users)
    }

    /// Returns the text of the confirmation page: the affected users, then the action's effect.
    fn words(&self, lang: Lang, what: String) -> Vec<Safe<String>> {
        let all = [users_words(lang, self.users), what];
        all.iter().filter(|words| !words.is_empty()).map(|words| plain(words)).collect()
    }

    fn of(visitor: &Visitor, view: &View<'_>, id: &ClientId) -> Result<Option<Self>, Abort> {
        let seen = visitor.see(view, Right::ReadClients)?;
        let Some(client) = seen.client(id)? else { return Ok(None) };
        Ok(Some(Self { name: client_words::name(&client).to_owned(), users: seen.users_of(id)? }))
    }
}

/// Loads the facts for a confirmation page.
async fn concerned(visitor: &Visitor, id: &ClientId) -> Result<Concerned, PageError> {
    let found = visitor.read(|view| Concerned::of(visitor, view, id)).await?;
    found.ok_or_else(|| gone(visitor))
}

/// Formats the number of a client's users as a sentence.
fn users_words(lang: Lang, users: Users) -> String {
    match users {
        Users::Some(count) => lang.with("applications-users", "count", count),
        Users::Many => lang.with("applications-users-many", "count", lang.number(MOST_COUNTED)),
        Users::Unknown => String::new(),
    }
}
