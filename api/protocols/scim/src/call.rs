//! Requests with a valid access token or an identity source's key. [`woad_identity::access`] decides what either
//! allows.

use std::sync::Arc;

use bytes::Bytes;
use http::Method;
use raft_store_core::{AbortError, Freshness, Read, StoreResponse, StoredRecord, Tx, View};
use serde_json::{Map, Value};
use woad_http::idempotency::{CreateOutcome, IdempotencyKey, create_once};
use woad_http::limits::MAX_JSON_BYTES;
use woad_http::media_type::MediaType;
use woad_http::{
    BearerCall, BearerError, ErrorFormat, Form, IncomingRequest, Rejection, RequirementKind, RouteRequirement,
    Services, TokenLocation, VerifiedBearer,
};
use woad_identity::access::{self, Permission, ReadAccess, WriteAccess};
use woad_identity::realms::realm::{self, Realms};
use woad_identity::tokens::discovery;
use woad_identity::transaction_step::HandlerError;
use woad_identity::{Caller, RealmId, SourceId};
use woad_identity_sources::inbound_scim::ScimSource;
use woad_scim_resources::projection::ProjectionParams;
use woad_scim_resources::schema::ResourceType;

use crate::error::ScimApiError;
use crate::etag::Preconditions;
use crate::identity_source_auth::{self, AuthenticatedSource};
use crate::ignored_attributes::IgnoredAttributes;
use crate::limits::MAX_GROUP_BYTES;
use crate::patch::{self, PatchOperation};
use crate::{input, json};

/// The credential that a request presented.
enum ScimCredential {
    Token(Arc<VerifiedBearer>),
    Key(AuthenticatedSource),
}

/// An authenticated SCIM request and its caller.
pub(crate) struct ScimCall {
    credential: ScimCredential,
    /// The caller whose permissions are checked, derived from the credential.
    pub(crate) caller: Caller,
    /// The realm's ID.
    pub(crate) realm: RealmId,
    /// The SCIM base URL.
    pub(crate) base_url: String,
    /// The method, URI and headers.
    pub(crate) parts: http::request::Parts,
    /// The query parameters.
    pub(crate) query: Form,
    context: woad_http::RequestContext,
    body: Bytes,
}

impl ScimCall {
    async fn authenticate(services: &Services, mut incoming: IncomingRequest) -> Result<Self, Rejection> {
        let source = identity_source_auth::parse_source_id(&mut incoming).await?;
        let (credential, caller, realm, mut incoming) = if let Some(id) = source.clone() {
            let (source, caller, realm) =
                Box::pin(AuthenticatedSource::authenticate(services, &mut incoming, id)).await?;
            (ScimCredential::Key(source), caller, Arc::new(realm), incoming)
        } else {
            let call = BearerCall::authenticate(services, incoming, TokenLocation::Header, ErrorFormat::Scim).await?;
            let caller = call.caller();
            (ScimCredential::Token(call.bearer), caller, call.realm, call.incoming)
        };
        let query = incoming.query().map_err(ScimApiError::from)?;
        let body = if matches!(incoming.parts.method, Method::POST | Method::PUT | Method::PATCH) {
            let mut limit = MAX_JSON_BYTES;
            if incoming.parts.uri.path().contains("/Groups") {
                let request = incoming.context.store_request();
                let check = services.store.view(&request, Freshness::Local, |view| {
                    access::check_permissions(view, &realm.key, &caller, &[Permission::ManageAnyGroup])
                });
                // If the check fails, the handler reports the reason.
                if source.is_some() || check.await.is_ok_and(|permitted| permitted.value == [true]) {
                    limit = MAX_GROUP_BYTES;
                }
            }
            incoming.read_bytes(MediaType::Scim, limit).await.map_err(ScimApiError::from)?
        } else {
            Bytes::new()
        };
        let base = build_base_url(&realm, source.as_ref());
        let IncomingRequest { context, parts, .. } = incoming;
        Ok(Self { credential, caller, realm: realm.key.clone(), base_url: base, parts, query, context, body })
    }

