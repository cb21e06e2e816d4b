//! The response formats that different clients understand.

/// The response format that a client expects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Dialect {
    /// HTTP, with the error format that Java clients and ARC read.
    Rest,
    /// HTTP for the C++ client (`User-Agent: voms APIs 2.0`). It reads the same certificates, but expects errors in the
    /// legacy protocol's format, and only with status 200.
    RestForCpp,
    /// The legacy protocol: XML without HTTP.
    Xml {
        /// The base64 alphabet that the client requested.
        base64: Base64Alphabet,
        /// Whether a warning may accompany a certificate. ARC mistakes a warning for an error.
        warnings: bool,
    },
    /// SOAP over HTTP, for member lists.
    Soap,
}

/// The base64 variant used by the legacy protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Base64Alphabet {
    /// RFC 4648 base64, wrapped into lines.
    Standard,
    /// The VOMS variant: letter case swapped, `[` and `]` for `+` and `/`, no padding, and a single line.
    Voms,
}

impl Dialect {
    /// Returns the value of the `protocol` metric label.
    pub(crate) const fn protocol(self) -> &'static str {
        match self {
            Self::Rest | Self::RestForCpp => "rest",
            Self::Xml { .. } => "legacy",
            Self::Soap => "soap",
        }
    }
}
