//! Lists refresh tokens without their values, and revokes one.

use raft_store_core::{Abort, Read, Stored, Tx, TxDecision, View};
use serde_json::json;

use super::look::LiveRefresh;
use super::record::{FamiliesOfUser, RefreshFamilies};
use crate::access::{self, Caller, Right};
use crate::domain_error::{Class, Refusal};
use crate::ids::{RealmId, UserId};
use crate::obstacle::Way;
use crate::token::{About, GrantId};
use crate::{Decided, grant, refuse};

/// Maximum number of families on one page of a listing.
pub const MAX_PAGE: usize = 200;

/// The grant has no refresh token.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("no such refresh token")]
pub struct NoSuchRefreshToken;

impl Refusal for NoSuchRefreshToken {
    fn kind(&self) -> (Class, &'static str) {
        (Class::NotFound, "no-such-token")
    }
}

/// Validates a family. Returns `None` if its grant is no longer valid.
pub(crate) fn live(
    read: &impl Read,
    realm: &RealmId,
    family: Stored<RefreshFamilies>,
) -> Result<Option<LiveRefresh>, Abort> {
    let behind = grant::behind(read, realm, family.row.grant()?, Way::RefreshToken)?;
    Ok(behind.ok().map(|(client, behind)| LiveRefresh { family, client, behind }))
}

/// Finds the active refresh token of a grant.
pub(crate) fn one(read: &impl Read, realm: &RealmId, id: GrantId) -> Result<Option<LiveRefresh>, Abort> {
    let family = read.get::<RefreshFamilies>(&(realm.clone(), id))?;
    Ok(family.map(|family| live(read, realm, family)).transpose()?.flatten())
}

/// Lists the active families that a user granted, excluding those from token exchange.
pub(crate) fn of_user(read: &impl Read, realm: &RealmId, user: UserId) -> Result<Vec<LiveRefresh>, Abort> {
    let all = read.all::<FamiliesOfUser>(&(realm.clone(), user))?;
    all.into_iter().filter_map(|family| live(read, realm, family).transpose()).collect()
}

/// Lists at most `limit` families, ordered by grant ID and starting after `after`, and never more than [`MAX_PAGE`].
/// Their grants may no longer be valid.
pub(crate) fn list(
    view: &View<'_>,
    realm: &RealmId,
    after: Option<GrantId>,
    limit: usize,
) -> Result<Vec<Stored<RefreshFamilies>>, Abort> {
    view.scan::<RefreshFamilies>(realm, after.map(|id| (realm.clone(), id)).as_ref(), limit.min(MAX_PAGE))
}

/// Revokes a refresh token and the access tokens of its grant. No replica accepts them once this is committed. Users
/// may revoke tokens of which they are the subject.
///
/// # Errors
/// Inner: the refresh token does not exist.
pub fn end(tx: &mut Tx<'_>, realm: &RealmId, id: GrantId, caller: &Caller) -> Decided<(), NoSuchRefreshToken> {
    let family = tx.get::<RefreshFamilies>(&(realm.clone(), id))?;
    let held = family.as_ref().map(|family| family.row.grant()).transpose()?;
    let about = held.map(crate::grant::Grant::about).transpose()?;
    let right = if let Some(About::Person(user)) = &about { Right::ActFor(*user) } else { Right::Administer };
    let allowed = access::may(tx, realm, caller, right)?;
    let (Some(held), Some(about)) = (held, about) else { return refuse(NoSuchRefreshToken) };
    grant::end(tx, realm, id)?;
    let changes = json!({"client": held.client_id, "user": about.to_string()});
    allowed.record(tx, "refresh.revoke", &id.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(())))
}
