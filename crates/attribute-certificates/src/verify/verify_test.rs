use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject as _;

use super::*;
use crate::{AttributeCertificateContent, AttributeCertificateSigner, SerialNumber};

const SAMPLE: &[u8] = include_bytes!("../../testdata/java_ga_targets.der");
const RFC_HOLDER: &[u8] = include_bytes!("../../testdata/cserver_newformat.der");
const LSC: &str = "/C=IT/O=Test Grid/CN=voms.test.example\n/C=IT/O=Test Grid/CN=Test Grid CA\n";
const LIBRARIES: [VomsLibrary; 2] = [VomsLibrary::Cpp, VomsLibrary::Java];

fn alice() -> CertificateDer<'static> {
    CertificateDer::from_pem_slice(include_bytes!("../../../../tests/voms/pki/user.cert.pem")).unwrap()
}

/// Returns a site that accepts the sample certificates.
fn site<'a>(sample: &AttributeCertificate<'_>, alice: &'a [u8]) -> SiteContext<'a> {
    SiteContext { now_secs: sample.not_before, holder: alice, lsc: Some(LSC), host: Some("se01.test.example") }
}

#[test]
fn certificates_of_other_servers_are_accepted() {
    for der in [
        SAMPLE,
        include_bytes!("../../testdata/java_ga.der"),
        include_bytes!("../../testdata/cserver_groups_short.der"),
        include_bytes!("../../testdata/cserver_role_long.der"),
    ] {
        let parsed = AttributeCertificate::from_der(der).unwrap();
        for library in LIBRARIES {
            assert_eq!(parsed.list_site_errors(library, &site(&parsed, &alice())), Ok(vec![]), "{library:?}");
        }
        assert_eq!(parsed.format_lsc_lines().unwrap(), LSC);
    }
}

#[test]
fn holder_identified_by_issuer_is_rejected_by_java() {
    let parsed = AttributeCertificate::from_der(RFC_HOLDER).unwrap();
    let error = SiteVerificationError::HolderMismatch {
        certificate: "/C=IT/O=Test Grid/CN=Test Grid CA".to_owned(),
        user: "/C=IT/O=Test Grid/CN=Alice Example".to_owned(),
    };
    assert_eq!(parsed.list_site_errors(VomsLibrary::Java, &site(&parsed, &alice())), Ok(vec![error]));
    assert_eq!(parsed.list_site_errors(VomsLibrary::Cpp, &site(&parsed, &alice())), Ok(vec![]));
}

#[test]
fn certificate_of_another_user_is_rejected() {
    let parsed = AttributeCertificate::from_der(SAMPLE).unwrap();
    let other = CertificateDer::from_pem_slice(include_bytes!("../../../../tests/voms/pki/host.cert.pem")).unwrap();
    for (library, errors) in [(VomsLibrary::Cpp, 2), (VomsLibrary::Java, 1)] {
        assert_eq!(parsed.list_site_errors(library, &site(&parsed, &other)).unwrap().len(), errors);
    }
}

