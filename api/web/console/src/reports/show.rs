//! `GET /reports` and `/reports/{name}`: lists the reports, and shows one report.

use axum::response::Response;
use woad_http::page::PageCall;
use woad_http::page::PageErrorKind;
use woad_http::{Services, WithPath};
use woad_identity::access::Permission;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::expiry_date;
use woad_ui::form_errors::FormErrors;
use woad_ui::menu::MenuSection;

use super::export;
use crate::panel::{self, Panel, PanelForm, PanelPart, TableCell, build_table, optional_input};
use crate::path::ReportPath;

/// The fields of a report's form, each with the message keys for its label and hint.
type ReportFormFields = &'static [(&'static str, [&'static str; 2])];

const DAYS: ReportFormFields = &[("days", ["report-days", ""])];
const ACCESS: ReportFormFields = &[
    ("user", ["panel-user", "report-one-hint"]),
    ("group", ["panel-group", ""]),
    ("application", ["panel-application", ""]),
    ("role", ["column-role", ""]),
    ("scope", ["word-scope", ""]),
    ("on", ["report-on", "panel-day-hint"]),
];
/// Each report's name, title, explanation and form fields. The last one is linked only from a subscription's page.
const REPORTS: [(&str, &str, &str, ReportFormFields); 7] = [
    ("access", "report-access", "report-access-intro", ACCESS),
    ("weak", "report-weak", "report-weak-intro", &[]),
    ("usage", "report-usage", "report-usage-intro", DAYS),
    ("tokens", "report-tokens", "report-tokens-intro", DAYS),
    ("unused-accounts", "report-unused-accounts", "report-unused-intro", DAYS),
    ("unused-clients", "report-unused-clients", "report-unused-intro", DAYS),
    ("refused-people", "report-rejected-users", "report-rejected-users-intro", &[("receiver", ["column-name", ""])]),
];

pub(super) async fn index(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    request.read(|view| request.authorize_read(view, Permission::ReadRealm).map(drop)).await?;
    let lang = request.lang();
    let report_row = |href: String, title_key, intro_key| {
        vec![TableCell::link(lang.text(title_key), href), lang.text(intro_key).into()]
    };
    let mut rows: Vec<_> = REPORTS
        .iter()
        .take(REPORTS.len() - 1)
        .map(|(name, title_key, intro_key, _)| report_row(format!("/reports/{name}"), title_key, intro_key))
        .collect();
    rows.insert(1, report_row("/reviews".to_owned(), "reviews-title", "reviews-intro"));
    let parts = build_table(lang, &["column-name", "app-roles-description"], rows.into_iter());
    Panel { title: lang.text("report-title"), parts, ..Panel::default() }.render(&request, MenuSection::Reports).await
}

pub(super) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, ReportPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    request.read(|view| request.authorize_read(view, Permission::ReadRealm).map(drop)).await?;
    let (name, title_key, intro_key, fields) = REPORTS
        .into_iter()
        .find(|(name, ..)| *name == path.name)
        .ok_or_else(|| request.page.fail(PageErrorKind::NotFound))?;
    let lang = request.lang();
    let path = format!("/reports/{name}");
    let query: Vec<(&str, &str)> = fields
        .iter()
        .map(|(field, _)| (*field, request.query_param(field)))
        .filter(|(_, value)| !value.is_empty())
        .collect();
    let parse_parameter = |(field, value): &(&str, &str)| match *field {
        "on" => expiry_date::parse_end_of_day(value).map(|end| ("at_ms".to_owned(), end.saturating_sub(1).to_string())),
        _ => Some(((*field).to_owned(), (*value).to_owned())),
    };
    let mut parts = Vec::new();
    let mut errors = FormErrors::empty();
    match query.iter().map(parse_parameter).collect() {
        None => errors.push("on", lang.text("panel-day-hint")),
        // These reports need at least one parameter.
        Some(_) if query.is_empty() && matches!(name, "access" | "refused-people") => {}
        Some(parameters) => match (panel::run_report(&request, name, &parameters).await?, query.first()) {
            (Ok(data), _) => {
                if let Some(download) = export::download(request.query_param("as"), name, &data) {
                    return Ok(download);
                }
                let hidden_columns: &[&str] =
                    if request.query_param("user").is_empty() { &["kind"] } else { &["user_name", "active"] };
                parts.extend(
                    panel::render_table(lang, &data, hidden_columns, None)
                        .into_iter()
                        .chain([export::download_links(lang, &path, &query)]),
                );
            }
            (Err(error), Some((field, _))) => errors.push((*field).to_owned(), panel::error_message(lang, &error)),
            (Err(error), None) => parts.push(PanelPart::Warning(panel::error_message(lang, &error))),
        },
    }
    let inputs: Vec<_> =
        fields.iter().map(|(field, keys)| optional_input(lang, field, *keys, request.query_param(field))).collect();
    parts.extend((!inputs.is_empty()).then(|| PanelPart::Form(PanelForm::get(lang, inputs, "panel-show"))));
    let back_link = Some(("/reports", lang.text("report-title")));
    let notes = vec![lang.text(intro_key)];
    Panel { title: lang.text(title_key), back_link, notes, action: path, parts, errors, ..Panel::default() }
        .render(&request, MenuSection::Reports)
        .await
}
