//! Access to the backup target of the schedule.

use std::io;
use std::path::{Path, PathBuf};

use raft_store::backup::BackupSource;
use woad_backup::{
    AgeRecipient, BackupKey, BackupKeyRing, BackupTarget, CredentialsFile, TargetError, TargetErrorKind,
};
use woad_identity::cluster_settings::BackupSchedule;

/// An error that prevents saving to the backup target.
#[derive(Debug, thiserror::Error)]
pub(crate) enum BackupTargetError {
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
    Address(#[from] woad_backup::TargetAddressError),
    /// The node has no cluster key.
    #[error("this node is sealed and cannot encrypt a backup without the cluster key")]
    Sealed,
}

impl From<TargetError> for BackupTargetError {
    fn from(error: TargetError) -> Self {
        // Set by systemd for the services that it starts.
        let remedy = if std::env::var_os("INVOCATION_ID").is_some() { systemd_sandbox_hint(&error) } else { None };
        Self::Target { error, remedy: remedy.unwrap_or_default() }
    }
}

/// Returns the remedy if systemd's sandbox denies the service access to a directory that other programs can write to.
fn systemd_sandbox_hint(error: &TargetError) -> Option<String> {
    let path = Path::new(&error.location);
    let is_under = |dirs: &[&str]| dirs.iter().any(|dir| path.starts_with(dir));
    match &error.kind {
        TargetErrorKind::DirectoryNotFound | TargetErrorKind::Io(_) if is_under(&["/tmp", "/var/tmp"]) => {
            Some("; the service has a private /tmp: use another directory, such as one in /srv".to_owned())
        }
        TargetErrorKind::DirectoryNotFound | TargetErrorKind::Io(_) if is_under(&["/home", "/root"]) => Some(
            "; the service has no access to home directories: use another directory, such as one in /srv".to_owned(),
        ),
        TargetErrorKind::Io(error) if error.kind() == io::ErrorKind::ReadOnlyFilesystem => {
            let dir = if path.is_dir() { path } else { path.parent()? };
            Some(format!(
                "; the service may write only to its data directory and /srv. To allow this directory, on \
                 every host run systemctl edit woad, add the lines [Service] and ReadWritePaths={}, then run \
                 systemctl restart woad",
                dir.display()
            ))
        }
        _ => None,
    }
}

/// Opens the target. The credentials are read on every call, so that changing them needs no restart.
pub(crate) fn open(schedule: &BackupSchedule) -> Result<BackupTarget, BackupTargetError> {
    let file = Some(&schedule.credentials_file).filter(|file| !file.is_empty());
    let credentials = file.map(|file| CredentialsFile::new(PathBuf::from(file)));
    Ok(BackupTarget::open(&schedule.to.parse()?, credentials.as_ref())?)
}

/// Returns the marker that this node sees at the target, if there is one.
pub(super) async fn read_marker(schedule: &BackupSchedule) -> Result<Option<String>, BackupTargetError> {
    Ok(open(schedule)?.read_marker().await?)
}

/// Returns the target's marker, creating one if the target is empty.
pub(super) async fn ensure_marker(schedule: &BackupSchedule) -> Result<String, BackupTargetError> {
    Ok(open(schedule)?.ensure_marker().await?)
}

/// Opens the target for writing. It must have the marker that was recorded when it was configured; otherwise it is a
/// different disk.
pub(crate) async fn open_target(schedule: &BackupSchedule) -> Result<BackupTarget, BackupTargetError> {
    let target = open(schedule)?;
    target.expect_marker(Some(&schedule.target_id).filter(|marker| !marker.is_empty()).map(String::as_str)).await?;
    Ok(target)
}

/// Returns the keys for this cluster's backups.
pub(super) fn key_ring(source: &BackupSource) -> Result<BackupKeyRing, BackupTargetError> {
    let derive_keys = || -> Option<BackupKeyRing> {
        let secrets = source.secrets()?;
        let mut keys = secrets.iter().map(|secret| BackupKey::from_secret(secret));
        Some(BackupKeyRing { current: keys.next()?.ok()?, previous: keys.collect::<Result<_, _>>().ok()? })
    };
    derive_keys().ok_or(BackupTargetError::Sealed)
}

/// Returns the additional recipients, which were validated when they were set.
pub(super) fn recipients(schedule: &BackupSchedule) -> Vec<AgeRecipient> {
    schedule.recipients.iter().filter_map(|text| text.parse().ok()).collect()
}
