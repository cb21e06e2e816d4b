//! `GET /access/policies/try`: shows the decision of a client's saved policies on one request.

use axum::response::Response;
use raft_store_core::{StoredRecord, View};
use serde_json::{Map, Value};
use woad_authorization::policy::{
    self, AccessDenial, DenialReason, EvaluationRequest, PolicyEngine, PolicyResource, PolicySetFiles,
};
use woad_authorization::{AuthorizationResult, find};
use woad_http::page::PageCall;
use woad_http::{Services, run_blocking};
use woad_identity::access::Permission;
use woad_identity::clients::client::Clients;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::client_summary;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::html::{message_with_html, message_with_text, plain};
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputChoice, InputKind};
use woad_ui::picker::PickerKind;

use super::{PATH, example, href};
use crate::access::decision::{self, DecisionForm, DecisionView};
use crate::access::html::code_html;
use crate::access::policy_text::user_label;
use crate::access::tabs::AccessTab;
use crate::panel::{self, optional_input, required_input};
use crate::picker;

const USER: &str = "user";
/// The field for a resource type and an action, separated by a space.
const OPERATION: &str = "operation";
const RESOURCE: &str = "resource";
const PROPERTIES: &str = "lines-properties";
const CONTEXT: &str = "lines-context";
/// The number of actions that the form offers as a list. Beyond it, the action is typed.
const MAX_OPERATIONS: usize = 400;

fn describe_denial(lang: Lang, name: &str, denial: &AccessDenial) -> DecisionView {
    let reason_key = match denial.reason {
        DenialReason::NoPolicies => "app-policies-empty",
        DenialReason::UnknownSubject => "policy-no-user",
        DenialReason::InactiveSubject => "app-policies-inactive",
        DenialReason::UnknownAction | DenialReason::UnknownResourceType | DenialReason::InvalidValue => {
            "app-policies-unfit"
        }
        DenialReason::Forbidden => "app-policies-forbidden",
        DenialReason::ForbidFailed => "app-policies-forbid-failed",
        DenialReason::NotPermitted => "app-policies-not-permitted",
    };
    let describe = |key: &str, name: &str| message_with_html(lang, key, &[("name", code_html(name))]);
    let policy_key = if denial.reason == DenialReason::Forbidden {
        "app-policies-forbidden-by"
    } else {
        "app-policies-failed-policy"
    };
    let mut lines: Vec<_> = denial.policies.iter().map(|id| ("bad", describe(policy_key, id))).collect();
    lines.extend((!denial.detail.is_empty()).then(|| ("bad", plain(&denial.detail))));
    for grant in &denial.grants {
        lines.extend(grant.role.as_ref().map(|role| ("info", describe("app-policies-by-role", role))));
        lines.extend(grant.group.as_ref().map(|group| ("info", describe("app-policies-by-group", group))));
    }
    let heading = message_with_text(lang, "app-policies-denied", "name", name);
    DecisionView { tone: "bad", heading, denial: Some(lang.text(reason_key)), lines }
}

fn parse_request(request: &AuthenticatedRequest) -> Result<EvaluationRequest, FormErrors> {
    let lang = request.lang();
    let parse_object = |field: &'static str| match request.query_param(field) {
        "" => Ok(Map::new()),
        text => serde_json::from_str::<Map<String, Value>>(text).map_err(|error| {
            FormErrors::single(field, lang.with("app-policies-bad-json", "reason", error.to_string()))
        }),
    };
    let operation = request.query_param(OPERATION).split_once(' ');
    let (kind, action) = operation.ok_or_else(|| FormErrors::single(OPERATION, lang.text("policy-choose")))?;
    let id = request.query_param(RESOURCE).to_owned();
    Ok(EvaluationRequest {
        action: action.to_owned(),
        resource: PolicyResource { kind: kind.to_owned(), id, properties: parse_object(PROPERTIES)? },
        context: parse_object(CONTEXT)?,
    })
}

fn decide(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    client: &StoredRecord<Clients>,
    engine: &PolicyEngine,
) -> AuthorizationResult<Result<DecisionView, FormErrors>> {
    let lang = request.lang();
    let reader = request.authorize_read(view, Permission::ReadRealm)?;
    let Some(user) = picker::find_user(reader, request.query_param(USER))? else {
        return Ok(Err(FormErrors::single(USER, lang.text("policy-choose-user"))));
    };
    let evaluation = match parse_request(request) {
        Ok(evaluation) => evaluation,
        Err(errors) => return Ok(Err(errors)),
    };
    let name = user_label(&user.row);
    if let Err(denial) = policy::preview_decision(view, client, engine, user.key.1, &evaluation, &request.caller)? {
        return Ok(Ok(describe_denial(lang, &name, &denial)));
    }
    let heading = message_with_text(lang, "app-policies-permitted", "name", &name);
    Ok(Ok(DecisionView { tone: "good", heading, denial: None, lines: Vec::new() }))
}

fn build_inputs(request: &AuthenticatedRequest, engine: &PolicyEngine) -> Vec<FormInput> {
    let lang = request.lang();
    let required = |field, key| required_input(lang, field, [key, ""], request.query_param(field));
    // All fields must fit into a URL.
    let optional = |field, key| FormInput {
        max_length: 1_000,
        ..optional_input(lang, field, [key, ""], request.query_param(field))
    };
    let choices: Vec<_> = engine
        .list_actions()
        .map(|(action, kind)| InputChoice::new(format!("{kind} {action}"), format!("{kind}: {action}")))
        .collect();
    let mut operation = required(OPERATION, "app-policies-action");
    match choices.get(MAX_OPERATIONS) {
        Some(choice) => operation.hint = lang.with("source-example", "text", choice.value.as_str()),
        None => operation.kind = InputKind::Select(choices),
    }
    vec![
        required(USER, "policy-explain-user").into_picker(PickerKind::User),
        operation,
        optional(RESOURCE, "app-policies-resource"),
        FormInput {
            hint: lang.with("source-example", "text", example::PROPERTIES),
            ..optional(PROPERTIES, "app-policies-properties")
        },
        optional(CONTEXT, "app-policies-context"),
    ]
}

pub(in crate::access) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let lang = request.lang();
    let realm = request.realm();
    let id = request.query_param("application");
    let loaded = panel::query(&request, |view| {
        Ok((PolicySetFiles::read(view, realm, id, None, &request.caller)?, find::client(view, realm, id)?))
    });
    let compiled = loaded.await?.and_then(|(files, client)| Ok((run_blocking(|| files.compile())?, client)));
    let (engine, client) = match compiled {
        Ok(compiled) => compiled,
        Err(error) => return request.redirect_with_outcome(PATH, panel::to_outcome(lang, Err(error))).await,
    };
    let result = if decision::is_submitted(&request, &[USER, OPERATION]) {
        let decided = panel::query(&request, |view| decide(&request, view, &client, &engine)).await?;
        Some(decided.unwrap_or_else(|error| Err(FormErrors::single(USER, panel::error_message(lang, &error)))))
    } else {
        None
    };
    let form = DecisionForm {
        tab: AccessTab::CedarPolicies,
        title: format!("{} · {}", lang.text("app-policies-try"), client_summary::display_name(&client)),
        intro: lang.text("app-policies-try-intro"),
        client: Some((id.to_owned(), href(id))),
        inputs: build_inputs(&request, &engine),
    };
    decision::render(&request, form, result).await
}
