//! `woadctl cluster promote` and `demote`: change which members vote.

use clap::Args;
use serde_json::Value;
use woad_admin_api::cluster::{DEMOTE, PROMOTE, STATUS};

use super::{Operator, warn_of_even};
use crate::admin::Call;
use crate::confirm::Confirmation;
use crate::failure::Failure;

#[derive(Args)]
pub(crate) struct PromoteArgs {
    /// Node ID of the read replica.
    node: u64,
}

#[derive(Args)]
pub(crate) struct DemoteArgs {
    /// Node ID of the voter.
    node: u64,
    #[command(flatten)]
    confirmation: Confirmation,
}

pub(super) async fn promote(operator: &Operator, args: &PromoteArgs) -> Result<(), Failure> {
    let node = args.node;
    let said = |answer: &Value| match answer.get("voter") {
        Some(Value::Bool(true)) => format!("node {node} is now a voter\n"),
        _ => format!("node {node} becomes a voter as soon as it has caught up; see `woadctl cluster status`\n"),
    };
    operator.tell(Call::ask(&PROMOTE, &[&node.to_string()]), said).await?;
    advise(operator).await;
    Ok(())
}

pub(super) async fn demote(operator: &Operator, args: &DemoteArgs) -> Result<(), Failure> {
    let node = args.node;
    let call = || Call::ask(&DEMOTE, &[&node.to_string()]);
    let answer = match operator.call(call()).await {
        Err(failure) if failure.is_kind("tolerates-less") => {
            args.confirmation.ask(&format!("{}. Demote node {node} anyway?", failure.reason()))?;
            operator.call(call().with("anyway", "true")).await?
        }
        answer => answer?,
    };
    operator.output.show(&answer, |_| format!("node {node} is now a read replica\n"))?;
    advise(operator).await;
    Ok(())
}

async fn advise(operator: &Operator) {
    if let Ok(status) = operator.call(Call::ask(&STATUS, &[])).await {
        warn_of_even(&status);
    }
}
