//! `/groups/{id}/labels`: edits a group's machine-readable labels. One label makes tokens include the group only on
//! request.

use axum::response::Response;
use raft_store_core::TxDecision;
use woad_http::page::PageCall;
use woad_http::{Services, WithPath};
use woad_identity::access::Permission;
use woad_identity::text::trim;
use woad_identity::users::group::{GroupPatch, update};
use woad_identity::users::user::Label;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::error::PageError;
use woad_ui::field_change::FieldChange;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::html::plain;
use woad_ui::input::{FormInput, InputKind};

use super::{GroupContext, with_undo_fields};
use crate::path::IdPath;

const LABELS: &str = "lines-labels";
const PREVIOUS_LABELS: &str = "was-lines-labels";

/// Formats a label as `[PREFIX/]NAME[=VALUE]`.
pub(super) fn format_label(label: &Label) -> String {
    let prefix = if label.prefix.is_empty() { String::new() } else { format!("{}/", label.prefix) };
    let value = if label.value.is_empty() { String::new() } else { format!("={}", label.value) };
    format!("{prefix}{}{value}", label.name)
}

fn parse_labels(text: &str) -> Vec<Label> {
    let parse_label = |line: &str| {
        let (key, value) = line.split_once('=').unwrap_or((line, ""));
        let (prefix, name) = key.rsplit_once('/').unwrap_or(("", key));
        Label { prefix: trim(prefix).to_owned(), name: trim(name).to_owned(), value: trim(value).to_owned() }
    };
    text.lines().map(trim).filter(|line| !line.is_empty()).map(parse_label).collect()
}

fn format_labels(labels: &[Label]) -> String {
    labels.iter().map(format_label).collect::<Vec<_>>().join("\n")
}

/// The reason the labels were not updated.
enum EditLabelsError {
    /// Another user has saved these labels in the meantime.
    Conflict(String),
    /// A label is invalid or appears twice.
    Invalid,
}

async fn render(
    request: &AuthenticatedRequest,
    context: &GroupContext,
    failure: Option<EditLabelsError>,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let mut labels = FormInput {
        kind: InputKind::TextArea,
        hint: lang.text("group-page-labels-hint"),
        max_length: 10_000,
        ..FormInput::from_stored(LABELS, lang.text("group-page-labels"), &format_labels(&context.row.labels))
    }
    .with_submitted(request.form());
    let errors = match failure {
        None => FormErrors::empty(),
        Some(EditLabelsError::Conflict(concurrent_value)) => {
            labels.original_value = Some(concurrent_value.clone());
            FormErrors::single(LABELS, lang.with("field-clash", "theirs", concurrent_value.replace('\n', ", ")))
        }
        Some(EditLabelsError::Invalid) => FormErrors::single(LABELS, lang.text("group-page-invalid-label")),
    };
    let prompt = ConfirmationPrompt {
        title: lang.with("group-page-labels-title", "group", context.row.name.as_str()),
        text: vec![plain(&lang.text("group-page-labels-text"))],
        inputs: vec![labels],
        errors,
        submit: lang.text("group-page-save"),
        action: format!("{}/labels", context.href()),
        back_url: context.href(),
        ..ConfirmationPrompt::default()
    };
    request.render_confirmation(context.menu_section, prompt).await
}

/// `GET /groups/{id}/labels`.
pub(super) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let context = GroupContext::load(&request, &path, |_| Permission::Administer).await?;
    render(&request, &context, None).await
}

/// `POST /groups/{id}/labels`.
pub(super) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let context = GroupContext::load(&request, &path, |_| Permission::Administer).await?;
    if request.is_redisplay() {
        return render(&request, &context, None).await;
    }
    let result = request.transact(|tx| {
        let reject = |reason| Ok(TxDecision::NoWrite(Err(reason)));
        let Some(group) = request.authorize_read(tx, Permission::Administer)?.group(context.id)? else {
            return reject(EditLabelsError::Invalid);
        };
        let old = format_labels(&group.row.labels);
        let new = match FieldChange::from_form(request.form(), LABELS, &old) {
            FieldChange::Unchanged => return Ok(TxDecision::NoWrite(Ok(None))),
            FieldChange::Conflict(concurrent_value) => return reject(EditLabelsError::Conflict(concurrent_value)),
            FieldChange::Updated(new) => new,
        };
        let patch = GroupPatch { labels: Some(parse_labels(&new)), ..GroupPatch::default() };
        let result = update(tx, request.realm(), context.id, &patch, None, &request.caller)?;
        Ok(result.map(|result| match result {
            Ok(group) => Ok(Some((old, format_labels(&group.row.labels)))),
            Err(_) => Err(EditLabelsError::Invalid),
        }))
    });
    let outcome = FlashMessage::success(request.lang().text("group-page-saved"));
    match result.await? {
        Ok(None) => request.redirect_with_outcome(&context.href(), outcome).await,
        Ok(Some((old, new))) => {
            let action = format!("{}/labels", context.href());
            request
                .redirect_with_outcome(
                    &context.href(),
                    with_undo_fields(outcome, &action, &[(LABELS, &old), (PREVIOUS_LABELS, &new)]),
                )
                .await
        }
        Err(failure) => render(&request, &context, Some(failure)).await,
    }
}
