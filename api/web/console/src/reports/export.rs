//! Exports a report as CSV or JSON.

use axum::Json;
use axum::response::{IntoResponse as _, Response};
use http::header::{CACHE_CONTROL, CONTENT_DISPOSITION};
use woad_admin_api::csv::value_to_text;
use woad_authorization::report::ReportTable;
use woad_ui::csv;
use woad_ui::i18n::Lang;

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

/// Builds the URL and label of the CSV and JSON downloads. `to_url` receives the value of the `as` parameter.
pub(super) fn download_links(lang: Lang, to_url: impl Fn(&str) -> String) -> Vec<(String, String)> {
    [("csv", "paging-csv"), ("json", "report-json")].map(|(format, key)| (to_url(format), lang.text(key))).into()
}
