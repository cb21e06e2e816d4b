//! Keeps an erased user's ID, encrypted, until event subscriptions have been told to delete the user.

use raft_store_core::{AbortError, ClusterLevel, DAY_MS, Read, Table, TableId, Timestamp, Tx};

use crate::events::subscription::SubscriptionsOfRealm;
use crate::ids::{RealmId, UserId};
use crate::tables;
use crate::tokens::token::pairwise;

/// A failing subscription is switched off after four days. This leaves ten more to repair it.
const LIFETIME_MS: u64 = 14 * DAY_MS;
/// The pairwise sector under which the ID is encrypted. No client can have it.
const SECTOR: &str = "\0erasure notice";

/// The ID by which subscribers know an erased user.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ErasureNotice {
    /// The encrypted ID.
    #[prost(bytes = "vec", tag = "1")]
    pub subject: Vec<u8>,
    /// The expiry of the notice, in milliseconds of cluster time.
    #[prost(uint64, tag = "2")]
    pub expires_ms: u64,
}

/// Notices by realm and the user's pseudonym in the audit log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ErasureNotices;

impl Table for ErasureNotices {
    type Key = (RealmId, UserId);
    type Row = ErasureNotice;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::ERASURE_NOTICES;
    const NAME: &'static str = "erasure notices";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;

    fn expires(row: &ErasureNotice) -> Option<Timestamp> {
        Some(Timestamp(row.expires_ms))
    }
}

/// Stores the notice if the realm has any subscription.
pub(super) fn store(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, pseudonym: UserId) -> Result<(), AbortError> {
    if tx.level() < ErasureNotices::SINCE || tx.count_bound::<SubscriptionsOfRealm>(realm)? == 0 {
        return Ok(());
    }
    let notice = ErasureNotice {
        subject: pairwise::to_subject(tx, realm, SECTOR, user)?.0.to_vec(),
        expires_ms: tx.now().0 + LIFETIME_MS,
    };
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    tx.put::<ErasureNotices>((realm.clone(), pseudonym), notice).map(drop)
}

/// Returns the original ID of a recently erased user.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn load_original_id(read: &dyn Read, realm: &RealmId, pseudonym: UserId) -> Result<Option<UserId>, AbortError> {
    if read.level() < ErasureNotices::SINCE {
        return Ok(None);
    }
    let subject =
        read.get::<ErasureNotices>(&(realm.clone(), pseudonym))?.and_then(|notice| notice.row.subject.try_into().ok());
    subject.map(|subject| pairwise::to_user_id(read, realm, SECTOR, UserId(subject))).transpose()
}
