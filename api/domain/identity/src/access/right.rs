//! The permissions that callers can have.

use super::role::CLIENTS;
use crate::ids::{GroupId, UserId};

/// The scope that gives a user's token the user's permissions over their own data and the groups they manage, in SCIM
/// and elsewhere.
pub(super) const SELF_WRITE: &str = "iam:self.write";
/// The scope that lets any token provision users and groups.
pub(super) const PROVISION: &str = "scim:write";

/// A permission that not every caller has. Operators have all of them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Right {
    /// Create realms, and change the realm settings on which the security of the service depends.
    Operate,
    /// Grant roles, and change policies, scopes, labels and attributes: everything that gives permissions to others.
    /// Revoke all tokens of a realm at once. Change the realm's name, branding, and registration and lifecycle
    /// settings.
    Administer,
    /// Create users and groups, as a provisioning service does. Updating or deleting a user needs
    /// [`ChangePerson`](Self::ChangePerson).
    Provision,
    /// Provision, read and update the users and groups of the calling identity source. All others are hidden from it.
    Supply,
    /// Update, suspend and delete a user, and set their credentials.
    ChangePerson(UserId),
    /// Remove a user's second factors. Provisioning services may not: they can set passwords, and a password alone must
    /// not be enough.
    ResetFactors(UserId),
    /// Set the end time of a user's account.
    SetEnd(UserId),
    /// Change a group's description and members, create subgroups, and delete it. Managers of the group or of an
    /// ancestor also have this permission.
    ManageGroup(GroupId),
    /// Create subgroups of at least one group. [`ManageGroup`](Self::ManageGroup) decides which.
    MakeSubgroups,
    /// Update the self-service fields of a user's profile. Users may update their own.
    ChangeProfile(UserId),
    /// Manage a user's sessions and the access that the user granted to clients. Users may manage their own.
    ActFor(UserId),
    /// Link a certificate to a user's account. Users may link their own, but only in a browser, which has proved
    /// possession of the key.
    LinkCertificate(UserId),
    /// Add and remove a user's SSH keys, and unlink certificates and external accounts. Users may change their own.
    ChangeLinks(UserId),
    /// Create, update and delete clients. A client with more privileges than the caller requires an administrator.
    ManageClients,
    /// Register clients for oneself, and manage the clients that one owns.
    OwnClients,
    /// Change the credentials of a privileged client. Its owners may, but only in a browser: a client acting on their
    /// behalf would otherwise gain those privileges.
    ProveForClients,
    /// Read everything in a realm except users' secrets and the audit log.
    ReadRealm,
    /// Read the realm's audit log.
    ReadHistory,
    /// Read clients.
    ReadClients,
    /// Read users and groups.
    ReadPeople,
    /// Read the groups and roles of a certificate's holder in a VO, and the certificates of a VO's members. For
    /// services that map users to accounts.
    ReadVos,
    /// Read a group and its members. Managers of the group or of an ancestor also have this permission.
    ReadGroup(GroupId),
    /// Read a user's record. Users may read their own; [`super::Part`] decides how much of it their token reveals.
    /// Group managers may read any user's, to choose whom to add, but only in a browser.
    ReadPerson(UserId),
    /// Search for users. Group managers may too, but only in a browser.
    FindPeople,
    /// Read a user's groups. Users may read their own. Group managers may read any user's, but only in a browser.
    ReadGroupsOf(UserId),
    /// Read a user's labels, attributes and authorities. Users may read their own. Group managers may read any user's,
    /// but only in a browser.
    ReadAccount(UserId),
    /// Read a user's clients and tokens. Users may read their own.
    ReadOwned(UserId),
    /// Read registration requests.
    ReadRegistrations,
    /// Approve or reject a registration request: any request, or only one to join this group. If the realm accepts
    /// requests for the group, managers of the group or of an ancestor also have this permission.
    DecideRegistration(Option<GroupId>),
    /// List the groups. Every user has this permission.
    ReadGroups,
    /// List the scopes. Every user has this permission, because users register clients.
    ReadScopes,
}

impl Right {
    /// Returns the user to whom this permission applies. Only that user, or a caller with at least that user's
    /// privileges, may use it.
    pub(super) const fn over(self) -> Option<UserId> {
        match self {
            Self::ChangePerson(user)
            | Self::ResetFactors(user)
            | Self::SetEnd(user)
            | Self::ChangeProfile(user)
            | Self::ActFor(user)
            | Self::LinkCertificate(user)
            | Self::ChangeLinks(user) => Some(user),
            _ => None,
        }
    }

    /// Whether `caller` has this permission without any role.
    pub(super) fn is_self_service(self, caller: Option<UserId>) -> bool {
        match self {
            Self::ReadPerson(user)
            | Self::ReadGroupsOf(user)
            | Self::ReadAccount(user)
            | Self::ReadOwned(user)
            | Self::ChangeProfile(user)
            | Self::ActFor(user)
            | Self::ChangeLinks(user)
            | Self::LinkCertificate(user) => caller == Some(user),
            Self::ReadGroups | Self::ReadScopes | Self::OwnClients => true,
            _ => false,
        }
    }

    /// Returns the scope that a token needs for this permission, as reported to its holder. `person` is the token's
    /// subject.
    pub(super) fn needed(self, person: Option<UserId>) -> &'static str {
        let own = |user| person == Some(user);
        match self {
            Self::OwnClients => SELF_WRITE,
            Self::ReadGroupsOf(user) if own(user) => "profile",
            Self::ReadAccount(user)
            | Self::ReadOwned(user)
            | Self::ChangeProfile(user)
            | Self::ActFor(user)
            | Self::ChangeLinks(user)
                if own(user) =>
            {
                SELF_WRITE
            }
            _ => self.scopes().first().copied().unwrap_or("operator"),
        }
    }

    /// Returns the scopes that grant this permission. Any one of them is enough; the usual one comes first.
    pub(super) const fn scopes(self) -> &'static [&'static str] {
        match self {
            Self::Operate | Self::Supply => &[],
            Self::Administer
            | Self::ResetFactors(_)
            | Self::SetEnd(_)
            | Self::ActFor(_)
            | Self::OwnClients
            | Self::ProveForClients => &["iam:admin.write"],
            Self::ManageClients => &["iam:admin.write", CLIENTS],
            Self::ReadClients => &["iam:admin.read", "iam:admin.write", CLIENTS],
            Self::Provision
            | Self::ChangePerson(_)
            | Self::MakeSubgroups
            | Self::ManageGroup(_)
            | Self::ChangeProfile(_)
            | Self::LinkCertificate(_)
            | Self::ChangeLinks(_) => &[PROVISION, "iam:admin.write"],
            Self::ReadRealm
            | Self::ReadHistory
            | Self::ReadScopes
            | Self::FindPeople
            | Self::ReadGroupsOf(_)
            | Self::ReadAccount(_)
            | Self::ReadOwned(_) => &["iam:admin.read", "iam:admin.write"],
            Self::ReadPeople | Self::ReadGroup(_) | Self::ReadPerson(_) | Self::ReadGroups => {
                &["scim:read", "iam:admin.read", "iam:admin.write"]
            }
            Self::ReadRegistrations => &["registration:read", "iam:admin.read", "iam:admin.write"],
            Self::DecideRegistration(_) => &["registration:write", "iam:admin.write"],
            Self::ReadVos => &["voms:read", "scim:read", "iam:admin.read", "iam:admin.write"],
        }
    }
}
