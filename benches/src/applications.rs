//! The cost of custom claims and of forward authentication. All scenarios take turns, at one follower.

mod scenarios;

use std::path::Path;
use std::time::Duration;

use anyhow::ensure;

use self::scenarios::{Scenario, SignedInUser};
use crate::harness::BenchCluster;
use crate::measure::{READERS, RUNS};
use crate::report::{Report, ResultRow, print_progress};
use crate::runner;

const WARM_UP: Duration = Duration::from_secs(1);
const RUN_DURATION: Duration = Duration::from_millis(2_500);
/// The share of its baseline's rate that a feature must reach.
const TARGET_RATIO: f64 = 0.8;

/// Runs the benchmark. `earlier` is the directory of a `woad` to compare clients without custom claims with.
///
/// # Errors
/// When a request fails or, after the table is printed, when a row misses its target.
pub(crate) fn run(earlier: Option<&Path>) -> anyhow::Result<()> {
    let mut misses = Vec::new();
    runner::run(async |dir, _, report| {
        let ours = BenchCluster::start(dir).await?;
        let theirs = match earlier {
            Some(programs) => Some(BenchCluster::start_with_binary(Some(&programs.join("woad")), dir).await?),
            None => None,
        };
        misses = Box::pin(compare(&ours, theirs.as_ref(), report)).await?;
        if let Some(theirs) = theirs {
            theirs.processes.stop().await?;
        }
        ours.processes.stop().await
    })?;
    ensure!(misses.is_empty(), "below the target: {}", misses.join("; "));
    Ok(())
}

/// Adds the rows, and returns the names of those that miss their target.
async fn compare(
    ours: &BenchCluster,
    theirs: Option<&BenchCluster>,
    report: &mut Report,
) -> anyhow::Result<Vec<String>> {
    let mut user = SignedInUser::create(ours).await?;
    let mut service = Scenario::client_credentials(ours)?;
    let (mut refresh, mut introspection) = user.prepare_tokens(&[]).await?;
    let (mut with_claims, _) = user.prepare_tokens(&scenarios::CLAIMS).await?;
    let mut check = user.prepare_forward_auth().await?;
    let (mut earlier_service, mut earlier_refresh) = (None, None);
    if let Some(theirs) = theirs {
        earlier_service = Some(Scenario::client_credentials(theirs)?);
        // Both users get a role in each of two clients.
        let mut user = SignedInUser::create(theirs).await?;
        earlier_refresh = Some(user.prepare_tokens(&[]).await?.0);
        user.prepare_tokens(&[]).await?;
    }

    // Each scenario runs next to its baseline, alternately before and after it.
    let mut order = vec![&mut service];
    order.extend(earlier_service.as_mut());
    order.extend(earlier_refresh.as_mut());
    order.extend([&mut refresh, &mut with_claims, &mut introspection, &mut check]);
    for scenario in &order {
        scenario.run(WARM_UP).await?;
    }
    for round in 1..=RUNS {
        print_progress(&format!("round {round} of {RUNS}"));
        for scenario in &mut order {
            let stats = scenario.run(RUN_DURATION).await?;
            scenario.runs.add(stats);
        }
        order.reverse();
    }

    for (name, scenario, earlier) in [
        ("client credentials", &service, &earlier_service),
        ("refresh without custom claims", &refresh, &earlier_refresh),
    ] {
        let row = to_row(name, scenario)?;
        report.add(match earlier {
            Some(earlier) => row.with_earlier_release("the earlier build", &earlier.runs, &scenario.runs)?,
            None => row,
        });
    }
    let mut misses = report.regressions();
    for (name, scenario, label, baseline) in [
        ("refresh with five custom claims", &with_claims, "without custom claims", &refresh),
        ("forward authentication checks", &check, "introspection of the same user's token", &introspection),
    ] {
        let row = to_row(name, scenario)?.with_peer(label, &baseline.runs, &scenario.runs)?;
        report.add(row.with_note(format!("the target ratio is {TARGET_RATIO}")));
        if scenario.runs.median_ratio(&baseline.runs)? < TARGET_RATIO {
            misses.push(name.to_owned());
        }
    }
    Ok(misses)
}

fn to_row(name: &str, scenario: &Scenario) -> anyhow::Result<ResultRow> {
    ResultRow::from_series(format!("{name}, one follower, {READERS} clients"), &scenario.runs)
}
