//! People, groups and clients that a request names, and the rights that every function asks for.

use raft_store_core::{Abort, Level, Read, Stored};
use woad_identity::access::{self, Allowed, Right};
use woad_identity::client::Clients;
use woad_identity::role::Holder;
use woad_identity::text::{one_line, trimmed};
use woad_identity::user::Users;
use woad_identity::{Caller, ClientId, GroupId, RealmId, UserId, domain};

use crate::refused::{Done, Refused};

/// Characters of what was asked for that an error repeats.
const QUOTED: usize = 100;

/// Shortens caller-supplied text to one line, for use in an error message.
#[must_use]
pub fn quoted(text: &str) -> String {
    one_line(text, QUOTED)
}

/// Requires a right, and a cluster that has these tables.
pub fn may<'a>(read: &impl Read, realm: &'a RealmId, caller: &'a Caller, right: Right) -> Done<Allowed<'a>> {
    let allowed = access::may(read, realm, caller, right)?;
    if read.level() < Level::PEOPLE { Refused::TooEarly.stop() } else { Ok(allowed) }
}

/// Whether the caller has a right that is not one over a person.
pub fn has(read: &impl Read, realm: &RealmId, caller: &Caller, right: Right) -> Result<bool, Abort> {
    Ok(access::which(read, realm, caller, &[right])? == [true])
}

/// By id or user name.
pub(crate) fn user(read: &impl Read, realm: &RealmId, text: &str) -> Done<Stored<Users>> {
    let found = match UserId::parse(trimmed(text)) {
        Ok(id) => domain::user::get(read, realm, id)?,
        Err(_) => domain::user::by_name(read, realm, trimmed(text))?,
    };
    Ok(found.ok_or_else(|| Refused::NoUser(quoted(text)))?)
}

/// By id or full name.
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

/// The person or the group that a request names, by id or by name. For whoever may see the realm.
pub fn holder(read: &impl Read, realm: &RealmId, named: (Option<&str>, Option<&str>), caller: &Caller) -> Done<Holder> {
    access::may(read, realm, caller, Right::ReadRealm)?;
    match named {
        (Some(text), None) => Ok(Holder::Person(user(read, realm, text)?.key.1)),
        (None, Some(text)) => Ok(Holder::Group(group(read, realm, text)?)),
        _ => Refused::field("user", "name a user or a group, and not both").stop(),
    }
}

/// A person's user name or a group's full name; `None`: they are gone.
pub(crate) fn name_of(read: &impl Read, realm: &RealmId, holder: Holder) -> Result<Option<String>, Abort> {
    match holder {
        Holder::Person(id) => Ok(domain::user::get(read, realm, id)?.map(|person| person.row.user_name)),
        Holder::Group(id) => domain::group::full_name(read, realm, id),
    }
}

/// `user` or `group`.
pub(crate) const fn kind_of(holder: Holder) -> &'static str {
    match holder {
        Holder::Person(_) => "user",
        Holder::Group(_) => "group",
    }
}

/// An id as records keep it.
#[must_use]
pub fn id(bytes: &[u8]) -> Option<[u8; 16]> {
    bytes.try_into().ok()
}
