//! `woadctl backup create`: streams a backup from a node to a backup target.

use std::fs::{self, DirBuilder};
use std::io;
use std::os::unix::fs::{DirBuilderExt as _, MetadataExt as _, chown};
use std::path::Path;
use std::time::{Duration, Instant};

use clap::Args;
use serde_json::json;
use woad_admin_api::backup::{CREATE, CreateBackupRequest};
use woad_admin_api::cluster::STATUS;
use woad_backup::stream::{BackupFrame, FrameReader};
use woad_backup::{Backup, BackupTarget, BackupUpload, TargetAddress};

use super::OperatorContext;
use super::target::{ObjectStoreArgs, TargetLocation, backup_error, parse_address};
use crate::admin::{AdminClient, ApiCall};
use crate::error::CliError;
use crate::import::records::Progress;
use crate::output::print_note;
use crate::table::format_cell;
use crate::units;

#[derive(Args)]
pub(crate) struct CreateBackupArgs {
    /// Backup target: a directory on this machine, or `s3://BUCKET/PREFIX`. Default: the target of the cluster's backup
    /// schedule.
    #[arg(long, value_name = "TARGET", value_parser = parse_address)]
    to: Option<TargetAddress>,
    /// Create the directory. Without this, a missing directory is treated as an unmounted disk.
    #[arg(long, requires = "to")]
    new: bool,
    #[command(flatten)]
    store: ObjectStoreArgs,
    /// Additional age public key (age1...) that can decrypt the backup; can be repeated.
    #[arg(long = "recipient", value_name = "KEY")]
    recipients: Vec<String>,
}

/// A new backup, with its record count and the time that it took.
pub(crate) struct CreatedBackup {
    pub(crate) backup: Backup,
    pub(crate) records: u64,
    pub(crate) elapsed: Duration,
}

/// Requests a backup from a node and writes it to a target.
pub(crate) async fn create_backup(
    admin: &AdminClient,
    target: &BackupTarget,
    recipients: Vec<String>,
    progress: &Progress,
) -> Result<CreatedBackup, CliError> {
    let cluster = format_cell(&admin.call(ApiCall::new(&STATUS, &[])).await?, "cluster_id");
    let mut upload = BackupUpload::begin(target, &cluster).await.map_err(backup_error)?;
    let started = Instant::now();
    let mut frames =
        FrameReader::new(admin.stream(ApiCall::with_body(&CREATE, &[], &CreateBackupRequest { recipients })).await?);
    let mut records = 0;
    let mut manifest = None;
    while let Some(frame) = frames.next().await.map_err(backup_error)? {
        match frame {
            BackupFrame::Begin(records) => progress.begin_estimated("records", records),
            BackupFrame::Object(object, read) => {
                // The manifest comes last, and completes the backup.
                if let Some(part) = manifest.replace(object) {
                    upload.put(part).await.map_err(backup_error)?;
                }
                progress.advance(read - records);
                records = read;
            }
        }
    }
    progress.end();
    let backup = upload.complete(manifest.ok_or(CliError::InvalidResponse)?).await.map_err(backup_error)?;
    Ok(CreatedBackup { backup, records, elapsed: started.elapsed() })
}

pub(crate) async fn run(operator: &OperatorContext, args: CreateBackupArgs) -> Result<(), CliError> {
    let location = TargetLocation::resolve(operator, "--to", args.to.as_ref(), &args.store).await?;
    if let (true, TargetAddress::Folder(path)) = (args.new, &location.address) {
        create_target_dir(path, &operator.admin).map_err(|source| CliError::File { path: path.clone(), source })?;
    }
    let target = location.open()?;
    let CreatedBackup { backup, records, elapsed } =
        create_backup(&operator.admin, &target, args.recipients, &Progress::new(print_note)).await?;
    let elapsed = elapsed.as_secs_f64();
    let report = json!({ "backup": backup, "place": location.address, "records": records, "seconds": elapsed });
    operator.output.print(&report, |_| render_summary(&backup, &location.address, elapsed))
}

/// Creates a directory. When run as root, gives it to the node's user, who writes the scheduled backups there.
fn create_target_dir(path: &Path, admin: &AdminClient) -> io::Result<()> {
    // The last ancestor of a relative path is empty.
    let is_missing = |dir: &&Path| !dir.as_os_str().is_empty() && !dir.exists();
    let missing: Vec<&Path> = path.ancestors().take_while(is_missing).collect();
    DirBuilder::new().recursive(true).mode(0o700).create(path)?;
    if let Some(socket) = admin.socket()
        && rustix::process::geteuid().is_root()
    {
        let owner = fs::metadata(socket)?;
        missing.iter().try_for_each(|dir| chown(dir, Some(owner.uid()), Some(owner.gid())))?;
    }
    Ok(())
}

fn render_summary(backup: &Backup, location: &TargetAddress, elapsed: f64) -> String {
    let metadata = &backup.manifest.metadata;
    let state_time = units::format_timestamp(metadata.time_ms).unwrap_or_default();
    let size = units::format_bytes(backup.sealed_bytes);
    let state = units::format_bytes(backup.manifest.plain_bytes);
    format!(
        "backup {} is in {location}\nstate   as of {state_time}, log index {}\nsize    {size} (state: {state}), {elapsed:.1} \
         s\nkey     in the recovery bundle, which must be stored separately\n",
        backup.manifest.name, metadata.index
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn new_directory_is_owned_by_the_node_user() {
        let location = tempfile::tempdir().unwrap();
        let socket = location.path().join("woad.sock");
        fs::write(&socket, "").unwrap();
        if rustix::process::geteuid().is_root() {
            chown(&socket, Some(1234), Some(1234)).unwrap();
        }
        let user = fs::metadata(&socket).unwrap().uid();
        create_target_dir(&location.path().join("backup/woad"), &AdminClient::unix(socket)).unwrap();
        for dir in ["backup", "backup/woad"] {
            let metadata = fs::metadata(location.path().join(dir)).unwrap();
            assert_eq!((metadata.uid(), metadata.mode() & 0o777), (user, 0o700));
        }
    }
}
