//! `POST /identity-managers/{id}`: handles the buttons on an identity source's page.

use axum::response::Response;
use woad_connectors::trial;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::ManagerId;
use woad_identity::access::Right;
use woad_identity::opaque::OpaqueToken;
use woad_identity::references::Target;
use woad_identity_sources::{Change, NotChanged, Status, keys, runs};
use woad_ui::error::PageError;
use woad_ui::html::plain;
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::page;
use woad_ui::question::Question;
use woad_ui::visitor::Visitor;

use super::show::{Brought, draw};
use super::{LIST, asker, href, named};
use crate::referrers::DeletionNotice;

const ACT: &str = "act";
const KEY: &str = "key";

/// Shows a confirmation page with a title, a description of the effect and a button label. `sure` is the value that the
/// user confirms.
async fn ask(
    visitor: &Visitor,
    manager: &Status,
    [title, words, submit]: [String; 3],
    sure: &str,
) -> Result<Response, PageError> {
    let fields =
        [ACT, KEY].map(|name| (name.to_owned(), visitor.form().get(name).unwrap_or_default().to_owned())).into();
    let (action, back, words) = (href(&manager.id), href(&manager.id), vec![plain(&words)]);
    visitor
        .ask(
            Place::IdentityManagers,
            Question { title, words, submit, action, fields, sure: sure.to_owned(), back, ..Question::default() },
        )
        .await
}

async fn synchronise(visitor: &Visitor, id: &ManagerId, how: (bool, u64)) -> Result<Outcome, PageError> {
    let asked = visitor.transact(|tx| runs::ask(tx, (visitor.realm(), id), how, &visitor.caller)).await?;
    Ok(if asked.is_ok() {
        Outcome::good(visitor.lang().text("idm-reading"))
    } else {
        Outcome::bad(visitor.lang().text("idm-off"))
    })
}

pub(super) async fn act(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let (id, manager) = named(&visitor).await?;
    let (lang, at, caller) = (visitor.lang(), (visitor.realm(), &id), &visitor.caller);
    let sent = |name: &str| visitor.form().get(name).unwrap_or_default();
    let waiting = manager.sync.as_ref().map_or(0, |sync| sync.waiting);
    let outcome = match if visitor.only_shows() { "" } else { sent(ACT) } {
        "sync" => synchronise(&visitor, &id, (false, 0)).await?,
        "dry-run" => synchronise(&visitor, &id, (true, 0)).await?,
        "agree" if visitor.is_sure(&waiting.to_string()) => synchronise(&visitor, &id, (false, waiting)).await?,
        "agree" => {
            let words =
                [lang.with("idm-agree-title", "count", waiting), lang.text("idm-agree-words"), lang.text("idm-agree")];
            return ask(&visitor, &manager, words, &waiting.to_string()).await;
        }
        "preview" => {
            let person = visitor.form().get("person").unwrap_or_else(|| sent("lines-claims")).to_owned();
            let shown = trial::preview(&asker(&visitor), at, &Change::default(), &person)
                .await
                .map_err(|error| visitor.visit.store(error))?;
            return draw(
                &visitor,
                manager,
                Brought { key: None, person, preview: Some(shown.map_err(|why| why.to_string())) },
            )
            .await;
        }
        "add-key" => {
            let key = OpaqueToken::from_random(&visitor.visit.random()?);
            if visitor.transact(|tx| keys::add(tx, at, (&key, 0), caller)).await?.is_ok() {
                let brought = Brought { key: Some(key.reveal().to_owned()), ..Brought::default() };
                return draw(&visitor, named(&visitor).await?.1, brought).await;
            }
            Outcome::bad(lang.text("idm-key-not-made"))
        }
        "remove-key" if visitor.is_sure(sent(KEY)) => {
            // Removing a key that no longer exists counts as success.
            let _ = visitor.transact(|tx| keys::remove(tx, at, sent(KEY), caller)).await?;
            Outcome::good(lang.text("idm-key-removed"))
        }
        "remove-key" => {
            let words = [
                lang.with("idm-key-remove-title", "key", sent(KEY)),
                lang.text("idm-key-remove-words"),
                lang.text("idm-key-remove"),
            ];
            return ask(&visitor, &manager, words, sent(KEY)).await;
        }
        "delete" if visitor.is_sure(id.as_str()) => {
            match visitor.transact(|tx| woad_identity_sources::delete(tx, at, caller)).await? {
                Err(NotChanged::HasPeople) => Outcome::bad(lang.text("idm-has-people")),
                _ => {
                    return visitor
                        .tell(LIST, Outcome::good(lang.with("idm-deleted", "name", manager.name.as_str())))
                        .await;
                }
            }
        }
        "delete" => {
            let notice =
                DeletionNotice::read(&visitor, Right::ReadRealm, &[Target::IdentitySource(id.to_string())]).await?;
            let words = [
                lang.with("idm-delete-title", "name", manager.name.as_str()),
                [lang.text("idm-delete-words")].into_iter().chain(notice.cascade).collect::<Vec<_>>().join(" "),
                lang.text("idm-delete"),
            ];
            return ask(&visitor, &manager, words, id.as_str()).await;
        }
        _ => return Ok(page::see_other(&href(id.as_str()))),
    };
    visitor.tell(&href(id.as_str()), outcome).await
}
