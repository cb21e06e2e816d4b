//! The state of a sign-in at an upstream provider, from the redirect to the callback.

use std::time::Duration;

use aws_lc_rs::digest::{SHA256, digest};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{AbortError, Read};
use serde::{Deserialize, Serialize};
use subtle::ConstantTimeEq as _;
use url::form_urlencoded::Serializer;
use woad_identity::authentication::continuation;
use woad_identity::protocols::oauth::authorize::LoginRequirements;
use woad_identity::realms::realm::Realm;
use woad_identity::tokens::discovery;
use woad_identity::{RealmId, SourceId};
use woad_settings::source_setting::{self, SourceKind};

use super::metadata::{ProviderMetadata, is_accepted_issuer};
use super::requirements::to_parameters;
use crate::federation::entity_configuration;
use crate::source::SourceConfig;

/// The callback path that INDIGO IAM uses for all providers.
pub const INDIGO_CALLBACK_PATH: &str = "/openid_connect_login";
/// How long a user may take to sign in at the provider.
const MAX_LOGIN_DURATION: Duration = Duration::from_mins(30);
/// The longest continuation that fits into the cookie. Browsers store at most 4096 bytes per cookie.
const MAX_CONTINUATION_BYTES: usize = 2400;

fn callback_path(source: &SourceConfig) -> String {
    if source.kind == SourceKind::Saml {
        crate::saml_sp::ACS_PATH.to_owned()
    } else if source.text(source_setting::CALLBACK) == "own" {
        format!("/login/with/{}/back", source.id)
    } else if source.text(source_setting::CALLBACK) == "rcauth" {
        "/rcauth/cb".to_owned()
    } else {
        INDIGO_CALLBACK_PATH.to_owned()
    }
}

/// Returns the URL to which the provider redirects the browser after sign-in.
#[must_use]
pub fn redirect_uri(realm: &Realm, source: &SourceConfig) -> String {
    discovery::endpoint_url(&realm.issuer, &callback_path(source))
}

/// The state that a browser keeps while the user signs in at a provider. Only that browser has it.
#[derive(Clone, Serialize, Deserialize)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent members of the cookie")]
pub struct UpstreamLoginState {
    #[serde(rename = "manager")]
    source_id: String,
    /// The secret from which the state, the nonce and the PKCE code verifier are derived.
    secret: String,
    /// Whether the upstream account is to be linked instead of signing the user in.
    #[serde(rename = "links")]
    pub is_linking: bool,
    /// The earliest acceptable authentication time, in seconds, or `None` if an existing session at the provider is
    /// enough.
    #[serde(rename = "proved_after")]
    pub(crate) min_auth_time: Option<u64>,
    /// The user's destination, as a continuation. Empty if the destination is their account page, or if it travels in
    /// the `state` parameter.
    #[serde(rename = "going")]
    return_to: String,
    /// Whether the provider is asked for a second factor.
    #[serde(default)]
    pub mfa_requested: bool,
    /// Whether a SAML IdP has already declined a request for a second factor.
    #[serde(default)]
    pub is_mfa_unsupported: bool,
    /// Whether the provider is asked for a new sign-in.
    #[serde(default)]
    pub forces_login: bool,
    /// Whether the sign-in replaces one that a SAML IdP started, so that a second such response must not start another.
    #[serde(default)]
    pub follows_unsolicited: bool,
    /// The requirements for the redirect. The cookie does not hold them.
    #[serde(skip)]
    requirements: LoginRequirements,
}

/// The parameters of a provider's callback.
#[derive(Clone, Copy, Debug)]
pub struct CallbackParams<'a> {
    /// The path of the callback request.
    pub path: &'a str,
    /// The `state` parameter.
    pub state: &'a str,
    /// The `iss` parameter.
    pub issuer: Option<&'a str>,
}

