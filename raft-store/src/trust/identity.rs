//! A node's own key and certificate, and the file that stores them.

use std::path::Path;

use raft_store_core::Timestamp;
use rcgen::{CertificateParams, DistinguishedName};
use rustls_pki_types::pem::PemObject;
use rustls_pki_types::{CertificateDer, PrivatePkcs8KeyDer};
use zeroize::{Zeroize, Zeroizing};

use super::ca::BACKDATE_MS;
use super::p256::{InvalidKeyError, P256Key};
use super::peer_identity::PeerIdentity;
use super::pem;
use super::private_file::{self, KeyFileError};
use super::x509;

/// The key and the chain share one file, so that a crash never leaves a key next to another key's certificate.
const IDENTITY_FILE: &str = "peer.pem";
/// Maximum chain length. It allows for the node's certificate, the CA's, and a cross-signed one during a rotation.
pub(super) const MAX_CHAIN_LEN: usize = 4;

/// The reason a key and certificates do not form a valid identity.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum IdentityError {
    /// The key is unusable.
    #[error("the node key is unusable")]
    InvalidKey,
    /// The first certificate does not match the key.
    #[error("the certificate does not match the node's key")]
    KeyMismatch,
    /// The certificate does not identify a node, or cannot be parsed.
    #[error("the certificate does not identify a cluster node")]
    NoPeerIdentity,
    /// The chain is empty or too long.
    #[error("the certificate chain is empty or too long")]
    InvalidChainLength,
}

impl From<InvalidKeyError> for IdentityError {
    fn from(_: InvalidKeyError) -> Self {
        Self::InvalidKey
    }
}

/// A node's private key, before or after a certificate was issued for it.
pub struct NodeKey(P256Key);

impl NodeKey {
    /// Generates a new ECDSA P-256 key.
    ///
    /// # Errors
    /// [`IdentityError::InvalidKey`] when the crypto provider fails.
    pub fn generate() -> Result<Self, IdentityError> {
        Ok(Self(P256Key::generate()?))
    }

    /// Creates a certificate signing request (PKCS #10, DER) that proves possession of the key. It requests no name,
    /// because the cluster decides the node's identity.
    ///
    /// # Errors
    /// [`IdentityError::InvalidKey`] when the crypto provider fails.
    pub fn create_csr(&self) -> Result<Vec<u8>, IdentityError> {
        let mut params = CertificateParams::default();
        params.distinguished_name = DistinguishedName::new();
        let request = params.serialize_request(&self.0).map_err(|_| IdentityError::InvalidKey)?;
        Ok(request.der().to_vec())
    }
}

/// The key and certificate chain of a node.
pub struct NodeIdentity {
    key: NodeKey,
    chain: Vec<CertificateDer<'static>>,
    name: PeerIdentity,
    not_before: Timestamp,
    not_after: Timestamp,
}

impl NodeIdentity {
    /// Creates an identity from a key and its matching chain. `chain` is the node's certificate followed by the CA's.
    ///
    /// # Errors
    /// See [`IdentityError`].
    pub fn new(key: NodeKey, chain: Vec<CertificateDer<'static>>) -> Result<Self, IdentityError> {
        let leaf = chain.first().filter(|_| chain.len() <= MAX_CHAIN_LEN).ok_or(IdentityError::InvalidChainLength)?;
        if x509::public_key(leaf).as_deref() != Some(key.0.public_point()) {
            return Err(IdentityError::KeyMismatch);
        }
        let name = PeerIdentity::from_certificate(leaf).map_err(|_| IdentityError::NoPeerIdentity)?;
        let (not_before, not_after) = x509::validity(leaf).ok_or(IdentityError::NoPeerIdentity)?;
        Ok(Self { key, chain, name, not_before, not_after })
    }

    /// Returns the cluster and node that the certificate identifies.
    #[must_use]
    pub const fn name(&self) -> PeerIdentity {
        self.name
    }

    /// Returns the node's certificate followed by the CA's.
    #[must_use]
    pub fn chain(&self) -> &[CertificateDer<'static>] {
        &self.chain
    }

    /// Returns the certificate's expiry time.
    #[must_use]
    pub const fn not_after(&self) -> Timestamp {
        self.not_after
    }

    /// Returns whether two thirds of the certificate's lifetime have passed, or it is not valid yet because it was
    /// issued under a wrong clock.
    #[must_use]
    pub const fn is_renewal_due(&self, now: Timestamp) -> bool {
        if now.0 < self.not_before.0 {
            return true;
        }
        let issued = self.not_before.0.saturating_add(BACKDATE_MS);
        let lifetime = self.not_after.0.saturating_sub(issued);
        now.0 >= issued.saturating_add(lifetime / 3 * 2)
    }

    /// Returns the private key (PKCS #8).
    pub(super) fn private_key(&self) -> &Zeroizing<Vec<u8>> {
        self.key.0.pkcs8()
    }

    /// Writes the key and chain into a directory, with mode 0600. Returns once they are synced; a crash leaves either
    /// the old or the new ones.
    ///
    /// # Errors
    /// When the file cannot be written.
    pub fn store(&self, dir: &Path) -> Result<(), KeyFileError> {
        let key = pem::encode(pem::PRIVATE_KEY, self.private_key());
        let certificates: Vec<_> = self.chain.iter().map(|der| pem::encode(pem::CERTIFICATE, der)).collect();
        let size = key.len() + certificates.iter().map(|text| text.len()).sum::<usize>();
        let mut text = Zeroizing::new(String::with_capacity(size));
        text.push_str(&key);
        for certificate in &certificates {
            text.push_str(certificate);
        }
        private_file::write(&dir.join(IDENTITY_FILE), text.as_bytes())
    }

