//! Runs the same cases against the Rust crate and the Python wheel, which must return the same results. Both read from
//! the last node.

use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::process::{Child, ChildStdout};
use woad_tests::{
    Application, Browser, Client, Foreign, Kind, Tokens, eventually, free_address, not_exercised, program, python,
    sized, tools,
};
use woad_verify::{Request, Settings, Verifier};

use crate::world::{PATIENCE, World};

const AUDIENCE: &str = "https://storage.example.org";
const DAY: u64 = 86_400;

fn checkout(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(path)
}

/// Configures a program to use the Python wheel and to trust the nodes' CA.
fn of_service(world: &World, program: Foreign) -> Result<Foreign> {
    let folder = world.folder.path().join("wheel");
    if !folder.exists() {
        tools::run(&checkout("scripts/wheel.sh").to_string_lossy(), &[&folder])?;
    }
    let wheel = folder.join(format!("woad_verify-{}-py3-none-any.whl", env!("CARGO_PKG_VERSION")));
    Ok(program.env("PYTHONPATH", wheel).env("SSL_CERT_FILE", world.file("woad.pem", world.cluster.authority.pem())?))
}

struct Both {
    usual: Verifier,
    patient: Verifier,
    python: Child,
    answers: BufReader<ChildStdout>,
}

impl Both {
    fn new(world: &World, python: &Path) -> Result<Self> {
        let (issuer, Client { id, secret }) = (&world.realm.issuer, &world.todo);
        let trusted = [reqwest::Certificate::from_pem(world.cluster.authority.pem().as_bytes())?];
        let (http, usual) = (
            reqwest::Client::builder().tls_certs_only(trusted).no_proxy().build()?,
            Settings::new(issuer, AUDIENCE, id, secret),
        );
        let mut patient = usual.clone();
        [patient.max_list_age, patient.max_keys_age] = [Duration::from_secs(2 * DAY); 2];
        let mut python = of_service(world, Foreign::python(python, "token_checker.py"))?
            .args([issuer, AUDIENCE, id, secret])
            .piped()?;
        let answers = BufReader::new(python.stdout.take().context("no output")?);
        Ok(Self { usual: Verifier::new(usual, http.clone()), patient: Verifier::new(patient, http), python, answers })
    }

    async fn of_python(&mut self, asked: &Value) -> Result<Value> {
        self.python.stdin.as_mut().context("no input")?.write_all(format!("{asked}\n").as_bytes()).await?;
        let mut line = String::new();
        self.answers.read_line(&mut line).await?;
        Ok(serde_json::from_str(&line)?)
    }

    async fn refresh(&mut self, is_possible: bool) -> Result<()> {
        let (read, of_python) =
            (self.usual.refresh().await.and(self.patient.refresh().await), self.of_python(&Value::Null).await?);
        ensure!(read.is_ok() == is_possible && of_python == is_possible, "Rust: {read:?}, Python: {of_python}");
        Ok(())
    }

    async fn agree(&mut self, case: &Value) -> Result<()> {
        let text = |name| case.get(name).and_then(Value::as_str);
        let request = Request {
            authorization: text("authorization").unwrap_or_default(),
            dpop: text("dpop"),
            method: text("method").unwrap_or_default(),
            url: text("url").unwrap_or_default(),
            certificate: text("certificate").map(str::as_bytes),
        };
        let verifier = if case["patient"] == true { &self.patient } else { &self.usual };
        let at = UNIX_EPOCH + Duration::from_secs(case["at"].as_u64().context("no time")?);
        let of_rust = match (verifier.check_at(&request, at), text("path"), text("group")) {
            (Err(refused), ..) => json!(refused.to_string()),
            (Ok(token), Some(path), _) => json!(token.allows("storage.read", path)),
            (Ok(token), _, Some(group)) => json!(token.is_in(group)),
            (Ok(_), ..) => json!("passed"),
        };
        let of_python = self.of_python(case).await?;
        ensure!(of_rust == case["expected"] && of_python == of_rust, "Rust: {of_rust}, Python: {of_python}, of {case}");
        Ok(())
    }

    async fn say(&mut self, token: &str, expected: impl Into<Value>, more: Value) -> Result<()> {
        let now = SystemTime::now().duration_since(UNIX_EPOCH)?.as_secs() + more["later"].as_u64().unwrap_or_default();
        let mut case = json!({ "authorization": format!("Bearer {token}"), "expected": expected.into(), "at": now });
        case.as_object_mut().context("no case")?.extend(more.as_object().cloned().unwrap_or_default());
        self.agree(&case).await
    }

