//! `woadctl cluster`: manages the cluster, its members and its keys.

mod bundle;
pub(super) mod doctor;
pub(super) mod recover;
mod replace;
mod reverted;
mod roles;
pub(super) mod status;
mod verify;

use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::cluster::{
    CONFIRM_CUSTODY, CREATE_JOIN_TOKEN, FINISH_ROTATION, INIT, JOIN, JoinCluster, JoinToken, REMOVE, ROTATE_CA,
    ROTATE_KEY, STATUS, TRANSFER, Transfer,
};
use woad_admin_api::{Endpoint, Secret};
use zeroize::Zeroizing;

use super::Operator;
use super::token::whole_seconds;
use crate::admin::Call;
use crate::confirm::Confirmation;
use crate::failure::Failure;
use crate::output::note;
use crate::password;
use crate::table::{cell, is, list};
use bundle::{BundleArgs, Kept};

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Create a single-node cluster on a node that is not yet a member of one, and output its recovery bundle.
    Init(BundleArgs),
    /// Join this machine's node, which is not yet a member of a cluster, to an existing one.
    Join(JoinArgs),
    /// Show the cluster status, as seen by one node.
    #[command(aliases = ["list", "ls", "show", "get"])]
    Status,
    /// Check the cluster for problems that need an operator. Exits with code 1 if there are any.
    Doctor,
    /// Confirm that the recovery bundle is stored safely. `doctor` reports a finding until you do.
    ConfirmCustody,
    /// List the access restrictions that a restore has reverted. `doctor` reports them until they are acknowledged.
    Reverted(reverted::RevertedArgs),
    /// Remove a member. It can no longer connect to the other nodes, and the keys that it knows are rotated unless it
    /// was destroyed.
    Remove(RemoveArgs),
    /// Replace a member: create a join token, wait for the new node to take over, and remove the old one. Run it again
    /// to resume after an interruption.
    Replace(replace::ReplaceArgs),
    /// Promote a read replica to a voter.
    Promote(roles::PromoteArgs),
    /// Demote a voter to a read replica, which keeps all data and serves every request but does not vote.
    Demote(roles::DemoteArgs),
    /// Remove a damaged member, and create the token with which it joins again as a new member (run `woad rejoin` on
    /// it).
    Rejoin(RejoinArgs),
    /// Rotate the cluster key. The old key stays valid until every member has the new one.
    RotateKey(BundleArgs),
    /// Rotate the cluster's certificate authority (CA). Both are trusted until every member has a certificate from the
    /// new one.
    RotateCa(BundleArgs),
    /// Finish pending rotations without the nodes that do not respond. Those nodes must then be removed before they can
    /// join again.
    FinishRotation(Confirmation),
    /// Create a new cluster from this machine's stopped node after the quorum is permanently lost. Shows what will be
    /// lost first.
    Recover(recover::RecoverArgs),
    /// Transfer leadership to another node.
    Transfer(TransferArgs),
    /// Compare the entire state of all replicas. Exits with code 1 unless they are all equal.
    Verify(verify::VerifyArgs),
}

#[derive(Args)]
pub(crate) struct JoinArgs {
    /// File with a token from `woadctl token create join` on a member; - for standard input. Default: prompt for the
    /// token without echo.
    #[arg(long, value_name = "FILE")]
    token_file: Option<PathBuf>,
}

#[derive(Args)]
pub(crate) struct RemoveArgs {
    /// Node ID of the member.
    node: u64,
    #[command(flatten)]
    keys: KeysArgs,
    #[command(flatten)]
    confirmation: Confirmation,
}

/// Controls the rotation of the keys that a removed member knows.
#[derive(Args)]
pub(crate) struct KeysArgs {
    /// The member's data and keys are known to be destroyed. Without this, the cluster key and the CA are rotated, and
    /// a new recovery bundle is issued.
    #[arg(long, conflicts_with = "bundle")]
    destroyed: bool,
    #[command(flatten)]
    bundle: BundleArgs,
}

#[derive(Args)]
pub(crate) struct RejoinArgs {
    /// Node ID of the damaged member. It joins again with a new ID.
    node: u64,
    /// Lifetime of the join token, such as 30m or 2h; at most 7d.
    #[arg(long, value_name = "TIME", default_value = "1h", value_parser = whole_seconds)]
    ttl: Duration,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Args)]
pub(crate) struct TransferArgs {
    /// Node ID of the new leader. Default: the most up-to-date voter.
    #[arg(long, value_name = "NODE")]
    to: Option<u64>,
}

