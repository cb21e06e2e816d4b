//! Page support shared by all protocols: error pages, and the request types that page handlers receive.

mod call;
mod csrf;
mod origin;
mod realm;
mod user_view;

#[cfg(test)]
mod tests;

use std::sync::Arc;

use axum::response::{IntoResponse, Response};
use http::header::{ACCEPT_LANGUAGE, CONTENT_TYPE, LOCATION, RETRY_AFTER};
use http::request::Parts;
use http::{HeaderMap, HeaderValue, Method, StatusCode};
use raft_store_core::{PermissionDenial, Revision, StoreError, StoredRecord};
use woad_identity::clients::client::registration::document::DocumentError;
use woad_identity::protocols::oauth::authorize::{self, FormPostResponse, RedirectUrl};
use woad_identity::realms::realm::Realms;

use crate::context::RequestContext;
use crate::cookie;
use crate::error::{HttpRequestError, UnavailableError};

pub use call::{PageCall, RawParametersCall, SessionlessCall, UploadCall};
pub use csrf::CsrfCheckedCall;
pub use user_view::STOP_USER_VIEW_PATH;

pub(crate) use origin::{is_same_origin, may_be_same_origin};
pub(crate) use realm::PageRealm;

/// The form field with the CSRF token, which proves that we showed the form to this browser (see
/// [`woad_identity::authentication::csrf`]).
pub const CSRF_FIELD: &str = "csrf";

/// The kind of error that an error page reports to the user.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PageErrorKind {
    /// An authorization request has no client ID, or an unknown one.
    UnknownClient,
    /// An authorization request is for a suspended client.
    SuspendedClient,
    /// The metadata document of an authorization request's client cannot be used.
    ClientDocument(DocumentError),
    /// An authorization request has a redirect URI that the client has not registered.
    UnknownRedirectUri,
    /// An authorization request has no redirect URI, and the client has not registered exactly one.
    MissingRedirectUri,
    /// The request is malformed, and there is no client to return the error to.
    BadRequest,
    /// The request's session or sign-in is no longer valid, or was started in another browser.
    Stale,
    /// The form was not one that we showed to this browser (CSRF).
    CsrfFailure,
    /// A one-time link was already used, has expired or never existed.
    InvalidLink,
    /// The signed-in user lacks the required permission.
    Forbidden,
    /// The user may do this only after presenting a second factor.
    StepUpRequired,
    /// The page does not exist.
    NotFound,
    /// There were too many attempts.
    Throttled,
    /// No quorum is reachable, or this node is too busy. The user can try again.
    Unavailable,
    /// The outcome of a change is unknown: it may have been applied.
    UnknownOutcome,
    /// The request was rejected before it reached a handler, for example for its size or method.
    Rejected(HttpRequestError),
}

impl From<authorize::AuthorizePageError> for PageErrorKind {
    fn from(kind: authorize::AuthorizePageError) -> Self {
        match kind {
            authorize::AuthorizePageError::ClientMissing | authorize::AuthorizePageError::ClientUnknown => {
                Self::UnknownClient
            }
            authorize::AuthorizePageError::ClientSuspended => Self::SuspendedClient,
            authorize::AuthorizePageError::RepeatedParameter(_) => Self::BadRequest,
            authorize::AuthorizePageError::RedirectUriMissing => Self::MissingRedirectUri,
            authorize::AuthorizePageError::RedirectUriNotRegistered => Self::UnknownRedirectUri,
            authorize::AuthorizePageError::RequestUriInvalid => Self::Stale,
            authorize::AuthorizePageError::Document(error) => Self::ClientDocument(error),
        }
    }
}

impl PageErrorKind {
    /// Returns the HTTP status.
    #[must_use]
    pub const fn status(self) -> StatusCode {
        match self {
            Self::UnknownClient
            | Self::SuspendedClient
            | Self::ClientDocument(_)
            | Self::UnknownRedirectUri
            | Self::MissingRedirectUri
            | Self::BadRequest
            | Self::Stale => StatusCode::BAD_REQUEST,
            Self::CsrfFailure | Self::Forbidden | Self::StepUpRequired => StatusCode::FORBIDDEN,
            Self::InvalidLink => StatusCode::GONE,
            Self::NotFound => StatusCode::NOT_FOUND,
            Self::Throttled => StatusCode::TOO_MANY_REQUESTS,
            Self::Unavailable | Self::UnknownOutcome => StatusCode::SERVICE_UNAVAILABLE,
            Self::Rejected(rejection) => rejection.status(),
        }
    }

    /// Returns the name that selects the localised message.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::UnknownClient => "unknown-client",
            Self::SuspendedClient => "suspended-client",
            Self::ClientDocument(_) => "client-document",
            Self::UnknownRedirectUri => "redirect-uri",
            Self::MissingRedirectUri => "redirect-missing",
            Self::BadRequest => "bad-request",
            Self::Stale => "stale",
            Self::CsrfFailure => "forged",
            Self::InvalidLink => "link-gone",
            Self::Forbidden => "forbidden",
            Self::StepUpRequired => "step-up",
            Self::NotFound | Self::Rejected(HttpRequestError::NotFound) => "not-found",
            Self::Throttled => "throttled",
            Self::Unavailable => "unavailable",
            Self::UnknownOutcome => "unknown-outcome",
            Self::Rejected(HttpRequestError::Internal) => "internal",
            Self::Rejected(HttpRequestError::Misdirected) => "no-realm",
            Self::Rejected(HttpRequestError::MethodNotAllowed) => "form-only",
            Self::Rejected(_) => "refused",
        }
    }
}

