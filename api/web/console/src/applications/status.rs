//! `POST /applications/{id}/status`: suspends or resumes a client.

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

/// The form field that is present to resume the client and absent to suspend it.
const ACTIVE: &str = "active";

/// Suspends a client after confirmation, or resumes it.
pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let (lang, id) = (visitor.lang(), named(&visitor)?);
    let (active, at) = (visitor.form().has(ACTIVE), href(&id, "/status"));
    let about = concerned(&visitor, &id).await?;
    if !active && !visitor.is_sure(&about.sure()) {
        let question = Question {
            title: lang.with("applications-suspend-title", "name", about.name.as_str()),
            words: about.words(lang, lang.text("applications-suspend-words")),
            submit: lang.text("applications-suspend"),
            action: at,
            sure: about.sure(),
            back: href(&id, ""),
            ..Question::default()
        };
        return visitor.ask(Place::Applications, question).await;
    }
    let done = visitor.transact(|tx| client::set_active(tx, visitor.realm(), &id, active, &visitor.caller)).await?;
    done.map_err(|_| gone(&visitor))?;
    let name = about.name.as_str();
    let outcome = if active {
        Outcome::good(lang.with("applications-resumed", "name", name))
    } else {
        Outcome::good(lang.with("applications-suspended-now", "name", name)).with_undo(at, &[(ACTIVE, "true")])
    };
    visitor.tell(&href(&id, ""), outcome).await
}
