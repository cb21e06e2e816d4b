//! End dates that wait for an operator after a restore.
//!
//! The end of an account or of a membership that lies after the point may have been put off in what was lost. If it
//! counted, people would lose their access on a date that nobody means any more. So it is moved to a list, and an operator
//! puts it back or drops it. Roles have a list of their own ([`HeldRoleEnds`]).

use std::collections::VecDeque;

use raft_store_core::{Abort, Level, Read, Set, SetId, Stored, Table, TableId, Through, Tx, TxDecision, View};
use serde_json::{Value, json};

use super::role_ends::HeldRoleEnds;
use super::walk::Walk;
use crate::access::{self, Allowed, Caller, Right};
use crate::domain_error::{Class, Refusal};
use crate::group::{self, MemberError, Membership, Memberships, ROOT, Span};
use crate::ids::{GroupId, RealmId, UserId};
use crate::user::{self, Provenance, Status, StatusError, Users};
use crate::{Decided, refuse, tables};

/// Mutations that one transaction of [`hold_end_dates`] makes at most, of the 512 that it may.
const MOST_MUTATIONS: usize = 400;

/// An end date that does not count for now.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct HeldEndDate {
    /// The date, cluster time in ms.
    #[prost(uint64, tag = "1")]
    pub end_ms: u64,
    /// Since when it does not count, cluster time in ms.
    #[prost(uint64, tag = "2")]
    pub held_ms: u64,
}

/// Held dates by realm, person and group. The group is [`ROOT`] for the end of the account itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HeldEndDates;

impl Table for HeldEndDates {
    type Key = (RealmId, UserId, GroupId);
    type Row = HeldEndDate;
    type Indexes = ();
    type Sets = (HeldDatesOfUser,);
    const ID: TableId = tables::HELD_END_DATES;
    const NAME: &'static str = "held end dates";
    const SINCE: Level = Level::BACKUPS;
}

/// A person's held dates, under one guard.
#[derive(Clone, Copy, Debug)]
pub struct HeldDatesOfUser;

impl Set for HeldDatesOfUser {
    type Of = HeldEndDates;
    type Prefix = (RealmId, UserId);
    const ID: SetId = tables::HELD_DATES_OF_USER;
    const THROUGH: Through = Through::Primary;
    const SINCE: Level = Level::PEOPLE;
    fn prefixes((realm, user, _): &(RealmId, UserId, GroupId), _: &HeldEndDate) -> Vec<(RealmId, UserId)> {
        vec![(realm.clone(), *user)]
    }
}

/// Removes at most `limit` held dates of a person who is being deleted; answers how many.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, limit: usize) -> Result<usize, Abort> {
    if tx.level() < HeldDatesOfUser::SINCE {
        return Ok(0);
    }
    let found = tx.all::<HeldDatesOfUser>(&(realm.clone(), user))?;
    for held in found.iter().take(limit) {
        tx.delete::<HeldEndDates>(&held.key)?;
    }
    Ok(found.len().min(limit))
}

/// A date to hold.
#[derive(Clone, Debug)]
pub enum EndDate {
    /// The end of an account.
    Account {
        /// The person.
        user: (RealmId, UserId),
        /// When it ends, cluster time in ms.
        end_ms: u64,
        /// How many mutations holding it makes.
        mutations: usize,
    },
    /// The end of a membership.
    Membership(Stored<Memberships>),
}

impl EndDate {
    const fn mutations(&self) -> usize {
        match self {
            Self::Account { mutations, .. } => *mutations,
            // The record, its index entry, two sets, and what is held.
            Self::Membership(_) => 5,
        }
    }
}

/// Finds the end dates that lie after the point.
pub struct EndDates<'a> {
    past: &'a View<'a>,
    people: Walk<Users>,
    memberships: Walk<Memberships>,
    found: VecDeque<EndDate>,
}

impl<'a> EndDates<'a> {
    /// `past` is the state at the point. Its time must be that of the point: memberships that have ended are not seen.
    #[must_use]
    pub const fn new(past: &'a View<'a>) -> Self {
        Self { past, people: Walk::new(), memberships: Walk::new(), found: VecDeque::new() }
    }

    /// Only those of accounts.
    pub(super) fn of_accounts(past: &'a View<'a>) -> Self {
        Self { memberships: Walk::skipped(), ..Self::new(past) }
    }

