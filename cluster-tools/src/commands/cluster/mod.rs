//! `woadctl cluster …`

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
    /// Make a cluster of one node that belongs to none, and hand out its recovery bundle.
    Init(BundleArgs),
    /// Let this machine's node, which belongs to no cluster, join one.
    Join(JoinArgs),
    /// Show the cluster as one node sees it.
    #[command(aliases = ["list", "ls", "show", "get"])]
    Status,
    /// Name what an operator should see to. Exit code 1 when there is something.
    Doctor,
    /// Say that the recovery bundle is in safe custody; `doctor` asks for it until then.
    ConfirmCustody,
    /// List the changes that narrowed access and that a restore has reverted; `doctor` reports them until they are acknowledged.
    Reverted(reverted::RevertedArgs),
    /// Remove a member. A removed node can't talk to the others any more, and unless it was destroyed, what it knows of
    /// keys is made worthless.
    Remove(RemoveArgs),
    /// Put a new node in a member's place: make its join token, wait until it has taken over, remove the old one.
    /// Interrupted, it goes on where it was when it is run again.
    Replace(replace::ReplaceArgs),
    /// Let a read replica vote.
    Promote(roles::PromoteArgs),
    /// Make a voter a read replica: it keeps all data and answers every request, and votes no more.
    Demote(roles::DemoteArgs),
    /// Remove a damaged member and make the token by which it joins again as a new one (`woad rejoin` there).
    Rejoin(RejoinArgs),
    /// Give the cluster another cluster key. The old one counts until every member has the new one.
    RotateKey(BundleArgs),
    /// Give the cluster another certificate authority. Both are trusted until every member has a certificate of the new one.
    RotateCa(BundleArgs),
    /// Let rotations wait no longer for nodes that don't answer. Those can't come back as they are.
    FinishRotation(Confirmation),
    /// Make a new cluster of this machine's stopped node, when a quorum is lost for ever. Says first what is lost by it.
    Recover(recover::RecoverArgs),
    /// Hand leadership on.
    Transfer(TransferArgs),
    /// Compare the replicas, all of their state. Exit code 1 unless all are equal.
    Verify(verify::VerifyArgs),
}

#[derive(Args)]
pub(crate) struct JoinArgs {
    /// File with a token that `woadctl token create join` made at a member; - for standard input. Without it, the token is
    /// asked for, unseen.
    #[arg(long, value_name = "FILE")]
    token_file: Option<PathBuf>,
}

#[derive(Args)]
pub(crate) struct RemoveArgs {
    /// The member's id.
    node: u64,
    #[command(flatten)]
    keys: KeysArgs,
    #[command(flatten)]
    confirmation: Confirmation,
}

/// What becomes of the keys that a removed member knows.
#[derive(Args)]
pub(crate) struct KeysArgs {
    /// The member's data and keys are known to be destroyed. Without this, cluster key and authority are rotated, and a new
    /// recovery bundle is shown.
    #[arg(long, conflicts_with = "bundle")]
    destroyed: bool,
    #[command(flatten)]
    bundle: BundleArgs,
}

#[derive(Args)]
pub(crate) struct RejoinArgs {
    /// The damaged member's id. It comes back under another one.
    node: u64,
    /// How long the token is good for: 30m, 2h; at most 7d.
    #[arg(long, value_name = "TIME", default_value = "1h", value_parser = whole_seconds)]
    ttl: Duration,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Args)]
pub(crate) struct TransferArgs {
    /// Who shall lead. Default: the voter that is most caught up.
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

/// Joins, and shows the node that this one has become.
pub(super) async fn join(operator: &Operator, token: Zeroizing<String>) -> Result<(), Failure> {
    let answer = operator.call(Call::send(&JOIN, &[], &JoinCluster { token: Secret(token) })).await?;
    operator.output.show(&answer, |answer| {
        let (node, cluster) = (cell(answer, "node"), cell(answer, "cluster_id"));
        format!("this is node {node} of cluster {cluster} now; once it has copied the data, it takes part\n")
    })
}

/// Sends a request whose answer may hold a recovery bundle, writes that to a new file, and returns the file's path.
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
                format!("cluster {} is made; recovery bundle in {file}\n", cell(shown, "cluster_id"))
            })
        }
    }
}

