//! Changing the settings, and going back.

use raft_store_core::{Abort, Chain, Read, Revision, Tx, TxDecision};
use serde_json::{Value, json};

use super::compare::{Difference, differences};
use super::record::{BackupSchedule, ClusterSettings, FormerSettings, NewestSettings, SettingsVersion, encode};
use crate::access::Caller;
use crate::domain_error::{Class, Refusal};
use crate::realm::SettingFault;
use crate::{Decided, event, refuse};

/// How many versions are kept, the newest included: a list that can still be read.
pub const KEPT_VERSIONS: u64 = 100;

/// Why the settings were not changed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SettingsError {
    /// Somebody changed them since the revision named.
    #[error("somebody changed the settings meanwhile; look at them again: woadctl settings show")]
    Changed,
    /// A setting is not as it must be.
    #[error(transparent)]
    Setting(SettingFault),
    /// There is no such version, or it is too old to be kept.
    #[error("there is no version {0} of the settings; woadctl settings history lists those that are kept")]
    NoVersion(u64),
}

impl Refusal for SettingsError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::Changed => (Class::Changed, "changed"),
            Self::Setting(_) => (Class::Invalid, "invalid-settings"),
            Self::NoVersion(_) => (Class::NotFound, "no-such-version"),
        }
    }
}

/// Changes the settings. `edit` gets those that count in this transaction, so that of two operators who change different
/// fields at once both succeed. Nothing is written when nothing changes.
///
/// # Errors
/// Inner: see [`SettingsError`]; nothing is written then.
pub fn update(
    tx: &mut Tx<'_>,
    edit: impl FnOnce(&mut ClusterSettings),
    if_revision: Option<Revision>,
    caller: &Caller,
) -> Decided<(), SettingsError> {
    let Some(newest) = newest(tx, if_revision, caller)? else { return refuse(SettingsError::Changed) };
    let mut settings = newest.settings()?;
    edit(&mut settings);
    if let Some(backup) = &mut settings.backup {
        backup.mark.clear();
    }
    let base = newest.settings.clone();
    write(tx, newest, settings, &base, "settings.update", caller)
}

/// The schedule that a change would set, if its backups would go to another place than now: nodes look at that place first.
/// `None` also for a schedule that is not as it must be, because the change itself says why.
///
/// # Errors
/// Only an [`Abort`]; pass it on.
pub fn new_place(
    read: &impl Read,
    edit: impl FnOnce(&mut ClusterSettings),
    caller: &Caller,
) -> Result<Option<BackupSchedule>, Abort> {
    caller.may_operate()?;
    let now = super::current(read)?;
    let mut planned = now.clone();
    edit(&mut planned);
    let place = |schedule: &BackupSchedule| (schedule.to.clone(), schedule.credentials_file.clone());
    let planned = planned.backup.and_then(|mut schedule| schedule.normalise().is_ok().then_some(schedule));
    Ok(planned.filter(|planned| now.backup.as_ref().map(place) != Some(place(planned))))
}

/// Makes a new version with the content of an earlier one.
///
/// # Errors
/// Inner: see [`SettingsError`]; nothing is written then.
pub fn roll_back(
    tx: &mut Tx<'_>,
    version: u64,
    if_revision: Option<Revision>,
    caller: &Caller,
) -> Decided<(), SettingsError> {
    let Some(newest) = newest(tx, if_revision, caller)? else { return refuse(SettingsError::Changed) };
    if version == newest.version && version > 0 {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    let Some(former) = tx.get::<FormerSettings>(&version)? else { return refuse(SettingsError::NoVersion(version)) };
    write(tx, newest, former.row.settings()?, &former.row.settings, "settings.roll_back", caller)
}

/// Notes the id that the first backup left at the place `to`. This is no new version: no operator changed anything.
/// Answers whether the schedule now has this mark; it has not when it names another place by now, or had another mark.
///
/// # Errors
/// Only an [`Abort`]; pass it on.
pub fn note_mark(tx: &mut Tx<'_>, to: &str, mark: &str, caller: &Caller) -> Result<TxDecision<bool>, Abort> {
    caller.may_operate()?;
    let Some(newest) = super::newest(tx)? else { return Ok(TxDecision::NoWrite(false)) };
    let mut settings = newest.row.settings()?;
    let Some(backup) = settings.backup.as_mut().filter(|backup| backup.to == to) else {
        return Ok(TxDecision::NoWrite(false));
    };
    if !backup.mark.is_empty() {
        return Ok(TxDecision::NoWrite(backup.mark == mark));
    }
    mark.clone_into(&mut backup.mark);
    let bytes = encode(&settings, &newest.row.settings)?;
    let version = newest.row.version.to_string();
    event::record(tx, &Chain::Cluster, "settings.note_mark", &version, json!({ "mark": mark }), caller)?;
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<NewestSettings>((), SettingsVersion { settings: bytes, ..newest.row })?;
    Ok(TxDecision::Commit(true))
}

/// The newest version, or one without settings if there is none. `None`: its revision is not the one expected.
fn newest(tx: &Tx<'_>, expected: Option<Revision>, caller: &Caller) -> Result<Option<SettingsVersion>, Abort> {
    caller.may_operate()?;
    let (row, revision) = super::newest(tx)?.map(|stored| (stored.row, stored.revision)).unwrap_or_default();
    Ok(expected.is_none_or(|expected| expected == revision).then_some(row))
}

/// Writes `settings` as the version after `newest`. `base` has the fields that this program doesn't know.
fn write(
    tx: &mut Tx<'_>,
    mut newest: SettingsVersion,
    mut settings: ClusterSettings,
    base: &[u8],
    what: &str,
    caller: &Caller,
) -> Decided<(), SettingsError> {
    let old = newest.settings()?;
    if let Some(backup) = &mut settings.backup {
        if let Err(fault) = backup.normalise() {
            return refuse(SettingsError::Setting(fault));
        }
        // A place keeps its mark. Another place has the mark that was noted when it was in use, or none yet.
        if let Some(before) = old.backup.as_ref().filter(|before| before.to == backup.to) {
            backup.mark.clone_from(&before.mark);
        }
    }
    if settings == old {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    let version = newest.version + 1;
    // Log stores want one type for a field, and settings have values of all types.
    let text = |value: Value| if value.is_null() || value.is_string() { value } else { value.to_string().into() };
    let changed = differences(&old, &settings).into_iter();
    let changed = changed.map(|Difference { name, old, new }| Difference { name, old: text(old), new: text(new) });
    let changed = json!({ "settings": changed.collect::<Vec<_>>() });
    event::record(tx, &Chain::Cluster, what, &version.to_string(), changed, caller)?;
    let by = caller.name().to_owned();
    let place = |settings: &ClusterSettings| settings.backup.as_ref().map(|backup| backup.to.clone());
    // A restore drill says nothing of another place.
    let drill = newest.drill.take().filter(|_| place(&old) == place(&settings));
    let row = SettingsVersion { version, changed_ms: tx.now().0, by, settings: encode(&settings, base)?, drill };
    // Neither can fail with `Taken`: the tables have no unique index.
    if newest.version > 0 {
        let _ = tx.put::<FormerSettings>(newest.version, newest)?;
    }
    let _ = tx.put::<NewestSettings>((), row)?;
    if let Some(oldest) = version.checked_sub(KEPT_VERSIONS).filter(|oldest| *oldest > 0) {
        tx.delete::<FormerSettings>(&oldest)?;
    }
    Ok(TxDecision::Commit(Ok(())))
}
