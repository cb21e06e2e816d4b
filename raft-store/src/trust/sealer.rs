//! Seals fields with the keyring's data keys.
//!
//! A sealed value consists of a version (1 byte, value 1), the data key's ID (4 bytes, big endian), a nonce (12 bytes),
//! and the ciphertext with its tag. The record's physical key is the associated data, so that a ciphertext opens only
//! in the record that it was sealed for.

use std::collections::BTreeMap;
use std::sync::Arc;

use arc_swap::ArcSwapOption;
use aws_lc_rs::aead::LessSafeKey;
use raft_store_core::seal::SealError;
use raft_store_core::{AbortError, Read, Revision, SealedValue, Sealer, View};
use zeroize::Zeroizing;

use super::cluster_key::{self, ClusterKey};
use super::keyring::{self, DataKey, KeyringError};

const FORMAT_VERSION: u8 = 1;

/// Fills buffers with random nonces. It may be called from any thread.
type SharedFillRandom = dyn Fn(&mut [u8]) + Send + Sync;

/// The plaintext data keys.
struct OpenKeyring {
    /// The revision of the view that the keys were read from. Keys from an earlier view never replace those from a
    /// later one.
    revision: Revision,
    /// The ID of the data key that is currently used for sealing.
    sealing_key_id: u32,
    keys: BTreeMap<u32, LessSafeKey>,
}

impl OpenKeyring {
    fn from_keys<'a>(
        keyring_revision: Revision,
        keys: impl Iterator<Item = (&'a DataKey, bool)>,
    ) -> Result<Self, KeyringError> {
        let mut ring = Self { revision: keyring_revision, sealing_key_id: 0, keys: BTreeMap::new() };
        for (key, is_active) in keys {
            let aead = cluster_key::aead_key(key.bytes()).map_err(|_| KeyringError::Damaged(key.id()))?;
            ring.keys.insert(key.id(), aead);
            if is_active {
                ring.sealing_key_id = ring.sealing_key_id.max(key.id());
            }
        }
        if ring.keys.contains_key(&ring.sealing_key_id) { Ok(ring) } else { Err(KeyringError::Empty) }
    }
}

/// A [`Sealer`] that uses the replicated keyring. Without a cluster key, every call fails with
/// [`SealError::NodeSealed`].
pub struct KeyringSealer {
    fill_random: Box<SharedFillRandom>,
    cluster_key: ArcSwapOption<ClusterKey>,
    keyring: ArcSwapOption<OpenKeyring>,
}

impl KeyringSealer {
    /// Creates a sealer for a node that has no cluster key yet. `random_source` generates the nonces.
    pub fn new(random_source: impl Fn(&mut [u8]) + Send + Sync + 'static) -> Self {
        Self {
            fill_random: Box::new(random_source),
            cluster_key: ArcSwapOption::empty(),
            keyring: ArcSwapOption::empty(),
        }
    }

    /// Initialises the sealer with the first data key of a new keyring before that is stored, because the transaction
    /// that writes the keyring and the cluster record already seals with this key.
    ///
    /// # Errors
    /// [`KeyringError::Damaged`] when the crypto provider fails.
    pub fn init_with_first_key(&self, cluster_key: ClusterKey, first: &DataKey) -> Result<(), KeyringError> {
        let is_active = true;
        let ring = OpenKeyring::from_keys(Revision(0), std::iter::once((first, is_active)))?;
        self.keyring.store(Some(Arc::new(ring)));
        self.cluster_key.store(Some(Arc::new(cluster_key)));
        Ok(())
    }

    /// Opens the keyring of a view with a cluster key, and keeps both. On failure, nothing changes.
    ///
    /// # Errors
    /// Inner error: a [`KeyringError`]. Outer error: when storage fails.
    pub fn unseal(&self, cluster_key: ClusterKey, view: &View<'_>) -> Result<Result<(), KeyringError>, AbortError> {
        let load_result = self.load_keyring(&cluster_key, view)?;
        Ok(load_result.map(|()| self.cluster_key.store(Some(Arc::new(cluster_key)))))
    }

