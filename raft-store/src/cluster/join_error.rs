//! The error of a node that fails to join a cluster.

/// Why a node was not let in.
#[derive(Debug, thiserror::Error)]
pub enum JoinRefused {
    /// A member refused; the text is its reason.
    #[error("the cluster refused: {0}")]
    Refused(String),
    /// No member could be reached.
    #[error("no member answered: {0}")]
    Unreachable(String),
    /// The token is malformed.
    #[error(transparent)]
    Token(#[from] crate::trust::join_token::Malformed),
    /// The cryptography provider could not make a key or a TLS configuration.
    #[error("{0}")]
    Crypto(String),
}
