//! The navigation beside every page of a signed-in user, with an entry for each page that they may open.

use raft_store_core::{AbortError, Read};
use woad_enrolment::group_request::display_name;
use woad_identity::access::{self, Permission};
use woad_identity::authentication::csrf;
use woad_identity::authentication::session::LiveSession;
use woad_identity::lifecycle::aup;
use woad_identity::realms::realm;
use woad_identity::{Caller, RealmId};

use crate::i18n::Lang;

/// A section of the navigation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MenuSection {
    /// The start page, with the user's applications and pending tasks.
    Home,
    /// The user's profile.
    Account,
    /// The user's password, second factors and sessions.
    Security,
    /// The user's refresh tokens.
    Tokens,
    /// The user's certificates and SSH keys.
    Certificates,
    /// The acceptable use policy.
    Aup,
    /// Search results, which have no entry in the navigation.
    Search,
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
    /// The VOMS service.
    Voms,
    /// Event subscriptions.
    Webhooks,
    /// The state of the cluster.
    Cluster,
    /// The audit log.
    Audit,
    /// The organisation's settings and appearance.
    Settings,
}

/// The groups of a navigation: the message key of each heading, and the sections below it.
type MenuOutline = &'static [(Option<&'static str>, &'static [MenuSection])];

impl MenuSection {
    const PERSONAL: MenuOutline = &[
        (None, &[Self::Home, Self::OwnApplications, Self::OwnGroups]),
        (Some("menu-heading-account"), &[Self::Account, Self::Security, Self::Tokens, Self::Certificates, Self::Aup]),
    ];
    const ADMIN: MenuOutline = &[
        (None, &[Self::Overview, Self::Requests]),
        (Some("menu-heading-directory"), &[Self::Users, Self::Groups, Self::IdentitySources]),
        (Some("menu-heading-access"), &[Self::Applications, Self::Access, Self::Voms, Self::Webhooks]),
        (Some("menu-heading-operations"), &[Self::Audit, Self::Reports, Self::Cluster, Self::Settings]),
    ];

    /// Returns the section's path.
    #[must_use]
    pub const fn href(self) -> &'static str {
        self.link().0
    }

    /// Returns the section's path, message key and icon.
    const fn link(self) -> (&'static str, &'static str, &'static str) {
        match self {
            Self::Home => ("/home", "menu-home", "home"),
            Self::OwnApplications => ("/account/applications", "menu-applications", "apps"),
            Self::OwnGroups => ("/account/groups", "menu-groups", "group"),
            Self::Account => ("/account", "menu-profile", "user"),
            Self::Security => ("/account/security", "menu-security", "shield"),
            Self::Tokens => ("/account/tokens", "menu-tokens", "key"),
            Self::Certificates => ("/account/certificates", "menu-certificates", "cert"),
            Self::Aup => ("/rules", "menu-aup", "log"),
            Self::Search => ("/search", "menu-search", "search"),
            Self::Overview => ("/overview", "menu-overview", "overview"),
            Self::Requests => ("/requests", "menu-requests", "inbox"),
            Self::Users => ("/people", "menu-users", "user"),
            Self::Groups => ("/groups", "menu-groups", "group"),
            Self::IdentitySources => ("/identity-managers", "menu-identity-sources", "institute"),
            Self::Applications => ("/applications", "menu-applications", "apps"),
            Self::Access => ("/access", "menu-access", "shield"),
            Self::Voms => ("/voms", "menu-voms", "cert"),
            Self::Webhooks => ("/webhooks", "menu-webhooks", "hook"),
            Self::Audit => ("/history", "menu-history", "log"),
            Self::Reports => ("/reports", "menu-reports", "chart"),
            Self::Cluster => ("/cluster", "menu-cluster", "server"),
            Self::Settings => ("/settings", "menu-settings", "settings"),
        }
    }

    /// Returns the permissions of which any one opens the page. If the list is empty, every user may open it.
    #[must_use]
    pub const fn permissions(self) -> &'static [Permission] {
        match self {
            Self::Home
            | Self::Account
            | Self::OwnGroups
            | Self::OwnApplications
            | Self::Security
            | Self::Tokens
            | Self::Certificates
            | Self::Aup
            | Self::Search => &[],
            Self::Overview => &[Permission::ReadRegistrations, Permission::ReadClients, Permission::ReadAudit],
            // Group managers decide requests to join their groups.
            Self::Requests => &[Permission::DecideRegistration(None), Permission::ManageAnyGroup],
            Self::Users => &[Permission::SearchUsers],
            Self::Groups => &[Permission::ReadUsers],
            Self::Applications => &[Permission::ReadClients],
            Self::Access
            | Self::IdentitySources
            | Self::Voms
            | Self::Webhooks
            | Self::Cluster
            | Self::Reports
            | Self::Settings => &[Permission::ReadRealm],
            Self::Audit => &[Permission::ReadAudit],
        }
    }
}

