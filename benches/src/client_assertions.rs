//! Tokens for clients that authenticate with a signed assertion (`private_key_jwt`). An assertion is valid only once
//! across all nodes, so each costs one durable transaction. The assertions are signed in advance.

use http::StatusCode;
use http::header::AUTHORIZATION;
use woad_tests::PrivateKeyJwtClient;

use crate::flush_latency::FlushLatency;
use crate::harness::{BenchCluster, encode_form};
use crate::load::{OnceWorkload, RequestSpec};
use crate::measure::{self, ClusterRuns, RUNS};
use crate::report::{Report, ResultRow};

/// The number of concurrent requests, the same as for the refreshes that this is compared with.
const IN_FLIGHT: usize = 64;
const ASSERTIONS_PER_RUN: usize = 3_000;

/// Adds the row, compared with the refresh rate measured in the same benchmark run.
pub(crate) async fn run(
    cluster: &BenchCluster,
    refresh_rate: f64,
    flush: FlushLatency,
    report: &mut Report,
) -> anyhow::Result<()> {
    let service = PrivateKeyJwtClient::create(cluster.admin()?, &cluster.realm, "signs").await?;
    let target = cluster.target_for(&cluster.client, cluster.followers()?)?.without_header(&AUTHORIZATION);
    let mut runs = ClusterRuns::default();
    for run in 0..=RUNS {
        let build_request = |number: usize| {
            let form =
                encode_form(&PrivateKeyJwtClient::token_form(&service.sign_assertion(&format!("{run}-{number}"))?));
            anyhow::Ok(RequestSpec::post("/token", form.into()))
        };
        let requests = (0..ASSERTIONS_PER_RUN).map(build_request).collect::<anyhow::Result<Vec<_>>>()?;
        let result =
            measure::run_once(cluster, &target, IN_FLIGHT, &OnceWorkload::new(requests, StatusCode::OK)).await?;
        // The first run is a warm-up.
        if run > 0 {
            runs.add(result);
        }
    }
    let name = format!("tokens with private_key_jwt, {IN_FLIGHT} in flight, both followers");
    let rate = runs.median()?.stats.per_second;
    let row = ResultRow::from_durable_runs(name, &runs, flush, None)?;
    report.add(row.with_peer_rate("refresh with rotation", refresh_rate, rate / refresh_rate));
    Ok(())
}
