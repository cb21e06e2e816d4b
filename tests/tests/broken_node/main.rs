//! Checks that `woadctl demo --check` fails when a node is broken. Otherwise that check would prove nothing.

mod lossy_node;

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context as _, Result, ensure};
use woad_tests::find_program;

/// The environment variable that passes the configuration file to the broken node.
const CONFIG_VARIABLE: &str = "BROKEN_NODE_CONFIG";

/// Writes a script that takes a node's arguments and runs [`the_broken_node`] from this test executable.
fn write_broken_node_script(dir: &Path) -> Result<PathBuf> {
    let path = dir.join("woad");
    let test = std::env::current_exe()?;
    let run =
        format!("{CONFIG_VARIABLE}=\"$2\" exec '{}' --exact the_broken_node --ignored --nocapture", test.display());
    fs::write(&path, format!("#!/bin/sh\n[ \"$1\" = --config ] || exit 2\n{run}\n"))?;
    fs::set_permissions(&path, fs::Permissions::from_mode(0o700))?;
    Ok(path)
}

#[test]
#[ignore = "is the broken node itself, started by the test below"]
fn the_broken_node() -> Result<()> {
    let path = std::env::var_os(CONFIG_VARIABLE).context("not started as a node")?;
    lossy_node::run(Path::new(&path))
}

#[test]
fn a_node_that_forgets_acknowledged_writes_fails_the_demo() -> Result<()> {
    let dir = tempfile::tempdir()?;
    let mut demo = Command::new(find_program("woadctl")?);
    demo.args(["demo", "--check", "--node-binary"]).arg(write_broken_node_script(dir.path())?);
    let output = demo.env("TMPDIR", dir.path()).output()?;
    let stdout = String::from_utf8_lossy(&output.stdout);
    let stderr = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.code() == Some(1), "the demo exited with {}\n{stdout}\n{stderr}", output.status);
    let expected_messages = ["acknowledged writes are lost", "reports a revoked token as active"];
    ensure!(
        expected_messages.iter().any(|error| stderr.contains(error)),
        "the demo failed for another reason\n{stdout}\n{stderr}"
    );
    Ok(())
}
