use serde_json::json;
use woad_scim_resources::schema::{GROUPS, USERS};

use super::*;

const USER: &str = "urn:ietf:params:scim:schemas:core:2.0:User";
const ENTERPRISE: &str = "urn:ietf:params:scim:schemas:extension:enterprise:2.0:User";
const INDIGO: &str = "urn:indigo-dc:scim:schemas:IndigoUser";

/// Returns the normalised resource and the names of the ignored attributes.
fn taken(body: &Value) -> Result<(Value, Vec<String>), InputError> {
    let mut ignored = Ignored::default();
    let taken = resource(&USERS, body.as_object().unwrap().clone(), &mut ignored)?;
    Ok((taken.into(), ignored.names().into_iter().map(str::to_owned).collect()))
}

fn with(name: &str, value: &Value) -> Value {
    json!({ "schemas": [USER], "userName": "a", name: value })
}

#[test]
fn a_resource_is_brought_into_form() {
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
    assert_eq!(taken(&body), Ok((expected, Vec::new())));
}

#[test]
fn what_clients_send_beyond_the_rfc_is_the_one_thing_that_it_can_mean() {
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
        let mut whole = json!({ "userName": "a" });
        whole.as_object_mut().unwrap().extend(expected.as_object().unwrap().clone());
        assert_eq!(taken(&with(name, &sent)), Ok((whole, Vec::new())), "{name}: {sent}");
    }
}

#[test]
fn what_no_schema_declares_is_left_out_and_named() {
    let body = json!({
        "schemas": [USER, "urn:x:User"], "userName": "a",
        "ims": [{ "value": "a" }], "x509Certificates": [], "shoe size": 45,
        "urn:x:User": { "tag": "1" },
        "name": { "givenName": "A", "initials": "A" },
        "emails": [{ "value": "a@b.example", "verified": true }],
        INDIGO: { "shoeSize": 45 },
    });
    let expected = json!({ "userName": "a", "name": { "givenName": "A" }, "emails": [{ "value": "a@b.example" }] });
    let (resource, mut ignored) = taken(&body).unwrap();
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
fn what_does_not_fit_is_refused_by_name() {
    for (body, error) in [
        (json!({ "userName": "a" }), InputError::Schemas(USER)),
        (json!({ "schemas": USER, "userName": "a" }), InputError::Schemas(USER)),
        (json!({ "schemas": [], "userName": "a" }), InputError::Schemas(USER)),
        (json!({ "schemas": [USER, USER], "userName": "a" }), InputError::Schemas(USER)),
        (json!({ "schemas": [USER, 7], "userName": "a" }), InputError::Schemas(USER)),
        (json!({ "schemas": [GROUPS.core.id], "userName": "a" }), InputError::Schemas(USER)),
        (json!({ "schemas": [USER] }), InputError::Missing("userName".into())),
        (with(&format!("{USER}:userName"), &json!("b")), InputError::Twice("userName".into())),
        (json!({ "schemas": [USER], "userName": null }), InputError::Missing("userName".into())),
        (with("emails.value", &json!("x")), InputError::Path("emails.value".into())),
        (with("emails[primary eq true].value", &json!("x")), InputError::Path("emails[primary eq true].value".into())),
        (with("name", &json!("Alice")), InputError::Type("name".into(), "an object")),
        (with("name", &json!({ "givenName": 7 })), InputError::Type("name.givenName".into(), "text")),
        (with("active", &json!("yes")), InputError::Type("active".into(), "true or false")),
        (with("displayName", &json!(7)), InputError::Type("displayName".into(), "text")),
        (with("displayName", &json!(["x"])), InputError::Type("displayName".into(), "text")),
        (with("emails", &json!(7)), InputError::Type("emails".into(), "an object")),
        (with("emails", &json!([{ "display": "x" }])), InputError::Missing("emails.value".into())),
        (with(INDIGO, &json!([])), InputError::Type(INDIGO.into(), "an object")),
    ] {
        assert_eq!(taken(&body), Err(error), "{body}");
    }
}
