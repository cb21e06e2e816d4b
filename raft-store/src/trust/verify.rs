//! Verifiers for the certificates that members present to each other.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::verify_server_cert_signed_by_trust_anchor;
use rustls::crypto::{CryptoProvider, WebPkiSupportedAlgorithms, verify_tls13_signature};
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::server::{ParsedCertificate, WebPkiClientVerifier};
use rustls::{
    AlertDescription, CertificateError, DigitallySignedStruct, DistinguishedName, Error, OtherError, PeerIncompatible,
    RootCertStore, SignatureScheme,
};
use rustls_pki_types::{CertificateDer, ServerName, SignatureVerificationAlgorithm, UnixTime};

use super::ca::CaPin;
use super::cluster_id::ClusterId;
use super::identity::MAX_CHAIN_LEN;
use super::peer_identity::PeerIdentity;
use super::x509;

/// The reason a certificate, which may otherwise be valid, is not accepted for this peer.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PeerCertificateError {
    /// The certificate does not identify a node.
    #[error("the certificate does not identify a cluster node")]
    NoPeerIdentity,
    /// The certificate belongs to a node of another cluster.
    #[error("the certificate belongs to another cluster: {0}")]
    ForeignCluster(PeerIdentity),
    /// The certificate belongs to a node other than the one that was called.
    #[error("called {expected}, but {found} responded")]
    WrongNode {
        /// The node that was called.
        expected: PeerIdentity,
        /// The node that responded.
        found: PeerIdentity,
    },
    /// The chain is longer than any that this cluster issues.
    #[error("the certificate chain is too long")]
    ChainTooLong,
    /// No certificate in the chain has the key that the join token pins.
    #[error("the server's CA does not match the join token's pin")]
    PinMismatch,
}

impl From<PeerCertificateError> for Error {
    fn from(error: PeerCertificateError) -> Self {
        Self::InvalidCertificate(CertificateError::Other(OtherError(Arc::new(error))))
    }
}

/// Returns whether a handshake with a caller failed because the two nodes belong to different clusters.
#[must_use]
pub fn is_foreign_cluster_error(error: &io::Error) -> bool {
    let Some(error) = error.get_ref().and_then(|inner| inner.downcast_ref::<Error>()) else { return false };
    // A caller that rejects this node's certificate never presents its own. It sends only this alert, which nodes use
    // for a certificate that is valid but not the expected one.
    matches!(error, Error::AlertReceived(AlertDescription::CertificateUnknown))
        || matches!(peer_certificate_error(error), Some(PeerCertificateError::ForeignCluster(_)))
}

/// Extracts the reason from a TLS error, if one of these verifiers raised it.
#[must_use]
pub fn peer_certificate_error(error: &Error) -> Option<&PeerCertificateError> {
    match error {
        Error::InvalidCertificate(CertificateError::Other(OtherError(reason))) => reason.downcast_ref(),
        _ => None,
    }
}

