//! `woadctl cluster`: manages the cluster, its members and its keys.

mod bundle;
pub(super) mod doctor;
pub(super) mod recover;
mod replace;
mod reverted;
pub(super) mod status;
mod verify;
mod voters;

use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::cluster::{
    CONFIRM_CUSTODY, CREATE_JOIN_TOKEN, CreateJoinTokenRequest, FINISH_ROTATION, INIT, JOIN, JoinClusterRequest,
    REMOVE, ROTATE_CA, ROTATE_KEY, STATUS, TRANSFER, TransferLeadershipRequest,
};
use woad_admin_api::{Endpoint, Secret};
use zeroize::Zeroizing;

use super::duration_parsers::parse_whole_seconds;
use super::{OperatorContext, not_found_error};
use crate::admin::ApiCall;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::output::print_note;
use crate::password;
use crate::table::{array_field, format_cell, is_true};
use crate::units::pluralise;
use bundle::{BundleDestination, RecoveryBundleArgs};

#[derive(Subcommand)]
pub(crate) enum ClusterCommand {
    /// Create a single-node cluster on a node that is not yet a member of one, and output its recovery bundle.
    Init(RecoveryBundleArgs),
    /// Join this machine's node, which is not yet a member of a cluster, to an existing one.
    Join(JoinClusterArgs),
    /// Show the cluster status, as seen by one node.
    #[command(aliases = ["list", "ls", "show", "get"])]
    Status,
    /// Check the cluster for problems that need an operator. Exits with code 1 if there are any.
    Doctor,
    /// Confirm that the recovery bundle is stored safely. `doctor` reports a finding until you do.
    ConfirmCustody,
    /// List the access restrictions that a restore has reverted. `doctor` reports them until they are acknowledged.
    Reverted(reverted::ListRevertedArgs),
    /// Remove a member. It can no longer connect to the other nodes, and the keys that it knows are rotated unless it
    /// was destroyed.
    Remove(RemoveNodeArgs),
    /// Replace a member: create a join token, wait for the new node to take over, and remove the old one. Run it again
    /// to resume after an interruption.
    Replace(replace::ReplaceNodeArgs),
    /// Promote a read replica to a voter.
    Promote(voters::PromoteNodeArgs),
    /// Demote a voter to a read replica, which keeps all data and serves every request but does not vote.
    Demote(voters::DemoteNodeArgs),
    /// Remove a damaged member, and create the token with which it joins again as a new member (run `woad rejoin` on
    /// it).
    Rejoin(RejoinNodeArgs),
    /// Rotate the cluster key. The old key stays valid until every member has the new one.
    RotateKey(RecoveryBundleArgs),
    /// Rotate the cluster's certificate authority (CA). Both are trusted until every member has a certificate from the
    /// new one.
    RotateCa(RecoveryBundleArgs),
    /// Finish pending rotations without the nodes that do not respond. Those nodes must then be removed before they can
    /// join again.
    FinishRotation(ConfirmationArgs),
    /// Create a new cluster from this machine's stopped node after the quorum is permanently lost. Shows what will be
    /// lost first.
    Recover(recover::RecoverClusterArgs),
    /// Transfer leadership to another node.
    Transfer(TransferLeadershipArgs),
    /// Compare the entire state of all replicas. Exits with code 1 unless they are all equal.
    Verify(verify::VerifyReplicasArgs),
}

#[derive(Args)]
pub(crate) struct JoinClusterArgs {
    /// File with a token from `woadctl token create join` on a member; - for standard input. Default: prompt for the
    /// token without echo.
    #[arg(long, value_name = "FILE")]
    token_file: Option<PathBuf>,
}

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

#[derive(Args)]
pub(crate) struct TransferLeadershipArgs {
    /// Node ID of the new leader. Default: the most up-to-date voter.
    #[arg(long, value_name = "NODE")]
    to: Option<u64>,
}

pub(crate) async fn run(operator: &OperatorContext, command: ClusterCommand) -> Result<(), CliError> {
    match command {
        ClusterCommand::Init(args) => init(operator, args).await,
        ClusterCommand::Join(args) => {
            let token = match &args.token_file {
                Some(file) => password::from_file(file)?,
                None => password::prompt_secret("Join token")?,
            };
            join(operator, token).await
        }
        ClusterCommand::Status => status::run(operator).await,
        ClusterCommand::Doctor => doctor::run(operator).await,
        ClusterCommand::ConfirmCustody => {
            let call = ApiCall::new(&CONFIRM_CUSTODY, &[]);
            operator.call_and_show(call, |_| "custody of the recovery bundle is confirmed\n".to_owned()).await
        }
        ClusterCommand::Reverted(args) => reverted::run(operator, &args).await,
        ClusterCommand::Remove(args) => remove(operator, args).await,
        ClusterCommand::Replace(args) => replace::run(operator, args).await,
        ClusterCommand::Promote(args) => voters::promote(operator, &args).await,
        ClusterCommand::Demote(args) => voters::demote(operator, &args).await,
        ClusterCommand::Rejoin(args) => rejoin(operator, args).await,
        ClusterCommand::RotateKey(args) => rotate(operator, args, &ROTATE_KEY, "cluster key").await,
        ClusterCommand::RotateCa(args) => rotate(operator, args, &ROTATE_CA, "authority").await,
        ClusterCommand::FinishRotation(confirmation) => finish_rotation(operator, &confirmation).await,
        ClusterCommand::Recover(args) => recover::run(operator, args).await,
        ClusterCommand::Transfer(args) => {
            let call = ApiCall::with_body(&TRANSFER, &[], &TransferLeadershipRequest { to: args.to });
            operator
                .call_and_show(call, |response| format!("node {} is the leader\n", format_cell(response, "leader")))
                .await
        }
        ClusterCommand::Verify(args) => verify::run(operator, args).await,
    }
}

