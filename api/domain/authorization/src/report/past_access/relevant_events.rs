//! Finds the audit events that a report on past access depends on, by following references through the audit index:
//! from a group or role to its users, and from each user to their groups and roles.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use memchr::memmem;
use raft_store_core::audit::StoredEvent;
use raft_store_core::{AbortError, AuditChain, View};
use woad_identity::events::audit::{self, AuditTerm, EventBatch, EventQuery};
use woad_identity::users::admin_role::RoleHolder;
use woad_identity::users::app_role::RoleName;
use woad_identity::{GroupId, UserId};

use super::event::{AccessEvent, is_about_session};
use crate::report::access_filter::AccessFilter;

/// The number of events that one step reads.
const EVENTS_PER_STEP: u64 = 500;
/// The maximum number of topics. A report on more users than that replays the whole chain instead.
const MAX_TOPICS: usize = 5_000;
/// The maximum number of events that are kept in memory, about 30 MiB.
const MAX_EVENTS: usize = 50_000;

/// Something whose events are searched for.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Topic {
    /// A user's account, memberships and role assignments.
    User(UserId),
    /// A group's name, parent and role assignments.
    Group(GroupId),
    /// A role's definitions and deletions.
    Role(RoleName),
    /// The deletions of a client, which delete its roles.
    ClientDeletion(String),
    /// The events whose body was erased, which may have been about anything.
    ErasedEvents,
    /// The users who were ever in a group or in one of its subgroups.
    MembersOf(GroupId),
    /// The users who ever held a role in any way.
    HoldersOf(RoleName),
    /// The holders of any role that a client ever had.
    RolesOf(String),
}

impl Topic {
    /// Returns the topic's term in the index, and a text that each of its events contains.
    fn search_key(&self) -> (AuditTerm, String) {
        let (to_term, text): (fn(String) -> AuditTerm, String) = match self {
            Self::User(id) => (AuditTerm::Id, id.to_string()),
            Self::MembersOf(id) => (AuditTerm::Id, id.to_string()),
            Self::Group(id) => (AuditTerm::Definition, id.to_string()),
            Self::Role(role) => (AuditTerm::Definition, role.to_string()),
            Self::ClientDeletion(id) => (AuditTerm::Definition, id.clone()),
            Self::RolesOf(id) => (AuditTerm::RoleOfClient, id.clone()),
            Self::HoldersOf(role) => (AuditTerm::Role, role.to_string()),
            Self::ErasedEvents => (|_| AuditTerm::Erased, String::new()),
        };
        // JSON escapes these two characters, which a client's ID may contain.
        let unescaped_part = text.split(['"', '\\']).next().unwrap_or_default().to_owned();
        (to_term(text), unescaped_part)
    }

    /// Returns whether an event must be replayed for this topic.
    fn needs(&self, event: &AccessEvent<'_>) -> bool {
        match self {
            Self::User(id) => [event.object_user(), event.member()].contains(&Some(*id)),
            Self::Group(id) => event.object_group() == Some(*id) && event.member().is_none(),
            Self::Role(role) => event.object_role().as_ref() == Some(role),
            Self::ClientDeletion(id) => {
                event.0.object == *id && matches!(event.name(), "client.delete" | "client.expire")
            }
            Self::ErasedEvents | Self::MembersOf(_) | Self::HoldersOf(_) | Self::RolesOf(_) => false,
        }
    }

    /// Returns the further topics that an event leads to.
    fn follow(&self, event: &AccessEvent<'_>) -> Vec<Self> {
        let found = match self {
            Self::User(_) | Self::Group(_) | Self::Role(_) if self.needs(event) => {
                let joined = event.member().and(event.object_group());
                let groups = joined.into_iter().chain(event.parent()).map(Self::Group);
                return groups.chain(event.role().into_iter().chain(event.included_roles()).map(Self::Role)).collect();
            }
            Self::MembersOf(id) if event.object_group() == Some(*id) => event.member().map(Self::User),
            Self::MembersOf(id) if event.parent() == Some(*id) => event.object_group().map(Self::MembersOf),
            Self::HoldersOf(role) if event.role().as_ref() == Some(role) => event.holder().map(|holder| match holder {
                RoleHolder::User(user) => Self::User(user),
                RoleHolder::Group(group) => Self::MembersOf(group),
            }),
            Self::HoldersOf(role) if event.included_roles().any(|included| included == *role) => {
                event.object_role().map(Self::HoldersOf)
            }
            Self::RolesOf(id) => {
                let roles = event.role().into_iter().chain(event.included_roles());
                return roles.filter(|role| role.application() == id).map(Self::HoldersOf).collect();
            }
            _ => None,
        };
        found.into_iter().collect()
    }
}

