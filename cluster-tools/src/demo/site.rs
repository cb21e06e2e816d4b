//! The files, addresses and clients of one of the three demo nodes.

use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use reqwest::{Certificate, Client};
use serde::Serialize;
use serde_json::Value;
use woad_admin_api::cluster::STATUS;

use super::certificates::Authority;
use super::fault::Fault;
use super::grid::Grid;
use super::ports::Ports;
use crate::admin::{Admin, Call};
use crate::failure::Failure;
use crate::private_file;

/// The IP addresses of the three nodes.
pub(super) const ADDRESSES: [Ipv4Addr; 3] =
    [Ipv4Addr::LOCALHOST, Ipv4Addr::new(127, 0, 0, 2), Ipv4Addr::new(127, 0, 0, 3)];
/// Timeout of one HTTPS request. It is longer than the node's own write deadline, so that the node itself reports an
/// unknown outcome.
pub(super) const ANSWER: Duration = Duration::from_secs(8);
/// Nodes close connections that are idle for 20 s. The client closes its own earlier, so that no request races with the
/// close.
const IDLE: Duration = Duration::from_secs(5);

/// A node's directory, addresses and clients. Its process is managed by [`super::processes`].
pub(super) struct Site {
    /// 1, 2 or 3.
    pub(super) number: u8,
    pub(super) folder: PathBuf,
    pub(super) https: SocketAddr,
    /// The base URL, without a trailing slash.
    pub(super) url: String,
    pub(super) client: Client,
    admin: Admin,
    /// The node's ID in the cluster, which changes after a restore.
    id: AtomicU64,
}

#[derive(Serialize)]
struct NodeFile<'a> {
    node: NodeSection,
    https: HttpsSection,
    certificates: CertificatesSection,
    voms: VomsSection,
    peer: PeerSection,
    operations: OperationsSection<'a>,
    cluster: ClusterSection,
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

impl Site {
    /// Creates the node's directory and all its files except the data.
    pub(super) fn prepare(
        number: u8,
        address: Ipv4Addr,
        parent: &Path,
        ports: Ports,
        authority: &Authority,
        grid: &Grid,
        token_file: &Path,
    ) -> Result<Self, Fault> {
        let folder = parent.join(format!("node{number}"));
        let failed = |path: &Path| {
            let path = path.to_owned();
            move |source| Fault::File { path, source }
        };
        std::fs::create_dir(&folder).map_err(failed(&folder))?;
        let certified = authority.certify(address)?;
        let (certificate, key) = (folder.join("tls.pem"), folder.join("tls.key"));
        private_file::write(&certificate, &certified.certificate).map_err(failed(&certificate))?;
        private_file::write(&key, &certified.key).map_err(failed(&key))?;

        let https = SocketAddr::from((address, ports.https));
        let operations = SocketAddr::from((address, ports.operations));
        let socket = folder.join("woad.sock");
        let file = NodeFile {
            node: NodeSection { data_dir: data(&folder) },
            https: HttpsSection { listen: [https], certificate, key },
            certificates: CertificatesSection { authorities: grid.authorities() },
            // The VO's port is the same on all addresses.
            voms: VomsSection { address },
            peer: PeerSection { listen: SocketAddr::from((address, ports.peer)) },
            operations: OperationsSection { socket: socket.clone(), listen: operations, token_file },
            // The first node creates the cluster; the others join it.
            cluster: ClusterSection { join_token_file: (number > 1).then(|| folder.join("join-token")) },
        };
        let path = folder.join("woad.toml");
        let text = toml::to_string(&file).map_err(|error| failed(&path)(std::io::Error::other(error)))?;
        private_file::write(&path, &text).map_err(failed(&path))?;

        let client = client(&authority.pem)?;
        let url = format!("https://{https}");
        let (admin, id) = (Admin::unix(socket), AtomicU64::new(u64::from(number)));
        Ok(Self { number, folder, https, url, client, admin, id })
    }

    /// Returns the node's ID, as `woadctl cluster status` shows it.
    pub(super) fn id(&self) -> u64 {
        self.id.load(Relaxed)
    }

    /// Fetches the node's current ID and stores it.
    pub(super) async fn learn_id(&self) {
        let status = self.try_admin(Call::ask(&STATUS, &[])).await.unwrap_or_default();
        if let Some(id) = status.get("node").and_then(Value::as_u64) {
            self.id.store(id, Relaxed);
        }
    }

    /// Writes the join token for a new node.
    pub(super) fn put_join_token(&self, token: &str) -> Result<(), Fault> {
        let path = self.folder.join("join-token");
        private_file::replace(&path, token).map_err(|source| Fault::File { path: path.clone(), source })
    }

    /// Returns the node's data directory.
    pub(super) fn data(&self) -> PathBuf {
        data(&self.folder)
    }

    pub(super) fn config(&self) -> PathBuf {
        self.folder.join("woad.toml")
    }

    /// Returns the path of the operations socket.
    pub(super) fn socket(&self) -> PathBuf {
        self.folder.join("woad.sock")
    }

    pub(super) fn log(&self) -> PathBuf {
        self.folder.join("woad.log")
    }

    /// Returns the path of the operations socket relative to the demo's directory, for display.
    pub(super) fn socket_name(&self) -> String {
        format!("node{}/woad.sock", self.number)
    }

    /// Returns the client for the node's admin API.
    pub(super) const fn administration(&self) -> &Admin {
        &self.admin
    }

    /// Calls the node's admin API.
    pub(super) async fn admin(&self, call: Call) -> Result<Value, Fault> {
        self.try_admin(call).await.map_err(|failure| Fault::Admin { number: self.number, failure: Box::new(failure) })
    }

    /// Calls the node's admin API and returns the original error, for callers that expect failures.
    pub(super) async fn try_admin(&self, call: Call) -> Result<Value, Failure> {
        self.admin.call(call).await
    }
}

fn data(folder: &Path) -> PathBuf {
    folder.join("data")
}

/// Builds a client that trusts only the demo's CA, reuses its connections and never retries.
fn client(authority: &str) -> Result<Client, Fault> {
    let build = || {
        Client::builder()
            .tls_certs_only([Certificate::from_pem(authority.as_bytes())?])
            .http1_only()
            .timeout(ANSWER)
            .pool_idle_timeout(IDLE)
            .no_proxy()
            .redirect(reqwest::redirect::Policy::none())
            .retry(reqwest::retry::never())
            .build()
    };
    build().map_err(Fault::Client)
}
