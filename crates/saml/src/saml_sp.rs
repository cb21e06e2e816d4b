//! A service provider for which Woad is the identity provider: its metadata and its authentication requests.

use std::collections::BTreeMap;

use prost::Message as _;

use crate::binding::ReceivedMessage;
use crate::error::SamlError;
use crate::namespaces::{ASSERTION, METADATA, POST, PROTOCOL, REDIRECT, SOAP};
use crate::role_descriptor::{self, MAX_CERTIFICATES, MAX_ENTITY_ID_BYTES, endpoint_url, read_certificates};
use crate::xml::{self, Element, NamespaceScope};
use crate::{certificate, encryption, instant};

/// Maximum size of the endpoints and certificates, which are read with every request for the client.
const MAX_STORED_BYTES: usize = 48 * 1024;
/// Maximum combined size of a request's ID and its context classes, because both are carried in URLs.
const MAX_CARRIED_BYTES: usize = 512;
/// How long a request is valid, in seconds.
const MAX_REQUEST_AGE_SECS: u64 = 3600;

/// A SAML service provider, as described by its metadata. Endpoints that it does not have are empty.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SamlSp {
    /// The `entityID`: the URI that identifies the provider.
    #[prost(string, tag = "1")]
    pub entity_id: String,
    /// The assertion consumer service URLs, by index.
    #[prost(btree_map = "string, string", tag = "2")]
    pub acs_urls: BTreeMap<String, String>,
    /// The assertion consumer service URL for requests that do not specify one.
    #[prost(string, tag = "3")]
    pub default_acs_url: String,
    /// The signing certificates, in DER.
    #[prost(bytes = "vec", repeated, tag = "4")]
    pub certificates: Vec<Vec<u8>>,
    /// The certificate for encrypting assertions, or empty if there is none.
    #[prost(bytes = "vec", tag = "5")]
    pub encryption_certificate: Vec<u8>,
    /// Whether the service provider signs all its requests.
    #[prost(bool, tag = "6")]
    pub signs_requests: bool,
    /// The endpoint for logout requests with the HTTP-Redirect binding.
    #[prost(string, tag = "7")]
    pub logout_url: String,
    /// The endpoint for logout responses, if it is different.
    #[prost(string, tag = "8")]
    pub logout_response_url: String,
    /// The endpoint for logout requests with the SOAP binding.
    #[prost(string, tag = "9")]
    pub soap_logout_url: String,
    /// The `NameID` format that the metadata lists, or empty unless it lists exactly one.
    #[prost(string, tag = "10")]
    pub name_id_format: String,
}

/// A verified authentication request from a service provider. Values that it does not specify are empty.
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct VerifiedAuthnRequest {
    /// The request ID, or empty if the service provider sent no request.
    pub id: String,
    /// The URL to send the response to. It has not yet been checked that the URL belongs to the service provider.
    #[serde(rename = "consumer")]
    pub acs_url: String,
    /// Whether the user must authenticate again despite an existing session.
    #[serde(rename = "force")]
    pub force_authn: bool,
    /// Whether the identity provider must not show any page.
    pub passive: bool,
    /// The requested `NameID` format.
    #[serde(rename = "name_format")]
    pub name_id_format: String,
    /// The requested authentication context classes.
    #[serde(rename = "contexts")]
    pub authn_contexts: Vec<String>,
    /// Whether one of these classes must match exactly, rather than by comparable strength.
    #[serde(rename = "exact")]
    pub exact_context: bool,
}

fn is_entity_id(text: &str) -> bool {
    (1..=MAX_ENTITY_ID_BYTES).contains(&text.len()) && !text.contains(char::is_control)
}

fn is_true(element: &Element, attribute: &str) -> bool {
    ["true", "1"].contains(&element.attribute_or_empty(attribute))
}

impl SamlSp {
    /// Maximum size of a service provider's metadata.
    pub const MAX_METADATA_BYTES: usize = 512 * 1024;

    /// Describes a service provider that has no metadata. Returns `None` if the entity ID is invalid.
    #[must_use]
    pub fn from_endpoint(entity_id: &str, acs_url: &str) -> Option<Self> {
        is_entity_id(entity_id).then(|| Self {
            entity_id: entity_id.to_owned(),
            acs_urls: [("0".to_owned(), acs_url.to_owned())].into(),
            default_acs_url: acs_url.to_owned(),
            ..Self::default()
        })
    }

    /// Returns the time from which the service provider has no unexpired certificate for signing, or none for
    /// encryption, in seconds since the Unix epoch.
    #[must_use]
    pub fn certificate_expiry(&self) -> Option<u64> {
        let for_signing = certificate::latest_expiry(&self.certificates);
        for_signing.into_iter().chain(certificate::expiry(&self.encryption_certificate)).min()
    }

