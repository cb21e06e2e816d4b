//! A SAML identity provider and a service provider that share a fixed key.

use std::sync::OnceLock;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use woad_saml::{
    AssertionContent, Contact, EntityInfo, LocalIdp, LocalSp, NameId, SamlKeyPairs, VerifiedAuthnRequest, category,
    certificate,
};

use crate::fixture::RS256;

/// 2027-01-01.
pub(crate) const NOW: u64 = 1_798_761_600;
/// The ID of the request to which the responses refer.
pub(crate) const REQUEST_ID: &str = "_request";
/// The tokens of XML that mutations insert.
pub(crate) const XML_TOKENS: &[&str] = &[
    "<",
    "</",
    "/>",
    "\"",
    " xmlns:a=\"b\"",
    " xmlns=\"\"",
    "a:",
    "&#x",
    "&lt;",
    "<!--",
    "-->",
    "<![CDATA[",
    "]]>",
    "<?",
    "?>",
    "<!DOCTYPE",
];
const CERTIFICATE: &str = include_str!("../fixtures/rs256.pem");

pub(crate) fn local_idp() -> &'static LocalIdp {
    static IDP: OnceLock<LocalIdp> = OnceLock::new();
    IDP.get_or_init(|| {
        let key = BASE64_STANDARD.encode(RS256.0);
        let pem = format!("-----BEGIN PRIVATE KEY-----\n{key}\n-----END PRIVATE KEY-----\n{CERTIFICATE}");
        LocalIdp {
            entity_id: "https://idp.example/".to_owned(),
            sign_in_url: "https://idp.example/sso".to_owned(),
            logout_url: "https://idp.example/slo".to_owned(),
            keys: SamlKeyPairs::parse(&pem).unwrap(),
        }
    })
}

pub(crate) fn entity_info() -> EntityInfo {
    EntityInfo {
        display_name: "Example".to_owned(),
        error_url: "https://idp.example/help".to_owned(),
        contacts: vec![Contact { kind: Contact::SECURITY.to_owned(), email: "cert@idp.example".to_owned() }],
        categories: vec![category::SIRTFI.to_owned()],
        ..EntityInfo::default()
    }
}

pub(crate) fn local_sp() -> LocalSp<'static> {
    LocalSp {
        entity_id: "https://sp.example/".to_owned(),
        acs_url: "https://sp.example/acs".to_owned(),
        logout_url: "https://sp.example/slo".to_owned(),
        keys: &local_idp().keys,
        publishes_encryption_keys: true,
        unsigned_cbc_idps: vec![local_idp().entity_id.clone()],
    }
}

fn build_response(encryption_certificate: Option<Vec<u8>>) -> String {
    let sp = local_sp();
    let request = VerifiedAuthnRequest { id: REQUEST_ID.to_owned(), acs_url: sp.acs_url, ..Default::default() };
    let content = AssertionContent {
        audience: sp.entity_id,
        encryption_certificate,
        name_id: NameId { value: "ada".to_owned(), format: NameId::PERSISTENT.to_owned(), ..NameId::default() },
        session_index: "_session".to_owned(),
        authn_instant: NOW,
        authn_context: "https://refeds.org/profile/mfa".to_owned(),
        attributes: vec![("urn:oid:0.9.2342.19200300.100.1.3".to_owned(), vec!["ada@idp.example".to_owned()])],
    };
    let encoded = local_idp().build_response(&request, Ok(&content), "_response", NOW).unwrap();
    String::from_utf8(BASE64_STANDARD.decode(encoded).unwrap()).unwrap()
}

/// Returns a signed response with a signed assertion.
pub(crate) fn plain_response() -> String {
    build_response(None)
}

/// Returns a signed response with the same assertion, encrypted.
pub(crate) fn encrypted_response() -> String {
    build_response(certificate::parse_pem(CERTIFICATE).pop())
}

/// Returns the first element with this qualified name, as text.
pub(crate) fn find_element<'a>(xml: &'a str, name: &str) -> &'a str {
    let end_tag = format!("</{name}>");
    &xml[xml.find(&format!("<{name} ")).unwrap()..xml.find(&end_tag).unwrap() + end_tag.len()]
}

/// Removes the first signature, which is that of the outermost element.
pub(crate) fn remove_outer_signature(xml: &str) -> String {
    xml.replacen(find_element(xml, "ds:Signature"), "", 1)
}
