//! The binary that this process was started from. An upgrade replaces the file; the process keeps running until it is
//! told to restart, and then executes the new binary.

use std::ffi::OsString;
use std::fs;
use std::io;
use std::os::unix::fs::MetadataExt as _;
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{SystemTime, UNIX_EPOCH};

use parking_lot::Mutex;
use raft_store_core::ClusterLevel;
use serde_json::json;
use tokio_util::sync::CancellationToken;

use crate::{VERSION, systemd};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::program";

/// The identity of a file. A package upgrade replaces the old file with a new one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct FileIdentity {
    device: u64,
    inode: u64,
    modified: (i64, i64),
}

impl FileIdentity {
    fn from_path(path: &Path) -> io::Result<Self> {
        let metadata = fs::metadata(path)?;
        let modified = (metadata.mtime(), metadata.mtime_nsec());
        Ok(Self { device: metadata.dev(), inode: metadata.ino(), modified })
    }
}

/// The binary that is currently installed.
#[derive(Clone, Debug)]
struct InstalledBinary {
    identity: FileIdentity,
    /// The binary's release, or the reason why it cannot be started.
    release: Result<ReleaseInfo, String>,
}

/// The version information that a binary reports.
#[derive(Clone, Debug)]
struct ReleaseInfo {
    version: String,
    /// The highest cluster level that the binary supports.
    level: u32,
}

impl ReleaseInfo {
    /// Checks that the release can serve a cluster at this level.
    fn ensure_supports(&self, level: u32) -> Result<(), String> {
        if self.level >= level {
            return Ok(());
        }
        let Self { version, level: supported_level } = self;
        Err(format!(
            "version {version} supports cluster levels up to {supported_level}, but this cluster is at level {level}: it \
             could not open the node's data; install a newer version"
        ))
    }
}

/// The node's state at the time of a query.
#[derive(Clone, Copy, Debug)]
pub struct NodeSnapshot {
    /// Whether the node is ready, as `/readyz` reports.
    pub ready: bool,
    /// The cluster level.
    pub level: u32,
}

/// The binary of this process, and the means to restart into an upgraded one.
#[derive(Debug)]
pub struct NodeBinary {
    path: PathBuf,
    /// The configuration file that the process was started with.
    config_path: Option<PathBuf>,
    startup_identity: Option<FileIdentity>,
    started_ms: u64,
    /// A cache that is refreshed whenever the file changes.
    installed: Mutex<Option<InstalledBinary>>,
    stop: CancellationToken,
    restart_requested: AtomicBool,
}

impl NodeBinary {
    /// Records the running binary. Must be called at startup, before the file can be replaced. Cancelling `stop` stops
    /// the node.
    #[must_use]
    pub fn new(config_path: Option<PathBuf>, stop: CancellationToken) -> Self {
        let path = executable_path().unwrap_or_default();
        let startup_identity = FileIdentity::from_path(&path).ok();
        let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        let started_ms = u64::try_from(now.as_millis()).unwrap_or_default();
        Self {
            path,
            config_path,
            startup_identity,
            started_ms,
            installed: Mutex::default(),
            stop,
            restart_requested: AtomicBool::new(false),
        }
    }

    fn inspect_installed(&self) -> Result<InstalledBinary, String> {
        let identity =
            FileIdentity::from_path(&self.path).map_err(|error| format!("{}: {error}", self.path.display()))?;
        let mut cached = self.installed.lock();
        if let Some(cached) = cached.as_ref().filter(|cached| cached.identity == identity) {
            return Ok(cached.clone());
        }
        let release = if self.startup_identity == Some(identity) {
            Ok(ReleaseInfo { version: VERSION.to_owned(), level: ClusterLevel::SUPPORTED.0 })
        } else {
            self.query_release()
        };
        Ok(cached.insert(InstalledBinary { identity, release }).clone())
    }

    /// Queries the installed binary for its version and supported cluster level.
    fn query_release(&self) -> Result<ReleaseInfo, String> {
        let version = self.run_installed(&["--version"])?.trim_start_matches("woad ").to_owned();
        let level = match self.run_installed(&["supported-level"]) {
            Ok(printed) => {
                printed.parse().map_err(|_| format!("{}: {printed} is not a cluster level", self.path.display()))?
            }
            // Releases 0.1 and 0.2 lack this command. Release 0.2, which has backups, supports level 2.
            Err(_) if self.run_installed(&["restore", "--help"]).is_ok() => 2,
            Err(_) => 1,
        };
        Ok(ReleaseInfo { version, level })
    }

    /// Runs the installed binary and returns its output.
    fn run_installed(&self, args: &[&str]) -> Result<String, String> {
        let mut command = Command::new(&self.path);
        if let Some(config) = &self.config_path {
            command.arg("--config").arg(config);
        }
        let run = || command.args(args).env_remove("NOTIFY_SOCKET").output();
        // This takes a few milliseconds, which must not block the runtime's other tasks.
        let output = tokio::task::block_in_place(run).map_err(|error| format!("{}: {error}", self.path.display()))?;
        let to_text = |bytes: &[u8]| String::from_utf8_lossy(bytes).trim().to_owned();
        if output.status.success() {
            return Ok(to_text(&output.stdout));
        }
        let printed = [to_text(&output.stdout), to_text(&output.stderr)].join("\n");
        Err(format!("{} {}: {}\n{}", self.path.display(), args.join(" "), output.status, printed.trim()))
    }

