//! Reports the members of an export that are not imported and differ from Keycloak's defaults. `members.txt` lists the
//! known ones.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use serde_json::Value;

use crate::import::plan::prune_empty;
use crate::import::{ImportPlan, RowVerdict};

/// The entries of `members.txt`, by kind of object.
static KNOWN_MEMBERS: LazyLock<BTreeMap<&str, Vec<&str>>> = LazyLock::new(|| {
    let mut members: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    let mut kind = "";
    for line in include_str!("members.txt").lines().filter(|line| !line.starts_with('#')) {
        match line.strip_prefix('[').and_then(|line| line.strip_suffix(']')) {
            Some(next_kind) => kind = next_kind,
            None => members.entry(kind).or_default().extend(line.split_whitespace()),
        }
    }
    members
});

/// Formats a value as `members.txt` writes it. Returns `None` if it is empty.
fn format_value(value: &Value) -> Option<String> {
    let mut value = value.clone();
    // Some attributes hold JSON as text.
    (prune_empty(&mut value) && value != "{}").then(|| match &value {
        Value::String(text) => text.replace(' ', "_"),
        Value::Array(items) => items.iter().filter_map(format_value).collect::<Vec<_>>().join(","),
        other => other.to_string(),
    })
}

/// Returns the verdict on a member, or `None` if it needs no report.
fn judge_member(kind: &str, name: &str, value: &Value) -> Option<RowVerdict> {
    let is_match = |pattern: &str| pattern.strip_suffix('*').map_or(pattern == name, |prefix| name.starts_with(prefix));
    let mut entries = KNOWN_MEMBERS.get(kind).into_iter().flatten();
    let Some(entry) = entries.find(|entry| entry.trim_start_matches('!').split('=').next().is_some_and(is_match))
    else {
        return format_value(value).map(|_| RowVerdict::NotCarried);
    };
    let (_, defaults) = entry.split_once('=')?;
    format_value(value).filter(|value| defaults.split('|').all(|default| default != value))?;
    Some(if entry.starts_with('!') { RowVerdict::Urgent } else { RowVerdict::Altered })
}

/// The omissions of an import, each with the names of the objects that it affects. A realm can have many users, so they
/// share one line.
#[derive(Default)]
pub(super) struct Omissions(BTreeMap<(RowVerdict, &'static str, String), BTreeSet<String>>);

impl Omissions {
    pub(super) fn add(&mut self, verdict: RowVerdict, kind: &'static str, object_name: &str, reason: String) {
        self.0.entry((verdict, kind, reason)).or_default().insert(object_name.to_owned());
    }

    /// Adds the members of an object. It never adds their values, which may be secret.
    pub(super) fn check_members(&mut self, kind: &'static str, object_name: &str, object: &Value) {
        for (name, value) in object.as_object().into_iter().flatten() {
            let Some(verdict) = judge_member(kind, name, value) else { continue };
            let reason = match verdict {
                RowVerdict::NotCarried => format!("unknown member {name}"),
                RowVerdict::Urgent => format!("the restriction {name} is not imported, so Woad does not enforce it"),
                _ => format!("without {name}, which differs from Keycloak's default"),
            };
            self.add(verdict, kind, object_name, reason);
        }
    }

    pub(super) fn report(self, plan: &mut ImportPlan) {
        for ((verdict, kind, reason), names) in self.0 {
            plan.report_row(verdict, (kind, &Vec::from_iter(names).join(", ")), reason);
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use serde_json::json;

    use super::super::export::RealmExport;
    use super::super::plan_export;
    use super::*;
    use crate::import::ImportReport;

    #[test]
    fn known_member_is_reported_only_if_it_differs_from_its_default() {
        for (name, value, expected) in [
            ("verifyEmail", json!(false), None),
            ("verifyEmail", json!("true"), Some(RowVerdict::Urgent)),
            ("resetCredentialsFlow", json!("reset credentials"), None),
            ("eventsListeners", json!(["jboss-logging", "email"]), Some(RowVerdict::Altered)),
            ("localizationTexts", json!({ "en": {} }), None),
            ("otpPolicyDigits", json!(8), None),
            ("somethingNew", json!([]), None),
            ("somethingNew", json!(false), Some(RowVerdict::NotCarried)),
        ] {
            assert_eq!(judge_member("realm", name, &value), expected, "{name}: {value}");
        }
    }

    proptest! {
        #[test]
        fn unknown_member_is_reported_without_its_value(
            pointer in prop::sample::select(&[
                "", "/attributes", "/clients/0", "/clients/0/attributes", "/users/0", "/groups/0", "/groups/0/subGroups/0",
                "/identityProviders/0", "/identityProviders/0/config", "/roles/realm/0", "/clientScopes/0", "/components",
                "/clients/0/protocolMappers/0", "/clients/0/protocolMappers/0/config",
                "/components/org.keycloak.storage.UserStorageProvider/0",
                "/components/org.keycloak.storage.UserStorageProvider/0/config",
            ][..]),
            name in "new[A-Za-z.]{1,12}",
            value in prop::sample::select(vec![json!("s3cret"), json!(["s3cret"]), json!({ "a": "s3cret" }), json!(0)]),
        ) {
            let mut realm = json!({
                "realm": "x", "attributes": {}, "users": [{ "username": "kai" }],
                "clients": [{
                    "clientId": "app", "attributes": {},
                    "protocolMappers": [{ "protocolMapper": "oidc-hardcoded-claim-mapper", "config": { "claim.name": "a" } }],
                }],
                "components": { "org.keycloak.storage.UserStorageProvider": [{ "name": "lab", "providerId": "ldap", "config": {} }] },
                "roles": { "realm": [{ "name": "editor" }] }, "clientScopes": [{ "name": "data" }],
                "groups": [{ "name": "a", "subGroups": [{ "name": "b" }] }],
                "identityProviders": [{ "alias": "google", "providerId": "google", "config": {} }],
            });
            realm.pointer_mut(pointer).unwrap()[&name] = value;
            let users = vec![("users".to_owned(), realm["users"].as_array().unwrap().clone())];
            let mut plan = plan_export(&RealmExport { realm, users, federated_count: 0 }, "x", "https://a.example/realms/x");
            let dry_run = false;
            let report = ImportReport::render(&plan.report.sort_and_serialize(dry_run));
            let expected = format!("unknown member {name}\n");
            prop_assert!(report.contains(&expected) && !report.contains("s3cret"), "{}", report);
        }
    }
}
