//! The error of a node that fails to join a cluster.

/// An error from joining a cluster.
#[derive(Debug, thiserror::Error)]
pub enum JoinClusterError {
    /// A member rejected the request, for the given reason.
    #[error("the cluster rejected the join request: {0}")]
    Rejected(String),
    /// No member could be reached.
    #[error("no cluster member responded: {0}")]
    Unreachable(String),
    /// The token is malformed.
    #[error(transparent)]
    Token(#[from] crate::trust::join_token::ParseJoinTokenError),
    /// The cryptography provider could not create a key or a TLS configuration.
    #[error("{0}")]
    Crypto(String),
}
