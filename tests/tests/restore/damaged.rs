//! Tests that a backup which is damaged or cannot be decrypted aborts a restore before it changes anything, and that a
//! backup from before a cluster key rotation can still be opened.

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::{MetadataExt as _, chown};
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::json;
use woad_tests::{
    Browser, ClientType, Cluster, ClusterSetup, Node, Realm, TestApplication, TestUser, eventually, read_dir_contents,
};

use crate::operator::{self, combined_output, restore, wait_for_new_backup, wait_until_saved, woadctl, woadctl_ok};

const ROTATION_TIMEOUT: Duration = Duration::from_secs(40);
const SAVE_TIMEOUT: Duration = Duration::from_secs(30);
/// A non-root user ID that stands in for the service user.
const SERVICE_UID: u32 = 12_345;

/// A way to damage a backup file.
#[derive(Clone, Copy, Debug)]
enum Damage {
    Truncated,
    Flipped,
    Missing,
    /// Replaced with the corresponding file of another backup.
    Swapped,
    /// Marked as being in a future format.
    NewerFormat,
}

impl Damage {
    fn apply(self, intact_bytes: &[u8], other: &[u8]) -> Option<Vec<u8>> {
        let mut bytes = intact_bytes.to_vec();
        match self {
            Self::Truncated => drop(bytes.pop()),
            Self::Flipped => bytes[intact_bytes.len() / 2] ^= 1,
            Self::Missing => return None,
            Self::Swapped => other.clone_into(&mut bytes),
            Self::NewerFormat => {
                let format = b"\"format\":";
                let position = intact_bytes.windows(format.len()).position(|window| window == format);
                bytes[position.unwrap_or_default() + format.len()] = b'7';
            }
        }
        Some(bytes)
    }
}

/// A stopped node and the contents of its data directory.
struct StoppedNode<'a> {
    node: &'a Node,
    files_before: BTreeMap<PathBuf, Vec<u8>>,
}

impl StoppedNode<'_> {
    /// Asserts that a restore fails with the expected message and leaves the data directory unchanged.
    fn assert_restore_rejected(
        &self,
        case: &str,
        from: &Path,
        bundle: &Path,
        extra_args: &[&str],
        fragments: &[&str],
    ) -> Result<()> {
        let output = restore(self.node, from.to_str().context("the path is not UTF-8")?, bundle, extra_args)?;
        let text = combined_output(&output);
        ensure!(!output.status.success(), "{case}: the restore succeeded: {text}");
        ensure!(fragments.iter().all(|word| text.contains(word)), "{case}: {fragments:?} expected: {text}");
        ensure!(!text.contains("panicked"), "{case}: {text}");
        ensure!(
            read_dir_contents(&self.node.data_dir())? == self.files_before,
            "{case}: the data directory was changed"
        );
        Ok(())
    }
}

/// Returns whether the path is a log segment.
fn is_segment(path: &Path) -> bool {
    path.parent().is_some_and(|dir| dir.ends_with("log"))
}

/// Returns content that could be swapped in for this file: the same part of another backup, or another log segment.
fn find_counterpart<'a>(files: &'a BTreeMap<PathBuf, Vec<u8>>, path: &Path) -> Result<&'a [u8]> {
    let is_like =
        |other: &Path| if is_segment(path) { is_segment(other) } else { other.file_name() == path.file_name() };
    let counterpart = files.iter().find(|(other, _)| *other != path && is_like(other));
    Ok(counterpart.with_context(|| format!("nothing like {}", path.display()))?.1)
}

/// Changes the owner of a directory and all its contents. Only root can do so; for other users, ownership stays as it
/// is.
fn change_owner(dir: &Path, uid: u32) -> Result<()> {
    for path in read_dir_contents(dir)?.into_keys().chain([dir.to_owned()]) {
        let _ = chown(path, Some(uid), Some(uid));
    }
    Ok(())
}

/// Damages every file of a target that holds one backup, in every way, and asserts that each restore is rejected.
/// `others` holds the files of other backups.
fn assert_every_damage_is_rejected(
    stopped: &StoppedNode<'_>,
    target: &Path,
    bundle: &Path,
    name: &str,
    others: &BTreeMap<PathBuf, Vec<u8>>,
) -> Result<()> {
    let intact_files = read_dir_contents(target)?;
    let all_files: BTreeMap<PathBuf, Vec<u8>> = others.clone().into_iter().chain(intact_files.clone()).collect();
    let last_segment = intact_files.keys().rfind(|path| is_segment(path));
    let objects =
        intact_files.iter().filter(|(path, content)| !path.ends_with(operator::MARKER_FILE.0) && !content.is_empty());
    let mut cases = 0;
    for (path, content) in objects {
        let part = path.file_name().and_then(|name| name.to_str()).context("a name")?;
        for damage in [Damage::Truncated, Damage::Flipped, Damage::Missing, Damage::Swapped, Damage::NewerFormat] {
            let fragments: &[&str] = match damage {
                // A missing last segment cannot be distinguished from one that was never written.
                Damage::Missing if Some(path) == last_segment => continue,
                Damage::Missing if is_segment(path) => &["the log is missing after entry", "is missing"],
                // Parts carry no format version; only the manifest does.
                Damage::NewerFormat if !is_segment(path) && part != "manifest" => continue,
                Damage::NewerFormat => &["was created by a newer version", "format 7"],
                _ if is_segment(path) => &[part],
                // With one character changed, the manifest may name a part that does not exist.
                Damage::Flipped if part == "manifest" => &[name],
                _ => &[name, part],
            };
            match damage.apply(content, find_counterpart(&all_files, path)?) {
                Some(bytes) => fs::write(path, bytes)?,
                None => fs::remove_file(path)?,
            }
            stopped.assert_restore_rejected(&format!("{part}: {damage:?}"), target, bundle, &[], fragments)?;
            fs::write(path, content)?;
            cases += 1;
        }
    }
    ensure!(cases > 15, "only {cases} kinds of damage");
    Ok(())
}

