//! The roles that there are, and who can have one.

use std::fmt;

use raft_store_core::{Abort, Key, KeyReader, KeyWriter};

use crate::group::ROOT;
use crate::ids::{GroupId, UserId};

/// A role. What it gives is decided in [`crate::access`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Role {
    /// Everything in the realm that is not left to operators.
    Administrator,
    /// To see everything but the history.
    Reader,
    /// To see everything, and the history.
    Auditor,
    /// To make, change and approve people, to help with their passwords, and to manage groups.
    PeopleAdministrator,
    /// To manage clients.
    ClientAdministrator,
    /// To manage this group, and all below it.
    Manager(GroupId),
}

/// There is no such role, or a group is missing or too much.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum UnknownRole {
    /// No role is called so.
    #[error(
        "no such role: there are administrator, reader, auditor, people-administrator, client-administrator and manager"
    )]
    Name,
    /// A manager manages a group.
    #[error("a manager needs the group to manage")]
    NoGroup,
    /// All other roles are for the whole realm.
    #[error("only managers have a group to manage: this role is for the whole realm")]
    Group,
}

impl Role {
    /// The role of this name. `group` is the one that a manager manages.
    ///
    /// # Errors
    /// See [`UnknownRole`].
    pub fn by_name(name: &str, group: Option<GroupId>) -> Result<Self, UnknownRole> {
        let role = match (name, group) {
            ("manager", Some(group)) => return Ok(Self::Manager(group)),
            ("manager", None) => return Err(UnknownRole::NoGroup),
            ("administrator", _) => Self::Administrator,
            ("reader", _) => Self::Reader,
            ("auditor", _) => Self::Auditor,
            ("people-administrator", _) => Self::PeopleAdministrator,
            ("client-administrator", _) => Self::ClientAdministrator,
            _ => return Err(UnknownRole::Name),
        };
        if group.is_some() { Err(UnknownRole::Group) } else { Ok(role) }
    }

    /// Its name. Managers of all groups have the same.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Administrator => "administrator",
            Self::Reader => "reader",
            Self::Auditor => "auditor",
            Self::PeopleAdministrator => "people-administrator",
            Self::ClientAdministrator => "client-administrator",
            Self::Manager(_) => "manager",
        }
    }

    /// The group that a manager manages.
    #[must_use]
    pub const fn group(self) -> Option<GroupId> {
        match self {
            Self::Manager(group) => Some(group),
            _ => None,
        }
    }

    /// Reads what an audit event says of a role: see its `Display`.
    pub(crate) fn of_event(text: &str) -> Option<Self> {
        let (name, group) = text.split_once(':').map_or((text, None), |(name, group)| (name, Some(group)));
        let group = group.map(GroupId::parse).transpose().ok()?;
        Self::by_name(name, group).ok()
    }

    /// Its number in keys, which never changes.
    const fn stored(self) -> u8 {
        match self {
            Self::Administrator => 1,
            Self::Reader => 2,
            Self::Auditor => 3,
            Self::PeopleAdministrator => 4,
            Self::ClientAdministrator => 5,
            Self::Manager(_) => 6,
        }
    }
}

impl fmt::Display for Role {
    /// As audit events have it: `reader`, or `manager:` and the group's id.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())?;
        self.group().map_or(Ok(()), |group| write!(f, ":{group}"))
    }
}

impl Key for Role {
    fn write(&self, to: &mut KeyWriter) {
        (self.stored(), self.group().unwrap_or(ROOT)).write(to);
    }

    fn read(from: &mut KeyReader<'_>) -> Result<Self, Abort> {
        Ok(match <(u8, GroupId)>::read(from)? {
            (1, _) => Self::Administrator,
            (2, _) => Self::Reader,
            (3, _) => Self::Auditor,
            (4, _) => Self::PeopleAdministrator,
            (5, _) => Self::ClientAdministrator,
            (6, group) => Self::Manager(group),
            _ => return Err(Abort::corrupt("role")),
        })
    }
}

/// Who has a role.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Holder {
    /// A person.
    Person(UserId),
    /// Everybody who is in the group.
    Group(GroupId),
}

impl Holder {
    /// The number of all people in keys.
    pub(super) const PERSON: u8 = 1;
    /// The number of all groups in keys.
    pub(crate) const GROUP: u8 = 2;
}

impl fmt::Display for Holder {
    /// The id of the person or group.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Person(id) => id.fmt(f),
            Self::Group(id) => id.fmt(f),
        }
    }
}

impl Key for Holder {
    fn write(&self, to: &mut KeyWriter) {
        match self {
            Self::Person(id) => (Self::PERSON, *id).write(to),
            Self::Group(id) => (Self::GROUP, *id).write(to),
        }
    }

    fn read(from: &mut KeyReader<'_>) -> Result<Self, Abort> {
        match <(u8, [u8; 16])>::read(from)? {
            (Self::PERSON, id) => Ok(Self::Person(UserId(id))),
            (Self::GROUP, id) => Ok(Self::Group(GroupId(id))),
            _ => Err(Abort::corrupt("holder of a role")),
        }
    }
}
