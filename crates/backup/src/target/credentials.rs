//! Reads object store credentials from a file or from the environment.

use std::fs::File;
use std::io::{self, Read as _};
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};

use url::Url;
use zeroize::Zeroizing;

/// The permission bits for group and others, which a credentials file must not have.
const GROUP_AND_OTHER_BITS: u32 = 0o077;
const MAX_BYTES: u64 = 64 * 1024;
const ENVIRONMENT: &str = "the environment";

/// A file with object store credentials. It is read every time a target is opened, so new keys take effect without a
/// restart.
///
/// The file has one `key = value` per line: `access_key_id`, `secret_access_key`, and if needed `session_token`,
/// `endpoint`, `region`, `path_style` and `ca_file`. An AWS credentials file is also accepted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CredentialsFile(PathBuf);

/// An error while reading credentials. It never repeats a value, which may be a misplaced secret.
#[derive(Debug, thiserror::Error)]
pub enum CredentialsError {
    /// No file was specified and the environment has no keys. No other source is consulted.
    #[error(
        "an object store requires credentials: specify a credentials file with access_key_id and \
         secret_access_key, or set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
    )]
    Missing,
    /// The file cannot be read.
    #[error("credentials file {}: {error}", path.display())]
    Io {
        /// The file.
        path: PathBuf,
        /// The underlying error.
        error: io::Error,
    },
    /// Users other than the owner can read or write the file.
    #[error("credentials file {}: mode {mode:04o} gives access to users other than its owner; chmod 600 it", path.display())]
    InsecurePermissions {
        /// The file.
        path: PathBuf,
        /// The file's permission bits.
        mode: u32,
    },
    /// A setting is invalid.
    #[error("{location}: {reason}")]
    InvalidSetting {
        /// The file, or the environment.
        location: String,
        /// A description of the problem and of what is expected.
        reason: String,
    },
}

/// The credentials of an object store.
#[derive(Default)]
pub(super) struct S3Settings {
    pub(super) access_key_id: Zeroizing<String>,
    pub(super) secret_access_key: Zeroizing<String>,
    pub(super) session_token: Option<Zeroizing<String>>,
    pub(super) endpoint: Option<Url>,
    pub(super) region: Option<String>,
    /// Whether the bucket name goes in the URL path instead of the host name.
    pub(super) path_style: Option<bool>,
    pub(super) ca_file: Option<PathBuf>,
}

/// Each setting with its accepted names, without the `aws_` prefix. The first name is the canonical one. If the
/// environment has several of them, the first one listed is used.
const SETTING_NAMES: [(S3Setting, &[&str]); 7] = [
    (S3Setting::AccessKeyId, &["access_key_id", "access_key"]),
    (S3Setting::SecretAccessKey, &["secret_access_key", "secret_key"]),
    (S3Setting::SessionToken, &["session_token", "security_token"]),
    (S3Setting::Endpoint, &["endpoint", "endpoint_url_s3", "endpoint_url"]),
    (S3Setting::Region, &["region", "default_region"]),
    (S3Setting::PathStyle, &["path_style", "force_path_style"]),
    (S3Setting::CaFile, &["ca_file", "ca_bundle"]),
];

#[derive(Clone, Copy, PartialEq, Eq)]
enum S3Setting {
    AccessKeyId,
    SecretAccessKey,
    SessionToken,
    Endpoint,
    Region,
    PathStyle,
    CaFile,
}

impl CredentialsFile {
    /// Stores the path without reading the file.
    #[must_use]
    pub fn new(path: impl Into<PathBuf>) -> Self {
        Self(path.into())
    }

    /// Returns the file's path.
    #[must_use]
    pub fn path(&self) -> &Path {
        &self.0
    }

    pub(super) fn read(&self) -> Result<S3Settings, CredentialsError> {
        let io_error = |error| CredentialsError::Io { path: self.0.clone(), error };
        // Opening a pipe would block until it has a writer.
        if !std::fs::metadata(&self.0).map_err(io_error)?.is_file() {
            return Err(io_error(io::Error::other("is not a regular file")));
        }
        let file = File::open(&self.0).map_err(io_error)?;
        let metadata = file.metadata().map_err(io_error)?;
        let mode = metadata.permissions().mode() & 0o7777;
        if mode & GROUP_AND_OTHER_BITS != 0 {
            return Err(CredentialsError::InsecurePermissions { path: self.0.clone(), mode });
        }
        if metadata.len() > MAX_BYTES {
            return Err(io_error(io::ErrorKind::FileTooLarge.into()));
        }
        // Allocate the final size up front, so that no reallocation leaves a copy in memory.
        let mut text = Zeroizing::new(String::with_capacity(usize::try_from(metadata.len()).unwrap_or_default() + 1));
        file.take(MAX_BYTES).read_to_string(&mut text).map_err(io_error)?;
        let location = format!("credentials file {}", self.0.display());
        parse(&text)
            .and_then(S3Settings::require_keys)
            .map_err(|reason| CredentialsError::InvalidSetting { location, reason })
    }
}

