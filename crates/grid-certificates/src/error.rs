//! The reasons for rejecting a certificate, worded for both the client and the log.

use std::fmt;

use time::OffsetDateTime;

use crate::certificate::{Certificate, MalformedCertificateError};
use crate::key::{SignatureError, UnusableKeyError};
use crate::limits::{MAX_CERTIFICATES, MAX_CHAIN_BYTES, MAX_CLOCK_SKEW_SECS, MAX_PROXIES};
use crate::name::CertificateName;

/// The reason a certificate chain was rejected.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CertificateValidationError {
    /// No certificate was presented.
    #[error("no certificate was presented")]
    NoCertificate,
    /// The chain exceeds [`MAX_CERTIFICATES`] or [`MAX_CHAIN_BYTES`].
    #[error("the certificate chain is too large: the limit is {MAX_CERTIFICATES} certificates and {} KiB in total", MAX_CHAIN_BYTES / 1024)]
    TooLarge,
    /// A certificate cannot be parsed.
    #[error("certificate {position} of the presented chain cannot be parsed: {cause}")]
    Malformed {
        /// The certificate's position in the chain, starting at 1.
        position: usize,
        /// The parse error.
        cause: MalformedCertificateError,
    },
    /// A certificate has expired.
    #[error("{role} expired on {}", DisplayTime(*not_after))]
    Expired {
        /// The affected certificate.
        role: CertificateRole,
        /// The last second in which it was valid, since the Unix epoch.
        not_after: i64,
    },
    /// A certificate is not valid yet.
    #[error("{role} is not valid until {}: are the clocks correct?", DisplayTime(*not_before))]
    NotYetValid {
        /// The affected certificate.
        role: CertificateRole,
        /// The first second in which it is valid, since the Unix epoch.
        not_before: i64,
    },
    /// The issuer is not installed, and none of the presented certificates leads to an installed CA.
    #[error("unknown CA {0}")]
    UnknownCa(CertificateName),
    /// The signature was not made by the issuer of that name.
    #[error("{role} has an invalid signature: it was not made with the key of {issuer}")]
    InvalidSignature {
        /// The affected certificate.
        role: CertificateRole,
        /// The expected signer.
        issuer: CertificateName,
    },
    /// The signature uses SHA-1 or another weak or unsupported algorithm.
    #[error(
        "{role} was signed by {issuer} with an algorithm that is too weak or not supported: the minimum is SHA-256"
    )]
    WeakAlgorithm {
        /// The affected certificate.
        role: CertificateRole,
        /// The signer.
        issuer: CertificateName,
    },
    /// A key in the chain is not acceptable.
    #[error("{role} cannot be used: {cause}")]
    UnusableKey {
        /// The affected certificate.
        role: CertificateRole,
        /// The problem with the key.
        cause: UnusableKeyError,
    },
    /// A certificate has been revoked.
    #[error("{role} was revoked by {ca}")]
    Revoked {
        /// The affected certificate.
        role: CertificateRole,
        /// The CA that revoked it.
        ca: CertificateName,
    },
    /// The revocation status cannot be determined.
    #[error("the revocation list of {ca} cannot be used: {cause}")]
    UnusableCrl {
        /// The CA that the list belongs to.
        ca: CertificateName,
        /// The problem with the list.
        cause: CrlError,
    },
    /// A proxy certificate is invalid.
    #[error("the proxy certificate {subject} is rejected: {cause}")]
    InvalidProxy {
        /// The proxy's subject.
        subject: CertificateName,
        /// The problem with the proxy.
        cause: InvalidProxyError,
    },
    /// A certificate was issued for a different purpose.
    #[error("{0} was not issued for client authentication")]
    WrongPurpose(CertificateRole),
    /// A certificate was signed by an issuer that is not a CA.
    #[error("{subject} was signed by {issuer}, which is not a CA")]
    IssuerNotCa {
        /// The subject of the signed certificate.
        subject: CertificateName,
        /// The signer.
        issuer: CertificateName,
    },
    /// There are more CAs below a CA than its path length allows.
    #[error("there are more CAs below {0} than it allows")]
    PathTooLong(CertificateName),
    /// A certificate has a critical extension that is not recognised.
    #[error("{role} has an unknown critical extension ({id})")]
    UnknownCriticalExtension {
        /// The affected certificate.
        role: CertificateRole,
        /// The extension's OID.
        id: String,
    },
    /// The name constraints of the issuing CA, or of a CA above it, exclude the subject.
    #[error("{subject} is outside the names for which {ca} may issue certificates (name constraints)")]
    NameConstraintViolation {
        /// The rejected subject.
        subject: CertificateName,
        /// The CA whose certificate excludes the subject.
        ca: CertificateName,
    },
    /// The signing policy or namespaces file installed next to the CA excludes the subject.
    #[error("{subject} is outside the names for which {ca} may issue certificates (signing policy)")]
    SigningPolicyViolation {
        /// The rejected subject.
        subject: CertificateName,
        /// The CA whose policy excludes the subject.
        ca: CertificateName,
    },
}

