//! The `[https]` section: the listeners for users and clients.

use std::borrow::Cow;
use std::fmt;
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;
use std::str::FromStr;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
use woad_admission::IpNetwork;
use woad_http::ForwardedHeader;

use super::{ConfigReport, address};
use crate::tls::pem;

/// More listeners than a machine has external interfaces.
const MAX_LISTENERS: usize = 16;

/// The listeners for users and clients.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(rename = "Https")]
pub struct HttpsConfig {
    /// Addresses to listen on, each `address:port`.
    #[schemars(with = "Vec<String>")]
    #[serde(deserialize_with = "address::deserialize_list")]
    pub listen: Vec<SocketAddr>,
    /// PEM file with the server certificate and its intermediate certificates. Reloaded within a second of a change,
    /// and on SIGHUP.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub certificate: Option<PathBuf>,
    /// PEM file with the certificate's private key. Its mode must be 0640 or stricter.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key: Option<PathBuf>,
    /// Serve plain HTTP instead of HTTPS. Only for listeners on loopback, or for listeners that only `trusted_proxies`
    /// may use.
    pub plain: bool,
    /// IP addresses (`10.0.0.7`) and networks (`10.0.0.0/24`) of the proxies in front of this node. The client IP
    /// address that they report is trusted. With `plain`, requests from other addresses to a listener that is not on
    /// loopback are rejected with 403.
    #[schemars(with = "Vec<String>")]
    pub trusted_proxies: Vec<TrustedProxy>,
    /// The header in which trusted proxies report the client's IP address: `x-forwarded-for` or `forwarded`. The other
    /// header is ignored, because it would come from the client.
    pub forwarded_header: ForwardedHeaderConfig,
    /// Expect a PROXY protocol header (version 1 or 2) on connections from `trusted_proxies`. Use this with
    /// pass-through proxies, so that this node handles TLS and client certificates. It applies to all HTTPS listeners;
    /// connections from other addresses have no such header.
    pub proxy_protocol: bool,
}

/// The header in which trusted proxies report the client's IP address.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "Forwarded")]
pub enum ForwardedHeaderConfig {
    /// `X-Forwarded-For`, which every proxy supports.
    #[default]
    XForwardedFor,
    /// `Forwarded` (RFC 7239).
    Forwarded,
}

impl From<ForwardedHeaderConfig> for ForwardedHeader {
    fn from(header: ForwardedHeaderConfig) -> Self {
        match header {
            ForwardedHeaderConfig::XForwardedFor => Self::XForwardedFor,
            ForwardedHeaderConfig::Forwarded => Self::Forwarded,
        }
    }
}

impl Default for HttpsConfig {
    fn default() -> Self {
        Self {
            listen: vec![SocketAddr::from(([0, 0, 0, 0], 8443))],
            certificate: None,
            key: None,
            plain: false,
            trusted_proxies: Vec::new(),
            forwarded_header: ForwardedHeaderConfig::default(),
            proxy_protocol: false,
        }
    }
}

impl HttpsConfig {
    pub(super) fn check(&self, report: &mut ConfigReport) {
        self.check_addresses(report);
        if self.proxy_protocol && self.trusted_proxies.is_empty() {
            report.error("https.proxy_protocol", "has no trusted proxies: list them in https.trusted_proxies");
        }
        if self.plain {
            self.check_plain(report);
        } else {
            self.check_certificate(report);
        }
    }

    fn check_addresses(&self, report: &mut ConfigReport) {
        const KEY: &str = "https.listen";
        if self.listen.is_empty() {
            report.error(KEY, "must list at least one address");
        }
        if self.listen.len() > MAX_LISTENERS {
            report.error(KEY, format!("lists more than {MAX_LISTENERS} addresses"));
        }
        for address in &self.listen {
            if address.port() == 0 {
                report.error(KEY, format!("{address} has no port"));
            } else {
                report.info(KEY, format!("{}://{address}", if self.plain { "http" } else { "https" }));
            }
        }
    }

    fn check_plain(&self, report: &mut ConfigReport) {
        const KEY: &str = "https.plain";
        if self.certificate.is_some() || self.key.is_some() {
            report.error(KEY, "is set together with a certificate or key; choose one");
        }
        let open = self.listen.iter().find(|address| !address.ip().is_loopback());
        if let (Some(open), true) = (open, self.trusted_proxies.is_empty()) {
            report.error(KEY, format!("{open} is not on loopback; list the proxies in https.trusted_proxies"));
        }
    }

    fn check_certificate(&self, report: &mut ConfigReport) {
        let (Some(certificate), Some(key)) = (&self.certificate, &self.key) else {
            for (name, value) in [("https.certificate", &self.certificate), ("https.key", &self.key)] {
                if value.is_none() {
                    report.error(name, "is not set (or set https.plain behind a proxy)");
                }
            }
            return;
        };
        let chain = report.read_file("https.certificate", certificate);
        let secret = report.read_secret_file("https.key", key);
        let (Some(chain), Some(secret)) = (chain, secret) else { return };
        match pem::parse_certified_key(&chain, &secret) {
            Ok(certified) => match certified.days_left(std::time::SystemTime::now()) {
                days_left if days_left < 0 => report.warning("https.certificate", "has expired"),
                days_left => {
                    report.info("https.certificate", format!("{} ({days_left} days left)", certificate.display()));
                }
            },
            Err(error) => report.error(error.config_key(), error.to_string()),
        }
    }
}

/// An IP address or network.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TrustedProxy(pub IpNetwork);

impl TrustedProxy {
    /// Returns whether the address is in the network. An IPv4-mapped IPv6 address is treated as IPv4.
    #[must_use]
    pub fn contains(&self, address: IpAddr) -> bool {
        self.0.contains(address)
    }
}

impl FromStr for TrustedProxy {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        text.parse().map(Self)
    }
}

impl fmt::Display for TrustedProxy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl Serialize for TrustedProxy {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for TrustedProxy {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Cow::<str>::deserialize(deserializer)?.parse().map_err(de::Error::custom)
    }
}

impl JsonSchema for TrustedProxy {
    fn schema_name() -> Cow<'static, str> {
        "network".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({"type": "string"})
    }
}
