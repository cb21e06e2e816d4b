//! Reading, updating and deleting a registered client (RFC 7592).

use raft_store_core::{AbortError, PermissionDenial, Read, StoredRecord, Tx, TxDecision};
use serde_json::Value;
use subtle::ConstantTimeEq;

use super::record::load_registration;
use super::register::{NewCredentials, RegisteredClient, RegistrationError};
use super::{ClientMetadata, locked_values, owner, provenance, rate_limit, sector};
use crate::access::{self, Caller, Permission, WriteAccess};
use crate::clients::client::update::diff_fields;
use crate::clients::client::{self, Client, Clients, InvalidClientError, secret};
use crate::ids::{ClientId, RealmId};
use crate::opaque_token::TokenHash;
use crate::realms::realm::{self, Realms};
use crate::tokens::realm_scope;
use crate::tokens::scope::ScopeList;
use crate::{TxResult, fail};

/// The client that a caller wants to manage, and the token that authorizes them.
#[derive(Clone, Copy)]
pub struct ManagementRequest<'a> {
    /// The client ID.
    pub id: &'a ClientId,
    /// The registration access token, as presented. Without one, the caller must own the client or be an administrator.
    pub token: Option<&'a str>,
}

impl std::fmt::Debug for ManagementRequest<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("ManagementRequest").field("id", &self.id).finish_non_exhaustive()
    }
}

/// Whether a token matches this stored hash. An imported token may have any format.
fn matches_hash(hash: &[u8], token: &str) -> bool {
    hash.ct_eq(TokenHash::digest(token.as_bytes()).as_bytes()).into()
}

/// Whether this is a registration access token of the client. Those of INDIGO IAM are JWTs, as access tokens are.
///
/// # Errors
/// When storage fails.
pub fn is_registration_token(read: &dyn Read, realm: &RealmId, id: &ClientId, token: &str) -> Result<bool, AbortError> {
    Ok(client::get(read, realm, id)?.is_some_and(|client| accepts_token(&client.row, token)))
}

fn accepts_token(client: &Client, token: &str) -> bool {
    matches_hash(&client.registration_access_token_hash, token)
        || matches_hash(&client.previous_registration_token_hash, token)
}

/// Loads the client if the caller may manage it.
///
/// # Errors
/// Inner error: see [`RegistrationError`]. Outer error: when storage fails, or the caller's token or session is
/// insufficient.
pub fn load_authorized(
    read: &dyn Read,
    realm: &RealmId,
    request: ManagementRequest<'_>,
    caller: &Caller,
) -> Result<Result<StoredRecord<Clients>, RegistrationError>, AbortError> {
    let stored = client::get(read, realm, request.id)?;
    let stored = match request.token {
        Some(_) if realm::is_out_of_service(read, realm)? => Err(RegistrationError::InvalidToken),
        Some(token) => stored.filter(|client| accepts_token(&client.row, token)).ok_or(RegistrationError::InvalidToken),
        None if caller.is_anonymous() => Err(RegistrationError::LoginRequired),
        None => {
            let owners = owner::list_owners(read, realm, request.id)?;
            let owns = caller.user_id().is_some_and(|user_id| owners.contains(&user_id));
            let authorized = if owns {
                access::authorize(read, realm, caller, Permission::OwnClients)
            } else {
                access::authorize_client_management(read, realm, caller, request.id)
            };
            match authorized {
                Ok(_) => stored.ok_or(RegistrationError::NotOwner),
                Err(abort)
                    if !owns
                        && matches!(
                            abort.denial(),
                            Some(PermissionDenial::MissingPermission(_) | PermissionDenial::Outranked)
                        ) =>
                {
                    Err(RegistrationError::NotOwner)
                }
                Err(abort) => return Err(abort),
            }
        }
    };
    Ok(stored.and_then(|stored| if stored.row.active { Ok(stored) } else { Err(RegistrationError::Suspended) }))
}

/// Whether two clients have the same redirect URIs, scopes and grant types.
fn has_same_access(first: &Client, second: &Client) -> bool {
    (&first.redirect_uris, &first.scope, &first.grant_types)
        == (&second.redirect_uris, &second.scope, &second.grant_types)
}

