//! Replaces the files next to a recovered node's database. They are staged first, and installed once the database
//! belongs to the new cluster.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use rustls_pki_types::CertificateDer;

use crate::cluster::NodeFiles;
use crate::disk::Sentinel;
use crate::node::{self, Options, StartError};
use crate::trust::{ClusterId, NodeIdentity};

/// The staging directory within the data directory.
const ASIDE: &str = "recovery";

/// New files that are staged but not installed yet.
pub(super) struct Aside(PathBuf);

impl Aside {
    pub(super) fn of(data: &Path) -> Self {
        Self(data.join(ASIDE))
    }

    /// Writes the member file, the node's certificate and the CA certificate. Returns once they are synced.
    pub(super) fn write(
        &self,
        node: u64,
        cluster: ClusterId,
        identity: &NodeIdentity,
        authority: &CertificateDer<'_>,
    ) -> Result<(), StartError> {
        remove(&self.0)?;
        fs::create_dir(&self.0)?;
        let files = NodeFiles::new(&self.0, None);
        files.store_identity(identity)?;
        files.store_cas(std::slice::from_ref(authority))?;
        node::write_member(&self.0, node, cluster)?;
        if let Some(parent) = self.0.parent() {
            fs::File::open(parent)?.sync_all()?;
        }
        Ok(())
    }

    /// Installs the staged files, with the member file last. It is safe to repeat.
    fn settle(&self, options: &Options) -> Result<(), StartError> {
        let data = &options.data_dir;
        // These snapshots belong to the old log.
        for old in ["snapshots", "staged"] {
            remove(&data.join(old))?;
        }
        let (aside, placed) = (NodeFiles::new(&self.0, None), NodeFiles::new(data, None));
        if let Some(identity) = aside.load_identity()? {
            placed.store_identity(&identity)?;
        }
        placed.store_cas(&aside.load_cas()?)?;
        let (node, cluster) = node::read_member(&self.0)?;
        // The old sentinel records promises made to the old cluster.
        Sentinel::create(data, &cluster.to_string(), node)?;
        node::write_member(data, node, cluster)?;
        Ok(remove(&self.0)?)
    }
}

fn remove(folder: &Path) -> io::Result<()> {
    match fs::remove_dir_all(folder) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
        _ => Ok(()),
    }
}

/// Resolves a recovery that a crash interrupted: rolls forward if the database already belongs to the new cluster, and
/// back otherwise. The caller must hold the data directory's lock.
///
/// # Errors
/// When the files cannot be read or written.
pub(super) fn finish_interrupted(options: &Options) -> Result<(), StartError> {
    let aside = Aside::of(&options.data_dir);
    if !aside.0.try_exists()? {
        return Ok(());
    }
    // If the staging directory is incomplete, the recovery cannot have gone any further.
    let owner = node::read_member(&aside.0).ok().map(|(node, cluster)| node::owner(node, cluster));
    let database = node::open_database(&options.data_dir, false)?;
    let found = database.meta("owner");
    database.close();
    drop(database);
    if owner.is_some() && found? == owner {
        tracing::warn!("finishing an interrupted recovery");
        return aside.settle(options);
    }
    Ok(remove(&aside.0)?)
}
