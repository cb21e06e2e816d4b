//! Redacts the audit events that mention an erased user.
//!
//! The event itself is kept, with its time and its position in the chain. Events about the user lose only the user's
//! id. Events caused by the user also lose the IP address, the certificate and the session.

use std::net::IpAddr;

use memchr::memmem;
use serde_json::Value;

use super::names::Names;
use crate::event::Said;
use crate::ids::RequestId;

/// The members of an event's details that hold the actor's name in human-readable form.
const AUTHORS: [&str; 2] = ["author", "left_out"];

/// Returns an event's IP address, and whether the user caused the event. Also records the id of any registration
/// request for the user's account, because later events mention only that id. Events must therefore be passed in order.
pub(super) fn place(body: &[u8], names: &mut Names) -> Option<(IpAddr, bool)> {
    let said: Said<'_> = serde_json::from_slice(body).ok()?;
    let is_application = said.changes.get("account").is_some_and(|account| *account == names.id.to_string());
    if let (true, Ok(application)) = (is_application, RequestId::parse(&said.object)) {
        names.applications.insert(application);
    }
    Some((said.address?, names.did(&said.actor.kind, &said.actor.id, &said.object)))
}

/// Returns the body without the user, or `None` if it does not mention them.
pub(super) fn without(body: &[u8], names: &Names) -> Option<Vec<u8>> {
    if !names.may_be_in(body) {
        return None;
    }
    let whole: Value = serde_json::from_slice(body).ok()?;
    let mut left = whole.clone();
    let event = left.as_object_mut()?;
    let text = |pointer: &str| whole.pointer(pointer).and_then(Value::as_str).unwrap_or_default();
    let is_about = names.is_id(text("/object"));
    let is_own = names.did(text("/actor/kind"), text("/actor/id"), text("/object"));
    if is_own || text("/address").parse().is_ok_and(|place| names.places.contains(&place)) {
        event.shift_remove("address");
        event.shift_remove("request");
    }
    if is_own && is_about {
        event.shift_remove("changes");
    }
    if let Some(counted) = event.get_mut("changes").and_then(|changes| changes.get_mut("refused")) {
        counted.as_array_mut().into_iter().flatten().for_each(|one| uncount(one, names));
    }
    names.rename(&mut left, "");
    if left == whole { None } else { serde_json::to_vec(&left).ok() }
}

/// Removes the user's subject and network from a count of rejected attempts, leaving the kind and the number.
fn uncount(counted: &mut Value, names: &Names) {
    let Some(counted) = counted.as_object_mut() else { return };
    let text = |name: &str| counted.get(name).and_then(Value::as_str);
    let is_theirs = text("subject").is_some_and(|subject| names.is_id(subject));
    let came_from = text("network").and_then(|network| network.parse::<IpAddr>().ok());
    if is_theirs || came_from.is_some_and(|network| names.networks().any(|theirs| theirs == network)) {
        counted.shift_remove("subject");
        counted.shift_remove("network");
    }
}

impl Names {
    fn ids(&self) -> impl Iterator<Item = String> {
        std::iter::once(self.id.to_string()).chain(self.applications.iter().map(ToString::to_string))
    }

    fn is_id(&self, text: &str) -> bool {
        self.ids().any(|id| id == text)
    }

    /// Whether the user is the actor. An anonymous actor is taken to be the event's object.
    fn did(&self, kind: &str, id: &str, object: &str) -> bool {
        match kind {
            "user" => id == self.id.to_string(),
            "anonymous" => self.is_id(object),
            _ => false,
        }
    }

    /// Returns the networks of the user's IP addresses, as rejected attempts record them.
    fn networks(&self) -> impl Iterator<Item = IpAddr> {
        self.places.iter().map(|place| crate::refusal::network(*place))
    }

    /// Whether the body might mention the user, and is worth parsing.
    fn may_be_in(&self, body: &[u8]) -> bool {
        let places = self.places.iter().copied().chain(self.networks()).map(|place| place.to_string());
        let authors = AUTHORS.iter().filter(|_| !self.user_name.is_empty()).map(ToString::to_string);
        self.ids().chain(places).chain(authors).any(|text| memmem::find(body, text.as_bytes()).is_some())
    }

    /// Replaces the user's id with the pseudonym everywhere, and their user name in author fields.
    fn rename(&self, value: &mut Value, member: &str) {
        match value {
            Value::String(text) => {
                let is_name = |name: &str| !name.is_empty() && name.to_lowercase() == self.user_name.to_lowercase();
                if AUTHORS.contains(&member) && is_name(text.strip_prefix("user ").unwrap_or(text)) {
                    *text = format!("user {}", self.called);
                }
                for id in self.ids() {
                    if text.contains(&id) {
                        *text = text.replace(&id, &self.called.to_string());
                    }
                }
            }
            Value::Array(all) => all.iter_mut().for_each(|one| self.rename(one, member)),
            Value::Object(all) => all.iter_mut().for_each(|(name, one)| self.rename(one, name)),
            Value::Null | Value::Bool(_) | Value::Number(_) => {}
        }
    }
}
