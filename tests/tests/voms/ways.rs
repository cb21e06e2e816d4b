//! Tests every access method, both for signing in and for using existing credentials, on node 3, for a user who was
//! just suspended or has left their identity source.

use std::fs;
use std::net::{IpAddr, Ipv4Addr};

use anyhow::{Context as _, Result, bail, ensure};
use bytes::Bytes;
use serde_json::{Value, json};
use woad_test_authenticator::{Algorithm, Passkey};
use woad_tests::{Answer, Application, Browser, Client, DeviceCodes, Endpoint, Kind, PASSWORD, Page, Person, TestVo};
use woad_tests::{Authority, Hook, Tokens, eventually, free_address};

use crate::world::World;

/// Every access method, as the domain crate names them. One of that crate's tests writes this list.
const WAYS: &str = include_str!("../../../api/domain/identity/golden/ways.txt");
const SCOPE: &str = "openid profile offline_access";
const EXCHANGE: &str = "urn:ietf:params:oauth:grant-type:token-exchange";
/// The trusted CAs are loaded shortly after startup.
const READS: std::time::Duration = std::time::Duration::from_secs(20);

/// The credential that a user holds before the suspension, if the access method needs one.
enum Held {
    Nothing,
    Browser(Browser),
    Passkey(Box<Passkey>),
    Link(String),
    Code(String),
    Device(DeviceCodes),
    Tokens(Tokens),
}

struct Ways {
    world: World,
    /// The application that users sign in to.
    portal: Application,
    /// A client that may use the password grant, certificates and token exchange.
    tool: Client,
    /// A client that reads the VO's members.
    site: Client,
    /// Alice's certificate and its key.
    identity: String,
}

/// Returns whether the response grants access. Fails if it is neither a proper success nor a proper denial.
fn answered(answer: &Answer) -> Result<bool> {
    ensure!([200, 204, 400, 401, 403, 409, 410].contains(&answer.status), "{} {}", answer.status, answer.body);
    Ok(answer.status < 300)
}

/// Submits the first form of a page with the passkey's response.
async fn answer_with(browser: &mut Browser, page: &Page, passkey: &mut Passkey) -> Result<Page> {
    let answer = passkey.answer(&page.answer()?.body);
    browser.submit(&answer.iter().fold(page.form("csrf")?, |form, (name, value)| form.with(name, value))).await
}

impl Ways {
    async fn new() -> Result<Self> {
        let world = World::new().await?;
        let (admin, realm) = (&world.cluster.nodes[0].admin, &world.realm);
        // The ports that request client certificates must be hosts of the realm too.
        let path = format!("/v1/realms/{}", realm.id);
        let mut hosts = admin.show(&path).await?["hosts"].as_array().context("no hosts")?.clone();
        hosts.extend(world.certificates.iter().map(|at| json!(format!("{}:{}", realm.host(), at.port()))));
        let body = json!({ "hosts": hosts }).to_string();
        admin.send("PATCH", &path, "application/json", Bytes::from(body)).await?.expect(200)?;
        let portal = Application::register(admin, realm, "portal", Kind::Confidential).await?;
        let grants = json!(["password", EXCHANGE, "refresh_token"]);
        let tool = json!({"client_name": "tool", "grant_types": grants, "scope": SCOPE, "allow_introspection": true});
        let tool = realm.client_of(admin, &json!({ "client_id": "tool", "client": tool })).await?;
        let site = json!({"client_name": "site", "grant_types": ["client_credentials"], "scope": "voms:read"});
        let site = realm.client_of(admin, &json!({ "client_id": "site", "client": site })).await?;
        let any = json!({ "rule": "PERMIT" });
        admin.post(&format!("/v1/realms/{}/exchange-policies", realm.id), &any).await?.expect(201)?;
        for secret in [&portal.client.secret, &tool.secret, &site.secret, PASSWORD] {
            world.cluster.secret(secret);
        }
        let pki = TestVo::vectors().join("pki");
        let identity = ["user.cert.pem", "user.key.pem"].map(|file| fs::read_to_string(pki.join(file)));
        let [certificate, key] = identity;
        Ok(Self { world, portal, tool, site, identity: certificate? + &key? })
    }

