//! The `[outgoing]` section: restrictions on outgoing requests.

use std::path::PathBuf;

use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{ConfigReport, TrustedProxy};

/// Restrictions on this node's outgoing requests.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(rename = "Outgoing")]
pub struct OutgoingConfig {
    /// IP addresses (`10.0.0.7`) and networks (`10.0.0.0/24`) that may be reached despite the restriction, on any port.
    /// Use this for your internal services.
    #[schemars(with = "Vec<String>")]
    pub allow: Vec<TrustedProxy>,
    /// PEM file with CAs to trust for these servers, in addition to this machine's CAs.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub authorities: Option<PathBuf>,
    /// Directory from which identity sources may read signed SAML metadata, by a `file:` URL. Every node needs the
    /// same files. Default: no file can be read.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub metadata_dir: Option<PathBuf>,
}

impl OutgoingConfig {
    pub(super) fn check(&self, report: &mut ConfigReport) {
        const KEY: &str = "outgoing.authorities";
        if let Some(dir) = self.metadata_dir.as_ref().filter(|dir| !dir.is_absolute() || !dir.is_dir()) {
            report
                .error("outgoing.metadata_dir", format!("{}: must be the absolute path of a directory", dir.display()));
        }
        let Some(path) = &self.authorities else { return };
        let Some(pem) = report.read_file(KEY, path) else { return };
        match CertificateDer::pem_slice_iter(&pem).collect::<Result<Vec<_>, _>>() {
            Ok(certificates) if !certificates.is_empty() => {
                report.info(KEY, format!("{} ({})", path.display(), certificates.len()));
            }
            _ => report.error(KEY, format!("{}: does not contain valid PEM certificates", path.display())),
        }
    }
}
