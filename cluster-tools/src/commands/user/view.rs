//! Table rendering of users.

use serde_json::{Value, json};
use woad_attribute_certificates::X500Name;

use crate::commands::cluster::doctor::wall_clock_ms;
use crate::commands::labels::format_labels;
use crate::table::{self, array_field, format_cell, is_true};

const USER_FIELDS: [(&str, &str); 25] = [
    ("id", "id"),
    ("user name", "user_name"),
    ("name", "name"),
    ("status", "status"),
    ("expires", "end_time_ms"),
    ("authorities", "authorities"),
    ("service account", "service_account"),
    ("email", "emails"),
    ("identity source", "identity_manager"),
    ("fields from source", "managed_fields"),
    ("external ID", "external_id"),
    ("affiliation", "affiliation"),
    ("home organisation", "home_organization"),
    ("employment", "enterprise"),
    ("roles", "roles"),
    ("entitlements", "entitlements"),
    ("attributes", "attributes"),
    ("labels", "labels"),
    ("certificates", "certificates"),
    ("certificate expiry", "certificate_ends_ms"),
    ("stored proxies", "stored_proxies"),
    ("SSH keys", "ssh_keys"),
    ("linked", "linked"),
    ("groups", "groups"),
    ("created", "created_ms"),
];

/// Returns the user's display name: the full name if one was given, otherwise the given and family names.
pub(super) fn format_name(user: &Value) -> String {
    let text_at = |pointer: &str| user.pointer(pointer).and_then(Value::as_str).unwrap_or_default();
    let full_name =
        [text_at("/display_name"), text_at("/name/formatted")].into_iter().find(|full_name| !full_name.is_empty());
    full_name.map_or_else(
        || format!("{} {}", text_at("/name/given"), text_at("/name/family")).trim().to_owned(),
        str::to_owned,
    )
}

fn collect_values(user: &Value, key: &str, name: &str) -> Vec<String> {
    array_field(user, key).iter().map(|object| format_cell(object, name)).collect()
}

/// Formats the subjects of a user's certificates in both common DN notations.
fn format_certificates(user: &Value) -> Vec<String> {
    let format_subject = |subject: String| match X500Name::parse(&subject) {
        Ok(name) => format!("{subject} ({name})"),
        Err(_) => subject,
    };
    collect_values(user, "certificates", "subject").into_iter().map(format_subject).collect()
}

fn format_stored_proxies(user: &Value) -> Vec<String> {
    let format_proxy = |proxy: &Value| {
        let [subject, issuer, expiry] = ["subject", "issuer", "expires_ms"].map(|name| format_cell(proxy, name));
        format!("{subject} (issuer {issuer}) until {expiry}")
    };
    array_field(user, "stored_proxies").iter().map(format_proxy).collect()
}

fn format_linked_accounts(user: &Value) -> Vec<String> {
    let format_account = |entry: &Value| ["kind", "issuer", "subject"].map(|name| format_cell(entry, name)).join(" ");
    array_field(user, "linked").iter().map(format_account).collect()
}

/// Formats the enterprise attributes that are set, each with its name.
fn format_enterprise(user: &Value) -> String {
    let fields = user.get("enterprise").and_then(Value::as_object).into_iter().flatten();
    let non_empty = fields.filter_map(|(name, value)| Some((name, value.as_str().filter(|text| !text.is_empty())?)));
    non_empty.map(|(name, text)| format!("{}: {text}", name.replace('_', " "))).collect::<Vec<_>>().join(" · ")
}

fn format_status(user: &Value) -> String {
    let status = format_cell(user, "status");
    let end_time_ms = user.get("end_time_ms").and_then(Value::as_u64).unwrap_or_default();
    if is_true(user, "missing_at_source") {
        format!("{status}, but blocked: missing at the identity source")
    } else if status == "active" && (1..=wall_clock_ms()).contains(&end_time_ms) {
        "active, but expired".to_owned()
    } else {
        status
    }
}

/// Builds a user's row in a list.
pub(super) fn build_row(user: &Value) -> Vec<String> {
    let first = collect_values(user, "emails", "value").into_iter().next().unwrap_or_else(|| "-".to_owned());
    vec![
        format_cell(user, "user_name"),
        format_cell(&json!({ "name": format_name(user) }), "name"),
        format_status(user),
        first,
    ]
}

/// Builds a user's row with the additional columns of wide output.
pub(super) fn build_wide_row(user: &Value) -> Vec<String> {
    let details = ["affiliation", "end_time_ms", "created_ms", "id"].map(|name| format_cell(user, name));
    let authorities = format_authorities(user);
    let authorities = if authorities.is_empty() { "-".to_owned() } else { authorities };
    [build_row(user), vec![authorities], details.to_vec()].concat()
}

fn format_authorities(user: &Value) -> String {
    ["administrator", "reader"].into_iter().filter(|name| is_true(user, name)).collect::<Vec<_>>().join(" ")
}

/// Renders all fields of a user, one per line.
pub(super) fn render_user(user: &Value) -> String {
    let mut display = user.clone();
    if let Some(fields) = display.as_object_mut() {
        for (key, value) in [
            ("name", json!(format_name(user))),
            ("status", json!(format_status(user))),
            ("authorities", json!(format_authorities(user))),
            ("service_account", if is_true(user, "service_account") { json!(true) } else { Value::Null }),
            ("emails", json!(collect_values(user, "emails", "value").join(" "))),
            ("enterprise", json!(format_enterprise(user))),
            ("roles", json!(collect_values(user, "roles", "value").join(" · "))),
            ("entitlements", json!(collect_values(user, "entitlements", "value").join(" · "))),
            ("attributes", json!(format_labels(user, "attributes").join(" "))),
            ("labels", json!(format_labels(user, "labels").join(" "))),
            ("certificates", json!(format_certificates(user).join(" · "))),
            ("stored_proxies", json!(format_stored_proxies(user).join(" · "))),
            ("ssh_keys", json!(collect_values(user, "ssh_keys", "fingerprint").join(" "))),
            ("linked", json!(format_linked_accounts(user).join(" · "))),
            ("groups", json!(collect_values(user, "groups", "full_name").join(" "))),
        ] {
            fields.insert(key.to_owned(), value);
        }
    }
    table::render_key_values(&display, &USER_FIELDS)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn status_mentions_a_past_end_time() {
        let status = |end_time_ms: u64| format_status(&json!({ "status": "active", "end_time_ms": end_time_ms }));
        assert_eq!([0, 1, u64::MAX].map(status), ["active", "active, but expired", "active"]);
    }

    #[test]
    fn user_is_shown_one_field_per_line() {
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
            authorities   administrator\nemail         a@example.org\n\
            employment    employee number: 7 · department: IT\nroles         a b\nlabels        hr.cern/status=ok x\n\
            certificates  CN=Zo\u{eb},C=IT (/C=IT/CN=Zo\u{eb})\n\
            linked        oidc https://idp 1\ngroups        a a/b\n";
        assert_eq!(render_user(&user), expected);
    }
}
