//! `/access/rules/new` and `/access/rules/{id}`: creates, shows and updates a scope policy.

use axum::response::Response;
use raft_store_core::{AbortError, Read, Revision, StoredRecord, TxDecision, View};
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Services, WithPath};
use woad_identity::access::{Permission, ReadAccess};
use woad_identity::tokens::scope_policy::{
    self, PolicyFields, PolicyId, ScopePolicies, UpdatePolicyError, UserSelector,
};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::field_change::FieldChange;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::form_fields::ACTION_FIELD;
use woad_ui::html::escape_text;
use woad_ui::time_format;

use super::detail::{self, DetailView, submitted_form, with_undo_fields};
use super::html::{code_html, strip_html, user_text_html};
use super::scope_policies::{href, selector_kind};
use super::scope_policy_form::{self, FOR, GROUP, MATCHING, NOTE, RULE, SCOPES, USER};
use super::{policy_text, scope_policy_delete};
use crate::path::IdPath;

const NEW_PATH: &str = "/access/rules/new";
const LIST_LINK: (&str, &str) = ("/access", "policy-tab-rules");
/// The form field with the revision on which the form is based.
const REVISION: &str = "revision";

/// Parses the policy ID from the path.
fn path_id(request: &AuthenticatedRequest, path: &IdPath) -> Result<PolicyId, PageError> {
    path.id.parse().map(PolicyId).map_err(|_| request.page.fail(PageErrorKind::NotFound))
}

/// Returns the username or group name that the form shows for a policy's selector.
fn selector_input_value(reader: ReadAccess<'_, impl Read>, selector: UserSelector) -> Result<String, AbortError> {
    Ok(match selector {
        UserSelector::AllUsers => String::new(),
        UserSelector::Account(id) => reader.user(id)?.map_or_else(|| id.to_string(), |user| user.row.user_name),
        UserSelector::Group(id) => reader.full_name(id)?.unwrap_or_else(|| id.to_string()),
    })
}

/// Returns the form fields that would create this policy.
pub(super) fn to_form_fields(fields: &PolicyFields) -> Vec<(&'static str, String)> {
    let subject = match fields.selector {
        UserSelector::AllUsers => (GROUP, String::new()),
        UserSelector::Account(id) => (USER, id.to_string()),
        UserSelector::Group(id) => (GROUP, id.to_string()),
    };
    vec![
        (RULE, fields.rule.name().to_owned()),
        (FOR, selector_kind(fields.selector).to_owned()),
        subject,
        (scope_policy_form::ATTRIBUTE, scope_policy_form::format_condition(fields)),
        (SCOPES, fields.scopes.clone().unwrap_or_default().join("\n")),
        (scope_policy_form::VERBATIM, "true".to_owned()),
        (MATCHING, fields.matching.name().to_owned()),
        (scope_policy_form::BLOCK_PARENTS, scope_policy_form::block_parents_value(fields)),
        (NOTE, fields.description.clone()),
    ]
}

async fn render_new(request: &AuthenticatedRequest, errors: FormErrors) -> Result<Response, PageError> {
    let lang = request.lang();
    let form = submitted_form(request);
    let build_detail = |view: &View<'_>, _| {
        request.authorize_read(view, Permission::Administer)?;
        Ok(Some(DetailView {
            title: lang.text("policy-new-title"),
            heading: escape_text(&lang.text("policy-new-title")),
            back_link: LIST_LINK,
            action: NEW_PATH.to_owned(),
            inputs: scope_policy_form::build_inputs(lang, &form, None),
            submit: "policy-save",
            ..DetailView::default()
        }))
    };
    detail::render(request, errors, build_detail).await
}

/// Whether a form keeps the revision on which it is based, or is rebased on the stored one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum FormRevision {
    Keep,
    Rebase,
}

/// Renders a policy's page. After an edit conflict, the form is rebased on the stored revision.
async fn render_existing(
    request: &AuthenticatedRequest,
    id: PolicyId,
    errors: FormErrors,
    form_revision: FormRevision,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let form = submitted_form(request);
    let build_detail = |view: &View<'_>, can_edit: bool| {
        let reader = request.authorize_read(view, Permission::ReadRealm)?;
        let Some(stored) = reader.policy(id)? else { return Ok(None) };
        let fields = stored.row.to_fields()?;
        let sentence = policy_text::describe_policy(lang, reader, &fields)?;
        let description = &fields.description;
        let day = time_format::format_date(lang, stored.row.modified_ms).text;
        let mut detail = DetailView {
            title: strip_html(&sentence),
            heading: escape_text(&lang.with("policy-numbered", "number", id.to_string())),
            notes: vec![sentence, escape_text(&lang.with("policy-changed-on", "day", day))],
            back_link: LIST_LINK,
            action: href(id),
            submit: "policy-save",
            ..DetailView::default()
        };
        if !can_edit {
            let scopes: Vec<String> = fields.scopes.iter().flatten().map(|scope| code_html(scope)).collect();
            detail.notes.extend([user_text_html(description), scopes.join(" ")]);
            return Ok(Some(detail));
        }
        detail.inputs = scope_policy_form::build_inputs(
            lang,
            &form,
            Some((&fields, selector_input_value(reader, fields.selector)?)),
        );
        let is_rebased = form_revision == FormRevision::Rebase;
        if is_rebased && let Some(note) = detail.inputs.iter_mut().find(|input| input.id == NOTE) {
            if FieldChange::from_form(&form, NOTE, description) == FieldChange::Unchanged {
                note.value.clone_from(description);
            }
            note.original_value = Some(description.clone());
        }
        let revision =
            form.get(REVISION).filter(|_| !is_rebased).map_or_else(|| stored.revision.0.to_string(), str::to_owned);
        detail.hidden_fields = vec![(REVISION, revision)];
        detail.delete_label = Some(lang.text("policy-delete") + "…");
        Ok(Some(detail))
    };
    detail::render(request, errors, build_detail).await
}

