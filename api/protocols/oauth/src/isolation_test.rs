//! Tests of isolation: what belongs to one realm or client is of no use to another.

use serde_json::Value;

use crate::testing::{FORM_CONTENT_TYPE, Fixture, HOST_NAME, OAuthErrorExt, TestResponse, basic, secret};

const GRANT: &str = "grant_type=client_credentials";
const OTHER_HOST: &str = "other.example";

/// Creates two realms with identical signing keys. `reader` and `watcher` exist in both, `local` only in the home
/// realm.
fn two_realm_fixture() -> Fixture {
    let fixture = Fixture::new();
    fixture.insert_realm("other", OTHER_HOST);
    for client in ["reader", "watcher"] {
        fixture.create_client("other", client);
    }
    fixture.create_client("vo", "local");
    fixture
}

async fn post_to_host(fixture: &Fixture, host: &str, path: &str, client: &str, form: &str) -> TestResponse {
    let headers =
        [("host", host), ("authorization", &*basic(client, &secret(client))), ("content-type", FORM_CONTENT_TYPE)];
    fixture.call("POST", path, &headers, form).await
}

#[tokio::test]
async fn client_is_known_only_in_its_own_realm() {
    let fixture = two_realm_fixture();
    assert_eq!(post_to_host(&fixture, HOST_NAME, "/token", "local", GRANT).await.status, 200);
    for path in ["/token", "/introspect", "/revoke"] {
        let response = post_to_host(&fixture, OTHER_HOST, path, "local", &format!("{GRANT}&token=x")).await;
        assert_eq!(response.error(), (401, "invalid_client".to_owned()), "{path}");
        assert_eq!(response.json()["error_description"], "Bad client credentials");
    }
}

