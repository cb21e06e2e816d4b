//! TOTP secrets that were shown to a user and await their first code.
//!
//! A secret belongs to the browser or client that it was shown to, not to the user. Otherwise an attacker with a stolen
//! password could see the secret that the owner is about to scan.

use raft_store_core::{Abort, Level, Read, Sealed, Table, TableId, Timestamp, Tx};
use zeroize::Zeroizing;

use super::totp::Seed;
use crate::ids::{RealmId, UserId};
use crate::opaque::TokenHash;
use crate::tables;

/// How long a secret waits for its first code, in ms.
const LIFE_MS: u64 = 10 * 60 * 1000;

/// An authenticator app whose secret awaits its first code.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct NewApp {
    /// The TOTP secret, sealed.
    #[prost(bytes = "vec", tag = "1")]
    pub seed: Vec<u8>,
    /// When the record expires, cluster time in ms.
    #[prost(uint64, tag = "2")]
    pub ends_ms: u64,
}

impl std::fmt::Debug for NewApp {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("NewApp").field("ends_ms", &self.ends_ms).finish_non_exhaustive()
    }
}

/// Pending authenticator apps by realm, user, and the token hash of the browser or client that was shown the secret.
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

/// Returns the secret that awaits its first code.
pub(crate) fn new_seed(read: &impl Read, at: &<NewApps as Table>::Key) -> Result<Option<Seed>, Abort> {
    let Some(stored) = read.get::<NewApps>(at)? else { return Ok(None) };
    Ok(Some(Seed(Zeroizing::new(read.open::<NewApps>(at, &Sealed(stored.row.seed))?.to_vec()))))
}

/// Stores a secret until its first code arrives, replacing any earlier secret.
pub(crate) fn begin_app(tx: &mut Tx<'_>, at: <NewApps as Table>::Key, seed: &Seed) -> Result<(), Abort> {
    let Sealed(seed) = tx.seal::<NewApps>(&at, &seed.0)?;
    let row = NewApp { seed, ends_ms: tx.now().plus_ms(LIFE_MS).0 };
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<NewApps>(at, row)?;
    Ok(())
}