async fn remove(operator: &Operator, args: RemoveArgs) -> Result<(), Failure> {
    let RemoveArgs { node, keys, confirmation } = args;
    confirm_member(operator, &confirmation, node, &format!("Remove node {node}? It can't come back with its data."))
        .await?;
    take_out(operator, node, keys).await
}

/// Asks the operator about a member, once the cluster has shown that there is one.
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

/// Removes a member that the operator has agreed to lose, and keeps the new recovery bundle, if there is one.
async fn take_out(operator: &Operator, node: u64, keys: KeysArgs) -> Result<(), Failure> {
    let KeysArgs { destroyed, bundle } = keys;
    let call = Call::ask(&REMOVE, &[&node.to_string()]);
    let call = if destroyed { call.with("destroyed", "true") } else { call };
    let kept = bundle.keep(operator, call).await;
    if !destroyed && matches!(kept, Err(Failure::Unknown(_))) && operator.output.is_table() {
        note(
            "if the removal takes effect, the keys rotate and their recovery bundle is lost: then run `woadctl cluster \
            rotate-key --bundle FILE` before you rely on a backup",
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
            "cluster key and authority rotate by themselves; `woadctl cluster status` tells for whom they wait. Until \
            then a copy of its data and keys still opens the cluster",
        );
    }
    if let Ok(status) = operator.call(Call::ask(&STATUS, &[])).await {
        if list(&status, "members").iter().any(|member| member.get("id").and_then(Value::as_u64) == Some(node)) {
            note(
                "the removal is recorded, and takes effect once the remaining voters have committed it: check `woadctl \
                cluster status` at one of them",
            );
        } else {
            warn_of_even(&status);
        }
    }
    Ok(())
}

async fn rejoin(operator: &Operator, args: RejoinArgs) -> Result<(), Failure> {
    let node = args.node;
    let question = format!("Remove node {node} and let it join again as a new one? Its data are given up.");
    confirm_member(operator, &args.confirmation, node, &question).await?;
    let status = operator.call(Call::ask(&STATUS, &[])).await?;
    let old = list(&status, "members").iter().find(|member| member.get("id").and_then(Value::as_u64) == Some(node));
    // A node of an earlier version doesn't know the field.
    let reader = old.and_then(|old| old.get("reader")?.as_bool()).filter(|reader| *reader);
    // The node stays on the operator's machine, so its keys are not lost to strangers and need no rotation.
    match operator.call(Call::ask(&REMOVE, &[&node.to_string()]).with("destroyed", "true")).await {
        Ok(_) => note(&format!("node {node} is removed")),
        // An earlier run removed it, and its token was lost or has expired.
        Err(failure) if failure.is_kind("no-such-member") => note(&format!("node {node} is no member any more")),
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
    note(&format!("the {what} rotates by itself; `woadctl cluster status` tells for whom it waits"));
    Ok(())
}

async fn finish_rotation(operator: &Operator, confirmation: &Confirmation) -> Result<(), Failure> {
    confirmation.ask("Wait no longer for nodes that don't answer? They can't come back as they are.")?;
    let left = |answer: &Value| -> String {
        let nodes: Vec<String> = list(answer, "left_behind").iter().map(ToString::to_string).collect();
        format!("left behind: node {}; remove them, then they may join again\n", nodes.join(", "))
    };
    operator.tell(Call::ask(&FINISH_ROTATION, &[]), left).await
}

/// The number of members that vote.
pub(super) fn voters(status: &Value) -> usize {
    list(status, "members").iter().filter(|member| is(member, "voter")).count()
}

/// Warns of an even number of voters: it tolerates no more failures than one voter less.
fn warn_of_even(status: &Value) {
    let voters = voters(status);
    if voters > 0 && voters.is_multiple_of(2) {
        let (tolerated, fewer) = (voters / 2 - 1, voters - 1);
        note(&format!("{voters} voters tolerate {tolerated} failures, as many as {fewer}: add one, or remove one"));
    }
}
