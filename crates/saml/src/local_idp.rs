//! Woad as a SAML identity provider: its metadata and its responses (SAML Profiles §4.1).

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;

use crate::entity_info::EntityInfo;
use crate::error::SamlError;
use crate::key_pair::SamlKeyPairs;
use crate::logout::SingleLogout;
use crate::name_id::NameId;
use crate::namespaces::{ASSERTION, POST, PROTOCOL, REDIRECT, SHIBBOLETH};
use crate::role_descriptor::{self, build_key_descriptor, build_service};
use crate::saml_sp::{SamlSp, VerifiedAuthnRequest};
use crate::signature::sign_element;
use crate::xml::ElementBuilder;
use crate::{attribute, category, encryption, instant, message};

/// How long an assertion is valid, in seconds.
const ASSERTION_LIFETIME_SECS: u64 = 300;
/// The number of seconds by which a service provider's clock may be behind.
const NOT_BEFORE_SKEW_SECS: u64 = 30;

/// Woad's own SAML identity provider, which issues responses to service providers.
pub struct LocalIdp {
    /// Woad's entity ID.
    pub entity_id: String,
    /// The endpoint for authentication requests.
    pub sign_in_url: String,
    /// The endpoint for logout messages.
    pub logout_url: String,
    /// The signing keys.
    pub keys: SamlKeyPairs,
}

/// The information about a user that an assertion gives to a service provider.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AssertionContent {
    /// The service provider's entity ID.
    pub audience: String,
    /// The certificate to encrypt the assertion for, or `None` to leave it unencrypted.
    pub encryption_certificate: Option<Vec<u8>>,
    /// The user's name ID at this service provider.
    pub name_id: NameId,
    /// The session index by which the service provider refers to the user's session.
    pub session_index: String,
    /// The time at which the user signed in.
    pub authn_instant: u64,
    /// The authentication context class of the sign-in.
    pub authn_context: String,
    /// The user's attributes, by name or URI.
    pub attributes: Vec<(String, Vec<String>)>,
}

/// The status of a response that carries no assertion (SAML Core §3.2.2.2).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FailureStatus {
    /// The user or a policy denied the request.
    RequestDenied,
    /// The request is passive, but a page would have to be shown.
    NoPassive,
    /// The user's sign-in does not match the requested authentication context.
    NoAuthnContext,
    /// The user has no name ID in the required format.
    InvalidNameIdPolicy,
}

fn build_attribute((name, values): &(String, Vec<String>)) -> ElementBuilder {
    let definition = attribute::find_known(name).filter(|definition| definition.uri == name);
    let format = if name.contains(':') { "uri" } else { "basic" };
    ElementBuilder::new("saml:Attribute")
        .attribute("Name", name)
        .attribute("NameFormat", &format!("urn:oasis:names:tc:SAML:2.0:attrname-format:{format}"))
        .attribute("FriendlyName", definition.map_or("", |definition| definition.name))
        .children(values.iter().map(|value| ElementBuilder::new("saml:AttributeValue").text(value)))
}

impl LocalIdp {
    /// Renders the identity provider's metadata. `scope` is the domain of its scoped attribute values.
    #[must_use]
    pub fn render_metadata(&self, info: &EntityInfo, scope: &str) -> String {
        let scope = ElementBuilder::new("shibmd:Scope")
            .attribute("xmlns:shibmd", SHIBBOLETH)
            .attribute("regexp", "false")
            .text(scope);
        let formats = [NameId::PERSISTENT, NameId::TRANSIENT, NameId::EMAIL];
        let role = ElementBuilder::new("md:IDPSSODescriptor")
            .attribute("protocolSupportEnumeration", PROTOCOL)
            .attribute("errorURL", &info.error_url)
            .child(ElementBuilder::new("md:Extensions").child(scope).child(info.build_ui_info()))
            .children(self.keys.certificates().map(|der| build_key_descriptor("signing", der)))
            .children(
                [REDIRECT, POST].map(|binding| build_service("md:SingleLogoutService", binding, &self.logout_url)),
            )
            .children(formats.map(|format| ElementBuilder::new("md:NameIDFormat").text(format)))
            .children(
                [REDIRECT, POST].map(|binding| build_service("md:SingleSignOnService", binding, &self.sign_in_url)),
            );
        let attribute_for = |uri: &str| match uri {
            _ if category::is_certification(uri) => category::CERTIFICATION_ATTRIBUTE,
            category::HIDE_FROM_DISCOVERY => category::MEMBERSHIP_ATTRIBUTE,
            _ => category::SUPPORT_ATTRIBUTE,
        };
        let attributes: Vec<_> = info.categories.iter().map(|uri| (attribute_for(uri), uri.as_str())).collect();
        role_descriptor::render_document(&self.entity_id, info, &attributes, role)
    }

