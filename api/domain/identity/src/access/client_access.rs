//! Decides who may use a restricted client, directly or as the audience of another client's token (ADR 0067).

use std::fmt;

use raft_store_core::{AbortError, Read, StoredRecord, Timestamp};

use crate::RecordKey;
use crate::authentication::sign_in_rule::RuleDecision;
use crate::clients::client::{self, Clients, registration};
use crate::ids::UserId;
use crate::mutant::Mutant;
use crate::users::access_blocker::{self, AccessMethod};
use crate::users::app_role::CatalogueCache;
use crate::users::{group, user};

/// The end of access that does not expire.
pub(crate) const NO_EXPIRY: Timestamp = Timestamp(u64::MAX);

/// The party whose access is checked.
#[derive(Clone, Copy, Debug)]
pub enum AccessSubject<'a> {
    /// A user, with all their groups and roles.
    User(UserId),
    /// A user whose token is limited to the groups with these full names, and has no roles.
    LimitedUser(UserId, &'a [String]),
    /// A client that acts for itself. If users control it, all of its owners need access to the other clients.
    Client(&'a StoredRecord<Clients>),
}

/// A restricted client, or a sign-in rule, does not admit the subject.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub struct ClientAccessDenial {
    /// The client that denies access, which may be an audience. For a rule of the realm, it is the requesting client.
    pub client: Box<StoredRecord<Clients>>,
    /// The rule that denies access; `None` if the client's access lists do.
    pub rule: Option<Box<RuleDecision>>,
}

impl fmt::Display for ClientAccessDenial {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.rule {
            Some(decision) => decision.fmt(f),
            None => {
                write!(f, "access to the client {} is restricted to certain groups and roles", self.client.client_id())
            }
        }
    }
}

/// Checks that a subject may use a client and every client among the audiences. Returns when that access expires.
///
/// # Errors
/// Inner error: the first client that denies access. Outer error: when storage fails.
pub fn check_client_access(
    read: &dyn Read,
    client: &StoredRecord<Clients>,
    audiences: &[String],
    subject: AccessSubject<'_>,
) -> Result<Result<Timestamp, ClientAccessDenial>, AbortError> {
    if let AccessSubject::Client(service) = subject
        && !service.row.is_controlled_by_users()
    {
        return Ok(Ok(NO_EXPIRY));
    }
    let audiences = if Mutant::AudienceAccessIgnored.is_active() { &[] } else { audiences };
    let audience_clients = client::load_audiences(read, client, audiences)?;
    let mut earliest = NO_EXPIRY;
    for target in std::iter::once(client).chain(&audience_clients).filter(|target| target.row.restrict_access) {
        let expiry = match subject {
            AccessSubject::User(user) => {
                find_group_access(read, target, user, None)?.max(find_role_access(read, target, user)?)
            }
            AccessSubject::LimitedUser(user, groups) => find_group_access(read, target, user, Some(groups))?,
            AccessSubject::Client(service) => find_owner_access(read, target, service)?,
        };
        let Some(expiry) = expiry else {
            return Ok(Err(ClientAccessDenial { client: Box::new(target.clone()), rule: None }));
        };
        earliest = earliest.min(expiry);
    }
    Ok(Ok(earliest))
}

const fn to_expiry(expires_ms: u64) -> Timestamp {
    if expires_ms == 0 { NO_EXPIRY } else { Timestamp(expires_ms) }
}

/// Returns when the last of the user's memberships in the access groups expires, or `None` if they have none.
fn find_group_access(
    read: &dyn Read,
    target: &StoredRecord<Clients>,
    user: UserId,
    limit: Option<&[String]>,
) -> Result<Option<Timestamp>, AbortError> {
    let listed: Vec<_> = target.row.access_group_ids().collect();
    if listed.is_empty() {
        return Ok(None);
    }
    let mut groups = group::effective_groups(read, target.realm_id(), user)?;
    groups.retain(|group| listed.contains(&group.id) && limit.is_none_or(|names| names.contains(&group.full_name)));
    Ok(groups.iter().map(|group| to_expiry(group.expires_ms)).max())
}

/// Returns when the last of the user's access roles expires, or `None` if they have none.
fn find_role_access(
    read: &dyn Read,
    target: &StoredRecord<Clients>,
    user: UserId,
) -> Result<Option<Timestamp>, AbortError> {
    if target.row.access_roles.is_empty() {
        return Ok(None);
    }
    let is_target = |application: &str| application == target.client_id().as_str();
    let mut roles = CatalogueCache::new(read, target.realm_id()).effective_roles(user, &is_target)?;
    roles.retain(|held| target.row.access_roles.iter().any(|name| name == held.role.name()));
    Ok(roles.iter().map(|held| to_expiry(held.expires_ms)).max())
}

/// Returns when the first owner of `service` loses access, or `None` if it has no owners or one of them lacks access.
fn find_owner_access(
    read: &dyn Read,
    target: &StoredRecord<Clients>,
    service: &StoredRecord<Clients>,
) -> Result<Option<Timestamp>, AbortError> {
    if service.key == target.key {
        return Ok(Some(NO_EXPIRY));
    }
    let mut expiries = Vec::new();
    for id in registration::list_accountable_owners(read, service.realm_id(), service.client_id())? {
        let Some(owner) = user::get(read, service.realm_id(), id)? else { return Ok(None) };
        if access_blocker::find(read, &owner, AccessMethod::AccessToken)?.is_some() {
            return Ok(None);
        }
        let Ok(expiry) = check_client_access(read, target, &[], AccessSubject::User(id))? else { return Ok(None) };
        expiries.push(expiry);
    }
    Ok(expiries.into_iter().min())
}
