//! The rights that callers can have.

use super::role::CLIENTS;
use crate::ids::{GroupId, UserId};

/// The scope that gives a user's token the user's rights over their own data and the groups they manage, not only in
/// SCIM.
pub(super) const SELF_WRITE: &str = "iam:self.write";
/// The scope that lets any token provision users and groups.
pub(super) const PROVISION: &str = "scim:write";

/// A right that not every caller has. Operators have all of them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Right {
    /// To create realms, and change those of their settings on which the safety of the service rests.
    Operate,
    /// To give roles, and to change policies, scopes, labels and attributes: whatever gives rights to others. To end all tokens of a
    /// realm at once. And to change its name, its looks, and how people join it, stay and leave.
    Administer,
    /// To create users and groups, as a provisioning service does. Changing or deleting somebody needs
    /// [`ChangePerson`](Self::ChangePerson).
    Provision,
    /// To send, see and change the people and groups of the identity manager that one is. Nobody else is seen.
    Supply,
    /// To change, suspend and delete a user, and to set what they sign in with.
    ChangePerson(UserId),
    /// To take a user's second factors away. Provisioning services may not: they set passwords, and one must not be enough.
    ResetFactors(UserId),
    /// To set when a user's account ends.
    SetEnd(UserId),
    /// To change a group's description and members, to make groups below it, and to delete it. Managers of the group, or of
    /// one above it, may as well.
    ManageGroup(GroupId),
    /// To make groups below some group: which one, [`ManageGroup`](Self::ManageGroup) says.
    MakeSubgroups,
    /// To change the part of a user's profile that users write themselves. Users may change their own.
    ChangeProfile(UserId),
    /// To manage a user's sessions, and the access that the user gave to clients. Users may manage their own.
    ActFor(UserId),
    /// To link a certificate to a user's account. Users may link their own, but only in a browser, which has proved the key.
    LinkCertificate(UserId),
    /// To add and remove a user's SSH keys, and to unlink certificates and accounts elsewhere. Users may change their own.
    ChangeLinks(UserId),
    /// To make, change and delete clients. Those with more power than the caller are an administrator's.
    ManageClients,
    /// To register clients for oneself, and to manage those one owns.
    OwnClients,
    /// To change how a client proves who it is that has power over the realm. Its owners may, but only in a browser: an
    /// application that acts for them would have that power afterwards.
    ProveForClients,
    /// To see everything in a realm except the users' secrets and the history.
    ReadRealm,
    /// To see what happened in a realm: its audit events.
    ReadHistory,
    /// To see clients.
    ReadClients,
    /// To see users and groups.
    ReadPeople,
    /// To see which groups and roles the holder of a certificate has in a VO, and the certificates of a VO's members. For
    /// services that map people to accounts.
    ReadVos,
    /// To see a group and its members. Managers of the group, or of one above it, may as well.
    ReadGroup(GroupId),
    /// To see a user's record. Users may see their own; how much of it their token shows is decided by [`super::Part`].
    /// Managers of groups may see anybody's, but only in a browser: they choose whom to add.
    ReadPerson(UserId),
    /// To search for people. Managers of groups may as well, but only in a browser.
    FindPeople,
    /// To see which groups a user is in. Users may see their own, and managers of groups anybody's, but only in a browser.
    ReadGroupsOf(UserId),
    /// To see a user's labels, attributes and authorities. Users may see their own, and managers of groups anybody's, but
    /// only in a browser.
    ReadAccount(UserId),
    /// To see a user's clients and tokens. Users may see their own.
    ReadOwned(UserId),
    /// To see who asks for an account.
    ReadRegistrations,
    /// To decide on an application for an account: any, or only one to join this group. If the realm lets people apply to the
    /// group, its managers and those of the groups above it may as well.
    DecideRegistration(Option<GroupId>),
    /// To see which groups there are. Every user may.
    ReadGroups,
    /// To see which scopes there are. Every user may: they register clients.
    ReadScopes,
}

impl Right {
    /// The user over whom it gives power. Only who has at least that user's rights may use it, or the user.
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

    /// The scope that a token needs for this right, as its holder is told; `person`: whom it is about.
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

    /// The scopes that give this right: any one of them is enough. The usual one comes first.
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
