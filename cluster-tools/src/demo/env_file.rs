//! What a shell needs to use the demo's cluster.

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

/// The file's name in the demo's folder, unless another is asked for.
const NAME: &str = "env";
/// Every file of ours exports it.
const FOLDER: &str = ShellVariable::Folder.name();
/// Chooses a node for `woadctl`. It is a node's setting, too, and so no [`ShellVariable`].
const SOCKET: &str = "WOAD_OPERATIONS_SOCKET";

/// Where the file is.
pub(super) fn place(asked: Option<&Path>, folder: &Path) -> io::Result<PathBuf> {
    // The watchdog and the lines that name it may be used in another folder.
    asked.map_or_else(|| Ok(folder.join(NAME)), std::path::absolute)
}

/// Removes what an earlier demo left: a script that waits for the file must not find that. A file that is no demo's is left
/// alone.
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

/// Removes the file of the demo in this folder: its secrets are of no use any more. That of another demo, which may have begun
/// since, stays.
pub(super) fn remove(path: &Path, folder: &Path) {
    let mine = line(FOLDER, &folder.to_string_lossy());
    if std::fs::read_to_string(path).is_ok_and(|text| text.contains(&mine)) {
        // Somebody else may have been faster.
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

/// A line that exports a variable.
pub(super) fn line(name: &str, value: &str) -> String {
    format!("export {name}={}\n", quoted(value))
}

/// The variables, and the folder of `woadctl` at the head of the search path, unless it is there.
fn text(values: &[(&str, String)], programs: &Path) -> String {
    let mut text = "# For the shell of somebody who tries `woadctl demo`. A node that is started from it needs\n\
                    # `env -u WOAD_OPERATIONS_SOCKET`, or it would want the socket of the demo's first node.\n"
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
