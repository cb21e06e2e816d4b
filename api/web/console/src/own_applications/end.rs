//! `POST /account/applications/own/{id}/delete`.

use axum::response::Response;
use raft_store_core::{Abort, Stored, View};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::ClientId;
use woad_identity::access::Right;
use woad_identity::client::Clients;
use woad_identity::client::registration::{self, Managed, RegistrationError};
use woad_identity::consent::Users;
use woad_ui::client_words;
use woad_ui::error::PageError;
use woad_ui::html::{around, plain};
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::question::Question;
use woad_ui::visitor::Visitor;

use super::{PATH, href, look, named, refused};

/// A client, with the number of its users.
type Used = (Stored<Clients>, Users);

fn used(visitor: &Visitor, view: &View<'_>, id: &ClientId) -> Result<Result<Used, RegistrationError>, Abort> {
    Ok(match look(visitor, view, id)? {
        Ok(client) => Ok((client, visitor.see(view, Right::OwnClients)?.users_of(id)?)),
        Err(error) => Err(error),
    })
}

pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let (lang, id) = (visitor.lang(), named(&visitor)?);
    let (client, users) = match visitor.read(|view| used(&visitor, view, &id)).await? {
        Ok(used) => used,
        // On a repeated submission the client is already gone, which counts as success.
        Err(RegistrationError::NotOwner) => {
            return visitor.tell(PATH, Outcome::good(lang.text("own-applications-gone"))).await;
        }
        Err(error) => return Err(refused(&visitor, &error)),
    };
    let name = client_words::name(&client);
    let (sure, words) = match users {
        Users::Some(count) => (count.to_string(), lang.with("own-applications-delete-users", "count", count)),
        Users::Many => ("many".to_owned(), lang.text("own-applications-delete-many")),
        Users::Unknown => ("unknown".to_owned(), lang.text("own-applications-delete-unknown")),
    };
    if !visitor.is_sure(&sure) {
        let question = Question {
            title: lang.with("own-applications-delete-title", "name", name),
            words: vec![plain(&words), around(lang, "own-applications-delete-words", "name", name)],
            submit: lang.text("own-applications-delete"),
            action: format!("{}/delete", href(&id)),
            sure,
            back: href(&id),
            ..Question::default()
        };
        return visitor.ask(Place::OwnApplications, question).await;
    }
    let managed = Managed { id: &id, token: None };
    let gone = visitor.transact(|tx| registration::remove(tx, visitor.realm(), managed, &visitor.caller)).await?;
    gone.map_err(|error| refused(&visitor, &error))?;
    visitor.tell(PATH, Outcome::good(lang.with("own-applications-deleted", "name", name))).await
}
