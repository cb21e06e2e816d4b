//! Keeps one channel per peer and purpose, opened on first use. Channels reconnect automatically.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use hyper_util::rt::TokioIo;
use parking_lot::Mutex;
use tokio::runtime::Handle;
use tonic::transport::{Channel, Endpoint, Uri};

use super::{MAX_MESSAGE_BYTES, TimeoutSelector};
use crate::dial::PeerDialer;
use crate::proto::peer_client::PeerClient;

/// The purpose of a channel. Each purpose has its own channel, because a large append or snapshot must not delay a
/// heartbeat.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ChannelPurpose {
    Append,
    Heartbeat,
    Snapshot,
    Calls,
}

/// Pings detect an unresponsive peer, whose streams would otherwise hang.
pub(super) const PING_INTERVAL: Duration = Duration::from_millis(500);
const PING_TIMEOUT: Duration = Duration::from_secs(1);
/// The ping timeout while a snapshot is sent. On a slow link, a ping waits behind the data that is already in the
/// network's buffers.
const SNAPSHOT_PING_TIMEOUT: Duration = Duration::from_secs(20);

/// The addresses of the members.
#[derive(Default)]
struct AddressBook {
    /// The address most recently requested for each peer.
    recorded: Mutex<BTreeMap<u64, String>>,
    /// Addresses that the cluster may not know yet: configured by an operator at startup, or announced by the member
    /// itself and found reachable.
    hints: Mutex<BTreeMap<u64, String>>,
}

impl AddressBook {
    /// Returns the address for a connection attempt, alternating between the hinted and the recorded address.
    fn address_for_attempt(&self, node: u64, attempts: usize) -> String {
        let lookup = |addresses: &Mutex<BTreeMap<u64, String>>| addresses.lock().get(&node).cloned();
        let hints = if attempts.is_multiple_of(2) { lookup(&self.hints) } else { None };
        hints.or_else(|| lookup(&self.recorded)).unwrap_or_default()
    }
}

/// The open channels to the peers.
pub(crate) struct PeerChannels {
    pub(crate) timeouts: TimeoutSelector,
    dialer: Arc<dyn PeerDialer>,
    /// Connections run on the peer runtime, regardless of which task requests them.
    runtime: Handle,
    addresses: Arc<AddressBook>,
    open_channels: Mutex<BTreeMap<(u64, ChannelPurpose), Channel>>,
}

impl PeerChannels {
    /// Creates the channels. `hints` holds addresses to try in addition to those that the cluster knows.
    pub(crate) fn new(dialer: Arc<dyn PeerDialer>, hints: BTreeMap<u64, String>) -> Self {
        let addresses = Arc::new(AddressBook { hints: Mutex::new(hints), ..AddressBook::default() });
        let timeouts = TimeoutSelector::default();
        Self { timeouts, dialer, runtime: Handle::current(), addresses, open_channels: Mutex::default() }
    }

    /// Returns a client for the peer at `address`, which connects on first use. If the address changes, an open
    /// connection is kept, and the next connection of every client goes to the new address.
    pub(crate) fn client(&self, node: u64, address: &str, purpose: ChannelPurpose) -> PeerClient<Channel> {
        {
            let mut recorded = self.addresses.recorded.lock();
            if recorded.get(&node).is_none_or(|current| current != address) {
                recorded.insert(node, address.to_owned());
            }
        }
        let channel =
            self.open_channels.lock().entry((node, purpose)).or_insert_with(|| self.connect(node, purpose)).clone();
        PeerClient::new(channel)
            .max_decoding_message_size(MAX_MESSAGE_BYTES)
            .max_encoding_message_size(MAX_MESSAGE_BYTES)
    }

    /// Returns the runtime on which peer connections run.
    pub(crate) const fn runtime(&self) -> &Handle {
        &self.runtime
    }

    fn connect(&self, node: u64, purpose: ChannelPurpose) -> Channel {
        let _runtime_guard = self.runtime.enter();
        let dialer = Arc::clone(&self.dialer);
        let addresses = Arc::clone(&self.addresses);
        let timeouts = self.timeouts.clone();
        let attempts = AtomicUsize::new(0);
        let ping_timeout = if purpose == ChannelPurpose::Snapshot { SNAPSHOT_PING_TIMEOUT } else { PING_TIMEOUT };
        // The host name is not used: the peer is authenticated by its certificate.
        let endpoint = Endpoint::from_static("http://peer.woad.invalid")
            .http2_keep_alive_interval(PING_INTERVAL)
            .keep_alive_timeout(ping_timeout)
            .keep_alive_while_idle(true)
            .initial_stream_window_size(4 * 1024 * 1024)
            .initial_connection_window_size(8 * 1024 * 1024);
        endpoint.connect_with_connector_lazy(tower::service_fn(move |_: Uri| {
            let dialer = Arc::clone(&dialer);
            let address = addresses.address_for_attempt(node, attempts.fetch_add(1, Ordering::Relaxed));
            let timeout = timeouts.for_peer(node).connect;
            async move {
                let dialled = tokio::time::timeout(timeout, dialer.dial(node, &address)).await;
                dialled.map_err(|_| std::io::Error::from(std::io::ErrorKind::TimedOut))?.map(TokioIo::new)
            }
        }))
    }

    /// Returns whether a member is reachable at an address. If it is, the address is also used for later connections.
    pub(crate) async fn probe_address(&self, node: u64, address: &str) -> bool {
        let timeout = self.timeouts.for_peer(node).connect;
        let is_reachable = matches!(tokio::time::timeout(timeout, self.dialer.dial(node, address)).await, Ok(Ok(_)));
        if is_reachable {
            self.addresses.hints.lock().insert(node, address.to_owned());
        }
        is_reachable
    }

    /// Drops the channels and addresses of a peer that is no longer a member.
    pub(crate) fn remove_peer(&self, node: u64) {
        self.open_channels.lock().retain(|(peer, _), _| *peer != node);
        self.addresses.recorded.lock().remove(&node);
        self.addresses.hints.lock().remove(&node);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn attempts_alternate_between_the_hinted_and_the_known_address() {
        let addresses = AddressBook::default();
        addresses.hints.lock().insert(1, "new:1".to_owned());
        addresses.recorded.lock().extend([(1, "old:1".to_owned()), (2, "old:2".to_owned())]);
        let attempted_addresses = |node| [0, 1, 2].map(|attempts| addresses.address_for_attempt(node, attempts));
        assert_eq!(attempted_addresses(1), ["new:1", "old:1", "new:1"]);
        assert_eq!(attempted_addresses(2), ["old:2", "old:2", "old:2"]);
    }
}