/// An error that shows that a provider's response does not match this browser's request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CallbackError {
    /// The response belongs to another browser's request or to an earlier one.
    #[error("the state does not belong to this browser's sign-in")]
    StateMismatch,
    /// The response arrived at another source's callback URL.
    #[error("the response arrived at another provider's redirect URI")]
    WrongCallbackPath,
    /// The response specifies a different issuer.
    #[error("the response is from another issuer")]
    IssuerMismatch,
    /// The response has no issuer, although this provider's responses include one.
    #[error("the response lacks the iss parameter")]
    MissingIssuer,
    /// The SAML IdP was asked to reauthenticate the user and did not.
    #[error("the SAML identity provider did not reauthenticate the user")]
    NotReauthenticated,
    /// The user authenticated with a different authentication context than requested.
    #[error("the authentication context of the sign-in is not in authn_contexts")]
    AuthnContextMismatch,
}

impl UpstreamLoginState {
    /// Creates the state for a new sign-in.
    #[must_use]
    pub fn new(
        source: &SourceConfig,
        random: &[u8; 32],
        is_linking: bool,
        requirements: LoginRequirements,
        now_secs: u64,
        destination: &str,
    ) -> Self {
        let destination =
            if destination.len() <= MAX_CONTINUATION_BYTES { destination.to_owned() } else { String::new() };
        Self {
            source_id: source.id.to_string(),
            secret: BASE64_URL_SAFE_NO_PAD.encode(random),
            is_linking,
            min_auth_time: requirements.max_age.map(|max_age| now_secs.saturating_sub(max_age.into())),
            return_to: destination,
            mfa_requested: requirements.needs_mfa,
            is_mfa_unsupported: false,
            follows_unsolicited: false,
            forces_login: requirements.max_age == Some(0),
            requirements,
        }
    }

    /// Encodes this state for the cookie.
    ///
    /// # Errors
    /// When storage fails, or this node is sealed.
    pub fn to_cookie(&self, read: &dyn Read, realm: &RealmId) -> Result<String, AbortError> {
        continuation::sign(
            read,
            realm,
            continuation::ContinuationKind::UpstreamLogin,
            &serde_json::to_vec(self).unwrap_or_default(),
        )
    }

    /// Decodes the cookie's value and loads its identity source. Returns `None` if the value is invalid or expired, or
    /// if the source is no longer enabled.
    ///
    /// # Errors
    /// When storage fails, or this node is sealed.
    pub fn from_cookie(
        read: &dyn Read,
        realm: &RealmId,
        text: &str,
    ) -> Result<Option<(Self, SourceConfig)>, AbortError> {
        let verified =
            continuation::verify(read, realm, continuation::ContinuationKind::UpstreamLogin, text, MAX_LOGIN_DURATION)?;
        let Some(login_state) = verified.and_then(|verified| serde_json::from_slice::<Self>(&verified.payload).ok())
        else {
            return Ok(None);
        };
        let source = SourceId::parse(&login_state.source_id)
            .ok()
            .map(|id| SourceConfig::load(read, realm, &id))
            .transpose()?
            .flatten();
        Ok(source
            .filter(|source| source.kind.is_provider() && source.is_on(source_setting::ENABLED))
            .map(|source| (login_state, source)))
    }

    fn derive(&self, purpose: &str) -> String {
        BASE64_URL_SAFE_NO_PAD.encode(digest(&SHA256, format!("{purpose} {}", self.secret).as_bytes()))
    }

    /// Returns the PKCE code verifier (RFC 7636).
    #[must_use]
    pub fn code_verifier(&self) -> String {
        self.derive("verifier")
    }

    /// Returns the ID of the SAML request to an IdP. It includes the source's ID, because the response arrives without
    /// the cookie.
    #[must_use]
    pub fn request_id(&self, idp_entity_id: &str) -> String {
        format!("_{}.{}", self.derive(&format!("request {idp_entity_id}")), self.source_id)
    }

    /// Returns whether a SAML request with this ID is the one that this browser took to the IdP.
    #[must_use]
    pub fn is_own_request(&self, request_id: &str, idp_entity_id: &str) -> bool {
        request_id.as_bytes().ct_eq(self.request_id(idp_entity_id).as_bytes()).into()
    }

    /// Returns whether the SAML request lists authentication context classes only to ask for a second factor, so that
    /// it can be repeated without them.
    #[must_use]
    pub fn suggests_mfa(&self, source: &SourceConfig) -> bool {
        self.mfa_requested
            && !self.is_mfa_unsupported
            && !source.text(source_setting::SECOND_FACTOR).is_empty()
            && source.text(source_setting::AUTHN_CONTEXTS).is_empty()
    }

