//! Clients registered through a federation (OpenID Federation 1.0 §12). Their client ID is their entity ID.

use raft_store_core::{AbortError, DAY_MS, Read, StoredRecord, Timestamp, Tx, TxDecision};
use serde_json::{Map, Value, json};

use super::metadata::ClientMetadata;
use super::record::{ClientRegistration, Registrations};
use super::register::{RegisteredClient, RegistrationError};
use super::{UNUSED_LIFETIME_MS, rate_limit};
use super::{locked_values, scopes, sector};
use crate::access::{Caller, WriteAccess};
use crate::clients::client::create::create_unchecked;
use crate::clients::client::federation_trust::MAX_CHAIN_AGE_MS;
use crate::clients::client::{
    self, AuthMethod, ChainVerification, Client, ClientSecret, CreateClientError, FederationTrust, GrantType,
    InvalidClientError, KeySet, NewClient, ResponseType, secret, to_object,
};
use crate::ids::ClientId;
use crate::realms::realm::{Realm, Realms};
use crate::tokens::realm_scope;
use crate::tokens::scope::ScopeList;
use crate::{TxResult, fail, unchecked};

/// The maximum lifetime of an explicit registration.
const MAX_EXPLICIT_LIFETIME_MS: u64 = 366 * DAY_MS;
const CLIENT_ID_TAKEN: InvalidClientError =
    InvalidClientError { field: "client_id", reason: "another client has this id" };

/// The occasion on which a member's trust chain is resolved.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ResolutionCause {
    /// The member has no registration, or its automatic registration is due.
    Automatic,
    /// An automatically registered member has signed a request with a key that is not stored.
    NewKey,
    /// The member has sent an explicit registration request.
    Explicit {
        /// An identifier of the request, which is accepted only once.
        request_id: String,
        /// The entity configuration in the request.
        configuration: String,
    },
    /// The chain of an explicit registration is due. The client keeps its secret and the registration's expiry.
    Renewal {
        /// See [`ChainVerification::configuration`].
        configuration: String,
    },
}

impl ResolutionCause {
    /// Whether the resulting registration is an explicit one.
    #[must_use]
    pub const fn is_explicit(&self) -> bool {
        matches!(self, Self::Explicit { .. } | Self::Renewal { .. })
    }

    /// Returns the entity configuration to resolve the chain from, or an empty string for the published one.
    #[must_use]
    pub fn configuration(&self) -> &str {
        match self {
            Self::Explicit { configuration, .. } | Self::Renewal { configuration } => configuration,
            Self::Automatic | Self::NewKey => "",
        }
    }

    const fn default_auth_method(&self) -> AuthMethod {
        if self.is_explicit() { AuthMethod::ClientSecretBasic } else { AuthMethod::PrivateKeyJwt }
    }
}

/// The state of the trust chain of a client ID.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ChainStatus {
    /// No client has this ID.
    NoClient,
    /// The client does not work until its chain is resolved again.
    Invalid(ResolutionCause),
    /// The chain is still valid, but should be resolved again.
    Expiring(ResolutionCause),
    /// The client was registered automatically with these keys in its metadata, and its chain is not due.
    InlineKeys(KeySet),
    /// The chain is not due, or the client is suspended or is not a member of a federation.
    NotDue,
}

/// A relying party whose trust chain was verified.
#[derive(Clone, Debug)]
pub struct FederationMember {
    /// The entity ID.
    pub id: ClientId,
    /// The metadata, after applying the chain's metadata policies to it and to [the defaults](build_member_defaults).
    pub metadata: ClientMetadata,
    /// The chain's trust anchor.
    pub anchor: String,
    /// The expiry of the chain, in seconds since the Unix epoch.
    pub expires_at: u64,
    /// The reason why the chain was resolved.
    pub cause: ResolutionCause,
}

