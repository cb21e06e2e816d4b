use anyhow::Result;
use serde_json::json;
use woad_tests::{Browser, ClientType, TestApplication, TestUser};

use crate::fixture::Fixture;

/// URIs that must not match the registered `https://rp.example/cb` (RFC 9700, section 2.1).
const MISMATCHED_REDIRECT_URIS: [&str; 46] = [
    "https://rp.example/cb/",
    "https://rp.example/cb?x=1",
    "https://rp.example/cb#f",
    "https://rp.example/CB",
    "https://rp.example/cb/../cb",
    "https://rp.example/cb%2f..",
    "https://rp.example/./cb",
    "https://rp.example:443/cb",
    "http://rp.example/cb",
    "HTTPS://RP.EXAMPLE/cb",
    "https://rp.example.evil.test/cb",
    "https://rp.example@evil.test/cb",
    "https://evil.test#@rp.example/cb",
    "https://evil.test\\@rp.example/cb",
    "https:/rp.example/cb",
    "https:rp.example",
    "//rp.example/cb",
    "/cb",
    "https://rp.example%00.evil.test/cb",
    "https://rp.example\0.evil.test/cb",
    "https://rp%2eexample/cb",
    "https://rpaexample/cb",
    "https://rp.example./cb",
    "https://ｒｐ.example/cb",
    "https://rp。example/cb",
    "https://ｒр.example/cb",
    "https://xn--rp-.example/cb",
    "https://rp.example/cb\u{202e}",
    "https://rp.example/\u{200d}cb",
    "https://rp.example/cb\t",
    "https://rp.example/cb\r\nLocation: https://evil.test",
    "https://rp.example/cb\n",
    " https://rp.example/cb",
    "javascript:alert(1)",
    "data:text/html,x",
    "file:///etc/passwd",
    "intent://rp.example/cb",
    "blob:https://rp.example/cb",
    "other.app:/cb",
    "https://[::1]:443@evil.test/cb",
    "https://[fe80::1%25eth0]/cb",
    "https://user:secret@rp.example/cb",
    "https://127.0.0.1/cb",
    "*",
    "https://rp.example/cb https://evil.test/",
    "https://rp.example/cb,https://evil.test/",
];

/// URIs, and whether each matches the registered `http://127.0.0.1/cb`.
const LOOPBACK_REDIRECT_URIS: [(&str, bool); 10] = [
    ("http://127.0.0.1/cb", true),
    ("http://127.0.0.1:49152/cb", true),
    ("http://127.0.0.1:1/cb", true),
    ("http://localhost:49152/cb", false),
    ("http://127.1/cb", false),
    ("http://0x7f000001/cb", false),
    ("http://[::ffff:127.0.0.1]/cb", false),
    ("http://[::1]/cb", false),
    ("https://127.0.0.1:49152/cb", false),
    ("http://127.0.0.1:49152/other", false),
];

/// The case name, the parameters that differ from a valid request, and the expected error.
type TestCase<'a> = (&'a str, Vec<(&'a str, &'a str)>, &'a str);

async fn register_application(fixture: &Fixture, id: &str, redirect_uris: &[&str]) -> Result<TestApplication> {
    let mut body = TestApplication::registration_body(id, ClientType::Confidential, "");
    body["client"]["redirect_uris"] = json!(redirect_uris);
    let client = fixture.realm.create_client_from(&fixture.cluster.nodes[0].admin, &body).await?;
    fixture.cluster.register_secret(&client.secret);
    Ok(TestApplication::from_client(client, redirect_uris.first().unwrap_or(&""), ClientType::Confidential))
}

pub(crate) async fn unregistered_redirect_uris_are_never_redirected_to(fixture: &mut Fixture) -> Result<()> {
    let https = fixture.target().https.clone();
    let application = register_application(fixture, "rp", &["https://rp.example/cb"]).await?;
    let two_uri_application =
        register_application(fixture, "two", &["https://rp.example/cb", "https://rp.example/other"]).await?;
    let local = register_application(fixture, "local", &["http://127.0.0.1/cb"]).await?;
    let long = format!("https://rp.example/{}", "a".repeat(4_096));

    let mut requests: Vec<(String, String)> = Vec::new();
    for uri in MISMATCHED_REDIRECT_URIS.into_iter().chain([long.as_str()]) {
        requests.push((format!("{uri:?}"), application.authorization_url("openid", &[("redirect_uri", uri)])));
    }
    requests.push(("none of two".into(), two_uri_application.authorization_url("openid", &[("redirect_uri", "")])));
    requests.push((
        "an empty one".into(),
        format!("{}&redirect_uri=", two_uri_application.authorization_url("openid", &[("redirect_uri", "")])),
    ));
    let valid_request = application.authorization_url("openid", &[]);
    requests.push(("two of them".into(), format!("{valid_request}&redirect_uri=https%3A%2F%2Frp.example%2Fcb")));
    requests.push(("no client".into(), application.authorization_url("openid", &[("client_id", "")])));
    requests.push(("an unknown client".into(), application.authorization_url("openid", &[("client_id", "unknown")])));
    requests.push(("two clients".into(), format!("{valid_request}&client_id=rp")));
    for (name, is_expected) in LOOPBACK_REDIRECT_URIS {
        let path = local.authorization_url("openid", &[("redirect_uri", name)]);
        if is_expected {
            let response = https.get(&path).await?;
            fixture.check(
                name,
                response.status == 303 && response.header("location").contains("/login"),
                &response.body,
            );
        } else {
            requests.push((name.to_owned(), path));
        }
    }
    for (name, path) in requests {
        let response = https.get(&path).await?;
        fixture.check_response(&name, &response, 400, "");
        fixture.check(&name, response.header("location").is_empty(), response.header("location"));
        let page = response.header("content-type").starts_with("text/html") && !response.body.contains("evil.test");
        fixture.check(&name, page, &response.body);
    }
    Ok(())
}

