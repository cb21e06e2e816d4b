//! `woadctl setup`: turns a host with Woad installed into a node of a new or existing cluster.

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

/// The time that a started node may take to respond, and a joined node to copy the data.
const PATIENCE: Duration = Duration::from_secs(600);
const LOOK: Duration = Duration::from_millis(200);

/// On a terminal, missing options are prompted for.
#[derive(Args)]
pub(crate) struct SetupArgs {
    /// Public host name of the service, such as iam.example.org. It also becomes the issuer of the realm.
    #[arg(long, value_name = "NAME", conflicts_with = "join_token_file")]
    name: Option<String>,
    /// PEM file with the certificate for that name, and its chain to the CA.
    #[arg(long, value_name = "FILE")]
    certificate: Option<PathBuf>,
    /// PEM file with the certificate's private key.
    #[arg(long, value_name = "FILE")]
    key: Option<PathBuf>,
    /// Make this host the first node of a new cluster.
    #[arg(long, conflicts_with = "join_token_file")]
    first: bool,
    /// Join a cluster: file with a token from `woadctl token create join` on one of its nodes; - for standard input.
    #[arg(long, value_name = "FILE")]
    join_token_file: Option<PathBuf>,
    /// Host name or IP address, and port, at which the other nodes reach this host. Default: its fully qualified name
    /// and port 7443.
    #[arg(long, value_name = "HOST:PORT")]
    peer: Option<String>,
    /// ID of the realm, used in commands. Default: derived from the service's host name.
    #[arg(long = "realm-id", value_name = "ID", conflicts_with = "join_token_file")]
    realm_id: Option<String>,
    /// User name of the first administrator.
    #[arg(long, value_name = "NAME", default_value = "admin", conflicts_with = "join_token_file")]
    admin: String,
    /// Email address of the first administrator.
    #[arg(
        long,
        value_name = "MAIL",
        default_value = "",
        hide_default_value = true,
        conflicts_with = "join_token_file"
    )]
    admin_email: String,
    /// File to create for the recovery bundle.
    #[arg(
        long,
        value_name = "FILE",
        default_value = "/root/woad-recovery-bundle.json",
        conflicts_with = "join_token_file"
    )]
    bundle: PathBuf,
    /// Configuration file of the node. An existing configuration is left unchanged.
    #[arg(long, value_name = "FILE", default_value = "/etc/woad/woad.toml")]
    config: PathBuf,
}

/// The state of this host.
enum Host {
    /// No node responds.
    Silent,
    /// A node is running, and waits to create or join a cluster.
    Waiting,
    /// The node is a member of a cluster, with this status.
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

/// Polls the host until `wanted` accepts its state, or the timeout expires.
async fn becomes(operator: &Operator, wanted: impl Fn(&Host) -> bool) -> Result<Host, Failure> {
    let began = Instant::now();
    loop {
        let host = host(operator).await?;
        if wanted(&host) {
            return Ok(host);
        }
        if began.elapsed() > PATIENCE {
            return Err(Failure::Stopped(
                "the node did not become ready; see its log: journalctl -u woad".to_owned(),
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

/// Returns whether the queried node takes part in the cluster, as a voter or a read replica.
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

/// Handles a host that is already a member. Running the command again with the same values changes nothing, except that
/// it creates the realm if an earlier run was interrupted before that.
async fn already(operator: &Operator, args: &SetupArgs, status: &Value) -> Result<(), Failure> {
    let alone = cluster::voters(status) == 1;
    if args.join_token_file.is_some() {
        if alone {
            let id = cell(status, "cluster_id");
            return Err(Failure::Stopped(format!(
                "this host is a cluster of its own ({id}), so it cannot join another one. If its data is not \
                 needed: stop the node, move the contents of its data directory (/var/lib/woad) away, and run \
                 this again"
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

/// Creates the cluster, then its first realm.
async fn first(operator: &Operator, args: &SetupArgs, answers: &Answers) -> Result<(), Failure> {
    let bundle = cluster::keep_bundle(operator, args.bundle.clone(), Call::ask(&INIT, &[])).await?;
    begin(operator, args, answers, bundle.as_deref()).await
}

/// Creates the first realm and its administrator.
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
            "The service is at {}. Its first administrator, {}, can set a password with this single-use link \
             until {}:\n\n  {}\n",
            cell(shown, "address"),
            cell(shown, "administrator"),
            cell(shown, "password_url_expires_ms"),
            cell(shown, "password_url"),
        )
    })?;
    note(
        "a single node tolerates no failure. To add nodes, run `woadctl token create join` here, then `woadctl \
         setup` on the new host",
    );
    Ok(())
}
