//! Tests sign-in with a client certificate. curl and Chromium present the certificates in `tests/voms`.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use tempfile::TempDir;
use woad_tests::{Cluster, Foreign, Gate, Person, Realm, Site, artifacts, eventually, forms, free_address};
use woad_tests::{node_modules, not_exercised, unescaped};

use crate::chromium::program;

/// The time limit for five pages, each inspected three times.
const PATIENCE: Duration = Duration::from_secs(110);
/// The time limit for one request, which normally takes far less.
const REQUEST: Duration = Duration::from_secs(20);

/// The subject of Alice's certificate.
const SUBJECT: &str = "/C=IT/O=Test Grid/CN=Alice Example";

fn pki() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("voms/pki")
}

/// A node that requests client certificates on a separate port, and Alice, whose account has no certificate linked yet.
struct World {
    cluster: Cluster,
    gate: Gate,
    realm: Realm,
    alice: Person,
    /// The host and port at which client certificates are requested.
    certificates: String,
    folder: TempDir,
}

impl World {
    async fn new() -> Result<Self> {
        let folder = TempDir::with_prefix("woad-certificates-")?;
        let authorities = folder.path().join("authorities");
        fs::create_dir(&authorities)?;
        fs::copy(pki().join("certificates/4cfec168.0"), authorities.join("4cfec168.0"))?;
        fs::copy(pki().join("crl-revokes-user2.pem"), authorities.join("4cfec168.r0"))?;
        let listen = free_address()?;
        let sections = format!("[certificates]\nauthorities = '{}'\nlisten = ['{listen}']\n", authorities.display());
        let cluster = Cluster::at(vec![Site { sections, ..Site::loopback()? }], 1, folder.path()).await?;
        let gate = cluster.gate().await?;
        let certificates = format!("localhost:{}", listen.port());
        let admin = &cluster.nodes[0].admin;
        let realm = Realm::create(admin, "main", &[gate.authority()], json!({})).await?;

        // For an existing realm, the node's status reports that the realm lacks this port, and how to add it.
        let without = async || Ok::<_, anyhow::Error>(cluster.nodes[0].status().await?["without_certificates"].clone());
        let remedy = without().await?[0]["remedy"].to_string();
        ensure!(remedy.contains(&format!("--host {} --host {certificates}", gate.authority())), "{remedy}");
        let hosts = json!({ "hosts": [gate.authority(), certificates] }).to_string();
        admin.send("PATCH", "/v1/realms/main", "application/json", hosts.into()).await?.expect(200)?;
        ensure!(without().await? == json!([]), "the realm is still named");

        let alice = Person::create(admin, &realm, "alice").await?;
        cluster.secret(&alice.password);
        fs::write(folder.path().join("authority.pem"), cluster.authority.pem())?;
        Ok(Self { cluster, gate, realm, alice, certificates, folder })
    }

    /// Links Alice's certificate to her account through the admin API.
    async fn link(&self) -> Result<()> {
        let body = json!({ "pem": fs::read_to_string(pki().join("user.cert.pem"))? });
        let path = format!("/v1/realms/{}/users/{}/certificates", self.realm.id, self.alice.id);
        self.cluster.nodes[0].admin.post(&path, &body).await?.expect(200).map(drop)
    }

    /// Checks that a service with Alice's certificate gets a token at the mTLS endpoint listed in the discovery
    /// document.
    async fn serves_programs(&self) -> Result<()> {
        let admin = &self.cluster.nodes[0].admin;
        let settings = json!({"settings": {"certificate_host": self.certificates}}).to_string();
        admin.send("PATCH", "/v1/realms/main", "application/json", settings.into()).await?.expect(200)?;
        let body = json!({"client_id": "service", "client": {
            "client_name": "A service", "grant_types": ["client_credentials"], "scope": "openid",
            "token_endpoint_auth_method": "tls_client_auth", "tls_client_auth_subject_dn": SUBJECT,
        }});
        self.realm.client_of(admin, &body).await?;
        let discovery = format!("{}/.well-known/openid-configuration", self.realm.issuer);
        let discovery: Value = serde_json::from_str(&self.curl("", &discovery, &[]).await?.2)?;
        let endpoint = discovery["mtls_endpoint_aliases"]["token_endpoint"].as_str().context("no alias")?;
        let form = [("grant_type", "client_credentials"), ("client_id", "service")];
        let form = form.map(|(name, value)| (name.to_owned(), value.to_owned()));
        for (who, expected) in [("user", "200"), ("user2", "401"), ("", "401")] {
            let (status, _, body) = self.curl(who, endpoint, &form).await?;
            ensure!(status == expected, "{who}: {status} {body}");
        }
        self.gives_tokens(endpoint).await
    }

