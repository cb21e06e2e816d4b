//! Converts a validated SCIM resource into the fields of a user record.

use serde_json::{Map, Value};
use woad_identity::user::{Address, Email, Enterprise, Name, Phone, Photo, Role, UserPatch};
use woad_scim_resources::schema::{ENTERPRISE_USER, INDIGO_USER};

use super::Access;

/// The attributes that users may change in their own record. None of them identifies the user, determines where their
/// email goes, or grants permissions.
const OWN: [&str; 10] = [
    "name",
    "displayName",
    "nickName",
    "profileUrl",
    "preferredLanguage",
    "locale",
    "timezone",
    "phoneNumbers",
    "photos",
    "addresses",
];

/// Returns whether the caller may change this core attribute or, for `None`, extension attributes.
pub(super) fn may_change(access: Access, attribute: Option<&str>) -> bool {
    match (access, attribute) {
        (Access::Provisioning(_), _) => true,
        (Access::SelfService(_), Some(name)) => OWN.contains(&name),
        (Access::SelfService(_), None) => false,
    }
}

fn text(fields: &Map<String, Value>, name: &str) -> String {
    fields.get(name).and_then(Value::as_str).unwrap_or_default().to_owned()
}

fn flag(fields: &Map<String, Value>, name: &str) -> bool {
    fields.get(name).and_then(Value::as_bool).unwrap_or_default()
}

fn all<T>(fields: &Map<String, Value>, name: &str, one: impl Fn(&Map<String, Value>) -> T) -> Vec<T> {
    let values = fields.get(name).and_then(Value::as_array);
    values.into_iter().flatten().filter_map(Value::as_object).map(one).collect()
}

/// Converts a complete resource into a patch. Missing attributes are cleared, except `active`, which is left unchanged.
pub(super) fn of(access: Access, resource: &Map<String, Value>) -> UserPatch {
    let own = UserPatch {
        name: Some(name(resource)),
        display_name: Some(text(resource, "displayName")),
        nick_name: Some(text(resource, "nickName")),
        profile_url: Some(text(resource, "profileUrl")),
        preferred_language: Some(text(resource, "preferredLanguage")),
        locale: Some(text(resource, "locale")),
        timezone: Some(text(resource, "timezone")),
        phones: Some(all(resource, "phoneNumbers", phone)),
        photos: Some(all(resource, "photos", photo)),
        addresses: Some(all(resource, "addresses", address)),
        ..UserPatch::default()
    };
    match access {
        Access::SelfService(_) => own,
        Access::Provisioning(_) => {
            let added = resource.get(INDIGO_USER.id).and_then(Value::as_object);
            let enterprise = resource.get(ENTERPRISE_USER.id).and_then(Value::as_object);
            UserPatch {
                user_name: Some(text(resource, "userName")),
                active: resource.get("active").and_then(Value::as_bool),
                title: Some(text(resource, "title")),
                user_type: Some(text(resource, "userType")),
                emails: Some(all(resource, "emails", email)),
                external_id: Some(text(resource, "externalId")),
                affiliation: Some(added.map(|added| text(added, "affiliation")).unwrap_or_default()),
                enterprise: Some(enterprise.map(self::enterprise).unwrap_or_default()),
                roles: Some(all(resource, "roles", role)),
                entitlements: Some(all(resource, "entitlements", role)),
                ..own
            }
        }
    }
}

fn name(resource: &Map<String, Value>) -> Name {
    let Some(parts) = resource.get("name").and_then(Value::as_object) else { return Name::default() };
    Name {
        given: text(parts, "givenName"),
        family: text(parts, "familyName"),
        middle: text(parts, "middleName"),
        prefix: text(parts, "honorificPrefix"),
        suffix: text(parts, "honorificSuffix"),
        formatted: text(parts, "formatted"),
    }
}

fn enterprise(fields: &Map<String, Value>) -> Enterprise {
    let manager = |name: &str| {
        let manager = fields.get("manager").and_then(Value::as_object);
        manager.map(|manager| text(manager, name)).unwrap_or_default()
    };
    let (id, at) = (manager("value"), manager("$ref"));
    Enterprise {
        employee_number: text(fields, "employeeNumber"),
        cost_center: text(fields, "costCenter"),
        organization: text(fields, "organization"),
        division: text(fields, "division"),
        department: text(fields, "department"),
        // If `value` is missing, take the ID from the end of the URI in `$ref`.
        manager: if id.is_empty() { at.rsplit('/').next().unwrap_or_default().to_owned() } else { id },
        manager_name: manager("displayName"),
    }
}

/// Email addresses from a provisioning client are treated as verified, as in INDIGO IAM.
fn email(fields: &Map<String, Value>) -> Email {
    Email {
        value: text(fields, "value"),
        kind: text(fields, "type"),
        display: text(fields, "display"),
        primary: flag(fields, "primary"),
        verified: true,
        provenance: 0,
    }
}

fn phone(fields: &Map<String, Value>) -> Phone {
    Phone {
        value: text(fields, "value"),
        kind: text(fields, "type"),
        display: text(fields, "display"),
        primary: flag(fields, "primary"),
    }
}

fn role(fields: &Map<String, Value>) -> Role {
    Role {
        value: text(fields, "value"),
        kind: text(fields, "type"),
        display: text(fields, "display"),
        primary: flag(fields, "primary"),
    }
}

fn photo(fields: &Map<String, Value>) -> Photo {
    Photo {
        value: text(fields, "value"),
        kind: text(fields, "type"),
        display: text(fields, "display"),
        primary: flag(fields, "primary"),
    }
}

fn address(fields: &Map<String, Value>) -> Address {
    Address {
        formatted: text(fields, "formatted"),
        street: text(fields, "streetAddress"),
        locality: text(fields, "locality"),
        region: text(fields, "region"),
        postal_code: text(fields, "postalCode"),
        country: text(fields, "country"),
        kind: text(fields, "type"),
        primary: flag(fields, "primary"),
    }
}
