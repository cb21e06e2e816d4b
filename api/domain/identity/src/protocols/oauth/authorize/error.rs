//! Errors in an authorization request, and whether they are reported to the user or the client.
//!
//! Until the redirect URI is known to belong to the client, errors are shown to the user on a Woad page, so that the
//! author of a link cannot redirect users to an arbitrary site. After that, errors are returned to the client by
//! redirect.

use super::response_target::RequestedTarget;
use crate::access::ClientAccessDenial;
use crate::authentication::sign_in_rule::RuleDecision;
use crate::clients::client::RequestObjectError;
use crate::clients::client::registration::document::DocumentError;
use crate::ids::ClientId;
use crate::tokens::token::IssueTokenError;
use crate::users::access_blocker::{AccessBlocker, UserBlockedError};

/// An error that is shown only to the user.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AuthorizePageError {
    /// The request has no `client_id`.
    #[error("client_id is missing")]
    ClientMissing,
    /// No client has this ID.
    #[error("client_id is unknown")]
    ClientUnknown,
    /// The client is disabled.
    #[error("the client is suspended")]
    ClientSuspended,
    /// `client_id` or `redirect_uri` appears more than once.
    #[error("{0} is repeated")]
    RepeatedParameter(&'static str),
    /// The request has no `redirect_uri`, and the client does not have exactly one.
    #[error("redirect_uri is missing")]
    RedirectUriMissing,
    /// The `redirect_uri` is not registered for the client.
    #[error("redirect_uri is not registered for this client")]
    RedirectUriNotRegistered,
    /// The pushed request has expired, was already used for a code, or belongs to another client or browser.
    #[error("request_uri is unknown, has expired or was already used")]
    RequestUriInvalid,
    /// The client's metadata document cannot be used.
    #[error(transparent)]
    Document(DocumentError),
}

/// An error that is returned to the client. Its message contains no secrets.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AuthorizeError {
    /// A parameter is missing, repeated or malformed.
    #[error("{parameter}: {reason}")]
    InvalidParameter {
        /// The parameter's name.
        parameter: &'static str,
        /// The problem with the parameter.
        reason: &'static str,
    },
    /// A parameter appears more than once.
    #[error("a parameter is repeated")]
    RepeatedParameter,
    /// The request as a whole is too large to be passed on in a URL.
    #[error("the request is too large")]
    TooLarge,
    /// The `response_type` is not `code`.
    #[error("only response_type=code is supported")]
    UnsupportedResponseType,
    /// The client may not use the authorization code grant.
    #[error("the client may not use the authorization code grant")]
    UnauthorizedClient,
    /// The client must use PKCE.
    #[error("code_challenge is required for this client")]
    ChallengeMissing,
    /// A request object appears where none is allowed: in the device flow, twice, or inside another request object.
    #[error("request objects are not supported here")]
    RequestNotSupported,
    /// The request object is invalid.
    #[error(transparent)]
    InvalidRequestObject(#[from] RequestObjectError),
    /// A request object is passed by reference, but Woad never fetches one.
    #[error("request_uri is supported only for pushed authorization requests")]
    RequestUriNotSupported,
    /// The request has the unsupported `registration` parameter.
    #[error("registration is not supported")]
    RegistrationNotSupported,
    /// The requested scopes are invalid.
    #[error("{0}")]
    InvalidScope(String),
    /// The requested audience is invalid.
    #[error("{0}")]
    InvalidTarget(String),
    /// The user or the realm denied the request.
    #[error("access denied")]
    AccessDenied,
    /// The client or an audience is restricted to other users.
    #[error(transparent)]
    ClientAccessDenied(#[from] ClientAccessDenial),
    /// With `prompt=none`: no user is signed in, another user than the requested one is, or the sign-in is too old.
    #[error("sign-in is required")]
    LoginRequired,
    /// A user signed in for this request, but not the requested one.
    #[error("the user who signed in is not the requested user")]
    DifferentUser,
    /// The user signed in for this request at a provider that did not prove a recent authentication.
    #[error("the identity provider of the user did not confirm a recent authentication")]
    UnknownAuthTime,
    /// With `prompt=none`: the user's consent is needed.
    #[error("consent is required")]
    ConsentRequired,
    /// The user must sign the realm's acceptable use policy, but `prompt=none` allows no page for that.
    #[error("the acceptable use policy must be signed")]
    AupUnsigned,
    /// The session lacks a second factor, but `prompt=none` allows no page that asks for it. The value is the sign-in
    /// rule that requires it, if one does.
    #[error("a second factor is required")]
    SecondFactorRequired(Option<Box<RuleDecision>>),
    /// The request requires an `acr` that the sign-in does not have.
    #[error("the sign-in does not meet the essential authentication context class")]
    UnmetAcr,
    /// No token can be issued, for example because the profile is not supported or the token would be too large.
    #[error("{0}")]
    TokenNotIssuable(String),
}

impl AuthorizeError {
    /// Returns the decision of the sign-in rule that caused this error, if one did.
    #[must_use]
    pub fn find_rule_decision(&self) -> Option<&RuleDecision> {
        match self {
            Self::ClientAccessDenied(ClientAccessDenial { rule, .. }) | Self::SecondFactorRequired(rule) => {
                rule.as_deref()
            }
            _ => None,
        }
    }

    /// Returns the value of the `error` parameter.
    #[must_use]
    pub const fn code(&self) -> &'static str {
        match self {
            Self::InvalidParameter { .. }
            | Self::RepeatedParameter
            | Self::TooLarge
            | Self::ChallengeMissing
            | Self::TokenNotIssuable(_) => "invalid_request",
            Self::UnsupportedResponseType => "unsupported_response_type",
            Self::UnauthorizedClient => "unauthorized_client",
            Self::RequestNotSupported => "request_not_supported",
            Self::InvalidRequestObject(_) => "invalid_request_object",
            Self::RequestUriNotSupported => "request_uri_not_supported",
            Self::RegistrationNotSupported => "registration_not_supported",
            Self::InvalidScope(_) => "invalid_scope",
            Self::InvalidTarget(_) => "invalid_target",
            Self::AccessDenied | Self::ClientAccessDenied(_) => "access_denied",
            Self::LoginRequired | Self::DifferentUser | Self::UnknownAuthTime => "login_required",
            Self::ConsentRequired => "consent_required",
            Self::AupUnsigned | Self::SecondFactorRequired(_) => "interaction_required",
            Self::UnmetAcr => "unmet_authentication_requirements",
        }
    }
}

