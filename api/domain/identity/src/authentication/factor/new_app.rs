//! Seeds that were shown to somebody, and of which no code has come back yet.
//!
//! A seed belongs to the browser or program that it was shown to, not to the person: otherwise somebody with a stolen password
//! could look at the seed that the owner is about to scan.

use raft_store_core::{Abort, Level, Read, Sealed, Table, TableId, Timestamp, Tx};
use zeroize::Zeroizing;

use super::totp::Seed;
use crate::ids::{RealmId, UserId};
use crate::opaque::TokenHash;
use crate::tables;

/// How long the first code may take, in ms.
const LIFE_MS: u64 = 10 * 60 * 1000;

/// Such a seed.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct NewApp {
    /// The seed, sealed.
    #[prost(bytes = "vec", tag = "1")]
    pub seed: Vec<u8>,
    /// When it is forgotten, cluster time in ms.
    #[prost(uint64, tag = "2")]
    pub ends_ms: u64,
}

impl std::fmt::Debug for NewApp {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("NewApp").field("ends_ms", &self.ends_ms).finish_non_exhaustive()
    }
}

/// Such seeds by realm, person, and the hash of the token of whoever was shown them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NewApps;

impl Table for NewApps {
    type Key = (RealmId, UserId, TokenHash);
    type Row = NewApp;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::NEW_APPS;
    const NAME: &'static str = "new authenticator apps";
    const SINCE: Level = Level::PEOPLE;
    fn expires(row: &NewApp) -> Option<Timestamp> {
        Some(Timestamp(row.ends_ms))
    }
}

/// The seed that waits for its first code.
pub(crate) fn new_seed(read: &impl Read, at: &<NewApps as Table>::Key) -> Result<Option<Seed>, Abort> {
    let Some(stored) = read.get::<NewApps>(at)? else { return Ok(None) };
    Ok(Some(Seed(Zeroizing::new(read.open::<NewApps>(at, &Sealed(stored.row.seed))?.to_vec()))))
}

/// Keeps a seed until its first code comes, in place of an earlier one.
pub(crate) fn begin_app(tx: &mut Tx<'_>, at: <NewApps as Table>::Key, seed: &Seed) -> Result<(), Abort> {
    let Sealed(seed) = tx.seal::<NewApps>(&at, &seed.0)?;
    let row = NewApp { seed, ends_ms: tx.now().plus_ms(LIFE_MS).0 };
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<NewApps>(at, row)?;
    Ok(())
}
