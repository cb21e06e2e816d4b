//! Once a day, notifies group members and group managers of memberships that expire soon.

use std::collections::BTreeSet;
use std::time::{Duration, SystemTime};

use raft_store_core::{AbortError, DAY, StoreError, StoredRecord, Tx, View};
use woad_enrolment::membership_expiry::{self, ExpiringGroupScan};
use woad_identity::events::outbox::{self, Priority};
use woad_identity::realms::realm::{self, Realms};
use woad_identity::{GroupId, RealmId};

use super::{JobContext, RealmJob};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::jobs::ending_memberships";

/// The interval between scans of all memberships, by the wall clock.
const SCAN_INTERVAL: Duration = DAY;

/// The job that sends reminders about expiring memberships.
#[derive(Default)]
pub(super) struct ExpiringMembershipsJob {
    /// When the last complete scan started.
    last_scan: Option<SystemTime>,
    /// The groups from that scan whose notices may not all be queued yet.
    pending_groups: BTreeSet<GroupId>,
    /// Whether notices are waiting for room in the outbox.
    is_held: bool,
}

/// The outcome of notifying a group.
enum NotifyOutcome {
    /// All due notifications were queued.
    Complete,
    /// Too many emails are queued, or this node is no longer the leader.
    Deferred,
}

impl RealmJob for ExpiringMembershipsJob {
    const NAME: &'static str = "ending_memberships";
    // Also the time before a full outbox is tried again.
    const INTERVAL: Duration = Duration::from_secs(60);

    async fn run_round(&mut self, ctx: &JobContext, realm: &RealmId) -> Result<(), StoreError> {
        if ctx.read(|view| load_enabled_realm(view, realm)).await?.is_none() {
            *self = Self::default();
            ctx.report_backpressure(realm, false);
            return Ok(());
        }
        let now = SystemTime::now();
        let since_scan = self.last_scan.and_then(|last| now.duration_since(last).ok());
        if since_scan.is_none_or(|elapsed| elapsed >= SCAN_INTERVAL) {
            self.pending_groups = find_groups(ctx, realm).await?;
            self.last_scan = Some(now);
        } else if self.is_held && !ctx.read(|view| outbox::has_room_for_email(view, realm, Priority::Bulk)).await? {
            return Ok(());
        }
        self.is_held = false;
        for group in self.pending_groups.clone() {
            match notify_group(ctx, realm, group).await {
                Ok(NotifyOutcome::Complete) => {
                    self.pending_groups.remove(&group);
                }
                Ok(NotifyOutcome::Deferred) => {
                    self.is_held = !ctx.is_cancelled();
                    break;
                }
                Err(error) => {
                    tracing::warn!(target: LOG_TARGET, %error, %realm, "failed to notify users of expiring memberships; will retry");
                    ctx.record_failure();
                }
            }
        }
        ctx.report_backpressure(realm, self.is_held);
        Ok(())
    }
}

/// Loads the realm, if it sends notices about expiring memberships.
fn load_enabled_realm(view: &View<'_>, realm: &RealmId) -> Result<Option<StoredRecord<Realms>>, AbortError> {
    Ok(realm::get(view, realm)?.filter(|stored| membership_expiry::is_enabled(view, stored)))
}

async fn find_groups(ctx: &JobContext, realm: &RealmId) -> Result<BTreeSet<GroupId>, StoreError> {
    let mut scan = ExpiringGroupScan::default();
    while !ctx.is_cancelled() && ctx.scan_step(|view| scan.step(view, realm)).await? {}
    Ok(scan.into_groups())
}

async fn notify_group(ctx: &JobContext, realm: &RealmId, group: GroupId) -> Result<NotifyOutcome, StoreError> {
    while !ctx.is_cancelled() {
        let next = ctx.scan_step(|view| {
            let Some(stored) = load_enabled_realm(view, realm)? else { return Ok(None) };
            let Some(batch) = membership_expiry::next_batch(view, realm, group)? else { return Ok(None) };
            Ok(Some((stored, batch, outbox::has_room_for_email(view, realm, Priority::Bulk)?)))
        });
        let Some((stored, batch, has_room)) = next.await? else { return Ok(NotifyOutcome::Complete) };
        let Ok(random) = ctx.services.random() else { return Ok(NotifyOutcome::Deferred) };
        let notify = |tx: &mut Tx<'_>| membership_expiry::send_notices(tx, &stored, &batch, random);
        if !has_room || !ctx.store().transact(&ctx.request(), notify).await?.value {
            return Ok(NotifyOutcome::Deferred);
        }
        ctx.record_success();
    }
    Ok(NotifyOutcome::Deferred)
}
