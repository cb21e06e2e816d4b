//! What becomes of accounts whose end date passes, and of accounts and clients that nobody uses.
//!
//! | stage | begins | lasts |
//! |---|---|---|
//! | announced | [`NOTICE`] before the end date | until that date |
//! | pending suspension | when the end date has passed and the realm grants a grace, or after the days without use | the grace |
//! | suspended | after that | for ever |
//! | pending removal | with the suspension, or later, if the realm removes what has ended | the days until a removal |
//!
//! Each stage begins with its mail, and lasts until the day that the mail names. In people's records it has INDIGO IAM's labels.
//! A full outbox delays warnings, but neither a suspension nor a removal: these go ahead without their email.
//! Without a grace an end date acts by itself when it comes; then only the announcement and the removal are left.
//!
//! A job of the node that leads looks at all [people] and [clients] of a realm, page by page, and [takes](take) the steps that are
//! due. Before it suspends or removes many it [asks](ask) the administrators ([`Tally`]), who [approve] or [spare].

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

/// How long before an end date its person is told.
pub const NOTICE: Duration = Duration::from_secs(14 * 86_400);
/// Days of grace for accounts and clients that nobody uses, where the realm grants none after an end date.
pub const IDLE_GRACE_DAYS: u32 = 14;
/// What falls due within this time counts as one run: an end that comes to many takes some passes of the job.
const RUN_MS: u64 = 86_400_000;

/// A step that is due.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Due {
    /// For whom.
    pub whose: Whose,
    /// Which one.
    pub step: Step,
    /// Whether somebody who was asked has agreed.
    pub approved: bool,
}

/// A part of a realm's people or clients.
#[derive(Clone, Debug)]
pub struct Page<Id> {
    /// What is due.
    pub due: Vec<Due>,
    /// How many there are, and how many of them are to be suspended or removed soon.
    pub tally: Tally,
    /// Where the next part begins; `None`: this was the last.
    pub next: Option<Id>,
}

/// Why a step was not taken. It will be tried again.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotTaken {
    /// The mail that begins the stage can't be written.
    #[error(transparent)]
    Mail(#[from] OutboxError),
    /// The realm would be without an administrator.
    #[error("the realm would be without an active administrator")]
    LastAdministrator,
}

/// Whether the realm has any of this switched on, or something is left of when it had.
///
/// # Errors
/// When storage fails.
pub fn is_on(view: &View<'_>, realm: &Stored<Realms>) -> Result<bool, Abort> {
    let Realm { end_grace_days, removal_days, unused_account_days, unused_client_days, .. } = &realm.row;
    let on = [end_grace_days, removal_days, unused_account_days, unused_client_days].into_iter().any(|days| *days != 0);
    Ok(on || !ending::list(view, &realm.key, None, 1)?.is_empty())
}

/// Looks at `limit` people of a realm at most, after `after`.
///
/// # Errors
/// When storage fails, or the caller may not see them.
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

/// Looks at some clients of a realm, after `after`.
///
/// # Errors
/// When storage fails, or the caller may not see them.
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

/// Takes a step, if it is still due. Answers whether it was. `random` makes the ids of its mails.
///
/// # Errors
/// Inner: see [`NotTaken`]; nothing is written then.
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
