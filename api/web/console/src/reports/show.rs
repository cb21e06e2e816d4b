//! `GET /reports/{name}`: shows one page of a report, or returns all of it as a file.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, Read as _, View};
use woad_authorization::report::ReportTable;
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Services, WithPath};
use woad_identity::access::Permission;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::pagination::{self, PageSelector, Pagination};
use woad_ui::{page, urls};

use super::catalogue::{self, ReportEntry};
use super::export;
use super::form::{DAY, ReportForm};
use super::rows::{self, UsageChart};
use super::weaknesses::Weakness;
use crate::panel::{self, TableCell};
use crate::path::ReportPath;
use crate::picker;

#[derive(Template)]
#[template(path = "report.html")]
struct ReportPage {
    layout: PageLayout,
    report: &'static ReportEntry,
    form: ReportForm,
    errors: FormErrors,
    /// An error that belongs to no field.
    failure: Option<String>,
    result: Option<ReportResult>,
}

/// One page of a report's rows.
struct ReportResult {
    /// The warning that rows may be missing.
    warning: Option<String>,
    /// The message key that explains an empty result.
    empty_hint: &'static str,
    charts: Vec<UsageChart>,
    weaknesses: Vec<Weakness>,
    headers: Vec<String>,
    /// The cells of each row, and its number of tokens.
    rows: Vec<(Vec<TableCell>, u64)>,
    /// The number of tokens that fills a row's bar; `None` if the rows have no bars.
    bar_maximum: Option<u64>,
    downloads: Vec<(String, String)>,
    paging: Pagination,
}

/// Builds the links to other pages. `after` selects a batch of rows, which may exceed a page, and `from` a page in it.
fn build_paging(lang: Lang, call: &PageCall, table: &ReportTable) -> Pagination {
    let after = call.query.get("after").unwrap_or_default();
    let selector = PageSelector::from_request(call);
    if after.is_empty() && table.next.is_none() {
        return Pagination::new(lang, call, selector, table.rows.len());
    }
    let range = selector.range(call, table.rows.len());
    let url_at = |from: usize| urls::with_parameters(call, &[("after", after), ("from", &from.to_string())]);
    let mut paging = Pagination::from_cursor(call, table.next.as_deref());
    if range.start > 0 {
        paging.before = Some(url_at(range.start.saturating_sub(range.len())));
    }
    if range.end < table.rows.len() {
        paging.next = Some(url_at(range.end));
    }
    paging
}

fn build_result(
    view: &View<'_>,
    request: &AuthenticatedRequest,
    name: &str,
    table: &ReportTable,
) -> Result<ReportResult, AbortError> {
    let lang = request.lang();
    let call = &request.page.call;
    let hidden_columns: &[&str] =
        if request.query_param("user").is_empty() { &["kind", "name"] } else { &["user_name", "active"] };
    let columns = panel::visible_columns(table, hidden_columns);
    let mut result = ReportResult {
        warning: table.missing.map(|_| lang.with("report-partial", "total", lang.format_number(table.rows.len()))),
        empty_hint: match name {
            "tokens" => "report-empty-tokens",
            "unused-accounts" | "unused-clients" => "report-empty-unused",
            _ => "report-empty-other",
        },
        charts: Vec::new(),
        weaknesses: Vec::new(),
        headers: columns.iter().map(|(_, key)| lang.text(key)).collect(),
        rows: Vec::new(),
        bar_maximum: table.rows.first().filter(|_| name == "tokens").map(|row| rows::cell_number(table, row, "tokens")),
        downloads: export::download_links(lang, |format| urls::with_parameters(call, &[("as", format)])),
        paging: build_paging(lang, call, table),
    };
    let mut ordered: Vec<_> = table.rows.iter().collect();
    if name == "usage" {
        result.charts = rows::build_charts(lang, view.now().0, table);
        ordered.reverse();
    }
    let can_fix = request.has_permission(view, Permission::Administer)?;
    let range = PageSelector::from_request(call).range(call, ordered.len());
    for row in ordered.into_iter().take(range.end).skip(range.start) {
        if name == "weak" {
            result.weaknesses.push(Weakness::from_row(lang, table, row, can_fix));
        } else {
            let cells = columns.iter().map(|(column, _)| rows::build_cell(view, request, table, row, column));
            result.rows.push((cells.collect::<Result<_, _>>()?, rows::cell_number(table, row, "tokens")));
        }
    }
    Ok(result)
}

pub(super) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, ReportPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let (layout, can_read_past) = request
        .read(|view| {
            request.authorize_read(view, Permission::ReadRealm)?;
            Ok((request.layout(view, MenuSection::Reports)?, request.has_permission(view, Permission::ReadAudit)?))
        })
        .await?;
    let name = path.name.as_str();
    let report = catalogue::find(name).ok_or_else(|| request.page.fail(PageErrorKind::NotFound))?;
    let form = ReportForm::new(&request, name, can_read_past);
    let mut template = ReportPage { layout, report, form, errors: FormErrors::empty(), failure: None, result: None };
    let format = request.query_param("as");
    // Past access is replayed from the whole audit log, however few rows are needed.
    let page_size =
        (format.is_empty() && request.query_param(DAY).is_empty()).then(|| pagination::page_size(&request.page.call));
    match template.form.to_parameters(&request) {
        Err(errors) => template.errors = errors,
        Ok(None) => {}
        Ok(Some(parameters)) => match panel::run_report_page(&request, name, &parameters, page_size).await? {
            Ok(table) => {
                if let Some(download) = export::download(format, name, &table) {
                    return Ok(download);
                }
                template.result = Some(request.read(|view| build_result(view, &request, name, &table)).await?);
            }
            Err(error) => {
                let message = panel::error_message(request.lang(), &error);
                if let Some(input) = template.form.inputs.first() {
                    template.errors.push(input.id.clone(), message);
                } else {
                    // The rejected period is not offered as a tab.
                    template.form.tabs.retain(|(.., is_selected)| !is_selected);
                    template.failure = Some(message);
                }
            }
        },
    }
    picker::populate(&request, &mut template.form.inputs).await?;
    template.layout.failed = !template.errors.is_empty() || template.failure.is_some();
    Ok(page::render_console(if template.layout.failed { StatusCode::BAD_REQUEST } else { StatusCode::OK }, &template))
}
