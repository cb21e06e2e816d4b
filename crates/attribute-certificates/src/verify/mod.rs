//! Verifies attribute certificates the way sites do.
//!
//! Nearly all sites use one of two libraries: the VOMS C++ library (XRootD, HTCondor, GridFTP) or its Java counterpart
//! (dCache, StoRM). They behave differently, and a certificate must satisfy both. This module does not check whether
//! the signer's certificate was issued by a CA that the site trusts.

mod certificate;
mod error;
mod lsc;

use self::certificate::ParsedCertificate;
pub use self::error::{SiteVerificationError, VomsLibrary};
use crate::der::id;
use crate::{AttributeCertificate, DerError, X500Name};

/// The tolerated clock skew between a site and the VO, in seconds.
const MAX_CLOCK_SKEW_SECS: i64 = 300;
/// The maximum length of a serial number that C++ software accepts, in bytes.
const MAX_SERIAL_BYTES: usize = 20;

/// The files and the current time against which a site verifies an attribute certificate.
#[derive(Clone, Copy, Debug)]
pub struct SiteContext<'a> {
    /// The site's current time, in seconds since the Unix epoch.
    pub now_secs: i64,
    /// The DER-encoded certificate that the user presents: their own, not a proxy.
    pub holder: &'a [u8],
    /// The contents of the file `VO/HOST.lsc`, or `None` if the site does not have it.
    pub lsc: Option<&'a str>,
    /// The site's host name as it appears in targets, or `None` to skip the target check.
    pub host: Option<&'a str>,
}

impl AttributeCertificate<'_> {
    /// Returns the reasons why the given library would reject the certificate. The list is empty if it would accept it.
    ///
    /// # Errors
    /// When the holder's or the signer's certificate cannot be parsed.
    pub fn list_site_errors(
        &self,
        library: VomsLibrary,
        site: &SiteContext<'_>,
    ) -> Result<Vec<SiteVerificationError>, DerError> {
        let mut errors = Vec::new();
        let mut check = |condition: bool, error: SiteVerificationError| {
            if !condition {
                errors.push(error);
            }
        };
        check(
            self.not_before < site.now_secs + MAX_CLOCK_SKEW_SECS,
            SiteVerificationError::NotYetValid(self.not_before - site.now_secs),
        );
        check(
            self.not_after > site.now_secs - MAX_CLOCK_SKEW_SECS,
            SiteVerificationError::Expired(site.now_secs - self.not_after),
        );
        self.check_holder(library, &ParsedCertificate::parse(site.holder)?, &mut check);
        self.check_extensions(library, &mut check);
        let is_target = site.host.is_none_or(|host| self.targets.is_empty() || self.targets.contains(&host));
        check(is_target, SiteVerificationError::TargetMismatch(self.targets.join(", ")));
        let vo_and_host = self.vo_and_host();
        check(vo_and_host.is_some(), SiteVerificationError::InvalidPolicyAuthority(self.policy_authority.to_owned()));
        if let Some((vo, host)) = vo_and_host {
            let foreign_fqan = self.fqans.iter().find(|fqan| !is_in_vo(vo, fqan));
            check(
                foreign_fqan.is_none(),
                SiteVerificationError::ForeignFqan(foreign_fqan.copied().unwrap_or_default().to_owned()),
            );
            check(
                site.lsc.is_some(),
                SiteVerificationError::MissingLsc { file: format!("{vo}/{host}.lsc"), lines: self.format_lsc_lines()? },
            );
        }
        if library == VomsLibrary::Cpp {
            check(self.serial.len() <= MAX_SERIAL_BYTES, SiteVerificationError::SerialTooLong);
        }
        let Some(first) = self.signers.first() else {
            errors.push(SiteVerificationError::MissingSigner);
            return Ok(errors);
        };
        let signer = ParsedCertificate::parse(first)?;
        check(signer.subject == self.issuer, SiteVerificationError::IssuerMismatch);
        check(signer.matches_key_id(library, self.signer_key_id), SiteVerificationError::KeyIdentifierMismatch);
        check(library == VomsLibrary::Cpp || signer.is_rsa(), SiteVerificationError::NotRsa);
        check(signer.has_signed(self), SiteVerificationError::InvalidSignature);
        if let Some(text) = site.lsc {
            check(
                lsc::matches(library, text, &self.signers)?,
                SiteVerificationError::LscMismatch { lines: self.format_lsc_lines()? },
            );
        }
        Ok(errors)
    }

    /// Returns the contents of the `.lsc` file that matches the signers in the certificate.
    ///
    /// # Errors
    /// When a signer's certificate cannot be parsed.
    pub fn format_lsc_lines(&self) -> Result<String, DerError> {
        let signer_lsc = |der: &&[u8]| {
            let signer = ParsedCertificate::parse(der)?;
            Ok(crate::format_lsc(&X500Name::from_der(signer.subject)?, &X500Name::from_der(signer.issuer)?))
        };
        self.signers.iter().map(signer_lsc).collect()
    }

    fn check_holder(
        &self,
        library: VomsLibrary,
        user: &ParsedCertificate<'_>,
        check: &mut impl FnMut(bool, SiteVerificationError),
    ) {
        let format_name = |der| X500Name::from_der(der).map_or_default(|name| name.to_openssl());
        let error = SiteVerificationError::HolderMismatch {
            certificate: format_name(self.holder),
            user: format_name(user.subject),
        };
        // C++ software accepts both the subject, which VOMS servers write, and the issuer, which RFC 5755 requires.
        check(self.holder == user.subject || (library == VomsLibrary::Cpp && self.holder == user.issuer), error);
        check(
            library == VomsLibrary::Java || self.holder_serial == user.serial,
            SiteVerificationError::HolderSerialMismatch,
        );
    }

    fn check_extensions(&self, library: VomsLibrary, check: &mut impl FnMut(bool, SiteVerificationError)) {
        let find = |oid: &[u8]| self.extensions.iter().find(|extension| extension.encoded_oid == oid);
        // Java software does not need the first extension, but fails without the second.
        check(
            library == VomsLibrary::Java || find(id::NO_REVOCATION_AVAILABLE).is_some(),
            SiteVerificationError::MissingExtension("noRevAvail"),
        );
        check(find(id::AUTHORITY_KEY).is_some(), SiteVerificationError::MissingExtension("authorityKeyIdentifier"));
        for extension in self.extensions.iter().filter(|extension| extension.critical) {
            check(
                extension.encoded_oid == id::TARGETS,
                SiteVerificationError::UnknownCriticalExtension(extension.oid()),
            );
        }
    }
}

/// Returns whether a group or role belongs to the VO.
fn is_in_vo(vo: &str, fqan: &str) -> bool {
    let rest = fqan.strip_prefix('/').and_then(|fqan| fqan.strip_prefix(vo));
    rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

#[cfg(test)]
mod verify_test;