    /// Reloads the keyring from a view after it has changed. A sealed node stays sealed. On failure, nothing changes.
    ///
    /// # Errors
    /// Inner error: a [`KeyringError`]. Outer error: when storage fails.
    pub fn reload(&self, view: &View<'_>) -> Result<Result<(), KeyringError>, AbortError> {
        match self.cluster_key.load_full() {
            Some(key) => self.load_keyring(&key, view),
            None => Ok(Ok(())),
        }
    }

    fn load_keyring(&self, key: &ClusterKey, view: &View<'_>) -> Result<Result<(), KeyringError>, AbortError> {
        let ring = keyring::open(view, key)?.and_then(|keys| {
            OpenKeyring::from_keys(view.revision(), keys.iter().map(|data_key| (&data_key.key, data_key.is_active)))
        });
        Ok(ring.map(|ring| {
            let ring = Arc::new(ring);
            self.keyring.rcu(|current| match current {
                Some(current) if current.revision > ring.revision => Some(Arc::clone(current)),
                _ => Some(Arc::clone(&ring)),
            });
        }))
    }

    /// Discards all keys if a view, whose keyring this node cannot open, has a newer data key. A retired key must not
    /// seal anything more. Without a newer data key, the node's cluster key belongs to a superseded rotation, and the
    /// node needs its data keys to take part in the next one.
    ///
    /// # Errors
    /// When storage fails.
    pub fn discard_retired_keys(&self, view: &View<'_>) -> Result<(), AbortError> {
        let next_key_id = keyring::next_key_id(view)?;
        if self.sealing_key_id().is_some_and(|id| id + 1 < next_key_id) {
            self.keyring.store(None);
            self.cluster_key.store(None);
        }
        Ok(())
    }

    /// Returns whether the node can neither seal nor open fields.
    #[must_use]
    pub fn is_sealed(&self) -> bool {
        self.keyring.load().is_none()
    }

    /// Returns the ID of the data key that is currently used for sealing.
    #[must_use]
    pub fn sealing_key_id(&self) -> Option<u32> {
        self.keyring.load().as_ref().map(|ring| ring.sealing_key_id)
    }

    /// Returns the cluster key, to be sent to a joining node.
    #[must_use]
    pub fn cluster_key(&self) -> Option<Arc<ClusterKey>> {
        self.cluster_key.load_full()
    }
}

impl Sealer for KeyringSealer {
    fn seal(&self, record: &[u8], plaintext: &[u8]) -> Result<SealedValue, SealError> {
        let ring = self.keyring.load();
        let ring = ring.as_ref().ok_or(SealError::NodeSealed)?;
        let key = ring.keys.get(&ring.sealing_key_id).ok_or(SealError::NodeSealed)?;
        let body =
            cluster_key::seal(key, record, plaintext, &self.fill_random).map_err(|_| SealError::InvalidCiphertext)?;
        Ok(SealedValue([&[FORMAT_VERSION], ring.sealing_key_id.to_be_bytes().as_slice(), &body].concat()))
    }

    fn open(&self, record: &[u8], sealed: &SealedValue) -> Result<Zeroizing<Vec<u8>>, SealError> {
        let ring = self.keyring.load();
        let ring = ring.as_ref().ok_or(SealError::NodeSealed)?;
        let (version, rest) = sealed.0.split_first().ok_or(SealError::InvalidCiphertext)?;
        let (id, body) = rest.split_first_chunk::<4>().ok_or(SealError::InvalidCiphertext)?;
        if *version != FORMAT_VERSION {
            return Err(SealError::InvalidCiphertext);
        }
        // This node does not have that data key yet, so it counts as sealed for this record.
        let key = ring.keys.get(&u32::from_be_bytes(*id)).ok_or(SealError::NodeSealed)?;
        cluster_key::open(key, record, body).map_err(|_| SealError::InvalidCiphertext)
    }
}

/// Returns the ID of the data key that a field is sealed with.
pub(super) fn data_key_id(sealed: &[u8]) -> Option<u32> {
    let (_, rest) = sealed.split_first()?;
    rest.first_chunk::<4>().map(|id| u32::from_be_bytes(*id))
}

#[cfg(test)]
mod tests {
    use std::collections::HashSet;

