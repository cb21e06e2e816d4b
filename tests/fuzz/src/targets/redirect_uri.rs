//! Fuzzes redirect URI matching. The URI in a request must equal a registered one, or be a loopback URI that differs
//! only in its port (RFC 8252 §7.3). A slow reference implementation, based on a URL parser, checks the result.

use url::{Host, Url};
use woad_identity::fuzz::match_redirect_uri;

use crate::Target;

pub(super) const TARGET: Target = Target {
    name: "redirect_uri",
    run: target,
    seeds: || {
        crate::text_seeds(&[
            "https://rp.example/cb\nhttps://rp.example/cb",
            "http://127.0.0.1/cb\nhttp://127.0.0.1:8080/cb",
            "http://[::1]:7/cb?x=1\nhttp://[::1]:65535/cb?x=1",
            "http://127.0.0.1:80/\nhttp://127.0.0.1/",
            "com.example.app:/cb\ncom.example.app:/cb/",
        ])
    },
    dictionary: &[
        "http://127.0.0.1",
        "http://[::1]",
        ":8080",
        ":080",
        ":0",
        "@",
        "/",
        "?",
        "#",
        "\\",
        "%2f",
        "evil.example",
        "https://",
        "\n",
        ":65536",
        "..",
        "/cb",
    ],
    rounds: 20_000,
};

fn is_allowed_by_reference(registered: &str, sent: &str) -> bool {
    if registered == sent {
        return true;
    }
    let (Ok(mut registered_url), Ok(mut other)) = (Url::parse(registered), Url::parse(sent)) else { return false };
    let is_loopback = |url: &Url| match url.host() {
        Some(Host::Ipv4(address)) => address.to_string() == "127.0.0.1",
        Some(Host::Ipv6(address)) => address.is_loopback(),
        _ => false,
    };
    let is_http_loopback =
        |url: &Url| url.scheme() == "http" && is_loopback(url) && url.username().is_empty() && url.password().is_none();
    is_http_loopback(&registered_url)
        && is_http_loopback(&other)
        && registered_url.set_port(None).is_ok()
        && other.set_port(None).is_ok()
        && registered_url == other
}

/// The input is two lines: the registered URI and the URI in the request.
pub fn target(data: &[u8]) {
    let Some((registered, sent)) = crate::as_utf8(data).and_then(|text| text.split_once('\n')) else { return };
    let registered_uris = [registered.to_owned()];
    let matched = match_redirect_uri(&registered_uris, sent);
    if matched.is_some() {
        assert!(
            is_allowed_by_reference(registered, sent),
            "{sent:?} differs from {registered:?} in more than the port"
        );
    }
    assert!(registered != sent || matched.is_some(), "an identical URI must match");
}
