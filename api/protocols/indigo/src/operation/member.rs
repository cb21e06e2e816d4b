//! Requests from users and programs that administer a realm or manage their own data.

use std::marker::PhantomData;
use std::net::IpAddr;
use std::ops::Deref;

use bytes::Bytes;
use raft_store_core::{Abort, Denied, Done, Freshness, Read, Request, Revision, StoreError, Stored, Table, Tx, View};
use serde::de::DeserializeOwned;
use woad_http::bearer::in_header;
use woad_http::form::pairs;
use woad_http::host::{self, NoRealm};
use woad_http::limits::MAX_JSON_BYTES;
use woad_http::media::Media;
use woad_http::{
    Accepts, BearerCall, BearerError, IamError, Incoming, Rejection, RequestContext, Requirement, Requires, Services,
    Shape, Unavailable, json, multipart, session_caller, walk,
};
use woad_identity::access::{self, Part, Right, Seen};
use woad_identity::listing::OfRealm;
use woad_identity::realm::{self, Realms};
use woad_identity::scope::ScopeList;
use woad_identity::step::{self, Stop};
use woad_identity::{Caller, RealmId, UserId};

use crate::limits::MAX_LISTED;

/// A request with an access token, or from one of our own pages in a browser with a session. [`woad_identity::access`]
/// authorizes the caller in the transaction that performs the action.
pub(crate) struct MemberCall {
    /// The caller.
    pub(crate) caller: Caller,
    /// The realm for the request's host. An operation reads it again in its own transaction.
    pub(crate) realm: Stored<Realms>,
    /// The services shared by all handlers.
    pub(crate) services: Services,
    /// The token's scopes, or `None` if the request comes from one of our own pages.
    scopes: Option<ScopeList>,
    context: RequestContext,
    parameters: Vec<String>,
    /// The query parameters, followed by the form fields.
    fields: Vec<(String, String)>,
    body: Bytes,
}

impl Requirement<Services> for MemberCall {
    const REQUIRES: Requires = Requires::Member;

    async fn admit(services: &Services, incoming: Incoming) -> Result<Self, Rejection> {
        Self::take(services, incoming, false).await
    }
}

/// A [`MemberCall`] for which authentication is optional. Without credentials, the caller is anonymous.
pub(crate) struct AnybodyCall(pub(super) MemberCall);

impl Requirement<Services> for AnybodyCall {
    const REQUIRES: Requires = Requires::Anyone;

    async fn admit(services: &Services, incoming: Incoming) -> Result<Self, Rejection> {
        MemberCall::take(services, incoming, true).await.map(Self)
    }
}

impl MemberCall {
    async fn take(services: &Services, incoming: Incoming, anybody: bool) -> Result<Self, Rejection> {
        let refused = |error: IamError| Rejection::from(error.respond(Shape::Iam));
        let presented = in_header(&incoming.parts.headers).map_err(|error| refused(error.into()))?;
        let (mut incoming, realm, caller, scopes) = if presented.is_some() {
            let call = BearerCall::take(services, incoming, Accepts::Header, Shape::Iam).await?;
            let caller = call.caller();
            (call.incoming, call.realm, caller, Some(call.bearer.scopes))
        } else {
            let realm = host::realm(services, &incoming.context, &incoming.parts).await;
            let realm = realm.map_err(|error| match error {
                NoRealm::Refused(why) => refused(why.into()),
                NoRealm::Store(error) => refused(error.into()),
            })?;
            let caller = session_caller(services, &incoming.context, &incoming.parts, &realm).await;
            let caller = caller.map_err(|error| refused(error.into()))?;
            let context = &incoming.context;
            let caller = caller.or_else(|| anybody.then(|| Caller::anonymous(context.client(), context.id.as_ref())));
            (incoming, realm, caller.ok_or_else(|| refused(BearerError::Missing.into()))?, None)
        };
        let parameters = incoming.path_parameters().await.map_err(|why| refused(why.into()))?;
        let query = pairs(incoming.parts.uri.query().unwrap_or_default().as_bytes());
        let mut fields = query.map_err(|error| refused(IamError::bad(error.to_string())))?;
        let mut body = Bytes::new();
        if incoming.has_body() {
            let headers = &incoming.parts.headers;
            let forms = [Media::Form, Media::Multipart];
            let media = forms.into_iter().find(|form| form.check(headers).is_ok()).unwrap_or(Media::Scim);
            body = incoming.bytes(media, MAX_JSON_BYTES).await.map_err(|why| refused(why.into()))?;
            let form = match media {
                Media::Form => pairs(&body),
                Media::Multipart => multipart::pairs(&incoming.parts.headers, body.clone()).await,
                _ => Ok(Vec::new()),
            };
            fields.extend(form.map_err(|error| refused(IamError::bad(error.to_string())))?);
        }
        let services = services.clone();
        Ok(Self { caller, realm, services, scopes, context: incoming.context, parameters, fields, body })
    }

