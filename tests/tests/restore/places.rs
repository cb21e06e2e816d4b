//! Tests backup targets that are full, or that several processes write to concurrently.

use std::collections::BTreeSet;
use std::fs;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use woad_tests::{Cluster, Setup, SmallDisk, content_of, eventually};

use crate::operator::{all_saved, backups, done, said, woadctl};

/// The free space to leave, in KiB: less than a backup needs.
const LEFT_KIB: u64 = 4;
const KEEP: usize = 2;
const PRUNED: Duration = Duration::from_secs(30);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn runs_that_fail_on_a_full_disk_cost_no_good_backup() -> Result<()> {
    let folder = tempfile::tempdir()?;
    let Some(disk) = SmallDisk::over(folder.path(), "16M")? else { return Ok(()) };
    let place = folder.path().join("backups");
    fs::create_dir(&place)?;
    let place = place.to_str().context("a path in UTF-8")?;
    let cluster = Cluster::start(Setup { nodes: 1, ..Setup::default() }).await?;
    let node = cluster.node(0)?;

    // Two concurrent operators get two backups.
    let create = ["backup", "create", "--to", place];
    tokio::try_join!(done(node, &create), done(node, &create))?;
    let good = backups(node, &[place]).await.context("a list")?;
    let before = content_of(place.as_ref())?;
    ensure!(good.len() == KEEP, "{good:?}");

    disk.fill(LEFT_KIB)?;
    for _ in 0..3 {
        let failed = woadctl(node, &create).await?;
        ensure!(!failed.status.success() && said(&failed).contains("no space is left"), "{}", said(&failed));
    }
    ensure!(content_of(place.as_ref())? == before, "a good backup was changed, or a failed run left something");
    ensure!(backups(node, &[place]).await.as_ref() == Some(&good), "a failed run counts");

    disk.free();
    // Change the state first: of two backups of the same state, neither is newer.
    done(node, &["realm", "create", "later", "--issuer", "https://later.example.org"]).await?;
    done(node, &create).await?;
    done(node, &["backup", "prune", "--yes", "--keep", &KEEP.to_string(), "--from", place]).await?;
    let left = backups(node, &[place]).await.context("a list")?;
    let (left_set, good): (BTreeSet<_>, BTreeSet<_>) = (left.iter().collect(), good.iter().collect());
    ensure!(left.len() == KEEP && left_set.intersection(&good).count() == KEEP - 1, "{left:?}, before {good:?}");
    for name in &left {
        done(node, &["backup", "verify", name, "--from", place]).await?;
    }

    // A schedule that keeps fewer backups frees space before it needs any, so that the log can be saved.
    disk.fill(0)?;
    let to = format!("backup.to={place}");
    done(node, &["settings", "set", &to, "backup.keep=1", "backup.ship_log=1s"]).await?;
    let look = async || backups(node, &[place]).await.filter(|left| left.len() == 1);
    eventually("the older backup is removed", PRUNED, look).await?;
    all_saved(node, &[place]).await?;
    cluster.finish().await
}
