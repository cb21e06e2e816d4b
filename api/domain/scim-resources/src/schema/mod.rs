//! The served schemas (RFC 7643 §7): the single source for parsing, validation, filtering and rendering.

mod attribute;
mod config;
mod enterprise;
mod group;
mod json;
mod resource_type;
mod user;

pub use attribute::{Attribute, AttributeType, Mutability, ReturnPolicy};
pub use config::{SERVICE_PROVIDER_CONFIG, service_provider_config};
pub use enterprise::ENTERPRISE_USER;
pub use group::{GROUP, INDIGO_GROUP};
pub use json::render_schema;
pub use resource_type::{GROUPS, RESOURCE_TYPE, RESOURCE_TYPES, ResourceType, USERS};
pub use user::{INDIGO_USER, USER};

/// A SCIM schema.
#[derive(Debug)]
pub struct Schema {
    /// The schema's URN.
    pub id: &'static str,
    /// A human-readable name.
    pub name: &'static str,
    /// A human-readable description.
    pub description: &'static str,
    /// The attributes that the schema declares.
    pub attributes: &'static [Attribute],
}

impl Schema {
    /// Finds an attribute by name, ignoring case (RFC 7643 §2.1).
    #[must_use]
    pub fn attribute(&self, name: &str) -> Option<&'static Attribute> {
        self.attributes.iter().find(|attribute| attribute.name.eq_ignore_ascii_case(name))
    }
}

/// Every schema served at `/Schemas`.
pub const SCHEMAS: [&Schema; 7] =
    [&USER, &ENTERPRISE_USER, &INDIGO_USER, &GROUP, &INDIGO_GROUP, &RESOURCE_TYPE, &SERVICE_PROVIDER_CONFIG];

#[cfg(test)]
mod tests {
    use super::*;

    /// Collects attributes and their sub-attributes depth-first.
    fn collect_attributes(attributes: &'static [Attribute], out: &mut Vec<&'static Attribute>) {
        for attribute in attributes {
            out.push(attribute);
            collect_attributes(attribute.sub_attributes(), out);
        }
    }

    #[test]
    fn declarations_are_consistent() {
        for schema in SCHEMAS {
            let mut attributes = Vec::new();
            collect_attributes(schema.attributes, &mut attributes);
            for attribute in attributes {
                let label = format!("{} {}", schema.id, attribute.name);
                assert!(!attribute.description.is_empty(), "{label}");
                let secret = attribute.mutability == Mutability::WriteOnly;
                assert_eq!(secret, attribute.returned == ReturnPolicy::Never, "{label}");
                assert!(!(attribute.required && secret), "{label}");
                let is_string = attribute.kind == AttributeType::String;
                assert!(is_string || attribute.canonical_values.is_empty(), "{label}");
            }
        }
    }
}
