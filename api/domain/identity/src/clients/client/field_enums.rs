//! The enumerated fields of a client's record.

use raft_store_core::{AbortError, ClusterLevel};

macro_rules! kinds {
    ($(#[$doc:meta])* $name:ident, $what:literal, $($(#[$vdoc:meta])* $variant:ident = $stored:literal, $text:literal;)*) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum $name {
            $($(#[$vdoc])* $variant,)*
        }

        impl $name {
            /// All values.
            pub const ALL: &'static [Self] = &[$(Self::$variant),*];

            /// The protocol name of the value.
            #[must_use]
            pub const fn name(self) -> &'static str {
                match self {
                    $(Self::$variant => $text,)*
                }
            }

            /// Parses a protocol name, which is case-sensitive.
            #[must_use]
            pub fn from_name(name: &str) -> Option<Self> {
                match name {
                    $($text => Some(Self::$variant),)*
                    _ => None,
                }
            }

            pub(crate) const fn stored(self) -> i32 {
                match self {
                    $(Self::$variant => $stored,)*
                }
            }

            pub(crate) fn from_stored(value: i32) -> Result<Self, AbortError> {
                match value {
                    $($stored => Ok(Self::$variant),)*
                    _ => Err(AbortError::corrupt($what)),
                }
            }
        }
    };
}

kinds!(
    /// A grant type. Includes all that INDIGO IAM can store, even those that this server does not support.
    GrantType, "grant type",
    /// RFC 6749 §4.1.
    AuthorizationCode = 1, "authorization_code";
    /// RFC 6749 §4.2.
    Implicit = 2, "implicit";
    /// RFC 6749 §6.
    RefreshToken = 3, "refresh_token";
    /// RFC 6749 §4.4.
    ClientCredentials = 4, "client_credentials";
    /// RFC 6749 §4.3.
    Password = 5, "password";
    /// RFC 8693.
    TokenExchange = 6, "urn:ietf:params:oauth:grant-type:token-exchange";
    /// RFC 8628.
    DeviceCode = 7, "urn:ietf:params:oauth:grant-type:device_code";
    /// RFC 7523 §2.1.
    JwtBearer = 8, "urn:ietf:params:oauth:grant-type:jwt-bearer";
    /// Chained tokens, which INDIGO inherited from the server it is based on. The underscore is part of the name.
    Redelegate = 9, "urn:ietf:params:oauth:grant_type:redelegate";
);

/// A grant type that the token endpoint supports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SupportedGrant {
    /// RFC 6749 §4.1.
    AuthorizationCode,
    /// RFC 6749 §6.
    RefreshToken,
    /// RFC 6749 §4.4.
    ClientCredentials,
    /// RFC 6749 §4.3.
    Password,
    /// RFC 8693.
    TokenExchange,
    /// RFC 8628.
    DeviceCode,
}

impl SupportedGrant {
    /// All supported grant types.
    pub const ALL: [Self; 6] = [
        Self::AuthorizationCode,
        Self::RefreshToken,
        Self::ClientCredentials,
        Self::Password,
        Self::TokenExchange,
        Self::DeviceCode,
    ];

    /// The grant type that a client must be registered for.
    #[must_use]
    pub const fn grant_type(self) -> GrantType {
        match self {
            Self::AuthorizationCode => GrantType::AuthorizationCode,
            Self::RefreshToken => GrantType::RefreshToken,
            Self::ClientCredentials => GrantType::ClientCredentials,
            Self::Password => GrantType::Password,
            Self::TokenExchange => GrantType::TokenExchange,
            Self::DeviceCode => GrantType::DeviceCode,
        }
    }

    /// Whether the discovery document lists this grant type. Self-registering clients request everything that is
    /// listed, and only an administrator can give a client the password grant.
    #[must_use]
    pub const fn is_advertised(self) -> bool {
        !matches!(self, Self::Password)
    }

    /// The cluster level from which this grant type is supported.
    #[must_use]
    pub const fn min_cluster_level(self) -> ClusterLevel {
        match self {
            Self::AuthorizationCode | Self::RefreshToken | Self::ClientCredentials | Self::Password => {
                ClusterLevel::FIRST
            }
            // The level that introduced their tables.
            Self::TokenExchange | Self::DeviceCode => ClusterLevel(2),
        }
    }

    /// Parses a protocol name.
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|supported| supported.grant_type().name() == name)
    }
}

kinds!(
    /// A client authentication method (RFC 7591 §2).
    AuthMethod, "client authentication method",
    /// HTTP Basic.
    ClientSecretBasic = 1, "client_secret_basic";
    /// The secret in the form body.
    ClientSecretPost = 2, "client_secret_post";
    /// An assertion signed with the secret.
    ClientSecretJwt = 3, "client_secret_jwt";
    /// An assertion signed with a registered key.
    PrivateKeyJwt = 4, "private_key_jwt";
    /// No authentication: a public client.
    None = 5, "none";
    /// A certificate issued to the client by a trusted CA (RFC 8705 §2.1).
    TlsClientAuth = 6, "tls_client_auth";
    /// Any certificate whose key is registered (RFC 8705 §2.2).
    SelfSignedTlsClientAuth = 7, "self_signed_tls_client_auth";
    /// A token that a trusted platform has issued to a workload. This method is not a standard one.
    WorkloadIdentity = 8, "workload_identity";
);

