//! Client creation.

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};
use serde_json::json;

use super::field_enums::{AuthMethod, IdTokenAlg};
use super::patch::{ClientPatch, InvalidClientError};
use super::record::{Client, Clients};
use super::secret::{self, ClientSecret};
use super::{access_lists, forward_auth, role_audiences, workload_binding};
use crate::access::{self, Caller, Permission, PrivilegeHolder};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{ClientId, RealmId, UserId};
use crate::lifecycle::erasure;
use crate::realms::realm::Realms;
use crate::references::ReferenceTarget;
use crate::references::cascade::remove_references;
use crate::tokens::realm_scope;
use crate::users::user::{UserNotBefore, Users};
use crate::{TxResult, fail};

/// A client to create.
#[derive(Clone, Debug)]
pub struct NewClient {
    /// The client ID, which never changes. Unless it is generated, it needs [`access::authorize_chosen_client_id`].
    pub id: ClientId,
    /// The client's fields. The default method is `client_secret_basic`; without scopes the client gets the default
    /// system scopes.
    pub fields: ClientPatch,
    /// Whether the client registered itself or was registered by a user.
    pub dynamically_registered: bool,
}

/// An error from creating a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CreateClientError {
    /// A client with this ID already exists.
    #[error("a client with this id already exists")]
    AlreadyExists,
    /// A user has or had this ID, so tokens of both would have the same `sub`.
    #[error("the ID belongs to an existing or deleted user: choose another")]
    IdTakenByUser,
    /// A field is invalid.
    #[error(transparent)]
    Invalid(#[from] InvalidClientError),
}

impl ClassifiedError for CreateClientError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::AlreadyExists | Self::IdTakenByUser => (ErrorClass::AlreadyExists, "exists"),
            Self::Invalid(error) => error.kind(),
        }
    }

    fn field(&self) -> Option<&'static str> {
        if let Self::Invalid(error) = self { error.field() } else { None }
    }

    fn depends_on_other_record(&self) -> bool {
        matches!(self, Self::Invalid(error) if error.depends_on_other_record())
    }
}

/// A newly created client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CreatedClient {
    /// The client's record.
    pub client: Client,
    /// Whether the client uses the secret that was passed to [`create`]. Show the secret only if it does.
    pub uses_secret: bool,
}

/// Creates a client. `secret` must be fresh; it is used only if the client's authentication method needs one.
///
/// # Errors
/// Inner error: see [`CreateClientError`]; nothing is written then.
pub fn create(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    new: &NewClient,
    secret: &ClientSecret,
    caller: &Caller,
) -> TxResult<CreatedClient, CreateClientError> {
    let write_access = access::authorize(tx, &realm.key, caller, Permission::ManageClients)?;
    let scope = default_scopes(tx, &realm.key)?;
    let new = &match super::registration::document::expand_patch(&new.id, &new.fields, &scope) {
        Ok(fields) => NewClient { id: new.id.clone(), fields, dynamically_registered: new.dynamically_registered },
        Err(invalid) => return fail(invalid.into()),
    };
    let created = match create_unchecked(tx, realm, new, secret)? {
        Ok(created) => created,
        Err(error) => return fail(error),
    };
    let row = &created.client;
    access::require_rank(tx, &realm.key, caller, PrivilegeHolder::Client(row))?;
    access::authorize_client_extension(tx, &realm.key, caller, None, row)?;
    remove_references(tx, &realm.key, &ReferenceTarget::Client(new.id.to_string()), caller)?;
    let mut changes = json!({"name": row.client_name, "scope": row.scope, "grant_types": new.fields.grant_types});
    if let Some(fields) = changes.as_object_mut().filter(|_| row.restrict_access) {
        fields.insert("restrict_access".into(), true.into());
        fields.insert(access_lists::GROUPS_FIELD.into(), json!(row.access_groups));
        fields.insert(access_lists::ROLES_FIELD.into(), json!(row.access_roles));
    }
    if let Some(fields) = changes.as_object_mut().filter(|_| !row.workload_issuer.is_empty()) {
        fields.insert("workload_issuer".into(), json!(row.workload_issuer));
        fields.insert("workload_claims".into(), json!(row.workload_claims));
    }
    if let Some(fields) = changes.as_object_mut().filter(|_| !row.forward_auth_origins.is_empty()) {
        fields.insert("forward_auth_origins".into(), json!(row.forward_auth_origins));
    }
    write_access.record_event(tx, "client.create", new.id.as_str(), changes)?;
    Ok(TxDecision::Commit(Ok(created)))
}

