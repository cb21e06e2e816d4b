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
pub(super) struct FailoverResolver(Arc<Mutex<ResolverState>>);

#[derive(Default)]
struct ResolverState {
    /// The addresses in the order of the last attempt.
    tried: Vec<IpAddr>,
    unresponsive: BTreeSet<IpAddr>,
}

impl FailoverResolver {
    /// Marks the address that was tried first as unresponsive. Returns whether another address remains.
    pub(super) fn mark_first_unresponsive(&self) -> bool {
        let ResolverState { tried, unresponsive } = &mut *self.0.lock();
        unresponsive.extend(tried.first());
        tried.iter().any(|address| !unresponsive.contains(address))
    }

    fn sort_addresses(&self, mut resolved: Vec<SocketAddr>) -> Vec<SocketAddr> {
        let mut state = self.0.lock();
        resolved.sort_by_key(|address| state.unresponsive.contains(&address.ip()));
        state.tried = resolved.iter().map(SocketAddr::ip).collect();
        resolved
    }
}

impl Resolve for FailoverResolver {
    fn resolve(&self, name: Name) -> Resolving {
        let resolver = self.clone();
        Box::pin(async move {
            // The port comes from the URL.
            let resolved = lookup_host((name.as_str(), 0)).await?.collect();
            Ok(Box::new(resolver.sort_addresses(resolved).into_iter()) as Addrs)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unresponsive_addresses_are_tried_last() {
        let [one, two, three] = ["192.0.2.1:0", "[2001:db8::2]:0", "192.0.2.3:0"].map(|text| text.parse().unwrap());
        let resolver = FailoverResolver::default();
        assert_eq!(resolver.sort_addresses(vec![one, two, three]), [one, two, three]);
        assert!(resolver.mark_first_unresponsive());
        // DNS servers return the addresses in a different order each time.
        assert_eq!(resolver.sort_addresses(vec![one, three, two]), [three, two, one]);
        assert!(resolver.mark_first_unresponsive());
        assert_eq!(resolver.sort_addresses(vec![one, two, three]), [two, one, three]);
        assert!(!resolver.mark_first_unresponsive());
    }
}
