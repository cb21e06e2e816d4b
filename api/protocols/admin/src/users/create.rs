//! Handlers that create users, either with all the data that an import may supply or as realm administrators.

use raft_store_core::{Freshness, Stored, Tx};
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::{Map, Value};
use woad_admin_api::Secret;
use woad_admin_api::user::{CreateAdministrator, SHOW, UserFields};
use woad_http::Problem;
use woad_http::idempotency::{Creation, idempotent};
use woad_identity::link::{LinkKind, MAX_LIFETIME};
use woad_identity::opaque::OpaqueToken;
use woad_identity::password::{self, PasswordHash};
use woad_identity::realm::Realms;
use woad_identity::step::{Step, Stop};
use woad_identity::user::{self, Authority, CreateUserError, Email, Name, NewUser, Provenance, User, UserPatch};
use woad_identity::{DomainError, UserId};

use super::holder::Unique;
use super::identity::Identities;
use super::password::LinkView;
use super::{BY, NOT_ZERO, UserView, fields, no_user, realm_of, shown};
use crate::answer::Created;
use crate::call::{Call, ClusterCall, bad};

/// A user to create, and the data to add to the user in the same transaction.
pub(super) struct Plan {
    new: NewUser,
    authorities: Vec<Authority>,
    end_time_ms: Option<u64>,
    identities: Identities,
    password: Option<PasswordHash>,
}

fn invalid(detail: &str) -> Problem {
    bad(detail).of_kind("invalid-user")
}

/// Builds a user with the names and email addresses that the password policy compares a password against.
pub(crate) fn person(fields: &UserPatch) -> User {
    User {
        user_name: fields.user_name.clone().unwrap_or_default(),
        name: fields.name.clone(),
        display_name: fields.display_name.clone().unwrap_or_default(),
        nick_name: fields.nick_name.clone().unwrap_or_default(),
        emails: fields.emails.clone().unwrap_or_default(),
        ..User::default()
    }
}

/// Returns the body without the password, for the idempotency key. A request that is repeated with another password is
/// treated as the same request.
fn without_password(body: &[u8]) -> Vec<u8> {
    let mut fields: Map<String, Value> = serde_json::from_slice(body).unwrap_or_default();
    fields.shift_remove("password");
    Value::Object(fields).to_string().into_bytes()
}

impl Plan {
    pub(super) async fn of(call: &ClusterCall, realm: &Stored<Realms>, body: &UserFields) -> Result<Self, Problem> {
        let id = match &body.id {
            Some(text) => UserId::parse(text).map_err(|_| invalid("id must be a UUID"))?,
            None => UserId::from_random(call.random()?),
        };
        let provenance = match body.provenance.as_deref() {
            None | Some("administrator") => BY,
            Some("import") => Provenance::Import,
            Some(_) => return Err(invalid("provenance must be administrator or import")),
        };
        if body.end_time_ms == Some(0) {
            return Err(invalid(NOT_ZERO));
        }
        let identities = Identities::of(body)?;
        let fields = fields::patch(body);
        let password = match &body.password {
            None => None,
            Some(secret @ Secret(plain)) => {
                password::check_policy(&realm.row, &person(&fields), plain).map_err(DomainError::from)?;
                Some(super::password::hash(call, secret).await?)
            }
        };
        let held = [(Authority::Administrator, body.administrator), (Authority::Reader, body.reader)];
        Ok(Self {
            new: NewUser { id, fields, provenance },
            authorities: held.into_iter().filter(|(_, held)| *held == Some(true)).map(|(one, _)| one).collect(),
            end_time_ms: body.end_time_ms,
            identities,
            password,
        })
    }

    /// Creates the user. The inner error occurs before anything is written; any later failure fails the transaction.
    fn make(&self, tx: &mut Tx<'_>, call: &ClusterCall) -> Result<Result<(), CreateUserError>, Stop<Problem>> {
        let realm = call.realm(tx)?;
        match user::create(tx, &realm, &self.new, self.password.as_ref(), &call.caller)?.into_inner() {
            Ok(_) => self.complete(tx, call, &realm).map(Ok),
            Err(error) => Ok(Err(error)),
        }
    }

    fn carry_out(&self, tx: &mut Tx<'_>, call: &ClusterCall, id_given: bool) -> Result<(), Stop<Problem>> {
        match self.make(tx, call)? {
            Ok(()) => Ok(()),
            Err(error) => Err(self.refused(tx, call, error, id_given)?.into()),
        }
    }

