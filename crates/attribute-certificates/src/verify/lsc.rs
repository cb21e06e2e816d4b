//! Checks whether a `.lsc` file lists the signer of an attribute certificate.

use super::VomsLibrary;
use super::certificate::ParsedCertificate;
use crate::{DerError, X500Name};

/// Returns whether the signer certificates of an attribute certificate match a `.lsc` file, which has a subject line
/// and an issuer line for each of them.
pub(super) fn matches(library: VomsLibrary, text: &str, signers: &[&[u8]]) -> Result<bool, DerError> {
    let mut names = Vec::new();
    for der in signers {
        let signer = ParsedCertificate::parse(der)?;
        names.extend([X500Name::from_der(signer.subject)?, X500Name::from_der(signer.issuer)?]);
    }
    let lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
    Ok(match library {
        // Any of several chains may match, and a chain may be longer than needed. Lines may be quoted.
        VomsLibrary::Cpp => {
            let lines: Vec<&str> = lines.map(|line| line.trim_matches('"')).collect();
            lines.split(|line| *line == "------ NEXT CHAIN ------").any(|chain| {
                chain.len() >= names.len()
                    && names.iter().zip(chain).all(|(name, line)| matches_for_cpp(&name.to_openssl(), line))
            })
        }
        // Only the first chain is used, and its length must match. Lines that do not start with a slash are skipped.
        VomsLibrary::Java => {
            let first = lines.take_while(|line| !line.starts_with('-')).filter(|line| line.starts_with('/'));
            let first: Vec<&str> = first.collect();
            first.len() == names.len() && names.iter().zip(first).all(|(name, line)| matches_for_java(name, line))
        }
    })
}

/// Compares a name with a line as C++ software does. OpenSSL has used two keywords for the user ID attribute.
fn matches_for_cpp(name: &str, line: &str) -> bool {
    name == line || name.replace("/UID=", "/USERID=") == line
}

/// Compares a name with a line as Java software does: case-insensitively, and without support for escaped slashes.
fn matches_for_java(name: &X500Name, line: &str) -> bool {
    let parsed = X500Name::parse(line).map(|parsed| parsed.to_legacy_openssl());
    !line.contains("\\/") && parsed.is_ok_and(|parsed| parsed.eq_ignore_ascii_case(&name.to_legacy_openssl()))
}
