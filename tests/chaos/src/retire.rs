//! The final checks of a cluster: all replicas are identical, no user exists that was never created, and no log
//! contains a panic.

use std::collections::BTreeSet;

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use woad_tests::state_of;

use crate::agreement;
use crate::world::World;

/// I18: the limit on the resident memory of a node in a small cluster, in a development build.
const MEMORY: u64 = 1024 * 1024 * 1024;
/// I18: the limit on the open files of a node.
const FILES: usize = 1024;

/// Checks I2, I12 and I18 on a cluster that is no longer needed, then stops it.
pub(crate) async fn scan(mut world: World) -> Result<()> {
    for place in world.running() {
        let process = world.node(place)?.process()?;
        let status = std::fs::read_to_string(format!("/proc/{process}/status"))?;
        let resident = status.lines().find_map(|line| line.strip_prefix("VmRSS:")?.trim().strip_suffix(" kB"));
        let bytes = 1024 * resident.and_then(|text| text.trim().parse::<u64>().ok()).context("no VmRSS")?;
        let files = std::fs::read_dir(format!("/proc/{process}/fd"))?.count();
        ensure!(bytes < MEMORY, "I18: node {} uses {} MiB", place + 1, bytes >> 20);
        ensure!(files < FILES, "I18: node {} has {files} files open", place + 1);
    }
    if let Some(place) = world.running().first() {
        agreement::equal(world.node(*place)?).await?;
    }
    phantoms(&mut world).await?;
    world.cluster.finish().await
}

/// I2: checks that the creation of every existing user was requested.
async fn phantoms(world: &mut World) -> Result<()> {
    let Some(place) = world.running().first().copied() else { return Ok(()) };
    let mut there = BTreeSet::new();
    for (path, page) in state_of(world.node(place)?).await? {
        if path.contains("/users") {
            let users = page.get("users").and_then(Value::as_array).into_iter().flatten();
            there.extend(users.filter_map(|user| user.get("user_name")?.as_str().map(str::to_owned)));
        }
    }
    ensure!(!there.is_empty(), "the cluster has no users");
    let unknown: Vec<&String> = there.difference(&world.names).take(5).collect();
    ensure!(unknown.is_empty(), "I2: the users {unknown:?} exist but were never created");
    Ok(())
}
