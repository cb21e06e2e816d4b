//! Handlers that create users, either with all the data that an import may supply or as realm administrators.

use raft_store_core::{Freshness, StoredRecord, Tx};
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::{Map, Value};
use woad_admin_api::Secret;
use woad_admin_api::user::{CreateAdministratorRequest, SHOW, UserFields};
use woad_http::Problem;
use woad_http::idempotency::{CreateOutcome, create_once};
use woad_identity::authentication::password::{self, PasswordHash};
use woad_identity::authentication::password_reset_link::{LinkKind, MAX_LIFETIME};
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::realms::realm::Realms;
use woad_identity::transaction_step::{HandlerError, TransactionStep};
use woad_identity::users::user::{
    self, Authority, CreateUserError, Email, NameParts, NewUser, Provenance, User, UserPatch,
};
use woad_identity::{DomainError, RecordKey as _, UserId};

use super::conflicts::UniqueValue;
use super::linked_identities::NewIdentities;
use super::password::PasswordLinkView;
use super::{UserView, ZERO_END_TIME_ERROR, fields, load_view, read_realm, user_not_found};
use crate::call::{AdminCall, ClusterCall, bad_request};
use crate::responses::CreatedResponse;

/// A user to create, and the data to add to the user in the same transaction.
pub(super) struct UserCreationPlan {
    new_user: NewUser,
    /// Whether the request chooses the ID or claims to be an import. With the ID of a deleted user, the new one would
    /// inherit their access at other services.
    needs_operator: bool,
    authorities: Vec<Authority>,
    end_time_ms: Option<u64>,
    identities: NewIdentities,
    password: Option<PasswordHash>,
}

fn invalid_user(detail: &str) -> Problem {
    bad_request(detail).with_kind("invalid-user")
}

