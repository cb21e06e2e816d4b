//! A TCP relay in front of a member's peer listener, which adds latency, limits bandwidth, or blocks connections.

use std::net::SocketAddr;
use std::sync::Mutex;
use std::time::Duration;

use raft_store::NodeOptions;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, watch};
use tokio::time::Instant;

use crate::fixture::{TestMember, start_cluster};

/// The current conditions of the link.
#[derive(Clone, Copy, Debug, Default)]
struct LinkConditions {
    delay: Duration,
    /// How long a new connection carries nothing.
    handshake: Duration,
    /// How long one byte occupies a connection.
    time_per_byte: Duration,
    closed: bool,
}

pub(crate) struct Relay {
    address: SocketAddr,
    conditions: watch::Sender<LinkConditions>,
}

impl Relay {
    /// Starts a relay, and changes the options so that the member is called through it.
    pub(crate) fn in_front_of(options: &mut NodeOptions) -> Self {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        listener.set_nonblocking(true).unwrap();
        let address = listener.local_addr().unwrap();
        options.peer_advertise = address.to_string();
        let (conditions, receiver) = watch::channel(LinkConditions::default());
        tokio::spawn(serve(TcpListener::from_std(listener).unwrap(), options.peer_listen, receiver));
        Self { address, conditions }
    }

    /// Delays every byte by this long from now on, in each direction.
    pub(crate) fn set_delay(&self, delay: Duration) {
        self.conditions.send_modify(|conditions| conditions.delay = delay);
    }

    /// Gives the link this round-trip time from now on, including the TCP handshake of new connections.
    pub(crate) fn set_round_trip(&self, round_trip: Duration) {
        self.set_delay(round_trip / 2);
        self.conditions.send_modify(|conditions| conditions.handshake = round_trip);
    }

    /// Limits each connection to this many bytes per second from now on.
    pub(crate) fn limit_bandwidth(&self, rate: u32) {
        self.conditions.send_modify(|conditions| conditions.time_per_byte = Duration::from_secs(1) / rate);
    }

    /// Closes all connections and accepts no new ones, until the relay is opened again.
    pub(crate) fn set_closed(&self, closed: bool) {
        self.conditions.send_modify(|conditions| conditions.closed = closed);
    }
}

async fn serve(listener: TcpListener, target: SocketAddr, conditions: watch::Receiver<LinkConditions>) {
    while let Ok((stream, _)) = listener.accept().await {
        let mut conditions = conditions.clone();
        if conditions.borrow().closed {
            continue;
        }
        let handshake = conditions.borrow().handshake;
        tokio::spawn(async move {
            if !handshake.is_zero() {
                tokio::time::sleep(handshake).await;
            }
            let Ok(upstream) = TcpStream::connect(target).await else { return };
            stream.set_nodelay(true).unwrap();
            upstream.set_nodelay(true).unwrap();
            let (from, client_writer) = stream.into_split();
            let (responses, to) = upstream.into_split();
            let current_conditions = conditions.clone();
            tokio::select! {
                () = forward(from, to, current_conditions.clone()) => {}
                () = forward(responses, client_writer, current_conditions) => {}
                _ = conditions.wait_for(|conditions| conditions.closed) => {}
            }
        });
    }
}

async fn forward(
    mut from: impl AsyncRead + Unpin,
    mut to: impl AsyncWrite + Unpin,
    conditions: watch::Receiver<LinkConditions>,
) {
    let bandwidth_conditions = conditions.clone();
    let final_conditions = conditions.clone();
    let (pieces, mut delayed_pieces) = mpsc::unbounded_channel::<(Instant, Vec<u8>)>();
    let read = async move {
        let mut buffer = vec![0; 64 * 1024];
        while let Ok(length @ 1..) = from.read(&mut buffer).await {
            let deliver_at = Instant::now() + conditions.borrow().delay;
            if pieces.send((deliver_at, buffer[..length].to_vec())).is_err() {
                return;
            }
        }
    };
    let write = async move {
        while let Some((deliver_at, piece)) = delayed_pieces.recv().await {
            tokio::time::sleep_until(deliver_at).await;
            if to.write_all(&piece).await.is_err() {
                return;
            }
            let time_per_byte = bandwidth_conditions.borrow().time_per_byte;
            tokio::time::sleep(time_per_byte * u32::try_from(piece.len()).unwrap_or(u32::MAX)).await;
        }
    };
    tokio::pin!(write);
    tokio::select! {
        () = &mut write => {}
        // On a real slow link, the backlog would still be at the sender, and would be lost when the sender closes the
        // connection.
        () = read => if final_conditions.borrow().time_per_byte.is_zero() { write.await },
    }
}

/// Starts three voters, each of which is called through a relay.
pub(crate) async fn start_relayed_cluster() -> (Vec<TestMember>, Vec<Relay>) {
    let relays = Mutex::new(Vec::new());
    let members = start_cluster(|options| relays.lock().unwrap().push(Relay::in_front_of(options))).await;
    let relays = relays.into_inner().unwrap();
    for (member, relay) in members.iter().zip(&relays) {
        assert_eq!(member.options.peer_advertise, relay.address.to_string());
    }
    (members, relays)
}
