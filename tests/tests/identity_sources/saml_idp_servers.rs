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
use woad_tests::{PASSWORD, TestCa, eventually, free_address, tools};

use crate::fixture::TIMEOUT;

const SIMPLESAMLPHP: &str = "/usr/share/simplesamlphp/www";
const CONFIGURATIONS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/saml");

#[derive(Clone, Copy, Debug)]
pub(crate) enum IdpProduct {
    SimpleSamlPhp,
    LemonLdap,
}

pub(crate) struct IdpServer {
    product: IdpProduct,
    pub(crate) origin: String,
    /// Holds the IdP's key and certificate, and Woad's metadata as `sp.xml`.
    pub(crate) dir: TempDir,
    backend_address: SocketAddr,
    child: Option<Child>,
    _tls: AbortOnDropHandle<()>,
}

pub(crate) fn are_installed() -> bool {
    let has_lemonldap = tools::run("perl", &["-MLasso", "-MLemonldap::NG::Portal", "-MPlack", "-e1"]).is_ok();
    has_lemonldap && Path::new(SIMPLESAMLPHP).exists() && tools::find_missing(&["php", "xmlsec1"]).is_empty()
}

impl IdpServer {
    /// Prepares an IdP without starting it.
    pub(crate) async fn new(product: IdpProduct, ca: &TestCa) -> Result<Self> {
        let listener = TcpListener::bind("127.0.0.1:0").await?;
        let tls = ca.acceptor()?;
        let backend_address = free_address()?;
        let origin = format!("https://{}", listener.local_addr()?);
        let relaying = tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                let tls = tls.clone();
                tokio::spawn(async move {
                    let mut outer = tokio::io::BufReader::new(tls.accept(stream).await?);
                    // Wait for data first: both products serve one connection at a time, and browsers open connections
                    // that they never use.
                    tokio::io::AsyncBufReadExt::fill_buf(&mut outer).await?;
                    anyhow::Ok(
                        tokio::io::copy_bidirectional(&mut outer, &mut TcpStream::connect(backend_address).await?)
                            .await?,
                    )
                });
            }
        });
        let dir = TempDir::with_prefix("woad-saml-idp-")?;
        Ok(Self { product, origin, dir, backend_address, child: None, _tls: AbortOnDropHandle::new(relaying) })
    }

    pub(crate) fn metadata_url(&self) -> String {
        match self.product {
            IdpProduct::SimpleSamlPhp => format!("{}/saml2/idp/metadata.php", self.origin),
            IdpProduct::LemonLdap => format!("{}/saml/metadata", self.origin),
        }
    }

    /// Fetches the IdP's `EntityDescriptor`, for a federation's metadata.
    pub(crate) async fn fetch_descriptor(&self, ca: &TestCa) -> Result<String> {
        let trusted = [reqwest::Certificate::from_pem(ca.pem().as_bytes())?];
        let client = reqwest::Client::builder().tls_certs_only(trusted).no_proxy().build()?;
        let metadata = client.get(self.metadata_url()).send().await?.error_for_status()?.text().await?;
        Ok(metadata.split_once("?>").map_or(metadata.as_str(), |(_, rest)| rest).to_owned())
    }

    /// Starts or restarts the IdP with a new key.
    pub(crate) async fn start_with_new_key(&mut self) -> Result<()> {
        if let Some(mut child) = self.child.take() {
            child.kill().await?;
        }
        let key = SamlKey::new()?;
        let dir = self.dir.path();
        fs::write(dir.join("key.pem"), key.key)?;
        fs::write(dir.join("certificate.pem"), key.certificate)?;
        let (program, args) = match self.product {
            IdpProduct::SimpleSamlPhp => (
                "php",
                format!("-q -d session.save_path={} -S {} -t {SIMPLESAMLPHP}", dir.display(), self.backend_address),
            ),
            IdpProduct::LemonLdap => {
                ("plackup", format!("-E deployment --listen {} lemonldap.psgi", self.backend_address))
            }
        };
        let mut command = Command::new(program);
        command.args(args.split(' ')).current_dir(CONFIGURATIONS).stdin(Stdio::null()).kill_on_drop(true);
        command.env("SIMPLESAMLPHP_CONFIG_DIR", format!("{CONFIGURATIONS}/simplesamlphp"));
        self.child = Some(command.env("FOLDER", dir).env("ORIGIN", &self.origin).env("PASSWORD", PASSWORD).spawn()?);
        eventually("the provider listens", TIMEOUT, async || TcpStream::connect(self.backend_address).await.ok())
            .await
            .map(drop)
    }
}
