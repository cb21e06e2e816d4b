//! The request types that page handlers receive.

use axum::response::Response;
use http::Method;
use raft_store_core::{Revision, StoredRecord};
use woad_identity::Caller;
use woad_identity::authentication::session::LiveSession;
use woad_identity::opaque_token::TokenHash;
use woad_identity::realms::realm::Realms;

use super::{ErrorPage, PageErrorKind, PageRealm, PageRenderer, render_error_page};
use crate::context::RequestContext;
use crate::cookie::{self, Cookie};
use crate::form::{self, Form};
use crate::host::{self, RealmLookupError};
use crate::incoming::{BodyError, IncomingRequest, Rejection};
use crate::limits::MAX_FORM_BYTES;
use crate::media_type::MediaType;
use crate::page_size::RowLimit;
use crate::path::NoPath;
use crate::route::{RequirementKind, RouteRequirement};
use crate::services::Services;
use crate::session_cookie;

/// A browser's request for a page. A posted form may come from another site: use
/// [`CsrfCheckedCall`](super::CsrfCheckedCall) for forms that change state.
pub struct PageCall {
    /// The request context.
    pub context: RequestContext,
    /// The realm for the request's host, as known to this replica. An operation reads it again in its own view.
    pub realm: StoredRecord<Realms>,
    /// The revision of the realm's logo, if it has one.
    pub logo_revision: Option<Revision>,
    /// The method, URI and headers.
    pub parts: http::request::Parts,
    /// The query parameters.
    pub query: Form,
    /// The posted form. It is empty for methods other than `POST`.
    pub form: Form,
    /// The hash of the session token, if the request has one that passes the [`SessionCheck`](crate::SessionCheck).
    /// Only [`woad_identity::authentication::session::validate`] determines whether the session is valid.
    pub session: Option<TokenHash>,
    /// The hash of the session token without that check, used to terminate the session.
    pub presented_session: Option<TokenHash>,
    /// Whether the page is shown as the user whom the session is viewing.
    pub is_user_view: bool,
    row_limit: RowLimit,
}

impl PageCall {
    pub(super) async fn from_incoming(services: &Services, mut incoming: IncomingRequest) -> Result<Self, Rejection> {
        let realm = resolve_realm_and_check_path(services, &mut incoming).await?;
        let reject_with =
            |kind, incoming: &IncomingRequest| reject(services.page_renderer.as_ref(), kind, incoming, Some(&realm));
        let Ok(query) = incoming.query() else { return Err(reject_with(PageErrorKind::BadRequest, &incoming)) };
        let form = if incoming.parts.method == Method::POST {
            incoming.read_form().await.map_err(|error| reject_with(to_error_kind(&error), &incoming))?
        } else {
            Form::default()
        };
        Ok(Self::new(incoming, realm, query, form))
    }

    fn new(incoming: IncomingRequest, realm: PageRealm, query: Form, form: Form) -> Self {
        let IncomingRequest { context, parts, .. } = incoming;
        let presented_session = session_cookie::read_token_hash(&parts.headers);
        let row_limit = RowLimit::for_request(&parts);
        let PageRealm { record: realm, logo_revision } = realm;
        Self {
            context,
            realm,
            logo_revision,
            parts,
            query,
            form,
            session: None,
            presented_session,
            is_user_view: false,
            row_limit,
        }
    }

    pub(super) async fn confirm_session(mut self, services: &Services) -> Result<Self, Rejection> {
        let confirmed = match services.confirm_session(&self.context, &self.realm.key, self.presented_session).await {
            Ok(session) => {
                self.session = session;
                super::user_view::confine(services, &self).await
            }
            Err(error) => Err(error),
        };
        match confirmed {
            Ok(is_user_view) => Ok(Self { is_user_view: is_user_view?, ..self }),
            Err(error) => Err(render_error_page(
                services.page_renderer.as_ref(),
                &self.error_page(PageErrorKind::Unavailable).with_store_error(error),
            )
            .into()),
        }
    }

