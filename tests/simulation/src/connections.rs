//! The open TCP connections, each direction of which can be delayed, throttled or reset on its own.
//!
//! turmoil's faults apply to all traffic between two hosts, and its partitions discard what is in flight. Here segments
//! queue at the receiving end, so they can arrive after those of other connections, and after their sender is cut off
//! or has crashed.

use std::collections::{BTreeMap, VecDeque};
use std::io;
use std::net::IpAddr;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker, ready};
use std::time::Duration;

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::{Instant, Sleep, sleep_until};
use turmoil::net::TcpStream;

use crate::sync::SyncCell;

/// The most bytes that are queued as one segment.
const SEGMENT_BYTES: usize = 16 * 1024;

/// Identifies one end of a connection.
pub(crate) type SocketId = u64;

/// How the segments that a socket receives are held back.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct TrafficShaping {
    /// Added to the latency of each segment.
    pub(crate) delay: Duration,
    /// The least time between two segments. A backlog builds up while they arrive faster.
    pub(crate) segment_gap: Duration,
}

/// The role of one end of a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SocketRole {
    /// The end that opened the connection, and therefore receives responses.
    Client,
    /// The end that accepted the connection.
    Server,
}

/// The location of one end of a connection.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SocketEndpoints {
    /// The index of the host that owns the socket.
    pub(crate) host: usize,
    pub(crate) peer: IpAddr,
    pub(crate) role: SocketRole,
}

struct SocketState {
    endpoints: SocketEndpoints,
    shaping: TrafficShaping,
    /// Segments that are held back, with their arrival times. An empty one is the end of the stream.
    backlog: VecDeque<(Instant, io::Result<Vec<u8>>)>,
    is_reset: bool,
    reader: Option<Waker>,
}

#[derive(Default)]
struct Sockets {
    next_id: SocketId,
    open: BTreeMap<SocketId, SocketState>,
}

/// The open sockets of all hosts.
#[derive(Clone, Default)]
pub(crate) struct Connections(Arc<SyncCell<Sockets>>);

impl Connections {
    /// Registers a stream of `host` until the result is dropped.
    pub(crate) fn register(&self, stream: TcpStream, host: usize, role: SocketRole) -> io::Result<ShapedStream> {
        let ends = SocketEndpoints { host, peer: stream.peer_addr()?.ip(), role };
        let state = SocketState {
            endpoints: ends,
            shaping: TrafficShaping::default(),
            backlog: VecDeque::new(),
            is_reset: false,
            reader: None,
        };
        let id = self.0.with(|sockets| {
            sockets.next_id += 1;
            sockets.open.insert(sockets.next_id, state);
            sockets.next_id
        });
        Ok(ShapedStream { stream, id, connections: self.clone(), last_delivery: Instant::now(), timer: None })
    }

    /// Returns the open sockets that match, oldest first.
    pub(crate) fn find(&self, matches: impl Fn(SocketEndpoints) -> bool) -> Vec<SocketId> {
        self.0.with(|sockets| {
            sockets.open.iter().filter(|(_, state)| matches(state.endpoints)).map(|(id, _)| *id).collect()
        })
    }

    /// Sets how these sockets receive, including what is already held back.
    pub(crate) fn shape(&self, ids: &[SocketId], shaping: TrafficShaping) {
        self.update(ids, |state| state.shaping = shaping);
    }

    /// Makes every further read and write of these sockets fail.
    pub(crate) fn reset(&self, ids: &[SocketId]) {
        self.update(ids, |state| state.is_reset = true);
    }

    /// Returns the largest number of segments that any of these sockets holds back.
    pub(crate) fn longest_backlog(&self, ids: &[SocketId]) -> usize {
        self.0.with(|sockets| {
            ids.iter().filter_map(|id| sockets.open.get(id)).map(|state| state.backlog.len()).max().unwrap_or(0)
        })
    }

    fn update(&self, ids: &[SocketId], change: impl Fn(&mut SocketState)) {
        for id in ids {
            let reader = self.0.with(|sockets| {
                let state = sockets.open.get_mut(id)?;
                change(state);
                state.reader.take()
            });
            if let Some(reader) = reader {
                reader.wake();
            }
        }
    }
}

/// A TCP stream that obeys [`Connections`].
pub(crate) struct ShapedStream {
    stream: TcpStream,
    id: SocketId,
    connections: Connections,
    last_delivery: Instant,
    /// Wakes the reader when the next segment is due.
    timer: Option<Pin<Box<Sleep>>>,
}

impl SocketState {
    /// Moves everything that has arrived into the backlog.
    fn receive(&mut self, stream: &mut TcpStream, cx: &mut Context<'_>) {
        let mut bytes = [0; SEGMENT_BYTES];
        while self.backlog.back().is_none_or(|(_, last)| last.as_ref().is_ok_and(|bytes| !bytes.is_empty())) {
            let mut segment = ReadBuf::new(&mut bytes);
            let Poll::Ready(result) = Pin::new(&mut *stream).poll_read(cx, &mut segment) else { return };
            self.backlog.push_back((Instant::now(), result.map(|()| segment.filled().to_vec())));
        }
    }
}

impl AsyncRead for ShapedStream {
    fn poll_read(self: Pin<&mut Self>, cx: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        let Self { stream, id, connections, last_delivery, timer } = self.get_mut();
        connections.0.with(|sockets| {
            let state = sockets.open.get_mut(id).expect("a stream is registered until it is dropped");
            if state.is_reset {
                return Poll::Ready(Err(io::ErrorKind::ConnectionReset.into()));
            }
            state.reader = Some(cx.waker().clone());
            if state.shaping == TrafficShaping::default() && state.backlog.is_empty() {
                return Pin::new(stream).poll_read(cx, buffer);
            }
            state.receive(stream, cx);
            let Some((arrived, _)) = state.backlog.front() else { return Poll::Pending };
            let deliver_at = (*arrived + state.shaping.delay).max(*last_delivery + state.shaping.segment_gap);
            if deliver_at > Instant::now() {
                ready!(timer.insert(Box::pin(sleep_until(deliver_at))).as_mut().poll(cx));
            }
            let (arrived, segment) = state.backlog.pop_front().expect("the backlog is not empty");
            let mut segment = segment?;
            let rest = segment.split_off(segment.len().min(buffer.remaining()));
            buffer.put_slice(&segment);
            if rest.is_empty() {
                *last_delivery = Instant::now();
            } else {
                state.backlog.push_front((arrived, Ok(rest)));
            }
            Poll::Ready(Ok(()))
        })
    }
}

impl AsyncWrite for ShapedStream {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        if self.connections.0.with(|sockets| sockets.open[&self.id].is_reset) {
            return Poll::Ready(Err(io::ErrorKind::ConnectionReset.into()));
        }
        Pin::new(&mut self.stream).poll_write(cx, bytes)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}

impl Drop for ShapedStream {
    fn drop(&mut self) {
        drop(self.connections.0.with(|sockets| sockets.open.remove(&self.id)));
    }
}
