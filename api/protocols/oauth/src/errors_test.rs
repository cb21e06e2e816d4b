//! Tests of the responses to invalid input.

use axum::body::Body;
use http::Request;

use crate::testing::{FORM_CONTENT_TYPE, Fixture, HOST_NAME, OAuthErrorExt, basic, secret, send};

/// Checks the status and `error` of token requests sent as `reader`.
#[tokio::test]
async fn invalid_token_requests_get_their_error_code() {
    let fixture = Fixture::new();
    let long_scope = format!("grant_type=client_credentials&scope={}", "a".repeat(3000));
    let many_scopes = format!("grant_type=client_credentials&scope={}", "a+".repeat(10_000));
    let large = format!("grant_type=client_credentials&x={}", "a".repeat(70_000));
    let grant = "grant_type=client_credentials";
    let table = [
        (String::new(), 400, "invalid_request"),
        ("grant_type=".to_owned(), 400, "invalid_request"),
        ("grant_type=implicit".to_owned(), 400, "unsupported_grant_type"),
        ("grant_type=authorization_code".to_owned(), 400, "invalid_request"),
        ("grant_type=authorization_code&code=x".to_owned(), 400, "invalid_grant"),
        ("grant_type=refresh_token".to_owned(), 400, "invalid_request"),
        ("grant_type=refresh_token&refresh_token=x".to_owned(), 400, "invalid_grant"),
        (format!("{grant}&{grant}"), 400, "invalid_request"),
        (format!("{grant}&scope=openid&scope=openid"), 400, "invalid_request"),
        (format!("{grant}&aud=a&aud=b"), 400, "invalid_request"),
        (format!("{grant}&scope=email"), 400, "invalid_scope"),
        (format!("{grant}&scope=storage.read:/"), 400, "invalid_scope"),
        (format!("{grant}&scope=storage.read:/database"), 400, "invalid_scope"),
        (format!("{grant}&scope=storage.read:/data/../x"), 400, "invalid_scope"),
        (format!("{grant}&scope=storage.read:/data/%252e%252e/x"), 400, "invalid_scope"),
        (format!("{grant}&scope=storage.read:data"), 400, "invalid_scope"),
        (format!("{grant}&scope=a%22b"), 400, "invalid_scope"),
        (format!("{grant}&scope=a%5Cb"), 400, "invalid_scope"),
        (format!("{grant}&scope=a%09b"), 400, "invalid_request"),
        (format!("{grant}&scope=a%00"), 400, "invalid_request"),
        (format!("{grant}&scope=%FF"), 400, "invalid_request"),
        (format!("{grant}&scope=%zz"), 400, "invalid_request"),
        (long_scope, 400, "invalid_scope"),
        (many_scopes, 400, "invalid_scope"),
        (large, 413, "invalid_request"),
        (format!("{grant}&expires_in=0"), 400, "invalid_request"),
        (format!("{grant}&expires_in=-1"), 400, "invalid_request"),
        (format!("{grant}&expires_in=abc"), 400, "invalid_request"),
        (format!("{grant}&resource=https%3A%2F%2Fa%23f"), 400, "invalid_target"),
        (format!("{grant}&resource=https%3A%2F%2Fa%3Fq"), 400, "invalid_target"),
        (format!("{grant}&resource=nonsense"), 400, "invalid_target"),
        (format!("{grant}&client_id=watcher"), 401, "invalid_client"),
        (format!("{grant}&client_secret=x"), 400, "invalid_request"),
        (format!("{grant}&client_assertion=x"), 400, "invalid_request"),
    ];
    for (form, status, error) in table {
        let response = fixture.post_form("/token", "reader", &form).await;
        let excerpt: String = form.chars().take(80).collect();
        assert_eq!(response.error(), (status, error.to_owned()), "{excerpt}: {}", response.text);
        assert_eq!(response.headers["cache-control"], "no-store");
    }
    let idle = fixture.post_form("/token", "idle", grant).await;
    assert_eq!(idle.error(), (400, "unauthorized_client".to_owned()));
    assert_eq!(idle.json()["error_description"], "Unauthorized grant type: client_credentials");
    let scope = fixture.post_form("/token", "reader", &format!("{grant}&scope=email")).await;
    assert_eq!(scope.json()["error_description"], "Scope 'email' not allowed for client 'reader'");
}

