//! `GET /applications`: lists all clients, or those that match a search text and a filter. Also available as CSV.

use askama::Template;
use axum::body::Body;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Abort, Stored};
use url::Url;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::ClientId;
use woad_identity::access::Right;
use woad_identity::client::Clients;
use woad_ui::error::PageError;
use woad_ui::menu::Place;
use woad_ui::moment::{self, Moment};
use woad_ui::paging::{self, Paging};
use woad_ui::shell::Shell;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;
use woad_ui::{address, client_words, csv, page};

use super::find::{Found, Only, find};
use super::href;
use super::kind::Kind;

#[derive(Template)]
#[template(path = "applications.html")]
struct ListTemplate {
    shell: Shell,
    /// The number of matching clients, as a sentence.
    count: String,
    search: String,
    filters: Vec<(String, String, bool)>,
    /// Whether any client exists, even if none matches.
    any: bool,
    makes: bool,
    lines: Vec<Line>,
    paging: Paging,
}

/// A row of the client list.
struct Line {
    href: String,
    name: String,
    /// Distinguishes clients with the same name.
    id: String,
    suspended: bool,
    /// Whether users are not asked for consent.
    approved: bool,
    kind: String,
    /// The host of the first redirect URI; empty if the client runs on users' own computers or has none.
    host: String,
    /// The day of last use; `None` if never used.
    used: Option<Moment>,
}

impl Line {
    fn of(lang: Lang, client: &Stored<Clients>) -> Result<Self, Abort> {
        let row = &client.row;
        Ok(Self {
            href: href(&client.key.1, ""),
            name: client_words::name(client).to_owned(),
            id: client.key.1.to_string(),
            suspended: !row.active,
            approved: row.approved_for_everybody,
            kind: Kind::of(row)?.words(lang),
            host: host(row.redirect_uris.first()),
            used: (row.last_used_ms != 0).then(|| moment::day(lang, row.last_used_ms)),
        })
    }
}

fn host(uri: Option<&String>) -> String {
    let url = uri.and_then(|uri| Url::parse(uri).ok()).filter(|url| url.scheme() == "https");
    url.and_then(|url| url.host_str().map(str::to_owned)).unwrap_or_default()
}

/// Formats a row's sort key as a paging cursor. Client IDs contain no spaces.
fn written((name, id): &(String, ClientId)) -> String {
    format!("{id} {name}")
}

/// Returns the number of rows up to and including the cursor.
fn behind<T>(found: &[Found<T>], place: &str) -> usize {
    let (id, name) = place.split_once(' ').unwrap_or((place, ""));
    found.partition_point(|one| (one.place.0.as_str(), one.place.1.as_str()) <= (name, id))
}

/// Renders the client list, or returns it as CSV.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let (lang, call) = (visitor.lang(), &visitor.visit.call);
    let (text, only) = (visitor.asked("search"), Only::by_name(visitor.asked("only")));
    if visitor.asked("as") == "csv" {
        return file(&visitor, text, only).await;
    }
    let found = find(&visitor, text, only, |client| Line::of(lang, client)).await?;
    let (shell, makes) = visitor
        .read(|view| Ok((visitor.shell(view, Place::Applications)?, visitor.has(view, Right::ManageClients)?)))
        .await?;
    let count = match &found {
        Some(all) if !text.is_empty() => lang.with("applications-count-found", "count", all.len()),
        Some(all) => count(lang, only, all.len()),
        None => lang.text("applications-too-many"),
    };
    let mut all = found.unwrap_or_default();
    let any = !all.is_empty() || !text.is_empty() || only != Only::All;
    let from = call.query.get("after").map_or(0, |place| behind(&all, place));
    let mut shown = all.split_off(from.min(all.len()));
    let more = shown.len() > paging::rows(call);
    shown.truncate(paging::rows(call));
    let next = shown.last().filter(|_| more).map(|last| written(&last.place));
    let paging = Paging::after(call, next.as_deref()).with_sizes(call, shown.len());
    let filter =
        |(one, name, key): (Only, &str, &str)| (address::with(call, &[("only", name)]), lang.text(key), one == only);
    let template = ListTemplate {
        shell,
        count,
        search: text.to_owned(),
        filters: Only::ALL.map(filter).into(),
        any,
        makes,
        paging: if shown.is_empty() { paging } else { paging.with_csv(call) },
        lines: shown.into_iter().map(|found| found.shown).collect(),
    };
    Ok(page::show_console(StatusCode::OK, &template))
}

/// Formats the result count ("12 applications are suspended") for screen reader users.
fn count(lang: Lang, only: Only, count: usize) -> String {
    let key = match only {
        Only::All => "applications-count",
        Only::Suspended => "applications-count-suspended",
        Only::Unused => "applications-count-unused",
        Only::Registered => "applications-count-registered",
        Only::Approved => "applications-count-approved",
    };
    lang.with(key, "count", count)
}

/// Returns the list as CSV, with the details of each client. The columns have INDIGO IAM's names.
async fn file(visitor: &Visitor, text: &str, only: Only) -> Result<Response, PageError> {
    let date = |ms: u64| if ms == 0 { String::new() } else { moment::day(Lang::En, ms).datetime };
    let row = |client: &Stored<Clients>| {
        let row = &client.row;
        Ok(csv::row([
            client.key.1.as_str(),
            &row.client_name,
            &row.client_description,
            &row.redirect_uris.join(" "),
            &row.scope,
            &row.contacts.join(" "),
            if row.active { "true" } else { "false" },
            &date(row.created_ms),
            &date(row.last_used_ms),
        ]))
    };
    let rows = find(visitor, text, only, row).await?.unwrap_or_default();
    let head = csv::heads([
        "client_id",
        "client_name",
        "client_description",
        "redirect_uris",
        "scope",
        "contacts",
        "active",
        "created_at",
        "last_used",
    ]);
    let text: String = std::iter::once(head).chain(rows.into_iter().map(|found| found.shown)).collect();
    Ok(csv::download("applications", Body::from(text)))
}
