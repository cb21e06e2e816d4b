//! Locates the packages under test and derives newer versions from them.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context as _, Result, ensure};
use woad_tests::program;

/// Returns the directory of the packages built from the binaries under test.
pub(crate) fn folder() -> Result<PathBuf> {
    let beside = || Ok::<_, anyhow::Error>(program("woad")?.parent().context("a folder")?.join("packages"));
    std::env::var_os("WOAD_PACKAGES").map_or_else(beside, |folder| Ok(PathBuf::from(folder)))
}

/// Returns the one package whose file name ends with `suffix`.
pub(crate) fn package(suffix: &str) -> Result<PathBuf> {
    let folder = folder()?;
    let entries =
        std::fs::read_dir(&folder).with_context(|| format!("{}: `make test` makes the packages", folder.display()))?;
    let mut found: Vec<PathBuf> = entries.filter_map(|entry| Some(entry.ok()?.path())).collect();
    found.retain(|path| path.to_str().is_some_and(|path| path.ends_with(suffix)));
    ensure!(found.len() == 1, "{} has {} packages of the kind {suffix}", folder.display(), found.len());
    found.pop().context("there is one")
}

fn run(command: &mut Command) -> Result<()> {
    let output = command.output()?;
    ensure!(output.status.success(), "{command:?}: {}", String::from_utf8_lossy(&output.stderr));
    Ok(())
}

/// Writes a copy of the package with a higher version and a different example configuration.
pub(crate) fn newer(package: &Path, to: &Path) -> Result<()> {
    let folder = tempfile::tempdir()?;
    run(Command::new("dpkg-deb").arg("-R").arg(package).arg(folder.path()))?;
    let control = folder.path().join("DEBIAN/control");
    let text = std::fs::read_to_string(&control)?;
    let lines = text.lines().map(|line| if line.starts_with("Version: ") { "Version: 9.0.0-1" } else { line });
    std::fs::write(&control, lines.collect::<Vec<_>>().join("\n") + "\n")?;
    std::fs::remove_file(folder.path().join("DEBIAN/md5sums")).ok();
    std::fs::write(folder.path().join("usr/share/doc/woad/woad.toml"), "# Another example.\n")?;
    run(Command::new("dpkg-deb").args(["--root-owner-group", "-Znone", "-b"]).arg(folder.path()).arg(to))
}
