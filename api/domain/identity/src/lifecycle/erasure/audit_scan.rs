//! Searches the audit log for the events that mention a user who is being erased.

use std::collections::BTreeSet;
use std::net::IpAddr;
use std::ops::Range;

use raft_store_core::{AbortError, AuditChain, View};

use super::identifiers::UserIdentifiers;
use super::redact;
use super::scan::{ErasureStep, MAX_CHANGES_PER_STEP, ScanOutcome};
use crate::events::audit::archive::{self, PartContent, PartLookup, PartQuery};
use crate::events::audit::{self, AuditTerm, EventQuery};
use crate::ids::{RealmId, RequestId};

/// Number of audit events read per batch.
const BATCH_SIZE: u64 = if cfg!(test) { 7 } else { 500 };

/// One pass through a chain, from the newest event to the oldest.
#[derive(Debug)]
enum AuditPass {
    /// Collects the user's registration requests and IP addresses. It is repeated if it finds another request, because
    /// events mention only the request's ID.
    Origins {
        /// The number of requests known when the pass began.
        known_requests: usize,
    },
    /// Drops the IP addresses that another caller also came from.
    SharedIps,
    /// Redacts the events of a chain.
    Redaction(RedactionPass),
    /// Nothing is left to do.
    Complete,
}

/// A pass that redacts events. Events that are appended meanwhile get a further pass.
#[derive(Clone, Debug)]
struct RedactionPass {
    chain: AuditChain,
    /// The numbers of the events to examine.
    numbers: Range<u64>,
    /// Whether the pass has taken long enough for events about the user to arrive: it is the first, or has found one.
    needs_follow_up: bool,
}

impl RedactionPass {
    fn start(view: &View<'_>, chain: AuditChain, first: u64) -> Result<Self, AbortError> {
        let end = view.audit_head(chain.name())?.count + 1;
        Ok(Self { chain, numbers: first..end, needs_follow_up: first == 0 })
    }
}

/// The number before which a pass continues. A pass searches the archive after the store, so it finds an event that is
/// archived meanwhile in at least one of them.
#[derive(Clone, Copy, Debug)]
enum PassCursor {
    Store(u64),
    Archive(u64),
}

/// The progress of the search.
#[derive(Debug)]
pub(super) struct AuditScan {
    realm_chain: AuditChain,
    pass: AuditPass,
    cursor: PassCursor,
    ips: BTreeSet<IpAddr>,
    registration_requests: BTreeSet<RequestId>,
}

impl AuditScan {
    pub(super) fn new(realm: &RealmId, identifiers: &UserIdentifiers) -> Self {
        Self {
            realm_chain: AuditChain::Realm(realm.to_string()),
            pass: AuditPass::Origins { known_requests: identifiers.registration_requests.len() },
            cursor: PassCursor::Store(u64::MAX),
            ips: BTreeSet::new(),
            registration_requests: identifiers.registration_requests.clone(),
        }
    }

    pub(super) const fn is_complete(&self) -> bool {
        matches!(self.pass, AuditPass::Complete)
    }

    /// Examines the next batch of events, or finds the next archived part to examine.
    pub(super) fn scan_next(
        &mut self,
        view: &View<'_>,
        mut identifiers: UserIdentifiers,
    ) -> Result<ScanOutcome, AbortError> {
        identifiers.registration_requests.extend(&self.registration_requests);
        let (chain, numbers) = match &self.pass {
            AuditPass::Redaction(pass) => (pass.chain.clone(), pass.numbers.clone()),
            _ => (self.realm_chain.clone(), 0..u64::MAX),
        };
        let terms = self.list_terms(&identifiers);
        let remaining = |before: u64| numbers.start..numbers.end.min(before);
        match self.cursor {
            _ if terms.is_empty() => self.finish_pass(view, &identifiers),
            PassCursor::Store(before) => {
                let query = EventQuery { terms: Some(&terms), numbers: remaining(before), limit: BATCH_SIZE };
                let batch = audit::find_events(view, &chain, &query)?;
                let events = batch.events.iter().map(|event| (event.number, event.body.as_slice()));
                let redactions = self.examine(events, identifiers, MAX_CHANGES_PER_STEP);
                let found: Vec<u64> = redactions.into_iter().map(|(number, _)| number).collect();
                let next = found.last().copied().filter(|_| found.len() == MAX_CHANGES_PER_STEP).or(batch.next);
                self.cursor = next.map_or(PassCursor::Archive(u64::MAX), PassCursor::Store);
                Ok(if found.is_empty() {
                    ScanOutcome::Continue
                } else {
                    ScanOutcome::Found(ErasureStep::Events(chain, found))
                })
            }
            PassCursor::Archive(before) => {
                let query = PartQuery { terms: Some(&terms), numbers: remaining(before), times: 0..u64::MAX };
                match archive::find_previous_part(view, &chain, &query)? {
                    PartLookup::Found(part) => Ok(ScanOutcome::ArchivedPart(part)),
                    PartLookup::Continue(next) => {
                        self.cursor = PassCursor::Archive(next);
                        Ok(ScanOutcome::Continue)
                    }
                    PartLookup::Finished => self.finish_pass(view, &identifiers),
                }
            }
        }
    }

