//! Counts rejected attempts in bounded memory.

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv6Addr};
use std::sync::atomic::{AtomicU64, Ordering};

use parking_lot::Mutex;
use raft_store_core::AuditChain;

use super::denial_source::DenialSource;
use super::kind::RejectionKind;
use crate::authentication::signin::SignInFailure;
use crate::ids::{ClientId, RealmId, UserId};
use crate::users::identity_source::SamlRejectionCause;

/// Maximum number of distinct subjects and networks in a batch. Further ones are counted only by kind.
pub const MAX_ORIGINS: usize = 64;
/// Maximum number of chains counted at once. Attempts for further chains are dropped, and counted as dropped.
pub const MAX_CHAINS: usize = 256;
/// Maximum number of characters of a subject that are kept.
pub const MAX_SUBJECT_CHARS: usize = 64;
/// Length of the IPv6 prefix that identifies one customer.
const CUSTOMER_PREFIX_BITS: u32 = 56;

/// Identifies a run of a node's process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ProcessRun {
    /// The ID of the node.
    pub node: u64,
    /// A random ID, generated when the process started.
    pub id: [u8; 8],
}

/// The kind, subject and source network of a rejected attempt.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct RejectionOrigin {
    /// The kind of attempt.
    pub kind: RejectionKind,
    /// A client ID, a user ID, or empty. Never text that an unknown caller typed.
    pub subject: String,
    /// The source network; `None` for connections without an IP address.
    pub network: Option<IpAddr>,
    /// The reason, if the attempt was a known user's sign-in.
    pub reason: Option<SignInFailure>,
    /// The client that requested a known user's sign-in.
    pub client: Option<ClientId>,
    /// The rule or hook that stopped a known user.
    pub source: Option<DenialSource>,
}

impl RejectionOrigin {
    /// Creates an origin that has no details of a sign-in.
    pub(super) const fn new(kind: RejectionKind, subject: String, network: Option<IpAddr>) -> Self {
        Self { kind, subject, network, reason: None, client: None, source: None }
    }
}

/// The rejected attempts of one interval, as recorded in an audit event.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RejectionBatch {
    /// The consecutive number of the batch within its run and chain, from 1.
    pub number: u64,
    /// The number of attempts per origin.
    pub by_origin: BTreeMap<RejectionOrigin, u64>,
    /// The number of attempts per kind, for origins beyond [`MAX_ORIGINS`].
    pub overflow: BTreeMap<RejectionKind, u64>,
    /// The number of rejected messages from SAML identity providers, for at most [`MAX_ORIGINS`] causes.
    pub saml: BTreeMap<SamlRejectionCause, u64>,
    /// Whether this is the last batch of the run.
    pub is_last: bool,
}

impl RejectionBatch {
    fn record(&mut self, origin: RejectionOrigin, times: u64) {
        if self.by_origin.len() >= MAX_ORIGINS && !self.by_origin.contains_key(&origin) {
            *self.overflow.entry(origin.kind).or_default() += times;
        } else {
            *self.by_origin.entry(origin).or_default() += times;
        }
    }

    /// Returns the total number of attempts in the batch.
    #[must_use]
    pub fn total(&self) -> u64 {
        self.by_origin.values().chain(self.overflow.values()).sum()
    }
}

/// The occasion on which batches are written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FlushKind {
    /// An interval has ended.
    Periodic,
    /// The node is stopping: every chain that had a batch gets a last one, marked as such.
    Final,
}

#[derive(Default)]
struct ChainCounter {
    /// The batch that is being counted.
    open: RejectionBatch,
    /// The batch that is being written, until the write is confirmed.
    sealed: Option<RejectionBatch>,
    last_written_number: u64,
}

/// This node's rejected attempts that are not in the audit log yet.
#[derive(Default)]
pub struct RejectionCounter {
    /// The counters, by chain name.
    chains: Mutex<BTreeMap<String, ChainCounter>>,
    recorded: AtomicU64,
    dropped: AtomicU64,
}

/// Returns the network that is counted as one source: an IPv4 address, or the IPv6 network that one customer usually
/// has.
pub(crate) fn source_network(ip: IpAddr) -> IpAddr {
    match ip.to_canonical() {
        IpAddr::V6(ip) => IpAddr::V6(Ipv6Addr::from_bits(ip.to_bits() & (u128::MAX << (128 - CUSTOMER_PREFIX_BITS)))),
        ip @ IpAddr::V4(_) => ip,
    }
}

