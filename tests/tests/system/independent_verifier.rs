use std::path::Path;
use std::process::Stdio;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use tokio::io::AsyncWriteExt as _;
use tokio::process::Command;
use woad_tests::{Client, Cluster, HOST, HttpsEndpoint, OTHER_HOST, Realm, find_python, skip_test};

const AUDIENCE: &str = "https://storage.test";
/// The version claim that the WLCG profile requires in every token, in addition to the OAuth claims.
const WLCG_VERSION: &str = "1.0";

async fn verify_with_pyjwt(python: &Path, input: &Value) -> Result<Vec<Value>> {
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/system/verify.py");
    let mut child = Command::new(python).arg(script).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?;
    child.stdin.take().context("no standard input")?.write_all(input.to_string().as_bytes()).await?;
    let output = child.wait_with_output().await?;
    ensure!(output.status.success(), "PyJWT does not verify: {}", output.status);
    Ok(serde_json::from_slice(&output.stdout)?)
}

async fn issue_token(endpoint: &HttpsEndpoint, client: &Client) -> Result<String> {
    let form = [("grant_type", "client_credentials"), ("scope", "wlcg storage.read:/data"), ("audience", AUDIENCE)];
    let response = endpoint.post_as_client("/token", client, &form).await?.expect_status(200)?.json()?;
    Ok(response.get("access_token").and_then(Value::as_str).context("no access_token")?.to_owned())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn independent_library_verifies_tokens_of_each_algorithm_against_another_nodes_keys() -> Result<()> {
    let Some(python) = find_python() else { return skip_test("WOAD_PYTHON names no Python with PyJWT") };
    let cluster = Cluster::start_three_nodes().await?;
    for (alg, id, host) in [("ES256", "main", HOST), ("RS256", "other", OTHER_HOST)] {
        let ports = cluster.nodes.iter().map(|node| format!("{host}:{}", node.https_address.port()));
        let hosts: Vec<String> = std::iter::once(host.to_owned()).chain(ports).collect();
        let settings = match alg {
            "RS256" => json!({"default_profile": "wlcg"}),
            _ => json!({"default_profile": "wlcg", "access_token_alg": alg}),
        };
        let realm = Realm::create(&cluster.nodes[0].admin, id, &hosts, settings).await?;
        let client = cluster.create_client(1, &realm, "caller").await?;
        let endpoint = |index: usize| {
            let https = &cluster.nodes[index].https;
            if host == HOST { https.clone() } else { https.with_other_host() }
        };
        let mut tokens = Vec::new();
        for index in [0, 1] {
            tokens.push(json!({"token": issue_token(&endpoint(index), &client).await?, "audience": AUDIENCE}));
        }
        // All nodes must serve identical documents, so that services that alternate between nodes do not see a change.
        for path in ["/jwk", "/.well-known/openid-configuration"] {
            let first = endpoint(0).get(path).await?.expect_status(200)?.body;
            for index in [1, 2] {
                ensure!(
                    endpoint(index).get(path).await?.expect_status(200)?.body == first,
                    "{path}: node {} differs",
                    index + 1
                );
            }
        }
        let jwks = endpoint(2).get("/jwk").await?.expect_status(200)?.json()?;
        let issuer = format!("https://{host}");
        let discovery = endpoint(2).get("/.well-known/openid-configuration").await?.expect_status(200)?.json()?;
        ensure!(discovery.get("issuer") == Some(&json!(issuer)), "{discovery}");
        for decoded in verify_with_pyjwt(&python, &json!({"jwks": jwks, "issuer": issuer, "tokens": tokens})).await? {
            let header = &decoded["header"];
            let claims = &decoded["claims"];
            ensure!(header["alg"] == alg, "{header}");
            ensure!(claims["wlcg.ver"] == WLCG_VERSION, "{claims}");
            ensure!(claims["sub"] == "caller" && claims["client_id"] == "caller", "{claims}");
            ensure!(claims["scope"] == "wlcg storage.read:/data", "{claims}");
            let lifetime = claims["exp"].as_u64().zip(claims["iat"].as_u64()).map(|(exp, iat)| exp - iat);
            ensure!(lifetime.is_some_and(|seconds| (1..=21_600).contains(&seconds)), "{claims}");
        }
    }
    cluster.finish().await
}
