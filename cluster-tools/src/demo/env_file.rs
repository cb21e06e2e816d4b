//! The environment file with which a shell can use the demo cluster.

use std::fmt::Write as _;
use std::io;
use std::path::{Path, PathBuf};

use woad_admin_api::ShellVariable;

use super::cluster::DemoCluster;
use super::error::DemoError;
use super::grid::{HOST, VO};
use super::interactive::{console_url, sign_in_url};
use super::steps::DemoOutcome;
use crate::private_file;

/// The default file name in the demo's directory.
const DEFAULT_FILE_NAME: &str = "env";
/// Every file written by the demo exports this variable, which is how such a file is recognised.
const DIR_VARIABLE: &str = ShellVariable::Dir.name();
/// Selects the node for `woadctl`. It is also a node setting, so it is not a [`ShellVariable`].
const SOCKET_VARIABLE: &str = "WOAD_OPERATIONS_SOCKET";

/// Returns the path of the file: the requested one, or the default in the demo's directory.
pub(super) fn resolve_path(requested: Option<&Path>, dir: &Path) -> io::Result<PathBuf> {
    // The path must be absolute, because the watchdog and the printed commands may use it from another directory.
    requested.map_or_else(|| Ok(dir.join(DEFAULT_FILE_NAME)), std::path::absolute)
}

/// Removes the file left by an earlier demo, so that a script waiting for the file does not find a stale one. A file
/// that no demo wrote is left untouched.
pub(super) fn remove_stale(path: &Path) -> Result<(), DemoError> {
    let file_error = |source| DemoError::File { path: path.to_owned(), source };
    match std::fs::read(path) {
        Ok(bytes) if bytes.trim_ascii().is_empty() || has_export(&bytes, DIR_VARIABLE) => {
            std::fs::remove_file(path).map_err(file_error)
        }
        Ok(_) => Err(DemoError::ForeignEnvFile(path.to_owned())),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        Err(source) => Err(file_error(source)),
    }
}

/// Removes the file of the demo in this directory, whose secrets are no longer useful. Keeps the file if another demo
/// has replaced it since.
pub(super) fn remove(path: &Path, dir: &Path) {
    if belongs_to_demo(path, dir) {
        // Another process may have removed it first.
        let _ = std::fs::remove_file(path);
    }
}

/// Writes the file again with the current process IDs, unless it was removed or another demo has replaced it.
pub(super) fn update(cluster: &DemoCluster, demo: &DemoOutcome) -> Result<(), DemoError> {
    if belongs_to_demo(&cluster.env_file, cluster.path()) { write(&cluster.env_file, cluster, demo) } else { Ok(()) }
}

fn belongs_to_demo(path: &Path, dir: &Path) -> bool {
    let own_export = format_export(DIR_VARIABLE, &dir.to_string_lossy());
    std::fs::read_to_string(path).is_ok_and(|text| text.contains(&own_export))
}

fn has_export(bytes: &[u8], name: &str) -> bool {
    String::from_utf8_lossy(bytes).lines().any(|line| line.starts_with(&format!("export {name}=")))
}

