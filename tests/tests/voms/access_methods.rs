//! Tests every access method, both for signing in and for using existing credentials, on node 3, for a user who was
//! just suspended or has left their identity source.

use std::fs;
use std::net::{IpAddr, Ipv4Addr};

use anyhow::{Context as _, Result, bail, ensure};
use bytes::Bytes;
use serde_json::{Value, json};
use woad_test_authenticator::{Passkey, PasskeyAlgorithm};
use woad_tests::{
    Browser, BrowserPage, Client, ClientType, DeviceCodes, HttpResponse, HttpsEndpoint, PASSWORD, TestApplication,
    TestUser, TestVo,
};
use woad_tests::{TestCa, TokenSet, WebhookServer, eventually, free_address};

use crate::fixture::Fixture;

/// Every access method, as the domain crate names them. One of that crate's tests writes this list.
pub(crate) const ACCESS_METHODS: &str = include_str!("../../../api/domain/identity/golden/ways.txt");
const SCOPE: &str = "openid profile offline_access";
const EXCHANGE: &str = "urn:ietf:params:oauth:grant-type:token-exchange";
/// The trusted CAs are loaded shortly after startup.
pub(crate) const CA_LOAD_TIMEOUT: std::time::Duration = std::time::Duration::from_secs(20);

/// The credential that a user holds before the suspension, if the access method needs one.
pub(crate) enum HeldCredential {
    Nothing,
    Browser(Browser),
    Passkey(Box<Passkey>),
    Link(String),
    Code(String),
    Device(DeviceCodes),
    Tokens(TokenSet),
}

pub(crate) struct AccessFixture {
    pub(crate) fixture: Fixture,
    /// The application that users sign in to.
    portal: TestApplication,
    /// A client that may use the password grant, certificates and token exchange.
    direct_grant_client: Client,
    /// A client that reads the VO's members.
    member_reader_client: Client,
    /// Alice's certificate and its key.
    identity_pem: String,
}

/// Returns whether the response grants access. Fails if it is neither a proper success nor a proper denial.
fn is_granted(response: &HttpResponse) -> Result<bool> {
    ensure!([200, 204, 400, 401, 403, 409, 410].contains(&response.status), "{} {}", response.status, response.body);
    Ok(response.status < 300)
}

/// Submits the first form of a page with the passkey's response.
async fn submit_passkey(browser: &mut Browser, page: &BrowserPage, passkey: &mut Passkey) -> Result<BrowserPage> {
    let response = passkey.respond_to_page(&page.response()?.body);
    browser.submit(&response.iter().fold(page.form("csrf")?, |form, (name, value)| form.with(name, value))).await
}

impl AccessFixture {
    pub(crate) async fn new() -> Result<Self> {
        let fixture = Fixture::new().await?;
        let admin = &fixture.cluster.nodes[0].admin;
        let realm = &fixture.realm;
        // The ports that request client certificates must be hosts of the realm too.
        let path = format!("/v1/realms/{}", realm.id);
        let mut hosts = admin.get_json(&path).await?["hosts"].as_array().context("no hosts")?.clone();
        hosts.extend(
            fixture.certificate_addresses.iter().map(|endpoint| json!(format!("{}:{}", realm.host(), endpoint.port()))),
        );
        let body = json!({ "hosts": hosts }).to_string();
        admin.send("PATCH", &path, "application/json", Bytes::from(body)).await?.expect_status(200)?;
        let portal = TestApplication::register(admin, realm, "portal", ClientType::Confidential).await?;
        let grants = json!(["password", EXCHANGE, "refresh_token"]);
        let tool = json!({"client_name": "tool", "grant_types": grants, "scope": SCOPE, "allow_introspection": true});
        let tool = realm.create_client_from(admin, &json!({ "client_id": "tool", "client": tool })).await?;
        let site = json!({"client_name": "site", "grant_types": ["client_credentials"], "scope": "voms:read"});
        let site = realm.create_client_from(admin, &json!({ "client_id": "site", "client": site })).await?;
        let permit_all = json!({ "rule": "PERMIT" });
        admin.post(&format!("/v1/realms/{}/exchange-policies", realm.id), &permit_all).await?.expect_status(201)?;
        for secret in [&portal.client.secret, &tool.secret, &site.secret, PASSWORD] {
            fixture.cluster.register_secret(secret);
        }
        let pki = TestVo::test_data_dir().join("pki");
        let identity = ["user.cert.pem", "user.key.pem"].map(|file| fs::read_to_string(pki.join(file)));
        let [certificate, key] = identity;
        Ok(Self {
            fixture,
            portal,
            direct_grant_client: tool,
            member_reader_client: site,
            identity_pem: certificate? + &key?,
        })
    }