    /// Reads the file that [`Self::store`] wrote. Returns `None` if it does not exist.
    ///
    /// # Errors
    /// When the file is unreadable, is accessible to other users, or does not contain a key with its certificate.
    pub fn load(dir: &Path) -> Result<Option<Self>, KeyFileError> {
        let path = dir.join(IDENTITY_FILE);
        let Some(text) = private_file::read(&path)? else { return Ok(None) };
        let malformed = || KeyFileError::malformed(&path, "not a private key followed by its certificate chain");
        let mut pkcs8 = PrivatePkcs8KeyDer::from_pem_slice(&text).map_err(|_| malformed())?;
        let key = P256Key::from_pkcs8(pkcs8.secret_pkcs8_der()).map_err(|_| malformed());
        pkcs8.zeroize();
        let chain = CertificateDer::pem_slice_iter(&text).collect::<Result<Vec<_>, _>>().map_err(|_| malformed())?;
        Self::new(NodeKey(key?), chain).map(Some).map_err(|_| malformed())
    }
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::os::unix::fs::PermissionsExt;

    use super::*;
    use crate::trust::ca::{BACKDATE_MS, NODE_LIFETIME_MS};
    use crate::trust::testing::{self, NOW};

    #[test]
    fn identity_file_round_trips_and_is_private() {
        let dir = tempfile::tempdir().unwrap();
        assert!(NodeIdentity::load(dir.path()).unwrap().is_none());
        let identity = testing::node(&testing::ca(1), 1, 3, NOW);
        identity.store(dir.path()).unwrap();
        let loaded = NodeIdentity::load(dir.path()).unwrap().unwrap();
        assert_eq!(loaded.chain(), identity.chain());
        assert_eq!(loaded.private_key(), identity.private_key());
        assert_eq!(loaded.name(), identity.name());
        let path = dir.path().join(IDENTITY_FILE);
        assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o600);
        fs::set_permissions(&path, fs::Permissions::from_mode(0o644)).unwrap();
        assert!(matches!(NodeIdentity::load(dir.path()), Err(KeyFileError::InsecureMode { .. })));
    }

    #[test]
    fn damaged_file_error_names_the_file_but_not_its_content() {
        let dir = tempfile::tempdir().unwrap();
        let identity = testing::node(&testing::ca(1), 1, 3, NOW);
        identity.store(dir.path()).unwrap();
        let path = dir.path().join(IDENTITY_FILE);
        let text = fs::read_to_string(&path).unwrap();
        let certificate = text.find("-----BEGIN CERTIFICATE").unwrap();
        let damaged =
            [String::new(), text[certificate..].to_owned(), text[..certificate].to_owned(), text[40..].into()];
        for content in damaged {
            private_file::write(&path, content.as_bytes()).unwrap();
            let Err(error) = NodeIdentity::load(dir.path()) else { panic!("loaded {content:?}") };
            let message = format!("{error} {error:?}");
            assert!(message.contains(IDENTITY_FILE) && !message.contains("MIG"), "{message}");
        }
    }

    #[test]
    fn key_and_certificate_must_match() {
        let ca = testing::ca(1);
        let chain = testing::node(&ca, 1, 3, NOW).chain().to_vec();
        let other = NodeKey::generate().unwrap();
        assert_eq!(NodeIdentity::new(other, chain.clone()).err(), Some(IdentityError::KeyMismatch));
        assert_eq!(
            NodeIdentity::new(NodeKey::generate().unwrap(), vec![]).err(),
            Some(IdentityError::InvalidChainLength)
        );
        let long = vec![chain[0].clone(); MAX_CHAIN_LEN + 1];
        assert_eq!(
            NodeIdentity::new(NodeKey::generate().unwrap(), long).err(),
            Some(IdentityError::InvalidChainLength)
        );
        let authority = P256Key::from_pkcs8(ca.private_key()).unwrap();
        let nameless = NodeIdentity::new(NodeKey(authority), vec![ca.certificate().clone()]);
        assert_eq!(nameless.err(), Some(IdentityError::NoPeerIdentity));
    }

    #[test]
    fn renewal_is_due_at_two_thirds() {
        let identity = testing::node(&testing::ca(1), 1, 3, NOW);
        let renewal_due_ms = NOW.0 + NODE_LIFETIME_MS / 3 * 2;
        assert_eq!(identity.not_after(), NOW.plus_ms(NODE_LIFETIME_MS));
        assert!(!identity.is_renewal_due(NOW));
        assert!(
            identity.is_renewal_due(Timestamp(NOW.0 - BACKDATE_MS - 1)),
            "a certificate that is not yet valid must be renewed"
        );
        assert!(!identity.is_renewal_due(Timestamp(renewal_due_ms - 1)));
        assert!(identity.is_renewal_due(Timestamp(renewal_due_ms)));
        assert!(identity.is_renewal_due(identity.not_after().plus_ms(1)));
    }
}
