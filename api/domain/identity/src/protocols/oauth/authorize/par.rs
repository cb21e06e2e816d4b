//! Pushed authorization requests (PAR, RFC 9126), which a client sends before it redirects the browser.
//!
//! A pushed request is valid for a short time until a browser opens it. It is then bound to that browser for as long as
//! a sign-in may take, and survives reloads. It is deleted when its single authorization code is issued.

use std::fmt;

use raft_store_core::{AbortError, ClusterLevel, Read, StoredRecord, Table, TableId, Timestamp, Tx, TxDecision};

use super::REQUEST_LIFETIME;
use super::error::{AuthorizePageError, AuthorizeRequestError};
use super::evaluate::check_client;
use super::parameters::invalid_parameter;
use super::request::AuthorizationRequest;
use super::response_target::ResponseTarget;
use crate::clients::client::AuthenticatedClient;
use crate::ids::{ClientId, RealmId};
use crate::opaque_token::{OpaqueToken, TokenHash};
use crate::realms::realm::Realms;
use crate::{TxResult, fail, restore, tables};

/// The prefix of a pushed request's `request_uri`.
pub(super) const REQUEST_URI_PREFIX: &str = "urn:ietf:params:oauth:request_uri:";
/// How long a pushed request is valid before a browser opens it, in seconds.
pub const PUSHED_REQUEST_LIFETIME_SECONDS: u64 = 90;

/// The stored record of a pushed request.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct PushedRequest {
    /// The encoded authorization request.
    #[prost(bytes = "vec", tag = "1")]
    pub request: Vec<u8>,
    /// The hash of the token of the browser that opened the request; empty if none has.
    #[prost(bytes = "vec", tag = "2")]
    pub browser_token_hash: Vec<u8>,
    /// Expiry time, in ms of cluster time.
    #[prost(uint64, tag = "3")]
    pub expires_ms: u64,
}

impl fmt::Debug for PushedRequest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("PushedRequest").field("expires_ms", &self.expires_ms).finish_non_exhaustive()
    }
}

/// Pushed requests by realm and the hash of their `request_uri`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PushedRequests;

impl Table for PushedRequests {
    type Key = (RealmId, TokenHash);
    type Row = PushedRequest;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::PUSHED_REQUESTS;
    const NAME: &'static str = "pushed requests";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
    fn expires(row: &PushedRequest) -> Option<Timestamp> {
        Some(Timestamp(row.expires_ms))
    }
}

/// The `request_uri` of a pushed request, with the client that is claimed to have pushed it.
pub struct RequestUri {
    client: ClientId,
    hash: TokenHash,
}

impl RequestUri {
    pub(super) fn parse(client: ClientId, uri: &str) -> Option<Self> {
        Some(Self { client, hash: TokenHash::from_presented(uri.strip_prefix(REQUEST_URI_PREFIX)?)? })
    }
}

/// Stores a client's request, if the authorization endpoint would accept it, and returns its `request_uri`. `random`
/// must be fresh random bytes.
///
/// # Errors
/// Inner error: see [`AuthorizeRequestError`]; both kinds are reported to the client. Outer error: when storage fails,
/// or the cluster's upgrade is not finalised.
pub fn push(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    client: &AuthenticatedClient,
    request: AuthorizationRequest,
    random: &[u8; 32],
) -> TxResult<String, AuthorizeRequestError> {
    if request.client_id() != client.id().as_str() {
        return fail(AuthorizePageError::ClientUnknown.into());
    }
    let token = OpaqueToken::from_random(random);
    let proven_key = client.possession().key_thumbprint();
    let request = request.mark_pushed(&token.hash(), proven_key);
    if proven_key.is_some() && proven_key != request.dpop_key() {
        return fail(request.into_error(
            client.id().clone(),
            invalid_parameter("dpop_jkt", "does not match the key of the DPoP proof"),
        ));
    }
    let target = match ResponseTarget::resolve(&realm.row, client.stored(), &request.requested_target()) {
        Ok(target) => target,
        Err(page_error) => return fail(page_error.into()),
    };
    if let Err(error) = check_client(&realm.row, client.stored(), &target, &request)? {
        return fail(request.into_error(client.id().clone(), error));
    }
    let expires_ms = tx.now().plus_ms(PUSHED_REQUEST_LIFETIME_SECONDS * 1000).0;
    let row = PushedRequest { request: request.to_full_bytes(), browser_token_hash: Vec::new(), expires_ms };
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<PushedRequests>((realm.key.clone(), token.hash()), row)?;
    Ok(TxDecision::Commit(Ok(format!("{REQUEST_URI_PREFIX}{}", token.reveal()))))
}

