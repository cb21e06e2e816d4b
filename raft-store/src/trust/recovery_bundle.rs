//! The recovery bundle: everything needed to open a backup of the cluster's data when all nodes are lost. It is shown
//! once, by `init`.

use raft_store_core::Timestamp;
use rustls_pki_types::pem::PemObject;
use rustls_pki_types::{CertificateDer, PrivatePkcs8KeyDer};
use serde::{Deserialize, Serialize};
use zeroize::{Zeroize, Zeroizing};

use super::ca::ClusterCa;
use super::cluster_id::ClusterId;
use super::cluster_key::ClusterKey;
use super::pem;

/// Identifies the format and its version.
const FORMAT: &str = "woad-recovery-bundle-1";
/// A bundle takes about 1 KiB, plus 50 bytes for each cluster key that was replaced.
const MAX_BYTES: usize = 64 * 1024;

/// The reason a text is not a valid bundle. It never quotes the text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum BundleError {
    /// The text is not the JSON object that `init` prints.
    #[error("not a recovery bundle")]
    Malformed,
    /// The bundle has a version that this software does not know.
    #[error("the recovery bundle has an unknown version")]
    UnknownVersion,
    /// The CA's certificate and key are malformed or do not match.
    #[error("the recovery bundle's CA is damaged")]
    InvalidCa,
    /// A cluster key is malformed.
    #[error("the recovery bundle's cluster key is damaged")]
    InvalidClusterKey,
}

/// The cluster key and the CA. It does not implement `Debug`.
pub struct RecoveryBundle {
    /// The cluster ID.
    pub cluster: ClusterId,
    /// The creation time, in ms.
    pub created_at: Timestamp,
    /// The key that wraps the data keys.
    pub cluster_key: ClusterKey,
    /// The cluster keys that this one has replaced, which open the backups made while they were in use.
    pub earlier_keys: Vec<ClusterKey>,
    /// The CA that issues the nodes' certificates.
    pub ca: ClusterCa,
}

/// The serialised form of a bundle.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct BundleJson {
    format: String,
    cluster_id: String,
    created_ms: u64,
    cluster_key: String,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    earlier_cluster_keys: Vec<String>,
    ca_certificate: String,
    ca_private_key: String,
}

impl Drop for BundleJson {
    fn drop(&mut self) {
        self.cluster_key.zeroize();
        self.earlier_cluster_keys.zeroize();
        self.ca_private_key.zeroize();
    }
}

/// Only the field that distinguishes versions.
#[derive(Deserialize)]
struct BundleFormat {
    format: String,
}

impl RecoveryBundle {
    /// Serialises the bundle as JSON, for an operator to store safely. The result is a secret.
    ///
    /// # Errors
    /// Never in practice, because only strings and a number are serialised.
    pub fn to_text(&self) -> Result<Zeroizing<String>, BundleError> {
        let text = BundleJson {
            format: FORMAT.to_owned(),
            cluster_id: self.cluster.to_string(),
            created_ms: self.created_at.0,
            cluster_key: self.cluster_key.to_text().as_str().to_owned(),
            earlier_cluster_keys: self.earlier_keys.iter().map(|key| key.to_text().as_str().to_owned()).collect(),
            ca_certificate: pem::encode(pem::CERTIFICATE, self.ca.certificate()).as_str().to_owned(),
            ca_private_key: pem::encode(pem::PRIVATE_KEY, self.ca.private_key()).as_str().to_owned(),
        };
        serde_json::to_string_pretty(&text).map(Zeroizing::new).map_err(|_| BundleError::Malformed)
    }

