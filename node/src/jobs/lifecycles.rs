//! Expires accounts whose end time has passed, and unused accounts and clients: see [`woad_enrolment::lifecycle`].

use std::collections::BTreeSet;
use std::time::{Duration, Instant, SystemTime};

use raft_store_core::{Freshness, StoreError, Stored, TxDecision, View};
use woad_enrolment::lifecycle::{self, Due, NotTaken, Tally};
use woad_identity::ending::Whose;
use woad_identity::outbox::{self, OutboxError};
use woad_identity::realm::{self, Realms};

use super::{Job, Work};

/// The minimum delay between the end of one run and the start of the next, by the wall clock.
const LOOK: Duration = Duration::from_secs(60);
/// The delay is also at least this multiple of the run's scan time, because stages last for days and the node has other
/// work.
const RESTS: u32 = 20;
/// The number of users that are examined together, which takes about 10 ms.
const PAGE: usize = 1000;
/// The pause between pages, to keep request latency low.
const PAUSE: Duration = Duration::from_millis(100);

/// The job that warns, suspends and removes expired or unused accounts and clients.
#[derive(Default)]
pub(super) struct Lifecycles {
    /// When the last run finished, and the delay until the next one.
    last: Option<(SystemTime, Duration)>,
}

/// An error that interrupts a run. The next run continues the work.
#[derive(Debug, thiserror::Error)]
enum Unfinished {
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error("the system's random number generator is unavailable")]
    NoRandomness,
    #[error(transparent)]
    NotTaken(#[from] NotTaken),
    #[error("this node is no longer the leader")]
    Over,
}

impl Job for Lifecycles {
    const NAME: &'static str = "lifecycle";
    // Short, so that a change of the wall clock is noticed soon.
    const EVERY: Duration = Duration::from_secs(2);

    async fn round(&mut self, work: &Work) {
        let now = SystemTime::now();
        if self.last.is_some_and(|(last, rest)| now.duration_since(last).is_ok_and(|past| past < rest)) {
            return;
        }
        let request = work.request();
        let found = work.store().view(&request, Freshness::Local, |view| {
            let mut all = Vec::new();
            for realm in realm::list(view)? {
                if lifecycle::is_on(view, &realm)? {
                    all.push(realm);
                }
            }
            Ok(all)
        });
        let Ok(found) = found.await else { return work.failed() };
        let (mut waiting, mut held, mut scan_time) = (0, BTreeSet::new(), Duration::ZERO);
        for realm in found.answer {
            match run(work, &realm).await {
                Ok(summary) => {
                    waiting += summary.awaiting_approval;
                    scan_time += summary.scan_time;
                    held.extend(summary.is_held.then_some(realm.key));
                }
                Err(Unfinished::Over) => return,
                Err(error) => {
                    tracing::warn!(%error, realm = %realm.key, "failed to process all account expiries; will retry");
                    work.failed();
                }
            }
        }
        work.report_held(held);
        work.metrics.ends_waiting.set(i64::try_from(waiting).unwrap_or(i64::MAX));
        self.last = Some((SystemTime::now(), LOOK.max(scan_time * RESTS)));
    }
}

/// The result of a run over one realm.
struct RunSummary {
    /// Suspensions and removals that wait for an administrator's approval.
    awaiting_approval: usize,
    /// Whether a step waits for room in the outbox.
    is_held: bool,
    /// How long it took to read all users and clients.
    scan_time: Duration,
}

