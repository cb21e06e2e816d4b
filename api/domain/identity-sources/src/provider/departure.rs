//! The state of a sign-in at an upstream provider, from the redirect to the callback.

use std::time::Duration;

use aws_lc_rs::digest::{SHA256, digest};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{Abort, Read};
use serde::{Deserialize, Serialize};
use subtle::ConstantTimeEq as _;
use url::form_urlencoded::Serializer;
use woad_identity::continuation;
use woad_identity::realm::Realm;
use woad_identity::{ManagerId, RealmId, discovery};
use woad_settings::idm::{self, Kind};

use super::metadata::{Metadata, accepts_issuer};
use crate::federation::own;
use crate::source::Source;

/// The callback path that INDIGO IAM uses for all providers.
pub const COMMON_CALLBACK: &str = "/openid_connect_login";
/// How long a user may take to sign in at the provider.
const LONGEST_STAY: Duration = Duration::from_secs(30 * 60);
/// The longest continuation that fits into the cookie. Browsers store at most 4096 bytes per cookie.
const IN_COOKIE: usize = 2400;

fn callback(source: &Source) -> String {
    if source.kind == Kind::Saml {
        crate::saml::CONSUMER_PATH.to_owned()
    } else if source.text(idm::CALLBACK) == "own" {
        format!("/login/with/{}/back", source.id)
    } else {
        COMMON_CALLBACK.to_owned()
    }
}

/// Returns the URL to which the provider redirects the browser after sign-in.
#[must_use]
pub fn redirect_uri(realm: &Realm, source: &Source) -> String {
    discovery::endpoint(&realm.issuer, &callback(source))
}

/// The state that a browser keeps while the user signs in at a provider. Only that browser has it.
#[derive(Clone, Serialize, Deserialize)]
pub struct Departure {
    manager: String,
    /// The secret from which the state, the nonce and the PKCE code verifier are derived.
    secret: String,
    /// Whether the upstream account is to be linked instead of signing the user in.
    pub links: bool,
    /// The earliest acceptable authentication time, in seconds, or `None` if an existing session at the provider is
    /// enough.
    pub(crate) proved_after: Option<u64>,
    /// The user's destination, as a continuation. Empty if the destination is their account page, or if it travels in
    /// the `state` parameter.
    going: String,
}

/// The parameters of a provider's callback.
#[derive(Clone, Copy, Debug)]
pub struct Answered<'a> {
    /// The path of the callback request.
    pub path: &'a str,
    /// The `state` parameter.
    pub state: &'a str,
    /// The `iss` parameter.
    pub issuer: Option<&'a str>,
}

/// An error that shows that a provider's response does not match this browser's request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum WrongAnswer {
    /// The response belongs to another browser's request or to an earlier one.
    #[error("the state does not belong to this browser's sign-in")]
    State,
    /// The response arrived at another source's callback URL.
    #[error("the response arrived at another provider's redirect URI")]
    Address,
    /// The response specifies a different issuer.
    #[error("the response is from another issuer")]
    Issuer,
    /// The response has no issuer, although this provider's responses include one.
    #[error("the response lacks the iss parameter")]
    NoIssuer,
    /// The SAML IdP was asked to reauthenticate the user and did not.
    #[error("the SAML identity provider did not reauthenticate the user")]
    NotAnew,
    /// The user authenticated with a different authentication context than requested.
    #[error("the authentication context of the sign-in is not in authn_contexts")]
    Context,
}

impl Departure {
    /// Creates the state for a new sign-in. `proves_anew` is the current time in seconds if an existing session at the
    /// provider is not enough.
    #[must_use]
    pub fn new(source: &Source, random: &[u8; 32], links: bool, proves_anew: Option<u64>, going: &str) -> Self {
        let going = if going.len() <= IN_COOKIE { going.to_owned() } else { String::new() };
        Self {
            manager: source.id.to_string(),
            secret: BASE64_URL_SAFE_NO_PAD.encode(random),
            links,
            proved_after: proves_anew,
            going,
        }
    }

    /// Encodes this state for the cookie.
    ///
    /// # Errors
    /// When storage fails, or this node is sealed.
    pub fn write(&self, read: &impl Read, realm: &RealmId) -> Result<String, Abort> {
        continuation::write(read, realm, continuation::Kind::Departure, &serde_json::to_vec(self).unwrap_or_default())
    }

