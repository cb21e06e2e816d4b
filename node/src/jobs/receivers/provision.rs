//! Keeps a SCIM service up to date: the people whom events name at once, and everybody in passes between these.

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

/// Between two passes, which find the memberships and roles that begin or end by themselves.
const EVERY: Duration = Duration::from_secs(300);
/// Between two passes that send everybody anew, and so mend what was changed at the service.
const FULL_EVERY_MS: u64 = 86_400_000;

/// The passes over everybody for one service. A new leader knows of none, and so begins with one.
#[derive(Default)]
pub(super) struct Passes {
    /// How far one has come, and when it began if it is a full one.
    under_way: Option<(Pass, Option<Timestamp>)>,
    /// When the next one is due; `None`: at once.
    next: Option<Instant>,
    /// The last event that existed when this leader first served the service.
    inherited_until: Option<u64>,
    /// The users that such events name and that were sent again already.
    resent: BTreeSet<UserId>,
}

impl Passes {
    /// Notes the realm's last event, if this is the first turn of this leader.
    pub(super) fn begin_at(&mut self, last_event: u64) {
        self.inherited_until.get_or_insert(last_event);
    }

    /// Whether a user must be sent whatever the ledger says: a previous leader may have acted on this event without recording it.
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
        // Whoever has left the selection meanwhile must not wait for a slow service to take everybody.
        if began.elapsed() >= TURN && attempt.delivered != 0 {
            passes.under_way = Some((pass.after(person), full));
            return Ok(attempt);
        }
    }
    passes.under_way = next.map(|next| (next, full));
    attempt.reconciled = full.filter(|_| next.is_none());
    Ok(attempt)
}
