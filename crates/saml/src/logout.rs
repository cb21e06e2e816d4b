//! Single logout (SAML Profiles §4.4), in both directions.

use crate::binding::{self, REQUEST, RESPONSE, Received};
use crate::fault::Fault;
use crate::instant::{self, LEEWAY};
use crate::key_pair::KeyPairs;
use crate::message;
use crate::name_id::NameId;
use crate::names::{ASSERTION, PROTOCOL};
use crate::signature::signed;
use crate::xml::{Element, Tag};

/// How long a logout request is valid, in seconds.
const MAX_AGE: u64 = 600;

/// A verified request to terminate a user's sessions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogoutRequest {
    /// The request ID.
    pub id: String,
    /// The time from which the request would be rejected.
    pub ends: u64,
    /// The user whose sessions are to be terminated.
    pub name_id: NameId,
    /// The sessions to terminate. Empty means all of them.
    pub session_indexes: Vec<String>,
}

/// Single logout between Woad and a peer, whichever of the two is the identity provider.
pub struct Logouts<'a> {
    /// Woad's entity ID and its logout endpoint.
    pub(crate) us: (&'a str, &'a str),
    pub(crate) keys: &'a KeyPairs,
    pub(crate) peer: &'a str,
    pub(crate) certificates: &'a [Vec<u8>],
    pub(crate) request_url: &'a str,
    pub(crate) response_url: &'a str,
}

impl Logouts<'_> {
    /// Verifies a logout request, which must be signed.
    ///
    /// # Errors
    /// See [`Fault`].
    pub fn verify(&self, received: &Received, now: u64) -> Result<LogoutRequest, Fault> {
        let request = &received.root;
        if !request.is(PROTOCOL, "LogoutRequest") {
            return Err(Fault::NotOne("LogoutRequest"));
        }
        if !received.is_signed(self.certificates)? {
            return Err(Fault::Unsigned);
        }
        Fault::unless_equal("Issuer", &request.one(ASSERTION, "Issuer")?.text(), self.peer)?;
        Fault::unless_equal("Destination", request.value("Destination"), self.us.1)?;
        let issued = instant::needed(request, "IssueInstant")?;
        instant::check(issued, issued + MAX_AGE, now)?;
        instant::check_window(request, now)?;
        Ok(LogoutRequest {
            id: request.attribute("ID").ok_or(Fault::NotOne("ID"))?.to_owned(),
            ends: issued + MAX_AGE + LEEWAY,
            name_id: NameId::within(request, self.keys)?.ok_or(Fault::NotOne("NameID"))?,
            session_indexes: request.all(PROTOCOL, "SessionIndex").map(Element::text).collect(),
        })
    }

    /// Builds the URL that tells the peer that its request was carried out. Returns `None` if the peer has no logout
    /// endpoint.
    #[must_use]
    pub fn done(&self, (request, relay_state): (&str, &str), id: &str, now: u64) -> Option<String> {
        let endpoint = [self.response_url, self.request_url].into_iter().find(|url| !url.is_empty())?;
        let response = message::begin("samlp:LogoutResponse", id, (self.us.0, endpoint), now)
            .with("InResponseTo", request)
            .child(message::status("Success", None));
        Some(binding::redirect(endpoint, (RESPONSE, &response), relay_state, self.keys))
    }

    /// Builds the URL that asks the peer to terminate a session. Returns `None` if the peer has no logout endpoint.
    #[must_use]
    pub fn ask(&self, session: (&NameId, &str), id: &str, now: u64) -> Option<String> {
        let endpoint = Some(self.request_url).filter(|url| !url.is_empty())?;
        let request = message::begin("samlp:LogoutRequest", id, (self.us.0, endpoint), now).children(naming(session));
        Some(binding::redirect(endpoint, (REQUEST, &request), "", self.keys))
    }

    /// Builds a logout request to be posted to `endpoint` without a browser (SAML Bindings §3.2).
    ///
    /// # Errors
    /// When the request is too large to be signed.
    pub fn ask_by_soap(&self, endpoint: &str, session: (&NameId, &str), id: &str, now: u64) -> Result<String, Fault> {
        let head = message::begin("samlp:LogoutRequest", id, (self.us.0, endpoint), now);
        let body = Tag::new("soap:Body").child(signed(head, naming(session), self.keys)?);
        Ok(Tag::new("soap:Envelope")
            .with("xmlns:soap", "http://schemas.xmlsoap.org/soap/envelope/")
            .child(body)
            .to_string())
    }
}

fn naming((name, index): (&NameId, &str)) -> Vec<Tag> {
    [name.tag()].into_iter().chain((!index.is_empty()).then(|| Tag::new("samlp:SessionIndex").text(index))).collect()
}
