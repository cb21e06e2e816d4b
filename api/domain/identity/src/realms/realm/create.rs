//! Making a realm.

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

/// Host names one realm may have: each is an index entry.
pub const MAX_HOSTS: usize = 32;
/// Longest display name, in characters.
pub(super) const MAX_DISPLAY_NAME: usize = 256;

/// The realm to create.
#[derive(Clone, Debug)]
pub struct NewRealm {
    /// Its id, which never changes.
    pub id: RealmId,
    /// Its issuer.
    pub issuer: Issuer,
    /// The host names it serves; the issuer's host must be among them.
    pub hosts: Vec<HostName>,
    /// Name shown to users; may be empty.
    pub display_name: String,
    /// How it behaves.
    pub settings: Settings,
}

/// Why no realm was made.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CreateRealmError {
    /// There is a realm with this id.
    #[error("the realm exists")]
    Exists,
    /// Another realm has this issuer.
    #[error("another realm has this issuer")]
    IssuerTaken,
    /// Another realm answers under one of these names.
    #[error("another realm answers under one of these host names")]
    HostTaken,
    /// The issuer's host is not among the host names, so the issuer's endpoints could not be reached.
    #[error("the issuer's host is not among the host names")]
    IssuerHostMissing,
    /// No host name, too many, or one twice.
    #[error("between 1 and {MAX_HOSTS} different host names are needed")]
    Hosts,
    /// The display name.
    #[error("display name: {0}")]
    DisplayName(TextFault),
    /// A setting lies outside its limits.
    #[error(transparent)]
    Setting(SettingFault),
    /// Nodes of the release before would name endpoints below the issuer's path.
    #[error("an issuer can have a path once the cluster's upgrade is finalised: run `woadctl upgrade finalise`")]
    PathTooEarly,
    /// Not exactly one key for each algorithm was given.
    #[error("a realm begins with one key for each algorithm")]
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

/// Makes a realm with its first keys and secrets. `keys` holds one of [`keys::generate`] for each of [`SigningAlg::FIRST`],
/// `client_secret_key` is fresh randomness.
///
/// # Errors
/// Inner: see [`CreateRealmError`]; nothing is written then.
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

/// Whether a realm may have these host names.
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
