//! Load generator: users and clients that keep working while nodes are replaced. A caller that gets no response, or a
//! server error, retries once on the next node.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use http::Method;
use serde_json::{Value, json};
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use woad_tests::{Answer, Application, Browser, Client, Cluster, Endpoint, Kind, Person, Realm, Scim, Tokens};

/// The pause between two requests of a caller.
const PAUSE: Duration = Duration::from_millis(20);

/// The number of callers that create users and use tokens. They are spread over all nodes.
const CALLERS: usize = 6;

/// The acknowledged operations and the failures of all callers.
#[derive(Debug, Default)]
pub(crate) struct Told {
    /// The IDs of the users that were created.
    pub(crate) people: Vec<String>,
    /// The tokens that were revoked.
    pub(crate) revoked: Vec<String>,
    /// The number of successful refreshes.
    pub(crate) refreshed: usize,
    /// The errors of requests that failed on two nodes.
    pub(crate) failed: Vec<String>,
}

#[derive(Clone)]
struct Caller {
    places: Arc<[Endpoint]>,
    scim: Scim,
    client: Client,
    told: Arc<Mutex<Told>>,
    stop: CancellationToken,
}

/// All running callers.
pub(crate) struct Load {
    tasks: JoinSet<()>,
    caller: Caller,
}

fn person(name: &str) -> Value {
    let mut body = Scim::person_body(name);
    // Leave out the password; hashing load is covered by another test.
    body.as_object_mut().map(|body| body.remove("password"));
    body
}

impl Caller {
    fn told(&self) -> MutexGuard<'_, Told> {
        self.told.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn place(&self, number: usize) -> Result<&Endpoint> {
        self.places.get(number % self.places.len()).context("no node")
    }

    /// Sends a request to a node, and retries on the next one if there is no response or a server error.
    async fn ask<F>(&self, number: usize, ask: impl Fn(Endpoint) -> F) -> Result<Answer>
    where
        F: Future<Output = Result<Answer>>,
    {
        let first = match ask(self.place(number)?.clone()).await {
            Ok(answer) if answer.status < 500 => return Ok(answer),
            Ok(answer) => format!("{} {}", answer.status, answer.body),
            Err(error) => format!("{error:#}"),
        };
        match ask(self.place(number + 1)?.clone()).await {
            Ok(answer) if answer.status < 500 => Ok(answer),
            Ok(answer) => bail!("first {first}, then {} {}", answer.status, answer.body),
            Err(error) => Err(error.context(format!("first {first}"))),
        }
    }

    async fn makes_person(&self, number: usize, name: &str) -> Result<()> {
        let body = person(name);
        let send = |at: Endpoint| {
            let (scim, body) = (self.scim.at(&at), &body);
            async move { scim.send(Method::POST, "/Users", Some(body)).await }
        };
        let made = self.ask(number, send).await?;
        let id = if made.status == 409 {
            // The first attempt created the user, but its response was lost.
            let path = format!("/Users?filter=userName%20eq%20%22{name}%22");
            let find = |at: Endpoint| {
                let (scim, path) = (self.scim.at(&at), &path);
                async move { scim.send(Method::GET, path, None).await }
            };
            self.ask(number, find).await?.expect(200)?.json()?.pointer("/Resources/0/id").cloned()
        } else {
            made.expect(201)?.json()?.get("id").cloned()
        };
        self.told().people.push(id.as_ref().and_then(Value::as_str).context("no id")?.to_owned());
        Ok(())
    }

    async fn uses_token(&self, number: usize) -> Result<()> {
        let client = &self.client;
        let issue = |at: Endpoint| async move { at.ask_token(client, "storage.read:/").await };
        let token = Tokens::of(self.ask(number, issue).await?)?.access;
        let text = token.as_str();
        let introspect = |at: Endpoint| async move { at.introspect(client, text).await };
        ensure!(self.ask(number + 1, introspect).await?.active() == Some(true), "a new token is not active");
        self.ask(number, |at: Endpoint| async move { at.revoke(client, text).await }).await?.expect(200)?;
        ensure!(self.ask(number + 2, introspect).await?.active() == Some(false), "a revoked token is active");
        self.told().revoked.push(token);
        Ok(())
    }

