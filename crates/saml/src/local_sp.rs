//! Woad as a SAML service provider: its metadata and its authentication requests.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;

use crate::attribute::KnownAttribute;
use crate::binding::{self, RELAY_STATE, REQUEST};
use crate::entity_info::{EntityInfo, build_localised};
use crate::error::SamlError;
use crate::key_pair::SamlKeyPairs;
use crate::logout::SingleLogout;
use crate::namespaces::{DISCOVERY, POST, PROTOCOL, REDIRECT, URI_NAME_FORMAT};
use crate::role_descriptor::{self, build_key_descriptor, build_service};
use crate::saml_idp::SamlIdp;
use crate::signature::sign_element;
use crate::xml::ElementBuilder;
use crate::{category, message};

/// The entity attribute that states which subject identifier a service provider needs.
const SUBJECT_ID_REQUIREMENT: &str = "urn:oasis:names:tc:SAML:profiles:subject-id:req";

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
    /// Whether to use the HTTP-POST binding even if the identity provider also offers HTTP-Redirect.
    pub prefers_post: bool,
}

/// A signed request in the form in which the browser carries it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EncodedRequest {
    /// The URL to redirect to.
    Redirect(String),
    /// The URL to post to, and the fields of the form.
    Post(String, Vec<(String, String)>),
}

/// The needs that a service provider's metadata states to identity providers and discovery services.
#[derive(Clone, Debug, Default)]
pub struct SpRequirements<'a> {
    /// The requested attributes, each with whether it is required.
    pub attributes: Vec<(&'a KnownAttribute, bool)>,
    /// The URL to which a discovery service returns the user's choice.
    pub discovery_response_url: Option<String>,
}

impl SpRequirements<'_> {
    /// Returns the value of `subject-id:req` that follows from the requested attributes.
    #[must_use]
    pub fn subject_id(&self) -> &'static str {
        let is_requested = |name| self.attributes.iter().any(|(attribute, _)| attribute.name == name);
        match (is_requested("subject-id"), is_requested("pairwise-id")) {
            (true, true) => "any",
            (true, false) => "subject-id",
            (false, true) => "pairwise-id",
            (false, false) => "none",
        }
    }

    fn build_consuming_service(&self, name: &str) -> Option<ElementBuilder> {
        let requested = self.attributes.iter().map(|(attribute, is_required)| {
            ElementBuilder::new("md:RequestedAttribute")
                .attribute("Name", attribute.uri)
                .attribute("NameFormat", URI_NAME_FORMAT)
                .attribute("FriendlyName", attribute.name)
                .attribute("isRequired", &is_required.to_string())
        });
        (!self.attributes.is_empty()).then(|| {
            ElementBuilder::new("md:AttributeConsumingService")
                .attribute("index", "0")
                .children(build_localised("md:ServiceName", name))
                .children(requested)
        })
    }
}

impl LocalSp<'_> {
    /// Signs an authentication request, and encodes it for one of the identity provider's bindings.
    ///
    /// # Errors
    /// When the request is too large to be signed.
    pub fn encode_request(
        &self,
        idp: &SamlIdp,
        request: &AuthnRequest<'_>,
        now_secs: u64,
    ) -> Result<EncodedRequest, SamlError> {
        let uses_post = !idp.post_sign_in_url.is_empty() && (request.prefers_post || idp.sign_in_url.is_empty());
        let url = if uses_post { &idp.post_sign_in_url } else { &idp.sign_in_url };
        let head = message::begin("samlp:AuthnRequest", request.id, &self.entity_id, url, now_secs)
            .attribute("AssertionConsumerServiceURL", &self.acs_url)
            .attribute("ProtocolBinding", POST)
            .attribute("ForceAuthn", if request.force_authn { "true" } else { "" });
        let mut rest = vec![
            ElementBuilder::new("samlp:NameIDPolicy")
                .attribute("Format", request.name_id_format)
                .attribute("AllowCreate", "true"),
        ];
        if !request.authn_contexts.is_empty() {
            let classes =
                request.authn_contexts.iter().map(|class| ElementBuilder::new("saml:AuthnContextClassRef").text(class));
            rest.push(
                ElementBuilder::new("samlp:RequestedAuthnContext").attribute("Comparison", "exact").children(classes),
            );
        }
        if !uses_post {
            let url = binding::build_redirect_url(url, REQUEST, &head.children(rest), request.relay_state, self.keys);
            return Ok(EncodedRequest::Redirect(url));
        }
        let signed = BASE64_STANDARD.encode(sign_element(head, rest, self.keys)?.to_string());
        let mut fields = vec![(REQUEST.to_owned(), signed)];
        if !request.relay_state.is_empty() {
            fields.push((RELAY_STATE.to_owned(), request.relay_state.to_owned()));
        }
        Ok(EncodedRequest::Post(url.clone(), fields))
    }

    /// Renders the service provider's metadata.
    #[must_use]
    pub fn render_metadata(&self, info: &EntityInfo, requirements: &SpRequirements<'_>) -> String {
        let discovery_response = requirements.discovery_response_url.iter().map(|url| {
            build_service("idpdisc:DiscoveryResponse", DISCOVERY, url)
                .attribute("index", "0")
                .attribute("xmlns:idpdisc", DISCOVERY)
        });
        let encryption_certificates = self.keys.encryption_certificates().filter(|_| self.publishes_encryption_keys);
        let role = ElementBuilder::new("md:SPSSODescriptor")
            .attribute("protocolSupportEnumeration", PROTOCOL)
            .attribute("AuthnRequestsSigned", "true")
            .child(ElementBuilder::new("md:Extensions").child(info.build_ui_info()).children(discovery_response))
            .children(self.keys.certificates().map(|der| build_key_descriptor("signing", der)))
            .children(encryption_certificates.map(|der| build_key_descriptor("encryption", der)))
            .children(
                [REDIRECT, POST].map(|binding| build_service("md:SingleLogoutService", binding, &self.logout_url)),
            )
            .child(
                build_service("md:AssertionConsumerService", POST, &self.acs_url)
                    .attribute("index", "0")
                    .attribute("isDefault", "true"),
            )
            .children(requirements.build_consuming_service(&info.display_name));
        let attribute_for = |uri: &str| {
            if category::is_certification(uri) {
                category::CERTIFICATION_ATTRIBUTE
            } else {
                category::MEMBERSHIP_ATTRIBUTE
            }
        };
        let mut attributes: Vec<_> = info.categories.iter().map(|uri| (attribute_for(uri), uri.as_str())).collect();
        attributes.push((SUBJECT_ID_REQUIREMENT, requirements.subject_id()));
        role_descriptor::render_document(&self.entity_id, info, &attributes, role)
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
