//! Opens a node's database, and tells a damaged database from a failing disk.

use super::options::StartError;
use crate::disk::{Database, OpenError, OpenFailure, classify_open_error};

/// Opens the database in a data directory. Unless `is_new` is set, the database must exist, because an empty one would
/// otherwise be created in its place.
pub(crate) fn open_database(data_dir: &std::path::Path, is_new: bool) -> Result<Database, StartError> {
    let current = data_dir.join("db").join("CURRENT");
    if !is_new && !current.exists() {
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