/// Scans all users and clients of a realm, and applies the steps that are due.
async fn run(work: &Work, realm: &Stored<Realms>) -> Result<RunSummary, Unfinished> {
    let (mut due, mut people, mut clients) = (Vec::new(), Tally::default(), Tally::default());
    let (by, began) = (work.caller(), Instant::now());
    let mut after = None;
    loop {
        let page = look(work, |view| lifecycle::people(view, realm, after, PAGE, &by)).await?;
        due.extend(page.due);
        people.add(page.tally);
        after = page.next;
        if after.is_none() {
            break;
        }
    }
    let mut after = None;
    loop {
        let page = look(work, |view| lifecycle::clients(view, realm, after.as_ref(), &by)).await?;
        due.extend(page.due);
        clients.add(page.tally);
        after = page.next;
        if after.is_none() {
            break;
        }
    }
    let scan_time = began.elapsed();
    // Suspensions and removals first, then warnings, then reminders.
    due.sort_by_key(|due| due.step.required_email());
    let mut is_held = false;
    for due in due {
        let tally = if matches!(due.whose, Whose::Person(_)) { people } else { clients };
        if due.step.ends() && !due.approved && tally.is_too_many() {
            continue;
        }
        match take(work, realm, &due).await {
            // The next run finds them again.
            Ok(()) | Err(Unfinished::NotTaken(NotTaken::LastAdministrator)) => {}
            // The remaining steps need emails that are no more urgent than this one.
            Err(Unfinished::NotTaken(NotTaken::Mail(OutboxError::Full))) => {
                is_held = true;
                break;
            }
            Err(error) => return Err(error),
        }
    }
    let random = work.services.random().map_err(|_| Unfinished::NoRandomness)?;
    let waiting = people.waiting() + clients.waiting();
    let request = work.request();
    let asked = work.store().transact(&request, |tx| match realm::get(tx, &realm.key)? {
        Some(realm) if waiting != 0 => lifecycle::ask(tx, &realm, people, clients, random, &by),
        Some(realm) => lifecycle::settle(tx, &realm, &by),
        None => Ok(TxDecision::NoWrite(())),
    });
    asked.await?;
    Ok(RunSummary { awaiting_approval: waiting, is_held, scan_time })
}