/// Joins a cluster and prints the new node's ID.
pub(super) async fn join(operator: &OperatorContext, token: Zeroizing<String>) -> Result<(), CliError> {
    let response = operator.call(ApiCall::with_body(&JOIN, &[], &JoinClusterRequest { token: Secret(token) })).await?;
    operator.output.print(&response, |response| {
        let node = format_cell(response, "node");
        let cluster = format_cell(response, "cluster_id");
        format!("this is now node {node} of cluster {cluster}; it takes part once it has copied the data\n")
    })
}

/// Sends a request whose response may contain a recovery bundle, writes the bundle to a new file, and returns the
/// file's path.
pub(super) async fn call_and_save_bundle(
    operator: &OperatorContext,
    file: PathBuf,
    call: ApiCall,
) -> Result<Option<PathBuf>, CliError> {
    match RecoveryBundleArgs::for_file(file).call_and_save(operator, call).await? {
        BundleDestination::File(path, _) => Ok(Some(path)),
        BundleDestination::Stdout | BundleDestination::None => Ok(None),
    }
}

async fn init(operator: &OperatorContext, args: RecoveryBundleArgs) -> Result<(), CliError> {
    match args.call_and_save(operator, ApiCall::new(&INIT, &[])).await? {
        BundleDestination::None => Err(CliError::InvalidResponse),
        BundleDestination::Stdout => Ok(()),
        BundleDestination::File(path, bundle) => {
            let file = path.display().to_string();
            let summary = json!({ "cluster_id": bundle.get("cluster_id"), "recovery_bundle_file": file });
            operator.output.print(&summary, |summary| {
                format!("cluster {} created; recovery bundle in {file}\n", format_cell(summary, "cluster_id"))
            })
        }
    }
}

async fn remove(operator: &OperatorContext, args: RemoveNodeArgs) -> Result<(), CliError> {
    let RemoveNodeArgs { node, keys, confirmation } = args;
    confirm_member(operator, &confirmation, node, &format!("Remove node {node}? It cannot rejoin with its data."))
        .await?;
    remove_member(operator, node, keys).await
}

/// Checks that a member exists, then asks for confirmation.
async fn confirm_member(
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
async fn remove_member(operator: &OperatorContext, node: u64, keys: KeyRotationArgs) -> Result<(), CliError> {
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

async fn rejoin(operator: &OperatorContext, args: RejoinNodeArgs) -> Result<(), CliError> {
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

async fn rotate(
    operator: &OperatorContext,
    args: RecoveryBundleArgs,
    endpoint: &Endpoint,
    key_kind: &str,
) -> Result<(), CliError> {
    let label = key_label(key_kind);
    match args.call_and_save(operator, ApiCall::new(endpoint, &[])).await? {
        BundleDestination::None => return Err(CliError::InvalidResponse),
        BundleDestination::Stdout => {}
        BundleDestination::File(path, _) => {
            let file = path.display().to_string();
            let summary = json!({ "rotating": key_kind, "recovery_bundle_file": file });
            operator
                .output
                .print(&summary, |_| format!("the {label} is being rotated; new recovery bundle in {file}\n"))?;
        }
    }
    print_note(&format!("the {label} rotation continues by itself; `woadctl cluster status` shows the pending nodes"));
    Ok(())
}

/// Returns the display name of a rotated key. JSON output calls the CA `authority`.
fn key_label(key_kind: &str) -> &str {
    if key_kind == "authority" { "CA" } else { key_kind }
}

async fn finish_rotation(operator: &OperatorContext, confirmation: &ConfirmationArgs) -> Result<(), CliError> {
    confirmation.confirm(
        "Stop waiting for the nodes that do not respond? They must then be removed before they can join again.",
    )?;
    let render = |response: &Value| -> String {
        let nodes: Vec<String> = array_field(response, "left_behind").iter().map(ToString::to_string).collect();
        format!("nodes without the new keys: {}; remove them, then they can join again\n", nodes.join(", "))
    };
    operator.call_and_show(ApiCall::new(&FINISH_ROTATION, &[]), render).await
}

/// Returns the number of voting members.
pub(super) fn count_voters(status: &Value) -> usize {
    array_field(status, "members").iter().filter(|member| is_true(member, "voter")).count()
}

/// Warns if the number of voters is even, which tolerates no more failures than one voter fewer.
fn warn_about_even_voters(status: &Value) {
    let voters = count_voters(status);
    if voters > 0 && voters.is_multiple_of(2) {
        let tolerated = pluralise(voters / 2 - 1, "failure");
        let fewer = pluralise(voters - 1, "voter");
        print_note(&format!("{voters} voters tolerate {tolerated}, the same as {fewer}: add a voter, or remove one"));
    }
}