/// Loads a policy's current description as plain text, and its record.
async fn load_policy(
    request: &AuthenticatedRequest,
    id: PolicyId,
) -> Result<Option<(String, StoredRecord<ScopePolicies>)>, PageError> {
    let read = request.read(|view| {
        let reader = request.authorize_read(view, Permission::ReadRealm)?;
        let Some(stored) = reader.policy(id)? else { return Ok(None) };
        Ok(Some((strip_html(&policy_text::describe_policy(request.lang(), reader, &stored.row.to_fields()?)?), stored)))
    });
    read.await
}

/// Redirects to the list with a message that the policy no longer exists.
pub(super) async fn redirect_not_found(request: &AuthenticatedRequest) -> Result<Response, PageError> {
    request.redirect_with_outcome(LIST_LINK.0, FlashMessage::failure(request.lang().text("policy-gone"))).await
}

pub(super) async fn show_new(services: Services, call: PageCall) -> Result<Response, PageError> {
    render_new(&AuthenticatedRequest::for_page(services, call).await?, FormErrors::empty()).await
}

pub(super) async fn create(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    if request.is_redisplay() {
        return render_new(&request, FormErrors::empty()).await;
    }
    let lang = request.lang();
    let realm = request.realm();
    let fields = match scope_policy_form::parse(&request, &[]).await? {
        Ok(fields) => fields,
        Err(invalid) => return render_new(&request, invalid).await,
    };
    let created = request.transact(|tx| scope_policy::create(tx, realm, &fields, &request.caller)).await?;
    let id = match created {
        Ok((id, _)) => id,
        Err(error) => {
            return render_new(&request, scope_policy_form::to_form_errors(lang, &fields, &error)).await;
        }
    };
    let Some((sentence, stored)) = load_policy(&request, id).await? else { return redirect_not_found(&request).await };
    let outcome = FlashMessage::success(lang.with("policy-done", "rule", sentence));
    request
        .redirect_with_outcome(
            LIST_LINK.0,
            with_undo_fields(outcome, &href(id), &scope_policy_delete::to_form_fields(&stored)),
        )
        .await
}

pub(super) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    render_existing(&request, path_id(&request, &path)?, FormErrors::empty(), FormRevision::Keep).await
}

pub(super) async fn update(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let id = path_id(&request, &path)?;
    if request.is_redisplay() {
        return render_existing(&request, id, FormErrors::empty(), FormRevision::Keep).await;
    }
    if request.form().get(ACTION_FIELD) == Some("delete") {
        return scope_policy_delete::delete(&request, id).await;
    }
    let stored_scopes = load_policy(&request, id).await?.map_or_default(|(_, stored)| stored.row.scopes);
    match scope_policy_form::parse(&request, &stored_scopes).await? {
        Ok(fields) => save(&request, id, fields).await,
        Err(invalid) => render_existing(&request, id, invalid, FormRevision::Keep).await,
    }
}

async fn save(request: &AuthenticatedRequest, id: PolicyId, fields: PolicyFields) -> Result<Response, PageError> {
    let lang = request.lang();
    let form = request.form();
    let revision = Revision(form.get(REVISION).and_then(|revision| revision.parse().ok()).unwrap_or(0));
    let saved = request.transact(|tx| {
        let Some(old) = request.authorize_read(tx, Permission::ReadRealm)?.policy(id)? else {
            return Ok(TxDecision::NoWrite(Err(UpdatePolicyError::NotFound)));
        };
        let old = old.row.to_fields()?;
        let note = FieldChange::from_form(form, NOTE, &old.description).new_value();
        let new = PolicyFields { description: note.unwrap_or_else(|| old.description.clone()), ..fields.clone() };
        let saved = scope_policy::update(tx, request.realm(), id, &new, Some(revision), &request.caller)?;
        Ok(saved.map(|saved| saved.map(|row| (old, row))))
    });
    let saved = saved.await?;
    let Some((sentence, stored)) = load_policy(request, id).await? else { return redirect_not_found(request).await };
    match saved {
        Ok((old, row)) => {
            let outcome = FlashMessage::success(lang.with("policy-done", "rule", sentence));
            // Offer undo only if the policy has not changed since, so that no later change is reverted with it.
            let outcome = if stored.row == row && row.to_fields().is_ok_and(|new| new != old) {
                let mut fields = to_form_fields(&old);
                fields.extend([(REVISION, stored.revision.0.to_string()), ("was-note", row.description)]);
                with_undo_fields(outcome, &href(id), &fields)
            } else {
                outcome
            };
            request.redirect_with_outcome(LIST_LINK.0, outcome).await
        }
        Err(UpdatePolicyError::NotFound) => redirect_not_found(request).await,
        Err(UpdatePolicyError::RevisionMismatch) => {
            let errors = FormErrors::single(RULE, lang.with("policy-clash", "rule", sentence));
            render_existing(request, id, errors, FormRevision::Rebase).await
        }
        Err(UpdatePolicyError::Invalid(error)) => {
            let errors = scope_policy_form::to_form_errors(lang, &fields, &error);
            render_existing(request, id, errors, FormRevision::Keep).await
        }
    }
}