/// Determines whether a request with this client ID should trigger resolving its trust chain.
///
/// # Errors
/// When storage fails.
pub fn load_chain_status(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    id: &ClientId,
) -> Result<ChainStatus, AbortError> {
    let Some(StoredRecord { row, .. }) = client::get(read, &realm.key, id)? else { return Ok(ChainStatus::NoClient) };
    let Some(trust) = row.trust.filter(|_| row.active) else { return Ok(ChainStatus::NotDue) };
    let now = read.now();
    let is_explicit = trust.explicit && now.0 < trust.expires_at_ms;
    let cause = || match &trust.verification {
        _ if !is_explicit => ResolutionCause::Automatic,
        Some(verified) => ResolutionCause::Renewal { configuration: verified.configuration.clone() },
        None => ResolutionCause::Renewal { configuration: String::new() },
    };
    Ok(if !trust.is_valid(&realm.row, now) {
        ChainStatus::Invalid(cause())
    } else if trust.is_expiring(now) {
        ChainStatus::Expiring(cause())
    } else if is_explicit {
        ChainStatus::NotDue
    } else {
        KeySet::parse(&row.jwk).map_or(ChainStatus::NotDue, ChainStatus::InlineKeys)
    })
}

/// Returns the values that a member gets for the metadata parameters that it omits: an existing client keeps its scopes
/// and grant types. The policies of its chain must be applied to these too, or a member could avoid a policy by
/// omitting the parameter.
///
/// # Errors
/// When storage fails.
pub fn build_member_defaults(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    id: &ClientId,
    cause: &ResolutionCause,
) -> Result<Map<String, Value>, AbortError> {
    let row = client::get(read, &realm.key, id)?.map_or_default(|stored| stored.row);
    let selection = scopes::select(&realm.row, &realm_scope::list_known(read, &realm.key)?, &row, None)?;
    let mut grants: Vec<_> = GrantType::ALL.iter().copied().filter(|grant| row.allows_grant(*grant)).collect();
    if grants.is_empty() {
        grants = vec![GrantType::AuthorizationCode, GrantType::RefreshToken];
    }
    let defaults = [
        ("scope", json!(selection.map_or_default(|selection| selection.granted.to_string()))),
        ("grant_types", grants.into_iter().map(GrantType::name).collect()),
        ("response_types", json!([ResponseType::Code.name()])),
        ("token_endpoint_auth_method", json!(cause.default_auth_method().name())),
        ("subject_type", json!("public")),
    ];
    Ok(defaults.into_iter().map(|(name, value)| (name.to_owned(), value)).collect())
}

