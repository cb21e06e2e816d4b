//! The workload: the everyday requests of an organisation's clients and users, sent to every node, and the outcome of
//! each request.

mod asking;
mod factors;
mod people;
mod record;
mod registers;
mod requests;
mod revoking;
mod single_use;
mod suspending;

use std::sync::Arc;
use std::sync::atomic::AtomicUsize;
use std::time::Duration;

use anyhow::{Context as _, Result};
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use woad_test_authenticator::App;
use woad_tests::{Application, Browser, Client, Endpoint, Person, Realm, Scim, Service};

pub(crate) use factors::add_app;
pub(crate) use people::person;
use record::Asked;
pub(crate) use record::{Book, Records, timed};

/// The scopes that users request when they sign in.
pub(crate) const SCOPE: &str = "openid profile offline_access";

/// The endpoints through which clients reach one node.
#[derive(Clone, Debug)]
pub(crate) struct Place {
    pub(crate) number: usize,
    pub(crate) https: Endpoint,
    /// The SCIM client connected to this node.
    pub(crate) scim: Scim,
}

/// The nodes, clients and users that take part in the workload.
#[derive(Clone, Debug)]
pub(crate) struct Parties {
    /// The nodes that serve requests.
    pub(crate) places: Vec<Place>,
    pub(crate) realm: Realm,
    /// The client that requests, revokes and introspects tokens.
    pub(crate) client: Client,
    /// A public client, whose refresh tokens are valid only once.
    pub(crate) public: Application,
    /// A confidential client, whose refresh tokens may be presented again within a grace period.
    pub(crate) confidential: Application,
    /// A client that authenticates with a key instead of a secret.
    pub(crate) service: Service,
    /// The signed-in users, each with a browser.
    pub(crate) people: Vec<(Person, Browser)>,
    /// The user who has a second factor, or `None` if the cluster does not support second factors yet.
    pub(crate) with_app: Option<(Person, App)>,
    /// The number of this run of the workload, which keeps names unique across runs.
    pub(crate) run: usize,
}

impl Parties {
    /// Returns the node at an index, which wraps around.
    fn place(&self, number: usize) -> Result<&Place> {
        self.places.get(number % self.places.len().max(1)).context("no node is running")
    }
}

/// The state that each task of the workload holds.
#[derive(Clone)]
struct Actor {
    parties: Arc<Parties>,
    book: Arc<Book>,
    stop: CancellationToken,
    /// A counter for unique names.
    fresh: Arc<AtomicUsize>,
}

impl Actor {
    fn place(&self, number: usize) -> Result<&Place> {
        self.parties.place(number)
    }

    /// Sleeps for `pause`. Returns `false` if the workload was stopped.
    async fn goes_on(&self, pause: Duration) -> bool {
        tokio::select! {
            () = self.stop.cancelled() => false,
            () = tokio::time::sleep(pause) => !self.stop.is_cancelled(),
        }
    }
}

/// A running workload.
pub(crate) struct Traffic {
    tasks: JoinSet<()>,
    stop: CancellationToken,
    pub(crate) book: Arc<Book>,
    pub(crate) parties: Arc<Parties>,
}

impl Traffic {
    /// Starts all tasks of the workload against every node.
    pub(crate) fn start(parties: Parties) -> Self {
        let (parties, book, stop) = (Arc::new(parties), Arc::new(Book::default()), CancellationToken::new());
        let actor =
            Actor { parties: Arc::clone(&parties), book: Arc::clone(&book), stop: stop.clone(), fresh: Arc::default() };
        let mut tasks = JoinSet::new();
        for place in &parties.places {
            tasks.spawn(actor.clone().asks(place.number));
            tasks.spawn(actor.clone().looks_for_keys(place.number));
            tasks.spawn(actor.clone().revokes(place.number));
            tasks.spawn(actor.clone().makes_people(place.number));
            tasks.spawn(actor.clone().registers(place.number));
        }
        if let Some((person, app)) = parties.with_app.clone() {
            tasks.spawn(actor.clone().shows_factors(person, app));
        }
        let mut people = parties.people.iter();
        if let Some((person, browser)) = people.next() {
            tasks.spawn(actor.clone().refreshes(parties.public.clone(), person.clone(), browser.clone(), true));
        }
        if let Some((person, browser)) = people.next() {
            tasks.spawn(actor.clone().refreshes(parties.confidential.clone(), person.clone(), browser.clone(), false));
        }
        if let Some((person, browser)) = people.next() {
            tasks.spawn(actor.clone().redeems(person.clone(), browser.clone()));
        }
        if let Some((person, _)) = people.next() {
            tasks.spawn(actor.suspends(person.clone()));
        }
        Self { tasks, stop, book, parties }
    }

    /// Returns the number of writes acknowledged so far.
    pub(crate) fn acknowledged(&self) -> usize {
        self.book.open().acknowledged.len()
    }

    /// Stops the workload and waits for requests in flight.
    pub(crate) async fn stop(&mut self) {
        self.stop.cancel();
        while self.tasks.join_next().await.is_some() {}
    }
}
