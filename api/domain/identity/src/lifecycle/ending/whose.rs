//! The subject of an expiry.

use std::fmt;

use raft_store_core::{Abort, Key, KeyReader, KeyWriter};

use crate::ids::{ClientId, UserId};

/// A user or client that can expire, or whose use is tracked.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Whose {
    /// A user's account.
    Person(UserId),
    /// A client.
    Client(ClientId),
}

impl Whose {
    /// The tag that marks a user in keys.
    const PERSON: u8 = 1;
    /// The tag that marks a client in keys.
    const CLIENT: u8 = 2;
}

impl fmt::Display for Whose {
    /// Writes the id.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Person(id) => id.fmt(f),
            Self::Client(id) => id.fmt(f),
        }
    }
}

impl Key for Whose {
    fn write(&self, to: &mut KeyWriter) {
        match self {
            Self::Person(id) => (Self::PERSON, *id).write(to),
            Self::Client(id) => (Self::CLIENT, id.clone()).write(to),
        }
    }

    fn read(from: &mut KeyReader<'_>) -> Result<Self, Abort> {
        match u8::read(from)? {
            Self::PERSON => UserId::read(from).map(Self::Person),
            Self::CLIENT => ClientId::read(from).map(Self::Client),
            _ => Err(Abort::corrupt("lifecycle subject")),
        }
    }
}
