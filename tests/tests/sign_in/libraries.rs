use std::fs;
use std::os::unix::fs::symlink;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde_json::json;
use woad_tests::guide::{block, read_page};
use woad_tests::{Client, ExternalProgram, find_node_modules, find_python, skip_test};

use crate::fixture::Fixture;

const REDIRECT_URI: &str = "https://application.test/callback";
const POST_LOGOUT_URI: &str = "https://application.test/goodbye";
/// A whole visit takes two or three seconds.
const TIMEOUT: Duration = Duration::from_secs(40);
const BUILD_TIMEOUT: Duration = Duration::from_mins(20);

async fn check_sign_in_refresh_and_logout(fixture: &Fixture, client: &Client, script: ExternalProgram) -> Result<()> {
    let input = fixture.script_input(client, REDIRECT_URI, POST_LOGOUT_URI);
    let output = script.run_interactive(&input, &fixture.load_balancer, TIMEOUT).await?;
    fixture.assert_user_claims(&output["userinfo"])?;
    ensure!(output["claims"]["iss"] == fixture.realm.issuer.as_str(), "{}", output["claims"]);
    ensure!(output["claims"]["sub"] == fixture.user.id.as_str(), "{}", output["claims"]);
    Ok(())
}

/// Encodes a private key as PEM.
fn to_pem(pkcs8: &[u8]) -> String {
    format!("-----BEGIN PRIVATE KEY-----\n{}\n-----END PRIVATE KEY-----\n", BASE64_STANDARD.encode(pkcs8))
}

/// Runs a client that must meet every requirement of the FAPI 2.0 security profile.
async fn check_fapi_client(fixture: &Fixture, script: ExternalProgram) -> Result<()> {
    let client = fixture.register_client_with("none", "vault", REDIRECT_URI, POST_LOGOUT_URI).await?;
    let required = json!({
        "token_endpoint_auth_method": "private_key_jwt", "jwk": include_str!("../../fuzz/fixtures/es256.jwk"),
        "require_pushed_authorization_requests": true, "require_signed_request_object": true,
        "dpop_bound_access_tokens": true, "code_challenge_method": "S256", "allow_introspection": true,
        "id_token_signed_response_alg": "ES256", "reuse_refresh_token": true,
    });
    fixture.update_client(&client, &required).await?;
    let mut input = fixture.script_input(&client, REDIRECT_URI, POST_LOGOUT_URI);
    input["key"] = to_pem(include_bytes!("../../fuzz/fixtures/es256.p8")).into();
    fixture.assert_user_claims(&script.run_interactive(&input, &fixture.load_balancer, TIMEOUT).await?["userinfo"])
}

