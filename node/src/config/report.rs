//! The findings of a configuration check.

use std::fmt;
use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;

use zeroize::Zeroizing;

/// Mode bits that a secret file must not have. It may be 0640 at most.
const SECRET_FORBIDDEN_MODE: u32 = 0o137;
/// Mode bits that the cluster key file must not have, because the store would not read it.
const KEY_FORBIDDEN_MODE: u32 = 0o177;
/// The maximum size of a file that the configuration refers to, so that a wrong path (a disk image, `/dev/zero`) is
/// reported instead of read.
const MAX_FILE_BYTES: u64 = 1024 * 1024;

/// The severity of a finding.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Severity {
    /// The node will not start.
    Error,
    /// The node starts, but probably not as intended.
    Warning,
    /// A value that the node will use.
    Info,
}

/// One finding of a configuration check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConfigFinding {
    /// Whether the finding is an error, a warning or only information.
    pub severity: Severity,
    /// The key, as `section.key`.
    pub key: String,
    /// The message, which never contains a secret.
    pub message: String,
}

impl fmt::Display for ConfigFinding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let severity = match self.severity {
            Severity::Error => "error",
            Severity::Warning => "warning",
            Severity::Info => "ok",
        };
        write!(f, "{severity:<8}{}: {}", self.key, self.message)
    }
}

/// All findings of a configuration check.
#[derive(Clone, Debug, Default)]
pub struct ConfigReport {
    /// The findings, in the order of the sections.
    pub findings: Vec<ConfigFinding>,
}

impl ConfigReport {
    /// Returns whether any finding prevents the node from starting.
    #[must_use]
    pub fn has_errors(&self) -> bool {
        self.findings.iter().any(|finding| finding.severity == Severity::Error)
    }

    /// Records a problem that prevents startup.
    pub fn error(&mut self, key: &str, text: impl Into<String>) {
        self.push(Severity::Error, key, text.into());
    }

    /// Records a setting that is probably unintended.
    pub fn warning(&mut self, key: &str, text: impl Into<String>) {
        self.push(Severity::Warning, key, text.into());
    }

    /// Records a value that the node will use.
    pub fn info(&mut self, key: &str, text: impl Into<String>) {
        self.push(Severity::Info, key, text.into());
    }

    fn push(&mut self, severity: Severity, key: &str, text: String) {
        self.findings.push(ConfigFinding { severity, key: key.to_owned(), message: text });
    }

    /// Reads the file that a key refers to. On failure, records an error and returns `None`.
    pub(super) fn read_file(&mut self, key: &str, path: &Path) -> Option<Zeroizing<Vec<u8>>> {
        match read_bounded(path) {
            Ok(bytes) => Some(bytes),
            Err(error) => {
                self.error(key, format!("{}: {error}", path.display()));
                None
            }
        }
    }

    /// Reads a file that holds a secret. Its mode must be 0640 or stricter.
    pub(super) fn read_secret_file(&mut self, key: &str, path: &Path) -> Option<Zeroizing<Vec<u8>>> {
        self.read_private_file(key, path, SECRET_FORBIDDEN_MODE, "0640")
    }

    /// Reads the cluster key file, which only its owner may access: its mode must be 0600 or stricter.
    pub(super) fn read_key_file(&mut self, key: &str, path: &Path) -> Option<Zeroizing<Vec<u8>>> {
        self.read_private_file(key, path, KEY_FORBIDDEN_MODE, "0600")
    }

    fn read_private_file(
        &mut self,
        key: &str,
        path: &Path,
        forbidden: u32,
        max_mode: &str,
    ) -> Option<Zeroizing<Vec<u8>>> {
        let bytes = self.read_file(key, path)?;
        let mode = fs::metadata(path).map(|meta| meta.permissions().mode() & 0o7777).ok()?;
        if mode & forbidden != 0 {
            self.error(key, format!("{}: mode {mode:04o} is wider than {max_mode}", path.display()));
            return None;
        }
        Some(bytes)
    }
}

/// Reads a small text file, however it was encoded, and returns it as UTF-8 without a byte order mark.
///
/// # Errors
/// When the file cannot be read, is not a regular file, or is larger than 1 MiB.
pub fn read_bounded(path: &Path) -> std::io::Result<Zeroizing<Vec<u8>>> {
    let ensure_regular = |meta: &fs::Metadata| {
        if meta.is_file() { Ok(()) } else { Err(std::io::Error::other("is not a regular file")) }
    };
    // Also checked before opening, because opening a pipe blocks until it has a writer.
    ensure_regular(&fs::metadata(path)?)?;
    let file = fs::File::open(path)?;
    ensure_regular(&file.metadata()?)?;
    woad_text_file::read(file, MAX_FILE_BYTES)
}
