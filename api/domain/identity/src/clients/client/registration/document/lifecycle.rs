//! Builds a client from its fetched document, stores it at the first consent, and keeps it up to date.

use std::time::Duration;

use raft_store_core::{AbortError, DAY_MS, Read, StoredRecord, Timestamp, Tx, TxDecision};
use serde_json::json;

use super::current_scopes::{add_offline_access, derive_refresh_grant};
use super::error::DocumentError;
use super::parse::{NAME_MISSING, parse};
use super::sources::find_source;
use crate::access::{self, Caller, WriteAccess};
use crate::clients::client::document_status::{DocumentClients, DocumentStatus};
use crate::clients::client::registration::{
    ClientMetadata, ClientRegistration, RegistrationError, Registrations, UNUSED_LIFETIME_MS, expiry, locked_values,
    scopes,
};
use crate::clients::client::update::diff_fields;
use crate::clients::client::{self, Client, ClientNotBefore, Clients, GrantType, InvalidClientError, locked_fields};
use crate::ids::{ClientId, RealmId, UserId};
use crate::realms::realm::{self, Realms};
use crate::tokens::realm_scope;
use crate::{TxResult, fail};

/// Maximum number of such clients in a realm. One transaction must be able to revoke the tokens of all of them.
pub const MAX_CLIENTS: usize = 500;
/// Maximum number of clients from listed sources to which one user was the first to consent.
pub const MAX_CLIENTS_PER_USER: usize = 25;
/// The bounds of the time for which a document is used before it is fetched again.
const MIN_LIFETIME_SECONDS: u64 = 60;
const MAX_LIFETIME_SECONDS: u64 = 3600;
/// The time after the last successful fetch for which a stored client works while its server is unavailable.
const GRACE_MS: u64 = DAY_MS;

impl DocumentStatus {
    /// Returns whether the grace period is over, so that the client works only if its document can be fetched.
    #[must_use]
    pub const fn is_stale(&self, now: Timestamp) -> bool {
        self.fetched_ms + GRACE_MS <= now.0
    }
}

/// A well-formed document that was fetched from its client ID.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FetchedDocument {
    id: ClientId,
    metadata: ClientMetadata,
    status: DocumentStatus,
}

impl FetchedDocument {
    /// Parses the response to a request that began at `now`. `max_age` is the cache lifetime that the server allows.
    ///
    /// # Errors
    /// When the document is invalid.
    pub fn parse(id: &ClientId, body: &[u8], now: Timestamp, max_age: Duration) -> Result<Self, DocumentError> {
        let lifetime_ms = max_age.as_secs().clamp(MIN_LIFETIME_SECONDS, MAX_LIFETIME_SECONDS) * 1000;
        let metadata = parse(id, body)?;
        let status = DocumentStatus {
            fetched_ms: now.0,
            refresh_at_ms: now.0 + lifetime_ms,
            requested_scope: metadata.scope.clone().unwrap_or_default(),
            requests_refresh_grant: metadata
                .grant_types
                .iter()
                .flatten()
                .any(|name| name == GrantType::RefreshToken.name()),
            ..DocumentStatus::default()
        };
        Ok(Self { id: id.clone(), metadata, status })
    }

    /// Returns the client ID.
    #[must_use]
    pub const fn id(&self) -> &ClientId {
        &self.id
    }

    /// Returns the time from which the document must be fetched again.
    #[must_use]
    pub const fn refresh_at(&self) -> Timestamp {
        Timestamp(self.status.refresh_at_ms)
    }
}

/// The reason why a document must be fetched.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FetchNeed {
    /// No client has this ID.
    NewClient {
        /// The entry of the realm's list that allows the document.
        source: String,
    },
    /// The stored client is out of date.
    Refresh {
        /// Whether the client still works if the fetch fails with a transient error.
        is_within_grace: bool,
    },
}

