//! `woadctl cluster rejoin`: removes a damaged member and creates the token with which it joins again.

use std::time::Duration;

use clap::Args;
use serde_json::Value;
use woad_admin_api::cluster::{CREATE_JOIN_TOKEN, CreateJoinTokenRequest, REMOVE, STATUS};

use super::OperatorContext;
use super::remove::confirm_member;
use crate::admin::ApiCall;
use crate::commands::duration_parsers::parse_whole_seconds;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::output::print_note;
use crate::table::{array_field, format_cell};

#[derive(Args)]
pub(crate) struct RejoinNodeArgs {
    /// Node ID of the damaged member. It joins again with a new ID.
    node: u64,
    /// Lifetime of the join token, such as 30m or 2h; at most 7d.
    #[arg(long, value_name = "DURATION", default_value = "1h", value_parser = parse_whole_seconds)]
    ttl: Duration,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

pub(super) async fn run(operator: &OperatorContext, args: RejoinNodeArgs) -> Result<(), CliError> {
    let node = args.node;
    let question = format!("Remove node {node} and let it rejoin as a new cluster member? Its data will be discarded.");
    confirm_member(operator, &args.confirmation, node, &question).await?;
    let status = operator.call(ApiCall::new(&STATUS, &[])).await?;
    let old =
        array_field(&status, "members").iter().find(|member| member.get("id").and_then(Value::as_u64) == Some(node));
    // Nodes of earlier versions do not report this field.
    let reader = old.and_then(|old| old.get("reader")?.as_bool()).filter(|reader| *reader);
    // The node stays on the operator's machine, so its keys are not exposed and need no rotation.
    match operator.call(ApiCall::new(&REMOVE, &[&node.to_string()]).query("destroyed", "true")).await {
        Ok(_) => print_note(&format!("node {node} is removed")),
        // An earlier run removed the node, and its token was lost or has expired.
        Err(failure) if failure.is_kind("no-such-member") => print_note(&format!("node {node} was already removed")),
        Err(failure) => return Err(failure),
    }
    let call = ApiCall::with_body(
        &CREATE_JOIN_TOKEN,
        &[],
        &CreateJoinTokenRequest { valid_seconds: Some(args.ttl.as_secs()), reader, replaces: None },
    );
    operator.call_and_show(call, |response| format!("{}\n", format_cell(response, "token"))).await?;
    print_note(
        "on the damaged node: stop the service, run `woad rejoin` with this token on standard input, start the service",
    );
    Ok(())
}
