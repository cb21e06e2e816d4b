//! A single-node cluster for unit tests.

use crate::disk::Watermarks;
use crate::node::{CompactionPolicy, Node, NodeOptions};

/// Starts a single-node cluster, and returns its data directory and node.
pub(crate) async fn start_single_node() -> (tempfile::TempDir, Node) {
    let dir = tempfile::tempdir().unwrap();
    let listen = crate::ports::free().unwrap();
    let options = NodeOptions {
        data_dir: dir.path().to_owned(),
        peer_listen: listen,
        peer_advertise: listen.to_string(),
        peer_addresses: std::collections::BTreeMap::new(),
        cluster_key_file: None,
        debug_fsync_delay: None,
        debug_certificate_lifetime: None,
        compaction: CompactionPolicy::default(),
        watermarks: Watermarks::default(),
        tables: Vec::new(),
        late_indexes: Vec::new(),
        version: "test".to_owned(),
        audit_observer: None,
    };
    let (node, _) = crate::node::init(options).await.unwrap();
    (dir, node)
}
