//! Refresh grants with few and with many refresh token families.

use std::time::{Duration, Instant};

use crate::disk::Flush;
use crate::families::{Families, MOST_OF_A_PERSON, sign_in};
use crate::limit::{Meter, Waits};
use crate::memory::memory;
use crate::refresh::{self, Plan};
use crate::report::{Report, Row, progress};
use crate::world::{Cluster, Refresh, make_people, register};

/// The number of families to compare with.
const FEW: usize = 1_000;
/// The baseline's families per user, or more if there are too few users.
const FEW_OF_A_PERSON: usize = 10;
/// The number of concurrent refreshes.
const IN_FLIGHT: usize = 64;
/// The number of users who sign in before their families are created. It is limited because a session expires after
/// half an hour without use.
const AT_ONCE: usize = 500;

/// Runs the benchmarks and adds their rows.
pub(crate) async fn run(cluster: &Cluster, count: usize, flush: Flush, report: &mut Report) -> anyhow::Result<()> {
    let (admin, realm) = (cluster.admin()?, &cluster.realm);
    let people = make_people(&cluster.leader()?.admin, realm, count.max(FEW).div_ceil(MOST_OF_A_PERSON)).await?;
    let plan = Plan { in_flight: IN_FLIGHT, delay: None, flush };
    // Use a separate client, because a user's families are limited per client.
    let few = Families::new(register(admin, realm, Refresh::Rotates).await?);
    let some = people.len().min(FEW / FEW_OF_A_PERSON);
    few.grow(&mut sign_in(cluster, people.get(..some).unwrap_or_default()).await?, FEW).await?;
    let rate = refresh::rotation(cluster, &few, plan, None, report).await?;
    let families = Families::new(register(admin, realm, Refresh::Rotates).await?);
    let (mut took, mut limit) = (Duration::ZERO, String::new());
    for people in people.chunks(AT_ONCE) {
        let mut browsers = sign_in(cluster, people).await?;
        let (start, meter) = (Instant::now(), Meter::start());
        let each = count.saturating_sub(families.count()).div_ceil(browsers.len()).min(MOST_OF_A_PERSON);
        families.begin(&mut browsers, each).await?;
        took += start.elapsed();
        limit = meter.stop().limit(Waits::Flush);
        progress(&format!("{} families", families.count()));
    }
    let per_second = f64::from(u32::try_from(families.count())?) / took.as_secs_f64();
    let row = Row::new(format!("families begun by the code flow, {IN_FLIGHT} in flight"), per_second, "/s");
    report.add(row.limit(limit));
    refresh::rotation(cluster, &families, plan, Some((few.count(), rate)), report).await?;
    memory(cluster, &format!("with {} families", families.count()), report)
}