/// The state of a search after a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SearchProgress {
    InProgress,
    Complete,
    /// The report is about so many users that the search was abandoned.
    TooLarge,
}

/// The search for the events of one report, and its result.
#[derive(Debug)]
pub(super) struct RelevantEvents {
    /// The last events up to the report's time. The index may not cover them yet, so they are read once for all topics.
    newest: Arc<EventBatch>,
    topics: BTreeSet<Topic>,
    /// The topics that are not fully searched, each with the event number before which its search continues, or `None`
    /// if it has not started.
    pending: Vec<(Topic, Option<u64>)>,
    events: BTreeMap<u64, StoredEvent>,
}

impl RelevantEvents {
    /// Starts a search among the events before the number `end`, in a chain with this many `unindexed` events.
    pub(super) fn start(
        view: &View<'_>,
        chain: &AuditChain,
        filter: &AccessFilter,
        end: u64,
        unindexed: u64,
    ) -> Result<Self, AbortError> {
        let query = EventQuery { terms: None, numbers: 0..end, limit: unindexed.clamp(1, EVENTS_PER_STEP) };
        let newest = Arc::new(audit::find_events(view, chain, &query)?);
        let mut search = Self { newest, topics: BTreeSet::new(), pending: Vec::new(), events: BTreeMap::new() };
        search.add(Topic::ErasedEvents);
        match filter {
            AccessFilter::User(id) => search.add(Topic::User(*id)),
            AccessFilter::Group(id) => search.add(Topic::MembersOf(*id)),
            AccessFilter::Role(role) => search.add(Topic::HoldersOf(role.clone())),
            AccessFilter::Application(id) => search.add(Topic::RolesOf(id.clone())),
            AccessFilter::Scope(_) => {}
        }
        Ok(search)
    }

    fn add(&mut self, topic: Topic) {
        if let Topic::Role(role) = &topic
            && !role.application().is_empty()
        {
            self.add(Topic::ClientDeletion(role.application().to_owned()));
        }
        if self.topics.insert(topic.clone()) {
            self.pending.push((topic, None));
        }
    }

    /// Searches a few more events.
    pub(super) fn step(&mut self, view: &View<'_>, chain: &AuditChain) -> Result<SearchProgress, AbortError> {
        let mut examined = 0;
        while examined < EVENTS_PER_STEP {
            let Some((topic, before)) = self.pending.pop() else { return Ok(SearchProgress::Complete) };
            let (term, text) = topic.search_key();
            let batch = if let Some(before) = before {
                let query = EventQuery { terms: Some(&[term]), numbers: 0..before, limit: EVENTS_PER_STEP };
                Arc::new(audit::find_events(view, chain, &query)?)
            } else {
                Arc::clone(&self.newest)
            };
            // A search without results still costs several reads.
            examined += batch.events.len() as u64 + 10;
            self.pending.extend(batch.next.map(|next| (topic.clone(), Some(next))));
            let finder = memmem::Finder::new(&text);
            for event in batch.events.iter().filter(|event| finder.find(&event.body).is_some()) {
                self.examine(&topic, event);
            }
        }
        let is_too_large = self.topics.len() > MAX_TOPICS || self.events.len() > MAX_EVENTS;
        Ok(if is_too_large { SearchProgress::TooLarge } else { SearchProgress::InProgress })
    }

    fn examine(&mut self, topic: &Topic, stored: &StoredEvent) {
        if *topic == Topic::ErasedEvents {
            // One is enough to mark the report as incomplete.
            if stored.body.is_empty() {
                self.pending.retain(|(pending, _)| pending != topic);
                self.events.insert(stored.number, stored.clone());
            }
            return;
        }
        if is_about_session(&stored.body) {
            return;
        }
        let Ok(event) = serde_json::from_slice(&stored.body).map(AccessEvent) else { return };
        for further in topic.follow(&event) {
            self.add(further);
        }
        if topic.needs(&event) {
            self.events.insert(stored.number, stored.clone());
        }
    }

    /// Removes and returns the oldest events that were found.
    pub(super) fn take_oldest(&mut self, count: usize) -> Vec<StoredEvent> {
        std::iter::from_fn(|| self.events.pop_first()).map(|(_, event)| event).take(count).collect()
    }

    /// Returns whether all events about a user were searched for.
    pub(super) fn has_user(&self, user: UserId) -> bool {
        self.topics.contains(&Topic::User(user))
    }
}
