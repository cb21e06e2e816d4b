//! Determines when a realm's digests must be built again.

use raft_store_core::{AbortError, Read as _, View};
use woad_identity::RealmId;
use woad_identity::events::audit::AuditEventBody;

/// The longest time between two builds. It bounds the delay for a new approver, and for a digest that had to wait for
/// [`MIN_INTERVAL`](super::MIN_INTERVAL).
const MAX_AGE_MS: u64 = 5 * 60 * 1000;
/// The maximum number of new audit events that are examined. With more, the digests are built without looking.
const MAX_EVENTS: usize = 256;
/// The prefixes of the audit events after which a digest may be due immediately.
const TRIGGERS: [&str; 3] = ["registration.", "group_request.", "realm."];

/// The state of a realm for which the digests were last built.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DigestCursor {
    /// The number of the last audit event that was examined.
    position: u64,
    /// The time of the build, in cluster time in ms.
    built_at_ms: u64,
}

impl DigestCursor {
    /// Returns the cursor for digests that are built from this view.
    ///
    /// # Errors
    /// When storage fails.
    pub fn from_view(view: &View<'_>, realm: &RealmId) -> Result<Self, AbortError> {
        Ok(Self { position: view.audit_head(realm.as_str())?.count, built_at_ms: view.now().0 })
    }

    /// Moves the cursor to the end of the audit log. Returns `None` if the digests must be built again.
    ///
    /// # Errors
    /// When storage fails.
    pub fn advance(self, view: &View<'_>, realm: &RealmId) -> Result<Option<Self>, AbortError> {
        let head = view.audit_head(realm.as_str())?.count;
        let unread = head.checked_sub(self.position).and_then(|count| usize::try_from(count).ok());
        let is_recent = view.now().0 < self.built_at_ms.saturating_add(MAX_AGE_MS);
        let Some(unread) = unread.filter(|count| is_recent && *count <= MAX_EVENTS) else { return Ok(None) };
        if unread == 0 {
            return Ok(Some(self));
        }
        let events = view.audit_events(realm.as_str(), self.position + 1, unread)?;
        Ok((!events.iter().any(|event| is_trigger(&event.body))).then_some(Self { position: head, ..self }))
    }
}

fn is_trigger(body: &[u8]) -> bool {
    serde_json::from_slice::<AuditEventBody<'_>>(body)
        .is_ok_and(|event| TRIGGERS.iter().any(|prefix| event.event_name.starts_with(prefix)))
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use woad_test_realm::{TestRealm, vo};

    use super::*;

    #[test]
    fn digests_are_built_again_after_a_request_or_some_minutes() {
        let fixture = TestRealm::new(woad_identity::tables());
        let build = || fixture.memory_store.with_view(|view| DigestCursor::from_view(view, &vo())).unwrap();
        let advance = |from: DigestCursor| fixture.memory_store.with_view(|view| from.advance(view, &vo())).unwrap();
        let cursor = build();
        assert_eq!(advance(cursor), Some(cursor));
        fixture.record_audit_event("user.update", "someone");
        assert_eq!(advance(cursor), Some(build()));
        for event_name in ["registration.confirm", "group_request.create"] {
            let cursor = build();
            fixture.record_audit_event(event_name, "request");
            assert_eq!(advance(cursor), None);
        }
        let cursor = build();
        fixture.advance_time(Duration::from_millis(MAX_AGE_MS));
        assert_eq!(advance(cursor), None);
    }
}