impl From<IssueTokenError> for AuthorizeError {
    fn from(error: IssueTokenError) -> Self {
        let message = error.to_string();
        match error {
            IssueTokenError::ClientSuspended
            | IssueTokenError::GrantTypeNotAllowed(_)
            | IssueTokenError::PublicClient
            | IssueTokenError::Document(_)
            | IssueTokenError::OwnerInactive => Self::UnauthorizedClient,
            IssueTokenError::Scope(_) => Self::InvalidScope(message),
            IssueTokenError::UserBlocked(UserBlockedError { blocker: AccessBlocker::AupUnsigned, .. }) => {
                Self::AupUnsigned
            }
            IssueTokenError::UserNotFound | IssueTokenError::UserBlocked(_) => Self::AccessDenied,
            IssueTokenError::ClientAccessDenied(denial) => denial.into(),
            IssueTokenError::SecondFactorRequired => Self::SecondFactorRequired(None),
            IssueTokenError::SecondFactorRequiredByRule(decision) => Self::SecondFactorRequired(Some(decision)),
            IssueTokenError::TooLarge
            | IssueTokenError::CustomClaim(_)
            | IssueTokenError::HooksPending(_)
            | IssueTokenError::MissingBinding(_) => Self::TokenNotIssuable(message),
        }
    }
}

/// An error in a request that identifies its client. [`super::evaluate_error`] decides whether it may be returned to
/// that client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AuthorizeRedirectError {
    pub(super) client_id: ClientId,
    pub(super) redirect_uri: Option<String>,
    pub(super) state: Option<String>,
    pub(super) form_post: bool,
    /// The error to report.
    pub error: AuthorizeError,
}

impl AuthorizeRedirectError {
    /// Replaces the error with another one for the same request.
    pub(super) fn with_error(self, error: AuthorizeError) -> AuthorizeRequestError {
        AuthorizeRequestError::Redirect(Box::new(Self { error, ..self }))
    }

    pub(super) fn requested_target(&self) -> RequestedTarget<'_> {
        RequestedTarget {
            client_id: self.client_id.as_str(),
            redirect_uri: self.redirect_uri.as_deref(),
            state: self.state.as_deref(),
            form_post: self.form_post,
        }
    }
}

/// An error that is found in a request by itself, without stored state.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AuthorizeRequestError {
    /// The error is shown only to the user.
    #[error(transparent)]
    Page(#[from] AuthorizePageError),
    /// The error is returned to the client, if that client is valid.
    #[error("{}", .0.error)]
    Redirect(Box<AuthorizeRedirectError>),
}
