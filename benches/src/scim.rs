//! SCIM provisioning at a follower.

use std::cell::Cell;

use anyhow::Context as _;
use bytes::Bytes;
use http::StatusCode;
use http::header::{AUTHORIZATION, CONTENT_TYPE};
use serde_json::{Value, json};
use woad_tests::Node;

use crate::bottleneck::WaitCause;
use crate::flush_latency::FlushLatency;
use crate::harness::{BenchCluster, url_encode};
use crate::load::{self, LoadTarget, MintWorkload, OnceWorkload, RepeatWorkload, RequestSpec};
use crate::measure::{self, ClusterRuns, READERS, RUN_DURATIONS, RUNS};
use crate::report::{Report, ResultRow};

pub(crate) const USERS_PATH: &str = "/scim/v2/Users";
/// The number of clients that request pages with a total count.
const COUNTING_CLIENTS: usize = 4;
/// The number of resources per page: the maximum that the server returns.
const PAGE_SIZE: usize = 100;
/// The number of user names that are looked up in rotation.
const LOOKUP_NAMES: usize = 100;

/// A provisioning client.
pub(crate) struct Provisioner {
    authorization: String,
    /// The number of users that it has created.
    created: Cell<usize>,
}

impl Provisioner {
    /// Registers the client and obtains its token.
    pub(crate) async fn register(cluster: &BenchCluster) -> anyhow::Result<Self> {
        let scope = "scim:read scim:write iam:admin.read";
        let client = json!({"client_name": "provisioner", "grant_types": ["client_credentials"], "scope": scope});
        let client = cluster.realm.create_client_from(cluster.admin()?, &json!({ "client": client })).await?;
        let form = format!("grant_type=client_credentials&scope={}", url_encode(scope));
        let workload = MintWorkload::new(RequestSpec::post("/token", form.into()), 1);
        load::run(&cluster.target_for(&client, cluster.nodes())?, 1, &workload).await?;
        let token = workload.into_tokens().pop().context("no token")?;
        Ok(Self { authorization: format!("Bearer {token}"), created: Cell::new(0) })
    }

    pub(crate) fn created(&self) -> usize {
        self.created.get()
    }

    /// Returns a target that sends requests to these nodes as this client.
    pub(crate) fn target<'a>(
        &self,
        nodes: impl IntoIterator<Item = &'a Node>,
        cluster: &BenchCluster,
    ) -> anyhow::Result<LoadTarget> {
        let target = cluster.target_for(&cluster.client, nodes)?.with_header(AUTHORIZATION, &self.authorization)?;
        target.with_header(CONTENT_TYPE, "application/scim+json")
    }

    /// Returns a request that creates one more user.
    pub(crate) fn create_request(&self) -> RequestSpec {
        RequestSpec::post(USERS_PATH, user_body(self.created.replace(self.created.get() + 1)))
    }

    /// Returns a workload that creates `count` more users. They have no passwords, because hashing would dominate the
    /// measurement.
    pub(crate) fn create_workload(&self, count: usize) -> OnceWorkload {
        let first = self.created.replace(self.created.get() + count);
        OnceWorkload::new(
            (first..first + count).map(|number| RequestSpec::post(USERS_PATH, user_body(number))).collect(),
            StatusCode::CREATED,
        )
    }
}

/// Returns the name of the user with this sequence number.
pub(crate) fn user_name(number: usize) -> String {
    format!("user{number:07}")
}

fn user_body(number: usize) -> Bytes {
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
pub(crate) fn list_path(query: &str) -> String {
    let separator = if query.is_empty() { "" } else { "&" };
    format!("{USERS_PATH}?count={PAGE_SIZE}{separator}{query}")
}

/// Adds a row for creating users.
pub(crate) async fn measure_creates(
    cluster: &BenchCluster,
    provisioner: &Provisioner,
    in_flight: usize,
    count: usize,
    flush: FlushLatency,
    report: &mut Report,
) -> anyhow::Result<()> {
    let [follower, _] = cluster.followers()?;
    let target = provisioner.target([follower], cluster)?;
    let mut runs = ClusterRuns::default();
    for _ in 0..RUNS {
        runs.add(measure::run_once(cluster, &target, in_flight, &provisioner.create_workload(count)).await?);
    }
    report.add(ResultRow::from_durable_runs(
        format!("SCIM: create user, {in_flight} in flight, one follower"),
        &runs,
        flush,
        None,
    )?);
    Ok(())
}

/// Runs the lookups and returns a GET request by ID for each user found.
pub(crate) async fn requests_by_id(target: &LoadTarget, lookups: &[RequestSpec]) -> anyhow::Result<Vec<RequestSpec>> {
    let mut get_requests = Vec::new();
    for lookup in lookups {
        let response = target.send(0, lookup).await?;
        let list_response: Value = serde_json::from_slice(response.body())?;
        let id = list_response.pointer("/Resources/0/id").and_then(Value::as_str).context("no user has that name")?;
        get_requests.push(RequestSpec::get(format!("{USERS_PATH}/{id}")));
    }
    Ok(get_requests)
}

/// Builds lookups by name for a sample of this many users.
pub(crate) fn lookup_requests(users: usize) -> Vec<RequestSpec> {
    let names = (0..LOOKUP_NAMES).map(|index| user_name(index * users / LOOKUP_NAMES));
    names
        .map(|name| RequestSpec::get(format!("{USERS_PATH}?filter={}", url_encode(&format!("userName eq \"{name}\"")))))
        .collect()
}

/// Adds rows for gets by ID, lookups by name, and pages.
pub(crate) async fn measure_reads(
    cluster: &BenchCluster,
    provisioner: &Provisioner,
    report: &mut Report,
) -> anyhow::Result<()> {
    let users = provisioner.created();
    let lookups = lookup_requests(users);
    let [follower, _] = cluster.followers()?;
    let target = provisioner.target([follower], cluster)?;
    let get_requests = requests_by_id(&target, &lookups).await?;
    let page_requests = |paging: &str| vec![RequestSpec::get(list_path(paging))];
    let rows = [
        ("get user by ID".to_owned(), "\"userName\":", get_requests, READERS),
        ("`userName eq`".to_owned(), "\"totalResults\":1", lookups, READERS),
        (format!("page of {PAGE_SIZE} by cursor"), "\"nextCursor\":", page_requests("cursor="), READERS),
        (format!("page of {PAGE_SIZE} with total count"), "\"totalResults\":", page_requests(""), COUNTING_CLIENTS),
    ];
    for (name, needle, requests, clients) in rows {
        let build_workload = |duration| RepeatWorkload::new(&requests, duration, needle);
        let runs = measure::run_series(cluster, &target, clients, build_workload, RUN_DURATIONS).await?;
        let name = format!("SCIM: {name}, {clients} clients, one follower, {users} users loaded");
        report.add(ResultRow::from_runs(name, &runs, WaitCause::RoundTrips)?);
    }
    Ok(())
}
