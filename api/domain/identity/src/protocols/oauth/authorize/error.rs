//! Errors in an authorization request, and whether they are reported to the user or the client.
//!
//! Until the redirect URI is known to belong to the client, errors are shown to the user on a Woad page, so that the
//! author of a link cannot redirect users to an arbitrary site. After that, errors are returned to the client by
//! redirect.

use super::target::Address;
use crate::client::RequestObjectFault;
use crate::ids::ClientId;
use crate::obstacle::{Obstacle, Stopped};
use crate::token::IssueRefused;

/// An error that is shown only to the user.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PageFault {
    /// The request has no `client_id`.
    #[error("client_id is missing")]
    ClientMissing,
    /// No client has this id.
    #[error("client_id is unknown")]
    ClientUnknown,
    /// The client is disabled.
    #[error("the client is suspended")]
    ClientSuspended,
    /// `client_id` or `redirect_uri` appears more than once.
    #[error("{0} is repeated")]
    Repeated(&'static str),
    /// The request has no `redirect_uri`, and the client does not have exactly one.
    #[error("redirect_uri is missing")]
    RedirectMissing,
    /// The `redirect_uri` is not registered for the client.
    #[error("redirect_uri is not registered for this client")]
    RedirectUnknown,
    /// The pushed request has expired, was already used for a code, or belongs to another client or browser.
    #[error("request_uri is unknown, has expired or was used")]
    RequestGone,
}

/// An error that is returned to the client. Its message contains no secrets.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AuthorizeError {
    /// A parameter is missing, repeated or malformed.
    #[error("{parameter}: {why}")]
    Parameter {
        /// The parameter's name.
        parameter: &'static str,
        /// The problem with the parameter.
        why: &'static str,
    },
    /// A parameter appears more than once.
    #[error("a parameter is repeated")]
    Repeated,
    /// The request as a whole is too large to be passed on in a URL.
    #[error("the request is too large")]
    TooLarge,
    /// The `response_type` is not `code`.
    #[error("only response_type=code is supported")]
    ResponseType,
    /// The client may not use the authorization code grant.
    #[error("the client may not use the authorization code grant")]
    Unauthorized,
    /// The client must use PKCE.
    #[error("code_challenge is required for this client")]
    ChallengeMissing,
    /// A request object appears where none is allowed: in the device flow, twice, or inside another request object.
    #[error("request objects are not supported here")]
    Request,
    /// The request object is invalid.
    #[error(transparent)]
    RequestObject(#[from] RequestObjectFault),
    /// A request object is passed by reference, but Woad never fetches one.
    #[error("request_uri is supported only for pushed authorization requests")]
    RequestUri,
    /// The request has the unsupported `registration` parameter.
    #[error("registration is not supported")]
    Registration,
    /// The requested scopes are invalid.
    #[error("{0}")]
    Scope(String),
    /// The requested audience is invalid.
    #[error("{0}")]
    Target(String),
    /// The user or the realm denied the request.
    #[error("access denied")]
    Denied,
    /// With `prompt=none`: no user is signed in, another user than the requested one is, or the sign-in is too old.
    #[error("sign-in is required")]
    LoginRequired,
    /// A user signed in for this request, but not the requested one.
    #[error("the user who signed in is not the requested user")]
    OtherPerson,
    /// With `prompt=none`: the user's consent is needed.
    #[error("consent is required")]
    ConsentRequired,
    /// The user must sign the realm's acceptable use policy, but `prompt=none` allows no page for that.
    #[error("the acceptable use policy must be signed")]
    RulesUnsigned,
    /// The session lacks a second factor, but `prompt=none` allows no page that asks for it.
    #[error("a second factor is required")]
    SecondFactor,
    /// The request requires an `acr` that the sign-in does not have.
    #[error("the sign-in does not meet the essential authentication context class")]
    UnmetAcr,
    /// No token can be issued, for example because the profile is not supported or the token would be too large.
    #[error("{0}")]
    Refused(String),
}

impl AuthorizeError {
    /// Returns the value of the `error` parameter.
    #[must_use]
    pub const fn code(&self) -> &'static str {
        match self {
            Self::Parameter { .. } | Self::Repeated | Self::TooLarge | Self::ChallengeMissing | Self::Refused(_) => {
                "invalid_request"
            }
            Self::ResponseType => "unsupported_response_type",
            Self::Unauthorized => "unauthorized_client",
            Self::Request => "request_not_supported",
            Self::RequestObject(_) => "invalid_request_object",
            Self::RequestUri => "request_uri_not_supported",
            Self::Registration => "registration_not_supported",
            Self::Scope(_) => "invalid_scope",
            Self::Target(_) => "invalid_target",
            Self::Denied => "access_denied",
            Self::LoginRequired | Self::OtherPerson => "login_required",
            Self::ConsentRequired => "consent_required",
            Self::RulesUnsigned | Self::SecondFactor => "interaction_required",
            Self::UnmetAcr => "unmet_authentication_requirements",
        }
    }
}

impl From<IssueRefused> for AuthorizeError {
    fn from(refused: IssueRefused) -> Self {
        let text = refused.to_string();
        match refused {
            IssueRefused::Suspended
            | IssueRefused::Grant(_)
            | IssueRefused::PublicClient
            | IssueRefused::OwnerInactive => Self::Unauthorized,
            IssueRefused::Scope(_) => Self::Scope(text),
            IssueRefused::Stopped(Stopped { by: Obstacle::RulesUnsigned, .. }) => Self::RulesUnsigned,
            IssueRefused::UserGone | IssueRefused::Stopped(_) => Self::Denied,
            IssueRefused::SecondFactor => Self::SecondFactor,
            IssueRefused::TooLarge | IssueRefused::Unbound(_) => Self::Refused(text),
        }
    }
}

/// An error in a request that identifies its client. [`super::refused`] decides whether it may be returned to that
/// client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RedirectFault {
    pub(super) client_id: ClientId,
    pub(super) redirect_uri: Option<String>,
    pub(super) state: Option<String>,
    pub(super) form_post: bool,
    /// The error to report.
    pub error: AuthorizeError,
}

impl RedirectFault {
    /// Replaces the error with another one for the same request.
    pub(super) fn with(self, error: AuthorizeError) -> RequestFault {
        RequestFault::Redirect(Box::new(Self { error, ..self }))
    }

    pub(super) fn address(&self) -> Address<'_> {
        Address {
            client_id: self.client_id.as_str(),
            redirect_uri: self.redirect_uri.as_deref(),
            state: self.state.as_deref(),
            form_post: self.form_post,
        }
    }
}

/// An error that is found in a request by itself, without stored state.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RequestFault {
    /// The error is shown only to the user.
    #[error(transparent)]
    Page(#[from] PageFault),
    /// The error is returned to the client, if that client is valid.
    #[error("{}", .0.error)]
    Redirect(Box<RedirectFault>),
}
