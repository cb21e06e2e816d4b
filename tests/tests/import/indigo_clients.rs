//! Tests that each client of the newest INDIGO IAM either works after the import, or is reported with a command that
//! fixes it.

use anyhow::{Result, ensure};
use serde_json::{Value, json};

use crate::fixture::{Fixture, client};
use crate::indigo::read_keystore;

const SECRET: &str = "a-secret-that-is-long-enough-for-woad";
const DUMP: &str = "
INSERT INTO iam_user_info (id, email) VALUES (1, 'kai@lab.example');
INSERT INTO iam_account (id, uuid, username, password, active, user_info_id, creationtime)
    VALUES (1, 'aaaaaaaa-0000-4000-8000-000000000001', 'kai', NULL, 1, 1, NULL);
INSERT INTO iam_scope_policy (id, rule) VALUES (1, 'PERMIT');
INSERT INTO system_scope (id, scope) VALUES (1, 'data.read:/');
INSERT INTO client_details (id, client_id, client_secret, token_endpoint_auth_method, code_challenge_method, up_scoping_enabled) VALUES
    (1, 'service', 'SECRET', 'SECRET_BASIC', 'optional', 0), (2, 'device', NULL, NULL, NULL, 1),
    (3, 'plain', 'SECRET', 'SECRET_BASIC', 'plain', 1), (4, 'implicit', NULL, 'NONE', 'S256', 1),
    (5, 'spa', NULL, 'NONE', 'optional', NULL), (6, 'robot', NULL, 'NONE', NULL, 1),
    (7, 'wildcard', 'SECRET', 'SECRET_BASIC', NULL, 1), (8, 'secretless', NULL, 'SECRET_POST', NULL, 1);
INSERT INTO client_grant_type (owner_id, grant_type) VALUES (1, 'client_credentials'),
    (2, 'urn:ietf:params:oauth:grant-type:device_code'), (3, 'authorization_code'), (4, 'implicit'), (5, 'authorization_code'),
    (6, 'client_credentials'), (7, 'authorization_code'), (7, 'refresh_token'), (8, 'client_credentials');
INSERT INTO client_redirect_uri (owner_id, redirect_uri) VALUES (3, 'https://a.example/'), (4, 'https://a.example/'),
    (5, 'https://a.example/'), (7, 'https://a.example/*');
INSERT INTO client_scope (owner_id, scope) VALUES (1, 'data.read:/');
";

async fn start() -> Result<Fixture> {
    let fixture = Fixture::new(1).await?;
    fixture.write_file("iam.sql", DUMP.replace("'SECRET'", &format!("'{SECRET}'")))?;
    Ok(fixture)
}

/// Runs each `woadctl` command in a text.
async fn run_commands(fixture: &Fixture, text: &str) -> Result<()> {
    for command in text.split("woadctl ").skip(1) {
        let args = command.replace("&&", "").replace(" URI ", " https://a.example/back ");
        let output = fixture.woadctl(&args).await?;
        ensure!(output.succeeded, "{args}: {output:?}");
    }
    Ok(())
}

