//! Errors of the token endpoint, and their responses (RFC 6749 §5.2).

use http::StatusCode;
use raft_store_core::StoreError;
use woad_connectors::NotFresh;
use woad_http::services::NoRandomness;
use woad_http::{CertificateFault, Code, NoCertificate, OAuthError, PoolError, REFUSED_SIGN_IN, TooMany, Unavailable};
use woad_identity::audience::AudienceFault;
use woad_identity::client::ClientAuthError;
use woad_identity::code::RedeemError;
use woad_identity::device::{INTERVAL_SECONDS, PollError};
use woad_identity::direct::{AttemptError, CertificateGrantError, PasswordGrantError};
use woad_identity::exchange::ExchangeError;
use woad_identity::grant::{GrantDead, GrantRefused};
use woad_identity::keys::{NoKey, SignError};
use woad_identity::refresh::RefreshError;
use woad_identity::scope::{ScopeFault, ScopeRefused};
use woad_identity::signin::Throttled;
use woad_identity::token::{IdTokenError, InvalidExpiresIn, IssueRefused};

use super::certificate::NotExchanged;
use crate::client::NoClient;

/// The reason why no token is issued.
#[derive(Debug, thiserror::Error)]
pub(super) enum TokenError {
    #[error("Missing grant type")]
    GrantMissing,
    #[error("Unsupported grant type")]
    GrantUnsupported,
    #[error("Missing parameter: {0}")]
    Missing(&'static str),
    #[error(transparent)]
    Scope(#[from] ScopeFault),
    #[error(transparent)]
    Audience(#[from] AudienceFault),
    #[error(transparent)]
    ExpiresIn(#[from] InvalidExpiresIn),
    #[error(transparent)]
    Client(#[from] NoClient),
    #[error(transparent)]
    Refused(#[from] IssueRefused),
    #[error(transparent)]
    Code(#[from] RedeemError),
    #[error(transparent)]
    Refresh(#[from] RefreshError),
    #[error(transparent)]
    Exchange(#[from] ExchangeError),
    #[error("{0} is not supported: only access tokens are exchanged")]
    TokenType(&'static str),
    #[error(transparent)]
    Device(#[from] PollError),
    /// A device polls faster than it was told to.
    #[error("Polls must be {INTERVAL_SECONDS} s apart")]
    TooFast,
    /// The store did not respond to the poll of a device that may be approved.
    #[error("The result is not known yet, poll again")]
    NotYetKnown,
    #[error(transparent)]
    Attempt(#[from] AttemptError),
    #[error(transparent)]
    Password(#[from] PasswordGrantError),
    #[error(transparent)]
    NoCertificate(#[from] NoCertificate),
    #[error(transparent)]
    NotExchanged(#[from] NotExchanged),
    #[error(transparent)]
    Certificate(#[from] CertificateGrantError),
    /// The password was not checked.
    #[error(transparent)]
    Busy(#[from] PoolError),
    #[error(transparent)]
    Manager(#[from] NotFresh),
    #[error(transparent)]
    TooMany(#[from] TooMany),
    #[error(transparent)]
    IdToken(#[from] IdTokenError),
    #[error(transparent)]
    NoKey(#[from] NoKey),
    #[error(transparent)]
    Sign(#[from] SignError),
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error(transparent)]
    Random(#[from] NoRandomness),
}

impl TokenError {
    /// Returns whether the error is the server's and not caused by the request.
    pub(super) const fn is_ours(&self) -> bool {
        matches!(
            self,
            Self::NotYetKnown
                | Self::Store(_)
                | Self::Busy(_)
                | Self::Manager(NotFresh::Fault(_))
                | Self::NoKey(_)
                | Self::Sign(_)
                | Self::Random(_)
                | Self::IdToken(IdTokenError::Sign(_))
        )
    }

    /// Returns whether a device has to poll again because its user has not decided yet.
    pub(super) const fn is_pending(&self) -> bool {
        matches!(self, Self::TooFast | Self::Device(PollError::Pending))
    }

    pub(super) fn into_error(self, client_id: &str) -> OAuthError {
        let text = self.to_string();
        match self {
            Self::GrantMissing
            | Self::Missing(_)
            | Self::ExpiresIn(_)
            | Self::TokenType(_)
            | Self::NotExchanged(_)
            | Self::Audience(AudienceFault::Malformed)
            | Self::IdToken(IdTokenError::TooLarge) => OAuthError::new(Code::InvalidRequest, text),
            Self::GrantUnsupported => OAuthError::new(Code::UnsupportedGrantType, text),
            Self::Audience(_) => OAuthError::new(Code::InvalidTarget, text),
            Self::Scope(_) => OAuthError::new(Code::InvalidScope, text),
            Self::Client(NoClient::Auth(ClientAuthError::Suspended)) => suspended(client_id),
            Self::Client(no_client) => no_client.into_error(client_id),
            Self::Refused(refused) | Self::Attempt(AttemptError::Refused(refused)) => of_decision(&refused, client_id),
            Self::Code(error) => of_code(&error, client_id),
            Self::Refresh(error) => of_refresh(&error, client_id),
            Self::Exchange(error) => of_exchange(&error, client_id),
            Self::Device(error) => of_device(&error, client_id),
            Self::Attempt(AttemptError::Throttled(Throttled { retry_after })) => {
                too_many(&text, retry_after.as_secs().max(1))
            }
            Self::NoCertificate(NoCertificate::Throttled { seconds }) => too_many(&text, seconds),
            Self::NoCertificate(NoCertificate::Refused(CertificateFault::Missing)) => {
                let there = "use the URL under mtls_endpoint_aliases in the discovery document, which requests a certificate";
                OAuthError::new(Code::InvalidRequest, format!("{text}: {there}"))
            }
            Self::NoCertificate(NoCertificate::Refused(_)) => OAuthError::new(Code::InvalidRequest, text),
            Self::Password(PasswordGrantError::SignIn(refused)) => {
                tracing::info!(
                    "@type" = REFUSED_SIGN_IN,
                    category = "AUTHENTICATION",
                    client_id,
                    reason = %refused,
                    "password rejected"
                );
                // INDIGO's text.
                OAuthError::new(Code::InvalidGrant, "Bad credentials")
            }
            Self::Certificate(CertificateGrantError::SignIn(_)) | Self::Manager(NotFresh::Gone) => {
                OAuthError::new(Code::InvalidGrant, text)
            }
            Self::Password(PasswordGrantError::Grant(refused))
            | Self::Certificate(CertificateGrantError::Grant(refused)) => {
                of_grant(&refused, client_id).unwrap_or_else(|| OAuthError::new(Code::InvalidGrant, text))
            }
            Self::TooMany(error) => error.into(),
            Self::Busy(error) => Unavailable::from(error).into(),
            Self::Manager(NotFresh::Fault(fault)) => Unavailable::from(fault).into(),
            Self::TooFast => OAuthError::new(Code::SlowDown, text),
            Self::NotYetKnown => OAuthError::new(Code::AuthorizationPending, text),
            Self::IdToken(IdTokenError::NotPermitted | IdTokenError::Sign(_)) | Self::NoKey(_) | Self::Sign(_) => {
                tracing::error!(reason = %text, "failed to sign a token");
                OAuthError::new(Code::TemporarilyUnavailable, "Tokens can't be signed now")
            }
            Self::Store(error) => error.into(),
            Self::Random(none) => Unavailable::from(none).into(),
        }
    }
}

/// Returns the error for a suspended client. It is not `invalid_client`, as at other endpoints: on that error,
/// self-registering clients discard their registration and create a new one, which would defeat the suspension.
fn suspended(client_id: &str) -> OAuthError {
    tracing::info!(client_id, reason = "client suspended", "no token issued");
    OAuthError::new(Code::InvalidGrant, format!("Client {client_id} is suspended"))
}

fn too_many(text: &str, seconds: u64) -> OAuthError {
    OAuthError::new(Code::TemporarilyUnavailable, text)
        .with_status(StatusCode::TOO_MANY_REQUESTS)
        .with_retry_after(seconds)
}

/// Returns the error that a client is given about one of its own grants. `None` means that it may only learn that the
/// grant is invalid.
fn of_grant(refused: &GrantRefused, client_id: &str) -> Option<OAuthError> {
    let code = match refused {
        GrantRefused::Dead(GrantDead::Stopped(_)) => Code::InvalidGrant,
        GrantRefused::Dead(_) => return None,
        GrantRefused::NoScope => Code::InvalidScope,
        GrantRefused::Audience => Code::InvalidTarget,
        GrantRefused::Refused(refused) => return Some(of_decision(refused, client_id)),
    };
    Some(OAuthError::new(code, refused.to_string()))
}

pub(crate) fn of_decision(refused: &IssueRefused, client_id: &str) -> OAuthError {
    let text = refused.to_string();
    match refused {
        IssueRefused::Scope(ScopeRefused::NotAllowed(scope)) => {
            OAuthError::new(Code::InvalidScope, format!("Scope '{scope}' not allowed for client '{client_id}'"))
        }
        IssueRefused::Scope(ScopeRefused::Fault(_) | ScopeRefused::NotMember(_)) => {
            OAuthError::new(Code::InvalidScope, text)
        }
        IssueRefused::Suspended => suspended(client_id),
        IssueRefused::Grant(_) | IssueRefused::PublicClient | IssueRefused::OwnerInactive => {
            OAuthError::new(Code::UnauthorizedClient, text)
        }
        IssueRefused::UserGone | IssueRefused::Stopped(_) | IssueRefused::SecondFactor => {
            OAuthError::new(Code::InvalidGrant, text)
        }
        IssueRefused::TooLarge | IssueRefused::Unbound(_) => OAuthError::new(Code::InvalidRequest, text),
    }
}

/// Converts an authorization code error. The details are only logged, so that an attacker who tries a leaked code
/// learns nothing.
fn of_code(error: &RedeemError, client_id: &str) -> OAuthError {
    let code_is_bad = || {
        tracing::info!(client_id, reason = %error, "authorization code rejected");
        OAuthError::new(Code::InvalidGrant, "Invalid authorization code")
    };
    match error {
        RedeemError::Reused => {
            tracing::warn!(client_id, "authorization code reused: its grant has been revoked");
            OAuthError::new(Code::InvalidGrant, "Invalid authorization code")
        }
        RedeemError::Unknown
        | RedeemError::OtherClient
        | RedeemError::RedirectUri
        | RedeemError::Verifier
        | RedeemError::Unproven => code_is_bad(),
        RedeemError::Grant(refused) => of_grant(refused, client_id).unwrap_or_else(code_is_bad),
    }
}

/// Converts a device code error like an authorization code error, except that a device is told its user's decision (RFC
/// 8628 §3.5).
fn of_device(error: &PollError, client_id: &str) -> OAuthError {
    let code_is_bad = || {
        tracing::info!(client_id, reason = %error, "device code rejected");
        OAuthError::new(Code::InvalidGrant, "Invalid device code")
    };
    let code = match error {
        PollError::Pending => Code::AuthorizationPending,
        PollError::Denied => Code::AccessDenied,
        PollError::Expired => Code::ExpiredToken,
        PollError::Grant(refused) => return of_grant(refused, client_id).unwrap_or_else(code_is_bad),
        PollError::Unknown | PollError::OtherClient | PollError::Verifier | PollError::Redeemed | PollError::Reused => {
            return code_is_bad();
        }
    };
    OAuthError::new(code, error.to_string()).with_status(StatusCode::BAD_REQUEST)
}

/// Converts a refresh token error like an authorization code error.
fn of_refresh(error: &RefreshError, client_id: &str) -> OAuthError {
    let token_is_bad = || {
        tracing::info!(client_id, reason = %error, "refresh token rejected");
        OAuthError::new(Code::InvalidGrant, "Invalid refresh token")
    };
    match error {
        RefreshError::Reused => {
            tracing::warn!(client_id, "refresh token reused: its family has been revoked");
            OAuthError::new(Code::InvalidGrant, "Invalid refresh token")
        }
        RefreshError::Unknown | RefreshError::OtherClient | RefreshError::Unproven => token_is_bad(),
        RefreshError::Scope(_) | RefreshError::NoScope => OAuthError::new(Code::InvalidScope, error.to_string()),
        RefreshError::Grant(refused) => of_grant(refused, client_id).unwrap_or_else(token_is_bad),
    }
}

/// Converts a token exchange error. A service that was sent a token learns only that it cannot be exchanged.
fn of_exchange(error: &ExchangeError, client_id: &str) -> OAuthError {
    let text = error.to_string();
    let token_is_bad = |which: &str| {
        tracing::info!(client_id, reason = %text, "token exchange rejected");
        OAuthError::new(Code::InvalidRequest, format!("Invalid {which} token"))
    };
    match error {
        ExchangeError::Subject(_) | ExchangeError::SubjectInactive(_) => token_is_bad("subject"),
        ExchangeError::Actor(_) | ExchangeError::ActorInactive(_) | ExchangeError::ActorOfOther => {
            token_is_bad("actor")
        }
        ExchangeError::ActorIsSubject | ExchangeError::TooManyActors | ExchangeError::Unproven(_) => {
            OAuthError::new(Code::InvalidRequest, text)
        }
        ExchangeError::OwnRefreshToken
        | ExchangeError::OfProxyGroups
        | ExchangeError::NoPolicy
        | ExchangeError::Denied(_) => {
            // RFC 6749 §5.2 has 400 for all errors of the token endpoint but `invalid_client`.
            OAuthError::new(Code::AccessDenied, text).with_status(StatusCode::BAD_REQUEST)
        }
        ExchangeError::NoRefreshToken
        | ExchangeError::OriginScope(_)
        | ExchangeError::PolicyScope(_)
        | ExchangeError::AddedScope(_)
        | ExchangeError::NoScope => OAuthError::new(Code::InvalidScope, text),
        ExchangeError::OwnScope(scope) => {
            OAuthError::new(Code::InvalidScope, format!("Scope '{scope}' not allowed for client '{client_id}'"))
        }
        ExchangeError::Refused(refused) => of_decision(refused, client_id),
    }
}
