//! Demo step: all data is destroyed and restored from a backup. Users can sign in again, and earlier tokens remain
//! valid.

use std::ffi::OsStr;
use std::fs::{self, DirBuilder};
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use serde_json::Value;
use woad_backup::{BackupTarget, TargetAddress};

use super::revoke::{self, RevokedToken};
use super::{DemoCredentials, SeededRealm, form_cluster, voms};
use crate::commands::backup::{CreatedBackup, create_backup};
use crate::demo::cluster::DemoCluster;
use crate::demo::error::DemoError;
use crate::demo::node::DemoNode;
use crate::demo::oauth;
use crate::demo::reporter::Reporter;
use crate::demo::scim;
use crate::demo::user_flows;
use crate::demo::users::USER_COUNT;
use crate::demo::verify::TokenVerifier;
use crate::import::records::Progress;
use crate::units;

/// Time limit for a restored node to start. It already has all its data, so it need not catch up.
const START_TIMEOUT: Duration = Duration::from_secs(30);

/// A token issued before the data loss.
struct PreLossToken {
    value: String,
    issued_at: Instant,
}

pub(super) async fn run(
    cluster: &mut DemoCluster,
    credentials: &DemoCredentials,
    seeded: &SeededRealm,
    revoked: &RevokedToken,
    reporter: &Reporter,
) -> Result<(), DemoError> {
    let roles = cluster.fetch_roles().await?;
    let token = oauth::request_token(&roles.first_follower, credentials).await?;
    reporter.print_request(&roles.first_follower, "POST /token", "a token", token.elapsed);
    let old = PreLossToken { value: token.value, issued_at: Instant::now() };
    let backups = cluster.path().join("backups");
    let created = back_up(&roles.second_follower, &backups, reporter).await?;
    let size = units::format_bytes(created.backup.sealed_bytes);
    let elapsed = created.elapsed.as_secs_f64();
    reporter.print_result(&format!(
        "Node {} created a backup: {size}, {elapsed:.1} s. Now all nodes are killed, and their data is deleted.",
        roles.second_follower.number
    ));

    destroy_data(cluster, reporter).await?;
    let started = Instant::now();
    restore_first_node(cluster, &backups, reporter).await?;
    let first_ready = started.elapsed().as_secs_f64();
    form_cluster::join_remaining_nodes(cluster, reporter).await?;
    let all_ready = started.elapsed().as_secs_f64();
    cluster.refresh_node_ids().await;
    let ids: Vec<String> = cluster.nodes.iter().map(|node| node.id().to_string()).collect();
    reporter.print_result(&format!(
        "One node is serving again after {first_ready:.1} s, all three after {all_ready:.1} s."
    ));
    reporter.print_result(&format!(
        "They are nodes {} of the new cluster, because node IDs are never reused.",
        ids.join(", ")
    ));

    check_old_tokens(cluster, credentials, &old, revoked, reporter).await?;
    check_sign_in(cluster, seeded, reporter).await?;
    let node = cluster.fetch_roles().await?.second_follower;
    voms::obtain_proxy(cluster, &node, reporter).await?;
    reporter.print_result(&format!(
        "{} signs in and gets a proxy again, and a token from before the data loss is still valid on every node.",
        seeded.alice.name
    ));
    Ok(())
}

async fn back_up(node: &DemoNode, dir: &Path, reporter: &Reporter) -> Result<CreatedBackup, DemoError> {
    let file_error = |source| DemoError::File { path: dir.to_owned(), source };
    DirBuilder::new().mode(0o700).create(dir).map_err(file_error)?;
    let target = BackupTarget::open(&TargetAddress::Folder(dir.to_owned()), None);
    let target = target.map_err(|error| DemoError::CheckFailed(error.to_string()))?;
    let created = create_backup(node.admin_client(), &target, Vec::new(), &Progress::Hidden).await;
    let created = created.map_err(|failure| DemoError::AdminApi { number: node.number, failure: Box::new(failure) })?;
    let summary = format!("{} records, in {} of {}", created.records, created.backup.manifest.name, dir.display());
    reporter.print_request(node, "POST /v1/backups", &summary, created.elapsed);
    Ok(created)
}

async fn destroy_data(cluster: &mut DemoCluster, reporter: &Reporter) -> Result<(), DemoError> {
    let started = Instant::now();
    for node in cluster.nodes.clone() {
        cluster.processes.kill(node.number).await?;
        fs::remove_dir_all(node.data_dir()).map_err(|source| DemoError::File { path: node.data_dir(), source })?;
    }
    reporter.print_event("SIGKILL to all nodes; their data directories are deleted", started.elapsed());
    Ok(())
}

