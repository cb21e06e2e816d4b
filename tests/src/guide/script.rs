//! Renders the command blocks of a page as one bash script.

use std::fmt::Write as _;
use std::process::{Command, Stdio};

use anyhow::{Result, bail};

use super::block::Block;
use super::stage::{Host, Stage};
use crate::not_exercised;

/// Shell code that stands in for host names and for the programs of a real host that a test can't use.
const PRELUDE: &str = include_str!("prelude.sh");
/// Removes the programs under test from `PATH`, so that they are found only through the demo's environment file.
const DEMO: &str = "set -euo pipefail\nPATH=${PATH#*:}";

/// Returns whether the tools that the guides rely on, and those in `more`, are installed.
///
/// # Errors
/// When a tool is missing and skipping tests is not allowed.
pub fn tools_present(more: &[&str]) -> Result<bool> {
    for tool in ["bash", "curl", "jq"].iter().chain(more) {
        let found = Command::new(tool).arg("--version").stdout(Stdio::null()).stderr(Stdio::null()).status();
        if found.is_err() {
            not_exercised(&format!("guides: {tool} is not on PATH"))?;
            return Ok(false);
        }
    }
    Ok(true)
}

fn prelude(stage: &Stage) -> String {
    let root = stage.path().display();
    format!("ROOT='{root}'\nHTTPS={}\nPEER={}\n{PRELUDE}\n", stage.https, stage.peer)
}

fn commands(block: &Block, text: &str) -> String {
    let mut out = format!("echo '---- line {}' >&2\n{{\n{text}\n}}", block.line);
    if let Some(name) = &block.stdin {
        let _ = write!(out, " <\"$ROOT/{name}\"");
    }
    if let Some(name) = &block.save {
        let _ = write!(out, " >\"$ROOT/{name}\"");
    }
    out.push('\n');
    out
}

/// Renders a script that runs each block on its hosts.
///
/// # Errors
/// When a block names no host, or a host that is not in the sandbox.
pub fn on_hosts(stage: &Stage, blocks: &[Block]) -> Result<String> {
    let mut out = prelude(stage);
    for block in blocks {
        if block.on.is_empty() {
            bail!("line {}: the block names no host", block.line);
        }
        for name in &block.on {
            let host = stage.host(name)?;
            let _ = writeln!(out, "on {name} {}", host.address);
            out.push_str(&commands(block, &host.place(&block.text)));
        }
    }
    Ok(out)
}

/// Renders a script that runs the blocks in a shell that uses the demo's environment file.
///
/// # Errors
/// When a block names a host.
pub fn against_demo(stage: &Stage, blocks: &[Block]) -> Result<String> {
    let mut out = format!("ROOT='{}'\n{DEMO}\n", stage.path().display());
    for block in blocks {
        if !block.on.is_empty() {
            bail!("line {}: README's blocks run where the demo runs", block.line);
        }
        out.push_str(&commands(block, &block.text));
    }
    Ok(out)
}

/// Renders a script that runs `woad check-config` on a host's configuration file.
#[must_use]
pub fn check_config(stage: &Stage, host: &Host) -> String {
    let file = host.folder.join("etc/woad/woad.toml");
    format!("{}\non {} {}\nwoad check-config '{}'\n", prelude(stage), host.name, host.address, file.display())
}
