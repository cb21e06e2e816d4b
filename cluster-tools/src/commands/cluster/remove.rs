//! `woadctl cluster remove`: removes a member, and rotates the keys that it knows unless it was destroyed.

use clap::Args;
use serde_json::{Value, json};
use woad_admin_api::cluster::{REMOVE, STATUS};

use super::bundle::{BundleDestination, RecoveryBundleArgs};
use super::{OperatorContext, warn_about_even_voters};
use crate::admin::ApiCall;
use crate::commands::not_found_error;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::output::print_note;
use crate::table::array_field;

#[derive(Args)]
pub(crate) struct RemoveNodeArgs {
    /// Node ID of the member.
    node: u64,
    #[command(flatten)]
    keys: KeyRotationArgs,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

/// Controls the rotation of the keys that a removed member knows.
#[derive(Args)]
pub(crate) struct KeyRotationArgs {
    /// The member's data and keys are known to be destroyed. Without this, the cluster key and the CA are rotated, and
    /// a new recovery bundle is issued.
    #[arg(long, conflicts_with = "bundle")]
    destroyed: bool,
    #[command(flatten)]
    bundle: RecoveryBundleArgs,
}

pub(super) async fn run(operator: &OperatorContext, args: RemoveNodeArgs) -> Result<(), CliError> {
    let RemoveNodeArgs { node, keys, confirmation } = args;
    confirm_member(operator, &confirmation, node, &format!("Remove node {node}? It cannot rejoin with its data."))
        .await?;
    remove_member(operator, node, keys).await
}

/// Checks that a member exists, then asks for confirmation.
pub(super) async fn confirm_member(
    operator: &OperatorContext,
    confirmation: &ConfirmationArgs,
    node: u64,
    question: &str,
) -> Result<(), CliError> {
    let is_target = |member: &Value| member.get("id").and_then(Value::as_u64) == Some(node);
    let not_found = not_found_error(&format!("node {node} in this cluster"), "cluster status");
    operator.confirm_listed(confirmation, ApiCall::new(&STATUS, &[]), "members", is_target, not_found, question).await
}

/// Removes a member after the operator has confirmed, and saves the new recovery bundle if there is one.
pub(super) async fn remove_member(
    operator: &OperatorContext,
    node: u64,
    keys: KeyRotationArgs,
) -> Result<(), CliError> {
    let KeyRotationArgs { destroyed, bundle } = keys;
    let call = ApiCall::new(&REMOVE, &[&node.to_string()]);
    let call = if destroyed { call.query("destroyed", "true") } else { call };
    let destination = bundle.call_and_save(operator, call).await;
    if !destroyed && matches!(destination, Err(CliError::OutcomeUnknown(_))) && operator.output.is_table() {
        print_note(
            "if the removal takes effect, the keys are rotated and their recovery bundle is lost; in that case \
             run `woadctl cluster rotate-key --bundle FILE` before you rely on a backup",
        );
    }
    let (file, rotates) = match destination? {
        BundleDestination::None => (None, false),
        BundleDestination::Stdout => (None, true),
        BundleDestination::File(path, _) => (Some(path.display().to_string()), true),
    };
    let summary = json!({ "removed": node, "recovery_bundle_file": file });
    let message = match &file {
        Some(file) => format!("node {node} is removed; new recovery bundle in {file}\n"),
        None => format!("node {node} is removed\n"),
    };
    // Without a file, the bundle went to standard output, so everything else must go to standard error.
    if file.is_some() || !rotates {
        operator.output.print(&summary, |_| message.clone())?;
    } else {
        print_note(message.trim_end());
    }
    if rotates {
        print_note(
            "the cluster key and the CA rotate automatically; `woadctl cluster status` shows which nodes are \
             pending. Until then, a copy of the removed node's data and keys still gives access to the cluster",
        );
    }
    if let Ok(status) = operator.call(ApiCall::new(&STATUS, &[])).await {
        if array_field(&status, "members").iter().any(|member| member.get("id").and_then(Value::as_u64) == Some(node)) {
            print_note(
                "the removal is recorded, and takes effect once the remaining voters have committed it; check \
                 `woadctl cluster status` on one of them",
            );
        } else {
            warn_about_even_voters(&status);
        }
    }
    Ok(())
}
