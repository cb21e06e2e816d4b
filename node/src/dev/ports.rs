//! Selection of the port and its loopback addresses.

use std::io;
use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr, TcpListener};

use tokio::net::TcpSocket;

use super::DevError;

/// The number of ports to try before giving up.
const MAX_ATTEMPTS: usize = 20;

/// Reserves a free port until the process ends. Linux assigns a bound port to no other socket, and lets the node's
/// listener share it, because both set `SO_REUSEADDR` and this socket never listens.
fn reserve() -> io::Result<u16> {
    let socket = TcpSocket::new_v4()?;
    socket.set_reuseaddr(true)?;
    socket.bind(SocketAddr::from((Ipv4Addr::LOCALHOST, 0)))?;
    let port = socket.local_addr()?.port();
    std::mem::forget(socket);
    Ok(port)
}

/// Returns `port` if it is free, or any free port if `port` is 0.
pub(super) fn choose(port: u16) -> Result<u16, DevError> {
    if port != 0 {
        return listen_addresses(port).map(|_| port);
    }
    let mut last_error = DevError::PortInUse(0);
    for _ in 0..MAX_ATTEMPTS {
        let port = reserve().map_err(|source| DevError::Port { port, source })?;
        match listen_addresses(port) {
            Ok(_) => return Ok(port),
            Err(error) => last_error = error,
        }
    }
    Err(last_error)
}

/// Returns the addresses to listen on, so that `localhost` works however it is resolved: 127.0.0.1, and `::1` if
/// available. Fails if another program uses the port on either.
pub(super) fn listen_addresses(port: u16) -> Result<Vec<SocketAddr>, DevError> {
    let try_bind = |address: SocketAddr| match TcpListener::bind(address) {
        Err(error) if error.kind() == io::ErrorKind::AddrInUse => Err(DevError::PortInUse(port)),
        result => Ok(result.map(drop)),
    };
    let v4 = SocketAddr::from((Ipv4Addr::LOCALHOST, port));
    let v6 = SocketAddr::from((Ipv6Addr::LOCALHOST, port));
    try_bind(v4)?.map_err(|source| DevError::Port { port, source })?;
    Ok(if try_bind(v6)?.is_ok() { vec![v4, v6] } else { vec![v4] })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_chosen_port_stays_reserved_for_the_listener() {
        let address = SocketAddr::from((Ipv4Addr::LOCALHOST, choose(0).unwrap()));
        assert_eq!(TcpSocket::new_v4().unwrap().bind(address).unwrap_err().kind(), io::ErrorKind::AddrInUse);
        TcpListener::bind(address).unwrap();
    }
}