    /// Checks that a token stays valid after `ending` until the revocation list is refreshed, and is rejected
    /// afterwards.
    async fn see_end(&mut self, token: &str, what: &str, ending: impl Future<Output = Result<()>>) -> Result<()> {
        self.refresh(true).await?;
        ending.await.context(what.to_owned())?;
        self.say(token, "passed", json!({ "name": what })).await?;
        self.refresh(true).await?;
        self.say(token, "revoked", json!({ "name": what })).await
    }
}

async fn token_of(world: &World, client: &Client) -> Result<String> {
    let form = [("grant_type", "client_credentials"), ("scope", "storage.read:/data"), ("audience", AUDIENCE)];
    Ok(Tokens::of(world.cluster.nodes[0].https.post("/token", client, &form).await?)?.access)
}

async fn signed_in(world: &World, portal: &Application, name: &str) -> Result<Tokens> {
    let (person, mut browser) =
        (world.person(name).await?, Browser::new(&world.cluster.endpoints(), &world.realm.issuer));
    world.woadctl(&format!("member add main cms {name}"))?;
    let page = browser.open(&portal.authorize("openid offline_access wlcg.groups", &[("audience", AUDIENCE)])).await?;
    let page = browser.log_in(page, name, &person.password).await?;
    Tokens::of(portal.redeem(&world.cluster.nodes[0].https, &portal.code_in(&browser.approve(page).await?)?).await?)
}

