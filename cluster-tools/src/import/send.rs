//! Sends a plan to a node in batches. After any interruption, sending the same plan again continues the import.

use std::collections::BTreeSet;

use futures::{StreamExt as _, stream};
use woad_admin_api::import::{
    IMPORT, ImportOutcome, ImportRecordKind, ImportRecordsRequest, ImportRecordsResponse, ImportStatus, MAX_BATCH_SIZE,
};

use super::ImportPlan;
use super::plan::{ImportStage, PlanItem};
use super::report::label_for;
use super::report::{ImportReport, RowVerdict};
use crate::admin::{AdminClient, ApiCall};
use crate::error::CliError;
use crate::import::records::Progress;

/// Sends an import plan to a realm.
pub(crate) struct PlanSender<'a> {
    pub(crate) admin: &'a AdminClient,
    pub(crate) realm: &'a str,
    /// The maximum number of concurrent requests.
    pub(crate) concurrency: usize,
    pub(crate) dry_run: bool,
    pub(crate) progress: &'a Progress,
}

/// Returns whether the node must hash a password for this record, which takes longer than everything else.
fn needs_password_hashing(item: &PlanItem) -> bool {
    matches!(&item.record.content, ImportRecordKind::User(user) if user.fields.password.is_some())
}

/// Returns whether an error is about the records sent, and not about the caller, the realm or the cluster.
fn is_record_error(failure: &CliError) -> bool {
    matches!(failure, CliError::Rejected { status: 400 | 413, .. })
}

impl PlanSender<'_> {
    /// Sends all records, and adds their outcomes to the plan's report.
    ///
    /// # Errors
    /// When the node cannot be reached, or rejects the caller or the realm. The report covers what was done until then.
    pub(crate) async fn run(&self, plan: &mut ImportPlan) -> Result<(), CliError> {
        // In a dry run, the keys of the records that would exist by now.
        let mut planned = BTreeSet::new();
        for (stage, items) in &plan.stages {
            self.progress.begin(label_for(stage.kind), Some(items.len() as u64));
            let results = self.send_stage(*stage, items, &mut planned, &mut plan.report).await;
            self.progress.end();
            results?;
        }
        Ok(())
    }

    async fn send_stage(
        &self,
        stage: ImportStage,
        items: &[PlanItem],
        planned: &mut BTreeSet<String>,
        report: &mut ImportReport,
    ) -> Result<(), CliError> {
        let batches = items
            .chunk_by(|previous, next| !needs_password_hashing(previous) && !needs_password_hashing(next))
            .flat_map(|run| run.chunks(MAX_BATCH_SIZE));
        let results = stream::iter(batches).map(|items| async move { (items, self.send_batch(items).await) });
        let mut results = results.buffer_unordered(if stage.sequential { 1 } else { self.concurrency });
        while let Some((items, outcomes)) = results.next().await {
            for (item, ImportOutcome { mut state, mut notes, actions }) in items.iter().zip(outcomes?) {
                if state == ImportStatus::Lacks {
                    let key = notes.pop().unwrap_or_default();
                    if planned.contains(&key) {
                        state = ImportStatus::Carried;
                    } else {
                        let kind = label_for(key.split(':').next().unwrap_or_default());
                        notes.push(format!("its {kind} was not imported"));
                    }
                }
                if self.dry_run && !matches!(state, ImportStatus::Rejected | ImportStatus::Lacks) {
                    planned.insert(item.record.key.clone());
                }
                report.count_record(stage.kind, state);
                if state == ImportStatus::Carried {
                    report.emails.add(&item.record);
                }
                for action in actions {
                    report.add_line(RowVerdict::Urgent, &item.location, &item.label, action);
                }
                for note in notes {
                    report.add_line(choose_verdict(item, state, &note), &item.location, &item.label, note);
                }
            }
            self.progress.advance(items.len() as u64);
        }
        Ok(())
    }

    /// Sends a batch. If it is too large for one transaction, or one of its records is invalid, sends the records again
    /// one by one.
    async fn send_batch(&self, items: &[PlanItem]) -> Result<Vec<ImportOutcome>, CliError> {
        match self.send_request(items).await {
            Err(failure) if is_record_error(&failure) => {}
            result => return result,
        }
        let mut outcomes = Vec::with_capacity(items.len());
        for single in items.chunks(1) {
            outcomes.extend(match self.send_request(single).await {
                Err(failure) if is_record_error(&failure) => {
                    vec![ImportOutcome::new(ImportStatus::Rejected, vec![failure.reason()])]
                }
                result => result?,
            });
        }
        Ok(outcomes)
    }

    async fn send_request(&self, items: &[PlanItem]) -> Result<Vec<ImportOutcome>, CliError> {
        let body = ImportRecordsRequest {
            records: items.iter().map(|item| item.record.clone()).collect(),
            dry_run: self.dry_run,
        };
        let response = self.admin.call_with_retries(|| ApiCall::with_body(&IMPORT, &[self.realm], &body)).await?;
        let response: ImportRecordsResponse =
            serde_json::from_value(response).map_err(|_| CliError::InvalidResponse)?;
        Some(response.outcomes).filter(|outcomes| outcomes.len() == items.len()).ok_or(CliError::InvalidResponse)
    }
}

fn choose_verdict(item: &PlanItem, state: ImportStatus, note: &str) -> RowVerdict {
    match (state, &item.record.content) {
        (ImportStatus::Rejected | ImportStatus::Lacks, _) => RowVerdict::NotCarried,
        (ImportStatus::Differs, _) => RowVerdict::Kept,
        (_, ImportRecordKind::User(user)) if user.known_password.is_some() && note.starts_with("without password") => {
            RowVerdict::Urgent
        }
        (ImportStatus::Carried | ImportStatus::There, _) => RowVerdict::Altered,
    }
}
