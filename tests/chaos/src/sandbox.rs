//! Runs the chaos tests in their own namespaces, so that nothing that they create or break outlives the run.

use std::ffi::OsString;
use std::path::PathBuf;
use std::process::{Command, ExitCode};

use anyhow::{Context as _, Result, ensure};
use tempfile::TempDir;
use woad_tests::tools::find_missing;

/// The environment variable that passes the harness's directory into the sandbox.
const DIR_ENV_VAR: &str = "WOAD_CHAOS_FOLDER";
/// The environment variable that identifies the network namespace outside the sandbox.
const HOST_NETNS_ENV_VAR: &str = "WOAD_CHAOS_OUTSIDE";
const NETNS_PATH: &str = "/proc/self/ns/net";
/// The programs that the chaos tests require.
const REQUIRED_TOOLS: [&str; 9] =
    ["setpriv", "unshare", "nsenter", "ip", "nft", "mount", "mkfs.ext4", "strace", "python3"];

/// Returns a description of whatever is missing to create the sandbox on this machine, if anything.
pub(crate) fn find_missing_requirement() -> Option<String> {
    if !rustix::process::geteuid().is_root() {
        return Some("root is required to create namespaces".to_owned());
    }
    let missing = find_missing(&REQUIRED_TOOLS);
    (!missing.is_empty()).then(|| format!("missing: {}", missing.join(", ")))
}

/// Runs this program again inside the sandbox, with the same arguments.
pub(crate) fn enter(keep: bool) -> Result<ExitCode> {
    let dir = TempDir::with_prefix("woad-chaos-")?;
    // Killing this process also kills everything inside the sandbox.
    let status = Command::new("setpriv")
        .args(["--pdeathsig", "KILL", "unshare"])
        .args(["--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"])
        .arg(std::env::current_exe()?)
        .args(std::env::args_os().skip(1).collect::<Vec<OsString>>())
        .env(DIR_ENV_VAR, dir.path())
        .env(HOST_NETNS_ENV_VAR, std::fs::read_link(NETNS_PATH)?)
        .status()
        .context("cannot run setpriv")?;
    if keep {
        crate::report::print_line(&format!("kept: {}", dir.keep().display()));
    }
    Ok(status.code().and_then(|code| u8::try_from(code).ok()).map_or(ExitCode::from(2), ExitCode::from))
}

/// Returns the harness's directory, if this process is inside the sandbox.
pub(crate) fn dir_if_inside() -> Result<Option<PathBuf>> {
    let Some(dir) = std::env::var_os(DIR_ENV_VAR) else { return Ok(None) };
    let host_netns = std::env::var_os(HOST_NETNS_ENV_VAR)
        .context("the host's network namespace is unknown: WOAD_CHAOS_OUTSIDE is not set")?;
    ensure!(
        std::fs::read_link(NETNS_PATH)?.as_os_str() != host_netns,
        "this is the host's network namespace, in which no faults are injected"
    );
    ensure!(std::process::id() == 1, "not running in a separate process namespace");
    Ok(Some(PathBuf::from(dir)))
}
