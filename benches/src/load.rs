//! A closed-loop load generator: a fixed number of connections, each with one request in flight.

mod series;
mod workloads;

use std::borrow::Cow;
use std::net::{Ipv4Addr, SocketAddr};
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use bytes::Bytes;
use futures::future::try_join_all;
use http::header::{AUTHORIZATION, CONTENT_TYPE, HOST, HeaderName};
use http::{HeaderMap, HeaderValue, Method, Request, Response, StatusCode};
use http_body_util::Full;
use woad_tests::Client;

pub(crate) use self::series::RunSeries;
pub(crate) use self::workloads::{CountedWorkload, MintWorkload, OnceWorkload, RepeatWorkload};
use crate::harness::http::HttpConnection;
use crate::harness::{ClientTls, basic_auth_header};
use crate::report::print_progress;

/// The timeout of a single request.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);

/// The number of times that a target with retries repeats a request, once a second.
const MAX_RETRIES: usize = 120;

/// The addresses that requests are sent to, and the headers and options that they share.
#[derive(Clone)]
pub(crate) struct LoadTarget {
    addresses: Vec<SocketAddr>,
    headers: HeaderMap,
    distinct_sources: bool,
    retries: usize,
    /// The pause between a response and the connection's next request.
    think_time: Option<Duration>,
    tls: Option<ClientTls>,
}

impl LoadTarget {
    /// Creates a target that posts forms to these addresses in rotation, for this host and authenticated as this
    /// client.
    pub(crate) fn for_client(to: Vec<SocketAddr>, host: &str, client: &Client) -> anyhow::Result<Self> {
        let target = Self {
            addresses: to,
            headers: HeaderMap::new(),
            distinct_sources: false,
            retries: 0,
            think_time: None,
            tls: None,
        };
        target
            .with_header(HOST, host)?
            .with_header(AUTHORIZATION, &basic_auth_header(client))?
            .with_header(CONTENT_TYPE, "application/x-www-form-urlencoded")
    }

    /// Uses TLS if a configuration is given.
    pub(crate) fn with_tls(self, tls: Option<ClientTls>) -> Self {
        Self { tls, ..self }
    }

    /// Repeats requests that get status 503, so that a brief stall does not abort the creation of a data set.
    pub(crate) fn with_retries(self) -> Self {
        Self { retries: MAX_RETRIES, ..self }
    }

    /// Adds or replaces a header.
    pub(crate) fn with_header(mut self, name: HeaderName, value: &str) -> anyhow::Result<Self> {
        self.headers.insert(name, HeaderValue::from_str(value)?);
        Ok(self)
    }

    /// Removes a header.
    pub(crate) fn without_header(mut self, name: &HeaderName) -> Self {
        self.headers.remove(name);
        self
    }

    /// Gives each connection its own source address, as real users have.
    pub(crate) fn with_distinct_sources(self) -> Self {
        Self { distinct_sources: true, ..self }
    }

    /// Pauses this long between a response and the connection's next request.
    pub(crate) fn with_think_time(self, pause: Duration) -> Self {
        Self { think_time: Some(pause), ..self }
    }

    /// Sends one request to the first address on a new connection, with a timeout.
    pub(crate) async fn send_once(&self, spec: &RequestSpec) -> anyhow::Result<StatusCode> {
        Ok(tokio::time::timeout(REQUEST_TIMEOUT, self.send(0, spec)).await??.status())
    }

    /// Sends one request to the first address as this worker, without a timeout.
    pub(crate) async fn send(&self, worker: usize, spec: &RequestSpec) -> anyhow::Result<Response<Bytes>> {
        let to = *self.addresses.first().context("no address")?;
        self.connect(worker, to).await?.send(self.build_request(spec)?).await
    }

    fn build_request(&self, spec: &RequestSpec) -> anyhow::Result<Request<Full<Bytes>>> {
        let mut request = Request::new(spec.body.clone().into());
        *request.method_mut() = spec.method.clone();
        *request.uri_mut() = spec.path.parse()?;
        *request.headers_mut() = self.headers.clone();
        Ok(request)
    }

    async fn connect(&self, worker: usize, to: SocketAddr) -> anyhow::Result<HttpConnection> {
        // All of 127.0.0.0/8 is loopback.
        let [high, low] = u16::try_from(worker)?.to_be_bytes();
        let from = if self.distinct_sources { Ipv4Addr::new(127, 1, high, low) } else { Ipv4Addr::LOCALHOST };
        HttpConnection::open(from, to, self.tls.as_ref()).await
    }
}

