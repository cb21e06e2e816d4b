//! The clients, the user and the requests of the applications benchmark.

use std::net::Ipv4Addr;
use std::time::Duration;

use anyhow::{Context as _, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use http::HeaderName;
use http::header::{ACCEPT, AUTHORIZATION, CONTENT_TYPE, COOKIE, LOCATION, SET_COOKIE};
use serde_json::{Value, json};
use woad_tests::TestUser;

use crate::harness::{
    BenchCluster, Browser, RefreshMode, join_groups, obtain_tokens, open_browser, register_application,
    request_with_token, sign_in, token_request,
};
use crate::load::{self, LoadTarget, RepeatWorkload, RequestSpec, RunSeries, RunStats};
use crate::measure::READERS;

/// The name, expression and type of each custom claim.
pub(super) const CLAIMS: [(&str, &str, &str); 5] = [
    ("login", "user.username | upper", "string"),
    ("department", "attributes.department | first", "string"),
    ("teams", "groups | map('basename') | list", "list"),
    ("is_editor", "'editor' in roles", "boolean"),
    ("context", "{'client': client.id, 'scopes': scopes}", "object"),
];
/// The protected application. Nothing listens there, because the benchmark takes the place of its proxy.
const ORIGIN: &str = "https://application.example";

/// A request to repeat, and its runs so far.
pub(super) struct Scenario {
    target: LoadTarget,
    request: RequestSpec,
    /// A string that every response must contain.
    needle: &'static str,
    pub(super) runs: RunSeries,
}

impl Scenario {
    fn new(target: LoadTarget, request: RequestSpec, needle: &'static str) -> Self {
        Self { target, request, needle, runs: RunSeries::default() }
    }

    pub(super) fn client_credentials(cluster: &BenchCluster) -> anyhow::Result<Self> {
        let [follower, _] = cluster.followers()?;
        Ok(Self::new(cluster.target(follower)?, token_request(), "access_token"))
    }

    pub(super) async fn run(&self, duration: Duration) -> anyhow::Result<RunStats> {
        let workload = RepeatWorkload::new(std::slice::from_ref(&self.request), duration, self.needle);
        load::run(&self.target, READERS, &workload).await
    }
}

/// A user with three groups and an attribute.
pub(super) struct SignedInUser<'a> {
    cluster: &'a BenchCluster,
    browser: Browser,
}

/// Sends an admin API request for a path below the realm's.
async fn configure(cluster: &BenchCluster, method: &str, path: &str, body: &Value) -> anyhow::Result<()> {
    let path = format!("/v1/realms/{}/{path}", cluster.realm.id);
    let response = cluster.admin()?.send(method, &path, "application/json", body.to_string().into()).await?;
    ensure!(response.status < 300, "{path}: {}", response.body);
    Ok(())
}

/// Returns the name and value of the cookie that a response sets.
fn read_cookie(headers: &http::HeaderMap) -> anyhow::Result<&str> {
    let header = headers.get(SET_COOKIE).with_context(|| format!("no cookie in {headers:?}"))?;
    header.to_str()?.split(';').next().context("empty cookie")
}

impl<'a> SignedInUser<'a> {
    pub(super) async fn create(cluster: &'a BenchCluster) -> anyhow::Result<Self> {
        let user = TestUser::create(cluster.admin()?, &cluster.realm, "mira").await?;
        join_groups(cluster.admin()?, &cluster.realm, &user, &["cms", "analysis", "higgs"]).await?;
        let path = format!("users/{}/attributes/department", user.id);
        configure(cluster, "PUT", &path, &json!({"value": "physics"})).await?;
        let mut browser = open_browser(cluster.leader()?, Ipv4Addr::LOCALHOST, &cluster.realm);
        sign_in(&mut browser, &user).await?;
        Ok(Self { cluster, browser })
    }

    /// Creates a client with these custom claims, in which the user has a role. Returns the refresh grant, and the
    /// introspection of an access token.
    pub(super) async fn prepare_tokens(
        &mut self,
        claims: &[(&str, &str, &str)],
    ) -> anyhow::Result<(Scenario, Scenario)> {
        let cluster = self.cluster;
        let application = register_application(cluster.admin()?, &cluster.realm, RefreshMode::Reuse).await?;
        let id = &application.client.id;
        let role = format!("{id}/editor");
        configure(cluster, "PUT", &format!("application-roles?role={role}"), &json!({})).await?;
        configure(cluster, "POST", "application-roles/assignments", &json!({"role": role, "group": "cms"})).await?;
        for (name, expression, kind) in claims {
            let destinations = ["access_token", "id_token", "userinfo", "introspection"];
            let body = json!({"expression": expression, "type": kind, "destinations": destinations});
            configure(cluster, "PUT", &format!("clients/{id}/claims/{name}"), &body).await?;
        }
        let tokens = obtain_tokens(&application, &mut self.browser).await?;
        let payload = BASE64_URL_SAFE_NO_PAD.decode(tokens.access_token.split('.').nth(1).context("not a JWT")?)?;
        let payload: Value = serde_json::from_slice(&payload)?;
        ensure!(claims.iter().all(|(name, ..)| payload.get(*name).is_some()), "a custom claim is missing: {payload}");

        let [follower, _] = cluster.followers()?;
        let form = format!("grant_type=refresh_token&refresh_token={}", tokens.refresh_token);
        let refresh = RequestSpec::post("/token", form.into());
        let introspect = request_with_token("/introspect", &tokens.access_token);
        Ok((
            Scenario::new(cluster.target_for(&application.client, [follower])?, refresh, "id_token"),
            Scenario::new(cluster.target(follower)?, introspect, "\"active\":true"),
        ))
    }

    /// Signs in to an application behind nginx, and returns the check of its cookie.
    pub(super) async fn prepare_forward_auth(&mut self) -> anyhow::Result<Scenario> {
        let cluster = self.cluster;
        let client = json!({"client_name": "wiki", "forward_auth_origins": [ORIGIN]});
        configure(cluster, "POST", "clients", &json!({"client_id": "wiki", "template": "proxy", "client": client}))
            .await?;
        let [follower, _] = cluster.followers()?;
        let proxy = cluster
            .target(follower)?
            .without_header(&AUTHORIZATION)
            .without_header(&CONTENT_TYPE)
            .with_header(ACCEPT, "text/html")?
            .with_header(HeaderName::from_static("x-original-method"), "GET")?
            .with_header(HeaderName::from_static("x-original-url"), &format!("{ORIGIN}/"))?;
        let check = RequestSpec::get("/forward-auth/nginx/wiki".to_owned());

        let started = proxy.send(0, &check).await?;
        let proxy = proxy.with_header(COOKIE, read_cookie(started.headers())?)?;
        let url = started.headers().get(LOCATION).context("no redirect")?.to_str()?;
        let path = url.strip_prefix(cluster.realm.issuer.as_str()).context("no redirect to the realm")?;
        let authorized = self.browser.fetch(http::Method::GET, path, None).await?;
        let callback = authorized.header("location").strip_prefix(ORIGIN).context("no redirect to the application")?;
        let finished = proxy.send(0, &RequestSpec::get(callback.to_owned())).await?;
        Ok(Scenario::new(proxy.with_header(COOKIE, read_cookie(finished.headers())?)?, check, ""))
    }
}
