//! Test fixture: a cluster behind a proxy, and a user.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use tempfile::TempDir;
use woad_tests::{
    Application, Browser, Cluster, Endpoint, HOST, Kind, Person, Realm, Site, Tokens, eventually, free_address,
};

use crate::USER;
use crate::example::{Example, Places, Proxy};
use crate::lossy::Lossy;

const SCOPE: &str = "openid offline_access";
/// How long to wait for the trusted CAs, which a node reloads every few seconds.
const AUTHORITIES: Duration = Duration::from_secs(20);

fn pki() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("voms/pki")
}

pub(crate) struct World {
    pub(crate) cluster: Cluster,
    pub(crate) proxy: Proxy,
    pub(crate) realm: Realm,
    pub(crate) person: Person,
    /// The service's endpoint, as the user reaches it.
    pub(crate) https: Endpoint,
    /// The endpoint that requests a client certificate, reached with Alice's certificate.
    certificates: Endpoint,
    /// The link between the proxy and the first node, if the proxy terminates TLS.
    lossy: Option<Lossy>,
    _folder: TempDir,
}

impl World {
    pub(crate) async fn new(example: &Example) -> Result<Self> {
        let folder = TempDir::with_prefix("woad-proxies-")?;
        let authorities = folder.path().join("authorities");
        fs::create_dir(&authorities)?;
        fs::copy(pki().join("certificates/4cfec168.0"), authorities.join("4cfec168.0"))?;
        fs::copy(pki().join("certificates/4cfec168.0"), folder.path().join("clients.pem"))?;

        let proxy = (free_address()?, free_address()?);
        let (mut sites, mut nodes) = (Vec::new(), Vec::new());
        for _ in 0..3 {
            let (mut site, certificates) = (Site::loopback()?, free_address()?);
            let asks = if example.passthrough {
                format!("listen = ['{certificates}']")
            } else {
                "forwarded = true".to_owned()
            };
            site.sections = format!(
                "[certificates]\nauthorities = '{}'\n{asks}\npublic_port = {}\n",
                authorities.display(),
                proxy.1.port()
            );
            site.environment.push(("WOAD_HTTPS_TRUSTED_PROXIES".to_owned(), "127.0.0.1".to_owned()));
            site.environment.push(("WOAD_HTTPS_PROXY_PROTOCOL".to_owned(), example.passthrough.to_string()));
            nodes.push((site.https, certificates));
            sites.push(site);
        }
        let cluster = Cluster::at(sites, 3, folder.path()).await?;
        cluster.authority.issue(&[HOST], folder.path())?;
        fs::write(folder.path().join("authority.pem"), cluster.authority.pem())?;
        let lossy = if example.passthrough { None } else { Some(Lossy::open(nodes[0].0).await?) };
        if let Some(lossy) = &lossy {
            nodes[0].0 = lossy.address;
        }
        let places = Places { folder: folder.path(), nodes: &nodes, proxy };
        let process = example.start(&places).await?;

        let admin = &cluster.node(0)?.admin;
        let hosts = [proxy.0, proxy.1].map(|at| format!("{HOST}:{}", at.port()));
        let realm = Realm::create(admin, "main", &hosts, json!({})).await?;
        let person = Person::create(admin, &realm, "alice").await?;
        cluster.secret(&person.password);
        let pem = |name: &str| fs::read_to_string(pki().join(name));
        let identity = pem("user.cert.pem")? + &pem("user.key.pem")?;
        let ca = cluster.authority.pem();
        let https = Endpoint::called_from(USER, proxy.0, ca, None)?;
        let certificates = Endpoint::called_from(USER, proxy.1, ca, Some(&identity))?;
        Ok(Self { cluster, proxy: process, realm, person, https, certificates, lossy, _folder: folder })
    }

    pub(crate) async fn application(&self, id: &str, kind: Kind) -> Result<Application> {
        Application::register(&self.cluster.node(0)?.admin, &self.realm, id, kind).await
    }

