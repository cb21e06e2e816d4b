use serde_json::{Value, json};
use woad_scim_resources::schema::USERS;

use super::*;
use crate::ignored_attributes::IgnoredAttributes;

const INDIGO: &str = "urn:indigo-dc:scim:schemas:IndigoUser";
const ENTERPRISE: &str = "urn:ietf:params:scim:schemas:extension:enterprise:2.0:User";
const MANAGER: &str = "urn:ietf:params:scim:schemas:extension:enterprise:2.0:User:manager";

fn sample_user() -> Value {
    json!({
        "userName": "alice",
        "active": true,
        "name": { "givenName": "Alice", "familyName": "Liddell" },
        "emails": [
            { "value": "a@work.example", "type": "work", "primary": true },
            { "value": "a@home.example", "type": "home", "primary": false },
        ],
        INDIGO: { "affiliation": "CNAF" },
    })
}

fn patch_body(operations: &Value) -> Value {
    json!({ "schemas": ["urn:ietf:params:scim:api:messages:2.0:PatchOp"], "Operations": operations })
}

fn apply_body(body: Value) -> Result<Value, PatchError> {
    let Value::Object(body) = body else { panic!("expected a JSON object") };
    let Value::Object(mut resource) = sample_user() else { panic!("expected a JSON object") };
    apply(parse(&USERS, body, &mut IgnoredAttributes::default())?, &mut resource)?;
    Ok(resource.into())
}

/// Applies one operation and returns the attributes that changed, with `null` for removed ones.
fn diff_after(operation: &Value) -> Result<Value, PatchError> {
    let old = sample_user();
    let new = apply_body(patch_body(&json!([operation])))?;
    let mut out = serde_json::Map::new();
    for name in old.as_object().unwrap().keys().chain(new.as_object().unwrap().keys()) {
        if old.get(name) != new.get(name) {
            out.insert(name.clone(), new.get(name).cloned().unwrap_or_default());
        }
    }
    Ok(out.into())
}

#[test]
fn operations_follow_the_rfc() {
    let work_email = || json!({ "value": "a@work.example", "type": "work", "primary": true });
    let secondary_work_email = || json!({ "value": "a@work.example", "type": "work", "primary": false });
    let home_email = || json!({ "value": "a@home.example", "type": "home", "primary": false });
    let new_email = || json!({ "value": "new@x.example", "primary": true });
    for (operation, expected) in [
        (json!({ "op": "add", "path": "nickName", "value": "Al" }), json!({ "nickName": "Al" })),
        (json!({ "op": "Replace", "path": "NICKNAME", "value": "Al" }), json!({ "nickName": "Al" })),
        (
            json!({ "op": "replace", "path": "urn:ietf:params:scim:schemas:core:2.0:User:userName", "value": "b" }),
            json!({ "userName": "b" }),
        ),
        (
            json!({ "op": "add", "path": "name", "value": { "middleName": "P" } }),
            json!({ "name": { "givenName": "Alice", "familyName": "Liddell", "middleName": "P" } }),
        ),
        (
            json!({ "op": "replace", "path": "name", "value": { "givenName": "B", "familyName": null } }),
            json!({ "name": { "givenName": "B" } }),
        ),
        (
            json!({ "op": "add", "path": "name.givenName", "value": "B" }),
            json!({ "name": { "givenName": "B", "familyName": "Liddell" } }),
        ),
        (json!({ "op": "remove", "path": "name.givenName" }), json!({ "name": { "familyName": "Liddell" } })),
        (json!({ "op": "remove", "path": "name" }), json!({ "name": null })),
        (json!({ "op": "replace", "path": "name", "value": null }), json!({ "name": null })),
        (json!({ "op": "remove", "path": "nickName" }), json!({})),
        (
            json!({ "op": "add", "path": "emails", "value": [new_email()] }),
            json!({ "emails": [secondary_work_email(), home_email(), new_email()] }),
        ),
        (json!({ "op": "add", "path": "emails", "value": home_email() }), json!({})),
        (json!({ "op": "replace", "path": "emails", "value": [new_email()] }), json!({ "emails": [new_email()] })),
        (json!({ "op": "replace", "path": "emails", "value": [] }), json!({ "emails": null })),
        (json!({ "op": "remove", "path": "emails" }), json!({ "emails": null })),
        (json!({ "op": "remove", "path": "emails[type eq \"home\"]" }), json!({ "emails": [work_email()] })),
        (
            json!({ "op": "remove", "path": "emails", "value": [{ "value": "a@home.example", "type": "home" }] }),
            json!({ "emails": [work_email()] }),
        ),
        (
            json!({ "op": "remove", "path": "emails[type eq \"work\"].type" }),
            json!({ "emails": [{ "value": "a@work.example", "primary": true }, home_email()] }),
        ),
        (
            json!({ "op": "replace", "path": "emails[type eq \"work\"].value", "value": "b@work.example" }),
            json!({ "emails": [{ "value": "b@work.example", "type": "work", "primary": true }, home_email()] }),
        ),
        (
            json!({ "op": "replace", "path": "emails[type eq \"home\"]", "value": new_email() }),
            json!({ "emails": [secondary_work_email(), new_email()] }),
        ),
        (
            json!({ "op": "add", "path": "emails[type eq \"home\"]", "value": { "primary": true } }),
            json!({ "emails": [secondary_work_email(), { "value": "a@home.example", "type": "home", "primary": true }] }),
        ),
        (
            json!({ "op": "replace", "path": "emails.type", "value": "other" }),
            json!({ "emails": [
            { "value": "a@work.example", "type": "other", "primary": true },
            { "value": "a@home.example", "type": "other", "primary": false },
         ] }),
        ),
        (
            json!({ "op": "add", "value": { "nickName": "Al", "id": "x", "meta": {}, "schemas": [], "name": { "givenName": "B" } } }),
            json!({ "nickName": "Al", "name": { "givenName": "B", "familyName": "Liddell" } }),
        ),
        (
            json!({ "op": "replace", "value": { INDIGO: { "affiliation": "INFN" } } }),
            json!({ INDIGO: { "affiliation": "INFN" } }),
        ),
        (
            json!({ "op": "replace", "path": format!("{INDIGO}:affiliation"), "value": "INFN" }),
            json!({ INDIGO: { "affiliation": "INFN" } }),
        ),
        (
            json!({ "op": "add", "path": INDIGO, "value": { "schemas": [INDIGO], "affiliation": "INFN" } }),
            json!({ INDIGO: { "affiliation": "INFN" } }),
        ),
        (json!({ "op": "remove", "path": INDIGO }), json!({ INDIGO: null })),
        (json!({ "op": "add", "path": "externalId", "value": "X" }), json!({ "externalId": "X" })),
    ] {
        assert_eq!(diff_after(&operation), Ok(expected), "{operation}");
    }
}

