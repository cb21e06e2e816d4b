//! Load generator: users and clients that keep working while nodes are replaced. A caller that gets no response, or a
//! server error, retries once on the next node.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use http::Method;
use serde_json::{Value, json};
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use woad_tests::{
    Browser, Client, ClientType, Cluster, HttpResponse, HttpsEndpoint, Realm, ScimClient, TestApplication, TestUser,
    TokenSet,
};

/// The pause between two requests of a caller.
const PAUSE: Duration = Duration::from_millis(20);

/// The number of callers that create users and use tokens. They are spread over all nodes.
const CALLERS: usize = 6;

/// The acknowledged operations and the failures of all callers.
#[derive(Debug, Default)]
pub(crate) struct LoadResults {
    /// The IDs of the users that were created.
    pub(crate) users: Vec<String>,
    /// The tokens that were revoked.
    pub(crate) revoked_tokens: Vec<String>,
    /// The number of successful refreshes.
    pub(crate) refresh_count: usize,
    /// The errors of requests that failed on two nodes.
    pub(crate) failures: Vec<String>,
}

#[derive(Clone)]
struct LoadCaller {
    endpoints: Arc<[HttpsEndpoint]>,
    scim: ScimClient,
    client: Client,
    results: Arc<Mutex<LoadResults>>,
    stop: CancellationToken,
}

/// All running callers.
pub(crate) struct LoadGenerator {
    tasks: JoinSet<()>,
    caller: LoadCaller,
}

fn user_body(name: &str) -> Value {
    let mut body = ScimClient::user_body(name);
    // Leave out the password; hashing load is covered by another test.
    body.as_object_mut().map(|body| body.remove("password"));
    body
}

impl LoadCaller {
    fn lock_results(&self) -> MutexGuard<'_, LoadResults> {
        self.results.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn endpoint(&self, number: usize) -> Result<&HttpsEndpoint> {
        self.endpoints.get(number % self.endpoints.len()).context("no node")
    }

    /// Sends a request to a node, and retries on the next one if there is no response or a server error.
    async fn send_with_retry<F>(&self, number: usize, send: impl Fn(HttpsEndpoint) -> F) -> Result<HttpResponse>
    where
        F: Future<Output = Result<HttpResponse>>,
    {
        let first = match send(self.endpoint(number)?.clone()).await {
            Ok(response) if response.status < 500 => return Ok(response),
            Ok(response) => format!("{} {}", response.status, response.body),
            Err(error) => format!("{error:#}"),
        };
        match send(self.endpoint(number + 1)?.clone()).await {
            Ok(response) if response.status < 500 => Ok(response),
            Ok(response) => bail!("first {first}, then {} {}", response.status, response.body),
            Err(error) => Err(error.context(format!("first {first}"))),
        }
    }

    async fn create_user(&self, number: usize, name: &str) -> Result<()> {
        let body = user_body(name);
        let send = |endpoint: HttpsEndpoint| {
            let scim = self.scim.with_endpoint(&endpoint);
            let body = &body;
            async move { scim.send(Method::POST, "/Users", Some(body)).await }
        };
        let created = self.send_with_retry(number, send).await?;
        let id = if created.status == 409 {
            // The first attempt created the user, but its response was lost.
            let path = format!("/Users?filter=userName%20eq%20%22{name}%22");
            let find = |endpoint: HttpsEndpoint| {
                let scim = self.scim.with_endpoint(&endpoint);
                let path = &path;
                async move { scim.send(Method::GET, path, None).await }
            };
            self.send_with_retry(number, find).await?.expect_status(200)?.json()?.pointer("/Resources/0/id").cloned()
        } else {
            created.expect_status(201)?.json()?.get("id").cloned()
        };
        self.lock_results().users.push(id.as_ref().and_then(Value::as_str).context("no id")?.to_owned());
        Ok(())
    }

    async fn exercise_token(&self, number: usize) -> Result<()> {
        let client = &self.client;
        let issue = |endpoint: HttpsEndpoint| async move { endpoint.request_token(client, "storage.read:/").await };
        let token = TokenSet::from_response(self.send_with_retry(number, issue).await?)?.access_token;
        let text = token.as_str();
        let introspect = |endpoint: HttpsEndpoint| async move { endpoint.introspect(client, text).await };
        ensure!(
            self.send_with_retry(number + 1, introspect).await?.active() == Some(true),
            "a new token is not active"
        );
        self.send_with_retry(number, |endpoint: HttpsEndpoint| async move { endpoint.revoke(client, text).await })
            .await?
            .expect_status(200)?;
        ensure!(
            self.send_with_retry(number + 2, introspect).await?.active() == Some(false),
            "a revoked token is active"
        );
        self.lock_results().revoked_tokens.push(token);
        Ok(())
    }

