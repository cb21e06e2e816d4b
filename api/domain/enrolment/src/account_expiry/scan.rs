//! Finds all lifecycle actions that are due in a realm, in short steps.

use std::collections::BTreeSet;
use std::iter;

use raft_store_core::{AbortError, Read as _, StoredRecord, View};
use woad_identity::lifecycle::expiry::{self, LifecycleSubject};
use woad_identity::listing::RealmLists;
use woad_identity::realms::realm::Realms;
use woad_identity::{Caller, UserId};

use super::candidates::{self, UnusedUsers};
use super::findings::{self, ExpiryFindings};

/// The number of records that one step examines, which takes a few milliseconds.
const PAGE_SIZE: usize = 250;

#[derive(Debug)]
enum ScanPhase {
    /// Adds the subjects of the expiry records after this one to the candidates.
    Records(Option<LifecycleSubject>),
    /// Examines all users after this one.
    AllUsers(Option<UserId>),
    /// Examines the candidates.
    Candidates,
}

/// A search for the actions that are due. It examines the users and clients that have an expiry record, an end time
/// that is near or has passed, or no recent use. Its findings are those of examining all of them.
#[derive(Debug)]
pub struct ExpiryScan {
    phase: ScanPhase,
    /// Whether all users are examined, so that only clients are candidates.
    is_full: bool,
    /// The candidates that are not examined yet.
    candidates: BTreeSet<LifecycleSubject>,
    examined_candidates: usize,
    user_total: usize,
    client_total: usize,
    unused_users: UnusedUsers,
    findings: ExpiryFindings,
}

impl ExpiryScan {
    /// Starts a scan. `unused_users` is the result of the last scan that finished.
    ///
    /// # Errors
    /// When storage fails.
    pub fn start(
        view: &View<'_>,
        realm: &StoredRecord<Realms>,
        lists: &RealmLists,
        unused_users: &UnusedUsers,
    ) -> Result<Self, AbortError> {
        let now_ms = view.now().0;
        let is_full = unused_users.is_outdated(&realm.row, now_ms);
        let clients = candidates::list_idle_clients(&realm.row, lists, now_ms);
        let mut subjects: BTreeSet<_> = clients.into_iter().map(LifecycleSubject::Client).collect();
        if !is_full {
            let ending = candidates::list_ending_users(view, realm, lists)?;
            let unused = unused_users.list_candidates(&realm.row, lists);
            subjects.extend(ending.into_iter().chain(unused).map(LifecycleSubject::User));
        }
        Ok(Self {
            phase: ScanPhase::Records(None),
            is_full,
            candidates: subjects,
            examined_candidates: 0,
            user_total: lists.users.len(),
            client_total: lists.clients.len(),
            unused_users: unused_users.for_next_run(&realm.row, now_ms),
            findings: ExpiryFindings::default(),
        })
    }

    /// Runs the next step, and returns whether more remain.
    ///
    /// # Errors
    /// When storage fails, or the caller may not read the realm. The scan must then be abandoned.
    pub fn step(&mut self, view: &View<'_>, realm: &StoredRecord<Realms>, caller: &Caller) -> Result<bool, AbortError> {
        match &self.phase {
            ScanPhase::Records(after) => {
                let records = expiry::list(view, &realm.key, after.as_ref(), PAGE_SIZE)?;
                self.phase = match records.last() {
                    Some(last) if records.len() == PAGE_SIZE => ScanPhase::Records(Some(last.key.1.clone())),
                    _ if self.is_full => ScanPhase::AllUsers(None),
                    _ => ScanPhase::Candidates,
                };
                for record in records {
                    if !self.is_full || matches!(record.key.1, LifecycleSubject::Client(_)) {
                        self.candidates.insert(record.key.1);
                    }
                }
            }
            ScanPhase::AllUsers(after) => {
                let page = findings::scan_users(view, realm, *after, PAGE_SIZE, caller)?;
                let has_more = page.users.total == PAGE_SIZE;
                self.phase = if has_more { ScanPhase::AllUsers(page.last_user) } else { ScanPhase::Candidates };
                self.findings.merge(page);
            }
            ScanPhase::Candidates => {
                let subjects = iter::from_fn(|| self.candidates.pop_first()).take(PAGE_SIZE);
                let page = findings::examine(view, realm, subjects, caller)?;
                self.examined_candidates += page.users.total + page.clients.total;
                self.findings.merge(page);
                return Ok(!self.candidates.is_empty());
            }
        }
        Ok(true)
    }

    /// Returns the number of users and clients examined so far, apart from a scan of all users.
    #[must_use]
    pub const fn examined_candidates(&self) -> usize {
        self.examined_candidates
    }

    /// Returns the findings of a scan that has no more steps, with the totals of the whole realm, and the value to pass
    /// to the next scan.
    #[must_use]
    pub fn finish(self) -> (ExpiryFindings, UnusedUsers) {
        let Self { mut findings, mut unused_users, user_total, client_total, .. } = self;
        findings.users.total = user_total;
        findings.clients.total = client_total;
        unused_users.ids = std::mem::take(&mut findings.soon_unused);
        (findings, unused_users)
    }
}
