//! Verifies attribute certificates the way sites do.
//!
//! Nearly all sites use one of two libraries: the VOMS C++ library (XRootD, HTCondor, GridFTP) or its Java counterpart
//! (dCache, StoRM). They behave differently, and a certificate must satisfy both. This module does not check whether
//! the signer's certificate was issued by a CA that the site trusts.

mod certificate;
mod fault;
mod lsc;

use self::certificate::Certificate;
pub use self::fault::{Program, SiteFault};
use crate::der::id;
use crate::{AttributeCertificate, Malformed, Name};

/// The tolerated clock skew between a site and the VO, in seconds.
const SKEW: i64 = 300;
/// The maximum length of a serial number that C++ software accepts, in bytes.
const MAX_SERIAL: usize = 20;

/// The files and the current time against which a site verifies an attribute certificate.
#[derive(Clone, Copy, Debug)]
pub struct Site<'a> {
    /// The site's current time, in seconds since the Unix epoch.
    pub now: i64,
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
    pub fn faults(&self, program: Program, site: &Site<'_>) -> Result<Vec<SiteFault>, Malformed> {
        let mut faults = Vec::new();
        let mut check = |holds: bool, fault: SiteFault| {
            if !holds {
                faults.push(fault);
            }
        };
        check(self.not_before < site.now + SKEW, SiteFault::NotYetValid(self.not_before - site.now));
        check(self.not_after > site.now - SKEW, SiteFault::Ended(site.now - self.not_after));
        self.check_holder(program, &Certificate::read(site.holder)?, &mut check);
        self.check_extensions(program, &mut check);
        let named = site.host.is_none_or(|host| self.targets.is_empty() || self.targets.contains(&host));
        check(named, SiteFault::OtherTarget(self.targets.join(", ")));
        match self.vo_and_host() {
            None => check(false, SiteFault::Authority(self.authority.to_owned())),
            Some((vo, host)) => {
                let outside = self.fqans.iter().find(|fqan| !is_of(vo, fqan));
                check(outside.is_none(), SiteFault::OtherVo(outside.copied().unwrap_or_default().to_owned()));
                check(
                    site.lsc.is_some(),
                    SiteFault::NoLsc { file: format!("{vo}/{host}.lsc"), lines: self.lsc_lines()? },
                );
            }
        }
        if program == Program::Cpp {
            check(self.serial.len() <= MAX_SERIAL, SiteFault::LongSerial);
        }
        let Some(first) = self.signers.first() else {
            check(false, SiteFault::NoSigner);
            return Ok(faults);
        };
        let signer = Certificate::read(first)?;
        check(signer.subject == self.issuer, SiteFault::OtherIssuer);
        check(signer.is_key(program, self.signer_key), SiteFault::OtherKey);
        check(program == Program::Cpp || signer.is_rsa(), SiteFault::NotRsa);
        check(signer.signed(self), SiteFault::Signature);
        if let Some(text) = site.lsc {
            check(lsc::matches(program, text, &self.signers)?, SiteFault::OtherLsc { lines: self.lsc_lines()? });
        }
        Ok(faults)
    }

    /// Returns the contents of the `.lsc` file that matches the signers in the certificate.
    ///
    /// # Errors
    /// When a signer's certificate cannot be parsed.
    pub fn lsc_lines(&self) -> Result<String, Malformed> {
        let lines = |der: &&[u8]| {
            let signer = Certificate::read(der)?;
            Ok(crate::lsc(&Name::from_der(signer.subject)?, &Name::from_der(signer.issuer)?))
        };
        self.signers.iter().map(lines).collect()
    }

    fn check_holder(&self, program: Program, person: &Certificate<'_>, check: &mut impl FnMut(bool, SiteFault)) {
        let text = |der| Name::from_der(der).map(|name| name.slash()).unwrap_or_default();
        let fault = SiteFault::OtherHolder { certificate: text(self.holder), person: text(person.subject) };
        // C++ software accepts both the subject, which VOMS servers write, and the issuer, which RFC 5755 requires.
        check(self.holder == person.subject || (program == Program::Cpp && self.holder == person.issuer), fault);
        check(program == Program::Java || self.holder_serial == person.serial, SiteFault::OtherSerial);
    }

    fn check_extensions(&self, program: Program, check: &mut impl FnMut(bool, SiteFault)) {
        let find = |kind: &[u8]| self.extensions.iter().find(|one| one.kind == kind);
        // Java software does not need the first extension, but fails without the second.
        check(
            program == Program::Java || find(id::NO_REVOCATION_AVAILABLE).is_some(),
            SiteFault::Missing("noRevAvail"),
        );
        check(find(id::AUTHORITY_KEY).is_some(), SiteFault::Missing("authorityKeyIdentifier"));
        for one in self.extensions.iter().filter(|one| one.critical && one.kind != id::TARGETS) {
            check(false, SiteFault::Critical(one.id()));
        }
    }
}

/// Returns whether a group or role belongs to the VO.
fn is_of(vo: &str, fqan: &str) -> bool {
    let rest = fqan.strip_prefix('/').and_then(|fqan| fqan.strip_prefix(vo));
    rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

#[cfg(test)]
mod verify_test;