    /// Returns the HTTPS endpoint of node 3.
    fn endpoint(&self) -> &HttpsEndpoint {
        &self.fixture.cluster.nodes[2].https
    }

    /// Returns the endpoint of node 3 that requests client certificates, presenting Alice's.
    fn certificate_endpoint(&self) -> Result<HttpsEndpoint> {
        let localhost = IpAddr::V4(Ipv4Addr::LOCALHOST);
        let ca = self.fixture.cluster.ca.pem();
        HttpsEndpoint::with_source_ip(localhost, self.fixture.certificate_addresses[2], ca, Some(&self.identity_pem))
    }

    pub(crate) fn browser(&self) -> Browser {
        Browser::for_node(self.endpoint(), &self.fixture.realm.issuer)
    }

    fn user_path(&self, user: &TestUser, rest: &str) -> String {
        format!("/v1/realms/{}/users/{}{rest}", self.fixture.realm.id, user.id)
    }

    async fn sign_in(&self, user: &TestUser) -> Result<TokenSet> {
        self.portal.sign_in(&mut self.browser(), self.endpoint(), user, SCOPE).await
    }

    /// Returns a browser that reaches node 3 under the issuer's host name, the only one at which passkeys work.
    fn browser_at_issuer(&self) -> Result<Browser> {
        let cluster = &self.fixture.cluster;
        let issuer = &self.fixture.realm.issuer;
        Ok(Browser::for_node(
            &HttpsEndpoint::behind_proxy(cluster.nodes[2].https_address, cluster.ca.pem(), issuer)?,
            issuer,
        ))
    }

    /// Replaces a user's second factors with a new passkey.
    async fn register_passkey(&self, user: &TestUser) -> Result<Passkey> {
        let admin = &self.fixture.cluster.nodes[1].admin;
        admin.send("DELETE", &self.user_path(user, "/factors"), "application/json", Bytes::new()).await?;
        let mut browser = self.browser_at_issuer()?;
        let page = browser.open("/account/factors/add").await?;
        let page = browser.log_in(page, &user.user_name, &user.password).await?;
        let mut passkey = Passkey::new(&self.fixture.realm.issuer, PasskeyAlgorithm::Es256);
        submit_passkey(&mut browser, &page, &mut passkey).await?.response()?.clone().expect_status(200)?;
        Ok(passkey)
    }

    /// Gives a user the credential that an access method needs.
    pub(crate) async fn prepare(&self, method: &str, user: &TestUser) -> Result<HeldCredential> {
        let admin = &self.fixture.cluster.nodes[1].admin;
        Ok(match method {
            "password" | "certificate" | "password-grant" | "certificate-grant" | "voms-proxy" | "vo-members" => {
                HeldCredential::Nothing
            }
            "passkey" => HeldCredential::Passkey(Box::new(self.register_passkey(user).await?)),
            "pending-sign-in" => {
                let body = json!({ "password": PASSWORD, "temporary": true }).to_string();
                let path = self.user_path(user, "/password");
                admin.send("PUT", &path, "application/json", Bytes::from(body)).await?.expect_status(204)?;
                let mut browser = self.browser();
                let page = browser.open("/login").await?;
                browser.log_in(page, &user.user_name, &user.password).await?;
                HeldCredential::Browser(browser)
            }
            "one-time-link" => {
                let created = admin
                    .post(&self.user_path(user, "/set-password-link"), &json!({}))
                    .await?
                    .expect_status(201)?
                    .json()?;
                let url = created["url"].as_str().context("no link")?;
                HeldCredential::Link(
                    url.strip_prefix(&self.fixture.realm.issuer)
                        .context("the link does not start with the realm's issuer")?
                        .to_owned(),
                )
            }
            "session" => {
                let mut browser = self.browser();
                let page = browser.open("/login").await?;
                browser.log_in(page, &user.user_name, &user.password).await?;
                HeldCredential::Browser(browser)
            }
            "authorization-code" => {
                HeldCredential::Code(self.portal.obtain_code(&mut self.browser(), user, SCOPE).await?)
            }
            "device-code" => {
                let codes = self.portal.request_device_codes(self.endpoint(), SCOPE).await?;
                self.portal.approve_device(&mut self.browser(), user, &codes).await?;
                HeldCredential::Device(codes)
            }
            "password-change" | "access-token" | "refresh-token" | "token-exchange" => {
                HeldCredential::Tokens(self.sign_in(user).await?)
            }
            other => bail!("define how a user signs in with method {other}"),
        })
    }

