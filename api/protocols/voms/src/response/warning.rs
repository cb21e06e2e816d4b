//! Warnings that a client prints along with a certificate.

use std::fmt;

/// A part of the request that could not be satisfied. The messages are INDIGO IAM's, because scripts search for them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VomsWarning {
    /// The group that was requested first is not first.
    OrderNotSatisfied,
    /// The certificate expires earlier than requested; holds its lifetime in seconds.
    LifetimeShortened(i64),
    /// Some requested groups or roles are missing from the certificate.
    AttributesOmitted,
}

impl VomsWarning {
    /// Returns the warning's code in the legacy protocol.
    pub(super) const fn number(self) -> u16 {
        match self {
            Self::OrderNotSatisfied => 1,
            Self::LifetimeShortened(_) => 2,
            Self::AttributesOmitted => 3,
        }
    }
}

impl fmt::Display for VomsWarning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::OrderNotSatisfied => f.write_str("The requested order could not be satisfied."),
            Self::LifetimeShortened(seconds) => write!(
                f,
                "The validity of this VOMS AC in your proxy is shortened to {seconds} seconds, which is the maximum \
                 allowed by this VOMS server configuration."
            ),
            Self::AttributesOmitted => f.write_str("Only a subset of the requested attributes has been returned."),
        }
    }
}