    /// Returns the access token with its client and user; `None` on an identity source's endpoint.
    pub(crate) fn bearer(&self) -> Option<&VerifiedBearer> {
        if let ScimCredential::Token(bearer) = &self.credential { Some(bearer) } else { None }
    }

    /// Returns the identity source whose endpoint received the request.
    pub(crate) const fn source(&self) -> Option<&AuthenticatedSource> {
        if let ScimCredential::Key(source) = &self.credential { Some(source) } else { None }
    }

    /// Returns that identity source as a writer, for making changes on its behalf.
    pub(crate) fn scim_source(&self, read: &dyn Read) -> Result<Option<ScimSource>, AbortError> {
        self.source().map(|_| ScimSource::from_caller(read, &self.realm, &self.caller)).transpose()
    }

    /// Returns the ID of the client or the identity source, for the log.
    fn caller_id(&self) -> &str {
        match &self.credential {
            ScimCredential::Token(bearer) => bearer.token.client.as_str(),
            ScimCredential::Key(source) => source.id.as_str(),
        }
    }

    /// Returns the permission to check: an identity source has a single permission for everything that it does.
    const fn effective_permission(&self, default: Permission) -> Permission {
        if self.source().is_some() { Permission::ProvisionFromSource } else { default }
    }

    /// Returns the request context for the store.
    pub(crate) fn store_request(&self) -> raft_store_core::StoreRequest {
        self.context.store_request()
    }

    /// Parses the body as a resource of this type. Errors in it are reported only to callers who have the permission;
    /// others are denied access.
    pub(crate) async fn parse_resource(
        &self,
        services: &Services,
        kind: &'static ResourceType,
        permission: Permission,
    ) -> Result<Map<String, Value>, ScimApiError> {
        let mut ignored = IgnoredAttributes::default();
        let read = self.parse_json().and_then(|body| Ok(input::parse_resource(kind, body, &mut ignored)?));
        let resource = self.authorize_before_reporting(services, permission, read).await?;
        ignored.report(kind, self.caller_id(), &services.metrics);
        Ok(resource)
    }

    async fn authorize_before_reporting<T: Send>(
        &self,
        services: &Services,
        permission: Permission,
        read: Result<T, ScimApiError>,
    ) -> Result<T, ScimApiError> {
        if read.is_err() {
            self.view(services, Freshness::Local, |view| self.authorize(view, permission).map(drop)).await?;
        }
        read
    }

    /// Parses the body as PATCH operations on a resource of this type. Errors are reported as in `parse_resource`.
    pub(crate) async fn parse_operations(
        &self,
        services: &Services,
        kind: &'static ResourceType,
        permission: Permission,
    ) -> Result<Vec<PatchOperation>, ScimApiError> {
        let mut ignored = IgnoredAttributes::default();
        let read = self.parse_json().and_then(|body| Ok(patch::parse(kind, body, &mut ignored)?));
        let operations = self.authorize_before_reporting(services, permission, read).await?;
        ignored.report(kind, self.caller_id(), &services.metrics);
        Ok(operations)
    }

    /// Parses the body strictly as a JSON object.
    pub(crate) fn parse_json(&self) -> Result<Map<String, Value>, ScimApiError> {
        Ok(json::parse(&self.body)?)
    }

    /// Parses `If-Match` and `If-None-Match`.
    pub(crate) fn conditions(&self) -> Result<Preconditions, ScimApiError> {
        Ok(Preconditions::from_headers(&self.parts.headers)?)
    }

    /// Returns the query's `attributes` and `excludedAttributes`.
    pub(crate) fn attribute_names(&self) -> ProjectionParams {
        ProjectionParams::from_query(self.query.get("attributes"), self.query.get("excludedAttributes"))
    }

    /// Returns whether the query has this parameter, even if it is empty.
    pub(crate) fn has_parameter(&self, name: &str) -> bool {
        let query = self.parts.uri.query().unwrap_or_default();
        query.split('&').any(|pair| pair.split('=').next() == Some(name))
    }

