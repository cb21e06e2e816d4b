//! `GET /access/why`: explains why a user would or would not get access to a client and its scopes. The result comes
//! from the function that decides on every real token.

use askama::filters::Safe;
use axum::response::Response;
use raft_store_core::{AbortError, Read, StoredRecord, View};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::{ClientAccessDenial, Permission, ReadAccess};
use woad_identity::authentication::sign_in_rule::{self, RuleOutcome, RuleTarget};
use woad_identity::clients::client::{Client, Clients, GrantType};
use woad_identity::protocols::forward_auth::{self, ForwardAuthDenial};
use woad_identity::realms::realm;
use woad_identity::tokens::scope::{ScopeList, ScopeRequestError};
use woad_identity::tokens::scope_policy::PolicyId;
use woad_identity::tokens::token::{
    IssueTokenError, PreviewRequest, ScopeDropReason, ScopeExplanation, ScopeGrantReason, ScopeVerdict,
    TokenExplanation, UserAuthentication, explain,
};
use woad_identity::users::access_blocker::AccessBlocker;
use woad_identity::users::user::Users;
use woad_identity::{ClientId, RecordKey};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::client_summary;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::html::{internal_link, isolate, message_with_html, message_with_text, plain};
use woad_ui::i18n::Lang;
use woad_ui::input::FormInput;
use woad_ui::picker::PickerKind;

use super::decision::{self, DecisionForm, DecisionView};
use super::html::code_html;
use super::policy_text;
use super::scope_policies::href;
use super::sign_in_rules::{describe_decision, to_tone};
use super::tabs::AccessTab;
use crate::panel::{optional_input, required_input};
use crate::{clients, picker};

const USER: &str = "person";
const CLIENT: &str = "application";
const SCOPES: &str = "scopes";

/// The token request to explain.
struct ExplainQuery {
    /// `None` if the client requests a token for itself.
    user: Option<StoredRecord<Users>>,
    client: StoredRecord<Clients>,
    /// `None` for the scopes that the client gets when it requests none.
    scopes: Option<ScopeList>,
}

/// Returns the grant type that the client would normally use for such a token.
fn default_grant(client: &Client, for_user: bool) -> GrantType {
    let devices_only = !client.allows_grant(GrantType::AuthorizationCode) && client.allows_grant(GrantType::DeviceCode);
    match (for_user, devices_only) {
        (false, _) => GrantType::ClientCredentials,
        (true, true) => GrantType::DeviceCode,
        (true, false) => GrantType::AuthorizationCode,
    }
}

/// Returns the reason no token would be issued, or `None` if a scope is the cause, since its own line explains that.
pub(crate) fn denial_message(lang: Lang, error: &IssueTokenError, for_user: bool) -> Option<String> {
    let key = match error {
        // Only a real request can lack its proof of possession, or wait for hooks.
        IssueTokenError::Scope(_) | IssueTokenError::MissingBinding(_) | IssueTokenError::HooksPending(_) => {
            return None;
        }
        IssueTokenError::ClientAccessDenied(ClientAccessDenial { rule: Some(decision), .. })
        | IssueTokenError::SecondFactorRequiredByRule(decision) => {
            return Some(describe_decision(lang, decision));
        }
        IssueTokenError::ClientSuspended => "policy-explain-suspended-application",
        IssueTokenError::GrantTypeNotAllowed(_) if for_user => "policy-explain-no-users",
        IssueTokenError::GrantTypeNotAllowed(_) | IssueTokenError::PublicClient => "policy-explain-not-itself",
        IssueTokenError::Document(_) => "policy-explain-document",
        IssueTokenError::OwnerInactive => "policy-explain-owner",
        IssueTokenError::UserNotFound => "policy-no-user",
        IssueTokenError::ClientAccessDenied(_) => "policy-explain-restricted",
        IssueTokenError::SecondFactorRequired => "policy-explain-factor",
        IssueTokenError::CustomClaim(_) => "policy-explain-custom-claim",
        IssueTokenError::TooLarge => "policy-explain-too-large",
        IssueTokenError::UserBlocked(stopped) => match stopped.blocker {
            AccessBlocker::Suspended => "policy-explain-suspended",
            AccessBlocker::Unconfirmed => "source-unconfirmed",
            AccessBlocker::Expired => "policy-explain-ended",
            AccessBlocker::FactorNotVerified | AccessBlocker::FactorMissing => "policy-explain-factor",
            AccessBlocker::TemporaryPassword => "policy-explain-password",
            AccessBlocker::AupUnsigned => "policy-explain-unsigned",
            AccessBlocker::ProfileIncomplete => "policy-explain-profile",
            AccessBlocker::HookPending => "audit-action-hook",
            AccessBlocker::DeniedByRule => "user-failure-rule",
        },
    };
    Some(lang.text(key))
}