/// Builds a user with the names and email addresses that the password policy compares a password against.
pub(crate) fn to_password_policy_user(fields: &UserPatch) -> User {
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
fn strip_password(body: &[u8]) -> Vec<u8> {
    let mut fields: Map<String, Value> = serde_json::from_slice(body).unwrap_or_default();
    fields.shift_remove("password");
    Value::Object(fields).to_string().into_bytes()
}

impl UserCreationPlan {
    pub(super) async fn prepare(
        call: &ClusterCall,
        realm: &StoredRecord<Realms>,
        body: &UserFields,
    ) -> Result<Self, Problem> {
        let id = match &body.id {
            Some(text) => UserId::parse(text).map_err(|_| invalid_user("id must be a UUID"))?,
            None => UserId::from_random(call.random_bytes()?),
        };
        let provenance = match body.provenance.as_deref() {
            None | Some("administrator") => Provenance::Administrator,
            Some("import") => Provenance::Import,
            Some(_) => return Err(invalid_user("provenance must be administrator or import")),
        };
        if body.end_time_ms == Some(0) {
            return Err(invalid_user(ZERO_END_TIME_ERROR));
        }
        let identities = NewIdentities::parse(body)?;
        let fields = fields::build_patch(body);
        let password = match &body.password {
            None => None,
            Some(secret @ Secret(plain)) => {
                password::check_policy(&realm.row, &to_password_policy_user(&fields), plain)
                    .map_err(DomainError::from)?;
                Some(super::password::hash_password(call, secret).await?)
            }
        };
        let authority_flags = [(Authority::Administrator, body.administrator), (Authority::Reader, body.reader)];
        Ok(Self {
            needs_operator: body.id.is_some() || matches!(provenance, Provenance::Import),
            new_user: NewUser { id, fields, provenance },
            authorities: authority_flags
                .into_iter()
                .filter(|(_, flag)| *flag == Some(true))
                .map(|(authority, _)| authority)
                .collect(),
            end_time_ms: body.end_time_ms,
            identities,
            password,
        })
    }

    /// Creates the user. The inner error occurs before anything is written; any later failure fails the transaction.
    fn try_create(
        &self,
        tx: &mut Tx<'_>,
        call: &ClusterCall,
    ) -> Result<Result<(), CreateUserError>, HandlerError<Problem>> {
        let realm = call.load_realm(tx)?;
        if self.needs_operator {
            call.authorize_operator(tx)?;
        }
        match user::create(tx, &realm, &self.new_user, self.password.as_ref(), &call.caller)?.into_inner() {
            Ok(_) => self.add_related_records(tx, call, &realm).map(Ok),
            Err(error) => Ok(Err(error)),
        }
    }

    fn execute(&self, tx: &mut Tx<'_>, call: &ClusterCall, id_given: bool) -> Result<(), HandlerError<Problem>> {
        match self.try_create(tx, call)? {
            Ok(()) => Ok(()),
            Err(error) => Err(self.build_problem(tx, call, error, id_given)?.into()),
        }
    }

    /// Creates the user as part of a batch and returns the outcome. A user who cannot be created is skipped.
    pub(super) fn execute_in_batch(
        &self,
        tx: &mut Tx<'_>,
        call: &ClusterCall,
        id_given: bool,
    ) -> Result<&'static str, HandlerError<Problem>> {
        Ok(match self.try_create(tx, call)? {
            Ok(()) => "created",
            Err(error) if self.exists(tx, call, error, id_given)? => "exists",
            Err(_) => "refused",
        })
    }

    /// Adds the authorities, end time and identities to the new user.
    fn add_related_records(
        &self,
        tx: &mut Tx<'_>,
        call: &ClusterCall,
        realm: &StoredRecord<Realms>,
    ) -> Result<(), HandlerError<Problem>> {
        let id = self.new_user.id;
        let caller = &call.caller;
        for authority in &self.authorities {
            user::grant_authority(tx, &realm.key, id, *authority, caller).into_result()?;
        }
        if let Some(end) = self.end_time_ms {
            user::set_end_time(tx, &realm.key, id, Some(end), caller).into_result()?;
        }
        self.identities.add(tx, call, &realm.key, id, self.new_user.provenance)
    }

    /// Converts a creation error to a problem. Its error code is `exists` only if the requested user exists: see
    /// [`Self::exists`].
    fn build_problem(
        &self,
        tx: &Tx<'_>,
        call: &ClusterCall,
        error: CreateUserError,
        id_given: bool,
    ) -> Result<Problem, HandlerError<Problem>> {
        let rejection = DomainError::from(error);
        if self.exists(tx, call, error, id_given)? {
            return Ok(rejection.with_code("exists").into());
        }
        let realm = call.realm_id()?;
        let access = call.authorize_read(tx, &realm)?;
        if error == CreateUserError::IdInUse
            && let Some(existing) = access.user(self.new_user.id)?
        {
            return Ok(rejection.with_holder(&existing.row.user_name).into());
        }
        Ok(UniqueValue::Fields(&self.new_user.fields).build_problem(rejection, access, self.new_user.id)?)
    }

    /// Returns whether the requested user exists: a user has the requested ID and name, or the request has no ID and a
    /// user has the name. A user with the same ID and another name is a different user, or was renamed.
    fn exists(
        &self,
        tx: &Tx<'_>,
        call: &ClusterCall,
        error: CreateUserError,
        id_given: bool,
    ) -> Result<bool, HandlerError<Problem>> {
        let realm = call.realm_id()?;
        let access = call.authorize_read(tx, &realm)?;
        let name = self.new_user.fields.user_name.as_deref().unwrap_or_default();
        Ok(match error {
            CreateUserError::IdInUse => {
                access.user_by_name(name)?.is_some_and(|existing| existing.id() == self.new_user.id)
            }
            CreateUserError::NameTaken => !id_given && access.user_by_name(name)?.is_some(),
            CreateUserError::BeingRemoved
            | CreateUserError::EmailTaken
            | CreateUserError::Erased
            | CreateUserError::Invalid(_) => false,
        })
    }
}

