//! Collects this machine's part of a support bundle, which works without a running node.

use std::fs::{self, File};
use std::io::{self, Read as _, Seek as _, SeekFrom};
use std::path::Path;
use std::process::Stdio;
use std::time::Duration;

use tokio::process::Command;

use super::Gathered;
use super::mask::Masks;
use crate::commands::cluster::recover::program;
use crate::failure::in_words;

/// The timeout for external programs, none of which should take long.
const PATIENCE: Duration = Duration::from_secs(15);
/// The maximum number of lines and bytes taken from the end of the log.
const LINES: &str = "20000";
const BYTES: usize = 4 * 1024 * 1024;

/// Returns the output of a program, or an error if it cannot be run or times out.
async fn printed(program: impl AsRef<std::ffi::OsStr>, arguments: &[&str]) -> Result<String, String> {
    let name = program.as_ref().to_string_lossy().into_owned();
    let run = Command::new(program).args(arguments).stdin(Stdio::null()).kill_on_drop(true).output();
    let output = tokio::time::timeout(PATIENCE, run).await.map_err(|_| format!("{name} timed out"))?;
    let output = output.map_err(|error| format!("{name}: {}", in_words(&error)))?;
    let text = [output.stdout, output.stderr].concat();
    Ok(String::from_utf8_lossy(&text).into_owned())
}

/// Collects system, memory and disk information, and the result of `woad check-config` if no node reported its
/// configuration.
pub(super) async fn machine(gathered: &mut Gathered) {
    let system = printed("uname", &["-srvm"]).await;
    let disks = printed("df", &["-k", "-x", "tmpfs", "-x", "devtmpfs", "--output=fstype,size,used,avail,pcent"]).await;
    let read = |path: &str| fs::read_to_string(path).map_err(|error| in_words(&error));
    let parts = [
        ("uname", system),
        ("disks", disks),
        ("os-release", read("/etc/os-release")),
        ("load", read("/proc/loadavg")),
        ("memory", read("/proc/meminfo")),
    ];
    let told = parts.map(|(name, text)| format!("== {name}\n{}\n", text.unwrap_or_else(|why| why)));
    gathered.add("this-machine.txt", Ok(told.concat()));
    if !gathered.files.iter().any(|(name, _)| name.ends_with("/woad.toml")) {
        gathered.add("check-config.txt", printed(program(None), &["check-config"]).await);
    }
}

/// Collects the last lines of the node's log.
pub(super) async fn log(gathered: &mut Gathered, masks: &mut Masks, file: Option<&Path>, unit: &str) {
    let text = if let Some(path) = file {
        end_of(path).map_err(|error| format!("{}: {}", path.display(), in_words(&error)))
    } else {
        let arguments = ["--unit", unit, "--lines", LINES, "--output", "cat", "--no-pager", "--quiet"];
        let none = || format!("the journal has no lines for unit {unit}; use --log FILE to read a log file instead");
        printed("journalctl", &arguments).await.and_then(|text| if text.is_empty() { Err(none()) } else { Ok(text) })
    };
    let masked = text.map(|text| {
        let start = text.len().saturating_sub(BYTES);
        let start = (start..text.len()).find(|at| text.is_char_boundary(*at)).unwrap_or_default();
        text.get(start..).unwrap_or_default().lines().map(|line| masks.line(line) + "\n").collect()
    });
    gathered.add("log.txt", masked);
}

/// Reads the last bytes of a file.
fn end_of(path: &Path) -> io::Result<String> {
    let mut file = File::open(path)?;
    let length = file.metadata()?.len();
    file.seek(SeekFrom::Start(length.saturating_sub(BYTES as u64)))?;
    let mut bytes = Vec::new();
    file.take(BYTES as u64).read_to_end(&mut bytes)?;
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}
