//! We, as institutes know us: our metadata, and our request to sign somebody in.

use crate::attribute::Known;
use crate::binding::{self, REQUEST};
use crate::institute::Institute;
use crate::key_pair::KeyPairs;
use crate::logout::Logouts;
use crate::message;
use crate::names::{POST, PROTOCOL, REDIRECT};
use crate::role::{self, key_descriptor, service};
use crate::xml::Tag;

/// See the module.
pub struct ServiceProvider<'a> {
    /// Our entity id.
    pub entity_id: String,
    /// Where responses are posted.
    pub consumer_url: String,
    /// Where messages about logout arrive.
    pub logout_url: String,
    /// What we sign and decrypt with.
    pub keys: &'a KeyPairs,
}

/// What an institute is asked for.
#[derive(Clone, Debug, Default)]
pub struct AuthnRequest<'a> {
    /// The request's id, which comes back in the answer: an `xs:ID`.
    pub id: &'a str,
    /// Whether a session there is not enough.
    pub force: bool,
    /// The format of the `NameID`; empty: any.
    pub name_format: &'a str,
    /// Ways to sign in, of which one has to be used; none: any.
    pub contexts: Vec<&'a str>,
    /// What comes back beside the answer.
    pub relay_state: &'a str,
}

impl ServiceProvider<'_> {
    /// Where a browser is sent to sign in.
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

    /// Our metadata: what we are called, where our privacy notice is (may be empty), and which attributes we would like.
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

    /// Logout between us and an institute.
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
