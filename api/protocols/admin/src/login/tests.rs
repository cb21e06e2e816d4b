//! Tests the admin API with users' access tokens.

use std::collections::BTreeMap;
use std::time::Duration;

use axum::Router;
use prometheus::Registry;
use serde_json::json;
use woad_http::{ErrorFormat, Metrics, Services, middleware};
use woad_identity::UserId;
use woad_identity::access::CLI_SCOPE;
use woad_identity::clients::client::ClientPatch;
use woad_test_realm::{TestRealm, TestResponse, call, cheap_password_hash};

use crate::registrations_test::submit_registration;
use crate::testing::TestNode;

/// The name of each user, and the letter of their role in `routes.txt`. Max manages a group, and Nora has no role.
const USERS: [(&str, char); 7] =
    [("ada", 'A'), ("uma", 'U'), ("cleo", 'C'), ("tom", 'T'), ("rita", 'R'), ("max", 'M'), ("nora", 'N')];

const SETUP: &str = r#"
POST /groups {"full_name":"team"}
PUT /groups/name:team/managers/name:max
POST /roles {"role":"administrator","user":"ada"}
POST /roles {"role":"people-administrator","user":"uma"}
POST /roles {"role":"client-administrator","user":"cleo"}
POST /roles {"role":"auditor","user":"tom"}
POST /roles {"role":"reader","user":"rita"}
"#;

fn user_id(name: &str) -> UserId {
    UserId([name.as_bytes()[0]; 16])
}

/// Returns the status, followed by the problem's kind if the response has one.
fn summarise(response: &TestResponse) -> String {
    let kind = response.text.split("urn:woad:problem:").nth(1).and_then(|rest| rest.split('"').next());
    format!("{} {}", response.status, kind.unwrap_or_default()).trim_end().to_owned()
}

struct Fixture {
    realm: TestRealm,
    operator: TestNode,
    router: Router,
}

impl Fixture {
    async fn new() -> Self {
        let realm = TestRealm::new(woad_http::tables());
        realm.insert_robot_client();
        let scope = Some(format!("openid iam:admin.write {CLI_SCOPE}"));
        realm.patch_client("robot", &ClientPatch { scope, ..ClientPatch::default() });
        for (name, _) in USERS {
            realm.insert_user(user_id(name), name, "", Some(&cheap_password_hash()));
        }
        let operator = TestNode::with_store(&realm.store(), realm.memory_store.clone());
        assert_eq!(operator.post("/v1/cluster/init", "").await.status, 201);
        operator.run(SETUP).await;
        let metrics = Metrics::register(&Registry::new()).unwrap();
        let router = crate::realm_routes().into_router(Services::new(realm.store(), metrics.clone()));
        Self { realm, operator, router: middleware::wrap(router, ErrorFormat::Problem, metrics) }
    }

    fn login(&self, name: &str) -> String {
        self.realm.issue_robot_token(Some(user_id(name)), &format!("openid {CLI_SCOPE}"), &[])
    }

    async fn send(&self, token: &str, method: &str, path: &str, body: &str) -> TestResponse {
        let authorization = format!("Bearer {token}");
        let mut headers = vec![("authorization", authorization.as_str())];
        if !body.is_empty() {
            headers.push(("content-type", "application/json"));
        }
        call(&self.router, method, path, &headers, body).await
    }