    /// Returns the HTTPS endpoint of node 3.
    fn there(&self) -> &Endpoint {
        &self.world.cluster.nodes[2].https
    }

    /// Returns the endpoint of node 3 that requests client certificates, presenting Alice's.
    fn with_certificate(&self) -> Result<Endpoint> {
        let (here, authority) = (IpAddr::V4(Ipv4Addr::LOCALHOST), self.world.cluster.authority.pem());
        Endpoint::called_from(here, self.world.certificates[2], authority, Some(&self.identity))
    }

    fn browser(&self) -> Browser {
        Browser::at(self.there(), &self.world.realm.issuer)
    }

    fn user(&self, person: &Person, rest: &str) -> String {
        format!("/v1/realms/{}/users/{}{rest}", self.world.realm.id, person.id)
    }

    async fn tokens(&self, person: &Person) -> Result<Tokens> {
        self.portal.sign_in(&mut self.browser(), self.there(), person, SCOPE).await
    }

    /// Returns a browser that reaches node 3 under the issuer's host name, the only one at which passkeys work.
    fn browser_at_issuer(&self) -> Result<Browser> {
        let (cluster, issuer) = (&self.world.cluster, &self.world.realm.issuer);
        Ok(Browser::at(
            &Endpoint::behind_proxy(cluster.nodes[2].https_address, cluster.authority.pem(), issuer)?,
            issuer,
        ))
    }

    /// Replaces a user's second factors with a new passkey.
    async fn passkey(&self, person: &Person) -> Result<Passkey> {
        let admin = &self.world.cluster.nodes[1].admin;
        admin.send("DELETE", &self.user(person, "/factors"), "application/json", Bytes::new()).await?;
        let mut browser = self.browser_at_issuer()?;
        let page = browser.open("/account/factors/add").await?;
        let page = browser.log_in(page, &person.user_name, &person.password).await?;
        let mut passkey = Passkey::new(&self.world.realm.issuer, Algorithm::Es256);
        answer_with(&mut browser, &page, &mut passkey).await?.answer()?.clone().expect(200)?;
        Ok(passkey)
    }

    /// Gives a user the credential that an access method needs.
    async fn prepare(&self, way: &str, person: &Person) -> Result<Held> {
        let admin = &self.world.cluster.nodes[1].admin;
        Ok(match way {
            "password" | "certificate" | "password-grant" | "certificate-grant" | "voms-proxy" | "vo-members" => {
                Held::Nothing
            }
            "passkey" => Held::Passkey(Box::new(self.passkey(person).await?)),
            "pending-sign-in" => {
                let body = json!({ "password": PASSWORD, "temporary": true }).to_string();
                let path = self.user(person, "/password");
                admin.send("PUT", &path, "application/json", Bytes::from(body)).await?.expect(204)?;
                let mut browser = self.browser();
                let page = browser.open("/login").await?;
                browser.log_in(page, &person.user_name, &person.password).await?;
                Held::Browser(browser)
            }
            "one-time-link" => {
                let made =
                    admin.post(&self.user(person, "/set-password-link"), &json!({})).await?.expect(201)?.json()?;
                let url = made["url"].as_str().context("no link")?;
                Held::Link(url.strip_prefix(&self.world.realm.issuer).context("elsewhere")?.to_owned())
            }
            "session" => {
                let mut browser = self.browser();
                let page = browser.open("/login").await?;
                browser.log_in(page, &person.user_name, &person.password).await?;
                Held::Browser(browser)
            }
            "authorization-code" => Held::Code(self.portal.code(&mut self.browser(), person, SCOPE).await?),
            "device-code" => {
                let codes = self.portal.device_codes(self.there(), SCOPE).await?;
                self.portal.allow(&mut self.browser(), person, &codes).await?;
                Held::Device(codes)
            }
            "password-change" | "access-token" | "refresh-token" | "token-exchange" => {
                Held::Tokens(self.tokens(person).await?)
            }
            other => bail!("say how somebody gets in by the way {other}"),
        })
    }

