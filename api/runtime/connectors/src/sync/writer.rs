//! The part of a sync that writes accounts, many per transaction.

use std::collections::{BTreeMap, BTreeSet};

use futures::future::join_all;
use raft_store_core::{StoreError, Stored, Tx};
use woad_identity::UserId;
use woad_identity::idm::Report;
use woad_identity::realm::Realms;
use woad_identity_sources::groups::{GroupPath, Placed};
use woad_identity_sources::{LeftOut, Outcome, Person, Source, Taken, Update, runs, take};

use super::reader::Page;
use crate::fault::Fault;
use crate::remote::Remote;
use crate::write::{Asker, Mode};

/// The initial number of users per transaction. It is halved whenever a transaction is too large.
const BATCH: usize = 32;
/// The maximum number of concurrent transactions.
const IN_FLIGHT: usize = 4;

/// Writes the pages of a sync and accumulates its report.
pub(super) struct Writer<'a> {
    pub(super) asker: &'a Asker<'a>,
    pub(super) source: &'a Source,
    pub(super) report: Report,
    /// The local group for each path; `None` if it can be neither found nor created.
    placed: BTreeMap<GroupPath, Option<Placed>>,
    batch: usize,
    /// The accounts of the users that the directory has listed.
    pub(super) listed: BTreeSet<UserId>,
    /// The listed users who are disabled in the directory and not yet suspended.
    pub(super) leaving: Vec<UserId>,
}

/// A user whose groups have been resolved.
struct Ready {
    person: Person,
    groups: Option<Vec<Placed>>,
    fresh_id: UserId,
    /// In a dry run, whether the user would join a group that does not exist yet.
    joins_new: bool,
}

impl Ready {
    fn update(&self, read_ms: u64) -> Update<'_> {
        let (person, groups, fresh_id) = (&self.person, self.groups.as_deref(), Some(self.fresh_id));
        Update { person, groups, account: None, fresh_id, read_ms, suspends: false }
    }
}

impl<'a> Writer<'a> {
    pub(super) fn new(asker: &'a Asker<'a>, remote: &'a Remote, report: Report) -> Self {
        let (placed, listed) = (BTreeMap::new(), BTreeSet::new());
        Self { asker, source: remote.source(), report, placed, batch: BATCH, listed, leaving: Vec::new() }
    }

    pub(super) const fn mode(&self) -> Mode {
        if self.report.dry_run { Mode::DryRun } else { Mode::Write }
    }

    /// Writes a page of groups and users.
    pub(super) async fn take(&mut self, page: Page) -> Result<(), Fault> {
        let Page { mut groups, people, unusable, notes } = page;
        for note in &notes {
            runs::note(&mut self.report, note);
        }
        self.report.read += unusable;
        self.report.left_out += unusable;
        groups.extend(
            people.iter().filter(|person| person.active).flat_map(|person| person.groups.iter().flatten().cloned()),
        );
        let new: Vec<GroupPath> = groups.into_iter().filter(|path| !self.placed.contains_key(path)).collect();
        for (placed, path) in self.asker.place(self.source, self.mode(), &new).await?.into_iter().zip(new) {
            self.placed.insert(path, placed.inspect_err(|why| runs::note(&mut self.report, why)).ok());
        }
        let ready: Vec<Ready> = people.into_iter().map(|person| self.ready(person)).collect::<Result<_, _>>()?;
        let mut waiting: Vec<&[Ready]> = ready.chunks(self.batch).rev().collect();
        while !waiting.is_empty() {
            let batches: Vec<&[Ready]> = std::iter::from_fn(|| waiting.pop()).take(IN_FLIGHT).collect();
            let mut writes = Vec::new();
            for batch in &batches {
                writes.push(self.write(batch));
            }
            for (written, batch) in join_all(writes).await.into_iter().zip(batches) {
                match written {
                    Ok(taken) => batch.iter().zip(taken).for_each(|(ready, taken)| self.count(ready, &taken)),
                    Err(Fault::Store(StoreError::TooLarge)) if batch.len() > 1 => {
                        self.batch = self.batch.min(batch.len() / 2);
                        waiting.extend(batch.chunks(self.batch).rev());
                    }
                    Err(Fault::Store(StoreError::TooLarge)) => {
                        return Err(Fault::Answer(
                            "a user has more groups and attributes than an account can hold".to_owned(),
                        ));
                    }
                    Err(fault) => return Err(fault),
                }
            }
            // Yield, because transactions that write nothing may complete without ever waiting.
            tokio::task::yield_now().await;
        }
        Ok(())
    }

    fn ready(&self, person: Person) -> Result<Ready, Fault> {
        let placed =
            |paths: &Vec<GroupPath>| paths.iter().filter_map(|path| self.placed.get(path)?.clone()).collect::<Vec<_>>();
        let mut groups = person.groups.as_ref().map(placed);
        let is_unmade = |group: &Placed| self.report.dry_run && group.is_new;
        let joins_new = groups.iter().flatten().any(is_unmade);
        if let Some(groups) = &mut groups {
            groups.retain(|group| !is_unmade(group));
        }
        Ok(Ready { person, groups, joins_new, fresh_id: UserId::from_random(self.asker.services.random()?) })
    }

    async fn write(&self, batch: &[Ready]) -> Result<Vec<Taken>, Fault> {
        let (asker, source, read_ms) = (self.asker, self.source, self.report.began_ms);
        let all = |tx: &mut Tx<'_>, realm: &Stored<Realms>| {
            batch
                .iter()
                .map(|ready| take(tx, realm, source, &ready.update(read_ms), &asker.caller))
                .collect::<Result<Vec<_>, _>>()
        };
        let taken = asker.transact(source, self.mode(), all).await?;
        for (ready, taken) in batch.iter().zip(&taken) {
            if taken.more && self.mode() == Mode::Write {
                asker.take_whole(source, &ready.update(read_ms)).await?;
            }
        }
        Ok(taken)
    }

    fn count(&mut self, ready: &Ready, taken: &Taken) {
        let (report, mut left_out) = (&mut self.report, None);
        report.read += 1;
        self.listed.extend(taken.user);
        match taken.outcome {
            Outcome::Same => report.changed += u64::from(ready.joins_new),
            Outcome::Changed => report.changed += 1,
            Outcome::Created => report.created += 1,
            Outcome::Moved => report.moved += 1,
            Outcome::Suspended => report.suspended += 1,
            Outcome::Leaves => self.leaving.extend(taken.user),
            Outcome::LeftOut(why) => {
                report.left_out += 1;
                left_out = (why != LeftOut::Inactive).then(|| why.to_string());
            }
        }
        for note in ready.person.notes.iter().chain(&taken.notes).chain(&left_out) {
            runs::note(report, &format!("{}: {note}", ready.person.login));
        }
    }
}
