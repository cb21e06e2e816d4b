//! The state of the operators' router.

use std::sync::Arc;

use crate::node_lifecycle::NodeLifecycle;
use crate::operator_auth::OperatorToken;

/// The state that all handlers share. Cheap to clone.
#[derive(Clone)]
pub struct AdminState {
    /// Reports whether this node is a running member of a cluster, and initialises a new cluster.
    pub lifecycle: Arc<dyn NodeLifecycle>,
    /// The token for requests that do not arrive on the operations socket. If `None`, all such requests are rejected.
    pub operator_token: Option<OperatorToken>,
}
