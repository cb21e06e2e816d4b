//! `POST /account/applications/own/{id}/secret`: generates a new client secret, which is shown once.

use axum::response::Response;
use http::StatusCode;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::client::registration::{RegistrationError, renew_secret};
use woad_identity::client::{Client, ClientSecret};
use woad_ui::error::PageError;
use woad_ui::html::around;
use woad_ui::menu::Place;
use woad_ui::question::Question;
use woad_ui::shell::Shell;
use woad_ui::visitor::Visitor;
use woad_ui::{client_words, page};

use super::{href, look, named, refused, unchanged};
use crate::client_form::Credentials;

/// Returns the value that the user confirms: the creation time of the current secret. Reloading the result page
/// therefore asks again.
fn sure(client: &Client) -> String {
    client.secrets.iter().map(|secret| secret.created_ms).max().unwrap_or(0).to_string()
}

pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let (lang, id) = (visitor.lang(), named(&visitor)?);
    let secret = ClientSecret::from_random(&visitor.visit.random()?);
    // `None` means that the user has not confirmed yet.
    let renewed = visitor.transact(|tx| {
        let client = match look(&visitor, tx, &id)? {
            Ok(client) => client,
            Err(error) => return unchanged(Some(Err(error))),
        };
        if !visitor.is_sure(&sure(&client.row)) {
            return unchanged(None);
        }
        Ok(renew_secret(tx, visitor.realm(), &id, &secret, &visitor.caller)?.map(Some))
    });
    let Some(renewed) = renewed.await? else { return ask(&visitor).await };
    let client = renewed.map_err(|error: RegistrationError| refused(&visitor, &error))?;
    let shell = visitor.read(|view| visitor.shell(view, Place::OwnApplications)).await?;
    let template = Credentials {
        shell: Shell { languages: Vec::new(), ..shell },
        title: lang.with("own-applications-secret-made", "name", client.client_name.as_str()),
        heading: around(lang, "own-applications-secret-made", "name", &client.client_name),
        id: id.to_string(),
        secret: Some(secret),
        issuer: visitor.visit.call.realm.row.issuer.clone(),
        onwards: href(&id),
    };
    Ok(page::show_console(StatusCode::OK, &template))
}

async fn ask(visitor: &Visitor) -> Result<Response, PageError> {
    let (lang, id) = (visitor.lang(), named(visitor)?);
    let client = visitor.read(|view| look(visitor, view, &id)).await?.map_err(|error| refused(visitor, &error))?;
    let name = client_words::name(&client);
    let question = Question {
        title: lang.with("own-applications-secret-title", "name", name),
        words: vec![around(lang, "own-applications-secret-words", "name", name)],
        submit: lang.text("own-applications-secret-submit"),
        action: format!("{}/secret", href(&id)),
        sure: sure(&client.row),
        back: href(&id),
        ..Question::default()
    };
    visitor.ask(Place::OwnApplications, question).await
}