#[test]
fn site_errors_are_reported_with_their_cause() {
    let sample = AttributeCertificate::from_der(SAMPLE).unwrap();
    let alice = alice();
    let valid_site = site(&sample, &alice);
    let other_lsc = SiteVerificationError::LscMismatch { lines: LSC.to_owned() };
    let no_lsc =
        SiteVerificationError::MissingLsc { file: "test.vo/voms.test.example.lsc".to_owned(), lines: LSC.to_owned() };
    let targets = SiteVerificationError::TargetMismatch("se01.test.example, se02.test.example".to_owned());
    let doubled_lsc = format!("{LSC}{LSC}");
    let chains = format!("/CN=x\n/CN=y\n------ NEXT CHAIN ------\n{LSC}");
    let lower = LSC.to_lowercase();
    let quoted = "\"/C=IT/O=Test Grid/CN=voms.test.example\"\n\"/C=IT/O=Test Grid/CN=Test Grid CA\"\n";
    for (site, cpp, java) in [
        (SiteContext { now_secs: valid_site.now_secs - 299, ..valid_site }, None, None),
        (
            SiteContext { now_secs: valid_site.now_secs - 300, ..valid_site },
            Some(SiteVerificationError::NotYetValid(300)),
            Some(SiteVerificationError::NotYetValid(300)),
        ),
        (SiteContext { now_secs: sample.not_after + 299, ..valid_site }, None, None),
        (
            SiteContext { now_secs: sample.not_after + 300, ..valid_site },
            Some(SiteVerificationError::Expired(300)),
            Some(SiteVerificationError::Expired(300)),
        ),
        (SiteContext { host: Some("other.example"), ..valid_site }, Some(targets.clone()), Some(targets)),
        (SiteContext { host: None, ..valid_site }, None, None),
        (SiteContext { lsc: None, ..valid_site }, Some(no_lsc.clone()), Some(no_lsc)),
        (SiteContext { lsc: Some("/CN=x\n/CN=y\n"), ..valid_site }, Some(other_lsc.clone()), Some(other_lsc.clone())),
        (SiteContext { lsc: Some(&doubled_lsc), ..valid_site }, None, Some(other_lsc.clone())),
        (SiteContext { lsc: Some(&chains), ..valid_site }, None, Some(other_lsc.clone())),
        (SiteContext { lsc: Some(&lower), ..valid_site }, Some(other_lsc.clone()), None),
        (SiteContext { lsc: Some(quoted), ..valid_site }, None, Some(other_lsc.clone())),
    ] {
        assert_eq!(sample.list_site_errors(VomsLibrary::Cpp, &site), Ok(cpp.into_iter().collect()), "{site:?}");
        assert_eq!(sample.list_site_errors(VomsLibrary::Java, &site), Ok(java.into_iter().collect()), "{site:?}");
    }
}

#[test]
fn modified_certificate_is_rejected() {
    let index = SAMPLE.windows(5).position(|part| part == b"alice").unwrap();
    let mut changed = SAMPLE.to_vec();
    changed[index] = b'A';
    let parsed = AttributeCertificate::from_der(&changed).unwrap();
    for library in LIBRARIES {
        assert_eq!(
            parsed.list_site_errors(library, &site(&parsed, &alice())),
            Ok(vec![SiteVerificationError::InvalidSignature])
        );
    }
}

/// If the signer's name contains a slash, no `.lsc` file satisfies both libraries.
#[test]
fn slash_in_the_name_needs_two_lsc_files() {
    let key = include_str!("../../../../tests/voms/pki/host.key.pem");
    let chain = include_str!("../../testdata/slash.cert.pem");
    let signer = AttributeCertificateSigner::new(chain.as_bytes(), key.as_bytes()).unwrap();
    let sample = AttributeCertificate::from_der(SAMPLE).unwrap();
    let issued = signer.issue(&AttributeCertificateContent {
        holder: sample.holder,
        holder_serial: sample.holder_serial,
        policy_authority: sample.policy_authority,
        fqans: &["/test.vo".to_owned()],
        attributes: &[],
        targets: &[],
        serial: SerialNumber::from_random([1; 16]),
        not_before: sample.not_before,
        not_after: sample.not_after,
    });
    let der = issued.unwrap().der;
    let parsed = AttributeCertificate::from_der(&der).unwrap();
    let lsc = parsed.format_lsc_lines().unwrap();
    assert_eq!(lsc, "/O=Lab/CN=host\\/voms.lab.example\n/O=Lab/CN=host\\/voms.lab.example\n");
    let earlier = lsc.replace('\\', "");
    let alice = alice();
    for (text, cpp, java) in [(&lsc, 0, 1), (&earlier, 1, 0)] {
        let site = SiteContext { lsc: Some(text), ..site(&parsed, &alice) };
        let errors = LIBRARIES.map(|library| parsed.list_site_errors(library, &site).unwrap().len());
        assert_eq!(errors, [cpp, java], "{text}");
    }
}