async fn check_jwt_client_authentication(fixture: &Fixture, script: ExternalProgram) -> Result<()> {
    let mut input = json!({
        "authority": fixture.ca_file(), "issuer": fixture.realm.issuer,
        "rsa": to_pem(include_bytes!("../../fuzz/fixtures/rs256.p8")),
        "ec": to_pem(include_bytes!("../../fuzz/fixtures/es256.p8")),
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
        let client = fixture.realm.create_client_from(&fixture.cluster.nodes[2].admin, &body).await?;
        if !client.secret.is_empty() {
            fixture.cluster.register_secret(&client.secret);
            input["secret"] = client.secret.into();
        }
    }
    let output = script.run_interactive(&input, &fixture.load_balancer, TIMEOUT).await?;
    for id in ["rsa", "ec", "secret"] {
        ensure!(output[id]["active"] == true && output[id]["client_id"] == id, "{output}");
    }
    Ok(())
}

/// Runs the example from `docs/integrate/token-validation.md` in the given language, saved as the file `name`. It must
/// accept only the one token that is meant for this API and has the scope.
async fn check_api_example(fixture: &Fixture, language: &str, name: &str, script: ExternalProgram) -> Result<()> {
    const API: &str = "https://api.example.org";
    let section = block::extract_section(
        &read_page("docs/integrate/token-validation.md")?,
        "## Validate tokens with a JWT library",
    )?;
    let example = block::extract_example(&section, language)?.replace("https://iam.example.org", &fixture.realm.issuer);
    fs::write(fixture.dir.path().join(name), example)?;

    let caller = json!({"client_id": "caller", "client": {
        "client_name": "Caller",
        "grant_types": ["client_credentials"], "token_endpoint_auth_method": "client_secret_basic", "scope": "profile email",
    }});
    let node = &fixture.cluster.nodes[1];
    let caller = fixture.realm.create_client_from(&node.admin, &caller).await?;
    fixture.cluster.register_secret(&caller.secret);
    let mut tokens = Vec::new();
    for (scope, audience) in
        [("profile email", API), ("email", API), ("profile", "https://other.example.org"), ("profile", "")]
    {
        let form = [("grant_type", "client_credentials"), ("scope", scope), ("audience", audience)];
        let response = node.https.post_as_client("/token", &caller, &form).await?.expect_status(200)?.json()?;
        tokens.push(response["access_token"].as_str().context("no access token")?.to_owned());
    }
    let (signed, signature) = tokens[0].rsplit_once('.').context("no signature")?;
    tokens.push(format!("{signed}.{}", signature.chars().rev().collect::<String>()));

    let input = json!({"folder": fixture.dir.path(), "scope": "profile", "tokens": tokens});
    let ca_variables = ["SSL_CERT_FILE", "NODE_EXTRA_CA_CERTS"];
    let script = ca_variables.into_iter().fold(script, |script, name| script.env(name, fixture.ca_file()));
    let output = script.run_interactive(&input, &fixture.load_balancer, TIMEOUT).await?;
    ensure!(output == json!(["caller", null, null, null, null]), "{output}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn openid_client_signs_a_user_in_refreshes_and_logs_out() -> Result<()> {
    let Some(modules) = find_node_modules() else {
        return skip_test("WOAD_NODE_MODULES names no packages of tests/web");
    };
    let fixture = Fixture::new().await?;
    let client = fixture.register_client("application", REDIRECT_URI, POST_LOGOUT_URI).await?;
    for script in ["openid_client.mjs", "openid_client_5.mjs"] {
        check_sign_in_refresh_and_logout(&fixture, &client, ExternalProgram::node(&modules, script)).await?;
    }
    check_fapi_client(&fixture, ExternalProgram::node(&modules, "high_security.mjs")).await?;
    // The example resolves its package as it would in any application's directory.
    symlink(&modules, fixture.dir.path().join("node_modules"))?;
    check_api_example(&fixture, "js", "api.mjs", ExternalProgram::node(&modules, "checked_tokens.mjs")).await?;
    fixture.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn authlib_signs_a_user_in_refreshes_and_logs_out() -> Result<()> {
    let Some(python) = find_python() else { return skip_test("WOAD_PYTHON names no Python with Authlib") };
    let fixture = Fixture::new().await?;
    let confidential = fixture.register_client("application", REDIRECT_URI, POST_LOGOUT_URI).await?;
    // Authlib sends its secret with HTTP Basic. This client has none, so an empty secret is sent.
    let public = fixture.register_client_with("none", "desktop", REDIRECT_URI, POST_LOGOUT_URI).await?;
    for client in [confidential, public] {
        let script = ExternalProgram::python(&python, "authlib_client.py");
        check_sign_in_refresh_and_logout(&fixture, &client, script).await?;
    }
    check_jwt_client_authentication(&fixture, ExternalProgram::python(&python, "authlib_service.py")).await?;
    check_api_example(&fixture, "python", "api.py", ExternalProgram::python(&python, "checked_tokens.py")).await?;
    fixture.finish().await
}

/// Builds the application (`tests/openidconnect`) first, which has its own dependencies.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "compiles what nothing else needs; CONTRIBUTING.md has its command"]
async fn rusts_openidconnect_signs_a_user_in_refreshes_and_logs_out() -> Result<()> {
    let manifest = Path::new(env!("CARGO_MANIFEST_DIR")).join("openidconnect/Cargo.toml");
    let cargo = |command: &str| {
        ExternalProgram::new(Path::new("cargo")).args([command, "--locked", "--quiet", "--manifest-path"])
    };
    cargo("build").arg(&manifest).output(BUILD_TIMEOUT).await?;
    let fixture = Fixture::new().await?;
    let client = fixture.register_client("application", REDIRECT_URI, POST_LOGOUT_URI).await?;
    check_sign_in_refresh_and_logout(&fixture, &client, cargo("run").arg(&manifest)).await?;
    fixture.finish().await
}