/// Checks every way of revoking a token, each performed on the first node.
async fn revocations_arrive(world: &World, both: &mut Both) -> Result<()> {
    let (first, done) = (&world.cluster.nodes[0], async |words: &str| world.woadctl(words).map(drop));
    let robot = world.cluster.client(0, &world.realm, "robot").await?;
    let (one, other) = (token_of(world, &robot).await?, token_of(world, &robot).await?);
    both.see_end(&one, "revoked", async { first.https.revoke(&robot, &one).await?.expect(200).map(drop) }).await?;
    both.see_end(&other, "its client is disabled", done("client disable main robot")).await?;
    done("client enable main robot").await?;
    both.see_end(&token_of(world, &robot).await?, "its client is deleted", done("client delete main robot --yes"))
        .await?;

    world.woadctl("group create main cms")?;
    let portal = Application::register(&first.admin, &world.realm, "portal", Kind::Confidential).await?;
    let (mira, ben) = (signed_in(world, &portal, "mira").await?, signed_in(world, &portal, "ben").await?);
    both.say(&mira.id, "invalid", json!({})).await?;
    for (group, expected) in [("/cms", true), ("cms", true), ("cm", false)] {
        both.say(&mira.access, expected, json!({ "group": group })).await?;
    }
    let revoke = async { first.https.revoke(&portal.client, &mira.refresh).await?.expect(200).map(drop) };
    both.see_end(&mira.access, "its grant is revoked", revoke).await?;
    both.see_end(&ben.access, "its person is suspended", done("user suspend main ben")).await?;
    let zoe = signed_in(world, &portal, "zoe").await?;
    both.see_end(&zoe.access, "its person is erased", done("user erase main zoe --yes")).await?;

    // Enough revocations that the list is paginated for a verifier that reads all of it.
    let mut more = Vec::new();
    for _ in 0..sized(1, 4100) {
        more.push(token_of(world, &world.todo).await?);
        first.https.revoke(&world.todo, &more[more.len() - 1]).await?.expect(200)?;
    }
    let mut newcomers = Both::new(world, &python().context("no Python")?)?;
    newcomers.say(&one, "stale", json!({})).await?;
    newcomers.refresh(true).await?;
    for token in more.iter().chain([&one, &other, &mira.access, &ben.access, &zoe.access]) {
        newcomers.say(token, "revoked", json!({})).await?;
    }
    first.https.post("/revocations", &portal.client, &[]).await?.expect(403)?;
    first.https.post("/revocations", &world.todo, &[("page", "BAD")]).await?.expect(400).map(drop)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn both_libraries_refuse_what_is_forged_revoked_or_unproved_and_outlast_the_nodes_as_allowed() -> Result<()> {
    let Some(python) = python() else { return not_exercised("no Python") };
    let mut world = World::new(3).await?;
    let keystore = Foreign::python(&python, "token_cases.py").arg("key").output(PATIENCE).await?;
    world.call("POST", "/keys/import", &json!({ "keystore": keystore, "signs": "known" })).await?.expect(200)?;
    let lifetimes = json!({ "settings": { "default_profile": "wlcg", "access_token_seconds": 2 * DAY, "max_access_token_seconds": 2 * DAY } });
    world.call("PATCH", "", &lifetimes).await?.expect(200)?;
    let (good, mut both) = (token_of(&world, &world.todo).await?, Both::new(&world, &python)?);
    both.refresh(true).await?;
    let cases = Foreign::python(&python, "token_cases.py")
        .arg(world.file("keystore", &keystore)?)
        .arg(&good)
        .output(PATIENCE)
        .await?;
    let cases: Vec<Value> = serde_json::from_str(&cases)?;
    ensure!(cases.len() > 40);
    for case in &cases {
        both.agree(case).await?;
    }
    let list = world.cluster.nodes[2].https.post("/revocations", &world.todo, &[]).await?.expect(200)?.body;
    both.say(&list, "invalid", json!({})).await?;
    let allowed = ["/data", "/data/", "/data/run3/a.root"].map(|path| (path, true));
    let others =
        ["/", "/data2", "data", "/data/../etc", "/data/..;x/etc", "/data/%2E%2e/etc", "/data//x", "/data/a\\..", "//"];
    for (path, expected) in allowed.into_iter().chain(others.map(|path| (path, false))) {
        both.say(&good, expected, json!({ "path": path })).await?;
    }
    revocations_arrive(&world, &mut both).await?;

    // The verifiers refresh once while the next key is published but not yet in use, and never again.
    world.call("POST", "/keys", &json!({ "alg": "ES256" })).await?.expect(200)?;
    both.refresh(true).await?;
    world.call("POST", "/keys", &json!({ "alg": "ES256", "at_once": true })).await?.expect(200)?;
    let of_next_key = token_of(&world, &world.todo).await?;
    ensure!(of_next_key.split('.').next() != good.split('.').next());
    world.cluster.logs_are_clean()?;
    for node in &mut world.cluster.nodes {
        node.kill().await?;
    }
    both.refresh(false).await?;
    for token in [&good, &of_next_key] {
        both.say(token, "passed", json!({ "later": DAY, "patient": true })).await?;
        both.say(token, "stale", json!({ "later": DAY })).await?;
        both.say(token, "stale", json!({ "later": 3 * DAY, "patient": true })).await?;
    }
    world.cluster.stop().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_examples_of_both_libraries_run() -> Result<()> {
    let Some(python) = python() else { return not_exercised("no Python") };
    let world = World::new(1).await?;
    let (token, http) = (token_of(&world, &world.todo).await?, reqwest::Client::builder().no_proxy().build()?);
    let example = |name: &str| {
        let script = checkout(&format!("python/examples/{name}"));
        let program = if script.exists() {
            Foreign::new(&python).arg(script)
        } else {
            Foreign::new(&program(&format!("examples/{name}"))?)
        };
        let program = of_service(&world, program)?
            .env("ISSUER", &world.realm.issuer)
            .env("AUTHORIZATION", format!("Bearer {token}"));
        anyhow::Ok(program.env("CLIENT_ID", &world.todo.id).env("CLIENT_SECRET", &world.todo.secret))
    };
    for (check, service) in [("check", "axum"), ("check.py", "storage_fastapi.py")] {
        let address = free_address()?;
        let _service = example(service)?.env("PORT", address.port().to_string()).spawn()?;
        ensure!(example(check)?.output(PATIENCE).await?.trim().eq_ignore_ascii_case("true"));
        let status = async |path: &str, token: &str| {
            Some(http.get(format!("http://{address}{path}")).bearer_auth(token).send().await.ok()?.status().as_u16())
        };
        eventually(service, PATIENCE, async || status("/data/run3", &token).await.filter(|status| *status == 200))
            .await?;
        ensure!(
            status("/data2", &token).await == Some(403) && status("/data/run3", "none").await == Some(401),
            "{service}"
        );
    }
    world.cluster.finish().await
}

#[test]
fn packages_are_signed_where_there_is_a_key() -> Result<()> {
    if tools::run("gpg", &["--version"]).is_err() {
        return not_exercised("no gpg");
    }
    let folder = tempfile::TempDir::new()?;
    let script = r#"cd "$1" && mkdir -m 700 home out && echo package > out/woad.deb && export GNUPGHOME=$PWD/home
        trap 'gpgconf --kill gpg-agent' EXIT
        WOAD_SIGNING_KEY= "$0" out && test ! -e out/woad.deb.asc
        gpg --batch --passphrase '' --quick-generate-key test@example.org ed25519 && gpg --armor --export-secret-keys > key
        WOAD_SIGNING_KEY=key "$0" out
        gpg --verify out/woad.deb.asc out/woad.deb
        echo more >> out/woad.deb && ! gpg --verify out/woad.deb.asc out/woad.deb"#;
    tools::run(
        "bash",
        &["-ec", script, &*checkout("scripts/sign.sh").to_string_lossy(), &*folder.path().to_string_lossy()],
    )
    .map(drop)
}
