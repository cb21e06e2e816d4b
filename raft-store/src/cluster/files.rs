//! The files stored next to a node's database: peer certificate, CA certificates and cluster key.

use std::fs;
use std::io::{self, Write};
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};

use rustls_pki_types::CertificateDer;

use crate::trust::{ClusterKey, KeyFileError, NodeIdentity, split_certificates};

/// The files of one data directory.
#[derive(Clone, Debug)]
pub(crate) struct NodeFiles {
    data_dir: PathBuf,
    key_path: PathBuf,
}

impl NodeFiles {
    pub(crate) fn new(data_dir: &Path, key: Option<&Path>) -> Self {
        let key = key.map_or_else(|| data_dir.join("cluster.key"), Path::to_owned);
        Self { data_dir: data_dir.to_owned(), key_path: key }
    }

    fn peer_dir(&self) -> PathBuf {
        self.data_dir.join("peer")
    }

    /// Creates the data directory, accessible only to its owner.
    pub(crate) fn create_data_dir(&self) -> io::Result<()> {
        fs::DirBuilder::new().recursive(true).mode(0o700).create(&self.data_dir)
    }

    pub(crate) fn store_identity(&self, identity: &NodeIdentity) -> Result<(), crate::node::StartError> {
        fs::create_dir_all(self.peer_dir())?;
        identity.store(&self.peer_dir()).map_err(Into::into)
    }

    pub(crate) fn load_identity(&self) -> Result<Option<NodeIdentity>, KeyFileError> {
        NodeIdentity::load(&self.peer_dir())
    }

    /// Stores the trusted CA certificates, concatenated, with the issuing CA first.
    pub(crate) fn store_cas(&self, cas: &[CertificateDer<'_>]) -> io::Result<()> {
        fs::create_dir_all(&self.data_dir)?;
        let temporary = self.data_dir.join("ca.der.tmp");
        let mut file = fs::File::create(&temporary)?;
        for ca in cas {
            file.write_all(ca)?;
        }
        file.sync_all()?;
        fs::rename(temporary, self.data_dir.join("ca.der"))?;
        fs::File::open(&self.data_dir)?.sync_all()
    }

    pub(crate) fn load_cas(&self) -> io::Result<Vec<CertificateDer<'static>>> {
        let malformed = || io::Error::new(io::ErrorKind::InvalidData, "ca.der holds no certificates");
        split_certificates(&fs::read(self.data_dir.join("ca.der"))?).ok_or_else(malformed)
    }

    pub(crate) fn store_key(&self, key: &ClusterKey) -> Result<(), KeyFileError> {
        key.save(&self.key_path)
    }

    pub(crate) fn load_key(&self) -> Result<Option<ClusterKey>, KeyFileError> {
        ClusterKey::load(&self.key_path)
    }

    /// Returns the path that holds a new cluster key until the old one is retired.
    fn next_key_path(&self) -> PathBuf {
        let mut path = self.key_path.clone().into_os_string();
        path.push(".next");
        path.into()
    }

    /// Stores a new cluster key next to the current one. Whichever opens the keyring is the right one.
    pub(crate) fn store_next_key(&self, key: &ClusterKey) -> Result<(), KeyFileError> {
        key.save(&self.next_key_path())
    }

    pub(crate) fn has_next_key(&self) -> bool {
        self.next_key_path().exists()
    }

    /// Loads the current and the new cluster key, where they exist.
    pub(crate) fn load_keys(&self) -> Result<Vec<ClusterKey>, KeyFileError> {
        let current = self.load_key()?;
        let next = ClusterKey::load(&self.next_key_path())?;
        Ok(current.into_iter().chain(next).collect())
    }

    /// Removes the new key's file, after replacing the old key with the one in use if they differ. Called when no
    /// rotation is in progress.
    pub(crate) fn finalise_keys(&self, in_use: &ClusterKey) -> Result<(), KeyFileError> {
        let next = self.next_key_path();
        if !next.exists() {
            return Ok(());
        }
        if self.load_key()?.is_none_or(|current| current.id() != in_use.id()) {
            self.store_key(in_use)?;
        }
        fs::remove_file(&next).map_err(|error| KeyFileError::Io { path: next, error })
    }
}
