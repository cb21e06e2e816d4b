//! `woadctl backup create`: streams a backup from a node to a backup target.

use std::fs::{self, DirBuilder};
use std::io;
use std::os::unix::fs::{DirBuilderExt as _, MetadataExt as _, chown};
use std::path::Path;
use std::time::{Duration, Instant};

use clap::Args;
use serde_json::json;
use woad_admin_api::backup::{CREATE, CreateBackup};
use woad_admin_api::cluster::STATUS;
use woad_backup::stream::{Frame, Frames};
use woad_backup::{Address, Backup, Target, Upload};

use super::Operator;
use super::target::{Place, StoreArgs, address, failed};
use crate::admin::{Admin, Call};
use crate::failure::Failure;
use crate::import::records::Progress;
use crate::output::note;
use crate::table::cell;
use crate::units;

#[derive(Args)]
pub(crate) struct CreateArgs {
    /// Backup target: a directory on this machine, or `s3://BUCKET/PREFIX`. Default: the target of the cluster's backup
    /// schedule.
    #[arg(long, value_name = "PLACE", value_parser = address)]
    to: Option<Address>,
    /// Create the directory. Without this, a missing directory is treated as an unmounted disk.
    #[arg(long, requires = "to")]
    new: bool,
    #[command(flatten)]
    store: StoreArgs,
    /// Additional age public key (age1...) that can decrypt the backup; can be repeated.
    #[arg(long = "recipient", value_name = "KEY")]
    recipients: Vec<String>,
}

/// A new backup, with its record count and the time that it took.
pub(crate) struct Made {
    pub(crate) backup: Backup,
    pub(crate) records: u64,
    pub(crate) took: Duration,
}

/// Requests a backup from a node and writes it to a target.
pub(crate) async fn make(
    admin: &Admin,
    target: &Target,
    recipients: Vec<String>,
    progress: &Progress,
) -> Result<Made, Failure> {
    let cluster = cell(&admin.call(Call::ask(&STATUS, &[])).await?, "cluster_id");
    let mut upload = Upload::begin(target, &cluster).await.map_err(failed)?;
    let began = Instant::now();
    let mut frames = Frames::new(admin.stream(Call::send(&CREATE, &[], &CreateBackup { recipients })).await?);
    let (mut records, mut manifest) = (0, None);
    while let Some(frame) = frames.next().await.map_err(failed)? {
        match frame {
            Frame::Begin(records) => progress.begin_estimated("records", records),
            Frame::Object(object, read) => {
                // The manifest comes last, and completes the backup.
                if let Some(part) = manifest.replace(object) {
                    upload.put(part).await.map_err(failed)?;
                }
                progress.advance(read - records);
                records = read;
            }
        }
    }
    progress.end();
    let backup = upload.complete(manifest.ok_or(Failure::Answer)?).await.map_err(failed)?;
    Ok(Made { backup, records, took: began.elapsed() })
}

pub(crate) async fn run(operator: &Operator, args: CreateArgs) -> Result<(), Failure> {
    let place = Place::find(operator, "--to", args.to.as_ref(), &args.store).await?;
    if let (true, Address::Folder(path)) = (args.new, &place.address) {
        make_folder(path, &operator.admin).map_err(|source| Failure::File { path: path.clone(), source })?;
    }
    let target = place.open()?;
    let Made { backup, records, took } = make(&operator.admin, &target, args.recipients, &Progress::new(note)).await?;
    let took = took.as_secs_f64();
    let answer = json!({ "backup": backup, "place": place.address, "records": records, "seconds": took });
    operator.output.show(&answer, |_| said(&backup, &place.address, took))
}

/// Creates a directory. When run as root, gives it to the node's user, who writes the scheduled backups there.
fn make_folder(path: &Path, admin: &Admin) -> io::Result<()> {
    // The last ancestor of a relative path is empty.
    let is_missing = |folder: &&Path| !folder.as_os_str().is_empty() && !folder.exists();
    let missing: Vec<&Path> = path.ancestors().take_while(is_missing).collect();
    DirBuilder::new().recursive(true).mode(0o700).create(path)?;
    if let Some(socket) = admin.socket()
        && rustix::process::geteuid().is_root()
    {
        let owner = fs::metadata(socket)?;
        missing.iter().try_for_each(|folder| chown(folder, Some(owner.uid()), Some(owner.gid())))?;
    }
    Ok(())
}

fn said(backup: &Backup, place: &Address, took: f64) -> String {
    let about = &backup.manifest.about;
    let at = units::moment(about.time_ms).unwrap_or_default();
    let (size, state) = (units::bytes(backup.sealed_bytes), units::bytes(backup.manifest.plain_bytes));
    format!(
        "backup {} is in {place}\nstate   as of {at}, log index {}\nsize    {size} (state: {state}), {took:.1} \
         s\nopens   with the recovery bundle, which must be stored separately\n",
        backup.manifest.name, about.index
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_folder_belongs_to_the_nodes_user() {
        let place = tempfile::tempdir().unwrap();
        let socket = place.path().join("woad.sock");
        fs::write(&socket, "").unwrap();
        if rustix::process::geteuid().is_root() {
            chown(&socket, Some(1234), Some(1234)).unwrap();
        }
        let user = fs::metadata(&socket).unwrap().uid();
        make_folder(&place.path().join("backup/woad"), &Admin::unix(socket)).unwrap();
        for made in ["backup", "backup/woad"] {
            let made = fs::metadata(place.path().join(made)).unwrap();
            assert_eq!((made.uid(), made.mode() & 0o777), (user, 0o700));
        }
    }
}
