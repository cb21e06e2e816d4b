//! Rate limits for emails that anonymous callers trigger. A caller who requests a link or registers chooses the
//! recipient.

use std::net::IpAddr;

use aws_lc_rs::hmac;
use raft_store_core::{AbortError, ClusterLevel, Read, Table, TableId, Timestamp, Tx};

use crate::authentication::signin::network_prefix;
use crate::ids::RealmId;
use crate::realms::realm::secrets::load_client_secret_key;
use crate::tables;
use crate::text::fold;

/// Separates this use of the realm's key from any other.
const PURPOSE: &[u8] = b"woad mail counts v1";

/// A rate limit: a burst of `burst` emails, and one more every `refill_ms`.
struct RateLimit {
    name: &'static [u8],
    burst: u32,
    refill_ms: u64,
}

/// The burst of emails that anonymous callers may trigger to one address. Users retry when an email is slow; more than
/// this is only a nuisance.
pub const ADDRESS_BURST: u32 = 5;
/// The burst of emails that one network may trigger. One IP address may stand for a school, where a hundred users
/// register in one lesson.
pub const NETWORK_BURST: u32 = 100;

const ADDRESS_LIMIT: RateLimit = RateLimit { name: b"address", burst: ADDRESS_BURST, refill_ms: 20 * 60_000 };
const NETWORK_LIMIT: RateLimit = RateLimit { name: b"network", burst: NETWORK_BURST, refill_ms: 30_000 };

/// An email counter, or a [cursor](super::email_cursor). Its subject is hashed in its key.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct EmailCount {
    /// The number of emails, less those that have been refilled.
    #[prost(uint32, tag = "1")]
    pub count: u32,
    /// The time up to which refills were applied, in milliseconds of cluster time. For a cursor, the time at which it
    /// was set.
    #[prost(uint64, tag = "2")]
    pub counted_ms: u64,
    /// The expiry of the record, in milliseconds of cluster time; zero means never.
    #[prost(uint64, tag = "3")]
    pub expires_ms: u64,
    /// The position of a cursor. See [`super::email_cursor::EmailCursor`].
    #[prost(uint64, tag = "4")]
    pub cursor_position: u64,
}

/// Counters by realm and the hash of their subject.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EmailCounts;

impl Table for EmailCounts {
    type Key = (RealmId, [u8; 32]);
    type Row = EmailCount;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::EMAIL_COUNTS;
    const NAME: &'static str = "mail counts";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
    fn expires(row: &EmailCount) -> Option<Timestamp> {
        Some(Timestamp(row.expires_ms)).filter(|timestamp| timestamp.0 != 0)
    }
}

/// Counts an email that an anonymous caller triggers, by recipient and by the caller's network. Returns `false` if a
/// limit is reached and the email must not be sent. Count the address as the caller typed it, whether or not it is a
/// member's, or the response reveals who is a member.
///
/// # Errors
/// When storage fails.
pub fn try_acquire(tx: &mut Tx<'_>, realm: &RealmId, address: &str, ip: Option<IpAddr>) -> Result<bool, AbortError> {
    if tx.level() < EmailCounts::SINCE {
        // The outbox is unavailable at this level too.
        return Ok(false);
    }
    let network_counter = RateCounter::load(tx, realm, &NETWORK_LIMIT, &network_prefix(ip))?;
    let address_counter = RateCounter::load(tx, realm, &ADDRESS_LIMIT, canonical_mailbox(address).as_bytes())?;
    // A network that is over its limit must not use up an address's budget.
    if network_counter.is_full() || address_counter.is_full() {
        return Ok(false);
    }
    network_counter.increment(tx)?;
    address_counter.increment(tx)?;
    Ok(true)
}

/// Returns the address under which emails are counted: `mira+news@example.org` is delivered to the mailbox of
/// `mira@example.org`.
fn canonical_mailbox(address: &str) -> String {
    let address = fold::email(address);
    let parts = address.split_once('@').and_then(|(local, host)| Some((local.split_once('+')?.0, host)));
    parts.map_or_else(|| address.clone(), |(local, host)| format!("{local}@{host}"))
}