    use data_encoding::HEXLOWER;
    use raft_store_core::TxDecision;
    use raft_store_core::memory::{MemoryStore, PlainSealer};

    use super::*;
    use crate::trust::keyring::FIRST_KEY_ID;
    use crate::trust::testing::{NOW, fill};

    fn new_sealer() -> (KeyringSealer, ClusterKey, DataKey) {
        let sealer = KeyringSealer::new(fill);
        let key = ClusterKey::generate(&fill);
        let data = DataKey::generate(FIRST_KEY_ID, &fill);
        sealer.init_with_first_key(key.clone(), &data).unwrap();
        (sealer, key, data)
    }

    fn add_data_key(store: &MemoryStore, data: &DataKey, wrapping_key: &ClusterKey) {
        let wrapping = keyring::wrap_key(data, wrapping_key, &fill).unwrap();
        store.run(|tx| keyring::add(tx, data.id(), &wrapping).map(TxDecision::Commit)).unwrap();
    }

    fn with_view<A>(store: &MemoryStore, f: impl FnOnce(&View<'_>) -> A) -> A {
        let snapshot = store.kv().snapshot();
        f(&View::open(&snapshot, &PlainSealer, NOW).unwrap())
    }

    #[test]
    fn sealed_field_opens_only_in_its_own_record() {
        let (sealer, ..) = new_sealer();
        let first_value = sealer.seal(b"row 1", b"secret").unwrap();
        let second_value = sealer.seal(b"row 2", b"other").unwrap();
        assert_eq!(sealer.open(b"row 1", &first_value).unwrap().as_slice(), b"secret");
        assert_eq!(sealer.open(b"row 1", &second_value), Err(SealError::InvalidCiphertext), "swapped");
        assert_eq!(sealer.open(b"row 2", &first_value), Err(SealError::InvalidCiphertext), "swapped");
        let empty = sealer.seal(b"row 3", b"").unwrap();
        assert!(sealer.open(b"row 3", &empty).unwrap().is_empty());
    }

    #[test]
    fn every_modified_byte_is_detected() {
        let (sealer, ..) = new_sealer();
        let field = sealer.seal(b"row", b"secret").unwrap();
        for offset in 0..field.0.len() {
            let mut changed = field.clone();
            changed.0[offset] ^= 0x80;
            assert!(sealer.open(b"row", &changed).is_err(), "byte {offset}");
            assert!(sealer.open(b"row", &SealedValue(field.0[..offset].to_vec())).is_err(), "cut at {offset}");
        }
    }

    #[test]
    fn ten_thousand_seals_use_distinct_nonces() {
        let (sealer, ..) = new_sealer();
        let nonces: HashSet<Vec<u8>> =
            (0..10_000).map(|_| sealer.seal(b"row", b"same").unwrap().0[5..17].to_vec()).collect();
        assert_eq!(nonces.len(), 10_000);
    }

    #[test]
    fn sealed_field_matches_the_golden_layout() {
        let sealer = KeyringSealer::new(|bytes| bytes.fill(0x11));
        let first = DataKey::generate(FIRST_KEY_ID, &|bytes| bytes.fill(0x22));
        sealer.init_with_first_key(ClusterKey::generate(&fill), &first).unwrap();
        let field = sealer.seal(b"row", b"secret").unwrap().0;
        assert_eq!(field[..5], [1, 0, 0, 0, 1]);
        assert_eq!(field[5..17], [0x11; 12]);
        assert_eq!(field.len(), 17 + 6 + 16);
        assert_eq!(HEXLOWER.encode(&field[17..]), GOLDEN);
    }

    /// The output of the first release for the test above.
    const GOLDEN: &str = "229878da7f7a071fd72907d9bc8c643b03108baee52b";

    #[test]
    fn a_node_without_cluster_key_is_sealed() {
        let (open, key, data) = new_sealer();
        let field = open.seal(b"row", b"secret").unwrap();
        let sealer = KeyringSealer::new(fill);
        assert!(sealer.is_sealed());
        assert_eq!(sealer.seal(b"row", b"secret"), Err(SealError::NodeSealed));
        assert_eq!(sealer.open(b"row", &field), Err(SealError::NodeSealed));
        let store = MemoryStore::new(NOW, crate::trust::TABLES);
        add_data_key(&store, &data, &key);
        with_view(&store, |view| sealer.reload(view).unwrap().unwrap());
        assert!(sealer.is_sealed(), "reloading the keyring does not unseal");
        with_view(&store, |view| sealer.unseal(key.clone(), view).unwrap().unwrap());
        assert_eq!(sealer.open(b"row", &field).unwrap().as_slice(), b"secret");
        assert_eq!(sealer.cluster_key().unwrap().id(), key.id());
    }

    #[test]
    fn wrong_cluster_key_is_reported_and_leaves_the_node_sealed() {
        let (_, key, data) = new_sealer();
        let store = MemoryStore::new(NOW, crate::trust::TABLES);
        add_data_key(&store, &data, &key);
        let sealer = KeyringSealer::new(fill);
        let wrong_key = ClusterKey::generate(&fill);
        let current = wrong_key.id();
        let error = with_view(&store, |view| sealer.unseal(wrong_key, view).unwrap());
        assert_eq!(error, Err(KeyringError::WrongClusterKey { held: current, needed: key.id().to_string() }));
        assert!(sealer.is_sealed() && sealer.cluster_key().is_none());
    }

    #[test]
    fn keys_are_discarded_only_when_a_newer_data_key_exists() {
        let (sealer, _, first) = new_sealer();
        let store = MemoryStore::new(NOW, crate::trust::TABLES);
        let other_key = ClusterKey::generate(&fill);
        add_data_key(&store, &first, &other_key);
        with_view(&store, |view| sealer.discard_retired_keys(view).unwrap());
        assert!(sealer.seal(b"row", b"secret").is_ok());
        add_data_key(&store, &DataKey::generate(FIRST_KEY_ID + 1, &fill), &other_key);
        with_view(&store, |view| sealer.discard_retired_keys(view).unwrap());
        assert_eq!(sealer.seal(b"row", b"secret"), Err(SealError::NodeSealed));
        assert!(sealer.cluster_key().is_none());
    }

    #[test]
    fn damaged_or_missing_keyring_is_reported() {
        let (_, key, _) = new_sealer();
        let store = MemoryStore::new(NOW, crate::trust::TABLES);
        let sealer = KeyringSealer::new(fill);
        let error = with_view(&store, |view| sealer.unseal(key.clone(), view).unwrap());
        assert_eq!(error, Err(KeyringError::Empty));
        let moved = keyring::wrap_key(&DataKey::generate(8, &fill), &key, &fill).unwrap();
        store.run(|tx| keyring::add(tx, 9, &moved).map(TxDecision::Commit)).unwrap();
        let error = with_view(&store, |view| sealer.unseal(key.clone(), view).unwrap());
        assert_eq!(error, Err(KeyringError::Damaged(9)));
    }

    #[test]
    fn a_new_data_key_seals_after_reload_and_the_old_one_still_opens() {
        let (sealer, key, first) = new_sealer();
        let store = MemoryStore::new(NOW, crate::trust::TABLES);
        add_data_key(&store, &first, &key);
        let old = sealer.seal(b"row", b"old").unwrap();
        let second = DataKey::generate(2, &fill);
        let earlier = store.kv().snapshot();
        add_data_key(&store, &second, &key);
        let ahead = KeyringSealer::new(fill);
        with_view(&store, |view| ahead.unseal(key.clone(), view).unwrap().unwrap());
        let new = ahead.seal(b"row", b"new").unwrap();
        assert_eq!(new.0[..5], [1, 0, 0, 0, 2]);
        assert_eq!(sealer.open(b"row", &new), Err(SealError::NodeSealed), "before reload");
        with_view(&store, |view| sealer.reload(view).unwrap().unwrap());
        View::open(&earlier, &PlainSealer, NOW).map(|view| sealer.reload(&view).unwrap().unwrap()).unwrap();
        assert_eq!(
            sealer.open(b"row", &new).unwrap().as_slice(),
            b"new",
            "reloading from an older view must not remove the new key"
        );
        assert_eq!(sealer.open(b"row", &old).unwrap().as_slice(), b"old");
    }
}
