//! The request types that admin API handlers receive.

use std::ops::Deref;

use bytes::Bytes;
use http::header::IF_MATCH;
use http::{HeaderMap, StatusCode};
use raft_store_core::{Freshness, Read, Revision, StoreRequest, StoreResponse, StoredRecord, Tx, View};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use woad_admin_api::configuration::MAX_SIMULATION_BYTES;
use woad_admin_api::realm_restore::MAX_BATCH_REQUEST_BYTES;
use woad_admin_api::{BodyRequirement, EmptyBody, Endpoint};
use woad_http::form::parse_pairs;
use woad_http::idempotency::IdempotencyKey;
use woad_http::json::parse;
use woad_http::limits::MAX_JSON_BYTES;
use woad_http::media_type::MediaType;
use woad_http::{
    BodyError, ErrorFormat, IncomingRequest, NoPath, Problem, Rejection, RequirementKind, RouteRequirement, Services,
    UnavailableError,
};
use woad_identity::access::{self, Permission, ReadAccess};
use woad_identity::events::rejection::RejectionKind;
use woad_identity::realms::realm::{self, Realms};
use woad_identity::transaction_step::{self, HandlerError, OperationError};
use woad_identity::{Caller, DomainError, RealmId, UserId};

use crate::node_lifecycle::RunningNode;
use crate::stale_reads::{ResponseAge, STALE};
use crate::{AdminState, denial, operator_auth};

/// Query parameters that may be empty. An empty `after` lists from the beginning, as if it were omitted.
const PARAMS_ALLOWING_EMPTY: [&str; 1] = ["after"];

/// An operator's request to the node, which need not be a member of a cluster.
pub(crate) struct NodeCall {
    pub(crate) caller: Caller,
    /// The raw body; empty if none was sent.
    raw_body: Bytes,
}

impl NodeCall {
    /// Rejects the request if it has a body.
    pub(crate) fn require_no_body(self) -> Result<Self, Problem> {
        if self.raw_body.is_empty() { Ok(self) } else { Err(unexpected_body()) }
    }

    pub(crate) fn parse_body<B: DeserializeOwned>(&self) -> Result<B, Problem> {
        let bytes = if self.raw_body.is_empty() { b"{}" } else { &self.raw_body[..] };
        parse(bytes).map_err(|error| bad_request(error.to_string()))
    }
}

/// A request to the cluster, before its query is validated and its body is parsed.
pub(crate) struct ClusterCall {
    pub(crate) services: Services,
    /// `None` unless the caller is an operator.
    node: Option<RunningNode>,
    /// The permission with which the caller was admitted.
    permission: Permission,
    pub(crate) caller: Caller,
    pub(crate) request: StoreRequest,
    headers: HeaderMap,
    uri_path: String,
    /// The `{realm}` path parameter; `None` on routes that concern the whole cluster.
    realm_param: Option<String>,
    query: Vec<(String, String)>,
    /// The raw body; empty if none was sent.
    pub(crate) raw_body: Bytes,
    /// The age of the state that the response is based on.
    pub(crate) age: ResponseAge,
}

/// The path parameter that [`ClusterCall`] reads itself.
#[derive(Deserialize)]
struct OptionalRealmPath {
    realm: Option<String>,
}

/// A request to the cluster, with its query validated and its body parsed. `P` has the path parameters
/// other than `{realm}`.
pub(crate) struct AdminCall<B = EmptyBody, P = NoPath> {
    inner: ClusterCall,
    pub(crate) path: P,
    pub(crate) body: B,
}

impl<B, P> Deref for AdminCall<B, P> {
    type Target = ClusterCall;

    fn deref(&self) -> &ClusterCall {
        &self.inner
    }
}

fn authenticate(admin: &AdminState, incoming: &IncomingRequest) -> Result<Caller, Rejection> {
    let peer = incoming.context.peer;
    let name = operator_auth::authenticate(peer, &incoming.parts.headers, admin.operator_token.as_ref()).inspect_err(
        |_| {
            // Without a running cluster there is no audit chain to record the rejected attempt in.
            if let Some(running) = admin.lifecycle.running() {
                running.services.rejections.record(None, RejectionKind::Operator, "", peer.ip());
            }
        },
    )?;
    Ok(Caller::operator(name, peer.ip(), incoming.context.id.as_ref()))
}

/// Returns a 400 problem for a malformed request.
pub(crate) fn bad_request(detail: impl Into<String>) -> Problem {
    Problem::new(StatusCode::BAD_REQUEST, detail)
}

fn to_rejection(error: &BodyError) -> Rejection {
    match error {
        BodyError::Rejected(rejection) => rejection.respond(ErrorFormat::Problem).into(),
        other => bad_request(other.to_string()).into(),
    }
}

