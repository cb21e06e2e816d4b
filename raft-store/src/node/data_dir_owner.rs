//! Checks that the certificate and the database in a data directory belong to this node and cluster.

use super::open_database::ExpectedDatabase;
use super::options::StartError;
use crate::cluster::NodeFiles;
use crate::disk::Database;
use crate::trust::{ClusterId, NodeIdentity};

/// Loads the node's key and certificate. Fails if the certificate belongs to another node or cluster.
pub(crate) fn load_node_identity(files: &NodeFiles, node: u64, cluster: ClusterId) -> Result<NodeIdentity, StartError> {
    let missing_certificate = || StartError::MismatchedFiles("the peer certificate is missing".to_owned());
    let identity = files.load_identity()?.ok_or_else(missing_certificate)?;
    let name = identity.name();
    if name.node.0 != node || name.cluster != cluster {
        let reason = format!("the certificate belongs to {name}, but the directory to node {node}");
        return Err(StartError::MismatchedFiles(reason));
    }
    Ok(identity)
}

/// Encodes the node and cluster that a database belongs to, in the form that the database stores.
pub(crate) fn encode_owner(node: u64, cluster: ClusterId) -> Vec<u8> {
    format!("{node} {cluster}").into_bytes()
}

/// Checks that the database belongs to this node. A new database is marked as this node's.
pub(crate) fn check_owner(
    database: &Database,
    node: u64,
    cluster: ClusterId,
    expected: ExpectedDatabase,
) -> Result<(), StartError> {
    let owner = encode_owner(node, cluster);
    match database.meta("owner")? {
        // With an empty database and its old ID, the node could vote a second time in a term that it has forgotten.
        None if expected == ExpectedDatabase::Existing => {
            Err(StartError::Damaged { reason: "the database is empty and has no recorded owner".to_owned() })
        }
        None => Ok(database.set_meta("owner", &owner)?),
        Some(stored_owner) if stored_owner == owner => Ok(()),
        Some(stored_owner) => {
            let stored_owner = String::from_utf8_lossy(&stored_owner).into_owned();
            Err(StartError::MismatchedFiles(format!(
                "the database belongs to node {stored_owner}, but the directory to node {node} {cluster}"
            )))
        }
    }
}
