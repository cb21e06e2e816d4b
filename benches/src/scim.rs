//! SCIM provisioning at a follower.

use std::cell::Cell;

use anyhow::Context as _;
use bytes::Bytes;
use http::StatusCode;
use http::header::{AUTHORIZATION, CONTENT_TYPE};
use serde_json::{Value, json};
use woad_tests::Node;

use crate::disk::Flush;
use crate::limit::Waits;
use crate::load::{self, Ask, Call, Mint, Once, Repeat};
use crate::measure::{self, READERS, RUNS, Runs, TIMES};
use crate::report::{Report, Row};
use crate::world::{Cluster, encoded};

pub(crate) const USERS: &str = "/scim/v2/Users";
/// The number of clients that request pages with a total count.
const COUNTERS: usize = 4;
/// The number of resources per page: the maximum that the server returns.
const PAGE: usize = 100;
/// The number of user names that are looked up in rotation.
const NAMES: usize = 100;

/// A provisioning client.
pub(crate) struct Provisioner {
    authorization: String,
    /// The number of users that it has created.
    made: Cell<usize>,
}

impl Provisioner {
    /// Registers the client and obtains its token.
    pub(crate) async fn register(cluster: &Cluster) -> anyhow::Result<Self> {
        let scope = "scim:read scim:write iam:admin.read";
        let client = json!({"client_name": "provisioner", "grant_types": ["client_credentials"], "scope": scope});
        let client = cluster.realm.client_of(cluster.admin()?, &json!({ "client": client })).await?;
        let form = format!("grant_type=client_credentials&scope={}", encoded(scope));
        let work = Mint::new(Ask::post("/token", form.into()), 1);
        load::run(&cluster.call_by(&client, cluster.nodes())?, 1, &work).await?;
        let token = work.into_tokens().pop().context("no token")?;
        Ok(Self { authorization: format!("Bearer {token}"), made: Cell::new(0) })
    }

    pub(crate) fn made(&self) -> usize {
        self.made.get()
    }

    /// Returns a target that sends requests to these nodes as this client.
    pub(crate) fn call<'a>(&self, nodes: impl IntoIterator<Item = &'a Node>, of: &Cluster) -> anyhow::Result<Call> {
        let call = of.call_by(&of.client, nodes)?.with(AUTHORIZATION, &self.authorization)?;
        call.with(CONTENT_TYPE, "application/scim+json")
    }

    /// Returns a request that creates one more user.
    pub(crate) fn create(&self) -> Ask {
        Ask::post(USERS, body(self.made.replace(self.made.get() + 1)))
    }

    /// Returns a workload that creates `count` more users. They have no passwords, because hashing would dominate the
    /// measurement.
    pub(crate) fn creates(&self, count: usize) -> Once {
        let first = self.made.replace(self.made.get() + count);
        Once::new((first..first + count).map(|number| Ask::post(USERS, body(number))).collect(), StatusCode::CREATED)
    }
}

/// Returns the name of the user with this sequence number.
pub(crate) fn user_name(number: usize) -> String {
    format!("user{number:07}")
}

fn body(number: usize) -> Bytes {
    let name = user_name(number);
    let body = json!({
        "schemas": ["urn:ietf:params:scim:schemas:core:2.0:User"],
        "userName": name,
        "name": {"givenName": "Test", "familyName": name},
        "displayName": format!("Test {name}"),
        "emails": [{"value": format!("{name}@example.org"), "type": "work", "primary": true}],
        "active": true,
    });
    Bytes::from(body.to_string())
}

/// Builds the path for a page of users with the given query.
pub(crate) fn listed(query: &str) -> String {
    let more = if query.is_empty() { "" } else { "&" };
    format!("{USERS}?count={PAGE}{more}{query}")
}

/// Adds a row for creating users.
pub(crate) async fn creates(
    cluster: &Cluster,
    by: &Provisioner,
    (in_flight, count): (usize, usize),
    flush: Flush,
    report: &mut Report,
) -> anyhow::Result<()> {
    let [follower, _] = cluster.followers()?;
    let call = by.call([follower], cluster)?;
    let mut runs = Runs::default();
    for _ in 0..RUNS {
        runs.add(measure::once(cluster, &call, in_flight, &by.creates(count)).await?);
    }
    report.add(Row::durable(format!("SCIM: user made, {in_flight} in flight, follower of three"), &runs, flush, None)?);
    Ok(())
}

/// Runs the lookups and returns a GET request by ID for each user found.
pub(crate) async fn by_id(call: &Call, lookups: &[Ask]) -> anyhow::Result<Vec<Ask>> {
    let mut gets = Vec::new();
    for lookup in lookups {
        let answer = call.answer(0, lookup).await?;
        let found: Value = serde_json::from_slice(answer.body())?;
        let id = found.pointer("/Resources/0/id").and_then(Value::as_str).context("no user has that name")?;
        gets.push(Ask::get(format!("{USERS}/{id}")));
    }
    Ok(gets)
}

/// Builds lookups by name for a sample of this many users.
pub(crate) fn lookups(users: usize) -> Vec<Ask> {
    let names = (0..NAMES).map(|at| user_name(at * users / NAMES));
    names.map(|name| Ask::get(format!("{USERS}?filter={}", encoded(&format!("userName eq \"{name}\""))))).collect()
}

/// Adds rows for gets by ID, lookups by name, and pages.
pub(crate) async fn reads(cluster: &Cluster, by: &Provisioner, report: &mut Report) -> anyhow::Result<()> {
    let users = by.made();
    let lookups = lookups(users);
    let [follower, _] = cluster.followers()?;
    let call = by.call([follower], cluster)?;
    let gets = by_id(&call, &lookups).await?;
    let page = |paging: &str| vec![Ask::get(listed(paging))];
    let rows = [
        ("get by id".to_owned(), "\"userName\":", gets, READERS),
        ("`userName eq`".to_owned(), "\"totalResults\":1", lookups, READERS),
        (format!("page of {PAGE} by cursor"), "\"nextCursor\":", page("cursor="), READERS),
        (format!("page of {PAGE} with their total"), "\"totalResults\":", page(""), COUNTERS),
    ];
    for (name, needle, asks, clients) in rows {
        let work = |within| Repeat::new(&asks, within, needle);
        let runs = measure::all(cluster, &call, clients, work, TIMES).await?;
        let name = format!("SCIM: {name}, {clients} clients, follower of three, {users} users loaded");
        report.add(Row::runs(name, &runs, Waits::Peers)?);
    }
    Ok(())
}
