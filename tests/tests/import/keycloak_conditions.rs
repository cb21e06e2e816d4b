//! Tests that Keycloak's conditions for signing in are kept or reported, and that no placeholder becomes a secret.

use anyhow::Result;
use serde_json::{Value, json};
use woad_tests::{ClientType, PASSWORD, TestApplication};

use crate::fixture::{Fixture, client};
use crate::keycloak_export::{REDIRECT_URI, SECRET};

fn flow(alias: &str, last_step: &str) -> Value {
    let steps = ["auth-username-password-form", last_step]
        .map(|name| json!({ "authenticator": name, "requirement": "REQUIRED" }));
    json!({ "id": format!("id-{alias}"), "alias": alias, "authenticationExecutions": steps })
}

fn strict_realm() -> Value {
    let script = json!({ "name": "archive", "protocolMapper": "oidc-script-based-protocol-mapper" });
    json!({
        "realm": "x", "browserFlow": "otp", "verifyEmail": true, "passwordPolicy": "length(20) and digits(1)",
        "defaultGroups": ["/desk"], "ssoSessionMaxLifespan": 7200, "roles": { "realm": [{ "name": "auditor" }] },
        "authenticationFlows": [flow("otp", "auth-otp-form"), flow("closed", "deny-access-authenticator")],
        "clientScopes": [{ "name": "data", "protocolMappers": [script] }],
        "groups": [{ "name": "desk", "clientRoles": { "realm-management": ["view-users"] } }],
        "clients": [
            { "clientId": "wiki", "secret": SECRET, "redirectUris": [REDIRECT_URI], "defaultClientScopes": ["data"] },
            {
                "clientId": "books", "secret": SECRET, "redirectUris": [REDIRECT_URI], "fullScopeAllowed": false,
                "authenticationFlowBindingOverrides": { "browser": "id-closed" },
            },
        ],
        "users": [{
            "username": "kai", "enabled": true, "requiredActions": ["VERIFY_EMAIL"], "realmRoles": ["undeclared"],
            "attributes": { "room": "12" }, "credentials": [{ "type": "password", "value": PASSWORD }],
        }],
    })
}

#[tokio::test]
async fn password_alone_does_not_open_a_client_whose_flow_asked_for_more() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    fixture.write_file("export/realm.json", strict_realm().to_string())?;
    let report = fixture.import("keycloak --export export").await?;
    for parts in [
        ["clients, books", "deny-access-authenticator"],
        ["clients, wiki", "mapper archive of the scope data"],
        ["users, kai", "VERIFY_EMAIL"],
        ["realm", "verifyEmail"],
        ["passwordPolicy", "digits(1)"],
    ] {
        report.assert_line("see to this", &parts)?;
    }
    report.assert_only_lines("not carried", &["groups, /desk: its realm management"])?;
    assert_eq!(fixture.get_user("kai").await?["attributes"][0]["value"], "12");
    assert_eq!(fixture.get_json("/clients/books").await?["active"], false);
    assert!(fixture.can_sign_in("kai", PASSWORD).await?);
    let wiki = TestApplication::from_client(client("wiki", SECRET), REDIRECT_URI, ClientType::Confidential);
    let mut browser = fixture.browser();
    let page = browser.open(&wiki.authorization_url("openid", &[])).await?;
    assert!(wiki.extract_code(&browser.log_in(page, "kai", PASSWORD).await?).is_err());

    let lines = report.lines("see to this");
    let commands: Vec<_> = lines.iter().filter_map(|line| line.split_once("woadctl realm update")).collect();
    assert_eq!(commands.len(), 4, "{lines:?}");
    for (_, args) in commands {
        let output = fixture.woadctl(&format!("realm update {args}")).await?;
        assert!(output.succeeded, "{args}: {output:?}");
    }
    fixture.cluster.finish().await
}

#[tokio::test]
async fn no_client_gets_a_token_or_a_scope_that_keycloak_denied_it() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    let job = |id: &str, enabled: Value| {
        json!({
            "clientId": id, "secret": SECRET, "enabled": enabled, "serviceAccountsEnabled": true,
            "standardFlowEnabled": false, "defaultClientScopes": ["profile", "pay"],
        })
    };
    let realm = json!({
        "realm": "x", "clients": [job("open", true.into()), job("stopped", true.into()), job("blank", "".into()), job("zero", 0.into())],
        "users": [{ "username": "service-account-stopped", "serviceAccountClientId": "stopped", "enabled": false }],
        "scopeMappings": [{ "clientScope": "pay", "roles": ["boss"] }],
        "browserFlow": "closed", "authenticationFlows": [flow("closed", "deny-access-authenticator")],
    });
    fixture.write_file("realm.json", realm.to_string())?;
    let report = fixture.import("keycloak --export realm.json --incomplete").await?;
    for parts in [["stopped", "service account"], ["open", "scopes pay"], ["browserFlow", "deny-access"]] {
        report.assert_line("see to this", &parts)?;
    }
    for (id, scope) in
        [("open", "profile"), ("open", "pay"), ("stopped", "profile"), ("blank", "profile"), ("zero", "profile")]
    {
        let response = fixture.endpoint().request_token(&client(id, SECRET), scope).await?;
        assert_eq!(response.status == 200, (id, scope) == ("open", "profile"), "{id}: {scope}");
    }
    fixture.cluster.finish().await
}

