//! `woadctl backup list`: lists the backups at a target.

use std::fmt::Write as _;

use serde_json::json;
use woad_backup::Life;

use super::Operator;
use super::target::FromArgs;
use crate::failure::Failure;
use crate::table::columns;
use crate::units;

pub(crate) async fn run(operator: &Operator, args: FromArgs) -> Result<(), Failure> {
    let (_, life) = args.open(operator).await?;
    let answer = json!({ "cluster": life, "restorable_until_ms": life.restorable_until() });
    operator.output.show(&answer, |_| table(&life, operator.output.is_wide()))
}

fn table(life: &Life, is_wide: bool) -> String {
    let moment = |ms| units::moment(ms).unwrap_or_default();
    let rows = life.backups.iter().map(|backup| {
        let about = &backup.manifest.about;
        let mut row = vec![backup.manifest.name.clone(), moment(about.time_ms), units::bytes(backup.sealed_bytes)];
        if is_wide {
            row.extend([about.index.to_string(), backup.manifest.key.clone()]);
        }
        row
    });
    let headings = ["BACKUP", "STATE AS OF", "SIZE", "LOG INDEX", "KEY"];
    let headings = headings.get(..if is_wide { 5 } else { 3 }).unwrap_or(&headings);
    let mut out = columns(headings, &rows.collect::<Vec<_>>());
    let newest = life.backups.last().map(|backup| &backup.manifest.key);
    let earlier = life.backups.iter().filter(|backup| Some(&backup.manifest.key) != newest).count();
    // Writing to a string cannot fail, here and below.
    if earlier > 0 {
        let _ = writeln!(
            out,
            "\n{earlier} with an older key: recovery bundles from before the cluster key was rotated also open \
             them. If such a bundle is compromised, remove these backups: woadctl backup prune --keep {}",
            life.backups.len() - earlier
        );
    }
    for broken in &life.damaged {
        let _ = writeln!(out, "\n{} is unusable: {}", broken.name, broken.why);
    }
    for rest in &life.incomplete {
        let _ = writeln!(out, "\n{} is incomplete, or still being written ({})", rest.name, units::bytes(rest.bytes));
    }
    if let Some(until) = life.restorable_until() {
        let chain = life.backups.last().map(|newest| life.chain(newest.manifest.about.index));
        let segments = chain.map_or(0, |chain| chain.segments.len());
        let log =
            if segments == 0 { "no log shipped since the last backup".to_owned() } else { format!("{segments} log segments") };
        let _ = writeln!(out, "\ncan be restored up to {} ({log})", moment(until));
    }
    out
}
