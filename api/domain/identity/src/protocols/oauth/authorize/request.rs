//! Parses an authorization request and applies the checks that need no stored state.

use std::sync::Arc;

use prost::Message;
use raft_store_core::{AbortError, ClusterLevel, Read, StoredRecord};

use super::claims::RequestedClaims;
use super::error::{AuthorizeError, AuthorizePageError, AuthorizeRedirectError, AuthorizeRequestError};
use super::parameters::{
    FORM_POST, RequestParameters, check_response_parameters, get_bounded, get_hint, invalid_parameter, parse_audience,
    parse_code_challenge, parse_max_age, reject_unsupported,
};
use super::prompt::{Prompt, PromptSet};
use super::response_target::RequestedTarget;
use crate::authentication::session::Acr;
use crate::clients::client;
use crate::clients::client::registration::document::FetchedDocument;
use crate::ids::{ClientId, UserId};
use crate::opaque_token::TokenHash;
use crate::realms::realm::Realms;
use crate::tokens::audience::Audience;
use crate::tokens::keys::KeyCache;
use crate::tokens::scope::{ClaimDestinations, HeldScopes, ScopeList};
use crate::tokens::token::{self, pairwise};

/// Maximum size of an encoded request in bytes, so that it fits in a URL in base64 together with its integrity proof.
pub const MAX_REQUEST_BYTES: usize = 5 * 1024;
/// Maximum size of `state` and of `nonce` in bytes. Both are returned unchanged.
const MAX_OPAQUE_BYTES: usize = 2 * 1024;
/// Maximum size in bytes of a `state` that is echoed in an error response, even if it caused the error. This is the
/// server's limit for a URL.
const MAX_ECHOED_STATE_BYTES: usize = 8 * 1024;
/// Maximum size of a redirect URI in bytes: the longest that can be registered.
const MAX_REDIRECT_URI_BYTES: usize = 2048;
/// Length of a key thumbprint in bytes.
const THUMBPRINT_LEN: usize = 43;
/// Parameters that may appear more than once (RFC 8707 §2, RFC 8693 §2.1).
const REPEATABLE_PARAMETERS: [&str; 2] = ["resource", "audience"];
/// The cluster level from which a claim can be released without the rest of its scope. Older nodes would release
/// nothing.
const SINGLE_CLAIMS_SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
/// The valid values of `display` (OpenID Connect Core §3.1.2.1).
const DISPLAY_VALUES: [&str; 4] = ["page", "popup", "touch", "wap"];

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

/// A parsed request with its `id_token_hint`, which can only be verified with the realm's keys.
#[derive(Clone, PartialEq, Eq)]
pub struct ParsedRequest {
    /// All parameters except `id_token_hint`.
    pub request: AuthorizationRequest,
    /// `id_token_hint`, as sent.
    pub id_token_hint: Option<String>,
}

impl std::fmt::Debug for ParsedRequest {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("ParsedRequest").field("request", &self.request).finish_non_exhaustive()
    }
}

impl ParsedRequest {
    /// Marks the request as signed by its client.
    pub(super) const fn mark_signed(mut self) -> Self {
        self.request.0.signed = true;
        self
    }

    /// Returns the request, restricted to the user that `id_token_hint` identifies. An invalid hint is ignored, except
    /// with `prompt=none`: then no user matches the request.
    ///
    /// # Errors
    /// When storage fails.
    pub fn resolve(
        self,
        read: &impl Read,
        realm: &StoredRecord<Realms>,
        keys: &KeyCache,
    ) -> Result<AuthorizationRequest, AbortError> {
        let AuthorizationRequest(mut fields, document) = self.request;
        let requested_user = fields.subject.as_deref().and_then(|subject| UserId::parse(subject).ok());
        if let (Some(subject), Ok(id)) = (requested_user, ClientId::parse(&fields.client_id))
            && let Some(client) = client::get(read, &realm.key, &id)?
        {
            fields.subject =
                Some(pairwise::to_user_id(read, &realm.key, &client.row.pairwise_sector, subject)?.to_string());
        }
        if let Some(hint) = &self.id_token_hint {
            match token::verify_id_token(read, realm, keys, hint)? {
                Ok(hint) => fields.subject = Some(hint.user.to_string()),
                Err(_) if PromptSet::from_bits(fields.prompts).has(Prompt::None) => {
                    fields.subject = Some(String::new());
                }
                Err(_) => {}
            }
        }
        Ok(AuthorizationRequest(fields, document))
    }
}

impl RequestFields {
    /// Parses the client ID and the parameters that determine where and how the response is sent.
    pub(super) fn parse_client_and_target(
        parameters: &RequestParameters<'_>,
    ) -> Result<(ClientId, Self), AuthorizePageError> {
        for name in ["client_id", "redirect_uri"] {
            if parameters.is_repeated(name) {
                return Err(AuthorizePageError::RepeatedParameter(name));
            }
        }
        let client_id = parameters.get("client_id").ok_or(AuthorizePageError::ClientMissing)?;
        let client_id = ClientId::parse(client_id).map_err(|_| AuthorizePageError::ClientUnknown)?;
        // An empty value is not treated as omitted, because it was sent on purpose.
        let redirect_uri = match parameters.get_all("redirect_uri").first().copied() {
            Some("") => return Err(AuthorizePageError::RedirectUriMissing),
            Some(uri) if uri.len() > MAX_REDIRECT_URI_BYTES => {
                return Err(AuthorizePageError::RedirectUriNotRegistered);
            }
            uri => uri.map(str::to_owned),
        };
        // If `state` is repeated with different values, it is ambiguous and is not echoed.
        let is_unambiguous = |state: &&str| parameters.get_all("state").iter().all(|other| other == state);
        let state =
            parameters.get("state").filter(|state| state.len() <= MAX_ECHOED_STATE_BYTES).filter(is_unambiguous);
        let fields = Self {
            client_id: client_id.to_string(),
            redirect_uri,
            state: state.map(str::to_owned),
            form_post: parameters.get("response_mode") == Some(FORM_POST),
            ..Self::default()
        };
        Ok((client_id, fields))
    }

