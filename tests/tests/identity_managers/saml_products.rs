//! Runs SimpleSAMLphp and LemonLDAP as SAML IdPs behind TLS at `127.0.0.1`, with the configurations in `tests/saml`.

use std::fs;
use std::net::SocketAddr;
use std::path::Path;
use std::process::Stdio;

use anyhow::Result;
use tempfile::TempDir;
use tokio::net::{TcpListener, TcpStream};
use tokio::process::{Child, Command};
use tokio_util::task::AbortOnDropHandle;
use woad_tests::saml::SamlKey;
use woad_tests::{Authority, PASSWORD, eventually, free_address, tools};

use crate::world::PATIENCE;

const SIMPLESAMLPHP: &str = "/usr/share/simplesamlphp/www";
const CONFIGURATIONS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/saml");

#[derive(Clone, Copy, Debug)]
pub(crate) enum Product {
    SimpleSamlPhp,
    LemonLdap,
}

pub(crate) struct Provider {
    product: Product,
    pub(crate) origin: String,
    /// Holds the IdP's key and certificate, and Woad's metadata as `sp.xml`.
    pub(crate) folder: TempDir,
    plain: SocketAddr,
    child: Option<Child>,
    _tls: AbortOnDropHandle<()>,
}

pub(crate) fn are_installed() -> bool {
    let has_lemonldap = tools::run("perl", &["-MLasso", "-MLemonldap::NG::Portal", "-MPlack", "-e1"]).is_ok();
    has_lemonldap && Path::new(SIMPLESAMLPHP).exists() && tools::missing(&["php", "xmlsec1"]).is_empty()
}

impl Provider {
    /// Prepares an IdP without starting it.
    pub(crate) async fn new(product: Product, authority: &Authority) -> Result<Self> {
        let (listener, tls, plain) = (TcpListener::bind("127.0.0.1:0").await?, authority.acceptor()?, free_address()?);
        let origin = format!("https://{}", listener.local_addr()?);
        let relaying = tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                let tls = tls.clone();
                tokio::spawn(async move {
                    let mut outer = tokio::io::BufReader::new(tls.accept(stream).await?);
                    // Wait for data first: both products serve one connection at a time, and browsers open connections
                    // that they never use.
                    tokio::io::AsyncBufReadExt::fill_buf(&mut outer).await?;
                    anyhow::Ok(tokio::io::copy_bidirectional(&mut outer, &mut TcpStream::connect(plain).await?).await?)
                });
            }
        });
        let folder = TempDir::with_prefix("woad-institute-")?;
        Ok(Self { product, origin, folder, plain, child: None, _tls: AbortOnDropHandle::new(relaying) })
    }

    pub(crate) fn metadata_url(&self) -> String {
        match self.product {
            Product::SimpleSamlPhp => format!("{}/saml2/idp/metadata.php", self.origin),
            Product::LemonLdap => format!("{}/saml/metadata", self.origin),
        }
    }

    /// Starts or restarts the IdP with a new key.
    pub(crate) async fn start_with_new_key(&mut self) -> Result<()> {
        if let Some(mut child) = self.child.take() {
            child.kill().await?;
        }
        let (key, folder) = (SamlKey::new()?, self.folder.path());
        fs::write(folder.join("key.pem"), key.key)?;
        fs::write(folder.join("certificate.pem"), key.certificate)?;
        let (program, words) = match self.product {
            Product::SimpleSamlPhp => {
                ("php", format!("-q -d session.save_path={} -S {} -t {SIMPLESAMLPHP}", folder.display(), self.plain))
            }
            Product::LemonLdap => ("plackup", format!("-E deployment --listen {} lemonldap.psgi", self.plain)),
        };
        let mut command = Command::new(program);
        command.args(words.split(' ')).current_dir(CONFIGURATIONS).stdin(Stdio::null()).kill_on_drop(true);
        command.env("SIMPLESAMLPHP_CONFIG_DIR", format!("{CONFIGURATIONS}/simplesamlphp"));
        self.child = Some(command.env("FOLDER", folder).env("ORIGIN", &self.origin).env("PASSWORD", PASSWORD).spawn()?);
        eventually("the provider listens", PATIENCE, async || TcpStream::connect(self.plain).await.ok()).await.map(drop)
    }
}
