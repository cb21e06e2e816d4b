//! The forms in which clients understand answers.

/// How a client wants to be answered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Dialect {
    /// HTTP, with the faults that Java clients and ARC read.
    Rest,
    /// HTTP for `User-Agent: voms APIs 2.0`, the C++ client. It reads the same certificates, but the faults of the
    /// older protocol, and those only with status 200.
    RestOfCpp,
    /// The older protocol: XML without HTTP.
    Xml {
        /// Which base64 the client asked for.
        base64: Alphabet,
        /// Whether a warning may stand beside a certificate. ARC takes it for a refusal.
        warnings: bool,
    },
    /// SOAP over HTTP, for lists of members.
    Soap,
}

/// How the older protocol writes bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Alphabet {
    /// As RFC 4648 has it, in lines.
    Standard,
    /// VOMS's own: letters in the other case, `[` and `]` for `+` and `/`, no padding, one line.
    Voms,
}

impl Dialect {
    /// The word in metrics.
    pub(crate) const fn protocol(self) -> &'static str {
        match self {
            Self::Rest | Self::RestOfCpp => "rest",
            Self::Xml { .. } => "legacy",
            Self::Soap => "soap",
        }
    }
}
