//! Reacts to changes in the store's internal tables: the keyring and the removed members.

use std::sync::Arc;

use raft_store_core::{AbortError, ReadKv, Timestamp, View};

use crate::cluster::{NodeFiles, list_nodes, removed_node_ids};
use crate::machine::StateObserver;
use crate::net::PeerGate;
use crate::trust::{KeyringSealer, keyring};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "raft_store::node::follower";

/// Applies changes in the internal tables to the sealer and the peer gate.
pub(super) struct InternalTableObserver {
    pub(super) node: u64,
    pub(super) sealer: Arc<KeyringSealer>,
    pub(super) gate: Arc<PeerGate>,
    pub(super) files: NodeFiles,
}

impl StateObserver for InternalTableObserver {
    fn on_state_changed(&self, kv: &dyn ReadKv) {
        let view = match View::open(kv, &*self.sealer, Timestamp(0)) {
            Ok(view) => view,
            Err(error) => {
                tracing::error!(target: LOG_TARGET, %error, "failed to read the state");
                return;
            }
        };
        match removed_node_ids(&view) {
            Ok(removed) => self.gate.set_removed(removed),
            Err(error) => tracing::error!(target: LOG_TARGET, %error, "failed to read the node records"),
        }
        if let Err(error) = self.open_keyring(&view) {
            tracing::error!(target: LOG_TARGET, %error, "this node is sealed");
            if let Err(error) = self.sealer.discard_retired_keys(&view) {
                tracing::error!(target: LOG_TARGET, %error, "failed to read the keyring");
            }
        }
    }
}

impl InternalTableObserver {
    fn has_joined(&self, view: &View<'_>) -> Result<bool, AbortError> {
        Ok(list_nodes(view)?.iter().any(|node| node.id == self.node))
    }

    /// Opens the keyring with the cluster key in use or, if the keyring now needs another one, with a matching key from
    /// the key files.
    fn open_keyring(&self, view: &View<'_>) -> Result<(), Box<dyn std::error::Error>> {
        let mut first_error = match self.sealer.reload(view)? {
            Ok(()) if self.sealer.cluster_key().is_some() => return Ok(()),
            Ok(()) => None,
            Err(error) => Some(error),
        };
        for key in self.files.load_keys()? {
            match self.sealer.unseal(key, view)? {
                Ok(()) => return Ok(()),
                Err(error) => drop(first_error.get_or_insert(error)),
            }
        }
        match first_error {
            // The keyring is empty, because the node has not caught up yet.
            None | Some(keyring::KeyringError::Empty) => Ok(()),
            // The node is replaying the log from before it joined, when the cluster may have had an earlier key.
            Some(keyring::KeyringError::WrongClusterKey { .. }) if !self.has_joined(view)? => Ok(()),
            Some(error) => Err(error.into()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::single_node::start_single_node;
    use crate::trust::ClusterKey;

    #[tokio::test(flavor = "multi_thread")]
    async fn wrong_cluster_key_is_an_error_only_in_states_after_the_join() {
        let (_data, member) = start_single_node().await;
        let dir = tempfile::tempdir().unwrap();
        let files = NodeFiles::new(dir.path(), None);
        let fill = |bytes: &mut [u8]| bytes.fill(7);
        files.store_key(&ClusterKey::generate(&fill)).unwrap();
        let open_as = |node| {
            let sealer = Arc::new(KeyringSealer::new(fill));
            let follower = InternalTableObserver { node, sealer, gate: Arc::default(), files: files.clone() };
            let state = member.cluster.shared.view().unwrap();
            let result = follower.open_keyring(&View::open(&state, &*follower.sealer, Timestamp(0)).unwrap());
            assert!(follower.sealer.is_sealed());
            result.map_err(|error| error.to_string())
        };
        assert!(open_as(member.cluster.node).unwrap_err().contains("wrong cluster key"));
        assert_eq!(open_as(member.cluster.node + 1), Ok(()));
        member.shutdown().await;
    }
}
