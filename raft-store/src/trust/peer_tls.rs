//! TLS between members: TLS 1.3 only, with both sides authenticated by the cluster's own CA and identified by node ID.
//!
//! Sessions are never resumed. A resumed session is not verified again, so it would outlive an expired certificate, and
//! a ticket obtained from one node would be valid for another.

use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use arc_swap::{ArcSwap, ArcSwapOption};
use raft_store_core::{NodeId, Timestamp};
use rustls::client::danger::ServerCertVerifier;
use rustls::client::{ResolvesClientCert, Resumption};
use rustls::crypto::{CryptoProvider, aws_lc_rs};
use rustls::server::{ClientHello, NoServerSessionStorage, ResolvesServerCert};
use rustls::sign::CertifiedKey;
use rustls::time_provider::TimeProvider;
use rustls::version::TLS13;
use rustls::{ClientConfig, RootCertStore, ServerConfig, SignatureScheme};
use rustls_pki_types::{CertificateDer, PrivateKeyDer, PrivatePkcs8KeyDer, UnixTime};

use super::ca::CaPin;
use super::cluster_id::ClusterId;
use super::identity::NodeIdentity;
use super::peer_identity::PeerIdentity;
use super::verify::{self, MemberClientVerifier, MemberServerVerifier};

/// HTTP/2, the only protocol that gRPC uses.
const ALPN: &[u8] = b"h2";

/// The reason peer TLS cannot be configured.
#[derive(Debug, thiserror::Error)]
pub enum PeerTlsError {
    /// The node's certificate belongs to another cluster, or a renewed certificate belongs to another node.
    #[error("the certificate belongs to {found}, not to {expected}")]
    IdentityMismatch {
        /// The expected cluster, or the expected node of a cluster.
        expected: String,
        /// The identity in the certificate.
        found: PeerIdentity,
    },
    /// The CA certificate, the node's key or the provider's algorithms are unusable.
    #[error(transparent)]
    Tls(#[from] rustls::Error),
}

/// The wall clock that certificates are checked against, in milliseconds since the Unix epoch.
#[derive(Clone)]
pub struct WallClock(Arc<dyn Fn() -> u64 + Send + Sync>);

impl WallClock {
    /// Creates a clock from a function that returns the current time.
    pub fn new(now_ms: impl Fn() -> u64 + Send + Sync + 'static) -> Self {
        Self(Arc::new(now_ms))
    }
}

impl TimeProvider for WallClock {
    fn current_time(&self) -> Option<UnixTime> {
        Some(UnixTime::since_unix_epoch(std::time::Duration::from_millis((self.0)())))
    }
}

impl fmt::Debug for WallClock {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("WallClock")
    }
}

/// This node's TLS state for all peer connections. Configurations built from it follow [`Self::replace_identity`]: a
/// renewed certificate is presented from the next handshake on.
pub struct PeerTls {
    name: PeerIdentity,
    trusted_cas: ArcSwap<TrustedCas>,
    /// Incremented whenever the trusted CAs change.
    trust_version: AtomicU64,
    identity_resolver: IdentityResolver,
    /// The expiry time of the presented certificate, in ms.
    not_after_ms: AtomicU64,
    /// The CA that issued the presented certificate.
    issuer_pin: ArcSwapOption<CaPin>,
    provider: Arc<CryptoProvider>,
    clock: WallClock,
}

/// The trusted CAs: one normally, or two during a rotation.
struct TrustedCas {
    certificates: Vec<CertificateDer<'static>>,
    roots: Arc<RootCertStore>,
}

