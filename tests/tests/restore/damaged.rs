//! Tests that a backup which is damaged or cannot be decrypted aborts a restore before it changes anything, and that a
//! backup from before a cluster key rotation can still be opened.

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::{MetadataExt as _, chown};
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::json;
use woad_tests::{Application, Browser, Cluster, Kind, Node, Person, Realm, Setup, content_of, eventually};

use crate::operator::{self, all_saved, another_backup, done, restore, said, woadctl};

const ROTATES: Duration = Duration::from_secs(40);
const SAVED: Duration = Duration::from_secs(30);
/// A non-root user ID that stands in for the service user.
const SERVICE: u32 = 12_345;

/// A way to damage a backup file.
#[derive(Clone, Copy, Debug)]
enum Damage {
    Cut,
    Flipped,
    Missing,
    /// Replaced with the corresponding file of another backup.
    Swapped,
    /// Marked as being in a future format.
    Newer,
}

impl Damage {
    fn of(self, good: &[u8], other: &[u8]) -> Option<Vec<u8>> {
        let mut bytes = good.to_vec();
        match self {
            Self::Cut => drop(bytes.pop()),
            Self::Flipped => bytes[good.len() / 2] ^= 1,
            Self::Missing => return None,
            Self::Swapped => other.clone_into(&mut bytes),
            Self::Newer => {
                let format = b"\"format\":";
                let at = good.windows(format.len()).position(|window| window == format);
                bytes[at.unwrap_or_default() + format.len()] = b'7';
            }
        }
        Some(bytes)
    }
}

/// A stopped node and the contents of its data directory.
struct Stopped<'a> {
    node: &'a Node,
    before: BTreeMap<PathBuf, Vec<u8>>,
}

impl Stopped<'_> {
    /// Asserts that a restore fails with the expected message and leaves the data directory unchanged.
    fn refuses(&self, row: &str, from: &Path, bundle: &Path, further: &[&str], words: &[&str]) -> Result<()> {
        let output = restore(self.node, from.to_str().context("a path in UTF-8")?, bundle, further)?;
        let text = said(&output);
        ensure!(!output.status.success(), "{row}: restored all the same: {text}");
        ensure!(words.iter().all(|word| text.contains(word)), "{row}: {words:?} expected: {text}");
        ensure!(!text.contains("panicked"), "{row}: {text}");
        ensure!(content_of(&self.node.data())? == self.before, "{row}: the data folder was changed");
        Ok(())
    }
}

/// Returns whether the path is a log segment.
fn is_piece(path: &Path) -> bool {
    path.parent().is_some_and(|folder| folder.ends_with("log"))
}

/// Returns content that could be swapped in for this file: the same part of another backup, or another log segment.
fn counterpart<'a>(all: &'a BTreeMap<PathBuf, Vec<u8>>, path: &Path) -> Result<&'a [u8]> {
    let is_like = |other: &Path| if is_piece(path) { is_piece(other) } else { other.file_name() == path.file_name() };
    let found = all.iter().find(|(other, _)| *other != path && is_like(other));
    Ok(found.with_context(|| format!("nothing like {}", path.display()))?.1)
}

/// Changes the owner of a directory and all its contents. Only root can do so; for other users, ownership stays as it
/// is.
fn give(folder: &Path, user: u32) -> Result<()> {
    for path in content_of(folder)?.into_keys().chain([folder.to_owned()]) {
        let _ = chown(path, Some(user), Some(user));
    }
    Ok(())
}

/// Damages every file of a target that holds one backup, in every way, and asserts that each restore is rejected.
/// `others` holds the files of other backups.
fn every_damage_is_refused(
    stopped: &Stopped<'_>,
    place: &Path,
    bundle: &Path,
    name: &str,
    others: &BTreeMap<PathBuf, Vec<u8>>,
) -> Result<()> {
    let good = content_of(place)?;
    let all: BTreeMap<PathBuf, Vec<u8>> = others.clone().into_iter().chain(good.clone()).collect();
    let last_piece = good.keys().rfind(|path| is_piece(path));
    let objects = good.iter().filter(|(path, content)| !path.ends_with(operator::MARK.0) && !content.is_empty());
    let mut rows = 0;
    for (path, content) in objects {
        let part = path.file_name().and_then(|name| name.to_str()).context("a name")?;
        for damage in [Damage::Cut, Damage::Flipped, Damage::Missing, Damage::Swapped, Damage::Newer] {
            let words: &[&str] = match damage {
                // A missing last segment cannot be distinguished from one that was never written.
                Damage::Missing if Some(path) == last_piece => continue,
                Damage::Missing if is_piece(path) => &["the log after entry", "is missing"],
                // Parts carry no format version; only the manifest does.
                Damage::Newer if !is_piece(path) && part != "manifest" => continue,
                Damage::Newer => &["was made by a newer version", "format 7"],
                _ if is_piece(path) => &[part],
                // With one character changed, the manifest may name a part that does not exist.
                Damage::Flipped if part == "manifest" => &[name],
                _ => &[name, part],
            };
            match damage.of(content, counterpart(&all, path)?) {
                Some(bytes) => fs::write(path, bytes)?,
                None => fs::remove_file(path)?,
            }
            stopped.refuses(&format!("{part}: {damage:?}"), place, bundle, &[], words)?;
            fs::write(path, content)?;
            rows += 1;
        }
    }
    ensure!(rows > 15, "only {rows} kinds of damage");
    Ok(())
}

