//! Reading, updating and deleting a registered client (RFC 7592), and claiming its ownership.

use raft_store_core::{Abort, Denied, Read, Stored, Tx, TxDecision};
use serde_json::{Value, json};
use subtle::ConstantTimeEq;

use super::record::registration;
use super::register::{Fresh, Registered, RegistrationError};
use super::{MAX_OWNERS, Metadata, locked_values, owner, provenance, rate, sector};
use crate::access::{self, Allowed, Caller, Right};
use crate::client::lifecycle::difference;
use crate::client::{self, Client, ClientObject, Clients, InvalidClient, secret};
use crate::ids::{ClientId, RealmId};
use crate::opaque::TokenHash;
use crate::realm::Realms;
use crate::scope::ScopeList;
use crate::{Decided, realm_scope, refuse};

/// The client that a caller wants to manage, and the token that authorizes them.
#[derive(Clone, Copy)]
pub struct Managed<'a> {
    /// The client id.
    pub id: &'a ClientId,
    /// The registration access token, as presented. Without one, the caller must own the client or be an administrator.
    pub token: Option<&'a str>,
}

impl std::fmt::Debug for Managed<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Managed").field("id", &self.id).finish_non_exhaustive()
    }
}

/// Whether a token matches this stored hash. An imported token may have any format.
fn is_of(kept: &[u8], token: &str) -> bool {
    kept.ct_eq(TokenHash::of(token.as_bytes()).as_bytes()).into()
}

/// Whether this is a registration access token of the client. Those of INDIGO IAM are JWTs, as access tokens are.
///
/// # Errors
/// When storage fails.
pub fn is_token(read: &impl Read, realm: &RealmId, id: &ClientId, token: &str) -> Result<bool, Abort> {
    Ok(client::get(read, realm, id)?.is_some_and(|client| proves(&client.row, token)))
}

fn proves(client: &Client, token: &str) -> bool {
    is_of(&client.registration_access_token_hash, token) || is_of(&client.previous_registration_token_hash, token)
}

/// Loads the client if the caller may manage it.
///
/// # Errors
/// Inner: see [`RegistrationError`]. Outer: when storage fails, or the caller's token or session is insufficient.
pub fn look(
    read: &impl Read,
    realm: &RealmId,
    managed: Managed<'_>,
    caller: &Caller,
) -> Result<Result<Stored<Clients>, RegistrationError>, Abort> {
    let stored = client::get(read, realm, managed.id)?;
    let stored = match managed.token {
        Some(token) => stored.filter(|client| proves(&client.row, token)).ok_or(RegistrationError::Unproved),
        None if caller.is_anonymous() => Err(RegistrationError::SignIn),
        None => {
            let owners = owner::owners(read, realm, managed.id)?;
            let owns = caller.person().is_some_and(|person| owners.contains(&person));
            let allowed = if owns {
                access::may(read, realm, caller, Right::OwnClients)
            } else {
                access::may_manage(read, realm, caller, managed.id)
            };
            match allowed {
                Ok(_) => stored.ok_or(RegistrationError::NotOwner),
                Err(abort) if !owns && matches!(abort.denial(), Some(Denied::Needs(_) | Denied::Outranked)) => {
                    Err(RegistrationError::NotOwner)
                }
                Err(abort) => return Err(abort),
            }
        }
    };
    Ok(stored.and_then(|stored| if stored.row.active { Ok(stored) } else { Err(RegistrationError::Suspended) }))
}

/// Whether two clients have the same redirect URIs, scopes and grant types.
fn is_same_access(one: &Client, other: &Client) -> bool {
    (&one.redirect_uris, &one.scope, &one.grant_types) == (&other.redirect_uris, &other.scope, &other.grant_types)
}

/// Returns the client's record with this metadata applied, and the scopes that were rejected.
fn updated(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    stored: &Stored<Clients>,
    managed: Managed<'_>,
    metadata: &Metadata,
    caller: &Caller,
) -> Result<Result<(Client, ScopeList), RegistrationError>, Abort> {
    let (old, known) = (&stored.row, realm_scope::known(tx, &realm.key)?);
    let by_person = registration(tx, &realm.key, managed.id)?.is_some_and(|row| !row.registered_by.is_empty());
    let (mut fields, refused_scopes) = match metadata.fields(&realm.row, &known, old, by_person, tx.level())? {
        Ok(fields) => fields,
        Err(refused) => return Ok(Err(refused)),
    };
    locked_values::keep_omitted(old, metadata, &mut fields);
    let mut client = old.clone();
    if let Err(invalid) = fields.apply(&mut client, &realm.row, tx.level())? {
        return Ok(Err(invalid.into()));
    }
    let owners = owner::owners(tx, &realm.key, managed.id)?;
    if managed.token.is_none() && !caller.person().is_some_and(|user| owners.contains(&user)) {
        provenance::record_administrator_update(tx, &realm.row, stored, &fields, &mut client)?;
        return Ok(Ok((client, refused_scopes)));
    }
    let checked = provenance::record_owner_update(tx, (&realm.row, &known), old, &mut client)?
        .and_then(|()| sector::enforce(tx, (&realm.key, managed.id), Some(old), &client));
    Ok(checked.map(|()| (client, refused_scopes)).map_err(Into::into))
}

