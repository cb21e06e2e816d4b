//! Parses an authorization request and applies the checks that need no stored state.

use prost::Message as _;
use raft_store_core::{AbortError, Read, StoredRecord};

use super::{AuthorizationRequest, RequestFields};
use crate::authentication::session::Acr;
use crate::clients::client;
use crate::ids::{ClientId, UserId};
use crate::protocols::oauth::authorize::claims::RequestedClaims;
use crate::protocols::oauth::authorize::error::{AuthorizeError, AuthorizePageError, AuthorizeRequestError};
use crate::protocols::oauth::authorize::parameters::{
    FORM_POST, RequestParameters, check_response_parameters, get_bounded, get_hint, invalid_parameter, parse_audience,
    parse_code_challenge, parse_max_age, reject_unsupported,
};
use crate::protocols::oauth::authorize::prompt::{Prompt, PromptSet};
use crate::realms::realm::Realms;
use crate::tokens::keys::KeyCache;
use crate::tokens::scope::ScopeList;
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
/// The valid values of `display` (OpenID Connect Core §3.1.2.1).
const DISPLAY_VALUES: [&str; 4] = ["page", "popup", "touch", "wap"];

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
    pub(in crate::protocols::oauth::authorize) const fn mark_signed(mut self) -> Self {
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
        read: &dyn Read,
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
    pub(in crate::protocols::oauth::authorize) fn parse_client_and_target(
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
}
