//! The stored counters of sign-in attempts.

use std::fmt;
use std::net::IpAddr;

use aws_lc_rs::hmac;
use raft_store_core::{AbortError, Read, Table, TableId, Timestamp, Tx};

use super::password_begin::SignInAttempt;
use super::throttle::CounterKind;
use crate::ids::{RealmId, UserId};
use crate::realms::realm::secrets::load_client_secret_key;
use crate::tables;
use crate::text::fold;

/// Separates this use of the realm's key from any other.
const PURPOSE: &[u8] = b"woad login attempts v1";

/// A counter of sign-in attempts. Its subject is hashed in the key, because users sometimes type passwords into the
/// name field.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct AttemptCounter {
    /// The number of attempts.
    #[prost(uint32, tag = "1")]
    pub count: u32,
    /// For accounts, the number of attempts that came from networks which had not used up their own free attempts.
    #[prost(uint32, tag = "2")]
    pub exempt_count: u32,
    /// The time before which no attempt is accepted, cluster time in ms; zero if there is no delay.
    #[prost(uint64, tag = "3")]
    pub blocked_until_ms: u64,
    /// For a counter that decays, the time up to which decay has been applied; otherwise the time of the last attempt.
    /// Cluster time in ms.
    #[prost(uint64, tag = "4")]
    pub counted_ms: u64,
    /// When the counter expires, cluster time in ms.
    #[prost(uint64, tag = "5")]
    pub expires_ms: u64,
    /// Whether the delay has been recorded in the audit log.
    #[prost(bool, tag = "6")]
    pub reported: bool,
}

/// Attempt counters by realm and the hash of their subject.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AttemptCounters;

impl Table for AttemptCounters {
    type Key = (RealmId, [u8; 32]);
    type Row = AttemptCounter;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::LOGIN_FAILURES;
    const NAME: &'static str = "login attempts";
    fn expires(row: &AttemptCounter) -> Option<Timestamp> {
        Some(Timestamp(row.expires_ms))
    }
}

/// The target of an attempt: a user, or a name as it was typed, whether or not a user has it.
#[derive(Clone, PartialEq, Eq)]
pub(crate) enum AttemptTarget {
    User(UserId),
    Name(String),
}

impl fmt::Debug for AttemptTarget {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::User(user) => write!(f, "{user}"),
            // The name may be a password that was typed into the wrong field.
            Self::Name(_) => f.write_str("name"),
        }
    }
}

impl AttemptTarget {
    /// Creates the target for a typed name, folded so that all its spellings are equal.
    pub(super) fn from_login(login: &str) -> Self {
        Self::Name(fold::user_name(login))
    }

    fn parts(&self) -> [&[u8]; 2] {
        match self {
            Self::User(id) => [b"user", &id.0],
            Self::Name(name) => [b"name", name.as_bytes()],
        }
    }
}

/// Returns the network of an IP address: for IPv6 the prefix that one customer is assigned, and for IPv4 the address
/// itself, which many users may share. All connections without an address share one network.
pub(crate) fn network_prefix(address: Option<IpAddr>) -> Vec<u8> {
    /// The number of leading bytes of an IPv6 address that a customer cannot choose (a /56).
    const IPV6_PREFIX_BYTES: usize = 7;
    match address.map(|address| address.to_canonical()) {
        None => Vec::new(),
        Some(IpAddr::V4(address)) => address.octets().to_vec(),
        Some(IpAddr::V6(address)) => address.octets().into_iter().take(IPV6_PREFIX_BYTES).collect(),
    }
}

/// A loaded counter, with its kind and key.
pub(crate) struct ThrottleCounter {
    pub(crate) kind: CounterKind,
    key: (RealmId, [u8; 32]),
    pub(crate) row: AttemptCounter,
}

impl ThrottleCounter {
    pub(crate) fn load(
        read: &dyn Read,
        realm: &RealmId,
        kind: CounterKind,
        account: Option<&AttemptTarget>,
        key_suffix: &[u8],
    ) -> Result<Self, AbortError> {
        let hash_key = hmac::Key::new(hmac::HMAC_SHA256, &load_client_secret_key(read, realm)?);
        let mut context = hmac::Context::with_key(&hash_key);
        let [target_kind, name] = account.map_or([&b""[..], b""], AttemptTarget::parts);
        for part in [PURPOSE, kind.name().as_bytes(), target_kind, name, key_suffix] {
            // Each part is preceded by its length, so that no two lists of parts have the same hash input.
            context.update(&(part.len() as u64).to_be_bytes());
            context.update(part);
        }
        let mut hash = [0; 32];
        hash.copy_from_slice(context.sign().as_ref());
        let key = (realm.clone(), hash);
        let row = read.get::<AttemptCounters>(&key)?.map_or_default(|stored| stored.row);
        Ok(Self { kind, key, row: kind.apply_decay(row, read.now().0) })
    }

