//! Makes policy decisions for an application. The application authenticates with a token about itself, and gets
//! decisions only from its own policies.

use raft_store_core::{Abort, Level, Read, Revision, Stored, View};
use serde::Serialize;
use serde_json::{Map, Value};
use woad_identity::app_role::{Catalogues, RoleName};
use woad_identity::client::Clients;
use woad_identity::policy_set::PolicySets;
use woad_identity::token::VerifiedToken;
use woad_identity::{UserId, access, domain};

use super::engine::{Engine, Prepared};
use super::files::Files;
use super::named_users::{NamedUsers, UserMatch, find_user};
use super::question::{No, Question, Reason, Resource};
use super::subject::Subject;

/// Maximum number of group managers that a denial lists.
const MOST_MANAGERS: usize = 5;
/// The number of users that one step of a search examines.
const STEP: usize = 50;

/// A role or group that would turn a denial into a permit, and who can grant it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Grant {
    /// A role of the application.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub role: Option<String>,
    /// A group's full name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub group: Option<String>,
    /// `administrators`, `two administrators` or `managers`.
    pub granted_by: &'static str,
    /// The `sub` values of some of the group's managers.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub managers: Vec<String>,
}

/// A denial as it is reported to the application.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Denial {
    /// The reason for the denial.
    pub reason: Reason,
    /// The policies that forbid the request, or that could not be evaluated.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub policies: Vec<String>,
    /// A description of the invalid value.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub detail: String,
    /// The roles or groups that would permit the request.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub grants: Vec<Grant>,
}

impl From<No> for Denial {
    fn from(No { reason, policies, detail }: No) -> Self {
        Self { reason, policies, detail, grants: Vec::new() }
    }
}

impl From<Reason> for Denial {
    fn from(reason: Reason) -> Self {
        No::from(reason).into()
    }
}

/// An application that requests policy decisions.
#[derive(Clone, Debug)]
pub struct Asker(Stored<Clients>);

impl Asker {
    /// Wraps the client of a valid token. Returns `None` if the token may not request decisions.
    #[must_use]
    pub fn new(token: &VerifiedToken, client: Stored<Clients>) -> Option<Self> {
        access::can_request_decisions(token, &client.key.1).then_some(Self(client))
    }

    /// Wraps a client without checking a token, for tests.
    #[cfg(test)]
    pub(crate) const fn of(client: Stored<Clients>) -> Self {
        Self(client)
    }

    /// Returns the client's realm and ID.
    #[must_use]
    pub const fn key(&self) -> &(woad_identity::RealmId, woad_identity::ClientId) {
        &self.0.key
    }

    /// Returns the revision at which the client's policies became active, which identifies the matching [`Engine`].
    /// Returns `None` if the client has no policies.
    pub fn revision(&self, read: &impl Read) -> Result<Option<Revision>, Abort> {
        if read.level() < Level::PEOPLE {
            return Ok(None);
        }
        Ok(read.get::<PolicySets>(self.key())?.map(|set| set.revision))
    }

    /// Loads the client's active policies with their revision.
    pub fn files(&self, read: &impl Read) -> Result<Option<(Revision, Files)>, Abort> {
        let Some(set) = read.get::<PolicySets>(self.key())? else { return Ok(None) };
        Ok(Files::stored(read, &set.key.0, &set.key.1, set.row.version)?.map(|files| (set.revision, files)))
    }

