//! `POST /applications/{id}/secret`: generates a new client secret, which is shown once.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::Abort;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::ClientId;
use woad_identity::client::{self, ClientSecret, NoSuchClientOr, SecretEnds};
use woad_ui::error::PageError;
use woad_ui::html::{around, plain};
use woad_ui::input::{Input, Typed};
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::question::Question;
use woad_ui::shell::Shell;
use woad_ui::visitor::Visitor;
use woad_ui::{client_words, page};

use super::{gone, href, look, named};
use crate::client_form::Credentials;

/// The checkbox that also revokes all of the client's tokens.
const LEAKED: &str = "leaked";

/// Returns the client's name and the creation time of its secret. The user confirms that time, so submitting the form
/// twice replaces the secret only once.
fn before(
    visitor: &Visitor,
    read: &impl raft_store_core::Read,
    id: &ClientId,
) -> Result<Option<(String, String)>, Abort> {
    let Some(client) = look(visitor, read, id)? else { return Ok(None) };
    let made = client.row.secrets.iter().map(|secret| secret.created_ms).max().unwrap_or_default();
    Ok(Some((client_words::name(&client).to_owned(), made.to_string())))
}

/// Replaces the client's secret after confirmation.
pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let (lang, id) = (visitor.lang(), named(&visitor)?);
    let found = visitor.read(|view| before(&visitor, view, &id)).await?;
    let (name, sure) = found.ok_or_else(|| gone(&visitor))?;
    if !visitor.is_sure(&sure) {
        let leaked = Input {
            typed: Typed::Tick,
            hint: lang.text("applications-leaked-hint"),
            ..Input::line(LEAKED, lang.text("applications-leaked"), "off")
        };
        let question = Question {
            title: lang.with("applications-secret-title", "name", name.as_str()),
            words: vec![plain(&lang.text("applications-secret-words"))],
            inputs: vec![leaked],
            submit: lang.text("applications-secret-submit"),
            action: href(&id, "/secret"),
            sure,
            back: href(&id, ""),
            ..Question::default()
        };
        return visitor.ask(Place::Applications, question).await;
    }
    let ends = if visitor.form().has(LEAKED) { SecretEnds::SecretAndTokens } else { SecretEnds::Secret };
    let secret = ClientSecret::from_random(&visitor.visit.random()?);
    let done =
        visitor.transact(|tx| client::rotate_secret(tx, visitor.realm(), &id, &secret, ends, &visitor.caller)).await?;
    match done {
        Ok(_) => {}
        Err(NoSuchClientOr::NoSuchClient) => return Err(gone(&visitor)),
        Err(NoSuchClientOr::Other(_)) => {
            return visitor.tell(&href(&id, ""), Outcome::bad(lang.text("applications-no-secret"))).await;
        }
    }
    let shell = visitor.read(|view| visitor.shell(view, Place::Applications)).await?;
    let credentials = Credentials {
        shell: Shell { languages: Vec::new(), ..shell },
        title: lang.text("applications-secret-new"),
        heading: around(lang, "applications-secret-of", "name", &name),
        id: id.to_string(),
        secret: Some(secret),
        issuer: visitor.visit.call.realm.row.issuer.clone(),
        onwards: href(&id, ""),
    };
    Ok(page::show_console(StatusCode::OK, &credentials))
}