async fn client(node: &Node, realm: &Realm, id: &str) -> Result<()> {
    realm.client(&node.admin, id).await.map(drop)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_damaged_backup_is_refused_by_name_and_one_of_an_earlier_key_opens() -> Result<()> {
    let folder = tempfile::TempDir::with_prefix("woad-damaged-")?;
    let [earlier, place, old_bundle, bundle] =
        ["earlier", "backups", "old.json", "new.json"].map(|name| folder.path().join(name));
    let text = |path: &Path| path.to_str().map(str::to_owned).context("a path in UTF-8");
    let mut cluster = Cluster::start(Setup { nodes: 1, ..Setup::default() }).await?;
    cluster.show_complaints_only();
    fs::write(&old_bundle, &cluster.bundle)?;
    let node = cluster.node(0)?;
    let realm = cluster.realm(0, json!({})).await?;
    let person = Person::create(&node.admin, &realm, "anna").await?;
    let application = Application::register(&node.admin, &realm, "portal", Kind::Public).await?;
    done(node, &["backup", "create", "--new", "--to", &text(&earlier)?]).await?;

    // Rotate the key, then create a backup with two log segments under the new key.
    done(node, &["cluster", "rotate-key", "--bundle", &text(&bundle)?]).await?;
    let look = async || node.status().await.ok()?.get("rotations")?.as_array()?.is_empty().then_some(());
    eventually("the cluster key is rotated", ROTATES, look).await?;
    let from = operator::place(&place)?;
    done(node, &["settings", "set", &format!("backup.to={from}"), "backup.ship_log=1s"]).await?;
    let name = another_backup(node, &[from], 0).await?.remove(0);
    let pieces = || content_of(&place).ok().map(|all| all.keys().filter(|path| is_piece(path)).count());
    for id in ["one", "two"] {
        let before = pieces();
        client(node, &realm, id).await?;
        eventually("the log has another piece", SAVED, async || pieces().filter(|now| Some(*now) > before)).await?;
        all_saved(node, &[from]).await?;
    }
    // Add a second backup next to the one from before the rotation.
    done(node, &["backup", "create", "--to", &text(&earlier)?]).await?;
    let both = another_backup(node, &[&text(&earlier)?], 1).await?;
    for (name, bundle, opens) in
        [(&both[0], &old_bundle, true), (&both[0], &bundle, true), (&both[1], &old_bundle, false)]
    {
        let verify = ["backup", "verify", name, "--from", &text(&earlier)?, "--bundle", &text(bundle)?];
        let output = woadctl(node, &verify).await?;
        ensure!(output.status.success() == opens, "{}: {}", verify.join(" "), said(&output));
    }
    let running = restore(node, from, &bundle, &[])?;
    ensure!(said(&running).contains("another process uses the data folder"), "{}", said(&running));
    cluster.node_mut(0)?.terminate().await?;

    let node = cluster.node(0)?;
    let stopped = Stopped { node, before: content_of(&node.data())? };
    every_damage_is_refused(&stopped, &place, &bundle, &name, &content_of(&earlier)?)?;
    let words = [name.as_str(), "was sealed with key"];
    stopped.refuses("the bundle from before the rotation", &place, &old_bundle, &[], &words)?;
    for (until, word) in
        [("2999-01-01T00:00:00Z", "the last moment that can be restored"), ("2026-12-18 10:00:04", "time zone")]
    {
        stopped.refuses(until, &place, &bundle, &["--until", until], &[word])?;
    }

    // If the newest backup is damaged, it is the operator who decides to fall back to the previous one.
    let newest = content_of(&earlier)?.into_keys().find(|path| path.ends_with(format!("{}/state-0001", both[1])));
    fs::remove_file(newest.context("the newest backup's state")?)?;
    let words = ["state-0001 is missing", "--without", &both[1]];
    stopped.refuses("the newest is damaged", &earlier, &bundle, &[], &words)?;

    // That backup was created before the rotation. It opens with the new bundle, and the service user owns the restored
    // files.
    let data = node.data();
    let us = fs::metadata(&data)?.uid();
    give(&data, SERVICE)?;
    let owner = fs::metadata(&data)?.uid();
    let restored = restore(node, &text(&earlier)?, &bundle, &["--without", &both[1]])?;
    ensure!(restored.status.success(), "{}", said(&restored));
    for path in content_of(&data)?.keys() {
        ensure!(fs::metadata(path)?.uid() == owner, "{} belongs to another user", path.display());
    }
    give(&data, us)?;
    cluster.node_mut(0)?.start(None)?;
    cluster.node_mut(0)?.ready().await?;
    let node = cluster.node(0)?;
    let mut browser = Browser::new(&cluster.endpoints(), &realm.issuer);
    application.sign_in(&mut browser, &node.https, &person, "openid").await?;
    node.admin.get(&realm.client_path("one")).await?.expect(404)?;
    cluster.finish().await
}
