//! Extracts the parts of an OpenAPI document that client programs depend on.

use anyhow::{Context as _, Result};
use serde_json::Value;

/// Human-readable members, whose wording may change.
const PROSE_MEMBERS: [&str; 3] = ["description", "summary", "title"];

/// Returns the paths of a document with all references inlined, so that a schema may be renamed. A recursive reference
/// becomes null.
///
/// # Errors
/// When a reference cannot be resolved.
pub(crate) fn inlined_paths(document: &Value) -> Result<Value> {
    inline_refs(document.get("paths").context("no paths")?, document, &mut Vec::new())
}

/// Returns the property names of each schema in a document, by schema name. Generated clients name their types after
/// the schemas. A name that moves to another schema, as numbered ones such as `Shown2` can, loses its properties.
///
/// # Errors
/// When the document has no schemas.
pub(crate) fn schema_properties(document: &Value) -> Result<Value> {
    let all_schemas = document.pointer("/components/schemas").and_then(Value::as_object).context("no schemas")?;
    let property_names = |schema: &Value| -> Value {
        schema
            .get("properties")
            .and_then(Value::as_object)
            .into_iter()
            .flat_map(|fields| fields.keys().cloned())
            .collect()
    };
    Ok(all_schemas.iter().map(|(name, schema)| (name.clone(), property_names(schema))).collect())
}

fn inline_refs<'a>(part: &'a Value, document: &'a Value, ancestors: &mut Vec<&'a str>) -> Result<Value> {
    match part {
        Value::Object(members) => {
            if let Some(name) = members.get("$ref").and_then(Value::as_str) {
                if ancestors.contains(&name) {
                    return Ok(Value::Null);
                }
                let target = name.strip_prefix('#').and_then(|target| document.pointer(target));
                ancestors.push(name);
                let inlined =
                    inline_refs(target.with_context(|| format!("{name} does not resolve"))?, document, ancestors);
                ancestors.pop();
                return inlined;
            }
            let is_prose = |name: &str, member: &Value| PROSE_MEMBERS.contains(&name) && member.is_string();
            let structural_members = members.iter().filter(|(name, member)| !is_prose(name, member));
            structural_members
                .map(|(name, member)| Ok((name.clone(), inline_refs(member, document, ancestors)?)))
                .collect()
        }
        Value::Array(items) => items.iter().map(|element| inline_refs(element, document, ancestors)).collect(),
        _ => Ok(part.clone()),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn schema_names_and_prose_are_ignored() {
        let paths_with = |name: &str, prose: &str| {
            let reference = json!({ "$ref": format!("#/components/schemas/{name}") });
            let schema = json!({ "title": prose, "properties": { "title": { "type": "string" }, "below": reference } });
            let schemas = json!({ name: schema });
            inlined_paths(&json!({ "paths": { "/groups": reference }, "components": { "schemas": schemas } })).unwrap()
        };
        let shape = json!({ "/groups": { "properties": { "title": { "type": "string" }, "below": null } } });
        assert_eq!(paths_with("Group", "A group"), shape);
        assert_eq!(paths_with("GroupView", "A group of users"), shape);
    }
}
