//! `GET /access/why`: explains why a user would or would not get a scope in a client. The result comes from the
//! function that decides on every real token.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, Read, StoredRecord, View};
use woad_http::Services;
use woad_http::page::{PageCall, PageErrorKind};
use woad_identity::RecordKey;
use woad_identity::access::{Permission, ReadAccess};
use woad_identity::clients::client::{Client, Clients, GrantType};
use woad_identity::realms::realm;
use woad_identity::tokens::scope::{ScopeList, ScopeRequestError};
use woad_identity::tokens::scope_policy::PolicyId;
use woad_identity::tokens::token::{
    IssueTokenError, PreviewRequest, ScopeDropReason, ScopeExplanation, ScopeGrantReason, ScopeVerdict,
    TokenExplanation, explain,
};
use woad_identity::users::access_blocker::AccessBlocker;
use woad_identity::users::user::Users;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::html::{isolate, message_with_html};
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputChoice};
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::{client_summary, page};

use super::html::code_html;
use super::lookup::{self, NameMatch, with_candidates};
use super::policy_text;
use super::scope_policies::href;
use super::tabs::{AccessTab, TabLink, tabs};

const USER: &str = "person";
const CLIENT: &str = "application";
const SCOPES: &str = "scopes";

#[derive(Template)]
#[template(path = "access_explain.html")]
struct ExplainPage {
    layout: PageLayout,
    tabs: Vec<TabLink>,
    errors: FormErrors,
    inputs: Vec<FormInput>,
    decision: Option<DecisionView>,
}