    /// Checks that Alice's own client can exchange her certificate for a token with her as the subject.
    async fn gives_tokens(&self, endpoint: &str) -> Result<()> {
        let exchange = "urn:ietf:params:oauth:grant-type:token-exchange";
        let body = json!({"client_id": "cli", "client": {
            "client_name": "A program", "grant_types": [exchange], "scope": "openid profile",
            "token_endpoint_auth_method": "none",
        }});
        let node = &self.cluster.nodes[0];
        self.realm.client_of(&node.admin, &body).await?;
        let watcher = self.realm.client(&node.admin, "watcher").await?;
        let kind = "urn:x-woad:token-type:tls-certificate";
        let form = [("grant_type", exchange), ("client_id", "cli"), ("subject_token_type", kind)];
        let form = form.map(|(name, value)| (name.to_owned(), value.to_owned()));
        let (status, _, body) = self.curl("user", endpoint, &form).await?;
        ensure!(status == "200", "{status} {body}");
        let token = serde_json::from_str::<Value>(&body)?["access_token"].as_str().context("no token")?.to_owned();
        let asked = [("token", token), ("client_id", watcher.id), ("client_secret", watcher.secret)];
        let asked = asked.map(|(name, value)| (name.to_owned(), value));
        let (_, _, claims) = self.curl("", &format!("{}/introspect", self.realm.issuer), &asked).await?;
        ensure!(serde_json::from_str::<Value>(&claims)?["sub"] == json!(self.alice.id), "{claims}");
        let (status, _, body) = self.curl("", endpoint, &form).await?;
        ensure!(status == "400" && body.contains("no client certificate"), "{status} {body}");
        Ok(())
    }

    /// Runs curl with the certificate of `who` and a cookie jar. Returns the status, the redirect URL and the body.
    async fn curl(&self, who: &str, url: &str, form: &[(String, String)]) -> Result<(String, String, String)> {
        let jar = self.folder.path().join("cookies");
        let mut curl = Foreign::new(Path::new("curl"))
            .args(["--silent", "--show-error", "--write-out", "\n%{http_code} %{redirect_url}"])
            .arg("--cacert")
            .arg(self.folder.path().join("authority.pem"))
            .arg("--cookie")
            .arg(&jar)
            .arg("--cookie-jar")
            .arg(&jar);
        if !who.is_empty() {
            curl = curl.arg("--cert").arg(pki().join(format!("{who}.cert.pem")));
            curl = curl.arg("--key").arg(pki().join(format!("{who}.key.pem")));
        }
        for (name, value) in form {
            curl = curl.arg("--data-urlencode").arg(format!("{name}={value}"));
        }
        let output = curl.arg(url).output(REQUEST).await?;
        let (body, last) = output.rsplit_once('\n').context("no status")?;
        let (status, location) = last.split_once(' ').context("no address")?;
        Ok((status.to_owned(), location.to_owned(), unescaped(body)))
    }
}

#[tokio::test]
async fn curl_signs_in_with_a_linked_certificate_and_reads_why_not_with_others() -> Result<()> {
    let world = World::new().await?;
    let page = format!("https://{}/login/certificate", world.certificates);
    let known =
        || async { (world.curl("user", &page, &[]).await.ok()?.2.contains("belongs to no account")).then_some(()) };
    eventually("the authorities are read", REQUEST, known).await?;
    for (who, why) in [
        ("", "Your browser showed no certificate."),
        ("user", "This certificate belongs to no account."),
        ("user2", "This certificate was revoked."),
    ] {
        let (status, _, body) = world.curl(who, &page, &[]).await?;
        ensure!(status == "403" && body.contains(why), "{who}: {status} {body}");
    }
    world.link().await?;
    let (_, there, _) = world.curl("", &format!("{}/login/certificate", world.realm.issuer), &[]).await?;
    ensure!(there.starts_with(&page), "sent to {there}");
    let (status, _, body) = world.curl("user", &there, &[]).await?;
    ensure!(status == "200" && body.contains("signs you in as alice"), "{status} {body}");
    let form = forms(&body).into_iter().next().context("no form")?;
    let (status, location, body) = world.curl("user", &there, &form.fields).await?;
    ensure!((status.as_str(), &location) == ("303", &format!("{}/home", world.realm.issuer)), "{status} {body}");
    // The session also works without the certificate, on the port of the other pages.
    let (status, _, body) = world.curl("", &format!("{}/account", world.realm.issuer), &[]).await?;
    ensure!(status == "200" && body.contains("alice@example.org"), "{status} {body}");
    world.serves_programs().await?;
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn people_link_their_certificate_and_sign_in_with_it_in_chromium() -> Result<()> {
    let Some(modules) = node_modules() else {
        return not_exercised("WOAD_NODE_MODULES names no packages of tests/web");
    };
    let Some(chromium) = program() else {
        return not_exercised("Chromium is not installed");
    };
    let world = World::new().await?;
    let asked = json!({
        "chromium": chromium,
        "issuer": world.realm.issuer,
        "certificates": format!("https://{}", world.certificates),
        "pki": pki(),
        "user": world.alice.user_name,
        "password": world.alice.password,
        "artifacts": artifacts("certificate")?,
    });
    Foreign::node(&modules, "certificate.mjs").converse(&asked, &world.gate, PATIENCE).await?;
    println!("screenshots: {}", artifacts("certificate")?.display());
    world.cluster.finish().await
}
