//! Client creation.

use raft_store_core::{Abort, Read, Stored, Tx, TxDecision};
use serde_json::json;

use super::kinds::{AuthMethod, IdTokenAlg};
use super::patch::{ClientPatch, InvalidClient};
use super::record::{Client, Clients};
use super::role_audiences;
use super::secret::{self, ClientSecret};
use crate::access::{self, Caller, Right, Whose};
use crate::domain_error::{Class, Refusal};
use crate::ids::{ClientId, RealmId, UserId};
use crate::realm::Realms;
use crate::references::Target;
use crate::references::cascade::cascade;
use crate::user::Users;
use crate::{Decided, realm_scope, refuse};

/// A client to create.
#[derive(Clone, Debug)]
pub struct NewClient {
    /// The client id, which never changes.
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
    /// A client with this id already exists.
    #[error("the client exists")]
    Exists,
    /// A user has this id, so tokens of both would have the same `sub`.
    #[error("the id is in use")]
    IdOfUser,
    /// A field is invalid.
    #[error(transparent)]
    Invalid(#[from] InvalidClient),
}

impl Refusal for CreateClientError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::Exists | Self::IdOfUser => (Class::Taken, "exists"),
            Self::Invalid(error) => error.kind(),
        }
    }

    fn field(&self) -> Option<&'static str> {
        if let Self::Invalid(error) = self { error.field() } else { None }
    }
}

/// A newly created client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Created {
    /// The client's record.
    pub client: Client,
    /// Whether the client uses the secret that was passed to [`create`]. Show the secret only if it does.
    pub with_secret: bool,
}

/// Creates a client. `secret` must be fresh; it is used only if the client's authentication method needs one.
///
/// # Errors
/// Inner: see [`CreateClientError`]; nothing is written then.
pub fn create(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    new: &NewClient,
    secret: &ClientSecret,
    caller: &Caller,
) -> Decided<Created, CreateClientError> {
    let allowed = access::may(tx, &realm.key, caller, Right::ManageClients)?;
    let created = match make(tx, realm, new, secret)? {
        Ok(created) => created,
        Err(error) => return refuse(error),
    };
    let row = &created.client;
    access::at_least(tx, &realm.key, caller, Whose::Client(row))?;
    access::may_extend_client(tx, &realm.key, caller, None, row)?;
    cascade(tx, &realm.key, &Target::Client(new.id.to_string()), caller)?;
    let changes = json!({"name": row.client_name, "scope": row.scope, "grant_types": new.fields.grant_types});
    allowed.record(tx, "client.create", new.id.as_str(), changes)?;
    Ok(TxDecision::Commit(Ok(created)))
}

/// Creates a client without an access check, for callers that have already done one. Writes nothing on error.
pub(super) fn make(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    new: &NewClient,
    secret: &ClientSecret,
) -> Result<Result<Created, CreateClientError>, Abort> {
    let at = (realm.key.clone(), new.id.clone());
    if tx.get::<Clients>(&at)?.is_some() {
        return Ok(Err(CreateClientError::Exists));
    }
    if is_user_id(tx, &realm.key, &new.id)? {
        return Ok(Err(CreateClientError::IdOfUser));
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
    if let Err(invalid) = role_audiences::validate(tx, &realm.key, &new.fields)? {
        return Ok(Err(invalid.into()));
    }
    if let Err(invalid) = super::saml::follow(tx, (&realm.key, &new.id), [None, Some(&row)])? {
        return Ok(Err(invalid.into()));
    }
    let with_secret = row.auth_method()?.needs_secret() && row.saml.is_none();
    if with_secret {
        secret::set(tx, &realm.key, &new.id, &mut row, secret)?;
    }
    super::put(tx, &realm.key, &new.id, &row)?;
    Ok(Ok(Created { client: row, with_secret }))
}

fn default_scopes(read: &impl Read, realm: &RealmId) -> Result<String, Abort> {
    let known = realm_scope::known(read, realm)?;
    let values: Vec<String> = known.into_iter().filter(|scope| scope.default).map(|scope| scope.value).collect();
    Ok(values.join(" "))
}

/// Whether a user has this id, including one who is being deleted. The client's id may spell the same UUID in another
/// case.
fn is_user_id(tx: &Tx<'_>, realm: &RealmId, id: &ClientId) -> Result<bool, Abort> {
    let Ok(user) = UserId::parse(id.as_str()) else { return Ok(false) };
    Ok(tx.get::<Users>(&(realm.clone(), user))?.is_some())
}
