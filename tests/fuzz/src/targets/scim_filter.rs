//! Fuzzes SCIM filters, which are parsed, formatted, parsed again, and evaluated against users and groups.

use std::sync::OnceLock;

use serde_json::{Map, Value, json};
use woad_scim::fuzz::{FuzzResourceType, MAX_FILTER_BYTES, filter_matches, reformat_filter};

use crate::Target;

pub(super) const TARGET: Target = Target {
    name: "scim_filter",
    run: target,
    seeds: || {
        crate::text_seeds(&[
            r#"userName eq "ada" and (emails[type eq "work" and value co "@example.org"] or not (active eq true))"#,
            r#"urn:ietf:params:scim:schemas:core:2.0:User:name.familyName sw "L" or meta.lastModified gt "2026-01-01T00:00:00Z""#,
            r#"displayName pr and members.value eq "6ff87af9-4b38-4d1e-a1ea-2d6dd7d3bb0a""#,
            r#"title ne null or userName ew "\u0041\"" or externalId le "x" and groups pr"#,
            "not (not (not (userName pr)))",
            r#"urn:indigo-dc:scim:schemas:IndigoUser:sshKeys.fingerprint eq "a""#,
        ])
    },
    dictionary: &[
        "(", ")", "[", "]", "not (", " and ", " or ", "((((((((", "emails[", "\"", "\\u0000", "\\ud800", " eq ", " pr",
        "userName", "true", "null", "1e999", "password", "members", "$ref", ".",
    ],
    rounds: 6000,
};

fn sample_resources() -> &'static [(FuzzResourceType, Map<String, Value>); 4] {
    static RESOURCES: OnceLock<[(FuzzResourceType, Map<String, Value>); 4]> = OnceLock::new();
    RESOURCES.get_or_init(|| {
        let to_object = |value: Value| value.as_object().cloned().unwrap_or_default();
        let ada = json!({
            "userName": "ada", "active": true, "name": {"givenName": "Ada", "familyName": "Lovelace"}, "title": "",
            "emails": [{"value": "ada@example.org", "type": "work", "primary": true}, {"value": "a@x.org"}],
            "meta": {"created": "2026-01-01T00:00:00Z", "lastModified": "2026-02-01T00:00:00.5Z"},
            "urn:indigo-dc:scim:schemas:IndigoUser": {"affiliation": "x"},
        });
        let group = json!({"displayName": "cms", "members": [{"value": "6ff87af9-4b38-4d1e-a1ea-2d6dd7d3bb0a"}]});
        [
            (FuzzResourceType::User, to_object(ada)),
            (FuzzResourceType::User, Map::new()),
            (FuzzResourceType::Group, to_object(group)),
            (FuzzResourceType::Group, Map::new()),
        ]
    })
}

/// Checks that arbitrary text is either rejected, or a filter that survives a round trip and still matches the same
/// resources.
pub fn target(data: &[u8]) {
    let Some(text) = crate::as_utf8(data) else { return };
    let Some(formatted) = reformat_filter(text) else { return };
    // Fractional numbers may lose their last digit when parsed, and no attribute is compared with one.
    let is_fraction = |word: &str| word.parse::<f64>().is_ok() && word.parse::<i64>().is_err();
    if formatted.len() > MAX_FILTER_BYTES || formatted.split([' ', '(', ')', '[', ']']).any(is_fraction) {
        return;
    }
    assert_eq!(reformat_filter(&formatted).as_ref(), Some(&formatted), "a filter must survive a round trip");
    for (kind, resource) in sample_resources() {
        let is_match = filter_matches(*kind, text, resource);
        assert_eq!(filter_matches(*kind, &formatted, resource), is_match, "{formatted}");
        let negated = format!("not ({formatted})");
        if let (Some(is_match), Some(negated)) = (is_match, filter_matches(*kind, &negated, resource)) {
            assert_ne!(is_match, negated, "not ({formatted})");
        }
    }
}