    /// Creates the user as part of a batch and returns the outcome. A user who cannot be created is skipped.
    pub(super) fn try_out(
        &self,
        tx: &mut Tx<'_>,
        call: &ClusterCall,
        id_given: bool,
    ) -> Result<&'static str, Stop<Problem>> {
        Ok(match self.make(tx, call)? {
            Ok(()) => "created",
            Err(error) if self.exists(tx, call, error, id_given)? => "exists",
            Err(_) => "refused",
        })
    }

    /// Adds the authorities, end time and identities to the new user.
    fn complete(&self, tx: &mut Tx<'_>, call: &ClusterCall, realm: &Stored<Realms>) -> Result<(), Stop<Problem>> {
        let (id, caller) = (self.new.id, &call.caller);
        for authority in &self.authorities {
            user::set_authority(tx, &realm.key, id, *authority, true, caller).step()?;
        }
        if let Some(end) = self.end_time_ms {
            user::set_end_time(tx, &realm.key, id, Some(end), caller).step()?;
        }
        self.identities.add(tx, call, &realm.key, id, self.new.provenance)
    }

    /// Converts a creation error to a problem. Its kind is `exists` only if the requested user exists: see
    /// [`Self::exists`].
    fn refused(
        &self,
        tx: &Tx<'_>,
        call: &ClusterCall,
        error: CreateUserError,
        id_given: bool,
    ) -> Result<Problem, Stop<Problem>> {
        let refused = DomainError::from(error);
        if self.exists(tx, call, error, id_given)? {
            return Ok(refused.with_code("exists").into());
        }
        let realm = call.realm_id()?;
        let seen = call.see(tx, &realm)?;
        if error == CreateUserError::IdInUse
            && let Some(there) = seen.user(self.new.id)?
        {
            return Ok(refused.held_by(&there.row.user_name).into());
        }
        Ok(Unique::Fields(&self.new.fields).told(refused, seen, self.new.id)?)
    }

    /// Returns whether the requested user exists: a user has the requested ID and name, or the request has no ID and a
    /// user has the name. A user with the same ID and another name is a different user, or was renamed.
    fn exists(
        &self,
        tx: &Tx<'_>,
        call: &ClusterCall,
        error: CreateUserError,
        id_given: bool,
    ) -> Result<bool, Stop<Problem>> {
        let realm = call.realm_id()?;
        let seen = call.see(tx, &realm)?;
        let name = self.new.fields.user_name.as_deref().unwrap_or_default();
        Ok(match error {
            CreateUserError::IdInUse => seen.user_by_name(name)?.is_some_and(|there| there.key.1 == self.new.id),
            CreateUserError::NameTaken => !id_given && seen.user_by_name(name)?.is_some(),
            CreateUserError::BeingRemoved
            | CreateUserError::EmailTaken
            | CreateUserError::Erased
            | CreateUserError::Invalid(_) => false,
        })
    }
}

pub(crate) async fn create(call: Call<UserFields>) -> Result<Created<UserView>, Problem> {
    let (realm_id, realm) = realm_of(&call).await?;
    let key = call.idempotency_key_over(realm_id.as_str(), &without_password(&call.bytes))?;
    let plan = Plan::of(&call, &realm, &call.body).await?;
    let (id, id_given) = (plan.new.id, call.body.id.is_some());
    let done =
        call.transact(|tx| idempotent(tx, key.as_ref(), |()| id.to_string(), |tx| plan.carry_out(tx, &call, id_given)));
    let done = done.await?;
    let (id, replayed) = match done.answer {
        Creation::Made(()) => (id, false),
        Creation::Replayed(id) => (UserId::parse(&id).map_err(|_| no_user())?, true),
    };
    let body = shown(&call, id, Freshness::AtLeast(done.revision)).await?;
    Ok(Created { location: Some(SHOW.at(&[realm_id.as_str(), &id.to_string()])), replayed, body })
}

/// A newly created administrator.
#[derive(Serialize, JsonSchema)]
pub(crate) struct CreatedAdministrator {
    user: UserView,
    #[serde(flatten)]
    link: Option<LinkView>,
    /// Explains why the link is omitted when the request is a replay.
    #[serde(skip_serializing_if = "Option::is_none")]
    note: Option<&'static str>,
}

fn administrator(body: &CreateAdministrator) -> UserPatch {
    let email = Email { value: body.email.clone(), primary: true, verified: true, ..Email::default() };
    UserPatch {
        user_name: Some(body.user_name.clone()),
        name: Some(Name { given: body.given.clone(), family: body.family.clone(), ..Name::default() }),
        emails: (!body.email.is_empty()).then(|| vec![email]),
        ..UserPatch::default()
    }
}

/// Creates an administrator. Fails if the realm has an active administrator, unless the request sets `another`.
fn make_administrator(
    tx: &mut Tx<'_>,
    call: &Call<CreateAdministrator>,
    id: UserId,
    token: &OpaqueToken,
) -> Result<LinkView, Stop<Problem>> {
    let (realm, caller) = (call.realm(tx)?, &call.caller);
    if !call.body.another && !call.see(tx, &realm.key)?.administrators()?.is_empty() {
        let detail = "The realm has an active administrator; set `another` to create one more";
        return Err(Problem::new(http::StatusCode::CONFLICT, detail).of_kind("has-administrator").into());
    }
    let new = NewUser { id, fields: administrator(&call.body), provenance: BY };
    user::create(tx, &realm, &new, None, caller).step()?;
    user::set_authority(tx, &realm.key, id, Authority::Administrator, true, caller).step()?;
    LinkView::make(tx, &realm, id, (LinkKind::FirstAdministrator, token, MAX_LIFETIME), caller)
}

pub(crate) async fn create_administrator(
    call: Call<CreateAdministrator>,
) -> Result<Created<CreatedAdministrator>, Problem> {
    let realm = call.realm_id()?;
    let key = call.idempotency_key(realm.as_str())?;
    let (id, token) = (UserId::from_random(call.random()?), OpaqueToken::from_random(&call.random()?));
    let done = call.transact(|tx| {
        idempotent(tx, key.as_ref(), |_| id.to_string(), |tx| make_administrator(tx, &call, id, &token))
    });
    let done = done.await?;
    let (id, link) = match done.answer {
        Creation::Made(link) => (id, Some(link)),
        Creation::Replayed(id) => (UserId::parse(&id).map_err(|_| no_user())?, None),
    };
    let fresh = Freshness::AtLeast(done.revision);
    let user = call.view(fresh, |view| Ok(UserView::of(&call.see(view, &realm)?.user(id)?.ok_or_else(no_user)?)?));
    let user = user.await?;
    let replayed = link.is_none();
    let note = replayed.then_some("created by an earlier request, which showed its link: create a new link if it was lost");
    let location = Some(SHOW.at(&[realm.as_str(), &id.to_string()]));
    Ok(Created { location, replayed, body: CreatedAdministrator { user, link, note } })
}
