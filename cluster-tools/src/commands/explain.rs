//! `woadctl explain`: explains tokens, VOMS attributes and failed requests.

use clap::{Args, Subcommand};
use serde_json::Value;
use woad_admin_api::explain::{EXPLAIN_ERROR, EXPLAIN_TOKEN, ExplainTokenRequest};
use woad_admin_api::voms::EXPLAIN;

use super::client::resolve_client_id;
use super::grant_type::parse_grant_type;
use super::scope_list::parse_scopes;
use super::user::UserArgs;
use super::{OperatorContext, sign_in_rule, voms};
use crate::admin::{ApiCall, format_reference};
use crate::error::CliError;
use crate::table::{array_field, extract_rows, render_columns, render_key_values, sanitise_text};

#[derive(Subcommand)]
pub(crate) enum ExplainCommand {
    /// Show which scopes a token would get, and the reason for each. No token is issued.
    Token(ExplainTokenArgs),
    /// Show which of a user's groups appear in VOMS certificates and tokens, and why.
    Voms(UserArgs),
    /// Show why a request failed, given the reference on its error page. Works for a request to any node.
    Error(ExplainErrorArgs),
}

#[derive(Args)]
pub(crate) struct ExplainTokenArgs {
    /// Realm ID.
    #[arg(long)]
    realm: String,
    /// Client, by ID or name.
    #[arg(long)]
    client: String,
    /// User to explain the token for, by ID or user name. Default: the client's own token.
    #[arg(long)]
    user: Option<String>,
    /// Requested scopes, separated by spaces. Default: none.
    #[arg(long, value_name = "SCOPES", value_parser = parse_scopes)]
    scope: Option<String>,
    /// Requested audience; can be repeated.
    #[arg(long = "aud", value_name = "AUDIENCE")]
    audience: Vec<String>,
    /// Grant type. Default: the one that the client uses for users, or `client_credentials` for the client's own token.
    #[arg(long, value_name = "TYPE", value_parser = parse_grant_type)]
    grant: Option<String>,
    /// Explain a token exchange in which the original token belongs to this client.
    #[arg(long, value_name = "CLIENT")]
    from: Option<String>,
    /// Assume that the user signs in with a second factor. Default: only if the token requires one.
    #[arg(long, requires = "user")]
    mfa: bool,
}

#[derive(Args)]
pub(crate) struct ExplainErrorArgs {
    /// Reference shown on the error page, which is the end of the request ID in the nodes' logs. The full ID also
    /// works.
    reference: String,
}

const ERROR_FIELDS: [(&str, &str); 5] =
    [("status", "status"), ("method", "method"), ("path", "route"), ("time", "at_ms"), ("handled by node", "node")];

/// Renders a failed request, starting with the reasons, which are what the operator is looking for.
fn render_error(response: &Value) -> String {
    let reasons: Vec<&str> = array_field(response, "reasons").iter().filter_map(Value::as_str).collect();
    let reasons = if reasons.is_empty() { "the log gives no reason".to_owned() } else { reasons.join("\n") };
    format!("{reasons}\n\n{}", render_key_values(response, &ERROR_FIELDS))
}

const TOKEN_FIELDS: [(&str, &str); 8] = [
    ("verdict", "verdict"),
    ("reason", "why"),
    ("metadata document", "document_note"),
    ("profile", "profile"),
    ("scope", "scope"),
    ("audience", "audience"),
    ("groups", "groups"),
    ("lifetime", "lifetime_seconds"),
];

/// Replaces the API's value `refused` with `denied` in the field `name`. JSON output keeps the API's value.
pub(super) fn relabel_denial(object: &mut Value, name: &str) {
    if let Some(value) = object.get_mut(name).filter(|value| value.as_str() == Some("refused")) {
        *value = "denied".into();
    }
}

const CLAIM_SECTIONS: [(&str, &str); 4] = [
    ("ACCESS TOKEN", "access_token_claims"),
    ("ID TOKEN", "id_token_claims"),
    ("USERINFO", "userinfo_claims"),
    ("SAML ATTRIBUTE", "saml_attributes"),
];

/// Renders claims with their values as JSON, so that their types are visible.
fn render_claims(heading: &str, claims: Option<&Value>) -> String {
    let Some(claims) = claims.and_then(Value::as_object) else { return String::new() };
    let rows: Vec<_> =
        claims.iter().map(|(name, value)| vec![sanitise_text(name), sanitise_text(&value.to_string())]).collect();
    format!("\n{}", render_columns(&[heading, "VALUE"], &rows))
}

fn render_token(response: &Value) -> String {
    let mut response = response.clone();
    relabel_denial(&mut response, "verdict");
    for scope in response.get_mut("scopes").and_then(Value::as_array_mut).into_iter().flatten() {
        relabel_denial(scope, "outcome");
    }
    let response = &response;
    let scopes = extract_rows(response, "scopes", &["scope", "outcome", "level", "policy", "rule", "why"]);
    let scopes = render_columns(&["SCOPE", "OUTCOME", "LEVEL", "POLICY", "RULE", "REASON"], &scopes);
    let optional = [("roles", "roles"), ("hooks (not asked)", "hooks"), ("warning", "warning")]
        .into_iter()
        .filter(|(_, name)| response.get(name).is_some());
    let claims = CLAIM_SECTIONS.map(|(heading, name)| render_claims(heading, response.get(name))).concat();
    let rules = sign_in_rule::render_decisions(response, "sign_in_rules");
    format!(
        "{}{rules}\n{scopes}{claims}",
        render_key_values(response, &TOKEN_FIELDS.into_iter().chain(optional).collect::<Vec<_>>())
    )
}

pub(crate) async fn run(operator: &OperatorContext, command: ExplainCommand) -> Result<(), CliError> {
    let args = match command {
        ExplainCommand::Token(args) => args,
        ExplainCommand::Voms(UserArgs { realm, user }) => {
            return operator
                .call_and_show(
                    ApiCall::new(&EXPLAIN, &[&realm, &format_reference(&user)]),
                    voms::render_voms_explanation,
                )
                .await;
        }
        ExplainCommand::Error(args) => {
            return operator.call_and_show(ApiCall::new(&EXPLAIN_ERROR, &[args.reference.trim()]), render_error).await;
        }
    };
    let ExplainTokenArgs { realm, client, user, scope, audience, grant, from, mfa } = args;
    let mut body = ExplainTokenRequest { client, user, scope, audience, grant, from, mfa };
    let mut response = operator.call(ApiCall::with_body(&EXPLAIN_TOKEN, &[&realm], &body)).await;
    if response.as_ref().is_err_and(|failure| failure.is_kind("no-such-client")) {
        for client in std::iter::once(&mut body.client).chain(&mut body.from) {
            *client = resolve_client_id(operator, &realm, client).await?;
        }
        response = operator.call(ApiCall::with_body(&EXPLAIN_TOKEN, &[&realm], &body)).await;
    }
    operator.output.print(&response?, render_token)
}
