//! Makes policy decisions for an application. The application authenticates with a token about itself, and gets
//! decisions only from its own policies.

use std::sync::Arc;
use std::time::Duration;

use raft_store_core::{AbortError, ClusterLevel, Read, Revision, StoredRecord, View};
use serde::Serialize;
use serde_json::{Map, Value};
use woad_identity::clients::cedar_policies::PolicySets;
use woad_identity::clients::client::Clients;
use woad_identity::query_cache::QueryCache;
use woad_identity::realms::realm;
use woad_identity::tokens::token::VerifiedToken;
use woad_identity::users::app_role::{CatalogueCache, RoleName};
use woad_identity::{Caller, RealmId, RecordKey as _, UserId, access, unchecked};

use super::engine::{PolicyEngine, PreparedRequest};
use super::files::PolicySetFiles;
use super::referenced_users::{ReferencedUsers, UserMatch, find_user};
use super::request_and_denial::{DenialReason, EvaluationRequest, PolicyDenial, PolicyResource};
use super::subject::PolicySubject;
use crate::error::AuthorizationResult;
use crate::find;

/// Maximum number of group managers that a denial lists.
const MAX_LISTED_MANAGERS: usize = 5;
/// The number of users that one step of a search examines.
const USERS_PER_STEP: usize = 50;

/// A role or group that would turn a denial into a permit, and who can grant it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct SuggestedGrant {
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
pub struct AccessDenial {
    /// The reason for the denial.
    pub reason: DenialReason,
    /// The policies that forbid the request, or that could not be evaluated.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub policies: Vec<String>,
    /// A description of the invalid value.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub detail: String,
    /// The roles or groups that would permit the request.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub grants: Vec<SuggestedGrant>,
}

impl From<PolicyDenial> for AccessDenial {
    fn from(PolicyDenial { reason, policies, detail }: PolicyDenial) -> Self {
        Self { reason, policies, detail, grants: Vec::new() }
    }
}

impl From<DenialReason> for AccessDenial {
    fn from(reason: DenialReason) -> Self {
        PolicyDenial::from(reason).into()
    }
}

/// An application that requests policy decisions.
#[derive(Clone, Debug)]
pub struct DecisionClient(Arc<StoredRecord<Clients>>);

impl DecisionClient {
    /// Wraps the client of a valid token. Returns `None` if the token may not request decisions.
    #[must_use]
    pub fn new(token: &VerifiedToken, client: Arc<StoredRecord<Clients>>) -> Option<Self> {
        access::can_request_decisions(token, client.client_id()).then_some(Self(client))
    }

    /// Wraps a client without checking a token, for tests.
    #[cfg(test)]
    pub(crate) fn new_for_test(client: StoredRecord<Clients>) -> Self {
        Self(Arc::new(client))
    }

    /// Returns the client's realm and ID.
    #[must_use]
    pub fn key(&self) -> &(RealmId, woad_identity::ClientId) {
        &self.0.key
    }

    /// Returns the revision at which the client's policies became active, which identifies the matching
    /// [`PolicyEngine`]. Returns `None` if the client has no policies.
    pub fn policy_revision(&self, read: &dyn Read) -> Result<Option<Revision>, AbortError> {
        if read.level() < ClusterLevel::RELEASE_0_3 {
            return Ok(None);
        }
        Ok(read.get::<PolicySets>(self.key())?.map(|set| set.revision))
    }

    /// Returns the maximum age of the state that the client accepts, according to its record in this view.
    pub fn load_max_staleness(&self, read: &dyn Read) -> Result<Duration, AbortError> {
        Ok(read.get::<Clients>(self.key())?.map_or(Duration::ZERO, |client| client.row.max_staleness()))
    }

