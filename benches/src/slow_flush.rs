//! Repeats the write benchmarks, for both Woad and etcd, with each flush as slow as on a disk without a write cache.

use std::path::Path;
use std::time::Duration;

use woad_tests::Site;

use crate::beside_writes;
use crate::disk::Flush;
use crate::durable::{self, Plan};
use crate::etcd::Etcd;
use crate::families::Families;
use crate::refresh;
use crate::report::{Report, progress};
use crate::store;
use crate::world::{Cluster, Under, flush_delay};

/// The time that a disk without a write cache may take for a flush.
const DELAY: Duration = Duration::from_millis(10);
/// The plans for slow flushes. Each run takes a second or two.
const PLANS: [Plan; 3] = [
    Plan { in_flight: 1, transactions: 40, delay: Some(DELAY) },
    Plan { in_flight: 64, transactions: 1800, delay: Some(DELAY) },
    Plan { in_flight: 256, transactions: 3500, delay: Some(DELAY) },
];
/// The numbers of concurrent refreshes.
const REFRESHES: [usize; 2] = [1, 64];

/// Runs the benchmarks and adds their rows. The cluster's flushes stay slow afterwards.
pub(crate) async fn run(
    cluster: &mut Cluster,
    folder: &Path,
    families: &Families,
    flush: Flush,
    report: &mut Report,
) -> anyhow::Result<()> {
    let (strace, under) = (flush_delay::works(), Under { flush_delay: Some(DELAY), ..Under::default() });
    let mut etcd = if strace {
        Etcd::form(&folder.join("slow"), under, None).await?
    } else {
        progress("strace does not work here: Woad is slowed down by node.debug_fsync_delay instead, and etcd is skipped");
        None
    };
    if strace {
        store::slow(folder, etcd.as_ref(), DELAY, flush, report).await?;
    }
    store::slow_by_itself(folder, DELAY, flush, report).await?;
    let slow = |site: &mut Site| {
        if strace {
            site.wrapper = under.words();
        } else {
            site.node = format!("debug_fsync_delay = '{}us'", DELAY.as_micros());
        }
    };
    cluster.restart(slow).await?;
    for plan in PLANS {
        durable::run(cluster, etcd.as_ref(), plan, flush, report).await?;
    }
    if let Some(etcd) = &mut etcd {
        etcd.stop().await?;
    }
    beside_writes::run(cluster, DELAY, report).await?;
    for in_flight in REFRESHES {
        let plan = refresh::Plan { in_flight, delay: Some(DELAY), flush };
        refresh::rotation(cluster, families, plan, None, report).await?;
    }
    Ok(())
}
