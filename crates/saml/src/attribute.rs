//! The attributes that research federations use, with their friendly names and their URIs.

/// A well-known SAML attribute.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct KnownAttribute {
    /// The friendly name, as used in a directory.
    pub name: &'static str,
    /// The URI, as used in an assertion.
    pub uri: &'static str,
    /// The part of a value that must be one of the identity provider's scopes.
    pub(crate) scoping: Scoping,
}

/// The part of an attribute's values that names a domain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Scoping {
    None,
    /// The part after the `@`.
    Suffix,
    /// The whole value.
    Domain,
}

const fn plain(name: &'static str, uri: &'static str) -> KnownAttribute {
    KnownAttribute { name, uri, scoping: Scoping::None }
}

const fn scoped(name: &'static str, uri: &'static str) -> KnownAttribute {
    KnownAttribute { name, uri, scoping: Scoping::Suffix }
}

const fn domain(name: &'static str, uri: &'static str) -> KnownAttribute {
    KnownAttribute { name, uri, scoping: Scoping::Domain }
}

const KNOWN_ATTRIBUTES: &[KnownAttribute] = &[
    scoped("subject-id", "urn:oasis:names:tc:SAML:attribute:subject-id"),
    scoped("pairwise-id", "urn:oasis:names:tc:SAML:attribute:pairwise-id"),
    scoped("eduPersonUniqueId", "urn:oid:1.3.6.1.4.1.5923.1.1.1.13"),
    scoped("eduPersonPrincipalName", "urn:oid:1.3.6.1.4.1.5923.1.1.1.6"),
    scoped("eduPersonScopedAffiliation", "urn:oid:1.3.6.1.4.1.5923.1.1.1.9"),
    plain("eduPersonTargetedID", "urn:oid:1.3.6.1.4.1.5923.1.1.1.10"),
    plain("eduPersonAffiliation", "urn:oid:1.3.6.1.4.1.5923.1.1.1.1"),
    plain("eduPersonEntitlement", "urn:oid:1.3.6.1.4.1.5923.1.1.1.7"),
    plain("eduPersonAssurance", "urn:oid:1.3.6.1.4.1.5923.1.1.1.11"),
    plain("eduPersonOrcid", "urn:oid:1.3.6.1.4.1.5923.1.1.1.16"),
    plain("isMemberOf", "urn:oid:1.3.6.1.4.1.5923.1.5.1.1"),
    domain("schacHomeOrganization", "urn:oid:1.3.6.1.4.1.25178.1.2.9"),
    plain("uid", "urn:oid:0.9.2342.19200300.100.1.1"),
    plain("mail", "urn:oid:0.9.2342.19200300.100.1.3"),
    plain("cn", "urn:oid:2.5.4.3"),
    plain("sn", "urn:oid:2.5.4.4"),
    plain("o", "urn:oid:2.5.4.10"),
    plain("ou", "urn:oid:2.5.4.11"),
    plain("title", "urn:oid:2.5.4.12"),
    plain("telephoneNumber", "urn:oid:2.5.4.20"),
    plain("givenName", "urn:oid:2.5.4.42"),
    plain("employeeNumber", "urn:oid:2.16.840.1.113730.3.1.3"),
    plain("preferredLanguage", "urn:oid:2.16.840.1.113730.3.1.39"),
    plain("displayName", "urn:oid:2.16.840.1.113730.3.1.241"),
];

/// The claim types that AD FS and Entra ID send instead of well-known attributes, by the attribute's friendly name.
pub const MICROSOFT_CLAIM_TYPES: [(&str, &str); 4] = [
    ("mail", "http://schemas.xmlsoap.org/ws/2005/05/identity/claims/emailaddress"),
    ("givenName", "http://schemas.xmlsoap.org/ws/2005/05/identity/claims/givenname"),
    ("sn", "http://schemas.xmlsoap.org/ws/2005/05/identity/claims/surname"),
    ("displayName", "http://schemas.microsoft.com/identity/claims/displayname"),
];

/// The aliases that INDIGO IAM accepts in `IAM_SAML_ID_RESOLVERS` and that are not friendly names, each with the name
/// of its attribute.
const INDIGO_ALIASES: [(&str, &str); 12] = [
    ("organizationName", "urn:oid:2.5.4.10"),
    ("cernPersonId", "http://schemas.xmlsoap.org/claims/PersonID"),
    ("cernEmail", "http://schemas.xmlsoap.org/claims/EmailAddress"),
    ("cernFirstName", "http://schemas.xmlsoap.org/claims/Firstname"),
    ("cernLastName", "http://schemas.xmlsoap.org/claims/Lastname"),
    ("cernHomeInstitute", "http://schemas.xmlsoap.org/claims/HomeInstitute"),
    ("cernAuthLevel", "http://schemas.xmlsoap.org/claims/AuthLevel"),
    ("spidCode", "spidCode"),
    ("spidMail", "email"),
    ("spidFiscalNumber", "fiscalNumber"),
    ("spidName", "name"),
    ("spidFamilyName", "familyName"),
];

/// Returns the name of the attribute for which INDIGO IAM has this alias.
#[must_use]
pub fn resolve_indigo_alias(alias: &str) -> Option<&'static str> {
    INDIGO_ALIASES.into_iter().find(|(known, _)| known.eq_ignore_ascii_case(alias)).map(|(_, name)| name)
}

/// Finds the attribute with this name or URI. Case and hyphens in names are ignored, because INDIGO IAM writes
/// `subjectId`.
#[must_use]
pub fn find_known(name_or_uri: &str) -> Option<&'static KnownAttribute> {
    let normalize = |name: &str| name.replace('-', "").to_ascii_lowercase();
    let name = normalize(name_or_uri.strip_prefix("urn:mace:dir:attribute-def:").unwrap_or(name_or_uri));
    KNOWN_ATTRIBUTES
        .iter()
        .find(|definition| definition.uri == name_or_uri)
        .or_else(|| KNOWN_ATTRIBUTES.iter().find(|definition| normalize(definition.name) == name))
}

/// Returns the canonical key for an attribute: its URI if it is well known, otherwise the given name.
#[must_use]
pub fn canonical_uri(name_or_uri: &str) -> &str {
    find_known(name_or_uri).map_or(name_or_uri, |definition| definition.uri)
}
