//! The navigation beside every page of a signed-in user, with an entry for each page that they may open.

use raft_store_core::{Abort, Read};
use woad_identity::access::{self, Right};
use woad_identity::session::LiveSession;
use woad_identity::{Caller, RealmId, csrf};

use crate::text::Lang;

/// A section of the navigation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Place {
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
    People,
    /// All groups.
    Groups,
    /// All clients.
    Applications,
    /// Scopes and policies.
    Access,
    /// Identity sources: directories and providers.
    IdentityManagers,
    /// Access reports, access reviews and usage over time.
    Reports,
    /// The audit log.
    History,
    /// The organisation's settings and appearance.
    Settings,
}

impl Place {
    const OWN: [Self; 4] = [Self::Home, Self::Account, Self::OwnGroups, Self::OwnApplications];
    const OF_ALL: [Self; 10] = [
        Self::Overview,
        Self::Requests,
        Self::People,
        Self::Groups,
        Self::Applications,
        Self::Access,
        Self::IdentityManagers,
        Self::Reports,
        Self::History,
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
            Self::People => "/people",
            Self::Groups => "/groups",
            Self::Applications => "/applications",
            Self::Access => "/access",
            Self::IdentityManagers => "/identity-managers",
            Self::Reports => "/reports",
            Self::History => "/history",
            Self::Settings => "/settings",
        }
    }

    const fn message(self) -> &'static str {
        match self {
            Self::Home => "menu-home",
            Self::Account => "menu-account",
            Self::OwnGroups => "menu-own-groups",
            Self::OwnApplications => "menu-own-applications",
            Self::Overview => "menu-overview",
            Self::Requests => "menu-requests",
            Self::People => "menu-people",
            Self::Groups => "menu-groups",
            Self::Applications => "menu-applications",
            Self::Access => "menu-access",
            Self::IdentityManagers => "idm-title",
            Self::Reports => "report-title",
            Self::History => "menu-history",
            Self::Settings => "menu-settings",
        }
    }

    /// Returns the permissions of which any one opens the page. If the list is empty, every user may open it.
    #[must_use]
    pub const fn rights(self) -> &'static [Right] {
        match self {
            Self::Home | Self::Account | Self::OwnGroups | Self::OwnApplications => &[],
            Self::Overview => &[Right::ReadRegistrations, Right::ReadClients, Right::ReadHistory],
            // Group managers decide requests to join their groups.
            Self::Requests => &[Right::DecideRegistration(None), Right::MakeSubgroups],
            Self::People => &[Right::FindPeople],
            Self::Groups => &[Right::ReadPeople],
            Self::Applications => &[Right::ReadClients],
            Self::Access | Self::IdentityManagers | Self::Reports | Self::Settings => &[Right::ReadRealm],
            Self::History => &[Right::ReadHistory],
        }
    }
}

/// An entry in the navigation.
#[derive(Clone, Debug)]
pub struct Entry {
    /// The link's target.
    pub href: &'static str,
    /// The link's text.
    pub words: String,
    /// Whether the current page belongs to this entry.
    pub here: bool,
}

/// The navigation for the signed-in user.
#[derive(Clone, Debug)]
pub struct Menu {
    /// The user name of the signed-in user.
    pub user_name: String,
    /// The CSRF token for the sign-out form.
    pub csrf: String,
    /// The user's personal pages.
    pub own: Vec<Entry>,
    /// The administration pages; empty for most users.
    pub of_all: Vec<Entry>,
    /// Whether the user can search for users, groups and clients.
    pub searches: bool,
}

impl Menu {
    /// Builds the navigation with the pages that the session's user may open.
    ///
    /// # Errors
    /// When the session is no longer valid, or storage fails.
    pub fn of(
        read: &impl Read,
        (realm, lang): (&RealmId, Lang),
        (session, caller): (&LiveSession, &Caller),
        here: Option<Place>,
    ) -> Result<Self, Abort> {
        let rights: Vec<Right> = Place::OF_ALL.iter().flat_map(|place| place.rights()).copied().collect();
        let held = access::which(read, realm, caller, &rights)?;
        let has = |right: &Right| rights.iter().zip(&held).any(|(known, held)| known == right && *held);
        let entry =
            |place: Place| Entry { href: place.href(), words: lang.text(place.message()), here: here == Some(place) };
        let of_all: Vec<Place> = Place::OF_ALL.into_iter().filter(|place| place.rights().iter().any(has)).collect();
        Ok(Self {
            user_name: session.user().row.user_name.clone(),
            csrf: csrf::token(read, realm, session.hash())?,
            own: Place::OWN.map(entry).into(),
            searches: [Place::People, Place::Applications].iter().any(|place| of_all.contains(place)),
            of_all: of_all.into_iter().map(entry).collect(),
        })
    }
}
