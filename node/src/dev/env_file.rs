//! Writes the issuer, client and user as variables, for shells and `.env` loaders.

use std::fs::{self, OpenOptions};
use std::io::{self, Write as _};
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::{Path, PathBuf};

use super::DevError;
use super::settings::{CLIENT_ID, DevSettings};

/// The first line of generated files. A file without it is never replaced.
const HEADER_LINE: &str = "# Written by `woad dev`, which removes this file when it ends.\n";

/// The default name of the file in the data directory.
const DEFAULT_FILE_NAME: &str = "env";
/// The name of the file for containers, always in the data directory. `docker run --env-file` expects lines without
/// `export` and quotes.
const CONTAINER_FILE_NAME: &str = "container.env";

/// The two environment files, which are removed on drop.
pub(super) struct EnvFile {
    path: PathBuf,
    container_path: PathBuf,
    /// The content written to `path`.
    text: String,
}

impl Drop for EnvFile {
    fn drop(&mut self) {
        // Another `woad dev` may have replaced the file with its own.
        if !self.text.is_empty() && fs::read(&self.path).is_ok_and(|content| content == self.text.as_bytes()) {
            let _ = fs::remove_file(&self.path);
        }
        // This file is in our own directory.
        let _ = fs::remove_file(&self.container_path);
    }
}

fn is_generated(path: &Path) -> io::Result<bool> {
    Ok(fs::read(path)?.starts_with(HEADER_LINE.as_bytes()))
}

impl EnvFile {
    /// Reserves the requested path, or one in the data directory. Fails if a file that `woad dev` did not write exists
    /// there.
    pub(super) fn reserve(requested: Option<&Path>, dir: &Path) -> Result<Self, DevError> {
        let path = requested.map_or_else(|| dir.join(DEFAULT_FILE_NAME), Path::to_owned);
        let path = &std::path::absolute(&path).map_err(|source| DevError::File { path, source })?;
        match is_generated(path) {
            Ok(true) => fs::remove_file(path).map_err(|source| DevError::File { path: path.to_owned(), source })?,
            Ok(false) => return Err(DevError::ForeignFile(path.to_owned())),
            Err(error) if error.kind() == io::ErrorKind::NotFound => {}
            Err(source) => return Err(DevError::File { path: path.to_owned(), source }),
        }
        Ok(Self { path: path.to_owned(), container_path: dir.join(CONTAINER_FILE_NAME), text: String::new() })
    }

    pub(super) fn path(&self) -> &Path {
        &self.path
    }

    /// Returns the path of the file for containers.
    pub(super) fn container_path(&self) -> &Path {
        &self.container_path
    }

    /// Writes both files, readable only by the current user. The main file is written last, so a process that waits for
    /// it finds both complete.
    pub(super) fn write(&mut self, settings: &DevSettings) -> Result<(), DevError> {
        let variables = build_variables(settings)?;
        let format_lines = |line: fn(&(&str, String)) -> String| variables.iter().map(line).collect::<String>();
        // Single quotes mean the same to shells and to `.env` loaders.
        let text = format_lines(|(name, value)| format!("export {name}='{}'\n", value.replace('\'', r"'\''")));
        self.text = format!("{HEADER_LINE}{text}");
        write_atomically(&self.container_path, &format_lines(|(name, value)| format!("{name}={value}\n")))?;
        write_atomically(&self.path, &self.text)
    }
}

fn write_atomically(path: &Path, text: &str) -> Result<(), DevError> {
    let mut name = path.file_name().unwrap_or_default().to_owned();
    name.push(format!(".{}", std::process::id()));
    let temp_path = path.with_file_name(name);
    let write = || {
        let mut file = OpenOptions::new().write(true).create_new(true).mode(0o600).open(&temp_path)?;
        file.write_all(text.as_bytes())?;
        fs::rename(&temp_path, path)
    };
    write().map_err(|source| DevError::File { path: path.to_owned(), source })
}

/// Returns the variables: generic names for applications, and the names that Auth.js (for a provider called `woad`) and
/// oauth2-proxy read.
fn build_variables(settings: &DevSettings) -> Result<Vec<(&'static str, String)>, DevError> {
    let issuer = settings.issuer();
    let secret = settings.secret()?;
    let secret = secret.reveal();
    let discovery = format!("{issuer}/.well-known/openid-configuration");
    let variables = [
        ("OIDC_ISSUER", issuer.as_str()),
        ("OIDC_DISCOVERY_URL", &discovery),
        ("OIDC_CLIENT_ID", CLIENT_ID),
        ("OIDC_CLIENT_SECRET", secret),
        ("OIDC_USER", &settings.user),
        ("OIDC_PASSWORD", &settings.password),
        ("AUTH_WOAD_ISSUER", &issuer),
        ("AUTH_WOAD_ID", CLIENT_ID),
        ("AUTH_WOAD_SECRET", secret),
        ("OAUTH2_PROXY_OIDC_ISSUER_URL", &issuer),
        ("OAUTH2_PROXY_CLIENT_ID", CLIENT_ID),
        ("OAUTH2_PROXY_CLIENT_SECRET", secret),
    ];
    let second = settings.second_user.clone().map(|second| ("OIDC_SECOND_USER", second));
    Ok(variables.map(|(name, value)| (name, value.to_owned())).into_iter().chain(second).collect())
}
