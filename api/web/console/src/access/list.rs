//! The shared list page for scope policies, scopes and token exchange policies. Each row is a sentence that links to
//! its detail page.

use askama::Template;
use askama::filters::Safe;
use axum::body::Body;
use axum::response::Response;
use fluent_bundle::FluentArgs;
use http::StatusCode;
use raft_store_core::{AbortError, View};
use woad_identity::access::{Permission, ReadAccess};
use woad_identity::text::fold;
use woad_identity::tokens::scope_policy::PolicyRule;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::html::escape_text;
use woad_ui::i18n::Lang;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::pagination::{PageSelector, Pagination};
use woad_ui::{csv, page};

use super::tabs::{AccessTab, TabLink, tabs};

/// A list offers a search once it has this many rows.
const SEARCH_THRESHOLD: usize = 11;

/// A row of the list.
pub(super) struct ListRow {
    /// The row's text, as HTML.
    pub(super) text: String,
    /// The URL of the detail page; `None` if the row is not a link for this caller.
    pub(super) href: Option<String>,
    /// Additional lines of HTML. Empty ones are omitted.
    pub(super) notes: Vec<String>,
    /// The tone and text of each badge.
    pub(super) badges: Vec<(&'static str, String)>,
    /// The row as plain text, for the search and the CSV export.
    pub(super) cells: Vec<String>,
}

/// The tab, message keys and CSV headers of a list page.
pub(super) struct ListConfig {
    pub(super) tab: AccessTab,
    pub(super) title: &'static str,
    pub(super) intro: &'static str,
    /// The message key for the number of rows; takes `$count` and `$number`.
    pub(super) count: &'static str,
    /// The message key for the search field's label.
    pub(super) search: &'static str,
    /// The message key for an empty list.
    pub(super) empty_message: &'static str,
    /// The URL for adding an entry, and the message key for its link.
    pub(super) add_link: (&'static str, &'static str),
    /// The message key for the CSV file's name.
    pub(super) file_name: &'static str,
    /// The header row of the CSV file.
    pub(super) csv_header: &'static [&'static str],
}

#[derive(Template)]
#[template(path = "access_list.html")]
struct AccessListPage {
    layout: PageLayout,
    title: String,
    intro: String,
    tabs: Vec<TabLink>,
    add_link: Option<(&'static str, String)>,
    /// The search form's action and the current search text; `None` if the list is short.
    search: Option<(String, String)>,
    search_label: String,
    count: String,
    empty_message: String,
    rows: Vec<ListRowView>,
    paging: Pagination,
}

struct ListRowView {
    text: Safe<String>,
    href: Option<String>,
    notes: Vec<Safe<String>>,
    badges: Vec<(&'static str, String)>,
}

impl From<ListRow> for ListRowView {
    fn from(row: ListRow) -> Self {
        let ListRow { text, href, notes, badges, .. } = row;
        Self {
            text: Safe(text),
            href,
            notes: notes.into_iter().filter(|note| !note.is_empty()).map(Safe).collect(),
            badges,
        }
    }
}

/// Returns the tone and text that stand for a policy's effect.
pub(super) fn rule_badge(lang: Lang, rule: PolicyRule) -> (&'static str, String) {
    match rule {
        PolicyRule::Permit => ("good", lang.text("policy-rule-permit")),
        PolicyRule::Deny => ("bad", lang.text("policy-rule-deny")),
    }
}

/// Appends the last URL segment to links that have the same text but different targets.
fn disambiguate_links(rows: &mut [ListRow]) {
    let texts: Vec<String> = rows.iter().map(|row| row.text.clone()).collect();
    for row in rows {
        let number = row.href.as_deref().and_then(|href| href.rsplit('/').next()).unwrap_or_default();
        if texts.iter().filter(|text| **text == row.text).count() > 1 {
            row.text = format!("{} ({})", row.text, escape_text(number));
        }
    }
}

/// Renders a list, or returns it as CSV. `entries` loads all entries in display order. `build_row` builds the row for
/// one entry, given whether the caller may edit.
pub(super) async fn show<T>(
    request: &AuthenticatedRequest,
    config: &ListConfig,
    entries: impl Fn(&View<'_>, ReadAccess<'_, View<'_>>) -> Result<Vec<T>, AbortError> + Send + Sync,
    build_row: impl Fn(ReadAccess<'_, View<'_>>, T, bool) -> Result<ListRow, AbortError> + Send + Sync,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let call = &request.page.call;
    let search = request.query_param("search");
    let is_csv = request.query_param("as") == "csv";
    let selector = PageSelector::from_request(call);
    let visible_range = |total| if is_csv { 0..total } else { selector.range(call, total) };
    let read = request.read(|view| {
        let reader = request.authorize_read(view, Permission::ReadRealm)?;
        let can_edit = request.has_permission(view, Permission::Administer)?;
        let all_entries = entries(view, reader)?;
        let is_long = all_entries.len() >= SEARCH_THRESHOLD;
        let mut total = all_entries.len();
        let mut rows: Vec<ListRow> = Vec::new();
        if search.is_empty() {
            let range = visible_range(total);
            for entry in all_entries.into_iter().take(range.end).skip(range.start) {
                rows.push(build_row(reader, entry, can_edit)?);
            }
        } else {
            let needle = fold::word(search);
            for entry in all_entries {
                rows.extend(Some(build_row(reader, entry, can_edit)?).filter(|row| row.contains(&needle)));
            }
            total = rows.len();
            let range = visible_range(total);
            rows = rows.into_iter().take(range.end).skip(range.start).collect();
        }
        Ok((request.layout(view, MenuSection::Access)?, can_edit, is_long, total, rows))
    });
    let (layout, can_edit, is_long, total, mut rows) = read.await?;
    if is_csv {
        let csv_rows = rows.into_iter().map(|row| csv::format_row(row.cells));
        let csv_text: String = std::iter::once(csv::format_header(config.csv_header)).chain(csv_rows).collect();
        return Ok(csv::download(&lang.text(config.file_name), Body::from(csv_text)));
    }
    disambiguate_links(&mut rows);
    let mut count = FluentArgs::new();
    count.set("count", total);
    count.set("number", lang.format_number(total));
    let paging = Pagination::new(lang, call, selector, total);
    let template = AccessListPage {
        layout,
        title: lang.text(config.title),
        intro: lang.text(config.intro),
        tabs: tabs(lang, config.tab),
        add_link: can_edit.then(|| (config.add_link.0, lang.text(config.add_link.1))),
        search: (is_long || !search.is_empty()).then(|| (call.parts.uri.path().to_owned(), search.to_owned())),
        search_label: lang.text(config.search),
        count: lang.format(config.count, &count),
        empty_message: lang.text(config.empty_message),
        rows: rows.into_iter().map(ListRowView::from).collect(),
        paging: if total > 0 { paging.with_csv(call) } else { paging },
    };
    Ok(page::render_console(StatusCode::OK, &template))
}

impl ListRow {
    fn contains(&self, text: &str) -> bool {
        self.cells.iter().any(|cell| fold::word(cell).contains(text))
    }
}
