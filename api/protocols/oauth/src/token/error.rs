//! Errors of the token endpoint, and their responses (RFC 6749 §5.2).

use http::StatusCode;
use raft_store_core::StoreError;
use woad_connectors::UserRefreshError;
use woad_connectors::hooks::HookRejection;
use woad_http::services::RandomError;
use woad_http::{
    AUTH_FAILURE_EVENT, CertificateAuthError, ClientCertError, OAuthError, OAuthErrorCode, PasswordPoolError,
    RateLimitError, UnavailableError,
};
use woad_identity::RecordKey as _;
use woad_identity::authentication::signin::{PasswordSignInError, ThrottledError};
use woad_identity::clients::client::ClientAuthError;
use woad_identity::protocols::oauth::code::RedeemCodeError;
use woad_identity::protocols::oauth::device::{INTERVAL_SECONDS, PollError};
use woad_identity::protocols::oauth::direct::{CertificateGrantError, PasswordAttemptError, PasswordGrantError};
use woad_identity::protocols::oauth::exchange::ExchangeError;
use woad_identity::protocols::oauth::refresh::RefreshGrantError;
use woad_identity::tokens::audience::AudienceError;
use woad_identity::tokens::grant::{GrantError, InactiveGrantReason};
use woad_identity::tokens::keys::{KeyUnavailableError, SignError};
use woad_identity::tokens::scope::{InvalidScopeError, ScopeRequestError};
use woad_identity::tokens::token::{IdTokenError, InvalidExpiresInError, IssueTokenError};

use super::certificate::CertificateExchangeError;
use crate::client_auth::ClientCheckError;