/// The reason a proxy certificate is invalid.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidProxyError {
    /// The chain has more than [`MAX_PROXIES`] proxies.
    #[error("the chain has more than {MAX_PROXIES} proxies")]
    TooMany,
    /// The proxy violates RFC 3820.
    #[error("{0}")]
    Malformed(&'static str),
    /// There are more proxies below this proxy than its path length allows.
    #[error("there are more proxies below it than it allows")]
    PathTooLong,
    /// The proxy has none of its issuer's permissions.
    #[error("it is an independent proxy, which has none of its issuer's permissions")]
    Independent,
    /// The proxy restricts permissions in an unsupported policy language.
    #[error("its policy is in an unknown language")]
    UnknownPolicyLanguage,
    /// The proxy has the format of Globus Toolkit 2 or 3.
    #[error("it is a legacy proxy: create an RFC 3820 proxy (voms-proxy-init -rfc)")]
    Legacy,
    /// The proxy was signed by a CA, which may not have proxies.
    #[error("it was signed by a CA")]
    IssuedByCa,
    /// The subject is not the issuer's subject with one common name appended.
    #[error("its subject should be {issuer}/CN=…")]
    SubjectMismatch {
        /// The subject of the proxy's issuer.
        issuer: CertificateName,
    },
    /// The stated issuer differs from the actual signer.
    #[error("its stated issuer is {stated}, but it was signed by {signer}")]
    IssuerMismatch {
        /// The stated issuer.
        stated: CertificateName,
        /// The actual signer.
        signer: CertificateName,
    },
    /// The issuer's certificate was not sent.
    #[error("the certificate of its issuer {stated} was not sent")]
    IssuerNotSent {
        /// The stated issuer.
        stated: CertificateName,
    },
}

/// The reason a revocation list cannot be used.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CrlError {
    /// The list has expired. Holds the time by which a newer one was due.
    #[error("it expired on {}", DisplayTime(*.0))]
    Expired(i64),
    /// The list cannot be parsed or was not issued by the CA.
    #[error("{0}")]
    Unusable(String),
}

/// Identifies a certificate of the chain in error messages.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CertificateRole {
    /// The certificate that the client presented, of whatever kind.
    Presented,
    /// A proxy certificate.
    Proxy,
    /// The certificate of the user or host.
    EndEntity,
    /// A CA certificate.
    Ca(CertificateName),
}

impl CertificateValidationError {
    /// Returns the reason as a metric label. The set of values is small and does not depend on the client's input.
    #[must_use]
    pub fn reason(&self) -> &'static str {
        match self {
            Self::NoCertificate => "no_certificate",
            Self::TooLarge => "too_large",
            Self::Malformed { .. } => "malformed",
            Self::Expired { .. } => "expired",
            Self::NotYetValid { .. } => "not_yet_valid",
            Self::UnknownCa(_) => "unknown_authority",
            Self::InvalidSignature { .. } => "bad_signature",
            Self::WeakAlgorithm { .. } => "weak_signature",
            Self::UnusableKey { .. } => "weak_key",
            Self::Revoked { .. } => "revoked",
            Self::UnusableCrl { .. } => "revocation_list",
            Self::InvalidProxy { .. } => "proxy",
            Self::WrongPurpose(_) => "purpose",
            Self::IssuerNotCa { .. } | Self::PathTooLong(_) => "no_authority",
            Self::UnknownCriticalExtension { .. } => "extension",
            Self::NameConstraintViolation { .. } => "name_constraints",
            Self::SigningPolicyViolation { .. } => "signing_policy",
        }
    }

    pub(crate) fn from_signature_error(
        role: CertificateRole,
        certificate: &Certificate,
        issuer: &Certificate,
        error: SignatureError,
    ) -> Self {
        let issuer_name = || issuer.subject.clone();
        match error {
            SignatureError::Mismatch => Self::InvalidSignature { role, issuer: issuer_name() },
            SignatureError::UnsupportedAlgorithm => Self::WeakAlgorithm { role, issuer: issuer_name() },
            // Attribute the error to the owner of the key, which is the signer.
            SignatureError::UnusableKey(error) if certificate.proxy.is_some() && issuer.proxy.is_some() => {
                Self::UnusableKey { role: CertificateRole::Proxy, cause: error }
            }
            SignatureError::UnusableKey(error) if certificate.proxy.is_some() => {
                Self::UnusableKey { role: CertificateRole::EndEntity, cause: error }
            }
            SignatureError::UnusableKey(error) => {
                Self::UnusableKey { role: CertificateRole::Ca(issuer_name()), cause: error }
            }
        }
    }
}

impl Certificate {
    /// Rejects the certificate outside its validity period.
    pub(crate) fn check_validity(
        &self,
        role: CertificateRole,
        now_secs: i64,
    ) -> Result<(), CertificateValidationError> {
        let (from, until) = self.validity;
        if now_secs > until {
            return Err(CertificateValidationError::Expired { role, not_after: until });
        }
        if now_secs.saturating_add(MAX_CLOCK_SKEW_SECS) < from || from > until {
            return Err(CertificateValidationError::NotYetValid { role, not_before: from });
        }
        Ok(())
    }
}

impl fmt::Display for CertificateRole {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Proxy => f.write_str("the proxy certificate"),
            Self::Presented | Self::EndEntity => f.write_str("the certificate"),
            Self::Ca(name) => write!(f, "the certificate of the CA {name}"),
        }
    }
}

/// Displays seconds since the Unix epoch as a UTC date and time.
pub(crate) struct DisplayTime(pub(crate) i64);

impl fmt::Display for DisplayTime {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match OffsetDateTime::from_unix_timestamp(self.0) {
            Ok(date_time) => write!(f, "{} {:02}:{:02} UTC", date_time.date(), date_time.hour(), date_time.minute()),
            Err(_) => write!(f, "Unix time {}", self.0),
        }
    }
}
