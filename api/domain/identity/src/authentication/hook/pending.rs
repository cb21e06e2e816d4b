//! Finds the hooks that an operation still has to ask, and the data to send to them.

use raft_store_core::{AbortError, Read, StoredRecord};
use serde_json::{Map, Value, json};

use super::answer::HookAnswers;
use super::query::HookQuery;
use super::record::{self, Hook, HookPoint};
use crate::RecordKey as _;
use crate::clients::client::{self, Clients};
use crate::ids::{ClientId, RealmId};
use crate::opaque_token::TokenHash;
use crate::protocols::oauth::code::Codes;
use crate::realms::realm::Realms;
use crate::tokens::scope::{Scope, ScopeList};
use crate::tokens::token::{ExpressionUser, UserAuthentication};
use crate::users::access_blocker::AccessMethod;

type QueryResult = Result<Option<Box<HookQuery>>, AbortError>;

impl HookQuery {
    /// Starts a query for the enabled hooks of a point that `applies` selects by their answer key, if there are any.
    fn new(
        read: &dyn Read,
        realm: &RealmId,
        point: HookPoint,
        subject: String,
        applies: impl Fn(&str, &Hook) -> bool,
    ) -> Result<Option<Box<Self>>, AbortError> {
        let stored = record::load_all(read, realm)?.into_iter();
        let hooks: Vec<String> = stored
            .filter(|hook| {
                hook.row.is_enabled_at(point)
                    && applies(&record::format_answer_key(&hook.key.1, hook.revision), &hook.row)
            })
            .map(|hook| hook.key.1)
            .collect();
        Ok((!hooks.is_empty()).then(|| Box::new(Self::for_hooks(realm, point, subject, hooks))))
    }

    pub(super) fn for_hooks(realm: &RealmId, point: HookPoint, subject: String, hooks: Vec<String>) -> Self {
        let data = Map::from_iter([("realm".to_owned(), realm.as_str().into())]);
        Self { realm: realm.clone(), point, user: None, hooks, subject, clients: Vec::new(), data }
    }

    pub(super) fn add_user(
        &mut self,
        read: &dyn Read,
        realm: &StoredRecord<Realms>,
        subject: UserAuthentication<'_>,
    ) -> Result<(), AbortError> {
        let client = self.clients.first();
        let user = ExpressionUser::load(read, realm, subject, client.as_slice())?;
        self.data.extend(user.iter().flat_map(|user| user.to_variables(client).to_json()));
        self.user = Some(subject.user);
        Ok(())
    }

    pub(super) fn add_token(&mut self, request: &TokenRequestFacts<'_>) {
        let scopes: Vec<&str> = request.scopes.iter().map(Scope::as_str).collect();
        let members = [
            ("client", json!({ "id": request.client.client_id().as_str() })),
            ("scopes", json!(scopes)),
            ("audience", json!(request.audiences)),
            ("grant_type", json!(request.grant_type)),
        ];
        self.data.extend(members.map(|(name, value)| (name.to_owned(), value)));
    }
}

/// Finds the registration hooks without an answer. `subject` identifies the applicant, and `describe` returns the
/// members of `data`.
///
/// # Errors
/// When storage fails.
pub fn find_for_registration(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    subject: &str,
    answers: &HookAnswers,
    describe: impl FnOnce() -> Value,
) -> QueryResult {
    if !realm.row.extension_use().registration_hooks {
        return Ok(None);
    }
    let is_open = |key: &str, _: &Hook| !answers.has(key, subject);
    let mut query = HookQuery::new(read, &realm.key, HookPoint::Registration, subject.to_owned(), is_open)?;
    if let Some(query) = &mut query
        && let Value::Object(members) = describe()
    {
        query.data.extend(members);
    }
    Ok(query)
}

/// Finds the sign-in hooks that are not among those that have admitted the user.
///
/// # Errors
/// When storage fails.
pub fn find_for_sign_in(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    subject: UserAuthentication<'_>,
    method: AccessMethod,
    passed: &[String],
) -> QueryResult {
    if !realm.row.extension_use().sign_in_hooks {
        return Ok(None);
    }
    let is_open = |key: &str, _: &Hook| !passed.iter().any(|hook| hook == key);
    let mut query = HookQuery::new(read, &realm.key, HookPoint::SignIn, subject.user.to_string(), is_open)?;
    if let Some(query) = &mut query {
        query.add_user(read, realm, subject)?;
        query.data.insert("method".to_owned(), method.name().into());
    }
    Ok(query)
}

/// A token, assertion or cookie that is about to be issued.
#[derive(Clone, Copy, Debug)]
pub struct TokenRequestFacts<'a> {
    /// The requesting client.
    pub client: &'a StoredRecord<Clients>,
    /// The audiences.
    pub audiences: &'a [String],
    /// The granted scopes.
    pub scopes: &'a ScopeList,
    /// The name of the grant type, or `saml` or `forward_auth`.
    pub grant_type: &'a str,
    /// The user, unless the subject is a client.
    pub user: Option<UserAuthentication<'a>>,
    /// The client that is the subject, if it is not the requesting one.
    pub subject_client: Option<&'a ClientId>,
}

/// Finds the hooks of a client and of its audiences that have not answered.
pub(crate) fn find_for_token(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    request: &TokenRequestFacts<'_>,
    answers: &HookAnswers,
) -> QueryResult {
    if !realm.row.extension_use().token_hooks {
        return Ok(None);
    }
    let others = client::load_audiences(read, request.client, request.audiences)?;
    let all = || std::iter::once(request.client).chain(&others);
    if !all().any(|client| client.row.has_token_hooks) {
        return Ok(None);
    }
    let subject_client = request.subject_client.unwrap_or_else(|| request.client.client_id());
    let subject = request.user.map_or_else(|| subject_client.to_string(), |subject| subject.user.to_string());
    let is_open = |key: &str, hook: &Hook| {
        all().any(|client| hook.clients.iter().any(|id| id == client.client_id().as_str()))
            && !answers.has(key, &subject)
    };
    let mut query = HookQuery::new(read, &realm.key, HookPoint::Token, subject.clone(), is_open)?;
    if let Some(query) = &mut query {
        query.clients = all().map(|client| client.client_id().clone()).collect();
        query.add_token(request);
        match request.user {
            Some(user) => query.add_user(read, realm, user)?,
            None => drop(query.data.insert("subject_client".to_owned(), json!({ "id": subject }))),
        }
    }
    Ok(query)
}

/// Finds the token hooks without an answer for a code that Woad redeems itself, for a SAML assertion or for forward
/// authentication. Returns `None` if there is no such code.
///
/// # Errors
/// When storage fails.
pub fn find_for_code(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    code: &str,
    grant_type: &str,
    answers: &HookAnswers,
) -> QueryResult {
    let hash = TokenHash::from_presented(code).filter(|_| realm.row.extension_use().token_hooks);
    let Some(code) = hash.map(|hash| read.get::<Codes>(&(realm.key.clone(), hash))).transpose()?.flatten() else {
        return Ok(None);
    };
    let grant = code.row.grant()?;
    let Some(client) = client::get(read, &realm.key, &grant.client()?)? else { return Ok(None) };
    let user = UserAuthentication { user: grant.user()?, amr: &grant.amr()?, upstream_acr: &grant.upstream_acr };
    let scopes = &grant.scopes()?;
    let request = TokenRequestFacts {
        client: &client,
        audiences: &[],
        scopes,
        grant_type,
        user: Some(user),
        subject_client: None,
    };
    find_for_token(read, realm, &request, answers)
}
