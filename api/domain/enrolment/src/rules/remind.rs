//! Scans all users of a realm and sends the AUP reminders that are due.
//!
//! A run covers the time from the end of the previous run to its own start, so each reminder belongs to exactly one
//! run. Progress is stored in the same transaction as the emails, so no user is notified twice, even if the node fails.

use raft_store_core::{Abort, Read, Stored, Tx, TxDecision, View};
use woad_identity::domain::user;
use woad_identity::outbox::{OutboxError, Priority};
use woad_identity::realm::{self, Realms};
use woad_identity::rules::{self, Reminded, RuleReminders, Rules};
use woad_identity::user::User;
use woad_identity::{Decided, RealmId, UserId};

use super::{Notice, mail};
use crate::forgotten_password::is_offered;
use crate::several::nth;

/// The interval between runs, in ms. A new AUP starts a run immediately.
const EVERY_MS: u64 = 3_600_000;
/// The number of users that are read at a time.
const PIECE: usize = 500;
/// The maximum number of users that one batch scans, and the maximum that it notifies. Each email takes about ten of
/// the 1024 mutations that a transaction may hold.
const LOOKED_AT: usize = 2_000;
const TOLD: usize = 50;

/// One batch of an AUP reminder run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// The stored progress that this batch continues from. Another node may have advanced it in the meantime.
    before: Option<Reminded>,
    /// The run that the batch belongs to.
    run: Reminded,
    /// The users to notify.
    people: Vec<UserId>,
    /// The last user scanned, or `None` if there are no more.
    after: Option<UserId>,
}

/// Returns the next batch for a realm, or `None` if nothing is due.
///
/// # Errors
/// When storage fails.
pub fn next(view: &View<'_>, realm: &RealmId) -> Result<Option<Step>, Abort> {
    let sends = realm::get(view, realm)?.is_some_and(|realm| is_offered(&realm.row));
    let Some(rules) = rules::get(view, realm)?.filter(|_| sends) else { return Ok(None) };
    let before = view.get::<RuleReminders>(realm)?.map(|stored| stored.row);
    let Some(run) = run(&rules, before.as_ref(), view.now().0) else { return Ok(None) };
    let mut after = <[u8; 16]>::try_from(run.after.as_slice()).ok().map(UserId);
    let (mut people, mut looked_at) = (Vec::new(), 0);
    while looked_at < LOOKED_AT && people.len() < TOLD {
        let some = user::list(view, realm, after, PIECE)?;
        if some.is_empty() {
            after = None;
            break;
        }
        for person in some {
            after = Some(person.key.1);
            looked_at += 1;
            if due(view, &rules, &person.row, &run).is_some() {
                people.push(person.key.1);
            }
            if people.len() == TOLD {
                break;
            }
        }
    }
    Ok(Some(Step { before, run, people, after }))
}

/// Returns the run that is in progress, or a new one if it is due.
fn run(rules: &Rules, before: Option<&Reminded>, now: u64) -> Option<Reminded> {
    let through_ms = match before {
        Some(running) if running.to_ms != 0 => return Some(running.clone()),
        Some(done) => done.through_ms,
        None => rules.terms.since_ms.saturating_sub(1),
    };
    // If signatures never expire, no reminder is due after the deadline for signing.
    if rules.terms.validity_days == 0 && through_ms >= rules.terms.until_ms {
        return None;
    }
    let is_time = now >= through_ms.saturating_add(EVERY_MS) || rules.terms.since_ms > through_ms;
    is_time.then_some(Reminded { through_ms, to_ms: now, after: Vec::new() })
}

fn due(read: &impl Read, rules: &Rules, person: &User, run: &Reminded) -> Option<Notice> {
    let is_told = user::is_active(person, read.now()) && person.primary_email().is_some();
    Notice::due(rules, person, run.through_ms, run.to_ms).filter(|_| is_told)
}

/// Notifies the users in a batch and returns how many were notified. `random` is used for the emails' IDs.
///
/// # Errors
/// Inner: the outbox is full. Progress is saved for the users already notified, and the others follow once there is
/// room.
pub fn tell(tx: &mut Tx<'_>, realm: &RealmId, step: &Step, random: [u8; 10]) -> Decided<usize, OutboxError> {
    let before = tx.get::<RuleReminders>(realm)?.map(|stored| stored.row);
    let (Some(realm), Some(rules)) = (realm::get(tx, realm)?, rules::get(tx, realm)?) else {
        return Ok(TxDecision::NoWrite(Ok(0)));
    };
    if before != step.before {
        return Ok(TxDecision::NoWrite(Ok(0)));
    }
    let (mut told, mut last) = (0, None);
    for id in &step.people {
        if let Some(person) = user::get(tx, &realm.key, *id)?
            && let Some(notice) = due(tx, &rules, &person.row, &step.run)
        {
            match mail(tx, &realm, &person, notice, Priority::Bulk, nth(random, told))? {
                Err(OutboxError::Full) => return full(tx, &realm, step, last),
                // An undeliverable address does not block the other users.
                Ok(()) | Err(_) => told += 1,
            }
        }
        last = Some(*id);
    }
    let row = match step.after {
        Some(after) => Reminded { after: after.0.to_vec(), ..step.run.clone() },
        None => Reminded { through_ms: step.run.to_ms, ..Reminded::default() },
    };
    put(tx, &realm, row)?;
    Ok(TxDecision::Commit(Ok(told)))
}

/// Records which users were notified before the outbox became full.
fn full(tx: &mut Tx<'_>, realm: &Stored<Realms>, step: &Step, last: Option<UserId>) -> Decided<usize, OutboxError> {
    let Some(last) = last else { return Ok(TxDecision::NoWrite(Err(OutboxError::Full))) };
    put(tx, realm, Reminded { after: last.0.to_vec(), ..step.run.clone() })?;
    Ok(TxDecision::Commit(Err(OutboxError::Full)))
}

fn put(tx: &mut Tx<'_>, realm: &Stored<Realms>, row: Reminded) -> Result<(), Abort> {
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<RuleReminders>(realm.key.clone(), row)?;
    Ok(())
}
