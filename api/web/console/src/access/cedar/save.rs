//! `POST /access/policies`: saves, previews or restores a client's policies.

use axum::response::Response;
use woad_authorization::policy::{self, PolicyChange, PolicySetFiles};
use woad_authorization::report::{PolicySimulation, ReportTable};
use woad_http::page::UploadCall;
use woad_http::{Services, run_blocking};
use woad_identity::DomainError;
use woad_identity::access::Permission;
use woad_identity::text::to_single_line;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;

use super::editor::render;
use super::{FILES, find_file, fits_editor, href};
use crate::panel::{self, field_value};

/// Places an error at the field of its file, and quotes the line that it mentions.
fn to_form_errors(request: &AuthenticatedRequest, error: &DomainError) -> FormErrors {
    let lang = request.lang();
    // An error message starts with the name of the file that caused it.
    let text = error.to_string();
    let (file, reason) = text.split_once(": ").unwrap_or_default();
    let Some((_, _, field, _)) = FILES.into_iter().find(|(suffix, ..)| file.ends_with(suffix)) else {
        return FormErrors::single("lines-policies", panel::error_message(lang, error));
    };
    let quote_line = || {
        let after = reason.strip_prefix("line ").or_else(|| Some(reason.rsplit_once(" at line ")?.1))?;
        let number: usize = after.split([':', ' ']).next()?.parse().ok()?;
        let line = field_value(request, field).lines().nth(number.checked_sub(1)?)?;
        Some(format!("{reason}. {}", lang.with("app-policies-line", "text", to_single_line(line.trim(), 160))))
    };
    FormErrors::single(field, lang.with("denied-because", "reason", quote_line().unwrap_or_else(|| reason.to_owned())))
}

fn submitted_file(request: &AuthenticatedRequest, field: &str) -> Option<String> {
    panel::optional_value(request, field).map(|text| text.replace("\r\n", "\n") + "\n")
}

/// Saves the submitted policies, or runs them as a dry run.
async fn apply(
    request: &AuthenticatedRequest,
    id: &str,
) -> Result<Result<Option<ReportTable>, DomainError>, PageError> {
    let realm = request.realm();
    let caller = &request.caller;
    let number_field = |name| field_value(request, name).parse().ok();
    let loaded = panel::query(request, |view| {
        request.authorize_read(view, Permission::Administer)?;
        let mut change = PolicyChange {
            if_version: number_field("version").or(Some(0)),
            from_version: number_field("to"),
            ..PolicyChange::default()
        };
        let before = PolicySetFiles::read_for_change(view, realm, id, &change, caller)?;
        for (suffix, default_name, field, _) in FILES.iter().filter(|_| change.from_version.is_none()) {
            let name = find_file(&before[0], suffix).map_or(*default_name, |(name, _)| name);
            change.files.insert(name.to_owned(), submitted_file(request, field));
        }
        Ok((change, before))
    });
    let checked = match loaded.await?.and_then(|(change, before)| Ok(run_blocking(|| change.validate(before))?)) {
        Ok(checked) => checked,
        Err(error) => return Ok(Err(error)),
    };
    if !request.form().has("dry-run") {
        return Ok(panel::transact(request, |tx| policy::save(tx, realm, id, &checked, caller)).await?.map(|_| None));
    }
    if let Err(error) = panel::query(request, |view| checked.validate_entities(view, realm, id)).await? {
        return Ok(Err(error));
    }
    match run_blocking(|| PolicySimulation::new(checked, &[])) {
        Ok(trial) => Ok(panel::complete_report(request, trial.start(realm, id, None, caller)).await?.map(Some)),
        Err(error) => Ok(Err(error.into())),
    }
}

pub(in crate::access) async fn submit(services: Services, call: UploadCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call.page).await?;
    let lang = request.lang();
    let id = field_value(&request, "name");
    let action = panel::submitted_action(&request);
    if !matches!(action, "save" | "rollback") {
        return render(&request, id, None, FormErrors::empty()).await;
    }
    let texts = FILES.map(|(_, _, field, _)| submitted_file(&request, field));
    if !fits_editor(texts.iter().flatten()) {
        let errors = FormErrors::single("lines-policies", lang.text("app-policies-large"));
        return render(&request, id, None, errors).await;
    }
    match apply(&request, id).await? {
        Ok(None) => request.redirect_with_outcome(&href(id), FlashMessage::success(lang.text("panel-saved"))).await,
        Ok(trial_result) => render(&request, id, trial_result, FormErrors::empty()).await,
        Err(error) if action == "rollback" => {
            request.redirect_with_outcome(&href(id), panel::to_outcome(lang, Err(error))).await
        }
        Err(error) => render(&request, id, None, to_form_errors(&request, &error)).await,
    }
}
