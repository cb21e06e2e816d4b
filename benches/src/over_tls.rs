//! Repeats a few benchmarks with clients that use TLS, for both Woad and etcd.

use std::path::Path;

use crate::disk::Flush;
use crate::durable::{self, Plan};
use crate::etcd::Etcd;
use crate::introspection;
use crate::report::Report;
use crate::world::{Cluster, NAME, Under};

/// The plan for transactions through a follower.
const PLAN: Plan = Plan { in_flight: 64, transactions: 3500, delay: None };

/// Runs the benchmarks and adds their rows. The cluster serves plain HTTP again afterwards.
pub(crate) async fn run(cluster: &mut Cluster, folder: &Path, flush: Flush, report: &mut Report) -> anyhow::Result<()> {
    let folder = folder.join("tls");
    std::fs::create_dir_all(&folder)?;
    cluster.processes.authority.issue(&[NAME], &folder)?;
    cluster.restart(|site| site.plain = false).await?;
    let mut etcd = Etcd::form(&folder, Under::default(), cluster.tls.as_ref()).await?;
    let token = introspection::token_of_client(cluster).await?;
    introspection::run(cluster, etcd.as_ref(), &token, "client's", report).await?;
    durable::run(cluster, etcd.as_ref(), PLAN, flush, report).await?;
    if let Some(etcd) = &mut etcd {
        etcd.stop().await?;
    }
    cluster.restart(|site| site.plain = true).await
}