pub(crate) async fn read_body(incoming: &mut IncomingRequest) -> Result<Bytes, Rejection> {
    if !incoming.has_body() {
        return Ok(Bytes::new());
    }
    let limit = match incoming.parts.uri.path() {
        path if path.ends_with("/configuration/simulate") => MAX_SIMULATION_BYTES,
        path if path.ends_with("/restore/batches") => MAX_BATCH_REQUEST_BYTES,
        _ => MAX_JSON_BYTES,
    };
    incoming.read_bytes(MediaType::Json, limit).await.map_err(|error| to_rejection(&error.into()))
}

impl RouteRequirement<AdminState> for NodeCall {
    const KIND: RequirementKind = RequirementKind::Operator;

    async fn admit(admin: &AdminState, mut incoming: IncomingRequest) -> Result<Self, Rejection> {
        let caller = authenticate(admin, &incoming)?;
        Ok(Self { caller, raw_body: read_body(&mut incoming).await? })
    }
}

fn unexpected_body() -> Problem {
    bad_request("This operation takes no body")
}

impl RouteRequirement<AdminState> for ClusterCall {
    const KIND: RequirementKind = RequirementKind::Operator;
    const OWN_PATH_PARAMS: &'static [&'static str] = &["realm"];

    async fn admit(admin: &AdminState, incoming: IncomingRequest) -> Result<Self, Rejection> {
        let caller = authenticate(admin, &incoming)?;
        let running = admin.lifecycle.running().ok_or_else(|| {
            if admin.lifecycle.is_starting_or_stopping() {
                let detail = "This node is starting or stopping: retry shortly, or use another node";
                return Problem::new(StatusCode::SERVICE_UNAVAILABLE, detail).with_kind("starting-or-stopping");
            }
            let detail = "This node belongs to no running cluster: create one (woadctl cluster init), or join one";
            Problem::new(StatusCode::CONFLICT, detail).with_kind("uninitialised")
        })?;
        let call = Self::from_request(running.services.clone(), caller, Permission::Operate, incoming).await?;
        Ok(Self { node: Some(running), ..call })
    }
}

impl ClusterCall {
    /// Reads the request of a caller who has been found to have `permission`.
    pub(crate) async fn from_request(
        services: Services,
        caller: Caller,
        permission: Permission,
        mut incoming: IncomingRequest,
    ) -> Result<Self, Rejection> {
        let OptionalRealmPath { realm } =
            incoming.path().await.map_err(|rejection| rejection.respond(ErrorFormat::Problem))?;
        let query = parse_pairs(incoming.parts.uri.query().unwrap_or_default().as_bytes());
        let query = query.map_err(|error| to_rejection(&error.into()))?;
        let bytes = read_body(&mut incoming).await?;
        let request = incoming.context.store_request();
        let uri_path = incoming.parts.uri.path().to_owned();
        Ok(Self {
            services,
            node: None,
            permission,
            caller,
            request,
            headers: incoming.parts.headers,
            uri_path,
            realm_param: realm,
            query,
            raw_body: bytes,
            age: ResponseAge::default(),
        })
    }

    /// Returns the node, which only an operator's request can control.
    pub(crate) fn node(&self) -> Result<&RunningNode, Problem> {
        self.node.as_ref().ok_or_else(denial::operator_only)
    }

    /// Checks that the caller is an operator, for a field of a request that others must not set.
    pub(crate) fn authorize_operator(&self, read: &dyn Read) -> Result<(), HandlerError<Problem>> {
        access::authorize(read, &self.realm_id()?, &self.caller, Permission::Operate)?;
        Ok(())
    }

    /// Checks that the caller signed in recently, if the credentials that they are changing are their own.
    pub(crate) fn authorize_credential_change(
        &self,
        read: &dyn Read,
        user: UserId,
    ) -> Result<(), HandlerError<Problem>> {
        Ok(access::authorize_new_credential(read, &self.realm_id()?, &self.caller, user)?)
    }

    /// Validates the query and parses the body. Unknown, empty and repeated query parameters are rejected, because
    /// ignoring a filter would give the caller an unfiltered list.
    pub(crate) fn parse<W, B: DeserializeOwned, P>(
        self,
        endpoint: &Endpoint<W>,
        path: P,
    ) -> Result<AdminCall<B, P>, Problem> {
        self.validate_query(endpoint.query)?;
        let body = parse(self.body_to_parse(endpoint.body)?).map_err(|error| bad_request(error.to_string()))?;
        Ok(AdminCall { inner: self, path, body })
    }

