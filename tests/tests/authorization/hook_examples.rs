//! Runs the hooks in `examples/hooks`, and a second Woad as a decision service.

use std::path::Path;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use tokio::net::TcpStream;
use tokio::process::Child;
use woad_tests::{
    Cluster, ExternalProgram, TokenSet, eventually, find_node_modules, find_program, find_python, free_address,
    skip_test, tools,
};

use crate::extension_fixture::{ExtensionFixture, expect_page};
use crate::fixture::{Fixture, TIMEOUT, decode_claims};

/// Saves a hook with these options of `hook set`, and starts an example with its signing key.
async fn start_example(fixture: &Fixture, interpreter: ExternalProgram, file: &str, options: &str) -> Result<Child> {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../examples/hooks").join(file);
    ensure!(std::fs::read_to_string(&path)?.lines().count() < 40, "{file} is no longer a short example");
    let (address, dir) = (free_address()?, fixture.dir.path());
    let saved: Value = serde_json::from_str(
        &fixture.woadctl(&format!("hook set main {options} --endpoint https://{address}/ -o json"))?,
    )?;
    let key = saved["signing_key"].as_str().context("no signing key")?;
    fixture.cluster.register_secret(key);
    let program = interpreter.arg(path).env("HOOK_KEY", key).env("PORT", address.port().to_string());
    let server = program.env("TLS_CERT", dir.join("server.pem")).env("TLS_KEY", dir.join("server.key")).spawn()?;
    eventually("the example listens", TIMEOUT, async || TcpStream::connect(address).await.ok()).await?;
    Ok(server)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn example_hooks_verify_signatures_on_three_nodes_with_the_leader_killed() -> Result<()> {
    let (Some(python), Some(modules)) = (find_python(), find_node_modules()) else {
        return skip_test("no Python or Node");
    };
    let mut fixture = ExtensionFixture::from_base(Fixture::new(3).await?).await?;
    let ben = fixture.create_user("ben").await?;
    fixture.external_ca.issue(&["127.0.0.1"], fixture.dir.path())?;
    let python = ExternalProgram::new(&python);
    let _hr = start_example(&fixture, python, "sign_in_hook.py", "hr --point sign-in --attribute cost_centre").await?;
    let node = ExternalProgram::new(Path::new("node")).env("NODE_PATH", modules);
    let _billing = start_example(&fixture, node, "token_hook.cjs", "billing --point token --client wiki").await?;
    let tokens = fixture.sign_in().await?;
    assert_eq!(decode_claims(&tokens.access_token)?["plan"], "premium");

    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    fixture.base.cluster.nodes[leader].kill().await?;
    let survivors = fixture.base.cluster.running_nodes();
    fixture.cluster.wait_for_leader(&survivors).await?;
    let mut tokens = tokens;
    for index in survivors {
        fixture.base.admin_node = index;
        tokens = TokenSet::from_response(fixture.refresh(&tokens).await?)?;
        assert_eq!(decode_claims(&tokens.access_token)?["plan"], "premium");
        assert_eq!(decode_claims(&fixture.sign_in().await?.access_token)?["plan"], "premium");
        expect_page(&fixture.visit(&ben).await?.1, 403, "You are not in the HR system")?;
    }

    // After a rotation, the examples accept the second signature. After another, they have no valid one.
    for (name, expected) in [("hr", "allow"), ("billing", "allow"), ("hr", "failed"), ("billing", "failed")] {
        fixture.woadctl(&format!("hook set main {name} --rotate-secret"))?;
        let tested =
            fixture.admin_request("POST", &format!("/hooks/{name}/test"), &json!({ "user": "mira" })).await?.json()?;
        ensure!(
            tested["decision"] == expected && (expected == "allow" || tested["message"].to_string().contains("401")),
            "{tested}"
        );
    }
    fixture.base.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn second_woad_decides_about_tokens_by_authzen() -> Result<()> {
    let mut service = Cluster::start_secondary().await?;
    let fixture = ExtensionFixture::from_base(Fixture::start(1, "", service.ca.pem()).await?).await?;
    let balancer = service.start_load_balancer().await?;
    let realm = service.create_realm_behind(&balancer, 0, json!({})).await?;
    let client = service.create_client(0, &realm, "gate").await?;
    let admin = &service.nodes[0].admin;
    let configure = async |method: &str, path: &str, body: Value| {
        let body = if body.is_null() { String::new() } else { body.to_string() };
        let response = admin.send(method, &format!("/v1/realms/main{path}"), "application/json", body.into()).await?;
        ensure!(response.status < 300, "{path}: {response:?}");
        Ok(())
    };
    // An export keeps the IDs by which the decision service is asked about users.
    let users = fixture.write_file("export", "")?.with_extension("jsonl").display().to_string();
    fixture.woadctl(&format!("export --realm main --out {users}"))?;
    let (program, socket) = (find_program("woadctl")?, service.nodes[0].data_dir().join("woad.sock"));
    tools::run_line(&format!(
        "{} --socket {} import --realm main --file {users}",
        program.display(),
        socket.display()
    ))?;
    configure("POST", "/groups", json!({ "full_name": "paying" })).await?;
    let files = json!({
        "gate.cedarschema": "entity application; action token appliesTo { principal: User, resource: application };",
        "gate.cedar": r#"permit (principal in Group::"paying", action, resource == application::"wiki");"#,
    });
    configure("PATCH", "/clients/gate/policies", json!({ "files": files })).await?;

    let tokens = fixture.sign_in().await?;
    let (issuer, secret) = (&realm.issuer, fixture.write_file("secret", &client.secret)?);
    fixture.cluster.register_secret(&client.secret);
    fixture.woadctl(&format!(
        "hook set main gate --point token --client wiki --format authzen --endpoint {issuer}/access/v1/evaluation \
         --token-url {issuer}/token --client-id gate --secret-file {}",
        secret.display()
    ))?;
    assert_eq!(fixture.refresh(&tokens).await?.expect_status(400)?.json()?["error"], "access_denied");
    configure("PUT", "/groups/name:paying/members/name:mira", Value::Null).await?;
    let tokens = TokenSet::from_response(fixture.refresh(&tokens).await?)?;

    service.nodes[0].kill().await?;
    fixture.refresh(&tokens).await?.expect_status(503)?;
    fixture.assert_woadctl_fails("hook set main gate --on-failure continue", "cannot be skipped")?;
    fixture.base.cluster.finish().await
}
