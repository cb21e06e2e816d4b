//! Unsigned SAML responses and assertions.

use std::sync::atomic::{AtomicUsize, Ordering};

use super::{entity_id, instant, signature};

static ASSERTIONS: AtomicUsize = AtomicUsize::new(0);

/// A builder for the response and assertion of a SAML identity provider.
#[derive(Clone, Debug)]
pub struct Saying {
    /// The assertion ID.
    pub id: String,
    /// The entity ID of the identity provider.
    pub issuer: String,
    /// The entity ID of the service provider.
    pub audience: String,
    /// The URL that the response is posted to.
    pub recipient: String,
    /// The ID of the authentication request.
    pub request: String,
    /// The last segment of the `NameID` format, and the `NameID` value.
    pub name: (&'static str, String),
    /// The index of the session at the identity provider.
    pub session: &'static str,
    /// The authentication context class, which says how the user signed in.
    pub context: &'static str,
    /// The number of seconds by which the identity provider's clock is ahead.
    pub ahead: i64,
    /// The number of seconds since the user signed in at the identity provider.
    pub signed_in_since: i64,
    /// Attribute names and values. The values are XML.
    pub attributes: Vec<(String, String)>,
}

impl Saying {
    /// Creates a response without attributes from the identity provider with this number.
    #[must_use]
    pub fn new(institute: usize, audience: &str, recipient: &str, request: &str) -> Self {
        Self {
            id: format!("_assertion{}", ASSERTIONS.fetch_add(1, Ordering::Relaxed)),
            issuer: entity_id(institute),
            audience: audience.to_owned(),
            recipient: recipient.to_owned(),
            request: request.to_owned(),
            name: ("transient", "_once".to_owned()),
            session: "_session",
            context: "urn:oasis:names:tc:SAML:2.0:ac:classes:PasswordProtectedTransport",
            ahead: 0,
            signed_in_since: 0,
            attributes: Vec::new(),
        }
    }

    /// Adds attributes.
    #[must_use]
    pub fn with(mut self, attributes: &[(&str, &str)]) -> Self {
        self.attributes.extend(attributes.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())));
        self
    }

    /// Renders the assertion, with a signature template if `is_signed` is set.
    #[must_use]
    pub fn assertion(&self, is_signed: bool) -> String {
        let Self { id, issuer, audience, recipient, request, name: (format, name), session, context, ahead, .. } = self;
        let attribute = |(name, value): &(String, String)| {
            format!(
                r#"<a:Attribute Name="{name}"><a:AttributeValue xsi:type="xsd:string">{value}</a:AttributeValue></a:Attribute>"#
            )
        };
        let attributes = self.attributes.iter().map(attribute).collect::<Vec<_>>().concat();
        let (now, ends, signed_in) = (instant(*ahead), instant(ahead + 300), instant(ahead - self.signed_in_since));
        let signature = if is_signed { signature(id) } else { String::new() };
        format!(
            r#"<a:Assertion xmlns:a="urn:oasis:names:tc:SAML:2.0:assertion" xmlns:xsd="http://www.w3.org/2001/XMLSchema"
 xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" ID="{id}" IssueInstant="{now}" Version="2.0"><a:Issuer>{issuer}</a:Issuer>{signature}
<a:Subject><a:NameID Format="urn:oasis:names:tc:SAML:2.0:nameid-format:{format}" SPNameQualifier="{audience}">{name}</a:NameID>
<a:SubjectConfirmation Method="urn:oasis:names:tc:SAML:2.0:cm:bearer">
<a:SubjectConfirmationData InResponseTo="{request}" NotOnOrAfter="{ends}" Recipient="{recipient}"/></a:SubjectConfirmation></a:Subject>
<a:Conditions NotBefore="{now}" NotOnOrAfter="{ends}"><a:AudienceRestriction><a:Audience>{audience}</a:Audience></a:AudienceRestriction></a:Conditions>
<a:AuthnStatement AuthnInstant="{signed_in}" SessionIndex="{session}">
<a:AuthnContext><a:AuthnContextClassRef>{context}</a:AuthnContextClassRef></a:AuthnContext></a:AuthnStatement>
<a:AttributeStatement>{attributes}</a:AttributeStatement></a:Assertion>"#
        )
    }

    /// Renders a response around `content`, with a signature template if `is_signed` is set.
    #[must_use]
    pub fn response(&self, content: &str, is_signed: bool) -> String {
        let Self { issuer, recipient, request, .. } = self;
        let (now, signature) = (instant(self.ahead), if is_signed { signature("_response") } else { String::new() });
        format!(
            r#"<p:Response xmlns:p="urn:oasis:names:tc:SAML:2.0:protocol" xmlns:a="urn:oasis:names:tc:SAML:2.0:assertion" ID="_response"
 Destination="{recipient}" InResponseTo="{request}" IssueInstant="{now}" Version="2.0"><a:Issuer>{issuer}</a:Issuer>{signature}
<p:Status><p:StatusCode Value="urn:oasis:names:tc:SAML:2.0:status:Success"/></p:Status>{content}</p:Response>"#
        )
    }
}
