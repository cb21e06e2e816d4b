//! A TCP relay in front of a member's peer listener, which adds latency, limits bandwidth, or blocks connections.

use std::net::SocketAddr;
use std::sync::Mutex;
use std::time::Duration;

use raft_store::Options;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, watch};
use tokio::time::Instant;

use crate::world::{Member, three};

/// The current conditions of the link.
#[derive(Clone, Copy, Debug, Default)]
struct Way {
    delay: Duration,
    /// How long one byte occupies a connection.
    byte: Duration,
    closed: bool,
}

pub(crate) struct Relay {
    address: SocketAddr,
    way: watch::Sender<Way>,
}

impl Relay {
    /// Starts a relay, and changes the options so that the member is called through it.
    pub(crate) fn before(options: &mut Options) -> Self {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        listener.set_nonblocking(true).unwrap();
        let address = listener.local_addr().unwrap();
        options.peer_advertise = address.to_string();
        let (way, seen) = watch::channel(Way::default());
        tokio::spawn(serve(TcpListener::from_std(listener).unwrap(), options.peer_listen, seen));
        Self { address, way }
    }

    /// Delays every byte by this long from now on, in each direction.
    pub(crate) fn delay(&self, delay: Duration) {
        self.way.send_modify(|way| way.delay = delay);
    }

    /// Limits each connection to this many bytes per second from now on.
    pub(crate) fn narrow(&self, rate: u32) {
        self.way.send_modify(|way| way.byte = Duration::from_secs(1) / rate);
    }

    /// Closes all connections and accepts no new ones, until the relay is opened again.
    pub(crate) fn close(&self, closed: bool) {
        self.way.send_modify(|way| way.closed = closed);
    }
}

async fn serve(listener: TcpListener, target: SocketAddr, way: watch::Receiver<Way>) {
    while let Ok((stream, _)) = listener.accept().await {
        let mut way = way.clone();
        if way.borrow().closed {
            continue;
        }
        tokio::spawn(async move {
            let Ok(onward) = TcpStream::connect(target).await else { return };
            stream.set_nodelay(true).unwrap();
            onward.set_nodelay(true).unwrap();
            let ((from, back), (answers, to)) = (stream.into_split(), onward.into_split());
            let now = way.clone();
            tokio::select! {
                () = carry(from, to, now.clone()) => {}
                () = carry(answers, back, now) => {}
                _ = way.wait_for(|way| way.closed) => {}
            }
        });
    }
}

async fn carry(mut from: impl AsyncRead + Unpin, mut to: impl AsyncWrite + Unpin, way: watch::Receiver<Way>) {
    let (occupied, at_close) = (way.clone(), way.clone());
    let (pieces, mut due) = mpsc::unbounded_channel::<(Instant, Vec<u8>)>();
    let read = async move {
        let mut buffer = vec![0; 64 * 1024];
        while let Ok(length @ 1..) = from.read(&mut buffer).await {
            let at = Instant::now() + way.borrow().delay;
            if pieces.send((at, buffer[..length].to_vec())).is_err() {
                return;
            }
        }
    };
    let write = async move {
        while let Some((at, piece)) = due.recv().await {
            tokio::time::sleep_until(at).await;
            if to.write_all(&piece).await.is_err() {
                return;
            }
            let byte = occupied.borrow().byte;
            tokio::time::sleep(byte * u32::try_from(piece.len()).unwrap_or(u32::MAX)).await;
        }
    };
    tokio::pin!(write);
    tokio::select! {
        () = &mut write => {}
        // On a real slow link, the backlog would still be at the sender, and would be lost when the sender closes the
        // connection.
        () = read => if at_close.borrow().byte.is_zero() { write.await },
    }
}

/// Starts three voters, each of which is called through a relay.
pub(crate) async fn three_relayed() -> (Vec<Member>, Vec<Relay>) {
    let relays = Mutex::new(Vec::new());
    let members = three(|options| relays.lock().unwrap().push(Relay::before(options))).await;
    let relays = relays.into_inner().unwrap();
    for (member, relay) in members.iter().zip(&relays) {
        assert_eq!(member.options.peer_advertise, relay.address.to_string());
    }
    (members, relays)
}
