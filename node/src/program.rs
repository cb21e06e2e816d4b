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
use raft_store_core::Level;
use serde_json::json;
use tokio_util::sync::CancellationToken;

use crate::{VERSION, supervisor};

/// The identity of a file. A package upgrade replaces the old file with a new one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Identity {
    device: u64,
    number: u64,
    changed: (i64, i64),
}

impl Identity {
    fn of(path: &Path) -> io::Result<Self> {
        let seen = fs::metadata(path)?;
        let changed = (seen.mtime(), seen.mtime_nsec());
        Ok(Self { device: seen.dev(), number: seen.ino(), changed })
    }
}

/// The binary that is currently installed.
#[derive(Clone, Debug)]
struct Installed {
    identity: Identity,
    /// The binary's release, or the reason why it cannot be started.
    release: Result<Release, String>,
}

/// The version information that a binary reports.
#[derive(Clone, Debug)]
struct Release {
    version: String,
    /// The highest cluster level that the binary supports.
    level: u32,
}

impl Release {
    /// Checks that the release can serve a cluster at this level.
    fn serves(&self, level: u32) -> Result<(), String> {
        if self.level >= level {
            return Ok(());
        }
        let Self { version, level: known } = self;
        Err(format!(
            "version {version} supports cluster levels up to {known}, but this cluster is at level {level}: it \
             could not open the node's data; install a newer version"
        ))
    }
}

/// The node's state at the time of a query.
#[derive(Clone, Copy, Debug)]
pub struct Present {
    /// Whether the node is ready, as `/readyz` reports.
    pub ready: bool,
    /// The cluster level.
    pub level: u32,
}

/// The binary of this process, and the means to restart into an upgraded one.
#[derive(Debug)]
pub struct Program {
    path: PathBuf,
    /// The configuration file that the process was started with.
    config: Option<PathBuf>,
    started: Option<Identity>,
    began_ms: u64,
    /// A cache that is refreshed whenever the file changes.
    installed: Mutex<Option<Installed>>,
    stop: CancellationToken,
    restarts: AtomicBool,
}

impl Program {
    /// Records the running binary. Must be called at startup, before the file can be replaced. Cancelling `stop` stops
    /// the node.
    #[must_use]
    pub fn new(config: Option<PathBuf>, stop: CancellationToken) -> Self {
        let path = path().unwrap_or_default();
        let started = Identity::of(&path).ok();
        let began = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        let began_ms = u64::try_from(began.as_millis()).unwrap_or_default();
        Self { path, config, started, began_ms, installed: Mutex::default(), stop, restarts: AtomicBool::new(false) }
    }

    fn installed(&self) -> Result<Installed, String> {
        let identity = Identity::of(&self.path).map_err(|error| format!("{}: {error}", self.path.display()))?;
        let mut known = self.installed.lock();
        if let Some(known) = known.as_ref().filter(|known| known.identity == identity) {
            return Ok(known.clone());
        }
        let release = if self.started == Some(identity) {
            Ok(Release { version: VERSION.to_owned(), level: Level::SUPPORTED.0 })
        } else {
            self.release()
        };
        Ok(known.insert(Installed { identity, release }).clone())
    }

    /// Queries the installed binary for its version and supported cluster level.
    fn release(&self) -> Result<Release, String> {
        let version = self.ask(&["--version"])?.trim_start_matches("woad ").to_owned();
        let level = match self.ask(&["supported-level"]) {
            Ok(said) => said.parse().map_err(|_| format!("{}: {said} is not a cluster level", self.path.display()))?,
            // Releases 0.1 and 0.2 lack this command. Release 0.2, which has backups, supports level 2.
            Err(_) if self.ask(&["restore", "--help"]).is_ok() => 2,
            Err(_) => 1,
        };
        Ok(Release { version, level })
    }

