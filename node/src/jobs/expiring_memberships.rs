//! Once a day, notifies group members and group managers of memberships that expire soon.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, SystemTime};

use raft_store_core::{AbortError, DAY, Freshness, StoreError, Tx, View};
use tokio::time::sleep;
use woad_enrolment::membership_expiry;
use woad_identity::events::outbox::{self, Priority};
use woad_identity::realms::realm;
use woad_identity::{GroupId, RealmId};

use super::{Job, JobContext};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::jobs::ending_memberships";

/// The interval between scans of all groups, by the wall clock.
const SCAN_INTERVAL: Duration = DAY;
/// The number of groups that are fetched at a time.
const PAGE_SIZE: usize = 500;
/// The pause after each page, and after each step in a large group, to keep request latency low.
const PAUSE: Duration = Duration::from_millis(100);

/// The job that sends reminders about expiring memberships.
#[derive(Default)]
pub(super) struct ExpiringMembershipsJob {
    /// When the last complete scan of each realm started.
    last_scans: BTreeMap<RealmId, SystemTime>,
}

/// The outcome of notifying a group or a realm.
enum NotifyOutcome {
    /// All due notifications were queued.
    Complete,
    /// Too many emails are queued, or this node is no longer the leader.
    Deferred,
}

impl Job for ExpiringMembershipsJob {
    const NAME: &'static str = "ending_memberships";
    // Also the time before a full outbox is tried again.
    const INTERVAL: Duration = Duration::from_secs(60);

    async fn run_round(&mut self, ctx: &JobContext) {
        let now = SystemTime::now();
        self.last_scans.retain(|_, last| now.duration_since(*last).is_ok_and(|elapsed| elapsed < SCAN_INTERVAL));
        let result = ctx.store().view(&ctx.request(), Freshness::Local, |view| realm::list(view)).await;
        let Ok(result) = result else { return ctx.record_failure() };
        let mut held_realms = BTreeSet::new();
        for realm in result.value.into_iter().map(|realm| realm.key) {
            if self.last_scans.contains_key(&realm) {
                continue;
            }
            match notify_realm(ctx, &realm).await {
                Ok(NotifyOutcome::Complete) => drop(self.last_scans.insert(realm, now)),
                Ok(NotifyOutcome::Deferred) if ctx.is_cancelled() => return,
                Ok(NotifyOutcome::Deferred) => drop(held_realms.insert(realm)),
                Err(error) => {
                    tracing::warn!(target: LOG_TARGET, %error, %realm, "failed to notify users of expiring memberships; will retry");
                    ctx.record_failure();
                }
            }
        }
        ctx.report_backpressure(held_realms);
    }
}

async fn notify_realm(ctx: &JobContext, realm: &RealmId) -> Result<NotifyOutcome, StoreError> {
    let mut after = None;
    loop {
        let list_page = |view: &View<'_>| match realm::get(view, realm)? {
            Some(realm) => membership_expiry::list_groups(view, &realm, after, PAGE_SIZE),
            None => Ok(Vec::new()),
        };
        let groups = ctx.store().view(&ctx.request(), Freshness::Local, list_page).await?.value;
        let Some(last) = groups.last() else { return Ok(NotifyOutcome::Complete) };
        after = Some(*last);
        for group in groups {
            if let NotifyOutcome::Deferred = notify_group(ctx, realm, group).await? {
                return Ok(NotifyOutcome::Deferred);
            }
        }
        sleep(PAUSE).await;
    }
}

async fn notify_group(ctx: &JobContext, realm: &RealmId, group: GroupId) -> Result<NotifyOutcome, StoreError> {
    while !ctx.is_cancelled() {
        let read_batch = |view: &View<'_>| -> Result<_, AbortError> {
            let Some(realm) = realm::get(view, realm)? else { return Ok(None) };
            let Some(step) = membership_expiry::next_batch(view, &realm.key, group)? else { return Ok(None) };
            let has_room = outbox::has_room_for_email(view, &realm.key, Priority::Bulk)?;
            Ok(Some((realm, step, has_room)))
        };
        let result = ctx.store().view(&ctx.request(), Freshness::Local, read_batch).await?.value;
        let Some((realm, step, has_room)) = result else { return Ok(NotifyOutcome::Complete) };
        let Ok(random) = ctx.services.random() else { return Ok(NotifyOutcome::Deferred) };
        let notify = |tx: &mut Tx<'_>| membership_expiry::send_notices(tx, &realm, &step, random);
        if !has_room || !ctx.store().transact(&ctx.request(), notify).await?.value {
            return Ok(NotifyOutcome::Deferred);
        }
        ctx.record_success();
        sleep(PAUSE).await;
    }
    Ok(NotifyOutcome::Deferred)
}
