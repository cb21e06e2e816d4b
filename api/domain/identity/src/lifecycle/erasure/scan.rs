//! Scans for the traces of a user who is being erased, one batch at a time.

use std::collections::BTreeSet;
use std::net::IpAddr;

use raft_store_core::{AbortError, AuditChain, View};

use super::apply::deletion_rule;
use super::audit_scan::AuditScan;
use super::identifiers::UserIdentifiers;
use super::record::ErasedUsers;
use super::table_scanner::BATCH_SIZE;
use super::{mention_index, sets};
use crate::events::audit::archive::{OpenedPart, PartContent};
use crate::ids::{ClientId, RealmId, RequestId, UserId};
use crate::tables::{PERSONAL_DATA, SEARCHES};

/// Number of records or audit events that one step changes. Each takes about ten of the 1024 mutations that a
/// transaction may hold.
pub(super) const MAX_CHANGES_PER_STEP: usize = if cfg!(test) { 2 } else { 50 };

/// The position of the scan. Tables are identified by their position in the list of all tables.
#[derive(Debug)]
enum ScanPosition {
    /// At the records that a deletion also removes.
    Records,
    /// Before the first table from this one on that can mention a user.
    NextTable(usize),
    /// In a table without an index of mentions, after a key.
    Table(usize, Option<Vec<u8>>),
    /// In a table with such an index, with the keys that remain to be examined.
    Candidates(usize, BTreeSet<Vec<u8>>),
    /// In the audit log.
    Audit(AuditScan),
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
    /// Redacts the audit events with these numbers.
    Events(AuditChain, Vec<u64>),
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
    /// This part of the audit archive may have traces. The scan returns it again until its content has been passed to
    /// [`ErasureScan::examine_part`] and has needed no redaction.
    ArchivedPart(Box<OpenedPart>),
    /// No traces are in this batch; continue scanning.
    Continue,
    /// The scan is complete.
    Finished,
}

/// The progress of an erasure's scan. It is known only to this process. Another one starts from the beginning, and no
/// longer finds the traces that are already removed.
#[derive(Debug)]
pub struct ErasureScan {
    key: (RealmId, UserId),
    position: ScanPosition,
}

/// The position after a batch, and the step that the batch needs.
type BatchResult = Result<(ScanPosition, Option<ErasureStep>), AbortError>;

impl ErasureScan {
    /// Starts a scan for the erasure with this key.
    #[must_use]
    pub const fn new(key: (RealmId, UserId)) -> Self {
        Self { key, position: ScanPosition::Records }
    }

    /// Scans the next batch of the state for traces. Batches are small, because scanning blocks everything else on its
    /// thread.
    ///
    /// # Errors
    /// When storage fails. The scan then starts from the beginning.
    pub fn scan_next(&mut self, view: &View<'_>) -> Result<ScanOutcome, AbortError> {
        let Some(identifiers) = self.load_identifiers(view)? else { return Ok(ScanOutcome::Finished) };
        let realm = &self.key.0;
        let (position, step) = match std::mem::replace(&mut self.position, ScanPosition::Records) {
            ScanPosition::Records => (ScanPosition::NextTable(0), Some(ErasureStep::Records)),
            ScanPosition::NextTable(first) => (enter_next_table(view, realm, &identifiers, first)?, None),
            ScanPosition::Table(number, after) => scan_table(view, realm, &identifiers, number, after.as_deref())?,
            ScanPosition::Candidates(number, keys) => examine_candidates(view, &identifiers, number, keys)?,
            ScanPosition::Audit(mut scan) => {
                let outcome = scan.scan_next(view, identifiers)?;
                self.position = if scan.is_complete() { ScanPosition::Sets } else { ScanPosition::Audit(scan) };
                return Ok(outcome);
            }
            ScanPosition::Sets => match sets::list_consent_markers(view, realm, identifiers.id)? {
                markers if markers.is_empty() => (ScanPosition::End, Some(ErasureStep::Finish)),
                markers => (ScanPosition::Sets, Some(ErasureStep::Markers(markers))),
            },
            ScanPosition::End => {
                self.position = ScanPosition::End;
                return Ok(ScanOutcome::Finished);
            }
        };
        self.position = position;
        Ok(step.map_or(ScanOutcome::Continue, ScanOutcome::Found))
    }

    /// Examines the content of the part that the scan has just returned. Returns the number and the redacted body of
    /// each event that mentions the user, for [`apply_part_rewrite`](super::apply_part_rewrite).
    ///
    /// # Errors
    /// When storage fails.
    pub fn examine_part(&mut self, view: &View<'_>, content: &PartContent) -> Result<Vec<(u64, Vec<u8>)>, AbortError> {
        Ok(match (self.load_identifiers(view)?, &mut self.position) {
            (Some(identifiers), ScanPosition::Audit(scan)) => scan.examine_part(content, identifiers),
            _ => Vec::new(),
        })
    }

    /// Returns the user's identifiers, or `None` if the erasure is complete.
    fn load_identifiers(&self, view: &View<'_>) -> Result<Option<UserIdentifiers>, AbortError> {
        view.get::<ErasedUsers>(&self.key)?.map_or(Ok(None), |erased| UserIdentifiers::from_erasure(&erased))
    }
}

fn enter_next_table(
    view: &View<'_>,
    realm: &RealmId,
    identifiers: &UserIdentifiers,
    first: usize,
) -> Result<ScanPosition, AbortError> {
    let mut tables = PERSONAL_DATA.iter().enumerate().skip(first);
    let Some((number, (table, _))) = tables.find(|(_, (table, data))| deletion_rule(*table, data).is_some()) else {
        return Ok(ScanPosition::Audit(AuditScan::new(realm, identifiers)));
    };
    Ok(match mention_index::find_candidates(view, realm, *table, identifiers)? {
        Some(keys) => ScanPosition::Candidates(number, keys),
        None => ScanPosition::Table(number, None),
    })
}

fn scan_table(
    view: &View<'_>,
    realm: &RealmId,
    identifiers: &UserIdentifiers,
    number: usize,
    after: Option<&[u8]>,
) -> BatchResult {
    let (_, scanner) = SEARCHES.get(number).ok_or_else(|| AbortError::corrupt("table of an erasure"))?;
    let mut page = (scanner.scan)(view, realm, identifiers, after)?;
    if page.keys.len() > MAX_CHANGES_PER_STEP {
        page.keys.truncate(MAX_CHANGES_PER_STEP);
        page.next = page.keys.last().cloned();
    }
    let position =
        page.next.map_or(ScanPosition::NextTable(number + 1), |next| ScanPosition::Table(number, Some(next)));
    Ok((position, (!page.keys.is_empty()).then_some(ErasureStep::Table(number, page.keys))))
}

fn examine_candidates(
    view: &View<'_>,
    identifiers: &UserIdentifiers,
    number: usize,
    mut candidates: BTreeSet<Vec<u8>>,
) -> BatchResult {
    let (_, scanner) = SEARCHES.get(number).ok_or_else(|| AbortError::corrupt("table of an erasure"))?;
    let mut keys = Vec::new();
    for key in std::iter::from_fn(|| candidates.pop_first()).take(BATCH_SIZE) {
        if (scanner.is_mentioned_at)(view, &key, identifiers)? {
            keys.push(key);
        }
        if keys.len() == MAX_CHANGES_PER_STEP {
            break;
        }
    }
    let position = if candidates.is_empty() {
        ScanPosition::NextTable(number + 1)
    } else {
        ScanPosition::Candidates(number, candidates)
    };
    Ok((position, (!keys.is_empty()).then_some(ErasureStep::Table(number, keys))))
}
