//! Converts an application's SAML request to an authorization request.

use std::fmt::Display;

use raft_store_core::{AbortError, Read, StoredRecord};
use serde::{Deserialize, Serialize};
use url::form_urlencoded::Serializer;
use woad_saml::{ReceivedMessage, SamlError, VerifiedAuthnRequest};

use super::SSO_PATH;
use super::provider::endpoint_url_for;
use crate::RecordKey as _;
use crate::authentication::continuation::{self, ContinuationKind};
use crate::authentication::session::{Acr, Amr};
use crate::clients::client::saml::NAME_ID_FORMATS;
use crate::clients::client::{self, Clients, SamlSettings};
use crate::ids::{ClientId, RealmId};
use crate::protocols::oauth::authorize::REQUEST_LIFETIME;
use crate::realms::realm::Realms;

/// Maximum size of `RelayState` in bytes. The standard says 80, but many applications send a whole URL.
pub(super) const MAX_RELAY_STATE_BYTES: usize = 1024;
const CLASS_PREFIX: &str = "urn:oasis:names:tc:SAML:2.0:ac:classes:";
/// The authentication context class that applications built for Microsoft's identity providers use for MFA.
const MICROSOFT_MFA_CLASS: &str = "http://schemas.microsoft.com/claims/multipleauthn";

/// The classes that any identity provider may assert to applications.
const UPSTREAM_SINGLE_FACTOR_CLASSES: [&str; 5] = [
    "urn:oasis:names:tc:SAML:2.0:ac:classes:Password",
    Acr::Password.name(),
    "urn:oasis:names:tc:SAML:2.0:ac:classes:Kerberos",
    "urn:federation:authentication:windows",
    "https://refeds.org/profile/sfa",
];

/// The reason an application's message is rejected. No SAML response is sent.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SamlRequestError {
    /// The message itself is invalid.
    #[error(transparent)]
    Message(#[from] SamlError),
    /// The sender is not an active application.
    #[error("the request's Issuer is not the entity id of an active application")]
    UnknownIssuer,
    /// The response would go to a URL that the application has not registered.
    #[error("the request's AssertionConsumerServiceURL is not in the application's metadata")]
    UnknownConsumerUrl,
}

impl SamlRequestError {
    /// Returns the error to write to the log. See [`SamlError::log_detail`].
    #[must_use]
    pub fn log_detail(&self) -> &dyn Display {
        if let Self::Message(error) = self { error.log_detail() } else { self }
    }
}

/// A verified request that is pending while the user signs in.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PendingSamlRequest {
    /// The ID of the client that sent the request.
    pub client: String,
    /// The content of the request.
    pub request: VerifiedAuthnRequest,
    /// The relay state to return with the response.
    pub relay_state: String,
    /// When the request arrived, in ms of cluster time.
    #[serde(skip)]
    pub(super) received_ms: u64,
}

fn is_mfa_class(class: &str) -> bool {
    class == Acr::MultiFactor.name() || class == MICROSOFT_MFA_CLASS
}

fn is_password_class(class: &str) -> bool {
    matches!(class.strip_prefix(CLASS_PREFIX), Some("Password" | "PasswordProtectedTransport"))
}

fn is_certificate_class(class: &str) -> bool {
    matches!(class.strip_prefix(CLASS_PREFIX), Some("X509" | "TLSClient"))
}

impl PendingSamlRequest {
    /// Decodes the request in the `state` of an authorization response. Returns `None` if it is forged or too old.
    ///
    /// # Errors
    /// When storage fails.
    pub fn from_state(read: &dyn Read, realm: &RealmId, state: &str) -> Result<Option<Self>, AbortError> {
        let Some(verified) = continuation::verify(read, realm, ContinuationKind::SamlRequest, state, REQUEST_LIFETIME)?
        else {
            return Ok(None);
        };
        Ok(serde_json::from_slice(&verified.payload)
            .ok()
            .map(|pending| Self { received_ms: verified.issued_ms, ..pending }))
    }

    /// Returns the authentication context class under which a login satisfies the request, or `None` if it does not.
    /// `upstream` is the class that the user's identity provider asserted, and may be empty.
    pub(super) fn select_authn_context(
        &self,
        settings: &SamlSettings,
        methods: &[Amr],
        upstream: &str,
    ) -> Option<String> {
        let requested = &self.request.authn_contexts;
        // A class that suggests more than one factor is passed on only if the identity source accepts it as such. A
        // passkey can be the origin of `MultiFactor` too.
        let is_upstream_mfa = methods.contains(&Amr::MultiFactor) && !methods.contains(&Amr::Passkey);
        let is_passed_on = is_upstream_mfa || UPSTREAM_SINGLE_FACTOR_CLASSES.contains(&upstream);
        let upstream = if is_passed_on { upstream } else { "" };
        let is_satisfied = |class: &&String| match class.as_str() {
            class if class.strip_prefix(CLASS_PREFIX) == Some("unspecified") => true,
            class if is_mfa_class(class) => Amr::is_multi_factor(methods),
            class if is_certificate_class(class) => methods.contains(&Amr::Certificate),
            class if is_password_class(class) && methods.contains(&Amr::Password) => true,
            class if is_password_class(class) && upstream == Acr::Password.name() => true,
            class => !upstream.is_empty() && class == upstream,
        };
        // An identity provider that asserts MFA does not say whether one of the factors was a password.
        let is_minimum = !self.request.exact_context || settings.minimum_context || is_upstream_mfa;
        let accepts_actual =
            requested.is_empty() || (is_minimum && requested.iter().any(|class| is_password_class(class)));
        let actual =
            Acr::claim_value(methods, upstream).map_or_else(|| format!("{CLASS_PREFIX}unspecified"), str::to_owned);
        requested.iter().find(is_satisfied).cloned().or_else(|| accepts_actual.then_some(actual))
    }
}

