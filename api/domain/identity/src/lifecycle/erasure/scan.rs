//! Scans for the traces of a user who is being erased, one batch at a time.

use std::collections::BTreeSet;
use std::net::IpAddr;

use raft_store_core::{AbortError, AuditChain, Read as _, View};

use super::apply::deletion_rule;
use super::identifiers::UserIdentifiers;
use super::record::ErasedUsers;
use super::table_scanner::ScanPage;
use super::{redact, sets};
use crate::events::audit;
use crate::ids::{ClientId, RealmId, RequestId, UserId};
use crate::tables::{PERSONAL_DATA, SEARCHES};

/// Number of audit events read per batch.
const EVENT_BATCH_SIZE: usize = if cfg!(test) { 7 } else { 2_000 };
/// Number of records or audit events that one step changes. Each takes about ten of the 1024 mutations that a
/// transaction may hold.
const MAX_CHANGES_PER_STEP: usize = if cfg!(test) { 2 } else { 50 };

/// The position of the scan.
#[derive(Clone, Debug)]
enum ScanPosition {
    /// At the records that a deletion also removes.
    Records,
    /// In a table, after a key.
    Table(usize, Option<Vec<u8>>),
    /// In the realm's audit log, after this many events, collecting the user's IP addresses.
    Ips(u64),
    /// In an audit log, after this many events, redacting them.
    Events(AuditChain, u64),
    /// At the keys of sets and markers.
    Sets,
    /// The scan is complete.
    End,
}

/// One step of an erasure, to be applied by [`apply_step`](super::apply_step).
#[derive(Clone, Debug)]
pub enum ErasureStep {
    /// Removes the records that belong to the user.
    Records,
    /// Deletes or pseudonymises these records of a table.
    Table(usize, Vec<Vec<u8>>),
    /// Records the IP addresses that only this user came from, and the IDs of their registration requests.
    Traces(Vec<IpAddr>, Vec<RequestId>),
    /// Replaces these audit events with their redacted bodies.
    Events(AuditChain, Vec<(u64, Vec<u8>)>),
    /// Removes these markers.
    Markers(Vec<(RealmId, UserId, ClientId)>),
    /// Removes the remaining keys, and completes the erasure.
    Finish,
}

/// The result of scanning one batch.
#[derive(Clone, Debug)]
pub enum ScanOutcome {
    /// Traces were found, and this step removes them.
    Found(ErasureStep),
    /// No traces are in this batch; continue scanning.
    Continue,
    /// The scan is complete.
    Finished,
}

/// The progress of an erasure's scan. It is known only to this process: another one starts from the beginning.
#[derive(Debug)]
pub struct ErasureScan {
    key: (RealmId, UserId),
    position: ScanPosition,
    /// The IP addresses that the user came from. The next field holds those of all other callers.
    own_ips: BTreeSet<IpAddr>,
    other_ips: BTreeSet<IpAddr>,
    /// The user's registration requests found in the audit log so far.
    registration_requests: BTreeSet<RequestId>,
}

impl ErasureScan {
    /// Starts a scan for the erasure with this key.
    #[must_use]
    pub const fn new(key: (RealmId, UserId)) -> Self {
        Self {
            key,
            position: ScanPosition::Records,
            own_ips: BTreeSet::new(),
            other_ips: BTreeSet::new(),
            registration_requests: BTreeSet::new(),
        }
    }

    /// Scans the next batch of the state for traces. Batches are small, because scanning blocks everything else on its
    /// thread.
    ///
    /// # Errors
    /// When storage fails.
    pub fn scan_next(&mut self, view: &View<'_>) -> Result<ScanOutcome, AbortError> {
        let Some(erased) = view.get::<ErasedUsers>(&self.key)? else { return Ok(ScanOutcome::Finished) };
        let Some(identifiers) = UserIdentifiers::from_erasure(&erased)? else { return Ok(ScanOutcome::Finished) };
        let step = match self.position.clone() {
            ScanPosition::Records => {
                self.position = ScanPosition::Table(0, None);
                Some(ErasureStep::Records)
            }
            ScanPosition::Table(number, after) => self.scan_table(view, &identifiers, number, after.as_deref())?,
            ScanPosition::Ips(after) => self.scan_ips(view, identifiers, after)?,
            ScanPosition::Events(chain, after) => self.scan_events(view, &identifiers, chain, after)?,
            ScanPosition::Sets => match sets::list_consent_markers(view, &self.key.0, identifiers.id)? {
                markers if markers.is_empty() => {
                    self.position = ScanPosition::End;
                    Some(ErasureStep::Finish)
                }
                markers => Some(ErasureStep::Markers(markers)),
            },
            ScanPosition::End => return Ok(ScanOutcome::Finished),
        };
        Ok(step.map_or(ScanOutcome::Continue, ScanOutcome::Found))
    }

