//! The request types that admin API handlers receive.

use std::ops::Deref;

use bytes::Bytes;
use http::header::IF_MATCH;
use http::{HeaderMap, StatusCode};
use raft_store_core::{Done, Freshness, Read, Request, Revision, Stored, Tx, View};
use serde::de::DeserializeOwned;
use woad_admin_api::configuration::MAX_SIMULATION_BYTES;
use woad_admin_api::{Body, Endpoint, Nothing};
use woad_http::form::pairs;
use woad_http::idempotency::Key;
use woad_http::json::parse;
use woad_http::limits::MAX_JSON_BYTES;
use woad_http::media::Media;
use woad_http::{BodyError, Incoming, Problem, Rejection, Requirement, Requires, Shape, Unavailable};
use woad_identity::access::{self, Right, Seen};
use woad_identity::realm::{self, Realms};
use woad_identity::refusal::RefusalKind;
use woad_identity::step::{self, NoStep, Stop};
use woad_identity::{Caller, ClientId, RealmId};

use crate::lifecycle::Running;
use crate::stale::{Age, STALE};
use crate::{Admin, operator};

/// Query parameters that may be empty. An empty `after` lists from the beginning, as if it were omitted.
const MAY_BE_EMPTY: [&str; 1] = ["after"];

/// An operator's request to the node, which need not be a member of a cluster.
pub(crate) struct NodeCall {
    pub(crate) caller: Caller,
    /// The raw body; empty if none was sent.
    bytes: Bytes,
}

impl NodeCall {
    /// Rejects the request if it has a body.
    pub(crate) fn without_body(self) -> Result<Self, Problem> {
        if self.bytes.is_empty() { Ok(self) } else { Err(no_body_wanted()) }
    }

    pub(crate) fn understood<B: DeserializeOwned>(&self) -> Result<B, Problem> {
        let bytes = if self.bytes.is_empty() { b"{}" } else { &self.bytes[..] };
        parse(bytes).map_err(|error| bad(error.to_string()))
    }
}

/// An operator's request to the cluster, before its query is validated and its body is parsed.
pub(crate) struct ClusterCall {
    pub(crate) running: Running,
    pub(crate) caller: Caller,
    pub(crate) request: Request,
    headers: HeaderMap,
    path: String,
    parameters: Vec<String>,
    query: Vec<(String, String)>,
    /// The raw body; empty if none was sent.
    pub(crate) bytes: Bytes,
    /// The age of the state that the response is based on.
    pub(crate) age: Age,
}

/// An operator's request to the cluster, with its query validated and its body parsed.
pub(crate) struct Call<B = Nothing> {
    asked: ClusterCall,
    pub(crate) body: B,
}

impl<B> Deref for Call<B> {
    type Target = ClusterCall;

    fn deref(&self) -> &ClusterCall {
        &self.asked
    }
}

fn caller(admin: &Admin, incoming: &Incoming) -> Result<Caller, Rejection> {
    let peer = incoming.context.peer;
    let name = operator::identify(peer, &incoming.parts.headers, admin.token.as_ref()).inspect_err(|_| {
        // Without a running cluster there is no audit chain to record the rejected attempt in.
        if let Some(running) = admin.lifecycle.running() {
            running.services.refusals.note(None, RefusalKind::Operator, "", peer.ip());
        }
    })?;
    Ok(Caller::operator(name, peer.ip(), incoming.context.id.as_ref()))
}

/// Returns a 400 problem for a malformed request.
pub(crate) fn bad(detail: impl Into<String>) -> Problem {
    Problem::new(StatusCode::BAD_REQUEST, detail)
}

fn refused(error: &BodyError) -> Rejection {
    match error {
        BodyError::Refused(refused) => refused.respond(Shape::Problem).into(),
        other => bad(other.to_string()).into(),
    }
}

pub(crate) async fn body(incoming: &mut Incoming) -> Result<Bytes, Rejection> {
    if !incoming.has_body() {
        return Ok(Bytes::new());
    }
    let is_simulation = incoming.parts.uri.path().ends_with("/configuration/simulate");
    let limit = if is_simulation { MAX_SIMULATION_BYTES } else { MAX_JSON_BYTES };
    incoming.bytes(Media::Json, limit).await.map_err(|error| refused(&error.into()))
}

impl Requirement<Admin> for NodeCall {
    const REQUIRES: Requires = Requires::Operator;

    async fn admit(admin: &Admin, mut incoming: Incoming) -> Result<Self, Rejection> {
        let caller = caller(admin, &incoming)?;
        Ok(Self { caller, bytes: body(&mut incoming).await? })
    }
}

fn no_body_wanted() -> Problem {
    bad("This operation takes no body")
}

impl Requirement<Admin> for ClusterCall {
    const REQUIRES: Requires = Requires::Operator;