    /// Returns whether a user gets access on node 3 by this method.
    pub(crate) async fn has_access(
        &self,
        method: &str,
        user: &TestUser,
        held_credential: HeldCredential,
    ) -> Result<bool> {
        let endpoint = self.endpoint();
        match (method, held_credential) {
            ("password", _) => {
                let mut browser = self.browser();
                let page = browser.open("/login").await?;
                let page = browser.log_in(page, &user.user_name, &user.password).await?;
                Ok(matches!(page, BrowserPage::Rendered { path, .. } if path == "/home"))
            }
            ("certificate", _) => {
                let mut browser = Browser::for_node(&self.certificate_endpoint()?, &self.fixture.realm.issuer);
                let page = browser.open("/login/certificate").await?;
                if !is_granted(page.response()?)? {
                    return Ok(false);
                }
                let page = browser.submit(&page.form("csrf")?).await?;
                Ok(matches!(page, BrowserPage::Rendered { path, .. } if path == "/home"))
            }
            ("passkey", HeldCredential::Passkey(mut passkey)) => {
                let mut browser = self.browser_at_issuer()?;
                let page = browser.open("/login/passkey").await?;
                let page = submit_passkey(&mut browser, &page, &mut passkey).await?;
                Ok(matches!(page, BrowserPage::Rendered { path, .. } if path == "/home"))
            }
            ("pending-sign-in", HeldCredential::Browser(mut browser)) => {
                Ok(browser.open("/login/password").await?.has_input("again"))
            }
            ("one-time-link", HeldCredential::Link(path)) => is_granted(&endpoint.get(&path).await?),
            ("password-change", HeldCredential::Tokens(tokens)) => {
                let form = [("currentPassword", PASSWORD), ("updatedPassword", PASSWORD)];
                let request =
                    endpoint.request(http::Method::POST, "/iam/password-update").bearer_auth(&tokens.access_token);
                is_granted(&endpoint.send(request.form(&form)).await?)
            }
            ("password-grant", _) => {
                let credentials = [("username", user.user_name.as_str()), ("password", PASSWORD)];
                let form = [&[("grant_type", "password"), ("scope", SCOPE)][..], &credentials].concat();
                is_granted(&endpoint.post_as_client("/token", &self.direct_grant_client, &form).await?)
            }
            ("certificate-grant", _) => {
                let kind = "urn:x-woad:token-type:tls-certificate";
                let form = [("grant_type", EXCHANGE), ("subject_token_type", kind), ("scope", "openid")];
                is_granted(
                    &self.certificate_endpoint()?.post_as_client("/token", &self.direct_grant_client, &form).await?,
                )
            }
            ("session", HeldCredential::Browser(mut browser)) => {
                let page = browser.open("/account").await?;
                Ok(matches!(page, BrowserPage::Rendered { path, .. } if path == "/account"))
            }
            ("authorization-code", HeldCredential::Code(code)) => {
                is_granted(&self.portal.redeem_code(endpoint, &code).await?)
            }
            ("device-code", HeldCredential::Device(codes)) => {
                is_granted(&self.portal.poll_device_token(endpoint, &codes).await?)
            }
            ("access-token", HeldCredential::Tokens(tokens)) => {
                let introspection = endpoint
                    .introspect(&self.direct_grant_client, &tokens.access_token)
                    .await?
                    .expect_status(200)?
                    .json()?;
                let reply = is_granted(&endpoint.get_with_bearer("/userinfo", &tokens.access_token).await?)?;
                ensure!(introspection["active"] == reply, "introspection and userinfo disagree: {introspection}");
                Ok(reply)
            }
            ("refresh-token", HeldCredential::Tokens(tokens)) => {
                is_granted(&self.portal.refresh(endpoint, &tokens.refresh_token).await?)
            }
            ("token-exchange", HeldCredential::Tokens(tokens)) => {
                let kind = "urn:ietf:params:oauth:token-type:access_token";
                let subject = [("subject_token", tokens.access_token.as_str()), ("subject_token_type", kind)];
                let form = [&[("grant_type", EXCHANGE), ("scope", "openid")][..], &subject].concat();
                is_granted(&endpoint.post_as_client("/token", &self.direct_grant_client, &form).await?)
            }
            ("voms-proxy", _) => self.can_get_proxy().await,
            ("vo-members", _) => {
                let form = [("grant_type", "client_credentials"), ("scope", "voms:read")];
                let token = TokenSet::from_response(
                    endpoint.post_as_client("/token", &self.member_reader_client, &form).await?,
                )?
                .access_token;
                let listed =
                    endpoint.get_with_bearer("/voms/test.vo/members", &token).await?.expect_status(200)?.json()?;
                let members = listed["members"].as_array().context("no members")?;
                Ok(members.iter().any(|member| member["user"] == user.id.as_str()))
            }
            (other, _) => bail!("define how a user gets access with method {other}"),
        }
    }