/// Decides whether a request with this client ID needs its document. That of an ordinary client never does.
///
/// # Errors
/// Inner error: the realm does not accept the document. Outer error: when storage fails.
pub fn find_fetch_need(
    read: &dyn Read,
    realm: &RealmId,
    id: &ClientId,
) -> Result<Result<Option<FetchNeed>, DocumentError>, AbortError> {
    let Some(realm) = realm::get(read, realm)? else { return Ok(Ok(None)) };
    let source = find_source(&realm.row, id.as_str());
    let Some(StoredRecord { row, .. }) = client::get(read, &realm.key, id)? else {
        return Ok(source.map(|source| Some(FetchNeed::NewClient { source: source.to_owned() })));
    };
    let Some(status) = row.document.as_ref().filter(|_| row.active) else { return Ok(Ok(None)) };
    let now = read.now().0;
    let need = FetchNeed::Refresh { is_within_grace: !status.is_rejected && !status.is_stale(read.now()) };
    Ok(source.map(|_| (status.refresh_at_ms <= now).then_some(need)))
}

/// Returns `old` with the document applied to the fields that no administrator has locked. The result has no scopes if
/// the realm offers none that the document requests.
fn apply(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    document: &FetchedDocument,
    old: &Client,
) -> Result<Result<Client, InvalidClientError>, AbortError> {
    let known_scopes = realm_scope::list_known(read, &realm.key)?;
    let by_user = false;
    // Starting from an empty client makes the scopes follow those that the realm currently offers.
    let blank = Client { pairwise_sector: old.pairwise_sector.clone(), ..Client::default() };
    let mut metadata = document.metadata.clone();
    if locked_fields::is_locked(old, "client_name") {
        metadata.client_name = None;
    } else if metadata.client_name.is_none() {
        return Ok(Err(NAME_MISSING));
    }
    let is_scope_locked = locked_fields::is_locked(old, locked_fields::SCOPE);
    metadata.scope.take_if(|_| is_scope_locked);
    let has_no_scopes = scopes::select(&realm.row, &known_scopes, &blank, metadata.scope.as_deref())?
        .is_err_and(|invalid| invalid.reason == scopes::NONE_OFFERED);
    metadata.scope.take_if(|_| has_no_scopes);
    let mut patch = match metadata.to_patch(&realm.row, &known_scopes, &blank, by_user, read.level())? {
        Ok((patch, _)) => patch,
        Err(RegistrationError::Invalid(invalid)) => return Ok(Err(invalid)),
        Err(_) => return Ok(Err(InvalidClientError { field: "grant_types", reason: "is not open to registration" })),
    };
    locked_values::ignore_locked_changes(old, &mut patch);
    patch.scope.take_if(|_| is_scope_locked);
    patch.grant_types.take_if(|_| locked_fields::is_locked(old, locked_fields::GRANT_TYPES));
    let can_refresh = match &patch.grant_types {
        Some(names) => names.iter().any(|name| name == GrantType::RefreshToken.name()),
        None => old.allows_grant(GrantType::RefreshToken),
    };
    if has_no_scopes {
        patch.scope = Some(String::new());
    } else if let Some(scope) = patch.scope.as_mut().filter(|_| can_refresh) {
        add_offline_access(&realm.row, &known_scopes, scope)?;
    }
    // These fields have no locks, so any update by an administrator freezes them.
    let is_customised = old.document.as_ref().is_some_and(|status| status.is_customised);
    // The placeholder from a restore still lacks the document's values. The patch can only add to its requirements.
    let is_placeholder = old.document.as_ref().is_some_and(|status| status.fetched_ms == 0);
    patch.pairwise_sector.take_if(|_| is_customised && !is_placeholder);
    for flag in [
        &mut patch.dpop_bound_access_tokens,
        &mut patch.tls_client_certificate_bound_access_tokens,
        &mut patch.require_pushed_authorization_requests,
        &mut patch.require_signed_request_object,
    ] {
        if !is_placeholder {
            *flag = (!is_customised).then_some(*flag == Some(true));
        }
    }
    let mut row = old.clone();
    let applied = patch.apply(&mut row, &realm.row, read.level())?;
    derive_refresh_grant(&mut row, document.status.requests_refresh_grant);
    Ok(applied.and_then(|()| access::check_sector(Some(old), &row)).map(|()| row))
}

