//! The requests of people and programs that administer a realm, or look after what is theirs.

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

/// A request with an access token, or from one of our own pages in a browser where somebody is signed in. What the caller may
/// do, [`woad_identity::access`] decides in the transaction that acts.
pub(crate) struct MemberCall {
    /// Who calls.
    pub(crate) caller: Caller,
    /// The realm that its host names. An operation reads it again in its own transaction.
    pub(crate) realm: Stored<Realms>,
    /// What handlers need.
    pub(crate) services: Services,
    /// What its token allows; `None`: it comes from one of our own pages.
    scopes: Option<ScopeList>,
    context: RequestContext,
    parameters: Vec<String>,
    /// The query, then the fields of a form.
    fields: Vec<(String, String)>,
    body: Bytes,
}

impl Requirement<Services> for MemberCall {
    const REQUIRES: Requires = Requires::Member;

    async fn admit(services: &Services, incoming: Incoming) -> Result<Self, Rejection> {
        Self::take(services, incoming, false).await
    }
}

/// The same by anybody: its caller is known where a [`MemberCall`] would have one.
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

    /// A parameter of the path, by its position from 0.
    #[must_use]
    pub(crate) fn parameter(&self, place: usize) -> &str {
        self.parameters.get(place).map_or("", String::as_str)
    }

    /// A parameter of the query, or a field of the form in the body. One that is empty is there.
    #[must_use]
    pub(crate) fn text(&self, name: &str) -> Option<&str> {
        self.fields.iter().find(|(known, _)| known == name).map(|(_, value)| value.as_str())
    }

    /// The same, which has to be there.
    ///
    /// # Errors
    /// When it is not.
    pub(crate) fn required(&self, name: &str) -> Result<&str, IamError> {
        self.text(name).ok_or_else(|| IamError::bad(format!("Required parameter '{name}' is not present")))
    }

    /// The same as a whole number.
    ///
    /// # Errors
    /// When it is none.
    pub(crate) fn number(&self, name: &str) -> Result<Option<i64>, IamError> {
        let number = |text: &str| match text.parse::<i128>() {
            Ok(number) => Ok(i64::try_from(number).unwrap_or(if number < 0 { i64::MIN } else { i64::MAX })),
            Err(_) => Err(IamError::bad(format!("{name} must be a whole number"))),
        };
        self.text(name).filter(|text| !text.is_empty()).map(number).transpose()
    }

    /// The realm's id.
    #[must_use]
    pub(crate) const fn realm_id(&self) -> &RealmId {
        &self.realm.key
    }

    /// The caller's address.
    #[must_use]
    pub(crate) fn address(&self) -> Option<IpAddr> {
        self.context.client()
    }

    /// Must be called before a secret is checked that nobody is to guess: see [`Services::guard`].
    ///
    /// # Errors
    /// After too many wrong ones.
    pub(crate) fn guard(&self, who: &str, secret: &str) -> Result<(), IamError> {
        Ok(self.services.guard(&self.context, who, secret)?)
    }

    /// Whether the request has a body: some operations do without.
    #[must_use]
    pub(crate) fn has_body(&self) -> bool {
        !self.body.is_empty()
    }

    /// The person who calls.
    ///
    /// # Errors
    /// When a client calls for itself.
    pub(crate) fn person(&self) -> Result<UserId, IamError> {
        self.caller.person().ok_or_else(|| BearerError::NoUser.into())
    }

    /// Whether the caller, who may see a person's record, is shown this part of it. An application that has nothing but its
    /// own person's leave sees what its scopes cover.
    #[must_use]
    pub(crate) fn is_shown(&self, person: UserId, part: Part) -> bool {
        match &self.scopes {
            Some(scopes) if self.caller.person() == Some(person) => part.is_shown_by(scopes),
            _ => true,
        }
    }

    /// The request as the store knows it.
    #[must_use]
    pub(crate) fn request(&self) -> Request {
        self.context.request()
    }

    /// Somebody who is signed in is not told which scope a token would need.
    fn failed(&self, error: StoreError) -> IamError {
        match error {
            StoreError::Denied(Denied::Needs(_) | Denied::Outranked) if self.scopes.is_none() => IamError::Denied,
            error => error.into(),
        }
    }

    /// Whether the caller has a right.
    ///
    /// # Errors
    /// When they lack it.
    pub(crate) fn may<'c>(&'c self, read: &impl Read, right: Right) -> Result<access::Allowed<'c>, Abort> {
        access::may(read, &self.realm.key, &self.caller, right)
    }

    /// What the caller may see.
    ///
    /// # Errors
    /// When they lack the right.
    pub(crate) fn see<'a, R: Read>(&'a self, read: &'a R, right: Right) -> Result<Seen<'a, R>, Abort> {
        access::see(read, &self.realm.key, &self.caller, right)
    }

    /// The realm as a transaction depends on it.
    ///
    /// # Errors
    /// When storage fails, or the realm is gone.
    pub(crate) fn realm(&self, read: &impl Read) -> Result<Stored<Realms>, Stop<IamError>> {
        Ok(realm::get(read, &self.realm.key)?.ok_or(IamError::Bearer(BearerError::Invalid))?)
    }

    /// Reads at this freshness.
    ///
    /// # Errors
    /// The answer with which `look` stopped, or why the store gave none.
    pub(crate) async fn view<T: Send>(
        &self,
        fresh: Freshness,
        mut look: impl FnMut(&View<'_>) -> Result<T, Stop<IamError>> + Send,
    ) -> Result<T, IamError> {
        let request = self.request();
        let done = self.services.store.view(&request, fresh, |view| step::answered(look(view))).await;
        done.map_err(|error| self.failed(error))?.answer
    }

    /// Reads what every replica has acknowledged.
    ///
    /// # Errors
    /// As [`Self::view`].
    pub(crate) async fn read<T: Send>(
        &self,
        look: impl FnMut(&View<'_>) -> Result<T, Stop<IamError>> + Send,
    ) -> Result<T, IamError> {
        self.view(Freshness::Linearizable, look).await
    }

    /// Reads what a change left behind.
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

    /// Reads with the lists of people and groups in memory, which are exactly as they are in the view. While this node still
    /// makes them, each look makes a part, for as long as a request may take.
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

    /// What `keep` makes of each record of a table: see [`woad_http::walk`]. If there are more than [`MAX_LISTED`], the caller is
    /// told so; `too_many` says of what, and what to ask instead.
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

    /// Runs several steps in one transaction: all take effect, or none.
    ///
    /// # Errors
    /// The answer with which a step stopped, or why the store did nothing.
    pub(crate) async fn transact<T: Send>(
        &self,
        mut steps: impl FnMut(&mut Tx<'_>) -> Result<T, Stop<IamError>> + Send,
    ) -> Result<Done<T>, IamError> {
        let done = self.services.store.transact(&self.request(), |tx| step::all(tx, &mut steps)).await;
        let done = done.map_err(|error| self.failed(error))?;
        Ok(Done { answer: done.answer?, revision: done.revision, age: done.age })
    }

    /// The body, if there is one, and only for callers with this right: others are refused before they learn what is wrong
    /// with it.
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

/// A [`MemberCall`] whose body is a `B`; `()`: it needs none.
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
    /// The body. `right` is what the operation needs: callers without it learn nothing of the body's faults.
    ///
    /// # Errors
    /// When it is missing, or is no `B`.
    pub(crate) async fn body(&self, right: Right) -> Result<B, IamError> {
        self.parsed(right).await
    }

    /// The body of an operation that needs no right.
    ///
    /// # Errors
    /// When it is missing, or is no `B`.
    pub(crate) fn sent(&self) -> Result<B, IamError> {
        json::parse(&self.member.body).map_err(|error| IamError::bad(error.to_string()))
    }
}
