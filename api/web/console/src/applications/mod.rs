//! `/applications`: the programs and websites that people sign in to, and the services that work without them.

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

/// The address of an application's page, or of one below it.
pub(crate) fn href(id: &ClientId, below: &str) -> String {
    // Ids have no blanks, which would become a plus.
    let encoded: String = byte_serialize(id.as_str().as_bytes()).collect();
    // At this address another page answers.
    let encoded = if encoded == "new" { "%6Eew" } else { &encoded };
    format!("/applications/{encoded}{below}")
}

/// The id in the address.
fn named(visitor: &Visitor) -> Result<ClientId, PageError> {
    ClientId::parse(visitor.path(0)).map_err(|_| gone(visitor))
}

/// There is no such application.
fn gone(visitor: &Visitor) -> PageError {
    visitor.visit.fail(PageFault::NotFound)
}

/// An application, for somebody who may see all of them; `None`: there is none of this id.
fn look(visitor: &Visitor, read: &impl Read, id: &ClientId) -> Result<Option<Stored<Clients>>, Abort> {
    visitor.see(read, Right::ReadClients)?.client(id)
}

/// What a question before a step has to name.
struct Concerned {
    /// What the application is called.
    name: String,
    /// How many people use it.
    users: Users,
}

impl Concerned {
    /// As the person agrees to it.
    fn sure(&self) -> String {
        format!("{:?}", self.users)
    }

    /// What a question says: whom the step concerns, and what it does.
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

/// Reads what a question has to name.
async fn concerned(visitor: &Visitor, id: &ClientId) -> Result<Concerned, PageError> {
    let found = visitor.read(|view| Concerned::of(visitor, view, id)).await?;
    found.ok_or_else(|| gone(visitor))
}

/// "27 people use it."
fn users_words(lang: Lang, users: Users) -> String {
    match users {
        Users::Some(count) => lang.with("applications-users", "count", count),
        Users::Many => lang.with("applications-users-many", "count", lang.number(MOST_COUNTED)),
        Users::Unknown => String::new(),
    }
}
