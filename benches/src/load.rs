//! A closed-loop load generator: a fixed number of connections, each with one request in flight.

mod rates;
mod work;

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

pub(crate) use self::rates::Rates;
pub(crate) use self::work::{Mint, Once, Repeat, Times};
use crate::world::http::Connection;
use crate::world::{Tls, basic};

/// The timeout of a single request.
const ANSWERS: Duration = Duration::from_secs(10);

/// The addresses that requests are sent to, and the headers and options that they share.
#[derive(Clone)]
pub(crate) struct Call {
    to: Vec<SocketAddr>,
    headers: HeaderMap,
    apart: bool,
    /// The pause between a response and the connection's next request.
    thinks: Option<Duration>,
    tls: Option<Tls>,
}

impl Call {
    /// Creates a target that posts forms to these addresses in rotation, for this host and authenticated as this
    /// client.
    pub(crate) fn by_client(to: Vec<SocketAddr>, host: &str, client: &Client) -> anyhow::Result<Self> {
        let call = Self { to, headers: HeaderMap::new(), apart: false, thinks: None, tls: None };
        call.with(HOST, host)?
            .with(AUTHORIZATION, &basic(client))?
            .with(CONTENT_TYPE, "application/x-www-form-urlencoded")
    }

    /// Uses TLS if a configuration is given.
    pub(crate) fn over(self, tls: Option<Tls>) -> Self {
        Self { tls, ..self }
    }

    /// Adds or replaces a header.
    pub(crate) fn with(mut self, name: HeaderName, value: &str) -> anyhow::Result<Self> {
        self.headers.insert(name, HeaderValue::from_str(value)?);
        Ok(self)
    }

    /// Removes a header.
    pub(crate) fn without(mut self, name: &HeaderName) -> Self {
        self.headers.remove(name);
        self
    }

    /// Gives each connection its own source address, as real users have.
    pub(crate) fn apart(self) -> Self {
        Self { apart: true, ..self }
    }

    /// Pauses this long between a response and the connection's next request.
    pub(crate) fn thinking(self, pause: Duration) -> Self {
        Self { thinks: Some(pause), ..self }
    }

    /// Sends one request to the first address on a new connection, with a timeout.
    pub(crate) async fn once(&self, ask: &Ask) -> anyhow::Result<StatusCode> {
        Ok(tokio::time::timeout(ANSWERS, self.answer(0, ask)).await??.status())
    }

    /// Sends one request to the first address as this worker, without a timeout.
    pub(crate) async fn answer(&self, worker: usize, ask: &Ask) -> anyhow::Result<Response<Bytes>> {
        let to = *self.to.first().context("no address")?;
        self.connect(worker, to).await?.send(self.request(ask)?).await
    }

    fn request(&self, ask: &Ask) -> anyhow::Result<Request<Full<Bytes>>> {
        let mut request = Request::new(ask.body.clone().into());
        *request.method_mut() = ask.method.clone();
        *request.uri_mut() = ask.path.parse()?;
        *request.headers_mut() = self.headers.clone();
        Ok(request)
    }

    async fn connect(&self, worker: usize, to: SocketAddr) -> anyhow::Result<Connection> {
        // All of 127.0.0.0/8 is loopback.
        let [high, low] = u16::try_from(worker)?.to_be_bytes();
        let from = if self.apart { Ipv4Addr::new(127, 1, high, low) } else { Ipv4Addr::LOCALHOST };
        Connection::open(from, to, self.tls.as_ref()).await
    }
}

/// The method, path and body of a request.
#[derive(Clone, Debug)]
pub(crate) struct Ask {
    method: Method,
    path: Cow<'static, str>,
    body: Bytes,
}

impl Ask {
    pub(crate) const fn post(path: &'static str, body: Bytes) -> Self {
        Self { method: Method::POST, path: Cow::Borrowed(path), body }
    }

    pub(crate) const fn get(path: String) -> Self {
        Self { method: Method::GET, path: Cow::Owned(path), body: Bytes::new() }
    }

    /// Builds a PATCH request for the same path.
    pub(crate) fn patch(&self, body: Bytes) -> Self {
        Self { method: Method::PATCH, path: self.path.clone(), body }
    }
}

/// A source of requests that also checks their responses.
pub(crate) trait Work {
    /// Returns a connection's next request, or `None` when the workload is finished.
    fn next(&self, worker: usize) -> Option<Ask>;
    /// Returns whether the response is as expected. An unexpected response aborts the benchmark.
    fn accept(&self, worker: usize, answer: &Response<Bytes>) -> bool;
}

/// The throughput and latency of one run.
#[derive(Clone, Debug)]
pub(crate) struct Rate {
    pub(crate) per_second: f64,
    pub(crate) requests: u32,
    pub(crate) took: Duration,
    pub(crate) p50: Duration,
    pub(crate) p99: Duration,
}

impl Rate {
    /// Computes the statistics from the latency of each request and the total elapsed time.
    pub(crate) fn of(each: &mut [Duration], took: Duration) -> Self {
        each.sort_unstable();
        let requests = u32::try_from(each.len()).unwrap_or(u32::MAX);
        let per_second = f64::from(requests) / took.as_secs_f64();
        Self { per_second, requests, took, p50: percentile(each, 50), p99: percentile(each, 99) }
    }
}

/// Returns the value at this percentile of a sorted slice.
pub(crate) fn percentile(sorted: &[Duration], percent: usize) -> Duration {
    let at = (sorted.len() * percent).div_ceil(100).saturating_sub(1);
    sorted.get(at).copied().unwrap_or_default()
}

/// Returns the median run, ordered by the given key.
pub(crate) fn median<T: Clone>(mut runs: Vec<T>, figure: impl Fn(&T) -> f64) -> anyhow::Result<T> {
    runs.sort_by(|a, b| figure(a).total_cmp(&figure(b)));
    runs.get(runs.len() / 2).cloned().context("no runs")
}

async fn worker(
    call: &Call,
    number: usize,
    mut connection: Connection,
    work: &dyn Work,
) -> anyhow::Result<Vec<Duration>> {
    let mut took = Vec::new();
    while let Some(ask) = work.next(number) {
        let request = call.request(&ask)?;
        let start = Instant::now();
        let answer = connection.send(request).await?;
        took.push(start.elapsed());
        let text = || String::from_utf8_lossy(answer.body());
        ensure!(work.accept(number, &answer), "{} responded with {}: {}", ask.path, answer.status(), text());
        if let Some(pause) = call.thinks {
            tokio::time::sleep(pause).await;
        }
    }
    Ok(took)
}

/// Runs the work over so many connections, spread over the targets.
pub(crate) async fn run(call: &Call, connections: usize, work: &dyn Work) -> anyhow::Result<Rate> {
    let targets = call.to.iter().cycle().take(connections).enumerate();
    let open = try_join_all(targets.map(|(number, to)| call.connect(number, *to))).await?;
    let start = Instant::now();
    let workers = open.into_iter().enumerate().map(|(number, connection)| worker(call, number, connection, work));
    let workers = try_join_all(workers).await?;
    let took = start.elapsed();
    let mut each: Vec<Duration> = workers.into_iter().flatten().collect();
    Ok(Rate::of(&mut each, took))
}
