//! Checks whether a grant is still valid.

use raft_store_core::{AbortError, Read, Revision, StoredRecord};

use super::Grant;
use crate::RecordKey as _;
use crate::clients::client::{self, ClientNotBefore, Clients};
use crate::ids::{ClientId, RealmId, UserId};
use crate::realms::realm::RealmNotBefore;
use crate::restore;
use crate::tokens::token::{ConsentNotBefore, DelegatedSubject};
use crate::users::access_blocker::{self, AccessMethod, UserBlockedError};
use crate::users::user::{self, UserNotBefore, Users};

/// The reason a grant is no longer valid, for logging. Clients learn the reason only for [`Self::UserBlocked`].
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InactiveGrantReason {
    /// The grant was created after the point to which the cluster was restored.
    #[error("grant created after the restore point")]
    AfterRestorePoint,
    /// All of the realm's grants up to some time were revoked.
    #[error("the realm's grants were revoked")]
    RealmRevoked,
    /// All of the client's grants up to some time were revoked.
    #[error("the client's grants were revoked")]
    ClientRevoked,
    /// All of the user's grants up to some time were revoked, by suspension, deletion or a password change.
    #[error("the user's grants were revoked")]
    UserRevoked,
    /// The user revoked their consent.
    #[error("consent was revoked")]
    ConsentRevoked,
    /// The client was deleted.
    #[error("the grant's client no longer exists")]
    ClientNotFound,
    /// The client that is the grant's subject was deleted or suspended, or its tokens were revoked.
    #[error("the grant's service no longer exists or is suspended, or its tokens were revoked")]
    SubjectClientInactive,
    /// The user was deleted.
    #[error("the grant's user no longer exists")]
    UserNotFound,
    /// An access blocker applies to the user.
    #[error(transparent)]
    UserBlocked(#[from] UserBlockedError),
}

/// The subject of a valid grant's tokens.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum GrantSubject {
    /// The user on whose behalf the client acts.
    User(Box<StoredRecord<Users>>),
    /// A client whose token was exchanged.
    Client(ClientId),
}

/// The client and user of a valid user grant, read from one consistent view of the store.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ActiveUserGrant {
    /// The client that holds the grant.
    pub client: StoredRecord<Clients>,
    /// The user on whose behalf the client acts.
    pub user: StoredRecord<Users>,
}

/// Validates a grant whose subject must be a user. `method` is the access method by which it is used.
///
/// # Errors
/// Inner error: see [`InactiveGrantReason`]. Outer error: when storage fails.
pub fn validate_user_grant(
    read: &dyn Read,
    realm: &RealmId,
    grant: &Grant,
    method: AccessMethod,
) -> Result<Result<ActiveUserGrant, InactiveGrantReason>, AbortError> {
    match validate(read, realm, grant, method)? {
        Ok((client, GrantSubject::User(user))) => Ok(Ok(ActiveUserGrant { client, user: *user })),
        Ok((_, GrantSubject::Client(_))) => Err(AbortError::corrupt("grant without a user")),
        Err(reason) => Ok(Err(reason)),
    }
}

