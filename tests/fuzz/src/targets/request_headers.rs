//! Fuzzes the `Content-Type`, `Content-Encoding` and `Idempotency-Key` headers.

use http::header::{CONTENT_ENCODING, CONTENT_TYPE};
use http::{HeaderMap, HeaderName, HeaderValue};
use woad_http::idempotency::IdempotencyKey;
use woad_http::media_type::MediaType;

use crate::Target;

pub(super) const TARGET: Target = Target {
    name: "request_headers",
    run: target,
    seeds: || {
        crate::text_seeds(&[
            "application/json; charset=utf-8\nidentity\nkey-1",
            "application/scim+json\n\nk",
            "application/x-www-form-urlencoded;charset=\"UTF-8\"; x=y\ngzip\n",
        ])
    },
    dictionary: &[
        "application/json",
        "application/scim+json",
        ";",
        "charset=",
        "utf-8",
        "utf-7",
        "\"",
        ",",
        "identity",
        "\n",
        " ",
    ],
    rounds: 20_000,
};

/// The input is three lines: the content type, the content encoding and the idempotency key.
pub fn target(data: &[u8]) {
    let mut headers = HeaderMap::new();
    let names = [CONTENT_TYPE, CONTENT_ENCODING, HeaderName::from_static("idempotency-key")];
    for (name, line) in names.into_iter().zip(data.split(|byte| *byte == b'\n')) {
        if let (false, Ok(value)) = (line.is_empty(), HeaderValue::from_bytes(line)) {
            headers.insert(name, value);
        }
    }
    for (media, names) in [
        (MediaType::Form, &["application/x-www-form-urlencoded"][..]),
        (MediaType::Json, &["application/json"]),
        (MediaType::Scim, &["application/scim+json", "application/json"]),
    ] {
        if media.check(&headers).is_ok() {
            let content_type =
                headers[CONTENT_TYPE].to_str().expect("an accepted content type must be text").to_ascii_lowercase();
            assert!(
                names.iter().any(|name| content_type
                    .split(';')
                    .next()
                    .is_some_and(|content_type| content_type.trim() == *name)),
                "{content_type}"
            );
            let parameters = content_type.split(';').map(str::trim);
            assert!(!parameters.into_iter().any(|parameter| parameter == "charset=utf-7"), "{content_type}");
        }
    }
    if let Ok(Some(key)) = IdempotencyKey::from_request(&headers, "vo", "robot", "/x", b"") {
        let value = headers["idempotency-key"].as_bytes();
        assert!((1..=255).contains(&value.len()) && value.iter().all(u8::is_ascii_graphic));
        drop(key);
    }
}
