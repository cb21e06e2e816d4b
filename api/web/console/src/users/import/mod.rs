//! `/people/import`: imports a list of users in CSV, after a preview. Importing the same list again changes nothing.

mod apply;
mod form;
mod parse;
mod preview;

#[cfg(test)]
mod tests;

use std::time::{Duration, Instant};

use axum::response::Response;
use woad_http::Services;
use woad_http::page::{PageCall, UploadCall};
use woad_identity::access::{self, Permission};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::form_fields::ACTION_FIELD;
use woad_user_list::{encoding, sheet};
use zeroize::Zeroizing;

use apply::{ImportMode, RowOutcome, apply_row};
use form::{FILE_FIELD, MAX_BYTES, MAX_USERS, TEXT_FIELD};
use parse::UserList;

/// The time after which an import pauses, because browsers and proxies wait for only a minute.
const TIME_LIMIT: Duration = Duration::from_secs(20);

async fn authorize(request: &AuthenticatedRequest) -> Result<(), PageError> {
    request
        .read(|view| access::authorize(view, request.realm(), &request.caller, Permission::Provision).map(drop))
        .await
}

/// Renders the empty form.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    authorize(&request).await?;
    form::render(&request, "", FormErrors::empty()).await
}

/// Previews or imports a list, or returns to the form.
pub(super) async fn submit(services: Services, call: UploadCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call.page).await?;
    authorize(&request).await?;
    let upload = call.files.into_iter().find(|(name, content)| name == FILE_FIELD && !content.is_empty());
    let field = if upload.is_some() { FILE_FIELD } else { TEXT_FIELD };
    let file = upload.map(|(_, content)| content.to_vec()).or_else(|| preview::submitted_list(request.form()));
    // Browsers submit each line break as two bytes, of which only one counts towards the limit.
    let pasted = &Zeroizing::new(request.form().get(TEXT_FIELD).unwrap_or_default().replace("\r\n", "\n"));
    let (list, users) = match read_list(&request, file.as_deref(), pasted) {
        Ok(parsed) => parsed,
        Err(message) => return form::render(&request, pasted, FormErrors::single(field, message)).await,
    };
    match request.form().get(ACTION_FIELD) {
        Some("edit") => form::render(&request, &list, FormErrors::empty()).await,
        // A form that is only displayed again has no valid CSRF token.
        Some("import") if !request.is_redisplay() => import(&request, &list, &users).await,
        _ => preview::render(&request, &list, &users, Vec::new()).await,
    }
}

/// Decodes and parses the list. The error is a message for the form.
fn read_list(
    request: &AuthenticatedRequest,
    file: Option<&[u8]>,
    pasted: &str,
) -> Result<(Zeroizing<String>, UserList), String> {
    let lang = request.lang();
    let bytes = match (file, pasted.trim()) {
        (None, "") => return Err(lang.text("import-empty")),
        (None, _) => pasted.as_bytes(),
        (Some(bytes), "") => bytes,
        (Some(_), _) => return Err(lang.text("import-both")),
    };
    if sheet::is_workbook(bytes) {
        return Err(lang.text("import-workbook"));
    }
    let (list, _) = encoding::decode(bytes, None).map_err(|_| lang.text("import-encoding"))?;
    let too_large = || form::format_limit(lang, "import-too-large");
    if list.len() > MAX_BYTES {
        return Err(too_large());
    }
    let mut users = parse::parse_list(lang, &list, form::date_order(request.form()))?;
    parse::reject_duplicates(lang, &mut users.rows, request.page.call.realm.row.email_unique);
    match users.rows.len() {
        0 => Err(lang.text("import-empty")),
        1..=MAX_USERS => Ok((list, users)),
        _ => Err(too_large()),
    }
}

/// Imports the rows in order. If some are skipped or the time runs out, the preview shows what remains.
async fn import(request: &AuthenticatedRequest, list: &str, users: &UserList) -> Result<Response, PageError> {
    let rows = &users.rows;
    let lang = request.lang();
    let mode = if request.form().has(preview::EMAIL_FIELD) { ImportMode::ImportAndEmail } else { ImportMode::Import };
    let started = Instant::now();
    let mut outcomes = Vec::with_capacity(rows.len());
    for row in rows {
        outcomes.push(apply_row(request, row, mode).await?);
        if started.elapsed() > TIME_LIMIT {
            break;
        }
    }
    let [emailed, not_emailed, unchanged] =
        [RowOutcome::Created { is_emailed: true }, RowOutcome::Created { is_emailed: false }, RowOutcome::Unchanged]
            .map(|kind| outcomes.iter().filter(|outcome| **outcome == kind).count());
    let joined = outcomes.iter().filter(|outcome| outcome.is_joined()).count();
    let imported = emailed + not_emailed + joined;
    let mut report = vec![lang.format_count("import-done", imported)];
    if mode == ImportMode::ImportAndEmail {
        report.push(lang.with("import-emailed", "count", emailed));
        report.extend((not_emailed > 0).then(|| lang.with("import-not-emailed", "count", not_emailed)));
    }
    if imported + unchanged == rows.len() {
        return request.redirect_with_outcome("/people?sort=newest", FlashMessage::success(report.join(" "))).await;
    }
    report.push(lang.text(if outcomes.len() < rows.len() { "import-paused" } else { "import-incomplete" }));
    preview::render(request, list, users, report).await
}