/// Returns a policy's description as a link to its page.
fn policy_link(lang: Lang, reader: ReadAccess<'_, impl Read>, id: PolicyId) -> Result<String, AbortError> {
    let Some(policy) = reader.policy(id)? else { return Ok(String::new()) };
    Ok(format!(
        "<a href=\"{}\">{}</a>",
        href(id),
        policy_text::describe_policy(lang, reader, &policy.row.to_fields()?)?
    ))
}

/// Describes the verdict on one scope as a sentence.
fn describe_verdict(
    lang: Lang,
    reader: ReadAccess<'_, impl Read>,
    name: &str,
    explained: &ScopeExplanation,
) -> Result<Safe<String>, AbortError> {
    let scope = ("scope", code_html(explained.scope.as_str()));
    let (key, policy_decision) = match &explained.verdict {
        ScopeVerdict::Granted(ScopeGrantReason::Policy(by)) => ("policy-explain-yes-rule", Some(by)),
        ScopeVerdict::Dropped(ScopeDropReason::Policy(by)) => ("policy-explain-no-rule", Some(by)),
        ScopeVerdict::Granted(ScopeGrantReason::OpenId) => ("policy-explain-openid", None),
        ScopeVerdict::Granted(ScopeGrantReason::HeldByClient) => ("policy-explain-itself", None),
        ScopeVerdict::Dropped(ScopeDropReason::NoPolicy) => ("policy-explain-unruled", None),
        ScopeVerdict::Dropped(ScopeDropReason::OwnerInactive) => ("policy-explain-owners-scope", None),
        ScopeVerdict::Dropped(ScopeDropReason::MissingRole) => ("policy-explain-role", None),
        ScopeVerdict::Dropped(ScopeDropReason::NoLongerHeldByClient)
        | ScopeVerdict::Rejected(ScopeRequestError::NotAllowed(_)) => ("policy-explain-not-held", None),
        ScopeVerdict::Rejected(ScopeRequestError::NotMember(_)) => ("policy-explain-not-member", None),
        ScopeVerdict::Rejected(ScopeRequestError::Malformed(_)) => ("policy-explain-malformed", None),
    };
    let other = match policy_decision {
        Some(by) => ("rule", policy_link(lang, reader, by.policy)?),
        None => ("name", isolate(name)),
    };
    Ok(message_with_html(lang, key, &[scope, other]))
}

/// Lists the groups and roles that a restricted client admits.
fn describe_restriction(
    lang: Lang,
    reader: ReadAccess<'_, View<'_>>,
    client: &StoredRecord<Clients>,
) -> Result<Vec<Safe<String>>, AbortError> {
    let link = internal_link(&clients::href(client.client_id(), ""), client_summary::display_name(client)).0;
    let describe = |key, name| message_with_html(lang, key, &[("application", link.clone()), ("name", name)]);
    let mut lines = Vec::new();
    for id in client.row.access_group_ids() {
        let group = reader.full_name(id)?.map(|name| internal_link(&format!("/groups/{id}"), &name).0);
        lines.extend(group.map(|group| describe("policy-explain-admits-group", group)));
    }
    lines.extend(client.row.access_roles.iter().map(|role| describe("policy-explain-admits-role", code_html(role))));
    if lines.is_empty() {
        lines.push(describe("policy-explain-admits-none", String::new()));
    }
    Ok(lines)
}

fn describe_proxy_denial(lang: Lang, denial: &ForwardAuthDenial) -> String {
    match denial {
        ForwardAuthDenial::UserNameWithheld => lang.text("policy-explain-proxy-name"),
        ForwardAuthDenial::TooManyGroups => lang.text("policy-explain-proxy-groups"),
        other => other.to_string(),
    }
}