impl TrustedCas {
    fn from_certificates(certificates: &[CertificateDer<'static>]) -> Result<Self, rustls::Error> {
        let mut roots = RootCertStore::empty();
        for certificate in certificates {
            roots.add(certificate.clone())?;
        }
        Ok(Self { certificates: certificates.to_vec(), roots: Arc::new(roots) })
    }
}

impl PeerTls {
    /// Creates the TLS state for `identity` in `cluster`, trusting only the given CAs.
    ///
    /// # Errors
    /// See [`PeerTlsError`].
    pub fn new(
        cluster: ClusterId,
        ca_certificates: &[CertificateDer<'static>],
        identity: &NodeIdentity,
        clock: WallClock,
    ) -> Result<Self, PeerTlsError> {
        let name = identity.name();
        if name.cluster != cluster {
            return Err(PeerTlsError::IdentityMismatch { expected: cluster.to_string(), found: name });
        }
        let trusted = ArcSwap::from_pointee(TrustedCas::from_certificates(ca_certificates)?);
        let provider = crypto_provider();
        let certified = to_certified_key(identity, &provider)?;
        let presented = IdentityResolver(Arc::new(ArcSwap::from_pointee(certified)));
        let not_after_ms = AtomicU64::new(identity.not_after().0);
        let issuer_pin = ArcSwapOption::from_pointee(find_issuer_pin(identity));
        let trust_version = AtomicU64::new(0);
        Ok(Self {
            name,
            trusted_cas: trusted,
            trust_version,
            identity_resolver: presented,
            not_after_ms,
            issuer_pin,
            provider,
            clock,
        })
    }

    /// Returns this node's identity.
    #[must_use]
    pub const fn name(&self) -> PeerIdentity {
        self.name
    }

    /// Presents a renewed certificate from the next handshake on.
    ///
    /// # Errors
    /// When the certificate belongs to another node or is unusable. The old one then stays in use.
    pub fn replace_identity(&self, identity: &NodeIdentity) -> Result<(), PeerTlsError> {
        if identity.name() != self.name {
            return Err(PeerTlsError::IdentityMismatch { expected: self.name.to_string(), found: identity.name() });
        }
        self.identity_resolver.0.store(Arc::new(to_certified_key(identity, &self.provider)?));
        self.not_after_ms.store(identity.not_after().0, Ordering::Relaxed);
        self.issuer_pin.store(find_issuer_pin(identity).map(Arc::new));
        Ok(())
    }

    /// Returns the pin of the CA that issued the presented certificate.
    #[must_use]
    pub fn issuer_pin(&self) -> Option<CaPin> {
        self.issuer_pin.load_full().map(|pin| *pin)
    }

    /// Trusts only the given CAs from the next handshake on. Existing connections that another CA authenticated are
    /// closed.
    ///
    /// # Errors
    /// When one of them is not a valid certificate. Nothing changes then.
    pub fn set_trusted_cas(&self, ca_certificates: &[CertificateDer<'static>]) -> Result<(), PeerTlsError> {
        self.trusted_cas.store(Arc::new(TrustedCas::from_certificates(ca_certificates)?));
        self.trust_version.fetch_add(1, Ordering::Release);
        Ok(())
    }

    /// Returns whether exactly these CAs are trusted, in this order.
    #[must_use]
    pub fn trusts_exactly(&self, ca_certificates: &[CertificateDer<'_>]) -> bool {
        self.trusted_cas.load().certificates == ca_certificates
    }

    /// Returns the pins of the trusted CAs.
    #[must_use]
    pub fn trusted_pins(&self) -> Vec<CaPin> {
        self.trusted_cas.load().certificates.iter().filter_map(|der| CaPin::from_certificate(der)).collect()
    }

    /// Returns a counter that increases whenever the trusted CAs change.
    pub(crate) fn trust_version(&self) -> u64 {
        self.trust_version.load(Ordering::Acquire)
    }

    /// Returns whether the chain that a peer presented in its handshake is still issued by a trusted CA.
    pub(crate) fn is_still_trusted(&self, presented: &[CertificateDer<'_>]) -> bool {
        let Some((leaf, intermediates)) = presented.split_first() else { return false };
        let algorithms = self.provider.signature_verification_algorithms.all;
        verify::is_issued_by(leaf, intermediates, &self.trusted_cas.load().roots, algorithms)
    }

    /// Returns the expiry time of the presented certificate.
    #[must_use]
    pub fn certificate_expiry(&self) -> Timestamp {
        Timestamp(self.not_after_ms.load(Ordering::Relaxed))
    }

    /// Builds the configuration of the peer listener. A client certificate is optional, because a joining node has no
    /// certificate yet; every other call must be rejected unless [`Self::peer_identity`] returns a member. A
    /// certificate that is presented must belong to this cluster.
    ///
    /// # Errors
    /// When the provider lacks TLS 1.3.
    pub fn server_config(&self) -> Result<Arc<ServerConfig>, PeerTlsError> {
        let verifier = MemberClientVerifier::new(&self.trusted_cas.load().roots, &self.provider, self.name.cluster)?;
        let mut config = ServerConfig::builder_with_details(Arc::clone(&self.provider), Arc::new(self.clock.clone()))
            .with_protocol_versions(&[&TLS13])?
            .with_client_cert_verifier(Arc::new(verifier))
            .with_cert_resolver(Arc::new(self.identity_resolver.clone()));
        config.alpn_protocols = vec![ALPN.to_vec()];
        config.session_storage = Arc::new(NoServerSessionStorage {});
        config.send_tls13_tickets = 0;
        config.max_early_data_size = 0;
        Ok(Arc::new(config))
    }

    /// Builds the configuration for connections that accept only node `expected`. The server name given to the
    /// connection is ignored.
    ///
    /// # Errors
    /// When the provider lacks TLS 1.3.
    pub fn client_config(&self, expected: NodeId) -> Result<Arc<ClientConfig>, PeerTlsError> {
        let expected = PeerIdentity { cluster: self.name.cluster, node: expected };
        let verifier = MemberServerVerifier::new(&self.trusted_cas.load().roots, &self.provider, expected);
        let config = client_config_builder(&self.provider, &self.clock, Arc::new(verifier))?;
        Ok(Arc::new(apply_client_defaults(config.with_client_cert_resolver(Arc::new(self.identity_resolver.clone())))))
    }

    /// Returns the identity that a handshake has authenticated, or `None` for a connection without a client
    /// certificate. Whether the node is still a member must be checked separately.
    #[must_use]
    pub fn peer_identity(&self, certificates: Option<&[CertificateDer<'_>]>) -> Option<PeerIdentity> {
        let peer = PeerIdentity::from_certificate(certificates?.first()?).ok()?;
        (peer.cluster == self.name.cluster).then_some(peer)
    }
}

/// Returns the crypto provider used for all peer TLS.
pub(super) fn crypto_provider() -> Arc<CryptoProvider> {
    Arc::new(aws_lc_rs::default_provider())
}

type ClientConfigBuilder = rustls::ConfigBuilder<ClientConfig, rustls::client::WantsClientCert>;

/// Starts a client configuration with a custom server verifier.
pub(super) fn client_config_builder(
    provider: &Arc<CryptoProvider>,
    clock: &WallClock,
    verifier: Arc<dyn ServerCertVerifier>,
) -> Result<ClientConfigBuilder, rustls::Error> {
    let builder = ClientConfig::builder_with_details(Arc::clone(provider), Arc::new(clock.clone()));
    Ok(builder.with_protocol_versions(&[&TLS13])?.dangerous().with_custom_certificate_verifier(verifier))
}

/// Applies the settings that all peer clients share.
pub(super) fn apply_client_defaults(mut config: ClientConfig) -> ClientConfig {
    config.alpn_protocols = vec![ALPN.to_vec()];
    config.resumption = Resumption::disabled();
    config.enable_early_data = false;
    // The server name has no meaning here, and need not be revealed to an eavesdropper.
    config.enable_sni = false;
    config
}

fn to_certified_key(identity: &NodeIdentity, provider: &CryptoProvider) -> Result<CertifiedKey, rustls::Error> {
    let key = PrivateKeyDer::from(PrivatePkcs8KeyDer::from(identity.private_key().as_slice())).clone_key();
    CertifiedKey::from_der(identity.chain().to_vec(), key, provider)
}

/// Returns the pin of the CA that issued an identity, which is the second certificate of its chain.
fn find_issuer_pin(identity: &NodeIdentity) -> Option<CaPin> {
    identity.chain().get(1).and_then(CaPin::from_certificate)
}

/// Provides rustls with the certificate and key that this node currently presents.
#[derive(Clone, Debug)]
struct IdentityResolver(Arc<ArcSwap<CertifiedKey>>);

impl ResolvesServerCert for IdentityResolver {
    fn resolve(&self, _: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        Some(self.0.load_full())
    }
}

impl ResolvesClientCert for IdentityResolver {
    fn resolve(&self, _: &[&[u8]], _: &[SignatureScheme]) -> Option<Arc<CertifiedKey>> {
        Some(self.0.load_full())
    }

    fn has_certs(&self) -> bool {
        true
    }
}
