//! The environment file with which a shell can use the demo cluster.

use std::fmt::Write as _;
use std::io;
use std::path::{Path, PathBuf};

use woad_admin_api::ShellVariable;

use super::fault::Fault;
use super::grid::{HOST, VO};
use super::stay::{console_url, sign_in_url};
use super::steps::Story;
use super::world::World;
use crate::private_file;

/// The default file name in the demo's directory.
const NAME: &str = "env";
/// Every file written by the demo exports this variable, which is how such a file is recognised.
const FOLDER: &str = ShellVariable::Folder.name();
/// Selects the node for `woadctl`. It is also a node setting, so it is not a [`ShellVariable`].
const SOCKET: &str = "WOAD_OPERATIONS_SOCKET";

/// Returns the path of the file: the requested one, or the default in the demo's directory.
pub(super) fn place(asked: Option<&Path>, folder: &Path) -> io::Result<PathBuf> {
    // The path must be absolute, because the watchdog and the printed commands may use it from another directory.
    asked.map_or_else(|| Ok(folder.join(NAME)), std::path::absolute)
}

/// Removes the file left by an earlier demo, so that a script waiting for the file does not find a stale one. A file
/// that no demo wrote is left untouched.
pub(super) fn clear(path: &Path) -> Result<(), Fault> {
    let failed = |source| Fault::File { path: path.to_owned(), source };
    match std::fs::read(path) {
        Ok(bytes) if bytes.trim_ascii().is_empty() || exports(&bytes, FOLDER) => {
            std::fs::remove_file(path).map_err(failed)
        }
        Ok(_) => Err(Fault::ForeignFile(path.to_owned())),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        Err(source) => Err(failed(source)),
    }
}

/// Removes the file of the demo in this directory, whose secrets are no longer useful. Keeps the file if another demo
/// has replaced it since.
pub(super) fn remove(path: &Path, folder: &Path) {
    let mine = line(FOLDER, &folder.to_string_lossy());
    if std::fs::read_to_string(path).is_ok_and(|text| text.contains(&mine)) {
        // Another process may have removed it first.
        let _ = std::fs::remove_file(path);
    }
}

fn exports(bytes: &[u8], name: &str) -> bool {
    String::from_utf8_lossy(bytes).lines().any(|line| line.starts_with(&format!("export {name}=")))
}

/// Writes the file, mode 0600.
pub(super) fn write(path: &Path, world: &World, story: &Story) -> Result<(), Fault> {
    let Story { credentials, loaded, .. } = story;
    let mut values: Vec<(&'static str, String)> = Vec::new();
    for (variable, site) in ShellVariable::URLS.into_iter().zip(&world.sites) {
        values.push((variable.name(), site.url.clone()));
    }
    let (ca, bundle, folder) = (world.ca(), world.bundle(), world.path());
    let (voms_port, sign_in) = (world.grid.port.to_string(), sign_in_url(world));
    let texts: [(ShellVariable, &str); 19] = [
        (ShellVariable::Authority, &ca.to_string_lossy()),
        (ShellVariable::Realm, &credentials.realm),
        (ShellVariable::ClientId, &credentials.client),
        (ShellVariable::ClientSecret, &credentials.secret),
        (ShellVariable::AdminToken, &loaded.admin_token),
        (ShellVariable::OperatorToken, &world.operator_token),
        (ShellVariable::ApplicationId, &loaded.application),
        (ShellVariable::TestUser, &loaded.alice.name),
        (ShellVariable::TestPassword, &loaded.alice.password),
        (ShellVariable::SignInUrl, &sign_in),
        (ShellVariable::AdminUser, &loaded.administrator.name),
        (ShellVariable::AdminPassword, &loaded.administrator.password),
        (ShellVariable::ConsoleUrl, &console_url(world)),
        (ShellVariable::Bundle, &bundle.to_string_lossy()),
        (ShellVariable::Folder, &folder.to_string_lossy()),
        (ShellVariable::VomsHost, HOST),
        (ShellVariable::VomsPort, &voms_port),
        (ShellVariable::VomsVo, VO),
        (ShellVariable::VomsFolder, &world.grid.folder.to_string_lossy()),
    ];
    values.extend(texts.map(|(variable, value)| (variable.name(), value.to_owned())));
    if let Some(site) = world.sites.first() {
        values.push((SOCKET, site.socket().to_string_lossy().into_owned()));
    }
    for (variable, site) in ShellVariable::PIDS.into_iter().zip(&world.sites) {
        let pid = world.processes.pid(site.number).map(|pid| pid.to_string()).unwrap_or_default();
        values.push((variable.name(), pid));
    }
    let programs = std::env::current_exe()?.parent().map(Path::to_owned).unwrap_or_default();
    private_file::replace(path, &text(&values, &programs))
        .map_err(|source| Fault::File { path: path.to_owned(), source })
}

fn quoted(value: &str) -> String {
    format!("'{}'", value.replace('\'', r"'\''"))
}

/// Formats a shell line that exports a variable.
pub(super) fn line(name: &str, value: &str) -> String {
    format!("export {name}={}\n", quoted(value))
}

/// Renders the exports, and a line that prepends the directory of `woadctl` to `PATH` unless it is already there.
fn text(values: &[(&str, String)], programs: &Path) -> String {
    let mut text = "# Shell variables for trying `woadctl demo`. Start a node from this shell only with\n# `env -u \
        WOAD_OPERATIONS_SOCKET`, or it tries to use the socket of the demo's first node.\n"
        .to_owned();
    text.extend(values.iter().map(|(name, value)| line(name, value)));
    let programs = quoted(&programs.to_string_lossy());
    // Writing to a string cannot fail.
    let _ = writeln!(text, "case \":$PATH:\" in *:{programs}:*) ;; *) export PATH={programs}:\"$PATH\" ;; esac");
    text
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use super::*;

    fn shell(script: &str) -> String {
        let out = Command::new("sh").args(["-euc", script]).env("PATH", "/usr/bin:/bin").output().unwrap();
        assert!(out.status.success(), "{}", String::from_utf8_lossy(&out.stderr));
        String::from_utf8(out.stdout).unwrap()
    }

    #[test]
    fn a_shell_reads_values_as_they_are_and_finds_the_programs_once() {
        let values = [("A", "it's $HOME".to_owned())];
        let written = text(&values, Path::new("/a b/it's"));
        let read = shell(&format!("{written}{written}printf '%s|%s' \"$A\" \"$PATH\""));
        assert_eq!(read, "it's $HOME|/a b/it's:/usr/bin:/bin");
    }

    #[test]
    fn only_a_demos_own_file_is_removed() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("demo.env");
        clear(&path).unwrap();
        std::fs::write(&path, line(FOLDER, "/tmp/one")).unwrap();
        remove(&path, Path::new("/tmp/two"));
        assert!(path.exists());
        remove(&path, Path::new("/tmp/one"));
        assert!(!path.exists());

        std::fs::write(&path, line(FOLDER, "/tmp/one")).unwrap();
        clear(&path).unwrap();
        assert!(!path.exists());
        std::fs::write(&path, "DATABASE_URL=x\n").unwrap();
        assert!(matches!(clear(&path), Err(Fault::ForeignFile(_))));
        assert!(path.exists());
    }
}
