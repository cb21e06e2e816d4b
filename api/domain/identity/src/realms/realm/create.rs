//! Creates realms.

use raft_store_core::{Read as _, Tx, TxDecision};
use serde_json::json;

use super::deletion::find_deleted_by_host;
use super::host::HostName;
use super::issuer::Issuer;
use super::purge::AnyRealmPurged;
use super::record::{Realm, RealmByHost, RealmByIssuer, RealmNotBefore, Realms};
use super::secrets::{self, CLIENT_SECRET_KEY_LEN};
use super::settings::{SettingError, Settings};
use crate::access::{self, Caller, Permission};
use crate::clients::client::{OriginConflictError, find_origin_conflict};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::RealmId;
use crate::text::{self, InvalidTextError};
use crate::tokens::keys::{self, GeneratedKey, KeyState, SigningAlg};
use crate::tokens::scope_policy;
use crate::{TxResult, fail};

/// The maximum number of host names of one realm. Each is an index entry.
pub const MAX_HOSTS: usize = 32;
/// The maximum number of characters in a display name.
pub(super) const MAX_DISPLAY_NAME: usize = 256;

/// The realm to create.
#[derive(Clone, Debug)]
pub struct NewRealm {
    /// The realm's ID, which never changes.
    pub id: RealmId,
    /// The realm's issuer.
    pub issuer: Issuer,
    /// The host names that the realm serves. The issuer's host must be among them.
    pub hosts: Vec<HostName>,
    /// The name shown to users; may be empty.
    pub display_name: String,
    /// The realm's settings.
    pub settings: Settings,
}

/// An error from creating a realm.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CreateRealmError {
    /// A realm with this ID already exists.
    #[error("the realm already exists")]
    AlreadyExists,
    /// Another realm has this issuer.
    #[error("another realm has this issuer")]
    IssuerTaken,
    /// Another realm serves one of these host names.
    #[error("another realm already uses one of these host names")]
    HostTaken,
    /// A deleted realm has this ID or one of these host names.
    #[error(
        "the deleted realm {0} holds this ID or host name until it is purged: see `woadctl realm recover` and \
         `woadctl realm purge`"
    )]
    HeldByDeletedRealm(RealmId),
    /// An application behind forward authentication runs on one of the hosts.
    #[error(transparent)]
    HostUsedByClient(OriginConflictError),
    /// The issuer's host is not among the host names, so the issuer's endpoints could not be reached.
    #[error("the issuer's host is not among the host names")]
    IssuerHostMissing,
    /// The list of host names is empty, too long, or has duplicates.
    #[error("a realm needs 1 to {MAX_HOSTS} distinct host names")]
    InvalidHosts,
    /// The display name is invalid.
    #[error("display name: {0}")]
    InvalidDisplayName(InvalidTextError),
    /// A setting is outside its limits.
    #[error(transparent)]
    InvalidSetting(SettingError),
    /// The issuer has a path, and nodes of the previous release would publish endpoints under that path.
    #[error("an issuer can have a path once the cluster's upgrade is finalised: run `woadctl upgrade finalise`")]
    IssuerPathNeedsUpgrade,
    /// The keys are not exactly one for each algorithm.
    #[error("a new realm needs exactly one key for each algorithm")]
    InvalidKeys,
}

impl ClassifiedError for CreateRealmError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::AlreadyExists => (ErrorClass::AlreadyExists, "exists"),
            Self::HeldByDeletedRealm(_) => (ErrorClass::AlreadyExists, "realm-deleted"),
            Self::IssuerTaken => (ErrorClass::AlreadyExists, "issuer-taken"),
            Self::HostTaken | Self::HostUsedByClient(_) => (ErrorClass::AlreadyExists, "host-taken"),
            Self::IssuerHostMissing | Self::InvalidHosts | Self::InvalidDisplayName(_) | Self::InvalidSetting(_) => {
                (ErrorClass::Invalid, "invalid-realm")
            }
            Self::IssuerPathNeedsUpgrade => (ErrorClass::Conflict, "upgrade-not-finalised"),
            Self::InvalidKeys => (ErrorClass::Unavailable, "unavailable"),
        }
    }
}

