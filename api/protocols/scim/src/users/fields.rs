//! Converts a validated SCIM resource into the fields of a user record.

use serde_json::{Map, Value};
use woad_identity::users::user::{
    Email, EnterpriseAttributes, ExternalRole, NameParts, Phone, Photo, PostalAddress, UserPatch,
};
use woad_scim_resources::schema::{ENTERPRISE_USER, INDIGO_USER};

use super::UserAccess;

/// The attributes that users may change in their own record. None of them identifies the user, determines where their
/// email goes, or grants permissions.
const SELF_SERVICE_ATTRIBUTES: [&str; 10] = [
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
pub(super) fn can_change(access: UserAccess, attribute: Option<&str>) -> bool {
    match (access, attribute) {
        (UserAccess::Provisioning(_), _) => true,
        (UserAccess::SelfService(_), Some(name)) => SELF_SERVICE_ATTRIBUTES.contains(&name),
        (UserAccess::SelfService(_), None) => false,
    }
}

fn get_string(fields: &Map<String, Value>, name: &str) -> String {
    fields.get(name).and_then(Value::as_str).unwrap_or_default().to_owned()
}

fn get_bool(fields: &Map<String, Value>, name: &str) -> bool {
    fields.get(name).and_then(Value::as_bool).unwrap_or_default()
}

fn parse_list<T>(fields: &Map<String, Value>, name: &str, parse_item: impl Fn(&Map<String, Value>) -> T) -> Vec<T> {
    let values = fields.get(name).and_then(Value::as_array);
    values.into_iter().flatten().filter_map(Value::as_object).map(parse_item).collect()
}

/// Converts a complete resource into a patch. Missing attributes are cleared, except `active`, which is left unchanged.
pub(super) fn to_patch(access: UserAccess, resource: &Map<String, Value>) -> UserPatch {
    let self_service = UserPatch {
        name: Some(parse_name(resource)),
        display_name: Some(get_string(resource, "displayName")),
        nick_name: Some(get_string(resource, "nickName")),
        profile_url: Some(get_string(resource, "profileUrl")),
        preferred_language: Some(get_string(resource, "preferredLanguage")),
        locale: Some(get_string(resource, "locale")),
        timezone: Some(get_string(resource, "timezone")),
        phones: Some(parse_list(resource, "phoneNumbers", parse_phone)),
        photos: Some(parse_list(resource, "photos", parse_photo)),
        addresses: Some(parse_list(resource, "addresses", parse_address)),
        ..UserPatch::default()
    };
    match access {
        UserAccess::SelfService(_) => self_service,
        UserAccess::Provisioning(_) => {
            let indigo = resource.get(INDIGO_USER.id).and_then(Value::as_object);
            let enterprise = resource.get(ENTERPRISE_USER.id).and_then(Value::as_object);
            UserPatch {
                user_name: Some(get_string(resource, "userName")),
                active: resource.get("active").and_then(Value::as_bool),
                title: Some(get_string(resource, "title")),
                user_type: Some(get_string(resource, "userType")),
                emails: Some(parse_list(resource, "emails", parse_email)),
                external_id: Some(get_string(resource, "externalId")),
                affiliation: Some(indigo.map_or_default(|indigo| get_string(indigo, "affiliation"))),
                enterprise: Some(enterprise.map_or_default(self::parse_enterprise)),
                roles: Some(parse_list(resource, "roles", parse_role)),
                entitlements: Some(parse_list(resource, "entitlements", parse_role)),
                ..self_service
            }
        }
    }
}

fn parse_name(resource: &Map<String, Value>) -> NameParts {
    let Some(parts) = resource.get("name").and_then(Value::as_object) else { return NameParts::default() };
    NameParts {
        given: get_string(parts, "givenName"),
        family: get_string(parts, "familyName"),
        middle: get_string(parts, "middleName"),
        prefix: get_string(parts, "honorificPrefix"),
        suffix: get_string(parts, "honorificSuffix"),
        formatted: get_string(parts, "formatted"),
    }
}

fn parse_enterprise(fields: &Map<String, Value>) -> EnterpriseAttributes {
    let manager_field = |name: &str| {
        let manager = fields.get("manager").and_then(Value::as_object);
        manager.map_or_default(|manager| get_string(manager, name))
    };
    let id = manager_field("value");
    let reference = manager_field("$ref");
    EnterpriseAttributes {
        employee_number: get_string(fields, "employeeNumber"),
        cost_center: get_string(fields, "costCenter"),
        organization: get_string(fields, "organization"),
        division: get_string(fields, "division"),
        department: get_string(fields, "department"),
        // If `value` is missing, take the ID from the end of the URI in `$ref`.
        manager: if id.is_empty() { reference.rsplit('/').next().unwrap_or_default().to_owned() } else { id },
        manager_name: manager_field("displayName"),
    }
}

/// Email addresses from a provisioning client are treated as verified, as in INDIGO IAM.
fn parse_email(fields: &Map<String, Value>) -> Email {
    Email {
        value: get_string(fields, "value"),
        kind: get_string(fields, "type"),
        display: get_string(fields, "display"),
        primary: get_bool(fields, "primary"),
        verified: true,
        provenance: 0,
    }
}

fn parse_phone(fields: &Map<String, Value>) -> Phone {
    Phone {
        value: get_string(fields, "value"),
        kind: get_string(fields, "type"),
        display: get_string(fields, "display"),
        primary: get_bool(fields, "primary"),
    }
}

fn parse_role(fields: &Map<String, Value>) -> ExternalRole {
    ExternalRole {
        value: get_string(fields, "value"),
        kind: get_string(fields, "type"),
        display: get_string(fields, "display"),
        primary: get_bool(fields, "primary"),
    }
}

fn parse_photo(fields: &Map<String, Value>) -> Photo {
    Photo {
        value: get_string(fields, "value"),
        kind: get_string(fields, "type"),
        display: get_string(fields, "display"),
        primary: get_bool(fields, "primary"),
    }
}

fn parse_address(fields: &Map<String, Value>) -> PostalAddress {
    PostalAddress {
        formatted: get_string(fields, "formatted"),
        street: get_string(fields, "streetAddress"),
        locality: get_string(fields, "locality"),
        region: get_string(fields, "region"),
        postal_code: get_string(fields, "postalCode"),
        country: get_string(fields, "country"),
        kind: get_string(fields, "type"),
        primary: get_bool(fields, "primary"),
    }
}
