//! Rate limits for emails that anonymous callers trigger. A caller who requests a link or registers chooses the
//! recipient.

use std::net::IpAddr;

use aws_lc_rs::hmac;
use raft_store_core::{Abort, Level, Read, Table, TableId, Timestamp, Tx};

use crate::ids::RealmId;
use crate::realm::secrets::client_secret_key;
use crate::signin::network;
use crate::tables;
use crate::text::fold;

/// Separates this use of the realm's key from any other.
const PURPOSE: &[u8] = b"woad mail counts v1";

/// A rate limit: a burst of `most` emails, and one more every `forgives_ms`.
struct Limit {
    name: &'static [u8],
    most: u32,
    forgives_ms: u64,
}

/// The burst of emails that anonymous callers may trigger to one address. Users retry when an email is slow; more than
/// this is only a nuisance.
pub const ADDRESS_FREE: u32 = 5;
/// The burst of emails that one network may trigger. One IP address may stand for a school, where a hundred users
/// register in one lesson.
pub const NETWORK_FREE: u32 = 100;

const ADDRESS: Limit = Limit { name: b"address", most: ADDRESS_FREE, forgives_ms: 20 * 60_000 };
const NETWORK: Limit = Limit { name: b"network", most: NETWORK_FREE, forgives_ms: 30_000 };

/// An email counter, or a [cursor](super::mail_mark). Its subject is hashed in its key.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct MailCount {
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
    /// The position of a cursor. See [`super::mail_mark::Mark`].
    #[prost(uint64, tag = "4")]
    pub through: u64,
}

/// Counters by realm and the hash of their subject.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MailCounts;

impl Table for MailCounts {
    type Key = (RealmId, [u8; 32]);
    type Row = MailCount;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::MAIL_COUNTS;
    const NAME: &'static str = "mail counts";
    const SINCE: Level = Level::PEOPLE;
    fn expires(row: &MailCount) -> Option<Timestamp> {
        Some(Timestamp(row.expires_ms)).filter(|at| at.0 != 0)
    }
}

/// Counts an email that an anonymous caller triggers, by recipient and by the caller's network. Returns `false` if a
/// limit is reached and the email must not be sent. Count the address as the caller typed it, whether or not it is a
/// member's, or the response reveals who is a member.
///
/// # Errors
/// When storage fails.
pub fn may_cause(tx: &mut Tx<'_>, realm: &RealmId, address: &str, from: Option<IpAddr>) -> Result<bool, Abort> {
    if tx.level() < MailCounts::SINCE {
        // The outbox is unavailable at this level too.
        return Ok(false);
    }
    let of_network = Counter::load(tx, realm, &NETWORK, &network(from))?;
    let of_address = Counter::load(tx, realm, &ADDRESS, mailbox(address).as_bytes())?;
    // A network that is over its limit must not use up an address's budget.
    if of_network.is_full() || of_address.is_full() {
        return Ok(false);
    }
    of_network.count(tx)?;
    of_address.count(tx)?;
    Ok(true)
}

/// Returns the address under which emails are counted: `mira+news@example.org` is delivered to the mailbox of
/// `mira@example.org`.
fn mailbox(address: &str) -> String {
    let address = fold::email(address);
    let parts = address.split_once('@').and_then(|(local, host)| Some((local.split_once('+')?.0, host)));
    parts.map_or_else(|| address.clone(), |(local, host)| format!("{local}@{host}"))
}

/// Returns the key of the record for these parts.
pub(super) fn key(read: &impl Read, realm: &RealmId, parts: [&[u8]; 2]) -> Result<(RealmId, [u8; 32]), Abort> {
    let mut context = hmac::Context::with_key(&hmac::Key::new(hmac::HMAC_SHA256, &client_secret_key(read, realm)?));
    for part in [PURPOSE].into_iter().chain(parts) {
        // Each part is preceded by its length, so that no two lists of parts hash alike.
        context.update(&(part.len() as u64).to_be_bytes());
        context.update(part);
    }
    let mut hash = [0; 32];
    hash.copy_from_slice(context.sign().as_ref());
    Ok((realm.clone(), hash))
}

struct Counter {
    limit: &'static Limit,
    key: (RealmId, [u8; 32]),
    row: MailCount,
}

impl Counter {
    fn load(read: &impl Read, realm: &RealmId, limit: &'static Limit, of: &[u8]) -> Result<Self, Abort> {
        let key = key(read, realm, [limit.name, of])?;
        let now = read.now().0;
        let mut row = read.get::<MailCounts>(&key)?.map_or_else(MailCount::default, |stored| stored.row);
        let forgiven = now.saturating_sub(row.counted_ms) / limit.forgives_ms;
        row.count = row.count.saturating_sub(u32::try_from(forgiven).unwrap_or(u32::MAX));
        row.counted_ms = if row.count == 0 { now } else { row.counted_ms + forgiven * limit.forgives_ms };
        Ok(Self { limit, key, row })
    }

    const fn is_full(&self) -> bool {
        self.row.count >= self.limit.most
    }

    fn count(mut self, tx: &mut Tx<'_>) -> Result<(), Abort> {
        self.row.count += 1;
        self.row.expires_ms = self.row.counted_ms + u64::from(self.row.count) * self.limit.forgives_ms;
        // Cannot fail with `Taken`: the table has no unique index.
        let _ = tx.put::<MailCounts>(self.key, self.row)?;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use raft_store_core::TxDecision;

    use super::*;
    use crate::testing::{World, vo};

    fn caused(world: &World, address: &str, from: &str) -> bool {
        let from = Some(from.parse().unwrap());
        world.store.run(|tx| Ok(TxDecision::Commit(may_cause(tx, &vo(), address, from)?))).unwrap()
    }

    #[test]
    fn an_address_gets_few_mails_however_it_is_written_and_whoever_asks() {
        let world = World::new();
        for number in 0..5 {
            assert!(caused(&world, "mira@example.org", &format!("192.0.2.{number}")));
        }
        for same in ["Mira@Example.org", "mira+news@example.org"] {
            assert!(!caused(&world, same, "192.0.2.9"), "{same}");
        }
        assert!(caused(&world, "bert@example.org", "192.0.2.9"));
        world.pass(20 * 60);
        assert!(caused(&world, "mira@example.org", "192.0.2.9"));
        assert!(!caused(&world, "mira@example.org", "192.0.2.9"), "one is forgiven at a time");
        assert!(!world.holds(b"mira@example.org"));
    }

    #[test]
    fn a_network_causes_a_lesson_of_mails_and_no_flood() {
        let world = World::new();
        let sent =
            |from: &str| (0..150).filter(|number| caused(&world, &format!("a{number}@example.org"), from)).count();
        assert_eq!((sent("2001:db8::1"), sent("2001:db8::2")), (100, 0));
        assert!((0..9).all(|_| !caused(&world, "mira@example.org", "2001:db8::1")));
        assert!(caused(&world, "mira@example.org", "192.0.2.1"), "what was refused has used up no address");
    }
}
