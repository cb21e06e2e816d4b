//! Deletes backups and log segments that are past their retention.

mod plan;

use futures::{FutureExt as _, StreamExt as _, stream};
use serde::{Deserialize, Serialize};

use crate::key::KeyRing;
use crate::target::{Target, TargetError};
use plan::{Plan, Removal};

/// The number of objects that are deleted concurrently.
const DELETERS: usize = 16;

/// The retention rules for backups. A backup is kept if any rule keeps it. With no rules, all backups are kept.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Policy {
    /// Keep this many of the newest complete backups. The newest is always kept.
    pub keep: Option<u32>,
    /// Keep backups created less than this many milliseconds before the newest. Clocks are not trusted on their own:
    /// the backups in between must prove that the time has passed.
    pub keep_for_ms: Option<u64>,
}

/// The outcome of [`prune`].
#[derive(Clone, Debug, Default, Serialize)]
pub struct Pruned {
    /// The deleted backups and remains of interrupted uploads.
    pub removed: Vec<Entry>,
    /// The number of deleted log segments.
    pub removed_segments: u64,
    /// The number of bytes freed.
    pub removed_bytes: u64,
    /// The backups kept by the policy or for safety.
    pub spared: Vec<Entry>,
    /// The objects that were due for deletion but that the target would not delete. A bucket may lock its objects for
    /// some time.
    pub refused: Vec<Entry>,
}

/// A backup, segment or incomplete upload, with the reason it was deleted or kept.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Entry {
    /// The name of the backup, segment or upload.
    pub name: String,
    /// The reason.
    pub why: String,
}

impl Entry {
    fn new(name: &str, why: impl Into<String>) -> Self {
        Self { name: name.to_owned(), why: why.into() }
    }
}

/// Deletes the backups and segments of one cluster ID that `policy` does not keep. Only backups signed by one of `keys`
/// are considered. `verified` is the name of the most recently verified backup, which is always kept.
///
/// # Errors
/// When the target cannot be read or its marker has changed. A denied deletion is listed in the report instead.
pub async fn prune(
    target: &Target,
    cluster: &str,
    policy: Policy,
    keys: &KeyRing,
    verified: Option<&str>,
) -> Result<Pruned, TargetError> {
    target.unchanged().await?;
    let Some(life) = target.life(cluster).await? else { return Ok(Pruned::default()) };
    let Plan { removals, segments, spared } = plan::plan(&life, policy, verified, |backup| {
        backup.manifest.verify(keys).map(drop).map_err(|error| error.to_string())
    });
    let mut pruned = Pruned { spared, ..Pruned::default() };
    for removal in removals {
        match remove(target, cluster, &removal).await? {
            None => {
                pruned.removed_bytes += removal.bytes;
                pruned.removed.push(Entry::new(&removal.name, removal.why));
            }
            Some(why) => pruned.refused.push(Entry::new(&removal.name, why)),
        }
    }
    let deletions = segments.into_iter().map(|segment| {
        let deletion = async move {
            let deleted = refusal(target.delete(&segment.object()).await);
            (segment, deleted)
        };
        // Without boxing, the compiler cannot prove that the enclosing future is `Send`.
        deletion.boxed()
    });
    let mut deletions = stream::iter(deletions.collect::<Vec<_>>()).buffered(DELETERS);
    while let Some((segment, deleted)) = deletions.next().await {
        match deleted? {
            None => {
                pruned.removed_segments += 1;
                pruned.removed_bytes += segment.sealed_bytes;
            }
            Some(why) => pruned.refused.push(Entry::new(&segment.name, why)),
        }
    }
    Ok(pruned)
}

/// Deletes the objects of a backup or incomplete upload. Returns the reason if the target denies a deletion.
async fn remove(target: &Target, cluster: &str, removal: &Removal) -> Result<Option<String>, TargetError> {
    let mut objects = removal.objects.clone();
    if let Some(folder) = &removal.folder {
        // Delete the manifest first, so that it never exists without its parts. If it cannot be deleted, keep
        // everything.
        let manifest = format!("{cluster}/{folder}/manifest");
        if let Some(why) = refusal(target.delete(&manifest).await)? {
            return Ok(Some(why));
        }
        objects.extend(target.list(&format!("{cluster}/{folder}")).await?.into_iter().map(|object| object.name));
    }
    let deletions = objects.into_iter().map(|name| async move { refusal(target.delete(&name).await) }.boxed());
    let mut deletions = stream::iter(deletions.collect::<Vec<_>>()).buffered(DELETERS);
    let mut refused = None;
    while let Some(deleted) = deletions.next().await {
        refused = refused.or(deleted?);
    }
    Ok(refused)
}

/// Returns the reason if the target denied a deletion, which is an expected outcome. Other failures, such as an
/// unreachable target, remain errors.
fn refusal(deleted: Result<(), TargetError>) -> Result<Option<String>, TargetError> {
    match deleted {
        Ok(()) => Ok(None),
        Err(error) if error.kind.is_refused() => Ok(Some(error.kind.to_string())),
        Err(error) => Err(error),
    }
}
