//! Why an identity manager gave no usable answer.

use raft_store_core::StoreError;
use woad_http::services::NoRandomness;
use woad_http::{PoolError, Unavailable};
use woad_identity_sources::InvalidSetting;
use woad_outgoing::FetchError;

/// For logs and administrators. It says nothing about the person who was asked for.
#[derive(Debug, thiserror::Error)]
pub enum Fault {
    /// This node sends no requests.
    #[error("this node asks no other servers")]
    Off,
    /// It was not reached.
    #[error(transparent)]
    Fetch(#[from] FetchError),
    /// It took too long.
    #[error("no answer in time")]
    Timeout,
    /// It failed a moment ago, and was not asked again.
    #[error("it gave no answer a moment ago")]
    Resting,
    /// It refused, or its answer can't be used.
    #[error("{0}")]
    Answer(String),
    /// Its metadata count for nothing.
    #[error("the metadata are refused: {0}")]
    Metadata(#[from] woad_saml::Fault),
    /// They could not be written down, or read back.
    #[error("the metadata can't be kept in the data folder: {0}")]
    File(#[from] std::io::Error),
    /// One of its servers is at fault.
    #[error("{0}: {1}")]
    Server(String, Box<Self>),
    /// A setting can't be used.
    #[error(transparent)]
    Setting(#[from] InvalidSetting),
    /// Its settings were changed, or its realm was deleted, while it was asked.
    #[error("its settings were changed meanwhile")]
    Changed,
    /// Our store gave no answer.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The password was not hashed.
    #[error(transparent)]
    Busy(#[from] PoolError),
    /// There is no randomness.
    #[error(transparent)]
    Random(#[from] NoRandomness),
}

impl Fault {
    /// Whether the fault is this node's or the cluster's, and not the manager's.
    #[must_use]
    pub const fn is_ours(&self) -> bool {
        matches!(self, Self::Store(_) | Self::Busy(_) | Self::Random(_))
    }

    /// Whether the manager was not reached at all, so that asking about somebody else is of no use either.
    pub(crate) const fn is_outage(&self) -> bool {
        matches!(self, Self::Fetch(_) | Self::Timeout | Self::Server(..))
    }
}

impl From<Fault> for Unavailable {
    fn from(fault: Fault) -> Self {
        match fault {
            Fault::Store(error) => error.into(),
            Fault::Busy(error) => error.into(),
            Fault::Random(error) => error.into(),
            _ => Self::MANAGER,
        }
    }
}
