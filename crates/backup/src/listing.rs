//! Builds a target's catalogue from its object listing.

use std::collections::{BTreeMap, HashMap};

use futures::{FutureExt as _, StreamExt as _, stream};

use crate::catalogue::{Backup, Catalogue, Damaged, Incomplete, Life, Segment};
use crate::manifest::Manifest;
use crate::name::{BackupName, SegmentName, is_word};
use crate::signed::SignedError;
use crate::target::{MARK, Stored, Target, TargetError};

/// Maximum size of a manifest, enough for about fifty thousand parts.
const MAX_MANIFEST: u64 = 16 * 1024 * 1024;
/// The number of manifests that are read concurrently.
const READERS: usize = 8;

impl Target {
    /// Lists the target and reads every manifest.
    ///
    /// # Errors
    /// When the target cannot be read. A problem with a single backup is reported in the catalogue instead.
    pub async fn catalogue(&self) -> Result<Catalogue, TargetError> {
        Ok(Catalogue { lives: self.lives("").await? })
    }

    /// Returns the backups and segments of one cluster, if it has any. Other objects at the target are not read, so
    /// they cannot interfere.
    ///
    /// # Errors
    /// As for [`Self::catalogue`].
    pub async fn life(&self, cluster: &str) -> Result<Option<Life>, TargetError> {
        Ok(self.lives(cluster).await?.pop())
    }

    async fn lives(&self, under: &str) -> Result<Vec<Life>, TargetError> {
        let mut lives = BTreeMap::<String, Found>::new();
        for object in self.list(under).await?.into_iter().filter(|object| object.name != MARK) {
            let steps: Vec<&str> = object.name.split('/').collect();
            match steps.as_slice() {
                [cluster, "full", backup, part] if is_word(cluster) && BackupName::parse(backup).is_some() => {
                    let life = lives.entry((*cluster).to_owned()).or_default();
                    let part = (*part).to_owned();
                    life.backups.entry((*backup).to_owned()).or_default().insert(part, object);
                }
                [cluster, "log", name] if is_word(cluster) => {
                    lives.entry((*cluster).to_owned()).or_default().log.push(((*name).to_owned(), object));
                }
                _ => {}
            }
        }
        let mut read = Vec::new();
        for (cluster, found) in lives {
            read.push(self.read_life(cluster, found).await?);
        }
        Ok(read)
    }

    async fn read_life(&self, cluster: String, found: Found) -> Result<Life, TargetError> {
        let objects =
            found.log.iter().map(|(_, object)| object).chain(found.backups.values().flat_map(HashMap::values));
        let modified_ms = objects.map(|object| object.modified_ms).max().unwrap_or_default();
        let mut life = Life { cluster, modified_ms, ..Life::default() };
        for (name, object) in found.log {
            match SegmentName::parse(&name) {
                Some(SegmentName { last_ms, first_index, last_index }) => {
                    let (cluster, sealed_bytes) = (life.cluster.clone(), object.bytes);
                    life.segments.push(Segment { cluster, name, first_index, last_index, last_ms, sealed_bytes });
                }
                None => life.incomplete.push(Incomplete::new(name, vec![object])),
            }
        }
        life.segments
            .sort_by(|a, b| (a.first_index, a.last_index, &a.name).cmp(&(b.first_index, b.last_index, &b.name)));

        let (complete, cut_off): (Vec<_>, Vec<_>) =
            found.backups.into_iter().partition(|(_, objects)| objects.contains_key("manifest"));
        life.incomplete.extend(cut_off.into_iter().map(|(name, objects)| Incomplete::new(name, objects.into_values())));
        let cluster = &life.cluster;
        let manifests = complete.into_iter().map(|(name, objects)| {
            let read = async move {
                let read = self.get(&format!("{cluster}/full/{name}/manifest"), MAX_MANIFEST).await;
                (name, objects, read)
            };
            // Without boxing, the compiler cannot prove that the enclosing future is `Send`.
            read.boxed()
        });
        let manifests = stream::iter(manifests.collect::<Vec<_>>());
        let mut manifests = manifests.buffered(READERS);
        while let Some((name, objects, read)) = manifests.next().await {
            let backup = match read {
                Ok(bytes) => Manifest::parse(&bytes).map_err(|error| match error {
                    SignedError::Newer { .. } => Flaw::Newer(format!("its manifest {error}")),
                    changed => Flaw::Damage(format!("its manifest {changed}")),
                }),
                Err(TargetError { kind, .. }) => {
                    // If the target still responds, only this object is unreadable and the other backups remain usable.
                    self.content().await?;
                    Err(Flaw::Unread(format!("its manifest cannot be read: {kind}")))
                }
            };
            let complete = |manifest| complete_backup(cluster, &name, &objects, manifest).map_err(Flaw::Damage);
            match backup.and_then(complete) {
                Ok(backup) => life.backups.push(backup),
                Err(flaw) => {
                    // The name always parses: other names were not collected as backups.
                    let Some(name_says) = BackupName::parse(&name) else { continue };
                    life.damaged.push(flaw.of(name, name_says));
                }
            }
        }
        drop(manifests);
        life.backups.sort_by(|a, b| {
            (a.manifest.about.index, &a.manifest.name).cmp(&(b.manifest.about.index, &b.manifest.name))
        });
        Ok(life)
    }
}

/// The objects stored under one cluster ID.
#[derive(Default)]
struct Found {
    backups: BTreeMap<String, HashMap<String, Stored>>,
    log: Vec<(String, Stored)>,
}

/// The reason a backup cannot be used, with a message.
enum Flaw {
    /// A newer version created the backup.
    Newer(String),
    /// The manifest cannot be read at present: a bad sector, another user's file, or an overloaded store.
    Unread(String),
    /// Something is missing or was modified.
    Damage(String),
}

impl Flaw {
    fn of(self, name: String, BackupName { time_ms, index }: BackupName) -> Damaged {
        let (newer, may_be_whole) = (matches!(self, Self::Newer(_)), !matches!(self, Self::Damage(_)));
        let (Self::Newer(why) | Self::Unread(why) | Self::Damage(why)) = self;
        Damaged { name, index, time_ms, why, newer, may_be_whole }
    }
}

fn complete_backup(
    cluster: &str,
    name: &str,
    objects: &HashMap<String, Stored>,
    manifest: Manifest,
) -> Result<Backup, String> {
    if manifest.about.cluster != cluster || manifest.name != name {
        return Err(format!("its manifest belongs to {}/full/{}", manifest.about.cluster, manifest.name));
    }
    for part in &manifest.parts {
        match objects.get(&part.name) {
            None => return Err(format!("{} is missing", part.name)),
            Some(found) if found.bytes != part.sealed_bytes => {
                return Err(format!("{} has {} bytes instead of {}", part.name, found.bytes, part.sealed_bytes));
            }
            Some(_) => {}
        }
    }
    Ok(Backup { sealed_bytes: manifest.sealed_bytes(), manifest })
}

impl Incomplete {
    fn new(name: String, objects: impl IntoIterator<Item = Stored>) -> Self {
        let mut incomplete = Self { name, bytes: 0, modified_ms: 0, objects: Vec::new() };
        for object in objects {
            incomplete.bytes += object.bytes;
            incomplete.modified_ms = incomplete.modified_ms.max(object.modified_ms);
            incomplete.objects.push(object.name);
        }
        incomplete
    }
}
