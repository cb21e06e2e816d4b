//! The file that holds the saved login.

use std::fs::{self, DirBuilder, File, OpenOptions};
use std::io;
use std::os::unix::fs::{DirBuilderExt as _, MetadataExt as _, OpenOptionsExt as _};
use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use crate::error::CliError;
use crate::private_file;

/// The environment variable that overrides the file's location.
const FILE_VARIABLE: &str = "WOADCTL_LOGIN_FILE";

/// A realm's URL, and the client that `woadctl` signs in with.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct LoginServer {
    pub(crate) url: String,
    /// An absolute path.
    pub(crate) ca_file: Option<PathBuf>,
    pub(crate) client_id: String,
}

/// The tokens of a login.
#[derive(Serialize, Deserialize)]
pub(crate) struct LoginTokens {
    pub(super) access_token: String,
    /// Absent if the realm denies the scope `offline_access`.
    pub(super) refresh_token: Option<String>,
    /// The time from which the access token is replaced before use, in Unix seconds by this machine's clock.
    pub(super) refresh_at: i64,
}

/// The content of the file.
#[derive(Serialize, Deserialize)]
pub(crate) struct SavedLogin {
    pub(crate) server: LoginServer,
    pub(crate) realm: String,
    pub(crate) user: String,
    pub(crate) tokens: LoginTokens,
}

/// The location of the file. It is replaced atomically, so only writers need [`Self::lock`].
pub(crate) struct LoginFile(PathBuf);

impl LoginFile {
    /// Determines the location from the environment.
    pub(crate) fn locate() -> Result<Self, CliError> {
        let variable = |name: &str| std::env::var_os(name).filter(|value| !value.is_empty()).map(PathBuf::from);
        let config_dir = variable("XDG_CONFIG_HOME").or_else(|| variable("HOME").map(|home| home.join(".config")));
        let path = variable(FILE_VARIABLE).or_else(|| config_dir.map(|dir| dir.join("woad/login.json")));
        path.map(Self).ok_or_else(|| CliError::Usage(format!("set HOME or {FILE_VARIABLE} to use a login")))
    }

    fn to_error(&self, source: io::Error) -> CliError {
        CliError::File { path: self.0.clone(), source }
    }

    /// Reads the login. Another user's file is ignored, because `sudo` may keep that user's `HOME`.
    pub(crate) fn load(&self) -> Result<Option<SavedLogin>, CliError> {
        let uid = rustix::process::geteuid().as_raw();
        let Some(metadata) = fs::metadata(&self.0).ok().filter(|metadata| metadata.uid() == uid) else {
            return Ok(None);
        };
        if metadata.mode() & 0o077 != 0 {
            return Err(
                self.to_error(io::Error::other("other users can access this login; restrict it with chmod 600"))
            );
        }
        let bytes = fs::read(&self.0).map_err(|source| self.to_error(source))?;
        // The parser's message may quote a token.
        let login = serde_json::from_slice(&bytes)
            .map_err(|_| self.to_error(io::Error::other("this is not a saved login; delete or move the file")))?;
        Ok(Some(login))
    }

    /// Waits for exclusive access, which lasts until the result is dropped. The lock is on a file of its own, which is
    /// never replaced or deleted.
    pub(crate) async fn lock(&self) -> Result<File, CliError> {
        let mut name = self.0.clone().into_os_string();
        name.push(".lock");
        let path = PathBuf::from(name);
        let locked = tokio::task::spawn_blocking(move || -> io::Result<File> {
            if let Some(dir) = path.parent() {
                DirBuilder::new().recursive(true).mode(0o700).create(dir)?;
            }
            let file = OpenOptions::new().write(true).create(true).truncate(false).mode(0o600).open(&path)?;
            file.lock()?;
            Ok(file)
        });
        locked.await.map_err(|error| CliError::Io(error.into()))?.map_err(|source| self.to_error(source))
    }

    pub(crate) fn save(&self, login: &SavedLogin) -> Result<(), CliError> {
        let text = serde_json::to_string_pretty(login).map_err(|error| self.to_error(error.into()))?;
        private_file::replace(&self.0, &text).map_err(|source| self.to_error(source))
    }

    pub(crate) fn delete(&self) -> Result<(), CliError> {
        fs::remove_file(&self.0).map_err(|source| self.to_error(source))
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt as _;

    use super::*;

    #[test]
    fn exposed_or_malformed_login_is_rejected_and_not_printed() {
        let dir = tempfile::tempdir().unwrap();
        let file = LoginFile(dir.path().join("login.json"));
        assert!(file.load().unwrap().is_none());
        fs::write(&file.0, r#"{"tokens":"s3cret"}"#).unwrap();
        for (mode, expected) in [(0o640, "chmod 600"), (0o600, "not a saved login")] {
            fs::set_permissions(&file.0, fs::Permissions::from_mode(mode)).unwrap();
            let Err(error) = file.load() else { panic!("the file should be rejected") };
            assert!(error.to_string().contains(expected) && !error.to_string().contains("s3cret"), "{error}");
        }
    }

    #[tokio::test]
    async fn login_lock_is_exclusive_and_in_a_private_directory() {
        let dir = tempfile::tempdir().unwrap();
        let _lock = LoginFile(dir.path().join("woad/login.json")).lock().await.unwrap();
        assert_eq!(fs::metadata(dir.path().join("woad")).unwrap().mode() & 0o777, 0o700);
        assert!(File::open(dir.path().join("woad/login.json.lock")).unwrap().try_lock().is_err());
    }
}
