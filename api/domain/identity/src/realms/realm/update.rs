//! Updates realms.

use raft_store_core::{Abort, Read as _, Revision, Stored, Tx, TxDecision};

use super::create::{MAX_HOSTS, are_different};
use super::host::HostName;
use super::issuer::Issuer;
use super::logo::{self, LogoFault};
use super::record::{Realm, Realms};
use super::settings::{SettingFault, SettingsPatch};
use crate::access::{self, Caller, Right};
use crate::domain_error::{Class, Refusal};
use crate::ids::RealmId;
use crate::references::settings::bind_realm;
use crate::text::{self, TextFault};
use crate::{Decided, factor, last_use, refuse};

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
    pub fn right(&self) -> Right {
        if self.hosts.is_some() { Right::Operate } else { self.settings.right() }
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
    Changed,
    /// The display name is invalid.
    #[error("display name: {0}")]
    DisplayName(TextFault),
    /// The logo is invalid.
    #[error("logo: {0}")]
    Logo(LogoFault),
    /// The list of host names is empty, too long, or has duplicates.
    #[error("a realm needs 1 to {MAX_HOSTS} distinct host names")]
    Hosts,
    /// Another realm serves one of these host names.
    #[error("another realm already uses one of these host names")]
    HostTaken,
    /// The issuer's host is not among the host names, so the issuer's endpoints could not be reached.
    #[error("the issuer's host is not among the host names")]
    IssuerHostMissing,
    /// A setting is outside its limits.
    #[error(transparent)]
    Setting(SettingFault),
    /// Every administrator would have to add a second factor before they could sign in again.
    #[error("no administrator has a second factor yet: one of them has to add one first, on their account page")]
    ShutsOutAdministrators,
}

impl Refusal for UpdateRealmError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NotFound => (Class::NotFound, "no-such-realm"),
            Self::Changed => (Class::Changed, "changed"),
            Self::HostTaken => (Class::Taken, "host-taken"),
            Self::ShutsOutAdministrators => (Class::Conflict, "last-administrator"),
            Self::DisplayName(_) | Self::Logo(_) | Self::Setting(_) | Self::Hosts | Self::IssuerHostMissing => {
                (Class::Invalid, "invalid-realm")
            }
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
) -> Decided<Stored<Realms>, UpdateRealmError> {
    let allowed = access::may(tx, realm, caller, patch.right())?;
    let Some(stored) = super::get(tx, realm)? else { return refuse(UpdateRealmError::NotFound) };
    if if_revision.is_some_and(|revision| revision != stored.revision) {
        return refuse(UpdateRealmError::Changed);
    }
    let mut row = stored.row.clone();
    let mut changed: Vec<&str> = Vec::new();
    if let Some(name) = &patch.display_name {
        if let Err(fault) = text::check(name, 0, super::create::MAX_DISPLAY_NAME) {
            return refuse(UpdateRealmError::DisplayName(fault));
        }
        if row.display_name != *name {
            changed.push("display_name");
            row.display_name.clone_from(name);
        }
    }
    if let Some(hosts) = &patch.hosts {
        if !are_different(hosts) {
            return refuse(UpdateRealmError::Hosts);
        }
        if !Issuer::parse(&row.issuer).is_ok_and(|issuer| hosts.contains(issuer.host())) {
            return refuse(UpdateRealmError::IssuerHostMissing);
        }
        let hosts: Vec<String> = hosts.iter().map(|host| host.as_str().to_owned()).collect();
        if row.hosts != hosts {
            changed.push("hosts");
            row.hosts = hosts;
        }
    }
    let old = stored.row.settings()?;
    let settings = match patch.settings.over(old.clone()) {
        Ok(settings) => settings,
        Err(fault) => return refuse(UpdateRealmError::Setting(fault)),
    };
    if let Some(fault) =
        settings.fault().or_else(|| settings.fault_at(&row.hosts)).or_else(|| settings.fault_below(tx.level()))
    {
        return refuse(UpdateRealmError::Setting(fault));
    }
    if settings != old {
        changed.push("settings");
        settings.write_to(&mut row);
        bind_realm(tx, realm, &mut row)?;
        if let Err(error) = check_factor_rules(tx, &stored, &row)? {
            return refuse(error);
        }
        last_use::begins(tx, realm, &old, &settings)?;
    }
    let logo = match &patch.logo {
        Some(png) => match logo::set(tx, realm, png)? {
            Ok(changed) => changed,
            Err(fault) => return refuse(UpdateRealmError::Logo(fault)),
        },
        None => false,
    };
    if row == stored.row && !logo {
        return Ok(TxDecision::NoWrite(Ok(stored)));
    }
    let answer = if row == stored.row {
        stored
    } else {
        // The issuer is unchanged, so only a host name can conflict.
        if tx.put::<Realms>(realm.clone(), row.clone())?.is_err() {
            return refuse(UpdateRealmError::HostTaken);
        }
        Stored::uncommitted(realm.clone(), row)
    };
    if logo {
        changed.push("logo");
    }
    allowed.record(tx, "realm.update", realm.as_str(), serde_json::json!({ "fields": changed }))?;
    Ok(TxDecision::Commit(Ok(answer)))
}

/// Validates changed MFA rules.
fn check_factor_rules(
    tx: &Tx<'_>,
    before: &Stored<Realms>,
    row: &Realm,
) -> Result<Result<(), UpdateRealmError>, Abort> {
    if row.second_factor_groups != before.row.second_factor_groups {
        let (_, unknown) = row.second_factor_groups().find(tx, &before.key)?;
        if let Some(word) = unknown.first() {
            let must = format!("a list of existing groups, but {word} does not exist");
            return Ok(Err(UpdateRealmError::Setting(SettingFault { name: "second_factor_groups", must })));
        }
    }
    let are_new = row.second_factor_for != before.row.second_factor_for
        || row.second_factor_groups != before.row.second_factor_groups;
    // If the administrators are already locked out, a rule change may be how they regain access.
    let shuts_out = |rules: &Realm| factor::shuts_out_administrators(tx, &before.key, rules);
    let is_refused = are_new && shuts_out(row)? && !shuts_out(&before.row)?;
    Ok(if is_refused { Err(UpdateRealmError::ShutsOutAdministrators) } else { Ok(()) })
}
