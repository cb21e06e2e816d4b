//! Creates realms.

use raft_store_core::{Read as _, Tx, TxDecision};
use serde_json::json;

use super::host::HostName;
use super::issuer::Issuer;
use super::record::{Realm, RealmByHost, RealmByIssuer, Realms};
use super::secrets::{self, CLIENT_SECRET_KEY_LEN};
use super::settings::{SettingFault, Settings};
use crate::access::{self, Caller, Right};
use crate::domain_error::{Class, Refusal};
use crate::ids::RealmId;
use crate::keys::{self, GeneratedKey, KeyState, SigningAlg};
use crate::text::{self, TextFault};
use crate::{Decided, policy, refuse};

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
    Exists,
    /// Another realm has this issuer.
    #[error("another realm has this issuer")]
    IssuerTaken,
    /// Another realm serves one of these host names.
    #[error("another realm already uses one of these host names")]
    HostTaken,
    /// The issuer's host is not among the host names, so the issuer's endpoints could not be reached.
    #[error("the issuer's host is not among the host names")]
    IssuerHostMissing,
    /// The list of host names is empty, too long, or has duplicates.
    #[error("a realm needs 1 to {MAX_HOSTS} distinct host names")]
    Hosts,
    /// The display name is invalid.
    #[error("display name: {0}")]
    DisplayName(TextFault),
    /// A setting is outside its limits.
    #[error(transparent)]
    Setting(SettingFault),
    /// The issuer has a path, and nodes of the previous release would publish endpoints under that path.
    #[error("an issuer can have a path once the cluster's upgrade is finalised: run `woadctl upgrade finalise`")]
    PathTooEarly,
    /// The keys are not exactly one for each algorithm.
    #[error("a new realm needs exactly one key for each algorithm")]
    Keys,
}

impl Refusal for CreateRealmError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::Exists => (Class::Taken, "exists"),
            Self::IssuerTaken => (Class::Taken, "issuer-taken"),
            Self::HostTaken => (Class::Taken, "host-taken"),
            Self::IssuerHostMissing | Self::Hosts | Self::DisplayName(_) | Self::Setting(_) => {
                (Class::Invalid, "invalid-realm")
            }
            Self::PathTooEarly => (Class::Conflict, "upgrade-not-finalised"),
            Self::Keys => (Class::Unavailable, "unavailable"),
        }
    }
}

/// Creates a realm with its initial keys and secrets. `keys` holds one key from [`keys::generate`] for each of
/// [`SigningAlg::FIRST`], and `client_secret_key` is fresh random data.
///
/// # Errors
/// Returns [`CreateRealmError`] as the inner error, in which case nothing is written.
pub fn create(
    tx: &mut Tx<'_>,
    new: &NewRealm,
    keys: &[GeneratedKey],
    client_secret_key: &[u8; CLIENT_SECRET_KEY_LEN],
    caller: &Caller,
) -> Decided<Realm, CreateRealmError> {
    let allowed = access::may(tx, &new.id, caller, Right::Operate)?;
    if let Err(error) = check(new, keys) {
        return refuse(error);
    }
    if new.issuer.has_path() && tx.level() < raft_store_core::Level::PEOPLE {
        return refuse(CreateRealmError::PathTooEarly);
    }
    if let Some(fault) = new.settings.fault_below(tx.level()) {
        return refuse(CreateRealmError::Setting(fault));
    }
    let mut row = Realm {
        issuer: new.issuer.as_str().to_owned(),
        hosts: new.hosts.iter().map(|host| host.as_str().to_owned()).collect(),
        display_name: new.display_name.clone(),
        created_ms: tx.now().0,
        ..Realm::default()
    };
    new.settings.write_to(&mut row);
    if let Err(taken) = tx.insert::<Realms>(new.id.clone(), row.clone())? {
        return refuse(match taken.index {
            index if index == <RealmByHost as raft_store_core::Index>::NAME => CreateRealmError::HostTaken,
            index if index == <RealmByIssuer as raft_store_core::Index>::NAME => CreateRealmError::IssuerTaken,
            _ => CreateRealmError::Exists,
        });
    }
    secrets::store(tx, &new.id, client_secret_key)?;
    policy::seed(tx, &new.id)?;
    for key in keys {
        if keys::store(tx, &new.id, key, KeyState::Active)?.is_err() {
            return refuse(CreateRealmError::Keys);
        }
    }
    let changes = json!({
        "issuer": row.issuer,
        "hosts": row.hosts,
        "keys": keys.iter().map(|key| key.kid.as_str()).collect::<Vec<_>>(),
    });
    allowed.record(tx, "realm.create", new.id.as_str(), changes)?;
    Ok(TxDecision::Commit(Ok(row)))
}

/// Returns whether the host names are distinct and their number is within the limits.
pub(super) fn are_different(given: &[HostName]) -> bool {
    let mut hosts = given.to_vec();
    hosts.sort();
    hosts.dedup();
    (1..=MAX_HOSTS).contains(&hosts.len()) && hosts.len() == given.len()
}

fn check(new: &NewRealm, keys: &[GeneratedKey]) -> Result<(), CreateRealmError> {
    text::check(&new.display_name, 0, MAX_DISPLAY_NAME).map_err(CreateRealmError::DisplayName)?;
    if !are_different(&new.hosts) {
        return Err(CreateRealmError::Hosts);
    }
    if !new.hosts.contains(new.issuer.host()) {
        return Err(CreateRealmError::IssuerHostMissing);
    }
    let hosts: Vec<String> = new.hosts.iter().map(|host| host.as_str().to_owned()).collect();
    if let Some(fault) = new.settings.fault().or_else(|| new.settings.fault_at(&hosts)) {
        return Err(CreateRealmError::Setting(fault));
    }
    let each_once = SigningAlg::FIRST.iter().all(|alg| keys.iter().filter(|key| key.alg == *alg).count() == 1);
    if each_once && keys.len() == SigningAlg::FIRST.len() { Ok(()) } else { Err(CreateRealmError::Keys) }
}