    fn build_assertion(
        &self,
        request: &VerifiedAuthnRequest,
        content: &AssertionContent,
        id: &str,
        now_secs: u64,
    ) -> Result<ElementBuilder, SamlError> {
        let not_on_or_after = instant::format_datetime(now_secs + ASSERTION_LIFETIME_SECS);
        let head = ElementBuilder::new("saml:Assertion")
            .attribute("xmlns:saml", ASSERTION)
            .attribute("ID", &format!("{id}-a"))
            .attribute("Version", "2.0")
            .attribute("IssueInstant", &instant::format_datetime(now_secs))
            .child(ElementBuilder::new("saml:Issuer").text(&self.entity_id));
        let data = ElementBuilder::new("saml:SubjectConfirmationData")
            .attribute("NotOnOrAfter", &not_on_or_after)
            .attribute("Recipient", &request.acs_url)
            .attribute("InResponseTo", &request.id);
        let bearer = ElementBuilder::new("saml:SubjectConfirmation")
            .attribute("Method", "urn:oasis:names:tc:SAML:2.0:cm:bearer");
        let mut rest = vec![
            ElementBuilder::new("saml:Subject").child(content.name_id.to_xml()).child(bearer.child(data)),
            ElementBuilder::new("saml:Conditions")
                .attribute("NotBefore", &instant::format_datetime(now_secs.saturating_sub(NOT_BEFORE_SKEW_SECS)))
                .attribute("NotOnOrAfter", &not_on_or_after)
                .child(
                    ElementBuilder::new("saml:AudienceRestriction")
                        .child(ElementBuilder::new("saml:Audience").text(&content.audience)),
                ),
            ElementBuilder::new("saml:AuthnStatement")
                .attribute("AuthnInstant", &instant::format_datetime(content.authn_instant))
                .attribute("SessionIndex", &content.session_index)
                .child(
                    ElementBuilder::new("saml:AuthnContext")
                        .child(ElementBuilder::new("saml:AuthnContextClassRef").text(&content.authn_context)),
                ),
        ];
        if !content.attributes.is_empty() {
            rest.push(
                ElementBuilder::new("saml:AttributeStatement").children(content.attributes.iter().map(build_attribute)),
            );
        }
        let assertion = sign_element(head, rest, &self.keys)?;
        let Some(recipient) = &content.encryption_certificate else { return Ok(assertion) };
        let data = encryption::encrypt(&assertion, recipient)
            .ok_or_else(|| SamlError::unsupported("the service provider's encryption key"))?;
        Ok(ElementBuilder::new("saml:EncryptedAssertion").child(data))
    }

    /// Builds the response to a request, encoded for a form field. Both the response and its assertion are signed.
    ///
    /// # Errors
    /// When the response is too large to be signed.
    pub fn build_response(
        &self,
        request: &VerifiedAuthnRequest,
        content: Result<&AssertionContent, FailureStatus>,
        id: &str,
        now_secs: u64,
    ) -> Result<String, SamlError> {
        let failure_status = |code| vec![message::build_status("Responder", Some(code))];
        let rest = match content {
            Ok(content) => {
                vec![message::build_status("Success", None), self.build_assertion(request, content, id, now_secs)?]
            }
            Err(FailureStatus::RequestDenied) => failure_status("RequestDenied"),
            Err(FailureStatus::NoPassive) => failure_status("NoPassive"),
            Err(FailureStatus::NoAuthnContext) => failure_status("NoAuthnContext"),
            Err(FailureStatus::InvalidNameIdPolicy) => failure_status("InvalidNameIDPolicy"),
        };
        let head = message::begin("samlp:Response", id, &self.entity_id, &request.acs_url, now_secs);
        Ok(BASE64_STANDARD
            .encode(sign_element(head.attribute("InResponseTo", &request.id), rest, &self.keys)?.to_string()))
    }

    /// Returns the single logout handler for a service provider.
    #[must_use]
    pub fn single_logout<'a>(&'a self, sp: &'a SamlSp) -> SingleLogout<'a> {
        SingleLogout {
            local: (&self.entity_id, &self.logout_url),
            keys: &self.keys,
            peer_entity_id: &sp.entity_id,
            certificates: &sp.certificates,
            request_url: &sp.logout_url,
            response_url: &sp.logout_response_url,
        }
    }
}