    async fn admit(admin: &Admin, mut incoming: Incoming) -> Result<Self, Rejection> {
        let caller = caller(admin, &incoming)?;
        let running = admin.lifecycle.running().ok_or_else(|| {
            if admin.lifecycle.is_starting_or_stopping() {
                let detail = "This node is starting or stopping: retry shortly, or use another node";
                return Problem::new(StatusCode::SERVICE_UNAVAILABLE, detail).of_kind("starting-or-stopping");
            }
            let detail = "This node belongs to no running cluster: create one (woadctl cluster init), or join one";
            Problem::new(StatusCode::CONFLICT, detail).of_kind("uninitialised")
        })?;
        let parameters = incoming.path_parameters().await.map_err(|refused| refused.respond(Shape::Problem))?;
        let query = pairs(incoming.parts.uri.query().unwrap_or_default().as_bytes());
        let query = query.map_err(|error| refused(&error.into()))?;
        let bytes = body(&mut incoming).await?;
        let request = incoming.context.request();
        let path = incoming.parts.uri.path().to_owned();
        Ok(Self {
            running,
            caller,
            request,
            headers: incoming.parts.headers,
            path,
            parameters,
            query,
            bytes,
            age: Age::default(),
        })
    }
}

impl ClusterCall {
    /// Validates the query and parses the body. Unknown, empty and repeated query parameters are rejected, because
    /// ignoring a filter would give the caller an unfiltered list.
    pub(crate) fn understood<W, B: DeserializeOwned>(self, endpoint: &Endpoint<W>) -> Result<Call<B>, Problem> {
        for (place, (name, value)) in self.query.iter().enumerate() {
            if !endpoint.query.contains(&name.as_str()) {
                let known = endpoint.query.join(", ");
                let known =
                    if known.is_empty() { "this operation has no parameters".to_owned() } else { format!("expected one of {known}") };
                return Err(bad(format!("The parameter `{name}` is unknown: {known}")));
            }
            if value.is_empty() && !MAY_BE_EMPTY.contains(&name.as_str()) {
                return Err(bad(format!("The parameter `{name}` is empty")));
            }
            if self.query.iter().take(place).any(|(before, _)| before == name) {
                return Err(bad(format!("The parameter `{name}` is given more than once")));
            }
            if name == STALE && !["true", "false"].contains(&value.as_str()) {
                return Err(bad("stale must be true or false"));
            }
        }
        let bytes = match (endpoint.body, self.bytes.is_empty()) {
            (Body::None, false) => return Err(no_body_wanted()),
            (Body::Required, true) => return Err(bad("A JSON body is required")),
            (Body::None | Body::Optional, true) => b"{}",
            (Body::Optional | Body::Required, false) => &self.bytes[..],
        };
        let body = parse(bytes).map_err(|error| bad(error.to_string()))?;
        Ok(Call { asked: self, body })
    }

    /// Returns the path parameter at the given zero-based position.
    pub(crate) fn parameter(&self, place: usize) -> &str {
        self.parameters.get(place).map_or("", String::as_str)
    }

    /// Returns the value of a query parameter, or `None` if it is missing or empty.
    pub(crate) fn text(&self, name: &str) -> Option<&str> {
        self.query.iter().find(|(known, value)| known == name && !value.is_empty()).map(|(_, value)| value.as_str())
    }

    /// Returns the value of a required query parameter.
    pub(crate) fn required(&self, name: &str) -> Result<&str, Problem> {
        self.text(name).ok_or_else(|| bad(format!("The parameter `{name}` is missing")))
    }

    /// Parses a query parameter as a number. Returns `default` if it is missing or empty.
    pub(crate) fn number(&self, name: &str, default: u64) -> Result<u64, Problem> {
        let wrong = || bad(format!("{name} must be a whole number"));
        self.text(name).map_or(Ok(default), |text| text.parse().map_err(|_| wrong()))
    }

    /// Returns the page size from the `count` query parameter. `max` is both the maximum and the default.
    pub(crate) fn page_size(&self, max: usize) -> Result<usize, Problem> {
        let count = usize::try_from(self.number("count", max as u64)?).unwrap_or(usize::MAX);
        if (1..=max).contains(&count) { Ok(count) } else { Err(bad(format!("count must be between 1 and {max}"))) }
    }

    /// Parses the realm ID, which is the first path parameter. Realm IDs are lower case, so the parameter is
    /// case-insensitive.
    pub(crate) fn realm_id(&self) -> Result<RealmId, Problem> {
        RealmId::parse(&self.parameter(0).to_ascii_lowercase()).map_err(|_| no_realm())
    }

    /// Parses the client ID, which is the second path parameter.
    pub(crate) fn client_id(&self) -> Result<ClientId, Problem> {
        ClientId::parse(self.parameter(1)).map_err(|_| no_client())
    }

