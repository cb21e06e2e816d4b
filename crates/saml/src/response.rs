//! Verifies an identity provider's response to an authentication request.

use std::collections::BTreeSet;

use crate::binding::ReceivedMessage;
use crate::encryption::{CbcPolicy, EncryptedElement};
use crate::error::{SamlError, sanitize};
use crate::local_sp::LocalSp;
use crate::namespaces::{ASSERTION, PROTOCOL, SUCCESS};
use crate::saml_idp::SamlIdp;
use crate::signature::verify_enveloped;
use crate::verify_assertion::VerifiedAssertion;
use crate::xml::Element;

fn check_status(response: &Element) -> Result<(), SamlError> {
    let status = response.required_child(PROTOCOL, "Status")?;
    let code = status.required_child(PROTOCOL, "StatusCode")?;
    if code.attribute_or_empty("Value") == SUCCESS {
        return Ok(());
    }
    let codes = code.descendants().filter_map(|code| code.attribute_or_empty("Value").rsplit(':').next());
    let codes = codes.collect::<Vec<_>>().join(", ");
    let message = status.children_named(PROTOCOL, "StatusMessage").map(Element::text).find(|text| !text.is_empty());
    let parts: Vec<String> = [codes].into_iter().chain(message).collect();
    Err(SamlError::FailureStatus(sanitize(&parts.join(": "))))
}

/// Counts the assertions in an element, except those in an assertion's `Advice`, which is never read.
fn count_assertions(element: &Element) -> usize {
    let is_assertion = element.is(ASSERTION, "Assertion") || element.is(ASSERTION, "EncryptedAssertion");
    let children = element.children().filter(|child| !(is_assertion && child.is(ASSERTION, "Advice")));
    usize::from(is_assertion) + children.map(count_assertions).sum::<usize>()
}

/// Rejects the document structures used in signature wrapping attacks. None of them would be trusted anyway, but no
/// legitimate identity provider sends them.
fn check_structure(root: &Element) -> Result<(), SamlError> {
    if count_assertions(root) != 1 {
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
        let check_origin = |assertion: &Element| {
            if !assertion.is(ASSERTION, "Assertion") {
                return Err(SamlError::NotExactlyOne("Assertion"));
            }
            check_structure(assertion)?;
            if !verify_enveloped(assertion, certificates)? && !is_response_signed {
                return Err(SamlError::Unsigned);
            }
            SamlError::ensure_equal("Issuer", &assertion.required_child(ASSERTION, "Issuer")?.text(), &idp.entity_id)
        };
        let read = |assertion: &Element| {
            VerifiedAssertion::from_element(assertion, self, &idp.entity_id, in_response_to, now_secs)
        };
        let Some(container) = response.optional_child(ASSERTION, "EncryptedAssertion")? else {
            let assertion = response.required_child(ASSERTION, "Assertion")?;
            return check_origin(assertion).and_then(|()| read(assertion));
        };
        let accepts_cbc = is_response_signed || self.unsigned_cbc_idps.contains(&idp.entity_id);
        let cbc = if accepts_cbc { CbcPolicy::Allow } else { CbcPolicy::Reject };
        read(&EncryptedElement::parse(container, cbc)?.decrypt(self.keys, check_origin)?)
    }
}