pub(crate) async fn run(operator: &Operator, command: Command) -> Result<(), Failure> {
    match command {
        Command::Init(args) => init(operator, args).await,
        Command::Join(args) => {
            let token = match &args.token_file {
                Some(file) => password::from_file(file)?,
                None => password::ask("Join token")?,
            };
            join(operator, token).await
        }
        Command::Status => status::run(operator).await,
        Command::Doctor => doctor::run(operator).await,
        Command::ConfirmCustody => {
            let call = Call::ask(&CONFIRM_CUSTODY, &[]);
            operator.tell(call, |_| "custody of the recovery bundle is confirmed\n".to_owned()).await
        }
        Command::Reverted(args) => reverted::run(operator, &args).await,
        Command::Remove(args) => remove(operator, args).await,
        Command::Replace(args) => replace::run(operator, args).await,
        Command::Promote(args) => roles::promote(operator, &args).await,
        Command::Demote(args) => roles::demote(operator, &args).await,
        Command::Rejoin(args) => rejoin(operator, args).await,
        Command::RotateKey(args) => rotate(operator, args, &ROTATE_KEY, "cluster key").await,
        Command::RotateCa(args) => rotate(operator, args, &ROTATE_CA, "authority").await,
        Command::FinishRotation(confirmation) => finish_rotation(operator, &confirmation).await,
        Command::Recover(args) => recover::run(operator, args).await,
        Command::Transfer(args) => {
            let call = Call::send(&TRANSFER, &[], &Transfer { to: args.to });
            operator.tell(call, |answer| format!("node {} leads\n", cell(answer, "leader"))).await
        }
        Command::Verify(args) => verify::run(operator, args).await,
    }
}

/// Joins a cluster and prints the new node's ID.
pub(super) async fn join(operator: &Operator, token: Zeroizing<String>) -> Result<(), Failure> {
    let answer = operator.call(Call::send(&JOIN, &[], &JoinCluster { token: Secret(token) })).await?;
    operator.output.show(&answer, |answer| {
        let (node, cluster) = (cell(answer, "node"), cell(answer, "cluster_id"));
        format!("this is now node {node} of cluster {cluster}; it takes part once it has copied the data\n")
    })
}

/// Sends a request whose response may contain a recovery bundle, writes the bundle to a new file, and returns the
/// file's path.
pub(super) async fn keep_bundle(operator: &Operator, file: PathBuf, call: Call) -> Result<Option<PathBuf>, Failure> {
    match BundleArgs::to(file).keep(operator, call).await? {
        Kept::File(path, _) => Ok(Some(path)),
        Kept::Shown | Kept::None => Ok(None),
    }
}

async fn init(operator: &Operator, args: BundleArgs) -> Result<(), Failure> {
    match args.keep(operator, Call::ask(&INIT, &[])).await? {
        Kept::None => Err(Failure::Answer),
        Kept::Shown => Ok(()),
        Kept::File(path, bundle) => {
            let file = path.display().to_string();
            let shown = json!({ "cluster_id": bundle.get("cluster_id"), "recovery_bundle_file": file });
            operator.output.show(&shown, |shown| {
                format!("cluster {} created; recovery bundle in {file}\n", cell(shown, "cluster_id"))
            })
        }
    }
}

async fn remove(operator: &Operator, args: RemoveArgs) -> Result<(), Failure> {
    let RemoveArgs { node, keys, confirmation } = args;
    confirm_member(operator, &confirmation, node, &format!("Remove node {node}? It cannot rejoin with its data."))
        .await?;
    take_out(operator, node, keys).await
}

/// Checks that a member exists, then asks for confirmation.
async fn confirm_member(
    operator: &Operator,
    confirmation: &Confirmation,
    node: u64,
    question: &str,
) -> Result<(), Failure> {
    let is_it = |member: &Value| member.get("id").and_then(Value::as_u64) == Some(node);
    let what = (&*format!("node {node} in this cluster"), "cluster status");
    operator.confirm_listed(confirmation, (Call::ask(&STATUS, &[]), "members"), is_it, what, question).await
}

