//! Dynamic registration of a new client.

use raft_store_core::{Abort, Read, Stored, Tx, TxDecision};
use serde_json::json;

use super::metadata::Metadata;
use super::record::{Registration, Registrations};
use super::{IDLE_MS, MAX_CLIENTS_OF_PERSON, MAX_OWNERS, UNUSED_MS, owner, provenance, rate, sector};
use crate::access::{self, Allowed, Caller, Right};
use crate::client::create::make;
use crate::client::{Client, ClientObject, ClientSecret, CreateClientError, Created, InvalidClient, NewClient, object};
use crate::ids::{ClientId, UserId};
use crate::opaque::OpaqueToken;
use crate::realm::{Realms, Registrants};
use crate::scope::ScopeList;
use crate::{Decided, realm_scope, refuse};

/// An error from registering a client or managing a registered one.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RegistrationError {
    /// The realm does not allow client registration.
    #[error("client registration is disabled: ask an operator to create a client")]
    Closed,
    /// The realm allows only signed-in users to register clients, and the caller is not one.
    #[error(
        "only signed-in users can register clients here: send an access token with the scope iam:self.write"
    )]
    SignIn,
    /// The user already owns [`MAX_CLIENTS_OF_PERSON`] clients.
    #[error("you have {MAX_CLIENTS_OF_PERSON} clients, which is the limit: delete some of them first")]
    TooManyClients,
    /// The client already has [`MAX_OWNERS`] owners.
    #[error("the client has {MAX_OWNERS} owners, which is the limit")]
    TooManyOwners,
    /// Too many requests came from this IP address in the last hour.
    #[error("too many clients were registered or changed from this address in the last hour")]
    TooOften {
        /// The number of seconds after which to retry.
        seconds: u64,
    },
    /// Only an operator can give this grant type to a client. The message is INDIGO IAM's.
    #[error("Grant type not allowed: {0}")]
    Grant(&'static str),
    /// A field is invalid.
    #[error(transparent)]
    Invalid(#[from] InvalidClient),
    /// The registration access token does not belong to this client, or the client does not exist.
    #[error("wrong registration access token, or no such client")]
    Unproved,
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
pub struct Fresh {
    /// The client's secret.
    pub secret: ClientSecret,
    /// The client's registration access token.
    pub token: OpaqueToken,
}

/// A client after its registration or an update of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Registered {
    /// The client object to return.
    pub client: ClientObject,
    /// Whether the client uses the secret of [`Fresh`]. Show the secret only if it does.
    pub with_secret: bool,
    /// The requested scopes that were not granted because only an operator can give them.
    pub refused_scopes: ScopeList,
}

/// Registers a client under a new id.
///
/// # Errors
/// Inner: see [`RegistrationError`]; nothing is written then.
pub fn register(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    id: &ClientId,
    metadata: &Metadata,
    fresh: &Fresh,
    caller: &Caller,
) -> Decided<Registered, RegistrationError> {
    let person = match registrant(tx, realm, caller)? {
        Ok(person) => person,
        Err(refused) => return refuse(refused),
    };
    if metadata.client_id.as_ref().is_some_and(|id| !id.is_empty()) {
        return refuse(InvalidClient { field: "client_id", why: "it is assigned by the server" }.into());
    }
    let known = realm_scope::known(tx, &realm.key)?;
    let fields = metadata.fields(&realm.row, &known, &Client::default(), person.is_some(), tx.level())?;
    let (mut fields, refused_scopes) = match fields {
        Ok(fields) => fields,
        Err(refused) => return refuse(refused),
    };
    // Users need a name for the client.
    fields.client_name.get_or_insert_with(|| id.to_string());
    let new = NewClient { id: id.clone(), fields, dynamically_registered: true };
    let Created { mut client, with_secret } = match make(tx, realm, &new, &fresh.secret)? {
        Ok(created) => created,
        Err(CreateClientError::Invalid(invalid)) => return refuse(invalid.into()),
        Err(CreateClientError::Exists | CreateClientError::IdOfUser) => {
            return Err(Abort::corrupt("a random client id is taken"));
        }
    };
    if let Err(invalid) = sector::enforce(tx, (&realm.key, id), None, &client) {
        return refuse(invalid.into());
    }
    if tx.level() >= provenance::SINCE {
        client.owner_scope.clone_from(&client.scope);
    }
    client.registration_access_token_hash = fresh.token.hash().as_bytes().to_vec();
    crate::client::put(tx, &realm.key, id, &client)?;
    let ends_ms = tx.now().plus_ms(if person.is_some() { IDLE_MS } else { UNUSED_MS }).0;
    let registered_by = person.map(|person| person.0.to_vec()).unwrap_or_default();
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Registrations>((realm.key.clone(), id.clone()), Registration { registered_by, ends_ms })?;
    if let Some(person) = person {
        owner::own(tx, &realm.key, id, person)?;
    }
    // Audit events outlive the client, so this one must be small.
    let changes = json!({"name": client.client_name, "redirect_uri": client.redirect_uris.first()});
    Allowed::proven(&realm.key, caller).record(tx, "client.register", id.as_str(), changes)?;
    let client = object(id, &client)?;
    Ok(TxDecision::Commit(Ok(Registered { client, with_secret, refused_scopes })))
}

/// Checks that the realm lets the caller register a client. Returns the registering user, or `None` for an anonymous
/// caller.
fn registrant(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    caller: &Caller,
) -> Result<Result<Option<UserId>, RegistrationError>, Abort> {
    let who = realm.row.registrants()?;
    if who == Registrants::Nobody {
        return Ok(Err(RegistrationError::Closed));
    }
    let person = caller.person().map(|person| access::may(tx, &realm.key, caller, Right::OwnClients).map(|_| person));
    match person {
        Some(Ok(person)) if owner::has_enough(tx, &realm.key, person)? => Ok(Err(RegistrationError::TooManyClients)),
        Some(Ok(person)) => Ok(Ok(Some(person))),
        // A token issued for another purpose is treated as anonymous, which is harmless where anyone may register.
        Some(Err(abort)) if who == Registrants::People || abort.denial().is_none() => Err(abort),
        None if who == Registrants::People => Ok(Err(RegistrationError::SignIn)),
        Some(Err(_)) | None => {
            let counted = rate::count(tx, &realm.key, caller.address)?;
            Ok(counted.map(|()| None).map_err(|seconds| RegistrationError::TooOften { seconds }))
        }
    }
}
