//! The certificate authority for the HTTPS listeners. Users trust it; it is not the cluster's internal CA.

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

/// A CA that issues server certificates.
pub struct TestCa {
    issuer: Issuer<'static, KeyPair>,
    pem: String,
}

impl TestCa {
    /// Creates a CA with the default name.
    ///
    /// # Errors
    /// When the crypto provider fails.
    pub fn new() -> Result<Self> {
        Self::with_name("Test CA")
    }

    /// Creates a CA with its own name, so that it can be trusted alongside another: OpenSSL distinguishes CAs by name.
    ///
    /// # Errors
    /// When the crypto provider fails.
    pub fn with_name(name: &str) -> Result<Self> {
        let mut params = CertificateParams::default();
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        // OpenSSL treats a certificate as self-signed if its issuer has the same name.
        params.distinguished_name.push(DnType::CommonName, name);
        let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
        let pem = params.self_signed(&key)?.pem();
        Ok(Self { issuer: Issuer::new(params, key), pem })
    }

    /// Returns the CA certificate in PEM format.
    #[must_use]
    pub fn pem(&self) -> &str {
        &self.pem
    }

    /// Writes the CA certificate to `file`, and returns the section of a node's configuration that lets the node
    /// connect to this CA's servers on loopback.
    ///
    /// # Errors
    /// When the file cannot be written.
    pub fn outgoing_section(&self, file: &Path) -> Result<String> {
        fs::write(file, &self.pem)?;
        Ok(format!("[outgoing]\nallow = ['127.0.0.0/8']\nauthorities = '{}'\n", file.display()))
    }

    /// Issues a certificate for these names and writes `server.pem` and `server.key` to a directory.
    ///
    /// # Errors
    /// When the files cannot be generated or written.
    pub fn issue(&self, names: &[&str], dir: &Path) -> Result<()> {
        self.issue_until(names, dir, None)
    }

    /// Like [`Self::issue`], but if `year` is given, the certificate expires on 1 January of that year.
    ///
    /// # Errors
    /// When the files cannot be generated or written.
    pub fn issue_until(&self, names: &[&str], dir: &Path, year: Option<i32>) -> Result<()> {
        self.write_certificate(names, dir, |params| {
            if let Some(year) = year {
                params.not_after = rcgen::date_time_ymd(year, 1, 1);
            }
        })
    }

    /// Like [`Self::issue`], but the certificate expires after `lifetime`.
    ///
    /// # Errors
    /// When the files cannot be generated or written.
    pub fn issue_for(&self, names: &[&str], dir: &Path, lifetime: Duration) -> Result<()> {
        let not_after = SystemTime::now().duration_since(UNIX_EPOCH)? + lifetime;
        self.write_certificate(names, dir, |params| params.not_after = rcgen::date_time_ymd(1970, 1, 1) + not_after)
    }

    /// Builds a TLS acceptor for a test server at `127.0.0.1`.
    ///
    /// # Errors
    /// When the crypto provider fails.
    pub fn acceptor(&self) -> Result<TlsAcceptor> {
        let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
        let chain =
            vec![CertificateParams::new(["127.0.0.1".to_owned()])?.signed_by(&key, &self.issuer)?.der().clone()];
        let tls = ServerConfig::builder_with_provider(Arc::new(rustls::crypto::aws_lc_rs::default_provider()));
        let tls = tls.with_safe_default_protocol_versions()?.with_no_client_auth();
        Ok(Arc::new(tls.with_single_cert(chain, PrivatePkcs8KeyDer::from(key.serialize_der()).into())?).into())
    }

    fn write_certificate(
        &self,
        names: &[&str],
        dir: &Path,
        customize: impl FnOnce(&mut CertificateParams),
    ) -> Result<()> {
        let mut params = CertificateParams::new(names.iter().map(|name| (*name).to_owned()).collect::<Vec<_>>())?;
        customize(&mut params);
        let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
        let certificate = params.signed_by(&key, &self.issuer)?;
        fs::write(dir.join("server.pem"), certificate.pem())?;
        let path = dir.join("server.key");
        fs::write(&path, key.serialize_pem())?;
        fs::set_permissions(path, fs::Permissions::from_mode(0o600))?;
        Ok(())
    }
}
