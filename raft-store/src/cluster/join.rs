//! Admits new nodes. This is the only peer call that needs no certificate: the caller presents a join token and can do
//! nothing else.

use std::io;
use std::net::IpAddr;
use std::sync::LazyLock;
use std::time::Duration;

use hyper_util::rt::TokioIo;
use raft_store_core::cluster::JoinOptions;
use raft_store_core::{ClusterLevel, Read as _, StoreError, StoreRequest, Timestamp, TxDecision};
use rustls_pki_types::ServerName;
use tokio::sync::Semaphore;
use tokio_rustls::TlsConnector;
use tonic::Status;
use tonic::transport::{Endpoint, Uri};
use woad_admission::{SourceAddress, Throttle};

use super::JoinClusterError;
use super::{Cluster, nodes};
use crate::limits::{FAILED_JOINS, MAX_CONCURRENT_JOINS};
use crate::net::RejectedPeerCounter;
use crate::proto;
use crate::trust::events;
use crate::trust::{
    JoinToken, NodeKey, PeerAddress, PeerIdentity, TokenId, TokenSecret, WallClock, ca, join_tls, join_token_table,
    rotation,
};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "raft_store::cluster::admit";

/// How long a joining node waits for one member to accept the connection, and then for its response.
const JOIN_TIMEOUT: Duration = Duration::from_secs(8);

static JOIN_THROTTLE: LazyLock<Throttle> = LazyLock::new(|| Throttle::new(FAILED_JOINS));
static JOIN_SLOTS: Semaphore = Semaphore::const_new(MAX_CONCURRENT_JOINS);

fn store_error_to_status(error: &StoreError) -> Status {
    match error {
        StoreError::Sealed => Status::unavailable("this member is sealed; try another member"),
        _ => Status::unavailable(error.to_string()),
    }
}

/// Formats the detail of the audit event for a new node.
fn format_join_detail(address: &PeerAddress, join_options: JoinOptions) -> String {
    let reader = if join_options.read_replica { " reader" } else { "" };
    let replaces = join_options.replaces.map_or_default(|node| format!(" replaces={node}"));
    format!("address={address}{reader}{replaces}")
}

impl Cluster {
    /// Handles a join request.
    pub(crate) async fn handle_join(
        &self,
        request: proto::JoinRequest,
        from: Option<IpAddr>,
    ) -> Result<proto::JoinResponse, Status> {
        let Ok(_slot) = JOIN_SLOTS.try_acquire() else {
            return Err(Status::unavailable("too many concurrent join requests; try another member"));
        };
        let source = from.map_or(SourceAddress::Local, SourceAddress::from_ip);
        let credential = JOIN_THROTTLE.hash_credential(request.token_id.as_bytes(), &request.secret);
        JOIN_THROTTLE.admit(source, JOIN_THROTTLE.hash_principal(b""), credential).map_err(|throttled| {
            self.rejected_peers.record(RejectedPeerCounter::JOIN, from);
            let text = format!(
                "too many failed join attempts from {source}; wait {} s",
                throttled.retry_after.as_secs().max(1)
            );
            Status::resource_exhausted(text)
        })?;
        let response = self.admit_node(request, from).await;
        if response.as_ref().is_err_and(|status| status.code() == tonic::Code::PermissionDenied) {
            JOIN_THROTTLE.record_failure(source, None);
        }
        response
    }

