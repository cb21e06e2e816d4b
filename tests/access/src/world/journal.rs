//! The record of what happened during a transition, for the checks that follow it.

use woad_identity::UserId;
use woad_identity::users::app_role::RoleName;

use super::wallet::Secret;

#[derive(Clone, Debug, Default)]
pub(crate) struct Journal {
    /// Whether a transaction wrote something, or time passed.
    pub(crate) has_changed: bool,
    pub(crate) admissions: Vec<Admission>,
    /// The client whose registration access token the actor presented.
    pub(crate) registration_token_of: Option<String>,
    /// The user for whom the actor was handed a password link.
    pub(crate) password_link_for: Option<UserId>,
}

/// The point at which the product let a user or client through.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Stage {
    SignIn,
    /// A sign-in at an identity provider, which confirms the user.
    ProviderSignIn,
    /// A session was used to authorize a client or approve a device.
    Authorization,
    TokenIssue(TokenContent),
    Introspection(TokenContent),
    /// The admin API admitted a token, with these realm-wide permissions.
    AdminApi(Vec<&'static str>),
    /// The FQANs of a VOMS attribute certificate.
    Voms(Vec<String>),
    /// A session, link or pending sign-in was accepted.
    Acceptance,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct TokenContent {
    pub(crate) client: String,
    pub(crate) audience: String,
    pub(crate) scopes: Vec<String>,
    pub(crate) roles: Vec<RoleName>,
}

/// A successful attempt to get or use access.
#[derive(Clone, Debug)]
pub(crate) struct Admission {
    pub(crate) stage: Stage,
    /// The credential that was presented.
    pub(crate) secret: Secret,
}

impl Journal {
    pub(crate) fn admit(&mut self, stage: Stage, secret: &Secret) {
        self.admissions.push(Admission { stage, secret: secret.clone() });
    }
}
