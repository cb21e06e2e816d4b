//! Reports the attributes of SCIM resources that are not imported. Every attribute that has a value is reported unless
//! it is listed here.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::{ENTERPRISE_SCHEMA, INDIGO_GROUP_SCHEMA, INDIGO_SCHEMA};
use crate::import::ImportPlan;
use crate::import::plan::prune_empty;
use crate::units::pluralise;

const MULTI_VALUED: &str = "value type primary display";
const REFERENCE: &str = "value type display displayName $ref";

/// The attributes that are imported or derived from others, by the name of their resource type or parent attribute.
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
        "endTime affiliation serviceAccount attributes labels aupSignatureTime certificates sshKeys oidcIds samlIds",
    ),
    (INDIGO_GROUP_SCHEMA, "description parentGroup"),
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

/// Adds the paths of the unknown attributes within a value. `parent` is the name of the value itself.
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
            Some(known) => collect_unknown(value, known, &format!("{path}{known}."), unknown),
            None => unknown.extend(prune_empty(&mut value.clone()).then(|| format!("{path}{name}"))),
        }
    }
}

/// Reports the unknown attributes of the resources of one type, without their values.
pub(super) fn report(plan: &mut ImportPlan, resource_type: &str, resources: &[Value]) {
    let mut counts: BTreeMap<String, usize> = BTreeMap::new();
    for resource in resources {
        let mut unknown = BTreeSet::new();
        collect_unknown(resource, resource_type, "", &mut unknown);
        for path in unknown {
            *counts.entry(path).or_default() += 1;
        }
    }
    for (path, count) in counts {
        plan.reject((resource_type, &pluralise(count, "resource")), format!("the attribute {path}"));
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use serde_json::json;

    use super::*;
    use crate::import::ImportReport;

    proptest! {
        #[test]
        fn unknown_attribute_is_reported_without_its_value(
            pointer in prop::sample::select(vec![String::new(), "/NAME".into(), "/emails/0".into(), format!("/{INDIGO_SCHEMA}")]),
            name in "new[A-Za-z]{1,12}",
            value in prop::sample::select(vec![json!("s3cret"), json!(["s3cret"]), json!({ "a": "s3cret" }), json!(false)]),
        ) {
            let mut user = json!({ "userName": "kai", "NAME": {}, "emails": [{}], INDIGO_SCHEMA: {}, "ims": [] });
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
