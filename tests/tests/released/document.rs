//! Extracts the parts of an OpenAPI document that client programs depend on.

use anyhow::{Context as _, Result};
use serde_json::Value;

/// Human-readable members, whose wording may change.
const PROSE: [&str; 3] = ["description", "summary", "title"];

/// Returns the paths of a document with all references inlined, so that a schema may be renamed. A recursive reference
/// becomes null.
///
/// # Errors
/// When a reference cannot be resolved.
pub(crate) fn paths(document: &Value) -> Result<Value> {
    in_place(document.get("paths").context("no paths")?, document, &mut Vec::new())
}

/// Returns the property names of each schema in a document, by schema name. Generated clients name their types after
/// the schemas. A name that moves to another schema, as numbered ones such as `Shown2` can, loses its properties.
///
/// # Errors
/// When the document has no schemas.
pub(crate) fn schemas(document: &Value) -> Result<Value> {
    let all = document.pointer("/components/schemas").and_then(Value::as_object).context("no schemas")?;
    let properties = |schema: &Value| -> Value {
        schema.get("properties").and_then(Value::as_object).into_iter().flat_map(|all| all.keys().cloned()).collect()
    };
    Ok(all.iter().map(|(name, schema)| (name.clone(), properties(schema))).collect())
}

fn in_place<'a>(part: &'a Value, document: &'a Value, above: &mut Vec<&'a str>) -> Result<Value> {
    match part {
        Value::Object(members) => {
            if let Some(name) = members.get("$ref").and_then(Value::as_str) {
                if above.contains(&name) {
                    return Ok(Value::Null);
                }
                let place = name.strip_prefix('#').and_then(|place| document.pointer(place));
                above.push(name);
                let found = in_place(place.with_context(|| format!("{name} leads nowhere"))?, document, above);
                above.pop();
                return found;
            }
            let is_prose = |name: &str, member: &Value| PROSE.contains(&name) && member.is_string();
            let kept = members.iter().filter(|(name, member)| !is_prose(name, member));
            kept.map(|(name, member)| Ok((name.clone(), in_place(member, document, above)?))).collect()
        }
        Value::Array(items) => items.iter().map(|item| in_place(item, document, above)).collect(),
        _ => Ok(part.clone()),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn names_of_schemas_and_prose_are_no_part_of_it() {
        let of = |name: &str, prose: &str| {
            let refers = json!({ "$ref": format!("#/components/schemas/{name}") });
            let schema = json!({ "title": prose, "properties": { "title": { "type": "string" }, "below": refers } });
            let schemas = json!({ name: schema });
            paths(&json!({ "paths": { "/groups": refers }, "components": { "schemas": schemas } })).unwrap()
        };
        let shape = json!({ "/groups": { "properties": { "title": { "type": "string" }, "below": null } } });
        assert_eq!(of("Group", "A group"), shape);
        assert_eq!(of("GroupView", "A group of people"), shape);
    }
}
