//! Reports the attributes of SCIM resources that are not imported. Every attribute that has a value is reported unless
//! it is listed here.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::{ENTERPRISE_SCHEMA, INDIGO_GROUP_SCHEMA, INDIGO_SCHEMA, get_str};
use crate::import::ImportPlan;
use crate::import::plan::prune_empty;

const MULTI_VALUED: &str = "value type primary display";
const REFERENCE: &str = "value type display displayName $ref";

/// The attributes that are imported, reported elsewhere, or only describe others, by the name of their resource type
/// or parent attribute.
const KNOWN_ATTRIBUTES: [(&str, &str); 21] = [
    (
        "Users",
        "schemas id externalId meta userName active name displayName nickName profileUrl title userType \
         preferredLanguage locale timezone emails phoneNumbers photos roles entitlements addresses groups",
    ),
    ("Groups", "schemas id externalId meta displayName members"),
    ("name", "givenName familyName middleName honorificPrefix honorificSuffix formatted"),
    ("emails", MULTI_VALUED),
    ("phoneNumbers", MULTI_VALUED),
    ("photos", MULTI_VALUED),
    ("roles", MULTI_VALUED),
    ("entitlements", MULTI_VALUED),
    ("addresses", "formatted streetAddress locality region postalCode country type primary"),
    ("groups", REFERENCE),
    ("members", REFERENCE),
    ("manager", REFERENCE),
    (ENTERPRISE_SCHEMA, "employeeNumber costCenter organization division department manager"),
    (
        INDIGO_SCHEMA,
        "endTime affiliation serviceAccount attributes labels aupSignatureTime certificates sshKeys oidcIds samlIds \
         authorities",
    ),
    (INDIGO_GROUP_SCHEMA, "description parentGroup labels"),
    ("attributes", "name value"),
    ("labels", "prefix name value"),
    (
        "certificates",
        "subjectDn issuerDn pemEncodedCertificate display primary created lastModified hasProxyCertificate \
         proxyExpirationTime",
    ),
    ("sshKeys", "value display primary fingerprint created lastModified"),
    ("oidcIds", "issuer subject"),
    ("samlIds", "idpId attributeId userId"),
];

/// The known attributes that are one object. The others that have sub-attributes are lists of objects.
const OBJECTS: [&str; 5] = ["name", "manager", ENTERPRISE_SCHEMA, INDIGO_SCHEMA, INDIGO_GROUP_SCHEMA];
/// The maximum number of resources that a report line names.
const MAX_LISTED_RESOURCES: usize = 10;

/// Returns whether a known attribute has a type that the importer reads.
fn is_readable(parent: &str, name: &str, value: &Value) -> bool {
    match name {
        "schemas"
        | "meta"
        | "parentGroup"
        | "created"
        | "lastModified"
        | "hasProxyCertificate"
        | "proxyExpirationTime" => true,
        "active" | "primary" | "serviceAccount" => {
            value.is_boolean() || value.as_str().is_some_and(|text| text.to_lowercase().parse::<bool>().is_ok())
        }
        "authorities" => value.is_array(),
        _ if KNOWN_ATTRIBUTES.contains(&(name, MULTI_VALUED)) => {
            value.as_array().is_some_and(|entries| entries.iter().all(|entry| !get_str(entry, "value").is_empty()))
        }
        "name" if parent != "Users" => value.is_string(),
        _ if OBJECTS.contains(&name) => value.is_object(),
        _ if KNOWN_ATTRIBUTES.iter().any(|(known, _)| *known == name) => {
            value.as_array().is_some_and(|entries| entries.iter().all(Value::is_object))
        }
        _ => value.is_string(),
    }
}

/// Adds the paths of the unknown and unreadable attributes within a value. `parent` is the name of the value itself.
fn collect_unknown(value: &Value, parent: &str, path: &str, unknown: &mut BTreeSet<String>) {
    let Some((_, known)) = KNOWN_ATTRIBUTES.iter().find(|(name, _)| *name == parent) else { return };
    let schemas: &[&str] = match parent {
        "Users" => &[ENTERPRISE_SCHEMA, INDIGO_SCHEMA],
        "Groups" => &[INDIGO_GROUP_SCHEMA],
        _ => &[],
    };
    let objects = value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice).iter();
    for (name, value) in objects.filter_map(Value::as_object).flatten() {
        match known.split(' ').chain(schemas.iter().copied()).find(|known| known.eq_ignore_ascii_case(name)) {
            Some(known) if is_readable(parent, known, value) => {
                collect_unknown(value, known, &format!("{path}{known}."), unknown);
            }
            _ if !prune_empty(&mut value.clone()) => {}
            Some(known) => drop(unknown.insert(format!("{path}{known}, which has an unexpected form"))),
            None => drop(unknown.insert(format!("{path}{name}"))),
        }
    }
}

/// Reports the unknown attributes of the resources of one type, without their values.
pub(super) fn report(plan: &mut ImportPlan, resource_type: &str, resources: &[Value]) {
    let name_attribute = if resource_type == "Users" { "userName" } else { "displayName" };
    let mut holders: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    for resource in resources {
        let mut unknown = BTreeSet::new();
        collect_unknown(resource, resource_type, "", &mut unknown);
        for path in unknown {
            holders.entry(path).or_default().push(get_str(resource, name_attribute));
        }
    }
    for (path, mut names) in holders {
        let more = names.split_off(names.len().min(MAX_LISTED_RESOURCES)).len();
        let label = if more == 0 { names.join(", ") } else { format!("{} and {more} more", names.join(", ")) };
        plan.reject((resource_type, &label), format!("the attribute {path}"));
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use serde_json::json;

    use super::*;
    use crate::import::ImportReport;

    #[test]
    fn known_attribute_of_another_type_is_reported() {
        let user = json!({
            "userName": "kai", "active": 1, "roles": ["admin"], "name": "Kai", "title": null,
            INDIGO_SCHEMA: { "endTime": 5, "labels": [{ "name": "a" }] },
        });
        let mut unknown = BTreeSet::new();
        collect_unknown(&user, "Users", "", &mut unknown);
        let names: Vec<_> =
            unknown.iter().filter_map(|line| line.strip_suffix(", which has an unexpected form")).collect();
        assert_eq!((names, unknown.len()), (vec!["active", "name", "roles", &format!("{INDIGO_SCHEMA}.endTime")], 4));
    }

    proptest! {
        #[test]
        fn unknown_attribute_is_reported_without_its_value(
            pointer in prop::sample::select(vec![String::new(), "/NAME".into(), "/emails/0".into(), format!("/{INDIGO_SCHEMA}")]),
            name in "new[A-Za-z]{1,12}",
            value in prop::sample::select(vec![json!("s3cret"), json!(["s3cret"]), json!({ "a": "s3cret" }), json!(false)]),
        ) {
            let mut user = json!({ "userName": "kai", "NAME": {}, "emails": [{ "value": "a" }], INDIGO_SCHEMA: {}, "ims": [] });
            user.pointer_mut(&pointer).unwrap()[&name] = value;
            let mut plan = ImportPlan::default();
            report(&mut plan, "Users", &[user]);
            let dry_run = false;
            let report = ImportReport::render(&plan.report.sort_and_serialize(dry_run));
            let is_only_line = report.matches("not imported:").count() == 1;
            prop_assert!(is_only_line && report.contains(&format!("{name}\n")) && !report.contains("s3cret"), "{}", report);
        }
    }
}
