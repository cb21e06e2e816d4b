//! Times the restart of a follower that holds a lot of data, while the other nodes keep accepting writes.

use std::cell::Cell;
use std::time::Instant;

use bytes::Bytes;
use http::{Response, StatusCode};

use crate::harness::{BenchCluster, START_TIMEOUT, wait_until_ready};
use crate::load::{self, RequestSpec, Workload, median};
use crate::machine::cpu_time;
use crate::report::{Report, ResultRow};
use crate::scim::Provisioner;

const RESTARTS: usize = 3;
/// The number of connections that write to the leader meanwhile.
const WRITERS: usize = 4;

/// Creates users until a flag is set.
struct CreateUsersWorkload<'a> {
    provisioner: &'a Provisioner,
    finished: &'a Cell<bool>,
    created: Cell<u32>,
}

impl Workload for CreateUsersWorkload<'_> {
    fn next_request(&self, _: usize) -> Option<RequestSpec> {
        (!self.finished.get()).then(|| self.provisioner.create_request())
    }

    fn accept(&self, _: usize, response: &Response<Bytes>) -> bool {
        self.created.set(self.created.get() + 1);
        response.status() == StatusCode::CREATED
    }
}

/// Runs the benchmark and adds its row.
pub(crate) async fn run(
    cluster: &mut BenchCluster,
    provisioner: &Provisioner,
    report: &mut Report,
) -> anyhow::Result<()> {
    let users = provisioner.created();
    let mut starts = Vec::new();
    let mut cpu_times = Vec::new();
    let mut created = 0;
    for _ in 0..RESTARTS {
        let target = provisioner.target([cluster.leader()?], cluster)?;
        let finished = Cell::new(false);
        let writes = CreateUsersWorkload { provisioner, finished: &finished, created: Cell::new(0) };
        let follower = cluster.follower_mut()?;
        let restarting = async {
            let result = async {
                follower.terminate().await?;
                let start = Instant::now();
                follower.start(None)?;
                wait_until_ready(follower, START_TIMEOUT).await?;
                anyhow::Ok((start.elapsed().as_secs_f64() * 1e3, cpu_time(follower.process_id()?).as_secs_f64() * 1e3))
            }
            .await;
            finished.set(true);
            result
        };
        let (restarted, written) = futures::join!(restarting, load::run(&target, WRITERS, &writes));
        let (start, cpu_ms) = restarted?;
        written?;
        starts.push(start);
        cpu_times.push(cpu_ms);
        created += writes.created.get();
        cluster.settle().await?;
    }
    let slowest = starts.iter().copied().fold(0.0, f64::max);
    let name = format!("startup of a follower with {users} users, until ready, during writes");
    let cpu_ms = median(cpu_times, |each| *each)?;
    let row = ResultRow::new(name, median(starts, |each| *each)?, "ms")
        .with_bottleneck(format!("{cpu_ms:.0} ms of CPU time"));
    report.add(row.with_note(format!(
        "slowest of {RESTARTS}: {slowest:.0} ms; {created} users were created meanwhile, none rejected"
    )));
    Ok(())
}