    /// Loads the client's active policies with their revision.
    pub fn load_policy_files(&self, read: &dyn Read) -> Result<Option<(Revision, PolicySetFiles)>, AbortError> {
        let Some(set) = read.get::<PolicySets>(self.key())? else { return Ok(None) };
        Ok(PolicySetFiles::load_version(read, &set.key.0, &set.key.1, set.row.version)?
            .map(|files| (set.revision, files)))
    }

    fn prepare<'a>(
        &self,
        read: &dyn Read,
        engine: &'a PolicyEngine,
        action: &str,
        resource: &PolicyResource,
        context: &Map<String, Value>,
    ) -> Result<Result<PreparedRequest<'a>, PolicyDenial>, AbortError> {
        let users = ReferencedUsers::load(read, &self.0, engine, action, resource, context)?;
        Ok(engine.prepare(action, resource, context, &users))
    }

    fn load_subject(
        &self,
        read: &dyn Read,
        engine: &PolicyEngine,
        id: &str,
    ) -> Result<Result<PolicySubject, DenialReason>, AbortError> {
        let UserMatch::Found(user) = find_user(read, &self.0, id)? else {
            return Ok(Err(DenialReason::UnknownSubject));
        };
        Ok(PolicySubject::load_if_active(read, &self.0, &user)?
            .map(|subject| subject.with_resolved_users(read, &self.0, engine))
            .transpose()?
            .ok_or(DenialReason::InactiveSubject))
    }

    /// Determines who can grant a role or a group. Returns `None` if there is no role or group with this name.
    fn suggest_grant(
        &self,
        read: &dyn Read,
        is_role: bool,
        name: String,
    ) -> Result<Option<SuggestedGrant>, AbortError> {
        let (realm, client) = self.key();
        if is_role {
            let needs_approval = CatalogueCache::new(read, realm)
                .find_role(&RoleName::from_stored(client.as_str(), &name))?
                .map(|role| role.needs_approval);
            let granted_by = needs_approval.map(|needs| if needs { "two administrators" } else { "administrators" });
            return Ok(granted_by.map(|granted_by| SuggestedGrant {
                role: Some(name),
                group: None,
                granted_by,
                managers: Vec::new(),
            }));
        }
        let Some(group) = unchecked::group::find_by_full_name(read, realm, &name)? else { return Ok(None) };
        let mut managers = Vec::new();
        for manager in unchecked::group::list_managers(read, realm, group.id())?.into_iter().take(MAX_LISTED_MANAGERS) {
            managers.push(unchecked::client::pairwise_subject(read, &self.0, manager.user_id())?.to_string());
        }
        let granted_by = if managers.is_empty() { "administrators" } else { "managers" };
        Ok(Some(SuggestedGrant { role: None, group: Some(name), granted_by, managers }))
    }

    /// Decides whether a user may perform an action. `engine` must match [`policy_revision`](Self::policy_revision) in
    /// the same view.
    pub fn decide(
        &self,
        read: &dyn Read,
        engine: &PolicyEngine,
        user: &str,
        request: &EvaluationRequest,
    ) -> Result<Result<(), AccessDenial>, AbortError> {
        self.decide_for(read, engine, request, || Ok(self.load_subject(read, engine, user)?.map(Arc::new)))
    }

    /// Decides like [`decide`](Self::decide), with the user's attributes, groups and roles from a cache.
    pub fn decide_cached(
        &self,
        view: &View<'_>,
        cache: &QueryCache,
        engine: &PolicyEngine,
        user: &str,
        request: &EvaluationRequest,
    ) -> Result<Result<(), AccessDenial>, AbortError> {
        self.decide_for(view, engine, request, || {
            // The client's record is from the view in which its token was verified.
            cache.get_or_run(view, (self.key(), self.0.revision, user), |view| {
                view.depend_on(&self.0)?;
                // A restore may have begun since then, and left the user without a group that a policy forbids.
                if realm::get(view, &self.key().0)?.is_none() {
                    return Ok(Err(DenialReason::UnknownSubject));
                }
                // The policies' schema determines which attributes refer to other users.
                self.policy_revision(view)?;
                self.load_subject(view, engine, user)
            })
        })
    }

    fn decide_for(
        &self,
        read: &dyn Read,
        engine: &PolicyEngine,
        request: &EvaluationRequest,
        load_subject: impl FnOnce() -> Result<Result<Arc<PolicySubject>, DenialReason>, AbortError>,
    ) -> Result<Result<(), AccessDenial>, AbortError> {
        let prepared = match self.prepare(read, engine, &request.action, &request.resource, &request.context)? {
            Ok(prepared) => prepared,
            Err(policy_denial) => return Ok(Err(policy_denial.into())),
        };
        let subject = match load_subject()? {
            Ok(subject) => subject,
            Err(reason) => return Ok(Err(reason.into())),
        };
        let Err(policy_denial) = prepared.decide(&subject) else { return Ok(Ok(())) };
        let mut denial = AccessDenial::from(policy_denial);
        if denial.reason == DenialReason::NotPermitted {
            for (is_role, name) in prepared.find_remedies(&subject) {
                denial.grants.extend(self.suggest_grant(read, is_role, name)?);
            }
        }
        Ok(Err(denial))
    }

    /// Returns all actions that a user may perform on a resource.
    pub fn search_actions(
        &self,
        read: &dyn Read,
        engine: &PolicyEngine,
        user: &str,
        resource: &PolicyResource,
        context: &Map<String, Value>,
    ) -> Result<Vec<String>, AbortError> {
        let Ok(subject) = self.load_subject(read, engine, user)? else { return Ok(Vec::new()) };
        let mut permitted = Vec::new();
        for action in engine.actions_for(&resource.kind) {
            if self
                .prepare(read, engine, action, resource, context)?
                .is_ok_and(|prepared| prepared.decide(&subject).is_ok())
            {
                permitted.push(action.to_owned());
            }
        }
        Ok(permitted)
    }

    /// Runs one step of the search for permitted users. Returns at most `limit` of those after the user whose subject
    /// is `after`, and the cursor for the next step unless the search is complete.
    pub fn search_subjects(
        &self,
        view: &View<'_>,
        engine: &PolicyEngine,
        request: &EvaluationRequest,
        after: Option<UserId>,
        limit: usize,
    ) -> Result<(Vec<String>, Option<UserId>), AbortError> {
        let Ok(prepared) = self.prepare(view, engine, &request.action, &request.resource, &request.context)? else {
            return Ok((Vec::new(), None));
        };
        let after = after.map(|subject| unchecked::client::resolve_subject(view, &self.0, subject)).transpose()?;
        let users = unchecked::user::list(view, &self.key().0, after, USERS_PER_STEP)?;
        let mut found = Vec::new();
        for (index, user) in users.iter().enumerate() {
            found.extend(
                PolicySubject::load_if_active(view, &self.0, user)?
                    .map(|subject| subject.with_resolved_users(view, &self.0, engine))
                    .transpose()?
                    .filter(|subject| prepared.decide(subject).is_ok())
                    .map(|subject| subject.id),
            );
            if found.len() >= limit || index + 1 == USERS_PER_STEP {
                return Ok((found, Some(unchecked::client::pairwise_subject(view, &self.0, user.id())?)));
            }
        }
        Ok((found, None))
    }
}

/// Returns the decision that a client with these policies would get for a user.
pub fn preview_decision(
    read: &dyn Read,
    client: &StoredRecord<Clients>,
    engine: &PolicyEngine,
    user: UserId,
    request: &EvaluationRequest,
    caller: &Caller,
) -> AuthorizationResult<Result<(), AccessDenial>> {
    find::authorize(read, client.realm_id(), caller, access::Permission::ReadRealm)?;
    let subject = unchecked::client::pairwise_subject(read, client, user)?.to_string();
    Ok(DecisionClient(Arc::new(client.clone())).decide(read, engine, &subject, request)?)
}
