//! Runs the lab in its own namespaces, so that everything that it creates, breaks or leaves behind ends with them.

use std::ffi::OsString;
use std::path::PathBuf;
use std::process::{Command, ExitCode};

use anyhow::{Context as _, Result, ensure};
use tempfile::TempDir;
use woad_tests::tools::missing;

/// The environment variable that passes the lab's directory into the sandbox.
const FOLDER: &str = "WOAD_CHAOS_FOLDER";
/// The environment variable that identifies the network namespace outside the sandbox.
const OUTSIDE: &str = "WOAD_CHAOS_OUTSIDE";
const NET: &str = "/proc/self/ns/net";
/// The programs that the lab requires.
const TOOLS: [&str; 9] = ["setpriv", "unshare", "nsenter", "ip", "nft", "mount", "mkfs.ext4", "strace", "python3"];

/// Returns a description of whatever is missing to create the sandbox on this machine, if anything.
pub(crate) fn lacking() -> Option<String> {
    if !rustix::process::geteuid().is_root() {
        return Some("root is required to create namespaces".to_owned());
    }
    let missing = missing(&TOOLS);
    (!missing.is_empty()).then(|| format!("missing: {}", missing.join(", ")))
}

/// Runs this program again inside the sandbox, with the same arguments.
pub(crate) fn enter(keep: bool) -> Result<ExitCode> {
    let folder = TempDir::with_prefix("woad-chaos-")?;
    // Killing this process also kills everything inside the sandbox.
    let status = Command::new("setpriv")
        .args(["--pdeathsig", "KILL", "unshare"])
        .args(["--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"])
        .arg(std::env::current_exe()?)
        .args(std::env::args_os().skip(1).collect::<Vec<OsString>>())
        .env(FOLDER, folder.path())
        .env(OUTSIDE, std::fs::read_link(NET)?)
        .status()
        .context("setpriv")?;
    if keep {
        crate::report::say(&format!("kept: {}", folder.keep().display()));
    }
    Ok(status.code().and_then(|code| u8::try_from(code).ok()).map_or(ExitCode::from(2), ExitCode::from))
}

/// Returns the lab's directory, if this process is inside the sandbox.
pub(crate) fn inside() -> Result<Option<PathBuf>> {
    let Some(folder) = std::env::var_os(FOLDER) else { return Ok(None) };
    let outside = std::env::var_os(OUTSIDE).context("the host's network namespace is unknown: WOAD_CHAOS_OUTSIDE is not set")?;
    ensure!(std::fs::read_link(NET)?.as_os_str() != outside, "this is the host's network namespace, in which no faults are injected");
    ensure!(std::process::id() == 1, "not running in a separate process namespace");
    Ok(Some(PathBuf::from(folder)))
}
