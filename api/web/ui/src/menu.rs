//! The navigation beside every page of a signed-in user, with an entry for each page that they may open.

use raft_store_core::{AbortError, Read};
use woad_identity::access::{self, Permission};
use woad_identity::authentication::csrf;
use woad_identity::authentication::session::LiveSession;
use woad_identity::{Caller, RealmId};

use crate::i18n::Lang;

/// A section of the navigation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MenuSection {
    /// The start page, with the user's applications and pending tasks.
    Home,
    /// The user's account.
    Account,
    /// The groups that the user belongs to or manages.
    OwnGroups,
    /// The user's consents and their own clients.
    OwnApplications,
    /// The admin dashboard, with the items that need attention.
    Overview,
    /// Registration requests, group membership requests and invitations.
    Requests,
    /// All users.
    Users,
    /// All groups.
    Groups,
    /// All clients.
    Applications,
    /// Scopes and policies.
    Access,
    /// Identity sources: directories and providers.
    IdentitySources,
    /// Access reports, access reviews and usage over time.
    Reports,
    /// The audit log.
    Audit,
    /// The organisation's settings and appearance.
    Settings,
}

impl MenuSection {
    const PERSONAL: [Self; 4] = [Self::Home, Self::Account, Self::OwnGroups, Self::OwnApplications];
    const ADMIN: [Self; 10] = [
        Self::Overview,
        Self::Requests,
        Self::Users,
        Self::Groups,
        Self::Applications,
        Self::Access,
        Self::IdentitySources,
        Self::Reports,
        Self::Audit,
        Self::Settings,
    ];

    /// Returns the section's path.
    #[must_use]
    pub const fn href(self) -> &'static str {
        match self {
            Self::Home => "/home",
            Self::Account => "/account",
            Self::OwnGroups => "/account/groups",
            Self::OwnApplications => "/account/applications",
            Self::Overview => "/overview",
            Self::Requests => "/requests",
            Self::Users => "/people",
            Self::Groups => "/groups",
            Self::Applications => "/applications",
            Self::Access => "/access",
            Self::IdentitySources => "/identity-managers",
            Self::Reports => "/reports",
            Self::Audit => "/history",
            Self::Settings => "/settings",
        }
    }

    const fn message_key(self) -> &'static str {
        match self {
            Self::Home => "menu-home",
            Self::Account => "menu-account",
            Self::OwnGroups => "menu-own-groups",
            Self::OwnApplications => "menu-own-applications",
            Self::Overview => "menu-overview",
            Self::Requests => "menu-requests",
            Self::Users => "menu-users",
            Self::Groups => "menu-groups",
            Self::Applications => "menu-applications",
            Self::Access => "menu-access",
            Self::IdentitySources => "source-title",
            Self::Reports => "report-title",
            Self::Audit => "menu-history",
            Self::Settings => "menu-settings",
        }
    }

    /// Returns the permissions of which any one opens the page. If the list is empty, every user may open it.
    #[must_use]
    pub const fn permissions(self) -> &'static [Permission] {
        match self {
            Self::Home | Self::Account | Self::OwnGroups | Self::OwnApplications => &[],
            Self::Overview => &[Permission::ReadRegistrations, Permission::ReadClients, Permission::ReadAudit],
            // Group managers decide requests to join their groups.
            Self::Requests => &[Permission::DecideRegistration(None), Permission::ManageAnyGroup],
            Self::Users => &[Permission::SearchUsers],
            Self::Groups => &[Permission::ReadUsers],
            Self::Applications => &[Permission::ReadClients],
            Self::Access | Self::IdentitySources | Self::Reports | Self::Settings => &[Permission::ReadRealm],
            Self::Audit => &[Permission::ReadAudit],
        }
    }
}

/// An entry in the navigation.
#[derive(Clone, Debug)]
pub struct MenuEntry {
    /// The link's target.
    pub href: &'static str,
    /// The link's text.
    pub text: String,
    /// Whether the current page belongs to this entry.
    pub is_current: bool,
}

/// The navigation for the signed-in user.
#[derive(Clone, Debug)]
pub struct Menu {
    /// The user name of the signed-in user.
    pub user_name: String,
    /// The CSRF token for the sign-out form.
    pub csrf: String,
    /// The user's personal pages.
    pub personal: Vec<MenuEntry>,
    /// The administration pages; empty for most users.
    pub admin: Vec<MenuEntry>,
    /// Whether the user can search for users, groups and clients.
    pub can_search: bool,
}

impl Menu {
    /// Builds the navigation with the pages that the session's user may open.
    ///
    /// # Errors
    /// When the session is no longer valid, or storage fails.
    pub fn for_session(
        read: &impl Read,
        realm: &RealmId,
        lang: Lang,
        session: &LiveSession,
        caller: &Caller,
        current: Option<MenuSection>,
    ) -> Result<Self, AbortError> {
        let permissions: Vec<Permission> =
            MenuSection::ADMIN.iter().flat_map(|section| section.permissions()).copied().collect();
        let granted = access::check_permissions(read, realm, caller, &permissions)?;
        let is_granted = |permission: &Permission| {
            permissions.iter().zip(&granted).any(|(known, granted)| known == permission && *granted)
        };
        let to_entry = |section: MenuSection| MenuEntry {
            href: section.href(),
            text: lang.text(section.message_key()),
            is_current: current == Some(section),
        };
        let admin: Vec<MenuSection> =
            MenuSection::ADMIN.into_iter().filter(|section| section.permissions().iter().any(is_granted)).collect();
        Ok(Self {
            user_name: session.user().row.user_name.clone(),
            csrf: csrf::issue_token(read, realm, session.hash())?,
            personal: MenuSection::PERSONAL.map(to_entry).into(),
            can_search: [MenuSection::Users, MenuSection::Applications].iter().any(|section| admin.contains(section)),
            admin: admin.into_iter().map(to_entry).collect(),
        })
    }
}
