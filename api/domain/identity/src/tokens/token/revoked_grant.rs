//! Revoked grants, kept until the last access token issued under them has expired.
//!
//! These are expiring records and not markers, which are kept forever, because there are as many grants as logins.

use raft_store_core::{AbortError, BlindWriteTable, Read, Revision, Table, TableId, Timestamp, Tx};

use super::jti::GrantId;
use super::revoked_token::SKEW_SECONDS;
use crate::ids::RealmId;
use crate::realms::realm::Settings;
use crate::tables;

/// A record that invalidates all of a grant's access tokens that were issued before it was written.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct RevokedGrant {
    /// When the record may be deleted, in ms of cluster time.
    #[prost(uint64, tag = "1")]
    pub expires_ms: u64,
}

/// Revoked grants by realm and ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RevokedGrants;

impl Table for RevokedGrants {
    type Key = (RealmId, GrantId);
    type Row = RevokedGrant;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::REVOKED_GRANTS;
    const NAME: &'static str = "ended grants";
    const WRITABLE_WHEN_DISK_FULL: bool = true;
    fn expires(row: &RevokedGrant) -> Option<Timestamp> {
        Some(Timestamp(row.expires_ms))
    }
}

impl BlindWriteTable for RevokedGrants {}

/// Revokes every access token issued under the grant so far. Tokens issued at this transaction's own revision stay
/// valid.
pub(crate) fn revoke_grant_tokens(tx: &mut Tx<'_>, realm: &RealmId, grant: GrantId) -> Result<(), AbortError> {
    // Keep the record for the longest access token lifetime that any realm may have.
    let retention_ms = u64::from(Settings::MAX_ACCESS_TOKEN_SECONDS).saturating_add(SKEW_SECONDS).saturating_mul(1000);
    let row = RevokedGrant { expires_ms: tx.now().plus_ms(retention_ms).0 };
    tx.put_blind::<RevokedGrants>(&(realm.clone(), grant), &row)
}

/// Returns whether the grant's access tokens that were issued at this revision have been revoked.
pub(super) fn is_revoked(
    read: &dyn Read,
    realm: &RealmId,
    grant: GrantId,
    issued: Revision,
) -> Result<bool, AbortError> {
    let revoked = read.get::<RevokedGrants>(&(realm.clone(), grant))?;
    Ok(revoked.is_some_and(|revoked| issued < revoked.revision))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{TestRealm, vo};

    #[test]
    fn record_is_deleted_once_all_tokens_have_expired() {
        let fixture = TestRealm::new();
        let grant = GrantId([7; 16]);
        let is_grant_revoked = |fixture: &TestRealm, revision| {
            fixture.store.with_view(|view| is_revoked(view, &vo(), grant, revision)).unwrap()
        };
        let before = fixture.store.with_view(|view| Ok(view.revision())).unwrap();
        fixture.commit(|tx| revoke_grant_tokens(tx, &vo(), grant).unwrap());
        let after = fixture.store.with_view(|view| Ok(view.revision())).unwrap();
        assert!(is_grant_revoked(&fixture, before));
        assert!(!is_grant_revoked(&fixture, after));
        fixture.advance_seconds(u64::from(Settings::MAX_ACCESS_TOKEN_SECONDS));
        assert!(is_grant_revoked(&fixture, before));
        fixture.advance_seconds(SKEW_SECONDS);
        assert!(!is_grant_revoked(&fixture, before));
    }
}
