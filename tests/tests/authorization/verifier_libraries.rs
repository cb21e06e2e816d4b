//! Runs the same cases against the Rust crate and the Python wheel, which must return the same results. Both read from
//! the last node.

use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use anyhow::{Context as _, Result, ensure};
use raft_store_core::DAY_SECS;
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::process::{Child, ChildStdout};
use woad_tests::{
    Browser, Client, ClientType, ExternalProgram, TestApplication, TokenSet, eventually, find_program, find_python,
    free_address, quick_or_full, skip_test, tools,
};
use woad_verify::{Request, Settings, Token, Verifier, VerifierSet, WLCG_ANY_AUDIENCE};

use crate::fixture::{Fixture, TIMEOUT};

const AUDIENCE: &str = "https://storage.example.org";

fn repository_path(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(path)
}

/// Configures a program to use the Python wheel and to trust the nodes' CA.
fn with_verifier_wheel(fixture: &Fixture, program: ExternalProgram) -> Result<ExternalProgram> {
    let dir = fixture.dir.path().join("wheel");
    if !dir.exists() {
        tools::run(&repository_path("scripts/wheel.sh").to_string_lossy(), &[&dir])?;
    }
    let wheel = dir.join(format!("woad_verify-{}-py3-none-any.whl", env!("CARGO_PKG_VERSION")));
    Ok(program.env("PYTHONPATH", wheel).env("SSL_CERT_FILE", fixture.write_file("woad.pem", fixture.cluster.ca.pem())?))
}

/// Calls the method of `token` that a case specifies as a list of its name and arguments.
fn call_token_method(token: &Token, call: &Value) -> Option<bool> {
    match call.as_array()?.iter().filter_map(Value::as_str).collect::<Vec<_>>()[..] {
        ["allows", scope, path] => Some(token.allows(scope, path)),
        ["can_stat", path] => Some(token.can_stat(path)),
        ["can_create_directory", path] => Some(token.can_create_directory(path)),
        ["has_scope", scope] => Some(token.has_scope(scope)),
        ["has_role", role] => Some(token.has_role(role)),
        _ => None,
    }
}

/// The outcome of a verifier's refresh.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum RefreshOutcome {
    Success,
    Failure,
}

struct VerifierPair {
    default_verifier: Verifier,
    long_cache_verifier: Verifier,
    verifier_set: VerifierSet,
    python: Child,
    python_output: BufReader<ChildStdout>,
}

impl VerifierPair {
    fn new(fixture: &Fixture, python: &Path) -> Result<Self> {
        let issuer = &fixture.realm.issuer;
        let Client { id, secret } = &fixture.todo_client;
        let trusted = [reqwest::Certificate::from_pem(fixture.cluster.ca.pem().as_bytes())?];
        let http = reqwest::Client::builder().tls_certs_only(trusted).no_proxy().build()?;
        let default_settings = Settings::new(issuer, AUDIENCE, id, secret);
        let mut long_cache_settings = default_settings.clone();
        [long_cache_settings.max_list_age, long_cache_settings.max_keys_age] = [Duration::from_secs(2 * DAY_SECS); 2];
        long_cache_settings.audiences.push(WLCG_ANY_AUDIENCE.to_owned());
        let long_cache_verifier = Verifier::new(long_cache_settings, http.clone());
        let stale_verifier =
            Verifier::new(Settings::new("https://stale.example.org", AUDIENCE, id, secret), http.clone());
        let mut python = with_verifier_wheel(fixture, ExternalProgram::python(python, "token_checker.py"))?
            .args([issuer, AUDIENCE, id, secret])
            .spawn_piped()?;
        let python_output = BufReader::new(python.stdout.take().context("no output")?);
        Ok(Self {
            default_verifier: Verifier::new(default_settings, http),
            verifier_set: VerifierSet::new([long_cache_verifier.clone(), stale_verifier])?,
            long_cache_verifier,
            python,
            python_output,
        })
    }

    async fn query_python(&mut self, request: &Value) -> Result<Value> {
        self.python.stdin.as_mut().context("no input")?.write_all(format!("{request}\n").as_bytes()).await?;
        let mut line = String::new();
        self.python_output.read_line(&mut line).await?;
        Ok(serde_json::from_str(&line)?)
    }

    async fn refresh_expecting(&mut self, expected: RefreshOutcome) -> Result<()> {
        let should_succeed = expected == RefreshOutcome::Success;
        let rust_result = self.default_verifier.refresh().await.and(self.long_cache_verifier.refresh().await);
        let python_result = self.query_python(&Value::Null).await?;
        ensure!(
            rust_result.is_ok() == should_succeed && python_result == should_succeed,
            "Rust: {rust_result:?}, Python: {python_result}"
        );
        Ok(())
    }

