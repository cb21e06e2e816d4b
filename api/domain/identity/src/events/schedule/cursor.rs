//! Keeps the schedule of one realm up to date, and writes the events that are due.

use std::collections::{BTreeMap, BTreeSet};

use raft_store_core::{AbortError, Read as _, StoredRecord, Table as _, Tx, TxDecision, View};

use super::events;
use super::record::{ScheduledEvent, ScheduledEvents, ScheduledEventsByTime, Transition};
use crate::RecordKey as _;
use crate::access::{Caller, WriteAccess};
use crate::events::audit::AuditEventBody;
use crate::events::subscription::SubscriptionsOfRealm;
use crate::ids::{GroupId, RealmId, SourceId, UserId};
use crate::users::admin_role::RoleHolder;
use crate::users::user::managed_fields;
use crate::users::{group, identity_source, user};

/// Maximum number of users, groups, audit events or scheduled events per transaction.
const BATCH_SIZE: usize = 100;

/// The leader's progress in one realm. It is not stored: a new leader reads all users and groups again.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ScheduleCursor {
    /// The last audit event that is in the schedule; `None` before the first step.
    position: Option<u64>,
    scan: HolderScan,
    /// The time and holder of the last written event, while more may be due. The next step continues there, so that it
    /// does not read the tombstones of the earlier steps.
    last_written: Option<(u64, RoleHolder)>,
}

/// The pass over all users and groups, with the last one that it has read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum HolderScan {
    Users(Option<UserId>),
    Groups(Option<GroupId>),
    /// A pass over only the users of the identity source that the audit event with this number updated.
    SourceUsers(u64, Option<UserId>),
    Complete,
}

impl Default for HolderScan {
    fn default() -> Self {
        Self::Users(None)
    }
}

impl HolderScan {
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
            Self::SourceUsers(event, after) => {
                let Some(source) = load_updated_source(view, realm, event)? else {
                    *self = Self::default();
                    return Ok(Vec::new());
                };
                let page = managed_fields::list_by_source(view, realm, &source, after, BATCH_SIZE)?;
                *self = page.last().map_or(Self::Complete, |last| Self::SourceUsers(event, Some(last.id())));
                page.iter().map(|user| RoleHolder::User(user.id())).collect()
            }
            Self::Complete => Vec::new(),
        })
    }
}

/// Returns the identity source that an audit event updated, or `None` if the event is no longer stored.
fn load_updated_source(view: &View<'_>, realm: &RealmId, number: u64) -> Result<Option<SourceId>, AbortError> {
    let stored = view.audit_events(realm.as_str(), number, 1)?.pop().filter(|event| event.number == number);
    let Some(event) = stored else { return Ok(None) };
    let body = serde_json::from_slice::<AuditEventBody<'_>>(&event.body).ok();
    Ok(body.and_then(|body| SourceId::parse(&body.object).ok()))
}

