//! Table rendering of users.

use serde_json::{Value, json};
use woad_attribute_certificates::Name;

use crate::commands::labels::written;
use crate::table::{self, cell, is, list};

const FIELDS: [(&str, &str); 23] = [
    ("id", "id"),
    ("user name", "user_name"),
    ("name", "name"),
    ("status", "status"),
    ("ends", "end_time_ms"),
    ("authorities", "authorities"),
    ("service account", "service_account"),
    ("e-mail", "emails"),
    ("identity source", "identity_manager"),
    ("fields from source", "managed_fields"),
    ("external id", "external_id"),
    ("affiliation", "affiliation"),
    ("employment", "enterprise"),
    ("roles", "roles"),
    ("entitlements", "entitlements"),
    ("attributes", "attributes"),
    ("labels", "labels"),
    ("certificates", "certificates"),
    ("certificate expiry", "certificate_ends_ms"),
    ("SSH keys", "ssh_keys"),
    ("linked", "linked"),
    ("groups", "groups"),
    ("created", "created_ms"),
];

/// Returns the user's display name: the full name if one was given, otherwise the given and family names.
pub(super) fn name(user: &Value) -> String {
    let part = |pointer: &str| user.pointer(pointer).and_then(Value::as_str).unwrap_or_default();
    let whole = [part("/display_name"), part("/name/formatted")].into_iter().find(|whole| !whole.is_empty());
    whole.map_or_else(|| format!("{} {}", part("/name/given"), part("/name/family")).trim().to_owned(), str::to_owned)
}

fn members(user: &Value, member: &str, name: &str) -> Vec<String> {
    list(user, member).iter().map(|object| cell(object, name)).collect()
}

/// Formats the subjects of a user's certificates in both common DN notations.
fn certificates(user: &Value) -> Vec<String> {
    let both = |subject: String| match Name::parse(&subject) {
        Ok(name) => format!("{subject} ({name})"),
        Err(_) => subject,
    };
    members(user, "certificates", "subject").into_iter().map(both).collect()
}

fn linked(user: &Value) -> Vec<String> {
    let account = |one: &Value| ["kind", "issuer", "subject"].map(|name| cell(one, name)).join(" ");
    list(user, "linked").iter().map(account).collect()
}

/// Formats the enterprise attributes that are set, each with its name.
fn enterprise(user: &Value) -> String {
    let fields = user.get("enterprise").and_then(Value::as_object).into_iter().flatten();
    let set = fields.filter_map(|(name, value)| Some((name, value.as_str().filter(|text| !text.is_empty())?)));
    set.map(|(name, text)| format!("{}: {text}", name.replace('_', " "))).collect::<Vec<_>>().join(" · ")
}

fn status(user: &Value) -> String {
    let status = cell(user, "status");
    if is(user, "missing_at_source") {
        format!("{status}, but blocked: missing at the identity source")
    } else {
        status
    }
}

/// Builds a user's row in a list.
pub(super) fn row(user: &Value) -> Vec<String> {
    let first = members(user, "emails", "value").into_iter().next().unwrap_or_else(|| "-".to_owned());
    vec![cell(user, "user_name"), cell(&json!({ "name": name(user) }), "name"), status(user), first]
}

/// Builds a user's row with the additional columns of wide output.
pub(super) fn wide_row(user: &Value) -> Vec<String> {
    let more = ["affiliation", "end_time_ms", "created_ms", "id"].map(|name| cell(user, name));
    let authorities = authorities(user);
    let authorities = if authorities.is_empty() { "-".to_owned() } else { authorities };
    [row(user), vec![authorities], more.to_vec()].concat()
}

fn authorities(user: &Value) -> String {
    ["administrator", "reader"].into_iter().filter(|name| is(user, name)).collect::<Vec<_>>().join(" ")
}

/// Renders all fields of a user, one per line.
pub(super) fn table(user: &Value) -> String {
    let mut shown = user.clone();
    if let Some(fields) = shown.as_object_mut() {
        for (member, value) in [
            ("name", json!(name(user))),
            ("status", json!(status(user))),
            ("authorities", json!(authorities(user))),
            ("service_account", if is(user, "service_account") { json!(true) } else { Value::Null }),
            ("emails", json!(members(user, "emails", "value").join(" "))),
            ("enterprise", json!(enterprise(user))),
            ("roles", json!(members(user, "roles", "value").join(" · "))),
            ("entitlements", json!(members(user, "entitlements", "value").join(" · "))),
            ("attributes", json!(written(user, "attributes").join(" "))),
            ("labels", json!(written(user, "labels").join(" "))),
            ("certificates", json!(certificates(user).join(" · "))),
            ("ssh_keys", json!(members(user, "ssh_keys", "fingerprint").join(" "))),
            ("linked", json!(linked(user).join(" · "))),
            ("groups", json!(members(user, "groups", "full_name").join(" "))),
        ] {
            fields.insert(member.to_owned(), value);
        }
    }
    table::fields(&shown, &FIELDS)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_person_is_shown_a_line_a_field() {
        let user = json!({
            "id": "1", "user_name": "alice", "status": "active", "administrator": true, "service_account": false,
            "name": {"given": "Alice", "family": "Doe"}, "emails": [{"value": "a@example.org"}],
            "enterprise": {"employee_number": "7", "cost_center": "", "department": "IT"}, "roles": [{"value": "a b"}],
            "labels": [{"prefix": "hr.cern", "name": "status", "value": "ok"}, {"prefix": "", "name": "x", "value": ""}],
            "certificates": [{"subject": "CN=Zo\u{eb},C=IT"}],
            "linked": [{"kind": "oidc", "issuer": "https://idp", "subject": "1"}],
            "groups": [{"full_name": "a"}, {"full_name": "a/b"}],
        });
        let expected = "id            1\nuser name     alice\nname          Alice Doe\nstatus        active\n\
            authorities   administrator\ne-mail        a@example.org\n\
            employment    employee number: 7 · department: IT\nroles         a b\nlabels        hr.cern/status=ok x\n\
            certificates  CN=Zo\u{eb},C=IT (/C=IT/CN=Zo\u{eb})\n\
            linked        oidc https://idp 1\ngroups        a a/b\n";
        assert_eq!(table(&user), expected);
    }
}