    /// Returns whether a user gets access on node 3 by this method.
    async fn gets_through(&self, way: &str, person: &Person, held: Held) -> Result<bool> {
        let at = self.there();
        match (way, held) {
            ("password", _) => {
                let mut browser = self.browser();
                let page = browser.open("/login").await?;
                let page = browser.log_in(page, &person.user_name, &person.password).await?;
                Ok(matches!(page, Page::Shown { path, .. } if path == "/home"))
            }
            ("certificate", _) => {
                let mut browser = Browser::at(&self.with_certificate()?, &self.world.realm.issuer);
                let page = browser.open("/login/certificate").await?;
                if !answered(page.answer()?)? {
                    return Ok(false);
                }
                let page = browser.submit(&page.form("csrf")?).await?;
                Ok(matches!(page, Page::Shown { path, .. } if path == "/home"))
            }
            ("passkey", Held::Passkey(mut passkey)) => {
                let mut browser = self.browser_at_issuer()?;
                let page = browser.open("/login/passkey").await?;
                let page = answer_with(&mut browser, &page, &mut passkey).await?;
                Ok(matches!(page, Page::Shown { path, .. } if path == "/home"))
            }
            ("pending-sign-in", Held::Browser(mut browser)) => {
                Ok(browser.open("/login/password").await?.asks_for("again"))
            }
            ("one-time-link", Held::Link(path)) => answered(&at.get(&path).await?),
            ("password-change", Held::Tokens(tokens)) => {
                let form = [("currentPassword", PASSWORD), ("updatedPassword", PASSWORD)];
                let request = at.request(http::Method::POST, "/iam/password-update").bearer_auth(&tokens.access);
                answered(&at.send(request.form(&form)).await?)
            }
            ("password-grant", _) => {
                let who = [("username", person.user_name.as_str()), ("password", PASSWORD)];
                let form = [&[("grant_type", "password"), ("scope", SCOPE)][..], &who].concat();
                answered(&at.post("/token", &self.tool, &form).await?)
            }
            ("certificate-grant", _) => {
                let kind = "urn:x-woad:token-type:tls-certificate";
                let form = [("grant_type", EXCHANGE), ("subject_token_type", kind), ("scope", "openid")];
                answered(&self.with_certificate()?.post("/token", &self.tool, &form).await?)
            }
            ("session", Held::Browser(mut browser)) => {
                let page = browser.open("/account").await?;
                Ok(matches!(page, Page::Shown { path, .. } if path == "/account"))
            }
            ("authorization-code", Held::Code(code)) => answered(&self.portal.redeem(at, &code).await?),
            ("device-code", Held::Device(codes)) => answered(&self.portal.poll(at, &codes).await?),
            ("access-token", Held::Tokens(tokens)) => {
                let seen = at.introspect(&self.tool, &tokens.access).await?.expect(200)?.json()?;
                let told = answered(&at.get_as("/userinfo", &tokens.access).await?)?;
                ensure!(seen["active"] == told, "introspection and userinfo disagree: {seen}");
                Ok(told)
            }
            ("refresh-token", Held::Tokens(tokens)) => answered(&self.portal.refresh(at, &tokens.refresh).await?),
            ("token-exchange", Held::Tokens(tokens)) => {
                let kind = "urn:ietf:params:oauth:token-type:access_token";
                let subject = [("subject_token", tokens.access.as_str()), ("subject_token_type", kind)];
                let form = [&[("grant_type", EXCHANGE), ("scope", "openid")][..], &subject].concat();
                answered(&at.post("/token", &self.tool, &form).await?)
            }
            ("voms-proxy", _) => self.proxy().await,
            ("vo-members", _) => {
                let form = [("grant_type", "client_credentials"), ("scope", "voms:read")];
                let token = Tokens::of(at.post("/token", &self.site, &form).await?)?.access;
                let listed = at.get_as("/voms/test.vo/members", &token).await?.expect(200)?.json()?;
                let members = listed["members"].as_array().context("no members")?;
                Ok(members.iter().any(|member| member["user"] == person.id.as_str()))
            }
            (other, _) => bail!("say how somebody gets through by the way {other}"),
        }
    }

