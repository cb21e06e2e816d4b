//! The name by which an identity provider identifies a user (SAML Core §2.2.3).

use serde::{Deserialize, Serialize};

use crate::encryption::{CbcPolicy, EncryptedElement};
use crate::error::SamlError;
use crate::key_pair::SamlKeyPairs;
use crate::namespaces::ASSERTION;
use crate::xml::{Element, ElementBuilder};

/// Maximum size of each part of a name ID, and of a session index, because they are stored with sessions.
pub(crate) const MAX_PART_BYTES: usize = 1024;

/// A `NameID`. Missing parts are empty.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, prost::Message)]
pub struct NameId {
    /// The name.
    #[prost(string, tag = "1")]
    pub value: String,
    /// The name's format.
    #[prost(string, tag = "2")]
    pub format: String,
    /// The entity that issued the name.
    #[prost(string, tag = "3")]
    pub name_qualifier: String,
    /// The service provider that the name was issued for.
    #[prost(string, tag = "4")]
    pub sp_name_qualifier: String,
}

impl NameId {
    /// The format of a name that never changes and is never reassigned to another user.
    pub const PERSISTENT: &'static str = "urn:oasis:names:tc:SAML:2.0:nameid-format:persistent";
    /// The format of a name that changes with every sign-in.
    pub const TRANSIENT: &'static str = "urn:oasis:names:tc:SAML:2.0:nameid-format:transient";
    /// The format of an email address.
    pub const EMAIL: &'static str = "urn:oasis:names:tc:SAML:1.1:nameid-format:emailAddress";
    /// The format of any other name.
    pub const UNSPECIFIED: &'static str = "urn:oasis:names:tc:SAML:1.1:nameid-format:unspecified";

    /// Decrypts an `EncryptedID` in a message of `issuer`.
    fn decrypt(container: &Element, issuer: &str, keys: &SamlKeyPairs) -> Result<Element, SamlError> {
        let encrypted = EncryptedElement::parse(container, CbcPolicy::Allow)?;
        let uses_cbc = encrypted.uses_cbc();
        encrypted.decrypt(keys, |element| {
            if !element.is(ASSERTION, "NameID") {
                return Err(SamlError::NotExactlyOne("NameID"));
            }
            // A bare `NameID` fits into one block, so accepting it would confirm guesses about any captured block.
            if uses_cbc {
                SamlError::ensure_equal("NameQualifier", element.attribute_or_empty("NameQualifier"), issuer)?;
            }
            Ok(())
        })
    }

    /// Reads the plain or encrypted name ID from an element that `issuer` has signed.
    pub(crate) fn find_in(parent: &Element, issuer: &str, keys: &SamlKeyPairs) -> Result<Option<Self>, SamlError> {
        let encrypted = parent.optional_child(ASSERTION, "EncryptedID")?;
        let decrypted = encrypted.map(|container| Self::decrypt(container, issuer, keys)).transpose()?;
        let element = match (parent.optional_child(ASSERTION, "NameID")?, &decrypted) {
            (None, None) => return Ok(None),
            (Some(element), None) | (None, Some(element)) => element,
            (Some(_), Some(_)) => return Err(SamlError::NotExactlyOne("NameID")),
        };
        let [format, name_qualifier, sp_name_qualifier] =
            ["Format", "NameQualifier", "SPNameQualifier"].map(|name| element.attribute_or_empty(name).to_owned());
        let value = element.text();
        if [&value, &format, &name_qualifier, &sp_name_qualifier].iter().any(|part| part.len() > MAX_PART_BYTES) {
            return Err(SamlError::TooLarge("1024 bytes in a NameID"));
        }
        Ok((!value.is_empty()).then_some(Self { value, format, name_qualifier, sp_name_qualifier }))
    }

    pub(crate) fn to_xml(&self) -> ElementBuilder {
        ElementBuilder::new("saml:NameID")
            .attribute("Format", &self.format)
            .attribute("NameQualifier", &self.name_qualifier)
            .attribute("SPNameQualifier", &self.sp_name_qualifier)
            .text(&self.value)
    }
}
