//! `woadctl backup verify`: checks the integrity of a backup and its log segments.

use clap::Args;
use serde_json::json;
use woad_backup::{Backup, open_segment};

use super::OperatorContext;
use super::target::{BackupKeyArgs, BackupTargetArgs, backup_error};
use crate::error::CliError;
use crate::import::records::Progress;
use crate::output::print_note;
use crate::units;

#[derive(Args)]
pub(crate) struct VerifyBackupArgs {
    /// Name of the backup, or a prefix of it. Default: the newest backup.
    name: Option<String>,
    #[command(flatten)]
    from: BackupTargetArgs,
    #[command(flatten)]
    keys: BackupKeyArgs,
}

fn select_backup<'a>(backups: &'a [Backup], name: Option<&str>) -> Result<&'a Backup, CliError> {
    let Some(name) = name else {
        return backups.last().ok_or_else(|| backup_error("there is no complete backup here"));
    };
    let matching: Vec<_> = backups.iter().filter(|backup| backup.manifest.name.starts_with(name)).collect();
    match matching.as_slice() {
        [backup] => Ok(backup),
        [] => Err(backup_error(format!("there is no complete backup {name:?} here; woadctl backup list shows them"))),
        several => {
            Err(CliError::Usage(format!("{} backups start with {name:?}; give more of the name", several.len())))
        }
    }
}

pub(crate) async fn run(operator: &OperatorContext, args: VerifyBackupArgs) -> Result<(), CliError> {
    let (target, incarnation) = args.from.open(operator).await?;
    let backup = select_backup(&incarnation.backups, args.name.as_deref())?;
    let keys = args.keys.load_keys(operator).await?;
    let progress = Progress::new(print_note);
    let mut reported = 0;
    let verification = woad_backup::verify(&target, backup, &keys, |bytes_read, total| {
        if bytes_read == 0 {
            progress.begin("bytes", Some(total));
        }
        progress.advance(bytes_read - reported);
        reported = bytes_read;
    });
    let verified = verification.await.map_err(backup_error)?;
    progress.end();

    let chain = incarnation.segments_after(verified.metadata.index);
    if !chain.segments.is_empty() {
        progress.begin("log segments", Some(chain.segments.len() as u64));
    }
    for segment in &chain.segments {
        let bytes = target.read_segment(segment).await.map_err(backup_error)?;
        open_segment(&keys, segment, &bytes).map_err(|error| backup_error(format!("{} {error}", segment.name)))?;
        progress.advance(1);
    }
    if !chain.segments.is_empty() {
        progress.end();
    }
    let until = chain.segments.last().map_or(verified.metadata.time_ms, |last| last.last_ms);
    let report = json!({
        "backup": verified.name,
        "digest": verified.sha256,
        "sealed_bytes": backup.sealed_bytes,
        "segments": chain.segments.len(),
        "restorable_until_ms": until,
    });
    operator.output.print(&report, |_| {
        format!(
            "backup {} is intact: {} read, state digest {}\nwith {}, it can be restored up to {}\n",
            verified.name,
            units::format_bytes(backup.sealed_bytes),
            verified.sha256,
            units::pluralise(chain.segments.len(), "log segment"),
            units::format_timestamp(until).unwrap_or_default()
        )
    })
}
