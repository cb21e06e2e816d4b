//! `/access/exchange/new` and `/access/exchange/{id}`: creates, shows and deletes a token exchange policy. Policies
//! cannot be edited.

use askama::filters::Safe;
use axum::response::Response;
use raft_store_core::View;
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Form, Services, WithPath};
use woad_identity::access::Permission;
use woad_identity::protocols::oauth::exchange::policy::{
    self, ClientSelector, CreateExchangePolicyError, ExchangePolicyFields, ExchangePolicyId,
    InvalidExchangePolicyError, ScopeRule,
};
use woad_identity::text::{to_single_line, trim};
use woad_identity::tokens::scope::Scope;
use woad_identity::tokens::scope_policy::{MatchingPolicy, PolicyRule};
use woad_identity::{ClientId, RecordKey as _};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::form_fields::{ACTION_FIELD, CONFIRMATION_FIELD};
use woad_ui::html::escape_text;
use woad_ui::i18n::Lang;
use woad_ui::input::FormInput;
use woad_ui::menu::MenuSection;
use woad_ui::picker::PickerKind;

use super::detail::{self, DetailView, submitted_form, with_undo_fields};
use super::exchange_policies::{describe, describe_scopes, href};
use super::html::{ListedScopes, strip_html, user_text_html};
use super::list::rule_badge;
use super::scope_policy_form::{
    MATCHING, NOTE, RULE, SCOPES, note_input, parse_scopes, rule_input, scope_error_message, scope_inputs,
};
use crate::panel::optional_input;
use crate::path::IdPath;

const NEW_PATH: &str = "/access/exchange/new";
const LIST_LINK: (&str, &str) = ("/access/exchange", "policy-tab-exchange");
const TO: &str = "to";
const FROM: &str = "from";
/// The fields that select clients by an allowed scope. Only policies created outside the console use them, and the undo
/// forms that restore such a policy.
const TO_SCOPE: &str = "to-scope";
const FROM_SCOPE: &str = "from-scope";
/// The same kind of field for scopes that differ in rule or matching: each line holds a rule, a matching mode and a
/// scope.
const RULES: &str = "lines-rules";

/// Returns the form fields that would create this policy.
fn to_form_fields(fields: &ExchangePolicyFields) -> Vec<(&'static str, String)> {
    let selector_field = |selector: &ClientSelector, by_id: &'static str, by_scope: &'static str| match selector {
        ClientSelector::Any => (by_id, String::new()),
        ClientSelector::ById(id) => (by_id, id.to_string()),
        ClientSelector::ByScope(scope) => (by_scope, scope.as_str().to_owned()),
    };
    let rules = fields
        .scopes
        .iter()
        .map(|scope_rule| format!("{} {} {}", scope_rule.rule.name(), scope_rule.matching.name(), scope_rule.scope));
    vec![
        (RULE, fields.rule.name().to_owned()),
        selector_field(&fields.destination, TO, TO_SCOPE),
        selector_field(&fields.origin, FROM, FROM_SCOPE),
        (RULES, rules.collect::<Vec<_>>().join("\n")),
        (NOTE, fields.description.clone()),
    ]
}

/// Parses the scope rules from a form.
fn parse_scope_rules(lang: Lang, form: &Form) -> Result<Vec<ScopeRule>, FormErrors> {
    let parse_rule = |line: &str| {
        let mut parts = line.splitn(3, ' ');
        let rule = PolicyRule::from_name(parts.next()?)?;
        let matching = MatchingPolicy::from_name(parts.next()?)?;
        Some(ScopeRule { rule, matching, scope: parts.next()?.to_owned() })
    };
    if let Some(rules) = form.get(RULES) {
        return Ok(rules.lines().filter_map(parse_rule).collect());
    }
    let matching = form.get(MATCHING).and_then(MatchingPolicy::from_name).unwrap_or(MatchingPolicy::Equal);
    let scopes = parse_scopes(lang, form, matching, &[])?.unwrap_or_default().into_iter();
    Ok(scopes.map(|scope| ScopeRule { rule: PolicyRule::Permit, matching, scope }).collect())
}

fn unknown_client_error(lang: Lang, field: &'static str, text: &str) -> FormErrors {
    FormErrors::single(field, lang.with("policy-no-application", "text", to_single_line(text, 80)))
}

