//! The TLS integration: a client that presents a certificate must prove possession of its key.
//!
//! The signature checks differ from those of other verifiers, because they use the raw key instead of the certificate.

use std::sync::Arc;

use rustls::client::danger::HandshakeSignatureValid;
use rustls::crypto::{CryptoProvider, WebPkiSupportedAlgorithms, verify_tls13_signature_with_raw_key};
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::{
    CertificateError, DigitallySignedStruct, DistinguishedName, Error, OtherError, PeerMisbehaved, SignatureScheme,
};
use rustls_pki_types::{CertificateDer, UnixTime};
use webpki::RawPublicKeyEntity;

use crate::error::{CertificateRole, CertificateValidationError};
use crate::key::CertificateKey;
use crate::limits::{MAX_CERTIFICATES, MAX_CHAIN_BYTES};

/// A client certificate verifier that completes every handshake in which the client proves possession of its
/// certificate's key, regardless of the issuer.
///
/// This lets the response to a request explain why a client is rejected, which a failed handshake cannot. **An
/// established connection is not yet authenticated**: pass `peer_certificates()` to
/// [`crate::TrustedCas::validate_client`] for every request, including after a resumed handshake, which bypasses this
/// verifier.
///
/// A client is rejected during the handshake if its proof would be worthless because its key is too small or of an
/// unknown type: see [`handshake_rejection`].
#[derive(Debug)]
pub struct KeyPossessionVerifier {
    algorithms: WebPkiSupportedAlgorithms,
    mandatory: bool,
}

impl KeyPossessionVerifier {
    /// Creates a verifier that rejects clients without a certificate.
    #[must_use]
    pub fn mandatory(provider: &CryptoProvider) -> Arc<Self> {
        Arc::new(Self { algorithms: provider.signature_verification_algorithms, mandatory: true })
    }

    /// Creates a verifier for which the client certificate is optional.
    #[must_use]
    pub fn optional(provider: &CryptoProvider) -> Arc<Self> {
        Arc::new(Self { algorithms: provider.signature_verification_algorithms, mandatory: false })
    }
}

/// Returns the reason for a failed handshake, if [`KeyPossessionVerifier`] rejected the client's certificate.
#[must_use]
pub fn handshake_rejection(error: &Error) -> Option<&CertificateValidationError> {
    match error {
        Error::InvalidCertificate(CertificateError::Other(OtherError(inner))) => inner.downcast_ref(),
        _ => None,
    }
}

impl ClientCertVerifier for KeyPossessionVerifier {
    fn client_auth_mandatory(&self) -> bool {
        self.mandatory
    }

    /// Sends no hints: a list of a hundred CAs is larger than some clients can handle, and no client needs it.
    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        &[]
    }

    fn verify_client_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        _now: UnixTime,
    ) -> Result<ClientCertVerified, Error> {
        let bytes = intermediates.iter().map(|certificate| certificate.len()).sum::<usize>() + end_entity.len();
        if intermediates.len() >= MAX_CERTIFICATES || bytes > MAX_CHAIN_BYTES {
            return Err(to_tls_error(CertificateValidationError::TooLarge));
        }
        match extract_key(end_entity)?.unusable_reason() {
            Some(error) => Err(to_tls_error(CertificateValidationError::UnusableKey {
                role: CertificateRole::Presented,
                cause: error,
            })),
            None => Ok(ClientCertVerified::assertion()),
        }
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let key = extract_key(certificate)?;
        let info = key.spki();
        let key = RawPublicKeyEntity::try_from(&info).map_err(|_| CertificateError::BadEncoding)?;
        let algorithms = self.algorithms.mapping.iter().find(|(scheme, _)| *scheme == signed.scheme);
        let (_, algorithms) = algorithms.ok_or(PeerMisbehaved::SignedHandshakeWithUnadvertisedSigScheme)?;
        // In TLS 1.2, a signature scheme does not specify the key's curve.
        let is_valid =
            algorithms.iter().any(|algorithm| key.verify_signature(*algorithm, message, signed.signature()).is_ok());
        if is_valid { Ok(HandshakeSignatureValid::assertion()) } else { Err(CertificateError::BadSignature.into()) }
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        // The built-in certificate check of rustls would reject proxies, because it does not know their critical
        // extension.
        verify_tls13_signature_with_raw_key(message, &extract_key(certificate)?.spki(), signed, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}

fn extract_key(certificate: &CertificateDer<'_>) -> Result<CertificateKey, Error> {
    CertificateKey::from_certificate(certificate)
        .map_err(|error| to_tls_error(CertificateValidationError::Malformed { position: 1, cause: error }))
}

fn to_tls_error(error: CertificateValidationError) -> Error {
    Error::InvalidCertificate(CertificateError::Other(OtherError(Arc::new(error))))
}
