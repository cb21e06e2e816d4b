//! A well-formed authorization request, and its encoding between pages.

mod parse;

use std::sync::Arc;

use prost::Message;
use raft_store_core::ClusterLevel;

use super::error::{AuthorizeError, AuthorizeRedirectError, AuthorizeRequestError};
use super::prompt::PromptSet;
use super::response_target::RequestedTarget;
use crate::clients::client::Client;
use crate::clients::client::registration::document::FetchedDocument;
use crate::ids::ClientId;
use crate::opaque_token::TokenHash;
use crate::tokens::audience::Audience;
use crate::tokens::scope::{ClaimDestinations, HeldScopes, ScopeList};

pub use parse::{MAX_REQUEST_BYTES, ParsedRequest};

/// The cluster level from which a claim can be released without the rest of its scope. Older nodes would release
/// nothing.
const SINGLE_CLAIMS_SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;

/// A well-formed authorization request, small enough for the browser to carry between pages.
#[derive(Clone, PartialEq, Eq)]
pub struct AuthorizationRequest(RequestFields, Option<Arc<FetchedDocument>>);

/// The serialised form of a request.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
#[expect(clippy::struct_excessive_bools, reason = "each is an independent request parameter")]
pub(super) struct RequestFields {
    #[prost(string, tag = "1")]
    client_id: String,
    #[prost(string, optional, tag = "2")]
    redirect_uri: Option<String>,
    #[prost(string, optional, tag = "3")]
    state: Option<String>,
    #[prost(string, optional, tag = "4")]
    nonce: Option<String>,
    #[prost(string, optional, tag = "5")]
    scope: Option<String>,
    #[prost(string, repeated, tag = "6")]
    audience: Vec<String>,
    #[prost(string, optional, tag = "7")]
    code_challenge: Option<String>,
    #[prost(uint32, tag = "8")]
    prompts: u32,
    #[prost(uint32, optional, tag = "9")]
    max_age: Option<u32>,
    #[prost(string, optional, tag = "10")]
    login_hint: Option<String>,
    #[prost(string, optional, tag = "11")]
    ui_locales: Option<String>,
    #[prost(string, optional, tag = "12")]
    subject: Option<String>,
    #[prost(bool, tag = "13")]
    auth_time_requested: bool,
    #[prost(bool, tag = "14")]
    audience_open: bool,
    /// Space-separated scopes that release the requested claims, often together with other claims.
    #[prost(string, tag = "15")]
    claim_scopes: String,
    /// Scopes that release the requested claims and as few others as possible.
    #[prost(string, tag = "20")]
    minimal_claim_scopes: String,
    /// Whether the most preferred supported authentication context class requires a second factor.
    #[prost(bool, tag = "21")]
    prefers_second_factor: bool,
    /// The authentication context classes of which the login must have one; empty means any.
    #[prost(string, repeated, tag = "22")]
    essential_acr: Vec<String>,
    /// The hash under which the request was pushed; empty if it was not pushed.
    #[prost(bytes = "vec", tag = "23")]
    pushed_hash: Vec<u8>,
    /// Whether the client signed the request.
    #[prost(bool, tag = "24")]
    signed: bool,
    /// Whether the response is sent by form post.
    #[prost(bool, tag = "25")]
    form_post: bool,
    /// Whether the browser that presents a pushed request is the one that opened it. This is determined on every
    /// request and never stored.
    #[prost(bool, tag = "26")]
    browser_verified: bool,
    /// The thumbprint of the DPoP key that must redeem the code.
    #[prost(string, optional, tag = "27")]
    dpop_key: Option<String>,
    #[prost(message, optional, boxed, tag = "28")]
    claim_destinations: Option<Box<ClaimDestinations>>,
    #[prost(string, optional, tag = "29")]
    idp_hint: Option<String>,
}

impl std::fmt::Debug for AuthorizationRequest {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let mut out = f.debug_struct("AuthorizationRequest");
        out.field("client_id", &self.0.client_id).field("scope", &self.0.scope).finish_non_exhaustive()
    }
}

impl RequestFields {
    pub(super) fn into_error(self, client_id: ClientId, error: AuthorizeError) -> AuthorizeRedirectError {
        AuthorizeRedirectError {
            client_id,
            redirect_uri: self.redirect_uri,
            state: self.state,
            form_post: self.form_post,
            error,
        }
    }
}