    fn scan_table(
        &mut self,
        view: &View<'_>,
        identifiers: &UserIdentifiers,
        number: usize,
        after: Option<&[u8]>,
    ) -> Result<Option<ErasureStep>, AbortError> {
        let (Some((table, user_data)), Some((_, scanner))) = (PERSONAL_DATA.get(number), SEARCHES.get(number)) else {
            self.position = ScanPosition::Ips(0);
            return Ok(None);
        };
        let is_searched = deletion_rule(*table, user_data).is_some();
        let mut page =
            if is_searched { (scanner.scan)(view, &self.key.0, identifiers, after)? } else { ScanPage::default() };
        if page.keys.len() > MAX_CHANGES_PER_STEP {
            page.keys.truncate(MAX_CHANGES_PER_STEP);
            page.next = page.keys.last().cloned();
        }
        self.position = match page.next {
            Some(next) => ScanPosition::Table(number, Some(next)),
            None => ScanPosition::Table(number + 1, None),
        };
        Ok(if page.keys.is_empty() { None } else { Some(ErasureStep::Table(number, page.keys)) })
    }

    fn scan_ips(
        &mut self,
        view: &View<'_>,
        mut identifiers: UserIdentifiers,
        after: u64,
    ) -> Result<Option<ErasureStep>, AbortError> {
        identifiers.registration_requests.append(&mut self.registration_requests);
        let realm = self.key.0.to_string();
        let mut batch = view.audit_events(&realm, after + 1, EVENT_BATCH_SIZE)?;
        audit::fill_redacted_bodies(view, &AuditChain::Realm(realm.clone()), &mut batch)?;
        for (ip, is_own) in batch.iter().filter_map(|event| redact::inspect_origin(&event.body, &mut identifiers)) {
            if is_own { &mut self.own_ips } else { &mut self.other_ips }.insert(ip);
        }
        if let Some(last) = batch.last() {
            self.position = ScanPosition::Ips(last.number);
            self.registration_requests = identifiers.registration_requests;
            return Ok(None);
        }
        self.position = ScanPosition::Events(AuditChain::Realm(realm), 0);
        let exclusive_ips = self.own_ips.difference(&self.other_ips).copied().chain(identifiers.ips.iter().copied());
        Ok(Some(ErasureStep::Traces(exclusive_ips.collect(), identifiers.registration_requests.into_iter().collect())))
    }

    fn scan_events(
        &mut self,
        view: &View<'_>,
        identifiers: &UserIdentifiers,
        chain: AuditChain,
        after: u64,
    ) -> Result<Option<ErasureStep>, AbortError> {
        let mut batch = view.audit_events(chain.name(), after + 1, EVENT_BATCH_SIZE)?;
        let Some(last) = batch.last().map(|event| event.number) else {
            self.position = if chain == AuditChain::Cluster {
                ScanPosition::Sets
            } else {
                ScanPosition::Events(AuditChain::Cluster, 0)
            };
            return Ok(None);
        };
        audit::fill_redacted_bodies(view, &chain, &mut batch)?;
        let mut redacted: Vec<_> = batch
            .iter()
            .filter_map(|event| Some((event.number, redact::redact_body(&event.body, identifiers)?)))
            .collect();
        let has_more = redacted.len() > MAX_CHANGES_PER_STEP;
        redacted.truncate(MAX_CHANGES_PER_STEP);
        let scanned_through = redacted.last().filter(|_| has_more).map_or(last, |(number, _)| *number);
        self.position = ScanPosition::Events(chain.clone(), scanned_through);
        Ok(if redacted.is_empty() { None } else { Some(ErasureStep::Events(chain, redacted)) })
    }
}
