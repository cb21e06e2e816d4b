//! Access methods: the ways to sign in, and the uses of the resulting sessions and tokens.

use super::named_enum;
use crate::authentication::session::Amr;
use crate::clients::client::GrantType;

named_enum! {
    /// A kind of access that an access blocker can prevent.
    ///
    /// A system test tries each method as a user whom another node has suspended. It takes the names from
    /// `golden/ways.txt`.
    AccessMethod {
        /// The user signs in with a password.
        Password "password",
        /// The user signs in with a certificate.
        Certificate "certificate",
        /// The user signs in with only a passkey.
        Passkey "passkey",
        /// The user signs in at an external identity provider.
        Provider "provider",
        /// The user verifies their password or completes a required action, before they have a session.
        PendingSignIn "pending-sign-in",
        /// The user sets a password through a one-time link.
        OneTimeLink "one-time-link",
        /// The user changes their password by entering the current one.
        PasswordChange "password-change",
        /// A client gets tokens with the user's password.
        PasswordGrant "password-grant",
        /// A client gets a token with the user's certificate.
        CertificateGrant "certificate-grant",
        /// The user's browser presents its session.
        Session "session",
        /// A client redeems an authorization code.
        AuthorizationCode "authorization-code",
        /// A device gets the tokens that the user approved.
        DeviceCode "device-code",
        /// A client presents an access token for the user.
        AccessToken "access-token",
        /// A client presents a refresh token for the user.
        RefreshToken "refresh-token",
        /// A service exchanges a token for the user.
        TokenExchange "token-exchange",
        /// The user gets an attribute certificate of a VO.
        VomsProxy "voms-proxy",
        /// The user appears in a VO's member list, which sites use to grant access.
        VoMembers "vo-members",
    }
}

impl AccessMethod {
    /// Whether the user authenticates, and gets something for it.
    pub(super) const fn is_sign_in(self) -> bool {
        match self {
            Self::Password
            | Self::Certificate
            | Self::Passkey
            | Self::Provider
            | Self::PasswordGrant
            | Self::CertificateGrant
            | Self::VomsProxy => true,
            Self::PendingSignIn
            | Self::OneTimeLink
            | Self::PasswordChange
            | Self::Session
            | Self::AuthorizationCode
            | Self::DeviceCode
            | Self::AccessToken
            | Self::RefreshToken
            | Self::TokenExchange
            | Self::VoMembers => false,
        }
    }

    /// Whether something new is issued: a session, a token, an attribute certificate or an entry in a member list.
    pub(super) const fn issues_access(self) -> bool {
        self.is_sign_in()
            || matches!(
                self,
                Self::AuthorizationCode | Self::DeviceCode | Self::RefreshToken | Self::TokenExchange | Self::VoMembers
            )
    }

    /// Returns the method by which a client gets a token for a user with this grant type, without presenting
    /// another token for the user.
    pub(crate) const fn from_grant(grant: GrantType) -> Self {
        match grant {
            GrantType::Password => Self::PasswordGrant,
            GrantType::DeviceCode => Self::DeviceCode,
            GrantType::RefreshToken => Self::RefreshToken,
            GrantType::TokenExchange => Self::CertificateGrant,
            _ => Self::AuthorizationCode,
        }
    }

    /// Like [`Self::from_grant`], for a client that presents another token for the user.
    pub(crate) const fn from_grant_with_subject_token(grant: GrantType) -> Self {
        if matches!(grant, GrantType::TokenExchange) { Self::TokenExchange } else { Self::from_grant(grant) }
    }

    /// Returns the method of a sign-in that started with this authentication method.
    pub(crate) const fn from_amr(amr: Amr) -> Self {
        match amr {
            Amr::Password | Amr::OneTimePassword => Self::Password,
            Amr::External => Self::Provider,
            Amr::Certificate => Self::Certificate,
            Amr::Passkey | Amr::MultiFactor => Self::Passkey,
        }
    }
}
