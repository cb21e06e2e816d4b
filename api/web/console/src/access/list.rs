//! The lists of this part: rules, scopes, token exchange. Each entry is a sentence that leads to its page.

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

/// Entries from which on a list can be searched.
const MANY: usize = 11;

/// A page of this part.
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

/// Where a page is, what it is called, and whether it is the one in view.
pub(super) type TabLink = (String, String, bool);

/// The pages of this part.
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

/// An entry.
pub(super) struct Line {
    /// What it says, as HTML.
    pub(super) words: String,
    /// The page about it; `None`: there is none for this visitor.
    pub(super) href: Option<String>,
    /// What else is to be known, a line each, as HTML; empty ones are left out.
    pub(super) notes: Vec<String>,
    /// Whether it takes something away.
    pub(super) forbids: bool,
    /// The same as plain text, for searches and files.
    pub(super) cells: Vec<String>,
}

/// What a list is about.
pub(super) struct About {
    pub(super) tab: Tab,
    pub(super) title: &'static str,
    pub(super) intro: &'static str,
    /// How many there are: by `$count` and `$number`.
    pub(super) count: &'static str,
    /// What is looked for in a search.
    pub(super) search: &'static str,
    /// What a list without entries says.
    pub(super) none: &'static str,
    /// Where one adds an entry, and what that is called.
    pub(super) add: (&'static str, &'static str),
    /// What a file with the list is called.
    pub(super) file: &'static str,
    /// The first row of that file.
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
    /// Where the search is sent to, and what is looked for; `None`: there are few entries.
    search: Option<(String, String)>,
    /// What the search is called.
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

/// Links of the same name that lead to different pages get the last part of their addresses.
fn tell_apart(lines: &mut [Line]) {
    let all: Vec<String> = lines.iter().map(|line| line.words.clone()).collect();
    for line in lines {
        let number = line.href.as_deref().and_then(|href| href.rsplit('/').next()).unwrap_or_default();
        if all.iter().filter(|words| **words == line.words).count() > 1 {
            line.words = format!("{} ({})", line.words, escaped(number));
        }
    }
}

/// Shows a list, or gives it as a file. `entries` finds all of them, in their order; `line` says what one is, and whether the
/// visitor may change something here.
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
