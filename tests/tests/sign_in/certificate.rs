//! Tests sign-in with a client certificate. curl and Chromium present the certificates in `tests/voms`.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use tempfile::TempDir;
use woad_tests::{
    Cluster, ExternalProgram, LoadBalancer, NodeSpec, Realm, TestUser, create_artifacts_dir, eventually, find_chromium,
    free_address, parse_forms,
};
use woad_tests::{find_node_modules, skip_test, unescape_html};

/// The time limit for five pages, each inspected three times.
const TIMEOUT: Duration = Duration::from_secs(110);
/// The time limit for one request, which normally takes far less.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(20);

/// The subject of Alice's certificate.
const SUBJECT: &str = "/C=IT/O=Test Grid/CN=Alice Example";

fn pki_dir() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("voms/pki")
}

/// A node that requests client certificates on a separate port, and Alice, whose account has no certificate linked yet.
struct Fixture {
    cluster: Cluster,
    load_balancer: LoadBalancer,
    realm: Realm,
    alice: TestUser,
    /// The host and port at which client certificates are requested.
    certificate_host: String,
    dir: TempDir,
}

impl Fixture {
    async fn new() -> Result<Self> {
        let dir = TempDir::with_prefix("woad-certificates-")?;
        let ca_dir = dir.path().join("authorities");
        fs::create_dir(&ca_dir)?;
        fs::copy(pki_dir().join("certificates/4cfec168.0"), ca_dir.join("4cfec168.0"))?;
        fs::copy(pki_dir().join("crl-revokes-user2.pem"), ca_dir.join("4cfec168.r0"))?;
        let listen = free_address()?;
        let sections = format!("[certificates]\nauthorities = '{}'\nlisten = ['{listen}']\n", ca_dir.display());
        let cluster = Cluster::start_from_specs(
            vec![NodeSpec { config_sections: sections, ..NodeSpec::loopback()? }],
            1,
            dir.path(),
        )
        .await?;
        let gate = cluster.start_load_balancer().await?;
        let certificate_host = format!("localhost:{}", listen.port());
        let admin = &cluster.nodes[0].admin;
        let realm = Realm::create(admin, "main", &[gate.authority()], json!({})).await?;

        // For an existing realm, the node's status reports that the realm lacks this port, and how to add it.
        let realms_without_port =
            async || Ok::<_, anyhow::Error>(cluster.nodes[0].status().await?["without_certificates"].clone());
        let remedy = realms_without_port().await?[0]["remedy"].to_string();
        ensure!(remedy.contains(&format!("--host {} --host {certificate_host}", gate.authority())), "{remedy}");
        let hosts = json!({ "hosts": [gate.authority(), certificate_host] }).to_string();
        admin.send("PATCH", "/v1/realms/main", "application/json", hosts.into()).await?.expect_status(200)?;
        ensure!(realms_without_port().await? == json!([]), "the realm is still listed");

        let alice = TestUser::create(admin, &realm, "alice").await?;
        cluster.register_secret(&alice.password);
        fs::write(dir.path().join("authority.pem"), cluster.ca.pem())?;
        Ok(Self { cluster, load_balancer: gate, realm, alice, certificate_host, dir })
    }

    /// Links Alice's certificate to her account through the admin API.
    async fn link_certificate(&self) -> Result<()> {
        let body = json!({ "pem": fs::read_to_string(pki_dir().join("user.cert.pem"))? });
        let path = format!("/v1/realms/{}/users/{}/certificates", self.realm.id, self.alice.id);
        self.cluster.nodes[0].admin.post(&path, &body).await?.expect_status(200).map(drop)
    }

    /// Checks that a service with Alice's certificate gets a token at the mTLS endpoint listed in the discovery
    /// document.
    async fn check_mtls_clients(&self) -> Result<()> {
        let admin = &self.cluster.nodes[0].admin;
        let settings = json!({"settings": {"certificate_host": self.certificate_host}}).to_string();
        admin.send("PATCH", "/v1/realms/main", "application/json", settings.into()).await?.expect_status(200)?;
        let body = json!({"client_id": "service", "client": {
            "client_name": "A service", "grant_types": ["client_credentials"], "scope": "openid",
            "token_endpoint_auth_method": "tls_client_auth", "tls_client_auth_subject_dn": SUBJECT,
        }});
        self.realm.create_client_from(admin, &body).await?;
        let discovery = format!("{}/.well-known/openid-configuration", self.realm.issuer);
        let discovery: Value = serde_json::from_str(&self.curl("", &discovery, &[]).await?.2)?;
        let endpoint = discovery["mtls_endpoint_aliases"]["token_endpoint"].as_str().context("no alias")?;
        let form = [("grant_type", "client_credentials"), ("client_id", "service")];
        let form = form.map(|(name, value)| (name.to_owned(), value.to_owned()));
        for (identity, expected) in [("user", "200"), ("user2", "401"), ("", "401")] {
            let (status, _, body) = self.curl(identity, endpoint, &form).await?;
            ensure!(status == expected, "{identity}: {status} {body}");
        }
        self.check_certificate_exchange(endpoint).await
    }

