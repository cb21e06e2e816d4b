//! The administrative roles, and the kinds of holder that can have one.

use std::fmt;

use raft_store_core::{AbortError, Key, KeyReader, KeyWriter};

use crate::ids::{GroupId, UserId};
use crate::users::group::ROOT;

/// An administrative role. [`crate::access`] decides what it permits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Role {
    /// May do everything in the realm that is not reserved for operators.
    Administrator,
    /// May read everything except the audit log.
    Reader,
    /// May read everything, including the audit log.
    Auditor,
    /// May create, update and approve users, help with their passwords, and manage groups.
    UserAdministrator,
    /// May manage clients.
    ClientAdministrator,
    /// May manage this group and all its descendants.
    Manager(GroupId),
}

/// An error from parsing a role: the name is unknown, or the group is missing or not allowed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ParseRoleError {
    /// No role has this name.
    #[error(
        "no such role: expected administrator, reader, auditor, people-administrator, client-administrator or manager"
    )]
    UnknownName,
    /// The manager role was given without a group.
    #[error("the manager role needs a group to manage")]
    MissingGroup,
    /// A group was given for a role that applies to the whole realm.
    #[error("only the manager role takes a group: this role applies to the whole realm")]
    UnexpectedGroup,
}

impl Role {
    /// Returns the role with this name. `group` is the group that a manager manages.
    ///
    /// # Errors
    /// See [`ParseRoleError`].
    pub fn from_name(name: &str, group: Option<GroupId>) -> Result<Self, ParseRoleError> {
        let role = match (name, group) {
            ("manager", Some(group)) => return Ok(Self::Manager(group)),
            ("manager", None) => return Err(ParseRoleError::MissingGroup),
            ("administrator", _) => Self::Administrator,
            ("reader", _) => Self::Reader,
            ("auditor", _) => Self::Auditor,
            ("people-administrator", _) => Self::UserAdministrator,
            ("client-administrator", _) => Self::ClientAdministrator,
            _ => return Err(ParseRoleError::UnknownName),
        };
        if group.is_some() { Err(ParseRoleError::UnexpectedGroup) } else { Ok(role) }
    }

    /// Returns the role's name, which is the same for the managers of all groups.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Administrator => "administrator",
            Self::Reader => "reader",
            Self::Auditor => "auditor",
            Self::UserAdministrator => "people-administrator",
            Self::ClientAdministrator => "client-administrator",
            Self::Manager(_) => "manager",
        }
    }

    /// Returns the managed group, for a manager role.
    #[must_use]
    pub const fn group(self) -> Option<GroupId> {
        match self {
            Self::Manager(group) => Some(group),
            _ => None,
        }
    }

    /// Parses a role as audit events record it, which is its `Display` form.
    pub(crate) fn from_audit_text(text: &str) -> Option<Self> {
        let (name, group) = text.split_once(':').map_or((text, None), |(name, group)| (name, Some(group)));
        let group = group.map(GroupId::parse).transpose().ok()?;
        Self::from_name(name, group).ok()
    }

    /// Returns the number that represents the role in storage keys. It must never change.
    const fn to_stored(self) -> u8 {
        match self {
            Self::Administrator => 1,
            Self::Reader => 2,
            Self::Auditor => 3,
            Self::UserAdministrator => 4,
            Self::ClientAdministrator => 5,
            Self::Manager(_) => 6,
        }
    }
}

impl fmt::Display for Role {
    /// Formats the role as audit events record it: `reader`, or `manager:` followed by the group's ID.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())?;
        self.group().map_or(Ok(()), |group| write!(f, ":{group}"))
    }
}

impl Key for Role {
    fn write(&self, to: &mut KeyWriter) {
        (self.to_stored(), self.group().unwrap_or(ROOT)).write(to);
    }

    fn read(from: &mut KeyReader<'_>) -> Result<Self, AbortError> {
        Ok(match <(u8, GroupId)>::read(from)? {
            (1, _) => Self::Administrator,
            (2, _) => Self::Reader,
            (3, _) => Self::Auditor,
            (4, _) => Self::UserAdministrator,
            (5, _) => Self::ClientAdministrator,
            (6, group) => Self::Manager(group),
            _ => return Err(AbortError::corrupt("role")),
        })
    }
}

/// The user or group that has a role.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum RoleHolder {
    /// One user, who has the role directly.
    User(UserId),
    /// All members of a group.
    Group(GroupId),
}

impl RoleHolder {
    /// The key tag of user holders.
    pub(super) const USER: u8 = 1;
    /// The key tag of group holders.
    pub(crate) const GROUP: u8 = 2;
}

impl fmt::Display for RoleHolder {
    /// Formats the ID of the user or group.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::User(id) => id.fmt(f),
            Self::Group(id) => id.fmt(f),
        }
    }
}

impl Key for RoleHolder {
    fn write(&self, to: &mut KeyWriter) {
        match self {
            Self::User(id) => (Self::USER, *id).write(to),
            Self::Group(id) => (Self::GROUP, *id).write(to),
        }
    }

    fn read(from: &mut KeyReader<'_>) -> Result<Self, AbortError> {
        match <(u8, [u8; 16])>::read(from)? {
            (Self::USER, id) => Ok(Self::User(UserId(id))),
            (Self::GROUP, id) => Ok(Self::Group(GroupId(id))),
            _ => Err(AbortError::corrupt("role holder")),
        }
    }
}