/// An error page to be shown.
#[derive(Clone, Debug)]
pub struct ErrorPage {
    /// The kind of error.
    pub kind: PageErrorKind,
    /// The realm for the request's host, if there is one.
    pub realm: Option<StoredRecord<Realms>>,
    /// The revision of the realm's logo, if it has one.
    pub logo_revision: Option<Revision>,
    /// The request's ID in our logs, which the user can quote when asking for help.
    pub reference: Arc<str>,
    /// The user's languages in `Accept-Language` format: first the one they chose on our pages, then their browser's.
    pub languages: String,
    /// Seconds to wait before retrying.
    pub retry_after: Option<u64>,
    /// The page's own URL, at which the user can try again, or `None` if it cannot be reopened.
    pub retry_url: Option<String>,
    /// The verified URL of the application that the user came from.
    pub application_url: Option<String>,
    /// The plain text that replaces the general description of the error, such as the message of a hook.
    pub message: Option<String>,
    /// Whether the node can send email, so that the page may offer a new link.
    pub has_mail_server: bool,
}

impl ErrorPage {
    /// Creates an error page for a request.
    pub(crate) fn new(
        kind: PageErrorKind,
        context: &RequestContext,
        headers: &HeaderMap,
        realm: Option<&PageRealm>,
    ) -> Self {
        let accepted = headers.get(ACCEPT_LANGUAGE).and_then(|value| value.to_str().ok());
        let languages: Vec<&str> = cookie::LANGUAGE.get(headers).into_iter().chain(accepted).collect();
        Self {
            kind,
            realm: realm.map(|realm| realm.record.clone()),
            logo_revision: realm.and_then(|realm| realm.logo_revision),
            reference: Arc::clone(&context.id),
            languages: languages.join(", "),
            retry_after: None,
            has_mail_server: false,
            retry_url: None,
            application_url: None,
            message: None,
        }
    }

    /// Sets the retry URL, if the request was a `GET`.
    #[must_use]
    pub fn with_retry_url(mut self, parts: &Parts) -> Self {
        let url = parts.uri.path_and_query().filter(|_| parts.method == Method::GET);
        self.retry_url = url.map(ToString::to_string);
        self
    }

    /// Sets the seconds to wait before retrying.
    #[must_use]
    pub const fn with_retry_after(mut self, seconds: u64) -> Self {
        self.retry_after = Some(seconds);
        self
    }

    /// Turns this into the page for a store failure.
    #[must_use]
    pub fn with_store_error(mut self, error: StoreError) -> Self {
        self.kind = match error {
            StoreError::OutcomeUnknown { .. } => PageErrorKind::UnknownOutcome,
            StoreError::Denied(PermissionDenial::CredentialInvalid) => PageErrorKind::Stale,
            StoreError::Denied(PermissionDenial::MissingPermission(_) | PermissionDenial::Outranked) => {
                PageErrorKind::Forbidden
            }
            StoreError::Denied(PermissionDenial::StepUpRequired) => PageErrorKind::StepUpRequired,
            _ => PageErrorKind::Unavailable,
        };
        self.retry_after = UnavailableError::from(error).retry_after();
        self
    }
}

/// Renders the pages that any protocol may have to show.
pub trait PageRenderer: Send + Sync {
    /// Renders an error page, with its status. `Retry-After` is added by [`render_error_page`].
    fn render_error(&self, page: &ErrorPage) -> Response;

    /// Renders the page that posts an authorization response to a client.
    fn render_form_post(&self, call: &PageCall, posted: &FormPostResponse) -> Response;
}

/// Sends the browser to a client with the response to its request. The redirect is a 303, so that the browser follows
/// it with `GET` and does not resend a posted form (RFC 9700 §4.12).
#[must_use]
pub fn redirect_to_client(renderer: &dyn PageRenderer, call: &PageCall, url: &RedirectUrl) -> Response {
    if let Some(posted) = url.form_post() {
        return renderer.render_form_post(call, posted);
    }
    // Registered URLs with encoded parameters are visible ASCII.
    HeaderValue::from_str(url.as_str()).map_or_else(
        |_| StatusCode::BAD_REQUEST.into_response(),
        |url| (StatusCode::SEE_OTHER, [(LOCATION, url)]).into_response(),
    )
}

/// Renders an error page, and sets its status and `Retry-After`.
#[must_use]
pub fn render_error_page(renderer: &dyn PageRenderer, page: &ErrorPage) -> Response {
    let mut response = renderer.render_error(page);
    *response.status_mut() = page.kind.status();
    if let Some(seconds) = page.retry_after {
        response.headers_mut().insert(RETRY_AFTER, HeaderValue::from(seconds));
    }
    response
}

/// A renderer of plain-text pages, used when no other renderer is configured.
#[derive(Clone, Copy, Debug)]
pub struct PlainTextRenderer;

impl PageRenderer for PlainTextRenderer {
    fn render_error(&self, page: &ErrorPage) -> Response {
        let text = format!("Error: {}. Reference: {}\n", page.kind.name(), page.reference);
        let content_type = (CONTENT_TYPE, HeaderValue::from_static("text/plain; charset=utf-8"));
        (page.kind.status(), [content_type], text).into_response()
    }

    fn render_form_post(&self, _: &PageCall, posted: &FormPostResponse) -> Response {
        let fields = url::form_urlencoded::Serializer::new(String::new()).extend_pairs(&posted.fields).finish();
        format!("Post to {}: {fields}\n", posted.action).into_response()
    }
}
