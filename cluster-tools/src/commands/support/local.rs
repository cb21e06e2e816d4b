//! Collects this machine's part of a support bundle, which works without a running node.

use std::fs::{self, File};
use std::io::{self, Read as _, Seek as _, SeekFrom};
use std::path::Path;
use std::process::Stdio;
use std::time::Duration;

use tokio::process::Command;

use super::BundleContents;
use super::mask::Masker;
use crate::commands::cluster::recover::find_node_binary;
use crate::error::describe_io_error;

/// The timeout for external programs, none of which should take long.
const COMMAND_TIMEOUT: Duration = Duration::from_secs(15);
/// The maximum number of lines taken from the end of the log.
const MAX_LOG_LINES: &str = "20000";
/// The maximum number of bytes taken from the end of the log.
const MAX_LOG_BYTES: usize = 4 * 1024 * 1024;

/// Returns the output of a program, or an error if it cannot be run or times out.
async fn run_program(program: impl AsRef<std::ffi::OsStr>, arguments: &[&str]) -> Result<String, String> {
    let name = program.as_ref().to_string_lossy().into_owned();
    let run = Command::new(program).args(arguments).stdin(Stdio::null()).kill_on_drop(true).output();
    let output = tokio::time::timeout(COMMAND_TIMEOUT, run).await.map_err(|_| format!("{name} timed out"))?;
    let output = output.map_err(|error| format!("{name}: {}", describe_io_error(&error)))?;
    let text = [output.stdout, output.stderr].concat();
    Ok(String::from_utf8_lossy(&text).into_owned())
}

/// Collects system, memory and disk information, and the result of `woad check-config` if no node reported its
/// configuration.
pub(super) async fn collect_machine_info(contents: &mut BundleContents) {
    let system = run_program("uname", &["-srvm"]).await;
    let disks =
        run_program("df", &["-k", "-x", "tmpfs", "-x", "devtmpfs", "--output=fstype,size,used,avail,pcent"]).await;
    let read = |path: &str| fs::read_to_string(path).map_err(|error| describe_io_error(&error));
    let parts = [
        ("uname", system),
        ("disks", disks),
        ("os-release", read("/etc/os-release")),
        ("load", read("/proc/loadavg")),
        ("memory", read("/proc/meminfo")),
    ];
    let sections = parts.map(|(name, text)| format!("== {name}\n{}\n", text.unwrap_or_else(|reason| reason)));
    contents.add("this-machine.txt", Ok(sections.concat()));
    if !contents.files.iter().any(|(name, _)| name.ends_with("/woad.toml")) {
        contents.add("check-config.txt", run_program(find_node_binary(None), &["check-config"]).await);
    }
}

/// Collects the last lines of the node's log.
pub(super) async fn collect_log(contents: &mut BundleContents, masker: &mut Masker, file: Option<&Path>, unit: &str) {
    let text = if let Some(path) = file {
        read_tail(path).map_err(|error| format!("{}: {}", path.display(), describe_io_error(&error)))
    } else {
        let arguments = ["--unit", unit, "--lines", MAX_LOG_LINES, "--output", "cat", "--no-pager", "--quiet"];
        let no_lines =
            || format!("the journal has no lines for unit {unit}; use --log FILE to read a log file instead");
        run_program("journalctl", &arguments)
            .await
            .and_then(|text| if text.is_empty() { Err(no_lines()) } else { Ok(text) })
    };
    let masked = text.map(|text| {
        let start = text.len().saturating_sub(MAX_LOG_BYTES);
        let start = (start..text.len()).find(|offset| text.is_char_boundary(*offset)).unwrap_or_default();
        text.get(start..).unwrap_or_default().lines().map(|line| masker.mask_log_line(line) + "\n").collect()
    });
    contents.add("log.txt", masked);
}

/// Reads the last bytes of a file.
fn read_tail(path: &Path) -> io::Result<String> {
    let mut file = File::open(path)?;
    let length = file.metadata()?.len();
    file.seek(SeekFrom::Start(length.saturating_sub(MAX_LOG_BYTES as u64)))?;
    let mut bytes = Vec::new();
    file.take(MAX_LOG_BYTES as u64).read_to_end(&mut bytes)?;
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}
