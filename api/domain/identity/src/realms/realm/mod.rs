//! Realms. One cluster serves many organisations, each with its own issuer, host names, keys and settings.

mod client_registration_policy;
mod colour;
mod create;
mod deletion;
mod denormalised;
mod editable_fields;
mod extension_use;
mod host;
mod issuer;
mod issuer_impact;
mod logo;
mod mfa_requirement;
mod previous_issuers;
mod profile_fields;
mod purge;
mod record;
mod registration_mode;
mod restore_mark;
mod restore_state;
mod scim_include;
pub mod secrets;
mod set_issuer;
mod setting_type;
pub(crate) mod setting_validators;
mod settings;
mod update;

#[cfg(test)]
mod deletion_test;
#[cfg(test)]
mod set_issuer_test;
#[cfg(test)]
pub(crate) mod testing;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod update_test;

use std::sync::Arc;

use raft_store_core::{AbortError, Read, StoredRecord, View};

pub use client_registration_policy::ClientRegistrationPolicy;
pub use colour::Colour;
pub use create::{CreateRealmError, MAX_HOSTS, NewRealm, create};
pub(crate) use deletion::is_out_of_service;
pub use deletion::{
    DEFAULT_KEEP_SECONDS, MAX_KEEP_SECONDS, RealmDeletionError, delete, delete_with_fresh_period, find_deletion_error,
    recover,
};
pub use editable_fields::{EditableField, EditableFields, InvalidEditableFieldError};
pub use extension_use::ExtensionUse;
pub(crate) use extension_use::update_extension_use;
pub use host::{HostName, InvalidHostError};
pub use issuer::{InvalidIssuerError, Issuer};
pub use issuer_impact::{IssuerImpact, IssuerPreview, preview_issuer};
pub use logo::{Logo, LogoError, Logos, MAX_LOGO_BYTES, MAX_LOGO_SIDE, get_logo, validate as validate_logo};
pub use mfa_requirement::MfaRequirement;
pub use profile_fields::{FieldRequirement, InvalidProfileFieldError, ProfileField, ProfileFields};
pub use purge::{RealmPurgeProgress, SETTLE_MS, begin_purge, purge_step};
pub use record::{
    AllRealms, PreviousIssuer, Realm, RealmByHost, RealmByIssuer, RealmDeletion, RealmNotBefore, RealmSettings, Realms,
};
pub use registration_mode::RegistrationMode;
pub use restore_mark::{RestoreMark, RestoreStage};
pub use restore_state::{is_host_restoring, token_revision};
pub(crate) use restore_state::{keep_token_revisions, set_restore_stage};
pub use scim_include::{InvalidScimIncludeError, ScimInclude};
pub use set_issuer::{
    IssuerChange, MAX_ACCEPT_SECONDS, MAX_PREVIOUS_ISSUERS, SetIssuerError, retire_issuer, set_issuer,
};
pub use setting_type::SettingType;
pub use settings::{SettingError, Settings, SettingsPatch};
pub use update::{RealmPatch, UpdateRealmError, update};

pub(crate) use denormalised::{
    add as add_id_token_alg, record_id_token_alg, remove as remove_id_token_alg, set_path_scopes,
};

use crate::ids::RealmId;
use crate::query_cache::{CachedResult, QueryCache, size};

/// Returns the realm with this ID, unless it is deleted or being restored.
///
/// # Errors
/// When storage fails.
pub fn get(read: &dyn Read, id: &RealmId) -> Result<Option<StoredRecord<Realms>>, AbortError> {
    Ok(read.get::<Realms>(id)?.filter(is_in_service))
}

/// The result of [`get`], in the query cache.
struct CachedRealm(Arc<StoredRecord<Realms>>);

impl CachedResult for CachedRealm {
    fn estimated_bytes(&self) -> usize {
        size::of_record(&self.0)
    }
}

/// Like [`get`], but does not decode the record again while it is unchanged.
///
/// # Errors
/// When storage fails.
pub fn get_cached(
    view: &View<'_>,
    cache: &QueryCache,
    id: &RealmId,
) -> Result<Option<Arc<StoredRecord<Realms>>>, AbortError> {
    let cached = cache.get_or_run(view, id, |view| Ok(get(view, id)?.map(Arc::new).map(CachedRealm).ok_or(())))?;
    Ok(cached.ok().map(|realm| Arc::clone(&realm.0)))
}

/// Like [`get`], but also returns a realm that is out of service with all its data.
pub(crate) fn get_recoverable(read: &dyn Read, id: &RealmId) -> Result<Option<StoredRecord<Realms>>, AbortError> {
    Ok(read.get::<Realms>(id)?.filter(|realm| !realm.row.is_incomplete()))
}

/// Finds the realm that serves this host name. A deleted realm serves none.
///
/// # Errors
/// When storage fails.
pub fn find_by_host(read: &dyn Read, host: &HostName) -> Result<Option<StoredRecord<Realms>>, AbortError> {
    Ok(read.find::<RealmByHost>(&host.as_str().to_owned())?.filter(is_in_service))
}

/// Lists the realms that are in service, in order of ID.
///
/// # Errors
/// When storage fails.
pub fn list(read: &dyn Read) -> Result<Vec<StoredRecord<Realms>>, AbortError> {
    Ok(read.all::<AllRealms>(&())?.into_iter().filter(is_in_service).collect())
}

/// Like [`list`], but includes the realms that are out of service with all their data.
///
/// # Errors
/// When storage fails.
pub fn list_recoverable(read: &dyn Read) -> Result<Vec<StoredRecord<Realms>>, AbortError> {
    Ok(read.all::<AllRealms>(&())?.into_iter().filter(|realm| !realm.row.is_incomplete()).collect())
}

/// Lists the deleted realms in order of ID, including those that are being purged, but not those being restored.
///
/// # Errors
/// When storage fails.
pub fn list_deleted(read: &dyn Read) -> Result<Vec<StoredRecord<Realms>>, AbortError> {
    Ok(list_out_of_service(read)?.into_iter().filter(|realm| !realm.row.is_restoring()).collect())
}

/// Lists the realms that are deleted or being restored, in order of ID.
///
/// # Errors
/// When storage fails.
pub fn list_out_of_service(read: &dyn Read) -> Result<Vec<StoredRecord<Realms>>, AbortError> {
    Ok(read.all::<AllRealms>(&())?.into_iter().filter(|realm| !is_in_service(realm)).collect())
}

fn is_in_service(realm: &StoredRecord<Realms>) -> bool {
    realm.row.deletion.is_none() && !realm.row.is_restoring()
}
