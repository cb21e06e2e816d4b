//! The challenges that passkeys sign.
//!
//! A challenge is a [continuation](crate::authentication::continuation) bound to one browser, so issuing one writes nothing. A
//! challenge is stored only once it has been used, for as long as it would be accepted.

use std::time::Duration;

use raft_store_core::{AbortError, ClusterLevel, Read, Table, TableId, Timestamp, Tx};

use crate::authentication::continuation::{self, ContinuationKind};
use crate::ids::RealmId;
use crate::opaque_token::TokenHash;
use crate::tables;

/// How long a challenge is valid, in ms.
const LIFETIME_MS: u64 = 10 * 60 * 1000;

/// The record of a challenge that has been used.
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
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
    fn expires(row: &UsedChallenge) -> Option<Timestamp> {
        Some(Timestamp(row.expires_ms))
    }
}

/// Derives an ID for a browser that does not reveal the hash under which its sign-in is stored.
fn browser_id(browser: &TokenHash) -> TokenHash {
    TokenHash::digest(browser.as_bytes())
}

/// Issues a challenge, in base64url, for the browser whose token has this hash. `random` must be fresh.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn issue_challenge(
    read: &dyn Read,
    realm: &RealmId,
    browser: &TokenHash,
    random: &[u8; 16],
) -> Result<String, AbortError> {
    continuation::sign(
        read,
        realm,
        ContinuationKind::PasskeyChallenge,
        &[browser_id(browser).as_bytes().as_slice(), random].concat(),
    )
}

/// Consumes a challenge. Returns `false`, and writes nothing, if it was not issued to this browser, has expired or was
/// already used.
pub(super) fn consume(tx: &mut Tx<'_>, realm: &RealmId, browser: &TokenHash, text: &str) -> Result<bool, AbortError> {
    let verified =
        continuation::verify(tx, realm, ContinuationKind::PasskeyChallenge, text, Duration::from_millis(LIFETIME_MS))?;
    let Some(verified) = verified.filter(|verified| verified.payload.starts_with(browser_id(browser).as_bytes()))
    else {
        return Ok(false);
    };
    let key = (realm.clone(), TokenHash::digest(&verified.payload));
    if tx.get::<UsedChallenges>(&key)?.is_some() {
        return Ok(false);
    }
    // Twice the lifetime, so that no transaction that began in time is applied after the record has expired.
    let row = UsedChallenge { expires_ms: verified.issued_ms.saturating_add(2 * LIFETIME_MS) };
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<UsedChallenges>(key, row)?;
    Ok(true)
}
