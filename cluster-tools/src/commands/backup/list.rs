//! `woadctl backup list`: lists the backups at a target.

use std::fmt::Write as _;

use serde_json::json;
use woad_backup::IncarnationBackups;

use super::OperatorContext;
use super::target::BackupTargetArgs;
use crate::error::CliError;
use crate::table::render_columns;
use crate::units;

pub(crate) async fn run(operator: &OperatorContext, args: BackupTargetArgs) -> Result<(), CliError> {
    let (_, incarnation) = args.open(operator).await?;
    let listing = json!({ "cluster": incarnation, "restorable_until_ms": incarnation.restorable_until() });
    operator.output.print(&listing, |_| render_table(&incarnation, operator.output.is_wide()))
}

fn render_table(incarnation: &IncarnationBackups, is_wide: bool) -> String {
    let format_time = |ms| units::format_timestamp(ms).unwrap_or_default();
    let rows = incarnation.backups.iter().map(|backup| {
        let metadata = &backup.manifest.metadata;
        let mut row =
            vec![backup.manifest.name.clone(), format_time(metadata.time_ms), units::format_bytes(backup.sealed_bytes)];
        if is_wide {
            row.extend([metadata.index.to_string(), backup.manifest.key.clone()]);
        }
        row
    });
    let headings = ["BACKUP", "STATE AS OF", "SIZE", "LOG INDEX", "KEY"];
    let headings = headings.get(..if is_wide { 5 } else { 3 }).unwrap_or(&headings);
    let mut out = render_columns(headings, &rows.collect::<Vec<_>>());
    let newest = incarnation.backups.last().map(|backup| &backup.manifest.key);
    let earlier = incarnation.backups.iter().filter(|backup| Some(&backup.manifest.key) != newest).count();
    // Writing to a string cannot fail, here and below.
    if earlier > 0 {
        let _ = writeln!(
            out,
            "\nbackups with an older key: {earlier}. Recovery bundles from before the cluster key was rotated also \
             decrypt them. If such a bundle is compromised, remove these backups: woadctl backup prune --keep {}",
            incarnation.backups.len() - earlier
        );
    }
    for damaged in &incarnation.damaged {
        let _ = writeln!(out, "\n{} is unusable: {}", damaged.name, damaged.reason);
    }
    for incomplete in &incarnation.incomplete {
        let _ = writeln!(
            out,
            "\n{} is incomplete, or still being written ({})",
            incomplete.name,
            units::format_bytes(incomplete.bytes)
        );
    }
    if let Some(until) = incarnation.restorable_until() {
        let chain = incarnation.backups.last().map(|newest| incarnation.segments_after(newest.manifest.metadata.index));
        let segments = chain.map_or(0, |chain| chain.segments.len());
        let log = if segments == 0 {
            "no log shipped since the last backup".to_owned()
        } else {
            units::pluralise(segments, "log segment")
        };
        let _ = writeln!(out, "\ncan be restored up to {} ({log})", format_time(until));
    }
    out
}