    async fn goes_on(&self) -> bool {
        tokio::select! {
            () = self.stop.cancelled() => false,
            () = tokio::time::sleep(PAUSE) => true,
        }
    }

    async fn calls(self, caller: usize) {
        for number in 0.. {
            if !self.goes_on().await {
                return;
            }
            let done = if number % 2 == 0 {
                self.makes_person(caller, &format!("p{caller}-{number}")).await.context("a new person")
            } else {
                self.uses_token(caller).await.context("a token")
            };
            if let Err(error) = done {
                self.told().failed.push(format!("{error:#}"));
            }
        }
    }

    /// Keeps a user signed in to an application by refreshing the token.
    async fn refreshes(self, portal: Application, mut token: String) {
        for number in 0.. {
            if !self.goes_on().await {
                return;
            }
            let (application, presented) = (&portal, token.as_str());
            let refresh = |at: Endpoint| async move { application.refresh(&at, presented).await };
            let answer = self.ask(number, refresh).await;
            match answer.and_then(Tokens::of).context("a refresh token") {
                Ok(tokens) => {
                    token = tokens.refresh;
                    self.told().refreshed += 1;
                }
                Err(error) => return self.told().failed.push(format!("{error:#}")),
            }
        }
    }
}

impl Load {
    /// Starts all callers, on all nodes.
    pub(crate) async fn start(cluster: &Cluster, realm: &Realm, client: &Client) -> Result<Self> {
        let admin = &cluster.node(0)?.admin;
        let provisioner = Scim::client(admin, realm).await?;
        let places = cluster.endpoints();
        let scim = Scim::connect(places.first().context("no node")?, &provisioner).await?;
        let portal = Application::register(admin, realm, "portal", Kind::Confidential).await?;
        let alice = Person::create(admin, realm, "alice").await?;
        let mut browser = Browser::new(&places, &realm.issuer);
        let at = places.first().context("no node")?.clone();
        let tokens = portal.sign_in(&mut browser, &at, &alice, "openid offline_access").await?;
        let (told, stop) = (Arc::default(), CancellationToken::new());
        let caller = Caller { places: places.into(), scim, client: client.clone(), told, stop };
        let mut tasks = JoinSet::new();
        for number in 0..CALLERS {
            tasks.spawn(caller.clone().calls(number));
        }
        tasks.spawn(caller.clone().refreshes(portal, tokens.refresh));
        Ok(Self { tasks, caller })
    }

    /// Fails if any request so far has failed on two nodes.
    pub(crate) fn unharmed(&self, when: &str) -> Result<()> {
        let told = self.caller.told();
        let failed = told.failed.first();
        ensure!(failed.is_none(), "{when}, {} requests failed twice, such as: {failed:?}", told.failed.len());
        Ok(())
    }

    /// Stops the load and verifies that no acknowledged operation was lost. Returns the operation counts.
    pub(crate) async fn stop(mut self) -> Result<Value> {
        self.caller.stop.cancel();
        while self.tasks.join_next().await.is_some() {}
        self.unharmed("in the end")?;
        let told = std::mem::take(&mut *self.caller.told());
        for (number, id) in told.people.iter().enumerate() {
            let scim = self.caller.scim.at(self.caller.place(number)?);
            scim.send(Method::GET, &format!("/Users/{id}"), None).await?.expect(200).context("a person is lost")?;
        }
        for (number, token) in told.revoked.iter().enumerate() {
            let answer = self.caller.place(number)?.introspect(&self.caller.client, token).await?;
            ensure!(answer.active() == Some(false), "a revocation is lost: {answer:?}");
        }
        let (people, revoked) = (told.people.len(), told.revoked.len());
        ensure!(people > 50 && revoked > 50 && told.refreshed > 20, "there was no load: {people}, {revoked}");
        Ok(json!({ "people": people, "revoked": revoked, "refreshed": told.refreshed }))
    }
}
