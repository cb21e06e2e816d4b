//! Verifies an identity provider's response to an authentication request.

use std::collections::BTreeSet;

use crate::binding::ReceivedMessage;
use crate::encryption::decrypt;
use crate::error::{SamlError, sanitize};
use crate::local_sp::LocalSp;
use crate::namespaces::{ASSERTION, PROTOCOL, SUCCESS};
use crate::saml_idp::SamlIdp;
use crate::signature::verify_enveloped;
use crate::verify_assertion::VerifiedAssertion;
use crate::xml::Element;

fn check_status(response: &Element) -> Result<(), SamlError> {
    let code = response.required_child(PROTOCOL, "Status")?.required_child(PROTOCOL, "StatusCode")?;
    if code.attribute_or_empty("Value") == SUCCESS {
        return Ok(());
    }
    let codes = code.descendants().filter_map(|code| code.attribute_or_empty("Value").rsplit(':').next());
    Err(SamlError::FailureStatus(sanitize(&codes.collect::<Vec<_>>().join(", "))))
}

/// Rejects the document structures used in signature wrapping attacks. None of them would be trusted anyway, but no
/// legitimate identity provider sends them.
fn check_structure(root: &Element) -> Result<(), SamlError> {
    let is_assertion = |node: &&Element| node.is(ASSERTION, "Assertion") || node.is(ASSERTION, "EncryptedAssertion");
    if root.descendants().filter(is_assertion).count() != 1 {
        return Err(SamlError::NotExactlyOne("Assertion"));
    }
    let mut ids = BTreeSet::new();
    let are_unique = root.descendants().filter_map(|node| node.attribute("ID")).all(|id| ids.insert(id));
    if are_unique { Ok(()) } else { Err(SamlError::NotExactlyOne("element with each ID")) }
}

impl LocalSp<'_> {
    /// Verifies a response and returns its single assertion. The identity provider must have signed the response, the
    /// assertion, or both.
    ///
    /// # Errors
    /// See [`SamlError`].
    pub fn verify_response(
        &self,
        received: &ReceivedMessage,
        idp: &SamlIdp,
        now_secs: u64,
    ) -> Result<VerifiedAssertion, SamlError> {
        let response = &received.root;
        let certificates = idp.certificates.as_slice();
        if !response.is(PROTOCOL, "Response") {
            return Err(SamlError::NotExactlyOne("Response"));
        }
        check_status(response)?;
        check_structure(response)?;
        let in_response_to =
            Some(received.in_response_to()).filter(|id| !id.is_empty()).ok_or(SamlError::Unsolicited)?;
        SamlError::ensure_equal("Issuer", &received.issuer(), &idp.entity_id)?;
        let is_response_signed = received.verify_signature(certificates)?;
        if is_response_signed || response.attribute("Destination").is_some() {
            SamlError::ensure_equal("Destination", response.attribute_or_empty("Destination"), &self.acs_url)?;
        }
        let sealed = response.optional_child(ASSERTION, "EncryptedAssertion")?;
        let decrypted = sealed.map(|sealed| decrypt(sealed, self.keys, is_response_signed)).transpose()?;
        let assertion = match &decrypted {
            Some(element) if element.is(ASSERTION, "Assertion") => check_structure(element).map(|()| element)?,
            Some(_) => return Err(SamlError::NotExactlyOne("Assertion")),
            None => response.required_child(ASSERTION, "Assertion")?,
        };
        if !verify_enveloped(assertion, certificates)? && !is_response_signed {
            return Err(SamlError::Unsigned);
        }
        VerifiedAssertion::from_element(assertion, self, &idp.entity_id, in_response_to, now_secs)
    }
}
