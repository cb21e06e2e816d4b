//! Expires accounts whose end time has passed, and unused accounts and clients: see [`woad_enrolment::account_expiry`].

use std::time::{Duration, SystemTime};

use raft_store_core::{StoreError, StoredRecord, TxDecision};
use woad_enrolment::account_expiry::{self, DueAction, ExpiryFindings, ExpiryScan, LifecycleActionError, UnusedUsers};
use woad_identity::RealmId;
use woad_identity::events::outbox::{self, OutboxError};
use woad_identity::lifecycle::expiry::LifecycleSubject;
use woad_identity::realms::realm::{self, Realms};

use super::{JobContext, RealmJob};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::jobs::lifecycles";

/// The minimum delay between the end of one run and the start of the next, by the wall clock.
const MIN_RUN_INTERVAL: Duration = Duration::from_secs(60);
/// The delay is also at least this long for each user and client that the run examined, because stages last for days
/// and the node has other work.
const DELAY_PER_CANDIDATE: Duration = Duration::from_millis(2);

/// The job that warns, suspends and removes expired or unused accounts and clients.
#[derive(Default)]
pub(super) struct LifecycleJob {
    /// When the last run finished.
    last_run: Option<SystemTime>,
    /// The number of candidates that the last scan examined.
    candidate_count: u32,
    unused_users: UnusedUsers,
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

impl RealmJob for LifecycleJob {
    const NAME: &'static str = "lifecycle";
    // Short, so that a change of the wall clock is noticed soon.
    const INTERVAL: Duration = Duration::from_secs(2);

    async fn run_round(&mut self, ctx: &JobContext, realm: &RealmId) -> Result<(), StoreError> {
        let delay = MIN_RUN_INTERVAL.max(DELAY_PER_CANDIDATE * self.candidate_count);
        if self.last_run.is_some_and(|last| SystemTime::now().duration_since(last).is_ok_and(|idle| idle < delay)) {
            return Ok(());
        }
        let enabled = ctx.read(|view| {
            let Some(stored) = realm::get(view, realm)? else { return Ok(None) };
            Ok(account_expiry::is_enabled(view, &stored)?.then_some(stored))
        });
        let result = if let Some(stored) = enabled.await? {
            self.run(ctx, &stored).await
        } else {
            *self = Self::default();
            ctx.report_backpressure(realm, false);
            ctx.metrics.expiries_awaiting_approval.set(realm, 0);
            Ok(())
        };
        self.last_run = Some(SystemTime::now());
        match result {
            Ok(()) | Err(LifecycleRunError::Cancelled) => {}
            Err(LifecycleRunError::Store(error)) => return Err(error),
            Err(error) => {
                tracing::warn!(target: LOG_TARGET, %error, %realm, "failed to process all account expiries; will retry");
                ctx.record_failure();
            }
        }
        Ok(())
    }
}

impl LifecycleJob {
    /// Finds the steps that are due in a realm, and applies them.
    async fn run(&mut self, ctx: &JobContext, realm: &StoredRecord<Realms>) -> Result<(), LifecycleRunError> {
        let ExpiryFindings { due: mut due_actions, users, clients, .. } = self.scan(ctx, realm).await?;
        // Suspensions and removals first, then warnings, then reminders.
        due_actions.sort_by_key(|due| due.action.required_email());
        let mut is_held = false;
        let mut first_error = None;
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
                Err(LifecycleRunError::Store(error)) if !is_outage(&error) => first_error = first_error.or(Some(error)),
                Err(error) => return Err(error),
            }
        }
        let random = ctx.services.random().map_err(|_| LifecycleRunError::NoRandomness)?;
        let waiting = users.awaiting_approval() + clients.awaiting_approval();
        let caller = ctx.caller();
        let request = ctx.request();
        let recorded = ctx.store().transact(&request, |tx| match realm::get(tx, &realm.key)? {
            Some(realm) if waiting != 0 => {
                account_expiry::request_approval(tx, &realm, users, clients, random, &caller)
            }
            Some(realm) => account_expiry::clear_approval_request(tx, &realm, &caller),
            None => Ok(TxDecision::NoWrite(())),
        });
        recorded.await?;
        ctx.report_backpressure(&realm.key, is_held);
        ctx.metrics.expiries_awaiting_approval.set(&realm.key, waiting);
        first_error.map_or(Ok(()), |error| Err(LifecycleRunError::Store(error)))
    }

    async fn scan(
        &mut self,
        ctx: &JobContext,
        realm: &StoredRecord<Realms>,
    ) -> Result<ExpiryFindings, LifecycleRunError> {
        let lists = ctx.wait_for_lists(&realm.key).await?;
        let previous = &self.unused_users;
        let mut scan = ctx.read(move |view| ExpiryScan::start(view, realm, &lists, previous)).await?;
        let caller = ctx.caller();
        while ctx.scan_step(|view| scan.step(view, realm, &caller)).await? {
            if ctx.is_cancelled() {
                return Err(LifecycleRunError::Cancelled);
            }
        }
        self.candidate_count = u32::try_from(scan.examined_candidates()).unwrap_or(u32::MAX);
        let (findings, unused_users) = scan.finish();
        self.unused_users = unused_users;
        Ok(findings)
    }
}

/// Returns whether an error affects all steps. Any other may be caused by one account or client, which must not block
/// the rest.
const fn is_outage(error: &StoreError) -> bool {
    matches!(error, StoreError::Unavailable { .. } | StoreError::OutcomeUnknown { .. } | StoreError::Full)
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
    if let Some(priority) = due_action.action.required_email()
        && !ctx.read(|view| outbox::has_room_for_email(view, &realm.key, priority)).await?
    {
        return Err(LifecycleActionError::Outbox(OutboxError::Full).into());
    }
    let request = ctx.request();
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
    use woad_identity::{Caller, UserId, unchecked};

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
        LifecycleJob::default().run_round(&ctx, &RealmId::parse("vo").unwrap()).await.unwrap();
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
            LifecycleJob::default().run_round(&ctx, &realm).await.unwrap();
            let written = memory
                .with_view(|view| outbox::list(view, MessageKind::Mail, MessageState::ALL, 9, &Caller::system()))
                .unwrap();
            assert_eq!(
                (count_active_users(&memory), ctx.metrics.held_realms(LifecycleJob::NAME), written.len()),
                (1, held_realms, emails)
            );
        }
    }

    /// The share is that of all users, although only those who expire are examined.
    #[tokio::test(start_paused = true)]
    async fn five_percent_of_the_users_are_suspended_without_approval() {
        let memory = create_store(400, 20);
        run_now(&memory).await;
        memory.set_now(NOW.plus_ms(7 * DAY_MS));
        assert_eq!((run_now(&memory).await, count_active_users(&memory)), (0, 380));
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