/// Creates a realm with its initial keys and secrets. `keys` holds one key from [`keys::generate()`] for each of
/// [`SigningAlg::REQUIRED`], and `client_secret_key` is fresh random data.
///
/// # Errors
/// Returns [`CreateRealmError`] as the inner error, in which case nothing is written.
pub fn create(
    tx: &mut Tx<'_>,
    new: &NewRealm,
    keys: &[GeneratedKey],
    client_secret_key: &[u8; CLIENT_SECRET_KEY_LEN],
    caller: &Caller,
) -> TxResult<Realm, CreateRealmError> {
    let write_access = access::authorize(tx, &new.id, caller, Permission::Operate)?;
    if let Err(error) = validate(new, keys) {
        return fail(error);
    }
    if new.issuer.has_path() && tx.level() < raft_store_core::ClusterLevel::RELEASE_0_3 {
        return fail(CreateRealmError::IssuerPathNeedsUpgrade);
    }
    if let Some(failure) = new.settings.find_level_error(tx.level()) {
        return fail(CreateRealmError::InvalidSetting(failure));
    }
    let mut row = Realm {
        issuer: new.issuer.as_str().to_owned(),
        hosts: new.hosts.iter().map(|host| host.as_str().to_owned()).collect(),
        display_name: new.display_name.clone(),
        created_ms: tx.now().0,
        ..Realm::default()
    };
    new.settings.write_to(&mut row);
    if let Some(conflict) = find_origin_conflict(tx, &row.hosts)? {
        return fail(CreateRealmError::HostUsedByClient(conflict));
    }
    if let Err(duplicate_error) = tx.insert::<Realms>(new.id.clone(), row.clone())? {
        let is_deleted = tx.get::<Realms>(&new.id)?.is_some_and(|existing| existing.row.deletion.is_some());
        let holder = if is_deleted { Some(new.id.clone()) } else { find_deleted_by_host(tx, &row.hosts)? };
        if let Some(holder) = holder {
            return fail(CreateRealmError::HeldByDeletedRealm(holder));
        }
        return fail(match duplicate_error.index {
            index if index == <RealmByHost as raft_store_core::Index>::NAME => CreateRealmError::HostTaken,
            index if index == <RealmByIssuer as raft_store_core::Index>::NAME => CreateRealmError::IssuerTaken,
            _ => CreateRealmError::AlreadyExists,
        });
    }
    // A purged realm's tokens must not become valid in a realm with the same issuer and imported keys.
    if tx.marker::<AnyRealmPurged>(&())?.is_some() {
        tx.touch::<RealmNotBefore>(&new.id);
    }
    secrets::store(tx, &new.id, client_secret_key)?;
    scope_policy::seed(tx, &new.id)?;
    for key in keys {
        if keys::store(tx, &new.id, key, KeyState::Active)?.is_err() {
            return fail(CreateRealmError::InvalidKeys);
        }
    }
    let changes = json!({
        "issuer": row.issuer,
        "hosts": row.hosts,
        "keys": keys.iter().map(|key| key.kid.as_str()).collect::<Vec<_>>(),
    });
    write_access.record_event(tx, "realm.create", new.id.as_str(), changes)?;
    Ok(TxDecision::Commit(Ok(row)))
}

/// Returns whether the host names are distinct and their number is within the limits.
pub(super) fn is_valid_host_list(host_list: &[HostName]) -> bool {
    let mut hosts = host_list.to_vec();
    hosts.sort();
    hosts.dedup();
    (1..=MAX_HOSTS).contains(&hosts.len()) && hosts.len() == host_list.len()
}

fn validate(new: &NewRealm, keys: &[GeneratedKey]) -> Result<(), CreateRealmError> {
    text::validate(&new.display_name, 0, MAX_DISPLAY_NAME).map_err(CreateRealmError::InvalidDisplayName)?;
    if !is_valid_host_list(&new.hosts) {
        return Err(CreateRealmError::InvalidHosts);
    }
    if !new.hosts.contains(new.issuer.host()) {
        return Err(CreateRealmError::IssuerHostMissing);
    }
    let hosts: Vec<String> = new.hosts.iter().map(|host| host.as_str().to_owned()).collect();
    if let Some(error) = new.settings.find_limit_error().or_else(|| new.settings.find_host_error(&hosts)) {
        return Err(CreateRealmError::InvalidSetting(error));
    }
    let one_per_alg = SigningAlg::REQUIRED.iter().all(|alg| keys.iter().filter(|key| key.alg == *alg).count() == 1);
    if one_per_alg && keys.len() == SigningAlg::REQUIRED.len() { Ok(()) } else { Err(CreateRealmError::InvalidKeys) }
}
