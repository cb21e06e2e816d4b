//! Pushed authorization requests (PAR, RFC 9126), which a client sends before it redirects the browser.
//!
//! A pushed request is valid for a short time until a browser opens it. It is then bound to that browser for as long as
//! a sign-in may take, and survives reloads. It is deleted when its single authorization code is issued.

use std::fmt;

use raft_store_core::{Abort, Level, Read, Stored, Table, TableId, Timestamp, Tx, TxDecision};

use super::MAX_WAIT;
use super::error::{PageFault, RequestFault};
use super::evaluate::check_client;
use super::parameters::bad;
use super::request::AuthorizationRequest;
use super::target::Target;
use crate::client::AuthenticatedClient;
use crate::ids::{ClientId, RealmId};
use crate::opaque::{OpaqueToken, TokenHash};
use crate::realm::Realms;
use crate::{Decided, refuse, restore, tables};

/// The prefix of a pushed request's `request_uri`.
pub(super) const URN: &str = "urn:ietf:params:oauth:request_uri:";
/// How long a pushed request is valid before a browser opens it, in seconds.
pub const PUSHED_SECONDS: u64 = 90;

/// The stored record of a pushed request.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct PushedRequest {
    /// The encoded authorization request.
    #[prost(bytes = "vec", tag = "1")]
    pub request: Vec<u8>,
    /// The hash of the token of the browser that opened the request; empty if none has.
    #[prost(bytes = "vec", tag = "2")]
    pub browser: Vec<u8>,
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
    const SINCE: Level = Level::PEOPLE;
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
        Some(Self { client, hash: TokenHash::of_presented(uri.strip_prefix(URN)?)? })
    }
}

/// Stores a client's request, if the authorization endpoint would accept it, and returns its `request_uri`. `random`
/// must be fresh random bytes.
///
/// # Errors
/// Inner: see [`RequestFault`]; both kinds are reported to the client. Outer: when storage fails, or the cluster's
/// upgrade is not finalised.
pub fn push(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    client: &AuthenticatedClient,
    request: AuthorizationRequest,
    random: &[u8; 32],
) -> Decided<String, RequestFault> {
    if request.client_id() != client.id().as_str() {
        return refuse(PageFault::ClientUnknown.into());
    }
    let token = OpaqueToken::from_random(random);
    let proved = client.possession().key();
    let request = request.pushed_as(&token.hash(), proved);
    if proved.is_some() && proved != request.dpop_key() {
        return refuse(request.fault(client.id().clone(), bad("dpop_jkt", "does not match the key of the DPoP proof")));
    }
    let target = match Target::find(&realm.row, client.stored(), &request.address()) {
        Ok(target) => target,
        Err(fault) => return refuse(fault.into()),
    };
    if let Err(error) = check_client(&realm.row, client.stored(), &target, &request)? {
        return refuse(request.fault(client.id().clone(), error));
    }
    let expires_ms = tx.now().plus_ms(PUSHED_SECONDS * 1000).0;
    let row = PushedRequest { request: request.whole(), browser: Vec::new(), expires_ms };
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<PushedRequests>((realm.key.clone(), token.hash()), row)?;
    Ok(TxDecision::Commit(Ok(format!("{URN}{}", token.reveal()))))
}

/// Loads a request that is still pending. Requests from before a restore are ignored, because their code may have been
/// issued since.
fn waiting(read: &impl Read, realm: &RealmId, hash: TokenHash) -> Result<Option<PushedRequest>, Abort> {
    if read.level() < PushedRequests::SINCE {
        return Ok(None);
    }
    let Some(stored) = read.get::<PushedRequests>(&(realm.clone(), hash))? else { return Ok(None) };
    let ended = stored.row.expires_ms <= read.now().0 || restore::is_of_past_life(read, stored.revision)?;
    Ok((!ended).then_some(stored.row))
}

impl PushedRequest {
    fn request(&self) -> Result<AuthorizationRequest, Abort> {
        AuthorizationRequest::from_bytes(&self.request).ok_or_else(|| Abort::corrupt("pushed request"))
    }
}

/// Opens a pushed request and binds it to the browser whose token has the hash `browser`.
///
/// # Errors
/// Inner: the request has expired or was used, or belongs to another client or browser. Outer: when storage fails.
pub fn open_pushed(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    uri: &RequestUri,
    browser: &TokenHash,
) -> Decided<AuthorizationRequest, PageFault> {
    let Some(row) = waiting(tx, realm, uri.hash)? else { return refuse(PageFault::RequestGone) };
    let request = row.request()?.in_its_browser();
    if request.client_id() != uri.client.as_str() {
        return refuse(PageFault::RequestGone);
    }
    if !row.browser.is_empty() {
        let is_own = row.browser == browser.as_bytes();
        return if is_own { Ok(TxDecision::NoWrite(Ok(request))) } else { refuse(PageFault::RequestGone) };
    }
    let expires_ms = tx.now().plus_ms(MAX_WAIT.as_secs() * 1000).0;
    let row = PushedRequest { browser: browser.as_bytes().to_vec(), expires_ms, ..row };
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<PushedRequests>((realm.clone(), uri.hash), row)?;
    Ok(TxDecision::Commit(Ok(request)))
}

/// Returns the request in a continuation's payload. Returns `None` if the payload holds no request, or if it refers to
/// a pushed request that is no longer pending or was not opened by the browser whose token has the hash `browser`.
///
/// # Errors
/// When storage fails.
pub fn resume(
    read: &impl Read,
    realm: &RealmId,
    payload: &[u8],
    browser: Option<&TokenHash>,
) -> Result<Option<AuthorizationRequest>, Abort> {
    let Some(request) = AuthorizationRequest::from_bytes(payload) else { return Ok(None) };
    let Some(hash) = request.pushed() else { return Ok(Some(request)) };
    let Some(row) = waiting(read, realm, hash)? else { return Ok(None) };
    let is_own = browser.is_some_and(|browser| row.browser == browser.as_bytes());
    Ok(if is_own { Some(row.request()?.in_its_browser()) } else { None })
}

/// Consumes the request if it was pushed. Returns `false` if no code may be issued for it.
pub(super) fn take(tx: &mut Tx<'_>, realm: &RealmId, request: &AuthorizationRequest) -> Result<bool, Abort> {
    let Some(hash) = request.pushed() else { return Ok(true) };
    if !request.is_in_its_browser() || waiting(tx, realm, hash)?.is_none() {
        return Ok(false);
    }
    tx.delete::<PushedRequests>(&(realm.clone(), hash))
}