    /// Only those of memberships.
    pub(super) fn of_memberships(past: &'a View<'a>) -> Self {
        Self { people: Walk::skipped(), ..Self::new(past) }
    }

    /// The dates for the next transaction with [`hold_end_dates`]; `None`: there are no more.
    ///
    /// # Errors
    /// When storage fails.
    pub fn next_step(&mut self) -> Result<Option<Vec<EndDate>>, Abort> {
        let (mut step, mut mutations) = (Vec::new(), 0);
        loop {
            while let Some(date) = self.found.pop_front() {
                if mutations + date.mutations() > MOST_MUTATIONS && !step.is_empty() {
                    self.found.push_front(date);
                    return Ok(Some(step));
                }
                mutations += date.mutations();
                step.push(date);
            }
            if !self.look_further()? {
                return Ok(Some(step).filter(|step| !step.is_empty()));
            }
        }
    }

    /// Reads the next rows; `false` after the last.
    fn look_further(&mut self) -> Result<bool, Abort> {
        let now = self.past.now().0;
        if let Some(people) = self.people.next(self.past)? {
            let deleting = Status::Deleting.stored();
            let ending = people.into_iter().filter(|one| one.row.end_time_ms > now && one.row.status != deleting);
            self.found.extend(ending.map(|one| EndDate::Account {
                end_ms: one.row.end_time_ms,
                // The record, the set of administrators, one set for each address, and what is held.
                mutations: 3 + one.row.emails.len(),
                user: one.key,
            }));
            return Ok(true);
        }
        let Some(memberships) = self.memberships.next(self.past)? else { return Ok(false) };
        self.found.extend(memberships.into_iter().filter(|one| one.row.ends_ms > now).map(EndDate::Membership));
        Ok(true)
    }
}

/// Moves these dates to the list. One that was changed in the meantime, as by a repeated withdrawal, stays. Says how
/// many it moved.
///
/// # Errors
/// When storage fails.
pub fn hold_end_dates(tx: &mut Tx<'_>, step: &[EndDate]) -> Result<usize, Abort> {
    let mut held = 0;
    for date in step {
        held += usize::from(match date {
            EndDate::Account { user, end_ms, .. } => hold_account(tx, user, *end_ms)?,
            EndDate::Membership(stored) => hold_membership(tx, stored)?,
        });
    }
    Ok(held)
}

fn hold_account(tx: &mut Tx<'_>, at: &(RealmId, UserId), end_ms: u64) -> Result<bool, Abort> {
    let Some(person) = user::get(tx, &at.0, at.1)?.filter(|person| person.row.end_time_ms == end_ms) else {
        return Ok(false);
    };
    let row = user::User { end_time_ms: 0, ..person.row };
    // Cannot fail with `Taken`: neither a name nor an identity changed.
    let _ = tx.put::<Users>(at.clone(), row)?;
    hold(tx, (at.0.clone(), at.1, ROOT), end_ms)
}

/// Writes the membership again, since it may have expired between the point and now.
fn hold_membership(tx: &mut Tx<'_>, stored: &Stored<Memberships>) -> Result<bool, Abort> {
    let now = tx.get::<Memberships>(&stored.key)?;
    if now.is_some_and(|now| now.row != stored.row) || user::get(tx, &stored.key.0, stored.key.1)?.is_none() {
        return Ok(false);
    }
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Memberships>(stored.key.clone(), Membership { ends_ms: 0, ..stored.row.clone() })?;
    hold(tx, stored.key.clone(), stored.row.ends_ms)
}

fn hold(tx: &mut Tx<'_>, key: (RealmId, UserId, GroupId), end_ms: u64) -> Result<bool, Abort> {
    record(tx, "held_end_date.hold", &key, end_ms, &Caller::system())?;
    let held_ms = tx.now().0;
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<HeldEndDates>(key, HeldEndDate { end_ms, held_ms })?;
    Ok(true)
}

fn record(
    tx: &mut Tx<'_>,
    what: &str,
    (realm, user, group): &(RealmId, UserId, GroupId),
    end_ms: u64,
    caller: &Caller,
) -> Result<(), Abort> {
    let group = if *group == ROOT { Value::Null } else { group.to_string().into() };
    let changes = json!({ "end_ms": end_ms, "group": group });
    Allowed::proven(realm, caller).record(tx, what, &user.to_string(), changes)
}

