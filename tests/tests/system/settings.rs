//! Tests cluster-wide settings that are changed on one node and read on another.

use std::process::Output;
use std::time::Duration;

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use tokio::process::Command;
use woad_tests::{Cluster, Node, Setup, eventually, program};

const MARKER: &str = "s3cret-that-only-this-test-knows";

async fn settings(node: &Node, arguments: &[&str]) -> Result<Output> {
    let mut command = Command::new(program("woadctl")?);
    command.env_remove("WOAD_OPERATIONS_SOCKET").arg("--socket").arg(node.data().join("woad.sock"));
    Ok(command.args(["-o", "json", "settings"]).args(arguments).output().await?)
}

async fn answer(node: &Node, arguments: &[&str]) -> Result<Value> {
    let output = settings(node, arguments).await?;
    ensure!(output.status.success(), "{arguments:?}: {}", String::from_utf8_lossy(&output.stderr));
    Ok(serde_json::from_slice(&output.stdout)?)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn settings_count_at_every_node_and_hold_no_secret() -> Result<()> {
    let cluster = Cluster::start(Setup::default()).await?;
    // The logs are searched for it at the end.
    cluster.secret(MARKER);
    let [first, second, third] = [cluster.node(0)?, cluster.node(1)?, cluster.node(2)?];
    let place = tempfile::tempdir()?;
    let to = format!("backup.to={}", place.path().display());
    answer(first, &["set", &to, "backup.every=12h"]).await?;
    // The node that runs the schedule stores the marker by which it recognises the backup target.
    let is_marked = async || {
        let now = answer(first, &["show"]).await.ok()?;
        (now["settings"]["backup"]["mark"] != "").then_some(now)
    };
    let (made, _) = eventually("the place has a mark", Duration::from_secs(30), is_marked).await?;
    ensure!(answer(second, &["show"]).await? == made, "{made}");

    // Two operators change different fields concurrently, and both succeed.
    let both = tokio::try_join!(
        answer(second, &["set", "backup.keep=14"]),
        answer(third, &["set", "backup.log_cap=1GiB", "backup.keep_for=30d"]),
    );
    both?;
    let now = answer(first, &["show"]).await?;
    let backup = &now["settings"]["backup"];
    ensure!(now["version"] == 3 && backup["keep"] == 14 && backup["log_cap_bytes"] == 1 << 30, "{now}");
    ensure!(backup["every_seconds"] == 43_200 && backup["keep_for_seconds"] == 2_592_000, "{now}");

    for change in [format!("backup.to=s3://AKIA:{MARKER}@bucket/woad"), format!("backup.credentials_file={MARKER}")] {
        let refused = settings(second, &["set", &change]).await?;
        let said = String::from_utf8_lossy(&refused.stderr);
        ensure!(refused.status.code() == Some(1) && said.contains("invalid-settings"), "{said}");
        ensure!(!said.contains(MARKER), "a refusal repeats the secret");
    }
    let history = answer(third, &["history"]).await?;
    ensure!(history["versions"].as_array().is_some_and(|versions| versions.len() == 3), "{history}");
    let events = first.admin.show("/v1/cluster/audit").await?;
    ensure!(![&history, &events].iter().any(|text| text.to_string().contains(MARKER)), "a secret was stored");

    let back = answer(second, &["rollback", "1"]).await?;
    ensure!(back["version"] == 4 && back["settings"] == made["settings"], "{back}");
    let ended = answer(first, &["unset", "backup", "--yes"]).await?;
    ensure!(ended["settings"] == json!({ "backup": null }), "{ended}");
    cluster.finish().await
}
