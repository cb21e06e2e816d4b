//! Authorization code redemption at a follower: one durable transaction that creates a grant and its tokens. The codes
//! are obtained in advance through the browsers of signed-in users.

use std::cell::RefCell;

use futures::stream::{self, TryStreamExt as _};
use http::StatusCode;
use woad_tests::TestApplication;

use crate::flush_latency::FlushLatency;
use crate::harness::{BenchCluster, Browser, RefreshMode, encode_form, obtain_code, register_application};
use crate::load::{OnceWorkload, RequestSpec};
use crate::measure::{self, ClusterRuns, RUNS};
use crate::report::{Report, ResultRow};

/// The number of concurrent redemptions.
const IN_FLIGHT: usize = 32;
/// The codes per user in one run. They are valid for only a minute, and the run must start within that time.
const CODES_PER_USER: usize = 5;
const CONCURRENT_FLOWS: usize = 64;

async fn obtain_codes(application: &TestApplication, browsers: &mut [Browser]) -> anyhow::Result<Vec<RequestSpec>> {
    let requests = RefCell::new(Vec::new());
    stream::iter(browsers.iter_mut().map(anyhow::Ok))
        .try_for_each_concurrent(CONCURRENT_FLOWS, async |browser| {
            for _ in 0..CODES_PER_USER {
                let redemption = encode_form(&application.code_grant_form(&obtain_code(application, browser).await?));
                requests.borrow_mut().push(RequestSpec::post("/token", redemption.into()));
            }
            browser.transport.disconnect();
            Ok(())
        })
        .await?;
    Ok(requests.into_inner())
}

/// Runs the benchmark and adds its row.
pub(crate) async fn run(
    cluster: &BenchCluster,
    browsers: &mut [Browser],
    flush: FlushLatency,
    report: &mut Report,
) -> anyhow::Result<()> {
    let application = register_application(cluster.admin()?, &cluster.realm, RefreshMode::Rotate).await?;
    // Obtain each user's consent once.
    obtain_codes(&application, browsers).await?;
    let [follower, _] = cluster.followers()?;
    let target = cluster.target_for(&application.client, [follower])?;
    let mut runs = ClusterRuns::default();
    for _ in 0..RUNS {
        let workload = OnceWorkload::new(obtain_codes(&application, browsers).await?, StatusCode::OK);
        runs.add(measure::run_once(cluster, &target, IN_FLIGHT, &workload).await?);
    }
    report.add(ResultRow::from_durable_runs(
        format!("authorization code redemption, {IN_FLIGHT} in flight, one follower"),
        &runs,
        flush,
        None,
    )?);
    Ok(())
}
