//! The files, addresses and clients of one of the three demo nodes.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use reqwest::{Certificate, Client};
use serde::Serialize;
use serde_json::Value;
use woad_admin_api::cluster::STATUS;

use super::certificates::{CA_FILE, DemoCa, LOCALHOST};
use super::error::DemoError;
use super::grid::GridFiles;
use super::ports::NodePorts;
use super::webhook_receiver;
use crate::admin::{AdminClient, ApiCall};
use crate::error::CliError;
use crate::private_file;

/// The IP addresses of the three nodes.
pub(super) const NODE_ADDRESSES: [Ipv4Addr; 3] =
    [Ipv4Addr::LOCALHOST, Ipv4Addr::new(127, 0, 0, 2), Ipv4Addr::new(127, 0, 0, 3)];
/// The file with the operator token, in the demo's directory.
pub(super) const OPERATOR_TOKEN_FILE: &str = "operator-token";
/// Timeout of one HTTPS request. It is longer than the node's own write deadline, so that the node itself reports an
/// unknown outcome.
pub(super) const RESPONSE_TIMEOUT: Duration = Duration::from_secs(8);
/// Nodes close connections that are idle for 20 s. The client closes its own earlier, so that no request races with the
/// close.
const IDLE_TIMEOUT: Duration = Duration::from_secs(5);

/// A node's directory, addresses and clients. Its process is managed by [`super::processes`].
pub(super) struct DemoNode {
    /// 1, 2 or 3.
    pub(super) number: u8,
    pub(super) dir: PathBuf,
    pub(super) https_address: SocketAddr,
    /// The base URL, without a trailing slash.
    pub(super) url: String,
    pub(super) client: Client,
    admin: AdminClient,
    /// The node's ID in the cluster, which changes after a restore.
    id: AtomicU64,
}

#[derive(Serialize)]
struct NodeConfigFile<'a> {
    node: NodeSection,
    https: HttpsSection,
    certificates: CertificatesSection,
    voms: VomsSection,
    peer: PeerSection,
    operations: OperationsSection<'a>,
    cluster: ClusterSection,
    outgoing: OutgoingSection,
    mail: MailSection,
}

#[derive(Serialize)]
struct MailSection {
    host: IpAddr,
    port: u16,
    security: &'static str,
    from: &'static str,
}

#[derive(Serialize)]
struct OutgoingSection {
    allow: [Ipv4Addr; 1],
    authorities: PathBuf,
}

#[derive(Serialize)]
struct NodeSection {
    data_dir: PathBuf,
}

#[derive(Serialize)]
struct HttpsSection {
    listen: [SocketAddr; 1],
    certificate: PathBuf,
    key: PathBuf,
}

#[derive(Serialize)]
struct CertificatesSection {
    authorities: PathBuf,
}

#[derive(Serialize)]
struct VomsSection {
    address: Ipv4Addr,
}

#[derive(Serialize)]
struct PeerSection {
    listen: SocketAddr,
}

#[derive(Serialize)]
struct OperationsSection<'a> {
    socket: PathBuf,
    listen: SocketAddr,
    token_file: &'a Path,
}

#[derive(Serialize)]
struct ClusterSection {
    #[serde(skip_serializing_if = "Option::is_none")]
    join_token_file: Option<PathBuf>,
}

