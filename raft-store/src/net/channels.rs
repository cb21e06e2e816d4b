//! Keeps one channel per peer and purpose, opened on first use. Channels reconnect automatically.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use hyper_util::rt::TokioIo;
use parking_lot::Mutex;
use tokio::runtime::Handle;
use tonic::transport::{Channel, Endpoint, Uri};

use super::MESSAGE_LIMIT;
use crate::dial::Net;
use crate::proto::peer_client::PeerClient;

/// The purpose of a channel. Each purpose has its own channel, because a large append or snapshot must not delay a
/// heartbeat.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Purpose {
    Append,
    Heartbeat,
    Snapshot,
    Calls,
}

/// The timeout for establishing a connection. It is shorter than an election.
const CONNECT_TIMEOUT: Duration = Duration::from_millis(400);
/// Pings detect an unresponsive peer, whose streams would otherwise hang.
pub(super) const PING_INTERVAL: Duration = Duration::from_millis(500);
const PING_TIMEOUT: Duration = Duration::from_secs(1);
/// The ping timeout while a snapshot is sent. On a slow link, a ping waits behind the data that is already in the
/// network's buffers.
const SNAPSHOT_TIMEOUT: Duration = Duration::from_secs(20);

/// The addresses of the members.
#[derive(Default)]
struct Places {
    /// The address most recently requested for each peer.
    known: Mutex<BTreeMap<u64, String>>,
    /// Addresses that the cluster may not know yet: configured by an operator at startup, or announced by the member
    /// itself and found reachable.
    given: Mutex<BTreeMap<u64, String>>,
}

impl Places {
    /// Returns the address for a connection attempt, alternating between the hinted and the known address.
    fn of(&self, node: u64, tries: usize) -> String {
        let of = |places: &Mutex<BTreeMap<u64, String>>| places.lock().get(&node).cloned();
        let given = if tries.is_multiple_of(2) { of(&self.given) } else { None };
        given.or_else(|| of(&self.known)).unwrap_or_default()
    }
}

/// The open channels to the peers.
pub(crate) struct Channels {
    net: Arc<dyn Net>,
    /// Connections run on the peer runtime, regardless of which task requests them.
    runtime: Handle,
    places: Arc<Places>,
    open: Mutex<BTreeMap<(u64, Purpose), Channel>>,
}

impl Channels {
    /// Creates the channels. `given` holds addresses to try in addition to those that the cluster knows.
    pub(crate) fn new(net: Arc<dyn Net>, given: BTreeMap<u64, String>) -> Self {
        let places = Arc::new(Places { given: Mutex::new(given), ..Places::default() });
        Self { net, runtime: Handle::current(), places, open: Mutex::default() }
    }

    /// Returns a client for the peer at `address`, which connects on first use. If the address changes, an open
    /// connection is kept, and the next connection of every client goes to the new address.
    pub(crate) fn client(&self, node: u64, address: &str, purpose: Purpose) -> PeerClient<Channel> {
        {
            let mut known = self.places.known.lock();
            if known.get(&node).is_none_or(|known| known != address) {
                known.insert(node, address.to_owned());
            }
        }
        let channel = self.open.lock().entry((node, purpose)).or_insert_with(|| self.connect(node, purpose)).clone();
        PeerClient::new(channel).max_decoding_message_size(MESSAGE_LIMIT).max_encoding_message_size(MESSAGE_LIMIT)
    }

    /// Returns the runtime on which peer connections run.
    pub(crate) const fn runtime(&self) -> &Handle {
        &self.runtime
    }

    fn connect(&self, node: u64, purpose: Purpose) -> Channel {
        let _here = self.runtime.enter();
        let (net, places, tries) = (Arc::clone(&self.net), Arc::clone(&self.places), AtomicUsize::new(0));
        let patience = if purpose == Purpose::Snapshot { SNAPSHOT_TIMEOUT } else { PING_TIMEOUT };
        // The host name is not used: the peer is authenticated by its certificate.
        let endpoint = Endpoint::from_static("http://peer.woad.invalid")
            .http2_keep_alive_interval(PING_INTERVAL)
            .keep_alive_timeout(patience)
            .keep_alive_while_idle(true)
            .initial_stream_window_size(4 * 1024 * 1024)
            .initial_connection_window_size(8 * 1024 * 1024);
        endpoint.connect_with_connector_lazy(tower::service_fn(move |_: Uri| {
            let (net, address) = (Arc::clone(&net), places.of(node, tries.fetch_add(1, Ordering::Relaxed)));
            async move {
                let dialled = tokio::time::timeout(CONNECT_TIMEOUT, net.dial(node, &address)).await;
                dialled.map_err(|_| std::io::Error::from(std::io::ErrorKind::TimedOut))?.map(TokioIo::new)
            }
        }))
    }

    /// Returns whether a member is reachable at an address. If it is, the address is also used for later connections.
    pub(crate) async fn finds(&self, node: u64, address: &str) -> bool {
        let found = matches!(tokio::time::timeout(CONNECT_TIMEOUT, self.net.dial(node, address)).await, Ok(Ok(_)));
        if found {
            self.places.given.lock().insert(node, address.to_owned());
        }
        found
    }

    /// Drops the channels and addresses of a peer that is no longer a member.
    pub(crate) fn forget(&self, node: u64) {
        self.open.lock().retain(|(known, _), _| *known != node);
        self.places.known.lock().remove(&node);
        self.places.given.lock().remove(&node);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_member_is_looked_for_where_it_was_given_and_where_it_is_known() {
        let places = Places::default();
        places.given.lock().insert(1, "new:1".to_owned());
        places.known.lock().extend([(1, "old:1".to_owned()), (2, "old:2".to_owned())]);
        let tried = |node| [0, 1, 2].map(|tries| places.of(node, tries));
        assert_eq!(tried(1), ["new:1", "old:1", "new:1"]);
        assert_eq!(tried(2), ["old:2", "old:2", "old:2"]);
    }
}