    pub(crate) fn save(&self, tx: &mut Tx<'_>) -> Result<(), AbortError> {
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<AttemptCounters>(self.key.clone(), self.row.clone())?;
        Ok(())
    }

    /// Refunds one attempt. A counter that reaches zero is deleted.
    fn refund_attempt(&mut self, tx: &mut Tx<'_>, attempt: &SignInAttempt) -> Result<(), AbortError> {
        self.kind.refund_attempt(&mut self.row);
        if self.kind == CounterKind::Account && attempt.exempt_from_account_delay {
            self.row.exempt_count = self.row.exempt_count.saturating_sub(1);
        }
        if self.row.count == 0 { self.clear(tx) } else { self.save(tx) }
    }

    pub(crate) fn clear(&self, tx: &mut Tx<'_>) -> Result<(), AbortError> {
        tx.delete::<AttemptCounters>(&self.key)?;
        Ok(())
    }
}

/// Loads the counters that counted an attempt.
fn load_counters(read: &dyn Read, attempt: &SignInAttempt) -> Result<Vec<ThrottleCounter>, AbortError> {
    let SignInAttempt { realm, account, name, network, device, .. } = attempt;
    let load = |kind, account, key_suffix: &[u8]| ThrottleCounter::load(read, realm, kind, account, key_suffix);
    Ok(match device {
        Some(device) => vec![load(CounterKind::Device, Some(account), device)?],
        None => vec![
            load(CounterKind::NameAndNetwork, Some(name), network)?,
            load(CounterKind::Account, Some(account), &[])?,
            load(CounterKind::Network, None, network)?,
        ],
    })
}

/// Updates the counters after the owner has authenticated. The counters of their own browser and of their name on this
/// network are cleared. Counters that are shared with other clients only get this attempt refunded.
pub(super) fn record_success(tx: &mut Tx<'_>, attempt: &SignInAttempt) -> Result<(), AbortError> {
    for mut counter in load_counters(tx, attempt)? {
        match counter.kind {
            CounterKind::Device | CounterKind::NameAndNetwork => counter.clear(tx)?,
            CounterKind::Account
            | CounterKind::Network
            | CounterKind::UserCodes
            | CounterKind::UserCodesByNetwork
            | CounterKind::FactorCodes => {
                counter.refund_attempt(tx, attempt)?;
            }
        }
    }
    Ok(())
}

/// Refunds an attempt whose password was never verified because the hashing pool was full. Such an attempt revealed
/// nothing.
///
/// # Errors
/// When storage fails.
pub fn cancel_attempt(tx: &mut Tx<'_>, attempt: &SignInAttempt) -> Result<(), AbortError> {
    load_counters(tx, attempt)?.iter_mut().try_for_each(|counter| counter.refund_attempt(tx, attempt))
}

/// Clears the attempts that were counted for an account across all networks, because its owner has authenticated in
/// another way.
pub(crate) fn reset_account_counter(tx: &mut Tx<'_>, realm: &RealmId, user: UserId) -> Result<(), AbortError> {
    ThrottleCounter::load(tx, realm, CounterKind::Account, Some(&AttemptTarget::User(user)), &[])?.clear(tx)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn network_is_an_ipv4_address_or_an_ipv6_customer_prefix() {
        let prefix_of = |text: &str| network_prefix(Some(text.parse().unwrap()));
        assert_eq!(prefix_of("192.0.2.1"), prefix_of("::ffff:192.0.2.1"));
        assert_ne!(prefix_of("192.0.2.1"), prefix_of("192.0.2.2"));
        assert_eq!(prefix_of("2001:db8:0:1::1"), prefix_of("2001:db8:0:ff:ffff::2"));
        assert_ne!(prefix_of("2001:db8:0:1::1"), prefix_of("2001:db8:0:101::1"));
    }
}
