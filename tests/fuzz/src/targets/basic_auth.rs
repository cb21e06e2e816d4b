//! Fuzzes client credentials in the `Authorization` header and the form body.

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use http::header::AUTHORIZATION;
use http::{HeaderMap, HeaderValue};
use woad_http::{Credentials, Form};

use crate::Target;

pub(super) const TARGET: Target = Target {
    name: "basic_auth",
    run: target,
    seeds: || {
        crate::text_seeds(&[
            "Basic YTpi\n",
            "basic aG9zdCUzQXNlLm9yZzp4JTJCeSt6\nclient_id=host%3Ase.org",
            "\nclient_id=a&client_secret=b",
            "Bearer abc\nclient_id=a",
        ])
    },
    dictionary: &[
        "Basic ",
        "YTpi",
        "OmI=",
        "=",
        "\n",
        "client_id=",
        "&client_secret=",
        "client_assertion=",
        " ",
        "%3A",
    ],
    rounds: 15_000,
};

/// The input is a line with the header value, followed by a form body. Checks that accepted credentials belong to one
/// client and come from one source.
pub fn target(data: &[u8]) {
    let newline_index = data.iter().position(|byte| *byte == b'\n').unwrap_or(data.len());
    let header = &data[..newline_index];
let body = data.get(newline_index + 1..).unwrap_or_default();
    let Ok(form) = Form::parse(body) else { return };
    let mut headers = HeaderMap::new();
    if !header.is_empty() {
        let Ok(value) = HeaderValue::from_bytes(header) else { return };
        headers.insert(AUTHORIZATION, value);
    }
    let Ok(credentials) = Credentials::from_request(&headers, &form) else { return };
    let credential_chars = || credentials.client_id.chars().chain(credentials.secret.iter().flat_map(|secret| secret.chars()));
    assert!(!credentials.client_id.is_empty() && !credential_chars().any(char::is_control));
    assert!(form.get("client_id").is_none_or(|id| id == credentials.client_id), "a request must name only one client");
    if header.is_empty() {
        assert_eq!(credentials.secret.as_deref(), form.get("client_secret"));
    } else {
        assert!(form.get("client_secret").is_none(), "the secret must not be in both the header and the form");
        let encoded = credentials
            .secret
            .iter()
            .fold(form_encode(&credentials.client_id), |id, secret| format!("{id}:{}", self::form_encode(secret)));
        let value = HeaderValue::from_str(&format!("Basic {}", BASE64_STANDARD.encode(encoded))).expect("ASCII");
        headers.insert(AUTHORIZATION, value);
        if headers[AUTHORIZATION].len() <= woad_http::limits::MAX_BASIC_BYTES {
            let again = Credentials::from_request(&headers, &form).ok().map(|again| (again.client_id, again.secret));
            assert_eq!(
                again,
                Some((credentials.client_id, credentials.secret)),
                "credentials must survive a round trip"
            );
        }
    }
}

fn form_encode(text: &str) -> String {
    url::form_urlencoded::byte_serialize(text.as_bytes()).collect()
}
