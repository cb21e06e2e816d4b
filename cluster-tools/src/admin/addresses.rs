//! DNS resolution with failover. The first address of a host name may belong to a hung machine, which accepts
//! connections but never responds, so the HTTP client would not move on to the next address by itself.

use std::collections::BTreeSet;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

use parking_lot::Mutex;
use reqwest::dns::{Addrs, Name, Resolve, Resolving};
use tokio::net::lookup_host;

/// A DNS resolver that puts unresponsive addresses last.
#[derive(Clone, Default)]
pub(super) struct Addresses(Arc<Mutex<Known>>);

#[derive(Default)]
struct Known {
    /// The addresses in the order of the last attempt.
    tried: Vec<IpAddr>,
    silent: BTreeSet<IpAddr>,
}

impl Addresses {
    /// Marks the address that was tried first as unresponsive. Returns whether another address remains.
    pub(super) fn first_is_silent(&self) -> bool {
        let Known { tried, silent } = &mut *self.0.lock();
        silent.extend(tried.first());
        tried.iter().any(|address| !silent.contains(address))
    }

    fn in_order(&self, mut found: Vec<SocketAddr>) -> Vec<SocketAddr> {
        let mut known = self.0.lock();
        found.sort_by_key(|address| known.silent.contains(&address.ip()));
        known.tried = found.iter().map(SocketAddr::ip).collect();
        found
    }
}

impl Resolve for Addresses {
    fn resolve(&self, name: Name) -> Resolving {
        let addresses = self.clone();
        Box::pin(async move {
            // The port comes from the URL.
            let found = lookup_host((name.as_str(), 0)).await?.collect();
            Ok(Box::new(addresses.in_order(found).into_iter()) as Addrs)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_address_has_its_turn() {
        let [one, two, three] = ["192.0.2.1:0", "[2001:db8::2]:0", "192.0.2.3:0"].map(|text| text.parse().unwrap());
        let addresses = Addresses::default();
        assert_eq!(addresses.in_order(vec![one, two, three]), [one, two, three]);
        assert!(addresses.first_is_silent());
        // DNS servers return the addresses in a different order each time.
        assert_eq!(addresses.in_order(vec![one, three, two]), [three, two, one]);
        assert!(addresses.first_is_silent());
        assert_eq!(addresses.in_order(vec![one, two, three]), [two, one, three]);
        assert!(!addresses.first_is_silent());
    }
}