    /// Returns the path parameter at this zero-based index.
    #[must_use]
    pub(crate) fn parameter(&self, place: usize) -> &str {
        self.parameters.get(place).map_or("", String::as_str)
    }

    /// Returns a query parameter or a field of the form in the body. An empty value counts as present.
    #[must_use]
    pub(crate) fn text(&self, name: &str) -> Option<&str> {
        self.fields.iter().find(|(known, _)| known == name).map(|(_, value)| value.as_str())
    }

    /// Returns a query parameter or form field that must be present.
    ///
    /// # Errors
    /// When the parameter is missing.
    pub(crate) fn required(&self, name: &str) -> Result<&str, IamError> {
        self.text(name).ok_or_else(|| IamError::bad(format!("Required parameter '{name}' is not present")))
    }

    /// Returns a query parameter or form field as an integer.
    ///
    /// # Errors
    /// When the value is not an integer.
    pub(crate) fn number(&self, name: &str) -> Result<Option<i64>, IamError> {
        let number = |text: &str| match text.parse::<i128>() {
            Ok(number) => Ok(i64::try_from(number).unwrap_or(if number < 0 { i64::MIN } else { i64::MAX })),
            Err(_) => Err(IamError::bad(format!("{name} must be a whole number"))),
        };
        self.text(name).filter(|text| !text.is_empty()).map(number).transpose()
    }

    /// Returns the realm's ID.
    #[must_use]
    pub(crate) const fn realm_id(&self) -> &RealmId {
        &self.realm.key
    }

    /// Returns the caller's IP address.
    #[must_use]
    pub(crate) fn address(&self) -> Option<IpAddr> {
        self.context.client()
    }