#[tokio::test]
async fn unauthenticated_clients_all_get_the_same_error() {
    let fixture = Fixture::new();
    let correct = secret("reader");
    let basics = [
        basic("reader", "wrong"),
        basic("unknown-client", "wrong"),
        basic("reader", ""),
        basic("reader", &correct[..correct.len() - 1]),
        basic("reader", &format!("{correct}x")),
        basic("reader", &"x".repeat(2000)),
        basic("Reader", &correct),
        basic("a b", "c"),
    ];
    for path in ["/token", "/introspect", "/revoke"] {
        for authorization in &basics {
            let headers = [("authorization", authorization.as_str()), ("content-type", FORM_CONTENT_TYPE)];
            let response = fixture.call("POST", path, &headers, "grant_type=client_credentials&token=x").await;
            assert_eq!(response.error(), (401, "invalid_client".to_owned()), "{path} {}", response.text);
            assert_eq!(response.json()["error_description"], "Bad client credentials");
            assert!(response.headers["www-authenticate"].to_str().unwrap().starts_with("Basic "));
        }
        for authorization in ["Basic", "Basic !!!", "Basic bm9jb2xvbg==", "Basic /zpi", "Bearer x", "Digest x"] {
            let headers = [("authorization", authorization), ("content-type", FORM_CONTENT_TYPE)];
            let response = fixture.call("POST", path, &headers, "grant_type=client_credentials&token=x").await;
            assert_eq!(response.error(), (401, "invalid_client".to_owned()), "{path} {authorization}");
            assert!(response.headers.contains_key("www-authenticate"));
        }
        let unknown = fixture
            .call(
                "POST",
                path,
                &[("content-type", FORM_CONTENT_TYPE)],
                "grant_type=client_credentials&token=x&client_id=reader",
            )
            .await;
        assert_eq!(unknown.error(), (401, "invalid_client".to_owned()), "{path}");
    }
}

#[tokio::test]
async fn wrong_method_response_lists_allowed_method() {
    let fixture = Fixture::new();
    for (path, allowed) in [("/token", "POST"), ("/introspect", "POST"), ("/revoke", "POST"), ("/jwk", "GET")] {
        for method in ["GET", "POST", "PUT", "DELETE", "PATCH", "TRACE", "PROPFIND"] {
            if method == allowed {
                continue;
            }
            let response = fixture.call(method, path, &[("content-type", FORM_CONTENT_TYPE)], "").await;
            assert_eq!(response.status, 405, "{method} {path}");
            let allow = response.headers["allow"].to_str().unwrap();
            assert!(allow.contains(allowed) && !allow.contains("PROPFIND"), "{method} {path}: {allow}");
        }
        let override_ = [("x-http-method-override", allowed), ("content-type", FORM_CONTENT_TYPE)];
        assert_eq!(fixture.call("DELETE", path, &override_, "").await.status, 405);
    }
}

#[tokio::test]
async fn wrong_media_types_are_rejected() {
    let fixture = Fixture::new();
    let authorization = basic("reader", &secret("reader"));
    for (path, status) in [("/token", 400), ("/introspect", 415), ("/revoke", 415)] {
        for media in
            ["application/json", "text/plain", "multipart/form-data", &format!("{FORM_CONTENT_TYPE}; charset=utf-16")]
        {
            let headers = [("authorization", &*authorization), ("content-type", media)];
            let response = fixture.call("POST", path, &headers, "grant_type=client_credentials&token=x").await;
            assert_eq!(response.error(), (status, "invalid_request".to_owned()), "{path} {media}");
        }
        let no_content_type_response =
            fixture.call("POST", path, &[("authorization", &*authorization)], "token=x").await;
        assert_eq!(no_content_type_response.status, status);
        let headers =
            [("authorization", &*authorization), ("content-type", FORM_CONTENT_TYPE), ("content-encoding", "gzip")];
        assert_eq!(fixture.call("POST", path, &headers, "x").await.status, 415);
    }
}

#[tokio::test]
async fn parameters_in_the_query_are_rejected() {
    let fixture = Fixture::new();
    let authorization = basic("watcher", &secret("watcher"));
    let headers = [("authorization", &*authorization), ("content-type", FORM_CONTENT_TYPE)];
    for path in ["/introspect?token=x", "/revoke?token=x", "/token?client_secret=x", "/token?scope=openid"] {
        let response = fixture.call("POST", path, &headers, "grant_type=client_credentials&token=x").await;
        assert_eq!(response.error(), (400, "invalid_request".to_owned()), "{path}");
    }
    for path in ["/introspect", "/revoke"] {
        let response = fixture.call("POST", path, &headers, "token_type_hint=access_token").await;
        assert_eq!(response.error(), (400, "invalid_request".to_owned()), "{path}");
    }
}