/// Restores the first node of a new cluster, and waits until it is ready.
async fn restore_first_node(cluster: &mut DemoCluster, backups: &Path, reporter: &Reporter) -> Result<(), DemoError> {
    let Some(node) = cluster.nodes.first().cloned() else { return Ok(()) };
    let bundle = cluster.bundle_path();
    let new_bundle = PathBuf::from(format!("{}.new", cluster.bundle_path().display()));
    let started = Instant::now();
    let options: [&OsStr; 7] = [
        "--from".as_ref(),
        backups.as_ref(),
        "--bundle".as_ref(),
        bundle.as_ref(),
        "--new-bundle".as_ref(),
        new_bundle.as_ref(),
        "--yes".as_ref(),
    ];
    let output = cluster.processes.run_command(&node, "restore", &options).await?;
    reporter.print_event("woad restore, for node 1:", started.elapsed());
    output
        .lines()
        .filter(|line| !line.is_empty())
        .for_each(|line| reporter.print_detail(&format!("             {line}")));
    // The new bundle opens the backups of both clusters.
    fs::rename(&new_bundle, &bundle).map_err(|source| DemoError::File { path: bundle, source })?;

    let started = Instant::now();
    let pid = cluster.processes.start(&node)?;
    reporter.wait_with_progress("node 1 is ready", cluster.wait_until_ready(&node, START_TIMEOUT)).await?;
    reporter.print_event(&format!("node 1 started with the restored data (pid {pid}) and is ready"), started.elapsed());
    Ok(())
}

async fn check_old_tokens(
    cluster: &DemoCluster,
    credentials: &DemoCredentials,
    old: &PreLossToken,
    revoked: &RevokedToken,
    reporter: &Reporter,
) -> Result<(), DemoError> {
    for node in &cluster.nodes {
        let keys = oauth::fetch_document(node, "/jwk").await?;
        let verifier = TokenVerifier::new(keys.value, credentials)?;
        verifier.verify_with_age(node.number, &old.value, old.issued_at.elapsed())?;
        reporter.print_request(node, "GET /jwk", "the keys that verify the old token", keys.elapsed);
        let active = oauth::check_active(node, credentials, &old.value).await?;
        if !active.value {
            return Err(DemoError::CheckFailed(format!(
                "node {} reports a token from before the data loss as inactive",
                node.number
            )));
        }
        reporter.print_request(node, "POST /introspect", "active", active.elapsed);
        revoke::expect_inactive(node, credentials, &revoked.0, reporter).await?;
    }
    Ok(())
}

async fn check_sign_in(cluster: &DemoCluster, seeded: &SeededRealm, reporter: &Reporter) -> Result<(), DemoError> {
    let roles = cluster.fetch_roles().await?;
    let node: &Arc<DemoNode> = &roles.first_follower;
    let other: &Arc<DemoNode> = &roles.second_follower;
    let client = &seeded.public_client_id;
    let alice = &seeded.alice;
    let signed_in = user_flows::sign_in(node, client, alice).await?;
    let (code, verifier, visited) = signed_in.value;
    reporter.print_request(
        node,
        &visited.join(", "),
        &format!("{} signs in and consents; an authorization code", alice.name),
        signed_in.elapsed,
    );
    let tokens = user_flows::exchange_code(other, client, &code, &verifier).await?;
    reporter.print_request(other, "POST /token (code, PKCE)", "access, refresh and ID token", tokens.elapsed);
    let userinfo = user_flows::fetch_userinfo(node, &tokens.value.access).await?;
    let name = userinfo.value.as_ref().and_then(|info| info.get("preferred_username")).and_then(Value::as_str);
    if name != Some(&alice.name) {
        return Err(DemoError::CheckFailed(format!(
            "node {} identifies {} as a different user",
            node.number, alice.name
        )));
    }
    reporter.print_request(node, "GET /userinfo", &alice.name, userinfo.elapsed);
    let console = user_flows::open_console(other, &seeded.administrator).await?;
    let summary = format!("{} opens the admin console", seeded.administrator.name);
    reporter.print_request(other, &console.value.join(", "), &summary, console.elapsed);
    // This token also predates the data loss.
    let user_count = scim::count_users(other, &seeded.admin_token).await?;
    if user_count.value != USER_COUNT {
        return Err(DemoError::CheckFailed(format!("there are {} users after the restore", user_count.value)));
    }
    reporter.print_request(other, scim::COUNT_REQUEST, &format!("{USER_COUNT} users"), user_count.elapsed);
    Ok(())
}