    /// Runs the installed binary and returns its output.
    fn ask(&self, words: &[&str]) -> Result<String, String> {
        let mut command = Command::new(&self.path);
        if let Some(config) = &self.config {
            command.arg("--config").arg(config);
        }
        let run = || command.args(words).env_remove("NOTIFY_SOCKET").output();
        // This takes a few milliseconds, which must not block the runtime's other tasks.
        let output = tokio::task::block_in_place(run).map_err(|error| format!("{}: {error}", self.path.display()))?;
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).trim().to_owned();
        if output.status.success() {
            return Ok(text(&output.stdout));
        }
        let said = [text(&output.stdout), text(&output.stderr)].join("\n");
        Err(format!("{} {}: {}\n{}", self.path.display(), words.join(" "), output.status, said.trim()))
    }

    /// Returns the running and installed versions as JSON, for other nodes.
    #[must_use]
    pub fn told(&self, Present { ready, level }: Present) -> String {
        let installed = self.installed();
        let replaced = installed.as_ref().is_ok_and(|installed| self.started != Some(installed.identity));
        let (version, fault) = match installed.and_then(|installed| installed.release) {
            Ok(release) => (Some(release.version.clone()), release.serves(level).err()),
            Err(why) => (None, Some(why)),
        };
        let told = json!({
            "running": VERSION,
            "installed": version,
            "replaced": replaced,
            "fault": fault,
            "ready": ready,
            "started_ms": self.began_ms,
        });
        told.to_string()
    }

    /// Stops the node gracefully and restarts it with the installed binary, unless that binary would not start. `level`
    /// is the cluster level. Returns the JSON response for the requester.
    #[must_use]
    pub fn restart(&self, level: u32) -> String {
        let answer = match self.begin_restart(level) {
            Ok(()) => json!({ "restarts": true }),
            Err(why) => json!({ "refused": why }),
        };
        answer.to_string()
    }

    fn begin_restart(&self, level: u32) -> Result<(), String> {
        self.installed()?.release?.serves(level)?;
        self.ask(&["check-config"])?;
        tracing::info!("restarting the node");
        self.restarts.store(true, Ordering::Release);
        self.stop.cancel();
        Ok(())
    }

    /// Returns whether the process is to execute the installed binary once the node has stopped.
    #[must_use]
    pub fn restarts(&self) -> bool {
        self.restarts.load(Ordering::Acquire)
    }

    /// Executes the installed binary with this process's arguments and environment. The process ID and the supervisor
    /// stay the same.
    ///
    /// # Errors
    /// Returns only if that fails.
    pub fn replace_process(&self) -> io::Error {
        supervisor::restarting();
        Command::new(&self.path).args(std::env::args_os().skip(1)).exec()
    }
}

/// Returns the path that this process was started with. Symbolic links are not resolved, because an upgrade may point
/// them to another directory.
fn path() -> Option<PathBuf> {
    let named: Option<OsString> = std::env::args_os().next();
    let named = named.map(PathBuf::from).filter(|path| path.components().count() > 1);
    named.and_then(|path| std::path::absolute(path).ok()).or_else(|| std::env::current_exe().ok())
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt as _;

    use serde_json::Value;
    use tempfile::TempDir;

    use super::*;

    /// Creates a node whose binary was replaced by a script that responds only to the given arguments.
    fn replaced_by(answers: &[(&str, &str)]) -> (Program, TempDir) {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("woad");
        let answers = answers.iter().map(|(words, answer)| format!("'{words}') echo '{answer}';;"));
        let answers = answers.collect::<Vec<_>>().join("\n");
        fs::write(&path, format!("#!/bin/sh\ncase \"$*\" in\n{answers}\n*) exit 2;;\nesac\n")).unwrap();
        fs::set_permissions(&path, fs::Permissions::from_mode(0o755)).unwrap();
        (Program { path, ..Program::new(None, CancellationToken::new()) }, folder)
    }

    #[test]
    fn a_node_goes_on_when_the_installed_program_could_not_open_its_data() {
        let json = |text: &str| -> Value { serde_json::from_str(text).unwrap() };
        let says = |level| [("--version", "woad 9"), ("supported-level", level), ("check-config", "")];
        let first = vec![("--version", "woad 0.1.0"), ("check-config", "")];
        let second = [first.clone(), vec![("restore --help", "")]].concat();
        for (answers, known) in [(says("3").to_vec(), 3), (first, 1), (second, 2)] {
            let (program, _folder) = replaced_by(&answers);
            let fault = |level| json(&program.told(Present { ready: true, level }))["fault"].to_string();
            let (fault, none) = (fault(known + 1), fault(known));
            assert!(fault.contains(&format!("understands cluster level {known} at most")) && none == "null", "{fault}");
            let refused = json(&program.restart(known + 1));
            assert!(refused["refused"].is_string() && !program.stop.is_cancelled(), "{refused}");
            assert_eq!(json(&program.restart(known))["restarts"], true);
            assert!(program.restarts() && program.stop.is_cancelled());
        }
    }
}
