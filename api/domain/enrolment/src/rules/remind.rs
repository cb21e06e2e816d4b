//! Goes through all people of a realm, and tells those whose turn it is.
//!
//! A run covers a stretch of time, from the end of the last one to its own beginning. Each reminder lies in one of them. How far a run
//! is stands in the transaction of the mails, so that nobody is told twice, whatever becomes of the node that runs it.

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

/// From one run to the next, in ms. With new rules one begins at once.
const EVERY_MS: u64 = 3_600_000;
/// People who are read at once.
const PIECE: usize = 500;
/// People that one step looks at, and those whom it tells: each mail is some ten mutations of the 1024 that a transaction may hold.
const LOOKED_AT: usize = 2_000;
const TOLD: usize = 50;

/// A part of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// From where it goes on: another node may have done so meanwhile.
    before: Option<Reminded>,
    /// The run that it belongs to.
    run: Reminded,
    /// Whom it tells.
    people: Vec<UserId>,
    /// The last person looked at; `None`: there are no more.
    after: Option<UserId>,
}

/// What is to be done next for a realm; `None`: nothing now.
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

/// The run that goes on, or begins now.
fn run(rules: &Rules, before: Option<&Reminded>, now: u64) -> Option<Reminded> {
    let through_ms = match before {
        Some(running) if running.to_ms != 0 => return Some(running.clone()),
        Some(done) => done.through_ms,
        None => rules.terms.since_ms.saturating_sub(1),
    };
    // Where signatures never end, nobody's turn comes after the date by which all have to sign.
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

/// Tells the people of a step, and says how many. `random` makes the mails' ids.
///
/// # Errors
/// Inner: the outbox is full. Those who were told are noted, the others have their turn once there is room.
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
                // An address that no mail server takes stops nobody else.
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

/// Notes who was told before there was no more room.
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
