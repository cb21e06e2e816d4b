//! Searches the audit log for the events that mention a user who is being erased.

use std::collections::BTreeSet;
use std::net::IpAddr;
use std::ops::Range;

use raft_store_core::{AbortError, AuditChain, View};

use super::identifiers::UserIdentifiers;
use super::redact;
use super::scan::{ErasureStep, MAX_CHANGES_PER_STEP};
use crate::events::audit::{self, AuditTerm, EventBatch, EventQuery};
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

/// The progress of the search.
#[derive(Debug)]
pub(super) struct AuditScan {
    realm_chain: AuditChain,
    pass: AuditPass,
    /// The number before which the current pass continues.
    before: u64,
    ips: BTreeSet<IpAddr>,
    registration_requests: BTreeSet<RequestId>,
}

impl AuditScan {
    pub(super) fn new(realm: &RealmId, identifiers: &UserIdentifiers) -> Self {
        Self {
            realm_chain: AuditChain::Realm(realm.to_string()),
            pass: AuditPass::Origins { known_requests: identifiers.registration_requests.len() },
            before: u64::MAX,
            ips: BTreeSet::new(),
            registration_requests: identifiers.registration_requests.clone(),
        }
    }

    pub(super) const fn is_complete(&self) -> bool {
        matches!(self.pass, AuditPass::Complete)
    }

    /// Examines the next batch of events, and returns the step that they need, if any.
    pub(super) fn scan_next(
        &mut self,
        view: &View<'_>,
        mut identifiers: UserIdentifiers,
    ) -> Result<Option<ErasureStep>, AbortError> {
        identifiers.registration_requests.extend(&self.registration_requests);
        match &self.pass {
            AuditPass::Origins { known_requests } => self.collect_origins(view, identifiers, *known_requests),
            AuditPass::SharedIps => self.drop_shared_ips(view, identifiers),
            AuditPass::Redaction(pass) => self.find_mentions(view, &identifiers, pass.clone()),
            AuditPass::Complete => Ok(None),
        }
    }

    /// Returns the next events of the realm's chain that may have one of the terms.
    fn find(&self, view: &View<'_>, terms: &[AuditTerm]) -> Result<EventBatch, AbortError> {
        let query = EventQuery { terms: Some(terms), numbers: 0..self.before, limit: BATCH_SIZE };
        audit::find_events(view, &self.realm_chain, &query)
    }

    /// Continues the current pass before `next` or, if it is complete, starts the following one.
    fn advance(&mut self, next: Option<u64>, following: AuditPass) {
        self.before = next.unwrap_or(u64::MAX);
        if next.is_none() {
            self.pass = following;
        }
    }

    fn collect_origins(
        &mut self,
        view: &View<'_>,
        mut identifiers: UserIdentifiers,
        known_requests: usize,
    ) -> Result<Option<ErasureStep>, AbortError> {
        let terms: Vec<AuditTerm> = identifiers.ids().map(AuditTerm::Id).collect();
        let batch = self.find(view, &terms)?;
        let origins = batch.events.iter().filter_map(|event| redact::inspect_origin(&event.body, &mut identifiers));
        self.ips.extend(origins.filter_map(|(ip, is_own)| is_own.then_some(ip)));
        self.registration_requests = identifiers.registration_requests;
        let following = match self.registration_requests.len() {
            count if count == known_requests => AuditPass::SharedIps,
            count => AuditPass::Origins { known_requests: count },
        };
        self.advance(batch.next, following);
        Ok(None)
    }

    fn drop_shared_ips(
        &mut self,
        view: &View<'_>,
        mut identifiers: UserIdentifiers,
    ) -> Result<Option<ErasureStep>, AbortError> {
        let terms: Vec<AuditTerm> = self.ips.iter().copied().map(AuditTerm::Ip).collect();
        let batch = if terms.is_empty() { EventBatch::default() } else { self.find(view, &terms)? };
        for event in &batch.events {
            if let Some((ip, false)) = redact::inspect_origin(&event.body, &mut identifiers) {
                self.ips.remove(&ip);
            }
        }
        self.advance(batch.next, AuditPass::Redaction(RedactionPass::start(view, AuditChain::Cluster, 0)?));
        // An interrupted erasure has already removed some addresses from the events.
        let ips: BTreeSet<IpAddr> = self.ips.iter().chain(&identifiers.ips).copied().collect();
        let requests = self.registration_requests.iter().copied().collect();
        Ok(batch.next.is_none().then(|| ErasureStep::Traces(ips.into_iter().collect(), requests)))
    }

    fn find_mentions(
        &mut self,
        view: &View<'_>,
        identifiers: &UserIdentifiers,
        mut pass: RedactionPass,
    ) -> Result<Option<ErasureStep>, AbortError> {
        let terms = identifiers.audit_terms();
        let numbers = pass.numbers.start..pass.numbers.end.min(self.before);
        let batch =
            audit::find_events(view, &pass.chain, &EventQuery { terms: Some(&terms), numbers, limit: BATCH_SIZE })?;
        let mentioning = batch.events.iter().filter(|event| redact::redact_body(&event.body, identifiers).is_some());
        let found: Vec<u64> = mentioning.map(|event| event.number).take(MAX_CHANGES_PER_STEP).collect();
        pass.needs_follow_up |= !found.is_empty();
        let following = if pass.needs_follow_up {
            AuditPass::Redaction(RedactionPass::start(view, pass.chain.clone(), pass.numbers.end)?)
        } else if pass.chain == AuditChain::Cluster {
            AuditPass::Redaction(RedactionPass::start(view, self.realm_chain.clone(), 0)?)
        } else {
            AuditPass::Complete
        };
        let chain = pass.chain.clone();
        self.pass = AuditPass::Redaction(pass);
        self.advance(found.last().copied().filter(|_| found.len() == MAX_CHANGES_PER_STEP).or(batch.next), following);
        Ok((!found.is_empty()).then_some(ErasureStep::Events(chain, found)))
    }
}
