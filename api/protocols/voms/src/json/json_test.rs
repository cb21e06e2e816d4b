//! Tests the JSON routes as mapping services call them.

use serde_json::{Value, json};
use woad_http::{Shape, edge};
use woad_identity::UserId;
use woad_identity::client::ClientPatch;
use woad_test_realm::{Answer, call};

use crate::testing::{ALICE, ALICES_NAME, AUTHORITY, BEN, World};

fn encoded(text: &str) -> String {
    percent_encoding::utf8_percent_encode(text, percent_encoding::NON_ALPHANUMERIC).to_string()
}

impl World {
    /// Creates a fixture with a client that may hold `scopes`.
    fn with_client(scopes: &str) -> Self {
        let world = Self::new();
        world.robot();
        world.patch_client("robot", &ClientPatch { scope: Some(scopes.into()), ..ClientPatch::default() });
        world
    }

    async fn get(&self, scopes: &str, path: &str, query: &[(&str, &str)]) -> Answer {
        let services = self.services();
        let metrics = services.metrics.clone();
        let router = edge::wrap(super::routes().into_router(services), Shape::Problem, metrics);
        let query: Vec<_> = query.iter().map(|(name, value)| format!("{name}={}", encoded(value))).collect();
        let bearer = format!("Bearer {}", self.token(None, scopes, &[]));
        let headers: &[_] = if scopes.is_empty() { &[] } else { &[("authorization", &*bearer)] };
        call(&router, "GET", &format!("{path}?{}", query.join("&")), headers, "").await
    }

    /// Sends a request as a mapping service would.
    async fn ask(&self, path: &str, query: &[(&str, &str)]) -> Answer {
        self.get("voms:read", &format!("/voms/test.vo/{path}"), query).await
    }
}

/// Returns the status and kind of a problem response.
fn problem(answer: &Answer) -> (u16, String) {
    assert_eq!(answer.header("content-type"), "application/problem+json", "{}", answer.text);
    let kind = answer.json()["type"].as_str().unwrap().replace("urn:woad:problem:", "");
    (answer.status, kind)
}

#[tokio::test]
async fn the_holder_of_a_certificate_is_found_in_each_spelling() {
    let world = World::with_client("voms:read");
    let told = json!({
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
    for subject in [ALICES_NAME, "CN=Alice Example,O=Test Grid,C=IT", "cn=Alice Example, o=Test Grid, c=IT"] {
        for issuer in ["", AUTHORITY, "CN=Test Grid CA,O=Test Grid,C=IT"] {
            let answer = world.ask("fqans", &[("subject", subject), ("issuer", issuer)]).await;
            assert_eq!((answer.status, answer.json()), (200, told.clone()), "{subject} {issuer}");
        }
    }
    world.set(|settings| settings.short_fqans = true);
    let short = world.ask("fqans", &[("subject", ALICES_NAME)]).await.json();
    assert_eq!(short["fqans"][2]["fqan"], "/test.vo/Role=pilot");
}

#[tokio::test]
async fn nobody_is_taken_for_somebody_else() {
    let world = World::with_client("voms:read");
    let refused = async |query: &[(&str, &str)]| problem(&world.ask("fqans", query).await);
    let no_member = (404, "no-such-member".to_owned());
    assert_eq!(refused(&[("subject", ALICES_NAME), ("issuer", "/CN=Other CA")]).await, no_member);
    assert_eq!(refused(&[("subject", "/C=IT/O=Test Grid/CN=Alice")]).await, no_member);

    world.certificate(BEN, ALICES_NAME, "/CN=Other CA");
    assert_eq!(refused(&[("subject", ALICES_NAME)]).await, (409, "ambiguous-subject".to_owned()));
    let other = [("subject", ALICES_NAME), ("issuer", "/CN=Other CA")];
    assert_eq!(refused(&other).await, no_member, "Ben is in no group");
    world.join(BEN, 1);
    assert_eq!(world.ask("fqans", &other).await.json()["user"], BEN.to_string());

    world.set_person_active(BEN, false);
    assert_eq!(refused(&other).await, (404, "suspended-member".to_owned()));
}

#[tokio::test]
async fn members_come_in_pages() {
    let world = World::with_client("voms:read");
    world.join(BEN, 4);
    let alice = json!({"user": ALICE.to_string(), "subjects": [ALICES_NAME]});
    let ben = json!({"user": BEN.to_string(), "subjects": []});
    assert_eq!(world.ask("members", &[]).await.json(), json!({"members": [alice, ben]}));
    let pilots = ("fqan", "/test.vo/Role=pilot");
    let first = world.ask("members", &[pilots, ("count", "1")]).await.json();
    assert_eq!(first["members"], json!([alice]));
    let next = first["next"].as_str().unwrap();
    assert_eq!(world.ask("members", &[pilots, ("after", next)]).await.json(), json!({"members": [ben]}));
    world.set_person_active(BEN, false);
    assert_eq!(world.ask("members", &[pilots]).await.json(), json!({"members": [alice]}));
}

#[tokio::test]
async fn only_who_may_read_people_or_certificates_reads_these() {
    let held = "openid wlcg.groups voms:read scim:read scim:write iam:admin.read";
    let world = World::with_client(held);
    let members = "/voms/test.vo/members";
    for (scopes, status) in [
        ("", 401),
        ("openid wlcg.groups", 403),
        ("scim:write", 403),
        ("voms:read", 200),
        ("scim:read", 200),
        ("iam:admin.read", 200),
    ] {
        let answer = world.get(scopes, members, &[]).await;
        assert_eq!(answer.status, status, "{scopes}: {}", answer.text);
        if status == 403 {
            assert!(answer.header("www-authenticate").contains("scope=\"voms:read\""));
            assert_eq!(problem(&world.get(scopes, "/voms/none/members", &[]).await).0, 403, "VOs are not told either");
        }
    }
}

#[tokio::test]
async fn what_is_wrong_is_named() {
    let world = World::with_client("voms:read");
    let long = "x".repeat(300);
    for (path, query, status, word) in [
        ("test.vo/fqans", vec![], 400, "subject"),
        ("test.vo/fqans", vec![("subject", "Alice")], 400, "subject"),
        ("test.vo/fqans", vec![("subject", ALICES_NAME), ("issuer", "x")], 400, "issuer"),
        ("test.vo/fqans", vec![("subject", ALICES_NAME), ("isuer", AUTHORITY)], 400, "isuer"),
        ("test.vo/fqans", vec![("subject", ALICES_NAME), ("subject", ALICES_NAME)], 400, "repeated"),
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
        let answer = world.get("voms:read", &format!("/voms/{path}"), &query).await;
        assert_eq!(problem(&answer).0, status, "{path} {query:?}: {}", answer.text);
        let detail: Value = answer.json()["detail"].clone();
        assert!(detail.as_str().unwrap().contains(word), "{path} {query:?}: {detail}");
    }
    assert_eq!(world.ask("fqans", &[("subject", ALICES_NAME)]).await.status, 200);
    let capitals = world.get("voms:read", "/voms/Test.VO/members", &[]).await;
    assert_eq!(capitals.json()["members"][0]["user"], UserId([1; 16]).to_string());
}
