//! Converts an application's SAML request to an authorization request.

use raft_store_core::{Abort, Read, Stored};
use serde::{Deserialize, Serialize};
use url::form_urlencoded::Serializer;
use woad_saml::{Fault, Received, Requested};

use super::SIGN_IN_PATH;
use super::provider::address;
use crate::authorize::MAX_WAIT;
use crate::client::{self, Clients};
use crate::continuation::{self, Kind};
use crate::ids::{ClientId, RealmId};
use crate::realm::Realms;
use crate::session::{Acr, Amr};

/// Maximum size of `RelayState` in bytes. The standard says 80, but many applications send a whole URL.
pub(super) const MAX_RELAY_STATE: usize = 1024;
const CLASSES: &str = "urn:oasis:names:tc:SAML:2.0:ac:classes:";
/// The authentication context class that applications built for Microsoft's identity providers use for MFA.
const MULTIPLE: &str = "http://schemas.microsoft.com/claims/multipleauthn";

/// The reason an application's message is rejected. No SAML response is sent.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Refused {
    /// The message itself is invalid.
    #[error(transparent)]
    Message(#[from] Fault),
    /// The sender is not an active application.
    #[error("its Issuer is not the entity id of an active application")]
    Issuer,
    /// The response would go to a URL that the application has not registered.
    #[error("its AssertionConsumerServiceURL is not in the application's metadata")]
    Consumer,
}

/// A verified request that is pending while the user signs in.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pending {
    /// The ID of the client that sent the request.
    pub client: String,
    /// The content of the request.
    pub request: Requested,
    /// The relay state to return with the response.
    pub relay_state: String,
    /// When the request arrived, in ms of cluster time.
    #[serde(skip)]
    pub(super) came_ms: u64,
}

fn is_two_factors(class: &str) -> bool {
    class == Acr::MultiFactor.name() || class == MULTIPLE
}

impl Pending {
    /// Decodes the request in the `state` of an authorization response. Returns `None` if it is forged or too old.
    ///
    /// # Errors
    /// When storage fails.
    pub fn open(read: &impl Read, realm: &RealmId, state: &str) -> Result<Option<Self>, Abort> {
        let Some(opened) = continuation::open(read, realm, Kind::SamlRequest, state, MAX_WAIT)? else {
            return Ok(None);
        };
        Ok(serde_json::from_slice(&opened.payload).ok().map(|pending| Self { came_ms: opened.issued_ms, ..pending }))
    }

    /// Returns the authentication context class under which a login with these methods satisfies the request, or `None`
    /// if it does not.
    pub(super) fn context(&self, methods: &[Amr]) -> Option<String> {
        let (asked, own) = (&self.request.contexts, Acr::of(methods));
        let is_true = |class: &&String| match class.strip_prefix(CLASSES) {
            Some("unspecified") => true,
            Some("Password" | "PasswordProtectedTransport") => methods.contains(&Amr::Password),
            Some("X509" | "TLSClient") => methods.contains(&Amr::Certificate),
            _ => is_two_factors(class) && own == Some(Acr::MultiFactor),
        };
        let has_password =
            asked.iter().any(|class| class.strip_prefix(CLASSES).is_some_and(|it| it.starts_with("Password")));
        let will_do = asked.is_empty() || (!self.request.exact && has_password);
        let own = own.map_or_else(|| format!("{CLASSES}unspecified"), |acr| acr.name().to_owned());
        asked.iter().find(is_true).cloned().or_else(|| will_do.then_some(own))
    }
}

/// Finds the client that a message claims to be from.
pub(super) fn sender(
    read: &impl Read,
    realm: &RealmId,
    received: &Received,
) -> Result<Result<Stored<Clients>, Refused>, Abort> {
    if received.relay_state.len() > MAX_RELAY_STATE {
        return Ok(Err(Fault::TooLarge("1024 bytes of RelayState").into()));
    }
    Ok(client::saml::by_entity_id(read, realm, &received.issuer())?
        .filter(|client| client.row.active)
        .ok_or(Refused::Issuer))
}

fn onwards(
    read: &impl Read,
    client: &Stored<Clients>,
    request: Requested,
    relay_state: &str,
) -> Result<Result<String, Refused>, Abort> {
    if !client.row.redirect_uris.contains(&request.consumer) {
        return Ok(Err(Refused::Consumer));
    }
    let pending =
        Pending { client: client.key.1.to_string(), request, relay_state: relay_state.to_owned(), came_ms: 0 };
    let state =
        continuation::write(read, &client.key.0, Kind::SamlRequest, &serde_json::to_vec(&pending).unwrap_or_default())?;
    let Requested { consumer, force, passive, contexts, .. } = &pending.request;
    let needs_two = contexts.iter().any(|class| is_two_factors(class)) && pending.context(&[Amr::Password]).is_none();
    let query = Serializer::new(String::new())
        .extend_pairs([
            ("response_type", "code"),
            ("client_id", &pending.client),
            ("redirect_uri", consumer),
            ("state", &state),
        ])
        .extend_pairs(passive.then_some("none").or_else(|| force.then_some("login")).map(|prompt| ("prompt", prompt)))
        .extend_pairs(needs_two.then_some(("acr_values", Acr::MultiFactor.name())))
        .finish();
    Ok(Ok(format!("/authorize?{query}")))
}

/// Verifies a request and returns the URL of the equivalent authorization request. Tampering with that URL gains
/// nothing, because [`redeem`](super::redeem) checks the login against the original request.
///
/// # Errors
/// Inner: see [`Refused`]. Outer: when storage fails.
pub fn begin(read: &impl Read, realm: &Stored<Realms>, received: &Received) -> Result<Result<String, Refused>, Abort> {
    let client = match sender(read, &realm.key, received)? {
        Ok(client) => client,
        Err(refused) => return Ok(Err(refused)),
    };
    let Some(saml) = &client.row.saml else { return Ok(Err(Refused::Issuer)) };
    match saml.application.request(received, &address(&realm.row, SIGN_IN_PATH), read.now().seconds()) {
        Ok(request) => onwards(read, &client, request, &received.relay_state),
        Err(fault) => Ok(Err(fault.into())),
    }
}

/// Returns the URL of the authorization request for an IdP-initiated login, which has no request from the application.
/// Returns `None` if there is no such application.
///
/// # Errors
/// When storage fails.
pub fn begin_unasked(
    read: &impl Read,
    realm: &RealmId,
    id: &ClientId,
    relay_state: &str,
) -> Result<Option<String>, Abort> {
    let Some(client) = client::get(read, realm, id)?.filter(|_| relay_state.len() <= MAX_RELAY_STATE) else {
        return Ok(None);
    };
    let Some(saml) = &client.row.saml else { return Ok(None) };
    let request = Requested { consumer: saml.application.default_consumer.clone(), ..Requested::default() };
    Ok(onwards(read, &client, request, relay_state)?.ok())
}
