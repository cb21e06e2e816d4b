//! The request types that page handlers receive.

use http::Method;
use raft_store_core::{Abort, Freshness, Read, Stored};
use woad_identity::opaque::TokenHash;
use woad_identity::realm::Realms;
use woad_identity::session::LiveSession;
use woad_identity::{Caller, csrf};

use super::{CSRF_FIELD, ErrorPage, PageFault, PageRenderer, error_page, origin};
use crate::context::RequestContext;
use crate::cookie::{self, Cookie};
use crate::form::{self, Form};
use crate::host::{self, NoRealm};
use crate::incoming::{BodyError, Incoming, Rejection};
use crate::limits::MAX_FORM_BYTES;
use crate::media::Media;
use crate::route::{Requirement, Requires};
use crate::services::Services;
use crate::session_cookie;

/// A browser's request for a page. A posted form may come from another site: use [`OwnFormCall`] for forms that change
/// state.
pub struct PageCall {
    /// The request context.
    pub context: RequestContext,
    /// The realm for the request's host, as known to this replica. An operation reads it again in its own view.
    pub realm: Stored<Realms>,
    /// The method, URI and headers.
    pub parts: http::request::Parts,
    /// The decoded path parameters, in order.
    pub path: Vec<String>,
    /// The query parameters.
    pub query: Form,
    /// The posted form. It is empty for methods other than `POST`.
    pub form: Form,
    /// The hash of the session token, if the request has one that passes the [`SessionCheck`](crate::SessionCheck).
    /// Only [`woad_identity::session::live`] determines whether the session is valid.
    pub session: Option<TokenHash>,
    /// The hash of the session token without that check, used to terminate the session.
    pub presented_session: Option<TokenHash>,
}

impl PageCall {
    async fn take(services: &Services, mut incoming: Incoming) -> Result<Self, Rejection> {
        let (realm, path) = head(services, &mut incoming).await?;
        let shown = |fault, incoming: &Incoming| reject(services.pages.as_ref(), fault, incoming, Some(&realm));
        let Ok(query) = incoming.query() else { return Err(shown(PageFault::BadRequest, &incoming)) };
        let form = if incoming.parts.method == Method::POST {
            incoming.form().await.map_err(|error| shown(fault(&error), &incoming))?
        } else {
            Form::default()
        };
        Ok(Self::new(incoming, realm, path, query, form))
    }

    fn new(incoming: Incoming, realm: Stored<Realms>, path: Vec<String>, query: Form, form: Form) -> Self {
        let Incoming { context, parts, .. } = incoming;
        let presented_session = session_cookie::presented(&parts.headers);
        Self { context, realm, parts, path, query, form, session: None, presented_session }
    }

    async fn confirm_session(self, services: &Services) -> Result<Self, Rejection> {
        match services.confirm_session(&self.context, &self.realm.key, self.presented_session).await {
            Ok(session) => Ok(Self { session, ..self }),
            Err(error) => {
                Err(error_page(services.pages.as_ref(), &self.error(PageFault::Unavailable).of_store(error)).into())
            }
        }
    }

    /// Returns the value of a cookie.
    #[must_use]
    pub fn cookie(&self, cookie: Cookie) -> Option<&str> {
        cookie.of(&self.parts.headers)
    }

    /// Returns the token hash that a form's CSRF proof is bound to: the session token or, before sign-in, the token in
    /// the pre-login cookie. If the browser has neither, the page must first set [`cookie::PRE_LOGIN`] to a fresh
    /// token.
    #[must_use]
    pub fn browser(&self) -> Option<TokenHash> {
        self.presented_session.or_else(|| self.cookie(cookie::PRE_LOGIN).and_then(TokenHash::of_presented))
    }

    /// Returns the hash of the token with which this browser has opened pushed requests.
    #[must_use]
    pub fn opener(&self) -> Option<TokenHash> {
        self.cookie(cookie::REQUEST).and_then(TokenHash::of_presented)
    }

