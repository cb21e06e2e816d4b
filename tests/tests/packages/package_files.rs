//! Locates the packages under test and derives newer versions from them.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context as _, Result, ensure};
use woad_tests::find_program;

/// Returns the directory of the packages built from the binaries under test.
pub(crate) fn packages_dir() -> Result<PathBuf> {
    let default_dir =
        || Ok::<_, anyhow::Error>(find_program("woad")?.parent().context("no directory")?.join("packages"));
    std::env::var_os("WOAD_PACKAGES").map_or_else(default_dir, |dir| Ok(PathBuf::from(dir)))
}

/// Returns the one package whose file name ends with `suffix`.
pub(crate) fn find_package(suffix: &str) -> Result<PathBuf> {
    let dir = packages_dir()?;
    let entries =
        std::fs::read_dir(&dir).with_context(|| format!("{}: `make test` makes the packages", dir.display()))?;
    let mut paths: Vec<PathBuf> = entries.filter_map(|entry| Some(entry.ok()?.path())).collect();
    paths.retain(|path| path.to_str().is_some_and(|path| path.ends_with(suffix)));
    ensure!(paths.len() == 1, "{} has {} packages of the kind {suffix}", dir.display(), paths.len());
    paths.pop().context("no package")
}

fn run(command: &mut Command) -> Result<()> {
    let output = command.output()?;
    ensure!(output.status.success(), "{command:?}: {}", String::from_utf8_lossy(&output.stderr));
    Ok(())
}

/// Writes a copy of the package with a higher version and a different example configuration.
pub(crate) fn build_newer_package(package: &Path, to: &Path) -> Result<()> {
    let dir = tempfile::tempdir()?;
    run(Command::new("dpkg-deb").arg("-R").arg(package).arg(dir.path()))?;
    let control = dir.path().join("DEBIAN/control");
    let text = std::fs::read_to_string(&control)?;
    let lines = text.lines().map(|line| if line.starts_with("Version: ") { "Version: 9.0.0-1" } else { line });
    std::fs::write(&control, lines.collect::<Vec<_>>().join("\n") + "\n")?;
    std::fs::remove_file(dir.path().join("DEBIAN/md5sums")).ok();
    std::fs::write(dir.path().join("usr/share/doc/woad/woad.toml"), "# Another example.\n")?;
    run(Command::new("dpkg-deb").args(["--root-owner-group", "-Znone", "-b"]).arg(dir.path()).arg(to))
}