#[test]
fn unambiguous_non_standard_operations_are_accepted() {
    let work_email = || json!({ "value": "a@work.example", "type": "work", "primary": true });
    let secondary_work_email = || json!({ "value": "a@work.example", "type": "work", "primary": false });
    let home_email = || json!({ "value": "a@home.example", "type": "home", "primary": false });
    for (operation, expected) in [
        (json!({ "op": "Replace", "path": "active", "value": "False" }), json!({ "active": false })),
        (json!({ "op": "replace", "value": { "active": "FALSE" } }), json!({ "active": false })),
        (
            json!({ "op": "replace", "path": "emails[type eq \"home\"].primary", "value": "True" }),
            json!({ "emails": [secondary_work_email(), { "value": "a@home.example", "type": "home", "primary": true }] }),
        ),
        (
            json!({ "op": "Add", "path": "emails[type eq \"Other\"].value", "value": "new@x.example" }),
            json!({ "emails": [work_email(), home_email(), { "type": "Other", "value": "new@x.example" }] }),
        ),
        (
            json!({ "op": "add", "path": "emails[type eq \"other\" and primary eq true]", "value": { "value": "o@x.example" } }),
            json!({ "emails": [secondary_work_email(), home_email(), { "type": "other", "primary": true, "value": "o@x.example" }] }),
        ),
        (
            json!({ "op": "add", "value": { "emails[type eq \"home\"].value": "b@home.example", "name.givenName": "B" } }),
            json!({
                "emails": [work_email(), { "value": "b@home.example", "type": "home", "primary": false }],
                "name": { "givenName": "B", "familyName": "Liddell" },
            }),
        ),
        (
            json!({ "op": "add", "path": "emails", "value": [{ "value": "A@Home.example", "type": "Home" }] }),
            json!({ "emails": [work_email(), { "value": "A@Home.example", "type": "Home", "primary": false }] }),
        ),
        (json!({ "op": "add", "path": "emails", "value": [{ "value": "a@home.example" }] }), json!({})),
        (json!({ "op": "remove", "path": "emails[type eq \"work\"].value" }), json!({ "emails": [home_email()] })),
        (
            json!({ "op": "replace", "path": "emails[primary eq \"True\"].value", "value": "" }),
            json!({ "emails": [home_email()] }),
        ),
        (json!({ "op": "add", "path": "phoneNumbers[type eq \"fax\"].value", "value": "" }), json!({})),
        (json!({ "op": "add", "path": "phoneNumbers", "value": [{ "type": "fax", "value": "" }] }), json!({})),
        (json!({ "op": "add", "path": MANAGER, "value": "7" }), json!({ ENTERPRISE: { "manager": { "value": "7" } } })),
        (
            json!({ "op": "Add", "path": MANAGER, "value": [{ "$ref": "https://x.example/Users/7", "value": "7" }] }),
            json!({ ENTERPRISE: { "manager": { "$ref": "https://x.example/Users/7", "value": "7" } } }),
        ),
    ] {
        assert_eq!(diff_after(&operation), Ok(expected), "{operation}");
    }
}