/// Returns the key of the record for these parts.
pub(super) fn hashed_key(
    read: &dyn Read,
    realm: &RealmId,
    parts: [&[u8]; 2],
) -> Result<(RealmId, [u8; 32]), AbortError> {
    let mut context =
        hmac::Context::with_key(&hmac::Key::new(hmac::HMAC_SHA256, &load_client_secret_key(read, realm)?));
    for part in [PURPOSE].into_iter().chain(parts) {
        // Each part is preceded by its length, so that no two lists of parts hash alike.
        context.update(&(part.len() as u64).to_be_bytes());
        context.update(part);
    }
    let mut hash = [0; 32];
    hash.copy_from_slice(context.sign().as_ref());
    Ok((realm.clone(), hash))
}

struct RateCounter {
    limit: &'static RateLimit,
    key: (RealmId, [u8; 32]),
    row: EmailCount,
}

impl RateCounter {
    fn load(read: &dyn Read, realm: &RealmId, limit: &'static RateLimit, subject: &[u8]) -> Result<Self, AbortError> {
        let key = hashed_key(read, realm, [limit.name, subject])?;
        let now = read.now().0;
        let mut row = read.get::<EmailCounts>(&key)?.map_or_else(EmailCount::default, |stored| stored.row);
        let refilled = now.saturating_sub(row.counted_ms) / limit.refill_ms;
        row.count = row.count.saturating_sub(u32::try_from(refilled).unwrap_or(u32::MAX));
        row.counted_ms = if row.count == 0 { now } else { row.counted_ms + refilled * limit.refill_ms };
        Ok(Self { limit, key, row })
    }

    const fn is_full(&self) -> bool {
        self.row.count >= self.limit.burst
    }

    fn increment(mut self, tx: &mut Tx<'_>) -> Result<(), AbortError> {
        self.row.count += 1;
        self.row.expires_ms = self.row.counted_ms + u64::from(self.row.count) * self.limit.refill_ms;
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<EmailCounts>(self.key, self.row)?;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use raft_store_core::TxDecision;

    use super::*;
    use crate::testing::{TestRealm, vo};

    fn is_allowed(fixture: &TestRealm, address: &str, ip: &str) -> bool {
        let ip = Some(ip.parse().unwrap());
        fixture.store.run(|tx| Ok(TxDecision::Commit(try_acquire(tx, &vo(), address, ip)?))).unwrap()
    }

    #[test]
    fn an_address_is_rate_limited_across_spellings_and_networks() {
        let fixture = TestRealm::new();
        for number in 0..5 {
            assert!(is_allowed(&fixture, "mira@example.org", &format!("192.0.2.{number}")));
        }
        for equivalent_spelling in ["Mira@Example.org", "mira+news@example.org"] {
            assert!(!is_allowed(&fixture, equivalent_spelling, "192.0.2.9"), "{equivalent_spelling}");
        }
        assert!(is_allowed(&fixture, "bert@example.org", "192.0.2.9"));
        fixture.advance_seconds(20 * 60);
        assert!(is_allowed(&fixture, "mira@example.org", "192.0.2.9"));
        assert!(!is_allowed(&fixture, "mira@example.org", "192.0.2.9"), "the allowance recovers one email at a time");
        assert!(!fixture.state_contains(b"mira@example.org"));
    }

    #[test]
    fn a_network_may_trigger_a_classroom_of_emails_but_no_flood() {
        let fixture = TestRealm::new();
        let count_allowed =
            |ip: &str| (0..150).filter(|number| is_allowed(&fixture, &format!("a{number}@example.org"), ip)).count();
        assert_eq!((count_allowed("2001:db8::1"), count_allowed("2001:db8::2")), (100, 0));
        assert!((0..9).all(|_| !is_allowed(&fixture, "mira@example.org", "2001:db8::1")));
        assert!(
            is_allowed(&fixture, "mira@example.org", "192.0.2.1"),
            "a rejected email does not count against its address"
        );
    }
}
