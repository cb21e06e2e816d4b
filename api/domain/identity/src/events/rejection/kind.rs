//! The kinds of rejected attempt that are counted in the audit log.

/// A kind of rejected attempt. The names are stored on disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum RejectionKind {
    /// A sign-in with a user name and password failed.
    SignIn,
    /// A sign-in was throttled after too many attempts; the password was not checked.
    SignInDelayed,
    /// A client failed to authenticate.
    Client,
    /// A caller without operator privileges called the admin API.
    Operator,
    /// The peer listener rejected a node.
    Peer,
}

impl RejectionKind {
    /// All kinds.
    pub const ALL: [Self; 5] = [Self::SignIn, Self::SignInDelayed, Self::Client, Self::Operator, Self::Peer];

    /// The name used in events and metrics.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::SignIn => "sign_in",
            Self::SignInDelayed => "sign_in_delayed",
            Self::Client => "client",
            Self::Operator => "operator",
            Self::Peer => "peer",
        }
    }
}
