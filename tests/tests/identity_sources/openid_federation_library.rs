//! `@openid-federation/core` resolves the realm's trust chain and registers a member, also during a key rollover.

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use woad_tests::{ExternalProgram, TestCa, find_node_modules, free_address, skip_test};

use crate::fixture::{Fixture, TIMEOUT, decode_claims};
use crate::saml_key_rollover::list_manual_commands;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn library_resolves_the_chain_and_registers_a_member_at_every_step_of_a_rollover() -> Result<()> {
    let Some(modules) = find_node_modules() else {
        return skip_test("WOAD_NODE_MODULES names no packages of tests/web");
    };
    let (ca, dir, port) = (TestCa::with_name("Federation")?, tempfile::tempdir()?, free_address()?.port());
    ca.issue(&["127.0.0.1"], dir.path())?;
    let ca_file = dir.path().join("trusted.pem");
    std::fs::write(&ca_file, ca.pem())?;
    let fixture = Fixture::with_outgoing(1, &format!("authorities = '{}'\n", ca_file.display())).await?;
    let node_cas = dir.path().join("node.pem");
    std::fs::write(&node_cas, [ca.pem(), fixture.cluster.ca.pem()].concat())?;
    let anchor = format!("https://127.0.0.1:{port}/anchor");
    let settings = json!({ "federation_anchors": anchor, "federation_authorities": anchor, "technical_contact": "it@lab.example" });
    fixture.update_realm_settings(&settings).await?;
    let fetch_keys = async || {
        anyhow::Ok(decode_claims(&fixture.fetch_text("/.well-known/openid-federation").await?)?["jwks"].clone())
    };
    let run_library = async |registered_keys: &Value| {
        let input = json!({ "dir": dir.path(), "port": port, "issuer": fixture.realm.issuer, "jwks": registered_keys });
        let program = ExternalProgram::node(&modules, "openid_federation.mjs").env("NODE_EXTRA_CA_CERTS", &node_cas);
        let output: Value = serde_json::from_str(&program.arg(input.to_string()).output(TIMEOUT).await?)?;
        ensure!(output["is_valid"] == true && output["provider"]["contacts"] == json!(["it@lab.example"]), "{output}");
        ensure!(
            output["client"]["client_id"] == format!("https://127.0.0.1:{port}/member")
                && output["client"]["client_secret"].is_string()
        );
        Ok(())
    };
    let first_keys = fetch_keys().await?;
    let mut registered_keys = first_keys.clone();
    for command in list_manual_commands("openid-federation")? {
        run_library(&registered_keys).await?;
        fixture.woadctl(&command)?;
        run_library(&registered_keys).await?;
        registered_keys = fetch_keys().await?;
    }
    run_library(&registered_keys).await?;
    ensure!(run_library(&first_keys).await.is_err(), "the first key is no longer in use");
    fixture.cluster.finish().await
}