/// Returns whether an identity source limits the time for which its sign-ins are trusted. If it does not, its users
/// need no new entries, and their outdated ones cause no event.
fn limits_login_validity(view: &View<'_>, realm: &RealmId, source: &str) -> Result<bool, AbortError> {
    let Ok(id) = SourceId::parse(source) else { return Ok(false) };
    Ok(identity_source::get(view, realm, &id)?.is_some_and(|source| source.row.login_validity_ms != 0))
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

impl ScheduleCursor {
    fn list_due(
        &self,
        view: &View<'_>,
        realm: &RealmId,
        limit: usize,
    ) -> Result<Vec<StoredRecord<ScheduledEvents>>, AbortError> {
        // `AccountEnd` is the first of a holder's transitions, so none of the others is skipped.
        let last_keys = self
            .last_written
            .map(|(due_ms, holder)| ((realm.clone(), due_ms), (realm.clone(), holder, Transition::AccountEnd)));
        let after = last_keys.as_ref().map(|(index_key, record_key)| (index_key, record_key));
        let mut first = view.page_index::<ScheduledEventsByTime>(realm, after, limit)?;
        first.retain(|event| event.row.due_ms <= view.now().0);
        Ok(first)
    }

    fn record_due_events(&mut self, tx: &mut Tx<'_>, realm: &RealmId, caller: &Caller) -> Result<(), AbortError> {
        let due = self.list_due(tx.unguarded(), realm, BATCH_SIZE)?;
        self.last_written = due.last().filter(|_| due.len() == BATCH_SIZE).map(|last| (last.row.due_ms, last.key.1));
        for event in due {
            tx.delete::<ScheduledEvents>(&event.key)?;
            if events::has_happened(tx, &event)? {
                events::record_transition(tx, &WriteAccess::from_verified_secret(realm, caller), &event)?;
            }
        }
        Ok(())
    }

    /// Whether a step has anything to do. Only a realm with event subscriptions has its users and groups read.
    ///
    /// # Errors
    /// When storage fails.
    pub fn has_work(&self, view: &View<'_>, realm: &RealmId) -> Result<bool, AbortError> {
        if view.level() < ScheduledEvents::SINCE {
            return Ok(false);
        }
        let is_behind =
            self.scan != HolderScan::Complete || self.position != Some(view.audit_head(realm.as_str())?.count);
        Ok((is_behind && view.count_bound::<SubscriptionsOfRealm>(realm)? != 0)
            || self.last_written.is_some()
            || !self.list_due(view, realm, 1)?.is_empty())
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
            if event_name == "idm.update" && limits_login_validity(view, realm, &object)? {
                // The limit may have changed. Only a full pass can replace one that is still running.
                let is_idle = self.scan == HolderScan::Complete;
                self.scan = if is_idle { HolderScan::SourceUsers(event.number, None) } else { HolderScan::default() };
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

    /// Like [`Self::step`], but without a transaction. Returns `None` if the step may have something to write.
    ///
    /// # Errors
    /// When storage fails.
    pub fn step_without_writing(self, view: &View<'_>, realm: &RealmId) -> Result<Option<Self>, AbortError> {
        if self.last_written.is_some() || !self.list_due(view, realm, 1)?.is_empty() {
            return Ok(None);
        }
        let (advanced, holders) = self.advance(view, realm)?;
        for holder in holders {
            if !compute_corrections(view, realm, holder)?.is_empty() {
                return Ok(None);
            }
        }
        Ok(Some(advanced))
    }

    /// Takes one step, and returns the cursor for the next.
    ///
    /// # Errors
    /// When storage fails.
    pub fn step(mut self, tx: &mut Tx<'_>, realm: &RealmId, caller: &Caller) -> Result<TxDecision<Self>, AbortError> {
        self.record_due_events(tx, realm, caller)?;
        if tx.has_written() {
            return Ok(TxDecision::Commit(self));
        }
        let (advanced, holders) = self.advance(tx.unguarded(), realm)?;
        let next = if reschedule(tx, realm, holders)? { advanced } else { self };
        Ok(if tx.has_written() { TxDecision::Commit(next) } else { TxDecision::NoWrite(next) })
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::testing::{TestRealm, root, vo};
    use crate::users::identity_source::{IdentitySource, IdentitySources};
    use crate::users::user::{SourceLink, User, Users};

    /// Advances the cursor until no pass is running, and returns the users and groups that it visited.
    fn catch_up(fixture: &TestRealm, cursor: &mut ScheduleCursor) -> Vec<RoleHolder> {
        let mut visited = Vec::new();
        loop {
            let (next, holders) = fixture.store.with_view(|view| cursor.advance(view, &vo())).unwrap();
            *cursor = next;
            visited.extend(holders);
            if cursor.scan == HolderScan::Complete {
                return visited;
            }
        }
    }

    #[test]
    fn backlog_is_written_at_a_constant_cost_per_step_and_nothing_is_skipped() {
        let fixture = TestRealm::new();
        let schedule = |number: u128, transition: Transition| {
            let key = (vo(), RoleHolder::User(UserId(number.to_be_bytes())), transition);
            let event = ScheduledEvent { due_ms: 1, created_revision: 0 };
            fixture.commit(|tx| tx.put::<ScheduledEvents>(key.clone(), event).unwrap().unwrap());
        };
        // Each batch but the last ends between the transitions of one user.
        for number in 1..=100 {
            schedule(number, Transition::AccountEnd);
            schedule(number, Transition::MembershipEnd(GroupId([1; 16])));
            schedule(number, Transition::UpstreamLoginEnd);
        }
        fixture.store.count_tombstones();
        let mut cursor = ScheduleCursor::default();
        let mut costs = Vec::new();
        while fixture.store.with_view(|view| cursor.has_work(view, &vo())).unwrap() {
            let before = fixture.store.pairs_read();
            cursor = fixture.store.run(|tx| cursor.step(tx, &vo(), &root())).unwrap();
            costs.push(fixture.store.pairs_read() - before);
            if costs.len() == 1 {
                schedule(0, Transition::AccountEnd);
            }
        }
        assert!(costs[2] < costs[0] + 10, "{costs:?}");
        assert_eq!(fixture.store.with_view(|view| view.count(ScheduledEvents::ID)).unwrap(), 0);
    }

    #[test]
    fn update_of_an_identity_source_revisits_only_its_users_and_only_if_it_limits_sign_ins() {
        let fixture = TestRealm::new();
        for (number, name) in [(1, "uni"), (2, "lab")] {
            let link = SourceLink { source_id: name.into(), ..SourceLink::default() };
            let row = User { user_name: name.into(), managed: Some(Box::new(link)), ..User::default() };
            fixture.commit(|tx| tx.put::<Users>((vo(), UserId([number; 16])), row.clone()).unwrap().unwrap());
        }
        let mut cursor = ScheduleCursor::default();
        assert_eq!(catch_up(&fixture, &mut cursor).len(), 2);
        for (login_validity_ms, expected) in [(1_000, vec![RoleHolder::User(UserId([1; 16]))]), (0, Vec::new())] {
            fixture.commit(|tx| {
                let (realm, caller) = (vo(), root());
                let row = IdentitySource { login_validity_ms, ..IdentitySource::default() };
                tx.put::<IdentitySources>((vo(), SourceId::parse("uni").unwrap()), row).unwrap().unwrap();
                let write_access = WriteAccess::from_verified_secret(&realm, &caller);
                write_access.record_event(tx, "idm.update", "uni", json!({})).unwrap();
            });
            assert_eq!(catch_up(&fixture, &mut cursor), expected);
        }
    }
}
