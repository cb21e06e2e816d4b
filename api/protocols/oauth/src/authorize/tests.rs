//! HTTP-level tests of `/authorize`.

use std::time::Duration;

use http::header::{CONTENT_TYPE, COOKIE};
use url::form_urlencoded::Serializer;
use woad_identity::tokens::consent::ConsentDuration;

use crate::testing::{FORM_CONTENT_TYPE, Fixture};
use crate::user_testing::{APP, WEB, WEB_SCOPES};

/// Returns a request like `WEB` with this redirect URI, which is given unencoded.
fn query_with_redirect_uri(redirect_uri: &str) -> String {
    let parameters =
        [("response_type", "code"), ("client_id", "web"), ("redirect_uri", redirect_uri), ("scope", "openid")];
    Serializer::new(String::new()).extend_pairs(parameters).finish()
}

/// Any other redirect URI gets a 400 error page and no redirect.
#[tokio::test]
async fn redirects_only_to_registered_uris() {
    let fixture = Fixture::with_user();
    let cookie = fixture.sign_in();
    assert!(
        fixture
            .authorize(&query_with_redirect_uri("https://rp.example/cb"), Some(&cookie))
            .await
            .location()
            .starts_with("/consent?")
    );
    let long = format!("https://rp.example/{}", "c".repeat(4096));
    for uri in [
        "https://rp.example/cb/",
        "https://rp.example/cb?x=1",
        "https://rp.example/cb#f",
        "https://rp.example/cb#",
        "https://rp.example/cb?",
        "https://rp.example/CB",
        "https://rp.example/cb/../cb",
        "https://rp.example/cb%2f..",
        "https://rp.example/./cb",
        "https://rp.example:443/cb",
        "http://rp.example/cb",
        "HTTPS://RP.EXAMPLE/cb",
        "https://rp.example.evil.tld/cb",
        "https://rp.example@evil.tld/cb",
        "https://user:pass@rp.example/cb",
        "https://evil.tld#@rp.example/cb",
        "https://evil.tld\\@rp.example/cb",
        "https:/rp.example/cb",
        "https:rp.example/cb",
        "//rp.example/cb",
        "/cb",
        "https://rp.example%00.evil",
        "https://rp.example/cb\0",
        "https://rp%2eexample/cb",
        "https://rpaexample/cb",
        "https://rp.example./cb",
        "https://\u{ff52}\u{ff50}.example/cb",
        "https://rp\u{3002}example/cb",
        "https://\u{433}\u{440}.example/cb",
        "https://xn--rp-.example/cb",
        "https://rp.example/\u{202e}cb",
        "https://rp.\u{200d}example/cb",
        "https://rp.example/c\tb",
        "https://rp.example/cb\r\nX: y",
        " https://rp.example/cb",
        "javascript:alert(1)",
        "data:text/html,x",
        "file:///etc/passwd",
        "intent:x",
        "blob:https://rp.example/x",
        "com.example.app:/cb",
        "https://[fe80::1%25eth0]/cb",
        "https://[::1]:443@evil",
        "",
        long.as_str(),
    ] {
        let response = fixture.authorize(&query_with_redirect_uri(uri), Some(&cookie)).await;
        assert_eq!(response.status, 400, "{uri:?}");
        assert!(!response.headers.contains_key("location"), "{uri:?}");
        assert!(!response.text.contains("evil"), "the response must not echo the input: {uri:?}");
    }
    let duplicate_uri_query =
        format!("{}&redirect_uri=https://rp.example/cb", query_with_redirect_uri("https://rp.example/cb"));
    assert_eq!(fixture.authorize(&duplicate_uri_query, Some(&cookie)).await.status, 400);
}

#[tokio::test]
async fn loopback_client_may_vary_only_the_port() {
    let fixture = Fixture::with_user();
    let cookie = fixture.sign_in();
    let native_query =
        |uri: &str| APP.replace("client_id=app", "client_id=native").replace("https%3A%2F%2Fapp.example%2Fcb", uri);
    for uri in ["http://127.0.0.1/cb", "http://127.0.0.1:1/cb", "http://127.0.0.1:65535/cb"] {
        assert!(
            fixture.authorize(&native_query(uri), Some(&cookie)).await.location().starts_with("/consent?"),
            "{uri}"
        );
    }
    for uri in [
        "http://localhost/cb",
        "http://127.1/cb",
        "http://0x7f000001/cb",
        "http://[::ffff:127.0.0.1]/cb",
        "http://127.0.0.1:80/cb2",
        "https://127.0.0.1/cb",
    ] {
        let response = fixture.authorize(&native_query(uri), Some(&cookie)).await;
        assert_eq!((response.status, response.headers.get("location")), (400, None), "{uri}");
    }
}