    async fn assert_case(&mut self, case: &Value) -> Result<()> {
        let case_field = |name| case.get(name).and_then(Value::as_str);
        let request = Request {
            authorization: case_field("authorization").unwrap_or_default(),
            dpop: case_field("dpop"),
            method: case_field("method").unwrap_or_default(),
            url: case_field("url").unwrap_or_default(),
            certificate: case_field("certificate").map(str::as_bytes),
        };
        let verifier = if case["patient"] == true { &self.long_cache_verifier } else { &self.default_verifier };
        let check_time = UNIX_EPOCH + Duration::from_secs(case["at"].as_u64().context("no time")?);
        let outcome = if case["set"] == true {
            self.verifier_set.check_at(&request, check_time)
        } else {
            verifier.check_at(&request, check_time)
        };
        let rust_result = match (outcome, case_field("path"), case_field("group")) {
            (Err(error), ..) if case["challenge"] == true => json!(error.challenge(request.authorization)),
            (Err(error), ..) => json!(error.to_string()),
            (Ok(token), ..) if case["call"].is_array() => json!(call_token_method(&token, &case["call"])),
            (Ok(token), Some(path), _) => json!(token.allows("storage.read", path)),
            (Ok(token), _, Some(group)) => json!(token.is_in(group)),
            (Ok(_), ..) => json!("passed"),
        };
        let python_result = self.query_python(case).await?;
        ensure!(
            rust_result == case["expected"] && python_result == rust_result,
            "Rust: {rust_result}, Python: {python_result}, of {case}"
        );
        Ok(())
    }

    async fn assert_result(&mut self, token: &str, expected: impl Into<Value>, extra: Value) -> Result<()> {
        let now = SystemTime::now().duration_since(UNIX_EPOCH)?.as_secs() + extra["later"].as_u64().unwrap_or_default();
        let mut case = json!({ "authorization": format!("Bearer {token}"), "expected": expected.into(), "at": now });
        case.as_object_mut().context("no case")?.extend(extra.as_object().cloned().unwrap_or_default());
        self.assert_case(&case).await
    }

    /// Checks that a token stays valid after `revocation` until the revocation list is refreshed, and is rejected
    /// afterwards.
    async fn assert_revoked_after(
        &mut self,
        token: &str,
        name: &str,
        revocation: impl Future<Output = Result<()>>,
    ) -> Result<()> {
        self.refresh_expecting(RefreshOutcome::Success).await?;
        revocation.await.context(name.to_owned())?;
        self.assert_result(token, "passed", json!({ "name": name })).await?;
        self.refresh_expecting(RefreshOutcome::Success).await?;
        self.assert_result(token, "revoked", json!({ "name": name })).await
    }
}

async fn obtain_client_token(fixture: &Fixture, client: &Client) -> Result<String> {
    let form = [("grant_type", "client_credentials"), ("scope", "storage.read:/data"), ("audience", AUDIENCE)];
    Ok(TokenSet::from_response(fixture.cluster.nodes[0].https.post_as_client("/token", client, &form).await?)?
        .access_token)
}

async fn sign_in_new_user(fixture: &Fixture, portal: &TestApplication, name: &str) -> Result<TokenSet> {
    let user = fixture.create_user(name).await?;
    let mut browser = Browser::new(&fixture.cluster.endpoints(), &fixture.realm.issuer);
    fixture.woadctl(&format!("member add main cms {name}"))?;
    let page =
        browser.open(&portal.authorization_url("openid offline_access wlcg.groups", &[("audience", AUDIENCE)])).await?;
    let page = browser.log_in(page, name, &user.password).await?;
    TokenSet::from_response(
        portal
            .redeem_code(&fixture.cluster.nodes[0].https, &portal.extract_code(&browser.approve_consent(page).await?)?)
            .await?,
    )
}

