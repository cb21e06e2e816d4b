//! Registering a client.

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

/// Why a client was not registered, or can't be managed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RegistrationError {
    /// The realm lets nobody register.
    #[error("clients can't be registered here: ask the operators for one")]
    Closed,
    /// The realm lets people register, and nobody is signed in.
    #[error(
        "only people who are signed in can register clients here: send an access token with the scope iam:self.write"
    )]
    SignIn,
    /// The person has [`MAX_CLIENTS_OF_PERSON`].
    #[error("you have {MAX_CLIENTS_OF_PERSON} clients, which is the limit: delete some of them first")]
    TooManyClients,
    /// The client has [`MAX_OWNERS`].
    #[error("the client has {MAX_OWNERS} owners, which is the limit")]
    TooManyOwners,
    /// Too many came from this address in the last hour.
    #[error("too many clients were registered or changed from this address in the last hour")]
    TooOften {
        /// When there is room again.
        seconds: u64,
    },
    /// Only an operator can give this grant type to a client. INDIGO's text.
    #[error("Grant type not allowed: {0}")]
    Grant(&'static str),
    /// A field is at fault.
    #[error(transparent)]
    Invalid(#[from] InvalidClient),
    /// The registration access token is not this client's, or there is no such client.
    #[error("wrong registration access token, or no such client")]
    Unproved,
    /// The caller is a person who does not own the client, or there is no such client.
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

/// Fresh secrets for a client. The secret is used only if the client's authentication method needs one.
#[derive(Clone, Debug)]
pub struct Fresh {
    /// The client's secret.
    pub secret: ClientSecret,
    /// Its registration access token.
    pub token: OpaqueToken,
}

/// A client as it is after its registration, or after a change of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Registered {
    /// As it is shown.
    pub client: ClientObject,
    /// Whether it uses the secret of [`Fresh`]. Only then is the secret to be shown.
    pub with_secret: bool,
    /// Scopes that it asked for and that only an operator can give it.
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
        return refuse(InvalidClient { field: "client_id", why: "it is chosen here" }.into());
    }
    let known = realm_scope::known(tx, &realm.key)?;
    let fields = metadata.fields(&realm.row, &known, &Client::default(), person.is_some(), tx.level())?;
    let (mut fields, refused_scopes) = match fields {
        Ok(fields) => fields,
        Err(refused) => return refuse(refused),
    };
    // People have to call it something.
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
    // Events stay when the client has gone, so that this one has to be small.
    let changes = json!({"name": client.client_name, "redirect_uri": client.redirect_uris.first()});
    Allowed::proven(&realm.key, caller).record(tx, "client.register", id.as_str(), changes)?;
    let client = object(id, &client)?;
    Ok(TxDecision::Commit(Ok(Registered { client, with_secret, refused_scopes })))
}

/// The person who registers a client, if the realm lets the caller do so; `None`: nobody who is signed in.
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
        // A token that was given for something else proves nothing here, and does no harm where anybody may register.
        Some(Err(abort)) if who == Registrants::People || abort.denial().is_none() => Err(abort),
        None if who == Registrants::People => Ok(Err(RegistrationError::SignIn)),
        Some(Err(_)) | None => {
            let counted = rate::count(tx, &realm.key, caller.address)?;
            Ok(counted.map(|()| None).map_err(|seconds| RegistrationError::TooOften { seconds }))
        }
    }
}
