//! HTTP tests for virtual organisations, from the first certificate request to the site configuration.

use serde_json::{Value, json};

use crate::testing::{TestNode, TestResponse};

const VOS: &str = "/v1/realms/vo/vos";
const CERTIFICATE: &str = include_str!("../../../../../tests/voms/pki/host.cert.pem");
const CA_CERTIFICATE: &str = include_str!("../../../../../tests/voms/pki/ca.cert.pem");
const KEY: &str = include_str!("../../../../../tests/voms/pki/host.key.pem");
const HOST: &str = "voms.test.example";

async fn post(node: &TestNode, path: &str, body: Value) -> TestResponse {
    node.post(path, &body.to_string()).await
}

/// Creates a realm with the user Alice and the VO `test.vo`, which signs with the certificate of a previous server.
async fn setup_migrated_vo() -> TestNode {
    let node = TestNode::with_realm().await;
    let vo = json!({"name": "test.vo", "host": HOST, "port": 15000, "certificate": CERTIFICATE, "key": KEY});
    let created = post(&node, VOS, vo).await;
    assert_eq!(created.status, 201, "{}", created.text);
    for (path, body) in [
        ("users", json!({"user_name": "alice"})),
        ("users/name:alice/certificates", json!({"subject": "/C=IT/CN=Alice", "issuer": "/CN=CA 1"})),
        ("groups", json!({"full_name": "test.vo"})),
        ("groups", json!({"full_name": "test.vo/analysis", "labels": [{"name": "wlcg.optional-group"}]})),
    ] {
        let result = post(&node, &format!("/v1/realms/vo/{path}"), body).await;
        assert!(result.status.is_success(), "{path}: {}", result.text);
    }
    node
}

async fn add_alice_to_group(node: &TestNode, group: &str) {
    let path = woad_admin_api::group::ADD_MEMBER.build_path(&["vo", &format!("name:{group}"), "name:alice"]);
    let method = woad_admin_api::group::ADD_MEMBER.method.name();
    let result = node.call(method, &path, &[], "").await;
    assert!(result.status.is_success(), "{}", result.text);
}

#[tokio::test]
async fn new_vo_starts_with_a_certificate_request() {
    let node = TestNode::with_realm().await;
    let vo = json!({"name": "cms", "host": "voms.example.org", "port": 15000, "settings": {"short_fqans": true}});
    let headers = [("idempotency-key", "k1")];
    let created = node.call("POST", VOS, &headers, &vo.to_string()).await;
    assert_eq!(
        (created.status.as_u16(), created.headers["location"].to_str().unwrap()),
        (201, "/v1/realms/vo/vos/cms")
    );
    let created = created.json();
    assert!(created["certificate_request"].as_str().unwrap().starts_with("-----BEGIN CERTIFICATE REQUEST-----"));
    assert_eq!((&created["settings"]["short_fqans"], &created["signer"]), (&json!(true), &Value::Null));
    assert_eq!(
        created["warnings"].as_array().unwrap().len(),
        2,
        "expected warnings about the group and the certificate: {created}"
    );
    let again = node.call("POST", VOS, &headers, &vo.to_string()).await;
    assert_eq!(again.headers["idempotency-replayed"], "true");
    assert_eq!(again.json()["certificate_request"], created["certificate_request"]);

    let request = "/v1/realms/vo/vos/CMS/request-certificate";
    assert_eq!(node.post(request, "").await.json()["certificate_request"], created["certificate_request"]);
    let other = post(&node, request, json!({"new_key": true, "subject": "/DC=org/CN=voms.example.org"})).await.json();
    assert_ne!(other["certificate_request"], created["certificate_request"]);
}

