//! Copies that live beside a cluster that goes on, and what programs are told of them.

use std::collections::BTreeMap;
use std::fs::{self, File, OpenOptions};
use std::io::Write as _;
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::PathBuf;

use clap::Args;
use serde::Serialize;
use woad_identity::restore::{ExtractOmissions, Inventory, LaterRestriction};

use super::Failure;
use super::chains::Chains;
use super::prove::Proven;

/// What a copy is made with.
#[derive(Clone, Debug, Args)]
#[command(next_help_heading = "Copies beside a cluster that goes on")]
pub(super) struct CopyArgs {
    /// Leave out the schedule of backups, so that the copy writes to none of the places where the cluster keeps its own.
    #[arg(long)]
    pub(super) no_schedule: bool,
    /// Make a copy for tests: names, addresses, passwords, keys, secrets, sessions, tokens, free text and the audit log are
    /// replaced or removed. Numbers, ids, group names and who is in which group stay.
    #[arg(long, conflicts_with_all = ["leave_out", "end_tokens"])]
    pub(super) scrub: bool,
    /// File with a password that everybody in the copy for tests gets. Default: nobody has one.
    #[arg(long, value_name = "FILE", requires = "scrub")]
    pub(super) test_password: Option<PathBuf>,
    /// Before anything else, rebuild the backup's state out of an older backup and the log between them, where there are any. If it
    /// is not the same byte for byte, nothing is restored.
    #[arg(long)]
    pub(super) prove: bool,
    /// Count what is restored, check that the records fit together, and write all that to this new file, as JSON.
    #[arg(long, value_name = "FILE")]
    pub(super) report: Option<PathBuf>,
}

/// What was restored.
#[derive(Clone, Debug, Serialize)]
pub(super) struct Report {
    /// The id of the cluster that made the backup.
    pub(super) cluster: String,
    /// The backup's name.
    pub(super) backup: String,
    /// Its size.
    pub(super) sealed_bytes: u64,
    /// The size of its state.
    pub(super) plain_bytes: u64,
    /// Pieces of the log that were applied.
    pub(super) segments: usize,
    /// The last log entry in the state.
    pub(super) index: u64,
    /// Cluster time of it, ms.
    pub(super) time_ms: u64,
    /// What took power away after it and was repeated.
    pub(super) repeated: usize,
    /// Changes after it that narrowed access and were not repeated.
    pub(super) reverted: usize,
    /// The kinds of records that `woadctl backup extract` leaves out, by realm.
    pub(super) extract_omissions: BTreeMap<String, ExtractOmissions>,
    /// The changes after it about which `woadctl backup extract` warns.
    pub(super) later_restrictions: Vec<LaterRestriction>,
    /// People who were deleted after it. They are there, suspended.
    pub(super) deleted_people: Vec<String>,
    /// The records.
    #[serde(flatten)]
    pub(super) inventory: Inventory,
    /// The audit chains.
    #[serde(flatten)]
    pub(super) chains: Chains,
    /// `None`: it was not asked for, or no older backup leads to this one.
    pub(super) proven: Option<Proven>,
    /// How long reading took.
    pub(super) read_seconds: f64,
    /// How long making the new cluster took.
    pub(super) write_seconds: f64,
}

/// The file for a [`Report`]. Made before the restore, so that nothing is restored when it can't be written; dropped
/// without a report, it is removed.
pub(super) struct ReportFile(Option<(PathBuf, File)>);

impl ReportFile {
    pub(super) fn create(path: Option<&PathBuf>) -> Result<Self, Failure> {
        let Some(path) = path else { return Ok(Self(None)) };
        let file = OpenOptions::new().write(true).create_new(true).mode(0o600).open(path);
        Ok(Self(Some((path.clone(), file.map_err(Failure::io(path.display()))?))))
    }

    /// Whether anybody wants a report.
    pub(super) const fn is_wanted(&self) -> bool {
        self.0.is_some()
    }

    pub(super) fn write(mut self, report: &Report) -> Result<(), Failure> {
        let Some((path, mut file)) = self.0.take() else { return Ok(()) };
        let text = serde_json::to_string_pretty(report).map_err(std::io::Error::other);
        text.and_then(|text| writeln!(file, "{text}")).map_err(Failure::io(path.display()))
    }
}

impl Drop for ReportFile {
    fn drop(&mut self) {
        if let Some((path, _)) = self.0.take() {
            // We created it, and it is still empty.
            let _ = fs::remove_file(path);
        }
    }
}
