//! Deletes backups and log segments that are past their retention.

mod plan;

use futures::{FutureExt as _, StreamExt as _, stream};
use serde::{Deserialize, Serialize};

use crate::key::BackupKeyRing;
use crate::target::{BackupTarget, TargetError};
use plan::{PlannedDeletion, PrunePlan};

/// The number of objects that are deleted concurrently.
const CONCURRENT_DELETES: usize = 16;

/// The retention rules for backups. A backup is kept if any rule keeps it. With no rules, all backups are kept.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RetentionPolicy {
    /// Keep this many of the newest complete backups. The newest is always kept.
    pub keep: Option<u32>,
    /// Keep backups created less than this many milliseconds before the newest. Clocks are not trusted on their own:
    /// the backups in between must prove that the time has passed.
    pub keep_for_ms: Option<u64>,
}

/// The outcome of [`prune`].
#[derive(Clone, Debug, Default, Serialize)]
pub struct PruneReport {
    /// The deleted backups and remains of interrupted uploads.
    pub removed: Vec<PruneEntry>,
    /// The number of deleted log segments.
    pub removed_segments: u64,
    /// The number of bytes freed.
    pub removed_bytes: u64,
    /// The backups kept by the policy or for safety.
    #[serde(rename = "spared")]
    pub kept: Vec<PruneEntry>,
    /// The objects that were due for deletion but that the target would not delete. A bucket may lock its objects for
    /// some time.
    #[serde(rename = "refused")]
    pub undeletable: Vec<PruneEntry>,
}

/// A backup, segment or incomplete upload, with the reason it was deleted or kept.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct PruneEntry {
    /// The name of the backup, segment or upload.
    pub name: String,
    /// The reason.
    #[serde(rename = "why")]
    pub reason: String,
}

impl PruneEntry {
    fn new(name: &str, reason: impl Into<String>) -> Self {
        Self { name: name.to_owned(), reason: reason.into() }
    }
}

/// Deletes the backups and segments of one cluster ID that `policy` does not keep. Only backups signed by one of `keys`
/// are considered. `verified` is the name of the most recently verified backup, which is always kept.
///
/// # Errors
/// When the target cannot be read or its marker has changed. A denied deletion is listed in the report instead.
pub async fn prune(
    target: &BackupTarget,
    cluster: &str,
    policy: RetentionPolicy,
    keys: &BackupKeyRing,
    verified: Option<&str>,
) -> Result<PruneReport, TargetError> {
    target.verify_marker_unchanged().await?;
    let Some(incarnation) = target.load_incarnation(cluster).await? else { return Ok(PruneReport::default()) };
    let PrunePlan { deletions: removals, segments_to_delete: segments, kept } =
        plan::build_plan(&incarnation, policy, verified, |backup| {
            backup.manifest.verify(keys).map(drop).map_err(|error| error.to_string())
        });
    let mut report = PruneReport { kept, ..PruneReport::default() };
    for removal in removals {
        match delete_backup(target, cluster, &removal).await? {
            None => {
                report.removed_bytes += removal.bytes;
                report.removed.push(PruneEntry::new(&removal.name, removal.reason));
            }
            Some(reason) => report.undeletable.push(PruneEntry::new(&removal.name, reason)),
        }
    }
    let deletions = segments.into_iter().map(|segment| {
        let deletion = async move {
            let deleted = denial_reason(target.delete(&segment.object_name()).await);
            (segment, deleted)
        };
        // Without boxing, the compiler cannot prove that the enclosing future is `Send`.
        deletion.boxed()
    });
    let mut deletions = stream::iter(deletions.collect::<Vec<_>>()).buffered(CONCURRENT_DELETES);
    while let Some((segment, deleted)) = deletions.next().await {
        match deleted? {
            None => {
                report.removed_segments += 1;
                report.removed_bytes += segment.sealed_bytes;
            }
            Some(reason) => report.undeletable.push(PruneEntry::new(&segment.name, reason)),
        }
    }
    Ok(report)
}

/// Deletes the objects of a backup or incomplete upload. Returns the reason if the target denies a deletion.
async fn delete_backup(
    target: &BackupTarget,
    cluster: &str,
    removal: &PlannedDeletion,
) -> Result<Option<String>, TargetError> {
    let mut objects = removal.objects.clone();
    if let Some(dir) = &removal.dir {
        // Delete the manifest first, so that it never exists without its parts. If it cannot be deleted, keep
        // everything.
        let manifest = format!("{cluster}/{dir}/manifest");
        if let Some(reason) = denial_reason(target.delete(&manifest).await)? {
            return Ok(Some(reason));
        }
        objects.extend(target.list(&format!("{cluster}/{dir}")).await?.into_iter().map(|object| object.name));
    }
    let deletions = objects.into_iter().map(|name| async move { denial_reason(target.delete(&name).await) }.boxed());
    let mut deletions = stream::iter(deletions.collect::<Vec<_>>()).buffered(CONCURRENT_DELETES);
    let mut denial = None;
    while let Some(deleted) = deletions.next().await {
        denial = denial.or(deleted?);
    }
    Ok(denial)
}

/// Returns the reason if the target denied a deletion, which is an expected outcome. Other failures, such as an
/// unreachable target, remain errors.
fn denial_reason(deleted: Result<(), TargetError>) -> Result<Option<String>, TargetError> {
    match deleted {
        Ok(()) => Ok(None),
        Err(error) if error.kind.is_denied() => Ok(Some(error.kind.to_string())),
        Err(error) => Err(error),
    }
}