    /// Checks that Alice's own client can exchange her certificate for a token with her as the subject.
    async fn check_certificate_exchange(&self, endpoint: &str) -> Result<()> {
        let exchange = "urn:ietf:params:oauth:grant-type:token-exchange";
        let body = json!({"client_id": "cli", "client": {
            "client_name": "A program", "grant_types": [exchange], "scope": "openid profile",
            "token_endpoint_auth_method": "none",
        }});
        let node = &self.cluster.nodes[0];
        self.realm.create_client_from(&node.admin, &body).await?;
        let watcher = self.realm.create_client(&node.admin, "watcher").await?;
        let kind = "urn:x-woad:token-type:tls-certificate";
        let form = [("grant_type", exchange), ("client_id", "cli"), ("subject_token_type", kind)];
        let form = form.map(|(name, value)| (name.to_owned(), value.to_owned()));
        let (status, _, body) = self.curl("user", endpoint, &form).await?;
        ensure!(status == "200", "{status} {body}");
        let token = serde_json::from_str::<Value>(&body)?["access_token"].as_str().context("no token")?.to_owned();
        let input = [("token", token), ("client_id", watcher.id), ("client_secret", watcher.secret)];
        let input = input.map(|(name, value)| (name.to_owned(), value));
        let (_, _, claims) = self.curl("", &format!("{}/introspect", self.realm.issuer), &input).await?;
        ensure!(serde_json::from_str::<Value>(&claims)?["sub"] == json!(self.alice.id), "{claims}");
        let (status, _, body) = self.curl("", endpoint, &form).await?;
        ensure!(status == "400" && body.contains("no client certificate"), "{status} {body}");
        Ok(())
    }

    /// Runs curl with the certificate of `identity` and a cookie jar. Returns the status, the redirect URL and the
    /// body.
    async fn curl(&self, identity: &str, url: &str, form: &[(String, String)]) -> Result<(String, String, String)> {
        let jar = self.dir.path().join("cookies");
        let mut curl = ExternalProgram::new(Path::new("curl"))
            .args(["--silent", "--show-error", "--write-out", "\n%{http_code} %{redirect_url}"])
            .arg("--cacert")
            .arg(self.dir.path().join("authority.pem"))
            .arg("--cookie")
            .arg(&jar)
            .arg("--cookie-jar")
            .arg(&jar);
        if !identity.is_empty() {
            curl = curl.arg("--cert").arg(pki_dir().join(format!("{identity}.cert.pem")));
            curl = curl.arg("--key").arg(pki_dir().join(format!("{identity}.key.pem")));
        }
        for (name, value) in form {
            curl = curl.arg("--data-urlencode").arg(format!("{name}={value}"));
        }
        let output = curl.arg(url).output(REQUEST_TIMEOUT).await?;
        let (body, last) = output.rsplit_once('\n').context("no status")?;
        let (status, location) = last.split_once(' ').context("no address")?;
        Ok((status.to_owned(), location.to_owned(), unescape_html(body)))
    }
}

#[tokio::test]
async fn curl_signs_in_with_a_linked_certificate_and_gets_the_reason_for_others() -> Result<()> {
    let fixture = Fixture::new().await?;
    let page = format!("https://{}/login/certificate", fixture.certificate_host);
    let is_loaded = || async {
        (fixture.curl("user", &page, &[]).await.ok()?.2.contains("is not linked to an account")).then_some(())
    };
    eventually("the authorities are read", REQUEST_TIMEOUT, is_loaded).await?;
    for (identity, reason) in [
        ("", "Your browser presented no certificate."),
        ("user", "This certificate is not linked to an account."),
        ("user2", "This certificate was revoked."),
    ] {
        let (status, _, body) = fixture.curl(identity, &page, &[]).await?;
        ensure!(status == "403" && body.contains(reason), "{identity}: {status} {body}");
    }
    fixture.link_certificate().await?;
    let (_, redirect_url, _) = fixture.curl("", &format!("{}/login/certificate", fixture.realm.issuer), &[]).await?;
    ensure!(redirect_url.starts_with(&page), "unexpected redirect to {redirect_url}");
    let (status, _, body) = fixture.curl("user", &redirect_url, &[]).await?;
    ensure!(status == "200" && body.contains("signs you in as alice"), "{status} {body}");
    let form = parse_forms(&body).into_iter().next().context("no form")?;
    let (status, location, body) = fixture.curl("user", &redirect_url, &form.fields).await?;
    ensure!((status.as_str(), &location) == ("303", &format!("{}/home", fixture.realm.issuer)), "{status} {body}");
    // The session also works without the certificate, on the port of the other pages.
    let (status, _, body) = fixture.curl("", &format!("{}/account", fixture.realm.issuer), &[]).await?;
    ensure!(status == "200" && body.contains("alice@example.org"), "{status} {body}");
    fixture.check_mtls_clients().await?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn users_link_their_certificate_and_sign_in_with_it_in_chromium() -> Result<()> {
    let Some(modules) = find_node_modules() else {
        return skip_test("WOAD_NODE_MODULES names no packages of tests/web");
    };
    let Some(chromium) = find_chromium() else {
        return skip_test("Chromium is not installed");
    };
    let fixture = Fixture::new().await?;
    let input = json!({
        "chromium": chromium,
        "issuer": fixture.realm.issuer,
        "certificates": format!("https://{}", fixture.certificate_host),
        "pki": pki_dir(),
        "user": fixture.alice.user_name,
        "password": fixture.alice.password,
        "artifacts": create_artifacts_dir("gallery/certificate")?,
    });
    ExternalProgram::node(&modules, "certificate.mjs").run_interactive(&input, &fixture.load_balancer, TIMEOUT).await?;
    println!("screenshots: {}", create_artifacts_dir("gallery/certificate")?.display());
    fixture.cluster.finish().await
}