    /// Decodes the cookie's value and loads its identity source. Returns `None` if the value is invalid or expired, or
    /// if the source is no longer enabled.
    ///
    /// # Errors
    /// When storage fails, or this node is sealed.
    pub fn open(read: &impl Read, realm: &RealmId, text: &str) -> Result<Option<(Self, Source)>, Abort> {
        let opened = continuation::open(read, realm, continuation::Kind::Departure, text, LONGEST_STAY)?;
        let Some(departure) = opened.and_then(|opened| serde_json::from_slice::<Self>(&opened.payload).ok()) else {
            return Ok(None);
        };
        let source =
            ManagerId::parse(&departure.manager).ok().map(|id| Source::get(read, realm, &id)).transpose()?.flatten();
        Ok(source
            .filter(|source| source.kind.is_provider() && source.is_on(idm::ENABLED))
            .map(|source| (departure, source)))
    }

    fn derived(&self, purpose: &str) -> String {
        BASE64_URL_SAFE_NO_PAD.encode(digest(&SHA256, format!("{purpose} {}", self.secret).as_bytes()))
    }

    /// Returns the PKCE code verifier (RFC 7636).
    #[must_use]
    pub fn verifier(&self) -> String {
        self.derived("verifier")
    }

    /// Returns the ID of the SAML request to an IdP. It includes the source's ID, because the response arrives without
    /// the cookie.
    #[must_use]
    pub fn request_id(&self, institute: &str) -> String {
        format!("_{}.{}", self.derived(&format!("request {institute}")), self.manager)
    }

    /// Extracts the identity source's ID from a SAML request ID.
    #[must_use]
    pub fn manager_of(request_id: &str) -> Option<ManagerId> {
        ManagerId::parse(request_id.rsplit_once('.')?.1).ok()
    }

    /// Returns the user's destination. `returned` is the value that came back with the response, used when the
    /// continuation was too long for the cookie.
    #[must_use]
    pub fn going<'a>(&'a self, returned: &'a str) -> &'a str {
        if self.going.is_empty() { returned } else { &self.going }
    }

    pub(super) fn nonce(&self) -> String {
        self.derived("nonce")
    }

    /// Builds the authorization URL to which the browser is redirected. `going` is the same as for [`new`](Self::new).
    #[must_use]
    pub fn address(&self, realm: &Realm, source: &Source, metadata: &Metadata, going: &str, now: u64) -> String {
        let mut state = self.derived("state");
        if self.going != going {
            state = format!("{state}.{going}");
        }
        let mut query = Serializer::new(String::new());
        query.extend_pairs([
            ("response_type", "code"),
            ("client_id", source.text(idm::CLIENT_ID)),
            ("redirect_uri", &redirect_uri(realm, source)),
            ("scope", source.text(idm::SCOPES)),
            ("state", &state),
            ("code_challenge", &BASE64_URL_SAFE_NO_PAD.encode(digest(&SHA256, self.verifier().as_bytes()))),
            ("code_challenge_method", "S256"),
        ]);
        if source.kind == Kind::Oidc {
            query.append_pair("nonce", &self.nonce());
            query.extend_pairs(source.is_on(idm::FORM_POST).then_some(("response_mode", "form_post")));
            query
                .extend_pairs(self.proved_after.map(|_| [("prompt", "login"), ("max_age", "0")]).into_iter().flatten());
        }
        let (endpoint, mut query) = (&metadata.authorization_endpoint, query.finish());
        if own::is_federated(source) {
            query = own::signed_request(source, &query, &self.derived("request"), now);
        }
        format!("{endpoint}{}{query}", if endpoint.contains('?') { '&' } else { '?' })
    }

    /// Validates that a callback matches this browser's request, before its code is sent anywhere. Returns the user's
    /// destination.
    ///
    /// # Errors
    /// See [`WrongAnswer`].
    pub fn check<'a>(&'a self, source: &Source, answer: Answered<'a>) -> Result<&'a str, WrongAnswer> {
        let (state, going) = answer.state.split_once('.').unwrap_or((answer.state, &self.going));
        if !bool::from(state.as_bytes().ct_eq(self.derived("state").as_bytes())) {
            return Err(WrongAnswer::State);
        }
        if answer.path != callback(source) {
            return Err(WrongAnswer::Address);
        }
        match answer.issuer {
            Some(issuer) if !accepts_issuer(source, issuer) => Err(WrongAnswer::Issuer),
            None if source.text(idm::CALLBACK) == "indigo" => Err(WrongAnswer::NoIssuer),
            _ => Ok(going),
        }
    }
}

impl Answered<'_> {
    /// Checks that the callback includes `iss` if the provider's metadata says that its responses do (RFC 9207 §2.4).
    ///
    /// # Errors
    /// [`WrongAnswer::NoIssuer`].
    pub const fn fits(&self, metadata: &Metadata) -> Result<(), WrongAnswer> {
        let lacks = self.issuer.is_none() && metadata.authorization_response_iss_parameter_supported;
        if lacks { Err(WrongAnswer::NoIssuer) } else { Ok(()) }
    }
}
