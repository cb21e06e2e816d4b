//! Fuzzes the PROXY protocol header, in which a proxy passes on the client's address.

use woad_http::server::parse_proxy_header;

use crate::Target;

pub(super) const TARGET: Target = Target {
    name: "proxy_protocol",
    run: target,
    seeds: || {
        let mut seeds = crate::text_seeds(&[
            "PROXY TCP4 203.0.113.9 192.0.2.1 4711 443\r\nGET",
            "PROXY TCP6 2001:db8::9 2001:db8::1 4711 443\r\n",
            "PROXY UNKNOWN\r\n",
            "\r\n\r\n\0\r\nQUIT\n\x20\0\0\0",
        ]);
        seeds.push(
            b"\r\n\r\n\0\r\nQUIT\n\x21\x11\0\x0f\xcb\0\x71\x09\xc0\0\x02\x01\x12\x67\x01\xbb\x04\0\0\x16\x03".to_vec(),
        );
        seeds
    },
    dictionary: &[
        "PROXY ",
        "TCP4 ",
        "TCP6 ",
        "UNKNOWN",
        "\r\n",
        "\r\n\r\n\0\r\nQUIT\n",
        "\x21",
        "\x20",
        "\x11",
        "\0\x0c",
        "65535",
    ],
    rounds: 20_000,
};

/// Checks that a header ends within the input, and that the bytes after it make no difference. No prefix of an
/// incomplete header may parse as a header.
pub fn target(data: &[u8]) {
    match parse_proxy_header(data) {
        Ok(Some(parsed)) => {
            let header = data.get(..parsed.length).expect("the header length must not exceed the input");
            assert_eq!(
                parse_proxy_header(header).expect("the header must parse without the data after it"),
                Some(parsed)
            );
            let truncated = &header[..header.len() - 1];
            assert_eq!(parse_proxy_header(truncated).expect("a truncated header is incomplete, not invalid"), None);
        }
        Ok(None) => {
            let half = &data[..data.len() / 2];
            assert_eq!(parse_proxy_header(half).expect("a prefix of an incomplete header is also incomplete"), None);
        }
        Err(_) => {}
    }
}
