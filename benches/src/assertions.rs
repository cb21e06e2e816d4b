//! Tokens for clients that authenticate with a signed assertion (`private_key_jwt`). An assertion is valid only once
//! across all nodes, so each costs one durable transaction. The assertions are signed in advance.

use http::StatusCode;
use http::header::AUTHORIZATION;
use woad_tests::Service;

use crate::disk::Flush;
use crate::load::{Ask, Once};
use crate::measure::{self, RUNS, Runs};
use crate::report::{Report, Row};
use crate::world::{Cluster, form};

/// The number of concurrent requests, the same as for the refreshes that this is compared with.
const IN_FLIGHT: usize = 64;
const ASSERTIONS: usize = 3_000;

/// Adds the row, compared with the refresh rate measured in the same benchmark run.
pub(crate) async fn run(cluster: &Cluster, refreshes: f64, flush: Flush, report: &mut Report) -> anyhow::Result<()> {
    let service = Service::create(cluster.admin()?, &cluster.realm, "signs").await?;
    let call = cluster.call_by(&cluster.client, cluster.followers()?)?.without(&AUTHORIZATION);
    let mut runs = Runs::default();
    for run in 0..=RUNS {
        let ask = |number: usize| {
            let form = form(&Service::token_form(&service.assertion(&format!("{run}-{number}"))?));
            anyhow::Ok(Ask::post("/token", form.into()))
        };
        let asks = (0..ASSERTIONS).map(ask).collect::<anyhow::Result<Vec<_>>>()?;
        let done = measure::once(cluster, &call, IN_FLIGHT, &Once::new(asks, StatusCode::OK)).await?;
        // The first run is a warm-up.
        if run > 0 {
            runs.add(done);
        }
    }
    let name = format!("tokens by private_key_jwt, {IN_FLIGHT} in flight, both followers of three");
    let rate = runs.middle()?.rate.per_second;
    let row = Row::durable(name, &runs, flush, None)?;
    report.add(row.beside_figure("refresh with rotation", refreshes, rate / refreshes));
    Ok(())
}
