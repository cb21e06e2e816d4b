//! Reads and writes the objects of parts.
//!
//! Each transfer has a low-priority thread of its own, so that neither its computation nor a hung disk delays requests.

use std::fmt::Display;
use std::sync::Arc;

use raft_store_core::{AuditChain, Timestamp};
use woad_backup::{ArchiveObject, BackupTarget};
use woad_http::{RandomSource as _, SystemRandom};
use woad_identity::cluster_settings::BackupSchedule;
use woad_identity::events::audit::archive::{ArchivedPart, OpenedPart, PartContent, UploadedPart};
use zeroize::Zeroizing;

use super::ArchiveError;
use crate::backup::{open_target, open_without_marker, run_low_priority};

fn unreadable(part: &OpenedPart, reason: impl Display) -> ArchiveError {
    let ArchivedPart { first_event, last_event, .. } = part.row;
    ArchiveError::Unreadable { first_event, last_event, reason: reason.to_string() }
}

fn unwritable(reason: impl Display) -> ArchiveError {
    ArchiveError::Unwritable(reason.to_string())
}

/// Reads a part from a target, and verifies its signature and the hashes that link its events to the chain. Events
/// with a pending erasure have no body.
///
/// # Errors
/// [`ArchiveError::Unreadable`].
pub async fn read_part(target: &BackupTarget, part: &OpenedPart) -> Result<PartContent, ArchiveError> {
    let object = &part.row.object;
    let plaintext = target.read_archive_object(object, &part.key, part.row.bytes).await;
    PartContent::decode(part, &plaintext.map_err(|error| unreadable(part, error))?)
        .ok_or_else(|| unreadable(part, format!("{}/{object} does not match the chain", target.address())))
}

async fn read_at(schedule: &BackupSchedule, part: &OpenedPart) -> Result<PartContent, ArchiveError> {
    let target = open_without_marker(schedule).map_err(|error| unreadable(part, error))?;
    read_part(&target, part).await
}

/// Reads a part from the target of the current schedule, to which an operator may have moved it, or else from the
/// target to which it was written.
pub(crate) async fn download(schedule: Option<BackupSchedule>, part: &OpenedPart) -> Result<PartContent, ArchiveError> {
    let part = part.clone();
    run_low_priority(move || async move {
        if let Some(schedule) = schedule {
            let content = read_at(&schedule, &part).await;
            if content.is_ok() || schedule.to == part.row.target {
                return content;
            }
        }
        let (to, credentials_file) = (part.row.target.clone(), part.row.credentials_file.clone());
        read_at(&BackupSchedule { to, credentials_file, ..BackupSchedule::default() }, &part).await
    })
    .await
}

/// A part that is to be written as a new object, with a new key.
pub(crate) struct PartUpload {
    pub(crate) schedule: BackupSchedule,
    /// This cluster's ID.
    pub(crate) cluster: String,
    pub(crate) chain: AuditChain,
    /// The part's record, in which the fields of the object are replaced.
    pub(crate) row: ArchivedPart,
    pub(crate) content: Arc<PartContent>,
    pub(crate) started_at: Timestamp,
}

impl PartUpload {
    /// Writes the object, reads it back and verifies it.
    pub(crate) async fn run(self) -> Result<UploadedPart, ArchiveError> {
        run_low_priority(move || self.write_and_verify()).await
    }

    async fn write_and_verify(self) -> Result<UploadedPart, ArchiveError> {
        let Self { schedule, cluster, chain, row, content, started_at } = self;
        let (first, last) = (row.first_event, row.last_event);
        if !content.is_valid_for(&row) {
            return Err(unwritable(format!("the chain is broken in the events {first} to {last}")));
        }
        let target = open_target(&schedule).await.map_err(unwritable)?;
        let (mut key, mut suffix) = (Zeroizing::new([0_u8; 32]), [0_u8; 8]);
        SystemRandom.fill(key.as_mut_slice()).map_err(unwritable)?;
        SystemRandom.fill(&mut suffix).map_err(unwritable)?;
        let object = ArchiveObject::format_name(&cluster, chain.name(), first, last, suffix);
        let bytes = target.write_archive_object(&object, &key, &content.encode()).await.map_err(unwritable)?;
        let BackupSchedule { to, credentials_file, .. } = schedule;
        let row = ArchivedPart { target: to, credentials_file, cluster, object, bytes, ..row };
        let part = OpenedPart { chain, row, key, pending_erasures: Vec::new() };
        if read_part(&target, &part).await? != *content {
            return Err(unwritable(format!("{} reads back differently", part.row.object)));
        }
        Ok(UploadedPart { part, filter: content.build_filter(), started_at })
    }
}
