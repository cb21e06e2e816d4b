//! The `[voms]` section: the listeners for VOMS clients.

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::PathBuf;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::ConfigReport;
use crate::tls::pem;

/// The listeners for VOMS clients. The node has one for each VO that was created with `woadctl voms`.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(rename = "Voms")]
pub struct VomsConfig {
    /// The IP address that the listeners bind to.
    #[schemars(with = "String")]
    pub address: IpAddr,
    /// Ports that override the VOs' ports on this node, by VO: `{ "vo.example" = 15001 }`. Needed when several nodes
    /// share an IP address, or when something in front of this node forwards to different ports.
    pub ports: BTreeMap<String, u16>,
    /// PEM file with a certificate to use instead of `https.certificate`, because grid clients trust only the CAs that
    /// their site has installed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub certificate: Option<PathBuf>,
    /// PEM file with that certificate's private key. Its mode must be 0640 or stricter.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key: Option<PathBuf>,
}

impl Default for VomsConfig {
    fn default() -> Self {
        Self { address: Ipv4Addr::UNSPECIFIED.into(), ports: BTreeMap::new(), certificate: None, key: None }
    }
}

impl VomsConfig {
    /// Returns the address at which this node serves a VO, given the VO's own port.
    #[must_use]
    pub fn listen_address(&self, vo: &str, port: u16) -> SocketAddr {
        let own_port = self.ports.iter().find(|(name, _)| name.eq_ignore_ascii_case(vo)).map(|(_, port)| *port);
        SocketAddr::new(self.address, own_port.unwrap_or(port))
    }

    pub(super) fn check(&self, report: &mut ConfigReport) {
        for (vo, port) in &self.ports {
            if *port == 0 {
                report.error("voms.ports", format!("{vo}: 0 is not a valid port"));
            }
        }
        let (certificate, key) = match (&self.certificate, &self.key) {
            (None, None) => return,
            (Some(certificate), Some(key)) => (certificate, key),
            (certificate, _) => {
                let missing = if certificate.is_none() { "voms.certificate" } else { "voms.key" };
                return report.error(missing, "is not set");
            }
        };
        let chain = report.read_file("voms.certificate", certificate);
        let secret = report.read_secret_file("voms.key", key);
        let (Some(chain), Some(secret)) = (chain, secret) else { return };
        match pem::parse_certified_key(&chain, &secret) {
            Ok(_) => report.info("voms.certificate", certificate.display().to_string()),
            Err(error) => report.error("voms.certificate", error.to_string()),
        }
    }
}