fn build_decision(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    query: &ExplainQuery,
) -> Result<DecisionView, AbortError> {
    let lang = request.lang();
    let reader = request.authorize_read(view, Permission::ReadRealm)?;
    let realm = realm::get(view, request.realm())?.ok_or_else(|| AbortError::corrupt("realm of a client"))?;
    let ExplainQuery { user, client, scopes } = query;
    let name = user
        .as_ref()
        .map_or_else(|| client_summary::display_name(client).to_owned(), |user| policy_text::user_label(&user.row));
    let user = user.as_ref().map(RecordKey::id);
    let grant_type = default_grant(&client.row, user.is_some());
    let preview = PreviewRequest { client, user, grant_type, scopes: scopes.as_ref(), expires_in: None };
    let TokenExplanation { outcome, scopes, .. } = explain(view, &realm, &preview)?;
    let decisions = match (&outcome, user) {
        (Ok(granted), Some(user)) => {
            let (subject, target) = (
                UserAuthentication::with_password(user, false),
                RuleTarget { client, audiences: &[], scopes: granted },
            );
            sign_in_rule::explain(view, &realm, subject, Some(target), &request.caller)?
        }
        _ => Vec::new(),
    };
    let is_denied_by_rule = matches!(RuleOutcome::combine(&decisions), RuleOutcome::Denied | RuleOutcome::Failed(_));
    let denial = match (&outcome, user) {
        (Err(error), _) => denial_message(lang, error, user.is_some()),
        (Ok(_), Some(user)) => {
            forward_auth::preview_denial(view, &realm, client, user)?.map(|denial| describe_proxy_denial(lang, &denial))
        }
        (Ok(_), None) => None,
    };
    let (tone, key) = match &outcome {
        Err(_) => ("bad", "policy-explain-no-token"),
        Ok(_) if is_denied_by_rule => ("bad", "policy-explain-no-token"),
        Ok(_) if denial.is_some() => ("bad", "policy-explain-proxy"),
        Ok(granted) if granted.is_empty() => ("bad", "policy-explain-nothing"),
        Ok(granted) if granted.len() < scopes.len() => ("warn", "policy-explain-some"),
        Ok(_) => ("good", "policy-explain-all"),
    };
    let restricted = match &outcome {
        Err(IssueTokenError::ClientAccessDenied(denial)) => Some(&*denial.client),
        _ => (client.row.restrict_access && user.is_some()).then_some(client),
    };
    let mut lines: Vec<_> = decisions
        .iter()
        .map(|decision| (to_tone(decision.outcome), plain(&describe_decision(lang, decision))))
        .collect();
    if let Some(restricted) = restricted {
        lines.extend(describe_restriction(lang, reader, restricted)?.into_iter().map(|line| ("info", line)));
    }
    for explanation in &scopes {
        let tone = if matches!(explanation.verdict, ScopeVerdict::Granted(_)) { "good" } else { "bad" };
        lines.push((tone, describe_verdict(lang, reader, &name, explanation)?));
    }
    Ok(DecisionView { tone, heading: message_with_text(lang, key, "name", &name), denial, lines })
}

/// Explains the request in the query string.
fn check(request: &AuthenticatedRequest, view: &View<'_>) -> Result<Result<DecisionView, FormErrors>, AbortError> {
    let lang = request.lang();
    let reader = request.authorize_read(view, Permission::ReadRealm)?;
    let mut errors = FormErrors::empty();
    let user_name = request.query_param(USER);
    let user = if user_name.is_empty() { None } else { picker::find_user(reader, user_name)? };
    if user.is_none() && !user_name.is_empty() {
        errors.push(USER, lang.text("policy-choose-user"));
    }
    let client_reader = request.authorize_read(view, Permission::ReadClients)?;
    let client = ClientId::parse(request.query_param(CLIENT)).map_or(Ok(None), |id| client_reader.client(&id))?;
    if client.is_none() {
        errors.push(CLIENT, lang.text("policy-explain-which"));
    }
    let scopes = ScopeList::parse(&request.query_param(SCOPES).split_whitespace().collect::<Vec<_>>().join(" "));
    if scopes.is_err() {
        errors.push(SCOPES, lang.text("policy-scope-bad-value"));
    }
    let Some(client) = client.filter(|_| errors.is_empty()) else { return Ok(Err(errors)) };
    let scopes = scopes.ok().filter(|scopes| !scopes.is_empty());
    build_decision(request, view, &ExplainQuery { user, client, scopes }).map(Ok)
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let lang = request.lang();
    // Other pages link here with only a user.
    let is_submitted = decision::is_submitted(&request, &[CLIENT, SCOPES, "check"]);
    let result = if is_submitted { Some(request.read(|view| check(&request, view)).await?) } else { None };
    let [user, client, scopes] = [USER, CLIENT, SCOPES].map(|field| request.query_param(field));
    let scopes = optional_input(lang, SCOPES, ["policy-explain-scopes", "policy-explain-scopes-hint"], scopes);
    let form = DecisionForm {
        tab: AccessTab::Explain,
        title: lang.text("policy-tab-explain"),
        intro: lang.text("policy-explain-intro"),
        client: None,
        inputs: vec![
            optional_input(lang, USER, ["policy-explain-user", "policy-explain-user-hint"], user)
                .into_picker(PickerKind::User),
            required_input(lang, CLIENT, ["policy-explain-application", ""], client)
                .into_picker(PickerKind::Application),
            FormInput { max_length: 4096, ..scopes },
        ],
    };
    decision::render(&request, form, result).await
}
