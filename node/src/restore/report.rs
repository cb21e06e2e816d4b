//! The JSON report that `woad restore --report` writes.

use std::collections::BTreeMap;
use std::fs::{self, File, OpenOptions};
use std::io::Write as _;
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::PathBuf;

use serde::Serialize;
use woad_identity::restore::{ExtractOmissions, Inventory, LaterRestriction};

use super::RestoreCommandError;
use super::audit_chains::AuditChainCheck;
use super::verify_replay::ReplayProof;

/// The report of a restore.
#[derive(Clone, Debug, Serialize)]
pub(super) struct RestoreReport {
    /// The ID of the cluster that created the backup.
    pub(super) cluster: String,
    /// The backup's name.
    pub(super) backup: String,
    /// The size of the sealed backup.
    pub(super) sealed_bytes: u64,
    /// The plaintext size of the backup's state.
    pub(super) plain_bytes: u64,
    /// The number of log segments that were applied.
    pub(super) segments: usize,
    /// The index of the last log entry in the state.
    pub(super) index: u64,
    /// The cluster time of that entry, in ms.
    pub(super) time_ms: u64,
    /// The number of later revocations that were reapplied.
    #[serde(rename = "repeated")]
    pub(super) reapplied_revocations: usize,
    /// The number of later changes that restricted access and were not reapplied.
    #[serde(rename = "reverted")]
    pub(super) reverted_restrictions: usize,
    /// The kinds of records that `woadctl backup extract` omits, by realm.
    pub(super) extract_omissions: BTreeMap<String, ExtractOmissions>,
    /// The later changes that `woadctl backup extract` warns about.
    pub(super) later_restrictions: Vec<LaterRestriction>,
    /// The users who were deleted after the restore point. They are restored as suspended.
    #[serde(rename = "deleted_people")]
    pub(super) deleted_users: Vec<String>,
    /// The inventory of the records.
    #[serde(flatten)]
    pub(super) inventory: Inventory,
    /// The result of verifying the audit chains.
    #[serde(flatten)]
    pub(super) chains: AuditChainCheck,
    /// The result of `--verify-replay`. `None` if it was not requested, or if no older backup leads to this one.
    #[serde(rename = "proven")]
    pub(super) replay_proof: Option<ReplayProof>,
    /// The time taken to read the backup.
    pub(super) read_seconds: f64,
    /// The time taken to create the new cluster.
    pub(super) write_seconds: f64,
}

/// The file for a [`RestoreReport`]. It is created before the restore, so that nothing is restored if it cannot be
/// written. It is removed if it is dropped without a report.
pub(super) struct ReportFile(Option<(PathBuf, File)>);

impl ReportFile {
    pub(super) fn create(path: Option<&PathBuf>) -> Result<Self, RestoreCommandError> {
        let Some(path) = path else { return Ok(Self(None)) };
        let file = OpenOptions::new().write(true).create_new(true).mode(0o600).open(path);
        Ok(Self(Some((path.clone(), file.map_err(RestoreCommandError::io(path.display()))?))))
    }

    /// Returns whether a report was requested.
    pub(super) const fn is_requested(&self) -> bool {
        self.0.is_some()
    }

    pub(super) fn write(mut self, report: &RestoreReport) -> Result<(), RestoreCommandError> {
        let Some((path, mut file)) = self.0.take() else { return Ok(()) };
        let text = serde_json::to_string_pretty(report).map_err(std::io::Error::other);
        text.and_then(|text| writeln!(file, "{text}")).map_err(RestoreCommandError::io(path.display()))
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
