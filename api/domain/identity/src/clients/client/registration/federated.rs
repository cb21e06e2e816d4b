//! Clients registered through a federation (OpenID Federation 1.0 §12). Their client ID is their entity ID.

use raft_store_core::{AbortError, DAY_MS, Read, StoredRecord, Tx, TxDecision};
use serde_json::json;

use super::metadata::ClientMetadata;
use super::record::{ClientRegistration, Registrations};
use super::register::{RegisteredClient, RegistrationError};
use super::{UNUSED_LIFETIME_MS, rate_limit};
use super::{locked_values, sector};
use crate::access::{Caller, WriteAccess};
use crate::clients::client::create::create_unchecked;
use crate::clients::client::{
    self, AuthMethod, Client, ClientSecret, CreateClientError, FederationTrust, InvalidClientError, NewClient, secret,
    to_object,
};
use crate::ids::{ClientId, RealmId};
use crate::realms::realm::Realms;
use crate::tokens::realm_scope;
use crate::tokens::scope::ScopeList;
use crate::{TxResult, fail, unchecked};

/// Time before its expiry at which a chain is resolved again, so that a chain about to expire does not cut access
/// tokens short.
const REFRESH_MARGIN_MS: u64 = 2 * 3_600_000;
/// Minimum time between two resolutions of a chain that expires within that margin.
const MIN_REFRESH_INTERVAL_MS: u64 = 300_000;
const CLIENT_ID_TAKEN: InvalidClientError =
    InvalidClientError { field: "client_id", reason: "another client has this id" };

/// A relying party whose trust chain was verified.
#[derive(Clone, Debug)]
pub struct FederationMember {
    /// The entity ID.
    pub id: ClientId,
    /// The metadata, after applying the chain's metadata policies.
    pub metadata: ClientMetadata,
    /// The chain's trust anchor.
    pub anchor: String,
    /// The expiry of the chain, in seconds since the Unix epoch.
    pub expires_at: u64,
    /// For explicit registration, an identifier of the request, which is accepted only once.
    pub request_id: Option<String>,
}

/// Whether a request with this client ID should trigger resolving its trust chain.
///
/// # Errors
/// When storage fails.
pub fn is_chain_due(read: &impl Read, realm: &RealmId, id: &ClientId) -> Result<bool, AbortError> {
    let (Some(StoredRecord { row, .. }), now) = (client::get(read, realm, id)?, read.now().0) else { return Ok(true) };
    Ok(row.trust.filter(|_| row.active).is_some_and(|trust| {
        trust.expires_at_ms <= now
            || (!trust.explicit
                && trust.expires_at_ms <= now + REFRESH_MARGIN_MS
                && trust.resolved_ms + MIN_REFRESH_INTERVAL_MS <= now)
    }))
}

/// Returns the client's record with the member's metadata applied. For a new client, the record has already been
/// written.
fn apply_metadata(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    member: &FederationMember,
    old: Option<&Client>,
    new_secret: &ClientSecret,
) -> Result<Result<Client, RegistrationError>, AbortError> {
    let known_scopes = realm_scope::list_known(tx, &realm.key)?;
    let mut row = old.cloned().unwrap_or_default();
    let by_user = false;
    let mut fields = match member.metadata.to_patch(&realm.row, &known_scopes, &row, by_user, tx.level())? {
        Ok((fields, _)) => fields,
        Err(error) => return Ok(Err(error)),
    };
    fields.client_name.get_or_insert_with(|| member.id.to_string());
    let default_method =
        if member.request_id.is_some() { AuthMethod::ClientSecretBasic } else { AuthMethod::PrivateKeyJwt };
    let method = AuthMethod::from_name(
        fields.token_endpoint_auth_method.get_or_insert_with(|| default_method.name().to_owned()),
    );
    if member.request_id.is_none() && !method.is_some_and(AuthMethod::needs_keys) {
        return Ok(Err(
            InvalidClientError { field: "token_endpoint_auth_method", reason: "must be private_key_jwt" }.into()
        ));
    }
    if old.is_some() {
        locked_values::ignore_locked_changes(&row, &mut fields);
        return Ok(fields.apply(&mut row, &realm.row, tx.level())?.map(|()| row).map_err(Into::into));
    }
    Ok(
        match create_unchecked(
            tx,
            realm,
            &NewClient { id: member.id.clone(), fields, dynamically_registered: true },
            new_secret,
        )? {
            Ok(created) => Ok(created.client),
            Err(CreateClientError::Invalid(invalid)) => Err(invalid.into()),
            Err(CreateClientError::AlreadyExists | CreateClientError::IdTakenByUser) => Err(CLIENT_ID_TAKEN.into()),
        },
    )
}

