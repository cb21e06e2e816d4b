//! Requests from users and programs that administer a realm or manage their own data.

use std::marker::PhantomData;
use std::net::IpAddr;
use std::ops::Deref;
use std::sync::Arc;

use bytes::Bytes;
use raft_store_core::{
    AbortError, Freshness, PermissionDenial, Read, Revision, StoreError, StoreRequest, StoreResponse, StoredRecord,
    Table, Tx, View,
};
use serde::de::DeserializeOwned;
use woad_connectors::hooks::HookClient;
use woad_http::bearer::token_from_header;
use woad_http::form::parse_pairs;
use woad_http::host::{self, RealmLookupError};
use woad_http::limits::MAX_JSON_BYTES;
use woad_http::media_type::MediaType;
use woad_http::{
    BearerCall, BearerError, ErrorFormat, IamError, IncomingRequest, NoPath, PermissionCheck, Rejection,
    RequestContext, RequirementKind, RouteRequirement, Services, TokenLocation, UnavailableError, find_session_caller,
    json, multipart, scan_table,
};
use woad_identity::access::{self, AccountPart, Permission, ReadAccess};
use woad_identity::listing::RealmLists;
use woad_identity::realms::realm::{self, Realms};
use woad_identity::tokens::scope::ScopeList;
use woad_identity::transaction_step::{self, HandlerError};
use woad_identity::{Caller, RealmId, UserId};

use crate::limits::MAX_SCANNED_RECORDS;

/// A request with an access token, or from one of our own pages in a browser with a session. [`woad_identity::access`]
/// authorizes the caller in the transaction that performs the action.
pub(crate) struct AuthenticatedCall {
    pub(crate) caller: Caller,
    /// The realm for the request's host. An operation reads it again in its own transaction.
    pub(crate) realm: StoredRecord<Realms>,
    /// The services shared by all handlers.
    pub(crate) services: Services,
    /// The token's scopes, or `None` if the request comes from one of our own pages.
    scopes: Option<ScopeList>,
    context: RequestContext,
    /// The query parameters, followed by the form fields.
    params: Vec<(String, String)>,
    body: Bytes,
}

impl RouteRequirement<Services> for AuthenticatedCall {
    const KIND: RequirementKind = RequirementKind::TokenOrSession;

    async fn admit(services: &Services, incoming: IncomingRequest) -> Result<Self, Rejection> {
        Self::authenticate(services, incoming, AnonymousAccess::Denied).await
    }
}

/// A [`AuthenticatedCall`] for which authentication is optional. Without credentials, the caller is anonymous.
pub(crate) struct MaybeAuthenticatedCall(pub(super) AuthenticatedCall);

impl RouteRequirement<Services> for MaybeAuthenticatedCall {
    const KIND: RequirementKind = RequirementKind::OptionalAuth;

    async fn admit(services: &Services, incoming: IncomingRequest) -> Result<Self, Rejection> {
        AuthenticatedCall::authenticate(services, incoming, AnonymousAccess::Allowed).await.map(Self)
    }
}

/// Whether a request without credentials is admitted, with an anonymous caller.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum AnonymousAccess {
    Allowed,
    Denied,
}