    /// Parses the revision in `If-Match`: an object's `revision` in double quotes (RFC 9110 §13.1.1). Returns `None` if
    /// any revision is acceptable.
    pub(crate) fn if_match(&self) -> Result<Option<Revision>, Problem> {
        let Some(value) = self.headers.get(IF_MATCH) else { return Ok(None) };
        if value == "*" {
            return Ok(None);
        }
        let revision = value.to_str().ok().and_then(|text| text.strip_prefix('"')?.strip_suffix('"')?.parse().ok());
        let wrong = || bad("If-Match must be a revision in double quotes, or *");
        revision.map(|revision| Some(Revision(revision))).ok_or_else(wrong)
    }

    /// Returns the request's `Idempotency-Key`, if it has one.
    pub(crate) fn idempotency_key(&self, realm: &str) -> Result<Option<Key>, Problem> {
        self.idempotency_key_over(realm, &self.bytes)
    }

    /// Returns the request's `Idempotency-Key`, bound to a body from which the caller has removed the secrets. A fast
    /// hash of the body is stored for a day, and a password could be guessed from that hash.
    pub(crate) fn idempotency_key_over(&self, realm: &str, body: &[u8]) -> Result<Option<Key>, Problem> {
        let key = Key::of(&self.headers, realm, self.caller.name(), &self.path, body);
        key.map_err(|error| bad(error.to_string()))
    }

    /// Generates random bytes.
    pub(crate) fn random<const N: usize>(&self) -> Result<[u8; N], Problem> {
        self.running.services.random().map_err(|none| Unavailable::from(none).into())
    }

    /// Loads the realm in the request path.
    pub(crate) fn realm(&self, read: &impl Read) -> Result<Stored<Realms>, Stop<Problem>> {
        Ok(realm::get(read, &self.realm_id()?)?.ok_or_else(no_realm)?)
    }

    /// Returns read access to a realm's records, if the operator may read the realm.
    pub(crate) fn see<'a, R: Read>(&'a self, read: &'a R, realm: &'a RealmId) -> Result<Seen<'a, R>, Stop<Problem>> {
        Ok(access::see(read, realm, &self.caller, Right::ReadRealm)?)
    }

    /// Returns the freshness of the state that a read-only request is served from.
    pub(crate) fn freshness(&self) -> Freshness {
        if self.text(STALE) == Some("true") { Freshness::Local } else { Freshness::Linearizable }
    }

    /// Reads from a view of the given freshness.
    pub(crate) async fn view<T: Send>(
        &self,
        fresh: Freshness,
        mut look: impl FnMut(&View<'_>) -> Result<T, Stop<Problem>> + Send,
    ) -> Result<T, Problem> {
        let store = &self.running.services.store;
        let done = store.view(&self.request, fresh, |view| step::answered(look(view))).await?;
        if self.text(STALE) == Some("true") {
            self.age.note(done.age);
        }
        done.answer
    }

    /// Reads from a linearizable view, which includes every change that any replica has acknowledged, or from this
    /// node's local state if the caller passes `stale=true`.
    pub(crate) async fn read<T: Send>(
        &self,
        look: impl FnMut(&View<'_>) -> Result<T, Stop<Problem>> + Send,
    ) -> Result<T, Problem> {
        self.view(self.freshness(), look).await
    }

    /// Calls a read-only domain function with the realm in the request path.
    pub(crate) async fn ask<T: Send>(
        &self,
        look: impl Fn(&View<'_>, &RealmId) -> Result<T, NoStep> + Send + Sync,
    ) -> Result<T, Problem> {
        self.read(|view| Ok(look(view, &self.realm(view)?.key)?)).await
    }

    /// Calls a domain function in a transaction, with the realm in the request path.
    pub(crate) async fn change<T: Send>(
        &self,
        act: impl Fn(&mut Tx<'_>, &RealmId) -> Result<T, NoStep> + Send + Sync,
    ) -> Result<T, Problem> {
        let done = self.transact(|tx| {
            let realm = self.realm(tx)?.key;
            Ok(act(tx, &realm)?)
        });
        Ok(done.await?.answer)
    }

    /// Runs `steps` in one transaction. If one of them fails, nothing is written.
    pub(crate) async fn transact<T: Send>(
        &self,
        steps: impl FnMut(&mut Tx<'_>) -> Result<T, Stop<Problem>> + Send,
    ) -> Result<Done<T>, Problem> {
        self.running.services.transact(&self.request, steps).await
    }
}

/// Returns a 404 problem: the path or the body refers to an object that does not exist.
pub(crate) fn not_found(what: &str, kind: &'static str) -> Problem {
    Problem::new(StatusCode::NOT_FOUND, format!("No such {what}")).of_kind(kind)
}

pub(crate) fn no_realm() -> Problem {
    not_found("realm", "no-such-realm")
}

pub(crate) fn no_client() -> Problem {
    not_found("client", "no-such-client")
}
