//! `/groups/{id}/change`: edits a group's name and description. Group managers may edit only the description.

use axum::response::Response;
use raft_store_core::TxDecision;
use woad_http::page::PageCall;
use woad_http::{Form, Services, WithPath};
use woad_identity::access::Permission;
use woad_identity::users::group::{Group, GroupPatch, UpdateGroupError, update};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::error::PageError;
use woad_ui::field_change::FieldChange;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputKind};

use super::{GroupContext, with_undo_fields};
use crate::path::IdPath;
use crate::references::name_error_key;

pub(super) const NAME: &str = "name";
/// The form field for the description. It accepts several lines, which are stored as one.
pub(super) const DESCRIPTION: &str = "lines-description";

/// Builds the input for a group's name.
pub(super) fn name_input(lang: Lang, value: &str) -> FormInput {
    FormInput {
        required: true,
        hint: lang.text("group-page-name-hint"),
        ..FormInput::from_stored(NAME, lang.text("group-page-name"), value)
    }
}

/// Builds the input for a group's description.
pub(super) fn description_input(lang: Lang, value: &str) -> FormInput {
    FormInput {
        kind: InputKind::TextArea,
        max_length: 1_024,
        ..FormInput::from_stored(DESCRIPTION, lang.text("group-page-description"), value)
    }
}

/// Joins multi-line input into one line.
pub(super) fn join_lines(text: &str) -> String {
    text.lines().map(str::trim).filter(|line| !line.is_empty()).collect::<Vec<_>>().join(" ")
}

/// A field that another user has changed in the meantime, with the value that they saved.
type FieldConflict = (&'static str, String);

/// The reason a group was not updated.
enum EditGroupError {
    Conflict(Vec<FieldConflict>),
    Domain(UpdateGroupError),
}

/// Builds the patch from the fields that the form changes.
fn build_patch(form: &Form, group: &Group) -> Result<GroupPatch, Vec<FieldConflict>> {
    let mut patch = GroupPatch::default();
    let mut conflicts = Vec::new();
    let fields = [(NAME, &group.name, &mut patch.name), (DESCRIPTION, &group.description, &mut patch.description)];
    for (field, current, new) in fields {
        match FieldChange::from_form(form, field, current) {
            FieldChange::Unchanged => {}
            FieldChange::Updated(text) => *new = Some(join_lines(&text)),
            FieldChange::Conflict(concurrent_value) => conflicts.push((field, concurrent_value)),
        }
    }
    if conflicts.is_empty() { Ok(patch) } else { Err(conflicts) }
}

/// Returns the form field that caused an error, and the message key.
pub(super) fn field_error(error: UpdateGroupError) -> (&'static str, &'static str) {
    match error {
        UpdateGroupError::NameTaken => (NAME, "group-page-name-taken"),
        UpdateGroupError::NameConflict(error) => (NAME, name_error_key(&error)),
        UpdateGroupError::NameTooLong => (NAME, "group-page-name-long"),
        UpdateGroupError::TooManyDescendants => (NAME, "group-page-name-below"),
        UpdateGroupError::Invalid(invalid) if invalid.field == "description" => {
            (DESCRIPTION, "group-page-invalid-description")
        }
        UpdateGroupError::Invalid(_) | UpdateGroupError::NotFound | UpdateGroupError::RevisionMismatch => {
            (NAME, "group-page-invalid-name")
        }
    }
}

async fn render(
    request: &AuthenticatedRequest,
    context: &GroupContext,
    failure: Option<EditGroupError>,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let can_rename = request.read(|view| request.has_permission(view, Permission::Provision)).await?;
    let name = can_rename.then(|| name_input(lang, &context.row.name));
    let description = description_input(lang, &context.row.description);
    let mut inputs: Vec<FormInput> =
        name.into_iter().chain([description]).map(|input| input.with_submitted(request.form())).collect();
    let mut errors = FormErrors::empty();
    match failure {
        None => {}
        Some(EditGroupError::Domain(error)) => {
            let (field, key) = field_error(error);
            errors.push(field, lang.text(key));
        }
        Some(EditGroupError::Conflict(conflicts)) => {
            for (field, concurrent_value) in conflicts {
                errors.push(field, lang.with("field-clash", "theirs", concurrent_value.as_str()));
                if let Some(input) = inputs.iter_mut().find(|input| input.id == field) {
                    input.original_value = Some(concurrent_value);
                }
            }
        }
    }
    let prompt = ConfirmationPrompt {
        title: lang.with("group-page-change-title", "group", context.row.name.as_str()),
        inputs,
        errors,
        submit: lang.text("group-page-save"),
        action: format!("{}/change", context.href()),
        back_url: context.href(),
        ..ConfirmationPrompt::default()
    };
    request.render_confirmation(context.menu_section, prompt).await
}

/// `GET /groups/{id}/change`.
pub(super) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let context = GroupContext::load(&request, &path, Permission::ManageGroup).await?;
    render(&request, &context, None).await
}

/// `POST /groups/{id}/change`.
pub(super) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let context = GroupContext::load(&request, &path, Permission::ManageGroup).await?;
    if request.is_redisplay() {
        return render(&request, &context, None).await;
    }
    let result = request.transact(|tx| {
        let reject = |reason| Ok(TxDecision::NoWrite(Err(reason)));
        let Some(old) = request.authorize_read(tx, Permission::ManageGroup(context.id))?.group(context.id)? else {
            return reject(EditGroupError::Domain(UpdateGroupError::NotFound));
        };
        let patch = match build_patch(request.form(), &old.row) {
            Ok(patch) => patch,
            Err(conflicts) => return reject(EditGroupError::Conflict(conflicts)),
        };
        let result = update(tx, request.realm(), context.id, &patch, None, &request.caller)?;
        Ok(result.map(|result| result.map(|new| (old.row, new.row)).map_err(EditGroupError::Domain)))
    });
    let (old, new) = match result.await? {
        Ok(rows) => rows,
        Err(failure) => return render(&request, &context, Some(failure)).await,
    };
    let mut undo_fields: Vec<(String, &str)> = Vec::new();
    for (field, old, new) in [(NAME, &old.name, &new.name), (DESCRIPTION, &old.description, &new.description)] {
        if old != new {
            undo_fields.extend([(field.to_owned(), old.as_str()), (format!("was-{field}"), new.as_str())]);
        }
    }
    let undo_fields: Vec<(&str, &str)> = undo_fields.iter().map(|(name, value)| (name.as_str(), *value)).collect();
    let outcome = FlashMessage::success(request.lang().text("group-page-saved"));
    let action = format!("{}/change", context.href());
    let outcome = if undo_fields.is_empty() { outcome } else { with_undo_fields(outcome, &action, &undo_fields) };
    request.redirect_with_outcome(&context.href(), outcome).await
}
