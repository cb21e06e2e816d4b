//! A SAML identity provider, as described by its metadata.

use std::collections::BTreeMap;

use regex::RegexBuilder;

use crate::fault::{Fault, quoted};
use crate::instant;
use crate::names::{ASSERTION, ENTITY_ATTRIBUTES, METADATA, REDIRECT, SHIBBOLETH, UI, XML};
use crate::role::{self, MAX_CERTIFICATES, MAX_ID, address, certificates};
use crate::xml::Element;

/// The entity attributes whose values are treated as categories: the entity's own categories, those that it supports,
/// and its certifications.
const CATEGORIES: [&str; 3] = [
    "http://macedir.org/entity-category",
    "http://macedir.org/entity-category-support",
    "urn:oasis:names:tc:SAML:attribute:assurance-certification",
];
/// Maximum size of the data that is stored for one identity provider.
const MAX_KEPT: usize = 64 * 1024;
/// Maximum size of a compiled scope pattern.
const MAX_PATTERN: usize = 256 * 1024;

/// An external SAML identity provider, as described by its metadata. The endpoints are those for the HTTP-Redirect
/// binding; missing ones are empty.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Institute {
    /// The entity ID.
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
}

/// The reason an identity provider cannot be used.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{entity_id}: {why}")]
pub struct Unusable {
    /// The identity provider's entity ID.
    pub entity_id: String,
    /// A description of the problem.
    pub why: String,
}

fn extensions<'a>(of: &'a Element, namespace: &'static str, name: &'static str) -> impl Iterator<Item = &'a Element> {
    of.all(METADATA, "Extensions").flat_map(move |extensions| extensions.all(namespace, name))
}

fn by_language<'a>(names: impl Iterator<Item = &'a Element>) -> BTreeMap<String, String> {
    let named = |name: &Element| {
        let language = name.attribute_in(XML, "lang").unwrap_or("en").to_ascii_lowercase();
        (language, quoted(&name.text().split_whitespace().collect::<Vec<_>>().join(" ")))
    };
    names.map(named).filter(|(_, name)| !name.is_empty()).collect()
}

fn scope(element: &Element) -> String {
    if ["true", "1"].contains(&element.value("regexp")) { format!("/{}/", element.text()) } else { element.text() }
}

impl Institute {
    /// Parses an `EntityDescriptor` whose enclosing groups expire at `limit`. Returns `None` if it is not a SAML 2
    /// identity provider.
    pub(crate) fn of(entity: &Element, limit: Option<u64>, now: u64) -> Option<Result<Self, Unusable>> {
        let role = role::find(entity, "IDPSSODescriptor")?;
        let read = Self::read(entity, role, limit).map_err(|fault| fault.to_string());
        let checked = read.and_then(|institute| institute.lack(now).map_or(Ok(institute), |why| Err(why.to_owned())));
        Some(checked.map_err(|why| Unusable { entity_id: quoted(entity.value("entityID")), why }))
    }

    fn read(entity: &Element, role: &Element, limit: Option<u64>) -> Result<Self, Fault> {
        let service = |name| role.all(METADATA, name).find(|service| service.value("Binding") == REDIRECT);
        let shown = |name| extensions(role, UI, "UIInfo").flat_map(move |info| info.all(UI, name));
        let mut names = by_language(shown("DisplayName"));
        if names.is_empty() {
            names = by_language(
                entity.all(METADATA, "Organization").flat_map(|one| one.all(METADATA, "OrganizationDisplayName")),
            );
        }
        let attributes =
            extensions(entity, ENTITY_ATTRIBUTES, "EntityAttributes").flat_map(|all| all.all(ASSERTION, "Attribute"));
        let categories = attributes
            .filter(|one| CATEGORIES.contains(&one.value("Name")))
            .flat_map(|one| one.all(ASSERTION, "AttributeValue"));
        let ends = [limit, instant::of(entity, "validUntil")?, instant::of(role, "validUntil")?];
        Ok(Self {
            entity_id: entity.value("entityID").trim().to_owned(),
            names,
            keywords: shown("Keywords").map(Element::text).collect::<Vec<_>>().join(" "),
            certificates: certificates(role, "signing"),
            sign_in_url: address(service("SingleSignOnService"), "Location"),
            logout_url: address(service("SingleLogoutService"), "Location"),
            logout_response_url: address(service("SingleLogoutService"), "ResponseLocation"),
            scopes: [entity, role].into_iter().flat_map(|of| extensions(of, SHIBBOLETH, "Scope")).map(scope).collect(),
            categories: categories.map(Element::text).collect(),
            valid_until: ends.into_iter().flatten().min(),
        })
    }

    fn lack(&self, now: u64) -> Option<&'static str> {
        let faults = [
            (
                !(1..=MAX_ID).contains(&self.entity_id.len()) || self.entity_id.contains(char::is_control),
                "its entity ID is not a URI of at most 1024 bytes",
            ),
            (self.valid_until.is_some_and(|end| end <= now), "its validUntil has passed"),
            (self.certificates.is_empty(), "it has no signing certificate"),
            (self.certificates.len() > MAX_CERTIFICATES, "it has more than 8 signing certificates"),
            (self.sign_in_url.is_empty(), "it has no https sign-in endpoint for HTTP-Redirect"),
            (self.size() > MAX_KEPT, "its names, keys and scopes exceed 64 KiB"),
        ];
        faults.into_iter().find_map(|(applies, why)| applies.then_some(why))
    }

    /// Returns the approximate number of bytes needed to store the identity provider.
    #[must_use]
    pub fn size(&self) -> usize {
        let single = [&self.entity_id, &self.keywords, &self.sign_in_url, &self.logout_url, &self.logout_response_url];
        let texts = single
            .into_iter()
            .chain(self.names.keys())
            .chain(self.names.values())
            .chain(&self.scopes)
            .chain(&self.categories);
        texts.map(String::len).chain(self.certificates.iter().map(Vec::len)).map(|bytes| bytes + 4).sum()
    }

    /// Returns whether the domain after the `@` of a value is within the identity provider's scopes.
    #[must_use]
    pub fn speaks_for(&self, value: &str) -> bool {
        let Some((_, domain)) = value.split_once('@').filter(|(_, domain)| !domain.contains('@')) else { return false };
        self.scopes.iter().any(|scope| match scope.strip_prefix('/').and_then(|rest| rest.strip_suffix('/')) {
            Some(pattern) => {
                let whole = RegexBuilder::new(&format!("^(?:{pattern})$")).size_limit(MAX_PATTERN).build();
                whole.is_ok_and(|whole| whole.is_match(domain))
            }
            None => scope.eq_ignore_ascii_case(domain),
        })
    }
}