/// Parses one side of the form. Anyone may register a client under any name, so only an ID selects a client.
fn parse_selector(lang: Lang, form: &Form, by_id: &'static str, by_scope: &str) -> Result<ClientSelector, FormErrors> {
    if let Some(scope) = form.get(by_scope).and_then(|scope| Scope::parse(scope).ok()) {
        return Ok(ClientSelector::ByScope(scope));
    }
    match trim(form.get(by_id).unwrap_or_default()) {
        "" => Ok(ClientSelector::Any),
        text => ClientId::parse(text).map(ClientSelector::ById).map_err(|_| unknown_client_error(lang, by_id, text)),
    }
}

fn parse_form(lang: Lang, form: &Form) -> Result<ExchangePolicyFields, FormErrors> {
    let rule = form.get(RULE).and_then(PolicyRule::from_name);
    Ok(ExchangePolicyFields {
        description: trim(form.get(NOTE).unwrap_or_default()).to_owned(),
        rule: rule.ok_or_else(|| FormErrors::single(RULE, lang.text("policy-choose")))?,
        destination: parse_selector(lang, form, TO, TO_SCOPE)?,
        origin: parse_selector(lang, form, FROM, FROM_SCOPE)?,
        scopes: parse_scope_rules(lang, form)?,
    })
}

fn to_form_errors(lang: Lang, fields: &ExchangePolicyFields, error: &CreateExchangePolicyError) -> FormErrors {
    let (field, key) = match error {
        CreateExchangePolicyError::ClientNotFound(id) => {
            let field = if fields.destination == ClientSelector::ById(id.clone()) { TO } else { FROM };
            return unknown_client_error(lang, field, id.as_str());
        }
        CreateExchangePolicyError::Duplicate(_) => (TO, "policy-same"),
        CreateExchangePolicyError::TooMany => (TO, "policy-too-many"),
        CreateExchangePolicyError::Invalid(InvalidExchangePolicyError::Description(_)) => (NOTE, "policy-bad-note"),
        CreateExchangePolicyError::Invalid(InvalidExchangePolicyError::TooManyRules) => {
            (SCOPES, "policy-too-many-scopes")
        }
        CreateExchangePolicyError::Invalid(InvalidExchangePolicyError::ScopeRulesInDenyPolicy) => {
            (SCOPES, "policy-exchange-denied")
        }
        CreateExchangePolicyError::Invalid(InvalidExchangePolicyError::Scope { index: place, error: failure }) => {
            let scope = fields.scopes.get(*place).map_or("", |rule| rule.scope.as_str());
            return FormErrors::single(SCOPES, scope_error_message(lang, scope, *failure));
        }
    };
    FormErrors::single(field, lang.text(key))
}

fn build_inputs(lang: Lang, form: &Form) -> Vec<FormInput> {
    let client_input = |id, keys| optional_input(lang, id, keys, "").into_picker(PickerKind::Application);
    let to = client_input(TO, ["policy-exchange-to", "policy-exchange-to-hint"]);
    let from = client_input(FROM, ["policy-exchange-from", "policy-exchange-from-hint"]);
    let [scopes, matching] = scope_inputs(lang, MatchingPolicy::Equal, &[]);
    let inputs = [rule_input(lang, PolicyRule::Permit), to, from, scopes, matching, note_input(lang, "")];
    inputs.map(|input| input.with_submitted(form)).into()
}

async fn render_new(request: &AuthenticatedRequest, errors: FormErrors) -> Result<Response, PageError> {
    let lang = request.lang();
    let form = submitted_form(request);
    let build_detail = |view: &View<'_>, _| {
        request.authorize_read(view, Permission::Administer)?;
        Ok(Some(DetailView {
            title: lang.text("policy-exchange-new-title"),
            heading: escape_text(&lang.text("policy-exchange-new-title")),
            back_link: LIST_LINK,
            action: NEW_PATH.to_owned(),
            inputs: build_inputs(lang, &form),
            submit: "policy-save",
            ..DetailView::default()
        }))
    };
    detail::render(request, errors, build_detail).await
}

/// A policy's description as HTML, its revision and its fields.
type LoadedPolicy = (String, String, ExchangePolicyFields);

async fn load_policy(request: &AuthenticatedRequest, id: ExchangePolicyId) -> Result<Option<LoadedPolicy>, PageError> {
    let read = request.read(|view| {
        let reader = request.authorize_read(view, Permission::ReadRealm)?;
        let Some(stored) = reader.exchange_policies()?.into_iter().find(|policy| policy.id() == id) else {
            return Ok(None);
        };
        let fields = stored.row.to_fields()?;
        Ok(Some((describe(request.lang(), reader, &fields)?, stored.revision.0.to_string(), fields)))
    });
    read.await
}

