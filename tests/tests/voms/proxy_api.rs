//! Tests the proxy certificate API with Debian's unmodified VOMS clients.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::PathBuf;
use std::time::{SystemTime, UNIX_EPOCH};

use anyhow::{Context as _, Result, ensure};
use http::Method;
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::process::Command;
use woad_tests::{Client, HtmlForm, HttpResponse, TestApplication, TestUser, TestVo, eventually, skip_test};

use crate::clients::{CA_RELOAD_TIMEOUT, are_clients_installed, combined_output};
use crate::fixture::Fixture;

const OWN_PATH: &str = "/iam/account/me/proxycert";
const SCOPE: &str = "openid iam:self.write proxy:generate";
const ALICE: &str = "CN=Alice Example,O=Test Grid,C=IT";
const CA: &str = "CN=Test Grid CA,O=Test Grid,C=IT";
const HOUR_MS: u64 = 3_600_000;

struct ProxyFixture {
    grid: Fixture,
    portal: TestApplication,
    /// Alice's token for the portal, with [`SCOPE`].
    token: String,
    dir: TempDir,
}

fn read_pki_file(name: &str) -> Result<String> {
    Ok(fs::read_to_string(TestVo::test_data_dir().join("pki").join(name))?)
}

fn now_ms() -> Result<u64> {
    Ok(u64::try_from(SystemTime::now().duration_since(UNIX_EPOCH)?.as_millis())?)
}

fn expect_error(response: HttpResponse, status: u16, text: &str) -> Result<()> {
    let response = response.expect_status(status)?;
    ensure!(response.body.contains(text), "expected {text}: {}", response.body);
    Ok(())
}

impl ProxyFixture {
    /// Starts a realm that issues proxies for up to a day, in which Alice has stored one that lasts an hour.
    async fn start() -> Result<Self> {
        let grid = Fixture::new().await?;
        grid.update_settings(&json!({ "proxy_certificate_seconds": 86_400 })).await?;
        let portal = grid.register_application("portal", SCOPE).await?;
        let token = grid.obtain_token(&portal, &grid.alice, SCOPE).await?;
        let fixture = Self { grid, portal, token, dir: TempDir::with_prefix("woad-proxy-")? };
        let proxy = fixture.create_proxy("user", &[]).await?;
        let key_line = proxy.lines().skip_while(|line| !line.contains("PRIVATE KEY")).nth(3).context("no key")?;
        fixture.grid.cluster.register_secret(key_line);
        fixture.store(&fixture.token, &proxy).await?.expect_status(200)?;
        Ok(fixture)
    }

    fn write_private_file(&self, name: &str, text: &str) -> Result<PathBuf> {
        let path = self.dir.path().join(name);
        fs::write(&path, text)?;
        fs::set_permissions(&path, fs::Permissions::from_mode(0o600))?;
        Ok(path)
    }

    /// Runs a VOMS client whose proxy file is `proxy` in the fixture's directory.
    async fn run_client(&self, program: &str, arguments: &[&str]) -> Result<String> {
        let (data, mut command) = (TestVo::test_data_dir(), Command::new(program));
        command.args(arguments).current_dir(&self.dir).env("HOME", self.dir.path());
        command
            .env("X509_USER_PROXY", self.dir.path().join("proxy"))
            .env("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1");
        command.env("X509_CERT_DIR", data.join("pki/certificates")).env("X509_VOMS_DIR", data.join("vomsdir"));
        let output = command.output().await?;
        ensure!(output.status.success(), "{program} {arguments:?}: {}", combined_output(&output));
        Ok(combined_output(&output))
    }

    /// Creates a proxy that lasts an hour, as a user does.
    async fn create_proxy(&self, user: &str, options: &[&str]) -> Result<String> {
        self.write_private_file("cert", &read_pki_file(&format!("{user}.cert.pem"))?)?;
        self.write_private_file("key", &read_pki_file(&format!("{user}.key.pem"))?)?;
        self.run_client(
            "voms-proxy-init2",
            &[&["-rfc", "-valid", "1:00", "-cert", "cert", "-key", "key"], options].concat(),
        )
        .await?;
        ["cert", "key"].into_iter().try_for_each(|name| fs::remove_file(self.dir.path().join(name)))?;
        Ok(fs::read_to_string(self.dir.path().join("proxy"))?)
    }

    async fn store(&self, token: &str, proxy: &str) -> Result<HttpResponse> {
        self.grid.call_api(token, Method::PUT, OWN_PATH, &json!({ "certificate_chain": proxy })).await
    }

