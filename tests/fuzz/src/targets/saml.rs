//! Fuzzes SAML XML: the metadata of identity providers and service providers, and authentication requests.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use woad_saml::{ReceivedMessage, SamlSp, SpRequirements, metadata};

use crate::Target;
use crate::saml_fixture::{NOW, XML_TOKENS, entity_info, local_idp, local_sp};

const SP_METADATA: &str = r#"<EntityDescriptor xmlns="urn:oasis:names:tc:SAML:2.0:metadata" entityID="urn:a"><!-- c -->
<SPSSODescriptor protocolSupportEnumeration="urn:oasis:names:tc:SAML:2.0:protocol"><AssertionConsumerService index="1"
Binding="urn:oasis:names:tc:SAML:2.0:bindings:HTTP-POST" Location="https://a.example/?a&amp;b"/></SPSSODescriptor></EntityDescriptor>"#;
const IDP_METADATA: &str = r#"<?xml version="1.0"?><m:EntitiesDescriptor xmlns:m="urn:oasis:names:tc:SAML:2.0:metadata"
validUntil="2030-01-01T00:00:00Z"><m:EntityDescriptor entityID="urn:i"><m:IDPSSODescriptor
protocolSupportEnumeration="urn:oasis:names:tc:SAML:2.0:protocol"/></m:EntityDescriptor></m:EntitiesDescriptor>"#;
const AUTHN_REQUEST: &str = r#"<AuthnRequest xmlns="urn:oasis:names:tc:SAML:2.0:protocol" ID="_1" IssueInstant="2027-01-01T00:00:00Z">
<Issuer xmlns="urn:oasis:names:tc:SAML:2.0:assertion">urn:<![CDATA[a]]></Issuer></AuthnRequest>"#;

pub(super) const TARGET: Target = Target { name: "saml", run: target, seeds, dictionary: XML_TOKENS, rounds: 3_000 };

fn seeds() -> Vec<Vec<u8>> {
    let complete_idp = local_idp().render_metadata(&entity_info(), "idp.example");
    let complete_sp = local_sp().render_metadata(&entity_info(), &SpRequirements::default());
    crate::text_seeds(&[SP_METADATA, IDP_METADATA, AUTHN_REQUEST, &complete_idp, &complete_sp])
}

/// Checks that nothing verifies against a key that does not exist, and that a request is accepted only if its issuer is
/// the service provider.
pub fn target(data: &[u8]) {
    assert!(metadata::verify(data, &[vec![0]], NOW).is_err());
    let _ = metadata::read_idps(data, NOW, |entity| {
        assert!(entity.ok().is_none_or(|idp| idp.any_sign_in_url().starts_with("https://") && !idp.certificates.is_empty()));
        true
    });
    if let Some(Ok(service_provider)) = crate::as_utf8(data).map(SamlSp::parse) {
        assert!(!service_provider.entity_id.is_empty() && !service_provider.acs_urls.is_empty());
    }
    let Ok(received) = ReceivedMessage::from_post(&BASE64_STANDARD.encode(data), "") else { return };
    if SamlSp::parse(SP_METADATA).unwrap().verify_authn_request(&received, "https://us.example/", NOW).is_ok() {
        assert_eq!(received.issuer(), "urn:a");
    }
}
