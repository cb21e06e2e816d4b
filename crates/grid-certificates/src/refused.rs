//! The reasons for rejecting a certificate, worded for both the client and the log.

use std::fmt;

use time::OffsetDateTime;

use crate::certificate::{Certificate, Malformed};
use crate::key::{KeyFault, SignatureFault};
use crate::limits::{MAX_CERTIFICATES, MAX_CHAIN_BYTES, MAX_PROXIES, SKEW};
use crate::name::Name;

/// The reason a certificate chain was rejected.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Refused {
    /// No certificate was presented.
    #[error("no certificate was presented")]
    NoCertificate,
    /// The chain exceeds [`MAX_CERTIFICATES`] or [`MAX_CHAIN_BYTES`].
    #[error("the certificate chain is too large: the limit is {MAX_CERTIFICATES} certificates and {} KiB in total", MAX_CHAIN_BYTES / 1024)]
    TooLarge,
    /// A certificate cannot be parsed.
    #[error("certificate {place} of the presented chain cannot be parsed: {fault}")]
    Malformed {
        /// The certificate's position in the chain, starting at 1.
        place: usize,
        /// The parse error.
        fault: Malformed,
    },
    /// A certificate has expired.
    #[error("{whose} expired on {}", Day(*at))]
    Expired {
        /// The affected certificate.
        whose: Whose,
        /// The last second in which it was valid, since the Unix epoch.
        at: i64,
    },
    /// A certificate is not valid yet.
    #[error("{whose} is not valid until {}: are the clocks correct?", Day(*from))]
    NotYetValid {
        /// The affected certificate.
        whose: Whose,
        /// The first second in which it is valid, since the Unix epoch.
        from: i64,
    },
    /// The issuer is not installed, and none of the presented certificates leads to an installed CA.
    #[error("unknown CA {0}")]
    UnknownAuthority(Name),
    /// The signature was not made by the issuer of that name.
    #[error("{whose} has an invalid signature: it was not made with the key of {issuer}")]
    Signature {
        /// The affected certificate.
        whose: Whose,
        /// The expected signer.
        issuer: Name,
    },
    /// The signature uses SHA-1 or another weak or unsupported algorithm.
    #[error("{whose} was signed by {issuer} with an algorithm that is too weak or not supported: the minimum is SHA-256")]
    Algorithm {
        /// The affected certificate.
        whose: Whose,
        /// The signer.
        issuer: Name,
    },
    /// A key in the chain is not acceptable.
    #[error("{whose} cannot be used: {fault}")]
    Key {
        /// The affected certificate.
        whose: Whose,
        /// The problem with the key.
        fault: KeyFault,
    },
    /// A certificate has been revoked.
    #[error("{whose} was revoked by {authority}")]
    Revoked {
        /// The affected certificate.
        whose: Whose,
        /// The CA that revoked it.
        authority: Name,
    },
    /// The revocation status cannot be determined.
    #[error("the revocation list of {authority} cannot be used: {fault}")]
    RevocationList {
        /// The CA that the list belongs to.
        authority: Name,
        /// The problem with the list.
        fault: ListFault,
    },
    /// A proxy certificate is invalid.
    #[error("the proxy certificate {subject} is rejected: {fault}")]
    Proxy {
        /// The proxy's subject.
        subject: Name,
        /// The problem with the proxy.
        fault: ProxyFault,
    },
    /// A certificate was issued for a different purpose.
    #[error("{0} was not issued for client authentication")]
    Purpose(Whose),
    /// A certificate was signed by an issuer that is not a CA.
    #[error("{subject} was signed by {issuer}, which is not a CA")]
    NoAuthority {
        /// The subject of the signed certificate.
        subject: Name,
        /// The signer.
        issuer: Name,
    },
    /// There are more CAs below a CA than its path length allows.
    #[error("there are more CAs below {0} than it allows")]
    PathLength(Name),
    /// A certificate has a critical extension that is not recognised.
    #[error("{whose} has an unknown critical extension ({id})")]
    Extension {
        /// The affected certificate.
        whose: Whose,
        /// The extension's OID.
        id: String,
    },
    /// The name constraints of the issuing CA, or of a CA above it, exclude the subject.
    #[error("{subject} is outside the names for which {authority} may issue certificates (name constraints)")]
    Constraints {
        /// The rejected subject.
        subject: Name,
        /// The CA whose certificate excludes the subject.
        authority: Name,
    },
    /// The signing policy or namespaces file installed next to the CA excludes the subject.
    #[error("{subject} is outside the names for which {authority} may issue certificates (signing policy)")]
    Policy {
        /// The rejected subject.
        subject: Name,
        /// The CA whose policy excludes the subject.
        authority: Name,
    },
}

