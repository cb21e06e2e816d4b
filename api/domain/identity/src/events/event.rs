//! Audit events: a change and its actor, recorded in a realm's chain or in the cluster's.

use std::borrow::Cow;
use std::net::IpAddr;

use raft_store_core::{AbortError, AuditChain, EncodedEvent, Tx};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::access::{Caller, Principal};

/// An event's body, for writing. The names and order of its fields are stable, because other programs read them.
#[derive(Serialize)]
struct NewEventBody<'a> {
    #[serde(rename = "what")]
    event_name: &'a str,
    actor: AuditActor<'a>,
    #[serde(rename = "address", skip_serializing_if = "Option::is_none")]
    ip: Option<IpAddr>,
    #[serde(skip_serializing_if = "str::is_empty")]
    request: &'a str,
    /// Empty in the cluster's chain.
    #[serde(skip_serializing_if = "str::is_empty")]
    realm: &'a str,
    object: &'a str,
    #[serde(skip_serializing_if = "Value::is_null")]
    changes: Value,
}

/// Writes an event as part of the transaction. For a realm's chain, call [`crate::access::WriteAccess::record_event`]
/// instead.
pub(crate) fn record(
    tx: &mut Tx<'_>,
    chain: &AuditChain,
    action: &str,
    object: &str,
    changes: Value,
    caller: &Caller,
) -> Result<(), AbortError> {
    let body = NewEventBody {
        event_name: action,
        actor: AuditActor::from(&caller.principal),
        ip: caller.ip,
        request: &caller.request_id,
        realm: chain.name(),
        object,
        changes,
    };
    let body = serde_json::to_vec(&body).map_err(|_| AbortError::corrupt("event"))?;
    tx.audit(chain, EncodedEvent(body));
    Ok(())
}

/// An event's body, for reading. Events that the store writes about the cluster use other field names and have no
/// actor.
#[derive(Deserialize)]
pub struct AuditEventBody<'a> {
    /// The event's name.
    #[serde(rename = "what", borrow, alias = "action")]
    pub event_name: Cow<'a, str>,
    /// The caller that caused the event.
    #[serde(borrow, default)]
    pub actor: AuditActor<'a>,
    /// The IP address that the request came from.
    #[serde(rename = "address")]
    pub ip: Option<IpAddr>,
    /// The request's ID.
    #[serde(borrow, default)]
    pub request: Cow<'a, str>,
    /// The object of the event, usually an ID.
    #[serde(borrow, alias = "subject")]
    pub object: Cow<'a, str>,
    /// Event-specific details.
    #[serde(default, alias = "detail")]
    pub changes: Value,
}

/// The serialized form of a [`Principal`].
#[derive(Deserialize, Serialize)]
pub struct AuditActor<'a> {
    /// `operator`, `client`, `user`, `anonymous` or `system`.
    #[serde(borrow)]
    pub kind: Cow<'a, str>,
    /// The actor's ID or name; empty if the kind is sufficient.
    #[serde(borrow, default, skip_serializing_if = "str::is_empty")]
    pub id: Cow<'a, str>,
    /// The name of the cluster job, or `idm:` followed by the ID of the identity source. This is not stored in `id`,
    /// because readers of 0.2 recognise the cluster itself by an empty ID.
    #[serde(borrow, default, skip_serializing_if = "str::is_empty")]
    pub job: Cow<'a, str>,
}

impl<'a> From<&'a Principal> for AuditActor<'a> {
    fn from(principal: &'a Principal) -> Self {
        let (kind, id, job) = match principal {
            Principal::Operator(name) => ("operator", name.as_str(), ""),
            Principal::Client(id) => ("client", id.as_str(), ""),
            Principal::User(id) => ("user", id.as_str(), ""),
            Principal::Anonymous => ("anonymous", "", ""),
            Principal::System => ("system", "", ""),
            Principal::Job(name) => ("system", "", *name),
            Principal::IdentitySource(id) => {
                return Self { kind: "system".into(), id: "".into(), job: format!("idm:{id}").into() };
            }
        };
        Self { kind: kind.into(), id: id.into(), job: job.into() }
    }
}

impl Default for AuditActor<'_> {
    fn default() -> Self {
        Self::from(&Principal::System)
    }
}