impl AuthMethod {
    /// Whether the client authenticates with a signed assertion.
    #[must_use]
    pub const fn uses_assertion(self) -> bool {
        matches!(self, Self::ClientSecretJwt | Self::PrivateKeyJwt)
    }

    /// Whether the method uses a shared secret.
    #[must_use]
    pub const fn needs_secret(self) -> bool {
        matches!(self, Self::ClientSecretBasic | Self::ClientSecretPost | Self::ClientSecretJwt)
    }

    /// Whether the method uses keys that are registered for the client.
    #[must_use]
    pub const fn needs_keys(self) -> bool {
        matches!(self, Self::PrivateKeyJwt | Self::SelfSignedTlsClientAuth)
    }

    /// Whether the client presents a certificate.
    #[must_use]
    pub const fn needs_certificate(self) -> bool {
        matches!(self, Self::TlsClientAuth | Self::SelfSignedTlsClientAuth)
    }
}

kinds!(
    /// The algorithm that signs a client's ID tokens (RFC 7518 §3.1).
    IdTokenAlg, "ID token algorithm",
    /// ECDSA on P-256.
    Es256 = 1, "ES256";
    /// RSA PKCS #1 v1.5 with SHA-256, the default of OpenID Connect.
    Rs256 = 2, "RS256";
    /// RSA PKCS #1 v1.5 with SHA-384.
    Rs384 = 3, "RS384";
    /// RSA PKCS #1 v1.5 with SHA-512.
    Rs512 = 4, "RS512";
    /// RSASSA-PSS with SHA-256.
    Ps256 = 5, "PS256";
    /// RSASSA-PSS with SHA-384.
    Ps384 = 6, "PS384";
    /// RSASSA-PSS with SHA-512.
    Ps512 = 7, "PS512";
    /// HMAC with SHA-256, keyed with the client's secret.
    Hs256 = 8, "HS256";
    /// HMAC with SHA-384.
    Hs384 = 9, "HS384";
    /// HMAC with SHA-512.
    Hs512 = 10, "HS512";
    /// Edwards-curve signatures with Ed25519 (RFC 8037).
    EdDsa = 11, "EdDSA";
);

kinds!(
    /// The algorithm that signs a client's assertion (RFC 7518 §3.1).
    AssertionAlg, "assertion algorithm",
    /// HMAC with SHA-256, keyed with the client's secret.
    Hs256 = 1, "HS256";
    /// HMAC with SHA-384.
    Hs384 = 2, "HS384";
    /// HMAC with SHA-512.
    Hs512 = 3, "HS512";
    /// RSA PKCS #1 v1.5 with SHA-256.
    Rs256 = 4, "RS256";
    /// RSA PKCS #1 v1.5 with SHA-384.
    Rs384 = 5, "RS384";
    /// RSA PKCS #1 v1.5 with SHA-512.
    Rs512 = 6, "RS512";
    /// RSASSA-PSS with SHA-256.
    Ps256 = 7, "PS256";
    /// RSASSA-PSS with SHA-384.
    Ps384 = 8, "PS384";
    /// RSASSA-PSS with SHA-512.
    Ps512 = 9, "PS512";
    /// ECDSA on P-256.
    Es256 = 10, "ES256";
    /// ECDSA on P-384.
    Es384 = 11, "ES384";
    /// ECDSA on P-521.
    Es512 = 12, "ES512";
    /// Ed25519, under its older name (RFC 8037).
    EdDsa = 13, "EdDSA";
    /// Ed25519, under its fully specified name (RFC 9864).
    Ed25519 = 14, "Ed25519";
);

impl AssertionAlg {
    /// The authentication method that uses this algorithm.
    #[must_use]
    pub const fn method(self) -> AuthMethod {
        match self {
            Self::Hs256 | Self::Hs384 | Self::Hs512 => AuthMethod::ClientSecretJwt,
            _ => AuthMethod::PrivateKeyJwt,
        }
    }
}

kinds!(
    /// The kind of certificate name that identifies a client (RFC 8705 §2.1.2).
    CertificateName, "name in a client's certificate",
    /// The subject's distinguished name.
    Subject = 1, "tls_client_auth_subject_dn";
    /// A DNS name among the subject alternative names.
    Dns = 2, "tls_client_auth_san_dns";
    /// A URI among the subject alternative names.
    Uri = 3, "tls_client_auth_san_uri";
    /// An IP address among the subject alternative names.
    Ip = 4, "tls_client_auth_san_ip";
    /// An email address among the subject alternative names.
    Email = 5, "tls_client_auth_san_email";
);

kinds!(
    /// A response type of the authorization endpoint.
    ResponseType, "response type",
    /// An authorization code.
    Code = 1, "code";
    /// An access token.
    Token = 2, "token";
    /// Only an ID token, without a code or an access token.
    IdToken = 3, "id_token";
    /// An ID token and an access token.
    IdTokenToken = 4, "id_token token";
    /// A code and an ID token.
    CodeIdToken = 5, "code id_token";
    /// A code and an access token.
    CodeToken = 6, "code token";
    /// A code, an ID token and an access token.
    CodeIdTokenToken = 7, "code id_token token";
);

kinds!(
    /// The PKCE method that a client must use (RFC 7636).
    CodeChallengeMethod, "code challenge method",
    /// No requirement.
    None = 1, "none";
    /// The challenge is the verifier itself.
    Plain = 2, "plain";
    /// The challenge is the verifier's SHA-256.
    S256 = 3, "S256";
);
