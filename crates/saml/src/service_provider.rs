//! Woad as a SAML service provider: its metadata and its authentication requests.

use crate::attribute::Known;
use crate::binding::{self, REQUEST};
use crate::institute::Institute;
use crate::key_pair::KeyPairs;
use crate::logout::Logouts;
use crate::message;
use crate::names::{POST, PROTOCOL, REDIRECT};
use crate::role::{self, key_descriptor, service};
use crate::xml::Tag;

/// Woad's own SAML service provider, through which users sign in at external identity providers.
pub struct ServiceProvider<'a> {
    /// Woad's entity ID.
    pub entity_id: String,
    /// The assertion consumer service URL, to which responses are posted.
    pub consumer_url: String,
    /// The endpoint for logout messages.
    pub logout_url: String,
    /// The keys for signing and decryption.
    pub keys: &'a KeyPairs,
}

/// An authentication request to an identity provider.
#[derive(Clone, Debug, Default)]
pub struct AuthnRequest<'a> {
    /// The request ID, an `xs:ID`, which the response refers to.
    pub id: &'a str,
    /// Whether the user must authenticate again despite an existing session at the identity provider.
    pub force: bool,
    /// The requested `NameID` format. Empty means any.
    pub name_format: &'a str,
    /// The authentication context classes, one of which must be used. Empty means any.
    pub contexts: Vec<&'a str>,
    /// The value that is returned alongside the response.
    pub relay_state: &'a str,
}

impl ServiceProvider<'_> {
    /// Builds the URL to which the browser is redirected to sign in.
    #[must_use]
    pub fn sign_in(&self, institute: &Institute, request: &AuthnRequest<'_>, now: u64) -> String {
        let classes = request.contexts.iter().map(|class| Tag::new("saml:AuthnContextClassRef").text(class));
        let contexts = Tag::new("samlp:RequestedAuthnContext").with("Comparison", "exact").children(classes);
        let message = message::begin("samlp:AuthnRequest", request.id, (&self.entity_id, &institute.sign_in_url), now)
            .with("AssertionConsumerServiceURL", &self.consumer_url)
            .with("ProtocolBinding", POST)
            .with("ForceAuthn", if request.force { "true" } else { "" })
            .child(Tag::new("samlp:NameIDPolicy").with("Format", request.name_format).with("AllowCreate", "true"))
            .children((!request.contexts.is_empty()).then_some(contexts));
        binding::redirect(&institute.sign_in_url, (REQUEST, &message), request.relay_state, self.keys)
    }

    /// Renders the service provider's metadata, with its display name, its privacy notice URL (which may be empty) and
    /// the attributes that it requests.
    #[must_use]
    pub fn metadata(&self, name: &str, privacy_url: &str, wanted: &[&Known]) -> String {
        let english = |tag, text| Tag::new(tag).with("xml:lang", "en").text(text);
        let shown = Tag::new("mdui:UIInfo")
            .child(english("mdui:DisplayName", name))
            .children((!privacy_url.is_empty()).then(|| english("mdui:PrivacyStatementURL", privacy_url)));
        let keys = ["signing", "encryption"]
            .into_iter()
            .flat_map(|purpose| self.keys.certificates().map(move |der| key_descriptor(purpose, der)));
        let requested = wanted.iter().map(|known| {
            Tag::new("md:RequestedAttribute")
                .with("Name", known.uri)
                .with("NameFormat", "urn:oasis:names:tc:SAML:2.0:attrname-format:uri")
                .with("FriendlyName", known.name)
        });
        let requested = Tag::new("md:AttributeConsumingService")
            .with("index", "0")
            .child(english("md:ServiceName", name))
            .children(requested);
        let role = Tag::new("md:SPSSODescriptor")
            .with("protocolSupportEnumeration", PROTOCOL)
            .with("AuthnRequestsSigned", "true")
            .child(Tag::new("md:Extensions").child(shown))
            .children(keys)
            .children([REDIRECT, POST].map(|binding| service("md:SingleLogoutService", binding, &self.logout_url)))
            .child(
                service("md:AssertionConsumerService", POST, &self.consumer_url)
                    .with("index", "0")
                    .with("isDefault", "true"),
            )
            .children((!wanted.is_empty()).then_some(requested));
        role::document(&self.entity_id, role)
    }

    /// Returns the single logout handler for an identity provider.
    #[must_use]
    pub fn logouts<'a>(&'a self, institute: &'a Institute) -> Logouts<'a> {
        Logouts {
            us: (&self.entity_id, &self.logout_url),
            keys: self.keys,
            peer: &institute.entity_id,
            certificates: &institute.certificates,
            request_url: &institute.logout_url,
            response_url: &institute.logout_response_url,
        }
    }
}
