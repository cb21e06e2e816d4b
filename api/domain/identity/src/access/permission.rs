//! The permissions that callers can have.

use super::role::CLIENT_ADMIN_SCOPE;
use crate::ids::{GroupId, UserId};

/// The scope that gives a user's token the user's permissions over their own data and the groups they manage, in SCIM
/// and elsewhere.
pub(super) const SELF_WRITE_SCOPE: &str = "iam:self.write";
/// The scope that lets any token provision users and groups.
pub(super) const PROVISION_SCOPE: &str = "scim:write";

/// A permission that not every caller has. Operators have all of them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Permission {
    /// Create realms, and change the realm settings on which the security of the service depends.
    Operate,
    /// Grant roles, and change policies, scopes, labels and attributes: everything that gives permissions to others.
    /// Revoke all tokens of a realm at once. Change the realm's name, branding, and registration and lifecycle
    /// settings.
    Administer,
    /// Create users and groups, as a provisioning service does. Updating or deleting a user needs
    /// [`UpdateUser`](Self::UpdateUser).
    Provision,
    /// Provision, read and update the users and groups of the calling identity source. All others are hidden from it.
    ProvisionFromSource,
    /// Update, suspend and delete a user, and set their credentials.
    UpdateUser(UserId),
    /// Remove a user's second factors. Provisioning services may not: they can set passwords, and a password alone must
    /// not be enough.
    ResetFactors(UserId),
    /// Set the end time of a user's account.
    SetExpiry(UserId),
    /// Change a group's description and members, create subgroups, and delete it. Managers of the group or of an
    /// ancestor also have this permission.
    ManageGroup(GroupId),
    /// Manage at least one group. [`ManageGroup`](Self::ManageGroup) decides which.
    ManageAnyGroup,
    /// Update the self-service fields of a user's profile. Users may update their own.
    UpdateProfile(UserId),
    /// Manage a user's sessions and the access that the user granted to clients. Users may manage their own.
    ManageSessions(UserId),
    /// Link a certificate to a user's account. Users may link their own, but only in a browser, which has proved
    /// possession of the key.
    LinkCertificate(UserId),
    /// Add and remove a user's SSH keys, and unlink certificates and external accounts. Users may change their own.
    ManageLinks(UserId),
    /// Create, update and delete clients. A client with more privileges than the caller requires an administrator.
    ManageClients,
    /// Register clients for oneself, and manage the clients that one owns.
    OwnClients,
    /// Change the credentials of a privileged client. Its owners may, but only in a browser: a client acting on their
    /// behalf would otherwise gain those privileges.
    ChangeClientCredentials,
    /// Read everything in a realm except users' secrets and the audit log.
    ReadRealm,
    /// Read the realm's audit log.
    ReadAudit,
    /// Read any client of the realm, not only one's own.
    ReadClients,
    /// Read users and groups.
    ReadUsers,
    /// Read the groups and roles of a certificate's holder in a VO, and the certificates of a VO's members. For
    /// services that map users to accounts.
    ReadVos,
    /// Read a group and its members. Managers of the group or of an ancestor also have this permission.
    ReadGroup(GroupId),
    /// Read a user's record. Users may read their own; [`super::AccountPart`] decides how much of it their token
    /// reveals. Group managers may read any user's, to choose whom to add, but only in a browser.
    ReadUser(UserId),
    /// Search for users. Group managers may too, but only in a browser.
    SearchUsers,
    /// Read a user's groups. Users may read their own. Group managers may read any user's, but only in a browser.
    ReadUserGroups(UserId),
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

impl Permission {
    /// Returns the user to whom this permission applies. Only that user, or a caller with at least that user's
    /// privileges, may use it.
    pub(super) const fn target_user(self) -> Option<UserId> {
        match self {
            Self::UpdateUser(user)
            | Self::ResetFactors(user)
            | Self::SetExpiry(user)
            | Self::UpdateProfile(user)
            | Self::ManageSessions(user)
            | Self::LinkCertificate(user)
            | Self::ManageLinks(user) => Some(user),
            _ => None,
        }
    }

    /// Whether `caller` has this permission without any role.
    pub(super) fn is_self_service(self, caller: Option<UserId>) -> bool {
        match self {
            Self::ReadUser(user)
            | Self::ReadUserGroups(user)
            | Self::ReadAccount(user)
            | Self::ReadOwned(user)
            | Self::UpdateProfile(user)
            | Self::ManageSessions(user)
            | Self::ManageLinks(user)
            | Self::LinkCertificate(user) => caller == Some(user),
            Self::ReadGroups | Self::ReadScopes | Self::OwnClients => true,
            _ => false,
        }
    }

    /// Returns the scope that a token needs for this permission, as reported to its holder. `subject` is the token's
    /// subject.
    pub(super) fn required_scope(self, subject: Option<UserId>) -> &'static str {
        let is_own = |user| subject == Some(user);
        match self {
            Self::OwnClients => SELF_WRITE_SCOPE,
            Self::ReadUserGroups(user) if is_own(user) => "profile",
            Self::ReadAccount(user)
            | Self::ReadOwned(user)
            | Self::UpdateProfile(user)
            | Self::ManageSessions(user)
            | Self::ManageLinks(user)
                if is_own(user) =>
            {
                SELF_WRITE_SCOPE
            }
            _ => self.scopes().first().copied().unwrap_or("operator"),
        }
    }

    /// Returns the scopes that grant this permission. Any one of them is enough; the usual one comes first.
    pub(super) const fn scopes(self) -> &'static [&'static str] {
        match self {
            Self::Operate | Self::ProvisionFromSource => &[],
            Self::Administer
            | Self::ResetFactors(_)
            | Self::SetExpiry(_)
            | Self::ManageSessions(_)
            | Self::OwnClients
            | Self::ChangeClientCredentials => &["iam:admin.write"],
            Self::ManageClients => &["iam:admin.write", CLIENT_ADMIN_SCOPE],
            Self::ReadClients => &["iam:admin.read", "iam:admin.write", CLIENT_ADMIN_SCOPE],
            Self::Provision
            | Self::UpdateUser(_)
            | Self::ManageAnyGroup
            | Self::ManageGroup(_)
            | Self::UpdateProfile(_)
            | Self::LinkCertificate(_)
            | Self::ManageLinks(_) => &[PROVISION_SCOPE, "iam:admin.write"],
            Self::ReadRealm
            | Self::ReadAudit
            | Self::ReadScopes
            | Self::SearchUsers
            | Self::ReadUserGroups(_)
            | Self::ReadAccount(_)
            | Self::ReadOwned(_) => &["iam:admin.read", "iam:admin.write"],
            Self::ReadUsers | Self::ReadGroup(_) | Self::ReadUser(_) | Self::ReadGroups => {
                &["scim:read", "iam:admin.read", "iam:admin.write"]
            }
            Self::ReadRegistrations => &["registration:read", "iam:admin.read", "iam:admin.write"],
            Self::DecideRegistration(_) => &["registration:write", "iam:admin.write"],
            Self::ReadVos => &["voms:read", "scim:read", "iam:admin.read", "iam:admin.write"],
        }
    }
}
