//! What earlier releases stored opens whole, and what they offered is still there. `tests/released` has a folder for each.

#![expect(clippy::indexing_slicing, reason = "a test may stop at the first surprise")]

mod document;
mod facts;
mod facts_of_0_3;
mod holds;
mod load;
mod mixed;
mod rolling;
mod stored;
mod surface;

use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use woad_tests::{Node, program};

/// The releases that have a folder, by commit: 0.1, 0.2, 0.3.
const RELEASES: [&str; 3] = ["bcc1b0a", "154930f", "53611cb1"];
/// The releases from 0.3 on. Their folders hold more, and the names of their OpenAPI schemas must stay.
const SINCE_0_3: &[&str] = RELEASES.split_at(2).1;

fn folder(release: &str) -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("released").join(release)
}

/// The last release's node, for tests that run it beside today's.
fn last_release() -> Result<PathBuf> {
    let program = std::env::var_os("WOAD_RELEASED_PROGRAM");
    program.map(PathBuf::from).context("WOAD_RELEASED_PROGRAM names no program: make upgrade-check builds it")
}

fn text(release: &str, file: &str) -> Result<String> {
    let path = folder(release).join(file);
    std::fs::read_to_string(&path).with_context(|| path.display().to_string())
}

fn json(release: &str, file: &str) -> Result<Value> {
    Ok(serde_json::from_str(&text(release, file)?)?)
}

/// What a program prints, which must succeed.
fn printed(name: &str, words: &[&str]) -> Result<String> {
    let output = Command::new(program(name)?).args(words).output()?;
    let complained = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "{name} {words:?}: {}\n{complained}", output.status);
    Ok(String::from_utf8(output.stdout)?)
}

/// What `woadctl` prints of a node.
fn woadctl(node: &Node, words: &[&str]) -> Result<String> {
    let socket = node.data().join("woad.sock");
    let socket = socket.to_str().context("a path of UTF-8")?;
    printed("woadctl", &[&["--socket", socket], words].concat())
}
