//! `/overview/ends`: approval of mass expiries. When many accounts or clients would be suspended or removed at once,
//! they wait for an administrator's approval.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::TxDecision;
use woad_enrolment::lifecycle::{self, Shown, SpareError};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::Right;
use woad_identity::ending::{Cause, Stage, Whose};
use woad_identity::{ClientId, UserId, realm};
use woad_ui::error::PageError;
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::page;
use woad_ui::shell::Shell;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;

use crate::applications;

const PATH: &str = "/overview/ends";
/// The form field with the account or client to exempt.
const KEEP: &str = "keep";
/// The number of expiries read, or approved, at once.
const PIECE: usize = 500;
/// The maximum number of batches read for one page.
const PIECES: usize = 40;
/// The maximum number of entries listed on the page.
const NAMED: usize = 100;

#[derive(Template)]
#[template(path = "overview_ends.html")]
struct EndsTemplate {
    shell: Shell,
    csrf: String,
    title: String,
    /// The fingerprint of the list that the user confirms.
    sure: String,
    /// Whether the list has changed since the page was last shown.
    changed: bool,
    lines: Vec<Line>,
    /// Text such as "And 12 more"; empty if all entries are listed.
    more: String,
}

/// An account or a client whose expiry awaits approval.
struct Line {
    name: String,
    href: String,
    /// The pending action. `why` is its cause.
    what: String,
    why: String,
    /// The form value and the label of the button that exempts it.
    keep: (String, String),
}

impl Line {
    fn of(lang: Lang, one: &Shown) -> Self {
        let (href, value) = match &one.whose {
            Whose::Person(id) => (format!("/people/{id}"), format!("account/{id}")),
            Whose::Client(id) => (applications::href(id, ""), format!("client/{id}")),
        };
        let name = if one.name.is_empty() { one.whose.to_string() } else { one.name.clone() };
        Self {
            href,
            what: lang.text(if one.stage == Stage::PendingRemoval { "overview-removed" } else { "overview-suspended" }),
            why: lang.text(if one.cause == Cause::Unused { "overview-unused" } else { "overview-ended" }),
            keep: (value, lang.with("overview-keep", "name", name.as_str())),
            name,
        }
    }
}

/// Parses the account or client from a button's value.
fn named(value: &str) -> Option<Whose> {
    match value.split_once('/')? {
        ("account", id) => UserId::parse(id).ok().map(Whose::Person),
        ("client", id) => ClientId::parse(id).ok().map(Whose::Client),
        _ => None,
    }
}

/// Lists all expiries that await approval.
async fn waiting(visitor: &Visitor) -> Result<Vec<Shown>, PageError> {
    let (mut all, mut after) = (Vec::new(), None);
    for _ in 0..PIECES {
        let look = visitor.read(|view| {
            visitor.see(view, Right::Administer)?;
            lifecycle::list(view, visitor.realm(), after.as_ref(), PIECE, &visitor.caller)
        });
        let some = look.await?;
        after = some.last().filter(|_| some.len() == PIECE).map(|last| last.whose.clone());
        all.extend(some.into_iter().filter(|one| one.waits));
        if after.is_none() {
            break;
        }
    }
    Ok(all)
}

/// Returns a value that identifies exactly these expiries.
fn fingerprint(all: &[Shown]) -> String {
    let mut hasher = DefaultHasher::new();
    for one in all {
        (&one.whose, one.stage.name()).hash(&mut hasher);
    }
    format!("{} {:x}", all.len(), hasher.finish())
}

async fn draw(visitor: &Visitor, all: &[Shown], changed: bool) -> Result<Response, PageError> {
    let lang = visitor.lang();
    let shell = visitor.read(|view| visitor.shell(view, Place::Overview)).await?;
    let more = all.len().saturating_sub(NAMED);
    let template = EndsTemplate {
        csrf: shell.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default(),
        shell,
        title: lang.with("overview-ends-title", "count", all.len()),
        sure: fingerprint(all),
        changed,
        lines: all.iter().take(NAMED).map(|one| Line::of(lang, one)).collect(),
        more: if more == 0 { String::new() } else { lang.with("overview-ends-more", "count", more) },
    };
    Ok(page::show_console(StatusCode::OK, &template))
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let all = waiting(&visitor).await?;
    draw(&visitor, &all, false).await
}

pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let all = waiting(&visitor).await?;
    if visitor.only_shows() {
        return draw(&visitor, &all, false).await;
    }
    if let Some(whose) = visitor.form().get(KEEP).and_then(named) {
        return keep(&visitor, &all, &whose).await;
    }
    if !visitor.is_sure(&fingerprint(&all)) {
        return draw(&visitor, &all, true).await;
    }
    let ends: Vec<(Whose, Stage)> = all.into_iter().map(|one| (one.whose, one.stage)).collect();
    let mut agreed = 0;
    for some in ends.chunks(PIECE) {
        agreed += visitor.transact(|tx| lifecycle::approve(tx, visitor.realm(), some, &visitor.caller)).await?;
    }
    visitor.tell("/overview", Outcome::good(visitor.lang().with("overview-agreed", "count", agreed))).await
}

/// Exempts an account or a client from the pending expiry.
async fn keep(visitor: &Visitor, all: &[Shown], whose: &Whose) -> Result<Response, PageError> {
    let done = visitor.transact(|tx| match realm::get(tx, visitor.realm())? {
        Some(realm) => lifecycle::spare(tx, &realm, whose, &visitor.caller),
        None => Ok(TxDecision::NoWrite(Err(SpareError::NoSuchClient))),
    });
    let (lang, one) = (visitor.lang(), all.iter().find(|one| one.whose == *whose));
    let name = one.map_or_else(|| whose.to_string(), |one| one.name.clone());
    let outcome = match done.await? {
        Ok(()) => Outcome::good(lang.with("overview-kept", "name", name)),
        Err(SpareError::EndDate) => Outcome::bad(lang.with("overview-not-kept-ended", "name", name)),
        Err(_) => Outcome::bad(lang.with("overview-not-kept", "name", name)),
    };
    visitor.tell(PATH, outcome).await
}
