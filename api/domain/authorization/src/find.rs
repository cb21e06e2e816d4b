//! Resolves the users, groups and clients that a request refers to, and checks the caller's permissions.

use raft_store_core::{Abort, Level, Read, Stored};
use woad_identity::access::{self, Allowed, Right};
use woad_identity::client::Clients;
use woad_identity::role::Holder;
use woad_identity::text::{one_line, trimmed};
use woad_identity::user::Users;
use woad_identity::{Caller, ClientId, GroupId, RealmId, UserId, domain};

use crate::refused::{Done, Refused};

/// Maximum number of characters of request input that an error repeats.
const QUOTED: usize = 100;

/// Shortens caller-supplied text to one line, for use in an error message.
#[must_use]
pub fn quoted(text: &str) -> String {
    one_line(text, QUOTED)
}

/// Checks that the caller has a permission, and that the cluster level supports this crate's tables.
pub fn may<'a>(read: &impl Read, realm: &'a RealmId, caller: &'a Caller, right: Right) -> Done<Allowed<'a>> {
    let allowed = access::may(read, realm, caller, right)?;
    if read.level() < Level::PEOPLE { Refused::TooEarly.stop() } else { Ok(allowed) }
}

/// Returns whether the caller has a permission. Not for permissions over a specific user.
pub fn has(read: &impl Read, realm: &RealmId, caller: &Caller, right: Right) -> Result<bool, Abort> {
    Ok(access::which(read, realm, caller, &[right])? == [true])
}

/// Finds a user by ID or user name.
pub(crate) fn user(read: &impl Read, realm: &RealmId, text: &str) -> Done<Stored<Users>> {
    let found = match UserId::parse(trimmed(text)) {
        Ok(id) => domain::user::get(read, realm, id)?,
        Err(_) => domain::user::by_name(read, realm, trimmed(text))?,
    };
    Ok(found.ok_or_else(|| Refused::NoUser(quoted(text)))?)
}

/// Finds a group by ID or full name.
pub fn group(read: &impl Read, realm: &RealmId, text: &str) -> Done<GroupId> {
    let found = match GroupId::parse(trimmed(text)) {
        Ok(id) => domain::group::get(read, realm, id)?,
        Err(_) => domain::group::by_full_name(read, realm, trimmed(text).trim_matches('/'))?,
    };
    Ok(found.ok_or_else(|| Refused::NoGroup(quoted(text)))?.key.1)
}

/// Finds a client by its ID.
pub fn client(read: &impl Read, realm: &RealmId, text: &str) -> Done<Stored<Clients>> {
    let found = ClientId::parse(trimmed(text)).ok().map(|id| domain::client::get(read, realm, &id)).transpose()?;
    Ok(found.flatten().ok_or_else(|| Refused::NoClient(quoted(text)))?)
}

/// Resolves the user or group that a request specifies by ID or name. Requires permission to read the realm.
pub fn holder(read: &impl Read, realm: &RealmId, named: (Option<&str>, Option<&str>), caller: &Caller) -> Done<Holder> {
    access::may(read, realm, caller, Right::ReadRealm)?;
    match named {
        (Some(text), None) => Ok(Holder::Person(user(read, realm, text)?.key.1)),
        (None, Some(text)) => Ok(Holder::Group(group(read, realm, text)?)),
        _ => Refused::field("user", "specify either a user or a group").stop(),
    }
}

/// Returns a user's user name or a group's full name, or `None` if the holder no longer exists.
pub(crate) fn name_of(read: &impl Read, realm: &RealmId, holder: Holder) -> Result<Option<String>, Abort> {
    match holder {
        Holder::Person(id) => Ok(domain::user::get(read, realm, id)?.map(|person| person.row.user_name)),
        Holder::Group(id) => domain::group::full_name(read, realm, id),
    }
}

/// Returns `user` or `group`.
pub(crate) const fn kind_of(holder: Holder) -> &'static str {
    match holder {
        Holder::Person(_) => "user",
        Holder::Group(_) => "group",
    }
}

/// Converts the bytes of an ID in a stored record to an array.
#[must_use]
pub fn id(bytes: &[u8]) -> Option<[u8; 16]> {
    bytes.try_into().ok()
}
