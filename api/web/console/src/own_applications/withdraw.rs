//! `POST /account/applications/withdraw`: revokes a client's access to the user's account.

use axum::response::Response;
use woad_http::Services;
use woad_http::page::{PageCall, PageFault};
use woad_identity::access::Right;
use woad_identity::{ClientId, consent};
use woad_ui::client_words;
use woad_ui::error::PageError;
use woad_ui::html::{around, around_two};
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::question::Question;
use woad_ui::shell::organisation;
use woad_ui::visitor::Visitor;

use super::PATH;

pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let (lang, me) = (visitor.lang(), visitor.id());
    let id = visitor.form().get("client").and_then(|id| ClientId::parse(id).ok());
    let id = id.ok_or_else(|| visitor.visit.fail(PageFault::BadRequest))?;
    let access = visitor.read(|view| {
        let all = visitor.see(view, Right::ActFor(me))?.accesses(me)?;
        Ok(all.clients.into_iter().find(|access| access.client.key.1 == id))
    });
    // On a repeated submission the access is already revoked, which counts as success.
    let Some(access) = access.await? else {
        return visitor.tell(PATH, Outcome::good(lang.text("own-applications-withdrawn-all"))).await;
    };
    let name = client_words::name(&access.client);
    let sure = access.since_ms.to_string();
    if !visitor.is_sure(&sure) {
        let organisation = organisation(&visitor.visit.call.realm);
        let later = if access.client.row.approved_for_everybody {
            let (name, organisation) = (("name", name), ("organisation", organisation.as_str()));
            around_two(lang, "own-applications-withdraw-vouched", name, organisation)
        } else {
            around(lang, "own-applications-withdraw-later", "name", name)
        };
        let question = Question {
            title: lang.with("own-applications-withdraw-title", "name", name),
            words: vec![around(lang, "own-applications-withdraw-now", "name", name), later],
            submit: lang.text("own-applications-withdraw"),
            action: "/account/applications/withdraw".to_owned(),
            fields: vec![("client".to_owned(), id.to_string())],
            sure,
            back: PATH.to_owned(),
            ..Question::default()
        };
        return visitor.ask(Place::OwnApplications, question).await;
    }
    let _already_gone = visitor.transact(|tx| consent::remove(tx, visitor.realm(), me, &id, &visitor.caller)).await?;
    visitor.tell(PATH, Outcome::good(lang.with("own-applications-withdrawn", "name", name))).await
}
