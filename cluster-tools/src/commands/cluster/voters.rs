//! `woadctl cluster promote` and `demote`: change which members vote.

use clap::Args;
use serde_json::Value;
use woad_admin_api::cluster::{DEMOTE, PROMOTE, STATUS};

use super::{OperatorContext, warn_about_even_voters};
use crate::admin::ApiCall;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;

#[derive(Args)]
pub(crate) struct PromoteNodeArgs {
    /// Node ID of the read replica.
    node: u64,
}

#[derive(Args)]
pub(crate) struct DemoteNodeArgs {
    /// Node ID of the voter.
    node: u64,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

pub(super) async fn promote(operator: &OperatorContext, args: &PromoteNodeArgs) -> Result<(), CliError> {
    let node = args.node;
    let render = |response: &Value| match response.get("voter") {
        Some(Value::Bool(true)) => format!("node {node} is now a voter\n"),
        _ => format!("node {node} becomes a voter as soon as it has caught up; see `woadctl cluster status`\n"),
    };
    operator.call_and_show(ApiCall::new(&PROMOTE, &[&node.to_string()]), render).await?;
    check_voter_count(operator).await;
    Ok(())
}

pub(super) async fn demote(operator: &OperatorContext, args: &DemoteNodeArgs) -> Result<(), CliError> {
    let node = args.node;
    let build_call = || ApiCall::new(&DEMOTE, &[&node.to_string()]);
    let response = match operator.call(build_call()).await {
        Err(failure) if failure.is_kind("tolerates-less") => {
            args.confirmation.confirm(&format!("{}. Demote node {node} anyway?", failure.reason()))?;
            operator.call(build_call().query("anyway", "true")).await?
        }
        response => response?,
    };
    operator.output.print(&response, |_| format!("node {node} is now a read replica\n"))?;
    check_voter_count(operator).await;
    Ok(())
}

async fn check_voter_count(operator: &OperatorContext) {
    if let Ok(status) = operator.call(ApiCall::new(&STATUS, &[])).await {
        warn_about_even_voters(&status);
    }
}