    fn prepare<'a>(
        &self,
        read: &impl Read,
        engine: &'a Engine,
        request: (&str, &Resource, &Map<String, Value>),
    ) -> Result<Result<Prepared<'a>, No>, Abort> {
        let (action, resource, context) = request;
        Ok(engine.prepare(action, resource, context, &NamedUsers::load(read, &self.0, engine, request)?))
    }

    fn subject(&self, read: &impl Read, engine: &Engine, id: &str) -> Result<Result<Subject, Reason>, Abort> {
        let UserMatch::Found(person) = find_user(read, &self.0, id)? else { return Ok(Err(Reason::UnknownSubject)) };
        Ok(Subject::of(read, &self.0, &person)?
            .map(|subject| subject.with_resolved_users(read, &self.0, engine))
            .transpose()?
            .ok_or(Reason::InactiveSubject))
    }

    /// Determines who can grant a role or a group. Returns `None` if there is no role or group with this name.
    fn grant(&self, read: &impl Read, (is_role, name): (bool, String)) -> Result<Option<Grant>, Abort> {
        let (realm, client) = self.key();
        if is_role {
            let needs_approval = Catalogues::new(read, realm)
                .role(&RoleName::stored(client.as_str(), &name))?
                .map(|role| role.needs_approval);
            let granted_by = needs_approval.map(|needs| if needs { "two administrators" } else { "administrators" });
            return Ok(granted_by.map(|granted_by| Grant {
                role: Some(name),
                group: None,
                granted_by,
                managers: Vec::new(),
            }));
        }
        let Some(group) = domain::group::by_full_name(read, realm, &name)? else { return Ok(None) };
        let mut managers = Vec::new();
        for manager in domain::group::managers(read, realm, group.key.1)?.into_iter().take(MOST_MANAGERS) {
            managers.push(domain::client::subject(read, &self.0, manager.key.2)?.to_string());
        }
        let granted_by = if managers.is_empty() { "administrators" } else { "managers" };
        Ok(Some(Grant { role: None, group: Some(name), granted_by, managers }))
    }

    /// Decides whether a user may perform an action. `engine` must match [`revision`](Self::revision) in the same view.
    pub fn decide(
        &self,
        read: &impl Read,
        engine: &Engine,
        person: &str,
        question: &Question,
    ) -> Result<Result<(), Denial>, Abort> {
        let prepared = match self.prepare(read, engine, question.parts())? {
            Ok(prepared) => prepared,
            Err(no) => return Ok(Err(no.into())),
        };
        let subject = match self.subject(read, engine, person)? {
            Ok(subject) => subject,
            Err(reason) => return Ok(Err(reason.into())),
        };
        let Err(no) = prepared.decide(&subject) else { return Ok(Ok(())) };
        let mut denial = Denial::from(no);
        if denial.reason == Reason::NotPermitted {
            for remedy in prepared.remedies(&subject) {
                denial.grants.extend(self.grant(read, remedy)?);
            }
        }
        Ok(Err(denial))
    }

    /// Returns all actions that a user may perform on a resource.
    pub fn actions(
        &self,
        read: &impl Read,
        engine: &Engine,
        person: &str,
        (resource, context): (&Resource, &Map<String, Value>),
    ) -> Result<Vec<String>, Abort> {
        let Ok(subject) = self.subject(read, engine, person)? else { return Ok(Vec::new()) };
        let mut permitted = Vec::new();
        for action in engine.actions_for(&resource.kind) {
            if self
                .prepare(read, engine, (action, resource, context))?
                .is_ok_and(|ready| ready.decide(&subject).is_ok())
            {
                permitted.push(action.to_owned());
            }
        }
        Ok(permitted)
    }

    /// Runs one step of the search for permitted users. Returns at most `limit` of those after the user whose subject
    /// is `after`, and the cursor for the next step unless the search is complete.
    pub fn people(
        &self,
        view: &View<'_>,
        (engine, question): (&Engine, &Question),
        after: Option<UserId>,
        limit: usize,
    ) -> Result<(Vec<String>, Option<UserId>), Abort> {
        let Ok(prepared) = self.prepare(view, engine, question.parts())? else {
            return Ok((Vec::new(), None));
        };
        let after = after.map(|subject| domain::client::person(view, &self.0, subject)).transpose()?;
        let (people, mut found) = (domain::user::list(view, &self.key().0, after, STEP)?, Vec::new());
        for (place, person) in people.iter().enumerate() {
            found.extend(
                Subject::of(view, &self.0, person)?
                    .map(|subject| subject.with_resolved_users(view, &self.0, engine))
                    .transpose()?
                    .filter(|subject| prepared.decide(subject).is_ok())
                    .map(|subject| subject.id),
            );
            if found.len() >= limit || place + 1 == STEP {
                return Ok((found, Some(domain::client::subject(view, &self.0, person.key.1)?)));
            }
        }
        Ok((found, None))
    }
}
