//! What can be wrong with an authorization request, and who is told.
//!
//! As long as it is not certain that the redirect URI is the client's, the person is told, on a page of ours: whoever
//! wrote the link must not be able to send anybody anywhere. After that the client is told, by redirect.

use super::target::Address;
use crate::client::RequestObjectFault;
use crate::ids::ClientId;
use crate::obstacle::{Obstacle, Stopped};
use crate::token::IssueRefused;

/// What only the person is told.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PageFault {
    /// No `client_id`.
    #[error("client_id is missing")]
    ClientMissing,
    /// No client of this id.
    #[error("client_id is unknown")]
    ClientUnknown,
    /// The client is disabled.
    #[error("the client is suspended")]
    ClientSuspended,
    /// `client_id` or `redirect_uri` stands twice.
    #[error("{0} is repeated")]
    Repeated(&'static str),
    /// No `redirect_uri`, and the client has not exactly one.
    #[error("redirect_uri is missing")]
    RedirectMissing,
    /// Not one of the client's.
    #[error("redirect_uri is not registered for this client")]
    RedirectUnknown,
    /// A pushed request that has ended, has given its code, or is another client's or another browser's.
    #[error("request_uri is unknown, has expired or was used")]
    RequestGone,
}

/// What the client is told. The text holds nothing secret.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AuthorizeError {
    /// A parameter is missing, repeated or not well-formed.
    #[error("{parameter}: {why}")]
    Parameter {
        /// Which.
        parameter: &'static str,
        /// What is wrong.
        why: &'static str,
    },
    /// A parameter stands twice.
    #[error("a parameter is repeated")]
    Repeated,
    /// All together is more than a URL can carry onwards.
    #[error("the request is too large")]
    TooLarge,
    /// Anything but `code`.
    #[error("only response_type=code is supported")]
    ResponseType,
    /// The client may not use codes.
    #[error("the client may not use the authorization code grant")]
    Unauthorized,
    /// The client must use PKCE.
    #[error("code_challenge is required for this client")]
    ChallengeMissing,
    /// A request object where there can be none: at a device, twice, or in another.
    #[error("request objects are not supported here")]
    Request,
    /// A request object that counts for nothing.
    #[error(transparent)]
    RequestObject(#[from] RequestObjectFault),
    /// A request object by reference: nothing is fetched.
    #[error("request_uri is not supported, but for that of a pushed request")]
    RequestUri,
    /// The `registration` parameter.
    #[error("registration is not supported")]
    Registration,
    /// The scopes.
    #[error("{0}")]
    Scope(String),
    /// The audience.
    #[error("{0}")]
    Target(String),
    /// The person, or the realm, said no.
    #[error("access denied")]
    Denied,
    /// `prompt=none`, and nobody is signed in, or not the one that is meant, or too long ago.
    #[error("sign-in is required")]
    LoginRequired,
    /// Somebody signed in for this request, and not the one that is meant.
    #[error("another person signed in than the one that is meant")]
    OtherPerson,
    /// `prompt=none`, and the person must be asked.
    #[error("approval is required")]
    ConsentRequired,
    /// The person has to sign the realm's rules of use, and `prompt=none` shows them no page.
    #[error("the rules of use have to be signed")]
    RulesUnsigned,
    /// The session lacks a second factor, and `prompt=none` shows no page that asks for it.
    #[error("a second factor is required")]
    SecondFactor,
    /// The request insists on an `acr` that the sign-in does not have.
    #[error("the sign-in does not have the authentication context class that is essential")]
    UnmetAcr,
    /// A profile that is not served, a token that would be too large.
    #[error("{0}")]
    Refused(String),
}

impl AuthorizeError {
    /// The `error` parameter.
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

/// A fault of a request that says whom it is from. Whether the client may be told is [`super::refused`]'s to find out.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RedirectFault {
    pub(super) client_id: ClientId,
    pub(super) redirect_uri: Option<String>,
    pub(super) state: Option<String>,
    pub(super) form_post: bool,
    /// What is wrong.
    pub error: AuthorizeError,
}

impl RedirectFault {
    /// Another fault of the same request.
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

/// A fault of a request by itself.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RequestFault {
    /// Only the person is told.
    #[error(transparent)]
    Page(#[from] PageFault),
    /// The client is told, if it is one.
    #[error("{}", .0.error)]
    Redirect(Box<RedirectFault>),
}
