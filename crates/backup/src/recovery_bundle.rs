//! Derives the backup keys from a cluster's recovery bundle.

use aws_lc_rs::hmac;
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde::Deserialize;
use zeroize::{Zeroize as _, Zeroizing};

use crate::key::{BackupKey, BackupKeyRing, CryptoError};

/// Separates backup keys from other keys that are derived from a cluster key.
const DERIVATION_LABEL: &[u8] = b"woad backup\0";

/// An error while deriving keys from a recovery bundle. It never quotes the input.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum BundleError {
    /// The input is not a bundle produced by `woadctl cluster init` or by a key rotation.
    #[error("not a recovery bundle")]
    Malformed,
    /// See [`CryptoError`].
    #[error(transparent)]
    Crypto(#[from] CryptoError),
}

#[derive(Deserialize)]
struct RecoveryBundleKeys {
    cluster_key: String,
    #[serde(default)]
    earlier_cluster_keys: Vec<String>,
}

impl Drop for RecoveryBundleKeys {
    fn drop(&mut self) {
        self.cluster_key.zeroize();
        self.earlier_cluster_keys.zeroize();
    }
}

fn derive_backup_key(text: &str) -> Result<BackupKey, BundleError> {
    let key = Zeroizing::new(BASE64_STANDARD.decode(text).map_err(|_| BundleError::Malformed)?);
    if key.len() != 32 {
        return Err(BundleError::Malformed);
    }
    let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, &key), DERIVATION_LABEL);
    let secret = Zeroizing::new(<[u8; 32]>::try_from(tag.as_ref()).map_err(|_| CryptoError)?);
    Ok(BackupKey::from_secret(&secret)?)
}

impl BackupKeyRing {
    /// Derives the backup keys from a recovery bundle: from its current cluster key and from the keys that it replaced.
    ///
    /// # Errors
    /// See [`BundleError`].
    pub fn from_bundle(text: &str) -> Result<Self, BundleError> {
        let bundle: RecoveryBundleKeys =
            serde_json::from_str(text.trim_start_matches('\u{feff}')).map_err(|_| BundleError::Malformed)?;
        let earlier =
            bundle.earlier_cluster_keys.iter().map(|text| derive_backup_key(text)).collect::<Result<_, _>>()?;
        Ok(Self { current: derive_backup_key(&bundle.cluster_key)?, previous: earlier })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_are_derived_from_a_bundle_and_other_input_is_rejected() {
        let [current_key, earlier_key] = [[1; 32], [2; 32]].map(|key| BASE64_STANDARD.encode(key));
        let text = format!(
            "{{\"format\":\"x\",\"cluster_key\":\"{current_key}\",\"earlier_cluster_keys\":[\"{earlier_key}\"]}}"
        );
        let keys = BackupKeyRing::from_bundle(&format!("\u{feff}{text}\r\n")).unwrap();
        assert_eq!(keys.previous.len(), 1);
        assert_ne!(keys.current.id(), keys.previous[0].id());
        for wrong in ["", "{}", "[]", &text.replace(&current_key, "AAAA"), &text.replace(&earlier_key, "!")] {
            assert_eq!(BackupKeyRing::from_bundle(wrong).err(), Some(BundleError::Malformed), "{wrong}");
        }
    }
}