impl S3Settings {
    /// Reads the `AWS_…` variables.
    pub(super) fn from_environment() -> Result<Self, CredentialsError> {
        Self::from_variables(|name| std::env::var(name).ok())
    }

    fn from_variables(variable: impl Fn(&str) -> Option<String>) -> Result<Self, CredentialsError> {
        let mut settings = Self::default();
        for (setting, names) in SETTING_NAMES {
            let variable_name = |name: &&str| format!("AWS_{}", name.to_ascii_uppercase());
            let mut set = names.iter().map(variable_name).filter_map(|name| Some((variable(&name)?, name)));
            if let Some((value, name)) = set.find(|(value, _)| !value.trim().is_empty()) {
                let invalid =
                    |reason| CredentialsError::InvalidSetting { location: format!("{ENVIRONMENT}, {name}"), reason };
                settings.set(setting, Zeroizing::new(value).trim()).map_err(invalid)?;
            }
        }
        if settings.access_key_id.is_empty() && settings.secret_access_key.is_empty() {
            return Err(CredentialsError::Missing);
        }
        settings
            .require_keys()
            .map_err(|reason| CredentialsError::InvalidSetting { location: ENVIRONMENT.to_owned(), reason })
    }

    fn require_keys(self) -> Result<Self, String> {
        match (self.access_key_id.is_empty(), self.secret_access_key.is_empty()) {
            (false, false) => Ok(self),
            (true, _) => Err("access_key_id is missing".to_owned()),
            (_, true) => Err("secret_access_key is missing".to_owned()),
        }
    }

    fn set(&mut self, setting: S3Setting, value: &str) -> Result<(), String> {
        if setting != S3Setting::CaFile && value.contains(|character: char| !character.is_ascii_graphic()) {
            return Err("contains a space or another unusual character; put comments on their own line".into());
        }
        match setting {
            S3Setting::AccessKeyId => self.access_key_id = Zeroizing::new(value.to_owned()),
            S3Setting::SecretAccessKey => self.secret_access_key = Zeroizing::new(value.to_owned()),
            S3Setting::SessionToken => self.session_token = Some(Zeroizing::new(value.to_owned())),
            S3Setting::Endpoint => self.endpoint = Some(parse_endpoint(value)?),
            S3Setting::Region => self.region = Some(value.to_owned()),
            S3Setting::PathStyle => {
                self.path_style = Some(match value.to_ascii_lowercase().as_str() {
                    "true" | "yes" | "on" | "1" => true,
                    "false" | "no" | "off" | "0" => false,
                    _ => return Err("is neither true nor false".to_owned()),
                });
            }
            S3Setting::CaFile => self.ca_file = Some(PathBuf::from(value)),
        }
        Ok(())
    }
}

fn parse_endpoint(value: &str) -> Result<Url, String> {
    let url = Url::parse(value).ok().filter(|url| matches!(url.scheme(), "http" | "https") && url.has_host());
    let url = url.ok_or("is not a server URL; use https://HOST:PORT")?;
    if !url.username().is_empty() || url.password().is_some() || url.query().is_some() || url.fragment().is_some() {
        return Err("contains a user name, a password or a query; use only https://HOST:PORT".to_owned());
    }
    Ok(url)
}

fn parse(text: &str) -> Result<S3Settings, String> {
    let mut settings = S3Settings::default();
    let mut seen_settings: Vec<(S3Setting, &str)> = Vec::new();
    for (number, line) in text.trim_start_matches('\u{feff}').lines().enumerate() {
        let number = number + 1;
        let line = line.trim();
        if line.is_empty() || line.starts_with(['#', ';', '[']) {
            continue;
        }
        let line = line.strip_prefix("export ").unwrap_or(line);
        let (name, value) = line.split_once('=').ok_or_else(|| format!("line {number} is not `key = value`"))?;
        let name = name.trim().to_ascii_lowercase().replace('-', "_");
        let key = name.strip_prefix("aws_").unwrap_or(&name);
        let Some((setting, names)) = SETTING_NAMES.iter().find(|(_, names)| names.contains(&key)) else {
            let valid_keys = SETTING_NAMES.map(|(_, names)| names.first().copied().unwrap_or_default()).join(", ");
            return Err(format!("line {number} has an unknown key; the valid keys are {valid_keys}"));
        };
        let name = names.first().copied().unwrap_or_default();
        let value = unquote(value.trim());
        if value.is_empty() {
            continue;
        }
        // An AWS credentials file may have several profiles.
        if seen_settings.iter().any(|(other, before)| other == setting && *before != value) {
            return Err(format!("line {number} has a second {name}; keep the keys of one account only"));
        }
        settings.set(*setting, value).map_err(|reason| format!("line {number}: {name} {reason}"))?;
        seen_settings.push((*setting, value));
    }
    Ok(settings)
}

fn unquote(value: &str) -> &str {
    let strip_quotes = |quote| value.strip_prefix(quote).and_then(|rest: &str| rest.strip_suffix(quote));
    strip_quotes('"').or_else(|| strip_quotes('\'')).unwrap_or(value)
}

#[cfg(test)]
#[path = "credentials_test.rs"]
mod tests;
