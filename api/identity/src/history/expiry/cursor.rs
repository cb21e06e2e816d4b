//! Keeps the schedule of one realm up to date, and writes the events that are due.

use std::collections::{BTreeMap, BTreeSet};

use raft_store_core::{Abort, Read as _, Stored, Table as _, Tx, TxDecision, View};
use serde_json::json;

use super::record::{ExpiriesByTime, ScheduledExpiries, ScheduledExpiry};
use crate::access::{Allowed, Caller};
use crate::audit::Said;
use crate::group::{Memberships, ROOT};
use crate::ids::{GroupId, RealmId, UserId};
use crate::receiver::ReceiversOfRealm;
use crate::{group, user};

/// Users, audit events or end times per transaction.
const STEP: usize = 100;

/// The leader's progress in one realm. It is not stored: a new leader reads all users again.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ExpiryCursor {
    /// The last audit event that is in the schedule; `None` before the first step.
    position: Option<u64>,
    /// The last user that the pass over all users has read.
    last_user: Option<UserId>,
    has_read_all_users: bool,
}

/// The entries of a user's schedule that must change; `None` removes one. An entry that is due stays for its event.
fn corrections(view: &View<'_>, realm: &RealmId, id: UserId) -> Result<BTreeMap<GroupId, Option<u64>>, Abort> {
    let Some(user) = user::get(view, realm, id)? else { return Ok(BTreeMap::new()) };
    let memberships = group::memberships_of(view, realm, id)?.into_iter().map(|one| (one.key.2, one.row.ends_ms));
    let coming = memberships.chain([(ROOT, user.row.end_time_ms)]).filter(|(_, ends_ms)| *ends_ms > view.now().0);
    let mut changes: BTreeMap<_, _> = coming.map(|(group, ends_ms)| (group, Some(ends_ms))).collect();
    for Stored { key, row, .. } in view.scan::<ScheduledExpiries>(&(realm.clone(), id), None, usize::MAX)? {
        if changes.get(&key.2) == Some(&Some(row.ends_ms)) {
            changes.remove(&key.2);
        } else if row.ends_ms > view.now().0 {
            changes.entry(key.2).or_insert(None);
        }
    }
    Ok(changes)
}

/// Corrects the schedule for these users. Returns `false` if that needs another transaction.
fn reschedule(tx: &mut Tx<'_>, realm: &RealmId, users: BTreeSet<UserId>) -> Result<bool, Abort> {
    let mut writes = 0;
    for user in users {
        for (group, ends_ms) in corrections(tx.unguarded(), realm, user)? {
            if writes == STEP {
                return Ok(false);
            }
            writes += 1;
            // Guards against the user's deletion. Other concurrent changes have an audit event that a later step reads.
            user::get(tx, realm, user)?;
            let key = (realm.clone(), user, group);
            match ends_ms {
                Some(ends_ms) => tx.put::<ScheduledExpiries>(key, ScheduledExpiry { ends_ms }).map(drop)?,
                None => tx.delete::<ScheduledExpiries>(&key).map(drop)?,
            }
        }
    }
    Ok(true)
}

fn due(view: &View<'_>, realm: &RealmId, limit: usize) -> Result<Vec<Stored<ScheduledExpiries>>, Abort> {
    let mut first = view.page_index::<ExpiriesByTime>(realm, None, limit)?;
    first.retain(|expiry| expiry.row.ends_ms <= view.now().0);
    Ok(first)
}

fn record_due_events(tx: &mut Tx<'_>, realm: &RealmId, caller: &Caller) -> Result<(), Abort> {
    let allowed = Allowed::proven(realm, caller);
    for Stored { key, row: ScheduledExpiry { ends_ms }, .. } in due(tx.unguarded(), realm, STEP)? {
        tx.delete::<ScheduledExpiries>(&key)?;
        let Some(account) = user::get(tx, realm, key.1)? else { continue };
        let (user, group) = (key.1.to_string(), key.2);
        if group == ROOT && account.row.end_time_ms == ends_ms {
            allowed.record(tx, "user.expire", &user, json!({ "ends_ms": ends_ms }))?;
        } else if group::get(tx, realm, group)?.is_some() && tx.get::<Memberships>(&key)?.is_none() {
            allowed.record(
                tx,
                "group.expire_member",
                &group.to_string(),
                json!({ "user": user, "ends_ms": ends_ms }),
            )?;
        }
    }
    Ok(())
}

impl ExpiryCursor {
    /// Whether a step has anything to do. Only a realm with event subscriptions has a schedule.
    ///
    /// # Errors
    /// When storage fails.
    pub fn has_work(&self, view: &View<'_>, realm: &RealmId) -> Result<bool, Abort> {
        if view.level() < ScheduledExpiries::SINCE {
            return Ok(false);
        }
        let is_behind = !self.has_read_all_users || self.position != Some(view.audit_head(realm.as_str())?.count);
        Ok((is_behind && view.count_bound::<ReceiversOfRealm>(realm)? != 0) || !due(view, realm, 1)?.is_empty())
    }

    /// The next users whose end times may have changed, and the cursor after them.
    fn advance(mut self, view: &View<'_>, realm: &RealmId) -> Result<(Self, BTreeSet<UserId>), Abort> {
        let (chain, mut users) = (realm.as_str(), BTreeSet::new());
        let pruned = view.audit_base(chain)?.head.count;
        let Some(position) = self.position.filter(|position| *position >= pruned) else {
            return Ok((Self { position: Some(view.audit_head(chain)?.count), ..Self::default() }, users));
        };
        for event in view.audit_events(chain, position + 1, STEP)? {
            self.position = Some(event.number);
            let Ok(Said { what, object, changes, .. }) = serde_json::from_slice(&event.body) else { continue };
            let user =
                if what.starts_with("user.") { Some(&*object) } else { changes.get("user").and_then(|id| id.as_str()) };
            users.extend(user.and_then(|id| UserId::parse(id).ok()));
        }
        if !self.has_read_all_users {
            let page = user::list(view, realm, self.last_user, STEP)?;
            (self.last_user, self.has_read_all_users) = (page.last().map(|user| user.key.1), page.is_empty());
            users.extend(page.iter().map(|user| user.key.1));
        }
        Ok((self, users))
    }

    /// Takes one step, and returns the cursor for the next.
    ///
    /// # Errors
    /// When storage fails.
    pub fn step(self, tx: &mut Tx<'_>, realm: &RealmId, caller: &Caller) -> Result<TxDecision<Self>, Abort> {
        record_due_events(tx, realm, caller)?;
        if tx.has_written() {
            return Ok(TxDecision::Commit(self));
        }
        let (advanced, users) = self.advance(tx.unguarded(), realm)?;
        let next = if reschedule(tx, realm, users)? { advanced } else { self };
        Ok(if tx.has_written() { TxDecision::Commit(next) } else { TxDecision::NoWrite(next) })
    }
}
