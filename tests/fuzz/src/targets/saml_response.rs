//! Fuzzes the SAML responses of an identity provider, as altered by someone who does not have its key.

use std::sync::OnceLock;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use woad_saml::{ReceivedMessage, SamlError, SamlIdp, VerifiedAssertion, metadata};

use crate::Target;
use crate::saml_fixture::{
    NOW, XML_TOKENS, encrypted_response, entity_info, local_idp, local_sp, plain_response, remove_outer_signature,
};

pub(super) const TARGET: Target =
    Target { name: "saml_response", run: target, seeds, dictionary: XML_TOKENS, rounds: 1000 };

fn seeds() -> Vec<Vec<u8>> {
    let responses = [plain_response(), encrypted_response()];
    let seeds = responses.iter().flat_map(|response| [response.clone(), remove_outer_signature(response)]);
    let seeds: Vec<Vec<u8>> = seeds.map(String::into_bytes).collect();
    for seed in &seeds {
        verify(seed).expect("each seed must be accepted");
    }
    seeds
}

fn verify(response: &[u8]) -> Result<VerifiedAssertion, SamlError> {
    static IDP: OnceLock<SamlIdp> = OnceLock::new();
    let idp =
        IDP.get_or_init(|| metadata::parse_single_idp(local_idp().render_metadata(&entity_info(), "idp.example").as_bytes(), NOW).unwrap());
    local_sp().verify_response(&ReceivedMessage::from_post(&BASE64_STANDARD.encode(response), "")?, idp, NOW)
}

/// Checks that an accepted response yields exactly the assertion that the identity provider signed.
pub fn target(data: &[u8]) {
    static SIGNED: OnceLock<VerifiedAssertion> = OnceLock::new();
    if let Ok(accepted) = verify(data) {
        assert_eq!(&accepted, SIGNED.get_or_init(|| verify(plain_response().as_bytes()).unwrap()));
    }
}
