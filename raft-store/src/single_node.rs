//! A single-node cluster for unit tests.

use crate::disk::Watermarks;
use crate::node::{Compaction, Node, Options};

/// Starts a single-node cluster, and returns its data directory and node.
pub(crate) async fn one_node() -> (tempfile::TempDir, Node) {
    let folder = tempfile::tempdir().unwrap();
    let listen = crate::ports::free().unwrap();
    let options = Options {
        data_dir: folder.path().to_owned(),
        peer_listen: listen,
        peer_advertise: listen.to_string(),
        peer_addresses: std::collections::BTreeMap::new(),
        cluster_key_file: None,
        debug_fsync_delay: None,
        debug_certificate_life: None,
        compaction: Compaction::default(),
        watermarks: Watermarks::default(),
        tables: Vec::new(),
        late_indexes: Vec::new(),
        version: "test".to_owned(),
        audit_observer: None,
    };
    let (node, _) = crate::node::init(options).await.unwrap();
    (folder, node)
}