    /// Examines the part that was found, and returns the redacted bodies that it needs. The pass leaves the part only
    /// once there are none.
    pub(super) fn examine_part(
        &mut self,
        content: &PartContent,
        mut identifiers: UserIdentifiers,
    ) -> Vec<(u64, Vec<u8>)> {
        identifiers.registration_requests.extend(&self.registration_requests);
        let events = content.events.iter().rev().map(|event| (event.number, content.body(event)));
        let redactions = self.examine(events, identifiers, usize::MAX);
        if let Some(first) = content.events.first().filter(|_| redactions.is_empty()) {
            self.cursor = PassCursor::Archive(first.number);
        }
        redactions
    }

    /// Returns the terms of the events that the current pass must examine.
    fn list_terms(&self, identifiers: &UserIdentifiers) -> Vec<AuditTerm> {
        match &self.pass {
            AuditPass::Origins { .. } => identifiers.ids().map(AuditTerm::Id).collect(),
            AuditPass::SharedIps => self.ips.iter().copied().map(AuditTerm::Ip).collect(),
            AuditPass::Redaction(_) => identifiers.audit_terms(),
            AuditPass::Complete => Vec::new(),
        }
    }

    /// Examines events, given by number and body. Returns the redacted bodies of at most `limit` of them.
    fn examine<'a>(
        &mut self,
        events: impl Iterator<Item = (u64, &'a [u8])>,
        mut identifiers: UserIdentifiers,
        limit: usize,
    ) -> Vec<(u64, Vec<u8>)> {
        match &mut self.pass {
            AuditPass::Origins { .. } => {
                let origins = events.filter_map(|(_, body)| redact::inspect_origin(body, &mut identifiers));
                self.ips.extend(origins.filter_map(|(ip, is_own)| is_own.then_some(ip)));
                self.registration_requests = identifiers.registration_requests;
            }
            AuditPass::SharedIps => {
                for (_, body) in events {
                    if let Some((ip, false)) = redact::inspect_origin(body, &mut identifiers) {
                        self.ips.remove(&ip);
                    }
                }
            }
            AuditPass::Redaction(pass) => {
                let redacted =
                    events.filter_map(|(number, body)| Some((number, redact::redact_body(body, &identifiers)?)));
                let redactions: Vec<_> = redacted.take(limit).collect();
                pass.needs_follow_up |= !redactions.is_empty();
                return redactions;
            }
            AuditPass::Complete => {}
        }
        Vec::new()
    }

    /// Starts the pass that follows the current one.
    fn finish_pass(&mut self, view: &View<'_>, identifiers: &UserIdentifiers) -> Result<ScanOutcome, AbortError> {
        let redaction =
            |chain: AuditChain, first: u64| RedactionPass::start(view, chain, first).map(AuditPass::Redaction);
        let mut outcome = ScanOutcome::Continue;
        self.pass = match &self.pass {
            AuditPass::Origins { known_requests } => match self.registration_requests.len() {
                count if count == *known_requests => AuditPass::SharedIps,
                count => AuditPass::Origins { known_requests: count },
            },
            AuditPass::SharedIps => {
                // An interrupted erasure has already removed some addresses from the events.
                let ips: BTreeSet<IpAddr> = self.ips.iter().chain(&identifiers.ips).copied().collect();
                let requests = self.registration_requests.iter().copied().collect();
                outcome = ScanOutcome::Found(ErasureStep::Traces(ips.into_iter().collect(), requests));
                redaction(AuditChain::Cluster, 0)?
            }
            AuditPass::Redaction(pass) if pass.needs_follow_up => redaction(pass.chain.clone(), pass.numbers.end)?,
            AuditPass::Redaction(pass) if pass.chain == AuditChain::Cluster => redaction(self.realm_chain.clone(), 0)?,
            AuditPass::Redaction(_) | AuditPass::Complete => AuditPass::Complete,
        };
        self.cursor = PassCursor::Store(u64::MAX);
        Ok(outcome)
    }
}