/// The reason a proxy certificate is invalid.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ProxyFault {
    /// The chain has more than [`MAX_PROXIES`] proxies.
    #[error("the chain has more than {MAX_PROXIES} proxies")]
    TooMany,
    /// The proxy violates RFC 3820.
    #[error("{0}")]
    Form(&'static str),
    /// There are more proxies below this proxy than its path length allows.
    #[error("there are more proxies below it than it allows")]
    PathLength,
    /// The proxy has none of its issuer's permissions.
    #[error("it is an independent proxy, which has none of its issuer's permissions")]
    Independent,
    /// The proxy restricts permissions in an unsupported policy language.
    #[error("its policy is in an unknown language")]
    Policy,
    /// The proxy has the format of Globus Toolkit 2 or 3.
    #[error("it is a legacy proxy: create an RFC 3820 proxy (voms-proxy-init -rfc)")]
    Legacy,
    /// The proxy was signed by a CA, which may not have proxies.
    #[error("it was signed by a CA")]
    OfAuthority,
    /// The subject is not the issuer's subject with one common name appended.
    #[error("its subject should be {issuer}/CN=…")]
    Subject {
        /// The subject of the proxy's issuer.
        issuer: Name,
    },
    /// The stated issuer differs from the actual signer.
    #[error("its stated issuer is {named}, but it was signed by {signer}")]
    Issuer {
        /// The stated issuer.
        named: Name,
        /// The actual signer.
        signer: Name,
    },
    /// The issuer's certificate was not sent.
    #[error("the certificate of its issuer {named} was not sent")]
    NoIssuer {
        /// The stated issuer.
        named: Name,
    },
}

/// The reason a revocation list cannot be used.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ListFault {
    /// The list has expired. Holds the time by which a newer one was due.
    #[error("it expired on {}", Day(*.0))]
    Expired(i64),
    /// The list cannot be parsed or was not issued by the CA.
    #[error("{0}")]
    Unusable(String),
}

/// Identifies a certificate of the chain in error messages.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Whose {
    /// The certificate that the client presented, of whatever kind.
    Presented,
    /// A proxy certificate.
    Proxy,
    /// The certificate of the user or host.
    EndEntity,
    /// A CA certificate.
    Authority(Name),
}

impl Refused {
    /// Returns the reason as a metric label. The set of values is small and does not depend on the client's input.
    #[must_use]
    pub fn reason(&self) -> &'static str {
        match self {
            Self::NoCertificate => "no_certificate",
            Self::TooLarge => "too_large",
            Self::Malformed { .. } => "malformed",
            Self::Expired { .. } => "expired",
            Self::NotYetValid { .. } => "not_yet_valid",
            Self::UnknownAuthority(_) => "unknown_authority",
            Self::Signature { .. } => "bad_signature",
            Self::Algorithm { .. } => "weak_signature",
            Self::Key { .. } => "weak_key",
            Self::Revoked { .. } => "revoked",
            Self::RevocationList { .. } => "revocation_list",
            Self::Proxy { .. } => "proxy",
            Self::Purpose(_) => "purpose",
            Self::NoAuthority { .. } | Self::PathLength(_) => "no_authority",
            Self::Extension { .. } => "extension",
            Self::Constraints { .. } => "name_constraints",
            Self::Policy { .. } => "signing_policy",
        }
    }

    pub(crate) fn signature(whose: Whose, of: &Certificate, issuer: &Certificate, fault: SignatureFault) -> Self {
        let name = || issuer.subject.clone();
        match fault {
            SignatureFault::Wrong => Self::Signature { whose, issuer: name() },
            SignatureFault::Algorithm => Self::Algorithm { whose, issuer: name() },
            // Attribute the error to the owner of the key, which is the signer.
            SignatureFault::Key(fault) if of.proxy.is_some() && issuer.proxy.is_some() => {
                Self::Key { whose: Whose::Proxy, fault }
            }
            SignatureFault::Key(fault) if of.proxy.is_some() => Self::Key { whose: Whose::EndEntity, fault },
            SignatureFault::Key(fault) => Self::Key { whose: Whose::Authority(name()), fault },
        }
    }
}

impl Certificate {
    /// Rejects the certificate outside its validity period.
    pub(crate) fn check_time(&self, whose: Whose, now: i64) -> Result<(), Refused> {
        let (from, until) = self.valid;
        if now > until {
            return Err(Refused::Expired { whose, at: until });
        }
        if now.saturating_add(SKEW) < from || from > until {
            return Err(Refused::NotYetValid { whose, from });
        }
        Ok(())
    }
}

impl fmt::Display for Whose {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Proxy => f.write_str("the proxy certificate"),
            Self::Presented | Self::EndEntity => f.write_str("the certificate"),
            Self::Authority(name) => write!(f, "the certificate of the CA {name}"),
        }
    }
}

/// Displays seconds since the Unix epoch as a UTC date and time.
pub(crate) struct Day(pub(crate) i64);

impl fmt::Display for Day {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match OffsetDateTime::from_unix_timestamp(self.0) {
            Ok(at) => write!(f, "{} {:02}:{:02} UTC", at.date(), at.hour(), at.minute()),
            Err(_) => write!(f, "Unix time {}", self.0),
        }
    }
}
