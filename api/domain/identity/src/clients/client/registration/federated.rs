//! Clients registered through a federation (OpenID Federation 1.0 §12). Their client id is their entity id.

use raft_store_core::{Abort, Read, Stored, Tx, TxDecision};
use serde_json::json;

use super::metadata::Metadata;
use super::record::{Registration, Registrations};
use super::register::{Registered, RegistrationError};
use super::{DAY_MS, UNUSED_MS, rate};
use super::{locked_values, sector};
use crate::access::{Allowed, Caller};
use crate::client::create::make;
use crate::client::{
    self, AuthMethod, Client, ClientSecret, CreateClientError, InvalidClient, NewClient, Trust, object, secret,
};
use crate::ids::{ClientId, RealmId};
use crate::realm::Realms;
use crate::scope::ScopeList;
use crate::{Decided, domain, realm_scope, refuse};

/// Time before its expiry at which a chain is resolved again, so that a chain about to expire does not cut access
/// tokens short.
const AHEAD_MS: u64 = 2 * 3_600_000;
/// Minimum time between two resolutions of a chain that expires within that margin.
const REST_MS: u64 = 300_000;
const TAKEN: InvalidClient = InvalidClient { field: "client_id", why: "another client has this id" };

/// A relying party whose trust chain was verified.
#[derive(Clone, Debug)]
pub struct Member {
    /// The entity id.
    pub id: ClientId,
    /// The metadata, after applying the chain's metadata policies.
    pub metadata: Metadata,
    /// The chain's trust anchor.
    pub anchor: String,
    /// The expiry of the chain, in seconds since the Unix epoch.
    pub ends: u64,
    /// For explicit registration, an identifier of the request, which is accepted only once.
    pub request: Option<String>,
}

/// Whether a request with this client id should trigger resolving its trust chain.
///
/// # Errors
/// When storage fails.
pub fn is_chain_due(read: &impl Read, realm: &RealmId, id: &ClientId) -> Result<bool, Abort> {
    let (Some(Stored { row, .. }), now) = (client::get(read, realm, id)?, read.now().0) else { return Ok(true) };
    Ok(row.trust.filter(|_| row.active).is_some_and(|trust| {
        trust.ends_ms <= now
            || (!trust.explicit && trust.ends_ms <= now + AHEAD_MS && trust.resolved_ms + REST_MS <= now)
    }))
}

/// Returns the client's record with the member's metadata applied. For a new client, the record has already been
/// written.
fn described(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    (member, old): (&Member, Option<&Client>),
    fresh: &ClientSecret,
) -> Result<Result<Client, RegistrationError>, Abort> {
    let (known, mut row) = (realm_scope::known(tx, &realm.key)?, old.cloned().unwrap_or_default());
    let mut fields = match member.metadata.fields(&realm.row, &known, &row, false, tx.level())? {
        Ok((fields, _)) => fields,
        Err(refused) => return Ok(Err(refused)),
    };
    fields.client_name.get_or_insert_with(|| member.id.to_string());
    let usual = if member.request.is_some() { AuthMethod::ClientSecretBasic } else { AuthMethod::PrivateKeyJwt };
    let method = AuthMethod::by_name(fields.token_endpoint_auth_method.get_or_insert_with(|| usual.name().to_owned()));
    if member.request.is_none() && !method.is_some_and(AuthMethod::needs_keys) {
        return Ok(Err(InvalidClient { field: "token_endpoint_auth_method", why: "private_key_jwt" }.into()));
    }
    if old.is_some() {
        locked_values::keep_all(&row, &mut fields);
        return Ok(fields.apply(&mut row, &realm.row, tx.level())?.map(|()| row).map_err(Into::into));
    }
    Ok(match make(tx, realm, &NewClient { id: member.id.clone(), fields, dynamically_registered: true }, fresh)? {
        Ok(created) => Ok(created.client),
        Err(CreateClientError::Invalid(invalid)) => Err(invalid.into()),
        Err(CreateClientError::Exists | CreateClientError::IdOfUser) => Err(TAKEN.into()),
    })
}

/// Registers a member as a client until its chain expires, or renews the registration. Its users' consents and tokens
/// are kept; a secret is replaced.
///
/// # Errors
/// Inner: see [`RegistrationError`]; nothing is written then.
pub fn register_member(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    member: &Member,
    fresh: &ClientSecret,
    caller: &Caller,
) -> Decided<Registered, RegistrationError> {
    let (id, now, explicit) = (&member.id, tx.now(), member.request.is_some());
    let old = client::get(tx, &realm.key, id)?.map(|stored| stored.row);
    match &old {
        Some(old) if old.trust.is_none() => return refuse(TAKEN.into()),
        Some(old) if !old.active => return refuse(RegistrationError::Suspended),
        // Any caller can send a request in a member's name, and it must not undo the member's own explicit
        // registration.
        Some(_) if !explicit && !is_chain_due(tx, &realm.key, id)? => return refuse(TAKEN.into()),
        _ => {}
    }
    if let Err(seconds) = rate::count(tx, &realm.key, caller.address)? {
        return refuse(RegistrationError::TooOften { seconds });
    }
    // A member's removal from its federation is noticed within a day, whatever its old chain says.
    let ends_ms = member.ends.saturating_mul(1000).min(now.0 + if explicit { 366 * DAY_MS } else { DAY_MS });
    if let Some(request) = &member.request
        && !domain::use_once(tx, &realm.key, id.as_str(), request, now.plus_ms(DAY_MS))?
    {
        return refuse(InvalidClient { field: "iat", why: "this request was already sent: send a new one" }.into());
    }
    let is_new = old.is_none();
    let mut row = match described(tx, realm, (member, old.as_ref()), fresh)? {
        Ok(row) => row,
        Err(refused) => return refuse(refused),
    };
    if let Err(invalid) = sector::enforce(tx, (&realm.key, id), old.as_ref(), &row) {
        return refuse(invalid.into());
    }
    let with_secret = explicit && row.auth_method()?.needs_secret();
    if with_secret {
        secret::set(tx, &realm.key, id, &mut row, fresh)?;
    }
    row.trust = Some(Box::new(Trust { anchor: member.anchor.clone(), ends_ms, resolved_ms: now.0, explicit }));
    client::put(tx, &realm.key, id, &row)?;
    if is_new {
        let unused = Registration { registered_by: Vec::new(), ends_ms: ends_ms.max(now.plus_ms(UNUSED_MS).0) };
        // Cannot fail with `Taken`: the table has no unique index.
        let _ = tx.put::<Registrations>((realm.key.clone(), id.clone()), unused)?;
    }
    let changes =
        json!({"name": row.client_name, "redirect_uri": row.redirect_uris.first(), "trust_anchor": member.anchor});
    Allowed::proven(&realm.key, caller).record(tx, "client.register", id.as_str(), changes)?;
    Ok(TxDecision::Commit(Ok(Registered {
        client: object(id, &row)?,
        with_secret,
        refused_scopes: ScopeList::default(),
    })))
}
