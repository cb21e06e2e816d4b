//! The navigation beside every page of somebody who is signed in: an entry for each page that they have a right to.

use raft_store_core::{Abort, Read};
use woad_identity::access::{self, Right};
use woad_identity::session::LiveSession;
use woad_identity::{Caller, RealmId, csrf};

use crate::text::Lang;

/// A page of the navigation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Place {
    /// Where people begin: their applications, and what waits for them.
    Home,
    /// Their account.
    Account,
    /// The groups that they are in or manage.
    OwnGroups,
    /// What they allowed, and their own applications.
    OwnApplications,
    /// What needs whoever looks after the organisation.
    Overview,
    /// Applications for an account, requests to join groups, invitations.
    Requests,
    /// Everybody.
    People,
    /// All groups.
    Groups,
    /// All applications.
    Applications,
    /// Scopes and policies.
    Access,
    /// Directories and providers from which people come.
    IdentityManagers,
    /// Who has access to what, reviews, and use over time.
    Reports,
    /// What happened.
    History,
    /// The organisation's settings and looks.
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

    /// Its address.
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

    /// Any of these rights opens the page; none: everybody may.
    #[must_use]
    pub const fn rights(self) -> &'static [Right] {
        match self {
            Self::Home | Self::Account | Self::OwnGroups | Self::OwnApplications => &[],
            Self::Overview => &[Right::ReadRegistrations, Right::ReadClients, Right::ReadHistory],
            // Managers of groups decide on requests to join them.
            Self::Requests => &[Right::DecideRegistration(None), Right::MakeSubgroups],
            Self::People => &[Right::FindPeople],
            Self::Groups => &[Right::ReadPeople],
            Self::Applications => &[Right::ReadClients],
            Self::Access | Self::IdentityManagers | Self::Reports | Self::Settings => &[Right::ReadRealm],
            Self::History => &[Right::ReadHistory],
        }
    }
}

/// An entry of the navigation.
#[derive(Clone, Debug)]
pub struct Entry {
    /// Where it leads.
    pub href: &'static str,
    /// What it is called.
    pub words: String,
    /// Whether the page belongs to it.
    pub here: bool,
}

/// The navigation, with who is signed in.
#[derive(Clone, Debug)]
pub struct Menu {
    /// The person's user name.
    pub user_name: String,
    /// The proof for the form that signs them out.
    pub csrf: String,
    /// Their own pages.
    pub own: Vec<Entry>,
    /// Those about the organisation; empty for most people.
    pub of_all: Vec<Entry>,
    /// Whether they can search for people, groups and applications.
    pub searches: bool,
}

impl Menu {
    /// What the person of this session may open.
    ///
    /// # Errors
    /// When the session counts no more, or storage fails.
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
