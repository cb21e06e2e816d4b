//! The complex and multi-valued parts of a user's record.

use raft_store_core::AbortError;

/// The kind of an identity and its two identifying parts, such as a certificate's subject and issuer.
pub type IdentityKey = (u8, String, String);

/// The source of a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Provenance {
    /// An administrator, through the API or `woadctl`.
    Administrator,
    /// The user themselves.
    SelfService,
    /// A provisioning client, through SCIM.
    Provisioning,
    /// An import from another server or a file.
    Import,
    /// The user's identity source.
    IdentitySource,
}

impl Provenance {
    const ALL: [Self; 5] =
        [Self::Administrator, Self::SelfService, Self::Provisioning, Self::Import, Self::IdentitySource];

    /// Returns the number stored in records.
    #[must_use]
    pub const fn to_stored(self) -> i32 {
        match self {
            Self::Administrator => 1,
            Self::SelfService => 2,
            Self::Provisioning => 3,
            Self::Import => 4,
            Self::IdentitySource => 5,
        }
    }

    /// Converts the number stored in a record.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn from_stored(value: i32) -> Result<Self, AbortError> {
        Self::ALL
            .into_iter()
            .find(|provenance| provenance.to_stored() == value)
            .ok_or_else(|| AbortError::corrupt("provenance"))
    }
}

/// The parts of a user's name.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct NameParts {
    /// The given name.
    #[prost(string, tag = "1")]
    pub given: String,
    /// The family name.
    #[prost(string, tag = "2")]
    pub family: String,
    /// The middle name.
    #[prost(string, tag = "3")]
    pub middle: String,
    /// The honorific prefix, such as "Dr.".
    #[prost(string, tag = "4")]
    pub prefix: String,
    /// The honorific suffix, such as "III".
    #[prost(string, tag = "5")]
    pub suffix: String,
    /// The full name, if it was supplied as a whole. Otherwise it is built from the parts.
    #[prost(string, tag = "6")]
    pub formatted: String,
}

/// An email address.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Email {
    /// The address as it was given, in NFC.
    #[prost(string, tag = "1")]
    pub value: String,
    /// The type, such as "work", "home" or "other".
    #[prost(string, tag = "2")]
    pub kind: String,
    /// A human-readable name for the value.
    #[prost(string, tag = "3")]
    pub display: String,
    /// Whether this is the primary value.
    #[prost(bool, tag = "4")]
    pub primary: bool,
    /// Whether the address has been verified to belong to the user.
    #[prost(bool, tag = "5")]
    pub verified: bool,
    /// The source of the value, as a stored [`Provenance`].
    #[prost(int32, tag = "6")]
    pub provenance: i32,
}

/// A telephone number.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Phone {
    /// The number.
    #[prost(string, tag = "1")]
    pub value: String,
    /// The type, such as "work" or "mobile".
    #[prost(string, tag = "2")]
    pub kind: String,
    /// A human-readable name for the value.
    #[prost(string, tag = "3")]
    pub display: String,
    /// Whether this is the primary value.
    #[prost(bool, tag = "4")]
    pub primary: bool,
}

/// A photo of a user.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Photo {
    /// The URL of the image.
    #[prost(string, tag = "1")]
    pub value: String,
    /// The type, such as "photo" or "thumbnail".
    #[prost(string, tag = "2")]
    pub kind: String,
    /// A human-readable name for the value.
    #[prost(string, tag = "3")]
    pub display: String,
    /// Whether this is the primary value.
    #[prost(bool, tag = "4")]
    pub primary: bool,
}

/// A role or entitlement as the provisioning system names it. Other systems read it; it grants no permission in Woad.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ExternalRole {
    /// The name in the provisioning system.
    #[prost(string, tag = "1")]
    pub value: String,
    /// The type of the role or entitlement.
    #[prost(string, tag = "2")]
    pub kind: String,
    /// A human-readable name for the value.
    #[prost(string, tag = "3")]
    pub display: String,
    /// Whether this is the primary value.
    #[prost(bool, tag = "4")]
    pub primary: bool,
}

