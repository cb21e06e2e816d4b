//! Woad as a SAML service provider: its metadata and its authentication requests.

use crate::attribute::KnownAttribute;
use crate::binding::{self, REQUEST};
use crate::key_pair::SamlKeyPairs;
use crate::logout::SingleLogout;
use crate::message;
use crate::namespaces::{POST, PROTOCOL, REDIRECT};
use crate::role_descriptor::{self, build_key_descriptor, build_service};
use crate::saml_idp::SamlIdp;
use crate::xml::ElementBuilder;

/// Woad's own SAML service provider, through which users sign in at external identity providers.
pub struct LocalSp<'a> {
    /// Woad's entity ID.
    pub entity_id: String,
    /// The assertion consumer service URL, to which responses are posted.
    pub acs_url: String,
    /// The endpoint for logout messages.
    pub logout_url: String,
    /// The keys for signing and decryption.
    pub keys: &'a SamlKeyPairs,
    /// Whether the metadata offers the keys for encryption.
    pub publishes_encryption_keys: bool,
    /// The entity IDs of the identity providers that may send a signed assertion, encrypted with AES-CBC, in an
    /// unsigned response.
    pub unsigned_cbc_idps: Vec<String>,
}

/// An authentication request to an identity provider.
#[derive(Clone, Debug, Default)]
pub struct AuthnRequest<'a> {
    /// The request ID, an `xs:ID`, which the response refers to.
    pub id: &'a str,
    /// Whether the user must authenticate again despite an existing session at the identity provider.
    pub force_authn: bool,
    /// The requested `NameID` format. Empty means any.
    pub name_id_format: &'a str,
    /// The authentication context classes, one of which must be used. Empty means any.
    pub authn_contexts: Vec<&'a str>,
    /// The value that is returned alongside the response.
    pub relay_state: &'a str,
}

impl LocalSp<'_> {
    /// Builds the URL to which the browser is redirected to sign in.
    #[must_use]
    pub fn build_sign_in_url(&self, idp: &SamlIdp, request: &AuthnRequest<'_>, now_secs: u64) -> String {
        let classes =
            request.authn_contexts.iter().map(|class| ElementBuilder::new("saml:AuthnContextClassRef").text(class));
        let contexts =
            ElementBuilder::new("samlp:RequestedAuthnContext").attribute("Comparison", "exact").children(classes);
        let message = message::begin("samlp:AuthnRequest", request.id, &self.entity_id, &idp.sign_in_url, now_secs)
            .attribute("AssertionConsumerServiceURL", &self.acs_url)
            .attribute("ProtocolBinding", POST)
            .attribute("ForceAuthn", if request.force_authn { "true" } else { "" })
            .child(
                ElementBuilder::new("samlp:NameIDPolicy")
                    .attribute("Format", request.name_id_format)
                    .attribute("AllowCreate", "true"),
            )
            .children((!request.authn_contexts.is_empty()).then_some(contexts));
        binding::build_redirect_url(&idp.sign_in_url, REQUEST, &message, request.relay_state, self.keys)
    }

    /// Renders the service provider's metadata, with its display name, its privacy notice URL (which may be empty) and
    /// the attributes that it requests.
    #[must_use]
    pub fn render_metadata(&self, name: &str, privacy_url: &str, attributes: &[&KnownAttribute]) -> String {
        let english_element = |tag, text| ElementBuilder::new(tag).attribute("xml:lang", "en").text(text);
        let ui_info = ElementBuilder::new("mdui:UIInfo")
            .child(english_element("mdui:DisplayName", name))
            .children((!privacy_url.is_empty()).then(|| english_element("mdui:PrivacyStatementURL", privacy_url)));
        let keys = ["signing"]
            .into_iter()
            .chain(self.publishes_encryption_keys.then_some("encryption"))
            .flat_map(|purpose| self.keys.certificates().map(move |der| build_key_descriptor(purpose, der)));
        let requested = attributes.iter().map(|definition| {
            ElementBuilder::new("md:RequestedAttribute")
                .attribute("Name", definition.uri)
                .attribute("NameFormat", "urn:oasis:names:tc:SAML:2.0:attrname-format:uri")
                .attribute("FriendlyName", definition.name)
        });
        let requested = ElementBuilder::new("md:AttributeConsumingService")
            .attribute("index", "0")
            .child(english_element("md:ServiceName", name))
            .children(requested);
        let role = ElementBuilder::new("md:SPSSODescriptor")
            .attribute("protocolSupportEnumeration", PROTOCOL)
            .attribute("AuthnRequestsSigned", "true")
            .child(ElementBuilder::new("md:Extensions").child(ui_info))
            .children(keys)
            .children(
                [REDIRECT, POST].map(|binding| build_service("md:SingleLogoutService", binding, &self.logout_url)),
            )
            .child(
                build_service("md:AssertionConsumerService", POST, &self.acs_url)
                    .attribute("index", "0")
                    .attribute("isDefault", "true"),
            )
            .children((!attributes.is_empty()).then_some(requested));
        role_descriptor::render_document(&self.entity_id, role)
    }

    /// Returns the single logout handler for an identity provider.
    #[must_use]
    pub fn single_logout<'a>(&'a self, idp: &'a SamlIdp) -> SingleLogout<'a> {
        SingleLogout {
            local: (&self.entity_id, &self.logout_url),
            keys: self.keys,
            peer_entity_id: &idp.entity_id,
            certificates: &idp.certificates,
            request_url: &idp.logout_url,
            response_url: &idp.logout_response_url,
        }
    }
}
