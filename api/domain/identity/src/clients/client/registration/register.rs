//! Dynamic registration of a new client.

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};
use serde_json::json;

use super::metadata::ClientMetadata;
use super::record::{ClientRegistration, Registrations};
use super::{
    IDLE_LIFETIME_MS, MAX_CLIENTS_PER_USER, MAX_OWNERS, UNUSED_LIFETIME_MS, owner, provenance, rate_limit, sector,
};
use crate::access::{self, Caller, Permission, WriteAccess};
use crate::clients::client::create::create_unchecked;
use crate::clients::client::{
    Client, ClientObject, ClientSecret, CreateClientError, CreatedClient, InvalidClientError, NewClient, to_object,
};
use crate::ids::{ClientId, UserId};
use crate::opaque_token::OpaqueToken;
use crate::realms::realm::{ClientRegistrationPolicy, Realms};
use crate::tokens::realm_scope;
use crate::tokens::scope::ScopeList;
use crate::{TxResult, fail};

/// An error from registering a client or managing a registered one.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RegistrationError {
    /// The realm does not allow client registration.
    #[error("client registration is disabled: ask an administrator to create a client")]
    Closed,
    /// The realm allows only signed-in users to register clients, and the caller is not one.
    #[error("only signed-in users can register clients here: send an access token with the scope iam:self.write")]
    LoginRequired,
    /// The user already owns [`MAX_CLIENTS_PER_USER`] clients.
    #[error("you have {MAX_CLIENTS_PER_USER} clients, which is the limit: delete some of them first")]
    TooManyClients,
    /// The client already has [`MAX_OWNERS`] owners.
    #[error("the client has {MAX_OWNERS} owners, which is the limit")]
    TooManyOwners,
    /// Too many requests came from this IP address in the last hour.
    #[error("too many clients were registered or changed from this IP address in the last hour")]
    RateLimited {
        /// The number of seconds after which to retry.
        retry_after_seconds: u64,
    },
    /// Only an administrator or operator can give this grant type to a client. The message is INDIGO IAM's.
    #[error("Grant type not allowed: {0}")]
    GrantNotAllowed(&'static str),
    /// A field is invalid.
    #[error(transparent)]
    Invalid(#[from] InvalidClientError),
    /// The registration access token does not belong to this client, or the client does not exist.
    #[error("wrong registration access token, or no such client")]
    InvalidToken,
    /// The caller is a user who does not own the client, or the client does not exist.
    #[error("you own no such client")]
    NotOwner,
    /// A registration access token is not enough to delete or claim this client.
    #[error(
        "a registration access token cannot delete or claim a privileged client: ask its owner or an administrator"
    )]
    Privileged,
    /// The client is disabled.
    #[error("the client is suspended")]
    Suspended,
}

/// Newly generated credentials for a client. The secret is used only if the client's authentication method needs one.
#[derive(Clone, Debug)]
pub struct NewCredentials {
    /// The client's secret.
    pub secret: ClientSecret,
    /// The client's registration access token.
    pub token: OpaqueToken,
}

/// A client after its registration or an update of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RegisteredClient {
    /// The client object to return.
    pub client: ClientObject,
    /// Whether the client uses the secret of [`NewCredentials`]. Show the secret only if it does.
    pub uses_secret: bool,
    /// The requested scopes that were not granted because only an administrator or operator can give them.
    pub rejected_scopes: ScopeList,
}

