//! The test fixture: a single-node cluster with users, and a directory for its backups.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Output;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::process::Command;
use woad_tests::{Cluster, Node, Person, Realm, Setup, eventually, program};

/// The time limit for a rotation of the cluster key.
const ROTATION: Duration = Duration::from_secs(20);

pub(crate) struct World {
    pub(crate) cluster: Cluster,
    pub(crate) realm: Realm,
    /// The path of the recovery bundle.
    pub(crate) bundle: PathBuf,
    /// The backup target.
    pub(crate) place: PathBuf,
    /// The directory for temporary files.
    pub(crate) temporary: PathBuf,
    pub(crate) folder: TempDir,
}

/// Builds a `woadctl` command for the node, with JSON output.
pub(crate) fn woadctl(node: &Node, words: &[&str]) -> Result<Command> {
    let mut command = Command::new(program("woadctl")?);
    for (name, _) in std::env::vars_os().filter(|(name, _)| name.to_string_lossy().starts_with("WOAD_")) {
        command.env_remove(name);
    }
    command.arg("--socket").arg(node.data().join("woad.sock")).args(["-o", "json"]).args(words).kill_on_drop(true);
    Ok(command)
}

/// Checks that the command succeeded and parses its JSON output.
pub(crate) fn answer(output: &Output) -> Result<Value> {
    let told = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "{}: {told}{}", output.status, String::from_utf8_lossy(&output.stdout));
    if output.stdout.is_empty() { Ok(Value::Null) } else { Ok(serde_json::from_slice(&output.stdout)?) }
}

/// Returns every file below a directory, with its contents.
pub(crate) fn files(folder: &Path) -> Result<BTreeMap<PathBuf, Vec<u8>>> {
    let mut all = BTreeMap::new();
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        let kind = fs::symlink_metadata(&path)?.file_type();
        if kind.is_dir() {
            all.extend(files(&path)?);
        } else if kind.is_file() {
            let content = fs::read(&path)?;
            all.insert(path, content);
        }
    }
    Ok(all)
}

impl World {
    /// Starts the cluster with three users: Anna and Ben are in `physics/muons`, and Carl is in no group.
    pub(crate) async fn start() -> Result<Self> {
        let cluster = Cluster::start(Setup { nodes: 1, ..Setup::default() }).await?;
        let realm = cluster.realm(0, json!({})).await?;
        let folder = TempDir::with_prefix("woad-drill-")?;
        let [bundle, place, temporary] = ["bundle.json", "place", "temporary"].map(|name| folder.path().join(name));
        fs::create_dir(&place)?;
        fs::create_dir(&temporary)?;
        let world = Self { cluster, realm, bundle, place, temporary, folder };
        let node = world.node()?;
        let bundle = world.bundle.display().to_string();
        answer(&world.woadctl(&["cluster", "rotate-key", "--bundle", &bundle]).await?)?;
        let rotated =
            async || Some(node.status().await.ok()?.get("rotations")?.as_array()?.is_empty()).filter(|done| *done);
        eventually("the cluster key is rotated", ROTATION, rotated).await?;
        let cluster_key = serde_json::from_slice::<Value>(&fs::read(&world.bundle)?)?;
        world.cluster.secret(cluster_key.get("cluster_key").and_then(Value::as_str).context("no cluster key")?);

        for name in ["anna", "ben", "carl"] {
            Person::create(&node.admin, &world.realm, name).await?;
        }
        for group in ["physics", "physics/muons"] {
            world.realm_call(&["group", "create", "main", group]).await?;
        }
        for name in ["anna", "ben"] {
            world.realm_call(&["member", "add", "main", "physics/muons", name]).await?;
        }
        world.cluster.client(0, &world.realm, "robot").await?;
        Ok(world)
    }

    pub(crate) fn node(&self) -> Result<&Node> {
        self.cluster.node(0)
    }

    pub(crate) async fn woadctl(&self, words: &[&str]) -> Result<Output> {
        Ok(woadctl(self.node()?, words)?.env("TMPDIR", &self.temporary).output().await?)
    }

    /// Runs a `woadctl` command that must succeed, and returns its JSON output.
    pub(crate) async fn realm_call(&self, words: &[&str]) -> Result<Value> {
        answer(&self.woadctl(words).await?).with_context(|| words.join(" "))
    }

    pub(crate) async fn back_up(&self) -> Result<Value> {
        self.realm_call(&["backup", "create", "--to", &self.place.display().to_string()]).await
    }

    /// Returns the arguments that specify the backup target and the recovery bundle.
    pub(crate) fn source(&self) -> [String; 4] {
        ["--from".into(), self.place.display().to_string(), "--bundle".into(), self.bundle.display().to_string()]
    }

    /// Runs a `woadctl` command that reads the backups.
    pub(crate) async fn on_backups(&self, words: &[&str], more: &[&str]) -> Result<Output> {
        let source = self.source();
        let source: Vec<&str> = source.iter().map(String::as_str).collect();
        self.woadctl(&[words, &source, more].concat()).await
    }
}