    /// Requests a proxy from another node than the one that stored it.
    async fn request_as(&self, token: &str, client: &Client, form: &[(&str, &str)]) -> Result<HttpResponse> {
        let endpoint = &self.grid.cluster.nodes[2].https;
        let form = [&[("client_id", client.id.as_str()), ("client_secret", &client.secret)], form].concat();
        endpoint.send(endpoint.request(Method::POST, "/iam/proxycert").bearer_auth(token).form(&form)).await
    }

    async fn request(&self, form: &[(&str, &str)]) -> Result<HttpResponse> {
        self.request_as(&self.token, &self.portal.client, form).await
    }

    /// Requests a proxy and saves it as the proxy file of the VOMS clients.
    async fn save_new_proxy(&self, form: &[(&str, &str)]) -> Result<Value> {
        let proxy = self.request(form).await?.expect_status(200)?.json()?;
        self.write_private_file("proxy", proxy["certificate_chain"].as_str().context("no chain")?)?;
        Ok(proxy)
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn saved_certificate_chain_is_read_by_voms_proxy_info_and_accepted_by_voms_proxy_init() -> Result<()> {
    if !are_clients_installed() {
        return skip_test("the VOMS clients are not installed");
    }
    let fixture = ProxyFixture::start().await?;
    let server = format!(
        "\"test.vo\" \"localhost\" \"{}\" \"/C=IT/O=Test Grid/CN=voms.test.example\" \"test.vo\"\n",
        fixture.grid.ports[0]
    );
    fs::write(fixture.dir.path().join("vomses"), server)?;
    let proxy = fixture.save_new_proxy(&[]).await?;
    let [subject, issuer] = ["subject", "issuer"].map(|member| proxy[member].as_str().unwrap_or_default());
    ensure!(
        proxy["identity"] == ALICE
            && issuer.ends_with(&format!(",{ALICE}"))
            && subject.ends_with(&format!(",{issuer}")),
        "{subject}"
    );
    for info in ["voms-proxy-info2", "voms-proxy-info3"] {
        let output = fixture.run_client(info, &["-all"]).await?;
        ensure!(output.contains("/CN=Alice Example") && output.contains("RFC") && output.contains("2048"), "{output}");
    }
    // Debian's C++ client fails with -noregen even for a proxy that it has created itself.
    fixture
        .run_client("voms-proxy-init3", &["-noregen", "-valid", "0:30", "-voms", "test.vo", "-vomses", "vomses"])
        .await?;
    let output = fixture.run_client("voms-proxy-info2", &["-all"]).await?;
    ensure!(output.contains("attribute : /test.vo/analysis"), "{output}");
    let with_attributes = fs::read_to_string(fixture.dir.path().join("proxy"))?;
    expect_error(fixture.store(&fixture.token, &with_attributes).await?, 400, "VOMS attributes")?;
    fixture.grid.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn twelve_hour_request_ends_with_the_stored_one_hour_proxy() -> Result<()> {
    if !are_clients_installed() {
        return skip_test("the VOMS clients are not installed");
    }
    let fixture = ProxyFixture::start().await?;
    let request_lifetime_ms = async |seconds: &str| {
        let not_after =
            fixture.save_new_proxy(&[("lifetimeSecs", seconds)]).await?["not_after"].as_u64().context("no expiry")?;
        let left = fixture.run_client("voms-proxy-info2", &["-timeleft"]).await?.trim().parse::<u64>()?;
        let lifetime = not_after - now_ms()?;
        ensure!((left * 1000).abs_diff(lifetime) < 60_000, "the certificate has {left} s, the response {lifetime} ms");
        Ok(lifetime)
    };
    ensure!((HOUR_MS / 2..=HOUR_MS).contains(&request_lifetime_ms("43200").await?));
    ensure!(request_lifetime_ms("600").await? <= 600_000);
    fixture.grid.update_settings(&json!({ "proxy_certificate_seconds": 300 })).await?;
    ensure!(request_lifetime_ms("43200").await? <= 300_000);
    expect_error(fixture.request(&[("lifetimeSecs", "119")]).await?, 400, "at least 120")?;
    fixture.grid.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_a_valid_proxy_of_a_linked_certificate_is_stored_and_only_the_tokens_client_gets_one() -> Result<()> {
    if !are_clients_installed() {
        return skip_test("the VOMS clients are not installed");
    }
    let fixture = ProxyFixture::start().await?;
    let (grid, token) = (&fixture.grid, &fixture.token);
    let (own, bobs) = (fixture.create_proxy("user", &[]).await?, fixture.create_proxy("user2", &[]).await?);
    let wrong_key = read_pki_file("user2.key.pem")? + &own;
    for (proxy, reason) in [
        (bobs, "not linked"),
        (wrong_key, "does not belong"),
        (fixture.create_proxy("user", &["-limited"]).await?, "limited"),
        (read_pki_file("user.cert.pem")? + &read_pki_file("user.key.pem")?, "not a proxy"),
        ("text".to_owned(), "PEM"),
        (own.repeat(9), "larger"),
    ] {
        expect_error(fixture.store(token, &proxy).await?, 400, reason)?;
    }
    let weak_token = grid.obtain_token(&fixture.portal, &grid.alice, "openid").await?;
    fixture.store(&weak_token, &own).await?.expect_status(403)?;
    fixture.request_as(&weak_token, &fixture.portal.client, &[]).await?.expect_status(403)?;
    let other = grid.register_application("other", SCOPE).await?;
    fixture.request_as(token, &other.client, &[]).await?.expect_status(403)?;
    let wrong_secret = Client { id: "portal".to_owned(), secret: other.client.secret };
    expect_error(fixture.request_as(token, &wrong_secret, &[]).await?, 401, "Bad credentials")?;
    expect_error(
        grid.call_api(token, Method::POST, "/iam/proxycert", &json!({})).await?,
        401,
        "No client credentials",
    )?;
    fixture.request(&[("issuerDn", "CN=Other CA")]).await?.expect_status(412)?;
    fixture.request(&[("issuer", CA)]).await?.expect_status(200)?;
    fixture.grid.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_proxy_is_issued_once_it_is_turned_off_deleted_unlinked_suspended_or_revoked() -> Result<()> {
    if !are_clients_installed() {
        return skip_test("the VOMS clients are not installed");
    }
    let fixture = ProxyFixture::start().await?;
    let (grid, token) = (&fixture.grid, &fixture.token);
    let own = fixture.create_proxy("user", &[]).await?;
    grid.update_settings(&json!({ "proxy_certificate_seconds": 0 })).await?;
    expect_error(fixture.request(&[]).await?, 404, "not enabled")?;
    fixture.store(token, &own).await?.expect_status(404)?;
    grid.update_settings(&json!({ "proxy_certificate_seconds": 3600 })).await?;

    grid.call_api(token, Method::DELETE, OWN_PATH, &json!({})).await?.expect_status(204)?;
    fixture.request(&[]).await?.expect_status(412)?;

    fixture.store(token, &own).await?.expect_status(200)?;
    let (path, certificate) =
        (format!("/users/{}/certificates", grid.alice.id), json!({ "pem": read_pki_file("user.cert.pem")? }));
    grid.call_admin("POST", &format!("{path}/remove"), &certificate).await?.expect_status(200)?;
    grid.call_admin("POST", &path, &certificate).await?.expect_status(200)?;
    fixture.request(&[]).await?.expect_status(412)?;

    fixture.store(token, &own).await?.expect_status(200)?;
    for command in ["suspend", "resume"] {
        grid.woadctl(&format!("user {command} alice"))?;
    }
    let token = grid.obtain_token(&fixture.portal, &grid.alice, SCOPE).await?;
    fixture.request_as(&token, &fixture.portal.client, &[]).await?.expect_status(412)?;
    let mut browser = grid.browser();
    let page = browser.open("/account/certificates").await?;
    ensure!(
        !browser.log_in(page, "alice", &grid.alice.password).await?.response()?.body.contains("Proxy stored until")
    );
    fixture.store(&token, &own).await?.expect_status(200)?;
    let page = browser.open("/account/certificates").await?;
    ensure!(page.response()?.body.contains("Proxy stored until"));
    let form = HtmlForm { action: "/account/certificates/proxies/delete".to_owned(), ..page.form("csrf")? };
    browser.submit(&form).await?;
    fixture.request_as(&token, &fixture.portal.client, &[]).await?.expect_status(412)?;

    let bob = TestUser::create(&grid.cluster.nodes[0].admin, &grid.realm, "bob").await?;
    let certificate = json!({ "pem": read_pki_file("user2.cert.pem")? });
    grid.call_admin("POST", &format!("/users/{}/certificates", bob.id), &certificate).await?.expect_status(200)?;
    let token = grid.obtain_token(&fixture.portal, &bob, SCOPE).await?;
    fixture.store(&token, &fixture.create_proxy("user2", &[]).await?).await?.expect_status(200)?;
    fixture.request_as(&token, &fixture.portal.client, &[]).await?.expect_status(200)?;
    fs::write(grid.vo.ca_dir().join("4cfec168.r0"), read_pki_file("crl-revokes-user2.pem")?)?;
    let is_revoked = async || {
        let response = fixture.request_as(&token, &fixture.portal.client, &[]).await.ok()?;
        expect_error(response, 412, "revoked").ok()
    };
    eventually("the CA's revocation takes effect", CA_RELOAD_TIMEOUT, is_revoked).await?;

    // A revoked proxy that lasts longer does not hide a valid one.
    let (alices, bobs) = (json!({ "pem": read_pki_file("user.cert.pem")? }), format!("/users/{}/certificates", bob.id));
    grid.call_admin("POST", &format!("{path}/remove"), &alices).await?.expect_status(200)?;
    grid.call_admin("POST", &bobs, &alices).await?.expect_status(200)?;
    fixture.store(&token, &fixture.create_proxy("user", &["-valid", "0:20"]).await?).await?.expect_status(200)?;
    ensure!(
        fixture.request_as(&token, &fixture.portal.client, &[]).await?.expect_status(200)?.json()?["identity"] == ALICE
    );
    fixture.grid.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn scim_and_woadctl_show_a_stored_proxy_only_while_it_is_usable() -> Result<()> {
    if !are_clients_installed() {
        return skip_test("the VOMS clients are not installed");
    }
    let fixture = ProxyFixture::start().await?;
    let grid = &fixture.grid;
    let load_certificate = async || -> Result<Value> {
        let token = grid.obtain_token(&fixture.portal, &grid.alice, SCOPE).await?;
        let user = grid.call_api(&token, Method::GET, "/scim/Me", &Value::Null).await?.expect_status(200)?.json()?;
        Ok(user["urn:indigo-dc:scim:schemas:IndigoUser"]["certificates"][0].clone())
    };
    let certificate = load_certificate().await?;
    ensure!(
        certificate["hasProxyCertificate"] == true && certificate["proxyExpirationTime"].is_string(),
        "{certificate}"
    );
    let expires_ms = fixture.request(&[]).await?.expect_status(200)?.json()?["not_after"].clone();
    let user: Value = serde_json::from_str(&grid.woadctl("-o json user show alice")?)?;
    ensure!(user["stored_proxies"] == json!([{ "subject": ALICE, "issuer": CA, "expires_ms": expires_ms }]), "{user}");
    let output = grid.woadctl("user show alice")?;
    ensure!(output.contains(&format!("{ALICE} (issuer {CA}) until 2")), "{output}");

    for (seconds, is_shown) in [(0, false), (3600, true)] {
        grid.update_settings(&json!({ "proxy_certificate_seconds": seconds })).await?;
        ensure!(load_certificate().await?["hasProxyCertificate"] == is_shown);
    }
    for command in ["suspend", "resume"] {
        grid.woadctl(&format!("user {command} alice"))?;
    }
    let certificate = load_certificate().await?;
    ensure!(
        certificate["hasProxyCertificate"] == false && certificate["proxyExpirationTime"].is_null(),
        "{certificate}"
    );
    ensure!(!grid.woadctl("user show alice")?.contains("stored proxies"));
    fixture.grid.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn audit_events_of_a_proxy_name_its_certificate_and_serial_number_until_the_user_is_erased() -> Result<()> {
    if !are_clients_installed() {
        return skip_test("the VOMS clients are not installed");
    }
    let fixture = ProxyFixture::start().await?;
    let grid = &fixture.grid;
    fixture.save_new_proxy(&[]).await?;
    let list_events = || -> Result<Vec<Value>> {
        Ok([grid.list_event_details("user.store_proxy")?, grid.list_event_details("user.generate_proxy")?].concat())
    };
    let (events, names) = (list_events()?, json!({ "subject": ALICE, "issuer": CA }));
    ensure!(events.len() == 2 && events.iter().all(|event| event["certificate"] == names), "{events:?}");
    let output = fixture.run_client("openssl", &["x509", "-in", "proxy", "-noout", "-serial"]).await?;
    let serial = u128::from_str_radix(output.trim().trim_start_matches("serial="), 16)?;
    ensure!(events[1]["serial"] == serial.to_string(), "{serial}: {events:?}");

    grid.woadctl("user erase alice --yes")?;
    let events = list_events()?;
    ensure!(events.len() == 2 && events.iter().all(|event| event["certificate"].is_null()), "{events:?}");
    fixture.grid.cluster.finish().await
}
