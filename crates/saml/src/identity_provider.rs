//! Woad as a SAML identity provider: its metadata and its responses (SAML Profiles §4.1).

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;

use crate::application::{Application, Requested};
use crate::fault::Fault;
use crate::key_pair::KeyPairs;
use crate::logout::Logouts;
use crate::name_id::NameId;
use crate::names::{ASSERTION, POST, PROTOCOL, REDIRECT};
use crate::role::{self, key_descriptor, service};
use crate::signature::signed;
use crate::xml::Tag;
use crate::{attribute, encryption, instant, message};

/// How long an assertion is valid, in seconds.
const LIFE: u64 = 300;
/// The number of seconds by which a service provider's clock may be behind.
const EARLY: u64 = 30;

/// Woad's own SAML identity provider, which issues responses to service providers.
pub struct IdentityProvider {
    /// Woad's entity ID.
    pub entity_id: String,
    /// The endpoint for authentication requests.
    pub sign_in_url: String,
    /// The endpoint for logout messages.
    pub logout_url: String,
    /// The signing keys.
    pub keys: KeyPairs,
}

/// The information about a user that an assertion gives to a service provider.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Statement {
    /// The service provider's entity ID.
    pub audience: String,
    /// The certificate to encrypt the assertion for, or `None` to leave it unencrypted.
    pub recipient: Option<Vec<u8>>,
    /// The user's name ID at this service provider.
    pub name_id: NameId,
    /// The session index by which the service provider refers to the user's session.
    pub session_index: String,
    /// The time at which the user signed in.
    pub signed_in: u64,
    /// The authentication context class of the sign-in.
    pub context: String,
    /// The user's attributes, by name or URI.
    pub attributes: Vec<(String, Vec<String>)>,
}

/// The status of a response that carries no assertion (SAML Core §3.2.2.2).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    /// The user or a policy denied the request.
    RequestDenied,
    /// The request is passive, but a page would have to be shown.
    NoPassive,
    /// The user's sign-in does not match the requested authentication context.
    NoAuthnContext,
    /// The user has no name ID in the required format.
    InvalidNameIdPolicy,
}

fn attribute_tag((name, values): &(String, Vec<String>)) -> Tag {
    let known = attribute::known(name).filter(|known| known.uri == name);
    let format = if name.contains(':') { "uri" } else { "basic" };
    Tag::new("saml:Attribute")
        .with("Name", name)
        .with("NameFormat", &format!("urn:oasis:names:tc:SAML:2.0:attrname-format:{format}"))
        .with("FriendlyName", known.map_or("", |known| known.name))
        .children(values.iter().map(|value| Tag::new("saml:AttributeValue").text(value)))
}

impl IdentityProvider {
    /// Renders the identity provider's metadata with the given display name.
    #[must_use]
    pub fn metadata(&self, name: &str) -> String {
        let shown = Tag::new("mdui:UIInfo").child(Tag::new("mdui:DisplayName").with("xml:lang", "en").text(name));
        let formats = [NameId::PERSISTENT, NameId::TRANSIENT, NameId::EMAIL];
        let role = Tag::new("md:IDPSSODescriptor")
            .with("protocolSupportEnumeration", PROTOCOL)
            .child(Tag::new("md:Extensions").child(shown))
            .children(self.keys.certificates().map(|der| key_descriptor("signing", der)))
            .children([REDIRECT, POST].map(|binding| service("md:SingleLogoutService", binding, &self.logout_url)))
            .children(formats.map(|format| Tag::new("md:NameIDFormat").text(format)))
            .children([REDIRECT, POST].map(|binding| service("md:SingleSignOnService", binding, &self.sign_in_url)));
        role::document(&self.entity_id, role)
    }

    fn assertion(&self, request: &Requested, told: &Statement, id: &str, now: u64) -> Result<Tag, Fault> {
        let until = instant::write(now + LIFE);
        let head = Tag::new("saml:Assertion")
            .with("xmlns:saml", ASSERTION)
            .with("ID", &format!("{id}-a"))
            .with("Version", "2.0")
            .with("IssueInstant", &instant::write(now))
            .child(Tag::new("saml:Issuer").text(&self.entity_id));
        let data = Tag::new("saml:SubjectConfirmationData")
            .with("NotOnOrAfter", &until)
            .with("Recipient", &request.consumer)
            .with("InResponseTo", &request.id);
        let bearer = Tag::new("saml:SubjectConfirmation").with("Method", "urn:oasis:names:tc:SAML:2.0:cm:bearer");
        let mut rest = vec![
            Tag::new("saml:Subject").child(told.name_id.tag()).child(bearer.child(data)),
            Tag::new("saml:Conditions")
                .with("NotBefore", &instant::write(now.saturating_sub(EARLY)))
                .with("NotOnOrAfter", &until)
                .child(Tag::new("saml:AudienceRestriction").child(Tag::new("saml:Audience").text(&told.audience))),
            Tag::new("saml:AuthnStatement")
                .with("AuthnInstant", &instant::write(told.signed_in))
                .with("SessionIndex", &told.session_index)
                .child(Tag::new("saml:AuthnContext").child(Tag::new("saml:AuthnContextClassRef").text(&told.context))),
        ];
        if !told.attributes.is_empty() {
            rest.push(Tag::new("saml:AttributeStatement").children(told.attributes.iter().map(attribute_tag)));
        }
        let assertion = signed(head, rest, &self.keys)?;
        let Some(recipient) = &told.recipient else { return Ok(assertion) };
        let data =
            encryption::encrypt(&assertion, recipient).ok_or_else(|| Fault::unsupported("the service provider's encryption key"))?;
        Ok(Tag::new("saml:EncryptedAssertion").child(data))
    }

    /// Builds the response to a request, encoded for a form field. Both the response and its assertion are signed.
    ///
    /// # Errors
    /// When the response is too large to be signed.
    pub fn respond(
        &self,
        request: &Requested,
        told: Result<&Statement, Status>,
        id: &str,
        now: u64,
    ) -> Result<String, Fault> {
        let refused = |code| vec![message::status("Responder", Some(code))];
        let rest = match told {
            Ok(told) => vec![message::status("Success", None), self.assertion(request, told, id, now)?],
            Err(Status::RequestDenied) => refused("RequestDenied"),
            Err(Status::NoPassive) => refused("NoPassive"),
            Err(Status::NoAuthnContext) => refused("NoAuthnContext"),
            Err(Status::InvalidNameIdPolicy) => refused("InvalidNameIDPolicy"),
        };
        let head = message::begin("samlp:Response", id, (&self.entity_id, &request.consumer), now);
        Ok(BASE64_STANDARD.encode(signed(head.with("InResponseTo", &request.id), rest, &self.keys)?.to_string()))
    }

    /// Returns the single logout handler for a service provider.
    #[must_use]
    pub fn logouts<'a>(&'a self, application: &'a Application) -> Logouts<'a> {
        Logouts {
            us: (&self.entity_id, &self.logout_url),
            keys: &self.keys,
            peer: &application.entity_id,
            certificates: &application.certificates,
            request_url: &application.logout_url,
            response_url: &application.logout_response_url,
        }
    }
}
