use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result, ensure};
use woad_tests::{Cluster, ClusterSetup, Node};

/// Replaces a file or directory with a copy of another.
fn replace_path(from: &Path, to: &Path) -> Result<()> {
    if from.is_dir() {
        if to.exists() {
            fs::remove_dir_all(to)?;
        }
        fs::create_dir_all(to)?;
        for entry in fs::read_dir(from)? {
            let entry = entry?;
            replace_path(&entry.path(), &to.join(entry.file_name()))?;
        }
    } else {
        fs::copy(from, to)?;
    }
    Ok(())
}

/// Starts a node and checks that it exits with an error and logs the expected message.
async fn assert_start_fails(node: &mut Node, case: &str, expected_message: &str) -> Result<()> {
    node.start(None)?;
    let status = node.wait_for_exit().await.with_context(|| format!("it runs with {case}"))?;
    ensure!(!status.success(), "{case}: {status}");
    let log = node.log();
    let last_run_log = log.rsplit("---- start").next().unwrap_or_default();
    ensure!(
        last_run_log.contains(expected_message),
        "{case}: the log does not contain {expected_message:?}: {last_run_log}"
    );
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn second_process_on_a_data_directory_exits_with_an_explanation() -> Result<()> {
    let mut cluster = Cluster::start(ClusterSetup { nodes: 1, spare_nodes: 1, ..ClusterSetup::default() }).await?;
    let first = cluster.node(0)?.data_dir();
    // The spare node has its own ports and socket, but the first node's data directory.
    let config = fs::read_to_string(cluster.node(1)?.config_path())?;
    let own_dir = cluster.node(1)?.data_dir();
    let shared = config.replace(&own_dir.display().to_string(), &first.display().to_string());
    let shared = format!("{shared}[operations]\nsocket = '{}'\n", own_dir.with_extension("sock").display());
    fs::write(cluster.node(1)?.config_path(), shared)?;
    assert_start_fails(cluster.node_mut(1)?, "a directory in use", "another process uses the data directory").await?;
    // An identical configuration must fail too.
    fs::copy(cluster.node(0)?.config_path(), cluster.node(1)?.config_path())?;
    cluster.node_mut(1)?.start(None)?;
    ensure!(
        !cluster.node_mut(1)?.wait_for_exit().await?.success(),
        "a second process with the same configuration must fail"
    );
    cluster.node(0)?.admin.get("/readyz").await?.expect_status(200)?;
    cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn node_does_not_start_with_data_of_another_node_or_cluster() -> Result<()> {
    let mut cluster = Cluster::start_three_nodes().await?;
    let mut other_cluster = Cluster::start_secondary().await?;
    cluster.node_mut(1)?.terminate().await?;
    cluster.node_mut(2)?.terminate().await?;
    other_cluster.node_mut(0)?.terminate().await?;
    let own_dir = cluster.node(2)?.data_dir();
    let neighbour = cluster.node(1)?.data_dir();
    let foreign = other_cluster.node(0)?.data_dir();
    let saved_dir = own_dir.with_extension("kept");
    replace_path(&own_dir, &saved_dir)?;
    for (case, source, part) in [
        ("a neighbour's certificate", &neighbour, "peer"),
        ("another cluster's certificate", &foreign, "peer"),
        ("a neighbour's name", &neighbour, "member"),
        ("another cluster's name", &foreign, "member"),
        ("a neighbour's database", &neighbour, "db"),
        ("another cluster's database", &foreign, "db"),
    ] {
        replace_path(&source.join(part), &own_dir.join(part))?;
        assert_start_fails(cluster.node_mut(2)?, case, "mixes nodes").await?;
        replace_path(&saved_dir.join(part), &own_dir.join(part))?;
    }
    fs::remove_file(own_dir.join("member"))?;
    fs::write(own_dir.join("member"), "nonsense")?;
    assert_start_fails(cluster.node_mut(2)?, "a name that is none", "malformed").await?;
    replace_path(&saved_dir.join("member"), &own_dir.join("member"))?;

    for index in [1, 2] {
        cluster.node_mut(index)?.start(None)?;
        cluster.node_mut(index)?.wait_until_ready().await?;
    }
    other_cluster.node_mut(0)?.start(None)?;
    other_cluster.finish().await?;
    cluster.finish().await
}
