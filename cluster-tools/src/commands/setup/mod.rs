//! `woadctl setup`: turns a host with Woad installed into a node of a new or existing cluster.

mod files;
mod prompt;
mod service;

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use clap::Args;
use serde_json::{Value, json};
use woad_admin_api::cluster::{INIT, STATUS};
use woad_admin_api::realm::{CREATE, CreateRealmRequest, LIST};
use woad_admin_api::user::{CREATE_ADMINISTRATOR, CreateAdministratorRequest};

use super::{OperatorContext, cluster};
use crate::admin::ApiCall;
use crate::error::CliError;
use crate::output::print_note;
use crate::table::{array_field, format_cell, is_true};
use prompt::SetupValues;
use service::NodeService;

/// The time that a started node may take to respond, and a joined node to copy the data.
const READY_TIMEOUT: Duration = Duration::from_secs(600);
const POLL_INTERVAL: Duration = Duration::from_millis(200);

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
        value_name = "EMAIL",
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
enum HostState {
    /// No node responds.
    NotRunning,
    /// A node is running, and waits to create or join a cluster.
    Uninitialised,
    /// The node is a member of a cluster, with this status.
    Member(Value),
}

async fn probe_host(operator: &OperatorContext) -> Result<HostState, CliError> {
    match operator.call(ApiCall::new(&STATUS, &[])).await {
        Ok(status) => Ok(HostState::Member(status)),
        Err(CliError::Unreachable { .. } | CliError::Unavailable(_)) => Ok(HostState::NotRunning),
        Err(failure) if failure.is_kind("uninitialised") => Ok(HostState::Uninitialised),
        Err(failure) => Err(failure),
    }
}

/// Polls the host until `is_reached` accepts its state, or the timeout expires.
async fn wait_for_state(
    operator: &OperatorContext,
    is_reached: impl Fn(&HostState) -> bool,
) -> Result<HostState, CliError> {
    let started = Instant::now();
    loop {
        let host = probe_host(operator).await?;
        if is_reached(&host) {
            return Ok(host);
        }
        if started.elapsed() > READY_TIMEOUT {
            return Err(CliError::Aborted("the node did not become ready; see its log: journalctl -u woad".to_owned()));
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

pub(crate) async fn run(operator: &OperatorContext, args: SetupArgs) -> Result<(), CliError> {
    let host = probe_host(operator).await?;
    if let HostState::Member(status) = &host {
        return run_on_member(operator, &args, status).await;
    }
    let values = SetupValues::collect(&args)?;
    files::configure(&args.config, &values)?;
    let service = NodeService::new(&args.config);
    service.check_config()?;
    service.start(matches!(host, HostState::Uninitialised))?;
    wait_for_state(operator, |host| !matches!(host, HostState::NotRunning)).await?;
    let Some(token) = values.join_token else { return init_cluster(operator, &args, &values).await };
    cluster::join(operator, token).await?;
    wait_for_state(operator, |host| matches!(host, HostState::Member(status) if has_caught_up(status))).await.map(drop)
}

/// Returns whether the queried node takes part in the cluster, as a voter or a read replica.
fn has_caught_up(status: &Value) -> bool {
    let this_node = array_field(status, "members").iter().find(|member| member.get("id") == status.get("node"));
    this_node.is_some_and(|this_node| is_true(this_node, "voter") || is_true(this_node, "reader"))
}

fn show_member(operator: &OperatorContext, status: &Value) -> Result<(), CliError> {
    let summary = json!({ "node": status.get("node"), "cluster_id": status.get("cluster_id") });
    operator.output.print(&summary, |summary| {
        format!(
            "this host is node {} of cluster {}\n",
            format_cell(summary, "node"),
            format_cell(summary, "cluster_id")
        )
    })
}

/// Handles a host that is already a member. Running the command again with the same values changes nothing, except that
/// it creates the realm if an earlier run was interrupted before that.
async fn run_on_member(operator: &OperatorContext, args: &SetupArgs, status: &Value) -> Result<(), CliError> {
    let is_single_voter = cluster::count_voters(status) == 1;
    if args.join_token_file.is_some() {
        if is_single_voter {
            let id = format_cell(status, "cluster_id");
            return Err(CliError::Aborted(format!(
                "this host is a cluster of its own ({id}), so it cannot join another one. If its data is not \
                 needed: stop the node, move the contents of its data directory (/var/lib/woad) away, and run \
                 this again"
            )));
        }
        return show_member(operator, status);
    }
    let realms = operator.call(ApiCall::new(&LIST, &[])).await?;
    if !array_field(&realms, "realms").is_empty() || args.name.is_none() {
        return show_member(operator, status);
    }
    create_first_realm(operator, args, &SetupValues::collect(args)?, None).await
}

/// Creates the cluster, then its first realm.
async fn init_cluster(operator: &OperatorContext, args: &SetupArgs, values: &SetupValues) -> Result<(), CliError> {
    let bundle = cluster::call_and_save_bundle(operator, args.bundle.clone(), ApiCall::new(&INIT, &[])).await?;
    create_first_realm(operator, args, values, bundle.as_deref()).await
}

/// Creates the first realm and its administrator.
async fn create_first_realm(
    operator: &OperatorContext,
    args: &SetupArgs,
    values: &SetupValues,
    bundle: Option<&Path>,
) -> Result<(), CliError> {
    let issuer = format!("https://{}", values.host_name);
    let id = values.realm_id.clone();
    let settings = woad_admin_api::JsonObject::default();
    let realm = CreateRealmRequest { id, issuer, hosts: Vec::new(), display_name: String::new(), settings };
    operator.call(ApiCall::with_body(&CREATE, &[], &realm)).await?;
    let administrator = CreateAdministratorRequest {
        user_name: args.admin.clone(),
        email: args.admin_email.clone(),
        given: String::new(),
        family: String::new(),
        another: false,
    };
    let created = operator.call(ApiCall::with_body(&CREATE_ADMINISTRATOR, &[&realm.id], &administrator)).await?;
    let summary = json!({
        "address": format!("{}/account", realm.issuer),
        "administrator": args.admin,
        "password_url": created.get("url"),
        "password_url_expires_ms": created.get("expires_ms"),
        "realm": realm.id,
        "recovery_bundle_file": bundle.map(|path| path.display().to_string()),
    });
    operator.output.print(&summary, |summary| {
        format!(
            "The service is at {}. Its first administrator, {}, can set a password with this single-use link \
             until {}:\n\n  {}\n",
            format_cell(summary, "address"),
            format_cell(summary, "administrator"),
            format_cell(summary, "password_url_expires_ms"),
            format_cell(summary, "password_url"),
        )
    })?;
    print_note(
        "a single node tolerates no failure. To add nodes, run `woadctl token create join` here, then `woadctl \
         setup` on the new host",
    );
    Ok(())
}
