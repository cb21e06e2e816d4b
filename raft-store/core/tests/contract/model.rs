//! A reference model of the store: plain maps on which scripts run sequentially.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, Index, Table};

use crate::script::{AccountRow, Observation, Script, ScriptTarget, run_script};
use crate::tables::{Account, Accounts, ByAlias, ByEmail, key};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Model {
    pub(crate) accounts: BTreeMap<u8, (Account, u64)>,
    pub(crate) last_uses: BTreeMap<u8, (u64, u64)>,
    pub(crate) markers: BTreeMap<u8, u64>,
    pub(crate) events: Vec<(u64, u8)>,
    now_ms: u64,
    timestamp: u64,
}

impl Model {
    /// Runs a script as the transaction at `index`. It is evaluated at `now_ms` and commits at `timestamp`.
    pub(crate) fn commit(&mut self, script: &Script, now_ms: u64, timestamp: u64, index: u64) -> Vec<Observation> {
        self.now_ms = now_ms;
        self.timestamp = timestamp;
        let observations = run_script(self, script).unwrap();
        let accounts = self.accounts.values_mut().map(|(_, revision)| revision);
        let uses = self.last_uses.values_mut().map(|(_, revision)| revision);
        for revision in accounts.chain(uses).filter(|revision| **revision == u64::MAX) {
            *revision = index;
        }
        for marker in self.markers.values_mut().filter(|marker| **marker == u64::MAX) {
            *marker = index;
        }
        for event in self.events.iter_mut().filter(|event| event.0 == 0) {
            event.0 = index;
        }
        observations
    }

    /// Runs a script and discards its writes.
    pub(crate) fn run_read_only(&self, script: &Script, now_ms: u64) -> Vec<Observation> {
        self.clone().commit(script, now_ms, now_ms, u64::MAX)
    }

    /// Returns the records that a reader sees at `now_ms`.
    pub(crate) fn visible_rows(&self, now_ms: u64) -> Vec<AccountRow> {
        Self { timestamp: now_ms, ..self.clone() }.live_rows().collect()
    }

    /// Returns the live records. Expiry is checked at the commit timestamp for other transactions' records, and at the
    /// evaluation time for this transaction's own.
    fn live_rows(&self) -> impl Iterator<Item = AccountRow> + '_ {
        let time_for = |revision| if revision == u64::MAX { self.now_ms } else { self.timestamp };
        let live = self
            .accounts
            .iter()
            .filter(move |(_, (row, revision))| row.expires_ms.is_none_or(|expires| time_for(*revision) < expires));
        live.map(|(number, (row, revision))| (key(*number), row.clone(), *revision))
    }
}

impl ScriptTarget for Model {
    fn now(&self) -> u64 {
        self.now_ms
    }
    fn get(&self, number: u8) -> Result<Option<AccountRow>, AbortError> {
        Ok(self.live_rows().find(|row| row.0.1 == number))
    }
    fn find_email(&self, email: &str) -> Result<Option<AccountRow>, AbortError> {
        Ok(self.live_rows().find(|row| !email.is_empty() && row.1.email == email))
    }
    fn find_alias(&self, alias: &str) -> Result<Option<AccountRow>, AbortError> {
        Ok(self.live_rows().find(|row| row.1.aliases.iter().any(|its| its == alias)))
    }
    fn in_realm(&self) -> Result<Vec<AccountRow>, AbortError> {
        Ok(self.live_rows().collect())
    }
    fn in_group(&self, group: u32) -> Result<Vec<AccountRow>, AbortError> {
        Ok(self.live_rows().filter(|row| row.1.group == group).collect())
    }
    fn aliased(&self) -> Result<Vec<AccountRow>, AbortError> {
        let mut rows: Vec<AccountRow> = self.live_rows().filter(|row| !row.1.aliases.is_empty()).collect();
        rows.sort_by_key(|row| row.1.aliases.iter().min().cloned());
        Ok(rows)
    }
    fn marker(&self, number: u8) -> Result<Option<u64>, AbortError> {
        Ok(self.markers.get(&number).copied())
    }
    fn last_use(&self, number: u8) -> Result<Option<(u64, u64)>, AbortError> {
        Ok(self.last_uses.get(&number).copied())
    }
    fn insert(&mut self, number: u8, row: Account) -> Result<Result<(), &'static str>, AbortError> {
        if self.get(number)?.is_some() {
            return Ok(Err(Accounts::NAME));
        }
        self.put(number, row)
    }
    fn put(&mut self, number: u8, row: Account) -> Result<Result<(), &'static str>, AbortError> {
        let is_other_account = |existing: Option<AccountRow>| existing.is_some_and(|existing| existing.0.1 != number);
        if is_other_account(self.find_email(&row.email)?) {
            return Ok(Err(ByEmail::NAME));
        }
        for alias in &row.aliases {
            if is_other_account(self.find_alias(alias)?) {
                return Ok(Err(ByAlias::NAME));
            }
        }
        // Any other record with one of these unique keys has expired, and is removed.
        let has_conflict = |existing: &Account| {
            (!row.email.is_empty() && existing.email == row.email)
                || existing.aliases.iter().any(|stored| row.aliases.contains(stored))
        };
        self.accounts.retain(|_, (existing, _)| !has_conflict(existing));
        self.accounts.insert(number, (row, u64::MAX));
        Ok(Ok(()))
    }
    fn delete(&mut self, number: u8) -> Result<bool, AbortError> {
        let live = self.get(number)?.is_some();
        self.accounts.remove(&number);
        Ok(live)
    }
    fn record_use(&mut self, number: u8, used_at: u64) -> Result<(), AbortError> {
        self.last_uses.insert(number, (used_at, u64::MAX));
        Ok(())
    }
    fn touch(&mut self, number: u8) {
        self.markers.insert(number, u64::MAX);
    }
    fn audit(&mut self, event: u8) {
        self.events.push((0, event));
    }
}
