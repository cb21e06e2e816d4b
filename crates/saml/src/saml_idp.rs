//! A SAML identity provider, as described by its metadata.

use std::collections::BTreeMap;

use regex::RegexBuilder;

use crate::attribute::{self, Scoping};
use crate::entity_info::Contact;
use crate::error::{SamlError, sanitize};
use crate::namespaces::{ASSERTION, ENTITY_ATTRIBUTES, METADATA, POST, REDIRECT, REGISTRATION, SHIBBOLETH, UI, XML};
use crate::role_descriptor::{self, MAX_CERTIFICATES, MAX_ENTITY_ID_BYTES, endpoint_url, read_certificates};
use crate::xml::Element;
use crate::{category, certificate, instant};

/// The entity attributes whose values are treated as categories: the entity's own categories, those that it supports,
/// and its certifications.
const CATEGORY_ATTRIBUTES: [&str; 3] =
    [category::MEMBERSHIP_ATTRIBUTE, category::SUPPORT_ATTRIBUTE, category::CERTIFICATION_ATTRIBUTE];
/// Maximum size of the data that is stored for one identity provider.
const MAX_STORED_BYTES: usize = 64 * 1024;
/// Maximum length of a domain name (RFC 1035 §2.3.4).
const MAX_DOMAIN_BYTES: usize = 253;
/// Maximum size of a compiled scope pattern.
const MAX_PATTERN_BYTES: usize = 256 * 1024;

/// An external SAML identity provider, as described by its metadata. Unless stated otherwise, the endpoints are
/// those for the HTTP-Redirect binding. Missing values are empty.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SamlIdp {
    /// The `entityID`: the URI that identifies the provider.
    pub entity_id: String,
    /// The display names, by language.
    pub names: BTreeMap<String, String>,
    /// Additional keywords by which users can search for the identity provider.
    pub keywords: String,
    /// The signing certificates, in DER.
    pub certificates: Vec<Vec<u8>>,
    /// The single sign-on endpoint.
    pub sign_in_url: String,
    /// The endpoint for logout requests.
    pub logout_url: String,
    /// The endpoint for logout responses, if it is different.
    pub logout_response_url: String,
    /// The domains that the identity provider may assert values for. A regular expression is enclosed in slashes.
    pub scopes: Vec<String>,
    /// The entity categories and certifications.
    pub categories: Vec<String>,
    /// The expiry of this entity's metadata, not counting that of the enclosing document.
    pub valid_until: Option<u64>,
    /// The single sign-on endpoint for the HTTP-POST binding.
    pub post_sign_in_url: String,
    /// The federation that registered the identity provider (`registrationAuthority`).
    pub registrar: String,
    /// The page for users whose sign-in failed.
    pub error_url: String,
    /// The contacts of the identity provider's operator.
    pub contacts: Vec<Contact>,
}

/// The reason an identity provider cannot be used.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{entity_id}: {reason}")]
pub struct UnusableIdpError {
    /// The identity provider's entity ID.
    pub entity_id: String,
    /// A description of the problem.
    pub reason: String,
}

fn find_extensions<'a>(
    parent: &'a Element,
    namespace: &'static str,
    name: &'static str,
) -> impl Iterator<Item = &'a Element> {
    parent.children_named(METADATA, "Extensions").flat_map(move |extensions| extensions.children_named(namespace, name))
}

fn names_by_language<'a>(names: impl Iterator<Item = &'a Element>) -> BTreeMap<String, String> {
    let to_entry = |name: &Element| {
        let language = name.attribute_in(XML, "lang").unwrap_or("en").to_ascii_lowercase();
        (language, sanitize(&name.text().split_whitespace().collect::<Vec<_>>().join(" ")))
    };
    names.map(to_entry).filter(|(_, name)| !name.is_empty()).collect()
}

fn parse_scope(element: &Element) -> String {
    if ["true", "1"].contains(&element.attribute_or_empty("regexp")) {
        format!("/{}/", element.text())
    } else {
        element.text()
    }
}

/// Returns the part after the only `@`.
fn domain_of(value: &str) -> Option<&str> {
    value.split_once('@').map(|(_, domain)| domain).filter(|domain| !domain.contains('@'))
}

impl SamlIdp {
    /// Parses an `EntityDescriptor` whose enclosing groups expire at `limit`. Returns `None` if it is not a SAML 2
    /// identity provider.
    pub(crate) fn from_entity(
        entity: &Element,
        limit: Option<u64>,
        now_secs: u64,
    ) -> Option<Result<Self, UnusableIdpError>> {
        let role = role_descriptor::find(entity, "IDPSSODescriptor")?;
        let parsed = Self::parse(entity, role, limit).map_err(|error| error.to_string());
        let checked =
            parsed.and_then(|idp| idp.find_problem(now_secs).map_or(Ok(idp), |reason| Err(reason.to_owned())));
        Some(
            checked.map_err(|reason| UnusableIdpError {
                entity_id: sanitize(entity.attribute_or_empty("entityID")),
                reason,
            }),
        )
    }

