//! Whose end it is.

use std::fmt;

use raft_store_core::{Abort, Key, KeyReader, KeyWriter};

use crate::ids::{ClientId, UserId};

/// A person or a client, whose end comes or whose use counts.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Whose {
    /// A person's account.
    Person(UserId),
    /// A client.
    Client(ClientId),
}

impl Whose {
    /// The number of all people in keys.
    const PERSON: u8 = 1;
    /// The number of all clients in keys.
    const CLIENT: u8 = 2;
}

impl fmt::Display for Whose {
    /// The id.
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
            _ => Err(Abort::corrupt("whose end it is")),
        }
    }
}
