//! The preview of an import: the effect of each row, with the skipped rows first.

use askama::Template;
use axum::response::Response;
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use futures::future::try_join_all;
use http::StatusCode;
use woad_enrolment::email::is_email_enabled;
use woad_http::Form;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::i18n::Lang;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::{page, time_format};

use super::apply::{ImportMode, RowOutcome, apply_row};
use super::form::DATES_FIELD;
use super::parse::{ListRow, UserList, shorten};
use crate::users::status::StatusBadge;

/// The checkbox that sends password links.
pub(super) const EMAIL_FIELD: &str = "send-links";
const PAGE_SIZE: usize = 25;
/// The number of rows checked concurrently.
const CONCURRENCY: usize = 32;

#[derive(Template)]
#[template(path = "user_import_preview.html")]
struct PreviewPage {
    layout: PageLayout,
    csrf: String,
    signed_in_user_id: String,
    /// The list in base64, which keeps its line ends and bounds its size.
    encoded_list: String,
    dates: String,
    /// The result of the import that has just run; empty before an import.
    report: Vec<String>,
    /// The warnings about the list's columns.
    warnings: Vec<String>,
    /// The label and number of each kind of outcome.
    totals: [(String, usize); 4],
    rows: Vec<PreviewRow>,
    previous_page: Option<usize>,
    next_page: Option<usize>,
    /// Whether password links are requested; `None` if none can be sent.
    send_links: Option<bool>,
    /// The label of the import button; `None` if the list changes nothing.
    submit: Option<String>,
}

struct PreviewRow {
    line: usize,
    user_name: String,
    /// The name and email address.
    identity: String,
    outcome: StatusBadge,
    notes: Vec<String>,
}

/// Returns the list that a preview's form carries.
pub(super) fn submitted_list(form: &Form) -> Option<Vec<u8>> {
    BASE64_URL_SAFE_NO_PAD.decode(form.get("list")?).ok()
}

impl PreviewRow {
    fn new(lang: Lang, row: &ListRow, outcome: &RowOutcome) -> Self {
        let (tone, key) = match outcome {
            RowOutcome::Created { .. } => ("good", "import-create"),
            RowOutcome::Joined(_) => ("info", "import-join"),
            RowOutcome::Unchanged => ("", "import-unchanged"),
            RowOutcome::Skipped(_) => ("bad", "import-skip"),
        };
        let with_day = |key: &str, ms| lang.with(key, "day", time_format::format_expiry_date(lang, ms).text);
        let mut notes = Vec::new();
        match (outcome, &row.user) {
            (RowOutcome::Skipped(reason), _) => notes.push(reason.clone()),
            (RowOutcome::Created { .. }, Ok(user)) => {
                notes.extend((user.fields.active == Some(false)).then(|| lang.text("users-status-suspended")));
                notes.extend(user.end_time_ms.map(|ms| with_day("user-ends", ms)));
            }
            _ => notes.push(lang.text("import-exists")),
        }
        let new_groups: &[String] = match (outcome, &row.user) {
            (RowOutcome::Created { .. }, Ok(user)) => &user.groups,
            (RowOutcome::Joined(groups), _) => groups,
            _ => &[],
        };
        if let Ok(user) = &row.user
            && !new_groups.is_empty()
        {
            notes.push(lang.with("import-groups", "groups", new_groups.join(", ")));
            notes.extend(user.group_end_ms.map(|ms| with_day("user-group-until", ms)));
        }
        let identity = row.user.iter().flat_map(|user| {
            let email = user.fields.emails.iter().flatten().next().map(|email| &email.value);
            user.fields.display_name.iter().chain(email).map(|text| shorten(text))
        });
        Self {
            line: row.line,
            user_name: row.label.clone(),
            identity: identity.collect::<Vec<_>>().join(" · "),
            outcome: StatusBadge { tone, text: lang.text(key) },
            notes,
        }
    }
}

/// Checks every row of a list and renders the requested page of the results.
pub(super) async fn render(
    request: &AuthenticatedRequest,
    list: &str,
    users: &UserList,
    report: Vec<String>,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let form = request.form();
    let rows = &users.rows;
    let mut outcomes = Vec::with_capacity(rows.len());
    for chunk in rows.chunks(CONCURRENCY) {
        outcomes.extend(try_join_all(chunk.iter().map(|row| apply_row(request, row, ImportMode::Preview))).await?);
    }
    let layout = request.read(|view| request.layout(view, MenuSection::Users)).await?;
    let [created, unchanged] = [RowOutcome::Created { is_emailed: false }, RowOutcome::Unchanged]
        .map(|kind| outcomes.iter().filter(|outcome| **outcome == kind).count());
    let joined = outcomes.iter().filter(|outcome| outcome.is_joined()).count();
    let skipped = rows.len() - created - joined - unchanged;
    let mut results: Vec<_> = rows.iter().zip(&outcomes).collect();
    results.sort_by_key(|(_, outcome)| !matches!(outcome, RowOutcome::Skipped(_)));
    let last_page = rows.len().saturating_sub(1) / PAGE_SIZE;
    let page_index = form.get("page").and_then(|index| index.parse::<usize>().ok()).unwrap_or(0).min(last_page);
    let shown = results.into_iter().skip(page_index * PAGE_SIZE).take(PAGE_SIZE);
    let totals = [
        ("import-create", created),
        ("import-join", joined),
        ("import-unchanged", unchanged),
        ("import-skip", skipped),
    ];
    let template = PreviewPage {
        csrf: layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone()),
        layout,
        signed_in_user_id: request.user_id().to_string(),
        encoded_list: BASE64_URL_SAFE_NO_PAD.encode(list),
        dates: shorten(form.get(DATES_FIELD).unwrap_or_default()),
        report,
        warnings: users.warnings.clone(),
        totals: totals.map(|(key, count)| (lang.text(key), count)),
        rows: shown.map(|(row, outcome)| PreviewRow::new(lang, row, outcome)).collect(),
        previous_page: page_index.checked_sub(1),
        next_page: (page_index < last_page).then_some(page_index + 1),
        send_links: (created > 0 && is_email_enabled(&request.page.call.realm.row)).then(|| form.has(EMAIL_FIELD)),
        submit: (created + joined > 0).then(|| lang.format_count("import-submit", created + joined)),
    };
    Ok(page::render_console(StatusCode::OK, &template))
}
