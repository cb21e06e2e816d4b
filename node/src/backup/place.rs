//! Access to the backup target of the schedule.

use std::io;
use std::path::{Path, PathBuf};

use raft_store::backup::BackupSource;
use woad_backup::{BackupKey, Credentials, KeyRing, Recipient, Target, TargetError, TargetErrorKind};
use woad_identity::settings::BackupSchedule;

/// An error that prevents saving to the backup target.
#[derive(Debug, thiserror::Error)]
pub(crate) enum PlaceError {
    /// The target's address, its credentials or the target itself failed.
    #[error("{error}{remedy}")]
    Target {
        /// The underlying error.
        error: TargetError,
        /// A likely cause and its remedy.
        remedy: String,
    },
    /// The address is invalid. It was validated when it was set, so a newer version must have written it.
    #[error(transparent)]
    Address(#[from] woad_backup::AddressError),
    /// The node has no cluster key.
    #[error("this node is sealed and cannot encrypt a backup without the cluster key")]
    Sealed,
}

impl From<TargetError> for PlaceError {
    fn from(error: TargetError) -> Self {
        // Set by systemd for the services that it starts.
        let remedy = if std::env::var_os("INVOCATION_ID").is_some() { confined(&error) } else { None };
        Self::Target { error, remedy: remedy.unwrap_or_default() }
    }
}

/// Returns the remedy if systemd's sandbox denies the service access to a directory that other programs can write to.
fn confined(error: &TargetError) -> Option<String> {
    let place = Path::new(&error.place);
    let within = |folders: &[&str]| folders.iter().any(|folder| place.starts_with(folder));
    match &error.kind {
        TargetErrorKind::NoFolder | TargetErrorKind::Io(_) if within(&["/tmp", "/var/tmp"]) => {
            Some("; the service has a private /tmp: use another directory, such as one in /srv".to_owned())
        }
        TargetErrorKind::NoFolder | TargetErrorKind::Io(_) if within(&["/home", "/root"]) => {
            Some("; the service has no access to home directories: use another directory, such as one in /srv".to_owned())
        }
        TargetErrorKind::Io(error) if error.kind() == io::ErrorKind::ReadOnlyFilesystem => {
            let folder = if place.is_dir() { place } else { place.parent()? };
            Some(format!(
                "; the service may write only to its data directory and /srv. To allow this directory, on \
                 every host run systemctl edit woad, add the lines [Service] and ReadWritePaths={}, then run \
                 systemctl restart woad",
                folder.display()
            ))
        }
        _ => None,
    }
}

/// Opens the target. The credentials are read on every call, so that changing them needs no restart.
pub(super) fn open(schedule: &BackupSchedule) -> Result<Target, PlaceError> {
    let file = Some(&schedule.credentials_file).filter(|file| !file.is_empty());
    let credentials = file.map(|file| Credentials::file(PathBuf::from(file)));
    Ok(Target::open(&schedule.to.parse()?, credentials.as_ref())?)
}

/// Returns the marker that this node sees at the target, if there is one.
pub(super) async fn mark(schedule: &BackupSchedule) -> Result<Option<String>, PlaceError> {
    Ok(open(schedule)?.mark().await?)
}

/// Returns the target's marker, creating one if the target is empty.
pub(super) async fn make_mark(schedule: &BackupSchedule) -> Result<String, PlaceError> {
    Ok(open(schedule)?.make_mark().await?)
}

/// Opens the target for writing. It must have the marker that was recorded when it was configured; otherwise it is a
/// different disk.
pub(crate) async fn ready(schedule: &BackupSchedule) -> Result<Target, PlaceError> {
    let target = open(schedule)?;
    target.expect_mark(Some(&schedule.mark).filter(|mark| !mark.is_empty()).map(String::as_str)).await?;
    Ok(target)
}

/// Returns the keys for this cluster's backups.
pub(super) fn keys(source: &BackupSource) -> Result<KeyRing, PlaceError> {
    let known = || -> Option<KeyRing> {
        let secrets = source.secrets()?;
        let mut keys = secrets.iter().map(|secret| BackupKey::from_secret(secret));
        Some(KeyRing { sealing: keys.next()?.ok()?, earlier: keys.collect::<Result<_, _>>().ok()? })
    };
    known().ok_or(PlaceError::Sealed)
}

/// Returns the additional recipients, which were validated when they were set.
pub(super) fn recipients(schedule: &BackupSchedule) -> Vec<Recipient> {
    schedule.recipients.iter().filter_map(|text| text.parse().ok()).collect()
}
