//! OAuth clients. A client record holds INDIGO IAM's whole client object.

mod access_index;
pub(crate) mod access_lists;
mod assertion;
mod audience_clients;
mod auth_patch;
mod authenticate;
mod certificate;
mod create;
mod delete;
mod document_status;
mod enable_disable;
mod error;
mod fapi;
mod federation_trust;
mod field_enums;
mod field_validators;
mod forward_auth;
#[cfg(test)]
mod forward_auth_test;
mod home_page;
pub(crate) mod import;
pub(crate) mod import_problems;
mod indigo_format;
pub(crate) mod jws;
pub(super) mod key_set;
mod load_authorized;
pub(crate) mod locked_fields;
mod logo;
mod patch;
mod public_key;
mod record;
pub mod registration;
mod request_defaults;
mod request_object;
mod reset_credentials;
mod revoke_tokens;
mod role_audiences;
mod rotate_secret;
mod rotation_index;
pub(crate) mod saml;
pub mod saml_maintenance;
mod saml_patch;
mod saml_problem;
mod saml_warnings;
mod secret;
mod secret_overlap;
mod secret_use;
mod staleness;
mod update;
pub(super) mod uris;
pub(crate) mod used_assertion;
mod weak_settings;
pub(super) mod workload_binding;

#[cfg(test)]
mod assertion_test;
#[cfg(test)]
mod certificate_test;
#[cfg(test)]
mod tests;

use raft_store_core::{AbortError, Read, StoredRecord, Tx, View};

pub(crate) use access_index::ClientsWithAccessGroup;
pub use access_lists::{
    access_group_names, find_undefined_access_role, find_unknown_access_group, find_unknown_access_role,
};
pub use assertion::{
    ASSERTION_TYPE, Assertion, AssertionError, LEEWAY_SECONDS, MAX_ASSERTION_BYTES, MAX_LIFETIME_SECONDS,
};
pub(crate) use audience_clients::load_audiences;
pub use authenticate::{
    AuthenticatedClient, ClientAuthError, ClientProof, PresentedCredentials, RegisteredAuthMethod, authenticate,
    authenticate_cached, authenticate_once, load_auth_method,
};
pub use certificate::ClientCertificate;
pub use create::{CreateClientError, CreatedClient, NewClient, create};
pub use delete::delete;
pub(crate) use delete::delete_unchecked;
pub use document_status::DocumentStatus;
pub use enable_disable::set_active;
pub use error::{ClientNotFoundError, ClientOperationError};
pub use federation_trust::{ChainVerification, FederationTrust};
pub use field_enums::{
    AssertionAlg, AuthMethod, CertificateName, CodeChallengeMethod, GrantType, IdTokenAlg, ResponseType, SupportedGrant,
};
pub use field_validators::MAX_STALENESS_SECONDS;
pub use forward_auth::{FORWARD_AUTH_CALLBACK_PATH, OriginConflictError, is_forward_auth_origin};
pub(crate) use forward_auth::{find_host_conflict, find_origin_conflict};
pub use home_page::ClientsWithHomePage;
pub(crate) use home_page::list_with_home_page;
pub use indigo_format::{ClientObject, to_object};
pub use jws::verify_jwt_signature;
pub use key_set::{FetchedKeys, KeySet, KeySetError, MAX_KEYS};
pub use logo::{ClientLogos, SetLogoError, load_logo, load_logo_hash, set_logo};
pub use patch::{ClientPatch, InvalidClientError};
pub(crate) use patch::{ID_TOKEN_ALGS_SINCE, SIGNED_USERINFO_SINCE};
pub use record::{Client, ClientNotBefore, Clients};
pub use request_object::{RequestObject, RequestObjectError};
pub use reset_credentials::reset_credentials;
pub use revoke_tokens::{revoke_access_tokens, revoke_tokens};
pub(crate) use role_audiences::ClientsWithRoleAudience;
pub use role_audiences::has_unknown_role_audience;
pub use rotate_secret::{RevocationScope, SecretNotUsedError, is_current_secret, rotate_secret};
pub use rotation_index::ClientsByOldSecretExpiry;
pub use saml::SamlSettings;
pub use saml_warnings::{SamlClientWarning, list_claim_warnings, list_saml_warnings};
pub use secret::{ClientSecret, MIN_SECRET_CHARS};
pub use secret_overlap::{
    MAX_OVERLAP_SECONDS, SecretOverlapError, list_in_rotation, revoke_old_secret, rotate_secret_with_overlap,
};
pub use secret_use::{PendingSecretUse, SecretUse, SecretUseTracker, write_secret_uses};
pub use update::update;
pub use uris::is_redirect as is_redirect_uri;
pub use weak_settings::LONG_TOKEN_SECONDS;
pub(crate) use workload_binding::ClientsWithWorkloadIssuer;

use crate::ids::{ClientId, RealmId};
use crate::realms::realm;

/// Maximum number of clients in one page of a listing.
pub const MAX_PAGE: usize = 100;

/// Returns the client with this ID.
///
/// # Errors
/// When storage fails.
pub(crate) fn get(
    read: &dyn Read,
    realm: &RealmId,
    id: &ClientId,
) -> Result<Option<StoredRecord<Clients>>, AbortError> {
    read.get::<Clients>(&(realm.clone(), id.clone()))
}

/// Writes a client's record, and ensures that the key set includes a key for each algorithm that the client uses.
fn put(tx: &mut Tx<'_>, realm: &RealmId, id: &ClientId, row: &Client) -> Result<(), AbortError> {
    for alg in row.configured_algs()? {
        realm::record_id_token_alg(tx, realm, alg)?;
    }
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<Clients>((realm.clone(), id.clone()), row.clone())?;
    Ok(())
}

/// Returns the client's name, which is shown to users whom the client redirects here. It may be empty. `None` if the
/// client does not exist.
///
/// # Errors
/// When storage fails.
pub fn load_name(read: &dyn Read, realm: &RealmId, id: &ClientId) -> Result<Option<String>, AbortError> {
    Ok(get(read, realm, id)?.map(|client| client.row.client_name))
}

/// Returns whether this ID belonged to a client that was deleted, and has not been used again.
///
/// # Errors
/// When storage fails.
pub fn was_deleted(read: &dyn Read, realm: &RealmId, id: &ClientId) -> Result<bool, AbortError> {
    Ok(get(read, realm, id)?.is_none() && read.marker::<ClientNotBefore>(&(realm.clone(), id.clone()))?.is_some())
}

/// Lists at most `limit` clients of a realm after `after`, ordered by ID, and never more than [`MAX_PAGE`].
///
/// # Errors
/// When storage fails.
pub(crate) fn list(
    view: &View<'_>,
    realm: &RealmId,
    after: Option<&ClientId>,
    limit: usize,
) -> Result<Vec<StoredRecord<Clients>>, AbortError> {
    let after = after.map(|id| (realm.clone(), id.clone()));
    view.scan::<Clients>(realm, after.as_ref(), limit.min(MAX_PAGE))
}
