//! Messages before and after a restore.

use std::fs::File;
use std::io::{self, Write};

use raft_store::recovery::restore::RestoreOutcome;

use super::args::CopyArgs;
use crate::config::{Config, Severity};

/// Lists the problems with this machine's configuration and certificates, which no backup contains.
pub(super) fn write_config_problems(config: &Config, out: &mut impl Write) -> io::Result<()> {
    let findings = config.check().findings;
    let missing: Vec<_> = findings.iter().filter(|finding| finding.severity != Severity::Info).collect();
    if missing.is_empty() {
        return Ok(());
    }
    writeln!(
        out,
        "\nBackups do not contain the configuration or the listeners' certificates. Fix these on this machine:"
    )?;
    missing.iter().try_for_each(|finding| writeln!(out, "  {finding}"))
}

/// Outputs the new recovery bundle and explains the next steps.
pub(super) fn write_restored(
    restored: &RestoreOutcome,
    file: Option<&mut File>,
    copy: &CopyArgs,
    out: &mut impl Write,
) -> io::Result<()> {
    let bundle = &restored.bundle;
    writeln!(out, "\nRestored: this machine is node {} of the new cluster {}.", restored.node, bundle.cluster)?;
    if let Some(old_data_dir) = &restored.replaced_dir {
        writeln!(out, "The previous contents of the data directory are in {}.", old_data_dir.display())?;
    }
    let text = bundle.to_text().map_err(io::Error::other)?;
    match file.map(|file| writeln!(file, "{}", text.as_str()).and_then(|()| file.sync_all())) {
        Some(Ok(())) => {
            let coverage = if copy.scrub {
                "does not open the old cluster's backups"
            } else {
                "also opens the old cluster's backups"
            };
            writeln!(out, "The new recovery bundle was written to the file. It {coverage}.")?;
        }
        // The bundle cannot be generated again, so print it.
        Some(Err(error)) => {
            writeln!(
                out,
                "The recovery bundle could not be written to the file ({error}). Here it is:\n{}",
                text.as_str()
            )?;
        }
        None => writeln!(out, "The new recovery bundle, shown only once:\n{}", text.as_str())?,
    }
    if copy.scrub {
        return writeln!(out, "Start the node. It has no backup schedule.");
    }
    let backups = if copy.no_schedule {
        "It has no backup schedule."
    } else {
        "Its backups are stored alongside the old cluster's backups, at the same target."
    };
    writeln!(out, "Start the node, then add other nodes with join tokens (woadctl token create join). {backups}")
}