/// Finds a client that must give up its place in a full realm: its source is unlisted, and no administrator changed it.
/// Expiring all of them when the source is removed would not fit into one transaction.
fn find_replaceable(read: &dyn Read, realm: &StoredRecord<Realms>) -> Result<Option<ClientId>, AbortError> {
    for StoredRecord { key: (_, id), row, .. } in read.all::<DocumentClients>(&realm.key)? {
        if !row.overrides_document()
            && find_source(&realm.row, id.as_str()).is_err()
            && !expiry::has_administrator_decision(read, &realm.key, &id)?
        {
            return Ok(Some(id));
        }
    }
    Ok(None)
}

/// Builds the record of a client that is not stored yet.
///
/// # Errors
/// Inner error: the document is invalid, or the realm is full. Outer error: when storage fails.
pub fn build_draft(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    document: &FetchedDocument,
) -> Result<Result<StoredRecord<Clients>, DocumentError>, AbortError> {
    if read.count_bound::<DocumentClients>(&realm.key)? >= MAX_CLIENTS && find_replaceable(read, realm)?.is_none() {
        return Ok(Err(DocumentError::TooManyClients));
    }
    let initial = Client {
        dynamically_registered: true,
        created_ms: read.now().0,
        active: true,
        has_role_audiences: true,
        document: Some(Box::new(document.status.clone())),
        ..Client::default()
    };
    let key = (realm.key.clone(), document.id.clone());
    Ok(match apply(read, realm, document, &initial)? {
        Ok(row) if row.scope.is_empty() => {
            let reason = "the realm offers none of these scopes: an operator must add one to its --registration-scopes";
            Err(InvalidClientError { field: "scope", reason }.into())
        }
        Ok(row) => Ok(StoredRecord::uncommitted(key, row)),
        Err(invalid) => Err(invalid.into()),
    })
}

/// Counts the clients that [`MAX_CLIENTS_PER_USER`] limits.
fn count_added_by(read: &dyn Read, realm: &StoredRecord<Realms>, user: UserId) -> Result<usize, AbortError> {
    let clients = read.all::<DocumentClients>(&realm.key)?;
    let added = clients.iter().filter(|client| {
        client.row.document.as_ref().is_some_and(|status| status.first_user == user.0)
            && find_source(&realm.row, client.key.1.as_str()).is_ok()
    });
    Ok(added.count())
}

/// Stores the client to which a user has consented, if it is a draft. Fails if the user has reached their limit.
pub(crate) fn store_if_new(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    StoredRecord { key, row, .. }: &StoredRecord<Clients>,
    user: UserId,
    write_access: &WriteAccess<'_>,
    caller: &Caller,
) -> Result<Result<(), DocumentError>, AbortError> {
    if row.document.is_none() || tx.get::<Clients>(key)?.is_some() {
        return Ok(Ok(()));
    }
    if count_added_by(tx, realm, user)? >= MAX_CLIENTS_PER_USER {
        return Ok(Err(DocumentError::TooManyClientsOfUser));
    }
    if tx.count_bound::<DocumentClients>(&key.0)? >= MAX_CLIENTS
        && let Some(replaced) = find_replaceable(tx, realm)?
    {
        client::delete_unchecked(tx, &key.0, &replaced, caller)?;
        write_access.record_event(tx, "client.expire", key.0.as_str(), json!({"clients": [replaced.as_str()]}))?;
    }
    let mut row = row.clone();
    if let Some(status) = &mut row.document {
        status.first_user = user.0.to_vec();
    }
    client::put(tx, &key.0, &key.1, &row)?;
    // The user is not the registrant, because a client with one never expires once it has been used.
    let unused =
        ClientRegistration { registered_by: Vec::new(), expires_at_ms: tx.now().plus_ms(UNUSED_LIFETIME_MS).0 };
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<Registrations>(key.clone(), unused)?;
    let changes =
        json!({"name": row.client_name, "redirect_uri": row.redirect_uris.first(), "metadata_document": true});
    write_access.record_event(tx, "client.register", key.1.as_str(), changes).map(Ok)
}

