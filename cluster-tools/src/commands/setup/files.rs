//! Writes the files of a new node: its configuration, certificate and private key.

use std::fs::{self, OpenOptions};
use std::io::{self, Write as _};
use std::os::unix::fs::{MetadataExt as _, OpenOptionsExt as _, chown};
use std::path::{Path, PathBuf};

use super::answers::Answers;
use crate::failure::Failure;
use crate::output::note;

/// The example configuration in the packages. A host that has it unchanged is treated as not configured.
const EXAMPLE: &str = include_str!("../../../../deploy/woad.toml");

/// Returns whether the configuration exists and differs from the packaged example.
pub(super) fn is_written(config: &Path) -> bool {
    match fs::read_to_string(config) {
        Ok(text) => text != EXAMPLE,
        Err(error) => error.kind() != io::ErrorKind::NotFound,
    }
}

/// Writes the configuration, unless one exists. A certificate from another directory is copied next to it, where the
/// node can read it.
pub(super) fn configure(config: &Path, answers: &Answers) -> Result<(), Failure> {
    let Some((certificate, key)) = &answers.certificate else {
        note(&format!("{} is left unchanged: --certificate, --key and --peer apply only to a new configuration", config.display()));
        return Ok(());
    };
    let folder = config.parent().unwrap_or(Path::new("/"));
    let certificate = placed(certificate, &folder.join("tls/server.pem"), 0o644)?;
    let key = placed(key, &folder.join("tls/server.key"), 0o640)?;
    let text = text(&certificate, &key, &answers.peer);
    write(config, text.as_bytes(), 0o640).map_err(|source| Failure::File { path: config.to_owned(), source })
}

fn text(certificate: &Path, key: &Path, peer: &str) -> String {
    let quoted = |text: String| toml::Value::String(text).to_string();
    let path = |path: &Path| quoted(path.display().to_string());
    let port = peer.rsplit_once(':').map_or("7443", |(_, port)| port);
    format!(
        "# Written by `woadctl setup`; edit it as needed. All keys: `woad config-reference`. After a \
         change:\n# `woad check-config` and `woadctl upgrade run --node ID`, or `systemctl restart \
         woad`.\n\n[https]\nlisten = [\"0.0.0.0:443\"]\ncertificate = {}\nkey = {}\n\n[peer]\nlisten = \
         \"0.0.0.0:{port}\"\n# This host as the other nodes reach it.\nadvertise = {}\n",
        path(certificate),
        path(key),
        quoted(peer.to_owned()),
    )
}

/// Returns the path at which the node reads a file: the original if it is in the configuration directory, otherwise a
/// copy.
fn placed(from: &Path, to: &Path, mode: u32) -> Result<PathBuf, Failure> {
    let failed = |path: &Path| {
        let path = path.to_owned();
        move |source| Failure::File { path, source }
    };
    let from = fs::canonicalize(from).map_err(failed(from))?;
    if to.parent().and_then(Path::parent).is_some_and(|folder| from.starts_with(folder)) {
        return Ok(from);
    }
    let content = zeroize::Zeroizing::new(fs::read(&from).map_err(failed(&from))?);
    write(to, &content, mode).map_err(failed(to))?;
    let renewed = format!("install -m {mode:04o} -g woad {} {}", from.display(), to.display());
    note(&format!("{} was copied. After renewing it, run: {renewed}", from.display()));
    Ok(to.to_owned())
}

/// Writes a file that belongs to the node's group, which is the group of the directory.
fn write(path: &Path, content: &[u8], mode: u32) -> io::Result<()> {
    let folder = path.parent().unwrap_or(Path::new("/"));
    if !folder.exists() {
        fs::create_dir_all(folder)?;
        let above = folder.parent().unwrap_or(folder);
        chown(folder, None, Some(fs::metadata(above)?.gid()))?;
    }
    // Remove any existing file first: the mode applies only to new files, and an existing one may be readable by more
    // users.
    match fs::remove_file(path) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
        _ => {}
    }
    let mut file = OpenOptions::new().write(true).create_new(true).mode(mode).open(path)?;
    chown(path, None, Some(fs::metadata(folder)?.gid()))?;
    file.write_all(content)?;
    file.sync_all()
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt as _;

    use super::*;

    #[test]
    fn the_example_is_no_configuration() {
        let folder = tempfile::tempdir().unwrap();
        let config = folder.path().join("woad.toml");
        assert!(!is_written(&config));
        fs::write(&config, EXAMPLE).unwrap();
        assert!(!is_written(&config));
        fs::write(&config, format!("{EXAMPLE}\n# mine\n")).unwrap();
        assert!(is_written(&config));
    }

    #[test]
    fn a_certificate_from_elsewhere_is_copied_for_the_node_alone() {
        let (elsewhere, here) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
        let (certificate, key) = (elsewhere.path().join("a.pem"), elsewhere.path().join("a.key"));
        fs::write(&certificate, "c").unwrap();
        fs::write(&key, "k").unwrap();
        let answers = Answers {
            name: "iam.example.org".to_owned(),
            realm_id: "example".to_owned(),
            certificate: Some((certificate, key)),
            peer: "iam1.example.org:7000".to_owned(),
            join_token: None,
        };
        let config = here.path().join("woad.toml");
        configure(&config, &answers).unwrap();
        let written: toml::Table = fs::read_to_string(&config).unwrap().parse().unwrap();
        let at = |part: &str, name: &str| written[part][name].as_str().unwrap().to_owned();
        assert_eq!(fs::read_to_string(at("https", "certificate")).unwrap(), "c");
        let copied = at("https", "key");
        assert!(copied.starts_with(here.path().to_str().unwrap()), "{copied}");
        assert_eq!(fs::metadata(copied).unwrap().permissions().mode() & 0o777, 0o640);
        assert_eq!(at("peer", "listen"), "0.0.0.0:7000");
        assert_eq!(at("peer", "advertise"), "iam1.example.org:7000");
    }
}