/// Why a date stays on the list.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum HeldError {
    /// It is not on the list.
    #[error("no such end date is held")]
    NotHeld,
    /// The account can't end.
    #[error(transparent)]
    Account(#[from] StatusError),
    /// The membership can't end.
    #[error(transparent)]
    Membership(#[from] MemberError),
}

impl Refusal for HeldError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NotHeld => (Class::NotFound, "not-held"),
            Self::Account(error) => error.kind(),
            Self::Membership(error) => error.kind(),
        }
    }
}

/// Puts a held date back, and says whether it did: it does not when the account or the membership is gone, or got
/// another end in the meantime. A date that has passed ends it at once.
///
/// # Errors
/// Inner: see [`HeldError`]; nothing is written then.
pub fn apply_held(tx: &mut Tx<'_>, key: &(RealmId, UserId, GroupId), caller: &Caller) -> Decided<bool, HeldError> {
    let (realm, user, group) = (&key.0, key.1, key.2);
    access::may(tx, realm, caller, Right::Administer)?;
    let Some(held) = tx.get::<HeldEndDates>(key)? else { return refuse(HeldError::NotHeld) };
    let applied = if group == ROOT {
        let is_open = user::get(tx, realm, user)?.is_some_and(|person| person.row.end_time_ms == 0);
        if is_open && let Err(error) = user::set_end_time(tx, realm, user, Some(held.row.end_ms), caller)?.into_inner()
        {
            return refuse(error.into());
        }
        is_open
    } else {
        let membership = tx.get::<Memberships>(key)?.filter(|membership| membership.row.ends_ms == 0);
        if let Some(Stored { row, .. }) = &membership
            && let Err(error) = end_membership(tx, key, row, held.row.end_ms, caller)?
        {
            return refuse(error.into());
        }
        membership.is_some()
    };
    if !applied {
        record(tx, "held_end_date.drop", key, held.row.end_ms, caller)?;
    }
    tx.delete::<HeldEndDates>(key)?;
    Ok(TxDecision::Commit(Ok(applied)))
}

fn end_membership(
    tx: &mut Tx<'_>,
    (realm, user, group): &(RealmId, UserId, GroupId),
    row: &Membership,
    ends_ms: u64,
    caller: &Caller,
) -> Result<Result<(), MemberError>, Abort> {
    if ends_ms <= tx.now().0 {
        return Ok(group::remove_member(tx, realm, *user, *group, caller)?.into_inner());
    }
    let span = Some(Span { starts_ms: row.starts_ms, ends_ms });
    let added = group::add_member(tx, realm, *user, *group, span, Provenance::Administrator, caller)?;
    Ok(added.into_inner().map(drop))
}

/// Takes a date off the list for good: the account or membership has no end, or keeps the one that it got since.
///
/// # Errors
/// Inner: [`HeldError::NotHeld`].
pub fn drop_held(tx: &mut Tx<'_>, key: &(RealmId, UserId, GroupId), caller: &Caller) -> Decided<(), HeldError> {
    access::may(tx, &key.0, caller, Right::Administer)?;
    let Some(held) = tx.get::<HeldEndDates>(key)? else { return refuse(HeldError::NotHeld) };
    record(tx, "held_end_date.drop", key, held.row.end_ms, caller)?;
    tx.delete::<HeldEndDates>(key)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// At most `limit` held dates of a realm, or of one person in it, after `after`.
///
/// # Errors
/// When storage fails.
pub(crate) fn held_end_dates(
    view: &View<'_>,
    (realm, of): (&RealmId, Option<UserId>),
    after: Option<&(RealmId, UserId, GroupId)>,
    limit: usize,
) -> Result<Vec<Stored<HeldEndDates>>, Abort> {
    match of {
        Some(user) => view.scan::<HeldEndDates>(&(realm.clone(), user), after, limit),
        None => view.scan::<HeldEndDates>(realm, after, limit),
    }
}

/// How many end dates are held in all realms together, counted up to `most`.
///
/// # Errors
/// When storage fails.
pub fn count_held(view: &View<'_>, most: usize) -> Result<usize, Abort> {
    let dates = view.scan::<HeldEndDates>(&(), None, most)?.len();
    Ok(dates + view.scan::<HeldRoleEnds>(&(), None, most - dates)?.len())
}
