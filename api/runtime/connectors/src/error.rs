//! Errors from querying an identity source.

use raft_store_core::StoreError;
use woad_http::services::RandomError;
use woad_http::{PasswordPoolError, UnavailableError};
use woad_identity::users::user::UpdateUserError;
use woad_identity_sources::InvalidSettingError;
use woad_outgoing::FetchError;

/// The reason that an identity source gave no usable response. It is meant for logs and administrators, and reveals
/// nothing about the user who was looked up.
#[derive(Debug, thiserror::Error)]
pub enum ConnectorError {
    /// Outgoing requests are disabled on this node.
    #[error("outgoing requests are disabled on this node")]
    OutgoingDisabled,
    /// The source could not be reached.
    #[error(transparent)]
    Fetch(#[from] FetchError),
    /// The source did not respond in time.
    #[error("the identity source did not respond in time")]
    Timeout,
    /// The server reported that it is busy or shutting down.
    #[error("{0}")]
    Busy(String),
    /// The source failed recently and was not queried again.
    #[error("the identity source failed recently and was not queried again")]
    BackingOff,
    /// The source rejected the request, or its response is unusable.
    #[error("{0}")]
    BadResponse(String),
    /// The source's SAML metadata is invalid.
    #[error("the metadata was rejected: {0}")]
    InvalidMetadata(#[from] woad_saml::SamlError),
    /// The metadata could not be written to or read from a temporary file.
    #[error("the metadata cannot be stored in the data directory: {0}")]
    MetadataFile(#[from] std::io::Error),
    /// One of the source's servers failed.
    #[error("{0}: {1}")]
    Server(String, Box<Self>),
    /// A setting is invalid.
    #[error(transparent)]
    Setting(#[from] InvalidSettingError),
    /// The source's settings changed, or its realm was deleted, while it was being queried.
    #[error("the identity source's settings changed while it was being queried")]
    SettingsChanged,
    /// A new user cannot have the attributes that a registration hook returned.
    #[error("a hook's attributes cannot be stored: {0}")]
    HookAttributes(UpdateUserError),
    /// The store failed.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The password could not be hashed.
    #[error(transparent)]
    PasswordPool(#[from] PasswordPoolError),
    /// The random number generator failed.
    #[error(transparent)]
    Random(#[from] RandomError),
}

impl ConnectorError {
    /// Returns whether this node or the cluster failed, rather than the identity source.
    #[must_use]
    pub const fn is_internal(&self) -> bool {
        matches!(self, Self::Store(_) | Self::PasswordPool(_) | Self::Random(_))
    }

    /// Returns whether the source is unreachable, so that looking up other users would fail too.
    pub(crate) const fn is_outage(&self) -> bool {
        matches!(self, Self::Fetch(_) | Self::Timeout | Self::Busy(_) | Self::Server(..))
    }
}

impl From<ConnectorError> for UnavailableError {
    fn from(failure: ConnectorError) -> Self {
        match failure {
            ConnectorError::Store(error) => error.into(),
            ConnectorError::PasswordPool(error) => error.into(),
            ConnectorError::Random(error) => error.into(),
            _ => Self::IDENTITY_SOURCE,
        }
    }
}
