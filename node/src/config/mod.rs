//! The node's configuration: one TOML file, overridden by environment variables.
//!
//! Each section has its own struct. An unknown key prevents startup, and so does a `WOAD_` variable that matches no
//! key, so that a misspelt setting is never silently ignored.

mod address;
mod certificates;
mod cluster;
mod duration;
mod email;
mod env;
mod https;
mod limits;
mod load;
mod log;
mod node;
mod operations;
mod outgoing;
mod peer;
mod report;
mod secret;
mod voms;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub use certificates::CertificatesConfig;
pub use cluster::ClusterConfig;
pub use duration::ConfigDuration;
pub use email::{EmailConfig, SmtpSecurity};
pub use env::{EnvVarError, PREFIX};
pub(crate) use env::{SCHEMA, allows_type, variable_name};
pub use https::{ForwardedHeaderConfig, HttpsConfig, TrustedProxy};
pub use limits::LimitsConfig;
pub use load::{ConfigLoadError, DEFAULT_FILE, load};
pub use log::{LogConfig, LogFormat};
pub use node::NodeConfig;
pub use operations::{MAX_OPERATOR_TOKEN, MIN_OPERATOR_TOKEN, OperationsConfig, parse_operator_token};
pub use outgoing::OutgoingConfig;
pub use peer::PeerConfig;
pub use report::{ConfigFinding, ConfigReport, Severity, read_bounded};
pub use secret::SecretText;
pub use voms::VomsConfig;

/// The complete configuration of a node.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// The node's data directory and debugging options.
    pub node: NodeConfig,
    /// The listeners for users and clients.
    pub https: HttpsConfig,
    /// Authentication with client certificates.
    pub certificates: CertificatesConfig,
    /// Outgoing requests to servers that clients or administrators specify, such as a client's `jwks_uri`, webhooks and
    /// identity providers. They are restricted to port 443 of public IP addresses, so that they cannot be used to make
    /// this node contact a server in your internal network.
    pub outgoing: OutgoingConfig,
    /// The SMTP server through which Woad sends email. Configure the same server on every node, because the leader
    /// sends the emails. Without a server, emails stay queued and can be read with `woadctl email show`.
    pub mail: EmailConfig,
    /// The listeners at which grid clients obtain attribute certificates.
    pub voms: VomsConfig,
    /// The listener for the other nodes.
    pub peer: PeerConfig,
    /// The listeners for operators and monitoring.
    pub operations: OperationsConfig,
    /// The credentials that the node needs to join a cluster and to be a member of it.
    pub cluster: ClusterConfig,
    /// Logging to standard error. Warnings and errors are written immediately, other lines within 5 ms; those may be
    /// lost if the process is killed.
    pub log: LogConfig,
    /// Limits that may need adjusting to the size of the machine. All other limits are constants (see the table of
    /// limits).
    pub limits: LimitsConfig,
}

impl Config {
    /// Validates everything that can be checked without starting: addresses, files and their modes, certificate and
    /// key.
    #[must_use]
    pub fn check(&self) -> ConfigReport {
        let mut report = ConfigReport::default();
        self.node.check(&mut report);
        self.https.check(&mut report);
        self.certificates.check(&self.https, &mut report);
        self.outgoing.check(&mut report);
        self.mail.check(&mut report);
        self.voms.check(&mut report);
        self.peer.check(&mut report);
        self.operations.check(&self.socket_path(), &mut report);
        self.cluster.check(self.node.has_member_data(), &mut report);
        self.log.check(&mut report);
        self.limits.check(&mut report);
        self.check_ports(&mut report);
        report
    }

    /// Returns the path of the operations listener's Unix socket.
    #[must_use]
    pub fn socket_path(&self) -> std::path::PathBuf {
        self.operations.socket.clone().unwrap_or_else(|| self.node.data_dir.join("woad.sock"))
    }

    /// Reports listeners that share an address, because only one of them could bind it.
    fn check_ports(&self, report: &mut ConfigReport) {
        let mut bound: Vec<(&str, std::net::SocketAddr)> = Vec::new();
        let https = self.https.listen.iter().map(|address| ("https.listen", *address));
        let operations = self.operations.listen.iter().map(|address| ("operations.listen", *address));
        let certificates = self.certificates.listen.iter().map(|address| ("certificates.listen", *address));
        for (key, address) in https.chain(certificates).chain([("peer.listen", self.peer.listen)]).chain(operations) {
            if let Some((other, _)) = bound.iter().find(|(_, taken)| *taken == address) {
                report.error(key, format!("{address} is already used by {other}"));
            }
            bound.push((key, address));
        }
    }
}
