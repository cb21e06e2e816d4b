//! Creates, updates and lists users over SCIM at a follower.

use std::cell::Cell;
use std::path::Path;

use anyhow::ensure;
use bytes::Bytes;
use http::StatusCode;
use serde_json::json;

use super::EarlierRelease;
use crate::harness::BenchCluster;
use crate::load::{self, LoadTarget, OnceWorkload, RepeatWorkload, RequestSpec, RunSeries};
use crate::measure::{READERS, RUN_DURATIONS, RUNS};
use crate::report::{Report, ResultRow};
use crate::scim::{self, Provisioner};

/// The number of users that exist before the first run, and that each run creates or updates.
const USER_COUNT: usize = 300;
/// The number of concurrent requests.
const IN_FLIGHT: usize = 32;

/// The SCIM operation to measure.
#[derive(Clone, Copy, Debug)]
enum UserOperation {
    Create,
    Update,
    List,
}

/// A SCIM client that drives a follower of a three-node cluster.
struct ScimDriver {
    provisioner: Provisioner,
    target: LoadTarget,
    user_requests: Vec<RequestSpec>,
    update_count: Cell<usize>,
}

impl ScimDriver {
    async fn new(cluster: &BenchCluster) -> anyhow::Result<Self> {
        let provisioner = Provisioner::register(cluster).await?;
        let [follower, _] = cluster.followers()?;
        let target = provisioner.target([follower], cluster)?;
        load::run(&target, IN_FLIGHT, &provisioner.create_workload(USER_COUNT)).await?;
        let user_requests = scim::requests_by_id(&target, &scim::lookup_requests(USER_COUNT)).await?;
        ensure!(user_requests.len() > IN_FLIGHT, "too few users: two requests would update the same user concurrently");
        Ok(Self { provisioner, target, user_requests, update_count: Cell::new(0) })
    }

    /// Builds a workload that gives users display names that they do not have yet.
    fn update_workload(&self) -> OnceWorkload {
        let build_update = |user: &RequestSpec| {
            let name = format!("Changed {}", self.update_count.replace(self.update_count.get() + 1));
            let operations = json!([{"op": "replace", "path": "displayName", "value": name}]);
            let body = json!({
                "schemas": ["urn:ietf:params:scim:api:messages:2.0:PatchOp"],
                "Operations": operations,
            });
            user.patch(Bytes::from(body.to_string()))
        };
        OnceWorkload::new(
            self.user_requests.iter().cycle().take(USER_COUNT).map(build_update).collect(),
            StatusCode::OK,
        )
    }

    async fn run(&self, operation: UserOperation) -> anyhow::Result<load::RunStats> {
        let duration = RUN_DURATIONS.run;
        match operation {
            UserOperation::Create => {
                load::run(&self.target, IN_FLIGHT, &self.provisioner.create_workload(USER_COUNT)).await
            }
            UserOperation::Update => load::run(&self.target, IN_FLIGHT, &self.update_workload()).await,
            UserOperation::List => {
                let page = [RequestSpec::get(scim::list_path("cursor="))];
                load::run(&self.target, READERS, &RepeatWorkload::new(&page, duration, "\"nextCursor\":")).await
            }
        }
    }
}

pub(super) async fn run(release: EarlierRelease<'_>, dir: &Path, report: &mut Report) -> anyhow::Result<()> {
    let ours = BenchCluster::start(dir).await?;
    let theirs = BenchCluster::start_with_binary(Some(&release.bin_dir.join("woad")), dir).await?;
    let drivers = (ScimDriver::new(&ours).await?, ScimDriver::new(&theirs).await?);
    for (operation, label) in [
        (UserOperation::Create, "create user, 32 in flight"),
        (UserOperation::Update, "update user, 32 in flight"),
        (UserOperation::List, "page of 100 by cursor, 32 clients"),
    ] {
        let mut current = RunSeries::default();
        let mut before = RunSeries::default();
        for _ in 0..RUNS {
            current.add(drivers.0.run(operation).await?);
            before.add(drivers.1.run(operation).await?);
        }
        report.add(ResultRow::from_series(format!("SCIM: {label}, one follower"), &current)?.with_earlier_release(
            release.name,
            &before,
            &current,
        )?);
    }
    ours.processes.stop().await?;
    theirs.processes.stop().await
}
