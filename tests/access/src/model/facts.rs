//! The state of a realm, as far as access depends on it.

use std::collections::{BTreeMap, BTreeSet};

use woad_identity::users::admin_role::{AnyRole, RoleHolder};
use woad_identity::users::app_role::RoleName;
use woad_identity::{GroupId, InvitationId, RequestId, UserId};

use super::rule::{Object, Rule};
use crate::script::Actor;

/// The time during which a membership or role applies, in ms. One that never ends has the end [`u64::MAX`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Period {
    pub(crate) start: u64,
    pub(crate) end: u64,
}

impl Period {
    pub(crate) const PERMANENT: Self = Self { start: 0, end: u64::MAX };

    pub(super) const fn from_stored(start: u64, end: u64) -> Self {
        Self { start, end: if end == 0 { u64::MAX } else { end } }
    }

    pub(crate) fn intersect(self, other: Self) -> Self {
        Self { start: self.start.max(other.start), end: self.end.min(other.end) }
    }

    pub(crate) fn contains(self, time: u64) -> bool {
        (self.start..self.end).contains(&time)
    }
}

/// Everything with which an account can be entered or recovered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Credentials {
    pub(crate) password: Option<Vec<u8>>,
    pub(crate) emails: Vec<String>,
    pub(crate) certificates: Vec<(String, String)>,
    pub(crate) linked_accounts: Vec<String>,
    pub(crate) has_app: bool,
    pub(crate) passkeys: Vec<Vec<u8>>,
}

impl Credentials {
    /// Returns whether these credentials include one that `other` lacks, or do without its second factor.
    pub(crate) fn is_weaker_than(&self, other: &Self) -> bool {
        fn has_more<T: PartialEq>(own: &[T], other: &[T]) -> bool {
            own.iter().any(|entry| !other.contains(entry))
        }
        has_more(self.password.as_slice(), other.password.as_slice())
            || has_more(&self.emails, &other.emails)
            || has_more(&self.certificates, &other.certificates)
            || has_more(&self.linked_accounts, &other.linked_accounts)
            || has_more(&self.passkeys, &other.passkeys)
            || (self.has_app && !other.has_app)
            || (other.has_factor() && !self.has_factor())
    }

