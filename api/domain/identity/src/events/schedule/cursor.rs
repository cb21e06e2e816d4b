//! Keeps the schedule of one realm up to date, and writes the events that are due.

use std::collections::{BTreeMap, BTreeSet};

use raft_store_core::{AbortError, Read as _, StoredRecord, Table as _, Tx, TxDecision, View};

use super::events;
use super::record::{ScheduledEvent, ScheduledEvents, ScheduledEventsByTime, Transition};
use crate::RecordKey as _;
use crate::access::{Caller, WriteAccess};
use crate::events::audit::AuditEventBody;
use crate::events::subscription::SubscriptionsOfRealm;
use crate::ids::{GroupId, RealmId, UserId};
use crate::users::admin_role::RoleHolder;
use crate::users::{group, user};

/// Maximum number of users, groups, audit events or scheduled events per transaction.
const BATCH_SIZE: usize = 100;

/// The leader's progress in one realm. It is not stored: a new leader reads all users and groups again.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ScheduleCursor {
    /// The last audit event that is in the schedule; `None` before the first step.
    position: Option<u64>,
    scan: InitialScan,
}

/// The pass over all users and groups, with the last one that it has read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum InitialScan {
    Users(Option<UserId>),
    Groups(Option<GroupId>),
    Complete,
}

impl Default for InitialScan {
    fn default() -> Self {
        Self::Users(None)
    }
}

impl InitialScan {
    fn next_page(&mut self, view: &View<'_>, realm: &RealmId) -> Result<Vec<RoleHolder>, AbortError> {
        Ok(match *self {
            Self::Users(after) => {
                let page = user::list(view, realm, after, BATCH_SIZE)?;
                *self = page.last().map_or(Self::Groups(None), |last| Self::Users(Some(last.id())));
                page.iter().map(|user| RoleHolder::User(user.id())).collect()
            }
            Self::Groups(after) => {
                let page = group::list(view, realm, after, BATCH_SIZE)?;
                *self = page.last().map_or(Self::Complete, |last| Self::Groups(Some(last.id())));
                page.iter().map(|group| RoleHolder::Group(group.id())).collect()
            }
            Self::Complete => Vec::new(),
        })
    }
}

/// Returns the entries of a holder's schedule that must change; `None` removes one. An entry that is due is kept for
/// its event, and so is the end of a view, which cannot be derived from the holder's records.
fn compute_corrections(
    view: &View<'_>,
    realm: &RealmId,
    holder: RoleHolder,
) -> Result<BTreeMap<Transition, Option<ScheduledEvent>>, AbortError> {
    let upcoming = events::list_upcoming(view, realm, holder)?.into_iter();
    let mut changes: BTreeMap<_, _> = upcoming.map(|(transition, event)| (transition, Some(event))).collect();
    for StoredRecord { key, row, .. } in view.scan::<ScheduledEvents>(&(realm.clone(), holder), None, usize::MAX)? {
        if changes.get(&key.2) == Some(&Some(row)) {
            changes.remove(&key.2);
        } else if row.due_ms > view.now().0 && !matches!(key.2, Transition::UserViewEnd(_)) {
            changes.entry(key.2).or_insert(None);
        }
    }
    Ok(changes)
}

/// Corrects the schedule for these users and groups. Returns `false` if that needs another transaction.
fn reschedule(tx: &mut Tx<'_>, realm: &RealmId, holders: BTreeSet<RoleHolder>) -> Result<bool, AbortError> {
    let mut writes = 0;
    for holder in holders {
        for (transition, event) in compute_corrections(tx.unguarded(), realm, holder)? {
            if writes == BATCH_SIZE {
                return Ok(false);
            }
            writes += 1;
            // Guards against the holder's deletion. Other concurrent changes have an audit event that a later step
            // reads.
            events::holder_exists(tx, realm, holder)?;
            let key = (realm.clone(), holder, transition);
            match event {
                Some(event) => tx.put::<ScheduledEvents>(key, event).map(drop)?,
                None => tx.delete::<ScheduledEvents>(&key).map(drop)?,
            }
        }
    }
    Ok(true)
}

fn list_due(view: &View<'_>, realm: &RealmId, limit: usize) -> Result<Vec<StoredRecord<ScheduledEvents>>, AbortError> {
    let mut first = view.page_index::<ScheduledEventsByTime>(realm, None, limit)?;
    first.retain(|event| event.row.due_ms <= view.now().0);
    Ok(first)
}

fn record_due_events(tx: &mut Tx<'_>, realm: &RealmId, caller: &Caller) -> Result<(), AbortError> {
    for event in list_due(tx.unguarded(), realm, BATCH_SIZE)? {
        tx.delete::<ScheduledEvents>(&event.key)?;
        if events::has_happened(tx, &event)? {
            events::record_transition(tx, &WriteAccess::from_verified_secret(realm, caller), &event)?;
        }
    }
    Ok(())
}

impl ScheduleCursor {
    /// Whether a step has anything to do. Only a realm with event subscriptions has its users and groups read.
    ///
    /// # Errors
    /// When storage fails.
    pub fn has_work(&self, view: &View<'_>, realm: &RealmId) -> Result<bool, AbortError> {
        if view.level() < ScheduledEvents::SINCE {
            return Ok(false);
        }
        let is_behind =
            self.scan != InitialScan::Complete || self.position != Some(view.audit_head(realm.as_str())?.count);
        Ok((is_behind && view.count_bound::<SubscriptionsOfRealm>(realm)? != 0)
            || !list_due(view, realm, 1)?.is_empty())
    }

    /// Returns the next users and groups whose times may have changed, and the cursor after them.
    fn advance(mut self, view: &View<'_>, realm: &RealmId) -> Result<(Self, BTreeSet<RoleHolder>), AbortError> {
        let chain = realm.as_str();
        let mut holders = BTreeSet::new();
        let pruned = view.audit_base(chain)?.head.count;
        let Some(position) = self.position.filter(|position| *position >= pruned) else {
            return Ok((Self { position: Some(view.audit_head(chain)?.count), ..Self::default() }, holders));
        };
        for event in view.audit_events(chain, position + 1, BATCH_SIZE)? {
            self.position = Some(event.number);
            let Ok(AuditEventBody { event_name, object, changes, .. }) = serde_json::from_slice(&event.body) else {
                continue;
            };
            if event_name == "idm.update" {
                // The time for which its sign-ins are trusted may have changed.
                self.scan = InitialScan::default();
            }
            let user = if event_name.starts_with("user.") || changes.get("identity_manager").is_some() {
                Some(&*object)
            } else {
                changes.get("user").and_then(|id| id.as_str())
            };
            holders.extend(user.and_then(|id| UserId::parse(id).ok()).map(RoleHolder::User));
            if event_name.starts_with("group.") {
                holders.extend(GroupId::parse(&object).map(RoleHolder::Group));
            }
        }
        holders.extend(self.scan.next_page(view, realm)?);
        Ok((self, holders))
    }

    /// Takes one step, and returns the cursor for the next.
    ///
    /// # Errors
    /// When storage fails.
    pub fn step(self, tx: &mut Tx<'_>, realm: &RealmId, caller: &Caller) -> Result<TxDecision<Self>, AbortError> {
        record_due_events(tx, realm, caller)?;
        if tx.has_written() {
            return Ok(TxDecision::Commit(self));
        }
        let (advanced, holders) = self.advance(tx.unguarded(), realm)?;
        let next = if reschedule(tx, realm, holders)? { advanced } else { self };
        Ok(if tx.has_written() { TxDecision::Commit(next) } else { TxDecision::NoWrite(next) })
    }
}
