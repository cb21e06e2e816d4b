//! `/access/scopes/new` and `/access/scopes/{scope}`: creates, updates and deletes a scope.

use askama::filters::Safe;
use axum::response::Response;
use raft_store_core::{TxDecision, View};
use woad_http::page::PageCall;
use woad_http::{Form, Services, WithPath};
use woad_identity::RecordKey as _;
use woad_identity::access::Permission;
use woad_identity::text::trim;
use woad_identity::tokens::realm_scope::{self, InvalidRealmScopeError, NewRealmScope, RealmScopeError};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::error::PageError;
use woad_ui::field_change::FieldChange;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::form_fields::{ACTION_FIELD, CONFIRMATION_FIELD};
use woad_ui::html::escape_text;
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputKind};
use woad_ui::menu::MenuSection;
use woad_ui::scopes::CustomScopeDescriptions;

use super::detail::{self, DetailView, submitted_form, with_undo_fields};
use super::scope_usage::describe_usage;
use super::scopes::{ScopeEntry, describe_access, describe_flags, list_scopes};
use crate::path::ScopePath;

const NEW_PATH: &str = "/access/scopes/new";
const LIST_LINK: (&str, &str) = ("/access/scopes", "policy-tab-scopes");
const SCOPE: &str = "scope";
const DESCRIPTION: &str = "words";
const RESTRICTED: &str = "restricted";
const DEFAULT: &str = "default";
const PATH: &str = "path";

/// The reason a scope was not saved.
enum SaveScopeError {
    NotFound,
    /// Another user has changed the description in the meantime.
    Conflict(String),
    Rejected(RealmScopeError),
}

const fn checkbox_value(enabled: bool) -> &'static str {
    if enabled { "true" } else { "" }
}

/// Returns the form fields that would create this scope.
fn to_form_fields(scope: &NewRealmScope) -> Vec<(&'static str, String)> {
    let checkboxes = [(RESTRICTED, scope.restricted), (DEFAULT, scope.default), (PATH, scope.path)];
    let texts = [(SCOPE, scope.value.clone()), (DESCRIPTION, scope.description.clone())];
    texts.into_iter().chain(checkboxes.map(|(name, enabled)| (name, checkbox_value(enabled).to_owned()))).collect()
}

/// Returns the form fields that would change a scope from `current` to `scope`.
fn to_update_fields(scope: &NewRealmScope, current: &NewRealmScope) -> Vec<(&'static str, String)> {
    let was = [
        ("was-words", current.description.clone()),
        ("was-restricted", checkbox_value(current.restricted).to_owned()),
        ("was-default", checkbox_value(current.default).to_owned()),
        ("was-path", checkbox_value(current.path).to_owned()),
    ];
    to_form_fields(scope).into_iter().chain(was).collect()
}

/// Builds the form's main and collapsed inputs. `entry` is the existing scope, if any.
fn build_inputs(lang: Lang, form: &Form, entry: Option<&ScopeEntry>) -> (Vec<FormInput>, Vec<FormInput>) {
    let current = entry.map_or_default(ScopeEntry::fields);
    let value = FormInput {
        hint: lang.text("policy-scope-value-hint"),
        max_length: 128,
        ..FormInput::single_line(SCOPE, lang.text("policy-scope-value"), "off")
    };
    let description = FormInput {
        hint: lang.text("policy-scope-text-hint"),
        ..FormInput::from_stored(DESCRIPTION, lang.text("policy-scope-text"), &current.description)
    };
    let checkbox = |id: &str, key: &str, enabled: bool| FormInput {
        kind: InputKind::Checkbox,
        ..FormInput::from_stored(id, lang.text(key), checkbox_value(enabled))
    };
    let system = entry.and_then(|entry| entry.system);
    let checkboxes = [
        system
            .is_none_or(|system| !system.restricted)
            .then(|| checkbox(RESTRICTED, "policy-scope-restricted", current.restricted)),
        Some(checkbox(DEFAULT, "policy-scope-default", current.default)),
        system.is_none().then(|| checkbox(PATH, "policy-scope-path", current.path)),
    ];
    let text_inputs = entry.is_none().then_some(value).into_iter().chain([description]);
    let refill = |input: FormInput| input.with_submitted(form);
    (text_inputs.map(refill).collect(), checkboxes.into_iter().flatten().map(refill).collect())
}

/// Converts a domain error to form errors.
fn to_form_errors(lang: Lang, error: RealmScopeError) -> FormErrors {
    let (field, key) = match error {
        RealmScopeError::Invalid(InvalidRealmScopeError::Value) => (SCOPE, "policy-scope-bad-value"),
        RealmScopeError::Invalid(InvalidRealmScopeError::Privileged) => (SCOPE, "policy-scope-power"),
        RealmScopeError::Invalid(InvalidRealmScopeError::Reserved) | RealmScopeError::AlreadyExists(_) => {
            (SCOPE, "policy-scope-taken")
        }
        RealmScopeError::Invalid(InvalidRealmScopeError::PathNotAllowed) => (SCOPE, "policy-scope-bad-path"),
        RealmScopeError::Invalid(InvalidRealmScopeError::OpenIdRestricted) => (RESTRICTED, "policy-scope-openid"),
        RealmScopeError::Invalid(InvalidRealmScopeError::Description) => (DESCRIPTION, "policy-scope-bad-text"),
        RealmScopeError::Invalid(InvalidRealmScopeError::RestrictedDefault) => (DEFAULT, "policy-scope-either"),
        RealmScopeError::TooMany => (SCOPE, "policy-scope-too-many"),
        RealmScopeError::NotFound(_) => (SCOPE, "policy-gone"),
    };
    FormErrors::single(field, lang.text(key))
}