    pub(crate) const fn has_factor(&self) -> bool {
        self.has_app || !self.passkeys.is_empty()
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "the conditions are independent")]
pub(crate) struct UserFacts {
    pub(crate) is_suspended: bool,
    pub(crate) end_time: u64,
    pub(crate) is_in_grace_period: bool,
    pub(crate) owes_aup_signature: bool,
    pub(crate) is_service_account: bool,
    pub(crate) source: Option<String>,
    /// Whether the identity source has disabled the user, or no longer lists them.
    pub(crate) is_removed_by_source: bool,
    /// When the identity source last authenticated the user.
    pub(crate) confirmed_at: u64,
    /// Whether an administrator or source set the attribute that policies test; `None` if the user lacks it.
    pub(crate) trusted_attribute: Option<bool>,
    pub(crate) credentials: Credentials,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct GroupFacts {
    pub(crate) parent: Option<GroupId>,
    /// The identity source that created the group; empty for a local group.
    pub(crate) source: String,
}

#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "the settings are independent")]
pub(crate) struct ClientFacts {
    pub(crate) is_enabled: bool,
    pub(crate) is_self_registered: bool,
    pub(crate) requires_mfa: bool,
    pub(crate) is_restricted: bool,
    pub(crate) has_client_credentials: bool,
    pub(crate) has_password_grant: bool,
    pub(crate) scopes: BTreeSet<String>,
    /// The scopes that the owners chose, and that their own access therefore limits.
    pub(crate) owner_scopes: BTreeSet<String>,
    pub(crate) owners: BTreeSet<UserId>,
    pub(crate) secrets_created_at: Vec<u64>,
    pub(crate) registration_token: Vec<u8>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct SourceFacts {
    pub(crate) is_enabled: bool,
    pub(crate) is_provider: bool,
    pub(crate) checks_passwords: bool,
    /// How long a sign-in at the source confirms a user, in ms; zero means indefinitely.
    pub(crate) confirmation_lifetime: u64,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct InvitationFacts {
    /// `None` if an operator issued the invitation.
    pub(crate) inviter: Option<UserId>,
    pub(crate) email: String,
    pub(crate) groups: Vec<GroupId>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct InvitationLinkFacts {
    /// `None` if an operator created the link.
    pub(crate) inviter: Option<UserId>,
    pub(crate) groups: Vec<GroupId>,
    pub(crate) remaining_uses: u32,
}

/// A snapshot of the realm. Users and groups are referred to by ID everywhere but in the two maps of names.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Facts {
    pub(crate) now: u64,
    pub(crate) user_names: BTreeMap<UserId, String>,
    /// Full names, such as `cms/ops`.
    pub(crate) group_names: BTreeMap<GroupId, String>,
    pub(crate) users: BTreeMap<UserId, UserFacts>,
    pub(crate) groups: BTreeMap<GroupId, GroupFacts>,
    pub(crate) clients: BTreeMap<String, ClientFacts>,
    pub(crate) sources: BTreeMap<String, SourceFacts>,
    pub(crate) memberships: BTreeMap<(UserId, GroupId), Period>,
    pub(crate) assignments: BTreeMap<(RoleHolder, AnyRole), Period>,
    /// The roles that await approval, each with the user who proposed it.
    pub(crate) proposals: BTreeMap<(RoleHolder, RoleName), Option<UserId>>,
    pub(crate) invitations: BTreeMap<InvitationId, InvitationFacts>,
    pub(crate) invitation_links: BTreeMap<InvitationId, InvitationLinkFacts>,
    /// The registration requests that were offered to an existing user, each with the user who made the offer.
    pub(crate) merge_offers: BTreeMap<RequestId, Option<UserId>>,
    pub(crate) rules: BTreeSet<Rule>,
}

impl Facts {
    pub(crate) fn find_user(&self, name: &str) -> Option<UserId> {
        self.user_names.iter().find(|(_, candidate)| *candidate == name).map(|(id, _)| *id)
    }

    pub(crate) fn find_actor(&self, actor: &Actor) -> Option<UserId> {
        if let Actor::User(name) | Actor::UserToken(name) | Actor::CliLogin(name) = actor {
            self.find_user(name)
        } else {
            None
        }
    }

    /// Finds a group by its full name or, failing that, by its last segment.
    pub(crate) fn find_group(&self, name: &str) -> Option<GroupId> {
        let mut names = self.group_names.iter();
        let exact = names.clone().find(|(_, full)| *full == name);
        exact.or_else(|| names.find(|(_, full)| full.rsplit('/').next() == Some(name))).map(|(id, _)| *id)
    }

    /// Returns the shortest name by which [`Self::find_group`] finds the group.
    pub(crate) fn short_group_name(&self, id: GroupId) -> String {
        let full = self.group_names[&id].as_str();
        full.rsplit('/').next().filter(|leaf| self.find_group(leaf) == Some(id)).unwrap_or(full).to_owned()
    }

    /// Iterates over a group and its ancestors.
    pub(crate) fn ancestry(&self, group: GroupId) -> impl Iterator<Item = GroupId> {
        std::iter::successors(Some(group), |id| self.groups.get(id)?.parent)
    }

    /// Returns whether `group` is `ancestor` or one of its descendants.
    pub(crate) fn is_within(&self, group: GroupId, ancestor: GroupId) -> bool {
        self.ancestry(group).any(|id| id == ancestor)
    }

    pub(crate) fn exists(&self, object: &Object) -> bool {
        match object {
            Object::User(id) => self.users.contains_key(id),
            Object::Group(id) => self.groups.contains_key(id),
            Object::Client(id) => self.clients.contains_key(id),
            Object::Source(id) => self.sources.contains_key(id),
            Object::AppRole(role) => self.rules.contains(&Rule::AppRole(role.clone())),
        }
    }

    pub(crate) fn has_setting(&self, name: &'static str, value: &str) -> bool {
        self.rules.contains(&Rule::Setting(name, value.to_owned()))
    }

    pub(crate) fn source_of(&self, user: UserId) -> Option<&SourceFacts> {
        self.sources.get(self.users.get(&user)?.source.as_ref()?)
    }
}
