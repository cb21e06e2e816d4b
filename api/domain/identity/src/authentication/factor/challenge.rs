//! The challenges that passkeys sign.
//!
//! A challenge is a [continuation](crate::continuation) bound to one browser, so issuing one writes nothing. A
//! challenge is stored only once it has been answered, for as long as it would be accepted.

use std::time::Duration;

use raft_store_core::{Abort, Level, Read, Table, TableId, Timestamp, Tx};

use crate::continuation::{self, Kind};
use crate::ids::RealmId;
use crate::opaque::TokenHash;
use crate::tables;

/// How long a challenge is valid, in ms.
const LIFE_MS: u64 = 10 * 60 * 1000;

/// The record of a challenge that has been answered.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct UsedChallenge {
    /// When the record expires, by which time the challenge is too old anyway; cluster time in ms.
    #[prost(uint64, tag = "1")]
    pub expires_ms: u64,
}

/// Used challenges by realm and challenge hash.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UsedChallenges;

impl Table for UsedChallenges {
    type Key = (RealmId, TokenHash);
    type Row = UsedChallenge;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::USED_CHALLENGES;
    const NAME: &'static str = "used challenges";
    const SINCE: Level = Level::PEOPLE;
    fn expires(row: &UsedChallenge) -> Option<Timestamp> {
        Some(Timestamp(row.expires_ms))
    }
}

/// Derives an id for a browser that does not reveal the hash under which its sign-in is stored.
fn name_of(browser: &TokenHash) -> TokenHash {
    TokenHash::of(browser.as_bytes())
}

/// Issues a challenge, in base64url, for the browser whose token has this hash. `random` must be fresh.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn challenge(read: &impl Read, realm: &RealmId, browser: &TokenHash, random: &[u8; 16]) -> Result<String, Abort> {
    continuation::write(read, realm, Kind::Challenge, &[name_of(browser).as_bytes().as_slice(), random].concat())
}

/// Consumes a challenge. Returns `false`, and writes nothing, if it was not issued to this browser, has expired or was
/// already used.
pub(super) fn take(tx: &mut Tx<'_>, realm: &RealmId, browser: &TokenHash, text: &str) -> Result<bool, Abort> {
    let opened = continuation::open(tx, realm, Kind::Challenge, text, Duration::from_millis(LIFE_MS))?;
    let Some(opened) = opened.filter(|opened| opened.payload.starts_with(name_of(browser).as_bytes())) else {
        return Ok(false);
    };
    let at = (realm.clone(), TokenHash::of(&opened.payload));
    if tx.get::<UsedChallenges>(&at)?.is_some() {
        return Ok(false);
    }
    // Twice the lifetime, so that no transaction that began in time is applied after the record has expired.
    let row = UsedChallenge { expires_ms: opened.issued_ms.saturating_add(2 * LIFE_MS) };
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<UsedChallenges>(at, row)?;
    Ok(true)
}
