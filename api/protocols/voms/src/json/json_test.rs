//! Tests the JSON routes as mapping services call them.

use serde_json::{Value, json};
use woad_http::{ErrorFormat, middleware};
use woad_identity::UserId;
use woad_identity::clients::client::ClientPatch;
use woad_test_realm::{TestResponse, call};

use crate::testing::{ALICE, ALICE_SUBJECT, BEN, CA_NAME, Fixture};

fn percent_encode(text: &str) -> String {
    percent_encoding::utf8_percent_encode(text, percent_encoding::NON_ALPHANUMERIC).to_string()
}

impl Fixture {
    /// Creates a fixture with a client that may hold `scopes`.
    fn with_client(scopes: &str) -> Self {
        let fixture = Self::new();
        fixture.insert_robot_client();
        fixture.patch_client("robot", &ClientPatch { scope: Some(scopes.into()), ..ClientPatch::default() });
        fixture
    }

    async fn get(&self, scopes: &str, path: &str, query: &[(&str, &str)]) -> TestResponse {
        let services = self.services();
        let metrics = services.metrics.clone();
        let router = middleware::wrap(super::routes().into_router(services), ErrorFormat::Problem, metrics);
        let query: Vec<_> = query.iter().map(|(name, value)| format!("{name}={}", percent_encode(value))).collect();
        let bearer = format!("Bearer {}", self.issue_robot_token(None, scopes, &[]));
        let headers: &[_] = if scopes.is_empty() { &[] } else { &[("authorization", &*bearer)] };
        call(&router, "GET", &format!("{path}?{}", query.join("&")), headers, "").await
    }

    /// Sends a request as a mapping service would.
    async fn query_vo(&self, path: &str, query: &[(&str, &str)]) -> TestResponse {
        self.get("voms:read", &format!("/voms/test.vo/{path}"), query).await
    }
}

/// Returns the status and kind of a problem response.
fn problem_kind(response: &TestResponse) -> (u16, String) {
    assert_eq!(response.header("content-type"), "application/problem+json", "{}", response.text);
    let kind = response.json()["type"].as_str().unwrap().replace("urn:woad:problem:", "");
    (response.status, kind)
}

#[tokio::test]
async fn certificate_holder_is_found_by_each_dn_spelling() {
    let fixture = Fixture::with_client("voms:read");
    let expected = json!({
        "user": ALICE.to_string(),
        "fqans": [
            {"fqan": "/test.vo/Role=NULL/Capability=NULL", "kind": "group", "group": "test.vo", "scope": "wlcg.groups"},
            {
                "fqan": "/test.vo/analysis/Role=NULL/Capability=NULL", "kind": "optional_group",
                "group": "test.vo/analysis", "scope": "wlcg.groups:/test.vo/analysis",
            },
            {
                "fqan": "/test.vo/Role=pilot/Capability=NULL", "kind": "role",
                "group": "test.vo/pilot", "scope": "wlcg.groups",
            },
            {
                "fqan": "/test.vo/production/Role=NULL/Capability=NULL", "kind": "group",
                "group": "test.vo/production", "scope": "wlcg.groups",
            },
        ],
    });
    for subject in [ALICE_SUBJECT, "CN=Alice Example,O=Test Grid,C=IT", "cn=Alice Example, o=Test Grid, c=IT"] {
        for issuer in ["", CA_NAME, "CN=Test Grid CA,O=Test Grid,C=IT"] {
            let response = fixture.query_vo("fqans", &[("subject", subject), ("issuer", issuer)]).await;
            assert_eq!((response.status, response.json()), (200, expected.clone()), "{subject} {issuer}");
        }
    }
    fixture.update_vo(|settings| settings.short_fqans = true);
    let short_form = fixture.query_vo("fqans", &[("subject", ALICE_SUBJECT)]).await.json();
    assert_eq!(short_form["fqans"][2]["fqan"], "/test.vo/Role=pilot");
}

#[tokio::test]
async fn lookup_never_returns_a_different_user() {
    let fixture = Fixture::with_client("voms:read");
    let error_for = async |query: &[(&str, &str)]| problem_kind(&fixture.query_vo("fqans", query).await);
    let no_member = (404, "no-such-member".to_owned());
    assert_eq!(error_for(&[("subject", ALICE_SUBJECT), ("issuer", "/CN=Other CA")]).await, no_member);
    assert_eq!(error_for(&[("subject", "/C=IT/O=Test Grid/CN=Alice")]).await, no_member);

    fixture.add_certificate(BEN, ALICE_SUBJECT, "/CN=Other CA");
    assert_eq!(error_for(&[("subject", ALICE_SUBJECT)]).await, (409, "ambiguous-subject".to_owned()));
    let other = [("subject", ALICE_SUBJECT), ("issuer", "/CN=Other CA")];
    assert_eq!(error_for(&other).await, no_member, "Ben is in no group");
    fixture.add_member(BEN, 1);
    assert_eq!(fixture.query_vo("fqans", &other).await.json()["user"], BEN.to_string());

    fixture.set_user_active(BEN, false);
    assert_eq!(error_for(&other).await, (404, "suspended-member".to_owned()));
}

