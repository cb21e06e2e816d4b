//! Fuzzes the form parser (`application/x-www-form-urlencoded`) against the parser of the `url` crate.

use woad_http::form::{Form, parse_pairs};

use crate::Target;

pub(super) const TARGET: Target = Target {
    name: "form",
    run: target,
    seeds: || {
        crate::text_seeds(&[
            "grant_type=client_credentials&scope=openid+profile&client_id=a%3Ab",
            "a=1+2%2B3&b=%C3%A9&empty=&flag&resource=x&resource=y&=z",
            "a=1&a=2",
            "audience=a&audience=b&x=%E2%82%AC",
        ])
    },
    dictionary: &[
        "&",
        "=",
        "+",
        "%",
        "%00",
        "%26",
        "%3D",
        "%C3%A9",
        "%FF",
        "%ED%A0%80",
        "a=",
        "resource=",
        "&&",
        "%25",
        ";",
    ],
    rounds: 20_000,
};

/// Checks that arbitrary bytes are either rejected, or parsed as the URL standard specifies.
pub fn target(data: &[u8]) {
    let Ok(parsed_pairs) = parse_pairs(data) else {
        assert!(Form::parse(data).is_err(), "input that does not parse as pairs must not parse as a form");
        return;
    };
    let reference_pairs: Vec<(String, String)> = url::form_urlencoded::parse(data).into_owned().collect();
    assert_eq!(parsed_pairs, reference_pairs, "the parser must agree with the url crate");
    let Ok(form) = Form::parse(data) else { return };
    for (name, value) in &parsed_pairs {
        assert!(!name.chars().chain(value.chars()).any(char::is_control), "a form must contain no control characters");
        let field_values = form.get_all(name);
        assert_eq!(form.get(name), field_values.first().copied());
        assert!(
            field_values.len() <= 1 || ["resource", "audience"].contains(&name.as_str()),
            "{name} must occur only once"
        );
        assert!(value.is_empty() || field_values.contains(&value.as_str()));
    }
}
