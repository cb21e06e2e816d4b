//! The long link between a read replica and the voters. The peer proxies simulate it, because not every kernel has
//! `netem`.

use std::net::IpAddr;
use std::time::Duration;

use woad_tests::PeerProxy;

use super::node_ip;

/// The index of the read replica. The nodes before it are the voters.
pub(crate) const REPLICA: usize = 3;
/// The round-trip time between the replica and each voter.
const ROUND_TRIP: Duration = Duration::from_millis(300);

/// Returns each proxy with each caller that reaches it over the link.
fn directions(proxies: &[PeerProxy]) -> impl Iterator<Item = (&PeerProxy, IpAddr)> {
    proxies.iter().enumerate().flat_map(|(target, proxy)| {
        let callers = (0..=REPLICA).filter(move |caller| (*caller == REPLICA) != (target == REPLICA));
        callers.map(move |caller| (proxy, IpAddr::V4(node_ip(caller))))
    })
}

/// Moves the replica away from the voters, or restores the link after [`cut`].
pub(crate) fn connect(proxies: &[PeerProxy]) {
    remove(proxies);
    for (proxy, caller) in directions(proxies) {
        proxy.set_round_trip(caller, ROUND_TRIP);
    }
}

/// Discards all further requests between the replica and the voters.
pub(crate) fn cut(proxies: &[PeerProxy]) {
    for (proxy, caller) in directions(proxies) {
        proxy.drop_requests(caller);
    }
}

/// Moves the replica next to the voters.
pub(crate) fn remove(proxies: &[PeerProxy]) {
    for proxy in proxies {
        proxy.restore_callers();
    }
}