    /// Returns the running and installed versions as JSON, for other nodes.
    #[must_use]
    pub fn status_json(&self, NodeSnapshot { ready, level }: NodeSnapshot) -> String {
        let installed = self.inspect_installed();
        let replaced = installed.as_ref().is_ok_and(|installed| self.startup_identity != Some(installed.identity));
        let (version, error) = match installed.and_then(|installed| installed.release) {
            Ok(release) => (Some(release.version.clone()), release.ensure_supports(level).err()),
            Err(reason) => (None, Some(reason)),
        };
        let status = json!({
            "running": VERSION,
            "installed": version,
            "replaced": replaced,
            "fault": error,
            "ready": ready,
            "started_ms": self.started_ms,
        });
        status.to_string()
    }

    /// Stops the node gracefully and restarts it with the installed binary, unless that binary would not start. `level`
    /// is the cluster level. Returns the JSON response for the requester.
    #[must_use]
    pub fn restart(&self, level: u32) -> String {
        let response = match self.begin_restart(level) {
            Ok(()) => json!({ "restarts": true }),
            Err(reason) => json!({ "refused": reason }),
        };
        response.to_string()
    }

    fn begin_restart(&self, level: u32) -> Result<(), String> {
        self.inspect_installed()?.release?.ensure_supports(level)?;
        self.run_installed(&["check-config"])?;
        tracing::info!(target: LOG_TARGET, "restarting the node");
        self.restart_requested.store(true, Ordering::Release);
        self.stop.cancel();
        Ok(())
    }

    /// Returns whether the process is to execute the installed binary once the node has stopped.
    #[must_use]
    pub fn is_restarting(&self) -> bool {
        self.restart_requested.load(Ordering::Acquire)
    }

    /// Executes the installed binary with this process's arguments and environment. The process ID and the supervisor
    /// stay the same.
    ///
    /// # Errors
    /// Returns only if that fails.
    pub fn replace_process(&self) -> io::Error {
        systemd::notify_restarting();
        Command::new(&self.path).args(std::env::args_os().skip(1)).exec()
    }
}

/// Returns the path that this process was started with. Symbolic links are not resolved, because an upgrade may point
/// them to another directory.
fn executable_path() -> Option<PathBuf> {
    let argv0: Option<OsString> = std::env::args_os().next();
    let argv0 = argv0.map(PathBuf::from).filter(|path| path.components().count() > 1);
    argv0.and_then(|path| std::path::absolute(path).ok()).or_else(|| std::env::current_exe().ok())
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt as _;

    use serde_json::Value;
    use tempfile::TempDir;

    use super::*;

    /// Creates a node whose binary was replaced by a script that responds only to the given arguments.
    fn node_with_replaced_binary(responses: &[(&str, &str)]) -> (NodeBinary, TempDir) {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("woad");
        let responses = responses.iter().map(|(args, response)| format!("'{args}') echo '{response}';;"));
        let responses = responses.collect::<Vec<_>>().join("\n");
        fs::write(&path, format!("#!/bin/sh\ncase \"$*\" in\n{responses}\n*) exit 2;;\nesac\n")).unwrap();
        fs::set_permissions(&path, fs::Permissions::from_mode(0o755)).unwrap();
        (NodeBinary { path, ..NodeBinary::new(None, CancellationToken::new()) }, dir)
    }

    #[test]
    fn node_keeps_running_when_the_installed_binary_could_not_open_its_data() {
        let parse_json = |text: &str| -> Value { serde_json::from_str(text).unwrap() };
        let script_for = |level| [("--version", "woad 9"), ("supported-level", level), ("check-config", "")];
        let first = vec![("--version", "woad 0.1.0"), ("check-config", "")];
        let second = [first.clone(), vec![("restore --help", "")]].concat();
        for (responses, supported_level) in [(script_for("3").to_vec(), 3), (first, 1), (second, 2)] {
            let (program, _folder) = node_with_replaced_binary(&responses);
            let error_at =
                |level| parse_json(&program.status_json(NodeSnapshot { ready: true, level }))["fault"].to_string();
            let error = error_at(supported_level + 1);
            let supported_level_error = error_at(supported_level);
            assert!(
                error.contains(&format!("supports cluster levels up to {supported_level},"))
                    && supported_level_error == "null",
                "{error}"
            );
            let rejection = parse_json(&program.restart(supported_level + 1));
            assert!(rejection["refused"].is_string() && !program.stop.is_cancelled(), "{rejection}");
            assert_eq!(parse_json(&program.restart(supported_level))["restarts"], true);
            assert!(program.is_restarting() && program.stop.is_cancelled());
        }
    }
}
