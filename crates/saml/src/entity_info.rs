//! The parts of an entity's metadata that describe it to people: its name, logo, operator and contacts.

use crate::error::sanitize;
use crate::namespaces::{METADATA, REFEDS, URI_NAME_FORMAT};
use crate::xml::{Element, ElementBuilder};

const SECURITY_CONTACT_TYPE: &str = "http://refeds.org/metadata/contactType/security";
/// Maximum number of contacts that are read from an entity.
const MAX_CONTACTS: usize = 8;

/// An email address at which an entity's operator can be reached.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Contact {
    /// [`Self::SECURITY`], or a `contactType` such as `technical`, `support` or `administrative`.
    #[prost(string, tag = "1")]
    pub kind: String,
    /// The address, without `mailto:`.
    #[prost(string, tag = "2")]
    pub email: String,
}

/// An entity's logo.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EntityLogo {
    /// The URL of the image.
    pub url: String,
    /// The width in pixels.
    pub width: u32,
    /// The height in pixels.
    pub height: u32,
}

/// The description of one of Woad's own entities. Empty values are omitted from the metadata.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EntityInfo {
    /// The name that users see.
    pub display_name: String,
    /// A sentence about the service.
    pub description: String,
    /// A page with more information about the service.
    pub information_url: String,
    /// The privacy policy.
    pub privacy_url: String,
    /// The page to which service providers refer users who need help.
    pub error_url: String,
    /// The logo.
    pub logo: Option<EntityLogo>,
    /// The name of the organisation that operates the service.
    pub operator_name: String,
    /// The operator's website. The schema allows no `Organization` without it.
    pub operator_url: String,
    /// The contacts.
    pub contacts: Vec<Contact>,
    /// The URIs of the entity categories and certifications.
    pub categories: Vec<String>,
}

impl Contact {
    /// The kind of the contact for security incidents, which REFEDS defines.
    pub const SECURITY: &'static str = "security";

    /// Reads the contacts of an `EntityDescriptor`, those for security incidents first.
    pub(crate) fn read_all(entity: &Element) -> Vec<Self> {
        let mut contacts = Vec::new();
        for person in entity.children_named(METADATA, "ContactPerson") {
            let is_security = person.attribute_in(REFEDS, "contactType") == Some(SECURITY_CONTACT_TYPE);
            let kind = if is_security { Self::SECURITY } else { person.attribute_or_empty("contactType") };
            contacts.extend(person.children_named(METADATA, "EmailAddress").map(|address| Self {
                kind: sanitize(kind),
                email: sanitize(address.text().trim_start_matches("mailto:")),
            }));
        }
        contacts.sort_by_key(|contact| contact.kind != Self::SECURITY);
        contacts.truncate(MAX_CONTACTS);
        contacts
    }

    fn to_xml(&self, name: &str) -> ElementBuilder {
        let person = ElementBuilder::new("md:ContactPerson");
        let person = if self.kind == Self::SECURITY {
            person
                .attribute("xmlns:remd", REFEDS)
                .attribute("contactType", "other")
                .attribute("remd:contactType", SECURITY_CONTACT_TYPE)
        } else {
            person.attribute("contactType", &self.kind)
        };
        // Sirtfi requires a name, which may be that of a service.
        person
            .child(ElementBuilder::new("md:GivenName").text(name))
            .child(ElementBuilder::new("md:EmailAddress").text(&format!("mailto:{}", self.email)))
    }
}

/// Builds an element with English text, unless the text is empty.
pub(crate) fn build_localised(name: &'static str, text: &str) -> Option<ElementBuilder> {
    (!text.is_empty()).then(|| ElementBuilder::new(name).attribute("xml:lang", "en").text(text))
}

/// Builds the extension with an entity's attributes, which are given as pairs of a name and one value.
pub(crate) fn build_entity_attributes(pairs: &[(&str, &str)]) -> Option<ElementBuilder> {
    let mut sorted = pairs.to_vec();
    sorted.sort_unstable();
    let attributes = sorted.chunk_by(|first, second| first.0 == second.0).map(|values| {
        ElementBuilder::new("saml:Attribute")
            .attribute("Name", values.first().map_or("", |(name, _)| name))
            .attribute("NameFormat", URI_NAME_FORMAT)
            .children(values.iter().map(|(_, value)| ElementBuilder::new("saml:AttributeValue").text(value)))
    });
    (!pairs.is_empty()).then(|| {
        ElementBuilder::new("md:Extensions").child(ElementBuilder::new("mdattr:EntityAttributes").children(attributes))
    })
}

impl EntityInfo {
    /// Returns whether there is a contact of this kind.
    #[must_use]
    pub fn has_contact(&self, kind: &str) -> bool {
        self.contacts.iter().any(|contact| contact.kind == kind)
    }

    pub(crate) fn build_ui_info(&self) -> ElementBuilder {
        let logo = self.logo.iter().map(|logo| {
            ElementBuilder::new("mdui:Logo")
                .attribute("height", &logo.height.to_string())
                .attribute("width", &logo.width.to_string())
                .text(&logo.url)
        });
        ElementBuilder::new("mdui:UIInfo")
            .children(build_localised("mdui:DisplayName", &self.display_name))
            .children(build_localised("mdui:Description", &self.description))
            .children(logo)
            .children(build_localised("mdui:InformationURL", &self.information_url))
            .children(build_localised("mdui:PrivacyStatementURL", &self.privacy_url))
    }

    /// Builds the elements that follow the role descriptor: the organisation and the contacts.
    pub(crate) fn build_operator(&self) -> impl Iterator<Item = ElementBuilder> {
        let organisation = build_localised("md:OrganizationURL", &self.operator_url).map(|url| {
            ElementBuilder::new("md:Organization")
                .children(build_localised("md:OrganizationName", &self.operator_name))
                .children(build_localised("md:OrganizationDisplayName", &self.operator_name))
                .child(url)
        });
        organisation.into_iter().chain(self.contacts.iter().map(|contact| contact.to_xml(&self.display_name)))
    }
}
