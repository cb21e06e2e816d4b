//! Requests with a valid access token or an identity source's key. [`woad_identity::access`] decides what either
//! allows.

use bytes::Bytes;
use http::Method;
use raft_store_core::{Abort, Done, Freshness, Read, Stored, Tx, View};
use serde_json::{Map, Value};
use woad_http::idempotency::{Creation, Key, idempotent};
use woad_http::limits::MAX_JSON_BYTES;
use woad_http::media::Media;
use woad_http::{
    Accepts, Bearer, BearerCall, BearerError, Form, Incoming, Rejection, Requirement, Requires, Services, Shape,
};
use woad_identity::access::{self, Allowed, Right, Seen};
use woad_identity::realm::{self, Realms};
use woad_identity::step::Stop;
use woad_identity::{Caller, ManagerId, RealmId, discovery};
use woad_identity_sources::provision::Supplier;
use woad_scim_resources::projection::Names;
use woad_scim_resources::schema::ResourceType;

use crate::etag::Conditions;
use crate::fault::Fault;
use crate::ignored::Ignored;
use crate::manager::{self, Manager};
use crate::patch::{self, Operation};
use crate::{input, json};

/// The credential that a request presented.
enum Presented {
    Token(Box<Bearer>),
    Key(Manager),
}

/// An authenticated SCIM request and its caller.
pub(crate) struct Call {
    presented: Presented,
    /// The caller whose permissions are checked, derived from the credential.
    pub(crate) caller: Caller,
    /// The realm's ID.
    pub(crate) realm: RealmId,
    /// The SCIM base URL.
    pub(crate) base: String,
    /// The method, URI and headers.
    pub(crate) parts: http::request::Parts,
    /// The query parameters.
    pub(crate) query: Form,
    context: woad_http::RequestContext,
    parameters: Vec<String>,
    body: Bytes,
}

impl Call {
    async fn take(services: &Services, mut incoming: Incoming) -> Result<Self, Rejection> {
        let mut parameters = incoming.path_parameters().await.map_err(|refused| refused.respond(Shape::Scim))?;
        let manager = manager::named(&incoming, &mut parameters)?;
        let (presented, caller, realm, mut incoming) = if let Some(id) = manager.clone() {
            let (manager, caller, realm) = Box::pin(Manager::admit(services, &mut incoming, id)).await?;
            (Presented::Key(manager), caller, realm, incoming)
        } else {
            let call = BearerCall::take(services, incoming, Accepts::Header, Shape::Scim).await?;
            let caller = call.caller();
            (Presented::Token(Box::new(call.bearer)), caller, call.realm, call.incoming)
        };
        let query = incoming.query().map_err(Fault::from)?;
        let body = if matches!(incoming.parts.method, Method::POST | Method::PUT | Method::PATCH) {
            incoming.bytes(Media::Scim, MAX_JSON_BYTES).await.map_err(Fault::from)?
        } else {
            Bytes::new()
        };
        let base = base_of(&realm, manager.as_ref());
        let Incoming { context, parts, .. } = incoming;
        Ok(Self { presented, caller, realm: realm.key, base, parts, query, context, parameters, body })
    }

    /// Returns the access token with its client and user; `None` on an identity source's endpoint.
    pub(crate) fn bearer(&self) -> Option<&Bearer> {
        if let Presented::Token(bearer) = &self.presented { Some(bearer) } else { None }
    }

    /// Returns the identity source whose endpoint received the request.
    pub(crate) const fn manager(&self) -> Option<&Manager> {
        if let Presented::Key(manager) = &self.presented { Some(manager) } else { None }
    }

    /// Returns that identity source as a writer, for making changes on its behalf.
    pub(crate) fn supplier(&self, read: &impl Read) -> Result<Option<Supplier>, Abort> {
        self.manager().map(|_| Supplier::of(read, &self.realm, &self.caller)).transpose()
    }

    /// Returns the ID of the client or the identity source, for the log.
    fn sender(&self) -> &str {
        match &self.presented {
            Presented::Token(bearer) => bearer.token.client.as_str(),
            Presented::Key(manager) => manager.id.as_str(),
        }
    }

    /// Returns the permission to check: an identity source has a single permission for everything that it does.
    const fn right(&self, usual: Right) -> Right {
        if self.manager().is_some() { Right::Supply } else { usual }
    }

    /// Returns the request context for the store.
    pub(crate) fn request(&self) -> raft_store_core::Request {
        self.context.request()
    }

    /// Returns the path parameter; empty if the route has none.
    pub(crate) fn parameter(&self) -> &str {
        self.parameters.first().map_or("", String::as_str)
    }

    /// Parses the body as a resource of this type. Errors in it are reported only to callers who have the permission;
    /// others are denied access.
    pub(crate) async fn resource(
        &self,
        services: &Services,
        kind: &'static ResourceType,
        right: Right,
    ) -> Result<Map<String, Value>, Fault> {
        let mut ignored = Ignored::default();
        let read = self.json().and_then(|body| Ok(input::resource(kind, body, &mut ignored)?));
        let resource = self.told(services, right, read).await?;
        ignored.report(kind, self.sender(), &services.metrics);
        Ok(resource)
    }

