//! Resolves the users, groups and clients that a request refers to, and checks the caller's permissions.

use raft_store_core::{AbortError, ClusterLevel, Read, StoredRecord};
use woad_identity::access::{self, Permission, WriteAccess};
use woad_identity::clients::client::Clients;
use woad_identity::text::{to_single_line, trim};
use woad_identity::users::admin_role::RoleHolder;
use woad_identity::users::user::Users;
use woad_identity::{Caller, ClientId, GroupId, RealmId, UserId, unchecked};

use crate::error::{AuthorizationError, AuthorizationResult};

/// Maximum number of characters of request input that an error repeats.
const MAX_QUOTED_CHARS: usize = 100;

/// Shortens caller-supplied text to one line, for use in an error message.
#[must_use]
pub fn truncate_for_error(text: &str) -> String {
    to_single_line(text, MAX_QUOTED_CHARS)
}

/// Checks that the caller has a permission, and that the cluster level supports this crate's tables.
pub fn authorize<'a>(
    read: &dyn Read,
    realm: &'a RealmId,
    caller: &'a Caller,
    permission: Permission,
) -> AuthorizationResult<WriteAccess<'a>> {
    let write_access = access::authorize(read, realm, caller, permission)?;
    if read.level() < ClusterLevel::RELEASE_0_3 {
        AuthorizationError::UpgradeNotFinalised.into_result()
    } else {
        Ok(write_access)
    }
}

/// Returns whether the caller has a permission. Not for permissions over a specific user.
pub fn has_permission(
    read: &dyn Read,
    realm: &RealmId,
    caller: &Caller,
    permission: Permission,
) -> Result<bool, AbortError> {
    Ok(access::check_permissions(read, realm, caller, &[permission])? == [true])
}

/// Finds a user by ID or user name.
pub(crate) fn user(read: &dyn Read, realm: &RealmId, text: &str) -> AuthorizationResult<StoredRecord<Users>> {
    let user = match UserId::parse(trim(text)) {
        Ok(id) => unchecked::user::get(read, realm, id)?,
        Err(_) => unchecked::user::find_by_name(read, realm, trim(text))?,
    };
    Ok(user.ok_or_else(|| AuthorizationError::UserNotFound(truncate_for_error(text)))?)
}

/// Finds a group by ID or full name.
pub fn group(read: &dyn Read, realm: &RealmId, text: &str) -> AuthorizationResult<GroupId> {
    let group = match GroupId::parse(trim(text)) {
        Ok(id) => unchecked::group::get(read, realm, id)?,
        Err(_) => unchecked::group::find_by_full_name(read, realm, trim(text).trim_matches('/'))?,
    };
    Ok(group.ok_or_else(|| AuthorizationError::GroupNotFound(truncate_for_error(text)))?.key.1)
}

/// Finds a client by its ID.
pub fn client(read: &dyn Read, realm: &RealmId, text: &str) -> AuthorizationResult<StoredRecord<Clients>> {
    let client = ClientId::parse(trim(text)).ok().map(|id| unchecked::client::get(read, realm, &id)).transpose()?;
    Ok(client.flatten().ok_or_else(|| AuthorizationError::ClientNotFound(truncate_for_error(text)))?)
}

/// Resolves the user or group that a request specifies by ID or name. Requires permission to read the realm.
pub fn resolve_holder(
    read: &dyn Read,
    realm: &RealmId,
    user_ref: Option<&str>,
    group_ref: Option<&str>,
    caller: &Caller,
) -> AuthorizationResult<RoleHolder> {
    access::authorize(read, realm, caller, Permission::ReadRealm)?;
    match (user_ref, group_ref) {
        (Some(text), None) => Ok(RoleHolder::User(user(read, realm, text)?.key.1)),
        (None, Some(text)) => Ok(RoleHolder::Group(group(read, realm, text)?)),
        _ => AuthorizationError::invalid_field("user", "specify either a user or a group").into_result(),
    }
}

/// Returns a user's user name or a group's full name, or `None` if the holder no longer exists.
pub(crate) fn holder_name(read: &dyn Read, realm: &RealmId, holder: RoleHolder) -> Result<Option<String>, AbortError> {
    match holder {
        RoleHolder::User(id) => Ok(unchecked::user::get(read, realm, id)?.map(|user| user.row.user_name)),
        RoleHolder::Group(id) => unchecked::group::full_name(read, realm, id),
    }
}

/// Returns `user` or `group`.
pub(crate) const fn holder_kind(holder: RoleHolder) -> &'static str {
    match holder {
        RoleHolder::User(_) => "user",
        RoleHolder::Group(_) => "group",
    }
}

/// Converts the bytes of an ID in a stored record to an array.
#[must_use]
pub fn id_from_bytes(bytes: &[u8]) -> Option<[u8; 16]> {
    bytes.try_into().ok()
}
