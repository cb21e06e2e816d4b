//! The lifecycle of accounts whose end time passes, and of unused accounts and clients.
//!
//! | stage | starts | lasts |
//! |---|---|---|
//! | announced | [`NOTICE`] before the end time | until the end time |
//! | pending suspension | when the end time has passed and the realm has a grace period, or after the days without use | the grace period |
//! | suspended | after the grace period | indefinitely |
//! | pending removal | with the suspension, or later, if the realm removes expired accounts | the days until removal |
//!
//! Each stage starts with its email and lasts until the date that the email states. User records show the stage with
//! INDIGO IAM's labels. A full outbox delays warnings, but suspensions and removals go ahead without their email.
//! Without a grace period the end time takes effect by itself, and only the announcement and the removal remain.
//!
//! A job on the leader scans all users ([`people`]) and clients ([`clients`]) of a realm, page by page, and
//! [applies](take) the actions that are due. Before it suspends or removes many at once, it [asks](ask) the
//! administrators ([`Tally`]), who can [`approve`] or [`spare`] them.

mod ask;
mod case;
mod client;
mod decide;
mod list;
mod mail;
mod next;
mod person;
mod tally;

#[cfg(test)]
mod tests;

use std::time::Duration;

use raft_store_core::{Abort, Read as _, Stored, Tx, TxDecision, View};
use woad_identity::access::{self, Right};
use woad_identity::client::MAX_PAGE;
use woad_identity::ending::{self, Whose};
use woad_identity::outbox::OutboxError;
use woad_identity::realm::{Realm, Realms};
use woad_identity::{Caller, ClientId, Decided, UserId};

pub use ask::{ask, settle};
pub use decide::{SpareError, approve, spare};
pub use list::{Shown, list};
use next::Case;
pub use next::Step;
pub use tally::Tally;

/// How long before the end time the user is notified.
pub const NOTICE: Duration = Duration::from_secs(14 * 86_400);
/// The grace period in days for unused accounts and clients, if the realm has none after an end time.
pub const IDLE_GRACE_DAYS: u32 = 14;
/// Actions that fall due within this time count as one run, because a mass expiry takes several passes of the job.
const RUN_MS: u64 = 86_400_000;

/// A lifecycle action that is due.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Due {
    /// The account or client to act on.
    pub whose: Whose,
    /// The action to apply.
    pub step: Step,
    /// Whether an administrator has approved the action.
    pub approved: bool,
}

/// The result of scanning one page of a realm's users or clients.
#[derive(Clone, Debug)]
pub struct Page<Id> {
    /// The actions that are due.
    pub due: Vec<Due>,
    /// The number scanned, and how many of them are to be suspended or removed soon.
    pub tally: Tally,
    /// The cursor for the next page, or `None` if this was the last.
    pub next: Option<Id>,
}

/// An error from applying a lifecycle action. The action is retried later.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotTaken {
    /// The email that starts the stage cannot be queued.
    #[error(transparent)]
    Mail(#[from] OutboxError),
    /// The action would leave the realm without an administrator.
    #[error("the realm would be without an active administrator")]
    LastAdministrator,
}

/// Returns whether the realm has any lifecycle setting enabled, or still has records from when it did.
///
/// # Errors
/// When storage fails.
pub fn is_on(view: &View<'_>, realm: &Stored<Realms>) -> Result<bool, Abort> {
    let Realm { end_grace_days, removal_days, unused_account_days, unused_client_days, .. } = &realm.row;
    let on = [end_grace_days, removal_days, unused_account_days, unused_client_days].into_iter().any(|days| *days != 0);
    Ok(on || !ending::list(view, &realm.key, None, 1)?.is_empty())
}

/// Scans at most `limit` users of a realm, starting after `after`.
///
/// # Errors
/// When storage fails, or the caller may not see the users.
pub fn people(
    view: &View<'_>,
    realm: &Stored<Realms>,
    after: Option<UserId>,
    limit: usize,
    caller: &Caller,
) -> Result<Page<UserId>, Abort> {
    let people = access::see(view, &realm.key, caller, Right::ReadRealm)?.users(after, limit)?;
    let mut page = Page { due: Vec::new(), tally: Tally::default(), next: None };
    for person in &people {
        page.note(Whose::Person(person.key.1), case::of_person(view, realm, person)?, view.now().0);
    }
    page.next = people.last().filter(|_| people.len() == limit).map(|last| last.key.1);
    Ok(page)
}

/// Scans one page of a realm's clients, starting after `after`.
///
/// # Errors
/// When storage fails, or the caller may not see the clients.
pub fn clients(
    view: &View<'_>,
    realm: &Stored<Realms>,
    after: Option<&ClientId>,
    caller: &Caller,
) -> Result<Page<ClientId>, Abort> {
    let clients = access::see(view, &realm.key, caller, Right::ReadRealm)?.clients(after, MAX_PAGE)?;
    let mut page = Page { due: Vec::new(), tally: Tally::default(), next: None };
    for client in &clients {
        page.note(Whose::Client(client.key.1.clone()), case::of_client(view, realm, client, caller)?, view.now().0);
    }
    page.next = clients.last().filter(|_| clients.len() == MAX_PAGE).map(|last| last.key.1.clone());
    Ok(page)
}

impl<Id> Page<Id> {
    fn note(&mut self, whose: Whose, case: Case, now: u64) {
        self.tally.count(case.ending.is_some_and(|known| known.ends_by(now.saturating_add(RUN_MS))));
        let approved = case.ending.is_some_and(|known| known.approved);
        self.due.extend(case.next().map(|step| Due { whose, step, approved }));
    }
}

/// Applies an action if it is still due, and returns whether it was. `random` is used for the IDs of its emails.
///
/// # Errors
/// Inner: see [`NotTaken`]; nothing is written in that case.
pub fn take(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    due: &Due,
    random: [u8; 10],
    caller: &Caller,
) -> Decided<bool, NotTaken> {
    let taken = match &due.whose {
        Whose::Person(id) => person::take(tx, realm, *id, due.step, random, caller)?,
        Whose::Client(id) => client::take(tx, realm, id, due.step, random, caller)?,
    };
    Ok(match taken {
        Ok(true) => TxDecision::Commit(Ok(true)),
        other => TxDecision::NoWrite(other),
    })
}
