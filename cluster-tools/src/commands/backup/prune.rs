//! `woadctl backup prune`: removes old backups.

use std::time::Duration;

use clap::Args;
use woad_backup::{PruneEntry, PruneReport, RetentionPolicy};

use super::OperatorContext;
use super::target::{BackupKeyArgs, BackupTargetArgs, backup_error};
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::table::render_columns;
use crate::units;

#[derive(Args)]
pub(crate) struct PruneBackupsArgs {
    #[command(flatten)]
    from: BackupTargetArgs,
    #[command(flatten)]
    keys: BackupKeyArgs,
    /// Number of most recent backups to keep.
    #[arg(long, value_name = "NUMBER", value_parser = clap::value_parser!(u32).range(1..), required_unless_present = "keep_for")]
    keep: Option<u32>,
    /// Keep backups up to this age, counted from the newest backup, such as 30d or 12h. A backup is kept if either rule
    /// keeps it.
    #[arg(long, value_name = "DURATION", value_parser = woad_admin_api::duration::parse_duration)]
    keep_for: Option<Duration>,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

pub(crate) async fn run(operator: &OperatorContext, args: PruneBackupsArgs) -> Result<(), CliError> {
    let (target, incarnation) = args.from.open(operator).await?;
    let keys = args.keys.load_keys(operator).await?;
    args.confirmation.confirm("Remove the older backups? They cannot be recovered.")?;
    let keep_for_ms = args.keep_for.map(|time| u64::try_from(time.as_millis()).unwrap_or(u64::MAX));
    let policy = RetentionPolicy { keep: args.keep, keep_for_ms };
    let pruned = woad_backup::prune(&target, &incarnation.cluster, policy, &keys, None).await.map_err(backup_error)?;
    let response = serde_json::to_value(&pruned).map_err(|_| CliError::InvalidResponse)?;
    operator.output.print(&response, |_| render_table(&pruned))
}

fn render_table(pruned: &PruneReport) -> String {
    let build_row =
        |outcome: &str, entry: &PruneEntry| vec![entry.name.clone(), outcome.to_owned(), entry.reason.clone()];
    let removed = pruned.removed.iter().map(|entry| build_row("removed", entry));
    let kept = pruned.kept.iter().map(|entry| build_row("kept", entry));
    let not_removed = pruned.undeletable.iter().map(|entry| build_row("cannot be removed", entry));
    let rows: Vec<_> = removed.chain(not_removed).chain(kept).collect();
    let rows = render_columns(&["BACKUP", "STATUS", "REASON"], &rows);
    let log = pruned.removed_segments;
    let bytes = units::format_bytes(pruned.removed_bytes);
    format!("{rows}\n{bytes} freed, including {}\n", units::pluralise(log, "log segment"))
}