impl DemoNode {
    /// Creates the node's directory and all its files except the data.
    pub(super) fn prepare(
        number: u8,
        address: Ipv4Addr,
        parent: &Path,
        ports: NodePorts,
        ca: &DemoCa,
        grid: &GridFiles,
        mail_server: SocketAddr,
    ) -> Result<Self, DemoError> {
        let dir = parent.join(format!("node{number}"));
        let file_error = |path: &Path| {
            let path = path.to_owned();
            move |source| DemoError::File { path, source }
        };
        std::fs::create_dir(&dir).map_err(file_error(&dir))?;
        let tls = ca.issue_node_certificate(address)?;
        let certificate = dir.join("tls.pem");
        let key = dir.join("tls.key");
        private_file::write(&certificate, &tls.certificate).map_err(file_error(&certificate))?;
        private_file::write(&key, &tls.key).map_err(file_error(&key))?;

        let https = SocketAddr::from((address, ports.https));
        let operations = SocketAddr::from((address, ports.operations));
        let socket = dir.join("woad.sock");
        let token_file = &parent.join(OPERATOR_TOKEN_FILE);
        let file = NodeConfigFile {
            node: NodeSection { data_dir: data_dir_in(&dir) },
            https: HttpsSection { listen: [https], certificate, key },
            certificates: CertificatesSection { authorities: grid.ca_dir() },
            // The VO's port is the same on all addresses.
            voms: VomsSection { address },
            peer: PeerSection { listen: SocketAddr::from((address, ports.peer)) },
            operations: OperationsSection { socket: socket.clone(), listen: operations, token_file },
            outgoing: OutgoingSection { allow: [webhook_receiver::ADDRESS], authorities: parent.join(CA_FILE) },
            mail: MailSection {
                host: mail_server.ip(),
                port: mail_server.port(),
                security: "none",
                from: "iam@example.org",
            },
            // The first node creates the cluster; the others join it.
            cluster: ClusterSection { join_token_file: (number > 1).then(|| dir.join("join-token")) },
        };
        let path = dir.join("woad.toml");
        let text = toml::to_string(&file).map_err(|error| file_error(&path)(std::io::Error::other(error)))?;
        private_file::write(&path, &text).map_err(file_error(&path))?;

        let client = build_https_client(&ca.pem)?;
        // Browsers create passkeys for a host name, but not for an IP address.
        let url = if address == Ipv4Addr::LOCALHOST {
            format!("https://{LOCALHOST}:{}", ports.https)
        } else {
            format!("https://{https}")
        };
        let admin = AdminClient::unix(socket);
        let id = AtomicU64::new(u64::from(number));
        Ok(Self { number, dir, https_address: https, url, client, admin, id })
    }

    /// Returns the node's ID, as `woadctl cluster status` shows it.
    pub(super) fn id(&self) -> u64 {
        self.id.load(Relaxed)
    }

    /// Fetches the node's current ID and stores it.
    pub(super) async fn refresh_id(&self) {
        let status = self.try_call_admin(ApiCall::new(&STATUS, &[])).await.unwrap_or_default();
        if let Some(id) = status.get("node").and_then(Value::as_u64) {
            self.id.store(id, Relaxed);
        }
    }

    /// Writes the join token for a new node.
    pub(super) fn write_join_token(&self, token: &str) -> Result<(), DemoError> {
        let path = self.dir.join("join-token");
        private_file::replace(&path, token).map_err(|source| DemoError::File { path: path.clone(), source })
    }

    /// Returns the node's data directory.
    pub(super) fn data_dir(&self) -> PathBuf {
        data_dir_in(&self.dir)
    }

    pub(super) fn config_path(&self) -> PathBuf {
        self.dir.join("woad.toml")
    }

    /// Returns the path of the operations socket.
    pub(super) fn socket_path(&self) -> PathBuf {
        self.dir.join("woad.sock")
    }

    pub(super) fn log_path(&self) -> PathBuf {
        self.dir.join("woad.log")
    }

    /// Returns the path of the operations socket relative to the demo's directory, for display.
    pub(super) fn socket_name(&self) -> String {
        format!("node{}/woad.sock", self.number)
    }

    /// Returns the client for the node's admin API.
    pub(super) const fn admin_client(&self) -> &AdminClient {
        &self.admin
    }

    /// Calls the node's admin API.
    pub(super) async fn call_admin(&self, call: ApiCall) -> Result<Value, DemoError> {
        self.try_call_admin(call)
            .await
            .map_err(|failure| DemoError::AdminApi { number: self.number, failure: Box::new(failure) })
    }

    /// Calls the node's admin API and returns the original error, for callers that expect failures.
    pub(super) async fn try_call_admin(&self, call: ApiCall) -> Result<Value, CliError> {
        self.admin.call(call).await
    }
}

fn data_dir_in(dir: &Path) -> PathBuf {
    dir.join("data")
}

/// Builds a client that trusts only the demo's CA, reuses its connections and never retries.
fn build_https_client(ca: &str) -> Result<Client, DemoError> {
    let build = || {
        Client::builder()
            .tls_certs_only([Certificate::from_pem(ca.as_bytes())?])
            .resolve(LOCALHOST, SocketAddr::from((Ipv4Addr::LOCALHOST, 0)))
            .http1_only()
            .timeout(RESPONSE_TIMEOUT)
            .pool_idle_timeout(IDLE_TIMEOUT)
            .no_proxy()
            .redirect(reqwest::redirect::Policy::none())
            .retry(reqwest::retry::never())
            .build()
    };
    build().map_err(DemoError::HttpClient)
}
