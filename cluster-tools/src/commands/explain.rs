//! `woadctl explain`: explains tokens, VOMS attributes and failed requests.

use clap::{Args, Subcommand};
use serde_json::Value;
use woad_admin_api::cluster::EXPLAIN_ERROR;
use woad_admin_api::realm::{EXPLAIN_TOKEN, ExplainToken};
use woad_admin_api::voms::EXPLAIN;

use super::client::find_client;
use super::grant_type::grant_type;
use super::scopes::scopes;
use super::user::UserArgs;
use super::{Operator, voms};
use crate::admin::{Call, reference};
use crate::failure::Failure;
use crate::table::{columns, fields, list, rows};

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Show which scopes a token would get, and the reason for each. No token is issued.
    Token(TokenArgs),
    /// Show which of a user's groups appear in VOMS certificates and tokens, and why.
    Voms(UserArgs),
    /// Show why a request failed, given the reference on its error page. Works for a request to any node.
    Error(ErrorArgs),
}

#[derive(Args)]
pub(crate) struct TokenArgs {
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
    #[arg(long, value_name = "SCOPES", value_parser = scopes)]
    scope: Option<String>,
    /// Requested audience; can be repeated.
    #[arg(long = "aud", value_name = "AUDIENCE")]
    audience: Vec<String>,
    /// Grant type. Default: the one that the client uses for users, or `client_credentials` for the client's own token.
    #[arg(long, value_name = "TYPE", value_parser = grant_type)]
    grant: Option<String>,
    /// Explain a token exchange in which the original token belongs to this client.
    #[arg(long, value_name = "CLIENT")]
    from: Option<String>,
}

#[derive(Args)]
pub(crate) struct ErrorArgs {
    /// Reference shown on the error page, which is the end of the request ID in the nodes' logs. The full ID also
    /// works.
    reference: String,
}

const ERROR_FIELDS: [(&str, &str); 5] =
    [("status", "status"), ("method", "method"), ("path", "route"), ("when", "at_ms"), ("handled by node", "node")];

/// Renders a failed request, starting with the reasons, which are what the operator is looking for.
fn error_table(answer: &Value) -> String {
    let reasons: Vec<&str> = list(answer, "reasons").iter().filter_map(Value::as_str).collect();
    let reasons = if reasons.is_empty() { "the log gives no reason".to_owned() } else { reasons.join("\n") };
    format!("{reasons}\n\n{}", fields(answer, &ERROR_FIELDS))
}

const FIELDS: [(&str, &str); 7] = [
    ("verdict", "verdict"),
    ("why", "why"),
    ("profile", "profile"),
    ("scope", "scope"),
    ("audience", "audience"),
    ("groups", "groups"),
    ("lifetime", "lifetime_seconds"),
];

fn table(answer: &Value) -> String {
    let scopes = rows(answer, "scopes", &["scope", "outcome", "level", "policy", "rule", "why"]);
    let scopes = columns(&["SCOPE", "OUTCOME", "LEVEL", "POLICY", "RULE", "WHY"], &scopes);
    let sometimes =
        [("roles", "roles"), ("warning", "warning")].into_iter().filter(|(_, name)| answer.get(name).is_some());
    format!("{}\n{scopes}", fields(answer, &FIELDS.into_iter().chain(sometimes).collect::<Vec<_>>()))
}

pub(crate) async fn run(operator: &Operator, command: Command) -> Result<(), Failure> {
    let args = match command {
        Command::Token(args) => args,
        Command::Voms(UserArgs { realm, user }) => {
            return operator.tell(Call::ask(&EXPLAIN, &[&realm, &reference(&user)]), voms::explained).await;
        }
        Command::Error(args) => {
            return operator.tell(Call::ask(&EXPLAIN_ERROR, &[args.reference.trim()]), error_table).await;
        }
    };
    let TokenArgs { realm, client, user, scope, audience, grant, from } = args;
    let mut body = ExplainToken { client, user, scope, audience, grant, from };
    let mut answer = operator.call(Call::send(&EXPLAIN_TOKEN, &[&realm], &body)).await;
    if answer.as_ref().is_err_and(|failure| failure.is_kind("no-such-client")) {
        for client in std::iter::once(&mut body.client).chain(&mut body.from) {
            *client = find_client(operator, &realm, client).await?;
        }
        answer = operator.call(Call::send(&EXPLAIN_TOKEN, &[&realm], &body)).await;
    }
    operator.output.show(&answer?, table)
}
