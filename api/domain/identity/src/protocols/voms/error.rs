//! Why something about a VO was refused.

use woad_attribute_certificates::SignerFault;

use super::settings::VoSettingsFault;
use crate::domain_error::{Class, Refusal};

/// Why a VO was not changed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum VoError {
    /// The realm has no such VO.
    #[error("no such VO in this realm")]
    NotFound,
    /// It was changed since the given revision.
    #[error("the VO was changed meanwhile")]
    Changed,
    /// Another VO has this port.
    #[error("another VO has this port: each needs its own")]
    PortTaken,
    /// A setting is at fault.
    #[error(transparent)]
    Settings(#[from] VoSettingsFault),
    /// A certificate or key can't sign for the VO.
    #[error(transparent)]
    Signer(#[from] SignerFault),
    /// The VO has no key, so that nothing can be requested for it.
    #[error("the VO has no key yet: make one with the request")]
    NoKey,
    /// The certificate is for none of the VO's keys.
    #[error(
        "the certificate belongs to none of the VO's keys: it must answer the last request, or come together with its key"
    )]
    ForeignCertificate,
    /// There is no second signer.
    #[error("no other signer waits: import its certificate first")]
    NothingWaits,
}

impl Refusal for VoError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NotFound => (Class::NotFound, "no-such-vo"),
            Self::Changed => (Class::Changed, "changed"),
            Self::PortTaken => (Class::Taken, "port-taken"),
            Self::Settings(_) => (Class::Invalid, "invalid-vo"),
            Self::Signer(_) | Self::ForeignCertificate => (Class::Invalid, "unusable-signer"),
            Self::NoKey | Self::NothingWaits => (Class::Conflict, "no-signer"),
        }
    }
}