/// Loads a request that is still pending. Requests from before a restore are ignored, because their code may have been
/// issued since.
fn load_pending(read: &dyn Read, realm: &RealmId, hash: TokenHash) -> Result<Option<PushedRequest>, AbortError> {
    if read.level() < PushedRequests::SINCE {
        return Ok(None);
    }
    let Some(stored) = read.get::<PushedRequests>(&(realm.clone(), hash))? else { return Ok(None) };
    let expired = stored.row.expires_ms <= read.now().0 || restore::is_pre_restore(read, stored.revision)?;
    Ok((!expired).then_some(stored.row))
}

impl PushedRequest {
    fn request(&self) -> Result<AuthorizationRequest, AbortError> {
        AuthorizationRequest::from_bytes(&self.request).ok_or_else(|| AbortError::corrupt("pushed request"))
    }
}

/// Opens a pushed request and binds it to the browser whose token has the hash `browser`.
///
/// # Errors
/// Inner error: the request has expired or was used, or belongs to another client or browser. Outer error: when storage
/// fails.
pub fn open_pushed(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    uri: &RequestUri,
    browser: &TokenHash,
) -> TxResult<AuthorizationRequest, AuthorizePageError> {
    let Some(row) = load_pending(tx, realm, uri.hash)? else { return fail(AuthorizePageError::RequestUriInvalid) };
    let request = row.request()?.mark_browser_verified();
    if request.client_id() != uri.client.as_str() {
        return fail(AuthorizePageError::RequestUriInvalid);
    }
    if !row.browser_token_hash.is_empty() {
        let is_same_browser = row.browser_token_hash == browser.as_bytes();
        return if is_same_browser {
            Ok(TxDecision::NoWrite(Ok(request)))
        } else {
            fail(AuthorizePageError::RequestUriInvalid)
        };
    }
    let expires_ms = tx.now().plus_ms(REQUEST_LIFETIME.as_secs() * 1000).0;
    let row = PushedRequest { browser_token_hash: browser.as_bytes().to_vec(), expires_ms, ..row };
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<PushedRequests>((realm.clone(), uri.hash), row)?;
    Ok(TxDecision::Commit(Ok(request)))
}

/// Returns the request in a continuation's payload. Returns `None` if the payload holds no request, or if it refers to
/// a pushed request that is no longer pending or was not opened by the browser whose token has the hash `browser`.
///
/// # Errors
/// When storage fails.
pub fn resume(
    read: &dyn Read,
    realm: &RealmId,
    payload: &[u8],
    browser: Option<&TokenHash>,
) -> Result<Option<AuthorizationRequest>, AbortError> {
    let Some(request) = AuthorizationRequest::from_bytes(payload) else { return Ok(None) };
    let Some(hash) = request.pushed_hash() else { return Ok(Some(request)) };
    let Some(row) = load_pending(read, realm, hash)? else { return Ok(None) };
    let is_same_browser = browser.is_some_and(|browser| row.browser_token_hash == browser.as_bytes());
    Ok(if is_same_browser { Some(row.request()?.mark_browser_verified()) } else { None })
}

/// Consumes the request if it was pushed. Returns `false` if no code may be issued for it.
pub(super) fn consume(tx: &mut Tx<'_>, realm: &RealmId, request: &AuthorizationRequest) -> Result<bool, AbortError> {
    let Some(hash) = request.pushed_hash() else { return Ok(true) };
    if !request.is_browser_verified() || load_pending(tx, realm, hash)?.is_none() {
        return Ok(false);
    }
    tx.delete::<PushedRequests>(&(realm.clone(), hash))
}
