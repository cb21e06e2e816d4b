//! The certificate authority of the https listeners: the users', not the cluster's own.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use anyhow::Result;
use rcgen::{BasicConstraints, CertificateParams, DnType, IsCa, Issuer, KeyPair};
use rustls::ServerConfig;
use rustls_pki_types::PrivatePkcs8KeyDer;
use tokio_rustls::TlsAcceptor;

/// Signs certificates for servers.
pub struct Authority {
    issuer: Issuer<'static, KeyPair>,
    pem: String,
}

impl Authority {
    /// A new one.
    ///
    /// # Errors
    /// When the crypto provider fails.
    pub fn new() -> Result<Self> {
        Self::named("Authority of a test")
    }

    /// One that can be trusted beside another: OpenSSL tells them apart by name.
    ///
    /// # Errors
    /// When the crypto provider fails.
    pub fn named(name: &str) -> Result<Self> {
        let mut params = CertificateParams::default();
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        // OpenSSL takes a certificate for self-signed when its authority has its name.
        params.distinguished_name.push(DnType::CommonName, name);
        let key = KeyPair::generate()?;
        let pem = params.self_signed(&key)?.pem();
        Ok(Self { issuer: Issuer::new(params, key), pem })
    }

    /// Its certificate.
    #[must_use]
    pub fn pem(&self) -> &str {
        &self.pem
    }

    /// Writes `server.pem` and `server.key` for these names into a folder.
    ///
    /// # Errors
    /// When they can't be made or written.
    pub fn issue(&self, names: &[&str], folder: &Path) -> Result<()> {
        self.issue_until(names, folder, None)
    }

    /// The same; with a year, the certificate ended when that began.
    ///
    /// # Errors
    /// When they can't be made or written.
    pub fn issue_until(&self, names: &[&str], folder: &Path, year: Option<i32>) -> Result<()> {
        self.write(names, folder, |params| {
            if let Some(year) = year {
                params.not_after = rcgen::date_time_ymd(year, 1, 1);
            }
        })
    }

    /// The same; the certificate ends after this time.
    ///
    /// # Errors
    /// When they can't be made or written.
    pub fn issue_for(&self, names: &[&str], folder: &Path, life: Duration) -> Result<()> {
        let until = SystemTime::now().duration_since(UNIX_EPOCH)? + life;
        self.write(names, folder, |params| params.not_after = rcgen::date_time_ymd(1970, 1, 1) + until)
    }

    /// TLS for a server of the test's own at `127.0.0.1`.
    ///
    /// # Errors
    /// When the crypto provider fails.
    pub fn acceptor(&self) -> Result<TlsAcceptor> {
        let key = KeyPair::generate()?;
        let chain =
            vec![CertificateParams::new(["127.0.0.1".to_owned()])?.signed_by(&key, &self.issuer)?.der().clone()];
        let tls = ServerConfig::builder_with_provider(Arc::new(rustls::crypto::aws_lc_rs::default_provider()));
        let tls = tls.with_safe_default_protocol_versions()?.with_no_client_auth();
        Ok(Arc::new(tls.with_single_cert(chain, PrivatePkcs8KeyDer::from(key.serialize_der()).into())?).into())
    }

    fn write(&self, names: &[&str], folder: &Path, change: impl FnOnce(&mut CertificateParams)) -> Result<()> {
        let mut params = CertificateParams::new(names.iter().map(|name| (*name).to_owned()).collect::<Vec<_>>())?;
        change(&mut params);
        let key = KeyPair::generate()?;
        let certificate = params.signed_by(&key, &self.issuer)?;
        fs::write(folder.join("server.pem"), certificate.pem())?;
        let path = folder.join("server.key");
        fs::write(&path, key.serialize_pem())?;
        fs::set_permissions(path, fs::Permissions::from_mode(0o600))?;
        Ok(())
    }
}
