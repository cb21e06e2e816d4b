//! Realms. One cluster serves many organisations, each with its own issuer, host names, keys and settings.

mod admission;
mod create;
mod editable_fields;
mod gathered;
mod host;
mod issuer;
pub(crate) mod limits;
mod logo;
mod profile_fields;
mod record;
mod registrants;
mod scim_include;
mod second_factor_for;
pub mod secrets;
mod setting_type;
mod settings;
mod update;

#[cfg(test)]
mod tests;
#[cfg(test)]
mod update_test;

use raft_store_core::{Abort, Read, Stored};

pub use admission::Admission;
pub use create::{CreateRealmError, MAX_HOSTS, NewRealm, create};
pub use editable_fields::{EditableField, EditableFields, InvalidEditable};
pub use host::{HostName, InvalidHost};
pub use issuer::{InvalidIssuer, Issuer};
pub use logo::{Logo, LogoFault, Logos, MAX_LOGO_BYTES, MAX_LOGO_SIDE, check as check_logo, logo};
pub use profile_fields::{InvalidFields, Need, ProfileField, ProfileFields};
pub use record::{AllRealms, Realm, RealmByHost, RealmByIssuer, RealmNotBefore, RealmSettings, Realms};
pub use registrants::Registrants;
pub use scim_include::{Include, InvalidInclude};
pub use second_factor_for::SecondFactorFor;
pub use setting_type::SettingType;
pub use settings::{SettingFault, Settings, SettingsPatch};
pub use update::{RealmPatch, UpdateRealmError, update};

pub(crate) use gathered::{add as add_id_token_alg, note_id_token_alg, remove as remove_id_token_alg, set_path_scopes};

use crate::ids::RealmId;

/// Returns the realm with this ID.
///
/// # Errors
/// When storage fails.
pub fn get(read: &impl Read, id: &RealmId) -> Result<Option<Stored<Realms>>, Abort> {
    read.get::<Realms>(id)
}

/// Finds the realm that serves this host name.
///
/// # Errors
/// When storage fails.
pub fn by_host(read: &impl Read, host: &HostName) -> Result<Option<Stored<Realms>>, Abort> {
    read.find::<RealmByHost>(&host.as_str().to_owned())
}

/// Lists all realms in order of ID.
///
/// # Errors
/// When storage fails.
pub fn list(read: &impl Read) -> Result<Vec<Stored<Realms>>, Abort> {
    read.all::<AllRealms>(&())
}
