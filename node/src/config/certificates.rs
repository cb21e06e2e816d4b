//! The `[certificates]` section: client certificate authentication.

use std::net::SocketAddr;
use std::path::PathBuf;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{ConfigReport, HttpsConfig, address};

/// Client certificates with which users, their proxies and grid hosts authenticate.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(rename = "Certificates")]
pub struct CertificatesConfig {
    /// Directory of trusted CAs, as the IGTF packages install it: certificates, revocation lists and signing policies.
    /// It is checked for changes every few seconds.
    pub authorities: PathBuf,
    /// Addresses of HTTPS listeners that request a client certificate from browsers, each `address:port`. Users sign in
    /// with a certificate there, and link certificates to their account. Each realm that uses this needs `host:port`
    /// among its hosts.
    #[schemars(with = "Vec<String>")]
    #[serde(deserialize_with = "address::deserialize_list")]
    pub listen: Vec<SocketAddr>,
    /// The port at which browsers reach these listeners, if something in front of this node forwards from a different
    /// port.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub public_port: Option<u16>,
    /// Also trust the proxies in `https.trusted_proxies` to forward client certificates. They must set or remove
    /// `X-SSL-Client-Cert` in every request; in nginx, use `proxy_set_header X-SSL-Client-Cert
    /// $ssl_client_escaped_cert`. This node still validates each certificate.
    pub forwarded: bool,
}

impl Default for CertificatesConfig {
    fn default() -> Self {
        let authorities = PathBuf::from("/etc/grid-security/certificates");
        Self { authorities, listen: Vec::new(), public_port: None, forwarded: false }
    }
}

impl CertificatesConfig {
    /// Returns whether users can present a certificate to this node's pages.
    #[must_use]
    pub fn is_login_enabled(&self) -> bool {
        !self.listen.is_empty() || self.forwarded
    }

    /// Returns the port at which browsers are asked for a certificate, or `None` if it is the port of the other pages.
    #[must_use]
    pub fn port(&self) -> Option<u16> {
        self.public_port.or_else(|| self.listen.first().map(SocketAddr::port))
    }

    pub(super) fn check(&self, https: &HttpsConfig, report: &mut ConfigReport) {
        self.check_ca_dir(report);
        for address in &self.listen {
            if address.port() == 0 {
                report.error("certificates.listen", format!("{address} has no port"));
            } else {
                report.info("certificates.listen", format!("https://{address}"));
            }
        }
        if !self.listen.is_empty() && https.plain {
            report.error(
                "certificates.listen",
                "requires https.certificate and https.key; with https.plain, use certificates.forwarded",
            );
        }
        if self.public_port == Some(0) {
            report.error("certificates.public_port", "0 is not a valid port");
        }
        if self.forwarded && https.trusted_proxies.is_empty() {
            report.error("certificates.forwarded", "has no trusted proxies: list them in https.trusted_proxies");
        }
    }

    fn check_ca_dir(&self, report: &mut ConfigReport) {
        const KEY: &str = "certificates.authorities";
        let dir = self.authorities.display();
        match std::fs::read_dir(&self.authorities) {
            Ok(_) => report.info(KEY, dir.to_string()),
            // A node without VOs and without certificate sign-in needs no CA directory.
            Err(error)
                if self.authorities == Self::default().authorities
                    && !self.is_login_enabled()
                    && error.kind() == std::io::ErrorKind::NotFound => {}
            Err(error) => report.error(KEY, format!("{dir}: {error}")),
        }
    }
}
