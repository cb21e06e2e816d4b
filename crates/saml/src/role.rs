//! The parts that the metadata of identity providers and service providers have in common.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use url::Url;

use crate::names::{METADATA, PROTOCOL, SIGNATURE, UI};
use crate::xml::{Element, Tag};
use crate::{certificate, encryption};

/// Maximum size of an entity ID (SAML Metadata §2.2.1).
pub(crate) const MAX_ID: usize = 1024;
/// Maximum number of signing certificates. The limit matters because each is tried on unauthenticated input.
pub(crate) const MAX_CERTIFICATES: usize = 8;

/// Returns the entity's first role descriptor with this name that supports SAML 2.
pub(crate) fn find<'a>(entity: &'a Element, name: &'static str) -> Option<&'a Element> {
    let speaks =
        |role: &&Element| role.value("protocolSupportEnumeration").split_whitespace().any(|one| one == PROTOCOL);
    entity.all(METADATA, name).find(speaks)
}

/// Returns an endpoint's URL, or an empty string unless it is a valid HTTPS URL, since messages are sent to it.
pub(crate) fn address(service: Option<&Element>, attribute: &str) -> String {
    let url = service.map_or("", |service| service.value(attribute).trim());
    let is_fit = url.bytes().all(|byte| byte.is_ascii_graphic() && byte != b'#') && url.starts_with("https://");
    if is_fit && Url::parse(url).is_ok() { url.to_owned() } else { String::new() }
}

/// Returns a role's certificates for `signing` or for `encryption`.
pub(crate) fn certificates(role: &Element, purpose: &str) -> Vec<Vec<u8>> {
    let keys = role.all(METADATA, "KeyDescriptor").filter(|key| ["", purpose].contains(&key.value("use")));
    let data = keys.flat_map(|key| key.all(SIGNATURE, "KeyInfo")).flat_map(|info| info.all(SIGNATURE, "X509Data"));
    let all = data.flat_map(|data| data.all(SIGNATURE, "X509Certificate")).filter_map(|one| one.bytes().ok());
    let mut all: Vec<_> = all.filter(|der| certificate::public_key(der).is_some()).collect();
    all.sort();
    all.dedup();
    all
}

pub(crate) fn key_info(certificate: &[u8]) -> Tag {
    let data = Tag::new("ds:X509Data").child(Tag::new("ds:X509Certificate").text(&BASE64_STANDARD.encode(certificate)));
    Tag::new("ds:KeyInfo").child(data)
}

pub(crate) fn key_descriptor(purpose: &str, certificate: &[u8]) -> Tag {
    let methods = encryption::METHODS.into_iter().filter(|_| purpose == "encryption");
    Tag::new("md:KeyDescriptor")
        .with("use", purpose)
        .child(key_info(certificate))
        .children(methods.map(|method| Tag::new("md:EncryptionMethod").with("Algorithm", method)))
}

pub(crate) fn service(name: &'static str, binding: &str, url: &str) -> Tag {
    Tag::new(name).with("Binding", binding).with("Location", url)
}

/// Renders the metadata of an entity with one role.
pub(crate) fn document(entity_id: &str, role: Tag) -> String {
    let entity = Tag::new("md:EntityDescriptor")
        .with("xmlns:md", METADATA)
        .with("xmlns:ds", SIGNATURE)
        .with("xmlns:mdui", UI)
        .with("entityID", entity_id);
    format!("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n{}\n", entity.child(role))
}
