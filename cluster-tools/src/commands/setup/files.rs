//! Writes the files of a new node: its configuration, certificate and private key.

use std::fs::{self, OpenOptions};
use std::io::{self, Write as _};
use std::os::unix::fs::{MetadataExt as _, OpenOptionsExt as _, chown};
use std::path::{Path, PathBuf};

use super::prompt::SetupValues;
use crate::error::CliError;
use crate::output::print_note;

/// The example configuration in the packages. A host that has it unchanged is treated as not configured.
const EXAMPLE_CONFIG: &str = include_str!("../../../../deploy/woad.toml");

/// Returns whether the configuration exists and differs from the packaged example.
pub(super) fn is_configured(config: &Path) -> bool {
    match fs::read_to_string(config) {
        Ok(text) => text != EXAMPLE_CONFIG,
        Err(error) => error.kind() != io::ErrorKind::NotFound,
    }
}

/// Writes the configuration, unless one exists. A certificate from another directory is copied next to it, where the
/// node can read it.
pub(super) fn configure(config: &Path, values: &SetupValues) -> Result<(), CliError> {
    let Some((certificate, key)) = &values.certificate else {
        print_note(&format!(
            "{} is left unchanged: --certificate, --key and --peer apply only to a new configuration",
            config.display()
        ));
        return Ok(());
    };
    let dir = config.parent().unwrap_or(Path::new("/"));
    let certificate = install_file(certificate, &dir.join("tls/server.pem"), 0o644)?;
    let key = install_file(key, &dir.join("tls/server.key"), 0o640)?;
    let text = render_config(&certificate, &key, &values.peer_address);
    write_for_node(config, text.as_bytes(), 0o640).map_err(|source| CliError::File { path: config.to_owned(), source })
}

fn render_config(certificate: &Path, key: &Path, peer: &str) -> String {
    let quote = |text: String| toml::Value::String(text).to_string();
    let quote_path = |path: &Path| quote(path.display().to_string());
    let port = peer.rsplit_once(':').map_or("7443", |(_, port)| port);
    format!(
        "# Written by `woadctl setup`; edit it as needed. All keys: `woad config-reference`. After a \
         change:\n# `woad check-config` and `woadctl upgrade run --node ID`, or `systemctl restart \
         woad`.\n\n[https]\nlisten = [\"0.0.0.0:443\"]\ncertificate = {}\nkey = {}\n\n[peer]\nlisten = \
         \"0.0.0.0:{port}\"\n# This host as the other nodes reach it.\nadvertise = {}\n",
        quote_path(certificate),
        quote_path(key),
        quote(peer.to_owned()),
    )
}

/// Returns the path at which the node reads a file: the original if it is in the configuration directory, otherwise a
/// copy.
fn install_file(from: &Path, to: &Path, mode: u32) -> Result<PathBuf, CliError> {
    let file_error = |path: &Path| {
        let path = path.to_owned();
        move |source| CliError::File { path, source }
    };
    let from = fs::canonicalize(from).map_err(file_error(from))?;
    if to.parent().and_then(Path::parent).is_some_and(|dir| from.starts_with(dir)) {
        return Ok(from);
    }
    let content = zeroize::Zeroizing::new(fs::read(&from).map_err(file_error(&from))?);
    write_for_node(to, &content, mode).map_err(file_error(to))?;
    let install_command = format!("install -m {mode:04o} -g woad {} {}", from.display(), to.display());
    print_note(&format!("{} was copied. After renewing it, run: {install_command}", from.display()));
    Ok(to.to_owned())
}

/// Writes a file that belongs to the node's group, which is the group of the directory.
fn write_for_node(path: &Path, content: &[u8], mode: u32) -> io::Result<()> {
    let dir = path.parent().unwrap_or(Path::new("/"));
    if !dir.exists() {
        fs::create_dir_all(dir)?;
        let parent = dir.parent().unwrap_or(dir);
        chown(dir, None, Some(fs::metadata(parent)?.gid()))?;
    }
    // Remove any existing file first: the mode applies only to new files, and an existing one may be readable by more
    // users.
    match fs::remove_file(path) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
        _ => {}
    }
    let mut file = OpenOptions::new().write(true).create_new(true).mode(mode).open(path)?;
    chown(path, None, Some(fs::metadata(dir)?.gid()))?;
    file.write_all(content)?;
    file.sync_all()
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt as _;

    use super::*;

    #[test]
    fn unchanged_example_is_not_a_configuration() {
        let dir = tempfile::tempdir().unwrap();
        let config = dir.path().join("woad.toml");
        assert!(!is_configured(&config));
        fs::write(&config, EXAMPLE_CONFIG).unwrap();
        assert!(!is_configured(&config));
        fs::write(&config, format!("{EXAMPLE_CONFIG}\n# mine\n")).unwrap();
        assert!(is_configured(&config));
    }

    #[test]
    fn external_certificate_is_copied_for_the_node_only() {
        let source_dir = tempfile::tempdir().unwrap();
        let config_dir = tempfile::tempdir().unwrap();
        let certificate = source_dir.path().join("a.pem");
        let key = source_dir.path().join("a.key");
        fs::write(&certificate, "c").unwrap();
        fs::write(&key, "k").unwrap();
        let values = SetupValues {
            host_name: "iam.example.org".to_owned(),
            realm_id: "example".to_owned(),
            certificate: Some((certificate, key)),
            peer_address: "iam1.example.org:7000".to_owned(),
            join_token: None,
        };
        let config = config_dir.path().join("woad.toml");
        configure(&config, &values).unwrap();
        let written: toml::Table = fs::read_to_string(&config).unwrap().parse().unwrap();
        let written_setting = |part: &str, name: &str| written[part][name].as_str().unwrap().to_owned();
        assert_eq!(fs::read_to_string(written_setting("https", "certificate")).unwrap(), "c");
        let copied = written_setting("https", "key");
        assert!(copied.starts_with(config_dir.path().to_str().unwrap()), "{copied}");
        assert_eq!(fs::metadata(copied).unwrap().permissions().mode() & 0o777, 0o640);
        assert_eq!(written_setting("peer", "listen"), "0.0.0.0:7000");
        assert_eq!(written_setting("peer", "advertise"), "iam1.example.org:7000");
    }
}