    pub(super) fn into_error(self, client_id: ClientId, error: AuthorizeError) -> AuthorizeRedirectError {
        AuthorizeRedirectError {
            client_id,
            redirect_uri: self.redirect_uri,
            state: self.state,
            form_post: self.form_post,
            error,
        }
    }

    fn parse_remaining(&mut self, parameters: &RequestParameters<'_>) -> Result<Option<String>, AuthorizeError> {
        let is_illegal_repeat =
            |name: &String| !REPEATABLE_PARAMETERS.contains(&name.as_str()) && parameters.is_repeated(name);
        if parameters.0.iter().any(|(name, _)| is_illegal_repeat(name)) {
            return Err(AuthorizeError::RepeatedParameter);
        }
        reject_unsupported(parameters)?;
        check_response_parameters(parameters)?;
        if parameters.get("state").is_some_and(|state| state.len() > MAX_OPAQUE_BYTES) {
            return Err(invalid_parameter("state", "too long"));
        }
        self.idp_hint = get_hint(parameters, "aarc_idp_hint");
        self.dpop_key = get_bounded(parameters, "dpop_jkt", THUMBPRINT_LEN)?;
        self.parse_common(parameters)
    }

    /// Parses the parameters that device authorization requests also support. Returns `id_token_hint`.
    fn parse_common(&mut self, parameters: &RequestParameters<'_>) -> Result<Option<String>, AuthorizeError> {
        self.nonce = get_bounded(parameters, "nonce", MAX_OPAQUE_BYTES)?;
        if let Some(scope) = parameters.get("scope") {
            let list = ScopeList::parse(scope).map_err(|error| AuthorizeError::InvalidScope(error.to_string()))?;
            self.scope = Some(list.to_string());
        }
        let audience = parse_audience(parameters)?;
        self.audience = audience.values().to_vec();
        self.audience_open = audience.is_open();
        self.code_challenge = parse_code_challenge(parameters)?;
        let prompts = PromptSet::parse(parameters.get("prompt").unwrap_or_default());
        self.prompts =
            prompts.ok_or(invalid_parameter("prompt", "unknown value, or none combined with another value"))?.bits();
        self.max_age = parameters.get("max_age").map(parse_max_age).transpose()?;
        if parameters.get("display").is_some_and(|display| !DISPLAY_VALUES.contains(&display)) {
            return Err(invalid_parameter("display", "must be page, popup, touch or wap"));
        }
        let mut preferred = parameters.get("acr_values").unwrap_or_default().split(' ').find_map(Acr::from_name);
        if let Some(claims) = parameters.get("claims") {
            let requested =
                RequestedClaims::parse(claims).ok_or(invalid_parameter("claims", "not a valid claims request"))?;
            self.subject = requested.subject;
            self.auth_time_requested = requested.auth_time;
            self.claim_scopes = requested.scopes.to_string();
            self.minimal_claim_scopes = requested.minimal_scopes.to_string();
            self.claim_destinations = (!requested.minimal_scopes.is_empty()).then(|| Box::new(requested.destinations));
            preferred = requested.acr.iter().find_map(|name| Acr::from_name(name)).or(preferred);
            if requested.acr_essential {
                self.essential_acr = requested.acr;
            }
        }
        self.prefers_second_factor = preferred == Some(Acr::MultiFactor);
        self.login_hint = get_hint(parameters, "login_hint");
        self.ui_locales = get_hint(parameters, "ui_locales");
        if self.encoded_len() > MAX_REQUEST_BYTES {
            return Err(AuthorizeError::TooLarge);
        }
        get_bounded(parameters, "id_token_hint", token::MAX_ID_TOKEN_BYTES)
    }
}

impl AuthorizationRequest {
    /// Parses and validates a request's decoded parameters, from both the query and the form. Unknown parameters are
    /// ignored.
    ///
    /// # Errors
    /// See [`AuthorizeRequestError`].
    pub fn parse(parameters: &[(String, String)]) -> Result<ParsedRequest, AuthorizeRequestError> {
        let parameters = RequestParameters(parameters);
        let (client_id, mut fields) = RequestFields::parse_client_and_target(&parameters)?;
        match fields.parse_remaining(&parameters) {
            Ok(id_token_hint) => Ok(ParsedRequest { request: Self(fields, None), id_token_hint }),
            Err(error) => Err(Self(fields, None).into_error(client_id, error)),
        }
    }

    /// Parses and validates the parameters of a device authorization request (RFC 8628 §3.1). Such a request has no
    /// redirect URI, so parameters about one are ignored.
    ///
    /// # Errors
    /// When a parameter is invalid, or `prompt` is `none`, since no user is signed in at a device.
    pub fn parse_device_request(client_id: &ClientId, parameters: &[(String, String)]) -> Result<Self, AuthorizeError> {
        let parameters = RequestParameters(parameters);
        reject_unsupported(&parameters)?;
        let mut fields = RequestFields { client_id: client_id.to_string(), ..RequestFields::default() };
        fields.parse_common(&parameters)?;
        if PromptSet::from_bits(fields.prompts).has(Prompt::None) {
            return Err(invalid_parameter("prompt", "none is not allowed in a device authorization request"));
        }
        if PromptSet::from_bits(fields.prompts).has(Prompt::Create) {
            return Err(invalid_parameter("prompt", "create is not allowed in a device authorization request"));
        }
        Ok(Self(fields, None))
    }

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