    fn validate_query(&self, accepted: &[&str]) -> Result<(), Problem> {
        for (position, (name, value)) in self.query.iter().enumerate() {
            if !accepted.contains(&name.as_str()) {
                let expected = accepted.join(", ");
                let expected = if expected.is_empty() {
                    "this operation has no parameters".to_owned()
                } else {
                    format!("expected one of {expected}")
                };
                return Err(bad_request(format!("The parameter `{name}` is unknown: {expected}")));
            }
            if value.is_empty() && !PARAMS_ALLOWING_EMPTY.contains(&name.as_str()) {
                return Err(bad_request(format!("The parameter `{name}` is empty")));
            }
            if self.query.iter().take(position).any(|(before, _)| before == name) {
                return Err(bad_request(format!("The parameter `{name}` is given more than once")));
            }
            if name == STALE && !["true", "false"].contains(&value.as_str()) {
                return Err(bad_request("stale must be true or false"));
            }
        }
        Ok(())
    }

    fn body_to_parse(&self, requirement: BodyRequirement) -> Result<&[u8], Problem> {
        match (requirement, self.raw_body.is_empty()) {
            (BodyRequirement::None, false) => Err(unexpected_body()),
            (BodyRequirement::Required, true) => Err(bad_request("A JSON body is required")),
            (BodyRequirement::None | BodyRequirement::Optional, true) => Ok(b"{}"),
            (BodyRequirement::Optional | BodyRequirement::Required, false) => Ok(&self.raw_body),
        }
    }

    /// Returns the value of a query parameter, or `None` if it is missing or empty.
    pub(crate) fn query_param(&self, name: &str) -> Option<&str> {
        self.query.iter().find(|(key, value)| key == name && !value.is_empty()).map(|(_, value)| value.as_str())
    }

    /// Returns the value of a required query parameter.
    pub(crate) fn required_query_param(&self, name: &str) -> Result<&str, Problem> {
        self.query_param(name).ok_or_else(|| bad_request(format!("The parameter `{name}` is missing")))
    }

    /// Parses a query parameter as a number. Returns `default` if it is missing or empty.
    pub(crate) fn number_query_param(&self, name: &str, default: u64) -> Result<u64, Problem> {
        let invalid = || bad_request(format!("{name} must be a whole number"));
        self.query_param(name).map_or(Ok(default), |text| text.parse().map_err(|_| invalid()))
    }

    /// Returns the page size from the `count` query parameter. `max` is both the maximum and the default.
    pub(crate) fn page_size(&self, max: usize) -> Result<usize, Problem> {
        let count = usize::try_from(self.number_query_param("count", max as u64)?).unwrap_or(usize::MAX);
        if (1..=max).contains(&count) {
            Ok(count)
        } else {
            Err(bad_request(format!("count must be between 1 and {max}")))
        }
    }

    /// Parses the `{realm}` path parameter. Realm IDs are lower case, so the parameter is case-insensitive.
    pub(crate) fn realm_id(&self) -> Result<RealmId, Problem> {
        let realm = self.realm_param.as_deref().ok_or_else(realm_not_found)?;
        RealmId::parse(&realm.to_ascii_lowercase()).map_err(|_| realm_not_found())
    }

    /// Parses the revision in `If-Match`: an object's `revision` in double quotes (RFC 9110 §13.1.1). Returns `None` if
    /// any revision is acceptable.
    pub(crate) fn if_match(&self) -> Result<Option<Revision>, Problem> {
        let Some(value) = self.headers.get(IF_MATCH) else { return Ok(None) };
        if value == "*" {
            return Ok(None);
        }
        let revision = value.to_str().ok().and_then(|text| text.strip_prefix('"')?.strip_suffix('"')?.parse().ok());
        let invalid = || bad_request("If-Match must be a revision in double quotes, or *");
        revision.map(|revision| Some(Revision(revision))).ok_or_else(invalid)
    }

    /// Returns the request's `Idempotency-Key`, if it has one.
    pub(crate) fn idempotency_key(&self, realm: &str) -> Result<Option<IdempotencyKey>, Problem> {
        self.idempotency_key_for_body(realm, &self.raw_body)
    }

    /// Returns the request's `Idempotency-Key`, bound to a body from which the caller has removed the secrets. A fast
    /// hash of the body is stored for a day, and a password could be guessed from that hash.
    pub(crate) fn idempotency_key_for_body(&self, realm: &str, body: &[u8]) -> Result<Option<IdempotencyKey>, Problem> {
        let key = IdempotencyKey::from_request(&self.headers, realm, self.caller.name(), &self.uri_path, body);
        key.map_err(|error| bad_request(error.to_string()))
    }

    /// Generates random bytes.
    pub(crate) fn random_bytes<const N: usize>(&self) -> Result<[u8; N], Problem> {
        self.services.random().map_err(|error| UnavailableError::from(error).into())
    }

    /// Loads the realm in the request path.
    pub(crate) fn load_realm(&self, read: &dyn Read) -> Result<StoredRecord<Realms>, HandlerError<Problem>> {
        Ok(realm::get(read, &self.realm_id()?)?.ok_or_else(realm_not_found)?)
    }

