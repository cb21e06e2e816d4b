//! Exports a report as CSV or JSON.

use axum::Json;
use axum::response::{IntoResponse as _, Response};
use http::header::{CACHE_CONTROL, CONTENT_DISPOSITION};
use woad_admin_api::csv::value_to_text;
use woad_authorization::report::ReportTable;
use woad_ui::i18n::Lang;
use woad_ui::{csv, urls};

use crate::panel::PanelPart;

/// Returns the report in the format given by the `as` parameter. A partial report is marked in the file name and, for
/// CSV, in the last row.
pub(super) fn download(format: &str, name: &str, table: &ReportTable) -> Option<Response> {
    let name = if table.complete { name.to_owned() } else { format!("{name}-partial") };
    match format {
        "csv" => {
            let rows = table.rows.iter().map(|row| csv::format_row(row.iter().map(value_to_text)));
            let partial = (!table.complete)
                .then(|| csv::format_row([format!("PARTIAL: {}", table.missing.unwrap_or("more rows follow"))]));
            Some(csv::download(
                &name,
                std::iter::once(csv::format_header(table.columns))
                    .chain(rows)
                    .chain(partial)
                    .collect::<String>()
                    .into(),
            ))
        }
        "json" => {
            let headers = [
                (CACHE_CONTROL, "no-store".to_owned()),
                (CONTENT_DISPOSITION, format!("attachment; filename=\"{name}.json\"")),
            ];
            Some((headers, Json(table)).into_response())
        }
        _ => None,
    }
}

/// Builds the CSV and JSON download links for the page at this path and query.
pub(super) fn download_links(lang: Lang, path: &str, query: &[(&str, &str)]) -> PanelPart {
    let export_link = |(format, key)| (urls::build(path, &[query, &[("as", format)]].concat()), lang.text(key));
    PanelPart::Links([("csv", "paging-csv"), ("json", "report-json")].map(export_link).into())
}