/// Checks every way of revoking a token, each performed on the first node.
async fn assert_revocations_propagate(fixture: &Fixture, verifiers: &mut VerifierPair) -> Result<()> {
    let first = &fixture.cluster.nodes[0];
    let run_woadctl = async |command_line: &str| fixture.woadctl(command_line).map(drop);
    let robot = fixture.cluster.create_client(0, &fixture.realm, "robot").await?;
    let first_token = obtain_client_token(fixture, &robot).await?;
    let second_token = obtain_client_token(fixture, &robot).await?;
    verifiers
        .assert_revoked_after(&first_token, "revoked", async {
            first.https.revoke(&robot, &first_token).await?.expect_status(200).map(drop)
        })
        .await?;
    verifiers
        .assert_revoked_after(&second_token, "its client is disabled", run_woadctl("client disable main robot"))
        .await?;
    run_woadctl("client enable main robot").await?;
    verifiers
        .assert_revoked_after(
            &obtain_client_token(fixture, &robot).await?,
            "its client is deleted",
            run_woadctl("client delete main robot --yes"),
        )
        .await?;

    fixture.woadctl("group create main cms")?;
    let portal = TestApplication::register(&first.admin, &fixture.realm, "portal", ClientType::Confidential).await?;
    let mira = sign_in_new_user(fixture, &portal, "mira").await?;
    let ben = sign_in_new_user(fixture, &portal, "ben").await?;
    verifiers.assert_result(&mira.id_token, "invalid", json!({})).await?;
    for (group, expected) in [("/cms", true), ("cms", true), ("cm", false)] {
        verifiers.assert_result(&mira.access_token, expected, json!({ "group": group })).await?;
    }
    let revoke = async { first.https.revoke(&portal.client, &mira.refresh_token).await?.expect_status(200).map(drop) };
    verifiers.assert_revoked_after(&mira.access_token, "its grant is revoked", revoke).await?;
    verifiers
        .assert_revoked_after(&ben.access_token, "its user is suspended", run_woadctl("user suspend main ben"))
        .await?;
    let zoe = sign_in_new_user(fixture, &portal, "zoe").await?;
    verifiers
        .assert_revoked_after(&zoe.access_token, "its user is erased", run_woadctl("user erase main zoe --yes"))
        .await?;

    // Enough revocations that the list is paginated for a verifier that reads all of it.
    let mut extra = Vec::new();
    for _ in 0..quick_or_full(1, 4100) {
        extra.push(obtain_client_token(fixture, &fixture.todo_client).await?);
        first.https.revoke(&fixture.todo_client, &extra[extra.len() - 1]).await?.expect_status(200)?;
    }
    let mut fresh_verifiers = VerifierPair::new(fixture, &find_python().context("no Python")?)?;
    fresh_verifiers.assert_result(&first_token, "stale", json!({})).await?;
    fresh_verifiers.refresh_expecting(RefreshOutcome::Success).await?;
    for token in
        extra.iter().chain([&first_token, &second_token, &mira.access_token, &ben.access_token, &zoe.access_token])
    {
        fresh_verifiers.assert_result(token, "revoked", json!({})).await?;
    }
    first.https.post_as_client("/revocations", &portal.client, &[]).await?.expect_status(403)?;
    first
        .https
        .post_as_client("/revocations", &fixture.todo_client, &[("page", "BAD")])
        .await?
        .expect_status(400)
        .map(drop)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn both_libraries_reject_forged_revoked_and_unproven_tokens_and_tolerate_outages_as_configured() -> Result<()> {
    let Some(python) = find_python() else { return skip_test("no Python") };
    let mut fixture = Fixture::new(3).await?;
    let keystore = ExternalProgram::python(&python, "token_cases.py").arg("key").output(TIMEOUT).await?;
    fixture
        .admin_request("POST", "/keys/import", &json!({ "keystore": keystore, "signs": "known" }))
        .await?
        .expect_status(200)?;
    let lifetimes = json!({ "settings": { "default_profile": "wlcg", "access_token_seconds": 2 * DAY_SECS, "max_access_token_seconds": 2 * DAY_SECS } });
    fixture.admin_request("PATCH", "", &lifetimes).await?.expect_status(200)?;
    let valid_token = obtain_client_token(&fixture, &fixture.todo_client).await?;
    let mut verifiers = VerifierPair::new(&fixture, &python)?;
    verifiers.refresh_expecting(RefreshOutcome::Success).await?;
    let cases = ExternalProgram::python(&python, "token_cases.py")
        .arg(fixture.write_file("keystore", &keystore)?)
        .arg(&valid_token)
        .output(TIMEOUT)
        .await?;
    let cases: Vec<Value> = serde_json::from_str(&cases)?;
    ensure!(cases.len() > 40);
    for case in &cases {
        verifiers.assert_case(case).await?;
    }
    let list = fixture.cluster.nodes[2]
        .https
        .post_as_client("/revocations", &fixture.todo_client, &[])
        .await?
        .expect_status(200)?
        .body;
    verifiers.assert_result(&list, "invalid", json!({})).await?;
    let allowed = ["/data", "/data/", "/data/run3/a.root"].map(|path| (path, true));
    let others =
        ["/", "/data2", "data", "/data/../etc", "/data/..;x/etc", "/data/%2E%2e/etc", "/data//x", "/data/a\\..", "//"];
    for (path, expected) in allowed.into_iter().chain(others.map(|path| (path, false))) {
        verifiers.assert_result(&valid_token, expected, json!({ "path": path })).await?;
    }
    assert_revocations_propagate(&fixture, &mut verifiers).await?;

    // The verifiers refresh once while the next key is published but not yet in use, and never again.
    fixture.admin_request("POST", "/keys", &json!({ "alg": "ES256" })).await?.expect_status(200)?;
    verifiers.refresh_expecting(RefreshOutcome::Success).await?;
    fixture.admin_request("POST", "/keys", &json!({ "alg": "ES256", "at_once": true })).await?.expect_status(200)?;
    let next_key_token = obtain_client_token(&fixture, &fixture.todo_client).await?;
    ensure!(next_key_token.split('.').next() != valid_token.split('.').next());
    fixture.cluster.assert_logs_clean()?;
    for node in &mut fixture.cluster.nodes {
        node.kill().await?;
    }
    verifiers.refresh_expecting(RefreshOutcome::Failure).await?;
    for token in [&valid_token, &next_key_token] {
        verifiers.assert_result(token, "passed", json!({ "later": DAY_SECS, "patient": true })).await?;
        verifiers.assert_result(token, "stale", json!({ "later": DAY_SECS })).await?;
        verifiers.assert_result(token, "stale", json!({ "later": 3 * DAY_SECS, "patient": true })).await?;
    }
    fixture.cluster.stop().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_examples_of_both_libraries_run() -> Result<()> {
    let Some(python) = find_python() else { return skip_test("no Python") };
    let fixture = Fixture::new(1).await?;
    let token = obtain_client_token(&fixture, &fixture.todo_client).await?;
    let form = [("grant_type", "client_credentials"), ("scope", "storage.read:/data"), ("audience", WLCG_ANY_AUDIENCE)];
    let response = fixture.cluster.nodes[0].https.post_as_client("/token", &fixture.todo_client, &form).await?;
    let any_audience_token = TokenSet::from_response(response)?.access_token;
    let http = reqwest::Client::builder().no_proxy().build()?;
    let example_program = |name: &str| {
        let script = repository_path(&format!("python/examples/{name}"));
        let program = if script.exists() {
            ExternalProgram::new(&python).arg(script)
        } else {
            ExternalProgram::new(&find_program(&format!("examples/{name}"))?)
        };
        let program = with_verifier_wheel(&fixture, program)?
            .env("ISSUER", &fixture.realm.issuer)
            .env("AUTHORIZATION", format!("Bearer {token}"));
        anyhow::Ok(program.env("CLIENT_ID", &fixture.todo_client.id).env("CLIENT_SECRET", &fixture.todo_client.secret))
    };
    for (check, service) in [("check", "axum"), ("check.py", "storage_fastapi.py")] {
        let address = free_address()?;
        let _service = example_program(service)?.env("PORT", address.port().to_string()).spawn()?;
        ensure!(example_program(check)?.output(TIMEOUT).await?.trim().eq_ignore_ascii_case("true"));
        let fetch_status = async |path: &str, token: &str| {
            Some(http.get(format!("http://{address}{path}")).bearer_auth(token).send().await.ok()?.status().as_u16())
        };
        eventually(service, TIMEOUT, async || fetch_status("/data/run3", &token).await.filter(|status| *status == 200))
            .await?;
        ensure!(
            fetch_status("/data2", &token).await == Some(403) && fetch_status("/data/run3", "none").await == Some(401),
            "{service}"
        );
        ensure!(fetch_status("/data/run3", &any_audience_token).await == Some(200), "{service}");
        let response = http.get(format!("http://{address}/data")).send().await?;
        ensure!(response.status() == 401 && response.headers().contains_key("www-authenticate"), "{service}");
    }
    fixture.cluster.finish().await
}

#[tokio::test]
async fn python_verifier_set_keeps_its_issuers_independent() -> Result<()> {
    let Some(python) = find_python() else { return skip_test("no Python") };
    ExternalProgram::python(&python, "several_issuers.py")
        .env("PYTHONPATH", repository_path("python"))
        .output(TIMEOUT)
        .await
        .map(drop)
}

#[test]
fn packages_are_signed_if_a_key_is_available() -> Result<()> {
    if tools::run("gpg", &["--version"]).is_err() {
        return skip_test("no gpg");
    }
    let dir = tempfile::TempDir::new()?;
    let script = r#"cd "$1" && mkdir -m 700 home out && echo package > out/woad.deb && export GNUPGHOME=$PWD/home
        trap 'gpgconf --kill gpg-agent' EXIT
        WOAD_SIGNING_KEY= "$0" out && test ! -e out/woad.deb.asc
        gpg --batch --passphrase '' --quick-generate-key test@example.org ed25519 && gpg --armor --export-secret-keys > key
        WOAD_SIGNING_KEY=key "$0" out
        gpg --verify out/woad.deb.asc out/woad.deb
        echo more >> out/woad.deb && ! gpg --verify out/woad.deb.asc out/woad.deb"#;
    tools::run(
        "bash",
        &["-ec", script, &*repository_path("scripts/sign.sh").to_string_lossy(), &*dir.path().to_string_lossy()],
    )
    .map(drop)
}
