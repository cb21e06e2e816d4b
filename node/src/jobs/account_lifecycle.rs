//! Expires accounts whose end time has passed, and unused accounts and clients: see [`woad_enrolment::account_expiry`].

use std::collections::BTreeSet;
use std::time::{Duration, Instant, SystemTime};

use raft_store_core::{Freshness, StoreError, StoredRecord, TxDecision, View};
use woad_enrolment::account_expiry::{self, DueAction, ExpiryTally, LifecycleActionError};
use woad_identity::events::outbox::{self, OutboxError};
use woad_identity::lifecycle::expiry::LifecycleSubject;
use woad_identity::realms::realm::{self, Realms};

use super::{Job, JobContext};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::jobs::lifecycles";

/// The minimum delay between the end of one run and the start of the next, by the wall clock.
const MIN_RUN_INTERVAL: Duration = Duration::from_secs(60);
/// The delay is also at least this multiple of the run's scan time, because stages last for days and the node has other
/// work.
const PAUSE_FACTOR: u32 = 20;
/// The number of users that are examined together, which takes about 10 ms.
const PAGE_SIZE: usize = 1000;
/// The pause between pages, to keep request latency low.
const PAUSE: Duration = Duration::from_millis(100);

/// The job that warns, suspends and removes expired or unused accounts and clients.
#[derive(Default)]
pub(super) struct LifecycleJob {
    /// When the last run finished, and the delay until the next one.
    last_run: Option<(SystemTime, Duration)>,
}

/// An error that interrupts a run. The next run continues the work.
#[derive(Debug, thiserror::Error)]
enum LifecycleRunError {
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error("the system's random number generator is unavailable")]
    NoRandomness,
    #[error(transparent)]
    StepRejected(#[from] LifecycleActionError),
    #[error("this node is no longer the leader")]
    Cancelled,
}

impl Job for LifecycleJob {
    const NAME: &'static str = "lifecycle";
    // Short, so that a change of the wall clock is noticed soon.
    const INTERVAL: Duration = Duration::from_secs(2);

    async fn run_round(&mut self, ctx: &JobContext) {
        let now = SystemTime::now();
        if self.last_run.is_some_and(|(last, pause)| now.duration_since(last).is_ok_and(|elapsed| elapsed < pause)) {
            return;
        }
        let request = ctx.request();
        let realms = ctx.store().view(&request, Freshness::Local, |view| {
            let mut enabled_realms = Vec::new();
            for realm in realm::list(view)? {
                if account_expiry::is_enabled(view, &realm)? {
                    enabled_realms.push(realm);
                }
            }
            Ok(enabled_realms)
        });
        let Ok(realms) = realms.await else { return ctx.record_failure() };
        let mut waiting = 0;
        let mut blocked_realms = BTreeSet::new();
        let mut scan_time = Duration::ZERO;
        for realm in realms.value {
            match run_realm(ctx, &realm).await {
                Ok(summary) => {
                    waiting += summary.awaiting_approval;
                    scan_time += summary.scan_time;
                    blocked_realms.extend(summary.is_outbox_full.then_some(realm.key));
                }
                Err(LifecycleRunError::Cancelled) => return,
                Err(error) => {
                    tracing::warn!(target: LOG_TARGET, %error, realm = %realm.key, "failed to process all account expiries; will retry");
                    ctx.record_failure();
                }
            }
        }
        ctx.report_backpressure(blocked_realms);
        ctx.metrics.expiries_awaiting_approval.set(i64::try_from(waiting).unwrap_or(i64::MAX));
        self.last_run = Some((SystemTime::now(), MIN_RUN_INTERVAL.max(scan_time * PAUSE_FACTOR)));
    }
}

/// The result of a run over one realm.
struct RunSummary {
    /// Suspensions and removals that wait for an administrator's approval.
    awaiting_approval: usize,
    /// Whether a step waits for room in the outbox.
    is_outbox_full: bool,
    /// How long it took to read all users and clients.
    scan_time: Duration,
}

