//! An identity source with its settings.

use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

use raft_store_core::{Abort, Read, Revision, Sealed, Stored, View};
use woad_identity::idm::IdentityManagers;
use woad_identity::user::Users;
use woad_identity::{Caller, ManagerId, RealmId, UserId, domain};
use woad_settings::idm::{self, Kind, Setting};
use zeroize::Zeroizing;

/// The value that stands for the realm itself where an identity source ID is expected.
pub const LOCAL: &str = "local";

/// An identity source as described by its settings, which were validated when they were saved.
#[derive(Clone)]
pub struct Source {
    /// The realm that the source belongs to.
    pub realm: RealmId,
    /// The source's ID.
    pub id: ManagerId,
    /// The protocol that the source uses.
    pub kind: Kind,
    /// The revision of the stored record; zero if these settings have not been saved.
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
    /// Returns this source with the current names of the groups in its settings, which are stored as IDs.
    pub(crate) fn with_group_names(mut self, read: &impl Read) -> Result<Self, Abort> {
        domain::references::render_source(read, &self.realm, &mut self.values)?;
        Ok(self)
    }

    /// Creates the source from its record, without its secrets.
    pub(crate) fn of(stored: &Stored<IdentityManagers>) -> Result<Self, Abort> {
        let kind = Kind::ALL.into_iter().find(|kind| kind.name() == stored.row.kind);
        Ok(Self {
            realm: stored.key.0.clone(),
            id: stored.key.1.clone(),
            kind: kind.ok_or_else(|| Abort::corrupt("kind of an identity source"))?,
            revision: stored.revision,
            values: stored.row.settings.clone(),
            secrets: BTreeMap::new(),
        })
    }

    /// Loads an identity source with its secrets.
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

    /// Lists a realm's identity sources by ID, without their secrets.
    ///
    /// # Errors
    /// When storage fails.
    pub fn all(read: &impl Read, realm: &RealmId) -> Result<Vec<Self>, Abort> {
        woad_identity::idm::list(read, realm)?.iter().map(Self::of).collect()
    }

    /// Lists the enabled providers at which users can sign in, without their secrets.
    ///
    /// # Errors
    /// When storage fails.
    pub fn providers(read: &impl Read, realm: &RealmId) -> Result<Vec<Self>, Abort> {
        Ok(Self::all(read, realm)?
            .into_iter()
            .filter(|one| one.kind.is_provider() && one.is_on(idm::ENABLED))
            .collect())
    }

    /// Returns whether these settings still match the stored ones.
    ///
    /// # Errors
    /// When storage fails.
    pub fn is_current(&self, read: &impl Read) -> Result<bool, Abort> {
        Ok(woad_identity::idm::get(read, &self.realm, &self.id)?.is_some_and(|now| now.revision == self.revision))
    }

    /// Lists at most `limit` of the source's users by ID, starting after `after`.
    ///
    /// # Errors
    /// When storage fails.
    pub fn people(&self, view: &View<'_>, after: Option<UserId>, limit: usize) -> Result<Vec<Stored<Users>>, Abort> {
        domain::user::of_manager(view, &self.realm, &self.id, after, limit)
    }

    /// Returns the user with this ID if they belong to the source.
    ///
    /// # Errors
    /// When storage fails.
    pub fn person(&self, read: &impl Read, id: UserId) -> Result<Option<Stored<Users>>, Abort> {
        Ok(domain::user::get(read, &self.realm, id)?.filter(|person| person.row.is_of(&self.id)))
    }

    /// Returns whether a setting applies to this kind of source.
    #[must_use]
    pub fn has(&self, setting: &Setting) -> bool {
        setting.kinds.contains(&self.kind)
    }

    /// Returns a setting's value as text. It is empty if the setting does not apply to this kind of source.
    #[must_use]
    pub fn text<'a>(&'a self, setting: &Setting) -> &'a str {
        let usual = if self.has(setting) { setting.default } else { "" };
        self.values.get(setting.name).map_or(usual, String::as_str)
    }

    /// Returns a secret. It is empty if it is not set or was not loaded.
    #[must_use]
    pub fn secret(&self, setting: &Setting) -> &str {
        self.secrets.get(setting.name).map_or("", |secret| secret.as_str())
    }

    /// Returns the value of a boolean setting.
    #[must_use]
    pub fn is_on(&self, setting: &Setting) -> bool {
        self.text(setting) == "true"
    }

    /// Returns the value of a numeric setting.
    #[must_use]
    pub fn number(&self, setting: &Setting) -> u32 {
        self.text(setting).parse().unwrap_or_default()
    }

    /// Returns the value of a duration setting.
    #[must_use]
    pub fn span(&self, setting: &Setting) -> Duration {
        humantime::parse_duration(self.text(setting)).unwrap_or_default()
    }

    /// Returns the value of a duration setting, in ms.
    #[must_use]
    pub fn millis(&self, setting: &Setting) -> u64 {
        u64::try_from(self.span(setting).as_millis()).unwrap_or(u64::MAX)
    }

    /// Returns the whitespace-separated items of a setting.
    pub fn words<'a>(&'a self, setting: &Setting) -> impl Iterator<Item = &'a str> + use<'a> {
        self.text(setting).split_whitespace()
    }

    /// Returns the display name, which defaults to the ID.
    #[must_use]
    pub fn name(&self) -> &str {
        Some(self.text(idm::NAME)).filter(|name| !name.is_empty()).unwrap_or(self.id.as_str())
    }

    /// Returns whether an HTTP endpoint controls the groups and attributes of the source's users.
    #[must_use]
    pub fn has_endpoint(&self) -> bool {
        !self.text(idm::ENDPOINT).is_empty()
    }

    /// Returns whether the leader periodically reads the source: a directory, or SAML metadata from a URL.
    #[must_use]
    pub fn is_loaded(&self) -> bool {
        self.kind == Kind::Ldap
            || [idm::METADATA_URLS, idm::MDQ_URL].iter().any(|setting| !self.text(setting).is_empty())
    }

    /// Returns whether the source can be queried about a user who is not present.
    #[must_use]
    pub fn can_be_asked(&self) -> bool {
        self.kind == Kind::Ldap || self.has_endpoint()
    }

    /// Returns a caller that acts as the identity source during this caller's request.
    pub(crate) fn acting(&self, caller: &Caller) -> Caller {
        domain::as_manager(caller, &self.id)
    }
}
