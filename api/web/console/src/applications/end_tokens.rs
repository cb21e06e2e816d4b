//! `POST /applications/{id}/end-tokens`: revokes all tokens issued to a client.

use axum::response::Response;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::client;
use woad_ui::error::PageError;
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::question::Question;
use woad_ui::visitor::Visitor;

use super::{concerned, gone, href, named};

/// Revokes the client's tokens after confirmation.
pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let (lang, id) = (visitor.lang(), named(&visitor)?);
    let about = concerned(&visitor, &id).await?;
    if !visitor.is_sure(&about.sure()) {
        let question = Question {
            title: lang.with("applications-end-tokens-title", "name", about.name.as_str()),
            words: about.words(lang, lang.text("applications-end-tokens-words")),
            submit: lang.text("applications-end-tokens"),
            action: href(&id, "/end-tokens"),
            sure: about.sure(),
            back: href(&id, ""),
            ..Question::default()
        };
        return visitor.ask(Place::Applications, question).await;
    }
    let done = visitor.transact(|tx| client::end_tokens(tx, visitor.realm(), &id, &visitor.caller)).await?;
    done.map_err(|_| gone(&visitor))?;
    let outcome = Outcome::good(lang.with("applications-tokens-ended", "name", about.name.as_str()));
    visitor.tell(&href(&id, ""), outcome).await
}