async fn create_client(node: &Node, realm: &Realm, id: &str) -> Result<()> {
    realm.create_client(&node.admin, id).await.map(drop)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn damaged_backup_is_rejected_by_name_and_backup_under_an_earlier_key_opens() -> Result<()> {
    let dir = tempfile::TempDir::with_prefix("woad-damaged-")?;
    let [earlier, target, old_bundle, bundle] =
        ["earlier", "backups", "old.json", "new.json"].map(|name| dir.path().join(name));
    let to_text = |path: &Path| path.to_str().map(str::to_owned).context("the path is not UTF-8");
    let mut cluster = Cluster::start(ClusterSetup { nodes: 1, ..ClusterSetup::default() }).await?;
    cluster.hide_info_logs();
    fs::write(&old_bundle, &cluster.recovery_bundle)?;
    let node = cluster.node(0)?;
    let realm = cluster.create_realm(0, json!({})).await?;
    let user = TestUser::create(&node.admin, &realm, "anna").await?;
    let application = TestApplication::register(&node.admin, &realm, "portal", ClientType::Public).await?;
    woadctl_ok(node, &["backup", "create", "--new", "--to", &to_text(&earlier)?]).await?;

    // Rotate the key, then create a backup with two log segments under the new key.
    woadctl_ok(node, &["cluster", "rotate-key", "--bundle", &to_text(&bundle)?]).await?;
    let poll = async || node.status().await.ok()?.get("rotations")?.as_array()?.is_empty().then_some(());
    eventually("the cluster key is rotated", ROTATION_TIMEOUT, poll).await?;
    let from = operator::create_target(&target)?;
    woadctl_ok(node, &["settings", "update", &format!("backup.to={from}"), "backup.ship_log=1s"]).await?;
    let name = wait_for_new_backup(node, &[from], 0).await?.remove(0);
    let count_segments =
        || read_dir_contents(&target).ok().map(|files| files.keys().filter(|path| is_segment(path)).count());
    for id in ["one", "two"] {
        let before = count_segments();
        create_client(node, &realm, id).await?;
        eventually("the log has another piece", SAVE_TIMEOUT, async || {
            count_segments().filter(|now| Some(*now) > before)
        })
        .await?;
        wait_until_saved(node, &[from]).await?;
    }
    // Add a second backup next to the one from before the rotation.
    woadctl_ok(node, &["backup", "create", "--to", &to_text(&earlier)?]).await?;
    let both_backups = wait_for_new_backup(node, &[&to_text(&earlier)?], 1).await?;
    for (name, bundle, opens) in [
        (&both_backups[0], &old_bundle, true),
        (&both_backups[0], &bundle, true),
        (&both_backups[1], &old_bundle, false),
    ] {
        let verify = ["backup", "verify", name, "--from", &to_text(&earlier)?, "--bundle", &to_text(bundle)?];
        let output = woadctl(node, &verify).await?;
        ensure!(output.status.success() == opens, "{}: {}", verify.join(" "), combined_output(&output));
    }
    let running = restore(node, from, &bundle, &[])?;
    ensure!(
        combined_output(&running).contains("another process uses the data directory"),
        "{}",
        combined_output(&running)
    );
    cluster.node_mut(0)?.terminate().await?;

    let node = cluster.node(0)?;
    let stopped = StoppedNode { node, files_before: read_dir_contents(&node.data_dir())? };
    assert_every_damage_is_rejected(&stopped, &target, &bundle, &name, &read_dir_contents(&earlier)?)?;
    let fragments = [name.as_str(), "was sealed with key"];
    stopped.assert_restore_rejected("the bundle from before the rotation", &target, &old_bundle, &[], &fragments)?;
    for (until, word) in
        [("2999-01-01T00:00:00Z", "the latest point that can be restored"), ("2026-12-18 10:00:04", "time zone")]
    {
        stopped.assert_restore_rejected(until, &target, &bundle, &["--until", until], &[word])?;
    }

    // If the newest backup is damaged, it is the operator who decides to fall back to the previous one.
    let newest =
        read_dir_contents(&earlier)?.into_keys().find(|path| path.ends_with(format!("{}/state-0001", both_backups[1])));
    fs::remove_file(newest.context("the newest backup has no state file")?)?;
    let fragments = ["state-0001 is missing", "--without", &both_backups[1]];
    stopped.assert_restore_rejected("the newest is damaged", &earlier, &bundle, &[], &fragments)?;

    // That backup was created before the rotation. It opens with the new bundle, and the service user owns the restored
    // files.
    let data = node.data_dir();
    let own_uid = fs::metadata(&data)?.uid();
    change_owner(&data, SERVICE_UID)?;
    let owner = fs::metadata(&data)?.uid();
    let restored = restore(node, &to_text(&earlier)?, &bundle, &["--without", &both_backups[1]])?;
    ensure!(restored.status.success(), "{}", combined_output(&restored));
    for path in read_dir_contents(&data)?.keys() {
        ensure!(fs::metadata(path)?.uid() == owner, "{} belongs to another user", path.display());
    }
    change_owner(&data, own_uid)?;
    cluster.node_mut(0)?.start(None)?;
    cluster.node_mut(0)?.wait_until_ready().await?;
    let node = cluster.node(0)?;
    let mut browser = Browser::new(&cluster.endpoints(), &realm.issuer);
    application.sign_in(&mut browser, &node.https, &user, "openid").await?;
    node.admin.get(&realm.client_path("one")).await?.expect_status(404)?;
    cluster.finish().await
}
