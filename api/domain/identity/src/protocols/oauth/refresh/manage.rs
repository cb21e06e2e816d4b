//! Lists refresh tokens without their values, and revokes one.

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision, View};
use serde_json::json;

use super::record::{FamiliesOfUser, RefreshFamilies};
use super::validate::ActiveRefreshToken;
use crate::access::{self, Caller, Permission};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{RealmId, UserId};
use crate::tokens::grant;
use crate::tokens::token::{DelegatedSubject, GrantId};
use crate::users::access_blocker::AccessMethod;
use crate::{TxResult, fail};

/// Maximum number of families on one page of a listing.
pub const MAX_PAGE: usize = 200;

/// The grant has no refresh token.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("no such refresh token")]
pub struct RefreshTokenNotFoundError;

impl ClassifiedError for RefreshTokenNotFoundError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        (ErrorClass::NotFound, "no-such-token")
    }
}

/// Validates a family. Returns `None` if its grant is no longer valid.
pub(crate) fn validate_family(
    read: &impl Read,
    realm: &RealmId,
    family: StoredRecord<RefreshFamilies>,
) -> Result<Option<ActiveRefreshToken>, AbortError> {
    let subject = grant::validate(read, realm, family.row.grant()?, AccessMethod::RefreshToken)?;
    Ok(subject.ok().map(|(client, subject)| ActiveRefreshToken { family, client, subject }))
}

/// Finds the active refresh token of a grant.
pub(crate) fn find_by_grant(
    read: &impl Read,
    realm: &RealmId,
    id: GrantId,
) -> Result<Option<ActiveRefreshToken>, AbortError> {
    let family = read.get::<RefreshFamilies>(&(realm.clone(), id))?;
    Ok(family.map(|family| validate_family(read, realm, family)).transpose()?.flatten())
}

/// Lists the active families that a user granted, excluding those from token exchange.
pub(crate) fn list_for_user(
    read: &impl Read,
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

/// Revokes a refresh token and the access tokens of its grant. No replica accepts them once this is committed. Users
/// may revoke tokens of which they are the subject.
///
/// # Errors
/// Inner error: the refresh token does not exist.
pub fn revoke_by_id(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: GrantId,
    caller: &Caller,
) -> TxResult<(), RefreshTokenNotFoundError> {
    let family = tx.get::<RefreshFamilies>(&(realm.clone(), id))?;
    let grant = family.as_ref().map(|family| family.row.grant()).transpose()?;
    let subject = grant.map(crate::tokens::grant::Grant::subject).transpose()?;
    let permission = if let Some(DelegatedSubject::User(user)) = &subject {
        Permission::ManageSessions(*user)
    } else {
        Permission::Administer
    };
    let write_access = access::authorize(tx, realm, caller, permission)?;
    let (Some(grant), Some(subject)) = (grant, subject) else { return fail(RefreshTokenNotFoundError) };
    grant::revoke(tx, realm, id)?;
    let changes = json!({"client": grant.client_id, "user": subject.to_string()});
    write_access.record_event(tx, "refresh.revoke", &id.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(())))
}
