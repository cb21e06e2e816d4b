//! `woadctl setup`: makes an installed host a node, of a new cluster or of one that is there.

mod answers;
mod files;
mod service;

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use clap::Args;
use serde_json::{Value, json};
use woad_admin_api::cluster::{INIT, STATUS};
use woad_admin_api::realm::{CREATE, CreateRealm, LIST};
use woad_admin_api::user::{CREATE_ADMINISTRATOR, CreateAdministrator};

use super::{Operator, cluster};
use crate::admin::Call;
use crate::failure::Failure;
use crate::output::note;
use crate::table::{cell, is, list};
use answers::Answers;
use service::Service;

/// How long a started node may take until it answers, and a joined one until it has copied the data.
const PATIENCE: Duration = Duration::from_secs(600);
const LOOK: Duration = Duration::from_millis(200);

/// What is not given is asked for, at a terminal.
#[derive(Args)]
pub(crate) struct SetupArgs {
    /// The name by which people reach the service: iam.example.org. It also becomes the issuer of its realm.
    #[arg(long, value_name = "NAME", conflicts_with = "join_token_file")]
    name: Option<String>,
    /// PEM file with the certificate for that name, and with those that lead to its authority.
    #[arg(long, value_name = "FILE")]
    certificate: Option<PathBuf>,
    /// PEM file with its private key.
    #[arg(long, value_name = "FILE")]
    key: Option<PathBuf>,
    /// Make this host the first node of a new cluster.
    #[arg(long, conflicts_with = "join_token_file")]
    first: bool,
    /// Join a cluster: file with a token that `woadctl token create join` made at one of its nodes; - for standard input.
    #[arg(long, value_name = "FILE")]
    join_token_file: Option<PathBuf>,
    /// This host's own name or address and its port, as other nodes reach it. Default: its full name, and port 7443.
    #[arg(long, value_name = "HOST:PORT")]
    peer: Option<String>,
    /// The realm's id in commands. Default: a part of the service's name.
    #[arg(long = "realm-id", value_name = "ID", conflicts_with = "join_token_file")]
    realm_id: Option<String>,
    /// The first administrator's user name.
    #[arg(long, value_name = "NAME", default_value = "admin", conflicts_with = "join_token_file")]
    admin: String,
    /// Their e-mail address.
    #[arg(
        long,
        value_name = "MAIL",
        default_value = "",
        hide_default_value = true,
        conflicts_with = "join_token_file"
    )]
    admin_email: String,
    /// A new file for the recovery bundle.
    #[arg(
        long,
        value_name = "FILE",
        default_value = "/root/woad-recovery-bundle.json",
        conflicts_with = "join_token_file"
    )]
    bundle: PathBuf,
    /// The node's configuration. One that is there stays as it is.
    #[arg(long, value_name = "FILE", default_value = "/etc/woad/woad.toml")]
    config: PathBuf,
}

/// The state of this host.
enum Host {
    /// Nothing answers.
    Silent,
    /// A node runs that waits to be told what to become.
    Waiting,
    /// It is a member.
    Member(Value),
}

async fn host(operator: &Operator) -> Result<Host, Failure> {
    match operator.call(Call::ask(&STATUS, &[])).await {
        Ok(status) => Ok(Host::Member(status)),
        Err(Failure::Unreachable { .. } | Failure::Unavailable(_)) => Ok(Host::Silent),
        Err(failure) if failure.is_kind("uninitialised") => Ok(Host::Waiting),
        Err(failure) => Err(failure),
    }
}

/// Waits until the node is something else than silent, and for a member until `wanted` holds for it.
async fn becomes(operator: &Operator, wanted: impl Fn(&Host) -> bool) -> Result<Host, Failure> {
    let began = Instant::now();
    loop {
        let host = host(operator).await?;
        if wanted(&host) {
            return Ok(host);
        }
        if began.elapsed() > PATIENCE {
            return Err(Failure::Stopped(
                "the node does not get ready; its log tells why: journalctl -u woad".to_owned(),
            ));
        }
        tokio::time::sleep(LOOK).await;
    }
}

