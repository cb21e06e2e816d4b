//! The files that a grid user and a grid site need: a user certificate, the trusted CAs, and the addresses of a VO.

use std::fs::{self, DirBuilder};
use std::io;
use std::os::unix::fs::{DirBuilderExt as _, symlink};
use std::path::{Path, PathBuf};

use woad_attribute_certificates::{X500Name, format_vomses_line};

use super::certificates::{CA_NAME_HASHES, DemoCa, LOCALHOST};
use super::env_file::format_export;
use super::error::DemoError;
use super::node::DemoNode;
use crate::private_file;

/// The demo's VO: the top-level group that alice belongs to.
pub(super) const VO: &str = "atlas";
/// The VO's host name for clients and sites. It points to the first node, but the other nodes serve the VO too.
pub(super) const HOST: &str = LOCALHOST;
/// A signing policy that lets the CA sign any subject.
const SIGNING_POLICY: &str =
    "access_id_CA X509 '/CN=Woad demo CA'\npos_rights globus CA:sign\ncond_subjects globus '\"/*\"'\n";

/// The directory with the grid files.
pub(super) struct GridFiles {
    pub(super) dir: PathBuf,
    /// The VO's port on every node.
    pub(super) port: u16,
    /// The user's certificate in PEM.
    pub(super) certificate: String,
}

fn map_file_error(path: &Path, result: io::Result<()>) -> Result<(), DemoError> {
    result.map_err(|source| DemoError::File { path: path.to_owned(), source })
}

impl GridFiles {
    /// Creates the directory and all files that do not depend on the VO.
    pub(super) fn prepare(parent: &Path, port: u16, ca: &DemoCa) -> Result<Self, DemoError> {
        let user = ca.issue_user_certificate("Alice")?;
        let grid = Self { dir: parent.join("voms"), port, certificate: user.certificate };
        for dir in [grid.ca_dir(), grid.vomsdir().join(VO)] {
            map_file_error(&dir, DirBuilder::new().mode(0o700).recursive(true).create(&dir))?;
        }
        let write = |path: &Path, text: &str| map_file_error(path, private_file::write(path, text));
        write(&grid.user_certificate(), &grid.certificate)?;
        write(&grid.user_key(), &user.key)?;
        let [name, alias] = CA_NAME_HASHES;
        for (extension, text) in
            [("0", ca.pem.as_str()), ("r0", &ca.build_revocation_list()?), ("signing_policy", SIGNING_POLICY)]
        {
            let file = format!("{name}.{extension}");
            write(&grid.ca_dir().join(&file), text)?;
            let link = grid.ca_dir().join(format!("{alias}.{extension}"));
            map_file_error(&link, symlink(file, &link))?;
        }
        write(&grid.env_file(), &grid.render_exports())?;
        Ok(grid)
    }

    /// Returns the directory of the CAs that nodes, clients and sites trust.
    pub(super) fn ca_dir(&self) -> PathBuf {
        self.dir.join("certificates")
    }

    /// Returns the directory of the sites' `.lsc` files.
    pub(super) fn vomsdir(&self) -> PathBuf {
        self.dir.join("vomsdir")
    }

    /// Returns the path of the file in which clients look up the VO's servers.
    pub(super) fn vomses(&self) -> PathBuf {
        self.dir.join("vomses")
    }

    pub(super) fn user_certificate(&self) -> PathBuf {
        self.dir.join("usercert.pem")
    }

    pub(super) fn user_key(&self) -> PathBuf {
        self.dir.join("userkey.pem")
    }

    /// Returns the path of the client's latest proxy.
    pub(super) fn proxy(&self) -> PathBuf {
        self.dir.join("proxy.pem")
    }

    /// Returns the path of the shell script that points grid clients to these files.
    pub(super) fn env_file(&self) -> PathBuf {
        self.dir.join("env")
    }

    /// Returns the environment variables that grid clients read.
    pub(super) fn environment(&self) -> [(&'static str, PathBuf); 6] {
        [
            ("X509_USER_CERT", self.user_certificate()),
            ("X509_USER_KEY", self.user_key()),
            ("X509_USER_PROXY", self.proxy()),
            ("X509_CERT_DIR", self.ca_dir()),
            ("X509_VOMS_DIR", self.vomsdir()),
            ("VOMS_USERCONF", self.vomses()),
        ]
    }

    fn render_exports(&self) -> String {
        self.environment().iter().map(|(name, path)| format_export(name, &path.to_string_lossy())).collect()
    }

    /// Writes the VO's `.lsc` file for sites.
    pub(super) fn write_lsc(&self, text: &str) -> Result<(), DemoError> {
        let path = self.vomsdir().join(VO).join(format!("{HOST}.lsc"));
        map_file_error(&path, fs::write(&path, text))
    }

    /// Writes the `vomses` file with these nodes. Clients try the next node if one does not respond.
    pub(super) fn write_vomses<'a>(&self, nodes: impl IntoIterator<Item = &'a DemoNode>) -> Result<(), DemoError> {
        let signer =
            X500Name::parse(&format!("/CN={HOST}")).map_err(|error| DemoError::CheckFailed(error.to_string()))?;
        let format_line =
            |node: &DemoNode| format_vomses_line(VO, &node.https_address.ip().to_string(), self.port, &signer);
        let path = self.vomses();
        let text = nodes.into_iter().map(format_line).collect::<String>();
        map_file_error(&path, fs::write(&path, text))
    }
}
