//! Replaces the files next to a recovered node's database. They are staged first, and installed once the database
//! belongs to the new cluster.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use rustls_pki_types::CertificateDer;

use crate::cluster::NodeFiles;
use crate::disk::Sentinel;
use crate::node::{self, ExpectedDatabase, NodeOptions, StartError};
use crate::trust::{ClusterId, NodeIdentity};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "raft_store::recovery::settle";

/// The staging directory within the data directory.
const STAGING_DIR: &str = "recovery";

/// New files that are staged but not installed yet.
pub(super) struct StagedFiles(PathBuf);

impl StagedFiles {
    pub(super) fn in_data_dir(data_dir: &Path) -> Self {
        Self(data_dir.join(STAGING_DIR))
    }

    /// Writes the member file, the node's certificate and the CA certificate. Returns once they are synced.
    pub(super) fn write(
        &self,
        node: u64,
        cluster: ClusterId,
        identity: &NodeIdentity,
        ca_certificate: &CertificateDer<'_>,
    ) -> Result<(), StartError> {
        remove_dir_if_exists(&self.0)?;
        fs::create_dir(&self.0)?;
        let files = NodeFiles::new(&self.0, None);
        files.store_identity(identity)?;
        files.store_cas(std::slice::from_ref(ca_certificate))?;
        node::write_member_file(&self.0, node, cluster)?;
        if let Some(parent) = self.0.parent() {
            fs::File::open(parent)?.sync_all()?;
        }
        Ok(())
    }

    /// Installs the staged files, with the member file last. It is safe to repeat.
    fn install(&self, options: &NodeOptions) -> Result<(), StartError> {
        let data_dir = &options.data_dir;
        // These snapshots belong to the old log.
        for old in ["snapshots", "staged"] {
            remove_dir_if_exists(&data_dir.join(old))?;
        }
        let staged = NodeFiles::new(&self.0, None);
        let installed = NodeFiles::new(data_dir, None);
        if let Some(identity) = staged.load_identity()? {
            installed.store_identity(&identity)?;
        }
        installed.store_cas(&staged.load_cas()?)?;
        let (node, cluster) = node::read_member_file(&self.0)?;
        // The old sentinel records promises made to the old cluster.
        Sentinel::create(data_dir, &cluster.to_string(), node)?;
        node::write_member_file(data_dir, node, cluster)?;
        Ok(remove_dir_if_exists(&self.0)?)
    }
}

fn remove_dir_if_exists(dir: &Path) -> io::Result<()> {
    match fs::remove_dir_all(dir) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
        _ => Ok(()),
    }
}

/// Resolves a recovery that a crash interrupted: rolls forward if the database already belongs to the new cluster, and
/// back otherwise. The caller must hold the data directory's lock.
///
/// # Errors
/// When the files cannot be read or written.
pub(super) fn finish_interrupted(options: &NodeOptions) -> Result<(), StartError> {
    let staged = StagedFiles::in_data_dir(&options.data_dir);
    if !staged.0.try_exists()? {
        return Ok(());
    }
    // If the staging directory is incomplete, the recovery cannot have gone any further.
    let owner = node::read_member_file(&staged.0).ok().map(|(node, cluster)| node::encode_owner(node, cluster));
    let database = node::open_database(&options.data_dir, ExpectedDatabase::Existing)?;
    let stored_owner = database.meta("owner");
    database.close();
    drop(database);
    if owner.is_some() && stored_owner? == owner {
        tracing::warn!(target: LOG_TARGET, "finishing an interrupted recovery");
        return staged.install(options);
    }
    Ok(remove_dir_if_exists(&staged.0)?)
}