async fn signed_in_browser(fixture: &Fixture, application: &TestApplication, user: &TestUser) -> Result<Browser> {
    let mut browser = fixture.browser();
    application.obtain_code(&mut browser, user, "openid").await?;
    Ok(browser)
}

pub(crate) async fn invalid_requests_redirect_back_with_an_error_and_no_code(fixture: &mut Fixture) -> Result<()> {
    let https = fixture.target().https.clone();
    let application = fixture.register_application("authorization").await?;
    let long = "x".repeat(3 * 1_024);
    let deep = "[".repeat(200);
    let table: [TestCase<'_>; 20] = [
        ("no response type", vec![("response_type", "")], "invalid_request"),
        ("implicit", vec![("response_type", "token")], "unsupported_response_type"),
        ("hybrid", vec![("response_type", "code id_token")], "unsupported_response_type"),
        ("plain", vec![("code_challenge_method", "plain")], "invalid_request"),
        ("no method", vec![("code_challenge_method", "")], "invalid_request"),
        ("short challenge", vec![("code_challenge", &OVERLONG_CHALLENGE[..42])], "invalid_request"),
        ("long challenge", vec![("code_challenge", &OVERLONG_CHALLENGE[..129])], "invalid_request"),
        (
            "padded challenge",
            vec![("code_challenge", "E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM=")],
            "invalid_request",
        ),
        ("long nonce", vec![("nonce", &long)], "invalid_request"),
        ("negative age", vec![("max_age", "-1")], "invalid_request"),
        ("age in words", vec![("max_age", "soon")], "invalid_request"),
        ("none and login", vec![("prompt", "none login")], "invalid_request"),
        ("unknown prompt", vec![("prompt", "dance")], "invalid_request"),
        ("no user is signed in", vec![("prompt", "none")], "login_required"),
        ("deep claims", vec![("claims", &deep)], "invalid_request"),
        ("quoted scope", vec![("scope", "openid \"x\"")], "invalid_scope"),
        ("signed response", vec![("response_mode", "form_post.jwt")], "invalid_request"),
        ("fragment", vec![("response_mode", "fragment")], "invalid_request"),
        ("request", vec![("request", "eyJhbGciOiJub25lIn0.e30.")], "invalid_request_object"),
        ("request_uri", vec![("request_uri", "http://169.254.169.254/")], "request_uri_not_supported"),
    ];
    for (name, overrides, error) in table {
        let response = https.get(&application.authorization_url("openid", &overrides)).await?;
        let location = response.header("location").to_owned();
        let query = reqwest::Url::parse(&location).ok().map(|url| url.query_pairs().into_owned().collect::<Vec<_>>());
        let query_param = |key: &str| {
            let pair = query.iter().flatten().find(|(name, _)| name == key);
            pair.map_or("", |(_, value)| value.as_str())
        };
        let is_expected = response.status == 303
            && location.starts_with(&application.redirect_uri)
            && query_param("error") == error
            && query_param("iss") == fixture.realm.issuer
            && query_param("state") == "s t&ate"
            && query_param("code").is_empty();
        fixture.check(name, is_expected, &format!("{} {location} {}", response.status, response.body));
    }
    // A scope that the client may not request is reported only once a user is signed in.
    let user = fixture.create_user("arthur").await?;
    let page = signed_in_browser(fixture, &application, &user)
        .await?
        .open(&application.authorization_url("openid storage.write:/", &[]))
        .await?;
    fixture.check("unknown scope", page.parameter("error") == "invalid_scope", &format!("{page:?}"));
    let huge = application.authorization_url("openid", &[("claims", &"x".repeat(40 * 1_024))]);
    let response = https.get(&huge).await?;
    fixture.check(
        "40 KiB of query",
        matches!(response.status, 414 | 431),
        &format!("{} {}", response.status, response.body),
    );
    Ok(())
}

/// More characters than a code challenge may have.
const OVERLONG_CHALLENGE: &str = "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa\
                          aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa";
