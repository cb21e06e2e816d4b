//! The reasons why a request does not reach the application.

use crate::authentication::session::InvalidSessionError;
use crate::tokens::grant::InactiveGrantReason;
use crate::tokens::token::IssueTokenError;

/// The reason a request is denied, or a code yields no cookie.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ForwardAuthDenial {
    /// The client does not exist, or does not have the origin.
    #[error("the client does not exist or does not have this origin: set it with --forward-auth-origin")]
    UnknownOrigin,
    /// The client is disabled.
    #[error("the client is suspended")]
    ClientSuspended,
    /// The application knows its users by name, and may not learn this user's.
    #[error("a scope policy denies the scope profile, which the application needs for the username")]
    UserNameWithheld,
    /// The list of groups is too long. A partial list could omit a group that the application bans.
    #[error("the user's groups exceed 32 KiB: remove the scope groups from the client, or the user from some groups")]
    TooManyGroups,
    /// The code is unknown, used or expired, or belongs to another browser or protocol.
    #[error("the code is not valid in this browser")]
    InvalidCode,
    /// The request has no cookie that was issued for this client and origin.
    #[error("no valid cookie")]
    InvalidCookie,
    /// The session in which the user signed in has ended.
    #[error(transparent)]
    Session(#[from] InvalidSessionError),
    /// The grant was revoked.
    #[error(transparent)]
    Grant(#[from] InactiveGrantReason),
    /// The user would get no token for the client.
    #[error(transparent)]
    Admission(#[from] IssueTokenError),
    /// The client has gained a scope, or the user removed one from the authorization request.
    #[error("the sign-in does not cover all of the client's scopes")]
    ScopeNotGranted,
    /// The client's hooks have not been asked recently.
    #[error("the client's hooks must be asked again")]
    HooksDue,
}

impl ForwardAuthDenial {
    /// Whether an authorization request resolves the denial or explains it to the user.
    #[must_use]
    pub const fn needs_sign_in(&self) -> bool {
        !matches!(self, Self::UnknownOrigin | Self::ClientSuspended | Self::UserNameWithheld | Self::TooManyGroups)
    }
}