impl RejectionCounter {
    /// Counts a rejected attempt in a realm's chain or the cluster's. This is all that a protocol has to do, and it
    /// never blocks.
    pub fn record(&self, realm: Option<&RealmId>, kind: RejectionKind, subject: &str, ip: Option<IpAddr>) {
        self.record_many(realm, kind, subject, ip, 1);
    }

    /// Adds rejected attempts that were counted elsewhere.
    pub fn record_many(
        &self,
        realm: Option<&RealmId>,
        kind: RejectionKind,
        subject: &str,
        ip: Option<IpAddr>,
        times: u64,
    ) {
        let subject = subject.chars().filter(|c| !c.is_control()).take(MAX_SUBJECT_CHARS).collect();
        self.count(realm, RejectionOrigin::new(kind, subject, ip.map(source_network)), times);
    }

    /// Counts a failed sign-in. If the user is known, it also appears among their recent sign-ins. A name that belongs
    /// to no user is not recorded, because users sometimes type their password into that field.
    pub fn record_sign_in(
        &self,
        realm: &RealmId,
        user: Option<UserId>,
        reason: SignInFailure,
        client: Option<ClientId>,
        ip: Option<IpAddr>,
    ) {
        let origin = RejectionOrigin {
            kind: if reason == SignInFailure::Throttled { RejectionKind::SignInDelayed } else { RejectionKind::SignIn },
            subject: user.map_or_default(|user| user.to_string()),
            network: ip.map(source_network),
            reason: user.map(|_| reason),
            client: user.and(client),
            source: None,
        };
        self.count(Some(realm), origin, 1);
    }

    /// Counts a sign-in or token request that a rule or hook has stopped, as a failed sign-in of its user.
    pub fn record_denial(
        &self,
        realm: &RealmId,
        user: UserId,
        source: DenialSource,
        client: Option<ClientId>,
        ip: Option<IpAddr>,
    ) {
        let origin = RejectionOrigin::new(RejectionKind::SignIn, user.to_string(), ip.map(source_network));
        let reason = Some(source.to_failure());
        self.count(Some(realm), RejectionOrigin { reason, client, source: Some(source), ..origin }, 1);
    }

    /// Notes a rejected message from a SAML identity provider for the realm's administrators. This does not count an
    /// attempt in the audit chain.
    pub fn record_saml(&self, realm: &RealmId, cause: SamlRejectionCause) {
        let mut chains = self.chains.lock();
        if chains.len() < MAX_CHAINS || chains.contains_key(realm.as_str()) {
            let counts = &mut chains.entry(realm.to_string()).or_default().open.saml;
            if counts.len() < MAX_ORIGINS || counts.contains_key(&cause) {
                *counts.entry(cause).or_default() += 1;
            }
        }
    }

    fn count(&self, realm: Option<&RealmId>, origin: RejectionOrigin, times: u64) {
        let chain = realm.map_or_else(|| AuditChain::Cluster.name().to_owned(), ToString::to_string);
        let mut chains = self.chains.lock();
        if chains.len() >= MAX_CHAINS && !chains.contains_key(&chain) {
            drop(chains);
            self.dropped.fetch_add(times, Ordering::Relaxed);
            return;
        }
        chains.entry(chain).or_default().open.record(origin, times);
        drop(chains);
        self.recorded.fetch_add(times, Ordering::Relaxed);
    }

    /// Returns the number of attempts counted, and the number dropped for lack of room, since the start.
    #[must_use]
    pub fn totals(&self) -> (u64, u64) {
        (self.recorded.load(Ordering::Relaxed), self.dropped.load(Ordering::Relaxed))
    }

    /// Returns the batches to write now, by chain. The same batch is returned again until
    /// [`RejectionCounter::confirm_written`] confirms it.
    pub fn pending_batches(&self, flush: FlushKind) -> Vec<(AuditChain, RejectionBatch)> {
        let is_last = flush == FlushKind::Final;
        let mut chains = self.chains.lock();
        let mut out = Vec::new();
        for (name, counter) in chains.iter_mut() {
            if counter.sealed.is_none() {
                let has_batch = counter.open.total() > 0
                    || !counter.open.saml.is_empty()
                    || (is_last && counter.last_written_number > 0);
                if !has_batch {
                    continue;
                }
                let number = counter.last_written_number + 1;
                counter.sealed = Some(RejectionBatch { number, is_last, ..std::mem::take(&mut counter.open) });
            }
            let chain = if name.is_empty() { AuditChain::Cluster } else { AuditChain::Realm(name.clone()) };
            out.extend(counter.sealed.clone().map(|batch| (chain, batch)));
        }
        out
    }

