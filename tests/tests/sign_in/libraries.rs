use std::fs;
use std::os::unix::fs::symlink;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde_json::json;
use woad_tests::guide::{block, page};
use woad_tests::{Client, Foreign, node_modules, not_exercised, python};

use crate::world::World;

const REDIRECT: &str = "https://application.test/callback";
const GOODBYE: &str = "https://application.test/goodbye";
/// A whole visit takes two or three seconds.
const PATIENCE: Duration = Duration::from_secs(40);
const BUILT_WITHIN: Duration = Duration::from_secs(1200);

async fn a_person_signs_in_refreshes_and_leaves(world: &World, client: &Client, script: Foreign) -> Result<()> {
    let asked = world.asked(client, REDIRECT, GOODBYE);
    let saw = script.converse(&asked, &world.gate, PATIENCE).await?;
    world.is_the_person(&saw["userinfo"])?;
    ensure!(saw["claims"]["iss"] == world.realm.issuer.as_str(), "{}", saw["claims"]);
    ensure!(saw["claims"]["sub"] == world.person.id.as_str(), "{}", saw["claims"]);
    Ok(())
}

/// Encodes a private key as PEM.
fn private_key(pkcs8: &[u8]) -> String {
    format!("-----BEGIN PRIVATE KEY-----\n{}\n-----END PRIVATE KEY-----\n", BASE64_STANDARD.encode(pkcs8))
}

/// Runs a client that must meet every requirement of the FAPI 2.0 security profile.
async fn nothing_can_be_forged_or_copied(world: &World, script: Foreign) -> Result<()> {
    let client = world.application_by("none", "vault", REDIRECT, GOODBYE).await?;
    let required = json!({
        "token_endpoint_auth_method": "private_key_jwt", "jwk": include_str!("../../fuzz/fixtures/es256.jwk"),
        "require_pushed_authorization_requests": true, "require_signed_request_object": true,
        "dpop_bound_access_tokens": true, "code_challenge_method": "S256", "allow_introspection": true,
        "id_token_signed_response_alg": "ES256", "reuse_refresh_token": true,
    });
    world.change(&client, &required).await?;
    let mut asked = world.asked(&client, REDIRECT, GOODBYE);
    asked["key"] = private_key(include_bytes!("../../fuzz/fixtures/es256.p8")).into();
    world.is_the_person(&script.converse(&asked, &world.gate, PATIENCE).await?["userinfo"])
}

async fn services_hold_keys(world: &World, script: Foreign) -> Result<()> {
    let mut asked = json!({
        "authority": world.authority(), "issuer": world.realm.issuer,
        "rsa": private_key(include_bytes!("../../fuzz/fixtures/rs256.p8")),
        "ec": private_key(include_bytes!("../../fuzz/fixtures/es256.p8")),
    });
    for (id, method, jwk) in [
        ("rsa", "private_key_jwt", include_str!("../../fuzz/fixtures/rs256.jwk")),
        ("ec", "private_key_jwt", include_str!("../../fuzz/fixtures/es256.jwk")),
        ("secret", "client_secret_jwt", ""),
    ] {
        let body = json!({"client_id": id, "client": {
            "client_name": format!("service {id}"), "grant_types": ["client_credentials"], "scope": "openid",
            "token_endpoint_auth_method": method, "jwk": jwk, "allow_introspection": true,
        }});
        let client = world.realm.client_of(&world.cluster.nodes[2].admin, &body).await?;
        if !client.secret.is_empty() {
            world.cluster.secret(&client.secret);
            asked["secret"] = client.secret.into();
        }
    }
    let saw = script.converse(&asked, &world.gate, PATIENCE).await?;
    for id in ["rsa", "ec", "secret"] {
        ensure!(saw[id]["active"] == true && saw[id]["client_id"] == id, "{saw}");
    }
    Ok(())
}