    /// Parses the output of [`Self::to_text`].
    ///
    /// # Errors
    /// See [`BundleError`].
    pub fn from_text(text: &str) -> Result<Self, BundleError> {
        if text.len() > MAX_BYTES {
            return Err(BundleError::Malformed);
        }
        let BundleFormat { format } = serde_json::from_str(text).map_err(|_| BundleError::Malformed)?;
        if format != FORMAT {
            return Err(BundleError::UnknownVersion);
        }
        let text: BundleJson = serde_json::from_str(text).map_err(|_| BundleError::Malformed)?;
        let cluster = text.cluster_id.parse().map_err(|_| BundleError::Malformed)?;
        let cluster_key = ClusterKey::from_text(text.cluster_key.as_bytes()).ok_or(BundleError::InvalidClusterKey)?;
        let earlier = text.earlier_cluster_keys.iter().map(|key| ClusterKey::from_text(key.as_bytes()));
        let earlier = earlier.collect::<Option<_>>().ok_or(BundleError::InvalidClusterKey)?;
        let certificate = CertificateDer::from_pem_slice(text.ca_certificate.as_bytes());
        let certificate = certificate.map_err(|_| BundleError::InvalidCa)?;
        let key = PrivatePkcs8KeyDer::from_pem_slice(text.ca_private_key.as_bytes());
        let mut key = key.map_err(|_| BundleError::InvalidCa)?;
        let ca = ClusterCa::from_parts(certificate, key.secret_pkcs8_der()).map_err(|_| BundleError::InvalidCa);
        key.zeroize();
        Ok(Self { cluster, created_at: Timestamp(text.created_ms), cluster_key, earlier_keys: earlier, ca: ca? })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::trust::testing::{self, NOW, fill};

    fn bundle() -> RecoveryBundle {
        let cluster = testing::cluster(1);
        let ca = testing::ca(1);
        let earlier = vec![ClusterKey::generate(&fill), ClusterKey::generate(&fill)];
        RecoveryBundle { cluster, created_at: NOW, cluster_key: ClusterKey::generate(&fill), earlier_keys: earlier, ca }
    }

    #[test]
    fn bundle_round_trips_through_text() {
        let bundle = bundle();
        let text = bundle.to_text().unwrap();
        assert!(text.is_ascii() && text.contains("-----BEGIN PRIVATE KEY-----\\n"));
        let parsed_bundle = RecoveryBundle::from_text(&text).unwrap();
        assert_eq!((parsed_bundle.cluster, parsed_bundle.created_at), (bundle.cluster, bundle.created_at));
        assert_eq!(parsed_bundle.cluster_key.expose(), bundle.cluster_key.expose());
        let key_ids = |keys: &[ClusterKey]| keys.iter().map(ClusterKey::id).collect::<Vec<_>>();
        assert_eq!(key_ids(&parsed_bundle.earlier_keys), key_ids(&bundle.earlier_keys));
        assert_eq!(parsed_bundle.ca.private_key(), bundle.ca.private_key());
        assert_eq!(parsed_bundle.ca.certificate(), bundle.ca.certificate());
    }

    #[test]
    fn damaged_bundles_are_rejected_with_a_specific_error() {
        let text = bundle().to_text().unwrap();
        let other = testing::ca(2);
        let with_field = |field: &str, to: &str| {
            let mut value: serde_json::Value = serde_json::from_str(&text).unwrap();
            value[field] = to.into();
            value.to_string()
        };
        let foreign = pem::encode(pem::CERTIFICATE, other.certificate());
        for (damaged_text, error) in [
            (String::new(), BundleError::Malformed),
            ("[]".to_owned(), BundleError::Malformed),
            (text[..text.len() - 2].to_owned(), BundleError::Malformed),
            (with_field("format", "woad-recovery-bundle-2"), BundleError::UnknownVersion),
            (with_field("more", "x"), BundleError::Malformed),
            (with_field("cluster_id", "x"), BundleError::Malformed),
            (with_field("created_ms", "x"), BundleError::Malformed),
            (with_field("cluster_key", "AAAA"), BundleError::InvalidClusterKey),
            (
                text.replacen("earlier_cluster_keys\": [\n    \"", "earlier_cluster_keys\": [\n    \"!", 1),
                BundleError::InvalidClusterKey,
            ),
            (with_field("ca_certificate", &foreign), BundleError::InvalidCa),
            (with_field("ca_certificate", ""), BundleError::InvalidCa),
            (with_field("ca_private_key", ""), BundleError::InvalidCa),
            (" ".repeat(MAX_BYTES + 1), BundleError::Malformed),
        ] {
            assert_eq!(RecoveryBundle::from_text(&damaged_text).err(), Some(error), "{error}");
        }
    }
}
