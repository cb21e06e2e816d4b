//! Checks whether a `.lsc` file lists the signer of an attribute certificate.

use super::Program;
use super::certificate::Certificate;
use crate::{Malformed, Name};

/// Returns whether the signer certificates of an attribute certificate match a `.lsc` file, which has a subject line
/// and an issuer line for each of them.
pub(super) fn matches(program: Program, text: &str, signers: &[&[u8]]) -> Result<bool, Malformed> {
    let mut names = Vec::new();
    for der in signers {
        let signer = Certificate::read(der)?;
        names.extend([Name::from_der(signer.subject)?, Name::from_der(signer.issuer)?]);
    }
    let lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
    Ok(match program {
        // Any of several chains may match, and a chain may be longer than needed. Lines may be quoted.
        Program::Cpp => {
            let lines: Vec<&str> = lines.map(|line| line.trim_matches('"')).collect();
            lines.split(|line| *line == "------ NEXT CHAIN ------").any(|chain| {
                chain.len() >= names.len() && names.iter().zip(chain).all(|(name, line)| is_same(&name.slash(), line))
            })
        }
        // Only the first chain is used, and its length must match. Lines that do not start with a slash are skipped.
        Program::Java => {
            let first = lines.take_while(|line| !line.starts_with('-')).filter(|line| line.starts_with('/'));
            let first: Vec<&str> = first.collect();
            first.len() == names.len() && names.iter().zip(first).all(|(name, line)| is_same_for_java(name, line))
        }
    })
}

/// Compares a name with a line as C++ software does. OpenSSL has used two keywords for the user ID attribute.
fn is_same(name: &str, line: &str) -> bool {
    name == line || name.replace("/UID=", "/USERID=") == line
}

/// Compares a name with a line as Java software does: case-insensitively, and without support for escaped slashes.
fn is_same_for_java(name: &Name, line: &str) -> bool {
    let read = Name::parse(line).map(|read| read.slash_before_3());
    !line.contains("\\/") && read.is_ok_and(|read| read.eq_ignore_ascii_case(&name.slash_before_3()))
}
