//! The certificate that the browser presents, or a user-facing explanation of why it is rejected.

use http::StatusCode;
use woad_http::page::PageErrorKind;
use woad_http::{CertificateAuthError, ClientCertError};
use woad_identity::authentication::signin::CertificateSignInError;
use woad_identity::users::access_blocker::AccessBlocker;
use woad_identity::users::user::CertificateIdentity;

use crate::error::PageError;
use crate::i18n::Lang;
use crate::page_request::PageRequest;

/// The reason why a certificate is rejected.
#[derive(Clone, Debug)]
pub(super) struct CertificateRejection {
    pub(super) text: String,
    /// The exact error, in English as in the log, or the certificate's subject.
    pub(super) detail: Option<String>,
    /// The reason as one word, for metrics.
    pub(super) reason: &'static str,
    /// The certificate and the blocker of its owner, if that is the reason.
    pub(super) blocked: Option<(Box<CertificateIdentity>, AccessBlocker)>,
}

impl CertificateRejection {
    pub(super) fn new(lang: Lang, key: &str, reason: &'static str) -> Self {
        Self { text: lang.text(key), detail: None, reason, blocked: None }
    }

    fn from_validation_error(lang: Lang, error: &ClientCertError) -> Self {
        let reason = error.reason();
        let key = match reason {
            "none" => return Self::new(lang, "certificate-none", reason),
            "proxy" => return Self::new(lang, "certificate-proxy", reason),
            "expired" => "certificate-expired",
            "revoked" => "certificate-revoked",
            "unknown_authority" => "certificate-unknown-authority",
            _ => "certificate-rejected",
        };
        Self { detail: Some(error.to_string()), ..Self::new(lang, key, reason) }
    }

    pub(super) fn from_sign_in_denial(
        lang: Lang,
        denial: CertificateSignInError,
        certificate: &CertificateIdentity,
    ) -> Self {
        let key = match denial {
            CertificateSignInError::NotLinked => "certificate-not-linked",
            CertificateSignInError::UserBlocked(_) => "certificate-inactive",
            CertificateSignInError::UpgradeNotFinalised => "certificate-not-yet",
        };
        let blocked = match denial {
            CertificateSignInError::UserBlocked(blocker) => Some((Box::new(certificate.clone()), blocker)),
            CertificateSignInError::NotLinked | CertificateSignInError::UpgradeNotFinalised => None,
        };
        Self { detail: Some(certificate.subject.to_openssl_form()), blocked, ..Self::new(lang, key, denial.reason()) }
    }
}

/// Validates the browser's certificate. A proxy certificate is rejected: proxies are used by programs, which could then
/// act through a session for longer than the proxy's lifetime.
pub(super) fn validate_presented(
    page_request: &PageRequest,
) -> Result<Result<CertificateIdentity, (StatusCode, CertificateRejection)>, PageError> {
    let lang = page_request.lang;
    let rejection = match page_request.services.verify_client_certificate(&page_request.call.context) {
        Ok(presented) if presented.proxy_count > 0 => CertificateRejection::new(lang, "certificate-proxy", "proxy"),
        Ok(presented) => match CertificateIdentity::from_presented(&presented.certificate) {
            Ok(identity) => return Ok(Ok(identity)),
            Err(error) => {
                let rejection = CertificateRejection::new(lang, "certificate-rejected", "malformed");
                CertificateRejection { detail: Some(error.to_string()), ..rejection }
            }
        },
        Err(CertificateAuthError::Rejected(error)) => CertificateRejection::from_validation_error(lang, &error),
        Err(CertificateAuthError::Throttled { seconds }) => {
            return Err(page_request.error_page(PageErrorKind::Throttled).with_retry_after(seconds).into());
        }
    };
    Ok(Err((StatusCode::FORBIDDEN, rejection)))
}

/// Returns the browser's certificate, or a message explaining why it is rejected.
pub(crate) fn browser_certificate(page_request: &PageRequest) -> Result<CertificateIdentity, String> {
    match validate_presented(page_request) {
        Ok(result) => result.map_err(|(_, rejection)| rejection.text),
        Err(_throttled) => Err(page_request.lang.text("certificate-rejected")),
    }
}
