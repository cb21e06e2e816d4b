//! Measures the cost of a flush on the disk where the nodes keep their data.

use std::fs::File;
use std::io::Write as _;
use std::path::Path;
use std::time::{Duration, Instant};

use crate::load::percentile;

/// One append, about the size of a small transaction in the log.
const APPEND: [u8; 512] = [0x5a; 512];
/// Enough flushes for a 99th percentile.
const FLUSHES: usize = 1000;

/// The median and 99th percentile of flush latency.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FlushLatency {
    pub(crate) p50: Duration,
    pub(crate) p99: Duration,
}

/// Times 512-byte appends, each followed by `fdatasync`.
pub(crate) fn measure_flush(dir: &Path) -> anyhow::Result<FlushLatency> {
    let path = dir.join("flush");
    let mut file = File::create(&path)?;
    let mut latencies = Vec::with_capacity(FLUSHES);
    for _ in 0..FLUSHES {
        let start = Instant::now();
        file.write_all(&APPEND)?;
        file.sync_data()?;
        latencies.push(start.elapsed());
    }
    std::fs::remove_file(&path)?;
    latencies.sort_unstable();
    Ok(FlushLatency { p50: percentile(&latencies, 50), p99: percentile(&latencies, 99) })
}
