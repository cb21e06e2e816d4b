//! Creates a link with which a user sets their password, and shows it once to the administrator who passes it on.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::TxDecision;
use woad_enrolment::letter;
use woad_identity::link::{self, CreateLinkError, LinkKind, MAX_LIFETIME};
use woad_identity::opaque::OpaqueToken;
use woad_identity::{UserId, realm};
use woad_ui::error::PageError;
use woad_ui::menu::Place;
use woad_ui::moment;
use woad_ui::page;
use woad_ui::shell::Shell;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;

use super::href;

#[derive(Template)]
#[template(path = "person_link.html")]
struct LinkTemplate {
    shell: Shell,
    title: String,
    words: String,
    link: String,
    href: String,
}

/// Formats an expiry time.
fn until(lang: Lang, ms: u64) -> String {
    moment::minute(lang, ms).words
}

/// Creates a link and renders it. The inner error says why no link would work for this user.
pub(in crate::people) async fn show(
    visitor: &Visitor,
    id: UserId,
    name: &str,
) -> Result<Result<Response, CreateLinkError>, PageError> {
    let (lang, token) = (visitor.lang(), OpaqueToken::from_random(&visitor.visit.random()?));
    let made = visitor.transact(|tx| {
        let Some(realm) = realm::get(tx, visitor.realm())? else {
            return Ok(TxDecision::NoWrite(Err(CreateLinkError::NoSuchUser)));
        };
        let how = (token.hash(), MAX_LIFETIME);
        let made = link::create(tx, &realm.key, id, LinkKind::SetPassword, how, &visitor.caller)?;
        let url = letter::address(&realm.row, &format!("/link/{}", token.reveal()));
        Ok(made.map(|made| made.map(|made| (url, made.expires.0))))
    });
    let (link, ends_ms) = match made.await? {
        Ok(made) => made,
        Err(error) => return Ok(Err(error)),
    };
    let template = LinkTemplate {
        shell: visitor.read(|view| visitor.shell(view, Place::People)).await?,
        title: lang.with("person-link-title", "name", name),
        words: lang.with("person-link-words", "until", until(lang, ends_ms)),
        link,
        href: href(id),
    };
    Ok(Ok(page::show_console(StatusCode::OK, &template)))
}
