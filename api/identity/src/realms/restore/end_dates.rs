//! End dates that wait for an operator after a restore.
//!
//! The end of an account or of a membership that lies after the point may have been put off in what was lost. If it
//! counted, people would lose their access on a date that nobody means any more. So it is moved to a list, and an operator
//! puts it back or drops it. Roles have a list of their own ([`HeldRoleEnds`]).
//!
//! The dates of a user who has a role also limit that role, so they follow the rule for roles: they are held only if they were
//! extended after the restore point, and the extension applies meanwhile.

use raft_store_core::{Abort, Level, Read, Set, SetId, Stored, Table, TableId, Through, Tx, TxDecision, View};
use serde_json::{Value, json};

use super::role_ends::HeldRoleEnds;
use crate::access::{self, Allowed, Caller, Right};
use crate::domain_error::{Class, Refusal};
use crate::group::{self, MemberError, Membership, Memberships, ROOT, Span};
use crate::ids::{GroupId, RealmId, UserId};
use crate::user::{self, Provenance, StatusError};
use crate::{Decided, refuse, tables};

/// An end date that does not count for now.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct HeldEndDate {
    /// The date, cluster time in ms.
    #[prost(uint64, tag = "1")]
    pub end_ms: u64,
    /// Since when it does not count, cluster time in ms.
    #[prost(uint64, tag = "2")]
    pub held_ms: u64,
    /// The end date that applies meanwhile; zero: none. Release 0.3 ignores it, so a restore sets it only from cluster level 4 on.
    #[prost(uint64, tag = "3")]
    pub extended_ms: u64,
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

pub(super) fn record(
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
        let is_open = user::get(tx, realm, user)?.is_some_and(|person| person.row.end_time_ms == held.row.extended_ms);
        if is_open && let Err(error) = user::set_end_time(tx, realm, user, Some(held.row.end_ms), caller)?.into_inner()
        {
            return refuse(error.into());
        }
        is_open
    } else {
        let membership =
            tx.get::<Memberships>(key)?.filter(|membership| membership.row.ends_ms == held.row.extended_ms);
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
    let mut still_open = open_membership_dates(tx, realm, *user)?;
    still_open.retain(|held| held.key.2 != *group);
    let added = group::add_member(tx, realm, *user, *group, span, Provenance::Administrator, caller)?;
    // The new end also limits the memberships in subgroups. Their own dates must not be dropped as if somebody had replaced them.
    for held in still_open {
        let end = tx.get::<Memberships>(&held.key)?.map(|membership| membership.row.ends_ms);
        if let Some(extended_ms) = end.filter(|end| *end != held.row.extended_ms) {
            // Cannot fail with `Taken`: the table has no unique index.
            let _ = tx.put::<HeldEndDates>(held.key, HeldEndDate { extended_ms, ..held.row })?;
        }
    }
    Ok(added.into_inner().map(drop))
}

/// The held dates of a user's memberships that were not given another end since the restore.
fn open_membership_dates(tx: &Tx<'_>, realm: &RealmId, user: UserId) -> Result<Vec<Stored<HeldEndDates>>, Abort> {
    let mut open = Vec::new();
    for membership in group::memberships_of(tx, realm, user)? {
        let held = tx.get::<HeldEndDates>(&membership.key)?;
        open.extend(held.filter(|held| held.row.extended_ms == membership.row.ends_ms));
    }
    Ok(open)
}

/// Takes a date off the list for good: the account or membership keeps the end date that it has now, if any.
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
