//! `POST /applications/{id}/delete`.

use axum::response::Response;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::Right;
use woad_identity::client;
use woad_identity::references::Target;
use woad_ui::error::PageError;
use woad_ui::html::plain;
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::question::Question;
use woad_ui::visitor::Visitor;

use super::{concerned, gone, href, named};
use crate::referrers::DeletionNotice;

/// Deletes a client after confirmation.
pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let (lang, id) = (visitor.lang(), named(&visitor)?);
    let about = concerned(&visitor, &id).await?;
    if !visitor.is_sure(&about.sure()) {
        let notice = DeletionNotice::read(&visitor, Right::ManageClients, &[Target::Client(id.to_string())]).await?;
        let mut words = about.words(lang, lang.text("applications-delete-words"));
        words.extend(notice.cascade.as_deref().map(plain));
        let question = Question {
            title: lang.with("applications-delete-title", "name", about.name.as_str()),
            words,
            submit: lang.text("applications-delete"),
            action: href(&id, "/delete"),
            sure: about.sure(),
            back: href(&id, ""),
            ..Question::default()
        };
        return visitor.ask(Place::Applications, question).await;
    }
    let done = visitor.transact(|tx| client::delete(tx, visitor.realm(), &id, &visitor.caller)).await?;
    done.map_err(|_| gone(&visitor))?;
    let outcome = Outcome::good(lang.with("applications-deleted", "name", about.name.as_str()));
    visitor.tell(Place::Applications.href(), outcome).await
}