/// The method, path and body of a request.
#[derive(Clone, Debug)]
pub(crate) struct RequestSpec {
    method: Method,
    path: Cow<'static, str>,
    body: Bytes,
}

impl RequestSpec {
    pub(crate) const fn post(path: &'static str, body: Bytes) -> Self {
        Self { method: Method::POST, path: Cow::Borrowed(path), body }
    }

    pub(crate) const fn get(path: String) -> Self {
        Self { method: Method::GET, path: Cow::Owned(path), body: Bytes::new() }
    }

    pub(crate) const fn delete(path: String) -> Self {
        Self { method: Method::DELETE, path: Cow::Owned(path), body: Bytes::new() }
    }

    /// Builds a PATCH request for the same path.
    pub(crate) fn patch(&self, body: Bytes) -> Self {
        Self { method: Method::PATCH, path: self.path.clone(), body }
    }
}

/// A source of requests that also checks their responses.
pub(crate) trait Workload {
    /// Returns a connection's next request, or `None` when the workload is finished.
    fn next_request(&self, worker: usize) -> Option<RequestSpec>;
    /// Returns whether the response is as expected. An unexpected response aborts the benchmark.
    fn accept(&self, worker: usize, response: &Response<Bytes>) -> bool;
}

/// The throughput and latency of one run.
#[derive(Clone, Debug)]
pub(crate) struct RunStats {
    pub(crate) per_second: f64,
    pub(crate) requests: u32,
    pub(crate) elapsed: Duration,
    pub(crate) p50: Duration,
    pub(crate) p99: Duration,
}

impl RunStats {
    /// Computes the statistics from the latency of each request and the total elapsed time.
    pub(crate) fn from_latencies(latencies: &mut [Duration], elapsed: Duration) -> Self {
        latencies.sort_unstable();
        let requests = u32::try_from(latencies.len()).unwrap_or(u32::MAX);
        let per_second = f64::from(requests) / elapsed.as_secs_f64();
        Self { per_second, requests, elapsed, p50: percentile(latencies, 50), p99: percentile(latencies, 99) }
    }
}

/// Returns the value at this percentile of a sorted slice.
pub(crate) fn percentile(sorted: &[Duration], percent: usize) -> Duration {
    let index = (sorted.len() * percent).div_ceil(100).saturating_sub(1);
    sorted.get(index).copied().unwrap_or_default()
}

/// Returns the median run, ordered by the given key.
pub(crate) fn median<T: Clone>(mut runs: Vec<T>, key: impl Fn(&T) -> f64) -> anyhow::Result<T> {
    runs.sort_by(|a, b| key(a).total_cmp(&key(b)));
    runs.get(runs.len() / 2).cloned().context("no runs")
}

async fn run_worker(
    target: &LoadTarget,
    number: usize,
    mut connection: HttpConnection,
    workload: &dyn Workload,
) -> anyhow::Result<Vec<Duration>> {
    let mut elapsed = Vec::new();
    while let Some(spec) = workload.next_request(number) {
        let request = target.build_request(&spec)?;
        let start = Instant::now();
        let mut response = connection.send(request).await?;
        for _ in 0..target.retries {
            if response.status() != StatusCode::SERVICE_UNAVAILABLE {
                break;
            }
            print_progress(&format!("{} responded with 503; retrying", spec.path));
            tokio::time::sleep(Duration::from_secs(1)).await;
            response = connection.send(target.build_request(&spec)?).await?;
        }
        elapsed.push(start.elapsed());
        let body_text = || String::from_utf8_lossy(response.body());
        ensure!(
            workload.accept(number, &response),
            "{} responded with {}: {}",
            spec.path,
            response.status(),
            body_text()
        );
        if let Some(pause) = target.think_time {
            tokio::time::sleep(pause).await;
        }
    }
    Ok(elapsed)
}

/// Runs the work over so many connections, spread over the targets.
pub(crate) async fn run(target: &LoadTarget, connections: usize, workload: &dyn Workload) -> anyhow::Result<RunStats> {
    let targets = target.addresses.iter().cycle().take(connections).enumerate();
    let open = try_join_all(targets.map(|(number, to)| target.connect(number, *to))).await?;
    let start = Instant::now();
    let workers =
        open.into_iter().enumerate().map(|(number, connection)| run_worker(target, number, connection, workload));
    let workers = try_join_all(workers).await?;
    let elapsed = start.elapsed();
    let mut latencies: Vec<Duration> = workers.into_iter().flatten().collect();
    Ok(RunStats::from_latencies(&mut latencies, elapsed))
}