/// Registers a client under a new ID.
///
/// # Errors
/// Inner error: see [`RegistrationError`]; nothing is written then.
pub fn register(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: &ClientId,
    metadata: &ClientMetadata,
    credentials: &NewCredentials,
    caller: &Caller,
) -> TxResult<RegisteredClient, RegistrationError> {
    let user_id = match authorize_registrant(tx, realm, caller)? {
        Ok(user_id) => user_id,
        Err(error) => return fail(error),
    };
    if metadata.client_id.as_ref().is_some_and(|id| !id.is_empty()) {
        return fail(
            InvalidClientError { field: "client_id", reason: "must be omitted: it is assigned by the server" }.into(),
        );
    }
    let known_scopes = realm_scope::list_known(tx, &realm.key)?;
    let fields = metadata.to_patch(&realm.row, &known_scopes, &Client::default(), user_id.is_some(), tx.level())?;
    let (mut fields, rejected_scopes) = match fields {
        Ok(fields) => fields,
        Err(error) => return fail(error),
    };
    // Users need a name for the client.
    fields.client_name.get_or_insert_with(|| id.to_string());
    let new = NewClient { id: id.clone(), fields, dynamically_registered: true };
    let CreatedClient { mut client, uses_secret: with_secret } =
        match create_unchecked(tx, realm, &new, &credentials.secret)? {
            Ok(created) => created,
            Err(CreateClientError::Invalid(invalid)) => return fail(invalid.into()),
            Err(CreateClientError::AlreadyExists | CreateClientError::IdTakenByUser) => {
                return Err(AbortError::corrupt("a random client id is taken"));
            }
        };
    if let Err(invalid) = sector::enforce(tx, &realm.key, id, None, &client) {
        return fail(invalid.into());
    }
    if tx.level() >= provenance::SINCE {
        client.owner_scope.clone_from(&client.scope);
    }
    client.registration_access_token_hash = credentials.token.hash().as_bytes().to_vec();
    crate::clients::client::put(tx, &realm.key, id, &client)?;
    let expires_ms = tx.now().plus_ms(if user_id.is_some() { IDLE_LIFETIME_MS } else { UNUSED_LIFETIME_MS }).0;
    let registered_by = user_id.map_or_default(|user_id| user_id.0.to_vec());
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<Registrations>(
        (realm.key.clone(), id.clone()),
        ClientRegistration { registered_by, expires_at_ms: expires_ms },
    )?;
    if let Some(user_id) = user_id {
        owner::add(tx, &realm.key, id, user_id)?;
    }
    // Audit events outlive the client, so this one must be small.
    let changes = json!({"name": client.client_name, "redirect_uri": client.redirect_uris.first()});
    WriteAccess::from_verified_secret(&realm.key, caller).record_event(tx, "client.register", id.as_str(), changes)?;
    let client = to_object(id, &client)?;
    Ok(TxDecision::Commit(Ok(RegisteredClient { client, uses_secret: with_secret, rejected_scopes })))
}

/// Checks that the realm lets the caller register a client. Returns the registering user, or `None` for an anonymous
/// caller.
fn authorize_registrant(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    caller: &Caller,
) -> Result<Result<Option<UserId>, RegistrationError>, AbortError> {
    let registrants = realm.row.client_registration_policy()?;
    if registrants == ClientRegistrationPolicy::Disabled {
        return Ok(Err(RegistrationError::Closed));
    }
    let user_id = caller
        .user_id()
        .map(|user_id| access::authorize(tx, &realm.key, caller, Permission::OwnClients).map(|_| user_id));
    match user_id {
        Some(Ok(user_id)) if owner::is_at_client_limit(tx, &realm.key, user_id)? => {
            Ok(Err(RegistrationError::TooManyClients))
        }
        Some(Ok(user_id)) => Ok(Ok(Some(user_id))),
        // A token issued for another purpose is treated as anonymous, which is harmless where anyone may register.
        Some(Err(abort)) if registrants == ClientRegistrationPolicy::Users || abort.denial().is_none() => Err(abort),
        None if registrants == ClientRegistrationPolicy::Users => Ok(Err(RegistrationError::LoginRequired)),
        Some(Err(_)) | None => {
            let counted = rate_limit::consume(tx, &realm.key, caller.ip)?;
            Ok(counted
                .map(|()| None)
                .map_err(|seconds| RegistrationError::RateLimited { retry_after_seconds: seconds }))
        }
    }
}