fn summarise_flags(lang: Lang, current: &NewRealmScope) -> String {
    let flags = describe_flags(lang, current);
    if flags.is_empty() { lang.text("policy-scope-plain") } else { flags.join(" ") }
}

async fn render_new(request: &AuthenticatedRequest, errors: FormErrors) -> Result<Response, PageError> {
    let lang = request.lang();
    let form = submitted_form(request);
    let build_detail = |view: &View<'_>, _| {
        request.authorize_read(view, Permission::Administer)?;
        let (inputs, advanced_inputs) = build_inputs(lang, &form, None);
        Ok(Some(DetailView {
            title: lang.text("policy-scope-new-title"),
            heading: escape_text(&lang.text("policy-scope-new-title")),
            back_link: LIST_LINK,
            action: NEW_PATH.to_owned(),
            inputs,
            collapsed_inputs: advanced_inputs,
            collapsed_summary: summarise_flags(lang, &NewRealmScope::default()),
            submit: "policy-scope-save",
            ..DetailView::default()
        }))
    };
    detail::render(request, errors, build_detail).await
}

/// Returns the URL of a scope's page.
fn href(entry: &ScopeEntry) -> String {
    format!("{}/{}", LIST_LINK.0, entry.key())
}

/// Renders the page of an existing scope. `concurrent_value` is the description that another user saved meanwhile.
async fn render_existing(
    request: &AuthenticatedRequest,
    path: &ScopePath,
    errors: FormErrors,
    concurrent_value: Option<String>,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let form = submitted_form(request);
    let build_detail = |view: &View<'_>, _| {
        request.authorize_read(view, Permission::Administer)?;
        let is_requested = |entry: &ScopeEntry| entry.key() == path.scope && entry.can_change();
        let Some(entry) = list_scopes(view, request.realm())?.into_iter().find(is_requested) else { return Ok(None) };
        let (mut inputs, advanced_inputs) = build_inputs(lang, &form, Some(&entry));
        if let Some(description) = inputs.iter_mut().find(|input| input.id == DESCRIPTION && concurrent_value.is_some())
        {
            description.original_value.clone_from(&concurrent_value);
        }
        let delete = if entry.system.is_some() {
            lang.text("policy-scope-usual")
        } else {
            lang.text("policy-scope-delete") + "…"
        };
        Ok(Some(DetailView {
            title: entry.scope.value.clone(),
            heading: escape_text(&entry.scope.value),
            notes: vec![describe_access(lang, &CustomScopeDescriptions::load(view, request.realm())?, &entry)],
            back_link: LIST_LINK,
            action: href(&entry),
            inputs,
            collapsed_inputs: advanced_inputs,
            collapsed_summary: summarise_flags(lang, &entry.fields()),
            submit: "policy-scope-save",
            delete_label: entry.custom.is_some().then_some(delete),
            ..DetailView::default()
        }))
    };
    detail::render(request, errors, build_detail).await
}

async fn redirect_not_found(request: &AuthenticatedRequest) -> Result<Response, PageError> {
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
    let form = request.form();
    let realm = request.realm();
    let field_value = |name: &str| trim(form.get(name).unwrap_or_default()).to_owned();
    let value = field_value(SCOPE);
    let before_path = value.strip_suffix(":/");
    let new = NewRealmScope {
        value: before_path.unwrap_or(&value).to_owned(),
        description: field_value(DESCRIPTION),
        restricted: form.has(RESTRICTED),
        default: form.has(DEFAULT),
        path: form.has(PATH) || before_path.is_some(),
    };
    let created = request.transact(|tx| {
        request.authorize_read(tx, Permission::Administer)?;
        // An existing scope is edited on its own page.
        if list_scopes(tx, realm)?.iter().any(|entry| entry.fields().value == new.value) {
            return Ok(TxDecision::NoWrite(Err(InvalidRealmScopeError::Reserved.into())));
        }
        realm_scope::create(tx, realm, &new, &request.caller)
    });
    match created.await? {
        Ok(id) => {
            let outcome = FlashMessage::success(lang.with("policy-scope-done", "scope", new.value.as_str()));
            let undo = [(ACTION_FIELD, "delete".to_owned()), (CONFIRMATION_FIELD, new.value)];
            request
                .redirect_with_outcome(LIST_LINK.0, with_undo_fields(outcome, &format!("{}/{id}", LIST_LINK.0), &undo))
                .await
        }
        Err(error) => render_new(&request, to_form_errors(lang, error)).await,
    }
}

