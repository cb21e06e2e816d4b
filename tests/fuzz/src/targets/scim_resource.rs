//! Fuzzes user and group resources as SCIM clients send them.

use serde_json::{Map, Value, json};
use woad_scim::fuzz::{FuzzResourceType, parse_resource, read_only_attributes};

use crate::Target;

pub(super) const TARGET: Target = Target {
    name: "scim_resource",
    run: target,
    seeds,
    dictionary: &[
        "\"schemas\":[",
        "\"userName\":\"",
        "\"emails\":[{",
        "\"EMAILS\":",
        "null",
        "[[[[[[[[",
        "{\"a\":{\"a\":",
        "\\ud800",
        "1e999",
        "\"active\":\"True\"",
        "\"password\":",
        "\"id\":",
        "urn:indigo-dc:scim:schemas:IndigoUser",
        "urn:ietf:params:scim:schemas:extension:enterprise:2.0:User",
        "\"manager\":",
        "\"roles\":[\"",
        "\u{feff}",
        "\u{0}",
    ],
    rounds: 8000,
};

fn seeds() -> Vec<Vec<u8>> {
    [
        json!({"schemas": ["urn:ietf:params:scim:schemas:core:2.0:User"], "userName": "ada", "name": {"givenName": "Ada", "familyName": "L"}, "emails": [{"value": "a@x.org", "primary": true}], "active": true, "password": "x"}),
        json!({"schemas": ["urn:ietf:params:scim:schemas:core:2.0:User", "urn:indigo-dc:scim:schemas:IndigoUser"], "userName": "b", "urn:indigo-dc:scim:schemas:IndigoUser": {"affiliation": "x", "sshKeys": []}, "id": "x", "meta": {}}),
        json!({"schemas": ["urn:ietf:params:scim:schemas:core:2.0:Group"], "displayName": "cms", "members": [{"value": "6ff87af9-4b38-4d1e-a1ea-2d6dd7d3bb0a", "type": "User"}]}),
        json!({"schemas": ["urn:ietf:params:scim:schemas:core:2.0:Group", "urn:indigo-dc:scim:schemas:IndigoGroup"], "displayName": "g", "urn:indigo-dc:scim:schemas:IndigoGroup": {"parentGroup": {"value": "6ff87af9-4b38-4d1e-a1ea-2d6dd7d3bb0a"}, "description": "d"}}),
    ]
    .map(|value| value.to_string().into_bytes())
    .to_vec()
}

fn depth(value: &Value) -> usize {
    1 + match value {
        Value::Object(fields) => fields.values().map(depth).max().unwrap_or(0),
        Value::Array(values) => values.iter().map(depth).max().unwrap_or(0),
        _ => 0,
    }
}

fn has_null(fields: &Map<String, Value>) -> bool {
    fields.values().any(|value| match value {
        Value::Null => true,
        Value::Object(fields) => has_null(fields),
        Value::Array(values) => values.iter().filter_map(Value::as_object).any(has_null),
        _ => false,
    })
}

/// Checks that arbitrary bytes are either rejected, or parse to a resource in the normal form that later code relies
/// on.
pub fn target(data: &[u8]) {
    for kind in [FuzzResourceType::User, FuzzResourceType::Group] {
        let Ok(parsed) = parse_resource(kind, data) else { continue };
        let text = data.strip_prefix(b"\xef\xbb\xbf").unwrap_or(data);
        let raw: Value = serde_json::from_slice(text).expect("accepted input must be JSON");
        assert!(raw.is_object() && depth(&raw) <= 18);
        assert!(!has_null(&parsed), "null values must be dropped");
        assert!(
            read_only_attributes(kind).iter().all(|name| !parsed.contains_key(*name)),
            "read-only attributes must be dropped"
        );
        assert!(parsed.values().all(|value| value.as_array().is_none_or(|values| !values.is_empty())));
        assert_eq!(parse_resource(kind, data), Ok(parsed));
    }
}