/// Creates a client without an access check, for callers that have already done one. Writes nothing on error.
pub(super) fn create_unchecked(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    new: &NewClient,
    secret: &ClientSecret,
) -> Result<Result<CreatedClient, CreateClientError>, AbortError> {
    let key = (realm.key.clone(), new.id.clone());
    if tx.get::<Clients>(&key)?.is_some() {
        return Ok(Err(CreateClientError::AlreadyExists));
    }
    if is_user_id(tx, &realm.key, &new.id)? {
        return Ok(Err(CreateClientError::IdTakenByUser));
    }
    let now = tx.now().0;
    let mut row = Client {
        token_endpoint_auth_method: AuthMethod::ClientSecretBasic.stored(),
        scope: default_scopes(tx, &realm.key)?,
        id_token_signed_response_alg: IdTokenAlg::Rs256.stored(),
        dynamically_registered: new.dynamically_registered,
        created_ms: now,
        active: true,
        has_role_audiences: tx.level() >= role_audiences::SINCE,
        ..Client::default()
    };
    if let Err(invalid) = new.fields.apply(&mut row, &realm.row, tx.level())? {
        return Ok(Err(invalid.into()));
    }
    if let Err(invalid) = access_lists::bind(tx, &realm.key, &new.id, &new.fields, &mut row)? {
        return Ok(Err(invalid.into()));
    }
    if let Err(invalid) = workload_binding::check_issuer_exists(tx, &realm.key, &new.fields)? {
        return Ok(Err(invalid.into()));
    }
    if let Err(reason) = forward_auth::validate_added_origins(tx, &new.id, &[], &row)? {
        return Ok(Err(InvalidClientError { field: "forward_auth_origins", reason }.into()));
    }
    if let Err(invalid) = role_audiences::validate(tx, &realm.key, &new.fields)? {
        return Ok(Err(invalid.into()));
    }
    if let Err(invalid) = super::saml::sync_entity_id(tx, &realm.key, &new.id, [None, Some(&row)])? {
        return Ok(Err(invalid.into()));
    }
    let with_secret = row.auth_method()?.needs_secret() && row.saml.is_none();
    if with_secret {
        secret::set(tx, &realm.key, &new.id, &mut row, secret)?;
    }
    super::put(tx, &realm.key, &new.id, &row)?;
    Ok(Ok(CreatedClient { client: row, uses_secret: with_secret }))
}

fn default_scopes(read: &dyn Read, realm: &RealmId) -> Result<String, AbortError> {
    let known_scopes = realm_scope::list_known(read, realm)?;
    let values: Vec<String> = known_scopes.into_iter().filter(|scope| scope.default).map(|scope| scope.value).collect();
    Ok(values.join(" "))
}

/// Whether a user has or had this ID: services may still know a deleted user by it. The client's ID may spell the same
/// UUID in another case.
fn is_user_id(tx: &Tx<'_>, realm: &RealmId, id: &ClientId) -> Result<bool, AbortError> {
    let Ok(user) = UserId::parse(id.as_str()) else { return Ok(false) };
    let key = (realm.clone(), user);
    // A deletion leaves the marker, and an erasure leaves a hash of the ID.
    Ok(tx.get::<Users>(&key)?.is_some()
        || tx.marker::<UserNotBefore>(&key)?.is_some()
        || erasure::is_erased(tx, realm, user)?)
}
