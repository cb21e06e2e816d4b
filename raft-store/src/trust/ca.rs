//! The cluster's own certificate authority (CA).

use std::{fmt, iter};

use aws_lc_rs::digest::{SHA256, digest};
use data_encoding::HEXLOWER;
use raft_store_core::{DAY_MS, NodeId, Timestamp};
use rcgen::string::Ia5String;
use rcgen::{
    BasicConstraints, CertificateParams, DistinguishedName, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer,
    KeyUsagePurpose, SanType, SerialNumber,
};
use rustls_pki_types::CertificateDer;
use time::OffsetDateTime;
use zeroize::Zeroizing;

use super::address::{PeerAddress, PeerHost};
use super::cluster_id::ClusterId;
use super::csr::VerifiedCsrKey;
use super::p256::{InvalidKeyError, P256Key};
use super::peer_identity::PeerIdentity;
use super::x509;

/// The CA's lifetime: ten years. The CA is replaced by a rotation, not because it expires.
pub const CA_LIFETIME_MS: u64 = 3653 * DAY_MS;
/// A node certificate's lifetime: ninety days. Renewal at two thirds leaves an operator a month to notice that it is
/// failing.
pub const NODE_LIFETIME_MS: u64 = 90 * DAY_MS;
/// Certificates are backdated by an hour, so that a peer whose clock is slightly behind accepts a new one.
pub const BACKDATE_MS: u64 = 3600 * 1000;

/// A serial number of 128 random bits (RFC 5280 §4.1.2.2 allows 20 bytes).
pub type CertificateSerial = [u8; 16];

/// The reason a CA operation failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CaError {
    /// The CSR is malformed, its key is not P-256, or its signature does not prove possession of the key.
    #[error("invalid certificate request: it is malformed, has no P-256 key, or is not signed by that key")]
    InvalidCsr,
    /// The CA's certificate or key cannot be parsed, or the two do not match.
    #[error("the certificate and key of the cluster's CA do not match")]
    KeyMismatch,
    /// The CA itself has expired.
    #[error("the cluster's CA has expired")]
    Expired,
    /// The time cannot be represented in a certificate.
    #[error("time out of range")]
    TimeOutOfRange,
    /// The crypto provider failed.
    #[error("the certificate could not be generated")]
    Provider,
}

impl From<InvalidKeyError> for CaError {
    fn from(_: InvalidKeyError) -> Self {
        Self::KeyMismatch
    }
}

/// The SHA-256 of a CA's `SubjectPublicKeyInfo`. A joining node accepts only the CA with this pin.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct CaPin(pub [u8; 32]);

impl CaPin {
    /// Computes the pin of a certificate's key.
    #[must_use]
    pub fn from_certificate(certificate: &CertificateDer<'_>) -> Option<Self> {
        let info = x509::public_key_info(certificate)?;
        digest(&SHA256, &info).as_ref().try_into().ok().map(Self)
    }
}

impl fmt::Display for CaPin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&HEXLOWER.encode(&self.0))
    }
}

impl fmt::Debug for CaPin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// The content of a node's certificate. Only the public key is taken from the CSR.
pub struct CertificateRequest<'a> {
    /// The certificate signing request (PKCS #10, DER).
    pub csr: &'a [u8],
    /// The certificate's subject, which the cluster decides rather than the CSR.
    pub node: PeerIdentity,
    /// The node's advertised address.
    pub address: &'a PeerAddress,
    /// The current time.
    pub now: Timestamp,
    /// A random serial number.
    pub serial: CertificateSerial,
    /// The certificate's lifetime in ms: [`NODE_LIFETIME_MS`], except in tests.
    pub lifetime_ms: u64,
}

/// An ECDSA P-256 CA, including its private key.
pub struct ClusterCa {
    issuer: Issuer<'static, P256Key>,
    certificate: CertificateDer<'static>,
    pin: CaPin,
    not_after: Timestamp,
}

impl ClusterCa {
    /// Generates a CA for a new cluster, valid for [`CA_LIFETIME_MS`].
    ///
    /// # Errors
    /// [`CaError::TimeOutOfRange`], [`CaError::Provider`].
    pub fn generate(cluster: ClusterId, now: Timestamp, serial: CertificateSerial) -> Result<Self, CaError> {
        let mut params = base_params(now, now.plus_ms(CA_LIFETIME_MS), serial)?;
        params.distinguished_name = common_name(&format!("Woad cluster {cluster}"));
        // The CA may issue node certificates, but never an intermediate CA.
        params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
        params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
        let key = P256Key::generate().map_err(|_| CaError::Provider)?;
        let certificate = params.self_signed(&key).map_err(|_| CaError::Provider)?;
        Self::from_parts(certificate.der().clone(), key.pkcs8())
    }