/// The outcome that the token request would have.
struct DecisionView {
    heading: Safe<String>,
    /// The reason no token would be issued, regardless of the scopes.
    denial: Option<String>,
    /// One sentence per scope.
    lines: Vec<Safe<String>>,
}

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
fn denial_message(lang: Lang, error: &IssueTokenError, for_user: bool) -> Option<String> {
    let key = match error {
        // Only a real request can lack its proof of possession.
        IssueTokenError::Scope(_) | IssueTokenError::MissingBinding(_) => return None,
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

fn build_decision(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    query: &ExplainQuery,
) -> Result<Option<DecisionView>, AbortError> {
    let lang = request.lang();
    let reader = request.authorize_read(view, Permission::ReadRealm)?;
    let Some(realm) = realm::get(view, request.realm())? else { return Ok(None) };
    let ExplainQuery { user: user_id, client, scopes } = query;
    let grant = default_grant(&client.row, user_id.is_some());
    let user = user_id.as_ref().map(RecordKey::id);
    let preview = PreviewRequest { client, user, grant_type: grant, scopes: scopes.as_ref(), expires_in: None };
    let TokenExplanation { outcome, scopes, .. } = explain(view, &realm, &preview)?;
    let name = user_id.as_ref().map_or_else(
        || client_summary::display_name(client).to_owned(),
        |user_id| policy_text::user_label(&user_id.row),
    );
    let key = match &outcome {
        Err(_) => "policy-explain-no-token",
        Ok(granted) if granted.is_empty() => "policy-explain-nothing",
        Ok(granted) if granted.len() < scopes.len() => "policy-explain-some",
        Ok(_) => "policy-explain-all",
    };
    Ok(Some(DecisionView {
        heading: message_with_html(lang, key, &[("name", isolate(&name))]),
        denial: outcome.err().and_then(|error| denial_message(lang, &error, user_id.is_some())),
        lines: scopes
            .iter()
            .map(|explanation| describe_verdict(lang, reader, &name, explanation))
            .collect::<Result<_, _>>()?,
    }))
}

/// The candidate users and the candidate clients for ambiguous names.
type CandidateLists = [Vec<InputChoice>; 2];

/// The parsed query string, or its errors and candidates.
type QueryResult = Result<ExplainQuery, (FormErrors, CandidateLists)>;

async fn parse_query(request: &AuthenticatedRequest) -> Result<QueryResult, PageError> {
    let lang = request.lang();
    let [user_id, client_name] = [USER, CLIENT].map(|id| lookup::submitted_name(&request.page.call.query, id));
    let user = if user_id.is_empty() {
        None
    } else {
        Some(
            request
                .read_listings(Permission::ReadRealm, |reader, lists| lookup::resolve_user(reader, lists, user_id))
                .await?,
        )
    };
    let client = if client_name.is_empty() {
        NameMatch::Candidates(Vec::new())
    } else {
        lookup::resolve_client(request, client_name).await?
    };
    let mut errors = FormErrors::empty();
    let mut choices = CandidateLists::default();
    let [users, clients] = &mut choices;
    let user_id = match user {
        None => None,
        Some(NameMatch::Unique(user)) => Some(user),
        Some(NameMatch::Candidates(candidates)) => {
            errors.push(USER, lookup::unresolved_message(lang, user_id, &candidates, "policy-no-user"));
            *users = candidates;
            None
        }
    };
    let client = match client {
        NameMatch::Unique(client) => Some(client),
        NameMatch::Candidates(candidates) => {
            let not_found_key = if client_name.is_empty() { "policy-explain-which" } else { "policy-no-application" };
            errors.push(CLIENT, lookup::unresolved_message(lang, client_name, &candidates, not_found_key));
            *clients = candidates;
            None
        }
    };
    let scope_text = request.query_param(SCOPES).split_whitespace().collect::<Vec<_>>().join(" ");
    let scopes = ScopeList::parse(&scope_text);
    if scopes.is_err() {
        errors.push(SCOPES, lang.text("policy-scope-bad-value"));
    }
    Ok(match (client, scopes) {
        (Some(client), Ok(scopes)) if errors.is_empty() => {
            Ok(ExplainQuery { user: user_id, client, scopes: Some(scopes).filter(|scopes| !scopes.is_empty()) })
        }
        _ => Err((errors, choices)),
    })
}

fn build_inputs(request: &AuthenticatedRequest, [users, clients]: CandidateLists) -> Vec<FormInput> {
    let lang = request.lang();
    let optional_input = |id: &str, label_key: &str, hint_key: &str| FormInput {
        value: lookup::submitted_name(&request.page.call.query, id).to_owned(),
        hint: lang.text(hint_key),
        required: false,
        ..FormInput::single_line(id, lang.text(label_key), "off")
    };
    let user = optional_input(USER, "policy-explain-user", "policy-explain-user-hint");
    let client = FormInput {
        required: true,
        ..optional_input(CLIENT, "policy-explain-application", "policy-explain-application-hint")
    };
    let scopes = optional_input(SCOPES, "policy-explain-scopes", "policy-explain-scopes-hint");
    let user = with_candidates(lang, user, users);
    let client = with_candidates(lang, client, clients);
    user.into_iter().chain(client).chain([FormInput { max_length: 4096, ..scopes }]).collect()
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let lang = request.lang();
    let has_query = [USER, CLIENT, SCOPES].iter().any(|name| request.page.call.query.has(name));
    let parsed = if has_query { Some(parse_query(&request).await?) } else { None };
    let (query, errors, choices) = match parsed {
        None => (None, FormErrors::empty(), CandidateLists::default()),
        Some(Ok(query)) => (Some(query), FormErrors::empty(), CandidateLists::default()),
        Some(Err((errors, choices))) => (None, errors, choices),
    };
    let read = request.read(|view| {
        request.authorize_read(view, Permission::ReadRealm)?;
        let decision = query.as_ref().map(|query| build_decision(&request, view, query)).transpose()?;
        Ok((request.layout(view, MenuSection::Access)?, decision.flatten()))
    });
    let (layout, decision) = read.await?;
    if query.is_some() && decision.is_none() {
        return Err(request.page.fail(PageErrorKind::NotFound));
    }
    let mut inputs = build_inputs(&request, choices);
    // Show the resolved values: the URL may identify the user by ID, and a client may have been chosen after typing
    // only part of its name.
    if let Some(ExplainQuery { user, client, .. }) = query {
        let resolved = [(USER, user.map(|user| user.row.user_name)), (CLIENT, Some(client.client_id().to_string()))];
        for (id, value) in resolved {
            if let (Some(input), Some(value)) = (inputs.iter_mut().find(|input| input.id == id), value) {
                input.value = value;
            }
        }
    }
    let status = if errors.is_empty() { StatusCode::OK } else { StatusCode::BAD_REQUEST };
    let layout = PageLayout { failed: !errors.is_empty(), ..layout };
    Ok(page::render_console(
        status,
        &ExplainPage { layout, tabs: tabs(lang, AccessTab::Explain), errors, inputs, decision },
    ))
}