/// The reason why no token is issued.
#[derive(Debug, thiserror::Error)]
pub(super) enum TokenError {
    #[error("Missing grant type")]
    MissingGrantType,
    #[error("Unsupported grant type")]
    UnsupportedGrantType,
    #[error("Missing parameter: {0}")]
    MissingParameter(&'static str),
    #[error(transparent)]
    Scope(#[from] InvalidScopeError),
    #[error(transparent)]
    Audience(#[from] AudienceError),
    #[error(transparent)]
    ExpiresIn(#[from] InvalidExpiresInError),
    #[error(transparent)]
    Client(#[from] ClientCheckError),
    #[error(transparent)]
    Denied(#[from] IssueTokenError),
    #[error(transparent)]
    Code(#[from] RedeemCodeError),
    #[error(transparent)]
    Refresh(#[from] RefreshGrantError),
    #[error(transparent)]
    Exchange(#[from] ExchangeError),
    #[error("{0} is not supported: only access tokens are exchanged")]
    UnsupportedTokenType(&'static str),
    #[error(transparent)]
    Device(#[from] PollError),
    /// A device polls faster than it was told to.
    #[error("Polls must be {INTERVAL_SECONDS} s apart")]
    PollingTooFast,
    /// The store did not respond to the poll of a device that may be approved.
    #[error("The result is not known yet, poll again")]
    PollResultUnknown,
    #[error(transparent)]
    PasswordAttempt(#[from] PasswordAttemptError),
    #[error(transparent)]
    Password(#[from] PasswordGrantError),
    #[error(transparent)]
    NoCertificate(#[from] CertificateAuthError),
    #[error(transparent)]
    CertificateExchange(#[from] CertificateExchangeError),
    #[error(transparent)]
    Certificate(#[from] CertificateGrantError),
    /// The password was not checked.
    #[error(transparent)]
    PasswordPool(#[from] PasswordPoolError),
    #[error(transparent)]
    IdentitySource(#[from] UserRefreshError),
    #[error(transparent)]
    Hook(#[from] HookRejection),
    #[error(transparent)]
    RateLimited(#[from] RateLimitError),
    #[error(transparent)]
    IdToken(#[from] IdTokenError),
    #[error(transparent)]
    KeyUnavailable(#[from] KeyUnavailableError),
    #[error(transparent)]
    Sign(#[from] SignError),
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error(transparent)]
    Random(#[from] RandomError),
}

impl TokenError {
    /// Returns whether the error is the server's and not caused by the request.
    pub(super) const fn is_server_error(&self) -> bool {
        matches!(
            self,
            Self::PollResultUnknown
                | Self::Store(_)
                | Self::PasswordPool(_)
                | Self::Hook(HookRejection::Failed | HookRejection::Store(_))
                | Self::IdentitySource(UserRefreshError::Connector(_))
                | Self::KeyUnavailable(_)
                | Self::Sign(_)
                | Self::Random(_)
                | Self::IdToken(IdTokenError::Sign(_))
        )
    }

    /// Returns whether a device has to poll again because its user has not decided yet.
    pub(super) const fn is_pending(&self) -> bool {
        matches!(self, Self::PollingTooFast | Self::Device(PollError::Pending))
    }

    pub(super) fn into_oauth_error(self, client_id: &str) -> OAuthError {
        let description = self.to_string();
        match self {
            Self::MissingGrantType
            | Self::MissingParameter(_)
            | Self::ExpiresIn(_)
            | Self::UnsupportedTokenType(_)
            | Self::CertificateExchange(_)
            | Self::Audience(AudienceError::Malformed)
            | Self::IdToken(IdTokenError::TooLarge) => OAuthError::new(OAuthErrorCode::InvalidRequest, description),
            Self::UnsupportedGrantType => OAuthError::new(OAuthErrorCode::UnsupportedGrantType, description),
            Self::Audience(_) => OAuthError::new(OAuthErrorCode::InvalidTarget, description),
            Self::Scope(_) => OAuthError::new(OAuthErrorCode::InvalidScope, description),
            Self::Client(ClientCheckError::Auth(ClientAuthError::Suspended)) => suspended_client_error(client_id),
            Self::Client(auth_error) => auth_error.into_oauth_error(client_id),
            // No grant is invalid here: the request only has to name another audience (RFC 8707 §2).
            Self::Denied(IssueTokenError::ClientAccessDenied(denial))
            | Self::Exchange(ExchangeError::Issue(IssueTokenError::ClientAccessDenied(denial)))
                if denial.client.client_id().as_str() != client_id =>
            {
                OAuthError::new(OAuthErrorCode::InvalidTarget, description)
            }
            Self::Denied(denial) | Self::PasswordAttempt(PasswordAttemptError::Denied(denial)) => {
                map_issue_denial(&denial, client_id)
            }
            Self::Code(error) => map_code_error(&error, client_id),
            Self::Refresh(error) => map_refresh_error(&error, client_id),
            Self::Exchange(error) => map_exchange_error(&error, client_id),
            Self::Device(error) => map_device_error(&error, client_id),
            Self::PasswordAttempt(PasswordAttemptError::Throttled(ThrottledError { retry_after })) => {
                rate_limit_error(&description, retry_after.as_secs().max(1))
            }
            Self::NoCertificate(CertificateAuthError::Throttled { seconds }) => rate_limit_error(&description, seconds),
            Self::NoCertificate(CertificateAuthError::Rejected(ClientCertError::Missing)) => {
                let hint =
                    "use the URL under mtls_endpoint_aliases in the discovery document, which requests a certificate";
                OAuthError::new(OAuthErrorCode::InvalidRequest, format!("{description}: {hint}"))
            }
            Self::NoCertificate(CertificateAuthError::Rejected(_)) => {
                OAuthError::new(OAuthErrorCode::InvalidRequest, description)
            }
            Self::Password(PasswordGrantError::Login(denial)) => {
                tracing::info!(
                    "@type" = AUTH_FAILURE_EVENT,
                    category = "AUTHENTICATION",
                    client_id,
                    reason = %denial,
                    "password rejected"
                );
                if matches!(denial, PasswordSignInError::ExpiredAtSource) {
                    OAuthError::new(
                        OAuthErrorCode::InvalidGrant,
                        "The password has expired. Change it in the directory.",
                    )
                } else {
                    // INDIGO's text.
                    OAuthError::new(OAuthErrorCode::InvalidGrant, "Bad credentials")
                }
            }
            Self::Certificate(CertificateGrantError::Login(_))
            | Self::IdentitySource(UserRefreshError::UserNotListed) => {
                OAuthError::new(OAuthErrorCode::InvalidGrant, description)
            }
            Self::Password(PasswordGrantError::Grant(denial))
            | Self::Certificate(CertificateGrantError::Grant(denial)) => map_grant_denial(&denial, client_id)
                .unwrap_or_else(|| OAuthError::new(OAuthErrorCode::InvalidGrant, description)),
            Self::Hook(rejection) => match rejection.into_denial() {
                Ok(message) => {
                    OAuthError::new(OAuthErrorCode::AccessDenied, message).with_status(StatusCode::BAD_REQUEST)
                }
                Err(unavailable) => unavailable.into(),
            },
            Self::RateLimited(error) => error.into(),
            Self::PasswordPool(error) => UnavailableError::from(error).into(),
            Self::IdentitySource(UserRefreshError::Connector(failure)) => UnavailableError::from(failure).into(),
            Self::PollingTooFast => OAuthError::new(OAuthErrorCode::SlowDown, description),
            Self::PollResultUnknown => OAuthError::new(OAuthErrorCode::AuthorizationPending, description),
            Self::IdToken(IdTokenError::NotPermitted | IdTokenError::Sign(_))
            | Self::KeyUnavailable(_)
            | Self::Sign(_) => {
                tracing::error!(reason = %description, "failed to sign a token");
                OAuthError::new(OAuthErrorCode::TemporarilyUnavailable, "Tokens cannot be signed at the moment")
            }
            Self::Store(error) => error.into(),
            Self::Random(none) => UnavailableError::from(none).into(),
        }
    }
}

/// Returns the error for a suspended client. It is not `invalid_client`, as at other endpoints: on that error,
/// self-registering clients discard their registration and create a new one, which would defeat the suspension.
fn suspended_client_error(client_id: &str) -> OAuthError {
    tracing::info!(client_id, reason = "client suspended", "no token issued");
    OAuthError::new(OAuthErrorCode::InvalidGrant, format!("Client {client_id} is suspended"))
}

fn rate_limit_error(description: &str, seconds: u64) -> OAuthError {
    OAuthError::new(OAuthErrorCode::TemporarilyUnavailable, description)
        .with_status(StatusCode::TOO_MANY_REQUESTS)
        .with_retry_after(seconds)
}

/// Returns the error that a client is given about one of its own grants. `None` means that it may only learn that the
/// grant is invalid.
fn map_grant_denial(denial: &GrantError, client_id: &str) -> Option<OAuthError> {
    let code = match denial {
        GrantError::Inactive(InactiveGrantReason::UserBlocked(_)) => OAuthErrorCode::InvalidGrant,
        GrantError::Inactive(_) => return None,
        GrantError::NoScope => OAuthErrorCode::InvalidScope,
        GrantError::AudienceNotGranted => OAuthErrorCode::InvalidTarget,
        GrantError::Issue(denial) => return Some(map_issue_denial(denial, client_id)),
    };
    Some(OAuthError::new(code, denial.to_string()))
}

pub(crate) fn map_issue_denial(denial: &IssueTokenError, client_id: &str) -> OAuthError {
    let description = denial.to_string();
    match denial {
        IssueTokenError::Scope(ScopeRequestError::NotAllowed(scope)) => OAuthError::new(
            OAuthErrorCode::InvalidScope,
            format!("Scope '{scope}' not allowed for client '{client_id}'"),
        ),
        IssueTokenError::Scope(ScopeRequestError::Malformed(_) | ScopeRequestError::NotMember(_)) => {
            OAuthError::new(OAuthErrorCode::InvalidScope, description)
        }
        IssueTokenError::Document(_) => OAuthError::new(OAuthErrorCode::InvalidClient, description),
        IssueTokenError::ClientSuspended => suspended_client_error(client_id),
        IssueTokenError::GrantTypeNotAllowed(_) | IssueTokenError::PublicClient | IssueTokenError::OwnerInactive => {
            OAuthError::new(OAuthErrorCode::UnauthorizedClient, description)
        }
        IssueTokenError::UserNotFound
        | IssueTokenError::UserBlocked(_)
        | IssueTokenError::ClientAccessDenied(_)
        | IssueTokenError::SecondFactorRequired
        | IssueTokenError::SecondFactorRequiredByRule(_) => OAuthError::new(OAuthErrorCode::InvalidGrant, description),
        // Not `invalid_grant`, on which clients discard a refresh token that works again once the claim is fixed.
        IssueTokenError::CustomClaim(error) => {
            tracing::warn!(client_id, reason = %error, "no token issued");
            OAuthError::new(OAuthErrorCode::InvalidRequest, description)
        }
        IssueTokenError::HooksPending(_) => UnavailableError::HOOK.into(),
        IssueTokenError::TooLarge | IssueTokenError::MissingBinding(_) => {
            OAuthError::new(OAuthErrorCode::InvalidRequest, description)
        }
    }
}

/// Converts an authorization code error. The details are only logged, so that an attacker who tries a leaked code
/// learns nothing.
fn map_code_error(error: &RedeemCodeError, client_id: &str) -> OAuthError {
    let invalid_code = || {
        tracing::info!(client_id, reason = %error, "authorization code rejected");
        OAuthError::new(OAuthErrorCode::InvalidGrant, "Invalid authorization code")
    };
    match error {
        RedeemCodeError::Reused => {
            tracing::warn!(client_id, "authorization code reused: its grant has been revoked");
            OAuthError::new(OAuthErrorCode::InvalidGrant, "Invalid authorization code")
        }
        RedeemCodeError::NotFound
        | RedeemCodeError::ClientMismatch
        | RedeemCodeError::RedirectUriMismatch
        | RedeemCodeError::InvalidVerifier
        | RedeemCodeError::DpopKeyMismatch => invalid_code(),
        RedeemCodeError::Grant(denial) => map_grant_denial(denial, client_id).unwrap_or_else(invalid_code),
    }
}

/// Converts a device code error like an authorization code error, except that a device is told its user's decision (RFC
/// 8628 §3.5).
fn map_device_error(error: &PollError, client_id: &str) -> OAuthError {
    let invalid_code = || {
        tracing::info!(client_id, reason = %error, "device code rejected");
        OAuthError::new(OAuthErrorCode::InvalidGrant, "Invalid device code")
    };
    let code = match error {
        PollError::Pending => OAuthErrorCode::AuthorizationPending,
        PollError::Denied => OAuthErrorCode::AccessDenied,
        PollError::Expired => OAuthErrorCode::ExpiredToken,
        PollError::Grant(denial) => return map_grant_denial(denial, client_id).unwrap_or_else(invalid_code),
        PollError::NotFound
        | PollError::ClientMismatch
        | PollError::InvalidVerifier
        | PollError::AlreadyRedeemed
        | PollError::Reused => {
            return invalid_code();
        }
    };
    OAuthError::new(code, error.to_string()).with_status(StatusCode::BAD_REQUEST)
}

/// Converts a refresh token error like an authorization code error.
fn map_refresh_error(error: &RefreshGrantError, client_id: &str) -> OAuthError {
    let invalid_token = || {
        tracing::info!(client_id, reason = %error, "refresh token rejected");
        OAuthError::new(OAuthErrorCode::InvalidGrant, "Invalid refresh token")
    };
    match error {
        RefreshGrantError::Reused => {
            tracing::warn!(client_id, "refresh token reused: its family has been revoked");
            OAuthError::new(OAuthErrorCode::InvalidGrant, "Invalid refresh token")
        }
        RefreshGrantError::NotFound | RefreshGrantError::ClientMismatch | RefreshGrantError::BindingNotProven => {
            invalid_token()
        }
        RefreshGrantError::ScopeNotGranted(_) | RefreshGrantError::NoScope => {
            OAuthError::new(OAuthErrorCode::InvalidScope, error.to_string())
        }
        RefreshGrantError::Grant(denial) => map_grant_denial(denial, client_id).unwrap_or_else(invalid_token),
    }
}

/// Converts a token exchange error. A service that was sent a token learns only that it cannot be exchanged.
fn map_exchange_error(error: &ExchangeError, client_id: &str) -> OAuthError {
    let description = error.to_string();
    let invalid_token = |token_role: &str| {
        tracing::info!(client_id, reason = %description, "token exchange rejected");
        OAuthError::new(OAuthErrorCode::InvalidRequest, format!("Invalid {token_role} token"))
    };
    match error {
        ExchangeError::InvalidSubjectToken(_) | ExchangeError::SubjectInactive(_) => invalid_token("subject"),
        ExchangeError::InvalidActorToken(_) | ExchangeError::ActorInactive(_) | ExchangeError::ActorClientMismatch => {
            invalid_token("actor")
        }
        ExchangeError::ActorIsSubject | ExchangeError::TooManyActors | ExchangeError::BindingNotProven(_) => {
            OAuthError::new(OAuthErrorCode::InvalidRequest, description)
        }
        ExchangeError::OwnRefreshToken
        | ExchangeError::ProxyGroupLimit
        | ExchangeError::NoPolicy
        | ExchangeError::Denied(_) => {
            // RFC 6749 §5.2 has 400 for all errors of the token endpoint but `invalid_client`.
            OAuthError::new(OAuthErrorCode::AccessDenied, description).with_status(StatusCode::BAD_REQUEST)
        }
        ExchangeError::RefreshTokenNotAllowed
        | ExchangeError::ScopeNotHeldByOrigin(_)
        | ExchangeError::ScopeDeniedByPolicy(_)
        | ExchangeError::ScopeNotInSubjectToken(_)
        | ExchangeError::NoScope => OAuthError::new(OAuthErrorCode::InvalidScope, description),
        ExchangeError::ScopeNotHeldByClient(scope) => OAuthError::new(
            OAuthErrorCode::InvalidScope,
            format!("Scope '{scope}' not allowed for client '{client_id}'"),
        ),
        ExchangeError::Issue(denial) => map_issue_denial(denial, client_id),
    }
}
