//! A report as a file.

use axum::Json;
use axum::response::{IntoResponse as _, Response};
use http::header::{CACHE_CONTROL, CONTENT_DISPOSITION};
use woad_admin_api::csv::text;
use woad_authorization::report::Table;
use woad_ui::text::Lang;
use woad_ui::{address, csv};

use crate::panel::Part;

/// The file that an address asks for with `as`. A part of a report says so in its name and, as CSV, in its last row.
pub(super) fn download(format: &str, name: &str, table: &Table) -> Option<Response> {
    let name = if table.complete { name.to_owned() } else { format!("{name}-partial") };
    match format {
        "csv" => {
            let rows = table.rows.iter().map(|row| csv::row(row.iter().map(text)));
            let partial = (!table.complete)
                .then(|| csv::row([format!("PARTIAL: {}", table.missing.unwrap_or("more rows follow"))]));
            Some(csv::download(
                &name,
                std::iter::once(csv::heads(table.columns)).chain(rows).chain(partial).collect::<String>().into(),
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

/// The links to both files of the page at this path and query.
pub(super) fn links(lang: Lang, path: &str, query: &[(&str, &str)]) -> Part {
    let link = |(format, key)| (address::of(path, &[query, &[("as", format)]].concat()), lang.text(key));
    Part::Links([("csv", "paging-csv"), ("json", "report-json")].map(link).into())
}
