//! The ways in, and the uses of what people have got by them.

use super::listed;
use crate::client::GrantType;
use crate::session::Amr;

listed! {
    /// Something for which a person may have to do something else first.
    ///
    /// A whole-system test tries each as somebody whom another node has suspended; it takes the names from
    /// `golden/ways.txt`.
    Way {
        /// They sign in with their password.
        Password "password",
        /// They sign in with a certificate.
        Certificate "certificate",
        /// They sign in with a passkey alone.
        Passkey "passkey",
        /// They sign in at another provider.
        Provider "provider",
        /// They prove their password or do what is missing, before they have a session.
        PendingSignIn "pending-sign-in",
        /// They set a password by a one-time link.
        OneTimeLink "one-time-link",
        /// They change their password, knowing the present one.
        PasswordChange "password-change",
        /// A program gets tokens for their password.
        PasswordGrant "password-grant",
        /// A program gets a token for their certificate.
        CertificateGrant "certificate-grant",
        /// Their browser shows its session.
        Session "session",
        /// A program redeems an authorization code.
        AuthorizationCode "authorization-code",
        /// A device gets the tokens that they allowed it.
        DeviceCode "device-code",
        /// A program shows an access token about them.
        AccessToken "access-token",
        /// A program shows a refresh token about them.
        RefreshToken "refresh-token",
        /// A service exchanges a token about them.
        TokenExchange "token-exchange",
        /// They get an attribute certificate of a VO.
        VomsProxy "voms-proxy",
        /// They stand in a VO's list of members, which sites let in.
        VoMembers "vo-members",
    }
}

impl Way {
    /// By which a client gets a token about a person. `exchanged`: it presents another token about them.
    pub(crate) const fn of_grant(grant: GrantType, exchanged: bool) -> Self {
        match grant {
            GrantType::Password => Self::PasswordGrant,
            GrantType::DeviceCode => Self::DeviceCode,
            GrantType::RefreshToken => Self::RefreshToken,
            GrantType::TokenExchange if exchanged => Self::TokenExchange,
            GrantType::TokenExchange => Self::CertificateGrant,
            _ => Self::AuthorizationCode,
        }
    }

    /// By which a sign-in goes on that began with this proof.
    pub(crate) const fn of_proof(amr: Amr) -> Self {
        match amr {
            Amr::Password | Amr::OneTimePassword => Self::Password,
            Amr::External => Self::Provider,
            Amr::Certificate => Self::Certificate,
            Amr::Passkey | Amr::UserVerified => Self::Passkey,
        }
    }
}
