//! Why a client gets no attribute certificate, as VOMS numbers it.

/// What went wrong, and what the person at the client reads.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{message}")]
pub struct Fault {
    /// The kind, for programs.
    pub reason: Reason,
    /// For people. Clients look for some phrases in it, such as `User unknown to this VO`.
    pub message: String,
}

/// The kinds of faults.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Reason {
    /// Nobody in the VO has this certificate.
    NoSuchUser,
    /// The person is suspended.
    SuspendedUser,
    /// The person must sign the rules of use before.
    FailedToSignAup,
    /// A group or role that is not the person's, or that nobody has.
    NoSuchAttribute,
    /// A request that can't be understood.
    BadRequest,
    /// Nothing is at this path.
    UnknownPath,
    /// A client certificate that is missing or not accepted.
    UnauthenticatedClient,
    /// The cluster can't answer now; another replica may.
    Unavailable,
    /// A fault of the server.
    InternalError,
}

impl Fault {
    /// A fault with a text for people.
    pub fn new(reason: Reason, message: impl Into<String>) -> Self {
        Self { reason, message: message.into() }
    }

    pub(crate) fn bad_request(message: impl Into<String>) -> Self {
        Self::new(Reason::BadRequest, message)
    }
}

impl Reason {
    /// The word in answers for Java clients and ARC, and for metrics.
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

    /// The word in metrics.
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

    /// The number in answers for the C++ client. What is above 1000 is a fault, what is below a warning.
    #[must_use]
    pub const fn number(self) -> u16 {
        match self {
            Self::NoSuchUser => 1001,
            Self::SuspendedUser | Self::FailedToSignAup => 1004,
            Self::NoSuchAttribute => 1007,
            _ => 1006,
        }
    }

    /// Status line of HTTP.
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
