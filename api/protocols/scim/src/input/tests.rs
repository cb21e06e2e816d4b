use serde_json::json;
use woad_scim_resources::schema::{GROUPS, USERS};

use super::*;

const USER: &str = "urn:ietf:params:scim:schemas:core:2.0:User";
const ENTERPRISE: &str = "urn:ietf:params:scim:schemas:extension:enterprise:2.0:User";
const INDIGO: &str = "urn:indigo-dc:scim:schemas:IndigoUser";

/// Returns the normalised resource and the names of the ignored attributes.
fn parse_user(body: &Value) -> Result<(Value, Vec<String>), InputError> {
    let mut ignored = IgnoredAttributes::default();
    let parsed = parse_resource(&USERS, body.as_object().unwrap().clone(), &mut ignored)?;
    Ok((parsed.into(), ignored.names().into_iter().map(str::to_owned).collect()))
}

fn user_with(name: &str, value: &Value) -> Value {
    json!({ "schemas": [USER], "userName": "a", name: value })
}

#[test]
fn resource_is_normalised() {
    let body = json!({
        "SCHEMAS": [USER, INDIGO],
        "id": "mine", "meta": { "version": 1 }, "groups": "x",
        "USERNAME": "alice", "nickname": null, "title": "", "photos": [],
        "urn:ietf:params:scim:schemas:core:2.0:User:displayName": "Alice",
        "name": { "GIVENNAME": "Alice", "familyName": null },
        "emails": [{ "Value": "a@b.example", "primary": true }],
        "urn:indigo-dc:scim:schemas:indigouser": { "AFFILIATION": "CNAF", "endTime": "never" },
    });
    let expected = json!({
        "userName": "alice",
        "displayName": "Alice",
        "name": { "givenName": "Alice" },
        "emails": [{ "value": "a@b.example", "primary": true }],
        INDIGO: { "affiliation": "CNAF" },
    });
    assert_eq!(parse_user(&body), Ok((expected, Vec::new())));
}

#[test]
fn unambiguous_non_standard_input_is_accepted() {
    let manager = || json!({ "manager": { "value": "7" } });
    for (name, sent, expected) in [
        ("active", json!("True"), json!({ "active": true })),
        ("active", json!("false"), json!({ "active": false })),
        ("title", json!(" Dr "), json!({ "title": "Dr" })),
        ("emails", json!({ "value": "a@b.example" }), json!({ "emails": [{ "value": "a@b.example" }] })),
        ("emails", json!(["a@b.example"]), json!({ "emails": [{ "value": "a@b.example" }] })),
        (
            "emails",
            json!([{ "value": "a@b.example", "primary": "TRUE" }]),
            json!({ "emails": [{ "value": "a@b.example", "primary": true }] }),
        ),
        // This is how forms send fields that were left blank.
        ("phoneNumbers", json!([{ "type": "work", "value": "", "primary": true }, { "value": null }, null]), json!({})),
        ("phoneNumbers", json!([{ "value": "" }, { "value": "1" }]), json!({ "phoneNumbers": [{ "value": "1" }] })),
        ("addresses", json!([{ "type": "work", "locality": "" }]), json!({})),
        ("roles", json!([""]), json!({})),
        ("name.givenName", json!("x"), json!({ "name": { "givenName": "x" } })),
        (USER, json!({ "title": "Dr" }), json!({ "title": "Dr" })),
        (ENTERPRISE, json!({ "manager": "7" }), json!({ ENTERPRISE: manager() })),
        (ENTERPRISE, json!({ "manager": [{ "value": "7" }] }), json!({ ENTERPRISE: manager() })),
        (ENTERPRISE, json!({ "manager": { "value": "", "displayName": " " } }), json!({})),
        (&format!("{ENTERPRISE}:department"), json!("IT"), json!({ ENTERPRISE: { "department": "IT" } })),
        (
            "urn:scim:schemas:extension:enterprise:1.0",
            json!({ "manager": { "managerId": "7" } }),
            json!({ ENTERPRISE: manager() }),
        ),
    ] {
        let mut expected_user = json!({ "userName": "a" });
        expected_user.as_object_mut().unwrap().extend(expected.as_object().unwrap().clone());
        assert_eq!(parse_user(&user_with(name, &sent)), Ok((expected_user, Vec::new())), "{name}: {sent}");
    }
}

#[test]
fn undeclared_attributes_are_dropped_and_reported() {
    let body = json!({
        "schemas": [USER, "urn:x:User"], "userName": "a",
        "ims": [{ "value": "a" }], "x509Certificates": [], "shoe size": 45,
        "urn:x:User": { "tag": "1" },
        "name": { "givenName": "A", "initials": "A" },
        "emails": [{ "value": "a@b.example", "verified": true }],
        INDIGO: { "shoeSize": 45 },
    });
    let expected = json!({ "userName": "a", "name": { "givenName": "A" }, "emails": [{ "value": "a@b.example" }] });
    let (resource, mut ignored) = parse_user(&body).unwrap();
    assert_eq!(resource, expected);
    ignored.sort();
    let shoes = format!("{INDIGO}:shoeSize");
    let names =
        ["emails.verified", "ims", "name.initials", "shoe size", "urn:x:User", "urn:x:User", "x509Certificates"];
    let mut names: Vec<&str> = names.into_iter().chain([shoes.as_str()]).collect();
    names.sort_unstable();
    assert_eq!(ignored, names);
}

#[test]
fn invalid_attributes_are_rejected_by_name() {
    for (body, error) in [
        (json!({ "userName": "a" }), InputError::InvalidSchemas(USER)),
        (json!({ "schemas": USER, "userName": "a" }), InputError::InvalidSchemas(USER)),
        (json!({ "schemas": [], "userName": "a" }), InputError::InvalidSchemas(USER)),
        (json!({ "schemas": [USER, USER], "userName": "a" }), InputError::InvalidSchemas(USER)),
        (json!({ "schemas": [USER, 7], "userName": "a" }), InputError::InvalidSchemas(USER)),
        (json!({ "schemas": [GROUPS.core.id], "userName": "a" }), InputError::InvalidSchemas(USER)),
        (json!({ "schemas": [USER] }), InputError::Missing("userName".into())),
        (user_with(&format!("{USER}:userName"), &json!("b")), InputError::Duplicate("userName".into())),
        (json!({ "schemas": [USER], "userName": null }), InputError::Missing("userName".into())),
        (user_with("emails.value", &json!("x")), InputError::UnexpectedPath("emails.value".into())),
        (
            user_with("emails[primary eq true].value", &json!("x")),
            InputError::UnexpectedPath("emails[primary eq true].value".into()),
        ),
        (user_with("name", &json!("Alice")), InputError::WrongType("name".into(), "an object")),
        (user_with("name", &json!({ "givenName": 7 })), InputError::WrongType("name.givenName".into(), "text")),
        (user_with("active", &json!("yes")), InputError::WrongType("active".into(), "true or false")),
        (user_with("displayName", &json!(7)), InputError::WrongType("displayName".into(), "text")),
        (user_with("displayName", &json!(["x"])), InputError::WrongType("displayName".into(), "text")),
        (user_with("emails", &json!(7)), InputError::WrongType("emails".into(), "an object")),
        (user_with("emails", &json!([{ "display": "x" }])), InputError::Missing("emails.value".into())),
        (user_with(INDIGO, &json!([])), InputError::WrongType(INDIGO.into(), "an object")),
    ] {
        assert_eq!(parse_user(&body), Err(error), "{body}");
    }
}
