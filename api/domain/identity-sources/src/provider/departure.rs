//! The way to a provider and back.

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

/// Where INDIGO IAM takes the answers of all providers.
pub const COMMON_CALLBACK: &str = "/openid_connect_login";
/// How long somebody may take at the provider.
const LONGEST_STAY: Duration = Duration::from_secs(30 * 60);
/// The longest continuation that the cookie has room for: browsers keep 4096 bytes.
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

/// Where a provider sends browsers back to.
#[must_use]
pub fn redirect_uri(realm: &Realm, source: &Source) -> String {
    discovery::endpoint(&realm.issuer, &callback(source))
}

/// What a browser keeps while its person is at a provider. Only that browser has it.
#[derive(Clone, Serialize, Deserialize)]
pub struct Departure {
    manager: String,
    /// From which state, nonce and PKCE's verifier follow.
    secret: String,
    /// Whether the account there is to be linked, and nobody signed in.
    pub links: bool,
    /// From when on they must have proved who they are there, in seconds; `None`: a session there will do.
    pub(crate) proved_after: Option<u64>,
    /// Where they were going, as a continuation; empty: to their account, or it travels in the state.
    going: String,
}

/// What a browser brings back.
#[derive(Clone, Copy, Debug)]
pub struct Answered<'a> {
    /// Where it arrives.
    pub path: &'a str,
    /// The parameter `state`.
    pub state: &'a str,
    /// The parameter `iss`.
    pub issuer: Option<&'a str>,
}

/// Why an answer is not the one that this browser went for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum WrongAnswer {
    /// It was asked for by another browser, or earlier.
    #[error("the state is not this browser's")]
    State,
    /// It arrives at another manager's address.
    #[error("the answer came to another provider's address")]
    Address,
    /// It names another issuer.
    #[error("the answer is from another issuer")]
    Issuer,
    /// It names none, and this provider's do.
    #[error("the answer lacks the parameter iss")]
    NoIssuer,
    /// The institute was asked to have the person sign in again, and did not.
    #[error("the institute has not asked the person to sign in again")]
    NotAnew,
    /// They signed in there in another way than was asked for.
    #[error("the way in which the person signed in is none of authn_contexts")]
    Context,
}

impl Departure {
    /// A new one. `proves_anew` is the present time in seconds if a session at the provider is not enough.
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

    /// As the cookie's value.
    ///
    /// # Errors
    /// When storage fails, or this node is sealed.
    pub fn write(&self, read: &impl Read, realm: &RealmId) -> Result<String, Abort> {
        continuation::write(read, realm, continuation::Kind::Departure, &serde_json::to_vec(self).unwrap_or_default())
    }

    /// From the cookie's value, with its manager; `None`: it is none, too old, or the manager is not used any more.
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

    /// PKCE's code verifier (RFC 7636).
    #[must_use]
    pub fn verifier(&self) -> String {
        self.derived("verifier")
    }

    /// The id of the SAML request to an institute. It names the manager, since the answer comes without the cookie.
    #[must_use]
    pub fn request_id(&self, institute: &str) -> String {
        format!("_{}.{}", self.derived(&format!("request {institute}")), self.manager)
    }

    /// The manager that such an id names.
    #[must_use]
    pub fn manager_of(request_id: &str) -> Option<ManagerId> {
        ManagerId::parse(request_id.rsplit_once('.')?.1).ok()
    }

    /// Where the person was going. `returned` is what came back with the answer, for a continuation too long for the cookie.
    #[must_use]
    pub fn going<'a>(&'a self, returned: &'a str) -> &'a str {
        if self.going.is_empty() { returned } else { &self.going }
    }

    pub(super) fn nonce(&self) -> String {
        self.derived("nonce")
    }

    /// Where the browser is sent. `going` is the same as for [`new`](Self::new).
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

    /// Checks that an answer is the one that this browser went for, before its code goes anywhere. Returns where the person was going.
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
    /// Checks that it names its issuer if the provider says that its answers do (RFC 9207 §2.4).
    ///
    /// # Errors
    /// [`WrongAnswer::NoIssuer`].
    pub const fn fits(&self, metadata: &Metadata) -> Result<(), WrongAnswer> {
        let lacks = self.issuer.is_none() && metadata.authorization_response_iss_parameter_supported;
        if lacks { Err(WrongAnswer::NoIssuer) } else { Ok(()) }
    }
}
