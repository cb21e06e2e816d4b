//! The parts that the metadata of identity providers and service providers have in common.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use url::Url;

use crate::entity_info::{EntityInfo, build_entity_attributes};
use crate::namespaces::{ASSERTION, ENTITY_ATTRIBUTES, METADATA, PROTOCOL, SIGNATURE, UI};
use crate::xml::{Element, ElementBuilder};
use crate::{certificate, encryption};

/// Maximum size of an entity ID (SAML Metadata §2.2.1).
pub(crate) const MAX_ENTITY_ID_BYTES: usize = 1024;
/// Maximum number of signing certificates. The limit matters because each is tried on unauthenticated input.
pub(crate) const MAX_CERTIFICATES: usize = 8;

/// Returns the entity's first role descriptor with this name that supports SAML 2.
pub(crate) fn find<'a>(entity: &'a Element, name: &'static str) -> Option<&'a Element> {
    let supports_saml2 = |role: &&Element| {
        role.attribute_or_empty("protocolSupportEnumeration").split_whitespace().any(|protocol| protocol == PROTOCOL)
    };
    entity.children_named(METADATA, name).find(supports_saml2)
}

/// Returns an endpoint's URL, or an empty string unless it is a valid HTTPS URL, since messages are sent to it.
pub(crate) fn endpoint_url(service: Option<&Element>, attribute: &str) -> String {
    let url = service.map_or("", |service| service.attribute_or_empty(attribute).trim());
    let is_valid = url.bytes().all(|byte| byte.is_ascii_graphic() && byte != b'#') && url.starts_with("https://");
    if is_valid && Url::parse(url).is_ok() { url.to_owned() } else { String::new() }
}

/// Returns a role's certificates for `signing` or for `encryption`.
pub(crate) fn read_certificates(role: &Element, purpose: &str) -> Vec<Vec<u8>> {
    let keys = role
        .children_named(METADATA, "KeyDescriptor")
        .filter(|key| ["", purpose].contains(&key.attribute_or_empty("use")));
    let data = keys
        .flat_map(|key| key.children_named(SIGNATURE, "KeyInfo"))
        .flat_map(|info| info.children_named(SIGNATURE, "X509Data"));
    let certificates = data
        .flat_map(|data| data.children_named(SIGNATURE, "X509Certificate"))
        .filter_map(|certificate| certificate.decode_base64().ok());
    let mut certificates: Vec<_> = certificates.filter(|der| certificate::public_key(der).is_some()).collect();
    certificates.sort();
    certificates.dedup();
    certificates
}

pub(crate) fn build_key_info(certificate: &[u8]) -> ElementBuilder {
    let data = ElementBuilder::new("ds:X509Data")
        .child(ElementBuilder::new("ds:X509Certificate").text(&BASE64_STANDARD.encode(certificate)));
    ElementBuilder::new("ds:KeyInfo").child(data)
}

pub(crate) fn build_key_descriptor(purpose: &str, certificate: &[u8]) -> ElementBuilder {
    let methods = encryption::METHODS.into_iter().filter(|_| purpose == "encryption");
    ElementBuilder::new("md:KeyDescriptor")
        .attribute("use", purpose)
        .child(build_key_info(certificate))
        .children(methods.map(|method| ElementBuilder::new("md:EncryptionMethod").attribute("Algorithm", method)))
}

pub(crate) fn build_service(name: &'static str, binding: &str, url: &str) -> ElementBuilder {
    ElementBuilder::new(name).attribute("Binding", binding).attribute("Location", url)
}

/// Renders the metadata of an entity with one role. Each entity attribute is a name and one value.
pub(crate) fn render_document(
    entity_id: &str,
    info: &EntityInfo,
    attributes: &[(&str, &str)],
    role: ElementBuilder,
) -> String {
    let entity = ElementBuilder::new("md:EntityDescriptor")
        .attribute("xmlns:md", METADATA)
        .attribute("xmlns:ds", SIGNATURE)
        .attribute("xmlns:mdui", UI)
        .attribute("xmlns:mdattr", ENTITY_ATTRIBUTES)
        .attribute("xmlns:saml", ASSERTION)
        .attribute("entityID", entity_id)
        .children(build_entity_attributes(attributes))
        .child(role)
        .children(info.build_operator());
    format!("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n{entity}\n")
}
