//! Tests backward compatibility: all data stored by earlier releases is still readable, and every interface that they
//! offered still exists. `tests/released` has a directory for each release.

mod compatibility;
mod facts;
mod facts_since_0_3;
mod load;
mod mixed_versions;
mod openapi;
mod rolling_upgrade;
mod stored_data;
mod surface;

use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use woad_tests::{Node, find_program};

/// The commits of the releases that have a directory: 0.1, 0.2 and 0.3.
const RELEASES: [&str; 3] = ["bcc1b0a", "154930f", "53611cb1"];
/// The releases from 0.3 on. Their directories hold more data, and the names of their OpenAPI schemas must not change.
const SINCE_0_3: &[&str] = RELEASES.split_at(2).1;

fn release_dir(release: &str) -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("released").join(release)
}

/// Returns the path of the last release's node binary, for tests that run it alongside the current one.
fn last_release_binary() -> Result<PathBuf> {
    let program = std::env::var_os("WOAD_RELEASED_PROGRAM");
    program.map(PathBuf::from).context("WOAD_RELEASED_PROGRAM names no program: make upgrade-check builds it")
}

fn read_text(release: &str, file: &str) -> Result<String> {
    let path = release_dir(release).join(file);
    std::fs::read_to_string(&path).with_context(|| path.display().to_string())
}

fn read_json(release: &str, file: &str) -> Result<Value> {
    Ok(serde_json::from_str(&read_text(release, file)?)?)
}

/// Runs a program, which must succeed, and returns its standard output.
fn run_program(name: &str, args: &[&str]) -> Result<String> {
    let output = Command::new(find_program(name)?).args(args).output()?;
    let stderr = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "{name} {args:?}: {}\n{stderr}", output.status);
    Ok(String::from_utf8(output.stdout)?)
}

/// Runs `woadctl` against a node and returns its standard output.
fn woadctl(node: &Node, args: &[&str]) -> Result<String> {
    let socket = node.data_dir().join("woad.sock");
    let socket = socket.to_str().context("the path is not UTF-8")?;
    run_program("woadctl", &[&["--socket", socket], args].concat())
}