/// The attributes of the SCIM enterprise user extension (RFC 7643 §4.3).
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct EnterpriseAttributes {
    /// The user's employee number in the organisation.
    #[prost(string, tag = "1")]
    pub employee_number: String,
    /// The cost centre.
    #[prost(string, tag = "2")]
    pub cost_center: String,
    /// The organisation.
    #[prost(string, tag = "3")]
    pub organization: String,
    /// The name of the user's division.
    #[prost(string, tag = "4")]
    pub division: String,
    /// The name of the user's department.
    #[prost(string, tag = "5")]
    pub department: String,
    /// The ID of the user's manager: either a user ID in this realm, or an ID that the provisioning system knows.
    #[prost(string, tag = "6")]
    pub manager: String,
    /// The manager's display name.
    #[prost(string, tag = "7")]
    pub manager_name: String,
}

/// A postal address, with the components of SCIM's `addresses` (RFC 7643 §4.1.2).
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct PostalAddress {
    /// The full address.
    #[prost(string, tag = "1")]
    pub formatted: String,
    /// The street and house number.
    #[prost(string, tag = "2")]
    pub street: String,
    /// The city or town.
    #[prost(string, tag = "3")]
    pub locality: String,
    /// The state or region.
    #[prost(string, tag = "4")]
    pub region: String,
    /// The postal or ZIP code.
    #[prost(string, tag = "5")]
    pub postal_code: String,
    /// The country, as an ISO 3166-1 alpha-2 code.
    #[prost(string, tag = "6")]
    pub country: String,
    /// The type, such as "work" or "home".
    #[prost(string, tag = "7")]
    pub kind: String,
    /// Whether this is the primary value.
    #[prost(bool, tag = "8")]
    pub primary: bool,
}

/// A custom attribute: a name and a value.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Attribute {
    /// The name, which is unique within the record.
    #[prost(string, tag = "1")]
    pub name: String,
    /// The value, as free text.
    #[prost(string, tag = "2")]
    pub value: String,
    /// The source of the value, as a stored [`Provenance`].
    #[prost(int32, tag = "3")]
    pub provenance: i32,
}

impl Attribute {
    /// Whether the user has entered the value, and nobody has confirmed it. Such a value grants nothing.
    #[must_use]
    pub const fn is_self_entered(&self) -> bool {
        self.provenance == Provenance::SelfService.to_stored()
    }
}

/// A label of a user or group.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Label {
    /// A prefix in the form of a domain name; empty if there is none.
    #[prost(string, tag = "1")]
    pub prefix: String,
    /// The name. Together with the prefix, it is unique within the record.
    #[prost(string, tag = "2")]
    pub name: String,
    /// The value; empty if there is none.
    #[prost(string, tag = "3")]
    pub value: String,
}

/// A linked X.509 identity, which always consists of a subject and an issuer.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Certificate {
    /// The subject, in the form of RFC 2253.
    #[prost(string, tag = "1")]
    pub subject: String,
    /// The issuer, in the form of RFC 2253.
    #[prost(string, tag = "2")]
    pub issuer: String,
    /// The label shown to users.
    #[prost(string, tag = "3")]
    pub label: String,
    /// The certificate in PEM, if it was supplied.
    #[prost(string, tag = "4")]
    pub pem: String,
    /// Whether this is the primary value.
    #[prost(bool, tag = "5")]
    pub primary: bool,
    /// The creation time, as cluster time in ms.
    #[prost(uint64, tag = "6")]
    pub created_ms: u64,
    /// The time of the last modification, as cluster time in ms.
    #[prost(uint64, tag = "7")]
    pub modified_ms: u64,
    /// The source of the value, as a stored [`Provenance`].
    #[prost(int32, tag = "8")]
    pub provenance: i32,
    /// The expiry of the [stored proxy](super::stored_proxy), as cluster time in ms; zero if there is none.
    #[prost(uint64, tag = "9")]
    pub proxy_expires_ms: u64,
}

/// The key kind of certificates in the index of linked identities.
pub(super) const CERTIFICATE: u8 = 1;

impl Certificate {
    /// Returns the index key, which is unique among users: the kind, the subject and the issuer.
    #[must_use]
    pub fn identity_key(&self) -> IdentityKey {
        (CERTIFICATE, self.subject.clone(), self.issuer.clone())
    }
}

