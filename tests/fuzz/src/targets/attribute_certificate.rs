//! Fuzzes the parsing and verification of VOMS attribute certificates, as sites perform them.

use woad_attribute_certificates::{AttributeCertificate, Name, Program, Site};

use crate::Target;

/// The fuzz target that runs [`target`] on each input.
pub const TARGET: Target = Target {
    name: "attribute_certificate",
    run: target,
    seeds: || vec![SAMPLE.to_vec()],
    words: &["\u{30}\u{0}", "\u{4}\u{1}a", "\u{5}\u{0}", "\u{1}\u{1}\u{1}", "/lab", "://", "\u{6}\u{3}U\u{1d}7"],
    rounds: 4000,
};

/// An attribute certificate from voms-api-java, with a generic attribute and targets.
const SAMPLE: &[u8] = include_bytes!("../../fixtures/attribute.der");
/// A certificate to which the attribute certificate was not issued.
const PERSON: &[u8] = include_bytes!("../../fixtures/node.der");

/// Checks that an attribute certificate parsed from arbitrary bytes can be displayed and verified, and that no modified
/// certificate passes verification.
pub fn target(data: &[u8]) {
    let Ok(read) = AttributeCertificate::read(data) else { return };
    for name in [read.holder, read.issuer] {
        if let Ok(name) = Name::from_der(name) {
            assert!(name.slash().is_ascii(), "{name:?}");
            assert!(!name.comma().contains(char::is_control), "{name:?}");
        }
    }
    let site = Site { now: read.not_before, holder: PERSON, lsc: Some("/CN=a\n/CN=b\n"), host: Some("a") };
    for program in [Program::Cpp, Program::Java] {
        if let Ok(faults) = read.faults(program, &site) {
            assert!(!faults.is_empty(), "it was given to somebody else");
        }
    }
}
