//! Unsigned SAML responses and assertions.

use std::sync::atomic::{AtomicUsize, Ordering};

use super::{entity_id, format_instant, signature_template};

static NEXT_ASSERTION_ID: AtomicUsize = AtomicUsize::new(0);

/// A builder for the response and assertion of a SAML identity provider.
#[derive(Clone, Debug)]
pub struct SamlResponseBuilder {
    /// The assertion ID.
    pub id: String,
    /// The entity ID of the identity provider.
    pub issuer: String,
    /// The entity ID of the service provider.
    pub audience: String,
    /// The URL that the response is posted to.
    pub recipient: String,
    /// The ID of the authentication request.
    pub request_id: String,
    /// The last segment of the `NameID` format, and the `NameID` value.
    pub name_id: (&'static str, String),
    /// The index of the session at the identity provider.
    pub session_index: &'static str,
    /// The authentication context class, which says how the user signed in.
    pub authn_context: &'static str,
    /// The number of seconds by which the identity provider's clock is ahead.
    pub clock_skew_seconds: i64,
    /// The number of seconds since the user signed in at the identity provider.
    pub authn_age_seconds: i64,
    /// Attribute names and values. The values are XML.
    pub attributes: Vec<(String, String)>,
}

impl SamlResponseBuilder {
    /// Creates a response without attributes from the identity provider with this number.
    #[must_use]
    pub fn new(idp_number: usize, audience: &str, recipient: &str, request_id: &str) -> Self {
        Self {
            id: format!("_assertion{}", NEXT_ASSERTION_ID.fetch_add(1, Ordering::Relaxed)),
            issuer: entity_id(idp_number),
            audience: audience.to_owned(),
            recipient: recipient.to_owned(),
            request_id: request_id.to_owned(),
            name_id: ("transient", "_once".to_owned()),
            session_index: "_session",
            authn_context: "urn:oasis:names:tc:SAML:2.0:ac:classes:PasswordProtectedTransport",
            clock_skew_seconds: 0,
            authn_age_seconds: 0,
            attributes: Vec::new(),
        }
    }

    /// Adds attributes.
    #[must_use]
    pub fn with_attributes(mut self, attributes: &[(&str, &str)]) -> Self {
        self.attributes.extend(attributes.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())));
        self
    }

    /// Renders the assertion without a signature.
    #[must_use]
    pub fn render_unsigned_assertion(&self) -> String {
        self.render_assertion("")
    }

    /// Renders the assertion with a signature template, which [`SamlKey::sign`](super::SamlKey::sign) fills in.
    #[must_use]
    pub fn render_signable_assertion(&self) -> String {
        self.render_assertion(&signature_template(&self.id))
    }

    fn render_assertion(&self, signature: &str) -> String {
        let Self {
            id,
            issuer,
            audience,
            recipient,
            request_id,
            name_id: (format, name),
            session_index,
            authn_context,
            clock_skew_seconds,
            ..
        } = self;
        let format_attribute = |(name, value): &(String, String)| {
            format!(
                r#"<a:Attribute Name="{name}"><a:AttributeValue xsi:type="xsd:string">{value}</a:AttributeValue></a:Attribute>"#
            )
        };
        let attributes = self.attributes.iter().map(format_attribute).collect::<Vec<_>>().concat();
        let now = format_instant(*clock_skew_seconds);
        let expires = format_instant(clock_skew_seconds + 300);
        let authn_instant = format_instant(clock_skew_seconds - self.authn_age_seconds);
        format!(
            r#"<a:Assertion xmlns:a="urn:oasis:names:tc:SAML:2.0:assertion" xmlns:xsd="http://www.w3.org/2001/XMLSchema"
 xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" ID="{id}" IssueInstant="{now}" Version="2.0"><a:Issuer>{issuer}</a:Issuer>{signature}
<a:Subject><a:NameID Format="urn:oasis:names:tc:SAML:2.0:nameid-format:{format}" SPNameQualifier="{audience}">{name}</a:NameID>
<a:SubjectConfirmation Method="urn:oasis:names:tc:SAML:2.0:cm:bearer">
<a:SubjectConfirmationData InResponseTo="{request_id}" NotOnOrAfter="{expires}" Recipient="{recipient}"/></a:SubjectConfirmation></a:Subject>
<a:Conditions NotBefore="{now}" NotOnOrAfter="{expires}"><a:AudienceRestriction><a:Audience>{audience}</a:Audience></a:AudienceRestriction></a:Conditions>
<a:AuthnStatement AuthnInstant="{authn_instant}" SessionIndex="{session_index}">
<a:AuthnContext><a:AuthnContextClassRef>{authn_context}</a:AuthnContextClassRef></a:AuthnContext></a:AuthnStatement>
<a:AttributeStatement>{attributes}</a:AttributeStatement></a:Assertion>"#
        )
    }

    /// Renders a response around `content`. The response itself has no signature.
    #[must_use]
    pub fn render_unsigned_response(&self, content: &str) -> String {
        self.render_response(content, "")
    }

    /// Renders a response around `content` with a signature template, which [`SamlKey::sign`](super::SamlKey::sign)
    /// fills in.
    #[must_use]
    pub fn render_signable_response(&self, content: &str) -> String {
        self.render_response(content, &signature_template("_response"))
    }

    fn render_response(&self, content: &str, signature: &str) -> String {
        let Self { issuer, recipient, request_id, .. } = self;
        let now = format_instant(self.clock_skew_seconds);
        format!(
            r#"<p:Response xmlns:p="urn:oasis:names:tc:SAML:2.0:protocol" xmlns:a="urn:oasis:names:tc:SAML:2.0:assertion" ID="_response"
 Destination="{recipient}" InResponseTo="{request_id}" IssueInstant="{now}" Version="2.0"><a:Issuer>{issuer}</a:Issuer>{signature}
<p:Status><p:StatusCode Value="urn:oasis:names:tc:SAML:2.0:status:Success"/></p:Status>{content}</p:Response>"#
        )
    }
}
