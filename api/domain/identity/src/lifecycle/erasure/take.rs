//! Applies the steps of an erasure.

use raft_store_core::{Abort, Chain, Key as _, Read as _, Stored, TableId, Tx, TxDecision};
use serde_json::{Value, json};

use super::names::Names;
use super::record::{ErasedPeople, ErasedPerson, Removed, Traces};
use super::search::{Cleared, Goes};
use super::step::Step;
use super::{manager, sets};
use crate::access::Caller;
use crate::ids::{RealmId, UserId};
use crate::outbox::{Contents, MessageKey};
use crate::refresh::ExchangedOfUser;
use crate::tables::{OF_PEOPLE, OfPeople, REGISTRATION_REQUESTS, SEARCHES};
use crate::token::ConsentNotBefore;
use crate::user::{self, Purge};
use crate::{audit, event, tables};

/// Returns which of a table's records that mention the user are deleted, or `None` if the table is not scanned.
pub(super) fn goes(table: TableId, of_people: &OfPeople) -> Option<Goes> {
    match of_people {
        // Unsuccessful registration requests belong to no account, and are found by their email address.
        OfPeople::Removed(..) if table == REGISTRATION_REQUESTS => Some(Goes::WithAddress),
        OfPeople::Passing => Some(Goes::WithAddress),
        OfPeople::Ending => Some(Goes::All),
        OfPeople::Stays | OfPeople::Themselves => Some(Goes::None),
        OfPeople::Nobody | OfPeople::Removed(..) | OfPeople::Cursor => None,
    }
}

/// The result of a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Taken {
    /// More records remain: apply the same step again.
    Again,
    /// The step is complete: scan for the next one.
    Next,
}

/// Applies one step of an erasure. Safe to run twice, or on two nodes at once.
///
/// # Errors
/// When storage fails.
pub fn take(
    tx: &mut Tx<'_>,
    (realm, called): &(RealmId, UserId),
    step: &Step,
    caller: &Caller,
) -> Result<TxDecision<Taken>, Abort> {
    let at = (realm.clone(), *called);
    let Some(erased) = tx.get::<ErasedPeople>(&at)? else { return Ok(TxDecision::NoWrite(Taken::Next)) };
    let Some(names) = Names::of(&erased)? else { return Ok(TxDecision::NoWrite(Taken::Next)) };
    let mut row = erased.row.clone();
    let mut taken = Taken::Next;
    match step {
        Step::Records => {
            // Fails while that index is being filled after an upgrade, because it does not cover all refresh tokens
            // until then.
            tx.epoch::<ExchangedOfUser>(&(realm.clone(), names.id, 0))?;
            let purged = user::purge(tx, realm, names.id, &mut |table, count| row.count(name(table), count))?;
            if purged == Purge::More {
                taken = Taken::Again;
            }
        }
        Step::Table(number, keys) => {
            let (Some((table, of_people)), Some((_, search))) = (OF_PEOPLE.get(*number), SEARCHES.get(*number)) else {
                return Ok(TxDecision::NoWrite(Taken::Next));
            };
            let goes = goes(*table, of_people).unwrap_or(Goes::None);
            let mut cleared = 0;
            for key in keys {
                let became = (search.clear)(tx, key, &names, goes)?;
                cleared += usize::from(became != Cleared::No);
                // A message's content is stored separately, and cannot be found without the message.
                if became == Cleared::Removed && *table == tables::OUTBOX {
                    tx.delete::<Contents>(&MessageKey::from_bytes(key)?)?;
                }
                if became == Cleared::Renamed && *table == tables::USERS {
                    manager::forget(tx, key, names.called)?;
                }
            }
            row.count(search.name, cleared);
        }
        Step::Places(places, applications) => {
            let places = places.iter().map(ToString::to_string).collect();
            let applications = applications.iter().map(|id| id.0.to_vec()).collect();
            row.traces = row.traces.map(|traces| Traces { places, applications, ..traces });
        }
        Step::Events(chain, left) => {
            for (number, body) in left {
                audit::replace(tx, chain, *number, body.clone())?;
            }
            row.count("audit events", left.len());
        }
        Step::Markers(markers) => markers.iter().for_each(|marker| tx.forget_marker::<ConsentNotBefore>(marker)),
        Step::End => {
            sets::forget(tx, &erased, &names)?;
            (row.traces, row.done_ms) = (None, tx.now().0);
            let removed: Value =
                row.removed.iter().map(|Removed { what, count }| (what.clone(), json!(count))).collect();
            let chain = Chain::Realm(realm.to_string());
            event::record(tx, &chain, "user.erased", &called.to_string(), json!({ "removed": removed }), caller)?;
        }
    }
    write(tx, &erased, row)?;
    Ok(TxDecision::Commit(taken))
}

fn name(table: TableId) -> &'static str {
    SEARCHES.iter().find(|(id, _)| *id == table).map_or("", |(_, search)| search.name)
}

fn write(tx: &mut Tx<'_>, erased: &Stored<ErasedPeople>, row: ErasedPerson) -> Result<(), Abort> {
    if row != erased.row {
        // Cannot fail with `Taken`: the table has no unique index.
        let _ = tx.put::<ErasedPeople>(erased.key.clone(), row)?;
    }
    Ok(())
}