#[tokio::test]
async fn members_are_paginated() {
    let fixture = Fixture::with_client("voms:read");
    fixture.add_member(BEN, 4);
    let alice = json!({"user": ALICE.to_string(), "subjects": [ALICE_SUBJECT]});
    let ben = json!({"user": BEN.to_string(), "subjects": []});
    assert_eq!(fixture.query_vo("members", &[]).await.json(), json!({"members": [alice, ben]}));
    let pilots = ("fqan", "/test.vo/Role=pilot");
    let first = fixture.query_vo("members", &[pilots, ("count", "1")]).await.json();
    assert_eq!(first["members"], json!([alice]));
    let next = first["next"].as_str().unwrap();
    assert_eq!(fixture.query_vo("members", &[pilots, ("after", next)]).await.json(), json!({"members": [ben]}));
    fixture.set_user_active(BEN, false);
    assert_eq!(fixture.query_vo("members", &[pilots]).await.json(), json!({"members": [alice]}));
}

#[tokio::test]
async fn routes_require_permission_to_read_users_or_certificates() {
    let client_scopes = "openid wlcg.groups voms:read scim:read scim:write iam:admin.read";
    let fixture = Fixture::with_client(client_scopes);
    let members = "/voms/test.vo/members";
    for (scopes, status) in [
        ("", 401),
        ("openid wlcg.groups", 403),
        ("scim:write", 403),
        ("voms:read", 200),
        ("scim:read", 200),
        ("iam:admin.read", 200),
    ] {
        let response = fixture.get(scopes, members, &[]).await;
        assert_eq!(response.status, status, "{scopes}: {}", response.text);
        if status == 403 {
            assert!(response.header("www-authenticate").contains("scope=\"voms:read\""));
            assert_eq!(
                problem_kind(&fixture.get(scopes, "/voms/none/members", &[]).await).0,
                403,
                "the response does not reveal whether the VO exists"
            );
        }
    }
}

#[tokio::test]
async fn errors_name_the_invalid_input() {
    let fixture = Fixture::with_client("voms:read");
    let long = "x".repeat(300);
    for (path, query, status, word) in [
        ("test.vo/fqans", vec![], 400, "subject"),
        ("test.vo/fqans", vec![("subject", "Alice")], 400, "subject"),
        ("test.vo/fqans", vec![("subject", ALICE_SUBJECT), ("issuer", "x")], 400, "issuer"),
        ("test.vo/fqans", vec![("subject", ALICE_SUBJECT), ("isuer", CA_NAME)], 400, "isuer"),
        ("test.vo/fqans", vec![("subject", ALICE_SUBJECT), ("subject", ALICE_SUBJECT)], 400, "repeated"),
        ("test.vo/members", vec![("fqan", "test.vo")], 400, "fqan"),
        ("test.vo/members", vec![("fqan", &long)], 400, "fqan"),
        ("test.vo/members", vec![("fqan", "/test.vo/none")], 404, "group or role"),
        ("test.vo/members", vec![("fqan", "/other.vo")], 404, "group or role"),
        ("test.vo/members", vec![("count", "0")], 400, "count"),
        ("test.vo/members", vec![("count", "1001")], 400, "count"),
        ("test.vo/members", vec![("count", "-1")], 400, "count"),
        ("test.vo/members", vec![("after", "x")], 400, "after"),
        ("other.vo/members", vec![], 404, "VO"),
        ("%20/members", vec![], 404, "VO"),
    ] {
        let response = fixture.get("voms:read", &format!("/voms/{path}"), &query).await;
        assert_eq!(problem_kind(&response).0, status, "{path} {query:?}: {}", response.text);
        let detail: Value = response.json()["detail"].clone();
        assert!(detail.as_str().unwrap().contains(word), "{path} {query:?}: {detail}");
    }
    assert_eq!(fixture.query_vo("fqans", &[("subject", ALICE_SUBJECT)]).await.status, 200);
    let capitals = fixture.get("voms:read", "/voms/Test.VO/members", &[]).await;
    assert_eq!(capitals.json()["members"][0]["user"], UserId([1; 16]).to_string());
}