impl AuthenticatedCall {
    async fn authenticate(
        services: &Services,
        incoming: IncomingRequest,
        anonymous_access: AnonymousAccess,
    ) -> Result<Self, Rejection> {
        let reject = |error: IamError| Rejection::from(error.respond(ErrorFormat::Iam));
        let presented = token_from_header(&incoming.parts.headers).map_err(|error| reject(error.into()))?;
        let (mut incoming, realm, caller, scopes) = if presented.is_some() {
            let call = BearerCall::authenticate(services, incoming, TokenLocation::Header, ErrorFormat::Iam).await?;
            let caller = call.caller();
            (call.incoming, Arc::unwrap_or_clone(call.realm), caller, Some(call.bearer.scopes.clone()))
        } else {
            let realm = host::resolve_realm(services, &incoming.context, &incoming.parts).await;
            let realm = realm.map_err(|error| match error {
                RealmLookupError::Rejected(reason) => reject(reason.into()),
                RealmLookupError::Store(error) => reject(error.into()),
            })?;
            let caller = find_session_caller(services, &incoming.context, &incoming.parts, &realm).await;
            let caller = caller.map_err(|error| reject(error.into()))?;
            let context = &incoming.context;
            let allow_anonymous = anonymous_access == AnonymousAccess::Allowed;
            let caller =
                caller.or_else(|| allow_anonymous.then(|| Caller::anonymous(context.client_ip(), context.id.as_ref())));
            (incoming, realm, caller.ok_or_else(|| reject(BearerError::Missing.into()))?, None)
        };
        incoming.path::<NoPath>().await.map_err(|error| reject(error.into()))?;
        let query = parse_pairs(incoming.parts.uri.query().unwrap_or_default().as_bytes());
        let mut params = query.map_err(|error| reject(IamError::bad_request(error.to_string())))?;
        let mut body = Bytes::new();
        if incoming.has_body() {
            let headers = &incoming.parts.headers;
            let forms = [MediaType::Form, MediaType::Multipart];
            let media = forms.into_iter().find(|form| form.check(headers).is_ok()).unwrap_or(MediaType::Scim);
            body = incoming.read_bytes(media, MAX_JSON_BYTES).await.map_err(|error| reject(error.into()))?;
            let form = match media {
                MediaType::Form => parse_pairs(&body),
                MediaType::Multipart => multipart::parse_pairs(&incoming.parts.headers, body.clone()).await,
                _ => Ok(Vec::new()),
            };
            params.extend(form.map_err(|error| reject(IamError::bad_request(error.to_string())))?);
        }
        let services = services.clone();
        Ok(Self { caller, realm, services, scopes, context: incoming.context, params, body })
    }

    /// Returns a query parameter or a field of the form in the body. An empty value counts as present.
    #[must_use]
    pub(crate) fn param(&self, name: &str) -> Option<&str> {
        self.params.iter().find(|(key, _)| key == name).map(|(_, value)| value.as_str())
    }

    /// Returns a query parameter or form field that must be present.
    ///
    /// # Errors
    /// When the parameter is missing.
    pub(crate) fn required_param(&self, name: &str) -> Result<&str, IamError> {
        self.param(name).ok_or_else(|| IamError::bad_request(format!("Required parameter '{name}' is not present")))
    }

    /// Returns a query parameter or form field as an integer.
    ///
    /// # Errors
    /// When the value is not an integer.
    pub(crate) fn integer_param(&self, name: &str) -> Result<Option<i64>, IamError> {
        let parse_number = |text: &str| match text.parse::<i128>() {
            Ok(number) => Ok(i64::try_from(number).unwrap_or(if number < 0 { i64::MIN } else { i64::MAX })),
            Err(_) => Err(IamError::bad_request(format!("{name} must be a whole number"))),
        };
        self.param(name).filter(|text| !text.is_empty()).map(parse_number).transpose()
    }

    /// Returns the realm's ID.
    #[must_use]
    pub(crate) const fn realm_id(&self) -> &RealmId {
        &self.realm.key
    }

    /// Returns the caller's IP address.
    #[must_use]
    pub(crate) fn client_ip(&self) -> Option<IpAddr> {
        self.context.client_ip()
    }

    pub(crate) fn hook_client(&self) -> HookClient {
        HookClient::new(&self.services, &self.context)
    }

    /// Checks the throttle, and must be called before verifying a secret that must not be guessed: see
    /// [`Services::check_throttle`].
    ///
    /// # Errors
    /// After too many failed attempts.
    pub(crate) fn check_throttle(&self, subject: &str, secret: &str) -> Result<(), IamError> {
        Ok(self.services.check_throttle(&self.context, subject, secret)?)
    }

    /// Returns whether the request has a body, which is optional for some operations.
    #[must_use]
    pub(crate) fn has_body(&self) -> bool {
        !self.body.is_empty()
    }

    /// Returns the calling user.
    ///
    /// # Errors
    /// When the caller is a client acting on its own behalf.
    pub(crate) fn require_user(&self) -> Result<UserId, IamError> {
        self.caller.user_id().ok_or_else(|| BearerError::UserRequired.into())
    }

