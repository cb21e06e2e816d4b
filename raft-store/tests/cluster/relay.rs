//! A way to one member's peer listener that is long, narrow, or closed.

use std::net::SocketAddr;
use std::sync::Mutex;
use std::time::Duration;

use raft_store::Options;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, watch};
use tokio::time::Instant;

use crate::world::{Member, three};

/// What the way is like.
#[derive(Clone, Copy, Debug, Default)]
struct Way {
    delay: Duration,
    /// How long a byte occupies a connection.
    byte: Duration,
    closed: bool,
}

pub(crate) struct Relay {
    address: SocketAddr,
    way: watch::Sender<Way>,
}

impl Relay {
    /// Has the member that is opened with these options be called through it.
    pub(crate) fn before(options: &mut Options) -> Self {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        listener.set_nonblocking(true).unwrap();
        let address = listener.local_addr().unwrap();
        options.peer_advertise = address.to_string();
        let (way, seen) = watch::channel(Way::default());
        tokio::spawn(serve(TcpListener::from_std(listener).unwrap(), options.peer_listen, seen));
        Self { address, way }
    }

    /// From now on every byte takes so long, in each direction.
    pub(crate) fn delay(&self, delay: Duration) {
        self.way.send_modify(|way| way.delay = delay);
    }

    /// From now on each connection carries so many bytes a second.
    pub(crate) fn narrow(&self, rate: u32) {
        self.way.send_modify(|way| way.byte = Duration::from_secs(1) / rate);
    }

    /// Ends all connections and takes no new ones, until it is opened again.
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
        // On a real slow link, the backlog would still be with the sender, and be lost when that closes the connection.
        () = read => if at_close.borrow().byte.is_zero() { write.await },
    }
}

/// Three voters, each called through a relay.
pub(crate) async fn three_relayed() -> (Vec<Member>, Vec<Relay>) {
    let relays = Mutex::new(Vec::new());
    let members = three(|options| relays.lock().unwrap().push(Relay::before(options))).await;
    let relays = relays.into_inner().unwrap();
    for (member, relay) in members.iter().zip(&relays) {
        assert_eq!(member.options.peer_advertise, relay.address.to_string());
    }
    (members, relays)
}