/// Registers a member as a client until its chain expires, or renews the registration. Its users' consents and tokens
/// are kept; a secret is replaced.
///
/// # Errors
/// Inner error: see [`RegistrationError`]; nothing is written then.
pub fn register_member(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    member: &FederationMember,
    new_secret: &ClientSecret,
    caller: &Caller,
) -> TxResult<RegisteredClient, RegistrationError> {
    let id = &member.id;
    let now = tx.now();
    let explicit = member.request_id.is_some();
    let old = client::get(tx, &realm.key, id)?.map(|stored| stored.row);
    match &old {
        Some(old) if old.trust.is_none() => return fail(CLIENT_ID_TAKEN.into()),
        Some(old) if !old.active => return fail(RegistrationError::Suspended),
        // Any caller can send a request in a member's name, and it must not undo the member's own explicit
        // registration.
        Some(_) if !explicit && !is_chain_due(tx, &realm.key, id)? => return fail(CLIENT_ID_TAKEN.into()),
        _ => {}
    }
    if let Err(seconds) = rate_limit::consume(tx, &realm.key, caller.ip)? {
        return fail(RegistrationError::RateLimited { retry_after_seconds: seconds });
    }
    // A member's removal from its federation is noticed within a day, whatever its old chain says.
    let expires_ms = member.expires_at.saturating_mul(1000).min(now.0 + if explicit { 366 * DAY_MS } else { DAY_MS });
    if let Some(request) = &member.request_id
        && !unchecked::mark_used(tx, &realm.key, id.as_str(), request, now.plus_ms(DAY_MS))?
    {
        return fail(
            InvalidClientError { field: "iat", reason: "this request was already sent: send a new one" }.into(),
        );
    }
    let is_new = old.is_none();
    let mut row = match apply_metadata(tx, realm, member, old.as_ref(), new_secret)? {
        Ok(row) => row,
        Err(error) => return fail(error),
    };
    if let Err(invalid) = sector::enforce(tx, &realm.key, id, old.as_ref(), &row) {
        return fail(invalid.into());
    }
    let with_secret = explicit && row.auth_method()?.needs_secret();
    if with_secret {
        secret::set(tx, &realm.key, id, &mut row, new_secret)?;
    }
    row.trust = Some(Box::new(FederationTrust {
        anchor: member.anchor.clone(),
        expires_at_ms: expires_ms,
        resolved_ms: now.0,
        explicit,
    }));
    client::put(tx, &realm.key, id, &row)?;
    if is_new {
        let unused = ClientRegistration {
            registered_by: Vec::new(),
            expires_at_ms: expires_ms.max(now.plus_ms(UNUSED_LIFETIME_MS).0),
        };
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<Registrations>((realm.key.clone(), id.clone()), unused)?;
    }
    let changes =
        json!({"name": row.client_name, "redirect_uri": row.redirect_uris.first(), "trust_anchor": member.anchor});
    WriteAccess::from_verified_secret(&realm.key, caller).record_event(tx, "client.register", id.as_str(), changes)?;
    Ok(TxDecision::Commit(Ok(RegisteredClient {
        client: to_object(id, &row)?,
        uses_secret: with_secret,
        rejected_scopes: ScopeList::default(),
    })))
}