    /// Creates a CA from its certificate (DER) and private key (PKCS #8).
    ///
    /// # Errors
    /// [`CaError::KeyMismatch`].
    pub fn from_parts(certificate: CertificateDer<'static>, pkcs8: &[u8]) -> Result<Self, CaError> {
        let key = P256Key::from_pkcs8(pkcs8)?;
        if x509::public_key(&certificate).as_deref() != Some(key.public_point()) {
            return Err(CaError::KeyMismatch);
        }
        let (_, not_after) = x509::validity(&certificate).ok_or(CaError::KeyMismatch)?;
        let pin = CaPin::from_certificate(&certificate).ok_or(CaError::KeyMismatch)?;
        let issuer = Issuer::from_ca_cert_der(&certificate, key).map_err(|_| CaError::KeyMismatch)?;
        Ok(Self { issuer, certificate, pin, not_after })
    }

    /// Returns the CA's certificate.
    #[must_use]
    pub const fn certificate(&self) -> &CertificateDer<'static> {
        &self.certificate
    }

    /// Returns the private key (PKCS #8). It leaves this process only sealed, or in the recovery bundle.
    #[must_use]
    pub fn private_key(&self) -> &Zeroizing<Vec<u8>> {
        self.issuer.key().pkcs8()
    }

    /// Returns the CA's pin; see [`CaPin`].
    #[must_use]
    pub const fn pin(&self) -> CaPin {
        self.pin
    }

    /// Issues a node certificate (DER) for server and client authentication, valid for at most the requested lifetime.
    ///
    /// # Errors
    /// See [`CaError`].
    pub fn issue(&self, request: &CertificateRequest<'_>) -> Result<CertificateDer<'static>, CaError> {
        let key = VerifiedCsrKey::from_csr(request.csr).ok_or(CaError::InvalidCsr)?;
        if self.not_after <= request.now {
            return Err(CaError::Expired);
        }
        let not_after = request.now.plus_ms(request.lifetime_ms).min(self.not_after);
        let mut params = base_params(request.now, not_after, request.serial)?;
        let NodeId(node) = request.node.node;
        params.distinguished_name = common_name(&format!("Woad node {node}"));
        let to_ia5 = |text: String| Ia5String::try_from(text).map_err(|_| CaError::InvalidCsr);
        params.subject_alt_names = vec![
            SanType::URI(to_ia5(request.node.to_string())?),
            match request.address.host() {
                PeerHost::Ip(ip) => SanType::IpAddress(*ip),
                PeerHost::Name(name) => SanType::DnsName(to_ia5(name.clone())?),
            },
        ];
        params.is_ca = IsCa::ExplicitNoCa;
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth];
        params.use_authority_key_identifier_extension = true;
        let certificate = params.signed_by(&key, &self.issuer).map_err(|_| CaError::Provider)?;
        Ok(certificate.der().clone())
    }
}

fn base_params(now: Timestamp, not_after: Timestamp, serial: CertificateSerial) -> Result<CertificateParams, CaError> {
    let mut params = CertificateParams::default();
    params.not_before = to_date_time(Timestamp(now.0.saturating_sub(BACKDATE_MS)))?;
    params.not_after = to_date_time(not_after)?;
    // Makes the serial number positive in DER, without a leading zero byte that would shorten it.
    let [first, rest @ ..] = serial;
    let first = (first & 0x7f) | 0x40;
    params.serial_number = Some(SerialNumber::from(iter::once(first).chain(rest).collect::<Vec<u8>>()));
    Ok(params)
}

fn to_date_time(timestamp: Timestamp) -> Result<OffsetDateTime, CaError> {
    let seconds = i64::try_from(timestamp.seconds()).map_err(|_| CaError::TimeOutOfRange)?;
    OffsetDateTime::from_unix_timestamp(seconds).map_err(|_| CaError::TimeOutOfRange)
}

fn common_name(text: &str) -> DistinguishedName {
    let mut name = DistinguishedName::new();
    name.push(DnType::CommonName, text);
    name
}

#[cfg(test)]
mod tests {
    use x509_parser::prelude::{FromDer, GeneralName, X509Certificate};

    use super::*;
    use crate::trust::testing::{self, NOW};
    use crate::trust::{NodeKey, identity};

