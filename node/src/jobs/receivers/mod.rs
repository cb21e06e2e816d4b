//! Tells other systems of events: see [`woad_events`]. Each receiver has a task of its own, so a slow one delays no other.

mod provision;
mod push;
mod scim_client;
mod send;

use std::collections::BTreeMap;
use std::time::Duration;

use raft_store_core::{Freshness, Read as _};
use tokio_util::task::AbortOnDropHandle;
use woad_events::{Key, Kind, Target};
use woad_http::Pace;

use super::{Job, Work};
use crate::leadership::FenceError;
use provision::Passes;

/// This leader's delivery state for a subscription.
enum State {
    Idle(Passes),
    Sending(AbortOnDropHandle<Passes>),
}

/// The job that delivers events to subscriptions.
#[derive(Default)]
pub(super) struct Receivers(BTreeMap<Key, State>);

impl Job for Receivers {
    const NAME: &'static str = "receivers";
    const EVERY: Duration = Duration::from_millis(500);

    async fn round(&mut self, work: &Work) {
        let Ok(due) = work.store().view(&work.request(), Freshness::Local, woad_events::due).await else {
            return work.failed();
        };
        // Dropping the entries that remain here aborts the tasks of deleted subscriptions.
        let mut before = std::mem::take(&mut self.0);
        for (key, kind, waits) in due.answer {
            let passes = match before.remove(&key) {
                Some(State::Sending(task)) if !task.is_finished() => {
                    self.0.insert(key, State::Sending(task));
                    continue;
                }
                Some(State::Sending(task)) => task.await.unwrap_or_default(),
                Some(State::Idle(passes)) => passes,
                None => Passes::default(),
            };
            let state = if waits || (kind == Some(Kind::Scim) && passes.is_due()) {
                State::Sending(AbortOnDropHandle::new(tokio::spawn(serve(work.clone(), key.clone(), passes))))
            } else {
                State::Idle(passes)
            };
            self.0.insert(key, state);
        }
    }
}

/// Delivers events until the subscription is up to date or delivery fails.
async fn serve(work: Work, key: Key, mut passes: Passes) -> Passes {
    let mut pace = Pace::default();
    while !work.is_over() {
        match turn(&work, &key, &mut passes).await {
            Ok(true) => pace.rest().await,
            Ok(false) | Err(FenceError::NotLeader) => break,
            Err(error) => {
                tracing::warn!(%error, realm = %key.0, receiver = key.1, "failed to deliver events; will retry");
                work.failed();
                break;
            }
        }
    }
    passes
}

/// Delivers events for about a second, then advances the cursor. Returns whether there may be more.
async fn turn(work: &Work, key: &Key, passes: &mut Passes) -> Result<bool, FenceError> {
    // The local views of this turn are at least as new as this one, and each request is confirmed again.
    let opened = work.confirm(|view| {
        let Some(target) = Target::open(view, key)? else { return Ok(None) };
        Ok(Some((target.events(view)?, target, view.now(), view.audit_head(key.0.as_str())?.count)))
    });
    let Some((events, target, now, last_event)) = opened.await?.0 else { return Ok(false) };
    passes.begin_at(last_event);
    let attempt = match target.kind {
        Kind::Scim => provision::turn(work, (&target, now), &events, passes).await?,
        Kind::Webhook | Kind::Ssf => push::turn(work, &target, &events).await?,
    };
    if attempt.failure.is_some() {
        work.failed();
        // The response may identify a user, so it is shown to administrators but not logged.
        if target.bookmark.failures == 0 {
            tracing::warn!(realm = %key.0, receiver = key.1, "event delivery for a subscription is failing; woadctl receiver list shows why");
        }
    }
    if attempt.is_idle(&target) {
        return Ok(passes.is_under_way());
    }
    let (Ok(random), caller) = (work.services.random(), work.caller()) else { return Ok(false) };
    work.store().transact(&work.request(), |tx| woad_events::advance(tx, &target, &attempt, random, &caller)).await?;
    // If no event was relevant, the rest can wait for the next round, which saves writes in a busy realm.
    Ok(attempt.failure.is_none()
        && (attempt.delivered != 0 || events.len() >= woad_events::EVENTS_AT_ONCE || passes.is_under_way()))
}