fn path_id(request: &AuthenticatedRequest, path: &IdPath) -> Result<ExchangePolicyId, PageError> {
    path.id.parse().map(ExchangePolicyId).map_err(|_| request.page.fail(PageErrorKind::NotFound))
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
    let fields = match parse_form(lang, request.form()) {
        Ok(fields) => fields,
        Err(errors) => return render_new(&request, errors).await,
    };
    let created = request.transact(|tx| policy::create(tx, request.realm(), &fields, &request.caller)).await?;
    let id = match created {
        Ok((id, _)) => id,
        Err(error) => {
            return render_new(&request, to_form_errors(lang, &fields, &error)).await;
        }
    };
    let Some((sentence, revision, _)) = load_policy(&request, id).await? else {
        return redirect_not_found(&request).await;
    };
    let sentence = append_scopes(lang, sentence, &fields);
    let outcome = FlashMessage::success(lang.with("policy-done", "rule", strip_html(&sentence)));
    request
        .redirect_with_outcome(
            LIST_LINK.0,
            with_undo_fields(
                outcome,
                &href(id),
                &[(ACTION_FIELD, "delete".to_owned()), (CONFIRMATION_FIELD, revision)],
            ),
        )
        .await
}

/// Appends the scopes to which a policy is limited to the sentence that describes it.
fn append_scopes(lang: Lang, sentence: String, fields: &ExchangePolicyFields) -> String {
    [vec![sentence], describe_scopes(lang, fields, ListedScopes::First)].concat().join(" ")
}

fn list_facts(lang: Lang, fields: &ExchangePolicyFields) -> Vec<(String, Safe<String>)> {
    let scopes = if fields.scopes.is_empty() {
        escape_text(&lang.text("policy-all-scopes"))
    } else {
        describe_scopes(lang, fields, ListedScopes::All).join(" ")
    };
    let facts = [
        ("policy-rule", escape_text(&rule_badge(lang, fields.rule).1)),
        ("policy-scopes", scopes),
        ("policy-note", user_text_html(&fields.description)),
    ];
    facts.into_iter().filter(|(_, html)| !html.is_empty()).map(|(key, html)| (lang.text(key), Safe(html))).collect()
}

pub(super) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let id = path_id(&request, &path)?;
    let lang = request.lang();
    let found = load_policy(&request, id).await?;
    let build_detail = |_: &View<'_>, can_edit: bool| {
        Ok(found.as_ref().map(|(sentence, _, fields)| DetailView {
            title: strip_html(sentence),
            heading: escape_text(&lang.text("policy-exchange-heading")),
            notes: vec![sentence.clone()],
            facts: list_facts(lang, fields),
            back_link: LIST_LINK,
            action: href(id),
            delete_label: can_edit.then(|| lang.text("policy-delete") + "…"),
            ..DetailView::default()
        }))
    };
    detail::render(&request, FormErrors::empty(), build_detail).await
}

/// Deletes a policy after confirmation.
pub(super) async fn delete(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let id = path_id(&request, &path)?;
    let lang = request.lang();
    let Some((sentence, confirmation, fields)) = load_policy(&request, id).await? else {
        return redirect_not_found(&request).await;
    };
    let sentence = append_scopes(lang, sentence, &fields);
    if request.is_redisplay() || !request.has_confirmed(&confirmation) {
        let effect = match fields.rule {
            PolicyRule::Permit => "policy-exchange-delete-may",
            PolicyRule::Deny => "policy-exchange-delete-not",
        };
        let prompt = ConfirmationPrompt {
            title: lang.text("policy-delete-title"),
            text: vec![Safe(sentence), Safe(escape_text(&lang.text(effect)))],
            submit: lang.text("policy-delete"),
            action: href(id),
            confirmation_value: confirmation,
            back_url: href(id),
            is_destructive: true,
            ..ConfirmationPrompt::default()
        };
        return request.render_confirmation(MenuSection::Access, prompt).await;
    }
    let deleted = request.transact(|tx| policy::delete(tx, request.realm(), id, &request.caller)).await?;
    if deleted.is_err() {
        return redirect_not_found(&request).await;
    }
    let outcome = FlashMessage::success(lang.with("policy-done-deleted", "rule", strip_html(&sentence)));
    request.redirect_with_outcome(LIST_LINK.0, with_undo_fields(outcome, NEW_PATH, &to_form_fields(&fields))).await
}