/// Runs the example from `docs/applications.md` in the given language, saved as the file `name`. It must accept only
/// the one token that is meant for this API and has the scope.
async fn an_api_checks_tokens(world: &World, language: &str, name: &str, script: Foreign) -> Result<()> {
    const API: &str = "https://api.example.org";
    let section = block::section(&page("docs/applications.md")?, "## Your API checks a token")?;
    let example = block::example(&section, language)?.replace("https://iam.example.org", &world.realm.issuer);
    fs::write(world.folder.path().join(name), example)?;

    let caller = json!({"client_id": "caller", "client": {
        "client_name": "Caller",
        "grant_types": ["client_credentials"], "token_endpoint_auth_method": "client_secret_basic", "scope": "profile email",
    }});
    let node = &world.cluster.nodes[1];
    let caller = world.realm.client_of(&node.admin, &caller).await?;
    world.cluster.secret(&caller.secret);
    let mut tokens = Vec::new();
    for (scope, audience) in
        [("profile email", API), ("email", API), ("profile", "https://other.example.org"), ("profile", "")]
    {
        let form = [("grant_type", "client_credentials"), ("scope", scope), ("audience", audience)];
        let answer = node.https.post("/token", &caller, &form).await?.expect(200)?.json()?;
        tokens.push(answer["access_token"].as_str().context("no access token")?.to_owned());
    }
    let (signed, signature) = tokens[0].rsplit_once('.').context("no signature")?;
    tokens.push(format!("{signed}.{}", signature.chars().rev().collect::<String>()));

    let asked = json!({"folder": world.folder.path(), "scope": "profile", "tokens": tokens});
    let trusts = ["SSL_CERT_FILE", "NODE_EXTRA_CA_CERTS"];
    let script = trusts.into_iter().fold(script, |script, name| script.env(name, world.authority()));
    let saw = script.converse(&asked, &world.gate, PATIENCE).await?;
    ensure!(saw == json!(["caller", null, null, null, null]), "{saw}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn openid_client_signs_a_person_in_refreshes_and_logs_out() -> Result<()> {
    let Some(modules) = node_modules() else {
        return not_exercised("WOAD_NODE_MODULES names no packages of tests/web");
    };
    let world = World::new().await?;
    let client = world.application("application", REDIRECT, GOODBYE).await?;
    for script in ["openid_client.mjs", "openid_client_5.mjs"] {
        a_person_signs_in_refreshes_and_leaves(&world, &client, Foreign::node(&modules, script)).await?;
    }
    nothing_can_be_forged_or_copied(&world, Foreign::node(&modules, "high_security.mjs")).await?;
    // The example resolves its package as it would in any application's directory.
    symlink(&modules, world.folder.path().join("node_modules"))?;
    an_api_checks_tokens(&world, "js", "api.mjs", Foreign::node(&modules, "checked_tokens.mjs")).await?;
    world.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn authlib_signs_a_person_in_refreshes_and_logs_out() -> Result<()> {
    let Some(python) = python() else { return not_exercised("WOAD_PYTHON names no Python with Authlib") };
    let world = World::new().await?;
    let confidential = world.application("application", REDIRECT, GOODBYE).await?;
    // Authlib sends its secret with HTTP Basic. This client has none, so an empty secret is sent.
    let public = world.application_by("none", "desktop", REDIRECT, GOODBYE).await?;
    for client in [confidential, public] {
        let script = Foreign::python(&python, "authlib_client.py");
        a_person_signs_in_refreshes_and_leaves(&world, &client, script).await?;
    }
    services_hold_keys(&world, Foreign::python(&python, "authlib_service.py")).await?;
    an_api_checks_tokens(&world, "python", "api.py", Foreign::python(&python, "checked_tokens.py")).await?;
    world.finish().await
}

/// Builds the application (`tests/openidconnect`) first, which has its own dependencies.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "compiles what nothing else needs; CONTRIBUTING.md has its command"]
async fn rusts_openidconnect_signs_a_person_in_refreshes_and_logs_out() -> Result<()> {
    let manifest = Path::new(env!("CARGO_MANIFEST_DIR")).join("openidconnect/Cargo.toml");
    let cargo =
        |command: &str| Foreign::new(Path::new("cargo")).args([command, "--locked", "--quiet", "--manifest-path"]);
    cargo("build").arg(&manifest).output(BUILT_WITHIN).await?;
    let world = World::new().await?;
    let client = world.application("application", REDIRECT, GOODBYE).await?;
    a_person_signs_in_refreshes_and_leaves(&world, &client, cargo("run").arg(&manifest)).await?;
    world.finish().await
}