#[tokio::test]
async fn imported_certificate_of_a_previous_server_keeps_signing() {
    let node = setup_migrated_vo().await;
    let fetched = node.get("/v1/realms/vo/vos/test.vo").await.json();
    let subject = "/C=IT/O=Test Grid/CN=voms.test.example";
    let issuer = "/C=IT/O=Test Grid/CN=Test Grid CA";
    assert_eq!(fetched["signer"]["lsc"], format!("{subject}\n{issuer}\n"));
    assert_eq!(fetched["vomses"], format!("\"test.vo\" \"{HOST}\" \"15000\" \"{subject}\" \"test.vo\"\n"));
    assert_eq!((&fetched["lsc_path"], &fetched["warnings"]), (&json!("test.vo/voms.test.example.lsc"), &json!([])));
    assert_eq!(node.get(VOS).await.json(), json!({"vos": [fetched]}));
    for secret in ["PRIVATE", "private_key"] {
        assert!(!fetched.to_string().contains(secret));
    }

    let changed = node.call("PATCH", "/v1/realms/vo/vos/test.vo", &[], r#"{"port":15001}"#).await.json();
    assert_eq!((&changed["port"], &changed["host"]), (&json!(15001), &json!(HOST)));
    let stale = [("if-match", "\"1\"")];
    let rejection = node.call("DELETE", "/v1/realms/vo/vos/test.vo", &stale, "").await;
    assert_eq!(rejection.problem(), (412, "changed".to_owned()));
    assert_eq!(node.call("DELETE", "/v1/realms/vo/vos/test.vo", &[], "").await.status, 204);
    assert_eq!(node.get("/v1/realms/vo/vos/test.vo").await.problem(), (404, "no-such-vo".to_owned()));
}

#[tokio::test]
async fn name_keeps_its_capitals_and_is_found_in_any_case() {
    let node = setup_migrated_vo().await;
    let created =
        node.post("/v1/realms/vo/vos", &json!({"name": "LSST.dev", "host": HOST, "port": 1}).to_string()).await;
    assert_eq!(created.status, 201);
    assert_eq!(node.get("/v1/realms/vo/vos/lsst.DEV").await.json()["name"], "LSST.dev");
    assert_eq!(node.call("DELETE", "/v1/realms/vo/vos/lsst.dev", &[], "").await.status, 204);
}

#[tokio::test]
async fn invalid_requests_are_rejected_with_a_reason() {
    let node = setup_migrated_vo().await;
    let vo_body = |name: &str, port: u16| json!({"name": name, "host": HOST, "port": port});
    let merge_fields = |mut vo: Value, extra_fields: Value| {
        vo.as_object_mut().unwrap().extend(extra_fields.as_object().unwrap().clone());
        vo
    };
    for (body, status, kind, message) in [
        (vo_body("test.vo", 1), 409, "exists", "with this name"),
        (vo_body("other", 15000), 409, "port-taken", "each needs its own"),
        (vo_body("Test.VO", 1), 409, "exists", "with this name"),
        (vo_body("an other", 1), 400, "invalid-vo", "dot-separated"),
        (merge_fields(vo_body("other", 1), json!({"host": "a b"})), 400, "invalid-vo", "host"),
        (
            merge_fields(vo_body("other", 1), json!({"settings": {"max_lifetime_seconds": 1}})),
            400,
            "invalid-vo",
            "10 minutes",
        ),
        (merge_fields(vo_body("other", 1), json!({"subject": "x"})), 400, "invalid-vo", "subject"),
        (
            merge_fields(vo_body("other", 1), json!({"certificate": CERTIFICATE})),
            400,
            "unusable-signer",
            "none of the VO's keys",
        ),
        (merge_fields(vo_body("other", 1), json!({"key": KEY})), 400, "unusable-signer", "No PEM certificate found"),
        (
            merge_fields(vo_body("other", 1), json!({"certificate": CERTIFICATE, "key": KEY, "host": "x.example"})),
            400,
            "unusable-signer",
            "order one that includes x.example",
        ),
    ] {
        let rejection = post(&node, VOS, body.clone()).await;
        assert_eq!(rejection.problem(), (status, kind.to_owned()), "{body}");
        assert!(rejection.text.contains(message) && !rejection.text.contains("MII"), "{}", rejection.text);
    }
    assert_eq!(node.get(VOS).await.json()["vos"].as_array().unwrap().len(), 1);
    let foreign = post(&node, &format!("{VOS}/test.vo/certificate"), json!({"certificate": CA_CERTIFICATE})).await;
    assert_eq!(foreign.problem(), (400, "unusable-signer".to_owned()));
    assert_eq!(node.post(&format!("{VOS}/test.vo/switch"), "").await.problem(), (409, "no-signer".to_owned()));
    let same_certificate_response =
        post(&node, &format!("{VOS}/test.vo/certificate"), json!({"certificate": CERTIFICATE})).await;
    assert_eq!(same_certificate_response.status, 200, "{}", same_certificate_response.text);
}

#[tokio::test]
async fn members_and_their_attributes_are_reported() {
    let node = setup_migrated_vo().await;
    let get_explanation = || async { node.get("/v1/realms/vo/users/name:alice/voms").await.json()["vos"][0].clone() };
    assert!(get_explanation().await["why"].as_str().unwrap().starts_with("User unknown to this VO: 'CN=Alice,C=IT'"));
    add_alice_to_group(&node, "test.vo/analysis").await;
    let response = get_explanation().await;
    assert_eq!(
        (&response["verdict"], &response["fqans"]),
        (&json!("issued"), &json!(["/test.vo/Role=NULL/Capability=NULL"]))
    );
    assert_eq!(response["groups"][1]["fqan"], "/test.vo/analysis");
    assert_eq!(response["groups"][1]["scope"], "wlcg.groups:/test.vo/analysis");

    let members_path = |query: &str| format!("{VOS}/test.vo/members{query}");
    let listed = node.get(&members_path("?fqan=/test.vo/analysis")).await.json();
    assert_eq!(listed["members"][0]["subjects"], json!(["/C=IT/CN=Alice"]));
    assert_eq!(node.get(&members_path("?count=1")).await.json()["next"], listed["members"][0]["user"]);
    assert_eq!(node.get(&members_path("?fqan=/test.vo/x")).await.problem(), (404, "no-such-group".to_owned()));
    assert_eq!(node.get(&members_path("?fqan=x")).await.problem(), (400, "invalid-fqan".to_owned()));
}

#[tokio::test]
async fn linked_certificates_move_to_a_renamed_ca() {
    let node = setup_migrated_vo().await;
    let path = "/v1/realms/vo/certificates/move-issuer";
    let body = json!({"from": "CN=CA 1", "to": "/CN=CA 2"});
    for moved in [1, 0] {
        let result = post(&node, path, body.clone()).await;
        assert_eq!(result.json(), json!({"moved": moved, "kept": []}), "{}", result.text);
    }
    let alice = node.get("/v1/realms/vo/users/name:alice").await.json();
    assert_eq!(alice["certificates"][0]["issuer"], "CN=CA 2");
    let rejection = post(&node, path, json!({"from": "x", "to": "/CN=CA 2"})).await;
    assert_eq!(rejection.problem(), (400, "invalid-name".to_owned()));
}
