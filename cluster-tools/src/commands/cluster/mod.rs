//! `woadctl cluster`: manages the cluster, its members and its keys.

mod bundle;
mod compact;
pub(super) mod doctor;
pub(super) mod recover;
mod rejoin;
mod remove;
mod replace;
mod reverted;
mod rotate;
pub(super) mod status;
mod verify;
mod voters;

use std::path::PathBuf;

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::Secret;
use woad_admin_api::cluster::{
    CONFIRM_CUSTODY, INIT, JOIN, JoinClusterRequest, ROTATE_CA, ROTATE_KEY, TRANSFER, TransferLeadershipRequest,
};
use zeroize::Zeroizing;

use super::OperatorContext;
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
    /// Review the access restrictions that a restore has reverted.
    #[command(subcommand)]
    RevertedRestriction(reverted::RevertedRestrictionCommand),
    /// Superseded by `cluster reverted-restriction list` and `acknowledge`.
    #[command(hide = true)]
    Reverted(reverted::ListRevertedArgs),
    /// Remove a member. It can no longer connect to the other nodes, and the keys that it knows are rotated unless it
    /// was destroyed.
    Remove(remove::RemoveNodeArgs),
    /// Replace a member: create a join token, wait for the new node to take over, and remove the old one. Run it again
    /// to resume after an interruption.
    Replace(replace::ReplaceNodeArgs),
    /// Promote a read replica to a voter.
    Promote(voters::PromoteNodeArgs),
    /// Demote a voter to a read replica, which keeps all data and serves every request but does not vote.
    Demote(voters::DemoteNodeArgs),
    /// Remove a damaged member, and create the token with which it joins again as a new member (run `woad rejoin` on
    /// it).
    Rejoin(rejoin::RejoinNodeArgs),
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
    /// Remove deleted data from the disks of all nodes, one node at a time. Exits with code 1 if it may remain on any.
    Compact(compact::CompactClusterArgs),
}

#[derive(Args)]
pub(crate) struct JoinClusterArgs {
    /// File with a token from `woadctl token create join` on a member; - for standard input. Default: prompt for the
    /// token without echo.
    #[arg(long, value_name = "FILE")]
    token_file: Option<PathBuf>,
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
        ClusterCommand::RevertedRestriction(command) => reverted::run(operator, command).await,
        ClusterCommand::Reverted(args) => reverted::run(operator, args.into_command()).await,
        ClusterCommand::Remove(args) => remove::run(operator, args).await,
        ClusterCommand::Replace(args) => replace::run(operator, args).await,
        ClusterCommand::Promote(args) => voters::promote(operator, &args).await,
        ClusterCommand::Demote(args) => voters::demote(operator, &args).await,
        ClusterCommand::Rejoin(args) => rejoin::run(operator, args).await,
        ClusterCommand::RotateKey(args) => rotate::start(operator, args, &ROTATE_KEY, "cluster key").await,
        ClusterCommand::RotateCa(args) => rotate::start(operator, args, &ROTATE_CA, "authority").await,
        ClusterCommand::FinishRotation(confirmation) => rotate::finish(operator, &confirmation).await,
        ClusterCommand::Recover(args) => recover::run(operator, args).await,
        ClusterCommand::Transfer(args) => {
            let call = ApiCall::with_body(&TRANSFER, &[], &TransferLeadershipRequest { to: args.to });
            operator
                .call_and_show(call, |response| format!("node {} is the leader\n", format_cell(response, "leader")))
                .await
        }
        ClusterCommand::Verify(args) => verify::run(operator, args).await,
        ClusterCommand::Compact(args) => compact::run(operator, &args).await,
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
