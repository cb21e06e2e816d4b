//! Builds a target's catalogue from its object listing.

use std::collections::{BTreeMap, HashMap};

use futures::{FutureExt as _, StreamExt as _, stream};

use crate::catalogue::{Backup, BackupCatalogue, DamagedBackup, IncarnationBackups, IncompleteUpload, LogSegment};
use crate::manifest::BackupManifest;
use crate::name::{BackupName, SegmentName, is_valid_component};
use crate::signed_document::SignedDocumentError;
use crate::target::{BackupTarget, MARKER_NAME, StoredObject, TargetError};

/// Maximum size of a manifest, enough for about fifty thousand parts.
const MAX_MANIFEST_BYTES: u64 = 16 * 1024 * 1024;
/// The number of manifests that are read concurrently.
const CONCURRENT_MANIFEST_READS: usize = 8;

impl BackupTarget {
    /// Lists the target and reads every manifest.
    ///
    /// # Errors
    /// When the target cannot be read. A problem with a single backup is reported in the catalogue instead.
    pub async fn load_catalogue(&self) -> Result<BackupCatalogue, TargetError> {
        Ok(BackupCatalogue { incarnations: self.list_incarnations("").await? })
    }

    /// Returns the backups and segments of one cluster, if it has any. Other objects at the target are not read, so
    /// they cannot interfere.
    ///
    /// # Errors
    /// As for [`Self::load_catalogue`].
    pub async fn load_incarnation(&self, cluster: &str) -> Result<Option<IncarnationBackups>, TargetError> {
        Ok(self.list_incarnations(cluster).await?.pop())
    }

    async fn list_incarnations(&self, prefix: &str) -> Result<Vec<IncarnationBackups>, TargetError> {
        let mut incarnations = BTreeMap::<String, IncarnationObjects>::new();
        for object in self.list(prefix).await?.into_iter().filter(|object| object.name != MARKER_NAME) {
            let path_segments: Vec<&str> = object.name.split('/').collect();
            match path_segments.as_slice() {
                [cluster, "full", backup, part]
                    if is_valid_component(cluster) && BackupName::parse(backup).is_some() =>
                {
                    let incarnation = incarnations.entry((*cluster).to_owned()).or_default();
                    let part = (*part).to_owned();
                    incarnation.backups.entry((*backup).to_owned()).or_default().insert(part, object);
                }
                [cluster, "log", name] if is_valid_component(cluster) => {
                    incarnations.entry((*cluster).to_owned()).or_default().log.push(((*name).to_owned(), object));
                }
                _ => {}
            }
        }
        let mut read = Vec::new();
        for (cluster, incarnation_objects) in incarnations {
            read.push(self.read_incarnation(cluster, incarnation_objects).await?);
        }
        Ok(read)
    }