#[tokio::test]
async fn unknown_hosts_get_misdirected_request() {
    let fixture = Fixture::new();
    for host in ["evil.example", "iam.example.org.evil.example", "iam.example.org:8443", "127.0.0.1"] {
        for path in ["/jwk", "/.well-known/openid-configuration"] {
            let headers = [("host", host), ("x-forwarded-host", HOST_NAME), ("forwarded", "host=iam.example.org")];
            assert_eq!(fixture.call("GET", path, &headers, "").await.status, 421, "{host}");
        }
    }
    let forwarded = [("x-forwarded-host", "evil.example"), ("x-forwarded-proto", "http")];
    let response = fixture.call("GET", "/.well-known/openid-configuration", &forwarded, "").await;
    assert_eq!(response.json()["issuer"], format!("https://{HOST_NAME}/"));
    let hostless_request = Request::builder().uri("/jwk").body(Body::empty()).unwrap();
    assert_eq!(send(&fixture.router, hostless_request).await.status, 400);
}

#[tokio::test]
async fn unknown_and_ambiguous_paths_are_not_served() {
    let fixture = Fixture::new();
    for path in ["/", "/nothing", "/token/", "/TOKEN", "/jwk/x", "/.well-known/webfinger", "/%6Awk"] {
        let response = fixture.get(path).await;
        assert_eq!(response.error(), (404, "not_found".to_owned()), "{path}");
    }
    for path in ["//revoke", "/./jwk", "/x/../jwk", "/%2e/jwk", "/%2fjwk", "/jwk;a=b", "/jwk%00"] {
        assert_eq!(fixture.get(path).await.status, 400, "{path}");
    }
    let long = format!("/{}", "a".repeat(9000));
    assert_eq!(fixture.get(&long).await.status, 414);
    let cookie = "c".repeat(17_000);
    assert_eq!(fixture.call("GET", "/jwk", &[("cookie", &cookie)], "").await.status, 431);
}

#[tokio::test]
async fn every_response_has_security_headers_and_request_id() {
    let fixture = Fixture::new();
    for path in ["/jwk", "/nothing", "/token", "//"] {
        let headers = fixture.get(path).await.headers;
        assert_eq!(headers["x-content-type-options"], "nosniff");
        assert_eq!(headers["x-frame-options"], "DENY");
        assert!(headers.contains_key("strict-transport-security"));
        assert!(headers.contains_key("x-request-id"));
    }
}

#[tokio::test]
async fn cors_allows_any_origin_without_credentials() {
    let fixture = Fixture::new();
    for path in ["/token", "/introspect", "/revoke", "/jwk", "/.well-known/openid-configuration"] {
        let asked = [("origin", "https://a.example"), ("access-control-request-method", "POST")];
        let preflight = fixture.call("OPTIONS", path, &asked, "").await;
        assert_eq!(preflight.status, 204, "{path}");
        assert_eq!(preflight.headers["access-control-allow-origin"], "*");
        assert!(!preflight.headers.contains_key("access-control-allow-credentials"));
        let methods = preflight.headers["access-control-allow-methods"].to_str().unwrap();
        assert!(methods.contains("POST") && methods.contains("GET"));
    }
    assert_eq!(fixture.get("/jwk").await.headers["access-control-allow-origin"], "*");
    assert_eq!(fixture.call("OPTIONS", "/nothing", &[], "").await.status, 404);
}

#[tokio::test]
async fn errors_never_echo_secrets_or_tokens() {
    let fixture = Fixture::new();
    let secret = "s3cr3t-that-is-only-ours";
    let headers = [("authorization", &*basic("reader", secret)), ("content-type", FORM_CONTENT_TYPE)];
    for (path, form) in [
        ("/token", format!("grant_type={secret}")),
        ("/token", format!("grant_type=client_credentials&client_secret={secret}")),
        ("/token", format!("grant_type=client_credentials&expires_in={secret}")),
        ("/introspect", format!("token={secret}")),
        ("/revoke", format!("token={secret}")),
    ] {
        let response = fixture.call("POST", path, &headers, &form).await;
        assert!((400..500).contains(&response.status) && !response.text.contains(secret), "{}", response.text);
    }
}