/// Without a valid client, there is no redirect URI to report the error to.
#[tokio::test]
async fn missing_or_unknown_client_gets_error_page() {
    let fixture = Fixture::with_user();
    for query in [
        "",
        "response_type=code",
        "client_id=unknown",
        "client_id=web&client_id=web",
        "client_id=%00",
        "client_id=%FF",
        "client_id=%zz",
        "continue=nonsense",
        "continue=",
    ] {
        let response = fixture.authorize(query, None).await;
        assert_eq!((response.status, response.headers.get("location")), (400, None), "{query}");
        assert_eq!(response.headers["cache-control"], "no-store");
        assert_eq!(response.headers["x-frame-options"], "DENY");
        assert_eq!(response.headers["referrer-policy"], "no-referrer");
    }
    assert_eq!(fixture.authorize(&format!("{WEB}&x={}", "x".repeat(9_000)), None).await.status, 414);
}

#[tokio::test]
async fn errors_are_returned_to_client_with_state_and_issuer() {
    let fixture = Fixture::with_user();
    let state = "%00%22%27%3E%3Cscript%3E%20%2B%26%3D%25%0D%0Ax";
    let query = WEB.replace("state=s1", &format!("state={state}")).replace("scope=openid", "scope=nonsense");
    let unknown = fixture.authorize(&format!("{query}&unknown=%3Cb%3E"), None).await;
    assert!(unknown.location().starts_with("https://rp.example/cb?error=invalid_scope&"), "{}", unknown.location());
    assert!(unknown.location().ends_with(&format!("&state={state}&iss=https%3A%2F%2Fiam.example.org%2F")));
    let silent = fixture.authorize(&format!("{WEB}&prompt=none"), None).await;
    assert!(silent.location().starts_with("https://rp.example/cb?error=login_required&"), "{}", silent.location());
    let repeated = fixture.authorize(&format!("{WEB}&scope=openid"), None).await;
    assert_eq!(repeated.redirect_parameter("error").as_deref(), Some("invalid_request"));
    assert_eq!(repeated.redirect_parameter("state").as_deref(), Some("s1"));
    // The state is returned even if it is itself invalid, provided that it can be read.
    let long = "s".repeat(3_000);
    for (query, state) in [
        (WEB.replace("state=s1", &format!("state={long}")), Some(long.as_str())),
        (format!("{WEB}&state=s1"), Some("s1")),
        (format!("{WEB}&state=s2"), None),
    ] {
        let response = fixture.authorize(&query, None).await;
        assert_eq!(response.redirect_parameter("error").as_deref(), Some("invalid_request"));
        assert_eq!(response.redirect_parameter("state").as_deref(), state);
    }
    assert_eq!(repeated.headers["cache-control"], "no-store");
    assert!(repeated.text.is_empty());
}

#[tokio::test]
async fn request_passes_login_and_consent_and_returns_to_client() {
    let fixture = Fixture::with_user();
    let response = fixture.authorize(WEB, None).await;
    assert!(response.location().starts_with("/login?continue="));
    let pending = format!("continue={}", response.redirect_parameter("continue").unwrap());
    let before = fixture.revision();

    let again = fixture.authorize(&pending, None).await;
    assert_eq!(again.location(), response.location(), "the pending request is unchanged");
    let cookie = fixture.sign_in();
    let requested = fixture.authorize(&pending, Some(&cookie)).await;
    assert_eq!(requested.location(), format!("/consent?{pending}"));

    let code = fixture.consent(&cookie, WEB, WEB_SCOPES, ConsentDuration::UntilRevoked);
    assert!(code.starts_with("https://rp.example/cb?code="));
    let response = fixture.authorize(&pending, Some(&cookie)).await;
    assert!(response.location().starts_with("https://rp.example/cb?code="));
    assert_eq!(response.redirect_parameter("state").as_deref(), Some("s1"));
    assert_eq!(response.redirect_parameter("iss").as_deref(), Some("https://iam.example.org/"));
    assert_eq!(response.redirect_parameter("code").unwrap().len(), 43);
    assert!(before < fixture.revision());
    fixture.advance_time(Duration::from_secs(3601));
    assert_eq!(fixture.authorize(&pending, None).await.status, 400, "a pending request expires after an hour");
}

/// An anonymous caller causes no writes, however many requests it sends.
#[tokio::test]
async fn nothing_is_written_before_a_grant() {
    let fixture = Fixture::with_user();
    let cookie = fixture.sign_in();
    let before = fixture.revision();
    for cookie in [None, Some(cookie.as_str()), Some("__Host-woad=nonsense")] {
        for query in [WEB, APP, "client_id=unknown", &format!("{WEB}&prompt=none")] {
            fixture.authorize(query, cookie).await;
        }
    }
    assert_eq!(fixture.revision(), before);
}

#[tokio::test]
async fn foreign_or_tampered_continuation_is_rejected() {
    let fixture = Fixture::with_user();
    fixture.insert_realm("two", "two.example.org");
    let text = fixture.authorize(WEB, None).await.redirect_parameter("continue").unwrap();
    let other_host_response =
        fixture.call("GET", &format!("/authorize?continue={text}"), &[("host", "two.example.org")], "").await;
    assert_eq!(other_host_response.status, 400);
    let changed = text.replacen(&text[4..5], if &text[4..5] == "A" { "B" } else { "A" }, 1);
    assert_eq!(fixture.authorize(&format!("continue={changed}"), None).await.status, 400);
}

