//! VOMS protocol errors and their numeric codes.

/// An error that is returned to a VOMS client.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{message}")]
pub struct VomsError {
    /// The machine-readable error code.
    pub code: VomsErrorCode,
    /// The human-readable message. Clients search it for certain phrases, such as `User unknown to this VO`.
    pub message: String,
}

/// The kind of a VOMS error.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum VomsErrorCode {
    /// No member of the VO has this certificate.
    NoSuchUser,
    /// The user is suspended.
    SuspendedUser,
    /// The user must sign the AUP first.
    FailedToSignAup,
    /// The user does not have a requested group or role, or it does not exist.
    NoSuchAttribute,
    /// The request is malformed.
    BadRequest,
    /// The path does not exist.
    UnknownPath,
    /// The client certificate is missing or was rejected.
    UnauthenticatedClient,
    /// The cluster cannot serve the request now; another replica may be able to.
    Unavailable,
    /// An internal server error.
    InternalError,
}

impl VomsError {
    /// Creates an error with a human-readable message.
    pub fn new(reason: VomsErrorCode, message: impl Into<String>) -> Self {
        Self { code: reason, message: message.into() }
    }

    pub(crate) fn bad_request(message: impl Into<String>) -> Self {
        Self::new(VomsErrorCode::BadRequest, message)
    }
}

impl VomsErrorCode {
    /// Returns the code's name, as used in responses to Java clients and ARC, and in logs.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::NoSuchUser => "NoSuchUser",
            Self::SuspendedUser => "SuspendedUser",
            Self::FailedToSignAup => "FailedToSignAup",
            Self::NoSuchAttribute => "NoSuchAttribute",
            Self::BadRequest | Self::UnknownPath => "BadRequest",
            Self::UnauthenticatedClient => "UnauthenticatedClient",
            Self::Unavailable | Self::InternalError => "InternalError",
        }
    }

    /// Returns the value of the `outcome` metric label.
    pub(crate) const fn outcome(self) -> &'static str {
        match self {
            Self::NoSuchUser => "unknown_user",
            Self::SuspendedUser => "suspended",
            Self::FailedToSignAup => "rules_unsigned",
            Self::NoSuchAttribute => "attribute",
            Self::BadRequest | Self::UnknownPath => "bad_request",
            Self::UnauthenticatedClient => "certificate",
            Self::Unavailable => "unavailable",
            Self::InternalError => "error",
        }
    }

    /// Returns the numeric code used in responses to the C++ client. Codes above 1000 are errors; codes below it are
    /// warnings.
    #[must_use]
    pub const fn number(self) -> u16 {
        match self {
            Self::NoSuchUser => 1001,
            Self::SuspendedUser | Self::FailedToSignAup => 1004,
            Self::NoSuchAttribute => 1007,
            _ => 1006,
        }
    }

    /// Returns the HTTP status code and reason phrase.
    pub(crate) const fn status(self) -> &'static str {
        match self {
            Self::NoSuchUser | Self::SuspendedUser | Self::FailedToSignAup | Self::UnauthenticatedClient => {
                "403 Forbidden"
            }
            Self::NoSuchAttribute | Self::BadRequest => "400 Bad Request",
            Self::UnknownPath => "404 Not Found",
            Self::Unavailable => "503 Service Unavailable",
            Self::InternalError => "500 Internal Server Error",
        }
    }
}
