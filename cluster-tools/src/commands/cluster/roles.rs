//! `woadctl cluster promote` and `demote`: which members vote.

use clap::Args;
use serde_json::Value;
use woad_admin_api::cluster::{DEMOTE, PROMOTE, STATUS};

use super::{Operator, warn_of_even};
use crate::admin::Call;
use crate::confirm::Confirmation;
use crate::failure::Failure;

#[derive(Args)]
pub(crate) struct PromoteArgs {
    /// The reader's id.
    node: u64,
}

#[derive(Args)]
pub(crate) struct DemoteArgs {
    /// The voter's id.
    node: u64,
    #[command(flatten)]
    confirmation: Confirmation,
}

pub(super) async fn promote(operator: &Operator, args: &PromoteArgs) -> Result<(), Failure> {
    let node = args.node;
    let said = |answer: &Value| match answer.get("voter") {
        Some(Value::Bool(true)) => format!("node {node} votes\n"),
        _ => format!("node {node} votes as soon as it has caught up; `woadctl cluster status` tells\n"),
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
            args.confirmation.ask(&format!("{}. Demote node {node} all the same?", failure.reason()))?;
            operator.call(call().with("anyway", "true")).await?
        }
        answer => answer?,
    };
    operator.output.show(&answer, |_| format!("node {node} reads and votes no more\n"))?;
    advise(operator).await;
    Ok(())
}

async fn advise(operator: &Operator) {
    if let Ok(status) = operator.call(Call::ask(&STATUS, &[])).await {
        warn_of_even(&status);
    }
}