    fn issue_for_csr(ca: &ClusterCa, csr: &[u8]) -> Result<CertificateDer<'static>, CaError> {
        ca.issue(&CertificateRequest {
            csr,
            node: PeerIdentity { cluster: testing::cluster(1), node: NodeId(4) },
            address: &"node-4.example.org:7000".parse().unwrap(),
            now: NOW,
            serial: [0xff; 16],
            lifetime_ms: NODE_LIFETIME_MS,
        })
    }

    #[test]
    fn certificate_contains_what_the_cluster_decided() {
        let ca = testing::ca(1);
        let der = issue_for_csr(&ca, &NodeKey::generate().unwrap().create_csr().unwrap()).unwrap();
        let (_, parsed) = X509Certificate::from_der(&der).unwrap();
        let san = parsed.subject_alternative_name().unwrap().unwrap();
        let uri = format!("woad://{}/4", testing::cluster(1));
        let expected = [GeneralName::URI(&uri), GeneralName::DNSName("node-4.example.org")];
        assert_eq!(san.value.general_names, expected);
        let usage = parsed.extended_key_usage().unwrap().unwrap().value;
        assert!(usage.server_auth && usage.client_auth && !usage.any && usage.other.is_empty());
        assert!(!parsed.is_ca());
        let (from, to) = x509::validity(&der).unwrap();
        assert_eq!((from, to), (Timestamp(NOW.0 - BACKDATE_MS), NOW.plus_ms(NODE_LIFETIME_MS)));
        let (_, authority) = X509Certificate::from_der(ca.certificate()).unwrap();
        assert!(authority.is_ca());
        assert_eq!(x509::validity(ca.certificate()).unwrap().1, NOW.plus_ms(CA_LIFETIME_MS));
    }

    #[test]
    fn everything_in_a_csr_except_its_key_is_ignored() {
        let ca = testing::ca(1);
        let key = P256Key::generate().unwrap();
        let mut greedy = CertificateParams::new(vec!["evil.example.org".to_owned()]).unwrap();
        greedy.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        greedy.subject_alt_names.push(SanType::URI("woad://x/1".to_owned().try_into().unwrap()));
        greedy.key_usages = vec![KeyUsagePurpose::KeyCertSign];
        greedy.extended_key_usages = vec![ExtendedKeyUsagePurpose::Any];
        let der = issue_for_csr(&ca, greedy.serialize_request(&key).unwrap().der()).unwrap();
        let (_, parsed) = X509Certificate::from_der(&der).unwrap();
        assert!(!parsed.is_ca());
        assert!(!parsed.key_usage().unwrap().unwrap().value.key_cert_sign());
        assert_eq!(PeerIdentity::from_certificate(&der).unwrap().node, NodeId(4));
        assert_eq!(parsed.subject_alternative_name().unwrap().unwrap().value.general_names.len(), 2);
    }

    #[test]
    fn csr_without_proof_of_possession_is_rejected() {
        let ca = testing::ca(1);
        let mut request = NodeKey::generate().unwrap().create_csr().unwrap();
        let mut longer = request.clone();
        longer.push(0);
        assert_eq!(issue_for_csr(&ca, &longer).unwrap_err(), CaError::InvalidCsr, "trailing byte");
        assert_eq!(issue_for_csr(&ca, &request[..request.len() - 1]).unwrap_err(), CaError::InvalidCsr, "truncated");
        *request.last_mut().unwrap() ^= 1;
        assert_eq!(issue_for_csr(&ca, &request).unwrap_err(), CaError::InvalidCsr, "forged signature");
        assert_eq!(issue_for_csr(&ca, &[]).unwrap_err(), CaError::InvalidCsr, "empty");
        assert_eq!(issue_for_csr(&ca, &[0x30; 5000]).unwrap_err(), CaError::InvalidCsr, "oversized");
        for algorithm in [&rcgen::PKCS_ED25519, &rcgen::PKCS_ECDSA_P384_SHA384] {
            let other = rcgen::KeyPair::generate_for(algorithm).unwrap();
            let request = CertificateParams::default().serialize_request(&other).unwrap();
            assert_eq!(issue_for_csr(&ca, request.der()).unwrap_err(), CaError::InvalidCsr, "another kind of key");
        }
    }

    #[test]
    fn no_certificate_outlives_the_ca() {
        let ca = testing::ca(1);
        let key = NodeKey::generate().unwrap();
        let csr = key.create_csr().unwrap();
        let end = NOW.plus_ms(CA_LIFETIME_MS);
        let node = PeerIdentity { cluster: testing::cluster(1), node: NodeId(4) };
        let address = "127.0.0.1:1".parse().unwrap();
        let serial = [1; 16];
        let lifetime_ms = NODE_LIFETIME_MS;
        let issue_at =
            |now| ca.issue(&CertificateRequest { csr: &csr, node, address: &address, now, serial, lifetime_ms });
        let late_certificate = issue_at(Timestamp(end.0 - DAY_MS)).unwrap();
        assert_eq!(x509::validity(&late_certificate).unwrap().1, end);
        assert_eq!(issue_at(end).unwrap_err(), CaError::Expired);
        let _ = identity::NodeIdentity::new(key, vec![late_certificate, ca.certificate().clone()]).unwrap();
    }

    #[test]
    fn ca_is_restored_only_from_a_matching_certificate_and_key() {
        let ca = testing::ca(1);
        let other = testing::ca(2);
        let restored_ca = ClusterCa::from_parts(ca.certificate().clone(), ca.private_key()).unwrap();
        assert_eq!(restored_ca.pin(), ca.pin());
        assert_ne!(ca.pin(), other.pin());
        let mixed = ClusterCa::from_parts(ca.certificate().clone(), other.private_key());
        assert_eq!(mixed.err(), Some(CaError::KeyMismatch));
        assert_eq!(ClusterCa::from_parts(ca.certificate().clone(), b"junk").err(), Some(CaError::KeyMismatch));
        let junk = CertificateDer::from(vec![1, 2, 3]);
        assert_eq!(ClusterCa::from_parts(junk, ca.private_key()).err(), Some(CaError::KeyMismatch));
    }
}
