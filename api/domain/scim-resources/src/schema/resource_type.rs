//! The resource types (RFC 7643 §6).

use serde_json::{Value, json};

use super::attribute::Attribute;
use super::{ENTERPRISE_USER, GROUP, INDIGO_GROUP, INDIGO_USER, Schema, USER};

/// The attributes common to all resources (RFC 7643 §3). They belong to no schema.
static COMMON_ATTRIBUTES: [Attribute; 4] = [
    Attribute::reference("schemas", &["uri"], "URNs of the schemas that the resource uses")
        .multi_valued()
        .required()
        .always_returned(),
    Attribute::string("id", "Resource ID, assigned by the server").read_only().case_exact().always_returned().unique(),
    Attribute::string("externalId", "The resource's ID in the provisioning client").case_exact(),
    Attribute::complex("meta", &META, "Metadata maintained by the server").read_only(),
];

const META: [Attribute; 5] = [
    Attribute::string("resourceType", "The resource's type, such as User").read_only().case_exact(),
    Attribute::date_time("created", "Creation time").read_only(),
    Attribute::date_time("lastModified", "Time of the last change").read_only(),
    Attribute::reference("location", &["uri"], "The resource's URI").read_only(),
    Attribute::string("version", "The resource's ETag").read_only().case_exact(),
];

/// A SCIM resource type.
#[derive(Debug)]
pub struct ResourceType {
    /// The name, which is also the ID.
    pub name: &'static str,
    /// The path of its resources, relative to the base URL.
    pub endpoint: &'static str,
    /// A human-readable description.
    pub description: &'static str,
    /// The core schema.
    pub core: &'static Schema,
    /// The schema extensions.
    pub extensions: &'static [&'static Schema],
}

/// The `User` resource type.
pub static USERS: ResourceType = ResourceType {
    name: "User",
    endpoint: "/Users",
    description: "User accounts",
    core: &USER,
    extensions: &[&ENTERPRISE_USER, &INDIGO_USER],
};

/// The `Group` resource type.
pub static GROUPS: ResourceType = ResourceType {
    name: "Group",
    endpoint: "/Groups",
    description: "Groups of users",
    core: &GROUP,
    extensions: &[&INDIGO_GROUP],
};

/// All resource types.
pub const RESOURCE_TYPES: [&ResourceType; 2] = [&USERS, &GROUPS];

impl ResourceType {
    /// Finds a common or core attribute by name, ignoring case.
    #[must_use]
    pub fn attribute(&self, name: &str) -> Option<&'static Attribute> {
        let common = COMMON_ATTRIBUTES.iter().find(|attribute| attribute.name.eq_ignore_ascii_case(name));
        common.or_else(|| self.core.attribute(name))
    }

    /// Returns the top-level attributes, both common and core.
    pub fn attributes(&self) -> impl Iterator<Item = &'static Attribute> {
        COMMON_ATTRIBUTES.iter().chain(self.core.attributes)
    }

    /// Finds an extension by its URN, ignoring case.
    #[must_use]
    pub fn extension(&self, id: &str) -> Option<&'static Schema> {
        self.extensions.iter().copied().find(|extension| extension.id.eq_ignore_ascii_case(id))
    }

    /// Renders the resource type as it is served at `/ResourceTypes`.
    #[must_use]
    pub fn to_json(&self, base: &str) -> Value {
        let render_extension = |extension: &&Schema| json!({ "schema": extension.id, "required": false });
        json!({
            "schemas": [RESOURCE_TYPE.id],
            "id": self.name,
            "name": self.name,
            "endpoint": self.endpoint,
            "description": self.description,
            "schema": self.core.id,
            "schemaExtensions": self.extensions.iter().map(render_extension).collect::<Vec<_>>(),
            "meta": {
                "resourceType": "ResourceType",
                "location": format!("{base}/ResourceTypes/{}", self.name),
            },
        })
    }
}

const EXTENSIONS: [Attribute; 2] = [
    Attribute::reference("schema", &["uri"], "The extension's URN").read_only().required(),
    Attribute::boolean("required", "Whether every resource must have the extension").read_only().required(),
];

/// The schema of resource types.
pub static RESOURCE_TYPE: Schema = Schema {
    id: "urn:ietf:params:scim:schemas:core:2.0:ResourceType",
    name: "ResourceType",
    description: "A type of resource that this server provides",
    attributes: &[
        Attribute::string("name", "Name of the resource type").read_only().required().case_exact(),
        Attribute::string("description", "Human-readable summary of the resource type").read_only(),
        Attribute::reference("endpoint", &["uri"], "Path of the resources, relative to the base URL")
            .read_only()
            .required(),
        Attribute::reference("schema", &["uri"], "URN of the core schema").read_only().required(),
        Attribute::complex("schemaExtensions", &EXTENSIONS, "Schemas that extend the core schema")
            .multi_valued()
            .read_only(),
    ],
};
