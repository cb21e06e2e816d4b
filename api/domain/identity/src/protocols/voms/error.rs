//! Errors of operations on a VO.

use woad_attribute_certificates::SignerError;

use super::settings::VoSettingsError;
use crate::domain_error::{ClassifiedError, ErrorClass};

/// An error from changing a VO or its signers.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum VoError {
    /// The realm has no such VO.
    #[error("no such VO in this realm")]
    NotFound,
    /// The VO has been modified since the given revision.
    #[error("the VO has been modified since it was read")]
    RevisionMismatch,
    /// Another VO has this port.
    #[error("another VO has this port: each needs its own")]
    PortTaken,
    /// A setting has an invalid value.
    #[error(transparent)]
    InvalidSettings(#[from] VoSettingsError),
    /// The certificate or key cannot sign for the VO.
    #[error(transparent)]
    InvalidSigner(#[from] SignerError),
    /// The VO has no key for which a certificate could be requested.
    #[error("the VO has no key yet: generate one with the certificate request")]
    NoKey,
    /// The certificate matches none of the VO's keys.
    #[error(
        "the certificate matches none of the VO's keys: it must be issued for the last request, or be imported \
         together with its key"
    )]
    CertificateKeyMismatch,
    /// There is no other signer to switch to.
    #[error("there is no other signer to switch to: import its certificate first")]
    NoNextSigner,
}

impl ClassifiedError for VoError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NotFound => (ErrorClass::NotFound, "no-such-vo"),
            Self::RevisionMismatch => (ErrorClass::Stale, "changed"),
            Self::PortTaken => (ErrorClass::AlreadyExists, "port-taken"),
            Self::InvalidSettings(_) => (ErrorClass::Invalid, "invalid-vo"),
            Self::InvalidSigner(_) | Self::CertificateKeyMismatch => (ErrorClass::Invalid, "unusable-signer"),
            Self::NoKey | Self::NoNextSigner => (ErrorClass::Conflict, "no-signer"),
        }
    }
}
