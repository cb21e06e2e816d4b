//! Single logout (SAML Profiles §4.4), in both directions.

use crate::binding::{self, REQUEST, RESPONSE, Received};
use crate::fault::Fault;
use crate::instant::{self, LEEWAY};
use crate::institute::Institute;
use crate::name_id::NameId;
use crate::names::{ASSERTION, PROTOCOL, SUCCESS};
use crate::service_provider::ServiceProvider;
use crate::xml::{Element, Tag};

/// Seconds for which a request counts.
const MAX_AGE: u64 = 600;

/// An institute's verified request to end somebody's sessions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogoutRequest {
    /// Its id.
    pub id: String,
    /// From when on it would be refused.
    pub ends: u64,
    /// Whose sessions.
    pub name_id: NameId,
    /// Which of them; none: all.
    pub session_indexes: Vec<String>,
}

impl ServiceProvider<'_> {
    /// Verifies a request, which has to be signed.
    ///
    /// # Errors
    /// See [`Fault`].
    pub fn logout_request(&self, received: &Received, institute: &Institute, now: u64) -> Result<LogoutRequest, Fault> {
        let request = &received.root;
        if !request.is(PROTOCOL, "LogoutRequest") {
            return Err(Fault::NotOne("LogoutRequest"));
        }
        if !received.is_signed(&institute.certificates)? {
            return Err(Fault::Unsigned);
        }
        Fault::unless_equal("Issuer", &request.one(ASSERTION, "Issuer")?.text(), &institute.entity_id)?;
        Fault::unless_equal("Destination", request.value("Destination"), &self.logout_url)?;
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

    /// The address that tells an institute that its request was carried out; `None`: it has none.
    #[must_use]
    pub fn logged_out(
        &self,
        institute: &Institute,
        (request, relay_state): (&LogoutRequest, &str),
        id: &str,
        now: u64,
    ) -> Option<String> {
        let endpoint =
            [&institute.logout_response_url, &institute.logout_url].into_iter().find(|url| !url.is_empty())?;
        let status = Tag::new("samlp:Status").child(Tag::new("samlp:StatusCode").with("Value", SUCCESS));
        let response =
            self.message("samlp:LogoutResponse", id, endpoint, now).with("InResponseTo", &request.id).child(status);
        Some(binding::redirect(endpoint, (RESPONSE, &response), relay_state, self.keys))
    }

    /// The address that asks an institute to end a session; `None`: it has none.
    #[must_use]
    pub fn log_out(
        &self,
        institute: &Institute,
        (name, session_index): (&NameId, &str),
        id: &str,
        now: u64,
    ) -> Option<String> {
        let endpoint = Some(&institute.logout_url).filter(|url| !url.is_empty())?;
        let index = (!session_index.is_empty()).then(|| Tag::new("samlp:SessionIndex").text(session_index));
        let request = self.message("samlp:LogoutRequest", id, endpoint, now).child(name.tag()).children(index);
        Some(binding::redirect(endpoint, (REQUEST, &request), "", self.keys))
    }
}
