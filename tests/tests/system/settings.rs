//! Tests cluster-wide settings that are changed on one node and read on another.

use std::process::Output;
use std::time::Duration;

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use tokio::process::Command;
use woad_tests::{Cluster, ClusterSetup, Node, eventually, find_program};

const MARKER: &str = "s3cret-that-only-this-test-knows";

async fn run_settings(node: &Node, arguments: &[&str]) -> Result<Output> {
    let mut command = Command::new(find_program("woadctl")?);
    command.env_remove("WOAD_OPERATIONS_SOCKET").arg("--socket").arg(node.data_dir().join("woad.sock"));
    Ok(command.args(["-o", "json", "settings"]).args(arguments).output().await?)
}

async fn run_settings_json(node: &Node, arguments: &[&str]) -> Result<Value> {
    let output = run_settings(node, arguments).await?;
    ensure!(output.status.success(), "{arguments:?}: {}", String::from_utf8_lossy(&output.stderr));
    Ok(serde_json::from_slice(&output.stdout)?)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn settings_apply_on_every_node_and_hold_no_secret() -> Result<()> {
    let cluster = Cluster::start(ClusterSetup::default()).await?;
    // The logs are searched for it at the end.
    cluster.register_secret(MARKER);
    let [first, second, third] = [cluster.node(0)?, cluster.node(1)?, cluster.node(2)?];
    let target = tempfile::tempdir()?;
    let to = format!("backup.to={}", target.path().display());
    run_settings_json(first, &["set", &to, "backup.every=12h"]).await?;
    // The node that runs the schedule stores the marker by which it recognises the backup target.
    let is_marked = async || {
        let current = run_settings_json(first, &["show"]).await.ok()?;
        (current["settings"]["backup"]["mark"] != "").then_some(current)
    };
    let (created, _) = eventually("the place has a mark", Duration::from_secs(30), is_marked).await?;
    ensure!(run_settings_json(second, &["show"]).await? == created, "{created}");

    // Two operators change different fields concurrently, and both succeed.
    let set_results = tokio::try_join!(
        run_settings_json(second, &["set", "backup.keep=14"]),
        run_settings_json(third, &["set", "backup.log_cap=1GiB", "backup.keep_for=30d"]),
    );
    set_results?;
    let current = run_settings_json(first, &["show"]).await?;
    let backup = &current["settings"]["backup"];
    ensure!(current["version"] == 3 && backup["keep"] == 14 && backup["log_cap_bytes"] == 1 << 30, "{current}");
    ensure!(backup["every_seconds"] == 43_200 && backup["keep_for_seconds"] == 2_592_000, "{current}");

    for change in [format!("backup.to=s3://AKIA:{MARKER}@bucket/woad"), format!("backup.credentials_file={MARKER}")] {
        let rejected = run_settings(second, &["set", &change]).await?;
        let stderr = String::from_utf8_lossy(&rejected.stderr);
        ensure!(rejected.status.code() == Some(1) && stderr.contains("invalid-settings"), "{stderr}");
        ensure!(!stderr.contains(MARKER), "an error message repeats the secret");
    }
    let history = run_settings_json(third, &["history"]).await?;
    ensure!(history["versions"].as_array().is_some_and(|versions| versions.len() == 3), "{history}");
    let events = first.admin.get_json("/v1/cluster/audit").await?;
    ensure!(![&history, &events].iter().any(|text| text.to_string().contains(MARKER)), "a secret was stored");

    let rolled_back = run_settings_json(second, &["rollback", "1"]).await?;
    ensure!(rolled_back["version"] == 4 && rolled_back["settings"] == created["settings"], "{rolled_back}");
    let cleared = run_settings_json(first, &["unset", "backup", "--yes"]).await?;
    ensure!(cleared["settings"] == json!({ "backup": null }), "{cleared}");
    cluster.finish().await
}
