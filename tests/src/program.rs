//! Locates the programs under test.

use std::path::PathBuf;

use anyhow::{Context as _, Result, ensure};

/// Returns the path of a program under test: in `WOAD_BIN_DIR` if that is set, otherwise next to the calling
/// executable.
///
/// # Errors
/// When the program was not built.
pub fn program(name: &str) -> Result<PathBuf> {
    let folder = if let Some(folder) = std::env::var_os("WOAD_BIN_DIR") {
        PathBuf::from(folder)
    } else {
        let own = std::env::current_exe()?;
        // Cargo puts test executables in `deps`, below the directory of the programs.
        own.ancestors().skip(1).find(|folder| !folder.ends_with("deps")).context("no target folder")?.to_owned()
    };
    let path = folder.join(name);
    ensure!(path.exists(), "{} is missing; build it: cargo build -p {name}", path.display());
    Ok(path)
}
