//! The shared list page for scope policies, scopes and token exchange policies. Each row is a sentence that links to
//! its detail page.

use askama::Template;
use askama::filters::Safe;
use axum::body::Body;
use axum::response::Response;
use fluent_bundle::FluentArgs;
use http::StatusCode;
use raft_store_core::{Abort, View};
use woad_identity::access::{Right, Seen};
use woad_identity::text::fold;
use woad_ui::error::PageError;
use woad_ui::html::escaped;
use woad_ui::menu::Place;
use woad_ui::paging::{self, Paging};
use woad_ui::shell::Shell;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;
use woad_ui::{csv, page};

/// A list offers a search once it has this many rows.
const MANY: usize = 11;

/// A tab of the access section.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Tab {
    Rules,
    Scopes,
    Exchange,
    Why,
    Roles,
    Policies,
    Receivers,
    Organisations,
}

/// A tab's URL and label, and whether it is the current tab.
pub(super) type TabLink = (String, String, bool);

/// Returns the tabs of the access section.
pub(super) fn tabs(lang: Lang, here: Tab) -> Vec<TabLink> {
    let all = [
        (Tab::Rules, "/access", "rules-of-access-tab-rules"),
        (Tab::Scopes, "/access/scopes", "rules-of-access-tab-scopes"),
        (Tab::Exchange, "/access/exchange", "rules-of-access-tab-exchange"),
        (Tab::Why, "/access/why", "rules-of-access-tab-why"),
        (Tab::Roles, "/access/roles", "app-roles-title"),
        (Tab::Policies, "/access/policies", "app-policies-title"),
        (Tab::Receivers, "/access/receivers", "receivers-title"),
        (Tab::Organisations, "/access/organisations", "organisations-title"),
    ];
    all.map(|(tab, href, key)| (href.to_owned(), lang.text(key), tab == here)).into()
}

/// A row of the list.
pub(super) struct Line {
    /// The row's text, as HTML.
    pub(super) words: String,
    /// The URL of the detail page; `None` if the caller has none.
    pub(super) href: Option<String>,
    /// Additional lines of HTML. Empty ones are omitted.
    pub(super) notes: Vec<String>,
    /// Whether the row is a policy that denies access.
    pub(super) forbids: bool,
    /// The row as plain text, for the search and the CSV export.
    pub(super) cells: Vec<String>,
}

/// The tab, message keys and CSV headers of a list page.
pub(super) struct About {
    pub(super) tab: Tab,
    pub(super) title: &'static str,
    pub(super) intro: &'static str,
    /// The message key for the number of rows; takes `$count` and `$number`.
    pub(super) count: &'static str,
    /// The message key for the search field's label.
    pub(super) search: &'static str,
    /// The message key for an empty list.
    pub(super) none: &'static str,
    /// The URL for adding an entry, and the message key for its link.
    pub(super) add: (&'static str, &'static str),
    /// The message key for the CSV file's name.
    pub(super) file: &'static str,
    /// The header row of the CSV file.
    pub(super) heads: &'static [&'static str],
}

#[derive(Template)]
#[template(path = "access_list.html")]
struct ListTemplate {
    shell: Shell,
    title: String,
    intro: String,
    tabs: Vec<TabLink>,
    add: Option<(&'static str, String)>,
    /// The search form's action and the current search text; `None` if the list is short.
    search: Option<(String, String)>,
    search_label: String,
    count: String,
    none: String,
    lines: Vec<ShownLine>,
    paging: Paging,
}

struct ShownLine {
    words: Safe<String>,
    href: Option<String>,
    notes: Vec<Safe<String>>,
    forbids: bool,
}

impl From<Line> for ShownLine {
    fn from(line: Line) -> Self {
        let Line { words, href, notes, forbids, .. } = line;
        Self {
            words: Safe(words),
            href,
            notes: notes.into_iter().filter(|note| !note.is_empty()).map(Safe).collect(),
            forbids,
        }
    }
}

/// Appends the last URL segment to links that have the same text but different targets.
fn tell_apart(lines: &mut [Line]) {
    let all: Vec<String> = lines.iter().map(|line| line.words.clone()).collect();
    for line in lines {
        let number = line.href.as_deref().and_then(|href| href.rsplit('/').next()).unwrap_or_default();
        if all.iter().filter(|words| **words == line.words).count() > 1 {
            line.words = format!("{} ({})", line.words, escaped(number));
        }
    }
}

/// Renders a list, or returns it as CSV. `entries` loads all entries in display order. `line` builds the row for one
/// entry, given whether the caller may edit.
pub(super) async fn show<T>(
    visitor: &Visitor,
    about: &About,
    entries: impl Fn(&View<'_>, Seen<'_, View<'_>>) -> Result<Vec<T>, Abort> + Send + Sync,
    line: impl Fn(Seen<'_, View<'_>>, T, bool) -> Result<Line, Abort> + Send + Sync,
) -> Result<Response, PageError> {
    let (lang, call) = (visitor.lang(), &visitor.visit.call);
    let (search, as_file) = (visitor.asked("search"), visitor.asked("as") == "csv");
    let places = if as_file { 0..usize::MAX } else { paging::places(call) };
    let read = visitor.read(|view| {
        let seen = visitor.see(view, Right::ReadRealm)?;
        let changes = visitor.has(view, Right::Administer)?;
        let all = entries(view, seen)?;
        let many = all.len() >= MANY;
        let (mut total, shown) = (all.len(), places.clone());
        let mut lines: Vec<Line> = Vec::new();
        if search.is_empty() {
            for entry in all.into_iter().take(shown.end).skip(shown.start) {
                lines.push(line(seen, entry, changes)?);
            }
        } else {
            let wanted = fold::word(search);
            for entry in all {
                lines.extend(Some(line(seen, entry, changes)?).filter(|line| line.has(&wanted)));
            }
            total = lines.len();
            lines = lines.into_iter().take(shown.end).skip(shown.start).collect();
        }
        Ok((visitor.shell(view, Place::Access)?, changes, many, total, lines))
    });
    let (shell, changes, many, total, mut lines) = read.await?;
    if as_file {
        let rows = lines.into_iter().map(|line| csv::row(line.cells));
        let rows: String = std::iter::once(csv::heads(about.heads)).chain(rows).collect();
        return Ok(csv::download(&lang.text(about.file), Body::from(rows)));
    }
    tell_apart(&mut lines);
    let mut count = FluentArgs::new();
    count.set("count", total);
    count.set("number", lang.number(total));
    let paging = Paging::new(lang, call, total);
    let template = ListTemplate {
        shell,
        title: lang.text(about.title),
        intro: lang.text(about.intro),
        tabs: tabs(lang, about.tab),
        add: changes.then(|| (about.add.0, lang.text(about.add.1))),
        search: (many || !search.is_empty()).then(|| (call.parts.uri.path().to_owned(), search.to_owned())),
        search_label: lang.text(about.search),
        count: lang.format(about.count, &count),
        none: lang.text(about.none),
        lines: lines.into_iter().map(ShownLine::from).collect(),
        paging: if total > 0 { paging.with_csv(call) } else { paging },
    };
    Ok(page::show_console(StatusCode::OK, &template))
}

impl Line {
    fn has(&self, words: &str) -> bool {
        self.cells.iter().any(|cell| fold::word(cell).contains(words))
    }
}
