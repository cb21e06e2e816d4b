//! The operations whose cost must not depend on the size of the realm.

use std::time::{Duration, Instant, SystemTime};

use anyhow::{Context as _, bail, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use http::StatusCode;
use serde_json::{Value, json};

use super::group_deletion;
use super::sized_realm::{SUBSCRIPTIONS, SizedRealm};
use crate::harness::{request_with_token, token_request};
use crate::lists::clients::client_name;
use crate::load::{self, CountedWorkload, LoadTarget, MintWorkload, OnceWorkload, RequestSpec};
use crate::scim::user_name;

/// The number of requests in a run. For searches it exceeds the number that a node caches.
const REQUESTS: usize = 100;
/// The number of users that a run erases.
const ERASURES: usize = 20;
/// The interval at which a job's progress is checked, and the time within which it must finish.
pub(super) const JOB_POLLING: (Duration, Duration) = (Duration::from_millis(250), Duration::from_secs(300));

/// An operation, or several of the same kind.
#[derive(Clone, Copy)]
pub(super) enum Operation {
    Idle,
    Introspection,
    Revocations,
    /// A console page with this path.
    ConsolePage(&'static str),
    /// A request to the INDIGO IAM API with this path.
    IndigoRequest(&'static str),
    RoleHolders,
    PastAccess,
    ScimPass,
    Erasure,
    GroupDeletion,
}

/// The name of each row. A path that ends with `=` is completed with the name of a different client in each request.
pub(super) const OPERATIONS: [(&str, Operation); 13] = [
    ("idle node, per second", Operation::Idle),
    ("introspection", Operation::Introspection),
    ("revocation list with `since`, nothing new", Operation::Revocations),
    ("console: dashboard", Operation::ConsolePage("/overview")),
    ("console: applications, first page", Operation::ConsolePage("/applications")),
    ("console: applications, search with one match", Operation::ConsolePage("/applications?search=")),
    ("INDIGO IAM API: clients, first page", Operation::IndigoRequest("/iam/api/clients?count=10")),
    ("INDIGO IAM API: clients, search with one match", Operation::IndigoRequest("/iam/api/search/clients?search=")),
    ("holders of a role, one", Operation::RoleHolders),
    ("past access of one user", Operation::PastAccess),
    ("full pass of a SCIM target with one user", Operation::ScimPass),
    ("erasure of one user", Operation::Erasure),
    ("deletion of a group with a tenth of the users, per 100 members", Operation::GroupDeletion),
];

impl Operation {
    /// Does the work that is not measured. Returns the token, list position or group IDs that the operation needs.
    pub(super) async fn prepare(self, realm: &SizedRealm) -> anyhow::Result<String> {
        let client = realm.cluster.target(realm.cluster.leader()?)?;
        match self {
            Self::Introspection => {
                let workload = MintWorkload::new(token_request(), 1);
                load::run(&client, 1, &workload).await?;
                workload.into_tokens().pop().context("no token")
            }
            Self::Revocations => {
                let page = client.send(0, &RequestSpec::post("/revocations", "since=0".into())).await?;
                let payload = page.body().split(|byte| *byte == b'.').nth(1).context("no revocation list")?;
                let claims: Value = serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(payload)?)?;
                // A node loads its index by revision after the first request.
                tokio::time::sleep(Duration::from_millis(1500)).await;
                Ok(claims.get("position").context("no position")?.to_string())
            }
            Self::GroupDeletion => group_deletion::create_groups(realm).await,
            _ => Ok(String::new()),
        }
    }

    /// Runs the operation until the node has finished it, and returns the number of times that it ran.
    pub(super) async fn run(self, realm: &SizedRealm, prepared: String) -> anyhow::Result<usize> {
        let client = realm.cluster.target(realm.cluster.leader()?)?;
        let repeat = async |request, needle| {
            load::run(&client, 1, &CountedWorkload::new(request, REQUESTS, needle)).await.map(|_| REQUESTS)
        };
        match self {
            Self::Idle => {
                tokio::time::sleep(Duration::from_secs(2)).await;
                Ok(2)
            }
            Self::Introspection => repeat(request_with_token("/introspect", &prepared), "\"active\":true").await,
            Self::Revocations => {
                repeat(RequestSpec::post("/revocations", format!("since={prepared}").into()), "ey").await
            }
            Self::ConsolePage(path) => get_pages(realm, &realm.console, path).await,
            Self::IndigoRequest(path) => get_pages(realm, &realm.provisioning, path).await,
            Self::RoleHolders => run_report(realm, "role=chair").await,
            Self::PastAccess => {
                let now_ms = SystemTime::UNIX_EPOCH.elapsed()?.as_millis();
                run_report(realm, &format!("user={}&at_ms={now_ms}", user_name(0))).await
            }
            Self::ScimPass => run_scim_passes(realm).await,
            Self::Erasure => erase_users(realm).await,
            Self::GroupDeletion => group_deletion::delete_groups(realm, &prepared).await,
        }
    }
}

pub(super) async fn wait_for(job: &str, is_done: impl AsyncFn() -> anyhow::Result<bool>) -> anyhow::Result<()> {
    let (interval, timeout) = JOB_POLLING;
    let started = Instant::now();
    while started.elapsed() < timeout {
        tokio::time::sleep(interval).await;
        if is_done().await? {
            return Ok(());
        }
    }
    bail!("{job} did not finish within {timeout:?}")
}

async fn get_pages(realm: &SizedRealm, target: &LoadTarget, path: &str) -> anyhow::Result<usize> {
    let search = |index: usize| {
        if path.ends_with('=') { client_name(index * realm.users / 10 / REQUESTS) } else { String::new() }
    };
    let requests: Vec<_> = (0..REQUESTS).map(|index| RequestSpec::get(format!("{path}{}", search(index)))).collect();
    load::run(target, 1, &OnceWorkload::new(requests, StatusCode::OK)).await?;
    Ok(REQUESTS)
}

async fn run_report(realm: &SizedRealm, query: &str) -> anyhow::Result<usize> {
    for _ in 0..REQUESTS {
        let table = realm.get(&format!("reports/access?{query}")).await?;
        let is_complete = table.get("complete") == Some(&json!(true));
        ensure!(is_complete && table.to_string().contains("chair"), "unexpected report for {query}: {table}");
    }
    Ok(REQUESTS)
}

async fn run_scim_passes(realm: &SizedRealm) -> anyhow::Result<usize> {
    for number in 0..SUBSCRIPTIONS {
        realm.send("POST", &format!("receivers/target{number}/on"), &json!({"reconcile": true})).await?;
    }
    wait_for("a SCIM pass", async || Ok(realm.last_full_passes().await?.iter().all(|started| *started != 0))).await?;
    Ok(SUBSCRIPTIONS)
}

async fn erase_users(realm: &SizedRealm) -> anyhow::Result<usize> {
    let admin = realm.admin()?;
    let mut erasures = Vec::new();
    for _ in 0..ERASURES {
        let number = realm.users - 1 - realm.erased_users.replace(realm.erased_users.get() + 1);
        let path = realm.path(&format!("users/name:{}?erase=true", user_name(number)));
        let erasure = admin.send("DELETE", &path, "", bytes::Bytes::new()).await?.json()?;
        erasures.push(erasure.get("id").and_then(Value::as_str).with_context(|| erasure.to_string())?.to_owned());
    }
    for id in erasures {
        let is_done =
            async || Ok(realm.get(&format!("erasures/{id}")).await?.get("done_ms").is_some_and(Value::is_u64));
        if !is_done().await? {
            wait_for("an erasure", is_done).await?;
        }
    }
    Ok(ERASURES)
}