/// A removal by value removes the entries that match every sub-attribute sent.
#[test]
fn values_are_removed_by_partial_match() {
    let work_email = || json!({ "value": "a@work.example", "type": "work", "primary": true });
    let home_email = || json!({ "value": "a@home.example", "type": "home", "primary": false });
    let remove_emails = |value: Value| diff_after(&json!({ "op": "remove", "path": "emails", "value": value }));
    for (to_remove, remaining) in [
        (json!([{ "value": "a@home.example" }]), json!([work_email()])),
        (json!([{ "value": "A@HOME.example", "type": "home", "primary": "False" }]), json!([work_email()])),
        (json!({ "type": "work" }), json!([home_email()])),
        (json!("a@home.example"), json!([work_email()])),
        (json!([{ "value": "a@home.example" }, { "value": "a@work.example" }]), Value::Null),
    ] {
        assert_eq!(remove_emails(to_remove.clone()), Ok(json!({ "emails": remaining })), "{to_remove}");
    }
    for unmatched_values in [
        json!([{ "value": "b@home.example" }]),
        json!([{ "value": "a@home.example", "type": "work" }]),
        json!([{ "value": "a@home.example", "display": "x" }]),
        json!([{}]),
        json!([]),
    ] {
        assert_eq!(remove_emails(unmatched_values.clone()), Err(PatchError::NoTarget("emails")), "{unmatched_values}");
    }
}

#[test]
fn undeclared_attributes_are_dropped_and_reported() {
    let operations = json!([
        { "op": "replace", "path": "companyName", "value": "x" },
        { "op": "replace", "path": "urn:x:User:tag", "value": "x" },
        { "op": "add", "path": "ims[type eq \"work\"].value", "value": "x" },
        { "op": "replace", "path": "emails[type eq \"work\"].notify", "value": true },
        { "op": "replace", "value": { "ims": [], "title": "Dr", "name": { "initials": "A" } } },
    ]);
    let mut body = patch_body(&operations);
    body["id"] = json!("x");
    body["shoeSize"] = json!(45);
    let mut ignored = IgnoredAttributes::default();
    let Value::Object(body_fields) = body else { panic!("expected a JSON object") };
    let Value::Object(mut resource) = sample_user() else { panic!("expected a JSON object") };
    apply(parse(&USERS, body_fields, &mut ignored).unwrap(), &mut resource).unwrap();
    let mut expected = sample_user();
    expected["title"] = json!("Dr");
    assert_eq!(Value::Object(resource), expected);
    let mut names = ignored.names();
    names.sort_unstable();
    let paths = ["emails[type eq \"work\"].notify", "ims", "ims[type eq \"work\"].value", "name.initials"];
    assert_eq!(names, [&["companyName"], &paths[..], &["shoeSize", "urn:x:User:tag"]].concat());
}