/// Handles `POST /v1/realms/{realm}/users`.
pub(crate) async fn create(call: AdminCall<UserFields>) -> Result<CreatedResponse<UserView>, Problem> {
    let (realm_id, realm) = read_realm(&call).await?;
    let key = call.idempotency_key_for_body(realm_id.as_str(), &strip_password(&call.raw_body))?;
    let plan = UserCreationPlan::prepare(&call, &realm, &call.body).await?;
    let id = plan.new_user.id;
    let id_given = call.body.id.is_some();
    let result =
        call.transact(|tx| create_once(tx, key.as_ref(), |()| id.to_string(), |tx| plan.execute(tx, &call, id_given)));
    let result = result.await?;
    let (id, replayed) = match result.value {
        CreateOutcome::Created(()) => (id, false),
        CreateOutcome::Replayed(id) => (UserId::parse(&id).map_err(|_| user_not_found())?, true),
    };
    let body = load_view(&call, id, Freshness::AtLeast(result.revision)).await?;
    Ok(CreatedResponse { location: Some(SHOW.build_path(&[realm_id.as_str(), &id.to_string()])), replayed, body })
}

/// A newly created administrator.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "CreatedAdministrator")]
pub(crate) struct CreateAdministratorResponse {
    user: UserView,
    #[serde(flatten)]
    link: Option<PasswordLinkView>,
    /// Explains why the link is omitted when the request is a replay.
    #[serde(skip_serializing_if = "Option::is_none")]
    note: Option<&'static str>,
}

fn build_administrator_patch(body: &CreateAdministratorRequest) -> UserPatch {
    let email = Email { value: body.email.clone(), primary: true, verified: true, ..Email::default() };
    UserPatch {
        user_name: Some(body.user_name.clone()),
        name: Some(NameParts { given: body.given.clone(), family: body.family.clone(), ..NameParts::default() }),
        emails: (!body.email.is_empty()).then(|| vec![email]),
        ..UserPatch::default()
    }
}

/// Creates an administrator. Fails if the realm has an active administrator, unless the request sets `another`.
fn create_administrator_in_tx(
    tx: &mut Tx<'_>,
    call: &AdminCall<CreateAdministratorRequest>,
    id: UserId,
    token: &OpaqueToken,
) -> Result<PasswordLinkView, HandlerError<Problem>> {
    let realm = call.load_realm(tx)?;
    let caller = &call.caller;
    if !call.body.another && !call.authorize_read(tx, &realm.key)?.administrators()?.is_empty() {
        let detail = "The realm has an active administrator; set `another` to create one more";
        return Err(Problem::new(http::StatusCode::CONFLICT, detail).with_kind("has-administrator").into());
    }
    let new = NewUser { id, fields: build_administrator_patch(&call.body), provenance: Provenance::Administrator };
    user::create(tx, &realm, &new, None, caller).into_result()?;
    user::grant_authority(tx, &realm.key, id, Authority::Administrator, caller).into_result()?;
    PasswordLinkView::create(tx, &realm, id, LinkKind::FirstAdministrator, token, MAX_LIFETIME, caller)
}

/// Handles `POST /v1/realms/{realm}/administrators`.
pub(crate) async fn create_administrator(
    call: AdminCall<CreateAdministratorRequest>,
) -> Result<CreatedResponse<CreateAdministratorResponse>, Problem> {
    let realm = call.realm_id()?;
    let key = call.idempotency_key(realm.as_str())?;
    let id = UserId::from_random(call.random_bytes()?);
    let token = OpaqueToken::from_random(&call.random_bytes()?);
    let result = call.transact(|tx| {
        create_once(tx, key.as_ref(), |_| id.to_string(), |tx| create_administrator_in_tx(tx, &call, id, &token))
    });
    let result = result.await?;
    let (id, link) = match result.value {
        CreateOutcome::Created(link) => (id, Some(link)),
        CreateOutcome::Replayed(id) => (UserId::parse(&id).map_err(|_| user_not_found())?, None),
    };
    let fresh = Freshness::AtLeast(result.revision);
    let user = call.read_at(fresh, |view| {
        Ok(UserView::from_stored(&call.authorize_read(view, &realm)?.user(id)?.ok_or_else(user_not_found)?)?)
    });
    let user = user.await?;
    let replayed = link.is_none();
    let note =
        replayed.then_some("created by an earlier request, which showed its link: create a new link if it was lost");
    let location = Some(SHOW.build_path(&[realm.as_str(), &id.to_string()]));
    Ok(CreatedResponse { location, replayed, body: CreateAdministratorResponse { user, link, note } })
}