    /// Extracts the identity source's ID from a SAML request ID.
    #[must_use]
    pub fn parse_source_id(request_id: &str) -> Option<SourceId> {
        SourceId::parse(request_id.rsplit_once('.')?.1).ok()
    }

    /// Returns the user's destination. `returned` is the value that came back with the response, used when the
    /// continuation was too long for the cookie.
    #[must_use]
    pub fn continuation<'a>(&'a self, returned: &'a str) -> &'a str {
        if self.return_to.is_empty() { returned } else { &self.return_to }
    }

    pub(super) fn nonce(&self) -> String {
        self.derive("nonce")
    }

    /// Builds the authorization URL to which the browser is redirected. `destination` is the same as for
    /// [`new`](Self::new).
    #[must_use]
    pub fn authorization_url(
        &self,
        realm: &Realm,
        source: &SourceConfig,
        metadata: &ProviderMetadata,
        destination: &str,
        now_secs: u64,
    ) -> String {
        let mut state = self.derive("state");
        if self.return_to != destination {
            state = format!("{state}.{destination}");
        }
        let mut query = Serializer::new(String::new());
        query.extend_pairs([
            ("response_type", "code"),
            ("client_id", source.text(source_setting::CLIENT_ID)),
            ("redirect_uri", &redirect_uri(realm, source)),
            ("scope", source.text(source_setting::SCOPES)),
            ("state", &state),
            ("code_challenge", &BASE64_URL_SAFE_NO_PAD.encode(digest(&SHA256, self.code_verifier().as_bytes()))),
            ("code_challenge_method", "S256"),
        ]);
        if source.kind == SourceKind::Oidc {
            query.append_pair("nonce", &self.nonce());
            query.extend_pairs(source.is_on(source_setting::FORM_POST).then_some(("response_mode", "form_post")));
            let idp_hint = source.text(source_setting::IDP_HINT);
            query.extend_pairs((!idp_hint.is_empty()).then_some(("idphint", idp_hint)));
            query.extend_pairs(to_parameters(&self.requirements, source, metadata));
        }
        let endpoint = &metadata.authorization_endpoint;
        let mut query = query.finish();
        if source.is_federated() {
            query = entity_configuration::build_signed_request(source, &query, &self.derive("request"), now_secs);
        }
        format!("{endpoint}{}{query}", if endpoint.contains('?') { '&' } else { '?' })
    }

    /// Validates that a callback matches this browser's request, before its code is sent anywhere. Returns the user's
    /// destination.
    ///
    /// # Errors
    /// See [`CallbackError`].
    pub fn validate_callback<'a>(
        &'a self,
        source: &SourceConfig,
        params: CallbackParams<'a>,
    ) -> Result<&'a str, CallbackError> {
        let (state, destination) = params.state.split_once('.').unwrap_or((params.state, &self.return_to));
        if !bool::from(state.as_bytes().ct_eq(self.derive("state").as_bytes())) {
            return Err(CallbackError::StateMismatch);
        }
        if params.path != callback_path(source) {
            return Err(CallbackError::WrongCallbackPath);
        }
        match params.issuer {
            Some(issuer) if !is_accepted_issuer(source, issuer) => Err(CallbackError::IssuerMismatch),
            None if source.text(source_setting::CALLBACK) == "indigo" => Err(CallbackError::MissingIssuer),
            _ => Ok(destination),
        }
    }
}

impl CallbackParams<'_> {
    /// Checks that the callback includes `iss` if the provider's metadata says that its responses do (RFC 9207 §2.4).
    ///
    /// # Errors
    /// [`CallbackError::MissingIssuer`].
    pub const fn require_issuer(&self, metadata: &ProviderMetadata) -> Result<(), CallbackError> {
        let is_missing = self.issuer.is_none() && metadata.authorization_response_iss_parameter_supported;
        if is_missing { Err(CallbackError::MissingIssuer) } else { Ok(()) }
    }
}