    /// Returns whether the posted form was shown to this browser by one of our own pages.
    ///
    /// # Errors
    /// When storage fails.
    pub fn is_own_form(&self, read: &impl Read) -> Result<bool, Abort> {
        self.browser().map_or(Ok(false), |browser| self.is_own_form_of(read, &browser))
    }

    /// Returns whether the browser's headers confirm that one of this realm's pages sent the form. Only
    /// [`is_own_form`](Self::is_own_form) confirms that it was shown to this particular session.
    #[must_use]
    pub fn is_from_own_page(&self) -> bool {
        origin::is_surely_own(&self.parts.headers, &self.realm.row)
    }

    /// Returns whether one of our own pages showed the posted form to the holder of this token.
    ///
    /// # Errors
    /// When storage fails.
    pub fn is_own_form_of(&self, read: &impl Read, token: &TokenHash) -> Result<bool, Abort> {
        let Some(proof) = self.form.get(CSRF_FIELD) else { return Ok(false) };
        Ok(origin::is_own(&self.parts.headers, &self.realm.row) && csrf::proves(read, &self.realm.key, token, proof)?)
    }

    /// Creates an error page in this request's realm and language.
    #[must_use]
    pub fn error(&self, fault: PageFault) -> ErrorPage {
        ErrorPage::new(fault, &self.context, &self.parts.headers, Some(&self.realm)).opened_by(&self.parts)
    }

    /// Returns the caller: the session's user, or an anonymous caller if there is no valid session.
    #[must_use]
    pub fn caller(&self, session: Option<&LiveSession>) -> Caller {
        let (address, request) = (self.context.client(), self.context.id.as_ref());
        match session {
            Some(session) => Caller::session(session, address, request),
            None => Caller::anonymous(address, request),
        }
    }
}

impl<S: AsRef<Services> + Sync> Requirement<S> for PageCall {
    const REQUIRES: Requires = Requires::Page;

    async fn admit(state: &S, incoming: Incoming) -> Result<Self, Rejection> {
        Self::take(state.as_ref(), incoming).await?.confirm_session(state.as_ref()).await
    }
}

/// A request for a page that needs no valid session, and so waits for no identity source. Its `session` is always `None`.
pub struct SessionlessCall(pub PageCall);

impl<S: AsRef<Services> + Sync> Requirement<S> for SessionlessCall {
    const REQUIRES: Requires = Requires::Page;

    async fn admit(state: &S, incoming: Incoming) -> Result<Self, Rejection> {
        PageCall::take(state.as_ref(), incoming).await.map(Self)
    }
}

/// A form with files or long text. As with [`PageCall`], it may come from another site.
pub struct UploadCall {
    /// The request, with the form's text fields.
    pub page: PageCall,
    /// The uploaded files, each with its field name.
    pub files: Vec<(String, bytes::Bytes)>,
}

impl<S: AsRef<Services> + Sync> Requirement<S> for UploadCall {
    const REQUIRES: Requires = Requires::Page;

    async fn admit(state: &S, mut incoming: Incoming) -> Result<Self, Rejection> {
        let services = state.as_ref();
        let (realm, path) = head(services, &mut incoming).await?;
        let shown = |fault, incoming: &Incoming| reject(services.pages.as_ref(), fault, incoming, Some(&realm));
        let Ok(query) = incoming.query() else { return Err(shown(PageFault::BadRequest, &incoming)) };
        let (form, files) = incoming.upload().await.map_err(|error| shown(fault(&error), &incoming))?;
        Ok(Self { page: PageCall::new(incoming, realm, path, query, form).confirm_session(services).await?, files })
    }
}

/// A form that one of our own pages showed to this browser. Any other form is rejected with 403.
pub struct OwnFormCall(pub PageCall);

impl<S: AsRef<Services> + Sync> Requirement<S> for OwnFormCall {
    const REQUIRES: Requires = Requires::OwnForm;

