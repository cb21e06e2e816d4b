//! The files that a grid user and a grid site need: a user certificate, the trusted CAs, and the addresses of a VO.

use std::fs::{self, DirBuilder};
use std::io;
use std::os::unix::fs::{DirBuilderExt as _, symlink};
use std::path::{Path, PathBuf};

use woad_attribute_certificates::{Name, vomses_line};

use super::certificates::{Authority, HASHES, LOCALHOST};
use super::env_file::line;
use super::fault::Fault;
use super::site::Site;
use crate::private_file;

/// The demo's VO: the top-level group that alice belongs to.
pub(super) const VO: &str = "atlas";
/// The VO's host name for clients and sites. It points to the first node, but the other nodes serve the VO too.
pub(super) const HOST: &str = LOCALHOST;
/// A signing policy that lets the CA sign any subject.
const POLICY: &str = "access_id_CA X509 '/CN=Woad demo CA'\npos_rights globus CA:sign\ncond_subjects globus '\"/*\"'\n";

/// The directory with the grid files.
pub(super) struct Grid {
    pub(super) folder: PathBuf,
    /// The VO's port on every node.
    pub(super) port: u16,
    /// The user's certificate in PEM.
    pub(super) certificate: String,
}

fn written(path: &Path, done: io::Result<()>) -> Result<(), Fault> {
    done.map_err(|source| Fault::File { path: path.to_owned(), source })
}

impl Grid {
    /// Creates the directory and all files that do not depend on the VO.
    pub(super) fn prepare(parent: &Path, port: u16, authority: &Authority) -> Result<Self, Fault> {
        let person = authority.certify_person("Alice")?;
        let grid = Self { folder: parent.join("voms"), port, certificate: person.certificate };
        for folder in [grid.authorities(), grid.vomsdir().join(VO)] {
            written(&folder, DirBuilder::new().mode(0o700).recursive(true).create(&folder))?;
        }
        let write = |path: &Path, text: &str| written(path, private_file::write(path, text));
        write(&grid.user_certificate(), &grid.certificate)?;
        write(&grid.user_key(), &person.key)?;
        let [name, other] = HASHES;
        for (ending, text) in
            [("0", authority.pem.as_str()), ("r0", &authority.revocation_list()?), ("signing_policy", POLICY)]
        {
            let file = format!("{name}.{ending}");
            write(&grid.authorities().join(&file), text)?;
            let link = grid.authorities().join(format!("{other}.{ending}"));
            written(&link, symlink(file, &link))?;
        }
        write(&grid.variables(), &grid.exported())?;
        Ok(grid)
    }

    /// Returns the directory of the CAs that nodes, clients and sites trust.
    pub(super) fn authorities(&self) -> PathBuf {
        self.folder.join("certificates")
    }

    /// Returns the directory of the sites' `.lsc` files.
    pub(super) fn vomsdir(&self) -> PathBuf {
        self.folder.join("vomsdir")
    }

    /// Returns the path of the file in which clients look up the VO's servers.
    pub(super) fn vomses(&self) -> PathBuf {
        self.folder.join("vomses")
    }

    pub(super) fn user_certificate(&self) -> PathBuf {
        self.folder.join("usercert.pem")
    }

    pub(super) fn user_key(&self) -> PathBuf {
        self.folder.join("userkey.pem")
    }

    /// Returns the path of the client's latest proxy.
    pub(super) fn proxy(&self) -> PathBuf {
        self.folder.join("proxy.pem")
    }

    /// Returns the path of the shell script that points grid clients to these files.
    pub(super) fn variables(&self) -> PathBuf {
        self.folder.join("env")
    }

    /// Returns the environment variables that grid clients read.
    pub(super) fn environment(&self) -> [(&'static str, PathBuf); 6] {
        [
            ("X509_USER_CERT", self.user_certificate()),
            ("X509_USER_KEY", self.user_key()),
            ("X509_USER_PROXY", self.proxy()),
            ("X509_CERT_DIR", self.authorities()),
            ("X509_VOMS_DIR", self.vomsdir()),
            ("VOMS_USERCONF", self.vomses()),
        ]
    }

    fn exported(&self) -> String {
        self.environment().iter().map(|(name, path)| line(name, &path.to_string_lossy())).collect()
    }

    /// Writes the VO's `.lsc` file for sites.
    pub(super) fn put_lsc(&self, text: &str) -> Result<(), Fault> {
        let path = self.vomsdir().join(VO).join(format!("{HOST}.lsc"));
        written(&path, fs::write(&path, text))
    }

    /// Writes the `vomses` file with these nodes. Clients try the next node if one does not respond.
    pub(super) fn put_vomses<'a>(&self, sites: impl IntoIterator<Item = &'a Site>) -> Result<(), Fault> {
        let signer = Name::parse(&format!("/CN={HOST}")).map_err(|fault| Fault::NotHeld(fault.to_string()))?;
        let line = |site: &Site| vomses_line(VO, &site.https.ip().to_string(), self.port, &signer);
        let (path, text) = (self.vomses(), sites.into_iter().map(line).collect::<String>());
        written(&path, fs::write(&path, text))
    }
}
