//! The final checks of a cluster: all replicas are identical, no user exists that was never created, and no log
//! contains a panic.

use std::collections::BTreeSet;

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use woad_tests::read_replicated_state;

use crate::agreement;
use crate::fixture::ClusterFixture;
use crate::invariant;

/// The limit on the resident memory of a node in a small cluster, in a development build.
const MAX_RESIDENT_BYTES: u64 = 1024 * 1024 * 1024;
/// The limit on the open files of a node.
const MAX_OPEN_FILES: usize = 1024;

/// Checks resource usage, replica equality and the absence of phantom users, then stops the cluster.
pub(crate) async fn check_and_stop(mut fixture: ClusterFixture) -> Result<()> {
    for index in fixture.running_nodes() {
        let pid = fixture.node(index)?.process_id()?;
        let status = std::fs::read_to_string(format!("/proc/{pid}/status"))?;
        let resident = status.lines().find_map(|line| line.strip_prefix("VmRSS:")?.trim().strip_suffix(" kB"));
        let bytes = 1024 * resident.and_then(|text| text.trim().parse::<u64>().ok()).context("no VmRSS")?;
        let files = std::fs::read_dir(format!("/proc/{pid}/fd"))?.count();
        ensure!(
            bytes < MAX_RESIDENT_BYTES,
            "{}: node {} uses {} MiB",
            invariant::NODE_WITHIN_LIMITS,
            index + 1,
            bytes >> 20
        );
        ensure!(files < MAX_OPEN_FILES, "{}: node {} has {files} files open", invariant::NODE_WITHIN_LIMITS, index + 1);
    }
    if let Some(index) = fixture.running_nodes().first() {
        agreement::check_replicas_equal(fixture.node(*index)?).await?;
    }
    check_no_phantom_users(&mut fixture).await?;
    fixture.cluster.finish().await
}

/// Checks that the creation of every existing user was requested.
async fn check_no_phantom_users(fixture: &mut ClusterFixture) -> Result<()> {
    let Some(index) = fixture.running_nodes().first().copied() else { return Ok(()) };
    let mut existing = BTreeSet::new();
    for (path, page) in read_replicated_state(fixture.node(index)?).await? {
        if path.contains("/users") {
            let users = page.get("users").and_then(Value::as_array).into_iter().flatten();
            existing.extend(users.filter_map(|user| user.get("user_name")?.as_str().map(str::to_owned)));
        }
    }
    ensure!(!existing.is_empty(), "the cluster has no users");
    let unknown: Vec<&String> = existing.difference(&fixture.user_names).take(5).collect();
    ensure!(unknown.is_empty(), "{}: the users {unknown:?} exist but were never created", invariant::NO_PHANTOM_WRITES);
    Ok(())
}
