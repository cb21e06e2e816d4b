//! Realms. One cluster serves many organisations, each with its own issuer, host names, keys and settings.

mod client_registration_policy;
mod colour;
mod create;
mod denormalised;
mod editable_fields;
mod extension_use;
mod host;
mod issuer;
mod logo;
mod mfa_requirement;
mod profile_fields;
mod record;
mod registration_mode;
mod scim_include;
pub mod secrets;
mod setting_type;
pub(crate) mod setting_validators;
mod settings;
mod update;

#[cfg(test)]
mod tests;
#[cfg(test)]
mod update_test;

use raft_store_core::{AbortError, Read, StoredRecord};

pub use client_registration_policy::ClientRegistrationPolicy;
pub use colour::Colour;
pub use create::{CreateRealmError, MAX_HOSTS, NewRealm, create};
pub use editable_fields::{EditableField, EditableFields, InvalidEditableFieldError};
pub use extension_use::ExtensionUse;
pub(crate) use extension_use::update_extension_use;
pub use host::{HostName, InvalidHostError};
pub use issuer::{InvalidIssuerError, Issuer};
pub use logo::{Logo, LogoError, Logos, MAX_LOGO_BYTES, MAX_LOGO_SIDE, get_logo, validate as validate_logo};
pub use mfa_requirement::MfaRequirement;
pub use profile_fields::{FieldRequirement, InvalidProfileFieldError, ProfileField, ProfileFields};
pub use record::{AllRealms, Realm, RealmByHost, RealmByIssuer, RealmNotBefore, RealmSettings, Realms};
pub use registration_mode::RegistrationMode;
pub use scim_include::{InvalidScimIncludeError, ScimInclude};
pub use setting_type::SettingType;
pub use settings::{SettingError, Settings, SettingsPatch};
pub use update::{RealmPatch, UpdateRealmError, update};

pub(crate) use denormalised::{
    add as add_id_token_alg, record_id_token_alg, remove as remove_id_token_alg, set_path_scopes,
};

use crate::ids::RealmId;

/// Returns the realm with this ID.
///
/// # Errors
/// When storage fails.
pub fn get(read: &impl Read, id: &RealmId) -> Result<Option<StoredRecord<Realms>>, AbortError> {
    read.get::<Realms>(id)
}

/// Finds the realm that serves this host name.
///
/// # Errors
/// When storage fails.
pub fn find_by_host(read: &impl Read, host: &HostName) -> Result<Option<StoredRecord<Realms>>, AbortError> {
    read.find::<RealmByHost>(&host.as_str().to_owned())
}

/// Lists all realms in order of ID.
///
/// # Errors
/// When storage fails.
pub fn list(read: &impl Read) -> Result<Vec<StoredRecord<Realms>>, AbortError> {
    read.all::<AllRealms>(&())
}
