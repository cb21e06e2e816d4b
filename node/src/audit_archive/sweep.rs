//! Deletes the objects of this cluster's archive that neither the current state nor any of its backups refers to.

use std::collections::BTreeSet;

use raft_store_core::{Freshness, Store, StoreError, StoreRequest, View};
use woad_backup::{BackupTarget, IncarnationBackups, TargetError};
use woad_identity::events::audit::archive;

/// An error that ends a sweep. The next one starts again.
#[derive(Debug, thiserror::Error)]
pub(crate) enum SweepError {
    #[error(transparent)]
    Target(#[from] TargetError),
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// Records the objects that have become unused, and deletes those that were recorded before the oldest backup. Each
/// decision is a transaction, so a deposed leader deletes nothing that is needed.
pub(crate) async fn sweep(store: &Store, target: &BackupTarget, cluster: &str) -> Result<(), SweepError> {
    let request = StoreRequest::new("job:backup");
    let unused = store.view(&request, Freshness::Local, archive::list_unused_objects).await?.value;
    let mut unlisted: BTreeSet<String> = unused.into_iter().collect();
    let mut deletable = Vec::new();
    for object in target.list_archive_objects(cluster).await? {
        let (name, part) = (object.name.as_str(), object.part.as_ref());
        let is_in_use = |view: &View<'_>| archive::is_object_in_use(view, name, part);
        if !unlisted.remove(name) && store.view(&request, Freshness::Local, is_in_use).await?.value {
            continue;
        }
        let unused_since = store.transact(&request, |tx| archive::review_object(tx, name, part)).await?.value;
        deletable.extend(unused_since.map(|revision| (object, revision)));
    }
    for name in unlisted {
        store.transact(&request, |tx| archive::forget_object(tx, &name)).await?;
    }
    if deletable.is_empty() {
        return Ok(());
    }
    let oldest_backup = target.load_incarnation(cluster).await?.as_ref().and_then(IncarnationBackups::oldest_index);
    for (object, revision) in deletable {
        if oldest_backup.is_some_and(|index| index >= revision.0) && target.delete_archive_object(&object).await? {
            tracing::info!(name = object.name, "an unused object of the audit archive was removed");
        }
    }
    Ok(())
}
