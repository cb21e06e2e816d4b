//! Tests with Keystone and Rucio, set up as in `docs/integrations.md`. They need 320 MB of packages, so regular test
//! runs skip them: use `make test-sites`.

use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::{Application, Browser, Foreign, Kind, PASSWORD, Tokens, free_address, tools};

use crate::world::{PATIENCE, World};

/// Runs a script that trusts the CAs of the nodes and of the other servers. Returns its last line of output as JSON.
async fn run(world: &World, script: &str, mut asked: Value) -> Result<Value> {
    let install = Path::new(env!("CARGO_MANIFEST_DIR")).join("../scripts/python.sh");
    let python = PathBuf::from(tools::run(&install.to_string_lossy(), &["tests/sites-requirements.txt"])?.trim());
    let trusted = world.file("authorities.pem", &[world.cluster.authority.pem(), world.authority.pem()].concat())?;
    (asked["folder"], asked["issuer"]) = (json!(world.folder.path()), json!(world.realm.issuer));
    let script = Foreign::python(&python, script).arg(asked.to_string()).env("REQUESTS_CA_BUNDLE", trusted);
    Ok(serde_json::from_str(script.output(2 * PATIENCE).await?.lines().last().context("no output")?)?)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "installs Rucio: make test-sites"]
async fn rucio_takes_a_persons_token_and_gets_its_own() -> Result<()> {
    let world = World::new(1).await?;
    let (node, mira) = (&world.cluster.nodes[0], world.person("mira").await?);
    let portal = Application::register(&node.admin, &world.realm, "portal", Kind::Confidential).await?;
    let mut tokens = Vec::new();
    for audience in ["rucio", "other"] {
        let mut browser = Browser::new(&world.cluster.endpoints(), &world.realm.issuer);
        let page = browser.open(&portal.authorize("openid profile", &[("audience", audience)])).await?;
        let page = browser.log_in(page, "mira", PASSWORD).await?;
        tokens.push(
            Tokens::of(portal.redeem(&node.https, &portal.code_in(&browser.approve(page).await?)?).await?)?.access,
        );
    }
    let asked =
        json!({ "client_id": world.todo.id, "client_secret": world.todo.secret, "subject": mira.id, "tokens": tokens });
    let seen = run(&world, "rucio_server.py", asked).await?;
    ensure!(seen["answers"] == json!([200, 401]), "{}", seen["answers"]);
    let own = node.https.introspect(&world.todo, seen["own"].as_str().context("no token of its own")?).await?.json()?;
    ensure!(own["scope"] == "storage.read:/data", "{own}");
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "installs Keystone: make test-sites"]
async fn keystone_lets_the_members_of_a_group_in() -> Result<()> {
    let (world, port) = (World::new(1).await?, free_address()?.port());
    for name in ["mira", "ben"] {
        world.person(name).await?;
    }
    for words in [
        "group create main cms",
        "group create main atlas",
        "member add main atlas mira",
        "member add main cms mira",
        "member add main atlas ben",
    ] {
        world.woadctl(words)?;
    }
    let back =
        format!("https://localhost:{port}/v3/OS-FEDERATION/identity_providers/woad/protocols/openid/auth/redirect_uri");
    let client = world
        .realm
        .client_of(&world.cluster.nodes[0].admin, &Application::body("keystone", Kind::Confidential, &back))
        .await?;
    world.authority.issue(&["localhost"], world.folder.path())?;
    let guide = include_str!("../../../docs/integrations.md");
    let rules: Value = serde_json::from_str(
        guide.split("```json").nth(1).and_then(|rest| rest.split("```").next()).context("no rules")?,
    )?;
    let asked = json!({
        "port": port, "client_id": client.id, "client_secret": client.secret, "users": ["mira", "ben"], "password": PASSWORD, "rules": rules,
    });
    let seen = run(&world, "keystone_server.py", asked).await?;
    ensure!(seen == json!([201, 401]), "{seen}");
    world.cluster.finish().await
}
