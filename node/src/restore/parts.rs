//! Fetches and decrypts the parts of a backup ahead of the code that writes their contents.

use std::io::Read as _;
use std::sync::Arc;

use futures::{Stream, StreamExt as _, stream};
use tokio::task::{block_in_place, spawn};
use woad_backup::{Backup, BackupKeyRing, BackupPart, BackupTarget, PartError, open_part};

use super::RestoreCommandError;

/// The number of parts that are decrypted while another is written. Each has at most 64 MiB.
const READ_AHEAD: usize = 2;

/// Returns the parts in order, each with its plaintext. The first part that does not match the manifest yields an
/// error.
pub(super) fn open_ahead(
    target: &BackupTarget,
    backup: &Backup,
    keys: &BackupKeyRing,
) -> impl Stream<Item = Result<(BackupPart, Vec<u8>), RestoreCommandError>> + Unpin + use<> {
    let target = target.clone();
    let backup = Arc::new(backup.clone());
    let keys = keys.clone();
    let opening = stream::iter(backup.manifest.parts.clone()).map(move |part| {
        let target = target.clone();
        let backup = Arc::clone(&backup);
        let keys = keys.clone();
        spawn(async move {
            let sealed = target.read_part(&backup, &part).await?;
            let read_result = block_in_place(|| {
                let mut plaintext = Vec::new();
                open_part(&keys, &part, sealed)?.read_to_end(&mut plaintext)?;
                Ok::<_, PartError>(plaintext)
            });
            let backup = &backup.manifest.name;
            let plaintext = read_result
                .map_err(|error| RestoreCommandError::damaged(&format!("{backup}/{}", part.name), backup, &error))?;
            Ok((part, plaintext))
        })
    });
    opening.buffered(READ_AHEAD).map(|join_result| {
        join_result.unwrap_or_else(|error| Err(RestoreCommandError::UnusablePart(error.to_string())))
    })
}