    /// Returns the request's `Idempotency-Key`, if it has one. `content` must be the same when the request is retried.
    pub(crate) fn idempotency_key(&self, content: Map<String, Value>) -> Result<Option<IdempotencyKey>, ScimApiError> {
        let caller_name = self.caller.name();
        let content = Value::Object(content).to_string();
        Ok(IdempotencyKey::from_request(
            &self.parts.headers,
            self.realm.as_str(),
            caller_name,
            self.parts.uri.path(),
            content.as_bytes(),
        )?)
    }

    /// Checks that the caller has a permission.
    pub(crate) fn authorize(&self, read: &dyn Read, permission: Permission) -> Result<WriteAccess<'_>, AbortError> {
        access::authorize(read, &self.realm, &self.caller, self.effective_permission(permission))
    }

    /// Checks a permission and returns read access to what the caller may see.
    pub(crate) fn authorize_read<'a, R: Read + ?Sized>(
        &'a self,
        read: &'a R,
        permission: Permission,
    ) -> Result<ReadAccess<'a, R>, AbortError> {
        access::authorize_read(read, &self.realm, &self.caller, self.effective_permission(permission))
    }

    /// Loads the realm in the transaction that depends on its settings.
    pub(crate) fn load_realm(&self, tx: &Tx<'_>) -> Result<StoredRecord<Realms>, HandlerError<ScimApiError>> {
        Ok(realm::get(tx, &self.realm)?.ok_or(ScimApiError::Bearer(BearerError::Invalid))?)
    }

    /// Runs a read at this freshness.
    pub(crate) async fn view<A: Send>(
        &self,
        services: &Services,
        freshness: Freshness,
        f: impl FnMut(&View<'_>) -> Result<A, AbortError> + Send,
    ) -> Result<A, ScimApiError> {
        Ok(services.store.view(&self.store_request(), freshness, f).await?.value)
    }

    /// Runs several steps in one transaction: all take effect, or none.
    pub(crate) async fn transact<T: Send>(
        &self,
        services: &Services,
        steps: impl FnMut(&mut Tx<'_>) -> Result<T, HandlerError<ScimApiError>> + Send,
    ) -> Result<StoreResponse<T>, ScimApiError> {
        services.transact(&self.store_request(), steps).await
    }

    /// Creates a resource, which requires this permission, unless an earlier request with the same
    /// `Idempotency-Key` already did.
    pub(crate) async fn create<'c>(
        &'c self,
        services: &Services,
        permission: Permission,
        key: Option<&IdempotencyKey>,
        mut create: impl FnMut(&mut Tx<'_>) -> Result<[u8; 16], HandlerError<ScimApiError>> + Send,
    ) -> Result<StoreResponse<(WriteAccess<'c>, CreateOutcome<[u8; 16]>)>, ScimApiError> {
        let format_id = |id: &[u8; 16]| uuid::Uuid::from_bytes(*id).to_string();
        let created = self.transact(services, |tx| {
            let write_access = self.authorize(tx, permission)?;
            Ok((write_access, create_once(tx, key, format_id, &mut create)?))
        });
        created.await
    }
}

/// Returns the SCIM base URL of a realm, or of one of its identity sources.
pub(crate) fn build_base_url(realm: &StoredRecord<Realms>, source: Option<&SourceId>) -> String {
    let base = discovery::endpoint_url(&realm.row.issuer, "/scim/v2");
    match source {
        Some(id) => format!("{base}/idm/{id}"),
        None => base,
    }
}

impl RouteRequirement<Services> for ScimCall {
    const KIND: RequirementKind = RequirementKind::AccessToken;
    const OWN_PATH_PARAMS: &'static [&'static str] = identity_source_auth::SOURCE_PATH_PARAMS;

    async fn admit(services: &Services, incoming: IncomingRequest) -> Result<Self, Rejection> {
        Self::authenticate(services, incoming).await
    }
}