/// Scans all users and clients of a realm, and applies the steps that are due.
async fn run_realm(ctx: &JobContext, realm: &StoredRecord<Realms>) -> Result<RunSummary, LifecycleRunError> {
    let mut due_actions = Vec::new();
    let mut users = ExpiryTally::default();
    let mut clients = ExpiryTally::default();
    let caller = ctx.caller();
    let started = Instant::now();
    let mut after = None;
    loop {
        let page = read_page(ctx, |view| account_expiry::scan_users(view, realm, after, PAGE_SIZE, &caller)).await?;
        due_actions.extend(page.due);
        users.merge(page.tally);
        after = page.next;
        if after.is_none() {
            break;
        }
    }
    let mut after = None;
    loop {
        let page = read_page(ctx, |view| account_expiry::scan_clients(view, realm, after.as_ref(), &caller)).await?;
        due_actions.extend(page.due);
        clients.merge(page.tally);
        after = page.next;
        if after.is_none() {
            break;
        }
    }
    let scan_time = started.elapsed();
    // Suspensions and removals first, then warnings, then reminders.
    due_actions.sort_by_key(|due| due.action.required_email());
    let mut is_held = false;
    for due_action in due_actions {
        let tally = if matches!(due_action.subject, LifecycleSubject::User(_)) { users } else { clients };
        if due_action.action.is_destructive() && !due_action.approved && tally.needs_approval() {
            continue;
        }
        match apply_step(ctx, realm, &due_action).await {
            // The next run finds them again.
            Ok(()) | Err(LifecycleRunError::StepRejected(LifecycleActionError::LastAdministrator)) => {}
            // The remaining steps need emails that are no more urgent than this one.
            Err(LifecycleRunError::StepRejected(LifecycleActionError::Outbox(OutboxError::Full))) => {
                is_held = true;
                break;
            }
            Err(error) => return Err(error),
        }
    }
    let random = ctx.services.random().map_err(|_| LifecycleRunError::NoRandomness)?;
    let waiting = users.awaiting_approval() + clients.awaiting_approval();
    let request = ctx.request();
    let recorded = ctx.store().transact(&request, |tx| match realm::get(tx, &realm.key)? {
        Some(realm) if waiting != 0 => account_expiry::request_approval(tx, &realm, users, clients, random, &caller),
        Some(realm) => account_expiry::clear_approval_request(tx, &realm, &caller),
        None => Ok(TxDecision::NoWrite(())),
    });
    recorded.await?;
    Ok(RunSummary { awaiting_approval: waiting, is_outbox_full: is_held, scan_time })
}

