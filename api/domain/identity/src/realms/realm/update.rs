//! Updates realms.

use raft_store_core::{AbortError, ClusterLevel, Read as _, Revision, StoredRecord, Tx, TxDecision};

use super::create::{MAX_HOSTS, is_valid_host_list};
use super::host::HostName;
use super::issuer::Issuer;
use super::logo::{self, LogoError};
use super::record::{Realm, Realms};
use super::settings::{SettingError, SettingsPatch};
use crate::access::{self, Caller, Permission};
use crate::authentication::factor;
use crate::authentication::trusted_device::TrustNotBefore;
use crate::clients::client::registration::document;
use crate::clients::client::{OriginConflictError, find_origin_conflict};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::RealmId;
use crate::lifecycle::last_use;
use crate::references::settings::bind_realm;
use crate::text::{self, InvalidTextError};
use crate::{TxResult, fail};

/// Changes to a realm. Fields that are `None` are unchanged.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RealmPatch {
    /// The organisation's name, which is shown to users.
    pub display_name: Option<String>,
    /// A PNG image. An empty value removes the logo.
    pub logo: Option<Vec<u8>>,
    /// All host names that the realm serves. The issuer's host must be among them.
    pub hosts: Option<Vec<HostName>>,
    /// Changes to the realm's settings.
    pub settings: SettingsPatch,
}

impl RealmPatch {
    /// Returns the permission needed for these changes. An organisation's administrators manage its name, its branding
    /// and its users; `woad_settings::realm_settings!` specifies the permission for each setting.
    #[must_use]
    pub fn required_permission(&self) -> Permission {
        if self.hosts.is_some() { Permission::Operate } else { self.settings.required_permission() }
    }
}

/// An error from updating a realm.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum UpdateRealmError {
    /// The realm does not exist.
    #[error("no such realm")]
    NotFound,
    /// The realm has been modified since the given revision.
    #[error("the realm has been modified since it was read")]
    RevisionMismatch,
    /// The display name is invalid.
    #[error("display name: {0}")]
    InvalidDisplayName(InvalidTextError),
    /// The logo is invalid.
    #[error("logo: {0}")]
    InvalidLogo(LogoError),
    /// The list of host names is empty, too long, or has duplicates.
    #[error("a realm needs 1 to {MAX_HOSTS} distinct host names")]
    InvalidHosts,
    /// Another realm serves one of these host names.
    #[error("another realm already uses one of these host names")]
    HostTaken,
    /// A deleted realm has one of these host names.
    #[error("the deleted realm {0} holds one of these host names until it is purged")]
    HostHeldByDeletedRealm(RealmId),
    /// An application behind forward authentication runs on one of the new hosts.
    #[error(transparent)]
    HostUsedByClient(OriginConflictError),
    /// The issuer's host is not among the host names, so the issuer's endpoints could not be reached.
    #[error("the issuer's host is not among the host names")]
    IssuerHostMissing,
    /// The host of a previous issuer that is still accepted is not among the host names.
    #[error("the host of the previous issuer {0} must stay while it is accepted: see `woadctl realm retire-issuer`")]
    PreviousIssuerHostMissing(String),
    /// A setting is outside its limits.
    #[error(transparent)]
    InvalidSetting(SettingError),
    /// Every administrator would have to add a second factor before they could sign in again.
    #[error("no administrator has a second factor yet: at least one must add one on their account page first")]
    LocksOutAdministrators,
}

impl ClassifiedError for UpdateRealmError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NotFound => (ErrorClass::NotFound, "no-such-realm"),
            Self::RevisionMismatch => (ErrorClass::Stale, "changed"),
            Self::HostTaken | Self::HostHeldByDeletedRealm(_) | Self::HostUsedByClient(_) => {
                (ErrorClass::AlreadyExists, "host-taken")
            }
            Self::LocksOutAdministrators => (ErrorClass::Conflict, "last-administrator"),
            Self::InvalidDisplayName(_)
            | Self::InvalidLogo(_)
            | Self::InvalidSetting(_)
            | Self::InvalidHosts
            | Self::PreviousIssuerHostMissing(_)
            | Self::IssuerHostMissing => (ErrorClass::Invalid, "invalid-realm"),
        }
    }
}