    async fn admit(state: &S, incoming: Incoming) -> Result<Self, Rejection> {
        let services = state.as_ref();
        let call = PageCall::take(services, incoming).await?;
        let request = call.context.request();
        let own = services.store.view(&request, Freshness::Local, |view| call.is_own_form(view)).await;
        match own {
            Ok(own) if own.answer => call.confirm_session(services).await.map(Self),
            Ok(_) => Err(error_page(services.pages.as_ref(), &call.error(PageFault::Forged)).into()),
            Err(error) => {
                let page = call.error(PageFault::Unavailable).of_store(error);
                Err(error_page(services.pages.as_ref(), &page).into())
            }
        }
    }
}

/// A browser's request from any site, with all query and form parameters exactly as sent. For endpoints that handle
/// repeated parameters themselves.
pub struct ParametersCall {
    /// The request. Its own query and form are empty.
    pub page: PageCall,
    /// The name and value pairs, in order.
    pub parameters: Vec<(String, String)>,
}

impl<S: AsRef<Services> + Sync> Requirement<S> for ParametersCall {
    const REQUIRES: Requires = Requires::Page;

    async fn admit(state: &S, mut incoming: Incoming) -> Result<Self, Rejection> {
        let services = state.as_ref();
        let (realm, path) = head(services, &mut incoming).await?;
        let shown = |error: &BodyError, incoming: &Incoming| {
            reject(services.pages.as_ref(), fault(error), incoming, Some(&realm))
        };
        let query = form::pairs(incoming.parts.uri.query().unwrap_or_default().as_bytes());
        let mut parameters = query.map_err(|error| shown(&error.into(), &incoming))?;
        if incoming.parts.method == Method::POST {
            let posted = match incoming.bytes(Media::Form, MAX_FORM_BYTES).await {
                Ok(body) => form::pairs(&body).map_err(BodyError::from),
                Err(refused) => Err(refused.into()),
            };
            parameters.extend(posted.map_err(|error| shown(&error, &incoming))?);
        }
        let page =
            PageCall::new(incoming, realm, path, Form::default(), Form::default()).confirm_session(services).await?;
        Ok(Self { page, parameters })
    }
}

/// Returns the realm and the path parameters of a page request.
async fn head(services: &Services, incoming: &mut Incoming) -> Result<(Stored<Realms>, Vec<String>), Rejection> {
    let pages = services.pages.as_ref();
    let realm = match host::realm(services, &incoming.context, &incoming.parts).await {
        Ok(realm) => realm,
        Err(error) => return Err(no_realm(pages, incoming, error)),
    };
    match incoming.path_parameters().await {
        Ok(path) => Ok((realm, path)),
        Err(refused) => Err(reject(pages, PageFault::Refused(refused), incoming, Some(&realm))),
    }
}

/// Returns the error page kind for parameters that cannot be read.
const fn fault(error: &BodyError) -> PageFault {
    match error {
        BodyError::Refused(refused) => PageFault::Refused(*refused),
        BodyError::Form(_) | BodyError::Json { .. } => PageFault::BadRequest,
    }
}

fn reject(
    pages: &dyn PageRenderer,
    fault: PageFault,
    incoming: &Incoming,
    realm: Option<&Stored<Realms>>,
) -> Rejection {
    let page = ErrorPage::new(fault, &incoming.context, &incoming.parts.headers, realm);
    let mut response = error_page(pages, &page);
    if let PageFault::Refused(refused) = fault {
        refused.close(&mut response);
    }
    response.into()
}

fn no_realm(pages: &dyn PageRenderer, incoming: &Incoming, error: NoRealm) -> Rejection {
    match error {
        NoRealm::Refused(refused) => reject(pages, PageFault::Refused(refused), incoming, None),
        NoRealm::Store(error) => {
            let page = ErrorPage::new(PageFault::Unavailable, &incoming.context, &incoming.parts.headers, None);
            error_page(pages, &page.opened_by(&incoming.parts).of_store(error)).into()
        }
    }
}
