//! `woadctl explain …`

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
    /// Say which scopes a token would get, and of each why. Issues nothing.
    Token(TokenArgs),
    /// Say what VOMS certificates and tokens tell of a person's groups, and why.
    Voms(UserArgs),
    /// Say why a request failed, by the reference that its error page shows, whichever node answered it.
    Error(ErrorArgs),
}

#[derive(Args)]
pub(crate) struct TokenArgs {
    /// The realm's id.
    #[arg(long)]
    realm: String,
    /// The client, by its id or its name.
    #[arg(long)]
    client: String,
    /// For this person, by id or user name. Default: for the client itself.
    #[arg(long)]
    user: Option<String>,
    /// The scopes asked for, separated by spaces. Default: none asked for.
    #[arg(long, value_name = "SCOPES", value_parser = scopes)]
    scope: Option<String>,
    /// An audience asked for; may repeat.
    #[arg(long = "aud", value_name = "AUDIENCE")]
    audience: Vec<String>,
    /// The grant. Default: what the client uses for people, `client_credentials` for the client itself.
    #[arg(long, value_name = "TYPE", value_parser = grant_type)]
    grant: Option<String>,
    /// The token would be exchanged for one of this client.
    #[arg(long, value_name = "CLIENT")]
    from: Option<String>,
}

#[derive(Args)]
pub(crate) struct ErrorArgs {
    /// The reference, as the page shows it: the end of the request's id in the nodes' logs. The whole id works, too.
    reference: String,
}

const ERROR_FIELDS: [(&str, &str); 5] =
    [("status", "status"), ("method", "method"), ("path", "route"), ("when", "at_ms"), ("answered by node", "node")];

/// The reasons first: they are what the command is asked for.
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