/// Validates a grant: it was not revoked, its client exists, and its subject exists and is not blocked. Whether the
/// client is disabled is not checked: such a client cannot authenticate anywhere, and its grants are valid again once
/// it is enabled.
///
/// # Errors
/// Inner error: see [`InactiveGrantReason`]. Outer error: when storage fails.
pub(crate) fn validate(
    read: &dyn Read,
    realm: &RealmId,
    grant: &Grant,
    method: AccessMethod,
) -> Result<Result<(StoredRecord<Clients>, GrantSubject), InactiveGrantReason>, AbortError> {
    let id = grant.client()?;
    let created = Revision(grant.created_revision);
    if !restore::is_revision_retained(read, created)? {
        return Ok(Err(InactiveGrantReason::AfterRestorePoint));
    }
    let is_revoked = |marker: Option<Revision>| marker.is_some_and(|not_before| created < not_before);
    if is_revoked(read.marker::<RealmNotBefore>(realm)?) {
        return Ok(Err(InactiveGrantReason::RealmRevoked));
    }
    let subject = match grant.subject()? {
        DelegatedSubject::User(user) => {
            validate_user(read, realm, user, &id, is_revoked, method)?.map(|user| GrantSubject::User(Box::new(user)))
        }
        DelegatedSubject::Client(subject_client) => {
            validate_subject_client(read, realm, subject_client, created, is_revoked)?.map(GrantSubject::Client)
        }
    };
    let subject = match subject {
        Ok(subject) => subject,
        Err(reason) => return Ok(Err(reason)),
    };
    if is_revoked(read.marker::<ClientNotBefore>(&(realm.clone(), id.clone()))?) {
        return Ok(Err(InactiveGrantReason::ClientRevoked));
    }
    Ok(match client::get(read, realm, &id)? {
        Some(client) => Ok((client, subject)),
        None => Err(InactiveGrantReason::ClientNotFound),
    })
}

/// Returns whether a grant can never be valid again, because a marker, a status change of its subject client or a
/// restore is newer. These are the checks of [`validate`] that depend on the grant's revision.
pub(crate) fn is_revoked(read: &dyn Read, realm: &RealmId, grant: &Grant) -> Result<bool, AbortError> {
    let (id, created) = (grant.client()?, Revision(grant.created_revision));
    let subject_not_before = match grant.subject()? {
        DelegatedSubject::User(user) => read
            .marker::<UserNotBefore>(&(realm.clone(), user))?
            .max(read.marker::<ConsentNotBefore>(&(realm.clone(), user, id.clone()))?),
        DelegatedSubject::Client(subject) => {
            let changed = client::get(read, realm, &subject)?.map(|client| client.row.status_changed_revision);
            let marker = read.marker::<ClientNotBefore>(&(realm.clone(), subject))?;
            marker.max(changed.map(|changed| Revision(changed + 1)))
        }
    };
    let not_before = subject_not_before
        .max(read.marker::<RealmNotBefore>(realm)?)
        .max(read.marker::<ClientNotBefore>(&(realm.clone(), id))?);
    Ok(not_before > Some(created) || !restore::is_revision_retained(read, created)?)
}

fn validate_user(
    read: &dyn Read,
    realm: &RealmId,
    user: UserId,
    client: &ClientId,
    is_revoked: impl Fn(Option<Revision>) -> bool,
    method: AccessMethod,
) -> Result<Result<StoredRecord<Users>, InactiveGrantReason>, AbortError> {
    let Some(user) = user::get(read, realm, user)? else { return Ok(Err(InactiveGrantReason::UserNotFound)) };
    if let Some(blocker) = access_blocker::find_for_existing_grant(read, &user, method)? {
        return Ok(Err(UserBlockedError::new(&user, blocker).into()));
    }
    if is_revoked(read.marker::<UserNotBefore>(&user.key)?) {
        return Ok(Err(InactiveGrantReason::UserRevoked));
    }
    if is_revoked(read.marker::<ConsentNotBefore>(&(realm.clone(), user.id(), client.clone()))?) {
        return Ok(Err(InactiveGrantReason::ConsentRevoked));
    }
    Ok(Ok(user))
}

fn validate_subject_client(
    read: &dyn Read,
    realm: &RealmId,
    subject_client: ClientId,
    created: Revision,
    is_revoked: impl Fn(Option<Revision>) -> bool,
) -> Result<Result<ClientId, InactiveGrantReason>, AbortError> {
    let key = (realm.clone(), subject_client);
    if is_revoked(read.marker::<ClientNotBefore>(&key)?) {
        return Ok(Err(InactiveGrantReason::SubjectClientInactive));
    }
    let is_active = match client::get(read, realm, &key.1)? {
        Some(client) => created.0 > client.row.status_changed_revision && client.row.is_usable(read, realm)?,
        None => false,
    };
    Ok(if is_active { Ok(key.1) } else { Err(InactiveGrantReason::SubjectClientInactive) })
}
