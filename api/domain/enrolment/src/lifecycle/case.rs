//! Loads the facts that determine the next lifecycle action.

use raft_store_core::{Abort, Read, Stored};
use woad_identity::access::{Right, see};
use woad_identity::client::Clients;
use woad_identity::domain::user::{has_ended, last_login};
use woad_identity::ending::{self, Whose, is_exempt};
use woad_identity::last_use::{self, Moment};
use woad_identity::realm::{Realm, Realms};
use woad_identity::user::{Status, Users};
use woad_identity::{Caller, RealmId};

use super::next::{Case, Days, Known};

fn known(read: &impl Read, realm: &RealmId, whose: &Whose) -> Result<Option<Known>, Abort> {
    let Some(ending) = ending::get(read, realm, whose)? else { return Ok(None) };
    Ok(Some(Known {
        stage: ending.stage()?,
        cause: ending.cause()?,
        until_ms: ending.until_ms,
        is_due: ending::is_due(read, realm, &ending)?,
        is_late: ending::is_late(read, realm, &ending)?,
        approved: ending.approved,
    }))
}

impl Days {
    pub(super) const fn of_people(realm: &Realm) -> Self {
        Self { grace: realm.end_grace_days, removal: realm.removal_days, unused: realm.unused_account_days }
    }

    pub(super) const fn of_clients(realm: &Realm) -> Self {
        Self { unused: realm.unused_client_days, ..Self::of_people(realm) }
    }
}

/// Loads the lifecycle state of a user's account.
pub(super) fn of_person(read: &impl Read, realm: &Stored<Realms>, person: &Stored<Users>) -> Result<Case, Abort> {
    let (row, id, now) = (&person.row, person.key.1, read.now());
    let days = Days::of_people(&realm.row);
    let works = row.status()? == Status::Active && (!has_ended(row, now) || ending::works_on(read, person)?);
    let idle_since_ms = if days.unused == 0 {
        now.0
    } else {
        let seen = [last_login(read, &realm.key, id)?, last_use::at(read, &realm.key, Moment::Used(id))?];
        let seen = seen.into_iter().flatten().map(|at| at.0).max().unwrap_or_default();
        let known_since = last_use::known_since(read, &realm.key, Moment::AccountsWatched)?.0;
        // A user who was resumed gets the full number of days again.
        seen.max(row.created_ms).max(row.status_changed_ms).max(known_since)
    };
    Ok(Case {
        now: now.0,
        days,
        end_ms: row.end_time_ms,
        idle_since_ms,
        works,
        is_exempt: is_exempt(&row.labels),
        ending: known(read, &realm.key, &Whose::Person(id))?,
    })
}

/// Loads the lifecycle state of a client. Two kinds of client are exempt: one that expires automatically when unused
/// needs no email, and one without owners or contacts has no one who could say what it is for.
pub(super) fn of_client(
    read: &impl Read,
    realm: &Stored<Realms>,
    client: &Stored<Clients>,
    caller: &Caller,
) -> Result<Case, Abort> {
    let seen = see(read, &realm.key, caller, Right::ReadRealm)?;
    let (row, id, days) = (&client.row, &client.key.1, Days::of_clients(&realm.row));
    let known_since =
        if days.unused == 0 { read.now() } else { last_use::known_since(read, &realm.key, Moment::ClientsWatched)? };
    let goes_by_itself = seen.registration(id)?.is_some_and(|registration| registration.ends_ms != 0);
    Ok(Case {
        now: read.now().0,
        days,
        end_ms: 0,
        idle_since_ms: row.last_used_ms.max(row.created_ms).max(row.status_changed_ms).max(known_since.0),
        works: row.active,
        is_exempt: goes_by_itself || (row.contacts.is_empty() && seen.owners(id)?.is_empty()),
        ending: known(read, &realm.key, &Whose::Client(id.clone()))?,
    })
}