/// Returns the client's record with this metadata applied, and the scopes that were rejected.
fn apply_metadata(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    stored: &StoredRecord<Clients>,
    request: ManagementRequest<'_>,
    metadata: &ClientMetadata,
    caller: &Caller,
) -> Result<Result<(Client, ScopeList), RegistrationError>, AbortError> {
    let old = &stored.row;
    let known_scopes = realm_scope::list_known(tx, &realm.key)?;
    let by_user = load_registration(tx, &realm.key, request.id)?.is_some_and(|row| !row.registered_by.is_empty());
    let (mut fields, rejected_scopes) = match metadata.to_patch(&realm.row, &known_scopes, old, by_user, tx.level())? {
        Ok(fields) => fields,
        Err(error) => return Ok(Err(error)),
    };
    locked_values::keep_omitted(old, metadata, &mut fields);
    let mut client = old.clone();
    if let Err(invalid) = fields.apply(&mut client, &realm.row, tx.level())? {
        return Ok(Err(invalid.into()));
    }
    let owners = owner::list_owners(tx, &realm.key, request.id)?;
    if request.token.is_none() && !caller.user_id().is_some_and(|user| owners.contains(&user)) {
        provenance::record_administrator_update(tx, &realm.row, stored, &fields, &mut client)?;
        return Ok(Ok((client, rejected_scopes)));
    }
    let checked = provenance::record_owner_update(tx, &realm.row, &known_scopes, old, &mut client)?
        .and_then(|()| sector::enforce(tx, &realm.key, request.id, Some(old), &client));
    Ok(checked.map(|()| (client, rejected_scopes)).map_err(Into::into))
}

/// Replaces a client's metadata and, if one was presented, its registration access token. The replaced token keeps
/// working until the new one has been used for an update: otherwise a lost response would lock the client out.
///
/// # Errors
/// Inner error: see [`RegistrationError`]; nothing is written then.
pub fn replace(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    request: ManagementRequest<'_>,
    metadata: &ClientMetadata,
    credentials: &NewCredentials,
    caller: &Caller,
) -> TxResult<RegisteredClient, RegistrationError> {
    let stored = match load_authorized(tx, &realm.key, request, caller)? {
        Ok(stored) => stored,
        Err(error) => return fail(error),
    };
    if metadata.client_id.as_ref().is_some_and(|id| !id.is_empty() && id != request.id.as_str()) {
        return fail(InvalidClientError { field: "client_id", reason: "cannot be changed" }.into());
    }
    let (mut client, rejected_scopes) = match apply_metadata(tx, realm, &stored, request, metadata, caller)? {
        Ok(updated) => updated,
        Err(error) => return fail(error),
    };
    let with_secret = client.auth_method()?.needs_secret() && client.secrets.is_empty();
    if with_secret {
        secret::set(tx, &realm.key, request.id, &mut client, &credentials.secret)?;
    }
    if let Some(token) = request.token {
        // An update writes an audit event, so it is rate-limited like a registration.
        if let Err(seconds) = rate_limit::consume(tx, &realm.key, caller.ip)? {
            return fail(RegistrationError::RateLimited { retry_after_seconds: seconds });
        }
        // A caller who presents the previous token never received the current one, so the previous token stays valid.
        if matches_hash(&client.registration_access_token_hash, token) {
            client.previous_registration_token_hash = client.registration_access_token_hash;
        }
        client.registration_access_token_hash = credentials.token.hash().as_bytes().to_vec();
    }
    let by_user = request.token.is_none().then_some(caller);
    if let Err(invalid) = access::check_privileged_update(tx, &realm.key, by_user, &stored.row, &client)? {
        return fail(invalid.into());
    }
    // The organisation approved the client only in its previous form.
    if client.approved_for_everybody
        && !has_same_access(&stored.row, &client)
        && access::check_permissions(tx, &realm.key, caller, &[Permission::Administer])? != [true]
    {
        client.approved_for_everybody = false;
    }
    client::put(tx, &realm.key, request.id, &client)?;
    let changes = diff_fields(request.id, &stored.row, &client)?;
    let acting_caller = audit_actor(request, caller);
    WriteAccess::from_verified_secret(&realm.key, &acting_caller).record_event(
        tx,
        "client.update",
        request.id.as_str(),
        changes,
    )?;
    let client = client::to_object(request.id, &client)?;
    Ok(TxDecision::Commit(Ok(RegisteredClient { client, uses_secret: with_secret, rejected_scopes })))
}

/// Deletes a client and revokes every token issued to it.
///
/// # Errors
/// Inner error: see [`RegistrationError`]; nothing is written then.
pub fn remove(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    request: ManagementRequest<'_>,
    caller: &Caller,
) -> TxResult<(), RegistrationError> {
    match load_authorized(tx, realm, request, caller)? {
        Ok(client)
            if access::can_delete_own_client(tx, realm, request.token.is_none().then_some(caller), &client.row)? => {}
        Ok(_) => return fail(RegistrationError::Privileged),
        Err(error) => return fail(error),
    }
    access::authorize_dependant_deletion(tx, realm, caller, request.id)?;
    let acting_caller = audit_actor(request, caller);
    client::delete_unchecked(tx, realm, request.id, &acting_caller)?;
    WriteAccess::from_verified_secret(realm, &acting_caller).record_event(
        tx,
        "client.delete",
        request.id.as_str(),
        Value::Null,
    )?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Returns the caller to record in the audit log: the client itself if its token authorized the operation.
fn audit_actor(request: ManagementRequest<'_>, caller: &Caller) -> Caller {
    if request.token.is_some() { caller.as_client(request.id) } else { caller.clone() }
}
