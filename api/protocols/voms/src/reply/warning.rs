//! Warnings that a client prints beside a certificate.

use std::fmt;

/// Something that the client did not get as it asked. The sentences are INDIGO IAM's, which scripts look for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Warning {
    /// The group that was to be first is not.
    Order,
    /// The certificate ends earlier: it is valid for so many seconds.
    Shortened(i64),
    /// Not all groups and roles are in it.
    Subset,
}

impl Warning {
    /// Its number in the older protocol.
    pub(super) const fn number(self) -> u16 {
        match self {
            Self::Order => 1,
            Self::Shortened(_) => 2,
            Self::Subset => 3,
        }
    }
}

impl fmt::Display for Warning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Order => f.write_str("The requested order could not be satisfied."),
            Self::Shortened(seconds) => write!(
                f,
                "The validity of this VOMS AC in your proxy is shortened to {seconds} seconds, which is the maximum \
                 allowed by this VOMS server configuration."
            ),
            Self::Subset => f.write_str("Only a subset of the requested attributes has been returned."),
        }
    }
}