/// Rejects metadata in which a policy has left a list empty. Dynamic registration would take that for an omission, and
/// fill in its defaults.
fn check_not_emptied(metadata: &ClientMetadata) -> Result<(), InvalidClientError> {
    let uses_code = metadata.grant_types.iter().flatten().any(|name| name == GrantType::AuthorizationCode.name());
    let lists = [
        ("scope", metadata.scope.as_ref().is_some_and(|scope| scope.trim().is_empty())),
        ("grant_types", metadata.grant_types.as_ref().is_some_and(Vec::is_empty)),
        ("response_types", uses_code && metadata.response_types.as_ref().is_some_and(Vec::is_empty)),
    ];
    match lists.into_iter().find(|(_, is_empty)| *is_empty) {
        Some((field, _)) => Err(InvalidClientError { field, reason: "the trust chain allows none of its values" }),
        None => Ok(()),
    }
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
    if let Err(invalid) = check_not_emptied(&member.metadata) {
        return Ok(Err(invalid.into()));
    }
    let known_scopes = realm_scope::list_known(tx, &realm.key)?;
    let mut row = old.cloned().unwrap_or_default();
    let by_user = false;
    let mut fields = match member.metadata.to_patch(&realm.row, &known_scopes, &row, by_user, tx.level())? {
        Ok((fields, _)) => fields,
        Err(error) => return Ok(Err(error)),
    };
    fields.client_name.get_or_insert_with(|| member.id.to_string());
    // Dynamic registration adds this grant type for the scope `offline_access`, but the chain is the upper bound.
    let refresh = GrantType::RefreshToken.name();
    if let Some(grants) = &mut fields.grant_types
        && !member.metadata.grant_types.iter().flatten().any(|name| name == refresh)
    {
        grants.retain(|name| name != refresh);
    }
    let default_method = member.cause.default_auth_method();
    let method = AuthMethod::from_name(
        fields.token_endpoint_auth_method.get_or_insert_with(|| default_method.name().to_owned()),
    );
    if !member.cause.is_explicit() && !method.is_some_and(AuthMethod::needs_keys) {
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

/// Whether the cause of a resolution still applies. Any caller can trigger one in a member's name, and it must not undo
/// an explicit registration that the member has made in the meantime.
fn is_cause_current(tx: &Tx<'_>, realm: &StoredRecord<Realms>, member: &FederationMember) -> Result<bool, AbortError> {
    Ok(match (&member.cause, load_chain_status(tx, realm, &member.id)?) {
        (ResolutionCause::Explicit { .. }, _)
        | (ResolutionCause::Automatic, ChainStatus::NoClient)
        | (ResolutionCause::NewKey, ChainStatus::InlineKeys(_)) => true,
        (cause, ChainStatus::Invalid(due) | ChainStatus::Expiring(due)) => *cause == due,
        _ => false,
    })
}

fn build_trust(realm: &Realm, member: &FederationMember, old: Option<&Client>, now: Timestamp) -> FederationTrust {
    let chain_expires_ms = member.expires_at.saturating_mul(1000);
    let expires_at_ms = match member.cause {
        ResolutionCause::Automatic | ResolutionCause::NewKey => chain_expires_ms.min(now.0 + MAX_CHAIN_AGE_MS),
        ResolutionCause::Explicit { .. } => chain_expires_ms.min(now.0 + MAX_EXPLICIT_LIFETIME_MS),
        ResolutionCause::Renewal { .. } => old.and_then(|old| old.trust.as_ref()).map_or(0, |old| old.expires_at_ms),
    };
    let configuration = member.cause.configuration().to_owned();
    FederationTrust {
        anchor: member.anchor.clone(),
        expires_at_ms,
        resolved_ms: now.0,
        explicit: member.cause.is_explicit(),
        verification: Some(ChainVerification::new(realm, &member.anchor, chain_expires_ms, configuration)),
    }
}

/// Registers a member as a client until its chain expires, or renews the registration. Its users' consents and tokens
/// are kept; an explicit registration request replaces its secret. `realm` is the record against whose trust anchors
/// and trust marks the chain was verified.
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
    let old = client::get(tx, &realm.key, id)?.map(|stored| stored.row);
    match &old {
        Some(old) if old.trust.is_none() => return fail(CLIENT_ID_TAKEN.into()),
        Some(old) if !old.active => return fail(RegistrationError::Suspended),
        _ if !is_cause_current(tx, realm, member)? => return fail(CLIENT_ID_TAKEN.into()),
        _ => {}
    }
    if let Err(seconds) = rate_limit::consume(tx, &realm.key, caller.ip)? {
        return fail(RegistrationError::RateLimited { retry_after_seconds: seconds });
    }
    if let ResolutionCause::Explicit { request_id, .. } = &member.cause
        && !unchecked::mark_used(tx, &realm.key, id.as_str(), request_id, now.plus_ms(DAY_MS))?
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
    if let Err(invalid) = sector::enforce_for_member(tx, (&realm.key, id), &member.metadata, old.as_ref(), &row) {
        return fail(invalid.into());
    }
    let with_secret = matches!(member.cause, ResolutionCause::Explicit { .. }) && row.auth_method()?.needs_secret();
    if with_secret {
        secret::set(tx, &realm.key, id, &mut row, new_secret)?;
    }
    let trust = build_trust(&realm.row, member, old.as_ref(), now);
    let expires_ms = trust.expires_at_ms;
    row.trust = Some(Box::new(trust));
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