#[test]
fn invalid_operations_are_rejected() {
    use crate::input::InputError;
    use woad_scim_resources::filter::FilterError;
    for (operation, error) in [
        (json!({ "op": "copy", "path": "nickName", "value": "x" }), PatchError::UnknownOp),
        (json!({ "path": "nickName", "value": "x" }), PatchError::UnknownOp),
        (json!({ "op": 7, "path": "nickName" }), PatchError::UnknownOp),
        (json!({ "op": "add", "path": "nickName", "value": "x", "more": 1 }), PatchError::UnknownMember("more".into())),
        (json!("add"), PatchError::InvalidOperations),
        (json!({ "op": "remove" }), PatchError::MissingPath),
        (json!({ "op": "remove", "value": { "nickName": "x" } }), PatchError::MissingPath),
        (
            json!({ "op": "add", "path": "emails[type eq", "value": "x" }),
            PatchError::InvalidPath("emails[type eq".into()),
        ),
        (json!({ "op": "add", "path": "", "value": "x" }), PatchError::InvalidPath(String::new())),
        (json!({ "op": "add", "path": 7, "value": "x" }), PatchError::InvalidPath("7".into())),
        (
            json!({ "op": "add", "path": "userName[value eq \"a\"]", "value": "x" }),
            PatchError::InvalidPath("userName[value eq \"a\"]".into()),
        ),
        (
            json!({ "op": "add", "path": "emails[shoeSize eq 45]", "value": {} }),
            PatchError::InvalidFilter(FilterError::UnknownAttribute("shoeSize".into())),
        ),
        (
            json!({ "op": "add", "path": "emails[primary eq \"x\"]", "value": {} }),
            PatchError::InvalidFilter(FilterError::WrongType("primary")),
        ),
        (
            json!({ "op": "add", "value": "x" }),
            PatchError::InvalidValue(InputError::WrongType("value".into(), "an object")),
        ),
        (json!({ "op": "add" }), PatchError::MissingValue("an operation without path")),
        (json!({ "op": "add", "path": "nickName" }), PatchError::MissingValue("nickName")),
        (json!({ "op": "add", "path": "nickName", "value": null }), PatchError::MissingValue("nickName")),
        (
            json!({ "op": "replace", "path": "emails[type eq \"fax\"].value", "value": "x" }),
            PatchError::NoTarget("emails"),
        ),
        (json!({ "op": "remove", "path": "emails[type eq \"fax\"]" }), PatchError::NoTarget("emails")),
        (json!({ "op": "replace", "path": "photos.type", "value": "x" }), PatchError::NoTarget("photos")),
        (json!({ "op": "replace", "path": "id", "value": "x" }), PatchError::Mutability("id")),
        (json!({ "op": "replace", "path": "schemas", "value": [] }), PatchError::Mutability("schemas")),
        (json!({ "op": "replace", "path": "meta.version", "value": "x" }), PatchError::Mutability("version")),
        (json!({ "op": "add", "path": "groups", "value": [{ "value": "x" }] }), PatchError::Mutability("groups")),
        (json!({ "op": "add", "value": { "groups": [] } }), PatchError::Mutability("groups")),
        (json!({ "op": "add", "path": format!("{INDIGO}:sshKeys"), "value": [] }), PatchError::Mutability("sshKeys")),
        (json!({ "op": "remove", "path": "userName" }), PatchError::Mutability("userName")),
        (json!({ "op": "replace", "path": "userName", "value": null }), PatchError::Mutability("userName")),
        (json!({ "op": "remove", "path": "active" }), PatchError::Mutability("active")),
        (
            json!({ "op": "add", "path": "active", "value": "no" }),
            PatchError::InvalidValue(InputError::WrongType("active".into(), "true or false")),
        ),
        (
            json!({ "op": "add", "path": "emails[type ne \"fax\" and type eq \"fax\"].value", "value": "x" }),
            PatchError::NoTarget("emails"),
        ),
        (json!({ "op": "add", "path": "emails[value eq \"x\"].value", "value": "y" }), PatchError::NoTarget("emails")),
        (
            json!({ "op": "add", "path": "emails[type eq \"fax\"].display", "value": "x" }),
            PatchError::InvalidValue(InputError::Missing("emails.value".into())),
        ),
        (
            json!({ "op": "add", "path": "emails", "value": (0..101).map(|n| json!({ "value": n.to_string() })).collect::<Vec<_>>() }),
            PatchError::InvalidValue(InputError::TooManyValues("emails")),
        ),
        (
            json!({ "op": "add", "path": "emails", "value": 7 }),
            PatchError::InvalidValue(InputError::WrongType("emails".into(), "an object")),
        ),
        (
            json!({ "op": "add", "path": "emails", "value": [{ "display": "x" }] }),
            PatchError::InvalidValue(InputError::Missing("emails.value".into())),
        ),
    ] {
        assert_eq!(diff_after(&operation), Err(error), "{operation}");
    }
}

#[test]
fn body_must_be_a_patch_op_message_with_operations() {
    let add_operation = || json!({ "op": "add", "path": "nickName", "value": "x" });
    for (bad, error) in [
        (json!({}), PatchError::InvalidSchemas),
        (json!({ "Operations": [add_operation()] }), PatchError::InvalidSchemas),
        (json!({ "schemas": [], "Operations": [add_operation()] }), PatchError::InvalidSchemas),
        (json!({ "schemas": ["urn:x"], "Operations": [add_operation()] }), PatchError::InvalidSchemas),
        (patch_body(&json!([])), PatchError::InvalidOperations),
        (patch_body(&json!({})), PatchError::InvalidOperations),
        (patch_body(&Value::Array(vec![add_operation(); 201])), PatchError::InvalidOperations),
    ] {
        assert_eq!(apply_body(bad.clone()), Err(error), "{bad}");
    }
    // Operations on the same attribute are applied in order.
    let operations = json!([
        add_operation(),
        { "op": "remove", "path": "nickName" },
        { "op": "replace", "path": "nickName", "value": "y" },
    ]);
    assert_eq!(apply_body(patch_body(&operations)).unwrap()["nickName"], "y");
}