    /// Checks the throttle, and must be called before verifying a secret that must not be guessed: see
    /// [`Services::guard`].
    ///
    /// # Errors
    /// After too many failed attempts.
    pub(crate) fn guard(&self, who: &str, secret: &str) -> Result<(), IamError> {
        Ok(self.services.guard(&self.context, who, secret)?)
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
    pub(crate) fn person(&self) -> Result<UserId, IamError> {
        self.caller.person().ok_or_else(|| BearerError::NoUser.into())
    }

    /// Returns whether a caller who may read a user's record is shown this part of it. A client that acts only with
    /// that user's own consent sees what its scopes cover.
    #[must_use]
    pub(crate) fn is_shown(&self, person: UserId, part: Part) -> bool {
        match &self.scopes {
            Some(scopes) if self.caller.person() == Some(person) => part.is_shown_by(scopes),
            _ => true,
        }
    }

    /// Returns the request's ID and deadline, for calls to the store.
    #[must_use]
    pub(crate) fn request(&self) -> Request {
        self.context.request()
    }

    /// Converts a store error. A user with a browser session is not told which scope a token would need.
    fn failed(&self, error: StoreError) -> IamError {
        match error {
            StoreError::Denied(Denied::Needs(_) | Denied::Outranked) if self.scopes.is_none() => IamError::Denied,
            error => error.into(),
        }
    }

    /// Checks that the caller has a permission.
    ///
    /// # Errors
    /// When the caller lacks the permission.
    pub(crate) fn may<'c>(&'c self, read: &impl Read, right: Right) -> Result<access::Allowed<'c>, Abort> {
        access::may(read, &self.realm.key, &self.caller, right)
    }

    /// Checks that the caller has a permission, and returns the read access that it grants.
    ///
    /// # Errors
    /// When the caller lacks the permission.
    pub(crate) fn see<'a, R: Read>(&'a self, read: &'a R, right: Right) -> Result<Seen<'a, R>, Abort> {
        access::see(read, &self.realm.key, &self.caller, right)
    }

    /// Reads the realm, so that the transaction depends on it.
    ///
    /// # Errors
    /// When storage fails, or the realm no longer exists.
    pub(crate) fn realm(&self, read: &impl Read) -> Result<Stored<Realms>, Stop<IamError>> {
        Ok(realm::get(read, &self.realm.key)?.ok_or(IamError::Bearer(BearerError::Invalid))?)
    }

    /// Reads from a view of the given freshness.
    ///
    /// # Errors
    /// The error returned by `look`, or the store's failure.
    pub(crate) async fn view<T: Send>(
        &self,
        fresh: Freshness,
        mut look: impl FnMut(&View<'_>) -> Result<T, Stop<IamError>> + Send,
    ) -> Result<T, IamError> {
        let request = self.request();
        let done = self.services.store.view(&request, fresh, |view| step::answered(look(view))).await;
        done.map_err(|error| self.failed(error))?.answer
    }

    /// Reads from a linearizable view.
    ///
    /// # Errors
    /// As [`Self::view`].
    pub(crate) async fn read<T: Send>(
        &self,
        look: impl FnMut(&View<'_>) -> Result<T, Stop<IamError>> + Send,
    ) -> Result<T, IamError> {
        self.view(Freshness::Linearizable, look).await
    }

    /// Reads from a view that includes the change at this revision.
    ///
    /// # Errors
    /// As [`Self::view`].
    pub(crate) async fn read_at<T: Send>(
        &self,
        revision: Revision,
        look: impl FnMut(&View<'_>) -> Result<T, Stop<IamError>> + Send,
    ) -> Result<T, IamError> {
        self.view(Freshness::AtLeast(revision), look).await
    }

    /// Reads with the in-memory user and group listings, which exactly match the view. While this node is still
    /// building them, each attempt builds another part, until the request deadline.
    ///
    /// # Errors
    /// As [`Self::view`].
    pub(crate) async fn listed<T: Send>(
        &self,
        right: Right,
        mut look: impl FnMut(Seen<'_, View<'_>>, &OfRealm) -> Result<T, Stop<IamError>> + Send,
    ) -> Result<T, IamError> {
        let (request, services) = (self.request(), &self.services);
        let who = (&self.realm.key, &self.caller, right);
        let found =
            services.listings.whole(&services.store, &request, who, |seen, lists| step::answered(look(seen, lists)));
        found.await.map_err(|error| self.failed(error))?.ok_or(Unavailable::STARTING)?
    }

    /// Applies `keep` to each record of a table and collects the results: see [`woad_http::walk`]. More than
    /// [`MAX_LISTED`] records result in an error, in which `too_many` names the records and what to request instead.
    ///
    /// # Errors
    /// As [`Self::view`].
    pub(crate) async fn every<T: Table, K: Send>(
        &self,
        right: Right,
        too_many: &str,
        page: impl Fn(Seen<'_, View<'_>>, Option<&T::Key>) -> Result<Vec<Stored<T>>, Abort> + Send + Sync,
        keep: impl Fn(Seen<'_, View<'_>>, Stored<T>) -> Result<Option<K>, Abort> + Send + Sync,
    ) -> Result<Vec<K>, IamError>
    where
        T::Key: Send + Sync,
    {
        let (request, who) = (self.request(), (&self.realm.key, &self.caller, right));
        let kept = walk(&self.services.store, &request, who, MAX_LISTED, page, keep).await;
        let too_many = || IamError::bad(format!("There are more than {MAX_LISTED} {too_many}"));
        kept.map_err(|error| self.failed(error))?.ok_or_else(too_many)
    }

    /// Runs several steps in one transaction, so that either all or none take effect.
    ///
    /// # Errors
    /// The error returned by a step, or the store's failure.
    pub(crate) async fn transact<T: Send>(
        &self,
        mut steps: impl FnMut(&mut Tx<'_>) -> Result<T, Stop<IamError>> + Send,
    ) -> Result<Done<T>, IamError> {
        let done = self.services.store.transact(&self.request(), |tx| step::all(tx, &mut steps)).await;
        let done = done.map_err(|error| self.failed(error))?;
        Ok(Done { answer: done.answer?, revision: done.revision, age: done.age })
    }

    /// Parses the body. Only callers with this permission see a parse error: others are denied before they learn what
    /// is wrong with the body.
    async fn parsed<B: DeserializeOwned>(&self, right: Right) -> Result<B, IamError> {
        match json::parse(&self.body) {
            Ok(body) => Ok(body),
            Err(error) => {
                self.view(Freshness::Local, |view| Ok(self.may(view, right).map(drop)?)).await?;
                Err(IamError::bad(error.to_string()))
            }
        }
    }
}

/// A [`MemberCall`] whose body has type `B`. With `()`, it needs no body.
pub(crate) struct Call<B = ()> {
    member: MemberCall,
    of: PhantomData<fn() -> B>,
}

impl<B> Call<B> {
    pub(super) const fn new(member: MemberCall) -> Self {
        Self { member, of: PhantomData }
    }
}

impl<B> Deref for Call<B> {
    type Target = MemberCall;

    fn deref(&self) -> &MemberCall {
        &self.member
    }
}

impl<B: DeserializeOwned> Call<B> {
    /// Parses the body. `right` is the permission that the operation needs: callers without it learn nothing about
    /// errors in the body.
    ///
    /// # Errors
    /// When the body is missing, or is not a valid `B`.
    pub(crate) async fn body(&self, right: Right) -> Result<B, IamError> {
        self.parsed(right).await
    }

    /// Parses the body of an operation that needs no permission.
    ///
    /// # Errors
    /// When the body is missing, or is not a valid `B`.
    pub(crate) fn sent(&self) -> Result<B, IamError> {
        json::parse(&self.member.body).map_err(|error| IamError::bad(error.to_string()))
    }
}
