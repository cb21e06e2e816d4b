//! Redacts the audit events that mention an erased user.
//!
//! The event itself is kept, with its time and its position in the chain. Events about the user lose only the user's
//! ID and the names of their certificate. Events caused by the user also lose the IP address and the session.

use std::net::IpAddr;

use memchr::memmem;
use serde_json::Value;

use super::identifiers::UserIdentifiers;
use crate::events::audit::{AUTHOR_FIELDS, AuditTerm};
use crate::events::event::AuditEventBody;
use crate::ids::RequestId;

/// Returns an event's IP address, and whether the user caused the event. Also records the ID of any registration
/// request for the user's account, because later events mention only that ID.
pub(super) fn inspect_origin(body: &[u8], identifiers: &mut UserIdentifiers) -> Option<(IpAddr, bool)> {
    let event: AuditEventBody<'_> = serde_json::from_slice(body).ok()?;
    let is_registration = event.changes.get("account").is_some_and(|account| *account == identifiers.id.to_string());
    if let (true, Ok(request_id)) = (is_registration, RequestId::parse(&event.object)) {
        identifiers.registration_requests.insert(request_id);
    }
    Some((event.ip?, identifiers.is_actor(&event.actor.kind, &event.actor.id, &event.object)))
}

/// Returns the body without the user, or `None` if it does not mention them.
pub(super) fn redact_body(body: &[u8], identifiers: &UserIdentifiers) -> Option<Vec<u8>> {
    if !identifiers.may_appear_in(body) {
        return None;
    }
    let original: Value = serde_json::from_slice(body).ok()?;
    let mut redacted = original.clone();
    let event = redacted.as_object_mut()?;
    let string_at = |pointer: &str| original.pointer(pointer).and_then(Value::as_str).unwrap_or_default();
    let is_about = identifiers.is_id(string_at("/object"));
    let is_own = identifiers.is_actor(string_at("/actor/kind"), string_at("/actor/id"), string_at("/object"));
    if is_own || string_at("/address").parse().is_ok_and(|ip| identifiers.ips.contains(&ip)) {
        event.shift_remove("address");
        event.shift_remove("request");
    }
    if is_own && is_about {
        event.shift_remove("changes");
    }
    if is_about && let Some(changes) = event.get_mut("changes").and_then(Value::as_object_mut) {
        changes.shift_remove("certificate");
    }
    if let Some(rejections) = event.get_mut("changes").and_then(|changes| changes.get_mut("refused")) {
        rejections.as_array_mut().into_iter().flatten().for_each(|rejection| redact_rejection(rejection, identifiers));
    }
    identifiers.pseudonymise_json(&mut redacted, "");
    if redacted == original { None } else { serde_json::to_vec(&redacted).ok() }
}

/// Removes the user's subject and network from a count of rejected attempts, leaving the kind and the number.
fn redact_rejection(rejections: &mut Value, identifiers: &UserIdentifiers) {
    let Some(rejections) = rejections.as_object_mut() else { return };
    let string_field = |name: &str| rejections.get(name).and_then(Value::as_str);
    let is_subject = string_field("subject").is_some_and(|subject| identifiers.is_id(subject));
    let source_network = string_field("network").and_then(|network| network.parse::<IpAddr>().ok());
    if is_subject
        || source_network.is_some_and(|network| identifiers.networks().any(|own_network| own_network == network))
    {
        rejections.shift_remove("subject");
        rejections.shift_remove("network");
    }
}

impl UserIdentifiers {
    /// Iterates over the IDs by which events refer to the user.
    pub(super) fn ids(&self) -> impl Iterator<Item = String> {
        std::iter::once(self.id.to_string()).chain(self.registration_requests.iter().map(ToString::to_string))
    }

    fn is_id(&self, text: &str) -> bool {
        self.ids().any(|id| id == text)
    }

    /// Whether the user is the actor. An anonymous actor is taken to be the event's object.
    fn is_actor(&self, kind: &str, id: &str, object: &str) -> bool {
        match kind {
            "user" => id == self.id.to_string(),
            "anonymous" => self.is_id(object),
            _ => false,
        }
    }

    /// Returns the networks of the user's IP addresses, as rejected attempts record them.
    fn networks(&self) -> impl Iterator<Item = IpAddr> {
        self.ips.iter().map(|ip| crate::events::rejection::source_network(*ip))
    }

    /// Returns the terms under which the audit index lists every event that [`redact_body`] changes.
    pub(super) fn audit_terms(&self) -> Vec<AuditTerm> {
        let ips = self.ips.iter().copied().map(AuditTerm::Ip).chain(self.networks().map(AuditTerm::Network));
        let authors = self.user_names.iter().cloned().map(AuditTerm::Author);
        self.ids().map(AuditTerm::Id).chain(ips).chain(authors).collect()
    }

    /// Whether the body might mention the user, and is worth parsing.
    fn may_appear_in(&self, body: &[u8]) -> bool {
        let ips = self.ips.iter().copied().chain(self.networks()).map(|ip| ip.to_string());
        let authors = AUTHOR_FIELDS.iter().filter(|_| !self.user_names.is_empty()).map(ToString::to_string);
        self.ids().chain(ips).chain(authors).any(|text| memmem::find(body, text.as_bytes()).is_some())
    }

    /// Replaces the user's ID with the pseudonym everywhere, and their user name in author fields.
    fn pseudonymise_json(&self, value: &mut Value, member: &str) {
        match value {
            Value::String(text) => {
                let is_name = |name: &str| self.user_names.iter().any(|own| own.to_lowercase() == name.to_lowercase());
                if AUTHOR_FIELDS.contains(&member) && is_name(text.strip_prefix("user ").unwrap_or(text)) {
                    *text = format!("user {}", self.pseudonym);
                }
                for id in self.ids() {
                    if text.contains(&id) {
                        *text = text.replace(&id, &self.pseudonym.to_string());
                    }
                }
            }
            Value::Array(items) => items.iter_mut().for_each(|element| self.pseudonymise_json(element, member)),
            Value::Object(items) => items.iter_mut().for_each(|(name, child)| self.pseudonymise_json(child, name)),
            Value::Null | Value::Bool(_) | Value::Number(_) => {}
        }
    }
}
