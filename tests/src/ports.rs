//! Ports for nodes and for applications. The tests of `raft-store` and `node` include this file: it needs only `std`.

use std::io;
use std::net::{Ipv4Addr, SocketAddr, TcpListener};
use std::os::linux::net::SocketAddrExt as _;
use std::os::unix::net::{self, UnixDatagram};
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Mutex, PoisonError};

/// Below the range from which the kernel takes ports of outgoing connections: a node that is down keeps its port, and
/// nobody who tries to reach it is connected to himself. Also below the ports that `woadctl demo` takes.
const RANGE: std::ops::Range<u16> = 12_000..20_000;
/// Ports one process looks at before it gives up.
const TRIES: usize = 2_000;
/// A step that visits the whole range, so that processes with neighbouring ids don't follow each other.
const STRIDE: u32 = 7_919;

static NEXT: AtomicU32 = AtomicU32::new(0);

/// A name in the abstract namespace for each port that was given out. The kernel frees them when the process ends.
static RESERVED: Mutex<Vec<UnixDatagram>> = Mutex::new(Vec::new());

/// Keeps other tests from taking a port while nobody listens there: before its node has started, or while it restarts.
fn reserve(port: u16) -> Option<()> {
    let name = net::SocketAddr::from_abstract_name(format!("woad-test-port-{port}")).ok()?;
    let held = UnixDatagram::bind_addr(&name).ok()?;
    RESERVED.lock().unwrap_or_else(PoisonError::into_inner).push(held);
    Some(())
}

/// An address on loopback that nobody listens at, and that no other test gets while this process lives.
///
/// # Errors
/// When the machine has none left.
pub fn free() -> io::Result<SocketAddr> {
    let start = std::process::id().wrapping_mul(STRIDE);
    (0..TRIES)
        .find_map(|_| {
            let offset = start.wrapping_add(NEXT.fetch_add(1, Ordering::Relaxed)) % u32::from(RANGE.end - RANGE.start);
            let port = RANGE.start + u16::try_from(offset).ok()?;
            let address = SocketAddr::from((Ipv4Addr::LOCALHOST, port));
            // In this order: to try the port of another test could keep its node from listening.
            reserve(port)?;
            TcpListener::bind(address).ok().map(|_| address)
        })
        .ok_or_else(|| io::Error::other("no free port on loopback"))
}
