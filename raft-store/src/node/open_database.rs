//! Opens a node's database, and tells a damaged database from a failing disk.

use super::options::StartError;
use crate::disk::{Database, OpenError, OpenFailure, classify_open_error};

/// The database that a data directory should hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ExpectedDatabase {
    /// The node is new, so its database may be missing or empty.
    New,
    /// The node is already a member, so a missing or empty database means that it has lost its data.
    Existing,
}

/// Opens the database in a data directory. Unless a new one is expected, the database must exist, because an empty one
/// would otherwise be created in its place.
pub(crate) fn open_database(data_dir: &std::path::Path, expected: ExpectedDatabase) -> Result<Database, StartError> {
    let current = data_dir.join("db").join("CURRENT");
    if expected == ExpectedDatabase::Existing && !current.exists() {
        return Err(StartError::Damaged { reason: format!("the database is missing: {}", current.display()) });
    }
    Database::open(data_dir).map_err(|error| match error {
        OpenError::Database { source, .. } => match classify_open_error(data_dir, source.as_ref()) {
            OpenFailure::Damaged(reason) => StartError::Damaged { reason },
            OpenFailure::Disk(reason) => StartError::Disk(reason),
        },
        OpenError::CorruptWal(reason) => StartError::Damaged { reason },
        other => other.into(),
    })
}
