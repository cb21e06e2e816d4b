use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject as _;

use super::*;
use crate::{Content, SerialNumber, Signer};

const SAMPLE: &[u8] = include_bytes!("../../testdata/java_ga_targets.der");
const RFC_HOLDER: &[u8] = include_bytes!("../../testdata/cserver_newformat.der");
const LSC: &str = "/C=IT/O=Test Grid/CN=voms.test.example\n/C=IT/O=Test Grid/CN=Test Grid CA\n";
const BOTH: [Program; 2] = [Program::Cpp, Program::Java];

fn alice() -> CertificateDer<'static> {
    CertificateDer::from_pem_slice(include_bytes!("../../../../tests/voms/pki/user.cert.pem")).unwrap()
}

/// Returns a site that accepts the sample certificates.
fn site<'a>(sample: &AttributeCertificate<'_>, alice: &'a [u8]) -> Site<'a> {
    Site { now: sample.not_before, holder: alice, lsc: Some(LSC), host: Some("se01.test.example") }
}

#[test]
fn certificates_of_other_servers_are_accepted() {
    for der in [
        SAMPLE,
        include_bytes!("../../testdata/java_ga.der"),
        include_bytes!("../../testdata/cserver_groups_short.der"),
        include_bytes!("../../testdata/cserver_role_long.der"),
    ] {
        let read = AttributeCertificate::read(der).unwrap();
        for program in BOTH {
            assert_eq!(read.faults(program, &site(&read, &alice())), Ok(vec![]), "{program:?}");
        }
        assert_eq!(read.lsc_lines().unwrap(), LSC);
    }
}

#[test]
fn a_holder_by_issuer_is_refused_by_java_programs() {
    let read = AttributeCertificate::read(RFC_HOLDER).unwrap();
    let fault = SiteFault::OtherHolder {
        certificate: "/C=IT/O=Test Grid/CN=Test Grid CA".to_owned(),
        person: "/C=IT/O=Test Grid/CN=Alice Example".to_owned(),
    };
    assert_eq!(read.faults(Program::Java, &site(&read, &alice())), Ok(vec![fault]));
    assert_eq!(read.faults(Program::Cpp, &site(&read, &alice())), Ok(vec![]));
}

#[test]
fn a_certificate_of_somebody_else_is_refused() {
    let read = AttributeCertificate::read(SAMPLE).unwrap();
    let other = CertificateDer::from_pem_slice(include_bytes!("../../../../tests/voms/pki/host.cert.pem")).unwrap();
    for (program, faults) in [(Program::Cpp, 2), (Program::Java, 1)] {
        assert_eq!(read.faults(program, &site(&read, &other)).unwrap().len(), faults);
    }
}

#[test]
fn a_site_says_what_it_misses() {
    let sample = AttributeCertificate::read(SAMPLE).unwrap();
    let alice = alice();
    let good = site(&sample, &alice);
    let other_lsc = SiteFault::OtherLsc { lines: LSC.to_owned() };
    let no_lsc = SiteFault::NoLsc { file: "test.vo/voms.test.example.lsc".to_owned(), lines: LSC.to_owned() };
    let targets = SiteFault::OtherTarget("se01.test.example, se02.test.example".to_owned());
    let twice = format!("{LSC}{LSC}");
    let chains = format!("/CN=x\n/CN=y\n------ NEXT CHAIN ------\n{LSC}");
    let lower = LSC.to_lowercase();
    let quoted = "\"/C=IT/O=Test Grid/CN=voms.test.example\"\n\"/C=IT/O=Test Grid/CN=Test Grid CA\"\n";
    for (site, cpp, java) in [
        (Site { now: good.now - 299, ..good }, None, None),
        (Site { now: good.now - 300, ..good }, Some(SiteFault::NotYetValid(300)), Some(SiteFault::NotYetValid(300))),
        (Site { now: sample.not_after + 299, ..good }, None, None),
        (Site { now: sample.not_after + 300, ..good }, Some(SiteFault::Ended(300)), Some(SiteFault::Ended(300))),
        (Site { host: Some("other.example"), ..good }, Some(targets.clone()), Some(targets)),
        (Site { host: None, ..good }, None, None),
        (Site { lsc: None, ..good }, Some(no_lsc.clone()), Some(no_lsc)),
        (Site { lsc: Some("/CN=x\n/CN=y\n"), ..good }, Some(other_lsc.clone()), Some(other_lsc.clone())),
        (Site { lsc: Some(&twice), ..good }, None, Some(other_lsc.clone())),
        (Site { lsc: Some(&chains), ..good }, None, Some(other_lsc.clone())),
        (Site { lsc: Some(&lower), ..good }, Some(other_lsc.clone()), None),
        (Site { lsc: Some(quoted), ..good }, None, Some(other_lsc.clone())),
    ] {
        assert_eq!(sample.faults(Program::Cpp, &site), Ok(cpp.into_iter().collect()), "{site:?}");
        assert_eq!(sample.faults(Program::Java, &site), Ok(java.into_iter().collect()), "{site:?}");
    }
}

#[test]
fn a_changed_certificate_is_refused() {
    let place = SAMPLE.windows(5).position(|part| part == b"alice").unwrap();
    let mut changed = SAMPLE.to_vec();
    changed[place] = b'A';
    let read = AttributeCertificate::read(&changed).unwrap();
    for program in BOTH {
        assert_eq!(read.faults(program, &site(&read, &alice())), Ok(vec![SiteFault::Signature]));
    }
}

/// If the signer's name contains a slash, no `.lsc` file satisfies both libraries.
#[test]
fn a_slash_in_the_name_needs_two_files() {
    let key = include_str!("../../../../tests/voms/pki/host.key.pem");
    let chain = include_str!("../../testdata/slash.cert.pem");
    let signer = Signer::new(chain.as_bytes(), key.as_bytes()).unwrap();
    let sample = AttributeCertificate::read(SAMPLE).unwrap();
    let issued = signer.issue(&Content {
        holder: sample.holder,
        holder_serial: sample.holder_serial,
        authority: sample.authority,
        fqans: &["/test.vo".to_owned()],
        attributes: &[],
        targets: &[],
        serial: SerialNumber::from_random([1; 16]),
        not_before: sample.not_before,
        not_after: sample.not_after,
    });
    let der = issued.unwrap().der;
    let read = AttributeCertificate::read(&der).unwrap();
    let lsc = read.lsc_lines().unwrap();
    assert_eq!(lsc, "/O=Lab/CN=host\\/voms.lab.example\n/O=Lab/CN=host\\/voms.lab.example\n");
    let earlier = lsc.replace('\\', "");
    let alice = alice();
    for (text, cpp, java) in [(&lsc, 0, 1), (&earlier, 1, 0)] {
        let site = Site { lsc: Some(text), ..site(&read, &alice) };
        let faults = BOTH.map(|program| read.faults(program, &site).unwrap().len());
        assert_eq!(faults, [cpp, java], "{text}");
    }
}