/// Removes a member after the operator has confirmed, and saves the new recovery bundle if there is one.
async fn take_out(operator: &Operator, node: u64, keys: KeysArgs) -> Result<(), Failure> {
    let KeysArgs { destroyed, bundle } = keys;
    let call = Call::ask(&REMOVE, &[&node.to_string()]);
    let call = if destroyed { call.with("destroyed", "true") } else { call };
    let kept = bundle.keep(operator, call).await;
    if !destroyed && matches!(kept, Err(Failure::Unknown(_))) && operator.output.is_table() {
        note(
            "if the removal takes effect, the keys are rotated and their recovery bundle is lost; in that case \
             run `woadctl cluster rotate-key --bundle FILE` before you rely on a backup",
        );
    }
    let (file, rotates) = match kept? {
        Kept::None => (None, false),
        Kept::Shown => (None, true),
        Kept::File(path, _) => (Some(path.display().to_string()), true),
    };
    let shown = json!({ "removed": node, "recovery_bundle_file": file });
    let said = match &file {
        Some(file) => format!("node {node} is removed; new recovery bundle in {file}\n"),
        None => format!("node {node} is removed\n"),
    };
    // Without a file, the bundle went to standard output, so everything else must go to standard error.
    if file.is_some() || !rotates {
        operator.output.show(&shown, |_| said.clone())?;
    } else {
        note(said.trim_end());
    }
    if rotates {
        note(
            "the cluster key and the CA rotate automatically; `woadctl cluster status` shows which nodes are \
             pending. Until then, a copy of the removed node's data and keys still gives access to the cluster",
        );
    }
    if let Ok(status) = operator.call(Call::ask(&STATUS, &[])).await {
        if list(&status, "members").iter().any(|member| member.get("id").and_then(Value::as_u64) == Some(node)) {
            note(
                "the removal is recorded, and takes effect once the remaining voters have committed it; check \
                 `woadctl cluster status` on one of them",
            );
        } else {
            warn_of_even(&status);
        }
    }
    Ok(())
}

async fn rejoin(operator: &Operator, args: RejoinArgs) -> Result<(), Failure> {
    let node = args.node;
    let question = format!("Remove node {node} and let it join again as a new member? Its data will be discarded.");
    confirm_member(operator, &args.confirmation, node, &question).await?;
    let status = operator.call(Call::ask(&STATUS, &[])).await?;
    let old = list(&status, "members").iter().find(|member| member.get("id").and_then(Value::as_u64) == Some(node));
    // Nodes of earlier versions do not report this field.
    let reader = old.and_then(|old| old.get("reader")?.as_bool()).filter(|reader| *reader);
    // The node stays on the operator's machine, so its keys are not exposed and need no rotation.
    match operator.call(Call::ask(&REMOVE, &[&node.to_string()]).with("destroyed", "true")).await {
        Ok(_) => note(&format!("node {node} is removed")),
        // An earlier run removed the node, and its token was lost or has expired.
        Err(failure) if failure.is_kind("no-such-member") => note(&format!("node {node} is no longer a member")),
        Err(failure) => return Err(failure),
    }
    let call = Call::send(
        &CREATE_JOIN_TOKEN,
        &[],
        &JoinToken { valid_seconds: Some(args.ttl.as_secs()), reader, replaces: None },
    );
    operator.tell(call, |answer| format!("{}\n", cell(answer, "token"))).await?;
    note(
        "on the damaged node: stop the service, run `woad rejoin` with this token on standard input, start the service",
    );
    Ok(())
}

async fn rotate(operator: &Operator, args: BundleArgs, endpoint: &Endpoint, what: &str) -> Result<(), Failure> {
    match args.keep(operator, Call::ask(endpoint, &[])).await? {
        Kept::None => return Err(Failure::Answer),
        Kept::Shown => {}
        Kept::File(path, _) => {
            let file = path.display().to_string();
            let shown = json!({ "rotating": what, "recovery_bundle_file": file });
            operator
                .output
                .show(&shown, |_| format!("the {what} is being rotated; new recovery bundle in {file}\n"))?;
        }
    }
    note(&format!("the {what} rotates automatically; `woadctl cluster status` shows which nodes are pending"));
    Ok(())
}

async fn finish_rotation(operator: &Operator, confirmation: &Confirmation) -> Result<(), Failure> {
    confirmation.ask("Stop waiting for the nodes that do not respond? They must then be removed before they can join again.")?;
    let left = |answer: &Value| -> String {
        let nodes: Vec<String> = list(answer, "left_behind").iter().map(ToString::to_string).collect();
        format!("left behind: node {}; remove them, then they can join again\n", nodes.join(", "))
    };
    operator.tell(Call::ask(&FINISH_ROTATION, &[]), left).await
}

/// Returns the number of voting members.
pub(super) fn voters(status: &Value) -> usize {
    list(status, "members").iter().filter(|member| is(member, "voter")).count()
}

/// Warns if the number of voters is even, which tolerates no more failures than one voter fewer.
fn warn_of_even(status: &Value) {
    let voters = voters(status);
    if voters > 0 && voters.is_multiple_of(2) {
        let (tolerated, fewer) = (voters / 2 - 1, voters - 1);
        note(&format!("{voters} voters tolerate {tolerated} failures, no more than {fewer} voters do: add one, or remove one"));
    }
}