#[tokio::test]
async fn clients_that_cannot_work_are_reported_until_their_commands_have_run() -> Result<()> {
    let fixture = start().await?;
    let broken = ["3, plain", "4, implicit", "5, spa", "6, robot", "7, wildcard", "8, secretless"]
        .map(|row| format!("client_details {row}"));
    for args in ["--dry-run", "", ""] {
        let report = fixture.import(&format!("indigo --dump iam.sql {args}")).await?;
        report.assert_only_lines("see to this", &broken.each_ref().map(String::as_str))?;
        assert!(!report.succeeded && report.lines("not carried").is_empty(), "{report:?}");
    }
    for (id, field, expected) in [
        ("service", "up_scoping_enabled", json!(false)),
        ("spa", "up_scoping_enabled", json!(false)),
        ("device", "up_scoping_enabled", json!(true)),
        ("device", "token_endpoint_auth_method", json!("none")),
    ] {
        assert_eq!(fixture.get_json(&format!("/clients/{id}")).await?[field], expected, "{id}");
    }
    let late = fixture.import("indigo --dump iam.sql --redirect-uri wildcard=https://a.example/late").await?;
    late.assert_line("see to this", &["7, wildcard", "--redirect-uri https://a.example/late"])?;
    for line in fixture.import("indigo --dump iam.sql").await?.lines("see to this") {
        run_commands(&fixture, &line).await?;
    }
    let report = fixture.import("indigo --dump iam.sql").await?;
    assert!(report.succeeded, "{report:?}");
    assert_eq!(
        fixture.get_json("/clients/wildcard").await?["grant_types"],
        json!(["authorization_code", "refresh_token"])
    );
    fixture.cluster.finish().await
}

#[tokio::test]
async fn wildcard_is_replaced_at_import() -> Result<()> {
    let fixture = start().await?;
    fixture
        .import("indigo --dump iam.sql --redirect-uri wild=https://a.example/b")
        .await?
        .assert_aborted("no client wild")?;
    let report = fixture.import("indigo --dump iam.sql --redirect-uri wildcard=https://a.example/b?c=d").await?;
    assert!(!report.json.to_string().contains("wildcard"), "{report:?}");
    assert_eq!(fixture.get_json("/clients/wildcard").await?["redirect_uris"], json!(["https://a.example/b?c=d"]));
    fixture.cluster.finish().await
}

#[tokio::test]
async fn scope_matchers_become_path_scopes() -> Result<()> {
    let fixture = start().await?;
    let dry_run = fixture.import("indigo --dump iam.sql --dry-run").await?;
    dry_run.assert_line("altered", &["data.read:/", "woadctl scope create main data.read --path"])?;
    let matchers = "iam: {issuer: 'https://iam.example/'}\nscope:\n  matchers:\n  - {name: a, type: path, prefix: storage.read, path: /}\n  \
        - {name: b, type: path, prefix: data.read, path: /}\n  - {name: runs, type: regexp, regexp: 'run[0-9]+'}\n";
    fixture.write_file("scopes.yml", matchers)?;
    let output = fixture.woadctl_command("config from-indigo scopes.yml --realm-id main --out woad.toml")?.output()?;
    let script = String::from_utf8(output.stdout)?;
    assert!(script.contains("scope matcher \"runs\"") && !script.contains("not a known setting"), "{script}");
    for line in script.lines().filter(|line| line.starts_with("woadctl scope ")) {
        run_commands(&fixture, line).await?;
    }
    fixture.import("indigo --dump iam.sql").await?;
    fixture.endpoint().request_token(&client("service", SECRET), "data.read:/run7").await?.expect_status(200)?;
    fixture.cluster.finish().await
}

#[tokio::test]
async fn weak_key_and_unknown_column_are_reported() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    let dump = format!("{DUMP}INSERT INTO iam_user_info (id, email, must_use_mfa) VALUES (2, 'zoe@lab.example', 1);");
    fixture.write_file("iam.sql", dump)?;
    let mut keys: Value = serde_json::from_str(&read_keystore()?)?;
    let mut second = keys["keys"][0].clone();
    second["kid"] = "rsa2".into();
    keys["keys"] = vec![keys["keys"][0].take(), second].into();
    keys["keys"][0]["n"] = format!("{}A", "w".repeat(170)).into();
    fixture.write_file("keystore.jwks", keys.to_string())?;
    let report = fixture.import("indigo --dump iam.sql --keystore keystore.jwks").await?;
    report
        .assert_line("see to this", &["keystore, rsa1", "1024 bits", "replace the key on the old server", "--signs"])?;
    report.assert_only_lines("not carried", &["iam_user_info.must_use_mfa, 1 row: unknown column"])?;
    fixture.cluster.finish().await
}
