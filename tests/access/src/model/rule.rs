//! Rules: the settings and policies that only administrators may change, and the objects that they refer to.

use woad_identity::users::admin_role::{AnyRole, Role, RoleHolder};
use woad_identity::users::app_role::RoleName;
use woad_identity::{GroupId, UserId};

/// The target of a reference.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Object {
    User(UserId),
    Group(GroupId),
    Client(String),
    Source(String),
    AppRole(RoleName),
}

impl Object {
    /// Lists the objects without which a role assignment cannot exist.
    pub(crate) fn list_for_assignment(holder: RoleHolder, role: &AnyRole) -> Vec<Self> {
        let holder = match holder {
            RoleHolder::User(id) => Self::User(id),
            RoleHolder::Group(id) => Self::Group(id),
        };
        match role {
            AnyRole::Application(role) => vec![holder, Self::AppRole(role.clone())],
            AnyRole::Administrative(Role::Manager(group)) => vec![holder, Self::Group(*group)],
            AnyRole::Administrative(_) => vec![holder],
        }
    }
}

/// The users to whom a policy applies.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Condition {
    Everybody,
    User(UserId),
    Group(GroupId),
    AppRole(RoleName),
    /// The users who have the attribute [`Condition::ATTRIBUTE`].
    Attribute,
}

impl Condition {
    /// The name and value of the only attribute that the simulator uses.
    pub(crate) const ATTRIBUTE: (&str, &str) = ("site", "cern");

    /// Returns the first line of a Cedar file. The product never rewrites comments, so it preserves the author's
    /// intent.
    pub(crate) fn to_cedar_comment(&self) -> String {
        match self {
            Self::Everybody => "// everybody".into(),
            Self::User(id) => format!("// user {id}"),
            Self::Group(id) => format!("// group {id}"),
            Self::AppRole(role) => format!("// role {role}"),
            Self::Attribute => "// attribute".into(),
        }
    }

    pub(super) fn from_cedar_comment(file: &str) -> Option<Self> {
        Some(match file.lines().next()?.split(' ').collect::<Vec<_>>()[..] {
            ["//", "everybody"] => Self::Everybody,
            ["//", "user", id] => Self::User(UserId::parse(id).ok()?),
            ["//", "group", id] => Self::Group(GroupId::parse(id).ok()?),
            ["//", "role", role] => Self::AppRole(RoleName::parse(role).ok()?),
            ["//", "attribute"] => Self::Attribute,
            _ => return None,
        })
    }

    fn target(&self) -> Option<Object> {
        match self {
            Self::Everybody | Self::Attribute => None,
            Self::User(id) => Some(Object::User(*id)),
            Self::Group(id) => Some(Object::Group(*id)),
            Self::AppRole(role) => Some(Object::AppRole(role.clone())),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Rule {
    /// A policy for one scope or, with `None`, for all.
    ScopePolicy {
        id: u64,
        denies: bool,
        condition: Condition,
        scope: Option<String>,
    },
    Cedar {
        client: String,
        denies: bool,
        condition: Condition,
    },
    /// A policy for the exchange of `origin`'s tokens by `destination`. `None` stands for any client.
    Exchange {
        id: u64,
        denies: bool,
        origin: Option<String>,
        destination: Option<String>,
    },
    AppRole(RoleName),
    NeedsApproval(RoleName),
    /// The first role includes the second.
    Includes(RoleName, RoleName),
    /// The first client's tokens may carry the user's roles in the second.
    RoleAudience(String, String),
    /// The restricted client admits these users.
    ClientAccess(String, Condition),
    DefaultGroup(GroupId),
    RegistrationGroup(GroupId),
    MfaGroup(GroupId),
    /// The identity source may add its users to the group.
    SourceGroup(String, GroupId),
    /// The first identity source may take over the users of the second, or of `local`.
    MoveFrom(String, String),
    LocalPasswords(String),
    /// A setting waits for a group with this name.
    UnresolvedGroup(String),
    Setting(&'static str, String),
}

impl Rule {
    /// Lists the objects that the rule refers to.
    pub(crate) fn targets(&self) -> Vec<Object> {
        let client = |id: &str| Object::Client(id.to_owned());
        let role = |role: &RoleName| Object::AppRole(role.clone());
        let source = |id: &str| Object::Source(id.to_owned());
        match self {
            Self::ScopePolicy { condition, .. } => condition.target().into_iter().collect(),
            Self::Cedar { client: id, condition, .. } | Self::ClientAccess(id, condition) => {
                condition.target().into_iter().chain([client(id)]).collect()
            }
            Self::Exchange { origin, destination, .. } => {
                origin.iter().chain(destination).map(|id| client(id)).collect()
            }
            Self::AppRole(name) => vec![client(name.application())],
            Self::NeedsApproval(name) => vec![role(name)],
            Self::Includes(outer, inner) => vec![role(outer), role(inner)],
            Self::RoleAudience(id, audience) => vec![client(id), client(audience)],
            Self::DefaultGroup(id) | Self::RegistrationGroup(id) | Self::MfaGroup(id) => vec![Object::Group(*id)],
            Self::SourceGroup(id, group) => vec![source(id), Object::Group(*group)],
            Self::MoveFrom(id, from) => vec![source(id), source(from)],
            Self::LocalPasswords(id) => vec![source(id)],
            Self::UnresolvedGroup(_) | Self::Setting(..) => Vec::new(),
        }
    }
}