async fn look<T: Send>(
    work: &Work,
    look: impl FnMut(&View<'_>) -> Result<T, raft_store_core::Abort> + Send,
) -> Result<T, Unfinished> {
    if work.is_over() {
        return Err(Unfinished::Over);
    }
    let seen = work.store().view(&work.request(), Freshness::Local, look).await?.answer;
    tokio::time::sleep(PAUSE).await;
    Ok(seen)
}

async fn take(work: &Work, realm: &Stored<Realms>, due: &Due) -> Result<(), Unfinished> {
    if work.is_over() {
        return Err(Unfinished::Over);
    }
    let (random, by) = (work.services.random().map_err(|_| Unfinished::NoRandomness)?, work.caller());
    let request = work.request();
    if let Some(priority) = due.step.required_email() {
        let has_room = |view: &View<'_>| outbox::has_room_for_email(view, &realm.key, priority);
        if !work.store().view(&request, Freshness::Local, has_room).await?.answer {
            return Err(NotTaken::Mail(OutboxError::Full).into());
        }
    }
    let taken = work.store().transact(&request, |tx| match realm::get(tx, &realm.key)? {
        Some(realm) => lifecycle::take(tx, &realm, due, random, &by),
        None => Ok(TxDecision::NoWrite(Ok(false))),
    });
    if taken.await?.answer? {
        work.done();
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use raft_store_core::Timestamp;
    use raft_store_core::memory::MemoryStore;
    use woad_identity::outbox::{Kind, LimitChange, Priority, Queue, State};
    use woad_identity::realm::Realm;
    use woad_identity::user::{Email, User, Users};
    use woad_identity::{Caller, RealmId, UserId, domain, user};

    use super::*;

    const DAY_MS: u64 = 86_400_000;
    const NOW: Timestamp = Timestamp(1_800_000_000_000);

    /// Creates a realm with a grace period of one week and the given number of users, some of whom have just expired.
    fn world(people: u32, ended: u32) -> std::sync::Arc<MemoryStore> {
        let memory = MemoryStore::new(NOW, woad_identity::tables());
        let realm = RealmId::parse("vo").unwrap();
        let put = memory.run(|tx| {
            let row = Realm { issuer: "https://iam.example.org/".into(), end_grace_days: 7, ..Realm::default() };
            tx.put::<Realms>(realm.clone(), row)?.unwrap();
            Ok(TxDecision::Commit(()))
        });
        put.unwrap();
        for first in (0..people).step_by(100) {
            let put = memory.run(|tx| {
                for number in first..people.min(first + 100) {
                    let end_time_ms = if number < ended { NOW.0 - 1 } else { 0 };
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

    fn active(memory: &MemoryStore) -> usize {
        let realm = RealmId::parse("vo").unwrap();
        let all = memory.look(|view| view.scan::<Users>(&realm, None, 9_999)).unwrap();
        all.iter().filter(|one| one.row.status().unwrap() == user::Status::Active).count()
    }

    async fn run_now(memory: &std::sync::Arc<MemoryStore>) -> i64 {
        let work = Work::on(memory, Lifecycles::NAME);
        // Starts with a fresh job, as a new leader does.
        Lifecycles::default().round(&work).await;
        assert_eq!(work.metrics.steps(Lifecycles::NAME, "failed"), 0);
        work.metrics.ends_waiting.get()
    }

    /// A directory that responds with "success" and no entries must not expire every account.
    #[tokio::test(start_paused = true)]
    async fn a_run_that_would_end_many_touches_nobody_and_asks() {
        let memory = world(1_000, 300);
        assert_eq!((run_now(&memory).await, active(&memory)), (0, 1_000), "all are warned");
        memory.set_now(NOW.plus_ms(7 * DAY_MS));
        assert_eq!((run_now(&memory).await, active(&memory)), (300, 1_000));
        assert_eq!((run_now(&memory).await, active(&memory)), (300, 1_000));

        let realm = RealmId::parse("vo").unwrap();
        let by = Caller::system();
        let all = memory.look(|view| lifecycle::list(view, &realm, None, 9_999, &by)).unwrap();
        assert!(all.len() == 300 && all.iter().all(|one| one.waits));
        let ends: Vec<_> = all.into_iter().map(|one| (one.whose, one.stage)).collect();
        assert_eq!(memory.run(|tx| lifecycle::approve(tx, &realm, &ends, &by)).unwrap(), 300);
        assert_eq!((run_now(&memory).await, active(&memory)), (0, 700));
    }

    #[tokio::test(start_paused = true)]
    async fn a_full_outbox_delays_no_suspension_and_the_removal_is_announced_later() {
        let (memory, realm) = (world(3, 2), RealmId::parse("vo").unwrap());
        run_now(&memory).await;
        let changed = memory.run(|tx| {
            let row = Realm { removal_days: 30, ..realm::get(tx, &realm)?.unwrap().row };
            tx.put::<Realms>(realm.clone(), row)?.unwrap();
            let anna = domain::user::get(tx, &realm, UserId([0; 16]))?.unwrap();
            let emails = vec![Email { value: "anna@example.org".into(), ..Email::default() }];
            tx.put::<Users>(anna.key, User { emails, ..anna.row })?.unwrap();
            Ok(TxDecision::Commit(()))
        });
        changed.unwrap();
        memory.set_now(NOW.plus_ms(7 * DAY_MS));
        let work = Work::on(&memory, Lifecycles::NAME);
        let full = Some(Priority::Urgent);
        for (rejects, held, emails) in [(full, 0, 0), (full, 1, 0), (None, 0, 1)] {
            let limit = LimitChange { queue: Queue::emails(&realm), rejects };
            memory.run(|tx| outbox::change_limit(tx, &limit)).unwrap();
            Lifecycles::default().round(&work).await;
            let written = memory.look(|view| outbox::list(view, Kind::Mail, State::ALL, 9, &Caller::system())).unwrap();
            assert_eq!((active(&memory), work.metrics.held_realms(Lifecycles::NAME), written.len()), (1, held, emails));
        }
    }

    #[tokio::test(start_paused = true)]
    async fn few_are_suspended_without_a_question() {
        let memory = world(20, 10);
        run_now(&memory).await;
        memory.set_now(NOW.plus_ms(7 * DAY_MS));
        assert_eq!((run_now(&memory).await, active(&memory)), (0, 10));
        let mails = memory.look(|view| outbox::list(view, Kind::Mail, State::ALL, 9, &Caller::system())).unwrap();
        assert!(mails.is_empty(), "nobody here has an address");
    }
}