    /// Confirms that a batch has been written to its chain.
    pub fn confirm_written(&self, chain: &AuditChain, number: u64) {
        if let Some(counter) = self.chains.lock().get_mut(chain.name())
            && counter.sealed.as_ref().is_some_and(|batch| batch.number == number)
        {
            counter.sealed = None;
            counter.last_written_number = number;
        }
    }

    /// Abandons a batch that can never be written. Its attempts count as dropped, and its number remains a gap.
    pub fn drop_batch(&self, chain: &AuditChain, batch: &RejectionBatch) {
        self.confirm_written(chain, batch.number);
        self.dropped.fetch_add(batch.total(), Ordering::Relaxed);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn realm() -> RealmId {
        RealmId::parse("vo").unwrap()
    }

    #[test]
    fn a_flood_yields_a_small_batch_and_no_count_is_lost() {
        let rejections = RejectionCounter::default();
        for index in 0..10_000_u32 {
            let ip = IpAddr::from((index % 5_000).to_be_bytes());
            rejections.record(Some(&realm()), RejectionKind::Client, "robot", Some(ip));
        }
        let batches = rejections.pending_batches(FlushKind::Periodic);
        let [(chain, batch)] = batches.as_slice() else { panic!("{batches:?}") };
        assert_eq!((chain, batch.number, batch.total()), (&AuditChain::Realm("vo".to_owned()), 1, 10_000));
        assert_eq!(batch.by_origin.len(), MAX_ORIGINS);
        assert_eq!(rejections.totals(), (10_000, 0));
    }

    #[test]
    fn a_batch_stays_the_same_until_it_is_written_and_numbers_have_no_gap() {
        let rejections = RejectionCounter::default();
        let reject = || rejections.record(None, RejectionKind::Operator, "", None);
        reject();
        let first = rejections.pending_batches(FlushKind::Periodic);
        reject();
        assert_eq!(
            rejections.pending_batches(FlushKind::Periodic),
            first,
            "the batch stays pending until its write is confirmed"
        );
        rejections.confirm_written(&AuditChain::Cluster, 1);
        let second = rejections.pending_batches(FlushKind::Periodic);
        assert_eq!((second[0].1.number, second[0].1.total()), (2, 1));
        rejections.confirm_written(&AuditChain::Cluster, 2);
        assert!(rejections.pending_batches(FlushKind::Periodic).is_empty());
        let end = rejections.pending_batches(FlushKind::Final);
        assert_eq!((end[0].1.number, end[0].1.total(), end[0].1.is_last), (3, 0, true));
    }

    #[test]
    fn a_customers_addresses_are_one_network_and_subjects_are_truncated() {
        let rejections = RejectionCounter::default();
        for ip in ["2001:db8:1:200::1", "2001:db8:1:2ff::2", "::ffff:10.0.0.1", "10.0.0.1"] {
            let subject = "x\n".repeat(100);
            rejections.record(None, RejectionKind::SignIn, &subject, Some(ip.parse().unwrap()));
        }
        let batches = rejections.pending_batches(FlushKind::Periodic);
        let counted = &batches[0].1.by_origin;
        let networks: Vec<_> = counted.iter().map(|(origin, count)| (origin.network.unwrap(), *count)).collect();
        let parse_ip = |text: &str| text.parse::<IpAddr>().unwrap();
        assert_eq!(networks, [(parse_ip("10.0.0.1"), 2), (parse_ip("2001:db8:1:200::"), 2)]);
        assert!(counted.keys().all(|origin| origin.subject == "x".repeat(MAX_SUBJECT_CHARS)));
    }

    #[test]
    fn chains_are_bounded_too() {
        let rejections = RejectionCounter::default();
        for index in 0..=MAX_CHAINS {
            let realm = RealmId::parse(&format!("vo-{index}")).unwrap();
            rejections.record(Some(&realm), RejectionKind::SignIn, "", None);
        }
        assert_eq!(rejections.totals(), (MAX_CHAINS as u64, 1));
    }
}