    async fn read_incarnation(
        &self,
        cluster: String,
        incarnation_objects: IncarnationObjects,
    ) -> Result<IncarnationBackups, TargetError> {
        let objects = incarnation_objects
            .log
            .iter()
            .map(|(_, object)| object)
            .chain(incarnation_objects.backups.values().flat_map(HashMap::values));
        let modified_ms = objects.map(|object| object.modified_ms).max().unwrap_or_default();
        let mut incarnation = IncarnationBackups { cluster, modified_ms, ..IncarnationBackups::default() };
        for (name, object) in incarnation_objects.log {
            match SegmentName::parse(&name) {
                Some(SegmentName { last_entry_at_ms: last_ms, first_index, last_index }) => {
                    let cluster = incarnation.cluster.clone();
                    let sealed_bytes = object.bytes;
                    incarnation.segments.push(LogSegment {
                        cluster,
                        name,
                        first_index,
                        last_index,
                        last_ms,
                        sealed_bytes,
                    });
                }
                None => incarnation.incomplete.push(IncompleteUpload::new(name, vec![object])),
            }
        }
        incarnation
            .segments
            .sort_by(|a, b| (a.first_index, a.last_index, &a.name).cmp(&(b.first_index, b.last_index, &b.name)));

        let (complete, interrupted): (Vec<_>, Vec<_>) =
            incarnation_objects.backups.into_iter().partition(|(_, objects)| objects.contains_key("manifest"));
        incarnation
            .incomplete
            .extend(interrupted.into_iter().map(|(name, objects)| IncompleteUpload::new(name, objects.into_values())));
        let cluster = &incarnation.cluster;
        let manifests = complete.into_iter().map(|(name, objects)| {
            let read = async move {
                let read = self.get(&format!("{cluster}/full/{name}/manifest"), MAX_MANIFEST_BYTES).await;
                (name, objects, read)
            };
            // Without boxing, the compiler cannot prove that the enclosing future is `Send`.
            read.boxed()
        });
        let manifests = stream::iter(manifests.collect::<Vec<_>>());
        let mut manifests = manifests.buffered(CONCURRENT_MANIFEST_READS);
        while let Some((name, objects, read)) = manifests.next().await {
            let backup = match read {
                Ok(bytes) => BackupManifest::parse(&bytes).map_err(|error| match error {
                    SignedDocumentError::NewerFormat { .. } => {
                        BackupProblem::NewerVersion(format!("its manifest {error}"))
                    }
                    other => BackupProblem::Corrupt(format!("its manifest {other}")),
                }),
                Err(TargetError { kind, .. }) => {
                    // If the target still responds, only this object is unreadable and the other backups remain usable.
                    self.find_any_object().await?;
                    Err(BackupProblem::Unreadable(format!("its manifest cannot be read: {kind}")))
                }
            };
            let ensure_complete =
                |manifest| check_completeness(cluster, &name, &objects, manifest).map_err(BackupProblem::Corrupt);
            match backup.and_then(ensure_complete) {
                Ok(backup) => incarnation.backups.push(backup),
                Err(problem) => {
                    // The name always parses: other names were not collected as backups.
                    let Some(parsed_name) = BackupName::parse(&name) else { continue };
                    incarnation.damaged.push(problem.into_damaged_backup(name, parsed_name));
                }
            }
        }
        drop(manifests);
        incarnation.backups.sort_by(|a, b| {
            (a.manifest.metadata.index, &a.manifest.name).cmp(&(b.manifest.metadata.index, &b.manifest.name))
        });
        Ok(incarnation)
    }
}

/// The objects stored under one cluster ID.
#[derive(Default)]
struct IncarnationObjects {
    backups: BTreeMap<String, HashMap<String, StoredObject>>,
    log: Vec<(String, StoredObject)>,
}

/// The reason a backup cannot be used, with a message.
enum BackupProblem {
    /// A newer version created the backup.
    NewerVersion(String),
    /// The manifest cannot be read at present: a bad sector, another user's file, or an overloaded store.
    Unreadable(String),
    /// Something is missing or was modified.
    Corrupt(String),
}

impl BackupProblem {
    fn into_damaged_backup(self, name: String, BackupName { time_ms, index }: BackupName) -> DamagedBackup {
        let from_newer_version = matches!(self, Self::NewerVersion(_));
        let may_be_restorable = !matches!(self, Self::Corrupt(_));
        let (Self::NewerVersion(reason) | Self::Unreadable(reason) | Self::Corrupt(reason)) = self;
        DamagedBackup { name, index, time_ms, reason, from_newer_version, may_be_restorable }
    }
}

fn check_completeness(
    cluster: &str,
    name: &str,
    objects: &HashMap<String, StoredObject>,
    manifest: BackupManifest,
) -> Result<Backup, String> {
    if manifest.metadata.cluster != cluster || manifest.name != name {
        return Err(format!("its manifest belongs to {}/full/{}", manifest.metadata.cluster, manifest.name));
    }
    for part in &manifest.parts {
        match objects.get(&part.name) {
            None => return Err(format!("{} is missing", part.name)),
            Some(stored) if stored.bytes != part.sealed_bytes => {
                return Err(format!("{} has {} bytes instead of {}", part.name, stored.bytes, part.sealed_bytes));
            }
            Some(_) => {}
        }
    }
    Ok(Backup { sealed_bytes: manifest.sealed_bytes(), manifest })
}

impl IncompleteUpload {
    fn new(name: String, objects: impl IntoIterator<Item = StoredObject>) -> Self {
        let mut incomplete = Self { name, bytes: 0, modified_ms: 0, objects: Vec::new() };
        for object in objects {
            incomplete.bytes += object.bytes;
            incomplete.modified_ms = incomplete.modified_ms.max(object.modified_ms);
            incomplete.objects.push(object.name);
        }
        incomplete
    }
}
