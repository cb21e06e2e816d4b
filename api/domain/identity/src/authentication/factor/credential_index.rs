//! Finds the user of a passkey's credential ID, which must not be registered twice (Web Authentication Level 3, §7.1).

use aws_lc_rs::digest::{SHA256, digest};
use raft_store_core::{AbortError, ClusterLevel, Index, IndexId, Read};

use super::record::{SecondFactors, UserFactors};
use crate::ids::{RealmId, UserId};
use crate::tables;

/// An index of factors by a hash of each credential ID. It is not unique, because release 0.3 accepted duplicates.
#[derive(Clone, Copy, Debug)]
pub struct FactorsByCredential;

fn index_key(realm: &RealmId, credential: &[u8]) -> (RealmId, u64) {
    (realm.clone(), digest(&SHA256, credential).as_ref().first_chunk().copied().map_or(0, u64::from_be_bytes))
}

impl Index for FactorsByCredential {
    type Table = SecondFactors;
    type Key = (RealmId, u64);
    const ID: IndexId = tables::FACTORS_BY_CREDENTIAL;
    const NAME: &'static str = "factors by credential id";
    const UNIQUE: bool = false;
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
    fn keys((realm, _): &(RealmId, UserId), row: &UserFactors) -> Vec<Self::Key> {
        row.passkeys.iter().map(|passkey| index_key(realm, &passkey.id)).collect()
    }
}

/// Returns whether any user has this credential ID; always `false` until the index is filled. Sign-in finds the user by
/// the user handle, so a duplicate gives no access to another account.
pub(super) fn is_registered(read: &dyn Read, realm: &RealmId, credential: &[u8]) -> Result<bool, AbortError> {
    match read.unguarded().scan_index::<FactorsByCredential>(&index_key(realm, credential)) {
        Err(abort) if abort.is_backfilling() || abort.needs_level().is_some() => Ok(false),
        found => Ok(found?.iter().flat_map(|factors| &factors.row.passkeys).any(|passkey| passkey.id == credential)),
    }
}