    /// Rejects a request for a deleted realm before its handler runs, because some handlers use the store directly. A
    /// quorum is consulted only if the realm is deleted in this replica's state.
    pub(crate) async fn check_realm_not_deleted(&self) -> Result<(), Problem> {
        let Ok(id) = self.realm_id() else { return Ok(()) };
        let find = |view: &View<'_>| realm::find_deletion_error(view, &id);
        let local = self.services.store.view(&self.request, Freshness::Local, find).await;
        if local.is_ok_and(|found| found.value.is_some()) { self.read(|_| Ok(())).await } else { Ok(()) }
    }

    /// Rejects a request whose path specifies a deleted realm.
    fn reject_deleted_realm(&self, read: &dyn Read) -> Result<(), HandlerError<Problem>> {
        let Ok(id) = self.realm_id() else { return Ok(()) };
        match realm::find_deletion_error(read, &id)? {
            Some(error) => Err(Problem::from(DomainError::from(error)).into()),
            None => Ok(()),
        }
    }

    /// Returns read access to a realm's records, if the caller still has the permission that admitted them.
    pub(crate) fn authorize_read<'a, R: Read + ?Sized>(
        &'a self,
        read: &'a R,
        realm: &'a RealmId,
    ) -> Result<ReadAccess<'a, R>, HandlerError<Problem>> {
        Ok(access::authorize_read(read, realm, &self.caller, self.permission)?)
    }

    /// Returns the freshness of the state that a read-only request is served from.
    pub(crate) fn freshness(&self) -> Freshness {
        if self.query_param(STALE) == Some("true") { Freshness::Local } else { Freshness::Linearizable }
    }

    /// Reads from a view of the given freshness.
    pub(crate) async fn read_at<T: Send>(
        &self,
        freshness: Freshness,
        mut read_fn: impl FnMut(&View<'_>) -> Result<T, HandlerError<Problem>> + Send,
    ) -> Result<T, Problem> {
        let store = &self.services.store;
        let follows_change = matches!(freshness, Freshness::AtLeast(_));
        let explain = if follows_change { denial::explain_after_change } else { denial::explain };
        let read = |view: &View<'_>| {
            let result = self.reject_deleted_realm(view).and_then(|()| read_fn(view));
            transaction_step::split_abort(result.map_err(explain))
        };
        let result = store.view(&self.request, freshness, read).await?;
        if self.query_param(STALE) == Some("true") {
            self.age.record(result.age);
        }
        result.value
    }

    /// Reads from a linearizable view, which includes every change that any replica has acknowledged, or from this
    /// node's local state if the caller passes `stale=true`.
    pub(crate) async fn read<T: Send>(
        &self,
        read_fn: impl FnMut(&View<'_>) -> Result<T, HandlerError<Problem>> + Send,
    ) -> Result<T, Problem> {
        self.read_at(self.freshness(), read_fn).await
    }

    /// Calls a read-only domain function with the realm in the request path.
    pub(crate) async fn read_in_realm<T: Send>(
        &self,
        read_fn: impl Fn(&View<'_>, &RealmId) -> Result<T, OperationError> + Send + Sync,
    ) -> Result<T, Problem> {
        self.read(|view| Ok(read_fn(view, &self.load_realm(view)?.key)?)).await
    }

    /// Calls a domain function in a transaction, with the realm in the request path.
    pub(crate) async fn write_in_realm<T: Send>(
        &self,
        write_fn: impl Fn(&mut Tx<'_>, &RealmId) -> Result<T, OperationError> + Send + Sync,
    ) -> Result<T, Problem> {
        let result = self.transact(|tx| {
            let realm = self.load_realm(tx)?.key;
            Ok(write_fn(tx, &realm)?)
        });
        Ok(result.await?.value)
    }

    /// Runs `steps` in one transaction. If one of them fails, nothing is written.
    pub(crate) async fn transact<T: Send>(
        &self,
        mut steps: impl FnMut(&mut Tx<'_>) -> Result<T, HandlerError<Problem>> + Send,
    ) -> Result<StoreResponse<T>, Problem> {
        let run = |tx: &mut Tx<'_>| {
            self.reject_deleted_realm(tx)?;
            steps(tx).map_err(denial::explain)
        };
        self.services.transact(&self.request, run).await
    }
}

/// Returns a 404 problem: the path or the body refers to an object that does not exist.
pub(crate) fn not_found(object_name: &str, kind: &'static str) -> Problem {
    Problem::new(StatusCode::NOT_FOUND, format!("No such {object_name}")).with_kind(kind)
}

pub(crate) fn realm_not_found() -> Problem {
    not_found("realm", "no-such-realm")
}

pub(crate) fn client_not_found() -> Problem {
    not_found("client", "no-such-client")
}