/// An SSH public key.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SshKey {
    /// The key type and blob, without the comment.
    #[prost(string, tag = "1")]
    pub value: String,
    /// The SHA-256 hash of the blob, in Base64.
    #[prost(string, tag = "2")]
    pub fingerprint: String,
    /// The label shown to users.
    #[prost(string, tag = "3")]
    pub label: String,
    /// Whether this is the primary value.
    #[prost(bool, tag = "4")]
    pub primary: bool,
    /// The creation time, as cluster time in ms.
    #[prost(uint64, tag = "5")]
    pub created_ms: u64,
    /// The time of the last modification, as cluster time in ms.
    #[prost(uint64, tag = "6")]
    pub modified_ms: u64,
    /// The source of the value, as a stored [`Provenance`].
    #[prost(int32, tag = "7")]
    pub provenance: i32,
}

impl SshKey {
    /// Returns the index key, which is unique among users: the kind and the fingerprint.
    #[must_use]
    pub fn identity_key(&self) -> IdentityKey {
        (2, self.fingerprint.clone(), String::new())
    }
}

/// An identity at another provider.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct LinkedIdentity {
    /// The protocol: 1 for OpenID Connect, 2 for SAML.
    #[prost(int32, tag = "1")]
    pub kind: i32,
    /// The issuer, or the SAML entity ID.
    #[prost(string, tag = "2")]
    pub issuer: String,
    /// The subject or, for SAML, the attribute ID followed by `:` and the attribute's value.
    #[prost(string, tag = "3")]
    pub subject: String,
    /// The creation time, as cluster time in ms.
    #[prost(uint64, tag = "4")]
    pub created_ms: u64,
    /// The source of the value, as a stored [`Provenance`].
    #[prost(int32, tag = "5")]
    pub provenance: i32,
}

impl LinkedIdentity {
    /// The kind of an account at an OpenID Connect provider.
    pub const OIDC: i32 = 1;
    /// The kind of an account at a SAML identity provider.
    pub const SAML: i32 = 2;

    /// Returns the index key, which is unique among users: the kind, the issuer and the subject.
    #[must_use]
    pub fn identity_key(&self) -> IdentityKey {
        // SAML and OpenID Connect have separate namespaces.
        (if self.kind == Self::OIDC { 3 } else { 4 }, self.issuer.clone(), self.subject.clone())
    }

    /// Splits a SAML subject into its attribute ID and value. Most IDs are URNs, which contain colons themselves; the
    /// URN of an object identifier ends with its last digit, and a URL ends at the first colon in its path.
    #[must_use]
    pub fn attribute_and_value(&self) -> (&str, &str) {
        let subject = self.subject.as_str();
        let number = subject.strip_prefix("urn:oid:").map(|rest| {
            let end = rest.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(rest.len());
            subject.split_at(subject.len() - rest.len() + end)
        });
        let split = match number {
            Some((attribute, value)) => value.strip_prefix(':').map(|value| (attribute, value)),
            None if subject.starts_with("urn:") => subject.rsplit_once(':'),
            None if subject.starts_with("http://") || subject.starts_with("https://") => {
                let path = subject.splitn(4, '/').nth(3).unwrap_or_default();
                let value = path.split_once(':').map(|(_, value)| value);
                value.and_then(|value| Some((subject.strip_suffix(value)?.strip_suffix(':')?, value)))
            }
            None => subject.split_once(':'),
        };
        split.unwrap_or(("", subject))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_saml_subject_has_an_attribute_and_a_value() {
        for (subject, parts) in [
            ("urn:oid:1.3.6.1.4.1.5923.1.1.1.13:mira@lab", ("urn:oid:1.3.6.1.4.1.5923.1.1.1.13", "mira@lab")),
            ("urn:oid:1.3.6:https://idp!sp!x", ("urn:oid:1.3.6", "https://idp!sp!x")),
            ("urn:mace:dir:attribute-def:eduPersonUniqueId:m", ("urn:mace:dir:attribute-def:eduPersonUniqueId", "m")),
            ("eduPersonUniqueId:a:b", ("eduPersonUniqueId", "a:b")),
            (
                "http://schemas.xmlsoap.org/claims/PersonID:47:11",
                ("http://schemas.xmlsoap.org/claims/PersonID", "47:11"),
            ),
            ("https://lab.example:8443/id:mira", ("https://lab.example:8443/id", "mira")),
            ("mira", ("", "mira")),
        ] {
            let linked = LinkedIdentity { kind: 2, subject: subject.into(), ..LinkedIdentity::default() };
            assert_eq!(linked.attribute_and_value(), parts);
        }
    }
}