#[tokio::test]
async fn posted_request_is_redirected_to_get() {
    let fixture = Fixture::with_user();
    let post = |query: &'static str, body: &'static str, media: &'static str| {
        let fixture = &fixture;
        async move { fixture.call("POST", &format!("/authorize{query}"), &[(CONTENT_TYPE.as_str(), media)], body).await }
    };
    let response = post("", WEB, FORM_CONTENT_TYPE).await;
    assert!(response.location().starts_with("/authorize?continue="));
    let pending = response.location().split_once('?').unwrap().1.to_owned();
    assert!(fixture.authorize(&pending, None).await.location().starts_with("/login?"));
    let split =
        post("?client_id=web", "response_type=code&redirect_uri=https://rp.example/cb", FORM_CONTENT_TYPE).await;
    assert!(split.location().starts_with("/authorize?continue="));
    assert_eq!(
        post("?client_id=web", WEB, FORM_CONTENT_TYPE).await.status,
        400,
        "a parameter must not be in both the query and the body"
    );
    let error = post("?scope=openid", WEB, FORM_CONTENT_TYPE).await;
    assert_eq!(error.redirect_parameter("error").as_deref(), Some("invalid_request"));
    assert_eq!(post("", WEB, "application/json").await.status, 415);
    let huge =
        fixture.call("POST", "/authorize", &[(CONTENT_TYPE.as_str(), FORM_CONTENT_TYPE)], &"x".repeat(66_000)).await;
    assert_eq!(huge.status, 413);
}

/// All our pages trust that a continuation holds a real client's request, so none is issued for any other request.
#[tokio::test]
async fn posted_request_with_invalid_client_or_redirect_uri_gets_no_continuation() {
    let fixture = Fixture::with_user();
    for body in [
        query_with_redirect_uri("https://evil.example/cb"),
        query_with_redirect_uri("https://rp.example/cb/"),
        query_with_redirect_uri("javascript:alert(1)"),
        query_with_redirect_uri("https://rp.example/cb").replace("client_id=web", "client_id=unknown"),
        "response_type=code&client_id=unknown".to_owned(),
    ] {
        let posted = fixture.call("POST", "/authorize", &[(CONTENT_TYPE.as_str(), FORM_CONTENT_TYPE)], &body).await;
        assert_eq!((posted.status, posted.headers.get("location")), (400, None), "{body}");
        assert!(!posted.text.contains("evil"), "the response must not echo the input: {body}");
        assert_eq!(fixture.authorize(&body, None).await.status, 400, "GET gives the same result: {body}");
    }
}

/// This endpoint authenticates by cookie, so no cross-origin script may read a response.
#[tokio::test]
async fn cross_origin_scripts_cannot_read_responses() {
    let fixture = Fixture::with_user();
    let cookie = fixture.sign_in();
    let headers = [("origin", "https://evil.example"), (COOKIE.as_str(), cookie.as_str())];
    for method in ["GET", "POST", "OPTIONS"] {
        let response = fixture.call(method, &format!("/authorize?{WEB}"), &headers, "").await;
        assert!(!response.headers.contains_key("access-control-allow-origin"), "{method}");
    }
    for method in ["PUT", "DELETE", "PATCH", "OPTIONS"] {
        assert_eq!(fixture.call(method, "/authorize", &[], "").await.status, 405, "{method}");
    }
}

/// Tries 12 payloads in each parameter that is returned or displayed.
#[tokio::test]
async fn markup_is_never_reflected() {
    let fixture = Fixture::with_user();
    let payloads = [
        "<script>alert(1)</script>",
        "\"><img src=x onerror=alert(1)>",
        "'><svg/onload=alert(1)>",
        "javascript:alert(1)",
        "</title><script>alert(1)</script>",
        "<iframe srcdoc='x'>",
        "{{7*7}}",
        "${7*7}",
        "<a href=//evil.example>",
        "\u{2028}<b>",
        "%3Cscript%3E",
        "&lt;script&gt;",
    ];
    for payload in payloads {
        for name in
            ["client_id", "redirect_uri", "state", "scope", "nonce", "login_hint", "ui_locales", "prompt", "continue"]
        {
            let mut query = Serializer::new(String::new());
            for (parameter_name, value) in
                url::form_urlencoded::parse(WEB.as_bytes()).filter(|(known, _)| known != name)
            {
                query.append_pair(&parameter_name, &value);
            }
            let response = fixture.authorize(&query.append_pair(name, payload).finish(), None).await;
            assert!(!response.text.contains(payload), "{name}: {payload}");
            let location = response.headers.get("location").map_or("", |value| value.to_str().unwrap());
            assert!(!location.contains(['<', '>', '"', '\'', ' ']), "{name}: {location}");
        }
    }
}