impl AuthorizationRequest {
    /// Encodes the request as a continuation's payload. For a pushed request, the payload holds only the reference to
    /// the stored request and the fields that the login pages need.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        if self.0.pushed_hash.is_empty() {
            return self.to_full_bytes();
        }
        let RequestFields { pushed_hash: pushed, client_id, redirect_uri, login_hint, ui_locales, .. } = self.0.clone();
        RequestFields {
            client_id,
            redirect_uri,
            login_hint,
            ui_locales,
            pushed_hash: pushed,
            prompts: self.0.prompts,
            max_age: self.0.max_age,
            prefers_second_factor: self.0.prefers_second_factor,
            ..RequestFields::default()
        }
        .encode_to_vec()
    }

    pub(super) fn to_full_bytes(&self) -> Vec<u8> {
        self.0.encode_to_vec()
    }

    pub(super) fn into_error(self, client_id: ClientId, error: AuthorizeError) -> AuthorizeRequestError {
        AuthorizeRequestError::Redirect(Box::new(self.0.into_error(client_id, error)))
    }

    pub(super) fn requested_target(&self) -> RequestedTarget<'_> {
        let client_id = self.client_id();
        let redirect_uri = self.redirect_uri();
        let state = self.state();
        RequestedTarget { client_id, redirect_uri, state, form_post: self.0.form_post }
    }

    pub(super) const fn is_signed(&self) -> bool {
        self.0.signed
    }

    pub(super) fn pushed_hash(&self) -> Option<TokenHash> {
        TokenHash::from_stored(&self.0.pushed_hash)
    }

    pub(super) fn mark_pushed(mut self, hash: &TokenHash, dpop_key: Option<&str>) -> Self {
        self.0.pushed_hash = hash.as_bytes().to_vec();
        self.0.dpop_key = self.0.dpop_key.or_else(|| dpop_key.map(str::to_owned));
        self
    }

    pub(super) fn dpop_key(&self) -> Option<&str> {
        self.0.dpop_key.as_deref()
    }

    pub(super) const fn is_browser_verified(&self) -> bool {
        self.0.browser_verified
    }

    pub(super) const fn mark_browser_verified(mut self) -> Self {
        self.0.browser_verified = true;
        self
    }

    /// Decodes a request from a continuation's payload. Returns `None` if the payload is malformed.
    #[must_use]
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        RequestFields::decode(bytes).ok().map(|fields| Self(fields, None))
    }

    /// Attaches the metadata document that describes the client if it is not stored. The document is not encoded with the
    /// request, so each step attaches it again.
    #[must_use]
    pub fn with_document(self, document: Option<Arc<FetchedDocument>>) -> Self {
        Self(self.0, document)
    }

    pub(super) fn document(&self) -> Option<&FetchedDocument> {
        self.1.as_deref()
    }

    /// Returns `client_id` as sent. The client may not exist.
    #[must_use]
    pub fn client_id(&self) -> &str {
        &self.0.client_id
    }

    /// Returns `redirect_uri` as sent.
    #[must_use]
    pub fn redirect_uri(&self) -> Option<&str> {
        self.0.redirect_uri.as_deref()
    }

    /// Returns `state` as sent.
    #[must_use]
    pub fn state(&self) -> Option<&str> {
        self.0.state.as_deref()
    }

    /// Returns the issuer or entity ID of the provider at which the client wants the user to sign in (AARC-G061).
    #[must_use]
    pub fn idp_hint(&self) -> Option<&str> {
        self.0.idp_hint.as_deref()
    }

    /// Returns the user that the client expects, to prefill the login page. This is untrusted input.
    #[must_use]
    pub fn login_hint(&self) -> Option<&str> {
        self.0.login_hint.as_deref()
    }

    /// Returns the client's preferred languages for the user, separated by spaces. This is untrusted input.
    #[must_use]
    pub fn ui_locales(&self) -> Option<&str> {
        self.0.ui_locales.as_deref()
    }

    pub(crate) fn nonce(&self) -> Option<&str> {
        self.0.nonce.as_deref()
    }

    pub(crate) fn scopes(&self) -> Option<ScopeList> {
        // The text was written from a `ScopeList`, so it always parses.
        self.0.scope.as_deref().and_then(|scope| ScopeList::parse(scope).ok())
    }

    /// Returns the requested scopes, plus the scopes that release the requested claims if the client holds them.
    /// Requesting a claim that the client may not have is not an error. `None` means all of the client's scopes.
    pub(super) fn effective_scopes(
        &self,
        client: &ScopeList,
        path_scopes: &[String],
        level: ClusterLevel,
    ) -> Option<ScopeList> {
        let scopes = self.scopes().filter(|scopes| !scopes.is_empty())?;
        let held_scopes = HeldScopes::new(client, path_scopes);
        let requested = HeldScopes::new(&scopes, path_scopes);
        let claims = if level < SINGLE_CLAIMS_SINCE { &self.0.claim_scopes } else { &self.0.minimal_claim_scopes };
        let claims = ScopeList::parse(claims).unwrap_or_default();
        let additional = claims.iter().filter(|scope| held_scopes.allows(scope) && !requested.allows(scope));
        Some(scopes.iter().chain(additional).cloned().collect())
    }

    /// Returns where the requested claims are released. An explicitly requested scope keeps its usual claims in the ID
    /// token.
    pub(super) fn claim_destinations(&self) -> Option<Box<ClaimDestinations>> {
        let mut destinations = self.0.claim_destinations.clone()?;
        let scopes = self.scopes().unwrap_or_default();
        destinations.userinfo_scopes.retain(|scope| !scopes.is_empty() && !scopes.has(scope));
        Some(destinations)
    }

    pub(crate) fn audience(&self) -> Audience {
        Audience::from_stored(&self.0.audience, self.0.audience_open)
    }

    /// Returns the requested audience, or else the client's default audiences for the requested scopes.
    pub(super) fn effective_audience(&self, client: &Client) -> Audience {
        client.audience_for_request(&self.audience(), self.scopes().as_ref()).into_owned()
    }

    pub(crate) fn code_challenge(&self) -> Option<&str> {
        self.0.code_challenge.as_deref()
    }

    /// Returns the values of `prompt`.
    #[must_use]
    pub const fn prompts(&self) -> PromptSet {
        PromptSet::from_bits(self.0.prompts)
    }

    pub(super) const fn max_age(&self) -> Option<u32> {
        self.0.max_age
    }

    pub(super) const fn prefers_second_factor(&self) -> bool {
        self.0.prefers_second_factor
    }

    /// Returns whether a login with this authentication context class satisfies the request.
    pub(super) fn accepts_acr(&self, acr: Option<&str>) -> bool {
        let essential = &self.0.essential_acr;
        essential.is_empty() || acr.is_some_and(|acr| essential.iter().any(|name| name == acr))
    }

    pub(super) fn subject(&self) -> Option<&str> {
        self.0.subject.as_deref()
    }

    pub(crate) const fn is_auth_time_requested(&self) -> bool {
        self.0.auth_time_requested || self.0.max_age.is_some()
    }
}
