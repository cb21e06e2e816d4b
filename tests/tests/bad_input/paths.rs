use anyhow::Result;

use crate::fixture::Fixture;

pub(crate) async fn non_canonical_paths_and_hosts_are_rejected(fixture: &mut Fixture) -> Result<()> {
    let host = fixture.host();
    let spellings = [
        "//userinfo",
        "///jwk",
        "/./jwk",
        "/a/../jwk",
        "/%2e%2e/jwk",
        "/%2e/jwk",
        "/a%2f..%2fjwk",
        "/jwk;a=b",
        "/jwk%00",
        "/JWK",
        "/jwk/",
        "/jwk%20",
        "/%6awk",
        "/jwk%252f",
        "/\\jwk",
        "/a%5cjwk",
        "*",
        "jwk",
    ];
    for path in spellings {
        let (response, _) = fixture.send_raw(format!("GET {path} HTTP/1.1\r\nhost: {host}\r\n\r\n").as_bytes()).await?;
        fixture.check(path, [400, 404].contains(&response.status), &format!("{} {}", response.status, response.body));
    }
    for (name, headers) in [
        ("an unknown host", "host: evil.test"),
        ("a host of ours with another port", "host: iam.test:1"),
        ("a host with user info", "host: a@iam.test"),
        ("a forwarded host", "host: evil.test\r\nx-forwarded-host: iam.test\r\nforwarded: host=iam.test"),
        ("the node's address", "host: 127.0.0.1"),
        ("an empty host", "host:"),
    ] {
        let (response, _) = fixture.send_raw(format!("GET /jwk HTTP/1.1\r\n{headers}\r\n\r\n").as_bytes()).await?;
        fixture.check(name, [400, 421].contains(&response.status), &format!("{} {}", response.status, response.body));
    }
    // Unusual but valid requests are served.
    let cookies = format!("cookie: {}", "c".repeat(8 * 1024));
    for headers in [cookies.as_str(), "accept: a/b;q=0.0000001", "range: bytes=0-1", "x-forwarded-proto: http"] {
        let (response, _) =
            fixture.send_raw(format!("GET /jwk HTTP/1.1\r\nhost: {host}\r\n{headers}\r\n\r\n").as_bytes()).await?;
        fixture.check(
            &headers.chars().take(20).collect::<String>(),
            response.status == 200,
            &response.status.to_string(),
        );
    }
    Ok(())
}
