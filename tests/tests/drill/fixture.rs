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
use woad_tests::{Cluster, ClusterSetup, Node, Realm, TestUser, eventually, find_program};

/// The time limit for a rotation of the cluster key.
const ROTATION_TIMEOUT: Duration = Duration::from_secs(20);

pub(crate) struct Fixture {
    pub(crate) cluster: Cluster,
    pub(crate) realm: Realm,
    /// The path of the recovery bundle.
    pub(crate) bundle: PathBuf,
    /// The backup target.
    pub(crate) backup_dir: PathBuf,
    /// The directory for temporary files.
    pub(crate) temp_dir: PathBuf,
    pub(crate) dir: TempDir,
}

/// Builds a `woadctl` command for the node, with JSON output.
pub(crate) fn woadctl_command(node: &Node, args: &[&str]) -> Result<Command> {
    let mut command = Command::new(find_program("woadctl")?);
    for (name, _) in std::env::vars_os().filter(|(name, _)| name.to_string_lossy().starts_with("WOAD_")) {
        command.env_remove(name);
    }
    command.arg("--socket").arg(node.data_dir().join("woad.sock")).args(["-o", "json"]).args(args).kill_on_drop(true);
    Ok(command)
}

/// Checks that the command succeeded and parses its JSON output.
pub(crate) fn parse_output(output: &Output) -> Result<Value> {
    let stderr = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "{}: {stderr}{}", output.status, String::from_utf8_lossy(&output.stdout));
    if output.stdout.is_empty() { Ok(Value::Null) } else { Ok(serde_json::from_slice(&output.stdout)?) }
}

/// Returns every file below a directory, with its contents.
pub(crate) fn read_all_files(dir: &Path) -> Result<BTreeMap<PathBuf, Vec<u8>>> {
    let mut files = BTreeMap::new();
    for entry in fs::read_dir(dir)? {
        let path = entry?.path();
        let file_type = fs::symlink_metadata(&path)?.file_type();
        if file_type.is_dir() {
            files.extend(read_all_files(&path)?);
        } else if file_type.is_file() {
            let content = fs::read(&path)?;
            files.insert(path, content);
        }
    }
    Ok(files)
}

impl Fixture {
    /// Starts the cluster with three users: Anna and Ben are in `physics/muons`, and Carl is in no group.
    pub(crate) async fn start() -> Result<Self> {
        let cluster = Cluster::start(ClusterSetup { nodes: 1, ..ClusterSetup::default() }).await?;
        let realm = cluster.create_realm(0, json!({})).await?;
        let dir = TempDir::with_prefix("woad-drill-")?;
        let [bundle, backup_dir, temp_dir] = ["bundle.json", "place", "temporary"].map(|name| dir.path().join(name));
        fs::create_dir(&backup_dir)?;
        fs::create_dir(&temp_dir)?;
        let fixture = Self { cluster, realm, bundle, backup_dir, temp_dir, dir };
        let node = fixture.node()?;
        let bundle = fixture.bundle.display().to_string();
        parse_output(&fixture.woadctl(&["cluster", "rotate-key", "--bundle", &bundle]).await?)?;
        let is_rotated = async || {
            Some(node.status().await.ok()?.get("rotations")?.as_array()?.is_empty()).filter(|is_empty| *is_empty)
        };
        eventually("the cluster key is rotated", ROTATION_TIMEOUT, is_rotated).await?;
        let cluster_key = serde_json::from_slice::<Value>(&fs::read(&fixture.bundle)?)?;
        fixture
            .cluster
            .register_secret(cluster_key.get("cluster_key").and_then(Value::as_str).context("no cluster key")?);

        for name in ["anna", "ben", "carl"] {
            TestUser::create(&node.admin, &fixture.realm, name).await?;
        }
        for group in ["physics", "physics/muons"] {
            fixture.woadctl_json(&["group", "create", "main", group]).await?;
        }
        for name in ["anna", "ben"] {
            fixture.woadctl_json(&["member", "add", "main", "physics/muons", name]).await?;
        }
        fixture.cluster.create_client(0, &fixture.realm, "robot").await?;
        Ok(fixture)
    }

    pub(crate) fn node(&self) -> Result<&Node> {
        self.cluster.node(0)
    }

    pub(crate) async fn woadctl(&self, args: &[&str]) -> Result<Output> {
        Ok(woadctl_command(self.node()?, args)?.env("TMPDIR", &self.temp_dir).output().await?)
    }

    /// Runs a `woadctl` command that must succeed, and returns its JSON output.
    pub(crate) async fn woadctl_json(&self, args: &[&str]) -> Result<Value> {
        parse_output(&self.woadctl(args).await?).with_context(|| args.join(" "))
    }

    pub(crate) async fn create_backup(&self) -> Result<Value> {
        self.woadctl_json(&["backup", "create", "--to", &self.backup_dir.display().to_string()]).await
    }

    /// Returns the arguments that specify the backup target and the recovery bundle.
    pub(crate) fn source_args(&self) -> [String; 4] {
        ["--from".into(), self.backup_dir.display().to_string(), "--bundle".into(), self.bundle.display().to_string()]
    }

    /// Runs a `woadctl` command that reads the backups.
    pub(crate) async fn woadctl_on_backups(&self, args: &[&str], extra_args: &[&str]) -> Result<Output> {
        let source = self.source_args();
        let source: Vec<&str> = source.iter().map(String::as_str).collect();
        self.woadctl(&[args, &source, extra_args].concat()).await
    }
}
