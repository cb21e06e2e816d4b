//! Fuzzes the `If-Match` and `If-None-Match` headers of SCIM requests.

use http::header::{IF_MATCH, IF_NONE_MATCH};
use http::{HeaderMap, HeaderValue};
use woad_scim::fuzz::check_preconditions;

use crate::Target;

pub(super) const TARGET: Target = Target {
    name: "scim_conditions",
    run: target,
    seeds: || crate::text_seeds(&["W/\"42\"\n", "\n\"42\", W/\"7\"", "*\n*", ", ,\"42\"\nW/\"\""]),
    dictionary: &["W/", "\"", "42", "*", ",", " ", "\n", "w/"],
    rounds: 20_000,
};

/// The input is two lines: `If-Match` and `If-None-Match`. Checks that a change is allowed only if the requested entity
/// tag is the resource's.
pub fn target(data: &[u8]) {
    let mut lines = data.splitn(2, |byte| *byte == b'\n');
    let mut headers = HeaderMap::new();
    for name in [IF_MATCH, IF_NONE_MATCH] {
        let line = lines.next().unwrap_or_default();
        if let (false, Ok(value)) = (line.is_empty(), HeaderValue::from_bytes(line)) {
            headers.insert(name, value);
        }
    }
    let mentions_tag = |name| {
        headers
            .get(name)
            .and_then(|value: &HeaderValue| value.to_str().ok())
            .map(|text| text.contains('*') || text.contains("\"42\""))
    };
    match check_preconditions(&headers, 42) {
        Some(true) => assert!(mentions_tag(&IF_MATCH) != Some(false), "If-Match passed with a different ETag"),
        Some(false) => assert!(!headers.is_empty(), "a precondition failed although none was sent"),
        None => {}
    }
}
