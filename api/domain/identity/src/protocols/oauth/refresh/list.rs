//! Finds and lists refresh tokens, without their values.

use raft_store_core::{AbortError, Read, StoredRecord, View};

use super::record::{FamiliesOfUser, RefreshFamilies};
use super::validate::ActiveRefreshToken;
use crate::ids::{RealmId, UserId};
use crate::tokens::grant;
use crate::tokens::token::GrantId;
use crate::users::access_blocker::AccessMethod;

/// Maximum number of families on one page of a listing.
pub const MAX_PAGE: usize = 200;

/// Validates a family. Returns `None` if its grant is no longer valid.
pub(crate) fn validate_family(
    read: &dyn Read,
    realm: &RealmId,
    family: StoredRecord<RefreshFamilies>,
) -> Result<Option<ActiveRefreshToken>, AbortError> {
    let subject = grant::validate(read, realm, family.row.grant()?, AccessMethod::RefreshToken)?;
    Ok(subject.ok().map(|(client, subject)| ActiveRefreshToken { family, client, subject }))
}

/// Finds the active refresh token of a grant.
pub(crate) fn find_by_grant(
    read: &dyn Read,
    realm: &RealmId,
    id: GrantId,
) -> Result<Option<ActiveRefreshToken>, AbortError> {
    let family = read.get::<RefreshFamilies>(&(realm.clone(), id))?;
    Ok(family.map(|family| validate_family(read, realm, family)).transpose()?.flatten())
}

/// Lists the active families that a user granted, excluding those from token exchange.
pub(crate) fn list_for_user(
    read: &dyn Read,
    realm: &RealmId,
    user: UserId,
) -> Result<Vec<ActiveRefreshToken>, AbortError> {
    let families = read.all::<FamiliesOfUser>(&(realm.clone(), user))?;
    families.into_iter().filter_map(|family| validate_family(read, realm, family).transpose()).collect()
}

/// Lists at most `limit` families, ordered by grant ID and starting after `after`, and never more than [`MAX_PAGE`].
/// Their grants may no longer be valid.
pub(crate) fn list(
    view: &View<'_>,
    realm: &RealmId,
    after: Option<GrantId>,
    limit: usize,
) -> Result<Vec<StoredRecord<RefreshFamilies>>, AbortError> {
    view.scan::<RefreshFamilies>(realm, after.map(|id| (realm.clone(), id)).as_ref(), limit.min(MAX_PAGE))
}
