//! Classifies RocksDB's errors at open: whether the cause is corruption, and in which file.

use std::fs;
use std::path::Path;

/// The reason a database cannot be opened.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum OpenFailure {
    /// A file is corrupt: it does not have the contents that were written.
    Damaged(String),
    /// The disk is failing, full or read-only.
    Disk(String),
}

/// Error messages that indicate a problem with the disk, not with the files.
const DISK_ERROR_PATTERNS: [&str; 6] = [
    "No space left on device",
    "Disk quota exceeded",
    "Input/output error",
    "Read-only file system",
    "Too many open files",
    "db/LOCK",
];

/// Returns whether an error message indicates a problem with the disk, not with the data on it.
pub(crate) fn is_disk_error(message: &str) -> bool {
    DISK_ERROR_PATTERNS.iter().any(|pattern| message.contains(pattern))
}

/// Classifies a RocksDB error message. If it mentions no file, the write-ahead log is named as the corrupt one.
pub(crate) fn classify_open_error(dir: &Path, message: &str) -> OpenFailure {
    let database = dir.join("db");
    if is_disk_error(message) {
        return OpenFailure::Disk(format!("{message} ({})", database.display()));
    }
    let names_file = [".sst", "MANIFEST", "CURRENT", ".log", "OPTIONS"].iter().any(|name| message.contains(name));
    let file = if names_file { database.display().to_string() } else { format_wal_files(&database) };
    OpenFailure::Damaged(format!("the database cannot be opened: {message} ({file})"))
}

/// Formats the paths of the write-ahead log files.
fn format_wal_files(database: &Path) -> String {
    let entries = fs::read_dir(database).into_iter().flatten().flatten().map(|entry| entry.path());
    let mut logs: Vec<String> = entries
        .filter(|path| path.extension().is_some_and(|extension| extension == "log"))
        .map(|path| path.display().to_string())
        .collect();
    logs.sort();
    if logs.is_empty() { database.display().to_string() } else { format!("write-ahead log {}", logs.join(", ")) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn full_or_failing_disk_is_not_corruption() {
        for message in [
            "IO error: No space left on device: While appending to file: /d/db/000012.log: No space left on device",
            "IO error: While open a file for appending: /d/db/MANIFEST-000004: Read-only file system",
            "IO error: While fdatasync: /d/db/000012.log: Input/output error",
        ] {
            assert!(matches!(classify_open_error(Path::new("/d"), message), OpenFailure::Disk(_)), "{message}");
        }
    }

    #[test]
    fn corruption_error_names_the_file() {
        let dir = tempfile::tempdir().unwrap();
        fs::create_dir(dir.path().join("db")).unwrap();
        fs::write(dir.path().join("db/000012.log"), "").unwrap();
        for (message, file) in [
            ("Corruption: checksum mismatch", "db/000012.log"),
            ("Corruption: bad block in /d/db/000017.sst", "/d/db/000017.sst"),
        ] {
            let OpenFailure::Damaged(text) = classify_open_error(dir.path(), message) else { panic!("{message}") };
            assert!(text.contains(file) && text.contains(message), "{text}");
        }
    }
}
