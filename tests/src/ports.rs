//! Port allocation for nodes and applications. The tests of `raft-store` and `node` include this file, so it depends
//! only on `std`.

use std::io;
use std::net::{Ipv4Addr, SocketAddr, TcpListener};
use std::os::linux::net::SocketAddrExt as _;
use std::os::unix::net::{self, UnixDatagram};
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Mutex, PoisonError};

/// The range is below the kernel's ephemeral ports, so a stopped node keeps its port, and a client that tries to reach
/// it never connects to itself. It is also below the ports that `woadctl demo` uses.
const RANGE: std::ops::Range<u16> = 12_000..20_000;
/// The number of ports that a process tries before it gives up.
const MAX_ATTEMPTS: usize = 2_000;
/// A stride that visits the whole range, so that processes with neighbouring IDs don't try the same ports in sequence.
const STRIDE: u32 = 7_919;

static NEXT: AtomicU32 = AtomicU32::new(0);

/// A socket in the abstract namespace for each allocated port. The kernel releases them when the process exits.
static RESERVED: Mutex<Vec<UnixDatagram>> = Mutex::new(Vec::new());

/// Keeps other tests from taking a port while nothing listens on it: before its node has started, or while the node
/// restarts.
fn reserve(port: u16) -> Option<()> {
    let name = net::SocketAddr::from_abstract_name(format!("woad-test-port-{port}")).ok()?;
    let socket = UnixDatagram::bind_addr(&name).ok()?;
    RESERVED.lock().unwrap_or_else(PoisonError::into_inner).push(socket);
    Some(())
}

/// Returns an unused loopback address, which no other test gets while this process is running.
///
/// # Errors
/// When no free port is found.
pub fn free() -> io::Result<SocketAddr> {
    let start = std::process::id().wrapping_mul(STRIDE);
    (0..MAX_ATTEMPTS)
        .find_map(|_| {
            let offset = start.wrapping_add(NEXT.fetch_add(1, Ordering::Relaxed)) % u32::from(RANGE.end - RANGE.start);
            let port = RANGE.start + u16::try_from(offset).ok()?;
            let address = SocketAddr::from((Ipv4Addr::LOCALHOST, port));
            // Reserve first: test-binding the port of another test could keep its node from listening.
            reserve(port)?;
            TcpListener::bind(address).ok().map(|_| address)
        })
        .ok_or_else(|| io::Error::other("no free port on loopback"))
}