#[tokio::test]
async fn placeholders_are_filled_or_the_file_is_rejected() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    let job = |id: &str, enabled: &str| json!({ "clientId": id, "secret": "${JOB_SECRET}", "enabled": enabled, "serviceAccountsEnabled": true });
    let clients = [job("${JOB_ID:job}", "true"), job("paused", "${PAUSED_ENABLED:false}")];
    fixture.write_file("realm.json", json!({ "realm": "x", "clients": clients }).to_string())?;
    let args = "keycloak --export realm.json --incomplete";
    fixture.import(args).await?.assert_aborted("not set: JOB_SECRET")?;
    fixture.woadctl_command(&format!("import {args} --realm main"))?.env("JOB_SECRET", SECRET).output()?;
    for (id, secret, is_valid) in [("job", SECRET, true), ("job", "${JOB_SECRET}", false), ("paused", SECRET, false)] {
        let response = fixture.endpoint().request_token(&client(id, secret), "profile").await?;
        assert_eq!(response.status == 200, is_valid, "{id}");
    }
    fixture.cluster.finish().await
}

fn user_with_password(name: &str, password: &str) -> Value {
    json!({ "username": name, "enabled": true, "credentials": [{ "type": "password", "value": password }] })
}

#[tokio::test]
async fn required_second_factor_and_role_condition_become_rules() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    let mut gate = flow("gate", "");
    gate["authenticationExecutions"][1] = json!({ "flowAlias": "deny", "requirement": "CONDITIONAL" });
    let mut deny = flow("deny", "deny-access-authenticator");
    deny["authenticationExecutions"][0] = json!({ "authenticator": "conditional-user-role", "authenticatorConfig": "no role", "requirement": "REQUIRED" });
    let [mut member, outsider, mut enrolling] =
        ["member", "outsider", "enrolling"].map(|name| user_with_password(name, PASSWORD));
    member["clientRoles"] = json!({ "wiki": ["reader"] });
    enrolling["requiredActions"] = json!(["CONFIGURE_TOTP"]);
    let mut realm = json!({
        "realm": "x", "authenticationFlows": [gate, deny], "roles": { "client": { "wiki": [{ "name": "reader" }] } },
        "authenticatorConfig": [{ "alias": "no role", "config": { "condUserRole": "wiki.reader", "negate": "true" } }],
        "clients": [{
            "clientId": "wiki", "secret": SECRET, "redirectUris": [REDIRECT_URI],
            "authenticationFlowBindingOverrides": { "browser": "id-gate" },
        }, {
            "clientId": "reader", "secret": SECRET, "redirectUris": [REDIRECT_URI],
            "protocolMappers": [{
                "protocolMapper": "oidc-audience-mapper",
                "config": { "included.client.audience": "wiki", "access.token.claim": "true" },
            }],
        }],
        "users": [member, outsider, enrolling],
    });
    fixture.write_file("realm.json", realm.to_string())?;
    // An existing group of this name is used.
    fixture.call("POST", "/groups", &json!({ "full_name": "imported-mfa-required" })).await?;
    let report = fixture.import("keycloak --export realm.json").await?;
    report.assert_only_lines(
        "see to this",
        &["issuer", "clients, reader: gets tokens for the audience wiki only with a role"],
    )?;
    let wiki = TestApplication::from_client(client("wiki", SECRET), REDIRECT_URI, ClientType::Confidential);
    for name in ["member", "outsider"] {
        let mut browser = fixture.browser();
        let page = browser.open(&wiki.authorization_url("openid", &[])).await?;
        assert_eq!(wiki.extract_code(&browser.log_in(page, name, PASSWORD).await?).is_ok(), name == "member");
    }
    assert!(fixture.can_sign_in("outsider", PASSWORD).await? && !fixture.can_sign_in("enrolling", PASSWORD).await?);
    assert_eq!(fixture.list_group_names("enrolling").await?, "imported-mfa-required");
    fixture.import("keycloak --export realm.json").await?.assert_only_lines("kept", &[])?;
    realm["users"][1]["requiredActions"] = json!(["CONFIGURE_TOTP"]);
    fixture.write_file("realm.json", realm.to_string())?;
    let report = fixture.import("keycloak --export realm.json").await?;
    report.assert_line("see to this", &["outsider", "without the second factor"])?;
    fixture.cluster.finish().await
}

#[tokio::test]
async fn weak_password_and_invalid_group_attribute_cost_neither_password_nor_group() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    let mut kai = user_with_password("kai", "kai");
    kai["groups"] = json!(["/desk/night"]);
    let desk = json!({ "name": "desk", "attributes": { "floor plan": ["3"], "room": ["12"] }, "subGroups": [{ "name": "night" }] });
    fixture.write_file("realm.json", json!({ "realm": "x", "groups": [desk], "users": [kai] }).to_string())?;
    let report = fixture.import("keycloak --export realm.json").await?;
    assert!(fixture.can_sign_in("kai", "kai").await?);
    assert_eq!(fixture.list_group_names("kai").await?, "desk desk/night");
    report.assert_line("altered", &["kai", "has a weak password, which is kept"])?;
    report.assert_line("altered", &["/desk", "without the attribute floor plan"])?;

    // A list sets new passwords, so the realm's policy applies.
    fixture.write_file("list.csv", "user_name,password\nzoe,zoe\n")?;
    fixture.import("file list.csv").await?.assert_line("altered", &["zoe", "without password"])?;
    fixture.cluster.finish().await
}
