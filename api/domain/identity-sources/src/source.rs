//! An identity manager with its settings.

use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

use raft_store_core::{Abort, Read, Revision, Sealed, Stored, View};
use woad_identity::idm::IdentityManagers;
use woad_identity::user::Users;
use woad_identity::{Caller, ManagerId, RealmId, UserId, domain};
use woad_settings::idm::{self, Kind, Setting};
use zeroize::Zeroizing;

/// Stands for the realm itself where an identity manager is named.
pub const LOCAL: &str = "local";

/// An identity manager as its settings describe it. They were checked when they were saved.
#[derive(Clone)]
pub struct Source {
    /// Its realm.
    pub realm: RealmId,
    /// Its id.
    pub id: ManagerId,
    /// How it is spoken to.
    pub kind: Kind,
    /// That of its record; zero: it is not saved like this.
    pub revision: Revision,
    pub(crate) values: BTreeMap<String, String>,
    pub(crate) secrets: BTreeMap<String, Zeroizing<String>>,
}

impl fmt::Debug for Source {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Source").field("realm", &self.realm).field("id", &self.id).finish_non_exhaustive()
    }
}

impl Source {
    /// The same source with the current names of the groups in its settings, which are stored as ids.
    pub(crate) fn with_group_names(mut self, read: &impl Read) -> Result<Self, Abort> {
        domain::references::render_source(read, &self.realm, &mut self.values)?;
        Ok(self)
    }

    /// Without its secrets.
    pub(crate) fn of(stored: &Stored<IdentityManagers>) -> Result<Self, Abort> {
        let kind = Kind::ALL.into_iter().find(|kind| kind.name() == stored.row.kind);
        Ok(Self {
            realm: stored.key.0.clone(),
            id: stored.key.1.clone(),
            kind: kind.ok_or_else(|| Abort::corrupt("kind of an identity manager"))?,
            revision: stored.revision,
            values: stored.row.settings.clone(),
            secrets: BTreeMap::new(),
        })
    }

    /// One identity manager, with its secrets.
    ///
    /// # Errors
    /// When storage fails, or this node is sealed.
    pub fn get(read: &impl Read, realm: &RealmId, id: &ManagerId) -> Result<Option<Self>, Abort> {
        let Some(stored) = woad_identity::idm::get(read, realm, id)? else { return Ok(None) };
        let mut source = Self::of(&stored)?;
        for (name, sealed) in &stored.row.secrets {
            let plain = read.open::<IdentityManagers>(&stored.key, &Sealed(sealed.clone()))?;
            source.secrets.insert(name.clone(), Zeroizing::new(String::from_utf8_lossy(&plain).into_owned()));
        }
        Ok(Some(source))
    }

    /// All of a realm by id, without their secrets.
    ///
    /// # Errors
    /// When storage fails.
    pub fn all(read: &impl Read, realm: &RealmId) -> Result<Vec<Self>, Abort> {
        woad_identity::idm::list(read, realm)?.iter().map(Self::of).collect()
    }

    /// The providers at which people can sign in, without their secrets.
    ///
    /// # Errors
    /// When storage fails.
    pub fn providers(read: &impl Read, realm: &RealmId) -> Result<Vec<Self>, Abort> {
        Ok(Self::all(read, realm)?
            .into_iter()
            .filter(|one| one.kind.is_provider() && one.is_on(idm::ENABLED))
            .collect())
    }

    /// Whether the stored settings are still these.
    ///
    /// # Errors
    /// When storage fails.
    pub fn is_current(&self, read: &impl Read) -> Result<bool, Abort> {
        Ok(woad_identity::idm::get(read, &self.realm, &self.id)?.is_some_and(|now| now.revision == self.revision))
    }

    /// At most `limit` of its people by id, after `after`.
    ///
    /// # Errors
    /// When storage fails.
    pub fn people(&self, view: &View<'_>, after: Option<UserId>, limit: usize) -> Result<Vec<Stored<Users>>, Abort> {
        domain::user::of_manager(view, &self.realm, &self.id, after, limit)
    }

    /// One of its people.
    ///
    /// # Errors
    /// When storage fails.
    pub fn person(&self, read: &impl Read, id: UserId) -> Result<Option<Stored<Users>>, Abort> {
        Ok(domain::user::get(read, &self.realm, id)?.filter(|person| person.row.is_of(&self.id)))
    }

    /// Whether it has a setting at all.
    #[must_use]
    pub fn has(&self, setting: &Setting) -> bool {
        setting.kinds.contains(&self.kind)
    }

    /// A setting's text; empty if its kind has no such setting.
    #[must_use]
    pub fn text<'a>(&'a self, setting: &Setting) -> &'a str {
        let usual = if self.has(setting) { setting.default } else { "" };
        self.values.get(setting.name).map_or(usual, String::as_str)
    }

    /// A secret; empty: there is none, or it was not read.
    #[must_use]
    pub fn secret(&self, setting: &Setting) -> &str {
        self.secrets.get(setting.name).map_or("", |secret| secret.as_str())
    }

    /// A switch.
    #[must_use]
    pub fn is_on(&self, setting: &Setting) -> bool {
        self.text(setting) == "true"
    }

    /// A number.
    #[must_use]
    pub fn number(&self, setting: &Setting) -> u32 {
        self.text(setting).parse().unwrap_or_default()
    }

    /// A span of time.
    #[must_use]
    pub fn span(&self, setting: &Setting) -> Duration {
        humantime::parse_duration(self.text(setting)).unwrap_or_default()
    }

    /// The same in ms.
    #[must_use]
    pub fn millis(&self, setting: &Setting) -> u64 {
        u64::try_from(self.span(setting).as_millis()).unwrap_or(u64::MAX)
    }

    /// The words of a setting.
    pub fn words<'a>(&'a self, setting: &Setting) -> impl Iterator<Item = &'a str> + use<'a> {
        self.text(setting).split_whitespace()
    }

    /// What people read.
    #[must_use]
    pub fn name(&self) -> &str {
        Some(self.text(idm::NAME)).filter(|name| !name.is_empty()).unwrap_or(self.id.as_str())
    }

    /// Whether a web service decides on its people's groups and attributes.
    #[must_use]
    pub fn has_endpoint(&self) -> bool {
        !self.text(idm::ENDPOINT).is_empty()
    }

    /// Whether the leader reads it from time to time: a directory, or SAML metadata at an address.
    #[must_use]
    pub fn is_loaded(&self) -> bool {
        self.kind == Kind::Ldap
            || [idm::METADATA_URLS, idm::MDQ_URL].iter().any(|setting| !self.text(setting).is_empty())
    }

    /// Whether it can be asked about a person who is not there.
    #[must_use]
    pub fn can_be_asked(&self) -> bool {
        self.kind == Kind::Ldap || self.has_endpoint()
    }

    /// The manager itself, in what it does during this caller's request.
    pub(crate) fn acting(&self, caller: &Caller) -> Caller {
        domain::as_manager(caller, &self.id)
    }
}
