//! The stored counters of sign-in attempts.

use std::fmt;
use std::net::IpAddr;

use aws_lc_rs::hmac;
use raft_store_core::{Abort, Read, Table, TableId, Timestamp, Tx};

use super::begin::Attempt;
use super::counter::Kind;
use crate::ids::{RealmId, UserId};
use crate::realm::secrets::client_secret_key;
use crate::tables;
use crate::text::fold;

/// Separates this use of the realm's key from any other.
const PURPOSE: &[u8] = b"woad login attempts v1";

/// A counter of sign-in attempts. Its subject is hashed in the key, because users sometimes type passwords into the
/// name field.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct LoginAttempt {
    /// The number of attempts.
    #[prost(uint32, tag = "1")]
    pub count: u32,
    /// For accounts, the number of attempts that came from networks which had not used up their own free attempts.
    #[prost(uint32, tag = "2")]
    pub fresh: u32,
    /// The time before which no attempt is accepted, cluster time in ms; zero if there is no delay.
    #[prost(uint64, tag = "3")]
    pub next_ms: u64,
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
pub struct LoginAttempts;

impl Table for LoginAttempts {
    type Key = (RealmId, [u8; 32]);
    type Row = LoginAttempt;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::LOGIN_FAILURES;
    const NAME: &'static str = "login attempts";
    fn expires(row: &LoginAttempt) -> Option<Timestamp> {
        Some(Timestamp(row.expires_ms))
    }
}

/// The target of an attempt: a user, or a name as it was typed, whether or not a user has it.
#[derive(Clone, PartialEq, Eq)]
pub(crate) enum Account {
    Person(UserId),
    Name(String),
}

impl fmt::Debug for Account {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Person(user) => write!(f, "{user}"),
            // The name may be a password that was typed into the wrong field.
            Self::Name(_) => f.write_str("name"),
        }
    }
}

impl Account {
    /// Creates the target for a typed name, folded so that all its spellings are equal.
    pub(super) fn named(login: &str) -> Self {
        Self::Name(fold::user_name(login))
    }

    fn parts(&self) -> [&[u8]; 2] {
        match self {
            Self::Person(id) => [b"user", &id.0],
            Self::Name(name) => [b"name", name.as_bytes()],
        }
    }
}

/// Returns the network of an IP address: for IPv6 the prefix that one customer is assigned, and for IPv4 the address
/// itself, which many users may share. All connections without an address share one network.
pub(crate) fn network(address: Option<IpAddr>) -> Vec<u8> {
    /// The number of leading bytes of an IPv6 address that a customer cannot choose (a /56).
    const CUSTOMER: usize = 7;
    match address.map(|address| address.to_canonical()) {
        None => Vec::new(),
        Some(IpAddr::V4(address)) => address.octets().to_vec(),
        Some(IpAddr::V6(address)) => address.octets().into_iter().take(CUSTOMER).collect(),
    }
}

/// A loaded counter, with its kind and key.
pub(crate) struct Counter {
    pub(crate) kind: Kind,
    key: (RealmId, [u8; 32]),
    pub(crate) row: LoginAttempt,
}

impl Counter {
    pub(crate) fn load(
        read: &impl Read,
        realm: &RealmId,
        kind: Kind,
        account: Option<&Account>,
        rest: &[u8],
    ) -> Result<Self, Abort> {
        let hash_key = hmac::Key::new(hmac::HMAC_SHA256, &client_secret_key(read, realm)?);
        let mut context = hmac::Context::with_key(&hash_key);
        let [of, name] = account.map_or([&b""[..], b""], Account::parts);
        for part in [PURPOSE, kind.name().as_bytes(), of, name, rest] {
            // Each part is preceded by its length, so that no two lists of parts have the same hash input.
            context.update(&(part.len() as u64).to_be_bytes());
            context.update(part);
        }
        let mut hash = [0; 32];
        hash.copy_from_slice(context.sign().as_ref());
        let key = (realm.clone(), hash);
        let row = read.get::<LoginAttempts>(&key)?.map(|stored| stored.row).unwrap_or_default();
        Ok(Self { kind, key, row: kind.at(row, read.now().0) })
    }

    pub(crate) fn save(&self, tx: &mut Tx<'_>) -> Result<(), Abort> {
        // Cannot fail with `Taken`: the table has no unique index.
        let _ = tx.put::<LoginAttempts>(self.key.clone(), self.row.clone())?;
        Ok(())
    }

    /// Refunds one attempt. A counter that reaches zero is deleted.
    fn take_back(&mut self, tx: &mut Tx<'_>, attempt: &Attempt) -> Result<(), Abort> {
        self.kind.take_back(&mut self.row);
        if self.kind == Kind::Account && attempt.fresh {
            self.row.fresh = self.row.fresh.saturating_sub(1);
        }
        if self.row.count == 0 { self.clear(tx) } else { self.save(tx) }
    }

    pub(crate) fn clear(&self, tx: &mut Tx<'_>) -> Result<(), Abort> {
        tx.delete::<LoginAttempts>(&self.key)?;
        Ok(())
    }
}

/// Loads the counters that counted an attempt.
fn of(read: &impl Read, attempt: &Attempt) -> Result<Vec<Counter>, Abort> {
    let Attempt { realm, account, name, network, device, .. } = attempt;
    let load = |kind, account, rest: &[u8]| Counter::load(read, realm, kind, account, rest);
    Ok(match device {
        Some(device) => vec![load(Kind::Device, Some(account), device)?],
        None => vec![
            load(Kind::Pair, Some(name), network)?,
            load(Kind::Account, Some(account), &[])?,
            load(Kind::Source, None, network)?,
        ],
    })
}

/// Updates the counters after the owner has authenticated. The counters of their own browser and of their name on this
/// network are cleared. Counters that are shared with other clients only get this attempt refunded.
pub(super) fn settle(tx: &mut Tx<'_>, attempt: &Attempt) -> Result<(), Abort> {
    for mut counter in of(tx, attempt)? {
        match counter.kind {
            Kind::Device | Kind::Pair => counter.clear(tx)?,
            Kind::Account | Kind::Source | Kind::UserCodes | Kind::UserCodesOfSource | Kind::Codes => {
                counter.take_back(tx, attempt)?;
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
pub fn withdraw(tx: &mut Tx<'_>, attempt: &Attempt) -> Result<(), Abort> {
    of(tx, attempt)?.iter_mut().try_for_each(|counter| counter.take_back(tx, attempt))
}

/// Clears the attempts that were counted for an account across all networks, because its owner has authenticated in
/// another way.
pub(crate) fn forgive(tx: &mut Tx<'_>, realm: &RealmId, user: UserId) -> Result<(), Abort> {
    Counter::load(tx, realm, Kind::Account, Some(&Account::Person(user)), &[])?.clear(tx)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_network_is_what_one_customer_has() {
        let network = |text: &str| network(Some(text.parse().unwrap()));
        assert_eq!(network("192.0.2.1"), network("::ffff:192.0.2.1"));
        assert_ne!(network("192.0.2.1"), network("192.0.2.2"));
        assert_eq!(network("2001:db8:0:1::1"), network("2001:db8:0:ff:ffff::2"));
        assert_ne!(network("2001:db8:0:1::1"), network("2001:db8:0:101::1"));
    }
}
