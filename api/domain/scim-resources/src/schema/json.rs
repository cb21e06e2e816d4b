//! Renders schemas as they are served at `/Schemas` (RFC 7643 §7).

use serde_json::{Map, Value, json};

use super::Schema;
use super::attribute::{Attribute, AttributeType, Mutability, ReturnPolicy, Uniqueness};

/// Renders a schema as a SCIM resource.
#[must_use]
pub fn render_schema(schema: &Schema, base: &str) -> Value {
    json!({
        "schemas": ["urn:ietf:params:scim:schemas:core:2.0:Schema"],
        "id": schema.id,
        "name": schema.name,
        "description": schema.description,
        "attributes": schema.attributes.iter().map(render_attribute).collect::<Vec<_>>(),
        "meta": { "resourceType": "Schema", "location": format!("{base}/Schemas/{}", schema.id) },
    })
}

fn render_attribute(attribute: &Attribute) -> Value {
    let kind = match attribute.kind {
        AttributeType::String => "string",
        AttributeType::Boolean => "boolean",
        AttributeType::Integer => "integer",
        AttributeType::DateTime => "dateTime",
        AttributeType::Reference(_) => "reference",
        AttributeType::Complex(_) => "complex",
    };
    let mutability = match attribute.mutability {
        Mutability::ReadOnly => "readOnly",
        Mutability::ReadWrite => "readWrite",
        Mutability::WriteOnly => "writeOnly",
        Mutability::Immutable => "immutable",
    };
    let returned = match attribute.returned {
        ReturnPolicy::Always => "always",
        ReturnPolicy::Never => "never",
        ReturnPolicy::Default => "default",
        ReturnPolicy::Request => "request",
    };
    let uniqueness = match attribute.uniqueness {
        Uniqueness::None => "none",
        Uniqueness::Server => "server",
    };
    let mut out = Map::new();
    out.insert("name".into(), attribute.name.into());
    out.insert("type".into(), kind.into());
    out.insert("multiValued".into(), attribute.multi_valued.into());
    out.insert("description".into(), attribute.description.into());
    out.insert("required".into(), attribute.required.into());
    if !attribute.canonical_values.is_empty() {
        out.insert("canonicalValues".into(), attribute.canonical_values.into());
    }
    if matches!(attribute.kind, AttributeType::String | AttributeType::Reference(_)) {
        out.insert("caseExact".into(), attribute.case_exact.into());
    }
    out.insert("mutability".into(), mutability.into());
    out.insert("returned".into(), returned.into());
    out.insert("uniqueness".into(), uniqueness.into());
    match attribute.kind {
        AttributeType::Reference(types) => {
            out.insert("referenceTypes".into(), types.into());
        }
        AttributeType::Complex(subs) => {
            out.insert("subAttributes".into(), subs.iter().map(render_attribute).collect());
        }
        _ => {}
    }
    Value::Object(out)
}