    async fn admit_node(
        &self,
        request: proto::JoinRequest,
        from: Option<IpAddr>,
    ) -> Result<proto::JoinResponse, Status> {
        let invalid_token =
            || Status::permission_denied("the join token is unknown, expired, used, or issued for another node");
        let id: TokenId = request.token_id.parse().map_err(|_| invalid_token())?;
        let secret = TokenSecret::from_bytes(&request.secret).ok_or_else(invalid_token)?;
        let address: PeerAddress =
            request.peer_address.parse().map_err(|_| Status::invalid_argument("the peer address is not host:port"))?;
        if request.supported_level < self.shared.progress.lock().position.level.0 {
            let level = self.shared.progress.lock().position.level.0;
            return Err(Status::failed_precondition(format!(
                "the cluster is at level {level}, this node's version supports only level {}: install a newer version",
                request.supported_level
            )));
        }
        let key = self
            .sealer
            .cluster_key()
            .ok_or_else(|| Status::unavailable("this member is sealed; try another member"))?;
        let mut serial = [0; 16];
        self.env.fill_random(&mut serial);
        let wall = Timestamp(u64::try_from(self.env.wall_ms()).unwrap_or_default());

        let admitted = self
            .store
            .transact(&StoreRequest::new("join"), |tx| {
                // The cluster level may have been raised since the check above.
                if request.supported_level < tx.level().0 {
                    return Ok(TxDecision::NoWrite(Err(
                        "the node's version does not support the cluster level".to_owned()
                    )));
                }
                let join_options = match join_token_table::redeem(tx, id, &secret, &address)? {
                    Ok(join_options) => join_options,
                    Err(error) => return Ok(TxDecision::NoWrite(Err(error.to_string()))),
                };
                let Some(issuing_ca) = rotation::load_issuing_ca(tx)? else {
                    return Ok(TxDecision::NoWrite(Err("there is no cluster yet".to_owned())));
                };
                let node = nodes::register_node(tx, &address.to_string(), join_options)?;
                let certificate = issuing_ca.issue(&ca::CertificateRequest {
                    csr: &request.csr_der,
                    node: PeerIdentity { cluster: self.id, node: raft_store_core::NodeId(node) },
                    address: &address,
                    now: wall,
                    serial,
                    lifetime_ms: self.certificate_lifetime_ms,
                });
                let Ok(certificate) = certificate else {
                    return Ok(TxDecision::NoWrite(Err("the certificate request is not usable".to_owned())));
                };
                events::record(tx, events::NODE_JOINED, node.to_string(), format_join_detail(&address, join_options));
                let trusted_cas: Vec<u8> =
                    rotation::trusted_cas(tx)?.iter().flat_map(|der| der.iter().copied()).collect();
                Ok(TxDecision::Commit(Ok((node, certificate, trusted_cas))))
            })
            .await
            .map_err(|error| store_error_to_status(&error))?;
        let (node, certificate, trusted_cas) = admitted.value.map_err(|reason| {
            tracing::warn!(target: LOG_TARGET, why = %reason, %address, "a join request was rejected");
            self.rejected_peers.record(RejectedPeerCounter::JOIN, from);
            invalid_token()
        })?;
        tracing::info!(target: LOG_TARGET, node, %address, "a node was admitted");
        let members = self.members().into_iter();
        Ok(proto::JoinResponse {
            node,
            cluster_id: self.id_text.clone(),
            certificate_der: certificate.to_vec(),
            ca_der: trusted_cas,
            cluster_key: key.expose().to_vec(),
            members: members.map(|(id, peer)| proto::Member { id, address: peer.address }).collect(),
        })
    }
}

/// Sends a join request to each member listed in the token, in turn. A member must present a certificate from the CA
/// that the token pins.
pub(crate) async fn request_join(
    token: &JoinToken,
    key: &NodeKey,
    address: &PeerAddress,
    clock: &WallClock,
) -> Result<proto::JoinResponse, JoinClusterError> {
    let crypto_error = |error: &dyn std::fmt::Display| JoinClusterError::Crypto(error.to_string());
    let tls = join_tls::join_client_config(token.pin, clock).map_err(|error| crypto_error(&error))?;
    let request = proto::JoinRequest {
        token_id: token.id.to_string(),
        secret: token.secret.expose().to_vec(),
        csr_der: key.create_csr().map_err(|error| crypto_error(&error))?,
        peer_address: address.to_string(),
        supported_level: ClusterLevel::SUPPORTED.0,
    };
    let mut last_error = String::from("the token lists no member");
    for member in &token.addresses {
        let tls = tls.clone();
        let to = member.to_string();
        let endpoint = Endpoint::from_static("http://peer.woad.invalid").connect_timeout(JOIN_TIMEOUT);
        let connect = endpoint.connect_with_connector(tower::service_fn(move |_: Uri| {
            let tls = tls.clone();
            let to = to.clone();
            async move {
                let stream = tokio::net::TcpStream::connect(&to).await?;
                let name = ServerName::try_from("peer.woad.invalid").map_err(io::Error::other)?;
                TlsConnector::from(tls).connect(name, stream).await.map(TokioIo::new)
            }
        }));
        let channel = match tokio::time::timeout(JOIN_TIMEOUT, connect).await {
            Ok(Ok(channel)) => channel,
            Ok(Err(error)) => {
                last_error = format!("{member}: {}", format_error_chain(&error));
                continue;
            }
            Err(_) => {
                last_error = format!("{member}: no response within {} s", JOIN_TIMEOUT.as_secs());
                continue;
            }
        };
        let mut client = proto::peer_client::PeerClient::new(channel);
        match tokio::time::timeout(JOIN_TIMEOUT, client.join(request.clone())).await {
            Ok(Ok(response)) => return Ok(response.into_inner()),
            Ok(Err(status)) if status.code() == tonic::Code::Unavailable => {
                last_error = format!("{member}: {}", status.message());
            }
            Ok(Err(status)) => return Err(JoinClusterError::Rejected(status.message().to_owned())),
            Err(_) => last_error = format!("{member}: no response within {} s", JOIN_TIMEOUT.as_secs()),
        }
    }
    Err(JoinClusterError::Unreachable(last_error))
}

/// Formats an error with its chain of causes.
fn format_error_chain(error: &dyn std::error::Error) -> String {
    let mut text = error.to_string();
    let mut source = error.source();
    while let Some(cause) = source {
        text = format!("{text}: {cause}");
        source = cause.source();
    }
    text
}