pub(super) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, ScopePath>,
) -> Result<Response, PageError> {
    render_existing(&AuthenticatedRequest::for_page(services, call).await?, &path, FormErrors::empty(), None).await
}

pub(super) async fn update(
    services: Services,
    WithPath(call, path): WithPath<PageCall, ScopePath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    if request.is_redisplay() {
        return render_existing(&request, &path, FormErrors::empty(), None).await;
    }
    if request.form().get(ACTION_FIELD) == Some("delete") {
        delete(&request, &path).await
    } else {
        save(&request, &path).await
    }
}

async fn save(request: &AuthenticatedRequest, path: &ScopePath) -> Result<Response, PageError> {
    let lang = request.lang();
    let form = request.form();
    let realm = request.realm();
    let saved = request.transact(|tx| {
        request.authorize_read(tx, Permission::Administer)?;
        let Some(entry) = list_scopes(tx, realm)?.into_iter().find(|entry| entry.key() == path.scope) else {
            return Ok(TxDecision::NoWrite(Err(SaveScopeError::NotFound)));
        };
        let old = entry.fields();
        let description = match FieldChange::from_form(form, DESCRIPTION, &old.description) {
            FieldChange::Unchanged => old.description.clone(),
            FieldChange::Updated(text) => text,
            FieldChange::Conflict(concurrent_value) => {
                return Ok(TxDecision::NoWrite(Err(SaveScopeError::Conflict(concurrent_value))));
            }
        };
        let checkbox_state = |name: &str, current: bool| {
            FieldChange::from_form(form, name, checkbox_value(current))
                .new_value()
                .map_or(current, |value| !value.is_empty())
        };
        let new = NewRealmScope {
            value: old.value.clone(),
            description,
            restricted: checkbox_state(RESTRICTED, old.restricted),
            default: checkbox_state(DEFAULT, old.default),
            path: checkbox_state(PATH, old.path),
        };
        let described = realm_scope::upsert(tx, realm, &new, &request.caller)?;
        Ok(described.map(|described| described.map(|()| (href(&entry), old, new)).map_err(SaveScopeError::Rejected)))
    });
    match saved.await? {
        Ok((href, old, new)) => {
            let outcome = FlashMessage::success(lang.with("policy-scope-done", "scope", new.value.as_str()));
            let outcome =
                if old == new { outcome } else { with_undo_fields(outcome, &href, &to_update_fields(&old, &new)) };
            request.redirect_with_outcome(LIST_LINK.0, outcome).await
        }
        Err(SaveScopeError::NotFound) => redirect_not_found(request).await,
        Err(SaveScopeError::Conflict(concurrent_value)) => {
            let errors = FormErrors::single(DESCRIPTION, lang.with("field-clash", "theirs", concurrent_value.as_str()));
            render_existing(request, path, errors, Some(concurrent_value)).await
        }
        Err(SaveScopeError::Rejected(error)) => render_existing(request, path, to_form_errors(lang, error), None).await,
    }
}

/// Deletes the realm's definition of a scope. A built-in scope remains, with its default description.
async fn delete(request: &AuthenticatedRequest, path: &ScopePath) -> Result<Response, PageError> {
    let lang = request.lang();
    let realm = request.realm();
    let scope_entry = request.read(|view| {
        request.authorize_read(view, Permission::Administer)?;
        Ok(list_scopes(view, realm)?.into_iter().find(|entry| entry.key() == path.scope))
    });
    let Some(entry) = scope_entry.await? else { return redirect_not_found(request).await };
    let Some(custom) = &entry.custom else { return redirect_not_found(request).await };
    let old = entry.fields();
    if entry.system.is_none() && !request.has_confirmed(&old.value) {
        let mut text = vec![Safe(escape_text(&lang.text("policy-scope-delete-text")))];
        text.extend(describe_usage(request, &old).await?);
        let prompt = ConfirmationPrompt {
            title: lang.with("policy-scope-delete-title", "scope", old.value.as_str()),
            text,
            submit: lang.text("policy-scope-delete"),
            action: href(&entry),
            fields: vec![(ACTION_FIELD.to_owned(), "delete".to_owned())],
            confirmation_value: old.value,
            back_url: href(&entry),
            is_destructive: true,
            ..ConfirmationPrompt::default()
        };
        return request.render_confirmation(MenuSection::Access, prompt).await;
    }
    let deleted = request.transact(|tx| realm_scope::delete(tx, realm, custom.id(), &request.caller));
    if deleted.await?.is_err() {
        return redirect_not_found(request).await;
    }
    let message = lang.with("policy-scope-done-deleted", "scope", old.value.as_str());
    let (action, fields) = match entry.system {
        None => (NEW_PATH.to_owned(), to_form_fields(&old)),
        Some(defaults) => {
            let defaults = NewRealmScope {
                restricted: defaults.restricted,
                default: defaults.default,
                ..NewRealmScope::default()
            };
            (href(&entry), to_update_fields(&old, &defaults))
        }
    };
    request.redirect_with_outcome(LIST_LINK.0, with_undo_fields(FlashMessage::success(message), &action, &fields)).await
}
