//! Lookups of invitations. They find nothing until the cluster reaches the level that introduced invitations.

use raft_store_core::{AbortError, Read, Revision, StoredRecord, Table as _, View, backfill};

use super::record::{ClaimedInvitations, InvitationByToken, Invitations};
use crate::ids::{InvitationId, RealmId};
use crate::opaque_token::TokenHash;
use crate::restore;

/// Returns the invitation whose link has this token, if the link is still valid.
///
/// # Errors
/// When storage fails.
pub fn find_by_token(
    read: &dyn Read,
    realm: &RealmId,
    token: &TokenHash,
) -> Result<Option<StoredRecord<Invitations>>, AbortError> {
    if read.level() < Invitations::SINCE {
        return Ok(None);
    }
    let Some(invitation) = read.find::<InvitationByToken>(&(realm.clone(), *token))? else { return Ok(None) };
    let is_valid = read.now().0 < invitation.row.link_expires_ms
        && restore::is_revision_retained(read, Revision(invitation.row.created_revision))?;
    Ok(is_valid.then_some(invitation))
}

/// Returns the invitation with this ID.
///
/// # Errors
/// When storage fails.
pub fn get(
    read: &dyn Read,
    realm: &RealmId,
    id: InvitationId,
) -> Result<Option<StoredRecord<Invitations>>, AbortError> {
    if read.level() < Invitations::SINCE { Ok(None) } else { read.get::<Invitations>(&(realm.clone(), id)) }
}

/// Lists all invitations of a realm. Unguarded, so only for listings.
///
/// # Errors
/// When storage fails.
pub fn list(view: &View<'_>, realm: &RealmId) -> Result<Vec<StoredRecord<Invitations>>, AbortError> {
    if view.level() < Invitations::SINCE { Ok(Vec::new()) } else { view.scan::<Invitations>(realm, None, usize::MAX) }
}

/// Lists the invitations of a realm that have a claimant. Unguarded, so only for listings.
///
/// # Errors
/// When storage fails.
pub fn list_claimed(view: &View<'_>, realm: &RealmId) -> Result<Vec<StoredRecord<Invitations>>, AbortError> {
    if backfill::is_readable::<ClaimedInvitations>(view)? {
        return view.scan_index::<ClaimedInvitations>(realm);
    }
    Ok(list(view, realm)?.into_iter().filter(|stored| !stored.row.claimant.is_empty()).collect())
}
