//! Audit hash chains, extended during apply: head' = SHA-256(head ‖ index ‖ event digest) (docs/internals/store.md,
//! rule 24).
//!
//! An event's digest covers its timestamp and the digest of its body, so the body can be erased without breaking the
//! chain. Each event is stored with the head that follows it, which identifies the first event that was tampered with.
//! Events before the *base* have been pruned. The base is the head after the last pruned event, together with a signed
//! checkpoint that attests to it.

use sha2::{Digest, Sha256};

use crate::abort::AbortError;
use crate::ids::{Revision, Timestamp};
use crate::layout::KeyKind;

/// The audit chain that an event belongs to. Each realm has one, and so does the cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AuditChain {
    /// The cluster's chain.
    Cluster,
    /// The chain of the realm with this ID, which must not be empty.
    Realm(String),
}

impl AuditChain {
    /// Returns the chain's name in log entries; empty for the cluster.
    #[must_use]
    pub fn name(&self) -> &str {
        match self {
            Self::Cluster => "",
            Self::Realm(realm) => realm,
        }
    }
}

/// The body of an audit event, encoded by the caller. The chain holds its digest, so that the body can be erased.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EncodedEvent(pub Vec<u8>);

/// The head of an audit chain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ChainHead {
    /// The number of events so far.
    pub count: u64,
    /// The chain's digest.
    pub digest: [u8; 32],
}

impl ChainHead {
    /// The head of a chain without events.
    pub const EMPTY: Self = Self { count: 0, digest: [0; 32] };

    /// Returns the head after appending one event.
    #[must_use]
    pub fn extend(self, index: Revision, event: [u8; 32]) -> Self {
        let mut hash = Sha256::new();
        hash.update(self.digest);
        hash.update(index.0.to_be_bytes());
        hash.update(event);
        Self { count: self.count + 1, digest: hash.finalize().into() }
    }

    pub(crate) fn to_bytes(self) -> Vec<u8> {
        let mut out = self.count.to_be_bytes().to_vec();
        out.extend_from_slice(&self.digest);
        out
    }

    /// Parses a stored head.
    ///
    /// # Errors
    /// When the bytes are not a stored head.
    pub fn parse(bytes: &[u8]) -> Result<Self, AbortError> {
        let (count, digest) = bytes.split_first_chunk::<8>().ok_or_else(|| AbortError::corrupt("audit head"))?;
        let digest = digest.try_into().map_err(|_| AbortError::corrupt("audit head"))?;
        Ok(Self { count: u64::from_be_bytes(*count), digest })
    }
}

/// Maximum number of events that one mutation prunes. Apply deletes each of them by key.
pub const MAX_PRUNED: u64 = 256;

/// Computes the digest of an event's body.
#[must_use]
pub fn body_digest(body: &[u8]) -> [u8; 32] {
    Sha256::digest(body).into()
}

/// Computes the digest of an event from its timestamp and the digest of its body.
#[must_use]
pub fn event_digest(timestamp: Timestamp, body: [u8; 32]) -> [u8; 32] {
    let mut hash = Sha256::new();
    hash.update(timestamp.0.to_be_bytes());
    hash.update(body);
    hash.finalize().into()
}

fn chain_prefix(chain: &str, part: u8) -> Vec<u8> {
    let mut writer = crate::key::KeyWriter::default();
    writer.write_fixed(&[KeyKind::Audit as u8]);
    writer.write_variable(chain.as_bytes());
    writer.write_fixed(&[part]);
    writer.into_bytes()
}

/// Returns the key of a chain's head.
#[must_use]
pub fn head_key(chain: &str) -> Vec<u8> {
    chain_prefix(chain, 0)
}

/// Returns the key of a pruned chain's base.
#[must_use]
pub fn base_key(chain: &str) -> Vec<u8> {
    chain_prefix(chain, 2)
}

/// Returns the key prefix of all events of a chain.
#[must_use]
pub fn events_prefix(chain: &str) -> Vec<u8> {
    chain_prefix(chain, 1)
}

