//! Loads the caller's certificate and key from the locations that grid clients use.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};

use clap::Args;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};

use crate::error::CliError;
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
pub(super) struct GridCredential {
    /// The certificate file, and the environment variable that pointed to it, if any.
    pub(super) origin: String,
    /// The chain, starting with the user's own certificate or proxy.
    pub(super) chain: Vec<CertificateDer<'static>>,
    pub(super) key: PrivateKeyDer<'static>,
    /// The key file, if other users on this machine can read it. Clients reject such a key.
    pub(super) exposed_key_file: Option<PathBuf>,
}

impl CredentialArgs {
    pub(super) fn read(&self) -> Result<GridCredential, CliError> {
        let (certificates, key, variable) = self.locate_files()?;
        let from_variable = variable.map_or_default(|name| format!(", from {name}"));
        let origin = format!("{}{from_variable}", certificates.display());
        let text = input::read_text(&certificates)?;
        let chain = CertificateDer::pem_slice_iter(text.as_bytes()).collect::<Result<Vec<_>, _>>();
        let chain = chain.ok().filter(|chain| !chain.is_empty());
        let chain = chain.ok_or_else(|| file_usage_error(&certificates, "contains no PEM certificate"))?;
        let text = input::read_text(&key)?;
        let private_key = PrivateKeyDer::from_pem_slice(text.as_bytes()).map_err(|_| {
            file_usage_error(
                &key,
                if text.contains("ENCRYPTED") {
                    "is encrypted: create a proxy (voms-proxy-init), and pass it with --proxy"
                } else {
                    "contains no PEM private key"
                },
            )
        })?;
        let mode = fs::metadata(&key).map_or(0, |data| data.permissions().mode());
        Ok(GridCredential { origin, chain, key: private_key, exposed_key_file: (mode & 0o077 != 0).then_some(key) })
    }

    /// Returns the certificate file, the key file, and the environment variable that points to them, if any.
    fn locate_files(&self) -> Result<(PathBuf, PathBuf, Option<&'static str>), CliError> {
        let path_from_env = |name| std::env::var_os(name).filter(|path| !path.is_empty()).map(PathBuf::from);
        let to_path_pair = |file: PathBuf| (file.clone(), file);
        let from_variable = |name| move |(certificates, key)| (certificates, key, name);
        let default_proxy = PathBuf::from(format!("/tmp/x509up_u{}", rustix::process::getuid().as_raw()));
        let dir = std::env::home_dir().unwrap_or_default().join(".globus");
        let candidates = [
            self.cert.clone().zip(self.key.clone()).map(from_variable(None)),
            self.proxy.clone().map(to_path_pair).map(from_variable(None)),
            path_from_env("X509_USER_PROXY").map(to_path_pair).map(from_variable(Some("X509_USER_PROXY"))),
            path_from_env("X509_USER_CERT")
                .zip(path_from_env("X509_USER_KEY"))
                .map(from_variable(Some("X509_USER_CERT"))),
            default_proxy.exists().then(|| to_path_pair(default_proxy)).map(from_variable(None)),
            Some((dir.join("usercert.pem"), dir.join("userkey.pem")))
                .filter(|(certificate, _)| certificate.exists())
                .map(from_variable(None)),
        ];
        let message = "no certificate found: pass one with --cert and --key, or a proxy with --proxy";
        candidates.into_iter().flatten().next().ok_or_else(|| CliError::Usage(message.to_owned()))
    }
}

fn file_usage_error(path: &Path, reason: &str) -> CliError {
    CliError::Usage(format!("{} {reason}", path.display()))
}