    /// Sends `METHOD PATH [BODY]`, with a path below the realm or `.`, and compares the summary of the response.
    async fn assert_outcome(&self, token: &str, line: &str, expected: &str) {
        let mut words = line.splitn(3, ' ');
        let method = words.next().unwrap();
        let path = format!("/v1/realms/vo{}", words.next().unwrap().trim_start_matches('.'));
        let response = self.send(token, method, &path, words.next().unwrap_or_default()).await;
        assert_eq!(summarise(&response), expected, "{line}: {}", response.text);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn every_route_admits_exactly_the_listed_roles() {
    let fixture = Fixture::new().await;
    fixture.realm.insert_realm("other", "other.example.org");
    let rows = include_str!("routes.txt").lines().filter_map(|line| line.split_once(" | "));
    let mut listed: BTreeMap<&str, &str> = rows.map(|(roles, route)| (route, roles)).collect();
    let logins = USERS.map(|(name, letter)| (name, letter, fixture.login(name)));
    let routes = crate::routes();
    for (method, template, _) in routes.declared() {
        let roles = listed.remove(format!("{method} {template}").as_str());
        let path_in =
            |realm: &str| template.replace("{realm}", realm).replace("{section}", "groups").replace(['{', '}'], "");
        let body = if method.as_str() == "POST" { "{}" } else { "" };
        for (name, letter, token) in &logins {
            let response = fixture.send(token, method.as_str(), &path_in("vo"), body).await;
            let actual = match summarise(&response).as_str() {
                "404" | "405" => "not served",
                _ if response.status == 403 => "denied",
                _ if response.status == 401 || response.status >= 500 => "failed",
                _ => "admitted",
            };
            let expected =
                roles.map_or("not served", |roles| if roles.contains(*letter) { "admitted" } else { "denied" });
            assert_eq!(actual, expected, "login/routes.txt: {method} {template} as {name}: {}", response.text);
        }
        if roles.is_some() {
            let response = fixture.send(&logins[0].2, method.as_str(), &path_in("other"), body).await;
            assert_eq!(response.status, 403, "{method} {template} in another realm");
        }
    }
    assert!(listed.is_empty(), "these routes do not exist: {listed:?}");
}

#[tokio::test]
async fn only_a_users_token_with_the_cli_scope_is_admitted() {
    let fixture = Fixture::new().await;
    let ada = Some(user_id("ada"));
    for (user, scope) in [(ada, "openid"), (ada, "iam:admin.write"), (None, "iam:admin.write iam:admin.cli")] {
        let token = fixture.realm.issue_robot_token(user, scope, &[]);
        fixture.assert_outcome(&token, "GET /users", "403 insufficient-scope").await;
        assert_eq!(fixture.send(&token, "GET", "/v1/whoami", "").await.status, 403);
    }
    let client_token = fixture.realm.issue_robot_token(None, CLI_SCOPE, &[]);
    fixture.assert_outcome(&client_token, "GET /configuration/sections/groups", "403 not-allowed").await;
    let for_a_service = fixture.realm.issue_robot_token(ada, CLI_SCOPE, &["https://service.example"]);
    fixture.assert_outcome(&for_a_service, "GET /users", "401").await;
    fixture.assert_outcome(crate::testing::TOKEN, "GET /users", "401").await;
}

#[tokio::test]
async fn a_login_has_the_limits_of_its_users_roles() {
    let fixture = Fixture::new().await;
    let login_client = r#"POST /clients {"template":"woadctl","client":{"client_name":"woadctl"}}"#;
    for (name, line, expected) in [
        ("uma", r#"POST /users {"user_name":"ben"}"#, "201"),
        ("uma", r#"PUT /users/name:ben/end-time {"end_time_ms":1900000000000}"#, "200"),
        ("uma", "PUT /groups/name:team/members/name:ben", "200"),
        ("uma", "POST /users/name:max/set-password-link {}", "201"),
        ("uma", "POST /users/name:ada/set-password-link {}", "403 outranked"),
        ("uma", "DELETE /users/name:uma/factors", "403 not-allowed"),
        ("uma", "DELETE /users/name:ben?erase=true", "403 not-allowed"),
        ("uma", r#"POST /users {"user_name":"eve","administrator":true}"#, "403 not-allowed"),
        ("uma", "GET /users/name:eve", "404 no-such-user"),
        ("cleo", r#"POST /clients {"template":"service","client":{"client_name":"job"}}"#, "201"),
        ("cleo", "POST /clients/robot/rotate-secret", "403 outranked"),
        ("cleo", login_client, "403 outranked"),
        ("ada", login_client, "201"),
        ("ada", r#"PATCH . {"display_name":"Physics"}"#, "200"),
        ("ada", r#"PATCH . {"hosts":["iam.example.org","b.example.org"]}"#, "403 operator-only"),
        ("ada", r#"POST /users {"user_name":"eve","id":"0a0a0a0a-0a0a-4a0a-8a0a-0a0a0a0a0a0a"}"#, "403 operator-only"),
        ("ada", r#"POST /groups {"full_name":"g","id":"0a0a0a0a-0a0a-4a0a-8a0a-0a0a0a0a0a0a"}"#, "403 operator-only"),
    ] {
        fixture.assert_outcome(&fixture.login(name), line, expected).await;
    }
}

#[tokio::test]
async fn losing_access_applies_to_the_next_request() {
    let fixture = Fixture::new().await;
    fixture.operator.run(r#"POST /roles {"role":"reader","user":"max"}"#).await;
    fixture.operator.run("PUT /groups/name:team/members/name:rita").await;
    for (name, change, expected) in [
        ("tom", "DELETE /roles?role=auditor&user=tom", "401"),
        ("max", "POST /users/name:max/suspend", "401"),
        ("rita", r#"PATCH . {"settings":{"second_factor_groups":"team"}}"#, "403 step-up-required"),
    ] {
        let token = fixture.login(name);
        fixture.assert_outcome(&token, "GET /scopes", "200").await;
        fixture.operator.run(change).await;
        fixture.assert_outcome(&token, "GET /scopes", expected).await;
    }
}

#[tokio::test]
async fn adding_ones_own_ssh_key_needs_a_recent_sign_in() {
    let fixture = Fixture::new().await;
    let token = fixture.login("ada");
    fixture.realm.advance_time(Duration::from_secs(1000));
    let key = json!({"value": "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEB"});
    fixture.assert_outcome(&token, &format!("POST /users/name:ada/ssh-keys {key}"), "403 step-up-required").await;
    fixture.assert_outcome(&fixture.login("ada"), &format!("POST /users/name:ada/ssh-keys {key}"), "200").await;
}

#[tokio::test]
async fn changing_ones_own_credentials_needs_a_recent_sign_in() {
    let fixture = Fixture::new().await;
    let token = fixture.login("ada");
    fixture.realm.advance_time(Duration::from_secs(1000));
    let certificate = r#"{"subject":"CN=Ada,O=Lab","issuer":"CN=CA,O=Lab"}"#;
    let linked = r#"{"kind":"oidc","issuer":"https://idp.example.org","subject":"1"}"#;
    for (request, body) in [
        ("PUT /users/name:ada/password", r#"{"password":"seven purple kettles drift north"}"#),
        ("POST /users/name:ada/set-password-link", "{}"),
        ("POST /users/name:ada/certificates", certificate),
        ("POST /users/name:ada/certificates/remove", certificate),
        ("POST /users/name:ada/linked", linked),
        ("POST /users/name:ada/linked/remove", linked),
        ("PATCH /users/name:ada", r#"{"emails":[{"value":"new@example.org"}]}"#),
        ("DELETE /users/name:ada/factors", ""),
    ] {
        fixture.assert_outcome(&token, &format!("{request} {body}"), "403 step-up-required").await;
    }
    fixture.assert_outcome(&token, r#"PATCH /users/name:ada {"display_name":"Ada"}"#, "200").await;
    fixture.assert_outcome(&token, "POST /users/name:nora/set-password-link {}", "201").await;
    fixture.assert_outcome(&fixture.login("ada"), "POST /users/name:ada/set-password-link {}", "201").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn plan_names_the_step_that_would_end_the_login() {
    let fixture = Fixture::new().await;
    let body = json!({"items": [{"section": "clients", "name": "robot", "fields": null}]}).to_string();
    for operation in ["plan", "simulate"] {
        let path = format!("/v1/realms/vo/configuration/{operation}");
        let response = fixture.send(&fixture.login("ada"), "POST", &path, &body).await;
        assert_eq!(response.status, 200, "{}", response.text);
        assert!(response.text.contains("would end your own login"), "{}", response.text);
    }
}

#[tokio::test]
async fn only_an_administrator_chooses_a_uuid_as_a_client_id() {
    let fixture = Fixture::new().await;
    let create = |id: &str| {
        format!("POST /clients {}", json!({"client_id": id, "template": "service", "client": {"client_name": id}}))
    };
    let with_uuid = create("0a0a0a0a-0a0a-4a0a-8a0a-0a0a0a0a0a0a");
    fixture.assert_outcome(&fixture.login("cleo"), &with_uuid, "403 not-allowed").await;
    fixture.assert_outcome(&fixture.login("cleo"), &create("job"), "201").await;
    fixture.assert_outcome(&fixture.login("ada"), &with_uuid, "201").await;
}

#[tokio::test]
async fn only_an_administrator_approves_a_registration_with_labels() {
    let fixture = Fixture::new().await;
    fixture.operator.run(r#"PATCH . {"settings":{"registration":"approval"}}"#).await;
    submit_registration(&fixture.operator, 1, "lena");
    submit_registration(&fixture.operator, 2, "otto");
    let with_labels = r#"POST /registrations/lena/approve {"labels":[{"name":"shift"}]}"#;
    fixture.assert_outcome(&fixture.login("uma"), with_labels, "403 not-allowed").await;
    fixture.assert_outcome(&fixture.login("ada"), with_labels, "200").await;
    fixture.assert_outcome(&fixture.login("uma"), "POST /registrations/otto/approve {}", "200").await;
}

#[tokio::test]
async fn whoami_and_the_audit_log_name_the_user() {
    let fixture = Fixture::new().await;
    let token = fixture.login("uma");
    let id = user_id("uma").to_string();
    let expected = json!({"realm": "vo", "user": id, "user_name": "uma", "roles": ["people-administrator"]});
    assert_eq!(fixture.send(&token, "GET", "/v1/whoami", "").await.json(), expected);
    fixture.assert_outcome(&token, "POST /users/name:uma/suspend", "403 access-ended").await;
    let found = fixture.operator.request("GET /audit/search?event=user.suspend&actor=uma").await.json();
    assert_eq!(found["events"].as_array().unwrap().len(), 1, "{found}");
}