    /// Returns the number of rows to show instead of `usual_rows`. It is lower, but at least one, if the page was too
    /// large, and its route has a [size limit](crate::Route::with_size_limit) or it is rendered by
    /// [`render_within_limit`](Self::render_within_limit). The page must link to the other rows.
    #[must_use]
    pub fn fit_rows(&self, usual_rows: usize) -> usize {
        self.row_limit.apply(usual_rows)
    }

    /// Renders the response to a form, and repeats that with [fewer rows](Self::fit_rows) while it has 100 KiB or more.
    /// `render` must change nothing. It runs only once for a `GET` request, which its route repeats as a whole.
    ///
    /// # Errors
    /// The first error of `render`.
    pub async fn render_within_limit<E, F>(&self, render: impl Fn() -> F) -> Result<Response, E>
    where
        F: Future<Output = Result<Response, E>>,
    {
        if self.parts.method == Method::POST { self.row_limit.render(render).await } else { render().await }
    }

    /// Returns the value of a cookie.
    #[must_use]
    pub fn cookie(&self, cookie: Cookie) -> Option<&str> {
        cookie.get(&self.parts.headers)
    }

    /// Returns the hash of the token with which this browser has opened pushed requests.
    #[must_use]
    pub fn pushed_request_binding(&self) -> Option<TokenHash> {
        self.cookie(cookie::PUSHED_REQUEST).and_then(TokenHash::from_presented)
    }

    /// Creates an error page in this request's realm and language.
    #[must_use]
    pub fn error_page(&self, kind: PageErrorKind) -> ErrorPage {
        let realm = PageRealm { record: self.realm.clone(), logo_revision: self.logo_revision };
        ErrorPage::new(kind, &self.context, &self.parts.headers, Some(&realm)).with_retry_url(&self.parts)
    }

    /// Returns the caller: the session's user, or an anonymous caller if there is no valid session.
    #[must_use]
    pub fn caller(&self, session: Option<&LiveSession>) -> Caller {
        let ip = self.context.client_ip();
        let request_id = self.context.id.as_ref();
        match session {
            Some(session) => Caller::session(session, ip, request_id),
            None => Caller::anonymous(ip, request_id),
        }
    }
}

impl<S: AsRef<Services> + Sync> RouteRequirement<S> for PageCall {
    const KIND: RequirementKind = RequirementKind::Page;

    async fn admit(state: &S, incoming: IncomingRequest) -> Result<Self, Rejection> {
        Self::from_incoming(state.as_ref(), incoming).await?.confirm_session(state.as_ref()).await
    }
}

/// A request for a page that needs no valid session, and so waits for no identity source. Its `session` is always
/// `None`.
pub struct SessionlessCall(pub PageCall);

impl<S: AsRef<Services> + Sync> RouteRequirement<S> for SessionlessCall {
    const KIND: RequirementKind = RequirementKind::Page;

    async fn admit(state: &S, incoming: IncomingRequest) -> Result<Self, Rejection> {
        PageCall::from_incoming(state.as_ref(), incoming).await.map(Self)
    }
}

/// A form with files or long text. As with [`PageCall`], it may come from another site.
pub struct UploadCall {
    /// The request, with the form's text fields.
    pub page: PageCall,
    /// The uploaded files, each with its field name.
    pub files: Vec<(String, bytes::Bytes)>,
}

impl<S: AsRef<Services> + Sync> RouteRequirement<S> for UploadCall {
    const KIND: RequirementKind = RequirementKind::Page;

    async fn admit(state: &S, mut incoming: IncomingRequest) -> Result<Self, Rejection> {
        let services = state.as_ref();
        let realm = resolve_realm_and_check_path(services, &mut incoming).await?;
        let reject_with =
            |kind, incoming: &IncomingRequest| reject(services.page_renderer.as_ref(), kind, incoming, Some(&realm));
        let Ok(query) = incoming.query() else { return Err(reject_with(PageErrorKind::BadRequest, &incoming)) };
        let (form, files) =
            incoming.read_upload().await.map_err(|error| reject_with(to_error_kind(&error), &incoming))?;
        Ok(Self { page: PageCall::new(incoming, realm, query, form).confirm_session(services).await?, files })
    }
}

