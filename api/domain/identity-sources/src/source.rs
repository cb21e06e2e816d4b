//! An identity source with its settings.

use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

use raft_store_core::{AbortError, Read, Revision, SealedValue, StoredRecord, View};
use woad_identity::users::identity_source::IdentitySources;
use woad_identity::users::user::{SourceLink, Users};
use woad_identity::{Caller, RealmId, RecordKey as _, SourceId, UserId, unchecked};
use woad_settings::source_setting::{self, SourceKind, SourceSetting};
use zeroize::Zeroizing;

/// The value that stands for the realm itself where an identity source ID is expected.
pub const LOCAL: &str = "local";

/// An identity source as described by its settings, which were validated when they were saved.
#[derive(Clone)]
pub struct SourceConfig {
    /// The realm that the source belongs to.
    pub realm: RealmId,
    /// The source's ID.
    pub id: SourceId,
    /// The protocol that the source uses.
    pub kind: SourceKind,
    /// The revision of the stored record; zero if these settings have not been saved.
    pub revision: Revision,
    pub(crate) values: BTreeMap<String, String>,
    pub(crate) secrets: BTreeMap<String, Zeroizing<String>>,
}

impl fmt::Debug for SourceConfig {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SourceConfig").field("realm", &self.realm).field("id", &self.id).finish_non_exhaustive()
    }
}

impl SourceConfig {
    /// Returns this source with the current names of the groups in its settings, which are stored as IDs.
    pub(crate) fn with_group_names(mut self, read: &dyn Read) -> Result<Self, AbortError> {
        unchecked::references::render_source(read, &self.realm, &mut self.values)?;
        Ok(self)
    }

    /// Returns whether the provider authenticates Woad through an OpenID Federation.
    #[must_use]
    pub fn is_federated(&self) -> bool {
        self.kind.is_oauth() && self.text(source_setting::CLIENT_AUTH) == "federation"
    }

    /// Creates the source from its record, without its secrets.
    pub(crate) fn from_stored(stored: &StoredRecord<IdentitySources>) -> Result<Self, AbortError> {
        let kind = SourceKind::ALL.into_iter().find(|kind| kind.name() == stored.row.kind);
        Ok(Self {
            realm: stored.realm_id().clone(),
            id: stored.source_id().clone(),
            kind: kind.ok_or_else(|| AbortError::corrupt("kind of an identity source"))?,
            revision: stored.revision,
            values: stored.row.settings.clone(),
            secrets: BTreeMap::new(),
        })
    }

    /// Loads an identity source with its secrets.
    ///
    /// # Errors
    /// When storage fails, or this node is sealed.
    pub fn load(read: &dyn Read, realm: &RealmId, id: &SourceId) -> Result<Option<Self>, AbortError> {
        let Some(stored) = woad_identity::users::identity_source::get(read, realm, id)? else { return Ok(None) };
        let mut source = Self::from_stored(&stored)?;
        for (name, sealed) in &stored.row.secrets {
            let plaintext = read.unseal::<IdentitySources>(&stored.key, &SealedValue(sealed.clone()))?;
            source.secrets.insert(name.clone(), Zeroizing::new(String::from_utf8_lossy(&plaintext).into_owned()));
        }
        Ok(Some(source))
    }

    /// Lists a realm's identity sources by ID, without their secrets.
    ///
    /// # Errors
    /// When storage fails.
    pub fn list(read: &dyn Read, realm: &RealmId) -> Result<Vec<Self>, AbortError> {
        woad_identity::users::identity_source::list(read, realm)?.iter().map(Self::from_stored).collect()
    }

    /// Whether the provider is an online CA. It issues certificates to signed-in users, and no user signs in with it.
    #[must_use]
    pub fn is_online_ca(&self) -> bool {
        self.kind == SourceKind::Oidc && self.text(source_setting::CALLBACK) == "rcauth"
    }

    /// Whether users can sign in at this source.
    #[must_use]
    pub fn is_sign_in_provider(&self) -> bool {
        self.kind.is_provider() && self.text(source_setting::CALLBACK) != "rcauth"
    }

    /// Lists the enabled providers at which users can sign in, without their secrets.
    ///
    /// # Errors
    /// When storage fails.
    pub fn list_providers(read: &dyn Read, realm: &RealmId) -> Result<Vec<Self>, AbortError> {
        Ok(Self::list(read, realm)?
            .into_iter()
            .filter(|source| source.is_sign_in_provider() && source.is_on(source_setting::ENABLED))
            .collect())
    }

