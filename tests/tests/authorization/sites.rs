//! Tests with Keystone and Rucio, set up as in `docs/integrate/applications/README.md`. They need 320 MB of packages,
//! so regular test runs skip them: use `make test-sites`.

use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::{Browser, ClientType, ExternalProgram, PASSWORD, TestApplication, TokenSet, free_address, tools};

use crate::fixture::{Fixture, TIMEOUT};

/// Runs a script that trusts the CAs of the nodes and of the other servers. Returns its last line of output as JSON.
async fn run_script(fixture: &Fixture, script: &str, mut input: Value) -> Result<Value> {
    let install = Path::new(env!("CARGO_MANIFEST_DIR")).join("../scripts/python.sh");
    let python = PathBuf::from(tools::run(&install.to_string_lossy(), &["tests/sites-requirements.txt"])?.trim());
    let trusted =
        fixture.write_file("authorities.pem", &[fixture.cluster.ca.pem(), fixture.external_ca.pem()].concat())?;
    input["folder"] = json!(fixture.dir.path());
    input["issuer"] = json!(fixture.realm.issuer);
    let script = ExternalProgram::python(&python, script).arg(input.to_string()).env("REQUESTS_CA_BUNDLE", trusted);
    Ok(serde_json::from_str(script.output(2 * TIMEOUT).await?.lines().last().context("no output")?)?)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "installs Rucio: make test-sites"]
async fn rucio_accepts_a_user_token_and_obtains_its_own() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    let node = &fixture.cluster.nodes[0];
    let mira = fixture.create_user("mira").await?;
    let portal = TestApplication::register(&node.admin, &fixture.realm, "portal", ClientType::Confidential).await?;
    let mut tokens = Vec::new();
    for audience in ["rucio", "other"] {
        let mut browser = Browser::new(&fixture.cluster.endpoints(), &fixture.realm.issuer);
        let page = browser.open(&portal.authorization_url("openid profile", &[("audience", audience)])).await?;
        let page = browser.log_in(page, "mira", PASSWORD).await?;
        tokens.push(
            TokenSet::from_response(
                portal.redeem_code(&node.https, &portal.extract_code(&browser.approve_consent(page).await?)?).await?,
            )?
            .access_token,
        );
    }
    let guide = include_str!("../../../docs/integrate/applications/rucio.md");
    let scope = guide.split("--scope \"").nth(1).and_then(|rest| rest.split('"').next()).context("no scopes")?;
    let body = json!({ "client_id": "rucio", "client": {
        "client_name": "Rucio",
        "grant_types": ["authorization_code", "refresh_token", "client_credentials"],
        "response_types": ["code"],
        "redirect_uris": ["https://rucio.example.org/auth/oidc_code"],
        "scope": scope,
        "allow_introspection": true,
    }});
    let rucio = fixture.realm.create_client_from(&node.admin, &body).await?;
    let input = json!({ "client_id": rucio.id, "client_secret": rucio.secret, "subject": mira.id, "tokens": tokens });
    let result = run_script(&fixture, "rucio_server.py", input).await?;
    ensure!(result["answers"] == json!([200, 401]), "{}", result["answers"]);
    for (purpose, expected) in [
        ("fts", "fts"),
        ("source", "offline_access storage.read:/data"),
        ("destination", "offline_access storage.modify:/data storage.read:/data"),
    ] {
        let token = result["own"][purpose].as_str().with_context(|| format!("Rucio has no {purpose} token"))?;
        let introspection = node.https.introspect(&rucio, token).await?.json()?;
        ensure!(introspection["scope"] == expected, "{purpose}: {introspection}");
    }
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "installs Keystone: make test-sites"]
async fn keystone_admits_the_members_of_a_group() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    let port = free_address()?.port();
    for name in ["mira", "ben"] {
        fixture.create_user(name).await?;
    }
    for args in [
        "group create main cms",
        "group create main atlas",
        "member add main atlas mira",
        "member add main cms mira",
        "member add main atlas ben",
    ] {
        fixture.woadctl(args)?;
    }
    let callback =
        format!("https://localhost:{port}/v3/OS-FEDERATION/identity_providers/woad/protocols/openid/auth/redirect_uri");
    let client = fixture
        .realm
        .create_client_from(
            &fixture.cluster.nodes[0].admin,
            &TestApplication::registration_body("keystone", ClientType::Confidential, &callback),
        )
        .await?;
    fixture.external_ca.issue(&["localhost"], fixture.dir.path())?;
    let guide = include_str!("../../../docs/integrate/applications/openstack.md");
    let rules: Value = serde_json::from_str(
        guide.split("```json").nth(1).and_then(|rest| rest.split("```").next()).context("no rules")?,
    )?;
    let input = json!({
        "port": port, "client_id": client.id, "client_secret": client.secret, "users": ["mira", "ben"], "password": PASSWORD, "rules": rules,
    });
    let result = run_script(&fixture, "keystone_server.py", input).await?;
    ensure!(result == json!([201, 401]), "{result}");
    fixture.cluster.finish().await
}
