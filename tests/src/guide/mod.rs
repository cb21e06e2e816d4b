//! Executable documentation: extracts the command blocks of a page, combines them into one script, and runs it on a
//! sandbox of simulated hosts.

pub mod block;
pub mod sandbox;
pub mod script;

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};

pub use block::CommandBlock;
pub use sandbox::GuideSandbox;

/// Returns the root directory of the repository.
#[must_use]
pub fn repository_root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

/// Reads a page, given its path in the repository.
///
/// # Errors
/// When the page cannot be read.
pub fn read_page(path: &str) -> Result<String> {
    let path = repository_root().join(path);
    fs::read_to_string(&path).with_context(|| path.display().to_string())
}

/// Returns the blocks of `docs/operate/manual-install.md`, which set up a cluster of three voters.
///
/// # Errors
/// When the page cannot be read.
pub fn cluster_setup_blocks() -> Result<Vec<CommandBlock>> {
    block::parse(&read_page("docs/operate/manual-install.md")?)
}