/// Updates a realm. `Revision::UNCOMMITTED` in the result means that this transaction wrote the realm, so its revision
/// will be that of the commit.
///
/// # Errors
/// Returns [`UpdateRealmError`] as the inner error, in which case nothing is written.
pub fn update(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    patch: &RealmPatch,
    if_revision: Option<Revision>,
    caller: &Caller,
) -> TxResult<StoredRecord<Realms>, UpdateRealmError> {
    let write_access = access::authorize(tx, realm, caller, patch.required_permission())?;
    let Some(stored) = super::get(tx, realm)? else { return fail(UpdateRealmError::NotFound) };
    if if_revision.is_some_and(|revision| revision != stored.revision) {
        return fail(UpdateRealmError::RevisionMismatch);
    }
    let mut row = stored.row.clone();
    let mut changed: Vec<&str> = Vec::new();
    if let Some(name) = &patch.display_name {
        if let Err(failure) = text::validate(name, 0, super::create::MAX_DISPLAY_NAME) {
            return fail(UpdateRealmError::InvalidDisplayName(failure));
        }
        if row.display_name != *name {
            changed.push("display_name");
            row.display_name.clone_from(name);
        }
    }
    if let Some(hosts) = &patch.hosts {
        if let Err(error) = set_hosts(tx, &mut row, hosts)? {
            return fail(error);
        }
        if row.hosts != stored.row.hosts {
            changed.push("hosts");
        }
    }
    let old = stored.row.settings()?;
    let settings = match patch.settings.apply_to(old.clone()) {
        Ok(settings) => settings,
        Err(failure) => return fail(UpdateRealmError::InvalidSetting(failure)),
    };
    if let Some(failure) = settings
        .find_limit_error()
        .or_else(|| settings.find_host_error(&row.hosts))
        .or_else(|| settings.find_level_error(tx.level()))
    {
        return fail(UpdateRealmError::InvalidSetting(failure));
    }
    if settings != old {
        changed.push("settings");
        settings.write_to(&mut row);
        bind_realm(tx, realm, &mut row)?;
        if let Err(error) = check_mfa_rules(tx, &stored, &row)? {
            return fail(error);
        }
        document::revoke_unlisted(tx, &stored, &row)?;
        if row.trusted_device_days < stored.row.trusted_device_days {
            tx.touch::<TrustNotBefore>(realm);
        }
        if row.max_token_seconds() < stored.row.max_token_seconds() && tx.level() >= ClusterLevel::RELEASE_0_4 {
            let last_expiry = tx.now().plus_ms(u64::from(stored.row.max_token_seconds()) * 1000);
            row.earlier_tokens_expire_ms = row.earlier_tokens_expire_ms.max(last_expiry.0);
        }
        last_use::record_enabled_settings(tx, realm, &old, &settings)?;
    }
    let logo = match &patch.logo {
        Some(png) => match logo::set(tx, realm, png)? {
            Ok(changed) => changed,
            Err(failure) => return fail(UpdateRealmError::InvalidLogo(failure)),
        },
        None => false,
    };
    if row == stored.row && !logo {
        return Ok(TxDecision::NoWrite(Ok(stored)));
    }
    let updated = if row == stored.row {
        stored
    } else {
        // The issuer is unchanged, so only a host name can conflict.
        if tx.put::<Realms>(realm.clone(), row.clone())?.is_err() {
            let holder = super::deletion::find_deleted_by_host(tx, &row.hosts)?;
            return fail(holder.map_or(UpdateRealmError::HostTaken, UpdateRealmError::HostHeldByDeletedRealm));
        }
        StoredRecord::uncommitted(realm.clone(), row)
    };
    if logo {
        changed.push("logo");
    }
    write_access.record_event(tx, "realm.update", realm.as_str(), serde_json::json!({ "fields": changed }))?;
    Ok(TxDecision::Commit(Ok(updated)))
}

/// Validates new host names and writes them into the record. Previous issuers that are no longer accepted are dropped
/// with a change, so that another realm can have them.
fn set_hosts(tx: &Tx<'_>, row: &mut Realm, hosts: &[HostName]) -> Result<Result<(), UpdateRealmError>, AbortError> {
    if !is_valid_host_list(hosts) {
        return Ok(Err(UpdateRealmError::InvalidHosts));
    }
    let is_served = |issuer: &str| Issuer::parse(issuer).is_ok_and(|issuer| hosts.contains(issuer.host()));
    if !is_served(&row.issuer) {
        return Ok(Err(UpdateRealmError::IssuerHostMissing));
    }
    if let Some(previous) = row.accepted_issuers(tx.now()).find(|issuer| !is_served(issuer)) {
        return Ok(Err(UpdateRealmError::PreviousIssuerHostMissing(previous.to_owned())));
    }
    let hosts: Vec<String> = hosts.iter().map(|host| host.as_str().to_owned()).collect();
    let added: Vec<String> = hosts.iter().filter(|host| !row.hosts.contains(host)).cloned().collect();
    if let Some(conflict) = find_origin_conflict(tx, &added)? {
        return Ok(Err(UpdateRealmError::HostUsedByClient(conflict)));
    }
    if row.hosts != hosts {
        row.hosts = hosts;
        row.previous_issuers.retain(|previous| previous.is_accepted(tx.now()));
    }
    Ok(Ok(()))
}

/// Validates changed MFA rules.
fn check_mfa_rules(
    tx: &Tx<'_>,
    before: &StoredRecord<Realms>,
    row: &Realm,
) -> Result<Result<(), UpdateRealmError>, AbortError> {
    if row.second_factor_groups != before.row.second_factor_groups {
        let (_, unknown) = row.second_factor_groups().resolve(tx, &before.key)?;
        if let Some(word) = unknown.first() {
            let must = format!("a list of existing groups, but {word} does not exist");
            return Ok(Err(UpdateRealmError::InvalidSetting(SettingError {
                name: "second_factor_groups",
                expected: must,
            })));
        }
    }
    let has_changed = row.second_factor_for != before.row.second_factor_for
        || row.second_factor_groups != before.row.second_factor_groups;
    // If the administrators are already locked out, a rule change may be how they regain access.
    let locks_out = |rules: &Realm| factor::locks_out_administrators(tx, &before.key, rules);
    let is_rejected = has_changed && locks_out(row)? && !locks_out(&before.row)?;
    Ok(if is_rejected { Err(UpdateRealmError::LocksOutAdministrators) } else { Ok(()) })
}
