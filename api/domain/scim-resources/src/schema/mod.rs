//! The served schemas (RFC 7643 §7): the single source for parsing, validation, filtering and rendering.

mod attribute;
mod config;
mod enterprise;
mod group;
mod json;
mod resource_type;
mod user;

pub use attribute::{Attribute, Kind, Mutability, Returned};
pub use config::{SERVICE_PROVIDER_CONFIG, service_provider_config};
pub use enterprise::ENTERPRISE_USER;
pub use group::{GROUP, INDIGO_GROUP};
pub use json::schema_json;
pub use resource_type::{GROUPS, RESOURCE_TYPE, ResourceType, TYPES, USERS};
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
    fn all(attributes: &'static [Attribute], out: &mut Vec<&'static Attribute>) {
        for attribute in attributes {
            out.push(attribute);
            all(attribute.subs(), out);
        }
    }

    #[test]
    fn declarations_agree_with_themselves() {
        for schema in SCHEMAS {
            let mut attributes = Vec::new();
            all(schema.attributes, &mut attributes);
            for attribute in attributes {
                let what = format!("{} {}", schema.id, attribute.name);
                assert!(!attribute.description.is_empty(), "{what}");
                let secret = attribute.mutability == Mutability::WriteOnly;
                assert_eq!(secret, attribute.returned == Returned::Never, "{what}");
                assert!(!(attribute.required && secret), "{what}");
                let plain = attribute.kind == Kind::String;
                assert!(plain || attribute.canonical.is_empty(), "{what}");
            }
        }
    }
}