/// Applies a document to its stored client. Does nothing if there is none, if it is an ordinary client, or if it already
/// follows a document that was fetched later.
///
/// # Errors
/// Inner error: the document is rejected; nothing is written then.
pub fn refresh(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    document: &FetchedDocument,
    caller: &Caller,
) -> TxResult<(), DocumentError> {
    let id = &document.id;
    let (Some(realm), Some(StoredRecord { key, row: old, .. })) = (realm::get(tx, realm)?, client::get(tx, realm, id)?)
    else {
        return Ok(TxDecision::NoWrite(Ok(())));
    };
    let Some(previous) = old.document.as_ref().filter(|status| status.fetched_ms < document.status.fetched_ms) else {
        return Ok(TxDecision::NoWrite(Ok(())));
    };
    if let Err(error) = find_source(&realm.row, id.as_str()) {
        return fail(error);
    }
    let mut row = match apply(tx, &realm, document, &old)? {
        Ok(row) => row,
        Err(invalid) => return fail(invalid.into()),
    };
    if access::check_privileged_update(tx, &realm.key, None, &old, &row)?.is_err() {
        let reason = "only an administrator can change the credentials, redirect URIs or grants of a privileged client";
        return fail(InvalidClientError { field: "metadata_document", reason }.into());
    }
    let actor = caller.as_client(id);
    let write_access = WriteAccess::from_verified_secret(&realm.key, &actor);
    // A separate event, because a restore ignores those with this key and must not miss changed fields.
    if previous.is_rejected {
        write_access.record_event(tx, "client.update", id.as_str(), json!({"document_error": null}))?;
    }
    if row != old {
        write_access.record_event(tx, "client.update", id.as_str(), diff_fields(id, &old, &row)?)?;
    }
    // Otherwise, a refresh token that needed the client's key would work without it, or yield another sector's subject.
    if row.token_endpoint_auth_method != old.token_endpoint_auth_method || row.pairwise_sector != old.pairwise_sector {
        tx.touch::<ClientNotBefore>(&key);
        let changes = json!({"tokens_ended": true, "refresh": true});
        write_access.record_event(tx, "client.end_tokens", id.as_str(), changes)?;
    }
    row.document = Some(Box::new(DocumentStatus {
        is_customised: previous.is_customised,
        first_user: previous.first_user.clone(),
        ..document.status.clone()
    }));
    client::put(tx, &realm.key, id, &row)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Ends the grace period of a stored client whose document a request that began at `requested_at` found invalid or gone.
/// Writes at most once per applied document, and not if the client has been refreshed in the meantime.
///
/// # Errors
/// When storage fails.
pub fn record_rejection(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
    requested_at: Timestamp,
    error: DocumentError,
    caller: &Caller,
) -> Result<TxDecision<()>, AbortError> {
    let Some(StoredRecord { mut row, .. }) = client::get(tx, realm, id)? else { return Ok(TxDecision::NoWrite(())) };
    let status = row.document.as_mut().filter(|status| !status.is_rejected && status.refresh_at_ms <= requested_at.0);
    let Some(status) = status else { return Ok(TxDecision::NoWrite(())) };
    status.is_rejected = true;
    client::put(tx, realm, id, &row)?;
    let actor = caller.as_client(id);
    let changes = json!({"document_error": error.to_string()});
    WriteAccess::from_verified_secret(realm, &actor).record_event(tx, "client.update", id.as_str(), changes)?;
    Ok(TxDecision::Commit(()))
}