/// The keys are identical, but the issuers differ.
#[tokio::test]
async fn token_is_valid_only_in_its_own_realm() {
    let fixture = two_realm_fixture();
    let response = post_to_host(&fixture, HOST_NAME, "/token", "reader", GRANT).await.json();
    let token = response["access_token"].as_str().unwrap();
    let introspect_at =
        async |host| post_to_host(&fixture, host, "/introspect", "watcher", &format!("token={token}")).await.text;
    assert!(introspect_at(HOST_NAME).await.contains("\"active\":true"));
    assert_eq!(introspect_at(OTHER_HOST).await, r#"{"active":false}"#);
    // The client of the same name in the other realm cannot revoke it either.
    assert_eq!(post_to_host(&fixture, OTHER_HOST, "/revoke", "reader", &format!("token={token}")).await.status, 200);
    assert!(introspect_at(HOST_NAME).await.contains("\"active\":true"));
    assert_eq!(post_to_host(&fixture, HOST_NAME, "/revoke", "reader", &format!("token={token}")).await.status, 200);
    assert_eq!(introspect_at(HOST_NAME).await, r#"{"active":false}"#);
}

#[tokio::test]
async fn realm_documents_mention_only_that_realm() {
    let fixture = two_realm_fixture();
    for (host, other_host) in [(HOST_NAME, OTHER_HOST), (OTHER_HOST, HOST_NAME)] {
        let spoof =
            [("host", host), ("x-forwarded-host", other_host), ("forwarded", "host=evil"), ("x-original-url", "/x")];
        let response = fixture.call("GET", "/.well-known/openid-configuration", &spoof, "").await;
        assert!(response.text.contains(host) && !response.text.contains(other_host) && !response.text.contains("evil"));
    }
    for host in ["iam.example.org.", "iam.example.org:80", "IAM.EXAMPLE.ORG.evil", "iam.example.org@other.example"] {
        assert_eq!(fixture.call("GET", "/jwk", &[("host", host)], "").await.status, 421, "{host}");
    }
    for host in ["IAM.Example.ORG", "iam.example.org:443"] {
        assert_eq!(fixture.call("GET", "/jwk", &[("host", host)], "").await.status, 200, "{host}");
    }
}

/// An empty scope list is treated like no `scope` parameter. No form of request yields more scopes than the client has.
#[tokio::test]
async fn no_request_can_widen_the_scope() {
    let fixture = two_realm_fixture();
    let all_scopes = "storage.read:/data wlcg.groups openid";
    for (requested, granted) in [
        ("", Some(all_scopes)),
        ("&scope=", Some(all_scopes)),
        ("&scope=+", Some(all_scopes)),
        ("&scope=+++", Some(all_scopes)),
        ("&scope=openid+openid++openid", Some("openid")),
        ("&scope=storage.read:/d%2561ta+storage.read:/data", Some("storage.read:/data")),
        ("&scope=storage.read:/data/", Some("storage.read:/data/")),
        ("&scope=wlcg.groups:/a", Some("wlcg.groups:/a")),
        ("&scope=*", None),
        ("&scope=.*", None),
        ("&scope=openid%7Cscim", None),
        ("&scope=OpenID", None),
        ("&scope=scim:read", None),
        ("&scope=iam:admin.read", None),
        ("&scope=openid+iam:admin.read", None),
        ("&scope=storage.read", None),
        ("&scope=storage.read:", None),
        ("&scope=storage.read:/", None),
        ("&scope=storage.read:/data*", None),
        ("&scope=storage.read:/data/..;/x", None),
        ("&scope=storage.read:/data/%25c0%25ae%25c0%25ae/x", None),
        ("&scope=storage.modify:/data", None),
        ("&scope=wlcg.groups:/a/../b", None),
        ("&scope=wlcg.groups%0A", None),
    ] {
        let response = post_to_host(&fixture, HOST_NAME, "/token", "reader", &format!("{GRANT}{requested}")).await;
        match granted {
            Some(scopes) => {
                assert_eq!(response.json()["scope"], scopes, "{requested}");
                assert_eq!(decode_claims(&response)["scope"], scopes, "{requested}");
            }
            None => assert!(
                response.status == 400 && !response.text.contains("access_token"),
                "{requested}: {}",
                response.text
            ),
        }
    }
}

/// The response, the claims and the actual lifetime agree, whatever was requested.
#[tokio::test]
async fn no_request_can_extend_token_lifetime() {
    let fixture = two_realm_fixture();
    for (requested, lifetime) in [
        ("", 3600),
        ("&expires_in=", 3600),
        ("&expires_in=1", 1),
        ("&expires_in=3601", 3600),
        ("&expires_in=4294967296", 3600),
        ("&expires_in=9999999999", 3600),
    ] {
        let response = post_to_host(&fixture, HOST_NAME, "/token", "reader", &format!("{GRANT}{requested}")).await;
        let claims = decode_claims(&response);
        assert_eq!(response.json()["expires_in"], lifetime, "{requested}");
        assert_eq!(claims["exp"].as_u64().unwrap() - claims["iat"].as_u64().unwrap(), lifetime, "{requested}");
    }
    for bad in ["0", "-1", "%2B1", "1.5", "1e3", "0x10", "99999999999999999999", "NaN", "1+", "+1", "%D9%A1"] {
        let response =
            post_to_host(&fixture, HOST_NAME, "/token", "reader", &format!("{GRANT}&expires_in={bad}")).await;
        assert_eq!(response.error(), (400, "invalid_request".to_owned()), "{bad}");
    }
}

fn decode_claims(response: &TestResponse) -> Value {
    use base64::Engine;
    let body = response.json();
    let part = body["access_token"].as_str().unwrap().split('.').nth(1).unwrap().to_owned();
    serde_json::from_slice(&base64::prelude::BASE64_URL_SAFE_NO_PAD.decode(part).unwrap()).unwrap()
}

/// Error descriptions are printable ASCII without quotes, inside JSON, whatever was sent.
#[tokio::test]
async fn errors_never_echo_markup() {
    let fixture = two_realm_fixture();
    for requested in [
        "scope=%3Cscript%3Ealert(1)%3C/script%3E",
        "resource=%3Cscript%3E",
        "grant_type2=%3Cscript%3E",
        "audience=%3Cscript%3E%09",
        "expires_in=%3Cscript%3E",
    ] {
        let response = post_to_host(&fixture, HOST_NAME, "/token", "reader", &format!("{GRANT}&{requested}")).await;
        if (400..500).contains(&response.status) {
            assert_eq!(response.headers["content-type"], "application/json", "{requested}");
            assert_eq!(response.headers["x-content-type-options"], "nosniff", "{requested}");
            let text = response.json()["error_description"].as_str().unwrap().to_owned();
            assert!(text.bytes().all(|byte| matches!(byte, b' '..=b'~') && byte != b'"' && byte != b'\\'), "{text}");
        }
    }
}