    /// Returns whether the VOMS listener issues Alice an attribute certificate.
    async fn proxy(&self) -> Result<bool> {
        let authority = fs::read(TestVo::vectors().join("pki/ca.cert.pem"))?;
        let client = reqwest::Client::builder()
            .tls_certs_only([reqwest::Certificate::from_pem(&authority)?])
            .identity(reqwest::Identity::from_pem(self.identity.as_bytes())?)
            .no_proxy()
            .http1_only()
            .build()?;
        let address = format!("https://127.0.0.1:{}/generate-ac", self.world.ports[2]);
        let told = client.get(address).send().await?.text().await?;
        ensure!(told.contains("<ac>") || told.contains("is not active"), "{told}");
        Ok(told.contains("<ac>"))
    }

    async fn order(&self, person: &Person, what: &str) -> Result<Value> {
        let answer = self.world.cluster.nodes[0].admin.order(&self.user(person, what)).await?;
        answer.expect(200)?.json()
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn whom_one_node_suspends_gets_nowhere_at_another() -> Result<()> {
    let ways = Ways::new().await?;
    let alice = ways.world.alice.clone();
    let reads = async || ways.gets_through("certificate", &alice, Held::Nothing).await.ok().filter(|in_| *in_);
    eventually("the authorities are read", READS, reads).await?;
    // That method needs another server: see tests/tests/identity_sources.
    for (number, way) in WAYS.lines().filter(|way| *way != "provider").enumerate() {
        // Only Alice has a certificate.
        let person = if way.starts_with("certificate") || way.starts_with("vo") {
            alice.clone()
        } else {
            Person::create(&ways.world.cluster.nodes[0].admin, &ways.world.realm, &format!("person-{number}")).await?
        };
        let held = ways.prepare(way, &person).await.with_context(|| format!("preparing {way}"))?;
        let open = ways.gets_through(way, &person, held).await.with_context(|| way.to_owned())?;
        ensure!(open, "nobody gets through by {way}");
        let held = ways.prepare(way, &person).await.with_context(|| format!("preparing {way} again"))?;
        ways.order(&person, "/suspend").await?;
        let open = ways.gets_through(way, &person, held).await.with_context(|| format!("{way}, suspended"))?;
        ensure!(!open, "somebody who is suspended gets through by {way}");
        ways.order(&person, "/restore").await?;
    }
    ways.world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_user_whom_the_identity_source_no_longer_lists_gets_nowhere() -> Result<()> {
    let ways = Ways::new().await?;
    let (alice, first_node) =
        (Person { password: PASSWORD.to_owned(), ..ways.world.alice.clone() }, &ways.world.cluster.nodes[0]);
    let reads = async || ways.gets_through("certificate", &alice, Held::Nothing).await.ok().filter(|in_| *in_);
    eventually("the authorities are read", READS, reads).await?;
    let (dir, ca, address) = (tempfile::tempdir()?, Authority::new()?, free_address()?);
    let endpoint = Hook::start(address, &ca, dir.path(), std::time::Duration::ZERO).await?;
    let record = json!({ "id": "17", "userid": alice.user_name, "groups": [], "authorizations": {} });
    endpoint.respond_with(200, &record);
    let settings = json!({ "endpoint": format!("https://{address}/users"), "certificate": ca.pem(), "max_age": "0" });
    let source = json!({ "id": "hr", "preset": "endpoint", "settings": settings });
    first_node
        .admin
        .post(&format!("/v1/realms/{}/identity-managers", ways.world.realm.id), &source)
        .await?
        .expect(201)?;
    let target = json!({ "to": "hr", "external_id": "17" }).to_string();
    first_node
        .admin
        .send("PUT", &ways.user(&alice, "/identity-manager"), "application/json", target.into())
        .await?
        .expect(204)?;
    let job = ways.tokens(&alice).await?;

    // These need a provider or a local password: see tests/tests/identity_sources.
    let elsewhere = ["provider", "pending-sign-in", "one-time-link", "password-change"];
    // The passkey comes last, because the other methods would then ask for it.
    for way in WAYS.lines().filter(|way| !elsewhere.contains(way) && *way != "passkey").chain(["passkey"]) {
        endpoint.respond_with(200, &record);
        if way == "vo-members" {
            ensure!(ways.proxy().await?, "a successful lookup does not lift the block");
        }
        let held = ways.prepare(way, &alice).await.with_context(|| format!("preparing {way}"))?;
        ensure!(ways.gets_through(way, &alice, held).await.context(way)?, "nobody gets through by {way}");
        let held = ways.prepare(way, &alice).await.with_context(|| format!("preparing {way} again"))?;
        endpoint.respond_with(404, &json!({}));
        // These issue nothing and query no source. They stop working after a lookup on any node.
        if ["access-token", "vo-members"].contains(&way) {
            ways.portal.refresh(&first_node.https, &job.refresh).await?.expect(400)?;
        }
        ensure!(!ways.gets_through(way, &alice, held).await.context(way)?, "a user who left gets through by {way}");
    }

    // A disabled source is treated as down.
    endpoint.respond_with(200, &record);
    let held = ways.prepare("passkey", &alice).await?;
    let path = format!("/v1/realms/{}/identity-managers/hr", ways.world.realm.id);
    let off = json!({ "settings": { "enabled": "false", "keep_for": "0" }, "untested": true }).to_string();
    ways.world.cluster.nodes[2].admin.send("PATCH", &path, "application/json", off.into()).await?.expect(200)?;
    ensure!(!ways.gets_through("passkey", &alice, held).await?, "a passkey works without its source");
    ways.world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn under_an_mfa_rule_a_certificate_alone_gives_an_administrator_no_permissions() -> Result<()> {
    let ways = Ways::new().await?;
    let (admin, realm) = (&ways.world.cluster.nodes[2].admin, &ways.world.realm);
    let alice = Person { password: PASSWORD.to_owned(), ..ways.world.alice.clone() };
    let reads = async || ways.gets_through("certificate", &alice, Held::Nothing).await.ok().filter(|in_| *in_);
    eventually("the authorities are read", READS, reads).await?;
    let patch = async |path: &str, body: Value| {
        admin.send("PATCH", path, "application/json", body.to_string().into()).await?.expect(200)
    };
    patch(&format!("/v1/realms/{}/clients/tool", realm.id), json!({ "scope": "iam:admin.write" })).await?;
    let granted =
        admin.send("PUT", &ways.user(&alice, "/authorities/administrator"), "application/json", Bytes::new()).await?;
    ensure!(answered(&granted)?);
    ways.passkey(&alice).await?;
    let remove_factors = async || {
        let kind = "urn:x-woad:token-type:tls-certificate";
        let form = [("grant_type", EXCHANGE), ("subject_token_type", kind), ("scope", "iam:admin.write")];
        let token = Tokens::of(ways.with_certificate()?.post("/token", &ways.tool, &form).await?)?.access;
        let path = format!("/iam/authenticator-app/reset/{}", alice.id);
        ways.there().send(ways.there().request(http::Method::DELETE, &path).bearer_auth(token)).await
    };
    let require_mfa = async |users| {
        patch(&format!("/v1/realms/{}", realm.id), json!({ "settings": { "second_factor_for": users } })).await
    };
    require_mfa("administrators").await?;
    let denial = remove_factors().await?.expect(401)?;
    ensure!(denial.body.contains("second factor"), "{}", denial.body);
    require_mfa("nobody").await?;
    ensure!(answered(&remove_factors().await?)?);
    ways.world.cluster.finish().await
}
