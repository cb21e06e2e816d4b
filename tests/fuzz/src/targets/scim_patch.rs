//! Fuzzes SCIM PATCH operations on a user and a group. The result must be a resource that a client could have sent in
//! full.

use serde_json::{Map, Value, json};
use woad_scim::fuzz::{FuzzResourceType, apply_patch, is_attribute_path, parse_resource, read_only_attributes};

use crate::Target;

pub(super) const TARGET: Target = Target {
    name: "scim_patch",
    run: target,
    seeds,
    dictionary: &[
        "\"op\":\"add\",",
        "\"op\":\"remove\",",
        "\"op\":\"replace\",",
        "\"path\":\"emails[type eq \\\"work\\\"].value\",",
        "\"path\":\"members\",",
        "\"value\":",
        "null",
        "[]",
        "{}",
        "emails[",
        "]",
        ".value",
        "primary",
        "true",
        "urn:indigo-dc:scim:schemas:IndigoUser",
        "urn:ietf:params:scim:schemas:extension:enterprise:2.0:User:manager",
        "roles[primary eq \\\"True\\\"].value",
        "userName",
        "name.givenName",
        "},{",
        "password",
        "\\u0000",
    ],
    rounds: 6000,
};

fn seeds() -> Vec<Vec<u8>> {
    let operations = [
        json!([{"op": "add", "path": "emails", "value": [{"value": "b@x.org", "primary": true}]}, {"op": "replace", "path": "name.givenName", "value": "Augusta"}]),
        json!([{"op": "remove", "path": "emails[type eq \"work\"]"}, {"op": "Replace", "path": "emails[value eq \"a@x.org\"].type", "value": "home"}]),
        json!([{"op": "add", "value": {"displayName": "x", "name": {"familyName": null}, "urn:indigo-dc:scim:schemas:IndigoUser": {"affiliation": "y"}, "phoneNumbers[type eq \"mobile\"].value": "1"}}]),
        json!([{"op": "add", "path": "members", "value": [{"value": "6ff87af9-4b38-4d1e-a1ea-2d6dd7d3bb0a"}]}, {"op": "remove", "path": "members[value eq \"x\"]"}]),
        json!([{"op": "replace", "path": "active", "value": false}, {"op": "remove", "path": "urn:indigo-dc:scim:schemas:IndigoUser"}, {"op": "replace", "path": "addresses[primary eq true]", "value": {"country": "IT"}}]),
    ];
    let message = "urn:ietf:params:scim:api:messages:2.0:PatchOp";
    let patch_body = |operations| json!({"schemas": [message], "Operations": operations}).to_string().into_bytes();
    operations.into_iter().map(patch_body).collect()
}

fn initial_resource(kind: FuzzResourceType) -> Map<String, Value> {
    let value = match kind {
        FuzzResourceType::User => json!({
            "userName": "ada", "active": true, "name": {"givenName": "Ada", "familyName": "Lovelace"},
            "emails": [{"value": "ada@example.org", "type": "work", "primary": true}, {"value": "a@x.org"}],
            "addresses": [{"country": "GB", "primary": true}],
            "urn:indigo-dc:scim:schemas:IndigoUser": {"affiliation": "x"},
        }),
        FuzzResourceType::Group => {
            json!({"displayName": "cms", "members": [{"value": "6ff87af9-4b38-4d1e-a1ea-2d6dd7d3bb0a", "type": "User"}]})
        }
    };
    value.as_object().cloned().unwrap_or_default()
}

fn schemas_for(kind: FuzzResourceType) -> Value {
    match kind {
        FuzzResourceType::User => {
            json!(["urn:ietf:params:scim:schemas:core:2.0:User", "urn:indigo-dc:scim:schemas:IndigoUser"])
        }
        FuzzResourceType::Group => {
            json!(["urn:ietf:params:scim:schemas:core:2.0:Group", "urn:indigo-dc:scim:schemas:IndigoGroup"])
        }
    }
}

/// Applies arbitrary bytes as a PATCH to a user and to a group. Checks that the PATCH is either rejected, or yields a
/// resource that could have been sent in full, and the same one when it is repeated.
pub fn target(data: &[u8]) {
    for kind in [FuzzResourceType::User, FuzzResourceType::Group] {
        let Ok(after) = apply_patch(kind, data, initial_resource(kind)) else { continue };
        assert_eq!(
            apply_patch(kind, data, initial_resource(kind)).as_ref(),
            Ok(&after),
            "a PATCH must be deterministic"
        );
        for name in read_only_attributes(kind) {
            assert_eq!(after.get(name), initial_resource(kind).get(name), "{name} is read-only");
        }
        assert!(after.keys().all(|name| is_attribute_path(kind, name)), "a PATCH must not add unknown attributes");
        let name_attribute = if kind == FuzzResourceType::User { "userName" } else { "displayName" };
        if after.contains_key(name_attribute) {
            let mut full_resource = after.clone();
            full_resource.insert("schemas".into(), schemas_for(kind));
            let body = serde_json::to_vec(&full_resource).expect("JSON");
            let parsed = parse_resource(kind, &body);
            assert_eq!(
                parsed.as_ref().map(normalize_object),
                Ok(normalize_object(&after)),
                "the result must be a valid request body"
            );
        }
    }
}

/// Converts an object to a form whose equality does not depend on the order of its members.
fn normalize_object(fields: &Map<String, Value>) -> std::collections::BTreeMap<String, String> {
    fields.iter().map(|(name, value)| (name.clone(), normalize_value(value))).collect()
}

fn normalize_value(value: &Value) -> String {
    match value {
        Value::Object(fields) => format!("{:?}", normalize_object(fields)),
        Value::Array(values) => format!("{:?}", values.iter().map(normalize_value).collect::<Vec<_>>()),
        other => other.to_string(),
    }
}