    /// Signs in to an application `count` times and returns the refresh tokens.
    pub(crate) async fn sign_ins(&self, application: &Application, count: usize) -> Result<Vec<String>> {
        let mut browser = Browser::at(&self.https, &self.realm.issuer);
        let mut all = Vec::new();
        for _ in 0..count {
            all.push(application.sign_in(&mut browser, &self.https, &self.person, SCOPE).await?.refresh);
        }
        Ok(all)
    }

    /// Returns the events with this name from the realm's audit chain.
    async fn events(&self, what: &str) -> Result<Vec<Value>> {
        let page = self.cluster.node(0)?.admin.show(&format!("/v1/realms/{}/audit", self.realm.id)).await?;
        let events = page.get("events").and_then(Value::as_array).context("no events")?.iter();
        let events = events.filter_map(|event| event.get("event"));
        Ok(events.filter(|event| event.get("what") == Some(&what.into())).cloned().collect())
    }

    pub(crate) async fn a_person_signs_in(&self) -> Result<()> {
        let application = self.application("portal", Kind::Confidential).await?;
        let tokens = self.sign_ins(&application, 1).await.with_context(|| self.proxy.said())?;
        ensure!(tokens.iter().all(|token| !token.is_empty()), "no refresh token");
        let came = self.events("session.start").await?;
        let from_there = came.iter().all(|event| event.get("address") == Some(&USER.to_string().into()));
        ensure!(!came.is_empty() && from_there, "not from {USER}: {came:?}");
        Ok(())
    }

    pub(crate) async fn a_certificate_signs_in(&self) -> Result<()> {
        let page = "/login/certificate";
        let issuer = self.certificates.base().to_owned();
        let mut browser = Browser::at(&self.certificates, &issuer);
        let known = async || {
            let shown = self.certificates.get(page).await.ok()?;
            shown.body.contains("belongs to no account").then_some(())
        };
        eventually("the authorities are read", AUTHORITIES, known).await.with_context(|| self.proxy.said())?;
        let link = json!({ "pem": fs::read_to_string(pki().join("user.cert.pem"))? });
        let path = format!("/v1/realms/{}/users/{}/certificates", self.realm.id, self.person.id);
        self.cluster.node(0)?.admin.post(&path, &link).await?.expect(200)?;

        let shown = browser.open(page).await?;
        ensure!(shown.answer()?.body.contains("signs you in as alice"), "{shown:?}");
        let form = woad_tests::forms(&shown.answer()?.body).into_iter().next().context("no form")?;
        let action = if form.action.is_empty() { page } else { &form.action };
        let answer = browser.fetch(http::Method::POST, action, Some(&form.fields)).await?.expect(303)?;
        ensure!(answer.header("location").ends_with("/home"), "{:?}", answer.headers);
        // Only the proxy may set this header, and only if it terminates TLS. A client's value is never trusted.
        let forged = self.https.request(http::Method::GET, page).header("x-ssl-client-cert", certificate()?);
        let answer = self.https.send(forged).await?;
        ensure!(!answer.body.contains("signs you in"), "a header signs in: {}", answer.body);
        Ok(())
    }
}

/// The number of refreshes. Every third goes to the node whose responses are dropped.
const REFRESHES: usize = 9;

impl World {
    /// Checks that a refresh succeeds when the proxy retries it on another node after a lost response, although the
    /// first node has already rotated the token.
    pub(crate) async fn a_refresh_that_is_sent_twice_gives_a_good_token(&self) -> Result<()> {
        let Some(lossy) = &self.lossy else { return Ok(()) };
        let application = self.application("twice", Kind::Confidential).await?;
        let mut token = self.sign_ins(&application, 1).await?.remove(0);
        lossy.lose(true);
        for _ in 0..REFRESHES {
            let answer = application.refresh(&self.https, &token).await?;
            token = Tokens::of(answer).with_context(|| self.proxy.said())?.refresh;
        }
        lossy.lose(false);
        // One of the dropped responses may belong to HAProxy's health check.
        ensure!(lossy.lost() >= 2, "{} answers were lost", lossy.lost());
        Tokens::of(application.refresh(&self.https, &token).await?).map(drop)
    }
}

/// Returns Alice's certificate, formatted as a header value.
fn certificate() -> Result<String> {
    Ok(fs::read_to_string(pki().join("user.cert.pem"))?.trim().replace('\n', " "))
}
