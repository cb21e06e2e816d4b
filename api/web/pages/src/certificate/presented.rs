//! The certificate that the browser presents, or a user-facing explanation of why it is rejected.

use http::StatusCode;
use woad_http::page::PageFault;
use woad_http::{CertificateFault, NoCertificate};
use woad_identity::signin::CertificateRefused;
use woad_identity::user::CertificateIdentity;

use crate::error::PageError;
use crate::text::Lang;
use crate::visit::Visit;

/// The reason why a certificate is rejected.
#[derive(Clone, Debug)]
pub(super) struct Refusal {
    pub(super) words: String,
    /// The exact error, in English as in the log, or the certificate's subject.
    pub(super) detail: Option<String>,
    /// The reason as one word, for metrics.
    pub(super) reason: &'static str,
}

impl Refusal {
    pub(super) fn new(lang: Lang, key: &str, reason: &'static str) -> Self {
        Self { words: lang.text(key), detail: None, reason }
    }

    fn of_fault(lang: Lang, fault: &CertificateFault) -> Self {
        let reason = fault.reason();
        let key = match reason {
            "none" => return Self::new(lang, "certificate-none", reason),
            "proxy" => return Self::new(lang, "certificate-proxy", reason),
            "expired" => "certificate-expired",
            "revoked" => "certificate-revoked",
            "unknown_authority" => "certificate-unknown-authority",
            _ => "certificate-refused",
        };
        Self { detail: Some(fault.to_string()), ..Self::new(lang, key, reason) }
    }

    pub(super) fn of_sign_in(lang: Lang, refused: CertificateRefused, certificate: &CertificateIdentity) -> Self {
        let key = match refused {
            CertificateRefused::NotLinked => "certificate-not-linked",
            CertificateRefused::Stopped(_) => "certificate-inactive",
            CertificateRefused::NotYet => "certificate-not-yet",
        };
        Self { detail: Some(certificate.subject.readable()), ..Self::new(lang, key, refused.reason()) }
    }
}

/// Validates the browser's certificate. A proxy certificate is rejected: proxies are used by programs, which could then
/// act through a session for longer than the proxy's lifetime.
pub(super) fn presented(visit: &Visit) -> Result<Result<CertificateIdentity, (StatusCode, Refusal)>, PageError> {
    let lang = visit.lang;
    let refusal = match visit.services.certificate_of(&visit.call.context) {
        Ok(presented) if presented.proxies > 0 => Refusal::new(lang, "certificate-proxy", "proxy"),
        Ok(presented) => match CertificateIdentity::presented(&presented.certificate) {
            Ok(identity) => return Ok(Ok(identity)),
            Err(fault) => {
                let refusal = Refusal::new(lang, "certificate-refused", "malformed");
                Refusal { detail: Some(fault.to_string()), ..refusal }
            }
        },
        Err(NoCertificate::Refused(fault)) => Refusal::of_fault(lang, &fault),
        Err(NoCertificate::Throttled { seconds }) => {
            return Err(visit.error(PageFault::Throttled).with_retry_after(seconds).into());
        }
    };
    Ok(Err((StatusCode::FORBIDDEN, refusal)))
}

/// Returns the browser's certificate, or a message explaining why it is rejected.
pub(crate) fn own(visit: &Visit) -> Result<CertificateIdentity, String> {
    match presented(visit) {
        Ok(found) => found.map_err(|(_, refusal)| refusal.words),
        Err(_throttled) => Err(visit.lang.text("certificate-refused")),
    }
}
