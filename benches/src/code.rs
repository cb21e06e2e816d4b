//! Authorization code redemption at a follower: one durable transaction that creates a grant and its tokens. The codes
//! are obtained in advance through the browsers of signed-in users.

use std::cell::RefCell;

use futures::stream::{self, TryStreamExt as _};
use http::StatusCode;
use woad_tests::Application;

use crate::disk::Flush;
use crate::load::{Ask, Once};
use crate::measure::{self, RUNS, Runs};
use crate::report::{Report, Row};
use crate::world::{Browser, Cluster, Refresh, code, form, register};

/// The number of concurrent redemptions.
const IN_FLIGHT: usize = 32;
/// The codes per user in one run. They are valid for only a minute, and the run must start within that time.
const CODES_OF_A_PERSON: usize = 5;
const FLOWS: usize = 64;

async fn codes(of: &Application, browsers: &mut [Browser]) -> anyhow::Result<Vec<Ask>> {
    let made = RefCell::new(Vec::new());
    stream::iter(browsers.iter_mut().map(anyhow::Ok))
        .try_for_each_concurrent(FLOWS, async |browser| {
            for _ in 0..CODES_OF_A_PERSON {
                let redemption = form(&of.redemption(&code(of, browser).await?));
                made.borrow_mut().push(Ask::post("/token", redemption.into()));
            }
            browser.transport.rest();
            Ok(())
        })
        .await?;
    Ok(made.into_inner())
}

/// Runs the benchmark and adds its row.
pub(crate) async fn run(
    cluster: &Cluster,
    browsers: &mut [Browser],
    flush: Flush,
    report: &mut Report,
) -> anyhow::Result<()> {
    let application = register(cluster.admin()?, &cluster.realm, Refresh::Rotates).await?;
    // Obtain each user's consent once.
    codes(&application, browsers).await?;
    let [follower, _] = cluster.followers()?;
    let call = cluster.call_by(&application.client, [follower])?;
    let mut runs = Runs::default();
    for _ in 0..RUNS {
        let work = Once::new(codes(&application, browsers).await?, StatusCode::OK);
        runs.add(measure::once(cluster, &call, IN_FLIGHT, &work).await?);
    }
    report.add(Row::durable(format!("codes redeemed, {IN_FLIGHT} in flight, follower of three"), &runs, flush, None)?);
    Ok(())
}