    /// Returns whether these settings still match the stored ones.
    ///
    /// # Errors
    /// When storage fails.
    pub fn is_current(&self, read: &dyn Read) -> Result<bool, AbortError> {
        Ok(woad_identity::users::identity_source::get(read, &self.realm, &self.id)?
            .is_some_and(|stored| stored.revision == self.revision))
    }

    /// Lists at most `limit` of the source's users by ID, starting after `after`.
    ///
    /// # Errors
    /// When storage fails.
    pub fn list_users(
        &self,
        view: &View<'_>,
        after: Option<UserId>,
        limit: usize,
    ) -> Result<Vec<StoredRecord<Users>>, AbortError> {
        unchecked::user::list_by_source(view, &self.realm, &self.id, after, limit)
    }

    /// Returns the user with this ID if they belong to the source.
    ///
    /// # Errors
    /// When storage fails.
    pub fn find_user(&self, read: &dyn Read, id: UserId) -> Result<Option<StoredRecord<Users>>, AbortError> {
        Ok(unchecked::user::get(read, &self.realm, id)?.filter(|user| user.row.is_from_source(&self.id)))
    }

    /// Returns the ID of the source's user with this external ID.
    ///
    /// # Errors
    /// When storage fails.
    pub fn find_by_external_id(&self, read: &dyn Read, external_id: &str) -> Result<Option<UserId>, AbortError> {
        let key = SourceLink::external_id_key(&self.id, external_id);
        Ok(unchecked::user::find_by_identity(read, &self.realm, key)?.map(|user| user.id()))
    }

    /// Returns whether a setting applies to this kind of source.
    #[must_use]
    pub fn has_setting(&self, setting: &SourceSetting) -> bool {
        setting.kinds.contains(&self.kind)
    }

    /// Returns a setting's value as text. It is empty if the setting does not apply to this kind of source.
    #[must_use]
    pub fn text<'a>(&'a self, setting: &SourceSetting) -> &'a str {
        let default = if self.has_setting(setting) { setting.default } else { "" };
        self.values.get(setting.name).map_or(default, String::as_str)
    }

    /// Returns a secret. It is empty if it is not set or was not loaded.
    #[must_use]
    pub fn secret(&self, setting: &SourceSetting) -> &str {
        self.secrets.get(setting.name).map_or("", |secret| secret.as_str())
    }

    /// Returns the value of a boolean setting.
    #[must_use]
    pub fn is_on(&self, setting: &SourceSetting) -> bool {
        self.text(setting) == "true"
    }

    /// Returns the value of a numeric setting.
    #[must_use]
    pub fn number(&self, setting: &SourceSetting) -> u32 {
        self.text(setting).parse().unwrap_or_default()
    }

    /// Returns the value of a duration setting.
    #[must_use]
    pub fn duration(&self, setting: &SourceSetting) -> Duration {
        humantime::parse_duration(self.text(setting)).unwrap_or_default()
    }

    /// Returns the value of a duration setting, in ms.
    #[must_use]
    pub fn duration_ms(&self, setting: &SourceSetting) -> u64 {
        u64::try_from(self.duration(setting).as_millis()).unwrap_or(u64::MAX)
    }

    /// Returns the whitespace-separated items of a setting.
    pub fn items<'a>(&'a self, setting: &SourceSetting) -> impl Iterator<Item = &'a str> + use<'a> {
        self.text(setting).split_whitespace()
    }

    /// Returns the display name, which defaults to the ID.
    #[must_use]
    pub fn display_name(&self) -> &str {
        Some(self.text(source_setting::NAME)).filter(|name| !name.is_empty()).unwrap_or(self.id.as_str())
    }

    /// Returns whether an HTTP endpoint controls the groups and attributes of the source's users.
    #[must_use]
    pub fn has_endpoint(&self) -> bool {
        !self.text(source_setting::ENDPOINT).is_empty()
    }

    /// Returns whether the leader periodically reads the source: a directory, or SAML metadata from a URL.
    #[must_use]
    pub fn is_synchronised(&self) -> bool {
        self.kind == SourceKind::Ldap
            || [source_setting::METADATA_URLS, source_setting::MDQ_URL]
                .iter()
                .any(|setting| !self.text(setting).is_empty())
    }

    /// Returns whether the source can be queried about a user who is not present.
    #[must_use]
    pub fn can_look_up_users(&self) -> bool {
        self.kind == SourceKind::Ldap || self.has_endpoint()
    }

    /// Returns a caller that acts as the identity source during this caller's request.
    pub(crate) fn as_caller(&self, caller: &Caller) -> Caller {
        unchecked::source_caller(caller, &self.id)
    }
}