    async fn told<T: Send>(&self, services: &Services, right: Right, read: Result<T, Fault>) -> Result<T, Fault> {
        if read.is_err() {
            self.view(services, Freshness::Local, |view| self.may(view, right).map(drop)).await?;
        }
        read
    }

    /// Parses the body as PATCH operations on a resource of this type. Errors are reported as in `resource`.
    pub(crate) async fn operations(
        &self,
        services: &Services,
        kind: &'static ResourceType,
        right: Right,
    ) -> Result<Vec<Operation>, Fault> {
        let mut ignored = Ignored::default();
        let read = self.json().and_then(|body| Ok(patch::parse(kind, body, &mut ignored)?));
        let operations = self.told(services, right, read).await?;
        ignored.report(kind, self.sender(), &services.metrics);
        Ok(operations)
    }

    /// Parses the body strictly as a JSON object.
    pub(crate) fn json(&self) -> Result<Map<String, Value>, Fault> {
        Ok(json::parse(&self.body)?)
    }

    /// Parses `If-Match` and `If-None-Match`.
    pub(crate) fn conditions(&self) -> Result<Conditions, Fault> {
        Ok(Conditions::of(&self.parts.headers)?)
    }

    /// Returns the query's `attributes` and `excludedAttributes`.
    pub(crate) fn names(&self) -> Names {
        Names::of_query(self.query.get("attributes"), self.query.get("excludedAttributes"))
    }

    /// Returns whether the query has this parameter, even if it is empty.
    pub(crate) fn has_parameter(&self, name: &str) -> bool {
        let query = self.parts.uri.query().unwrap_or_default();
        query.split('&').any(|pair| pair.split('=').next() == Some(name))
    }

    /// Returns the request's `Idempotency-Key`, if it has one. `content` must be the same when the request is retried.
    pub(crate) fn idempotency_key(&self, content: Map<String, Value>) -> Result<Option<Key>, Fault> {
        let (who, content) = (self.caller.name(), Value::Object(content).to_string());
        Ok(Key::of(&self.parts.headers, self.realm.as_str(), who, self.parts.uri.path(), content.as_bytes())?)
    }

    /// Checks that the caller has a permission.
    pub(crate) fn may(&self, read: &impl Read, right: Right) -> Result<Allowed<'_>, Abort> {
        access::may(read, &self.realm, &self.caller, self.right(right))
    }

    /// Checks a permission and returns read access to what the caller may see.
    pub(crate) fn see<'a, R: Read>(&'a self, read: &'a R, right: Right) -> Result<Seen<'a, R>, Abort> {
        access::see(read, &self.realm, &self.caller, self.right(right))
    }

    /// Loads the realm in the transaction that depends on its settings.
    pub(crate) fn realm(&self, tx: &Tx<'_>) -> Result<Stored<Realms>, Stop<Fault>> {
        Ok(realm::get(tx, &self.realm)?.ok_or(Fault::Bearer(BearerError::Invalid))?)
    }

    /// Runs a read at this freshness.
    pub(crate) async fn view<A: Send>(
        &self,
        services: &Services,
        fresh: Freshness,
        f: impl FnMut(&View<'_>) -> Result<A, Abort> + Send,
    ) -> Result<A, Fault> {
        Ok(services.store.view(&self.request(), fresh, f).await?.answer)
    }

    /// Runs several steps in one transaction: all take effect, or none.
    pub(crate) async fn transact<T: Send>(
        &self,
        services: &Services,
        steps: impl FnMut(&mut Tx<'_>) -> Result<T, Stop<Fault>> + Send,
    ) -> Result<Done<T>, Fault> {
        services.transact(&self.request(), steps).await
    }

    /// Creates a resource with this ID, which requires this permission, unless an earlier request with the same
    /// `Idempotency-Key` already did.
    pub(crate) async fn create<'c>(
        &'c self,
        services: &Services,
        right: Right,
        key: Option<&Key>,
        id: [u8; 16],
        mut make: impl FnMut(&mut Tx<'_>, Allowed<'c>) -> Result<(), Stop<Fault>> + Send,
    ) -> Result<Done<(Allowed<'c>, Creation<[u8; 16]>)>, Fault> {
        let text = |id: &[u8; 16]| uuid::Uuid::from_bytes(*id).to_string();
        let made = self.transact(services, |tx| {
            let allowed = self.may(tx, right)?;
            Ok((allowed, idempotent(tx, key, text, |tx| make(tx, allowed).map(|()| id))?))
        });
        made.await
    }
}

/// Returns the SCIM base URL of a realm, or of one of its identity sources.
pub(crate) fn base_of(realm: &Stored<Realms>, manager: Option<&ManagerId>) -> String {
    let base = discovery::endpoint(&realm.row.issuer, "/scim/v2");
    match manager {
        Some(id) => format!("{base}/idm/{id}"),
        None => base,
    }
}

impl Requirement<Services> for Call {
    const REQUIRES: Requires = Requires::AccessToken;

    async fn admit(services: &Services, incoming: Incoming) -> Result<Self, Rejection> {
        Self::take(services, incoming).await
    }
}