    async fn wait_for_next_turn(&self) -> bool {
        tokio::select! {
            () = self.stop.cancelled() => false,
            () = tokio::time::sleep(PAUSE) => true,
        }
    }

    async fn run_calls(self, caller: usize) {
        for number in 0.. {
            if !self.wait_for_next_turn().await {
                return;
            }
            let result = if number % 2 == 0 {
                self.create_user(caller, &format!("p{caller}-{number}")).await.context("creating a user")
            } else {
                self.exercise_token(caller).await.context("a token")
            };
            if let Err(error) = result {
                self.lock_results().failures.push(format!("{error:#}"));
            }
        }
    }

    /// Keeps a user signed in to an application by refreshing the token.
    async fn run_refreshes(self, portal: TestApplication, mut token: String) {
        for number in 0.. {
            if !self.wait_for_next_turn().await {
                return;
            }
            let application = &portal;
            let presented = token.as_str();
            let refresh = |endpoint: HttpsEndpoint| async move { application.refresh(&endpoint, presented).await };
            let response = self.send_with_retry(number, refresh).await;
            match response.and_then(TokenSet::from_response).context("refreshing a token") {
                Ok(tokens) => {
                    token = tokens.refresh_token;
                    self.lock_results().refresh_count += 1;
                }
                Err(error) => return self.lock_results().failures.push(format!("{error:#}")),
            }
        }
    }
}

impl LoadGenerator {
    /// Starts all callers, on all nodes.
    pub(crate) async fn start(cluster: &Cluster, realm: &Realm, client: &Client) -> Result<Self> {
        let admin = &cluster.node(0)?.admin;
        let provisioner = ScimClient::register_client(admin, realm).await?;
        let endpoints = cluster.endpoints();
        let scim = ScimClient::connect(endpoints.first().context("no node")?, &provisioner).await?;
        let portal = TestApplication::register(admin, realm, "portal", ClientType::Confidential).await?;
        let alice = TestUser::create(admin, realm, "alice").await?;
        let mut browser = Browser::new(&endpoints, &realm.issuer);
        let endpoint = endpoints.first().context("no node")?.clone();
        let tokens = portal.sign_in(&mut browser, &endpoint, &alice, "openid offline_access").await?;
        let results = Arc::default();
        let stop = CancellationToken::new();
        let caller = LoadCaller { endpoints: endpoints.into(), scim, client: client.clone(), results, stop };
        let mut tasks = JoinSet::new();
        for number in 0..CALLERS {
            tasks.spawn(caller.clone().run_calls(number));
        }
        tasks.spawn(caller.clone().run_refreshes(portal, tokens.refresh_token));
        Ok(Self { tasks, caller })
    }

    /// Fails if any request so far has failed on two nodes.
    pub(crate) fn assert_no_failures(&self, phase: &str) -> Result<()> {
        let results = self.caller.lock_results();
        let failed = results.failures.first();
        ensure!(failed.is_none(), "{phase}, {} requests failed twice, such as: {failed:?}", results.failures.len());
        Ok(())
    }

    /// Stops the load and verifies that no acknowledged operation was lost. Returns the operation counts.
    pub(crate) async fn stop(mut self) -> Result<Value> {
        self.caller.stop.cancel();
        while self.tasks.join_next().await.is_some() {}
        self.assert_no_failures("in the end")?;
        let results = std::mem::take(&mut *self.caller.lock_results());
        for (number, id) in results.users.iter().enumerate() {
            let scim = self.caller.scim.with_endpoint(self.caller.endpoint(number)?);
            scim.send(Method::GET, &format!("/Users/{id}"), None)
                .await?
                .expect_status(200)
                .context("a user is lost")?;
        }
        for (number, token) in results.revoked_tokens.iter().enumerate() {
            let response = self.caller.endpoint(number)?.introspect(&self.caller.client, token).await?;
            ensure!(response.active() == Some(false), "a revocation is lost: {response:?}");
        }
        let users = results.users.len();
        let revoked = results.revoked_tokens.len();
        ensure!(users > 50 && revoked > 50 && results.refresh_count > 20, "there was no load: {users}, {revoked}");
        Ok(json!({ "users": users, "revoked": revoked, "refreshed": results.refresh_count }))
    }
}
