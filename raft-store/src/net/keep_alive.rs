//! Keep-alive responses on the streams that carry entries: appends and forwarded proposals.
//!
//! A node pings a connection on which it has received nothing for [`PING_INTERVAL`], and closes it if the ping is not
//! acknowledged in time. On a slow link the ping waits behind the entries, so the sender would close the connection and
//! resend the same entries forever. The receiver therefore never leaves the stream idle for that long. A keep-alive is
//! an empty response, and acknowledges nothing.

use futures::stream::Stream;
use tokio::time::{Instant, MissedTickBehavior, interval_at};
use tokio_stream::StreamExt as _;
use tonic::metadata::MetadataValue;
use tonic::{Request, Status};

use super::channels::PING_INTERVAL;
use crate::proto::AppendResponse;

/// The request header with which a leader requests keep-alives. A leader running release 0.3 would reject them as
/// malformed.
const KEEP_ALIVE_HEADER: &str = "woad-keep-alive";

/// Builds a request that opens an append stream with keep-alives.
pub(super) fn build_request<S>(appends: S) -> Request<S> {
    let mut request = Request::new(appends);
    request.metadata_mut().insert(KEEP_ALIVE_HEADER, MetadataValue::from_static("1"));
    request
}

pub(super) fn is_requested<S>(request: &Request<S>) -> bool {
    request.metadata().contains_key(KEEP_ALIVE_HEADER)
}

/// Inserts keep-alives into the pauses between responses.
pub(super) fn insert<R: Default, S: Stream<Item = Result<R, Status>>>(responses: S) -> impl Stream<Item = S::Item> {
    // Leaves time to retransmit a lost keep-alive.
    let period = PING_INTERVAL / 3;
    let mut ticks = interval_at(Instant::now() + period, period);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    responses.timeout_repeating(ticks).map(|response| response.unwrap_or_else(|_| Ok(R::default())))
}

/// Removes the keep-alives, leaving the responses that are meant for Raft.
pub(super) fn remove<S: Stream<Item = Result<AppendResponse, Status>>>(responses: S) -> impl Stream<Item = S::Item> {
    responses.filter(|response| !matches!(response, Ok(AppendResponse { result: None })))
}
