//! Keeps a SCIM target up to date. Users named in events are sent immediately; in between, reconciliation passes cover
//! all users.

use std::collections::BTreeSet;
use std::time::Duration;

use raft_store_core::{Freshness, StoreError, Timestamp};
use tokio::time::Instant;
use woad_events::scim::{Outcome, Pass};
use woad_events::{Attempt, Target, Told};
use woad_identity::UserId;

use super::scim_client::Service;
use super::send::TURN;
use crate::jobs::Work;

/// The interval between passes, which detect memberships and roles that start or expire by time.
const EVERY: Duration = Duration::from_secs(300);
/// The interval between full passes, which resend every user and so repair changes made at the target.
const FULL_EVERY_MS: u64 = 86_400_000;

/// The state of the passes over all users for one SCIM target. A new leader has no such state, so it starts with a
/// pass.
#[derive(Default)]
pub(super) struct Passes {
    /// The progress of the current pass, with its start time if it is a full pass.
    under_way: Option<(Pass, Option<Timestamp>)>,
    /// When the next pass is due. `None`: immediately.
    next: Option<Instant>,
    /// The last event that existed when this leader first served the target.
    inherited_until: Option<u64>,
    /// The users who are named in inherited events and have already been resent.
    resent: BTreeSet<UserId>,
}

impl Passes {
    /// Records the realm's last event, if this is this leader's first turn.
    pub(super) fn begin_at(&mut self, last_event: u64) {
        self.inherited_until.get_or_insert(last_event);
    }

    /// Returns whether a user must be sent regardless of the ledger, because a previous leader may have acted on this
    /// event without recording it.
    fn must_resend(&self, event: &Told, user: UserId) -> bool {
        self.inherited_until.is_some_and(|until| event.position <= until) && !self.resent.contains(&user)
    }

    pub(super) const fn is_under_way(&self) -> bool {
        self.under_way.is_some()
    }

    pub(super) fn is_due(&self) -> bool {
        self.is_under_way() || self.next.is_none_or(|next| next <= Instant::now())
    }
}

/// Sends a user if that is due. Returns whether the turn can continue.
async fn send(service: &Service<'_>, person: UserId, anew: bool, attempt: &mut Attempt) -> Result<bool, StoreError> {
    let Service { work, target } = service;
    let Some(task) =
        work.store().view(&work.request(), Freshness::Local, |view| target.task(view, person, anew)).await?.answer
    else {
        return Ok(true);
    };
    work.store().transact(&work.request(), |tx| target.note(tx, &task, &Outcome::Begun)).await?;
    match service.run(&task).await {
        Ok(outcome) => {
            work.store().transact(&work.request(), |tx| target.note(tx, &task, &outcome)).await?;
            attempt.delivered += 1;
            work.done();
            Ok(true)
        }
        Err(error) => {
            attempt.failure = error.into_failure();
            Ok(false)
        }
    }
}

pub(super) async fn turn(
    work: &Work,
    (target, now): (&Target, Timestamp),
    events: &[Told],
    passes: &mut Passes,
) -> Result<Attempt, StoreError> {
    let (service, mut attempt, began) = (Service { work, target }, Attempt::at(target), Instant::now());
    for event in events {
        if let Some(person) = event.person() {
            let resend = passes.must_resend(event, person);
            if !send(&service, person, resend, &mut attempt).await? {
                return Ok(attempt);
            }
            passes.resent.extend(resend.then_some(person));
        }
        attempt.position = event.position;
        passes.next = passes.next.filter(|_| !event.is_wide());
        if began.elapsed() >= TURN {
            break;
        }
    }
    let is_full_due = target.bookmark.reconciled_ms + FULL_EVERY_MS <= now.0;
    if !passes.is_under_way() && (passes.is_due() || is_full_due) {
        passes.under_way = Some((Pass::default(), is_full_due.then_some(now)));
        passes.next = Some(Instant::now() + EVERY);
    }
    let Some((pass, full)) = passes.under_way else { return Ok(attempt) };
    let (people, next) =
        work.store().view(&work.request(), Freshness::Local, |view| target.next_of(view, pass)).await?.answer;
    for person in people {
        if !send(&service, person, full.is_some(), &mut attempt).await? {
            return Ok(attempt);
        }
        // Yield, so that a user who has left the selection meanwhile need not wait until a slow target has received all
        // users.
        if began.elapsed() >= TURN && attempt.delivered != 0 {
            passes.under_way = Some((pass.after(person), full));
            return Ok(attempt);
        }
    }
    passes.under_way = next.map(|next| (next, full));
    attempt.reconciled = full.filter(|_| next.is_none());
    Ok(attempt)
}
