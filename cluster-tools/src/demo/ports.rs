//! Reserves loopback ports for the nodes that `woadctl` starts.

use std::io;
use std::net::SocketAddr;

use tokio::net::TcpSocket;
use uuid::Uuid;

use super::error::DemoError;
use super::node::NODE_ADDRESSES;

/// Ports are chosen from this range, below Linux's ephemeral ports (32768 and up). Otherwise an outgoing connection
/// could take the port of a node that is restarting.
const PORT_RANGE: std::ops::Range<u16> = 20_000..32_000;
/// If this many random ports are all in use, something else is wrong.
const MAX_ATTEMPTS: usize = 200;

/// One port for each listener, the same on all three addresses.
#[derive(Clone, Copy, Debug)]
pub(crate) struct NodePorts {
    pub(crate) https: u16,
    pub(crate) peer: u16,
    pub(super) operations: u16,
    pub(super) voms: u16,
}

/// Keeps ports from being chosen again until it is dropped, also while no node listens: during a restore, or a restart.
/// A program that binds such a port by its number with `SO_REUSEADDR` still gets it, as the node does.
pub(crate) struct PortReservation(Vec<TcpSocket>);

impl NodePorts {
    /// Chooses four ports that are free on all three addresses.
    pub(crate) fn reserve() -> Result<(Self, PortReservation), DemoError> {
        let mut reservation = PortReservation(Vec::new());
        let https = reservation.add_port()?;
        let peer = reservation.add_port()?;
        let operations = reservation.add_port()?;
        let voms = reservation.add_port()?;
        Ok((Self { https, peer, operations, voms }, reservation))
    }
}

impl PortReservation {
    fn add_port(&mut self) -> Result<u16, DemoError> {
        let mut last_error = io::Error::other("no port was tried");
        for _ in 0..MAX_ATTEMPTS {
            let port = random_port();
            let sockets = NODE_ADDRESSES.iter().map(|ip| bind_placeholder(SocketAddr::from((*ip, port))));
            match sockets.collect::<io::Result<Vec<_>>>() {
                Ok(sockets) => {
                    self.0.extend(sockets);
                    return Ok(port);
                }
                Err(error) => last_error = error,
            }
        }
        Err(DemoError::NoFreePort(last_error))
    }
}

fn random_port() -> u16 {
    let random = u16::try_from(Uuid::new_v4().as_u128() & 0xffff).unwrap_or_default();
    PORT_RANGE.start + random % (PORT_RANGE.end - PORT_RANGE.start)
}

/// Binds a socket that never listens. Binding without `SO_REUSEADDR` fails if the address is in use or reserved.
/// Setting the option afterwards lets the node's listener, which sets it too, share the address.
fn bind_placeholder(address: SocketAddr) -> io::Result<TcpSocket> {
    let socket = TcpSocket::new_v4()?;
    socket.bind(address)?;
    socket.set_reuseaddr(true)?;
    Ok(socket)
}

#[cfg(test)]
mod tests {
    use std::net::TcpListener;

    use super::*;

    #[test]
    fn a_reserved_port_can_be_used_by_a_node_but_not_reserved_again() {
        let (NodePorts { https, peer, operations, voms }, _reservation) = NodePorts::reserve().unwrap();
        let ports = [https, peer, operations, voms];
        let addresses: Vec<_> =
            ports.iter().flat_map(|port| NODE_ADDRESSES.map(|ip| SocketAddr::from((ip, *port)))).collect();
        // The second round simulates a restart.
        for _ in 0..2 {
            for address in &addresses {
                assert_eq!(bind_placeholder(*address).unwrap_err().kind(), io::ErrorKind::AddrInUse);
            }
            // All listeners are open at the same time, so the ports differ.
            let listeners: io::Result<Vec<_>> = addresses.iter().map(TcpListener::bind).collect();
            assert_eq!(listeners.unwrap().len(), 12);
        }
    }
}