    fn parse(entity: &Element, role: &Element, limit: Option<u64>) -> Result<Self, SamlError> {
        let find_service = |name, binding| {
            role.children_named(METADATA, name).find(|service| service.attribute_or_empty("Binding") == binding)
        };
        let registration = find_extensions(entity, REGISTRATION, "RegistrationInfo").next();
        let ui_elements =
            |name| find_extensions(role, UI, "UIInfo").flat_map(move |info| info.children_named(UI, name));
        let mut names = names_by_language(ui_elements("DisplayName"));
        if names.is_empty() {
            names = names_by_language(
                entity
                    .children_named(METADATA, "Organization")
                    .flat_map(|element| element.children_named(METADATA, "OrganizationDisplayName")),
            );
        }
        let attributes = find_extensions(entity, ENTITY_ATTRIBUTES, "EntityAttributes")
            .flat_map(|container| container.children_named(ASSERTION, "Attribute"));
        let categories = attributes
            .filter(|element| CATEGORY_ATTRIBUTES.contains(&element.attribute_or_empty("Name")))
            .flat_map(|element| element.children_named(ASSERTION, "AttributeValue"));
        let expiries =
            [limit, instant::parse_optional(entity, "validUntil")?, instant::parse_optional(role, "validUntil")?];
        Ok(Self {
            entity_id: entity.attribute_or_empty("entityID").trim().to_owned(),
            names,
            keywords: ui_elements("Keywords").map(Element::text).collect::<Vec<_>>().join(" "),
            certificates: read_certificates(role, "signing"),
            sign_in_url: endpoint_url(find_service("SingleSignOnService", REDIRECT), "Location"),
            logout_url: endpoint_url(find_service("SingleLogoutService", REDIRECT), "Location"),
            logout_response_url: endpoint_url(find_service("SingleLogoutService", REDIRECT), "ResponseLocation"),
            scopes: [entity, role]
                .into_iter()
                .flat_map(|parent| find_extensions(parent, SHIBBOLETH, "Scope"))
                .map(parse_scope)
                .collect(),
            categories: categories.map(Element::text).collect(),
            valid_until: expiries.into_iter().flatten().min(),
            post_sign_in_url: endpoint_url(find_service("SingleSignOnService", POST), "Location"),
            registrar: sanitize(
                registration.map_or("", |info| info.attribute_or_empty("registrationAuthority").trim()),
            ),
            error_url: endpoint_url(Some(role), "errorURL"),
            contacts: Contact::read_all(entity),
        })
    }

    fn find_problem(&self, now_secs: u64) -> Option<&'static str> {
        let checks = [
            (
                !(1..=MAX_ENTITY_ID_BYTES).contains(&self.entity_id.len()) || self.entity_id.contains(char::is_control),
                "its entity ID is not a URI of at most 1024 bytes",
            ),
            (self.valid_until.is_some_and(|expiry| expiry <= now_secs), "its validUntil has passed"),
            (self.certificates.is_empty(), "it has no signing certificate"),
            (
                !self.certificates.iter().any(|der| certificate::has_accepted_key(der)),
                "none of its signing keys is RSA of at least 2048 bits, P-256 or P-384",
            ),
            (self.certificates.len() > MAX_CERTIFICATES, "it has more than 8 signing certificates"),
            (self.any_sign_in_url().is_empty(), "it has no https sign-in endpoint for HTTP-Redirect or HTTP-POST"),
            (self.approximate_size() > MAX_STORED_BYTES, "its names, keys and scopes exceed 64 KiB"),
        ];
        checks.into_iter().find_map(|(applies, reason)| applies.then_some(reason))
    }

    /// Returns the single sign-on endpoint for HTTP-Redirect or, failing that, the one for HTTP-POST.
    #[must_use]
    pub fn any_sign_in_url(&self) -> &str {
        if self.sign_in_url.is_empty() { &self.post_sign_in_url } else { &self.sign_in_url }
    }

    /// Returns the approximate number of bytes needed to store the identity provider.
    #[must_use]
    pub fn approximate_size(&self) -> usize {
        let single = [&self.entity_id, &self.keywords, &self.sign_in_url, &self.logout_url, &self.logout_response_url];
        let texts = single
            .into_iter()
            .chain([&self.post_sign_in_url, &self.registrar, &self.error_url])
            .chain(self.contacts.iter().flat_map(|contact| [&contact.kind, &contact.email]))
            .chain(self.names.keys())
            .chain(self.names.values())
            .chain(&self.scopes)
            .chain(&self.categories);
        texts.map(String::len).chain(self.certificates.iter().map(Vec::len)).map(|bytes| bytes + 4).sum()
    }

    /// Returns whether the identity provider may assert this value of an attribute: a domain that the value names must
    /// be one of its scopes.
    #[must_use]
    pub fn may_assert(&self, attribute: &str, value: &str) -> bool {
        match attribute::find_known(attribute).map_or(Scoping::None, |known| known.scoping) {
            Scoping::None => true,
            Scoping::Suffix => domain_of(value).is_some_and(|domain| self.has_scope(domain)),
            Scoping::Domain => self.has_scope(value),
        }
    }

    /// Returns whether an email address is in one of the identity provider's scopes, or in a subdomain of one.
    #[must_use]
    pub fn is_email_in_scope(&self, email: &str) -> bool {
        let domain = domain_of(email).filter(|domain| domain.len() <= MAX_DOMAIN_BYTES);
        std::iter::successors(domain, |domain| Some(domain.split_once('.')?.1)).any(|domain| self.has_scope(domain))
    }

    fn has_scope(&self, domain: &str) -> bool {
        self.scopes.iter().any(|scope| match scope.strip_prefix('/').and_then(|rest| rest.strip_suffix('/')) {
            Some(pattern) => {
                let regex = RegexBuilder::new(&format!("^(?:{pattern})$")).size_limit(MAX_PATTERN_BYTES).build();
                regex.is_ok_and(|regex| regex.is_match(domain))
            }
            None => scope.eq_ignore_ascii_case(domain),
        })
    }
}
