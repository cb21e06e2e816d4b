//! The challenges that passkeys sign.
//!
//! A challenge is a [continuation](crate::continuation) for one browser, so that showing one writes nothing. Only one that was
//! answered is stored, for as long as it would be accepted.

use std::time::Duration;

use raft_store_core::{Abort, Level, Read, Table, TableId, Timestamp, Tx};

use crate::continuation::{self, Kind};
use crate::ids::RealmId;
use crate::opaque::TokenHash;
use crate::tables;

/// How long a challenge can be answered, in ms.
const LIFE_MS: u64 = 10 * 60 * 1000;

/// That a challenge was answered.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct UsedChallenge {
    /// When it is too old anyway, cluster time in ms.
    #[prost(uint64, tag = "1")]
    pub expires_ms: u64,
}

/// Answered challenges by realm and their hash.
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

/// Names a browser without showing the hash under which its sign-in is stored.
fn name_of(browser: &TokenHash) -> TokenHash {
    TokenHash::of(browser.as_bytes())
}

/// A challenge in base64url, for the browser that has the token of this hash. `random` is fresh.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn challenge(read: &impl Read, realm: &RealmId, browser: &TokenHash, random: &[u8; 16]) -> Result<String, Abort> {
    continuation::write(read, realm, Kind::Challenge, &[name_of(browser).as_bytes().as_slice(), random].concat())
}

/// Uses a challenge up. `false`: it is none of this browser's, is too old or was used; nothing is written then.
pub(super) fn take(tx: &mut Tx<'_>, realm: &RealmId, browser: &TokenHash, text: &str) -> Result<bool, Abort> {
    let opened = continuation::open(tx, realm, Kind::Challenge, text, Duration::from_millis(LIFE_MS))?;
    let Some(opened) = opened.filter(|opened| opened.payload.starts_with(name_of(browser).as_bytes())) else {
        return Ok(false);
    };
    let at = (realm.clone(), TokenHash::of(&opened.payload));
    if tx.get::<UsedChallenges>(&at)?.is_some() {
        return Ok(false);
    }
    // Twice its life, so that no transaction that began in time is applied after the record has gone.
    let row = UsedChallenge { expires_ms: opened.issued_ms.saturating_add(2 * LIFE_MS) };
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<UsedChallenges>(at, row)?;
    Ok(true)
}
