//! The subject of an expiry.

use std::fmt;

use raft_store_core::{AbortError, Key, KeyReader, KeyWriter};

use crate::ids::{ClientId, UserId};

/// A user or client that can expire, or whose use is tracked.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum LifecycleSubject {
    /// A user's account.
    User(UserId),
    /// A client, which expires when it is not used.
    Client(ClientId),
}

impl LifecycleSubject {
    /// The tag that marks a user in keys.
    const USER_TAG: u8 = 1;
    /// The tag that marks a client in keys.
    const CLIENT_TAG: u8 = 2;
}

impl fmt::Display for LifecycleSubject {
    /// Writes the ID.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::User(id) => id.fmt(f),
            Self::Client(id) => id.fmt(f),
        }
    }
}

impl Key for LifecycleSubject {
    fn write(&self, to: &mut KeyWriter) {
        match self {
            Self::User(id) => (Self::USER_TAG, *id).write(to),
            Self::Client(id) => (Self::CLIENT_TAG, id.clone()).write(to),
        }
    }

    fn read(from: &mut KeyReader<'_>) -> Result<Self, AbortError> {
        match u8::read(from)? {
            Self::USER_TAG => UserId::read(from).map(Self::User),
            Self::CLIENT_TAG => ClientId::read(from).map(Self::Client),
            _ => Err(AbortError::corrupt("lifecycle subject")),
        }
    }
}