pub(crate) async fn run(operator: &Operator, args: SetupArgs) -> Result<(), Failure> {
    let host = host(operator).await?;
    if let Host::Member(status) = &host {
        return already(operator, &args, status).await;
    }
    let answers = Answers::get(&args)?;
    files::configure(&args.config, &answers)?;
    let service = Service::of(&args.config);
    service.check()?;
    service.start(matches!(host, Host::Waiting))?;
    becomes(operator, |host| !matches!(host, Host::Silent)).await?;
    let Some(token) = answers.join_token else { return first(operator, &args, &answers).await };
    cluster::join(operator, token).await?;
    becomes(operator, |host| matches!(host, Host::Member(status) if takes_part(status))).await.map(drop)
}

/// Whether the asked node has all data: it votes, or is there to read.
fn takes_part(status: &Value) -> bool {
    let own = list(status, "members").iter().find(|member| member.get("id") == status.get("node"));
    own.is_some_and(|own| is(own, "voter") || is(own, "reader"))
}

fn show_member(operator: &Operator, status: &Value) -> Result<(), Failure> {
    let shown = json!({ "node": status.get("node"), "cluster_id": status.get("cluster_id") });
    operator.output.show(&shown, |shown| {
        format!("this host is node {} of cluster {}\n", cell(shown, "node"), cell(shown, "cluster_id"))
    })
}

/// This host is a node already. Run again with the same answers, the command changes nothing; but it makes the realm if an
/// earlier run was interrupted before that.
async fn already(operator: &Operator, args: &SetupArgs, status: &Value) -> Result<(), Failure> {
    let alone = cluster::voters(status) == 1;
    if args.join_token_file.is_some() {
        if alone {
            let id = cell(status, "cluster_id");
            return Err(Failure::Stopped(format!(
                "this host is a cluster of its own ({id}), so it can't join another one. If nobody needs its data: stop the \
                 node, move what is in its data folder (/var/lib/woad) away, and run this again"
            )));
        }
        return show_member(operator, status);
    }
    let realms = operator.call(Call::ask(&LIST, &[])).await?;
    if !list(&realms, "realms").is_empty() || args.name.is_none() {
        return show_member(operator, status);
    }
    begin(operator, args, &Answers::get(args)?, None).await
}

/// Makes the cluster.
async fn first(operator: &Operator, args: &SetupArgs, answers: &Answers) -> Result<(), Failure> {
    let bundle = cluster::keep_bundle(operator, args.bundle.clone(), Call::ask(&INIT, &[])).await?;
    begin(operator, args, answers, bundle.as_deref()).await
}

/// Makes the first realm and its administrator.
async fn begin(operator: &Operator, args: &SetupArgs, answers: &Answers, bundle: Option<&Path>) -> Result<(), Failure> {
    let issuer = format!("https://{}", answers.name);
    let (id, settings) = (answers.realm_id.clone(), woad_admin_api::Object::default());
    let realm = CreateRealm { id, issuer, hosts: Vec::new(), display_name: String::new(), settings };
    operator.call(Call::send(&CREATE, &[], &realm)).await?;
    let administrator = CreateAdministrator {
        user_name: args.admin.clone(),
        email: args.admin_email.clone(),
        given: String::new(),
        family: String::new(),
        another: false,
    };
    let made = operator.call(Call::send(&CREATE_ADMINISTRATOR, &[&realm.id], &administrator)).await?;
    let shown = json!({
        "address": format!("{}/account", realm.issuer),
        "administrator": args.admin,
        "password_url": made.get("url"),
        "password_url_expires_ms": made.get("expires_ms"),
        "realm": realm.id,
        "recovery_bundle_file": bundle.map(|path| path.display().to_string()),
    });
    operator.output.show(&shown, |shown| {
        format!(
            "The service is at {}. Its first administrator, {}, sets a password here, once, until {}:\n\n  {}\n",
            cell(shown, "address"),
            cell(shown, "administrator"),
            cell(shown, "password_url_expires_ms"),
            cell(shown, "password_url"),
        )
    })?;
    note(
        "one node survives no failure. For the next ones: `woadctl token create join` here, then `woadctl setup` there",
    );
    Ok(())
}