/// Finds the client that a message claims to be from.
pub(super) fn find_sender(
    read: &dyn Read,
    realm: &RealmId,
    received: &ReceivedMessage,
) -> Result<Result<StoredRecord<Clients>, SamlRequestError>, AbortError> {
    if received.relay_state.len() > MAX_RELAY_STATE_BYTES {
        return Ok(Err(SamlError::TooLarge("1024 bytes of RelayState").into()));
    }
    Ok(client::saml::find_by_entity_id(read, realm, &received.issuer())?
        .filter(|client| client.row.active)
        .ok_or(SamlRequestError::UnknownIssuer))
}

fn build_authorization_url(
    read: &dyn Read,
    client: &StoredRecord<Clients>,
    settings: &SamlSettings,
    request: VerifiedAuthnRequest,
    relay_state: &str,
) -> Result<Result<String, SamlRequestError>, AbortError> {
    if !client.row.redirect_uris.contains(&request.acs_url) {
        return Ok(Err(SamlRequestError::UnknownConsumerUrl));
    }
    let pending = PendingSamlRequest {
        client: client.client_id().to_string(),
        request,
        relay_state: relay_state.to_owned(),
        received_ms: 0,
    };
    let state = continuation::sign(
        read,
        client.realm_id(),
        ContinuationKind::SamlRequest,
        &serde_json::to_vec(&pending).unwrap_or_default(),
    )?;
    let VerifiedAuthnRequest { acs_url, force_authn, passive, authn_contexts, .. } = &pending.request;
    let needs_mfa = authn_contexts.iter().any(|class| is_mfa_class(class))
        && pending.select_authn_context(settings, &[Amr::Password], "").is_none();
    let query = Serializer::new(String::new())
        .extend_pairs([
            ("response_type", "code"),
            ("client_id", &pending.client),
            ("redirect_uri", acs_url),
            ("state", &state),
        ])
        .extend_pairs(
            passive.then_some("none").or_else(|| force_authn.then_some("login")).map(|prompt| ("prompt", prompt)),
        )
        .extend_pairs(needs_mfa.then_some(("acr_values", Acr::MultiFactor.name())))
        .finish();
    Ok(Ok(format!("/authorize?{query}")))
}

/// Verifies a request and returns the URL of the equivalent authorization request. Tampering with that URL gains
/// nothing, because [`redeem_code_for_assertion`](super::redeem_code_for_assertion) checks the login against the
/// original request.
///
/// # Errors
/// Inner error: see [`SamlRequestError`]. Outer error: when storage fails.
pub fn begin_login(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    received: &ReceivedMessage,
) -> Result<Result<String, SamlRequestError>, AbortError> {
    let client = match find_sender(read, &realm.key, received)? {
        Ok(client) => client,
        Err(error) => return Ok(Err(error)),
    };
    let Some(saml) = &client.row.saml else { return Ok(Err(SamlRequestError::UnknownIssuer)) };
    match saml.service_provider.verify_authn_request(
        received,
        &endpoint_url_for(&realm.row, SSO_PATH),
        read.now().seconds(),
    ) {
        Ok(request) => build_authorization_url(read, &client, saml, request, &received.relay_state),
        Err(failure) => Ok(Err(failure.into())),
    }
}

/// Returns the URL of the authorization request for an IdP-initiated login, which has no request from the application.
/// Returns `None` if there is no such application.
///
/// # Errors
/// When storage fails.
pub fn begin_idp_initiated_login(
    read: &dyn Read,
    realm: &RealmId,
    id: &ClientId,
    relay_state: &str,
) -> Result<Option<String>, AbortError> {
    let Some(client) = client::get(read, realm, id)?.filter(|_| relay_state.len() <= MAX_RELAY_STATE_BYTES) else {
        return Ok(None);
    };
    let Some(saml) = &client.row.saml else { return Ok(None) };
    // The application must know a user by the same name as when it asks for the format in its metadata itself.
    let listed_format = NAME_ID_FORMATS.into_iter().find(|(_, uri)| *uri == saml.service_provider.name_id_format);
    let request = VerifiedAuthnRequest {
        acs_url: saml.service_provider.default_acs_url.clone(),
        name_id_format: listed_format.map_or_default(|(_, uri)| uri.to_owned()),
        ..VerifiedAuthnRequest::default()
    };
    Ok(build_authorization_url(read, &client, saml, request, relay_state)?.ok())
}
