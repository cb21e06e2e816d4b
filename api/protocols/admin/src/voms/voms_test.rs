//! HTTP tests for virtual organisations, from the first certificate request to the site configuration.

use serde_json::{Value, json};

use crate::testing::{Answer, World};

const VOS: &str = "/v1/realms/vo/vos";
const CERTIFICATE: &str = include_str!("../../../../../tests/voms/pki/host.cert.pem");
const AUTHORITY: &str = include_str!("../../../../../tests/voms/pki/ca.cert.pem");
const KEY: &str = include_str!("../../../../../tests/voms/pki/host.key.pem");
const HOST: &str = "voms.test.example";

async fn post(world: &World, path: &str, body: Value) -> Answer {
    world.post(path, &body.to_string()).await
}

/// Creates a realm with the user Alice and the VO `test.vo`, which signs with the certificate of a previous server.
async fn moved() -> World {
    let world = World::with_realm().await;
    let vo = json!({"name": "test.vo", "host": HOST, "port": 15000, "certificate": CERTIFICATE, "key": KEY});
    let made = post(&world, VOS, vo).await;
    assert_eq!(made.status, 201, "{}", made.text);
    for (path, body) in [
        ("users", json!({"user_name": "alice"})),
        ("users/name:alice/certificates", json!({"subject": "/C=IT/CN=Alice", "issuer": "/CN=CA 1"})),
        ("groups", json!({"full_name": "test.vo"})),
        ("groups", json!({"full_name": "test.vo/analysis", "labels": [{"name": "wlcg.optional-group"}]})),
    ] {
        let done = post(&world, &format!("/v1/realms/vo/{path}"), body).await;
        assert!(done.status.is_success(), "{path}: {}", done.text);
    }
    world
}

async fn join(world: &World, group: &str) {
    let path = woad_admin_api::group::ADD_MEMBER.at(&["vo", &format!("name:{group}"), "name:alice"]);
    let method = woad_admin_api::group::ADD_MEMBER.method.name();
    let done = world.call(method, &path, &[], "").await;
    assert!(done.status.is_success(), "{}", done.text);
}

#[tokio::test]
async fn a_vo_begins_with_a_request_for_its_certificate() {
    let world = World::with_realm().await;
    let vo = json!({"name": "cms", "host": "voms.example.org", "port": 15000, "settings": {"short_fqans": true}});
    let headers = [("idempotency-key", "k1")];
    let made = world.call("POST", VOS, &headers, &vo.to_string()).await;
    assert_eq!((made.status.as_u16(), made.headers["location"].to_str().unwrap()), (201, "/v1/realms/vo/vos/cms"));
    let made = made.json();
    assert!(made["certificate_request"].as_str().unwrap().starts_with("-----BEGIN CERTIFICATE REQUEST-----"));
    assert_eq!((&made["settings"]["short_fqans"], &made["signer"]), (&json!(true), &Value::Null));
    assert_eq!(made["warnings"].as_array().unwrap().len(), 2, "no group and no certificate: {made}");
    let again = world.call("POST", VOS, &headers, &vo.to_string()).await;
    assert_eq!(again.headers["idempotency-replayed"], "true");
    assert_eq!(again.json()["certificate_request"], made["certificate_request"]);

    let request = "/v1/realms/vo/vos/CMS/request-certificate";
    assert_eq!(world.post(request, "").await.json()["certificate_request"], made["certificate_request"]);
    let other = post(&world, request, json!({"new_key": true, "subject": "/DC=org/CN=voms.example.org"})).await.json();
    assert_ne!(other["certificate_request"], made["certificate_request"]);
}

