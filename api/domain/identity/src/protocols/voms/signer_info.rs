//! The subject, issuer and expiry of a signer's certificate.

use raft_store_core::{AbortError, StoredRecord};
use woad_attribute_certificates::{X500Name, format_lsc, format_vomses_line};
use x509_parser::prelude::{FromDer as _, X509Certificate};

use super::record::{VoSigner, Vos};

/// The details of a signer that sites and operators need.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SignerInfo {
    /// The subject of the signer's certificate.
    pub subject: X500Name,
    /// The CA that issued the signer's certificate.
    pub issuer: X500Name,
    /// When the certificate expires, in ms since 1970.
    pub not_after_ms: u64,
}

impl SignerInfo {
    /// Returns the content of the `.lsc` file with which sites trust this signer.
    #[must_use]
    pub fn to_lsc(&self) -> String {
        format_lsc(&self.subject, &self.issuer)
    }

    /// Returns the VO's line for clients' `vomses` files.
    #[must_use]
    pub fn to_vomses_line(&self, vo: &StoredRecord<Vos>) -> String {
        format_vomses_line(vo.key.1.as_str(), &vo.row.host, vo.row.settings().port, &self.subject)
    }
}

impl VoSigner {
    /// Returns the details of the signer's certificate, or `None` if it has no certificate yet.
    ///
    /// # Errors
    /// When the record is corrupt.
    pub fn certificate_info(&self) -> Result<Option<SignerInfo>, AbortError> {
        let Some(der) = self.certificates.first() else { return Ok(None) };
        let corrupt = || AbortError::corrupt("certificate of a VO");
        let (_, certificate) = X509Certificate::from_der(der).map_err(|_| corrupt())?;
        let parse_name = |der| X500Name::from_der(der).map_err(|_| corrupt());
        Ok(Some(SignerInfo {
            subject: parse_name(certificate.subject().as_raw())?,
            issuer: parse_name(certificate.issuer().as_raw())?,
            not_after_ms: u64::try_from(certificate.validity().not_after.timestamp())
                .unwrap_or_default()
                .saturating_mul(1000),
        }))
    }
}
