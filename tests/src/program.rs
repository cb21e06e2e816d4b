//! Locates the programs under test.

use std::path::PathBuf;

use anyhow::{Context as _, Result, ensure};

/// Returns the path of a program under test: in `WOAD_BIN_DIR` if that is set, otherwise next to the calling
/// executable.
///
/// # Errors
/// When the program was not built.
pub fn find_program(name: &str) -> Result<PathBuf> {
    let dir = if let Some(dir) = std::env::var_os("WOAD_BIN_DIR") {
        PathBuf::from(dir)
    } else {
        let current_exe = std::env::current_exe()?;
        // Cargo puts test executables in `deps`, below the directory of the programs.
        current_exe.ancestors().skip(1).find(|dir| !dir.ends_with("deps")).context("no target directory")?.to_owned()
    };
    let path = dir.join(name);
    ensure!(path.exists(), "{} is missing; build it: cargo build -p {name}", path.display());
    Ok(path)
}
