//! The report on users' groups and roles at an earlier time, computed by replaying audit events up to that time.

mod event;
mod relevant_events;
mod replay;

#[cfg(test)]
mod tests;

use std::ops::RangeInclusive;

use raft_store_core::audit::StoredEvent;
use raft_store_core::{AbortError, AuditChain, Timestamp, View};
use woad_identity::RealmId;
use woad_identity::events::audit;
use woad_identity::restore::single_realm::list_undone_events;

use self::relevant_events::{RelevantEvents, SearchProgress};
use self::replay::ReplayedState;
use super::access_filter::AccessFilter;
use super::table::{ReportStep, ReportTable};

/// The number of events that one step replays.
const EVENTS_PER_STEP: usize = 500;
/// The number of unindexed events above which it is cheaper to replay the chain than to search it several times.
const MAX_UNINDEXED_EVENTS: u64 = 2_000;
const PRUNED: &str = "the oldest audit events have been pruned: the access that they granted is missing";
const ARCHIVED: &str = "the oldest audit events have been archived: the access that they granted is missing";
const ERASED: &str = "some audit events were erased: the access that they granted is missing, and the access that \
    they revoked is still listed";

/// The work that the next step does.
enum ReportPhase {
    /// Chooses between the next two.
    Start,
    /// Finds the events that the report depends on, through the audit index.
    Search(Box<RelevantEvents>),
    /// Replays the whole chain, after this many events.
    ReplayAll(u64),
    /// Replays the events that the search has found, and then reports on the users that it has found.
    ReplayRelevant(Box<RelevantEvents>),
    /// Builds the rows.
    Rows,
}

struct PastAccessReport {
    filter: AccessFilter,
    time_ms: u64,
    state: ReplayedState,
    /// The events that a restore of the realm had undone by that time.
    undone_events: Vec<RangeInclusive<u64>>,
}

impl PastAccessReport {
    fn start(&self, view: &View<'_>, chain: &AuditChain) -> Result<ReportPhase, AbortError> {
        let unindexed = audit::count_unindexed(view, chain)?;
        if unindexed > MAX_UNINDEXED_EVENTS {
            return Ok(ReportPhase::ReplayAll(0));
        }
        let end = audit::first_event_at(view, chain.name(), Timestamp(self.time_ms).plus_ms(1))?;
        Ok(ReportPhase::Search(Box::new(RelevantEvents::start(view, chain, &self.filter, end, unindexed)?)))
    }

    fn replay(&mut self, events: &[StoredEvent], table: &mut ReportTable) {
        for event in events {
            let is_undone = self.undone_events.iter().any(|numbers| numbers.contains(&event.number));
            if !is_undone && !self.state.replay_event(event) {
                table.missing = table.missing.or(Some(ERASED));
            }
        }
    }

    fn advance(
        &mut self,
        view: &View<'_>,
        realm: &RealmId,
        phase: ReportPhase,
        table: &mut ReportTable,
    ) -> Result<Option<ReportPhase>, AbortError> {
        let chain = AuditChain::Realm(realm.to_string());
        let last_pruned = view.audit_base(chain.name())?.head.count;
        if !matches!(phase, ReportPhase::Rows) && last_pruned > 0 {
            table.missing =
                Some(if audit::archive::is_archived(view, &chain, last_pruned)? { ARCHIVED } else { PRUNED });
        }
        self.undone_events = list_undone_events(view, realm, self.time_ms)?;
        Ok(Some(match phase {
            ReportPhase::Start => self.start(view, &chain)?,
            ReportPhase::Search(mut search) => match search.step(view, &chain)? {
                SearchProgress::InProgress => ReportPhase::Search(search),
                SearchProgress::Complete => ReportPhase::ReplayRelevant(search),
                SearchProgress::TooLarge => ReportPhase::ReplayAll(0),
            },
            ReportPhase::ReplayAll(replayed) => {
                let mut events = view.audit_events(chain.name(), replayed + 1, EVENTS_PER_STEP)?;
                events.retain(|event| event.timestamp.0 <= self.time_ms);
                audit::fill_redacted_bodies(view, &chain, &mut events)?;
                self.replay(&events, table);
                let last = events.last().filter(|_| events.len() == EVENTS_PER_STEP);
                if let (None, AccessFilter::User(selected)) = (last, &self.filter) {
                    self.state.retain_users(|user| user == *selected);
                }
                last.map_or(ReportPhase::Rows, |last| ReportPhase::ReplayAll(last.number))
            }
            ReportPhase::ReplayRelevant(mut search) => {
                let events = search.take_oldest(EVENTS_PER_STEP);
                self.replay(&events, table);
                if events.len() == EVENTS_PER_STEP {
                    return Ok(Some(ReportPhase::ReplayRelevant(search)));
                }
                self.state.retain_users(|user| search.has_user(user));
                ReportPhase::Rows
            }
            ReportPhase::Rows => {
                table.rows.extend(self.state.take_rows(view, realm, &self.filter, self.time_ms)?);
                return Ok(self.state.has_users().then_some(ReportPhase::Rows));
            }
        }))
    }
}

pub(super) fn build_step(filter: AccessFilter, time_ms: u64) -> ReportStep {
    build_step_from(ReportPhase::Start, filter, time_ms)
}

fn build_step_from(first: ReportPhase, filter: AccessFilter, time_ms: u64) -> ReportStep {
    let mut report = PastAccessReport { filter, time_ms, state: ReplayedState::default(), undone_events: Vec::new() };
    let mut phase = Some(first);
    Box::new(move |view, realm, table| {
        // This report cannot be resumed from a cursor.
        table.next = None;
        phase = phase.take().map(|phase| report.advance(view, &realm.key, phase, table)).transpose()?.flatten();
        Ok(phase.is_some())
    })
}
