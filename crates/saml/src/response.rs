//! Verifies an identity provider's response to an authentication request.

use std::collections::BTreeSet;

use crate::assertion::Assertion;
use crate::binding::Received;
use crate::encryption::decrypt;
use crate::fault::{Fault, quoted};
use crate::institute::Institute;
use crate::names::{ASSERTION, PROTOCOL, SUCCESS};
use crate::service_provider::ServiceProvider;
use crate::signature::is_signed;
use crate::xml::Element;

fn check_status(response: &Element) -> Result<(), Fault> {
    let code = response.one(PROTOCOL, "Status")?.one(PROTOCOL, "StatusCode")?;
    if code.value("Value") == SUCCESS {
        return Ok(());
    }
    let codes = code.descendants().filter_map(|code| code.value("Value").rsplit(':').next());
    Err(Fault::Status(quoted(&codes.collect::<Vec<_>>().join(", "))))
}

/// Rejects the document structures used in signature wrapping attacks. None of them would be trusted anyway, but no
/// legitimate identity provider sends them.
fn check_shape(root: &Element) -> Result<(), Fault> {
    let is_assertion = |one: &&Element| one.is(ASSERTION, "Assertion") || one.is(ASSERTION, "EncryptedAssertion");
    if root.descendants().filter(is_assertion).count() != 1 {
        return Err(Fault::NotOne("Assertion"));
    }
    let mut ids = BTreeSet::new();
    let are_unique = root.descendants().filter_map(|one| one.attribute("ID")).all(|id| ids.insert(id));
    if are_unique { Ok(()) } else { Err(Fault::NotOne("element with each ID")) }
}

impl ServiceProvider<'_> {
    /// Verifies a response and returns its single assertion. The identity provider must have signed the response, the
    /// assertion, or both.
    ///
    /// # Errors
    /// See [`Fault`].
    pub fn assertion(&self, received: &Received, institute: &Institute, now: u64) -> Result<Assertion, Fault> {
        let (response, certificates) = (&received.root, institute.certificates.as_slice());
        if !response.is(PROTOCOL, "Response") {
            return Err(Fault::NotOne("Response"));
        }
        check_status(response)?;
        check_shape(response)?;
        let request = Some(received.in_response_to()).filter(|id| !id.is_empty()).ok_or(Fault::Unsolicited)?;
        Fault::unless_equal("Issuer", &received.issuer(), &institute.entity_id)?;
        let is_covered = received.is_signed(certificates)?;
        if is_covered || response.attribute("Destination").is_some() {
            Fault::unless_equal("Destination", response.value("Destination"), &self.consumer_url)?;
        }
        let sealed = response.optional(ASSERTION, "EncryptedAssertion")?;
        let decrypted = sealed.map(|sealed| decrypt(sealed, self.keys, is_covered)).transpose()?;
        let assertion = match &decrypted {
            Some(element) if element.is(ASSERTION, "Assertion") => check_shape(element).map(|()| element)?,
            Some(_) => return Err(Fault::NotOne("Assertion")),
            None => response.one(ASSERTION, "Assertion")?,
        };
        if !is_signed(assertion, certificates)? && !is_covered {
            return Err(Fault::Unsigned);
        }
        Assertion::of(assertion, self, (&institute.entity_id, request), now)
    }
}
