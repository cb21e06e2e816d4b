//! Reads the next events from the audit chain and builds the requests that deliver them.

use raft_store_core::{Abort, Chain, Read as _, View};
use serde_json::{Map, Value, json};
use woad_identity::keys::KeyCache;
use woad_identity::{UserId, audit, erasure};

use super::progress::Target;
use super::receiver::Kind;
use super::signal;
use super::told::{LOST, Message, RESTORED, Told};
use woad_authorization::time::moment;

/// The number of events to read at a time.
pub const EVENTS_AT_ONCE: usize = 100;

impl Target {
    /// Reads the next events after the subscription's cursor.
    pub fn events(&self, view: &View<'_>) -> Result<Vec<Told>, Abort> {
        let (chain, position) = (self.realm.key.as_str(), self.bookmark.position);
        let pruned = view.audit_base(chain)?.head.count;
        if position < pruned {
            let details = Map::from_iter([("from".to_owned(), json!(position + 1))]);
            let (id, what) = (format!("evt_lost_{position}_{pruned}"), LOST.to_owned());
            return Ok(vec![Told {
                position: pruned,
                resume_after: pruned,
                id,
                at: view.now(),
                what,
                object: String::new(),
                actor: Value::Null,
                details,
            }]);
        }
        let mut events = view.audit_events(chain, position + 1, EVENTS_AT_ONCE)?;
        audit::complete(view, &Chain::Realm(chain.to_owned()), &mut events)?;
        let mut all = Vec::new();
        for event in events.iter().map(Told::of) {
            all.extend(self.deletion_before(view, &event)?);
            all.push(event);
        }
        Ok(all)
    }

    /// Returns the `user.delete` event that precedes an erasure, with the user ID that subscribers know. The audit log
    /// contains only the pseudonym.
    fn deletion_before(&self, view: &View<'_>, event: &Told) -> Result<Option<Told>, Abort> {
        let ("user.erase", Ok(pseudonym)) = (event.what.as_str(), UserId::parse(&event.object)) else {
            return Ok(None);
        };
        Ok(erasure::former_id(view, &self.realm.key, pseudonym)?.map(|user| Told {
            resume_after: event.position - 1,
            id: format!("{}_delete", event.id),
            what: "user.delete".to_owned(),
            object: user.to_string(),
            ..event.clone()
        }))
    }

    /// Builds the message that a webhook or Shared Signals stream receives for an event, or `None` if it receives
    /// nothing. The inner error explains why no message can be built.
    pub fn message(
        &self,
        view: &View<'_>,
        keys: &KeyCache,
        event: &Told,
    ) -> Result<Result<Option<Message>, &'static str>, Abort> {
        if self.kind == Kind::Ssf {
            return signal::message(view, keys, self, event);
        }
        let wanted = &self.receiver.row.events;
        let fits = |name: &String| if name.ends_with('.') { event.what.starts_with(name) } else { event.what == *name };
        if event.what.is_empty()
            || !(wanted.is_empty() || [LOST, RESTORED].contains(&&*event.what) || wanted.iter().any(fits))
        {
            return Ok(Ok(None));
        }
        let mut data = Map::new();
        data.insert("realm".to_owned(), self.realm.key.as_str().into());
        data.insert("position".to_owned(), event.position.into());
        data.insert("object".to_owned(), event.object.as_str().into());
        data.insert("actor".to_owned(), event.actor.clone());
        data.extend(event.details.clone());
        let body = json!({ "type": event.what, "timestamp": moment(event.at.0), "data": data }).to_string();
        Ok(Ok(Some(Message { id: event.id.clone(), media: "application/json", body })))
    }
}