/// A browser's request from any site, with all query and form parameters exactly as sent. For endpoints that handle
/// repeated parameters themselves.
pub struct RawParametersCall {
    /// The request. Its own query and form are empty.
    pub page: PageCall,
    /// The name and value pairs, in order.
    pub parameters: Vec<(String, String)>,
}

impl<S: AsRef<Services> + Sync> RouteRequirement<S> for RawParametersCall {
    const KIND: RequirementKind = RequirementKind::Page;

    async fn admit(state: &S, mut incoming: IncomingRequest) -> Result<Self, Rejection> {
        let services = state.as_ref();
        let realm = resolve_realm_and_check_path(services, &mut incoming).await?;
        let reject_with = |error: &BodyError, incoming: &IncomingRequest| {
            reject(services.page_renderer.as_ref(), to_error_kind(error), incoming, Some(&realm))
        };
        let query = form::parse_pairs(incoming.parts.uri.query().unwrap_or_default().as_bytes());
        let mut parameters = query.map_err(|error| reject_with(&error.into(), &incoming))?;
        if incoming.parts.method == Method::POST {
            let posted = match incoming.read_bytes(MediaType::Form, MAX_FORM_BYTES).await {
                Ok(body) => form::parse_pairs(&body).map_err(BodyError::from),
                Err(rejection) => Err(rejection.into()),
            };
            parameters.extend(posted.map_err(|error| reject_with(&error, &incoming))?);
        }
        let page = PageCall::new(incoming, realm, Form::default(), Form::default()).confirm_session(services).await?;
        Ok(Self { page, parameters })
    }
}

/// Returns the realm of a page request, and rejects invalid path parameters.
async fn resolve_realm_and_check_path(
    services: &Services,
    incoming: &mut IncomingRequest,
) -> Result<PageRealm, Rejection> {
    let pages = services.page_renderer.as_ref();
    let realm = match host::resolve_realm(services, &incoming.context, &incoming.parts).await {
        Ok(record) => PageRealm::load(services, &incoming.context, record).await,
        Err(error) => return Err(reject_unknown_realm(pages, incoming, error)),
    };
    match incoming.path().await {
        Ok(NoPath {}) => Ok(realm),
        Err(rejection) => Err(reject(pages, PageErrorKind::Rejected(rejection), incoming, Some(&realm))),
    }
}

/// Returns the error page kind for parameters that cannot be read.
const fn to_error_kind(error: &BodyError) -> PageErrorKind {
    match error {
        BodyError::Rejected(rejection) => PageErrorKind::Rejected(*rejection),
        BodyError::Form(_) | BodyError::Json { .. } => PageErrorKind::BadRequest,
    }
}

fn reject(
    pages: &dyn PageRenderer,
    kind: PageErrorKind,
    incoming: &IncomingRequest,
    realm: Option<&PageRealm>,
) -> Rejection {
    let page = ErrorPage::new(kind, &incoming.context, &incoming.parts.headers, realm);
    let mut response = render_error_page(pages, &page);
    if let PageErrorKind::Rejected(rejection) = kind {
        rejection.add_headers(&mut response);
    }
    response.into()
}

fn reject_unknown_realm(pages: &dyn PageRenderer, incoming: &IncomingRequest, error: RealmLookupError) -> Rejection {
    match error {
        RealmLookupError::Rejected(rejection) => reject(pages, PageErrorKind::Rejected(rejection), incoming, None),
        RealmLookupError::Store(error) => {
            let page = ErrorPage::new(PageErrorKind::Unavailable, &incoming.context, &incoming.parts.headers, None);
            render_error_page(pages, &page.with_retry_url(&incoming.parts).with_store_error(error)).into()
        }
    }
}
