//! The catalogue of backups and log segments at a backup target.

use serde::Serialize;

use crate::manifest::BackupManifest;

/// All backups and log segments found at a target.
#[derive(Clone, Debug, Default, Serialize)]
pub struct BackupCatalogue {
    /// One entry per cluster ID, sorted by ID.
    #[serde(rename = "lives")]
    pub incarnations: Vec<IncarnationBackups>,
}

/// The backups and log segments that one incarnation of a cluster has written.
#[derive(Clone, Debug, Default, Serialize)]
pub struct IncarnationBackups {
    /// The cluster ID.
    pub cluster: String,
    /// Complete backups, oldest first. Their signatures have not been verified.
    pub backups: Vec<Backup>,
    /// Log segments in index order. Only their names have been read.
    pub segments: Vec<LogSegment>,
    /// Backups without a manifest: uploads that are in progress or were interrupted.
    pub incomplete: Vec<IncompleteUpload>,
    /// Backups that cannot be restored, at least by this version.
    pub damaged: Vec<DamagedBackup>,
    /// The time of the last write, by the target's clock.
    #[serde(skip)]
    pub(crate) modified_ms: u64,
}

/// A complete backup.
#[derive(Clone, Debug, Serialize)]
pub struct Backup {
    /// The total size of the backup's parts.
    pub sealed_bytes: u64,
    /// The backup's manifest.
    #[serde(flatten)]
    pub manifest: BackupManifest,
}

/// A segment of the log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct LogSegment {
    /// The cluster ID.
    pub cluster: String,
    /// The segment's name.
    pub name: String,
    /// The index of the first entry.
    pub first_index: u64,
    /// The index of the last entry.
    pub last_index: u64,
    /// The cluster time of the last entry, in milliseconds since the Unix epoch, truncated to whole seconds.
    pub last_ms: u64,
    /// Size of the object.
    pub sealed_bytes: u64,
}

/// The objects of an upload that was interrupted or is still in progress.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct IncompleteUpload {
    /// The name that the backup would have, or the name of the object.
    pub name: String,
    /// The number of bytes written so far.
    pub bytes: u64,
    /// The time of the last write by the target's clock, in milliseconds since the Unix epoch.
    pub modified_ms: u64,
    #[serde(skip)]
    pub(crate) objects: Vec<String>,
}

/// A backup that cannot be used.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct DamagedBackup {
    /// The backup's name.
    pub name: String,
    /// The index of the backup's last log entry, according to its name.
    pub index: u64,
    /// The cluster time of that entry, in milliseconds since the Unix epoch, truncated to whole seconds.
    pub time_ms: u64,
    /// A description of the problem.
    #[serde(rename = "why")]
    pub reason: String,
    /// Whether the backup was created by a newer version of Woad, which can restore it.
    #[serde(rename = "newer")]
    pub from_newer_version: bool,
    /// Whether the backup may still become restorable: with a newer version, or once its manifest is readable again.
    #[serde(skip)]
    pub(crate) may_be_restorable: bool,
}

/// A contiguous run of log segments.
#[derive(Clone, Debug)]
pub struct SegmentChain<'a> {
    /// The segments in order. Adjacent segments may overlap.
    pub segments: Vec<&'a LogSegment>,
    /// The first range of entries that is missing although later segments exist.
    pub gap: Option<LogGap>,
}

/// A range of log entries that no segment contains.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct LogGap {
    /// The index of the last entry before the gap.
    pub after_index: u64,
    /// The cluster time of that entry, or `None` if it is the entry from which the chain was to start.
    pub after_ms: Option<u64>,
    /// The index of the first entry after the gap.
    pub before_index: u64,
    /// The cluster time of the last entry of the segment after the gap.
    pub before_ms: u64,
}

impl BackupCatalogue {
    /// Returns the backups and segments of the cluster with the given ID.
    #[must_use]
    pub fn find_incarnation(&self, cluster: &str) -> Option<&IncarnationBackups> {
        self.incarnations.iter().find(|incarnation| incarnation.cluster == cluster)
    }
}

impl IncarnationBackups {
    /// Returns the segments that continue from the entry `index`, such as a backup's last entry, up to the first gap.
    #[must_use]
    pub fn segments_after(&self, index: u64) -> SegmentChain<'_> {
        let mut segments: Vec<&LogSegment> = Vec::new();
        let mut reached = index;
        let mut gap = None;
        for segment in self.segments.iter().filter(|segment| segment.last_index > index) {
            if segment.first_index > reached.saturating_add(1) {
                let after_ms = segments.last().map(|last| last.last_ms);
                let before_index = segment.first_index;
                let before_ms = segment.last_ms;
                gap = Some(LogGap { after_index: reached, after_ms, before_index, before_ms });
                break;
            }
            if segment.last_index > reached {
                reached = segment.last_index;
                segments.push(segment);
            }
        }
        SegmentChain { segments, gap }
    }

    /// Returns the index of the oldest backup that can be restored, or that may become restorable.
    #[must_use]
    pub fn oldest_index(&self) -> Option<u64> {
        let doubtful = self.damaged.iter().filter(|backup| backup.may_be_restorable).map(|backup| backup.index);
        self.backups.iter().map(|backup| backup.manifest.metadata.index).chain(doubtful).min()
    }

    /// Returns the latest cluster time that can be restored, in milliseconds since the Unix epoch: the end of the
    /// segments that continue from the newest backup.
    #[must_use]
    pub fn restorable_until(&self) -> Option<u64> {
        let newest = &self.backups.last()?.manifest.metadata;
        let shipped = self.segments_after(newest.index).segments.last().map(|segment| segment.last_ms);
        Some(newest.time_ms.max(shipped.unwrap_or_default()))
    }
}

impl LogSegment {
    pub(crate) fn object_name(&self) -> String {
        format!("{}/log/{}", self.cluster, self.name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn incarnation_with_segments(segments: &[(u64, u64)]) -> IncarnationBackups {
        let to_segment = |(first_index, last_index): &(u64, u64)| LogSegment {
            cluster: "c".to_owned(),
            name: format!("{first_index}-{last_index}"),
            first_index: *first_index,
            last_index: *last_index,
            last_ms: last_index * 1000,
            sealed_bytes: 1,
        };
        IncarnationBackups { segments: segments.iter().map(to_segment).collect(), ..IncarnationBackups::default() }
    }

    #[test]
    fn chain_continues_until_a_gap() {
        let gap =
            |after_index, after_ms, before_index, before_ms| LogGap { after_index, after_ms, before_index, before_ms };
        for (segments, index, names, expected) in [
            (&[][..], 5, "", None),
            (&[(1, 3), (4, 9), (10, 12)], 5, "4-9 10-12", None),
            (&[(1, 3), (4, 9), (10, 12)], 12, "", None),
            // A new leader shipped entries that the old leader had already shipped.
            (&[(1, 4), (3, 4), (3, 9), (10, 12)], 0, "1-4 3-9 10-12", None),
            (&[(1, 3), (5, 9)], 0, "1-3", Some(gap(3, Some(3000), 5, 9000))),
            (&[(7, 9)], 5, "", Some(gap(5, None, 7, 9000))),
        ] {
            let incarnation = incarnation_with_segments(segments);
            let chain = incarnation.segments_after(index);
            let chain_names: Vec<&str> = chain.segments.iter().map(|segment| segment.name.as_str()).collect();
            assert_eq!((chain_names.join(" ").as_str(), chain.gap), (names, expected), "{segments:?} after {index}");
        }
    }
}
