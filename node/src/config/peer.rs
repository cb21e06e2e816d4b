//! The `[peer]` section: the listener for the other nodes.

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{ConfigReport, address};

/// The maximum length of a DNS name (RFC 1035 §2.3.4).
const MAX_HOST_LEN: usize = 253;

/// The listener for the other nodes. It always uses mutual TLS with the cluster's own CA.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(rename = "Peer")]
pub struct PeerConfig {
    /// Address to listen on, `address:port`.
    #[schemars(with = "String")]
    #[serde(deserialize_with = "address::deserialize_one")]
    pub listen: SocketAddr,
    /// The address that the other nodes connect to, `host:port`. Default: `listen`, unless that is a wildcard address.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub advertise: Option<String>,
    /// Addresses of other members, each `ID=host:port`. Needed only when so many nodes change their address at once
    /// that no quorum can form. Set it on one node, until `woadctl cluster status` shows the new addresses.
    pub members: Vec<String>,
}

impl Default for PeerConfig {
    fn default() -> Self {
        Self { listen: SocketAddr::from(([0, 0, 0, 0], 7443)), advertise: None, members: Vec::new() }
    }
}

impl PeerConfig {
    /// Returns the address that the other nodes connect to.
    #[must_use]
    pub fn advertised_address(&self) -> String {
        self.advertise.clone().unwrap_or_else(|| self.listen.to_string())
    }

    /// Returns the configured addresses of other members, by node ID.
    #[must_use]
    pub fn members(&self) -> BTreeMap<u64, String> {
        self.members.iter().filter_map(|text| parse_member(text).ok()).collect()
    }

    pub(super) fn check(&self, report: &mut ConfigReport) {
        const KEY: &str = "peer.advertise";
        if self.listen.port() == 0 {
            report.error("peer.listen", format!("{} has no port", self.listen));
        } else {
            report.info("peer.listen", self.listen.to_string());
        }
        match &self.advertise {
            None if self.listen.ip().is_unspecified() => {
                report.error(KEY, format!("is not set, and other nodes cannot connect to {}", self.listen));
            }
            None => {}
            Some(text) => match validate_advertised(text) {
                Ok(()) => report.info(KEY, text.clone()),
                Err(reason) => report.error(KEY, format!("`{text}` {reason}")),
            },
        }
        for text in &self.members {
            match parse_member(text) {
                Ok((id, address)) => report.info("peer.members", format!("node {id} will be contacted at {address}")),
                Err(reason) => report.error("peer.members", format!("`{text}` {reason}")),
            }
        }
    }
}

/// Parses `ID=host:port`.
fn parse_member(text: &str) -> Result<(u64, String), &'static str> {
    let (id, address) = text.split_once('=').ok_or("is not ID=host:port")?;
    let id = id.trim().parse().map_err(|_| "does not start with a node ID")?;
    let address = address.trim();
    validate_advertised(address).map(|()| (id, address.to_owned()))
}

/// Checks that the text is a `host:port` that other nodes can connect to.
fn validate_advertised(text: &str) -> Result<(), &'static str> {
    let (host, port) = text.rsplit_once(':').ok_or("is not host:port")?;
    match port.parse::<u16>() {
        Ok(0) => return Err("has no port"),
        Ok(_) if port.bytes().all(|byte| byte.is_ascii_digit()) => {}
        _ => return Err("is not host:port"),
    }
    let literal = host.strip_prefix('[').and_then(|host| host.strip_suffix(']'));
    let address: Option<IpAddr> = literal.unwrap_or(host).parse().ok();
    match address {
        Some(address) if address.is_unspecified() => Err("is a wildcard address, which other nodes cannot connect to"),
        Some(IpAddr::V6(_)) if literal.is_none() => Err("needs brackets around its IPv6 address"),
        None if literal.is_some() || !is_hostname(host) => Err("is not host:port"),
        Some(_) | None => Ok(()),
    }
}

/// Returns whether `host` is a valid host name (RFC 1123 §2.1).
fn is_hostname(host: &str) -> bool {
    let is_valid_label = |label: &str| {
        (1..=63).contains(&label.len())
            && !label.starts_with('-')
            && !label.ends_with('-')
            && label.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
    };
    let numeric = host.rsplit('.').next().is_some_and(|last| last.bytes().all(|byte| byte.is_ascii_digit()));
    host.len() <= MAX_HOST_LEN && !numeric && host.split('.').all(is_valid_label)
}

#[cfg(test)]
mod tests {
    use super::validate_advertised;

    #[test]
    fn only_connectable_addresses_can_be_advertised() {
        for good in ["10.0.0.1:7443", "node-1.example.org:7443", "localhost:1", "[2001:db8::1]:7443"] {
            assert_eq!(validate_advertised(good), Ok(()), "{good}");
        }
        for bad in [
            "",
            "node1",
            ":7443",
            "node1:",
            "node1:0",
            "node1:+1",
            "node1:65536",
            "0.0.0.0:7443",
            "[::]:7443",
            "2001:db8::1:7443",
            "300.1.1.1:7443",
            "[node1]:7443",
            "a b:7443",
            "https://node1:7443",
            "-a:7443",
        ] {
            assert!(validate_advertised(bad).is_err(), "{bad}");
        }
    }
}
