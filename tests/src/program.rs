//! Locates the programs under test.

use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};

/// Returns the path of a program under test: in `WOAD_BIN_DIR` if that is set, otherwise in the directory of
/// the calling executable's Cargo profile.
///
/// # Errors
/// When the program was not built.
pub fn find_program(name: &str) -> Result<PathBuf> {
    let dir = if let Some(dir) = std::env::var_os("WOAD_BIN_DIR") {
        PathBuf::from(dir)
    } else {
        programs_dir(&std::env::current_exe()?).context("no target directory")?.to_owned()
    };
    let path = dir.join(name);
    ensure!(path.exists(), "{} is missing; build it: cargo build -p {name}", path.display());
    Ok(path)
}

/// Cargo puts programs in the directory of the profile, and test executables in `build/PACKAGE/HASH/out` below it.
fn programs_dir(executable: &Path) -> Option<&Path> {
    let dir = executable.parent()?;
    match dir.ancestors().nth(3) {
        Some(build) if dir.ends_with("out") && build.ends_with("build") => build.parent(),
        _ => Some(dir),
    }
}