    /// Parses metadata supplied by an administrator. It is trusted, so no signature is required.
    ///
    /// # Errors
    /// When the metadata is invalid. The error describes what it must be.
    pub fn parse(metadata: &str) -> Result<Self, &'static str> {
        if metadata.len() > Self::MAX_METADATA_BYTES {
            return Err("must be at most 512 KiB");
        }
        let text = metadata.trim_start_matches(['\u{feff}', ' ', '\t', '\r', '\n']);
        let root = xml::parse(text.as_bytes(), NamespaceScope::default())
            .map_err(|_| "must be well-formed XML without a DOCTYPE")?;
        let entities = root.descendants().filter(|element| element.is(METADATA, "EntityDescriptor"));
        let providers: Vec<_> =
            entities.filter_map(|entity| Some((entity, role_descriptor::find(entity, "SPSSODescriptor")?))).collect();
        let [(entity, role)] = providers[..] else { return Err("must describe exactly one SAML 2 service provider") };
        let consumers = || {
            role.children_named(METADATA, "AssertionConsumerService")
                .filter(|element| element.attribute_or_empty("Binding") == POST)
        };
        let default = consumers().find(|element| is_true(element, "isDefault")).or_else(|| consumers().next());
        let location = |service: &Element| service.attribute_or_empty("Location").trim().to_owned();
        let find_logout = |binding| {
            role.children_named(METADATA, "SingleLogoutService")
                .find(|element| element.attribute_or_empty("Binding") == binding)
        };
        let name_id_format = role.optional_child(METADATA, "NameIDFormat").ok().flatten().map(Element::text);
        let sp = Self {
            entity_id: entity.attribute_or_empty("entityID").trim().to_owned(),
            acs_urls: consumers()
                .map(|element| (element.attribute_or_empty("index").to_owned(), location(element)))
                .collect(),
            default_acs_url: default.map(location).ok_or("must have an AssertionConsumerService for HTTP-POST")?,
            certificates: read_certificates(role, "signing"),
            encryption_certificate: (read_certificates(role, "encryption").into_iter())
                .find(|der| encryption::parse_encryption_key(der).is_some())
                .unwrap_or_default(),
            signs_requests: is_true(role, "AuthnRequestsSigned"),
            logout_url: endpoint_url(find_logout(REDIRECT), "Location"),
            logout_response_url: endpoint_url(find_logout(REDIRECT), "ResponseLocation"),
            soap_logout_url: endpoint_url(find_logout(SOAP), "Location"),
            name_id_format: name_id_format.unwrap_or_default(),
        };
        if !is_entity_id(&sp.entity_id) {
            Err("must have an entityID of at most 1024 bytes")
        } else if !(usize::from(sp.signs_requests)..=MAX_CERTIFICATES).contains(&sp.certificates.len()) {
            Err("must have at most 8 signing certificates, and at least one if requests are signed")
        } else if sp.encoded_len() > MAX_STORED_BYTES {
            Err("must have at most 48 KiB of endpoints and certificates")
        } else {
            Ok(sp)
        }
    }

    /// Verifies an authentication request from this service provider that arrived at `destination`.
    ///
    /// # Errors
    /// See [`SamlError`].
    pub fn verify_authn_request(
        &self,
        received: &ReceivedMessage,
        destination: &str,
        now_secs: u64,
    ) -> Result<VerifiedAuthnRequest, SamlError> {
        let request = &received.root;
        if !request.is(PROTOCOL, "AuthnRequest") {
            return Err(SamlError::NotExactlyOne("AuthnRequest"));
        }
        // Without a key in the metadata, a signature proves nothing.
        let is_signed = !self.certificates.is_empty() && received.verify_signature(&self.certificates)?;
        if self.signs_requests && !is_signed {
            return Err(SamlError::Unsigned);
        }
        SamlError::ensure_equal("Issuer", &request.required_child(ASSERTION, "Issuer")?.text(), &self.entity_id)?;
        SamlError::ensure_equal("Destination", request.attribute("Destination").unwrap_or(destination), destination)?;
        SamlError::ensure_equal("ProtocolBinding", request.attribute("ProtocolBinding").unwrap_or(POST), POST)?;
        let issued = instant::parse_required(request, "IssueInstant")?;
        instant::check_validity(issued, issued + MAX_REQUEST_AGE_SECS, now_secs)?;
        let consumer = match request.attribute("AssertionConsumerServiceIndex") {
            Some(index) => {
                self.acs_urls.get(index).ok_or_else(|| SamlError::unsupported("this AssertionConsumerServiceIndex"))?
            }
            None => request.attribute("AssertionConsumerServiceURL").unwrap_or(&self.default_acs_url),
        };
        let requested_context = request.optional_child(PROTOCOL, "RequestedAuthnContext")?;
        let requested = VerifiedAuthnRequest {
            id: request.attribute("ID").filter(|id| !id.is_empty()).ok_or(SamlError::NotExactlyOne("ID"))?.to_owned(),
            acs_url: consumer.to_owned(),
            force_authn: is_true(request, "ForceAuthn"),
            passive: is_true(request, "IsPassive"),
            name_id_format: request
                .optional_child(PROTOCOL, "NameIDPolicy")?
                .map_or("", |policy| policy.attribute_or_empty("Format"))
                .to_owned(),
            authn_contexts: requested_context
                .into_iter()
                .flat_map(|context| context.children_named(ASSERTION, "AuthnContextClassRef"))
                .map(Element::text)
                .collect(),
            exact_context: requested_context.is_some_and(|requested_context| {
                ["", "exact"].contains(&requested_context.attribute_or_empty("Comparison"))
            }),
        };
        let carried_lengths = requested
            .authn_contexts
            .iter()
            .chain([&requested.id, &requested.name_id_format])
            .map(|text| text.len() + 3);
        if carried_lengths.sum::<usize>() > MAX_CARRIED_BYTES {
            return Err(SamlError::TooLarge("512 bytes for the ID, name format and context classes together"));
        }
        Ok(requested)
    }
}