fn check_chain_length(intermediates: &[CertificateDer<'_>]) -> Result<(), Error> {
    if intermediates.len() < MAX_CHAIN_LEN { Ok(()) } else { Err(PeerCertificateError::ChainTooLong.into()) }
}

fn read_peer_identity(end_entity: &CertificateDer<'_>) -> Result<PeerIdentity, Error> {
    PeerIdentity::from_certificate(end_entity).map_err(|_| PeerCertificateError::NoPeerIdentity.into())
}

/// Returns whether a certificate was issued by one of these CAs, regardless of its validity period.
pub(super) fn is_issued_by(
    leaf: &CertificateDer<'_>,
    intermediates: &[CertificateDer<'_>],
    roots: &RootCertStore,
    algorithms: &[&dyn SignatureVerificationAlgorithm],
) -> bool {
    let (Ok(parsed), Some((not_before, _))) = (ParsedCertificate::try_from(leaf), x509::validity(leaf)) else {
        return false;
    };
    let verification_time = UnixTime::since_unix_epoch(Duration::from_millis(not_before.0));
    verify_server_cert_signed_by_trust_anchor(&parsed, roots, intermediates, verification_time, algorithms).is_ok()
}

/// Detects a node of another cluster before its chain is verified, because that is the error that an operator needs to
/// see.
fn check_same_cluster(end_entity: &CertificateDer<'_>, cluster: ClusterId) -> Result<(), Error> {
    match PeerIdentity::from_certificate(end_entity) {
        Ok(peer) if peer.cluster != cluster => Err(PeerCertificateError::ForeignCluster(peer).into()),
        _ => Ok(()),
    }
}

/// Implements the signature checks of a verifier with its `algorithms` field. Only TLS 1.3 is supported.
macro_rules! tls13_signature_checks {
    () => {
        fn verify_tls12_signature(
            &self,
            _: &[u8],
            _: &CertificateDer<'_>,
            _: &DigitallySignedStruct,
        ) -> Result<HandshakeSignatureValid, Error> {
            Err(Error::PeerIncompatible(PeerIncompatible::Tls12NotOffered))
        }

        fn verify_tls13_signature(
            &self,
            message: &[u8],
            certificate: &CertificateDer<'_>,
            signature: &DigitallySignedStruct,
        ) -> Result<HandshakeSignatureValid, Error> {
            verify_tls13_signature(message, certificate, signature, &self.algorithms)
        }

        fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
            self.algorithms.supported_schemes()
        }
    };
}

/// Verifies that a server is one specific member.
#[derive(Debug)]
pub(super) struct MemberServerVerifier {
    roots: Arc<RootCertStore>,
    algorithms: WebPkiSupportedAlgorithms,
    expected: PeerIdentity,
}

impl MemberServerVerifier {
    pub(super) fn new(roots: &Arc<RootCertStore>, provider: &CryptoProvider, expected: PeerIdentity) -> Self {
        Self { roots: Arc::clone(roots), algorithms: provider.signature_verification_algorithms, expected }
    }
}

impl ServerCertVerifier for MemberServerVerifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        check_chain_length(intermediates)?;
        check_same_cluster(end_entity, self.expected.cluster)?;
        let parsed = ParsedCertificate::try_from(end_entity)?;
        let algorithms = self.algorithms.all;
        verify_server_cert_signed_by_trust_anchor(&parsed, &self.roots, intermediates, now, algorithms)?;
        let found = read_peer_identity(end_entity)?;
        if found == self.expected {
            Ok(ServerCertVerified::assertion())
        } else {
            Err(PeerCertificateError::WrongNode { expected: self.expected, found }.into())
        }
    }

    tls13_signature_checks!();
}

/// Verifies that a server's CA has the key that a join token pins. Any member is accepted.
#[derive(Debug)]
pub(super) struct PinnedServerVerifier {
    algorithms: WebPkiSupportedAlgorithms,
    pin: CaPin,
}

impl PinnedServerVerifier {
    pub(super) fn new(provider: &CryptoProvider, pin: CaPin) -> Self {
        Self { algorithms: provider.signature_verification_algorithms, pin }
    }
}

impl ServerCertVerifier for PinnedServerVerifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        check_chain_length(intermediates)?;
        let pinned = intermediates.iter().find(|certificate| CaPin::from_certificate(certificate) == Some(self.pin));
        let ca_certificate = pinned.ok_or(PeerCertificateError::PinMismatch)?;
        let mut roots = RootCertStore::empty();
        roots.add(ca_certificate.clone().into_owned())?;
        let parsed = ParsedCertificate::try_from(end_entity)?;
        verify_server_cert_signed_by_trust_anchor(&parsed, &roots, &[], now, self.algorithms.all)?;
        read_peer_identity(end_entity)?;
        Ok(ServerCertVerified::assertion())
    }

    tls13_signature_checks!();
}

/// Verifies that a client is a node of this cluster, or presents no certificate.
#[derive(Debug)]
pub(super) struct MemberClientVerifier {
    chain_verifier: Arc<dyn ClientCertVerifier>,
    algorithms: WebPkiSupportedAlgorithms,
    cluster: ClusterId,
}

impl MemberClientVerifier {
    pub(super) fn new(
        roots: &Arc<RootCertStore>,
        provider: &Arc<CryptoProvider>,
        cluster: ClusterId,
    ) -> Result<Self, Error> {
        let chain_verifier = WebPkiClientVerifier::builder_with_provider(Arc::clone(roots), Arc::clone(provider))
            .allow_unauthenticated()
            .clear_root_hint_subjects()
            .build()
            .map_err(|error| Error::General(error.to_string()))?;
        Ok(Self { chain_verifier, algorithms: provider.signature_verification_algorithms, cluster })
    }
}

impl ClientCertVerifier for MemberClientVerifier {
    fn client_auth_mandatory(&self) -> bool {
        false
    }

    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        &[]
    }

    fn verify_client_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<ClientCertVerified, Error> {
        check_chain_length(intermediates)?;
        check_same_cluster(end_entity, self.cluster)?;
        let verified = self.chain_verifier.verify_client_cert(end_entity, intermediates, now)?;
        let found = read_peer_identity(end_entity)?;
        if found.cluster == self.cluster {
            Ok(verified)
        } else {
            Err(PeerCertificateError::ForeignCluster(found).into())
        }
    }

    tls13_signature_checks!();
}
