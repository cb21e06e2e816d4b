//! Fuzzes the parsers of the `Host` header and of issuer URLs.

use woad_identity::realms::realm::{HostName, Issuer};

use crate::Target;

pub(super) const TARGET: Target = Target {
    name: "host",
    run: target,
    seeds: || {
        crate::text_seeds(&[
            "vo.example.org",
            "vo.example.org:8443",
            "[2001:db8::1]:443",
            "127.0.0.1:80",
            "https://vo.example.org/",
            "http://localhost:8080",
        ])
    },
    dictionary: &[
        "[",
        "]",
        ":",
        "443",
        "xn--",
        "0x7f",
        "%25",
        "..",
        "-",
        "https://",
        "@",
        "/",
        "?",
        "::ffff:1.2.3.4",
        "\u{e9}",
        ".",
    ],
    rounds: 10_000,
};

/// Checks that a host has one canonical form, and that an issuer is a URL with a host and is preserved byte for byte.
pub fn target(data: &[u8]) {
    let Some(text) = crate::as_utf8(data) else { return };
    if let Ok(host) = HostName::parse(text) {
        assert_eq!(HostName::parse(host.as_str()).as_ref(), Ok(&host), "{host:?} must survive a round trip");
        assert_eq!(HostName::parse(&text.to_ascii_uppercase()).as_ref(), Ok(&host), "host names are case-insensitive");
        assert!(!host.as_str().contains(['/', '@', '?', '#', '\\', '%']), "{host:?}");
    }
    if let Ok(issuer) = Issuer::parse(text) {
        assert_eq!(issuer.as_str(), text);
        let url = url::Url::parse(text).expect("an issuer is a URL");
        let host = url.host_str().expect("an issuer must have a host");
        let port = url.port().map_or_default(|port| format!(":{port}"));
        assert_eq!(HostName::parse(&format!("{host}{port}")).as_ref(), Ok(issuer.host()));
    }
}