/// Replaces a client's metadata and, if one was presented, its registration access token. The replaced token keeps
/// working until the new one has been used for an update: otherwise a lost response would lock the client out.
///
/// # Errors
/// Inner: see [`RegistrationError`]; nothing is written then.
pub fn replace(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    managed: Managed<'_>,
    metadata: &Metadata,
    fresh: &Fresh,
    caller: &Caller,
) -> Decided<Registered, RegistrationError> {
    let stored = match look(tx, &realm.key, managed, caller)? {
        Ok(stored) => stored,
        Err(refused) => return refuse(refused),
    };
    if metadata.client_id.as_ref().is_some_and(|id| !id.is_empty() && id != managed.id.as_str()) {
        return refuse(InvalidClient { field: "client_id", why: "it cannot be changed" }.into());
    }
    let (mut client, refused_scopes) = match updated(tx, realm, &stored, managed, metadata, caller)? {
        Ok(updated) => updated,
        Err(refused) => return refuse(refused),
    };
    let with_secret = client.auth_method()?.needs_secret() && client.secrets.is_empty();
    if with_secret {
        secret::set(tx, &realm.key, managed.id, &mut client, &fresh.secret)?;
    }
    if let Some(token) = managed.token {
        // An update writes an audit event, so it is rate-limited like a registration.
        if let Err(seconds) = rate::count(tx, &realm.key, caller.address)? {
            return refuse(RegistrationError::TooOften { seconds });
        }
        // A caller who presents the previous token never received the current one, so the previous token stays valid.
        if is_of(&client.registration_access_token_hash, token) {
            client.previous_registration_token_hash = client.registration_access_token_hash;
        }
        client.registration_access_token_hash = fresh.token.hash().as_bytes().to_vec();
    }
    let by_user = managed.token.is_none().then_some(caller);
    if let Err(invalid) = access::check_privileged_update(tx, &realm.key, by_user, &stored.row, &client)? {
        return refuse(invalid.into());
    }
    // The organisation approved the client only in its previous form.
    if client.approved_for_everybody
        && !is_same_access(&stored.row, &client)
        && access::which(tx, &realm.key, caller, &[Right::Administer])? != [true]
    {
        client.approved_for_everybody = false;
    }
    client::put(tx, &realm.key, managed.id, &client)?;
    let changes = difference(managed.id, &stored.row, &client)?;
    let by = actor(managed, caller);
    Allowed::proven(&realm.key, &by).record(tx, "client.update", managed.id.as_str(), changes)?;
    let client = client::object(managed.id, &client)?;
    Ok(TxDecision::Commit(Ok(Registered { client, with_secret, refused_scopes })))
}

/// Deletes a client and revokes every token issued to it.
///
/// # Errors
/// Inner: see [`RegistrationError`]; nothing is written then.
pub fn remove(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    managed: Managed<'_>,
    caller: &Caller,
) -> Decided<(), RegistrationError> {
    match look(tx, realm, managed, caller)? {
        Ok(client)
            if access::can_delete_own_client(tx, realm, managed.token.is_none().then_some(caller), &client.row)? => {}
        Ok(_) => return refuse(RegistrationError::Privileged),
        Err(refused) => return refuse(refused),
    }
    access::may_delete_dependants_of(tx, realm, caller, managed.id)?;
    let by = actor(managed, caller);
    client::drop_client(tx, realm, managed.id, &by)?;
    Allowed::proven(realm, &by).record(tx, "client.delete", managed.id.as_str(), Value::Null)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Makes the caller, who holds the client's registration access token, an owner of the client.
///
/// # Errors
/// Inner: see [`RegistrationError`]; nothing is written then.
pub fn redeem(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    managed: Managed<'_>,
    caller: &Caller,
) -> Decided<ClientObject, RegistrationError> {
    let Some(person) = caller.person() else { return refuse(RegistrationError::SignIn) };
    let by_person = access::may(tx, realm, caller, Right::OwnClients)?;
    if managed.token.is_none() {
        return refuse(RegistrationError::Unproved);
    }
    let stored = match look(tx, realm, managed, caller)? {
        Ok(stored) => stored,
        Err(refused) => return refuse(refused),
    };
    let client = client::object(managed.id, &stored.row)?;
    let owners = owner::owners(tx, realm, managed.id)?;
    if owner::accountable_owners(tx, realm, managed.id)?.contains(&person) {
        return Ok(TxDecision::NoWrite(Ok(client)));
    }
    if !access::can_claim_client(&stored.row)? {
        return refuse(RegistrationError::Privileged);
    }
    let is_new = !owners.contains(&person);
    if is_new && owners.len() >= MAX_OWNERS {
        return refuse(RegistrationError::TooManyOwners);
    }
    if is_new && owner::has_enough(tx, realm, person)? {
        return refuse(RegistrationError::TooManyClients);
    }
    owner::own(tx, realm, managed.id, person)?;
    owner::answer_for(tx, &stored, person)?;
    by_person.record(tx, "client.redeem", managed.id.as_str(), json!({"owner": person.to_string()}))?;
    Ok(TxDecision::Commit(Ok(client)))
}

/// Returns the caller to record in the audit log: the client itself if its token authorized the operation.
fn actor(managed: Managed<'_>, caller: &Caller) -> Caller {
    if managed.token.is_some() { caller.as_client(managed.id) } else { caller.clone() }
}
