//! Renders the command blocks of a page as one bash script.

use std::fmt::Write as _;
use std::process::{Command, Stdio};

use anyhow::{Result, bail};

use super::block::CommandBlock;
use super::sandbox::{GuideSandbox, SandboxHost};
use crate::skip_test;

/// Shell code that stands in for host names and for the programs of a real host that a test cannot use.
const PRELUDE: &str = include_str!("prelude.sh");
/// Removes the programs under test from `PATH`, so that they are found only through the demo's environment file.
const DEMO_PRELUDE: &str = "set -euo pipefail\nPATH=${PATH#*:}";

/// Returns whether the tools that the guides rely on, and those in `extra_tools`, are installed.
///
/// # Errors
/// When a tool is missing and skipping tests is not allowed.
pub fn has_required_tools(extra_tools: &[&str]) -> Result<bool> {
    for tool in ["bash", "curl", "jq"].iter().chain(extra_tools) {
        let status = Command::new(tool).arg("--version").stdout(Stdio::null()).stderr(Stdio::null()).status();
        if status.is_err() {
            skip_test(&format!("guides: {tool} is not on PATH"))?;
            return Ok(false);
        }
    }
    Ok(true)
}

fn render_prelude(sandbox: &GuideSandbox) -> String {
    let root = sandbox.path().display();
    format!("ROOT='{root}'\nHTTPS={}\nPEER={}\n{PRELUDE}\n", sandbox.https_port, sandbox.peer_port)
}

fn render_block(block: &CommandBlock, text: &str) -> String {
    let mut out = format!("echo '---- line {}' >&2\n{{\n{text}\n}}", block.line);
    if let Some(name) = &block.stdin {
        let _ = write!(out, " <\"$ROOT/{name}\"");
    }
    if let Some(name) = &block.save_as {
        let _ = write!(out, " >\"$ROOT/{name}\"");
    }
    out.push('\n');
    out
}

/// Renders a script that runs each block on its hosts.
///
/// # Errors
/// When a block names no host, or a host that is not in the sandbox.
pub fn render_for_hosts(sandbox: &GuideSandbox, blocks: &[CommandBlock]) -> Result<String> {
    let mut out = render_prelude(sandbox);
    for block in blocks {
        if block.hosts.is_empty() {
            bail!("line {}: the block names no host", block.line);
        }
        for name in &block.hosts {
            let host = sandbox.host(name)?;
            let _ = writeln!(out, "on {name} {}", host.address);
            out.push_str(&render_block(block, &host.rewrite_commands(&block.text)));
        }
    }
    Ok(out)
}

/// Renders a script that runs the blocks in a shell that uses the demo's environment file.
///
/// # Errors
/// When a block names a host.
pub fn render_for_demo(sandbox: &GuideSandbox, blocks: &[CommandBlock]) -> Result<String> {
    let mut out = format!("ROOT='{}'\n{DEMO_PRELUDE}\n", sandbox.path().display());
    for block in blocks {
        if !block.hosts.is_empty() {
            bail!("line {}: README's blocks run where the demo runs", block.line);
        }
        out.push_str(&render_block(block, &block.text));
    }
    Ok(out)
}

/// Renders a script that runs `woad check-config` on a host's configuration file.
#[must_use]
pub fn render_check_config(sandbox: &GuideSandbox, host: &SandboxHost) -> String {
    let file = host.root.join("etc/woad/woad.toml");
    format!("{}\non {} {}\nwoad check-config '{}'\n", render_prelude(sandbox), host.name, host.address, file.display())
}
