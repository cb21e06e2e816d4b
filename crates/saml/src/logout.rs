//! Single logout (SAML Profiles §4.4), in both directions.

use crate::binding::{self, REQUEST, RESPONSE, ReceivedMessage};
use crate::error::SamlError;
use crate::instant::{self, CLOCK_SKEW_SECS};
use crate::key_pair::SamlKeyPairs;
use crate::message;
use crate::name_id::NameId;
use crate::namespaces::{ASSERTION, PROTOCOL};
use crate::signature::sign_element;
use crate::xml::{Element, ElementBuilder};

/// How long a logout request is valid, in seconds.
const MAX_REQUEST_AGE_SECS: u64 = 600;

/// A verified request to terminate a user's sessions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogoutRequest {
    /// The request ID.
    pub id: String,
    /// The time from which the request would be rejected.
    pub expires_at: u64,
    /// The user whose sessions are to be terminated.
    pub name_id: NameId,
    /// The sessions to terminate. Empty means all of them.
    pub session_indexes: Vec<String>,
}

/// Single logout between Woad and a peer, whichever of the two is the identity provider.
pub struct SingleLogout<'a> {
    /// Woad's entity ID and its logout endpoint.
    pub(crate) local: (&'a str, &'a str),
    pub(crate) keys: &'a SamlKeyPairs,
    pub(crate) peer_entity_id: &'a str,
    pub(crate) certificates: &'a [Vec<u8>],
    pub(crate) request_url: &'a str,
    pub(crate) response_url: &'a str,
}

impl SingleLogout<'_> {
    /// Verifies a logout request, which must be signed.
    ///
    /// # Errors
    /// See [`SamlError`].
    pub fn verify_request(&self, received: &ReceivedMessage, now_secs: u64) -> Result<LogoutRequest, SamlError> {
        let request = &received.root;
        if !request.is(PROTOCOL, "LogoutRequest") {
            return Err(SamlError::NotExactlyOne("LogoutRequest"));
        }
        if !received.verify_signature(self.certificates)? {
            return Err(SamlError::Unsigned);
        }
        SamlError::ensure_equal("Issuer", &request.required_child(ASSERTION, "Issuer")?.text(), self.peer_entity_id)?;
        SamlError::ensure_equal("Destination", request.attribute_or_empty("Destination"), self.local.1)?;
        let issued = instant::parse_required(request, "IssueInstant")?;
        instant::check_validity(issued, issued + MAX_REQUEST_AGE_SECS, now_secs)?;
        instant::check_window(request, now_secs)?;
        Ok(LogoutRequest {
            id: request.attribute("ID").ok_or(SamlError::NotExactlyOne("ID"))?.to_owned(),
            expires_at: issued + MAX_REQUEST_AGE_SECS + CLOCK_SKEW_SECS,
            name_id: NameId::find_in(request, self.peer_entity_id, self.keys)?
                .ok_or(SamlError::NotExactlyOne("NameID"))?,
            session_indexes: request.children_named(PROTOCOL, "SessionIndex").map(Element::text).collect(),
        })
    }

    /// Builds the URL that tells the peer that its request was carried out. Returns `None` if the peer has no logout
    /// endpoint.
    #[must_use]
    pub fn build_response_url(
        &self,
        in_response_to: &str,
        relay_state: &str,
        id: &str,
        now_secs: u64,
    ) -> Option<String> {
        let endpoint = [self.response_url, self.request_url].into_iter().find(|url| !url.is_empty())?;
        let response = message::begin("samlp:LogoutResponse", id, self.local.0, endpoint, now_secs)
            .attribute("InResponseTo", in_response_to)
            .child(message::build_status("Success", None));
        Some(binding::build_redirect_url(endpoint, RESPONSE, &response, relay_state, self.keys))
    }

    /// Builds the URL that asks the peer to terminate a session. Returns `None` if the peer has no logout endpoint.
    #[must_use]
    pub fn build_request_url(&self, name: &NameId, session_index: &str, id: &str, now_secs: u64) -> Option<String> {
        let endpoint = Some(self.request_url).filter(|url| !url.is_empty())?;
        let request = message::begin("samlp:LogoutRequest", id, self.local.0, endpoint, now_secs)
            .children(session_elements(name, session_index));
        Some(binding::build_redirect_url(endpoint, REQUEST, &request, "", self.keys))
    }

    /// Builds a logout request to be posted to `endpoint` without a browser (SAML Bindings §3.2).
    ///
    /// # Errors
    /// When the request is too large to be signed.
    pub fn build_soap_request(
        &self,
        endpoint: &str,
        name: &NameId,
        session_index: &str,
        id: &str,
        now_secs: u64,
    ) -> Result<String, SamlError> {
        let head = message::begin("samlp:LogoutRequest", id, self.local.0, endpoint, now_secs);
        let body = ElementBuilder::new("soap:Body").child(sign_element(
            head,
            session_elements(name, session_index),
            self.keys,
        )?);
        Ok(ElementBuilder::new("soap:Envelope")
            .attribute("xmlns:soap", "http://schemas.xmlsoap.org/soap/envelope/")
            .child(body)
            .to_string())
    }
}

fn session_elements(name: &NameId, index: &str) -> Vec<ElementBuilder> {
    [name.to_xml()]
        .into_iter()
        .chain((!index.is_empty()).then(|| ElementBuilder::new("samlp:SessionIndex").text(index)))
        .collect()
}