/// Returns the key of the event with this number. Numbers start at 1.
#[must_use]
pub fn event_key(chain: &str, number: u64) -> Vec<u8> {
    let mut key = events_prefix(chain);
    key.extend_from_slice(&number.to_be_bytes());
    key
}

/// The start of a chain, with the checkpoint that attests to the pruned events.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChainBase {
    /// The head after the last pruned event; [`ChainHead::EMPTY`] when nothing was pruned.
    pub head: ChainHead,
    /// The checkpoint, as its signer encoded it.
    pub checkpoint: Vec<u8>,
}

impl ChainBase {
    /// The base of a chain from which nothing was pruned.
    pub const UNPRUNED: Self = Self { head: ChainHead::EMPTY, checkpoint: Vec::new() };

    pub(crate) fn to_bytes(&self) -> Vec<u8> {
        let mut out = self.head.to_bytes();
        out.extend_from_slice(&self.checkpoint);
        out
    }

    /// Parses a stored base.
    ///
    /// # Errors
    /// When the bytes are not a stored base.
    pub fn parse(bytes: &[u8]) -> Result<Self, AbortError> {
        let (head, checkpoint) = bytes.split_at_checked(40).ok_or_else(|| AbortError::corrupt("audit base"))?;
        Ok(Self { head: ChainHead::parse(head)?, checkpoint: checkpoint.to_vec() })
    }
}

/// A parsed stored event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoredEvent {
    /// The event's position in the chain, starting at 1.
    pub number: u64,
    /// The index of the log entry that carried the event.
    pub index: Revision,
    /// The timestamp of that entry.
    pub timestamp: Timestamp,
    /// The digest of the original body.
    pub body_digest: [u8; 32],
    /// The chain's digest after this event.
    pub head: [u8; 32],
    /// The event's body; empty if erased.
    pub body: Vec<u8>,
}

/// Size of a stored event's header, which precedes the body, in bytes.
const EVENT_HEADER: usize = 8 + 8 + 32 + 32;

impl StoredEvent {
    /// Encodes the event for storage. The body can be cut off without breaking the chain.
    #[must_use]
    pub fn to_value(&self) -> Vec<u8> {
        let mut out = Vec::with_capacity(EVENT_HEADER + self.body.len());
        out.extend_from_slice(&self.index.0.to_be_bytes());
        out.extend_from_slice(&self.timestamp.0.to_be_bytes());
        out.extend_from_slice(&self.body_digest);
        out.extend_from_slice(&self.head);
        out.extend_from_slice(&self.body);
        out
    }

    /// Parses a stored event.
    ///
    /// # Errors
    /// When the bytes are not a stored event.
    pub fn parse(number: u64, value: &[u8]) -> Result<Self, AbortError> {
        let corrupt_error = || AbortError::corrupt("audit event");
        let (index, rest) = value.split_first_chunk::<8>().ok_or_else(corrupt_error)?;
        let (timestamp_bytes, rest) = rest.split_first_chunk::<8>().ok_or_else(corrupt_error)?;
        let (body_digest, rest) = rest.split_first_chunk::<32>().ok_or_else(corrupt_error)?;
        let (head, body) = rest.split_first_chunk::<32>().ok_or_else(corrupt_error)?;
        Ok(Self {
            number,
            index: Revision(u64::from_be_bytes(*index)),
            timestamp: Timestamp(u64::from_be_bytes(*timestamp_bytes)),
            body_digest: *body_digest,
            head: *head,
            body: body.to_vec(),
        })
    }

    /// Strips the body from a stored event's value.
    pub(crate) fn erase_body(mut value: Vec<u8>) -> Vec<u8> {
        value.truncate(EVENT_HEADER);
        value
    }

    /// Returns the head after this event if the event follows `before` and is unmodified. A body that is present must
    /// be the original one.
    #[must_use]
    pub fn verify_after(&self, before: ChainHead) -> Option<ChainHead> {
        let body = self.body.is_empty() || body_digest(&self.body) == self.body_digest;
        let after = before.extend(self.index, event_digest(self.timestamp, self.body_digest));
        (body && self.number == after.count && self.head == after.digest).then_some(after)
    }
}
