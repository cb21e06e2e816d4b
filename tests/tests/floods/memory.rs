//! F49: a node limited to 256 MiB receives more requests than fit in its memory.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use tokio::task::JoinSet;
use woad_tests::raw_connection::RawConnection;
use woad_tests::{eventually, skip_test};

use crate::fixture::{Fixture, TARGET, TIMEOUT, raise_file_limit};

const MEMORY_LIMIT_BYTES: u64 = 256 * 1024 * 1024;
/// The number of concurrent requests, each with a form close to the maximum size.
const REQUESTS: usize = 900;
const FORM_BYTES: usize = 60_000;

/// A cgroup v1 with the memory limit. It is removed when dropped.
struct MemoryCgroup(PathBuf);

impl MemoryCgroup {
    fn new() -> Result<Self> {
        let path = Path::new("/sys/fs/cgroup/memory").join(format!("woad-test-{}", std::process::id()));
        fs::create_dir(&path)?;
        fs::write(path.join("memory.limit_in_bytes"), MEMORY_LIMIT_BYTES.to_string())?;
        Ok(Self(path))
    }

    /// Moves this process into the cgroup. Processes that it starts afterwards are in it too.
    fn enter(&self) -> Result<()> {
        Ok(fs::write(self.0.join("cgroup.procs"), std::process::id().to_string())?)
    }

    fn peak_usage(&self) -> Result<u64> {
        Ok(fs::read_to_string(self.0.join("memory.max_usage_in_bytes"))?.trim().parse()?)
    }
}

impl Drop for MemoryCgroup {
    fn drop(&mut self) {
        let _ = fs::remove_dir(&self.0);
    }
}

/// Returns the path of this process's memory cgroup.
fn current_cgroup() -> Result<PathBuf> {
    let groups = fs::read_to_string("/proc/self/cgroup")?;
    let line = groups.lines().find(|line| line.contains(":memory:")).context("no cgroup v1 memory controller")?;
    let path = line.rsplit(':').next().unwrap_or_default();
    Ok(Path::new("/sys/fs/cgroup/memory").join(path.trim_start_matches('/')))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn node_limited_to_256_mib_sheds_load_and_survives() -> Result<()> {
    let (Ok(original_cgroup), Ok(cgroup)) = (current_cgroup(), MemoryCgroup::new()) else {
        return skip_test("no control group of version 1 can be made here");
    };
    raise_file_limit()?;
    let mut fixture = Fixture::new().await?;
    let node = fixture.cluster.node_mut(TARGET)?;
    node.terminate().await?;
    cgroup.enter()?;
    let started = node.start(None);
    fs::write(original_cgroup.join("cgroup.procs"), std::process::id().to_string())?;
    started?;
    node.wait_until_ready().await?;
    let limit = fixture.metric("woad_memory_limit_bytes", &[]).await?;
    ensure!(limit <= 268_435_456.0, "the node did not detect its memory limit: {limit}");

    // Sends all of the form except its last byte, so that the node keeps what it has read in memory.
    let target_address = fixture.target().https_address;
    let ca_pem = fixture.cluster.ca.pem().to_owned();
    let mut requests = JoinSet::new();
    for _ in 0..REQUESTS {
        let ca_pem = ca_pem.clone();
        requests.spawn(async move {
            let mut connection = RawConnection::connect(target_address, &ca_pem, b"http/1.1").await?;
            let head = format!(
                "POST /token HTTP/1.1\r\nhost: iam.test\r\ncontent-type: application/x-www-form-urlencoded\r\n\
                 content-length: {FORM_BYTES}\r\n\r\n"
            );
            let body = vec![b'a'; FORM_BYTES - 1];
            connection.send(&[head.as_bytes(), &body].concat()).await?;
            anyhow::Ok((connection.read_response().await?.status, connection))
        });
    }
    let mut shed = 0;
    let mut others = 0;
    while let Some(result) = requests.join_next().await {
        match result? {
            Ok((503, _)) => shed += 1,
            _ => others += 1,
        }
    }
    let used = fixture.metric("woad_memory_used_bytes", &[]).await?;
    let counted = fixture.metric("woad_requests_shed_total", &[]).await?;
    println!(
        "{shed} of {REQUESTS} returned 503, {others} otherwise; {counted} shed; {} MiB used, at most {} in the group",
        used / 1_048_576.0,
        cgroup.peak_usage()? / (1024 * 1024)
    );
    ensure!(shed > 0 && counted > 0.0, "nothing was shed");
    ensure!(fixture.cluster.node_mut(TARGET)?.is_running()?, "the node was killed");
    eventually("the node serves again", TIMEOUT, async || fixture.assert_all_nodes_serve().await.ok()).await?;
    fixture.cluster.node_mut(TARGET)?.terminate().await?;
    fixture.cluster.node_mut(TARGET)?.start(None)?;
    fixture.cluster.node_mut(TARGET)?.wait_until_ready().await?;
    fixture.finish().await
}