/// Writes the file, mode 0600.
pub(super) fn write(path: &Path, cluster: &DemoCluster, demo: &DemoOutcome) -> Result<(), DemoError> {
    let DemoOutcome { credentials, seeded, .. } = demo;
    let mut values: Vec<(&'static str, String)> = Vec::new();
    for (variable, node) in ShellVariable::URLS.into_iter().zip(&cluster.nodes) {
        values.push((variable.name(), node.url.clone()));
    }
    let ca = cluster.ca_path();
    let bundle = cluster.bundle_path();
    let dir = cluster.path();
    let voms_port = cluster.grid.port.to_string();
    let sign_in = sign_in_url(cluster);
    let texts: [(ShellVariable, &str); 19] = [
        (ShellVariable::Ca, &ca.to_string_lossy()),
        (ShellVariable::Realm, &credentials.realm),
        (ShellVariable::ClientId, &credentials.client_id),
        (ShellVariable::ClientSecret, &credentials.secret),
        (ShellVariable::AdminToken, &seeded.admin_token),
        (ShellVariable::OperatorToken, &cluster.operator_token),
        (ShellVariable::ApplicationId, &seeded.public_client_id),
        (ShellVariable::TestUser, &seeded.alice.name),
        (ShellVariable::TestPassword, &seeded.alice.password),
        (ShellVariable::SignInUrl, &sign_in),
        (ShellVariable::AdminUser, &seeded.administrator.name),
        (ShellVariable::AdminPassword, &seeded.administrator.password),
        (ShellVariable::ConsoleUrl, &console_url(cluster)),
        (ShellVariable::Bundle, &bundle.to_string_lossy()),
        (ShellVariable::Dir, &dir.to_string_lossy()),
        (ShellVariable::VomsHost, HOST),
        (ShellVariable::VomsPort, &voms_port),
        (ShellVariable::VomsVo, VO),
        (ShellVariable::VomsDir, &cluster.grid.dir.to_string_lossy()),
    ];
    values.extend(texts.map(|(variable, value)| (variable.name(), value.to_owned())));
    if let Some(node) = cluster.nodes.first() {
        values.push((SOCKET_VARIABLE, node.socket_path().to_string_lossy().into_owned()));
    }
    for (variable, node) in ShellVariable::PIDS.into_iter().zip(&cluster.nodes) {
        let pid = cluster.processes.pid(node.number).map_or_default(|pid| pid.to_string());
        values.push((variable.name(), pid));
    }
    let bin_dir = std::env::current_exe()?.parent().map_or_default(Path::to_owned);
    private_file::replace(path, &render(&values, &bin_dir))
        .map_err(|source| DemoError::File { path: path.to_owned(), source })
}

fn shell_quote(value: &str) -> String {
    format!("'{}'", value.replace('\'', r"'\''"))
}

/// Formats a shell line that exports a variable.
pub(super) fn format_export(name: &str, value: &str) -> String {
    format!("export {name}={}\n", shell_quote(value))
}

/// Renders the exports, and a line that prepends the directory of `woadctl` to `PATH` unless it is already there.
fn render(values: &[(&str, String)], bin_dir: &Path) -> String {
    let mut text = "# Shell variables for trying `woadctl demo`. Start a node from this shell only with\n# `env -u \
        WOAD_OPERATIONS_SOCKET`, or it tries to use the socket of the demo's first node.\n"
        .to_owned();
    text.extend(values.iter().map(|(name, value)| format_export(name, value)));
    let bin_dir = shell_quote(&bin_dir.to_string_lossy());
    // Writing to a string cannot fail.
    let _ = writeln!(text, "case \":$PATH:\" in *:{bin_dir}:*) ;; *) export PATH={bin_dir}:\"$PATH\" ;; esac");
    text
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use super::*;

    fn run_shell(script: &str) -> String {
        let out = Command::new("sh").args(["-euc", script]).env("PATH", "/usr/bin:/bin").output().unwrap();
        assert!(out.status.success(), "{}", String::from_utf8_lossy(&out.stderr));
        String::from_utf8(out.stdout).unwrap()
    }

    #[test]
    fn shell_reads_values_verbatim_and_path_is_extended_once() {
        let values = [("A", "it's $HOME".to_owned())];
        let written = render(&values, Path::new("/a b/it's"));
        let read = run_shell(&format!("{written}{written}printf '%s|%s' \"$A\" \"$PATH\""));
        assert_eq!(read, "it's $HOME|/a b/it's:/usr/bin:/bin");
    }

    #[test]
    fn only_the_demos_own_file_is_removed() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("demo.env");
        remove_stale(&path).unwrap();
        std::fs::write(&path, format_export(DIR_VARIABLE, "/tmp/one")).unwrap();
        remove(&path, Path::new("/tmp/two"));
        assert!(path.exists());
        remove(&path, Path::new("/tmp/one"));
        assert!(!path.exists());

        std::fs::write(&path, format_export(DIR_VARIABLE, "/tmp/one")).unwrap();
        remove_stale(&path).unwrap();
        assert!(!path.exists());
        std::fs::write(&path, "DATABASE_URL=x\n").unwrap();
        assert!(matches!(remove_stale(&path), Err(DemoError::ForeignEnvFile(_))));
        assert!(path.exists());
    }
}