async fn read_page<T: Send>(
    ctx: &JobContext,
    read: impl FnMut(&View<'_>) -> Result<T, raft_store_core::AbortError> + Send,
) -> Result<T, LifecycleRunError> {
    if ctx.is_cancelled() {
        return Err(LifecycleRunError::Cancelled);
    }
    let page = ctx.store().view(&ctx.request(), Freshness::Local, read).await?.value;
    tokio::time::sleep(PAUSE).await;
    Ok(page)
}

async fn apply_step(
    ctx: &JobContext,
    realm: &StoredRecord<Realms>,
    due_action: &DueAction,
) -> Result<(), LifecycleRunError> {
    if ctx.is_cancelled() {
        return Err(LifecycleRunError::Cancelled);
    }
    let random = ctx.services.random().map_err(|_| LifecycleRunError::NoRandomness)?;
    let caller = ctx.caller();
    let request = ctx.request();
    if let Some(priority) = due_action.action.required_email() {
        let has_room = |view: &View<'_>| outbox::has_room_for_email(view, &realm.key, priority);
        if !ctx.store().view(&request, Freshness::Local, has_room).await?.value {
            return Err(LifecycleActionError::Outbox(OutboxError::Full).into());
        }
    }
    let applied = ctx.store().transact(&request, |tx| match realm::get(tx, &realm.key)? {
        Some(realm) => account_expiry::apply_action(tx, &realm, due_action, random, &caller),
        None => Ok(TxDecision::NoWrite(Ok(false))),
    });
    if applied.await?.value? {
        ctx.record_success();
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use raft_store_core::memory::MemoryStore;
    use raft_store_core::{DAY_MS, Timestamp};
    use woad_identity::events::outbox::{LimitChange, MessageKind, MessageState, Priority, Queue};
    use woad_identity::realms::realm::Realm;
    use woad_identity::users::user;
    use woad_identity::users::user::{Email, User, Users};
    use woad_identity::{Caller, RealmId, UserId, unchecked};

    use super::*;

    const NOW: Timestamp = Timestamp(1_800_000_000_000);

    /// Creates a realm with a grace period of one week and the given number of users, some of whom have just expired.
    fn create_store(users: u32, expired: u32) -> std::sync::Arc<MemoryStore> {
        let memory = MemoryStore::new(NOW, woad_identity::tables());
        let realm = RealmId::parse("vo").unwrap();
        let put = memory.run(|tx| {
            let row = Realm { issuer: "https://iam.example.org/".into(), end_grace_days: 7, ..Realm::default() };
            tx.put::<Realms>(realm.clone(), row)?.unwrap();
            Ok(TxDecision::Commit(()))
        });
        put.unwrap();
        for first in (0..users).step_by(100) {
            let put = memory.run(|tx| {
                for number in first..users.min(first + 100) {
                    let end_time_ms = if number < expired { NOW.0 - 1 } else { 0 };
                    let mut id = [0; 16];
                    id[..4].copy_from_slice(&number.to_be_bytes());
                    let row = User { user_name: format!("p{number}"), status: 1, end_time_ms, ..User::default() };
                    tx.put::<Users>((realm.clone(), UserId(id)), row)?.unwrap();
                }
                Ok(TxDecision::Commit(()))
            });
            put.unwrap();
        }
        memory
    }

    fn count_active_users(memory: &MemoryStore) -> usize {
        let realm = RealmId::parse("vo").unwrap();
        let users = memory.with_view(|view| view.scan::<Users>(&realm, None, 9_999)).unwrap();
        users.iter().filter(|record| record.row.status().unwrap() == user::UserStatus::Active).count()
    }

    async fn run_now(memory: &std::sync::Arc<MemoryStore>) -> i64 {
        let ctx = JobContext::for_test(memory, LifecycleJob::NAME);
        // Starts with a fresh job, as a new leader does.
        LifecycleJob::default().run_round(&ctx).await;
        assert_eq!(ctx.metrics.steps(LifecycleJob::NAME, "failed"), 0);
        ctx.metrics.expiries_awaiting_approval.get()
    }

    /// A directory that responds with "success" and no entries must not expire every account.
    #[tokio::test(start_paused = true)]
    async fn mass_expiry_suspends_no_user_and_requests_approval() {
        let memory = create_store(1_000, 300);
        assert_eq!(
            (run_now(&memory).await, count_active_users(&memory)),
            (0, 1_000),
            "users are warned first, not suspended"
        );
        memory.set_now(NOW.plus_ms(7 * DAY_MS));
        assert_eq!((run_now(&memory).await, count_active_users(&memory)), (300, 1_000));
        assert_eq!((run_now(&memory).await, count_active_users(&memory)), (300, 1_000));

        let realm = RealmId::parse("vo").unwrap();
        let caller = Caller::system();
        let records = memory.with_view(|view| account_expiry::list(view, &realm, None, 9_999, &caller)).unwrap();
        assert!(records.len() == 300 && records.iter().all(|record| record.awaits_approval));
        let ends: Vec<_> = records.into_iter().map(|record| (record.subject, record.stage)).collect();
        assert_eq!(memory.run(|tx| account_expiry::approve(tx, &realm, &ends, &caller)).unwrap(), 300);
        assert_eq!((run_now(&memory).await, count_active_users(&memory)), (0, 700));
    }

    #[tokio::test(start_paused = true)]
    async fn a_full_outbox_delays_no_suspension_and_the_removal_is_announced_later() {
        let memory = create_store(3, 2);
        let realm = RealmId::parse("vo").unwrap();
        run_now(&memory).await;
        let changed = memory.run(|tx| {
            let row = Realm { removal_days: 30, ..realm::get(tx, &realm)?.unwrap().row };
            tx.put::<Realms>(realm.clone(), row)?.unwrap();
            let anna = unchecked::user::get(tx, &realm, UserId([0; 16]))?.unwrap();
            let emails = vec![Email { value: "anna@example.org".into(), ..Email::default() }];
            tx.put::<Users>(anna.key, User { emails, ..anna.row })?.unwrap();
            Ok(TxDecision::Commit(()))
        });
        changed.unwrap();
        memory.set_now(NOW.plus_ms(7 * DAY_MS));
        let ctx = JobContext::for_test(&memory, LifecycleJob::NAME);
        let full = Some(Priority::Urgent);
        for (rejects, held_realms, emails) in [(full, 0, 0), (full, 1, 0), (None, 0, 1)] {
            let limit = LimitChange { queue: Queue::emails(&realm), rejected_priority: rejects };
            memory.run(|tx| outbox::apply_limit_change(tx, &limit)).unwrap();
            LifecycleJob::default().run_round(&ctx).await;
            let written = memory
                .with_view(|view| outbox::list(view, MessageKind::Mail, MessageState::ALL, 9, &Caller::system()))
                .unwrap();
            assert_eq!(
                (count_active_users(&memory), ctx.metrics.held_realms(LifecycleJob::NAME), written.len()),
                (1, held_realms, emails)
            );
        }
    }

    #[tokio::test(start_paused = true)]
    async fn few_users_are_suspended_without_approval() {
        let memory = create_store(20, 10);
        run_now(&memory).await;
        memory.set_now(NOW.plus_ms(7 * DAY_MS));
        assert_eq!((run_now(&memory).await, count_active_users(&memory)), (0, 10));
        let emails = memory
            .with_view(|view| outbox::list(view, MessageKind::Mail, MessageState::ALL, 9, &Caller::system()))
            .unwrap();
        assert!(emails.is_empty(), "no user has an email address");
    }
}
