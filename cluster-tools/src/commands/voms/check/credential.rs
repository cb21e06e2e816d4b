//! The certificate and key of whoever runs the command, from where the grid's clients have them.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};

use clap::Args;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};

use crate::failure::Failure;
use crate::input;

/// Without any of them: what `X509_USER_PROXY` names, or `X509_USER_CERT` and `X509_USER_KEY`, or `/tmp/x509up_uID`, or
/// `usercert.pem` and `userkey.pem` in `~/.globus`.
#[derive(Args)]
pub(crate) struct CredentialArgs {
    /// The user's certificate. Without these three options, it or a proxy is looked for where the grid's clients have
    /// them.
    #[arg(long, value_name = "FILE", requires = "key")]
    pub(crate) cert: Option<PathBuf>,
    /// The key of --cert, without a password.
    #[arg(long, value_name = "FILE", requires = "cert")]
    pub(crate) key: Option<PathBuf>,
    /// A proxy: certificates and key in one file.
    #[arg(long, value_name = "FILE", conflicts_with = "cert")]
    pub(crate) proxy: Option<PathBuf>,
}

/// What proves who somebody is.
pub(super) struct Credential {
    /// The file with the certificates, and the variable that names it if it is one.
    pub(super) place: String,
    /// Their own certificate or proxy first.
    pub(super) chain: Vec<CertificateDer<'static>>,
    pub(super) key: PrivateKeyDer<'static>,
    /// The file with the key, if others on this machine can read it: clients refuse that.
    pub(super) open_key: Option<PathBuf>,
}

impl CredentialArgs {
    pub(super) fn read(&self) -> Result<Credential, Failure> {
        let (certificates, key, variable) = self.files()?;
        let by = variable.map(|name| format!(", which {name} names")).unwrap_or_default();
        let place = format!("{}{by}", certificates.display());
        let text = input::text(&certificates)?;
        let chain = CertificateDer::pem_slice_iter(text.as_bytes()).collect::<Result<Vec<_>, _>>();
        let chain = chain.ok().filter(|chain| !chain.is_empty());
        let chain = chain.ok_or_else(|| wrong(&certificates, "has no certificate in PEM"))?;
        let text = input::text(&key)?;
        let read = PrivateKeyDer::from_pem_slice(text.as_bytes()).map_err(|_| {
            wrong(
                &key,
                if text.contains("ENCRYPTED") {
                    "wants a password: make a proxy (voms-proxy-init), and name it by --proxy"
                } else {
                    "has no private key in PEM"
                },
            )
        })?;
        let mode = fs::metadata(&key).map_or(0, |data| data.permissions().mode());
        Ok(Credential { place, chain, key: read, open_key: (mode & 0o077 != 0).then_some(key) })
    }

    /// The files with the certificates and with the key, and the variable that names them if one does.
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
        let none = "there is no certificate to show: name one by --cert and --key, or a proxy by --proxy";
        places.into_iter().flatten().next().ok_or_else(|| Failure::Usage(none.to_owned()))
    }
}

fn wrong(path: &Path, why: &str) -> Failure {
    Failure::Usage(format!("{} {why}", path.display()))
}
