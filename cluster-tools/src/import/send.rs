//! Sends a plan to a node in batches. After any interruption, sending the same plan again continues the import.

use std::collections::BTreeSet;

use futures::{StreamExt as _, stream};
use woad_admin_api::import::{IMPORT, ImportOutcomes, ImportRecords, MOST_AT_ONCE, Outcome, State, Thing};

use super::Plan;
use super::plan::{Item, Stage};
use super::report::{Report, Verdict};
use crate::admin::{Admin, Call};
use crate::failure::Failure;
use crate::import::records::Progress;

/// Sends an import plan to a realm.
pub(crate) struct Sender<'a> {
    pub(crate) admin: &'a Admin,
    pub(crate) realm: &'a str,
    /// The maximum number of concurrent requests.
    pub(crate) at_once: usize,
    pub(crate) dry_run: bool,
    pub(crate) progress: &'a Progress,
}

/// Returns whether the node must hash a password for this record, which takes longer than everything else.
fn is_slow(item: &Item) -> bool {
    matches!(&item.record.thing, Thing::Person(person) if person.fields.password.is_some())
}

/// Returns whether an error is about the records sent, and not about the caller, the realm or the cluster.
fn is_about_records(failure: &Failure) -> bool {
    matches!(failure, Failure::Refused { status: 400 | 413, .. })
}

impl Sender<'_> {
    /// Sends all records, and adds their outcomes to the plan's report.
    ///
    /// # Errors
    /// When the node can't be reached, or rejects the caller or the realm. The report covers what was done until then.
    pub(crate) async fn run(&self, plan: &mut Plan) -> Result<(), Failure> {
        // In a dry run, the keys of the records that would exist by now.
        let mut planned = BTreeSet::new();
        for (stage, items) in &plan.stages {
            self.progress.begin(stage.kind, Some(items.len() as u64));
            let sent = self.stage(*stage, items, &mut planned, &mut plan.report).await;
            self.progress.end();
            sent?;
        }
        Ok(())
    }

    async fn stage(
        &self,
        stage: Stage,
        items: &[Item],
        planned: &mut BTreeSet<String>,
        report: &mut Report,
    ) -> Result<(), Failure> {
        let together =
            items.chunk_by(|one, next| !is_slow(one) && !is_slow(next)).flat_map(|run| run.chunks(MOST_AT_ONCE));
        let sent = stream::iter(together).map(|items| async move { (items, self.batch(items).await) });
        let mut sent = sent.buffer_unordered(if stage.in_turn { 1 } else { self.at_once });
        while let Some((items, outcomes)) = sent.next().await {
            for (item, Outcome { mut state, mut notes }) in items.iter().zip(outcomes?) {
                if state == State::Lacks {
                    let key = notes.pop().unwrap_or_default();
                    if planned.contains(&key) {
                        state = State::Carried;
                    } else {
                        notes.push(format!("its {} was not carried", key.split(':').next().unwrap_or_default()));
                    }
                }
                if self.dry_run && !matches!(state, State::Refused | State::Lacks) {
                    planned.insert(item.record.key.clone());
                }
                report.count(stage.kind, state);
                for note in notes {
                    report.say(verdict(item, state, &note), &item.place, &item.what, note);
                }
            }
            self.progress.advance(items.len() as u64);
        }
        Ok(())
    }

    /// Sends a batch. If it is too large for one transaction, or one of its records is invalid, sends the records again
    /// one by one.
    async fn batch(&self, items: &[Item]) -> Result<Vec<Outcome>, Failure> {
        match self.request(items).await {
            Err(failure) if is_about_records(&failure) => {}
            done => return done,
        }
        let mut outcomes = Vec::with_capacity(items.len());
        for alone in items.chunks(1) {
            outcomes.extend(match self.request(alone).await {
                Err(failure) if is_about_records(&failure) => {
                    vec![Outcome { state: State::Refused, notes: vec![failure.reason()] }]
                }
                done => done?,
            });
        }
        Ok(outcomes)
    }

    async fn request(&self, items: &[Item]) -> Result<Vec<Outcome>, Failure> {
        let body =
            ImportRecords { records: items.iter().map(|item| item.record.clone()).collect(), dry_run: self.dry_run };
        let answer = self.admin.insist(|| Call::send(&IMPORT, &[self.realm], &body)).await?;
        let answer: ImportOutcomes = serde_json::from_value(answer).map_err(|_| Failure::Answer)?;
        Some(answer.outcomes).filter(|outcomes| outcomes.len() == items.len()).ok_or(Failure::Answer)
    }
}

fn verdict(item: &Item, state: State, note: &str) -> Verdict {
    match (state, &item.record.thing) {
        (State::Refused | State::Lacks, _) => Verdict::NotCarried,
        (State::Differs, _) => Verdict::Kept,
        (_, Thing::Person(person)) if person.known_password.is_some() && note.starts_with("without password") => {
            Verdict::Urgent
        }
        (State::Carried | State::There, _) => Verdict::Altered,
    }
}
