//! Lifecycle actions for user accounts.

use raft_store_core::{Abort, Read as _, Stored, Tx};
use serde_json::{Value, json};
use woad_identity::access::{self, Right};
use woad_identity::domain::{self, user as people};
use woad_identity::ending::{self, Cause, Ending, Endings, STAGE_LABELS, Stage, Whose, is_of_stage};
use woad_identity::realm::Realms;
use woad_identity::user::{self, DeleteUserError, Label, Provenance, StatusError, UserPatch, Users};
use woad_identity::{Caller, UserId};

use super::next::Days;
use super::{NotTaken, Step, case, mail};
use crate::day::{last_day, last_whole_day};
use crate::letter::{self, Letter, To};

/// The stage that an action starts.
struct Begun {
    stage: Stage,
    cause: Cause,
    /// When the stage ends, in cluster time in ms; zero if it lasts indefinitely.
    until_ms: u64,
    /// The email that announces the stage.
    letter: Option<(Letter, Value)>,
}

fn begun(step: Step, days: Days, now: u64, realm: &Stored<Realms>, person: &Stored<Users>) -> Option<Begun> {
    let (user, end_ms) = (&person.row.user_name, person.row.end_time_ms);
    let help = Some(&realm.row.support_mail).filter(|help| !help.is_empty());
    let values = |until: String| json!({ "user": user, "until": until, "help": help });
    Some(match step {
        Step::Announce => Begun {
            stage: Stage::Announced,
            cause: Cause::EndDate,
            until_ms: end_ms,
            letter: Some((Letter::AccountEnds, values(last_day(end_ms)))),
        },
        Step::Warn(cause) => {
            let until_ms = now + days.grace_ms(cause);
            let until = last_whole_day(until_ms);
            let letter = match cause {
                Cause::EndDate => (Letter::AccountInGrace, values(until)),
                Cause::Unused => {
                    let (days, link) = (days.unused, letter::address(&realm.row, "/account"));
                    let values = json!({ "user": user, "days": days, "until": until, "help": help, "link": link });
                    (Letter::AccountUnused, values)
                }
            };
            Begun { stage: Stage::PendingSuspension, cause, until_ms, letter: Some(letter) }
        }
        Step::Suspend(cause) | Step::AnnounceRemoval(cause) => {
            let until_ms = Some(days.removal_ms()).filter(|ms| *ms != 0).map(|ms| now + ms);
            let stage = if until_ms.is_some() { Stage::PendingRemoval } else { Stage::Suspended };
            let unused = cause == Cause::Unused;
            let values = json!({ "user": user, "unused": unused, "kept": until_ms.map(last_whole_day), "help": help });
            Begun { stage, cause, until_ms: until_ms.unwrap_or(0), letter: Some((Letter::AccountEnded, values)) }
        }
        Step::Keep(cause) => Begun { stage: Stage::Suspended, cause, until_ms: 0, letter: None },
        Step::Remove(_) | Step::PutOff | Step::Forget => return None,
    })
}

/// Applies an action if it is still due. Inner: see [`NotTaken`]. After an inner error or a result of `false`, the
/// transaction must not be committed.
pub(super) fn take(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    id: UserId,
    step: Step,
    random: [u8; 10],
    caller: &Caller,
) -> Result<Result<bool, NotTaken>, Abort> {
    let allowed = access::may(tx, &realm.key, caller, Right::Administer)?;
    let Some(person) = people::get(tx, &realm.key, id)? else { return Ok(Ok(false)) };
    let case = case::of_person(tx, realm, &person)?;
    if case.next() != Some(step) {
        return Ok(Ok(false));
    }
    if step == Step::PutOff {
        let ending = ending::put_off(tx, &realm.key, &Whose::Person(id))?;
        show(tx, realm, &person, ending.as_ref(), caller)?;
        return Ok(Ok(true));
    }
    let (now, to, topic) = (tx.now().0, To::person(&person.row), format!("end {id}"));
    let Some(mut begun) = begun(step, case.days, now, realm, &person) else {
        if step == Step::Forget {
            ending::forget(tx, &realm.key, Whose::Person(id))?;
            show(tx, realm, &person, None, caller)?;
            return Ok(Ok(true));
        }
        let letter = (Letter::AccountRemoved, json!({ "user": person.row.user_name }));
        let _goes_on_without = mail::send(tx, realm, letter, to.as_ref(), &topic, random)?;
        return Ok(match user::delete(tx, &realm.key, id, caller)?.into_inner() {
            Ok(()) => Ok(true),
            Err(DeleteUserError::LastAdministrator) => Err(NotTaken::LastAdministrator),
            Err(DeleteUserError::NotFound) => Ok(false),
        });
    };
    let message = match begun.letter.take() {
        Some(letter) => match mail::send(tx, realm, letter, to.as_ref(), &topic, random)? {
            Ok(message) => message,
            // The days until removal start with a later action, which queues the email.
            Err(_) if step.ends() => {
                (begun.stage, begun.until_ms) = (Stage::Suspended, 0);
                None
            }
            Err(full) => return Ok(Err(full.into())),
        },
        None => None,
    };
    if matches!(step, Step::Suspend(_)) {
        match user::set_status(tx, &realm.key, id, false, caller)?.into_inner() {
            Ok(_) => {}
            Err(StatusError::LastAdministrator) => return Ok(Err(NotTaken::LastAdministrator)),
            Err(StatusError::NotFound | StatusError::Owned(_)) => return Ok(Ok(false)),
        }
    }
    let ending = Ending::new(begun.stage, begun.cause, now).told(begun.until_ms, message);
    show(tx, realm, &person, Some(&ending), caller)?;
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Endings>((realm.key.clone(), Whose::Person(id)), ending)?;
    let changes = json!({
        "kind": "account", "stage": begun.stage.name(), "cause": begun.cause.name(), "until_ms": begun.until_ms,
    });
    domain::record(tx, &allowed, "ending.stage", &id.to_string(), changes)?;
    Ok(Ok(true))
}

/// Sets INDIGO IAM's lifecycle labels for a stage, or removes them. If the record has no room for more labels, the
/// lifecycle continues without them.
fn show(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    person: &Stored<Users>,
    ending: Option<&Ending>,
    caller: &Caller,
) -> Result<(), Abort> {
    let mut labels: Vec<Label> = person.row.labels.iter().filter(|label| !is_of_stage(label)).cloned().collect();
    if let Some(ending) = ending {
        let day = last_whole_day(ending.until_ms);
        let shown = match ending.stage()? {
            // INDIGO IAM has no such stage.
            Stage::Announced => None,
            Stage::PendingSuspension => Some(("PENDING_SUSPENSION", format!("works until {day}"))),
            Stage::Suspended => Some(("SUSPENDED", "suspended".to_owned())),
            Stage::PendingRemoval => Some(("PENDING_REMOVAL", format!("kept until {day}"))),
        };
        if let Some((status, text)) = shown {
            let values = [status.to_owned(), ending.since_ms.to_string(), text];
            let label = |(name, value): (&str, String)| Label { prefix: String::new(), name: name.to_owned(), value };
            labels.extend(STAGE_LABELS.into_iter().zip(values).map(label));
        }
    }
    if labels != person.row.labels {
        let patch = UserPatch { labels: Some(labels), ..UserPatch::default() };
        let _goes_on_without =
            user::update(tx, realm, person.key.1, &patch, None, Provenance::Administrator, caller)?.into_inner();
    }
    Ok(())
}
