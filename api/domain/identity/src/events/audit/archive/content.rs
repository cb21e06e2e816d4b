//! The events of one part, and their encoding in its object.

use std::collections::BTreeMap;

use prost::Message as _;
use raft_store_core::audit::StoredEvent;
use raft_store_core::{AbortError, AuditChain, View};

use super::lookup::OpenedPart;
use super::record::{ArchivedPart, event_key};
use crate::events::audit::{RedactedEvents, index};

/// The events of one part.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PartContent {
    /// The events as the chain has them, oldest first. Erased and redacted events have no body.
    pub events: Vec<StoredEvent>,
    /// The redacted copies of their bodies, by event number.
    pub redacted: BTreeMap<u64, Vec<u8>>,
}

/// The plaintext of a part's object.
#[derive(prost::Message)]
struct EncodedPart {
    /// The events, each as the store encodes it.
    #[prost(bytes = "vec", repeated, tag = "1")]
    events: Vec<Vec<u8>>,
    #[prost(btree_map = "uint64, bytes", tag = "2")]
    redacted: BTreeMap<u64, Vec<u8>>,
}

impl PartContent {
    /// Adds the redacted copies to events that were read from the same view.
    pub(super) fn from_store(
        view: &View<'_>,
        chain: &AuditChain,
        events: Vec<StoredEvent>,
    ) -> Result<Self, AbortError> {
        let mut redacted = BTreeMap::new();
        for event in events.iter().filter(|event| event.body.is_empty()) {
            let copy = view.get::<RedactedEvents>(&event_key(chain, event.number))?;
            redacted.extend(copy.map(|copy| (event.number, copy.row.body)));
        }
        Ok(Self { events, redacted })
    }

    /// Encodes the plaintext of the part's object.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let events = self.events.iter().map(StoredEvent::to_value).collect();
        EncodedPart { events, redacted: self.redacted.clone() }.encode_to_vec()
    }

    /// Decodes the plaintext of a part's object, and applies the part's pending erasures. Returns `None` unless the
    /// events lead from the part's base to its head.
    #[must_use]
    pub fn decode(part: &OpenedPart, plaintext: &[u8]) -> Option<Self> {
        let encoded = EncodedPart::decode(plaintext).ok()?;
        let numbered = encoded.events.iter().zip(part.row.first_event..);
        let events = numbered.map(|(value, number)| StoredEvent::parse(number, value).ok()).collect::<Option<_>>()?;
        let mut content = Self { events, redacted: encoded.redacted };
        if !content.is_valid_for(&part.row) {
            return None;
        }
        for number in &part.pending_erasures {
            content.erase(*number);
        }
        Some(content)
    }

    /// Returns whether the events are unmodified, and lead from the part's base to its head.
    #[must_use]
    pub fn is_valid_for(&self, part: &ArchivedPart) -> bool {
        let head = part.base_head().and_then(|base| self.events.iter().try_fold(base, |head, e| e.verify_after(head)));
        head.is_some_and(|head| head.count == part.last_event && part.head_digest == head.digest)
    }

    /// Returns the original or the redacted body of one of the events. It is empty if the event was erased.
    pub(crate) fn body<'a>(&'a self, event: &'a StoredEvent) -> &'a [u8] {
        self.redacted.get(&event.number).unwrap_or(&event.body)
    }

    /// Replaces an event's body with a redacted copy.
    pub fn redact(&mut self, number: u64, body: Vec<u8>) {
        self.erase(number);
        self.redacted.insert(number, body);
    }

    fn erase(&mut self, number: u64) {
        let position = self.events.binary_search_by_key(&number, |event| event.number).ok();
        if let Some(event) = position.and_then(|position| self.events.get_mut(position)) {
            event.body = Vec::new();
        }
        self.redacted.remove(&number);
    }

    /// Builds the filter by which searches skip this part.
    #[must_use]
    pub fn build_filter(&self) -> Vec<u8> {
        index::build_filter(self.events.iter().map(|event| self.body(event)))
    }
}
