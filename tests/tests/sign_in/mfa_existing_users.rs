//! Tests that users can add second factors after their password was set by link or changed, after a suspension, and
//! after a restore from backup.

use std::fs;
use std::io::Write as _;
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use tempfile::TempDir;
use woad_tests::{
    Cluster, ClusterSetup, ExternalProgram, PASSWORD, TestUser, find_chromium, find_node_modules, skip_test,
};

use crate::mfa::woadctl;

const TIMEOUT: Duration = Duration::from_secs(110);
const NEW_PASSWORD: &str = "eleven otters cross the weir";

/// Backs up the only node, deletes its data, and restores it.
async fn restore(cluster: &mut Cluster, dir: &Path) -> Result<()> {
    let [backups, bundle, new_bundle] =
        ["backups", "bundle", "new-bundle"].map(|name| dir.join(name).display().to_string());
    woadctl(cluster.node(0)?, &["backup", "create", "--to", &backups, "--new"])?;
    fs::File::options()
        .create_new(true)
        .write(true)
        .mode(0o600)
        .open(&bundle)?
        .write_all(cluster.recovery_bundle.as_bytes())?;
    let node = cluster.node_mut(0)?;
    node.terminate().await?;
    fs::remove_dir_all(node.data_dir())?;
    let restored =
        node.run_command(&["restore", "--yes", "--from", &backups, "--bundle", &bundle, "--new-bundle", &new_bundle])?;
    ensure!(restored.status.success(), "{}", String::from_utf8_lossy(&restored.stderr));
    node.start(None)?;
    node.wait_until_ready().await.map(drop)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn users_with_a_history_add_a_totp_app_and_a_passkey_with_chromium() -> Result<()> {
    let (Some(modules), Some(chromium)) = (find_node_modules(), find_chromium()) else {
        return skip_test("Chromium or the packages of tests/web are not installed");
    };
    let mut cluster = Cluster::start(ClusterSetup { nodes: 1, ..ClusterSetup::default() }).await?;
    let gate = cluster.start_load_balancer().await?;
    let realm = cluster.create_realm_behind(&gate, 0, json!({})).await?;
    let add_factors = async |password: &str, users: Value| {
        let input = json!({ "chromium": chromium, "issuer": realm.issuer, "password": password, "users": users });
        ExternalProgram::node(&modules, "factors_with_history.mjs").run_interactive(&input, &gate, TIMEOUT).await
    };

    let node = cluster.node(0)?;
    let created = woadctl(node, &["admin", "create", "--realm", &realm.id, "--user-name", "first"])?;
    let link = created.split_whitespace().find(|word| word.contains("/link/")).context("no link")?;
    for name in ["changed", "suspended", "restored"] {
        TestUser::create(&node.admin, &realm, name).await?;
    }
    let users = json!([{ "name": "first", "link": link, "administrator": true }, { "name": "changed", "old_password": PASSWORD }]);
    add_factors(NEW_PASSWORD, users).await?;
    for action in ["suspend", "restore"] {
        node.admin
            .post_empty(&format!("/v1/realms/{}/users/name:suspended/{action}", realm.id))
            .await?
            .expect_status(200)?;
    }
    add_factors(PASSWORD, json!([{ "name": "suspended" }])).await?;

    let dir = TempDir::with_prefix("woad-history-")?;
    restore(&mut cluster, dir.path()).await?;
    add_factors(PASSWORD, json!([{ "name": "restored" }])).await?;

    let node = cluster.node(0)?;
    for name in ["first", "changed", "suspended", "restored"] {
        let listed = woadctl(node, &["user", "factor", "list", &realm.id, name])?;
        ensure!(listed.contains("Laptop") && listed.contains("10 recovery codes left"), "{name}: {listed}");
    }
    let realm_view = node.admin.get_json(&format!("/v1/realms/{}", realm.id)).await?;
    ensure!(realm_view["settings"]["second_factor_for"] == "administrators", "{realm_view}");
    cluster.finish().await
}
