//! Loads the caller's certificate and key from the locations that grid clients use.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};

use clap::Args;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};

use crate::failure::Failure;
use crate::input;

/// Without these options, the first of the following is used: `X509_USER_PROXY`; `X509_USER_CERT` and `X509_USER_KEY`;
/// `/tmp/x509up_uID`; `usercert.pem` and `userkey.pem` in `~/.globus`.
#[derive(Args)]
pub(crate) struct CredentialArgs {
    /// User certificate. Without --cert, --key and --proxy, a certificate or proxy is searched for in the locations
    /// that grid clients use.
    #[arg(long, value_name = "FILE", requires = "key")]
    pub(crate) cert: Option<PathBuf>,
    /// Unencrypted private key for --cert.
    #[arg(long, value_name = "FILE", requires = "cert")]
    pub(crate) key: Option<PathBuf>,
    /// Proxy file, which holds both the certificates and the key.
    #[arg(long, value_name = "FILE", conflicts_with = "cert")]
    pub(crate) proxy: Option<PathBuf>,
}

/// A certificate chain and private key that authenticate a user.
pub(super) struct Credential {
    /// The certificate file, and the environment variable that pointed to it, if any.
    pub(super) place: String,
    /// The chain, starting with the user's own certificate or proxy.
    pub(super) chain: Vec<CertificateDer<'static>>,
    pub(super) key: PrivateKeyDer<'static>,
    /// The key file, if other users on this machine can read it. Clients reject such a key.
    pub(super) open_key: Option<PathBuf>,
}

impl CredentialArgs {
    pub(super) fn read(&self) -> Result<Credential, Failure> {
        let (certificates, key, variable) = self.files()?;
        let by = variable.map(|name| format!(", from {name}")).unwrap_or_default();
        let place = format!("{}{by}", certificates.display());
        let text = input::text(&certificates)?;
        let chain = CertificateDer::pem_slice_iter(text.as_bytes()).collect::<Result<Vec<_>, _>>();
        let chain = chain.ok().filter(|chain| !chain.is_empty());
        let chain = chain.ok_or_else(|| wrong(&certificates, "contains no PEM certificate"))?;
        let text = input::text(&key)?;
        let read = PrivateKeyDer::from_pem_slice(text.as_bytes()).map_err(|_| {
            wrong(
                &key,
                if text.contains("ENCRYPTED") {
                    "is encrypted: create a proxy (voms-proxy-init), and pass it with --proxy"
                } else {
                    "contains no PEM private key"
                },
            )
        })?;
        let mode = fs::metadata(&key).map_or(0, |data| data.permissions().mode());
        Ok(Credential { place, chain, key: read, open_key: (mode & 0o077 != 0).then_some(key) })
    }

    /// Returns the certificate file, the key file, and the environment variable that points to them, if any.
    fn files(&self) -> Result<(PathBuf, PathBuf, Option<&'static str>), Failure> {
        let named = |name| std::env::var_os(name).filter(|path| !path.is_empty()).map(PathBuf::from);
        let both = |file: PathBuf| (file.clone(), file);
        let by = |name| move |(certificates, key)| (certificates, key, name);
        let usual = PathBuf::from(format!("/tmp/x509up_u{}", rustix::process::getuid().as_raw()));
        let folder = std::env::home_dir().unwrap_or_default().join(".globus");
        let places = [
            self.cert.clone().zip(self.key.clone()).map(by(None)),
            self.proxy.clone().map(both).map(by(None)),
            named("X509_USER_PROXY").map(both).map(by(Some("X509_USER_PROXY"))),
            named("X509_USER_CERT").zip(named("X509_USER_KEY")).map(by(Some("X509_USER_CERT"))),
            usual.exists().then(|| both(usual)).map(by(None)),
            Some((folder.join("usercert.pem"), folder.join("userkey.pem")))
                .filter(|(certificate, _)| certificate.exists())
                .map(by(None)),
        ];
        let none = "no certificate found: pass one with --cert and --key, or a proxy with --proxy";
        places.into_iter().flatten().next().ok_or_else(|| Failure::Usage(none.to_owned()))
    }
}

fn wrong(path: &Path, why: &str) -> Failure {
    Failure::Usage(format!("{} {why}", path.display()))
}