/// A number beside an entry of the navigation.
#[derive(Clone, Debug)]
pub struct MenuCount {
    /// The formatted number.
    pub number: String,
    /// If the counted items need attention, their tone and the key of the message that names their state.
    pub alert: Option<(&'static str, &'static str)>,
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
    /// The name of the entry's icon.
    pub icon: &'static str,
    /// The number beside the text.
    pub count: Option<MenuCount>,
}

/// Related entries of the navigation.
#[derive(Clone, Debug)]
pub struct MenuGroup {
    /// The heading above the entries.
    pub heading: Option<String>,
    /// The entries; never empty.
    pub entries: Vec<MenuEntry>,
}

/// The navigation for the signed-in user: either their personal pages or the administration pages.
#[derive(Clone, Debug)]
pub struct Menu {
    /// The name of this part of the console.
    pub title: String,
    /// The name of the signed-in user.
    pub display_name: String,
    /// The CSRF token for the sign-out form.
    pub csrf: String,
    /// The entries.
    pub groups: Vec<MenuGroup>,
    /// Whether the user can search for users, groups and clients.
    pub can_search: bool,
    /// The end of the view, if an administrator is viewing the pages of this user.
    pub user_view_end: Option<String>,
    /// The user name, which identifies a viewed user better than their display name.
    pub user_name: String,
}

impl Menu {
    /// Builds the navigation with the pages that the session's user may open.
    ///
    /// # Errors
    /// When the session is no longer valid, or storage fails.
    pub fn for_session(
        read: &dyn Read,
        realm: &RealmId,
        lang: Lang,
        session: &LiveSession,
        caller: &Caller,
        current: Option<MenuSection>,
    ) -> Result<Self, AbortError> {
        let admin_sections = || MenuSection::ADMIN.iter().flat_map(|(_, sections)| sections.iter().copied());
        let permissions: Vec<Permission> = admin_sections().flat_map(MenuSection::permissions).copied().collect();
        let granted = access::check_permissions(read, realm, caller, &permissions)?;
        let is_granted = |permission: &Permission| {
            permissions.iter().zip(&granted).any(|(known, granted)| known == permission && *granted)
        };
        let has_aup = aup::get(read, realm)?.is_some();
        let shows_cluster = realm::get(read, realm)?.is_some_and(|stored| stored.row.cluster_health);
        let is_visible = |section: &MenuSection| match section {
            MenuSection::Aup => has_aup && session.user_view_end().is_none(),
            _ if session.user_view_end().is_some() => section.permissions().is_empty(),
            MenuSection::Cluster if !shows_cluster => false,
            _ => section.permissions().is_empty() || section.permissions().iter().any(is_granted),
        };
        let to_entry = |section: MenuSection| {
            let (href, key, icon) = section.link();
            MenuEntry { href, text: lang.text(key), is_current: current == Some(section), icon, count: None }
        };
        let first_admin_section = admin_sections().find(is_visible);
        let is_admin_page = first_admin_section.is_some()
            && current.is_some_and(|section| section == MenuSection::Search || !section.permissions().is_empty());
        let (title, outline) = if is_admin_page {
            ("menu-administration", MenuSection::ADMIN)
        } else {
            ("menu-account", MenuSection::PERSONAL)
        };
        let mut groups: Vec<MenuGroup> = outline
            .iter()
            .map(|(heading, sections)| MenuGroup {
                heading: heading.map(|key| lang.text(key)),
                entries: sections.iter().copied().filter(is_visible).map(to_entry).collect(),
            })
            .filter(|group| !group.entries.is_empty())
            .collect();
        if let Some(section) = first_admin_section.filter(|_| !is_admin_page) {
            let entry = MenuEntry { text: lang.text("menu-administration"), icon: "settings", ..to_entry(section) };
            groups.push(MenuGroup { heading: None, entries: vec![entry] });
        }
        Ok(Self {
            title: lang.text(title),
            display_name: display_name(&session.user().row),
            user_name: session.user().row.user_name.clone(),
            csrf: csrf::issue_token(read, realm, session.hash())?,
            groups,
            can_search: [MenuSection::Users, MenuSection::Applications].iter().any(is_visible),
            user_view_end: session.user_view_end().map(|end| crate::time_format::format_date_time(lang, end.0).text),
        })
    }

    /// Returns the entry that leads to a section, if the navigation has one.
    pub(crate) fn entry_mut(&mut self, section: MenuSection) -> Option<&mut MenuEntry> {
        self.groups.iter_mut().flat_map(|group| &mut group.entries).find(|entry| entry.href == section.href())
    }
}