#[tokio::test]
async fn an_older_servers_certificate_goes_on_signing() {
    let world = moved().await;
    let shown = world.get("/v1/realms/vo/vos/test.vo").await.json();
    let (subject, issuer) = ("/C=IT/O=Test Grid/CN=voms.test.example", "/C=IT/O=Test Grid/CN=Test Grid CA");
    assert_eq!(shown["signer"]["lsc"], format!("{subject}\n{issuer}\n"));
    assert_eq!(shown["vomses"], format!("\"test.vo\" \"{HOST}\" \"15000\" \"{subject}\" \"test.vo\"\n"));
    assert_eq!((&shown["lsc_path"], &shown["warnings"]), (&json!("test.vo/voms.test.example.lsc"), &json!([])));
    assert_eq!(world.get(VOS).await.json(), json!({"vos": [shown]}));
    for secret in ["PRIVATE", "private_key"] {
        assert!(!shown.to_string().contains(secret));
    }

    let changed = world.call("PATCH", "/v1/realms/vo/vos/test.vo", &[], r#"{"port":15001}"#).await.json();
    assert_eq!((&changed["port"], &changed["host"]), (&json!(15001), &json!(HOST)));
    let stale = [("if-match", "\"1\"")];
    let refused = world.call("DELETE", "/v1/realms/vo/vos/test.vo", &stale, "").await;
    assert_eq!(refused.problem(), (412, "changed".to_owned()));
    assert_eq!(world.call("DELETE", "/v1/realms/vo/vos/test.vo", &[], "").await.status, 204);
    assert_eq!(world.get("/v1/realms/vo/vos/test.vo").await.problem(), (404, "no-such-vo".to_owned()));
}

#[tokio::test]
async fn what_can_not_be_is_refused_with_its_reason() {
    let world = moved().await;
    let new = |name: &str, port: u16| json!({"name": name, "host": HOST, "port": port});
    let with = |mut vo: Value, more: Value| {
        vo.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        vo
    };
    for (body, status, kind, words) in [
        (new("test.vo", 1), 409, "exists", "with this name"),
        (new("other", 15000), 409, "port-taken", "each needs its own"),
        (new("Other", 1), 400, "invalid-vo", "lower-case"),
        (with(new("other", 1), json!({"host": "a b"})), 400, "invalid-vo", "host"),
        (with(new("other", 1), json!({"settings": {"max_lifetime_seconds": 1}})), 400, "invalid-vo", "10 minutes"),
        (with(new("other", 1), json!({"subject": "x"})), 400, "invalid-vo", "subject"),
        (with(new("other", 1), json!({"certificate": CERTIFICATE})), 400, "unusable-signer", "none of the VO's keys"),
        (with(new("other", 1), json!({"key": KEY})), 400, "unusable-signer", "no certificate in PEM"),
        (
            with(new("other", 1), json!({"certificate": CERTIFICATE, "key": KEY, "host": "x.example"})),
            400,
            "unusable-signer",
            "order one that names x.example",
        ),
    ] {
        let refused = post(&world, VOS, body.clone()).await;
        assert_eq!(refused.problem(), (status, kind.to_owned()), "{body}");
        assert!(refused.text.contains(words) && !refused.text.contains("MII"), "{}", refused.text);
    }
    assert_eq!(world.get(VOS).await.json()["vos"].as_array().unwrap().len(), 1);
    let foreign = post(&world, &format!("{VOS}/test.vo/certificate"), json!({"certificate": AUTHORITY})).await;
    assert_eq!(foreign.problem(), (400, "unusable-signer".to_owned()));
    assert_eq!(world.post(&format!("{VOS}/test.vo/switch"), "").await.problem(), (409, "no-signer".to_owned()));
    let same = post(&world, &format!("{VOS}/test.vo/certificate"), json!({"certificate": CERTIFICATE})).await;
    assert_eq!(same.status, 200, "{}", same.text);
}

#[tokio::test]
async fn members_and_their_attributes_are_told() {
    let world = moved().await;
    let explained = || async { world.get("/v1/realms/vo/users/name:alice/voms").await.json()["vos"][0].clone() };
    assert!(explained().await["why"].as_str().unwrap().starts_with("User unknown to this VO: 'CN=Alice,C=IT'"));
    join(&world, "test.vo/analysis").await;
    let told = explained().await;
    assert_eq!((&told["verdict"], &told["fqans"]), (&json!("issued"), &json!(["/test.vo/Role=NULL/Capability=NULL"])));
    assert_eq!(told["groups"][1]["fqan"], "/test.vo/analysis");
    assert_eq!(told["groups"][1]["scope"], "wlcg.groups:/test.vo/analysis");

    let members = |query: &str| format!("{VOS}/test.vo/members{query}");
    let listed = world.get(&members("?fqan=/test.vo/analysis")).await.json();
    assert_eq!(listed["members"][0]["subjects"], json!(["/C=IT/CN=Alice"]));
    assert_eq!(world.get(&members("?count=1")).await.json()["next"], listed["members"][0]["user"]);
    assert_eq!(world.get(&members("?fqan=/test.vo/x")).await.problem(), (404, "no-such-group".to_owned()));
    assert_eq!(world.get(&members("?fqan=x")).await.problem(), (400, "invalid-fqan".to_owned()));
}

#[tokio::test]
async fn links_follow_an_authority_with_a_new_name() {
    let world = moved().await;
    let path = "/v1/realms/vo/certificates/move-issuer";
    let body = json!({"from": "CN=CA 1", "to": "/CN=CA 2"});
    for moved in [1, 0] {
        let done = post(&world, path, body.clone()).await;
        assert_eq!(done.json(), json!({"moved": moved, "kept": []}), "{}", done.text);
    }
    let alice = world.get("/v1/realms/vo/users/name:alice").await.json();
    assert_eq!(alice["certificates"][0]["issuer"], "CN=CA 2");
    let refused = post(&world, path, json!({"from": "x", "to": "/CN=CA 2"})).await;
    assert_eq!(refused.problem(), (400, "invalid-name".to_owned()));
}