    /// Returns whether a caller who may read a user's record is shown this part of it. A client that acts only with
    /// that user's own consent sees what its scopes cover.
    #[must_use]
    pub(crate) fn can_see_part(&self, user: UserId, part: AccountPart) -> bool {
        match &self.scopes {
            Some(scopes) if self.caller.user_id() == Some(user) => part.is_visible_with(scopes),
            _ => true,
        }
    }

    /// Returns the request's ID and deadline, for calls to the store.
    #[must_use]
    pub(crate) fn store_request(&self) -> StoreRequest {
        self.context.store_request()
    }

    /// Converts a store error. A user with a browser session is not told which scope a token would need.
    fn map_store_error(&self, error: StoreError) -> IamError {
        match error {
            StoreError::Denied(PermissionDenial::MissingPermission(_) | PermissionDenial::Outranked)
                if self.scopes.is_none() =>
            {
                IamError::Denied
            }
            error => error.into(),
        }
    }

    /// Checks that the caller has a permission.
    ///
    /// # Errors
    /// When the caller lacks the permission.
    pub(crate) fn authorize<'c>(
        &'c self,
        read: &dyn Read,
        permission: Permission,
    ) -> Result<access::WriteAccess<'c>, AbortError> {
        access::authorize(read, &self.realm.key, &self.caller, permission)
    }

    /// Checks that the caller has a permission, and returns the read access that it grants.
    ///
    /// # Errors
    /// When the caller lacks the permission.
    pub(crate) fn authorize_read<'a, R: Read + ?Sized>(
        &'a self,
        read: &'a R,
        permission: Permission,
    ) -> Result<ReadAccess<'a, R>, AbortError> {
        access::authorize_read(read, &self.realm.key, &self.caller, permission)
    }

    /// Reads the realm, so that the transaction depends on it.
    ///
    /// # Errors
    /// When storage fails, or the realm no longer exists.
    pub(crate) fn load_realm(&self, read: &dyn Read) -> Result<StoredRecord<Realms>, HandlerError<IamError>> {
        Ok(realm::get(read, &self.realm.key)?.ok_or(IamError::Bearer(BearerError::Invalid))?)
    }

    /// Reads from a view of the given freshness.
    ///
    /// # Errors
    /// The error returned by `read_fn`, or the store's failure.
    pub(crate) async fn view<T: Send>(
        &self,
        freshness: Freshness,
        mut read_fn: impl FnMut(&View<'_>) -> Result<T, HandlerError<IamError>> + Send,
    ) -> Result<T, IamError> {
        let request = self.store_request();
        let result =
            self.services.store.view(&request, freshness, |view| transaction_step::split_abort(read_fn(view))).await;
        result.map_err(|error| self.map_store_error(error))?.value
    }

    /// Reads from a linearizable view.
    ///
    /// # Errors
    /// As [`Self::view`].
    pub(crate) async fn read<T: Send>(
        &self,
        read_fn: impl FnMut(&View<'_>) -> Result<T, HandlerError<IamError>> + Send,
    ) -> Result<T, IamError> {
        self.view(Freshness::Linearizable, read_fn).await
    }

    /// Reads from a view that includes the change at this revision.
    ///
    /// # Errors
    /// As [`Self::view`].
    pub(crate) async fn read_at<T: Send>(
        &self,
        revision: Revision,
        read_fn: impl FnMut(&View<'_>) -> Result<T, HandlerError<IamError>> + Send,
    ) -> Result<T, IamError> {
        self.view(Freshness::AtLeast(revision), read_fn).await
    }

    /// Reads with the in-memory user and group listings, which exactly match the view. While this node is still
    /// building them, each attempt builds another part, until the request deadline.
    ///
    /// # Errors
    /// As [`Self::view`].
    pub(crate) async fn read_listings<T: Send>(
        &self,
        permission: Permission,
        mut read_fn: impl FnMut(ReadAccess<'_, View<'_>>, &RealmLists) -> Result<T, HandlerError<IamError>> + Send,
    ) -> Result<T, IamError> {
        let request = self.store_request();
        let services = &self.services;
        let check = PermissionCheck { realm: &self.realm.key, caller: &self.caller, permission };
        let response = services.listings.view_complete(&services.store, &request, check, |access, lists| {
            transaction_step::split_abort(read_fn(access, lists))
        });
        response.await.map_err(|error| self.map_store_error(error))?.ok_or(UnavailableError::STARTING)?
    }

    /// Applies `map_record` to each record of a table and collects the results: see [`woad_http::scan_table`]. More
    /// than [`MAX_SCANNED_RECORDS`] records result in an error, in which `too_many` names the records and what to
    /// request instead.
    ///
    /// # Errors
    /// As [`Self::view`].
    pub(crate) async fn scan_table<T: Table, K: Send>(
        &self,
        permission: Permission,
        too_many: &str,
        load_page: impl Fn(ReadAccess<'_, View<'_>>, Option<&T::Key>) -> Result<Vec<StoredRecord<T>>, AbortError>
        + Send
        + Sync,
        map_record: impl Fn(ReadAccess<'_, View<'_>>, StoredRecord<T>) -> Result<Option<K>, AbortError> + Send + Sync,
    ) -> Result<Vec<K>, IamError>
    where
        T::Key: Send + Sync,
    {
        let request = self.store_request();
        let check = PermissionCheck { realm: &self.realm.key, caller: &self.caller, permission };
        let results =
            scan_table(&self.services.store, &request, check, MAX_SCANNED_RECORDS, load_page, map_record).await;
        let too_many_error = || IamError::bad_request(format!("There are more than {MAX_SCANNED_RECORDS} {too_many}"));
        results.map_err(|error| self.map_store_error(error))?.ok_or_else(too_many_error)
    }

    /// Runs several steps in one transaction, so that either all or none take effect.
    ///
    /// # Errors
    /// The error returned by a step, or the store's failure.
    pub(crate) async fn transact<T: Send>(
        &self,
        mut steps: impl FnMut(&mut Tx<'_>) -> Result<T, HandlerError<IamError>> + Send,
    ) -> Result<StoreResponse<T>, IamError> {
        let mut run = |tx: &mut Tx<'_>| {
            // Nothing else checks that the realm of an anonymous caller is still in service.
            if self.caller.name().is_empty() {
                self.load_realm(tx)?;
            }
            steps(tx)
        };
        let result =
            self.services.store.transact(&self.store_request(), |tx| transaction_step::run_all(tx, &mut run)).await;
        let result = result.map_err(|error| self.map_store_error(error))?;
        Ok(StoreResponse { value: result.value?, revision: result.revision, age: result.age })
    }

    /// Parses the body. Only callers with this permission see a parse error: others are denied before they learn what
    /// is wrong with the body.
    async fn parse_body<B: DeserializeOwned>(&self, permission: Permission) -> Result<B, IamError> {
        match json::parse(&self.body) {
            Ok(body) => Ok(body),
            Err(error) => {
                self.view(Freshness::Local, |view| Ok(self.authorize(view, permission).map(drop)?)).await?;
                Err(IamError::bad_request(error.to_string()))
            }
        }
    }
}

/// A [`AuthenticatedCall`] whose body has type `B` and whose path parameters have type `P`. With `()`, it needs no body.
pub(crate) struct IamCall<B = (), P = NoPath> {
    /// The path parameters.
    pub(crate) path: P,
    inner: AuthenticatedCall,
    body_type: PhantomData<fn() -> B>,
}

impl<B, P> IamCall<B, P> {
    pub(super) const fn new(member: AuthenticatedCall, path: P) -> Self {
        Self { path, inner: member, body_type: PhantomData }
    }
}

impl<B, P> Deref for IamCall<B, P> {
    type Target = AuthenticatedCall;

    fn deref(&self) -> &AuthenticatedCall {
        &self.inner
    }
}

impl<B: DeserializeOwned, P> IamCall<B, P> {
    /// Parses the body. `permission` is the permission that the operation needs: callers without it learn nothing about
    /// errors in the body.
    ///
    /// # Errors
    /// When the body is missing, or is not a valid `B`.
    pub(crate) async fn body(&self, permission: Permission) -> Result<B, IamError> {
        self.parse_body(permission).await
    }

    /// Parses the body of an operation that needs no permission.
    ///
    /// # Errors
    /// When the body is missing, or is not a valid `B`.
    pub(crate) fn public_body(&self) -> Result<B, IamError> {
        json::parse(&self.inner.body).map_err(|error| IamError::bad_request(error.to_string()))
    }
}
