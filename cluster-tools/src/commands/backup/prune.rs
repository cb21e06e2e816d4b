//! `woadctl backup prune`: removes old backups.

use std::time::Duration;

use clap::Args;
use woad_backup::{Entry, Policy, Pruned};

use super::Operator;
use super::target::{FromArgs, KeyArgs, failed};
use crate::confirm::Confirmation;
use crate::failure::Failure;
use crate::table::columns;
use crate::units;

#[derive(Args)]
pub(crate) struct PruneArgs {
    #[command(flatten)]
    from: FromArgs,
    #[command(flatten)]
    keys: KeyArgs,
    /// Number of most recent backups to keep.
    #[arg(long, value_name = "NUMBER", value_parser = clap::value_parser!(u32).range(1..), required_unless_present = "keep_for")]
    keep: Option<u32>,
    /// Keep backups up to this age, counted from the newest backup, such as 30d or 12h. A backup is kept if either rule
    /// keeps it.
    #[arg(long, value_name = "TIME", value_parser = woad_admin_api::span::span)]
    keep_for: Option<Duration>,
    #[command(flatten)]
    confirmation: Confirmation,
}

pub(crate) async fn run(operator: &Operator, args: PruneArgs) -> Result<(), Failure> {
    let (target, life) = args.from.open(operator).await?;
    let keys = args.keys.keys(operator).await?;
    args.confirmation.ask("Remove the older backups? They cannot be recovered.")?;
    let keep_for_ms = args.keep_for.map(|time| u64::try_from(time.as_millis()).unwrap_or(u64::MAX));
    let policy = Policy { keep: args.keep, keep_for_ms };
    let pruned = woad_backup::prune(&target, &life.cluster, policy, &keys, None).await.map_err(failed)?;
    let answer = serde_json::to_value(&pruned).map_err(|_| Failure::Answer)?;
    operator.output.show(&answer, |_| table(&pruned))
}

fn table(pruned: &Pruned) -> String {
    let row = |done: &str, entry: &Entry| vec![entry.name.clone(), done.to_owned(), entry.why.clone()];
    let removed = pruned.removed.iter().map(|entry| row("removed", entry));
    let spared = pruned.spared.iter().map(|entry| row("kept", entry));
    let refused = pruned.refused.iter().map(|entry| row("cannot be removed", entry));
    let rows: Vec<_> = removed.chain(refused).chain(spared).collect();
    let rows = columns(&["BACKUP", "NOW", "BECAUSE"], &rows);
    let (log, bytes) = (pruned.removed_segments, units::bytes(pruned.removed_bytes));
    format!("{rows}\n{bytes} freed, including {log} log segments\n")
}