    /// Returns whether the VOMS listener issues Alice an attribute certificate.
    async fn can_get_proxy(&self) -> Result<bool> {
        let ca = fs::read(TestVo::test_data_dir().join("pki/ca.cert.pem"))?;
        let client = reqwest::Client::builder()
            .tls_certs_only([reqwest::Certificate::from_pem(&ca)?])
            .identity(reqwest::Identity::from_pem(self.identity_pem.as_bytes())?)
            .no_proxy()
            .http1_only()
            .build()?;
        let address = format!("https://127.0.0.1:{}/generate-ac", self.fixture.ports[2]);
        let reply = client.get(address).send().await?.text().await?;
        ensure!(
            reply.contains("<ac>") || reply.contains("is not active") || reply.contains("is not authorized"),
            "{reply}"
        );
        Ok(reply.contains("<ac>"))
    }

    async fn run_user_action(&self, user: &TestUser, action: &str) -> Result<Value> {
        let response = self.fixture.cluster.nodes[0].admin.post_empty(&self.user_path(user, action)).await?;
        response.expect_status(200)?.json()
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn user_suspended_on_one_node_has_no_access_on_another() -> Result<()> {
    let access = AccessFixture::new().await?;
    let alice = access.fixture.alice.clone();
    let is_loaded = async || {
        access.has_access("certificate", &alice, HeldCredential::Nothing).await.ok().filter(|granted| *granted)
    };
    eventually("the authorities are read", CA_LOAD_TIMEOUT, is_loaded).await?;
    // That method needs another server: see tests/tests/identity_sources.
    for (number, method) in ACCESS_METHODS.lines().filter(|method| *method != "provider").enumerate() {
        // Only Alice has a certificate.
        let user = if method.starts_with("certificate") || method.starts_with("vo") {
            alice.clone()
        } else {
            TestUser::create(&access.fixture.cluster.nodes[0].admin, &access.fixture.realm, &format!("user-{number}"))
                .await?
        };
        let held_credential = access.prepare(method, &user).await.with_context(|| format!("preparing {method}"))?;
        let is_allowed = access.has_access(method, &user, held_credential).await.with_context(|| method.to_owned())?;
        ensure!(is_allowed, "no user gets access with {method}");
        let held_credential =
            access.prepare(method, &user).await.with_context(|| format!("preparing {method} again"))?;
        access.run_user_action(&user, "/suspend").await?;
        let is_allowed =
            access.has_access(method, &user, held_credential).await.with_context(|| format!("{method}, suspended"))?;
        ensure!(!is_allowed, "a suspended user gets access with {method}");
        access.run_user_action(&user, "/restore").await?;
    }
    access.fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn user_removed_from_the_identity_source_has_no_access() -> Result<()> {
    let access = AccessFixture::new().await?;
    let alice = TestUser { password: PASSWORD.to_owned(), ..access.fixture.alice.clone() };
    let first_node = &access.fixture.cluster.nodes[0];
    let is_loaded = async || {
        access.has_access("certificate", &alice, HeldCredential::Nothing).await.ok().filter(|granted| *granted)
    };
    eventually("the authorities are read", CA_LOAD_TIMEOUT, is_loaded).await?;
    let dir = tempfile::tempdir()?;
    let ca = TestCa::new()?;
    let address = free_address()?;
    let endpoint = WebhookServer::start(address, &ca, dir.path(), std::time::Duration::ZERO).await?;
    let record = json!({ "id": "17", "userid": alice.user_name, "groups": [], "authorizations": {} });
    endpoint.respond_with(200, &record);
    let settings = json!({ "endpoint": format!("https://{address}/users"), "certificate": ca.pem(), "max_age": "0" });
    let source = json!({ "id": "hr", "preset": "endpoint", "settings": settings });
    first_node
        .admin
        .post(&format!("/v1/realms/{}/identity-managers", access.fixture.realm.id), &source)
        .await?
        .expect_status(201)?;
    let target = json!({ "to": "hr", "external_id": "17" }).to_string();
    first_node
        .admin
        .send("PUT", &access.user_path(&alice, "/identity-manager"), "application/json", target.into())
        .await?
        .expect_status(204)?;
    let job = access.sign_in(&alice).await?;

    // These need a provider or a local password: see tests/tests/identity_sources.
    let skipped = ["provider", "pending-sign-in", "one-time-link", "password-change"];
    // The passkey comes last, because the other methods would then ask for it.
    for method in
        ACCESS_METHODS.lines().filter(|method| !skipped.contains(method) && *method != "passkey").chain(["passkey"])
    {
        endpoint.respond_with(200, &record);
        if method == "vo-members" {
            ensure!(access.can_get_proxy().await?, "a successful lookup does not lift the block");
        }
        let held_credential = access.prepare(method, &alice).await.with_context(|| format!("preparing {method}"))?;
        ensure!(
            access.has_access(method, &alice, held_credential).await.context(method)?,
            "no user gets access with {method}"
        );
        let held_credential =
            access.prepare(method, &alice).await.with_context(|| format!("preparing {method} again"))?;
        endpoint.respond_with(404, &json!({}));
        // These issue nothing and query no source. They stop working after a lookup on any node.
        if ["access-token", "vo-members"].contains(&method) {
            access.portal.refresh(&first_node.https, &job.refresh_token).await?.expect_status(400)?;
        }
        ensure!(
            !access.has_access(method, &alice, held_credential).await.context(method)?,
            "a user who left still gets access with {method}"
        );
    }

    // A disabled source is treated as down.
    endpoint.respond_with(200, &record);
    let held_credential = access.prepare("passkey", &alice).await?;
    let path = format!("/v1/realms/{}/identity-managers/hr", access.fixture.realm.id);
    let disable_body = json!({ "settings": { "enabled": "false", "keep_for": "0" }, "untested": true }).to_string();
    access.fixture.cluster.nodes[2]
        .admin
        .send("PATCH", &path, "application/json", disable_body.into())
        .await?
        .expect_status(200)?;
    ensure!(!access.has_access("passkey", &alice, held_credential).await?, "a passkey works without its source");
    access.fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn under_an_mfa_rule_a_certificate_alone_gives_an_administrator_no_permissions() -> Result<()> {
    let access = AccessFixture::new().await?;
    let admin = &access.fixture.cluster.nodes[2].admin;
    let realm = &access.fixture.realm;
    let alice = TestUser { password: PASSWORD.to_owned(), ..access.fixture.alice.clone() };
    let is_loaded =
        async || access.has_access("certificate", &alice, HeldCredential::Nothing).await.ok().filter(|in_| *in_);
    eventually("the authorities are read", CA_LOAD_TIMEOUT, is_loaded).await?;
    let patch = async |path: &str, body: Value| {
        admin.send("PATCH", path, "application/json", body.to_string().into()).await?.expect_status(200)
    };
    patch(&format!("/v1/realms/{}/clients/tool", realm.id), json!({ "scope": "iam:admin.write" })).await?;
    let granted = admin
        .send("PUT", &access.user_path(&alice, "/authorities/administrator"), "application/json", Bytes::new())
        .await?;
    ensure!(is_granted(&granted)?);
    access.register_passkey(&alice).await?;
    let remove_factors = async || {
        let kind = "urn:x-woad:token-type:tls-certificate";
        let form = [("grant_type", EXCHANGE), ("subject_token_type", kind), ("scope", "iam:admin.write")];
        let token = TokenSet::from_response(
            access.certificate_endpoint()?.post_as_client("/token", &access.direct_grant_client, &form).await?,
        )?
        .access_token;
        let path = format!("/iam/authenticator-app/reset/{}", alice.id);
        access.endpoint().send(access.endpoint().request(http::Method::DELETE, &path).bearer_auth(token)).await
    };
    let require_mfa = async |users| {
        patch(&format!("/v1/realms/{}", realm.id), json!({ "settings": { "second_factor_for": users } })).await
    };
    require_mfa("administrators").await?;
    let denial = remove_factors().await?.expect_status(401)?;
    ensure!(denial.body.contains("second factor"), "{}", denial.body);
    require_mfa("nobody").await?;
    ensure!(is_granted(&remove_factors().await?)?);
    access.fixture.cluster.finish().await
}
