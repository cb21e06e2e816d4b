//! One stored reference: its referrer and its target.

use std::fmt;

use raft_store_core::TableId;

use super::declarations::{OnDelete, TargetKind, on_delete};
use crate::ids::{GroupId, UserId};
use crate::tables;
use crate::users::app_role::RoleName;

/// Maximum number of referrers that an error message lists.
const MAX_LISTED: usize = 20;

/// The object that a reference points to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ReferenceTarget {
    /// A user, by their ID.
    User(UserId),
    /// A group, by its ID.
    Group(GroupId),
    /// A group's full name that is not bound to an ID.
    GroupName(String),
    /// A client, by its ID.
    Client(String),
    /// An application role.
    Role(RoleName),
    /// A scope, by its name.
    Scope(String),
    /// An identity source, by its ID.
    IdentitySource(String),
}

impl ReferenceTarget {
    pub(super) const fn kind(&self) -> TargetKind {
        match self {
            Self::User(_) => TargetKind::User,
            Self::Group(_) | Self::GroupName(_) => TargetKind::Group,
            Self::Client(_) => TargetKind::Client,
            Self::Role(_) => TargetKind::Role,
            Self::Scope(_) => TargetKind::Scope,
            Self::IdentitySource(_) => TargetKind::IdentitySource,
        }
    }
}

impl fmt::Display for ReferenceTarget {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::User(id) => write!(f, "user {id}"),
            Self::Group(id) => write!(f, "group {id}"),
            Self::GroupName(name) => write!(f, "group {name}"),
            Self::Client(id) => write!(f, "client {id}"),
            Self::Role(role) => write!(f, "role {role}"),
            Self::Scope(scope) => write!(f, "scope {scope}"),
            Self::IdentitySource(id) => write!(f, "identity source {id}"),
        }
    }
}

/// The part of a realm's configuration that holds a reference.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the variant names are self-explanatory")]
pub enum ReferrerKind {
    RealmSetting,
    IdentitySource,
    PermittingScopePolicy,
    DenyingScopePolicy,
    ExchangePolicy,
    CedarPolicies,
    CustomClaim,
    SignInRule,
    Hook,
    Subscription,
    Organisation,
    Vo,
    Client,
    Role,
    RoleAssignment,
}

impl ReferrerKind {
    const fn table_and_label(self) -> (TableId, &'static str) {
        match self {
            Self::RealmSetting => (tables::REALMS, "realm setting"),
            Self::IdentitySource => (tables::IDENTITY_SOURCES, "identity source"),
            Self::PermittingScopePolicy | Self::DenyingScopePolicy => (tables::SCOPE_POLICIES, "scope policy"),
            Self::ExchangePolicy => (tables::EXCHANGE_POLICIES, "exchange policy"),
            Self::CedarPolicies => (tables::POLICY_FILES, "Cedar policies of client"),
            Self::CustomClaim => (tables::CLAIM_SETS, "custom claim"),
            Self::SignInRule => (tables::SIGN_IN_RULES, "sign-in rule"),
            Self::Hook => (tables::HOOKS, "hook"),
            Self::Subscription => (tables::SUBSCRIPTIONS, "event subscription"),
            Self::Organisation => (tables::ORGANISATIONS, "organisation"),
            Self::Vo => (tables::VOS, "VO"),
            Self::Client => (tables::CLIENTS, "client"),
            Self::Role => (tables::ROLE_CATALOGUES, "role"),
            Self::RoleAssignment => (tables::ROLE_ASSIGNMENTS, "assignment of role"),
        }
    }
}

/// A reference. It is displayed as its referrer: `identity source uni (group_map)`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reference {
    /// The kind of referrer.
    pub kind: ReferrerKind,
    /// The referrer's ID or name.
    pub name: String,
    /// The setting or file that holds the reference; empty if the whole referrer depends on the target.
    pub field: String,
    /// The object that the referrer depends on.
    pub target: ReferenceTarget,
}

impl Reference {
    pub(super) fn new(kind: ReferrerKind, name: &impl ToString, field: &str, target: ReferenceTarget) -> Self {
        Self { kind, name: name.to_string(), field: field.to_owned(), target }
    }

    /// Returns the effect of deleting the target.
    #[must_use]
    pub fn on_delete(&self) -> OnDelete {
        match (self.kind, self.target.kind()) {
            // A group's manager must not remove an administrator's denial by deleting the group and creating it again.
            (ReferrerKind::DenyingScopePolicy, TargetKind::Group) => OnDelete::Restrict,
            (kind, target) => on_delete(kind.table_and_label().0, target).unwrap_or(OnDelete::Restrict),
        }
    }

    /// Returns the referrer's name, followed by the field if there is one.
    #[must_use]
    pub fn location(&self) -> String {
        if self.field.is_empty() { self.name.clone() } else { format!("{} ({})", self.name, self.field) }
    }
}

impl fmt::Display for Reference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.kind.table_and_label().1, self.location())
    }
}

/// The references that prevent a change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Referrers(pub Vec<Reference>);

impl fmt::Display for Referrers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0.iter().take(MAX_LISTED).map(ToString::to_string).collect::<Vec<_>>().join(", "))?;
        match self.0.len().saturating_sub(MAX_LISTED) {
            0 => Ok(()),
            more => write!(f, " and {more} more"),
        }
    }
}
