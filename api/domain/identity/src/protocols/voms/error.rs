//! Errors of operations on a VO.

use woad_attribute_certificates::SignerFault;

use super::settings::VoSettingsFault;
use crate::domain_error::{Class, Refusal};

/// An error from changing a VO or its signers.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum VoError {
    /// The realm has no such VO.
    #[error("no such VO in this realm")]
    NotFound,
    /// The VO has been modified since the given revision.
    #[error("the VO has been modified since it was read")]
    Changed,
    /// Another VO has this port.
    #[error("another VO has this port: each needs its own")]
    PortTaken,
    /// A setting has an invalid value.
    #[error(transparent)]
    Settings(#[from] VoSettingsFault),
    /// The certificate or key cannot sign for the VO.
    #[error(transparent)]
    Signer(#[from] SignerFault),
    /// The VO has no key for which a certificate could be requested.
    #[error("the VO has no key yet: generate one with the certificate request")]
    NoKey,
    /// The certificate matches none of the VO's keys.
    #[error(
        "the certificate matches none of the VO's keys: it must be issued for the last request, or be imported \
         together with its key"
    )]
    ForeignCertificate,
    /// There is no other signer to switch to.
    #[error("there is no other signer to switch to: import its certificate first")]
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
