//! Tests the files that packages and operators leave in a CA directory.

use std::fs;
use std::os::unix::fs::symlink;

use woad_grid_certificates::{CaTrustStore, ExpiredCrlPolicy, TrustedCas};

use crate::ca_dir::{NOW, TestCaDir, certificates, seconds_after_now};
use crate::pki::{CertificateBuilder, CertificateHolder, Criticality, name, root_ca, user_certificate};

const DATA: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/voms");

fn pem(label: &str, der: &[u8]) -> String {
    let text = data_encoding::BASE64.encode(der);
    let lines: Vec<_> = text.as_bytes().chunks(64).map(|line| std::str::from_utf8(line).unwrap()).collect();
    format!("-----BEGIN {label}-----\n{}\n-----END {label}-----\n", lines.join("\n"))
}

#[test]
fn certificates_are_loaded_in_every_format() {
    let ca = root_ca("/CN=CA");
    let alice = ca.issue(user_certificate("/CN=Alice"));
    let text = pem("CERTIFICATE", &ca.der);
    // OpenSSL appends trust settings after the certificate.
    let trusted = pem(
        "TRUSTED CERTIFICATE",
        &[&ca.der[..], b"\x30\x0c\x30\x0a\x06\x08\x2b\x06\x01\x05\x05\x07\x03\x02"].concat(),
    );
    for (file, content) in [
        ("0123abcd.0", text.clone().into_bytes()),
        ("CA.PEM", text.replace('\n', "\r\n").into_bytes()),
        ("ca.crt", format!("\u{feff}{text}").into_bytes()),
        ("ca.der", ca.der.to_vec()),
        ("ca.0", [b"Name: Universit\xe9\n", text.as_bytes()].concat()),
        ("ca.0", format!("{trusted}{text}").into_bytes()),
        ("ca.0", trusted.into_bytes()),
        ("ca.0", format!("{}{text}", pem("CERTIFICATE", &root_ca("/CN=Other").der)).into_bytes()),
    ] {
        let ca_dir = TestCaDir::new(&[]);
        ca_dir.write(file, &content);
        assert!(ca_dir.validate(&[&alice]).is_ok(), "{file}: {:?}", ca_dir.findings());
        assert_eq!(ca_dir.findings(), [""; 0], "{file}");
    }
}

#[test]
fn unusable_files_are_reported() {
    let ca = root_ca("/CN=CA");
    let utf16 = pem("CERTIFICATE", &ca.der).encode_utf16().flat_map(u16::to_le_bytes).collect();
    let no_certificate_message = "contains no usable certificate; the supported formats are PEM and DER";
    for (content, message) in [
        (Vec::new(), vec![no_certificate_message.to_owned()]),
        (b"nothing".to_vec(), vec![no_certificate_message.to_owned()]),
        (utf16, vec![no_certificate_message.to_owned()]),
        (
            ca.der[..99].to_vec(),
            vec![
                "a certificate is ignored: not a DER-encoded certificate".to_owned(),
                no_certificate_message.to_owned(),
            ],
        ),
        (
            b"-----BEGIN CERTIFICATE-----\n!\n-----END CERTIFICATE-----\n".to_vec(),
            vec!["a certificate is ignored: its PEM is damaged".to_owned(), no_certificate_message.to_owned()],
        ),
        (
            ca.issue(user_certificate("/CN=Alice").with(crate::pki::extension(
                "2.5.29.19",
                Criticality::Critical,
                &[0x30, 0],
            )))
            .der
            .to_vec(),
            vec!["/CN=Alice is not a CA, so it is not used as a CA".to_owned()],
        ),
        (
            user_certificate("/CN=host.example").self_sign().der.to_vec(),
            vec!["/CN=host.example may not sign certificates, so it is not used as a CA".to_owned()],
        ),
        (
            CertificateBuilder::new(name("/CN=host.example")).self_sign().der.to_vec(),
            vec!["/CN=host.example is not marked as a CA, so it is not used as a CA".to_owned()],
        ),
    ] {
        let ca_dir = TestCaDir::new(&[&ca]);
        ca_dir.write("odd.0", &content);
        assert_eq!(ca_dir.findings(), message.iter().map(|text| format!("odd.0: {text}")).collect::<Vec<_>>());
        assert_eq!(ca_dir.load().len(), 1);
    }
    let empty = TestCaDir::new(&[]);
    assert!(empty.load().is_empty());
    assert!(empty.findings()[0].ends_with("contains no CA certificate: all clients are rejected"));
    assert!(TrustedCas::load(&empty.0.path().join("missing"), ExpiredCrlPolicy::Reject, NOW).is_err());
}

#[test]
fn version_1_root_is_trusted() {
    let ca = CertificateBuilder { is_v1: true, ..CertificateBuilder::new(name("/CN=Old CA")) }.self_sign();
    let alice = ca.issue(user_certificate("/CN=Alice"));
    assert!(TestCaDir::new(&[&ca]).validate(&[&alice]).is_ok());
}

#[test]
fn links_are_treated_as_names_of_one_file() {
    let ca = root_ca("/CN=CA");
    let ca_dir = TestCaDir::new(&[]);
    ca_dir.write("Example-CA.pem", pem("CERTIFICATE", &ca.der).as_bytes());
    ca_dir.write("Example-CA.signing_policy", b"odd");
    for (link, to) in [
        ("0123abcd.0", "Example-CA.pem"),
        ("4567abcd.0", "Example-CA.pem"),
        ("0123abcd.signing_policy", "Example-CA.signing_policy"),
        ("gone.0", "nothing"),
    ] {
        symlink(to, ca_dir.0.path().join(link)).unwrap();
    }
    ca_dir.write("4567abcd.r0", &ca.revocation_list("20270101000000Z", "20270201000000Z", &[], &[]));
    let authorities = ca_dir.load();
    assert_eq!(authorities.len(), 1);
    let message = "cannot be used, so users of /CN=CA are rejected: the file has no rule for this CA";
    assert_eq!(ca_dir.findings(), [format!("0123abcd.signing_policy: {message}")]);
}

#[test]
fn sha1_is_accepted_for_a_root_but_not_for_a_user() {
    // Generated by tests/voms/openssl/make.sh.
    let read = |file: &str| fs::read(format!("{DATA}/openssl/{file}")).unwrap();
    let ca_dir = TestCaDir::new(&[]);
    ca_dir.write("sha1.0", &read("sha1-ca.pem"));
    ca_dir.write("sha1.r0", &read("sha1-ca.crl"));
    let check = |file: &str| {
        let chain = crate::vectors::certificates(&format!("openssl/{file}"));
        ca_dir.load().validate_client(&chain, NOW).map(drop).map_err(|error| error.to_string())
    };
    assert_eq!(ca_dir.findings(), [""; 0]);
    assert_eq!(check("sha256-user.pem"), Ok(()));
    let weak = "the certificate was signed by /CN=Old CA with an algorithm that is too weak or not supported: the minimum is SHA-256";
    assert_eq!(check("sha1-user.pem"), Err(weak.to_owned()));
    assert_eq!(check("revoked-user.pem"), Err("the certificate was revoked by /CN=Old CA".to_owned()));
    assert_eq!(check("small-user.pem"), Err("the certificate cannot be used: key too small: 1024 bits".to_owned()));
    assert_eq!(
        check("small-proxy.pem"),
        Err("the proxy certificate cannot be used: key too small: 1024 bits".to_owned())
    );
}

#[test]
fn added_and_removed_files_are_noticed() {
    let first = root_ca("/CN=First");
    let second = root_ca("/CN=Second");
    let ca_dir = TestCaDir::new(&[&first]);
    let trust = CaTrustStore::open(ca_dir.0.path(), ExpiredCrlPolicy::Reject, NOW).unwrap();
    let is_accepted = |ca: &CertificateHolder| {
        let alice = ca.issue(user_certificate("/CN=Alice"));
        trust.trusted_cas().validate_client(&certificates(&[&alice]), NOW).is_ok()
    };
    assert_eq!(trust.refresh(NOW).unwrap(), None);
    ca_dir.write("new.0", &second.der);
    assert!(!is_accepted(&second));
    let findings = trust.refresh(NOW).unwrap().unwrap();
    assert_eq!(findings.len(), 1, "only new findings are reported: {findings:?}");
    assert!(is_accepted(&first) && is_accepted(&second));
    fs::remove_file(ca_dir.0.path().join("ca0.0")).unwrap();
    assert_eq!(trust.refresh(NOW).unwrap(), Some(Vec::new()));
    assert!(!is_accepted(&first) && is_accepted(&second));
    // If the directory disappears, the loaded state stays in effect.
    fs::remove_dir_all(ca_dir.0.path()).unwrap();
    assert!(trust.refresh(NOW).is_err());
    assert!(is_accepted(&second));
}

/// Copying a file is not atomic: a reader may see only its beginning, or nothing.
#[test]
fn partially_written_file_keeps_its_previous_contents() {
    let ca = root_ca("/C=IT/CN=CA");
    let alice = ca.issue(user_certificate("/C=IT/CN=Alice").serial(&[1]));
    let bob = ca.issue(user_certificate("/C=IT/CN=Bob").serial(&[2]));
    let french_user = ca.issue(user_certificate("/C=FR/CN=Claire"));
    let ca_dir = TestCaDir::new(&[]);
    let policy = "access_id_CA X509 '/C=IT/CN=CA'\npos_rights globus CA:sign\ncond_subjects globus '\"/C=IT/*\"'\n";
    let list = ca.revocation_list("20270101000000Z", "20270115090000Z", &[vec![2]], &[]);
    let files = [
        ("ca.pem", pem("CERTIFICATE", &ca.der).into_bytes()),
        ("ca.signing_policy", policy.as_bytes().to_vec()),
        ("ca.r0", list),
    ];
    for (file, full_contents) in &files {
        ca_dir.write(file, full_contents);
    }
    let trust = CaTrustStore::open(ca_dir.0.path(), ExpiredCrlPolicy::Reject, NOW).unwrap();
    let check = |holder: &CertificateHolder, now| {
        let validation_result = trust.trusted_cas().validate_client(&certificates(&[holder]), now);
        validation_result.map_or_else(|error| error.reason(), |_| "in")
    };
    let check_users = |now| [&alice, &bob, &french_user].map(|holder| check(holder, now));
    assert_eq!(check_users(NOW), ["in", "revoked", "signing_policy"]);
    for (file, full_contents) in &files {
        for written in [0, full_contents.len() / 2] {
            fs::write(ca_dir.0.path().join(file), &full_contents[..written]).unwrap();
            trust.refresh(NOW).unwrap();
            let now = trust.trusted_cas();
            let message = now.findings().iter().find(|finding| finding.file == *file);
            assert!(
                message.is_some_and(|finding| finding.text.ends_with("its previous contents remain in effect")),
                "{:?}",
                now.findings()
            );
            assert_eq!(check_users(NOW), ["in", "revoked", "signing_policy"], "{written} bytes of {file}");
            // This also holds if another file has changed in the meantime.
            ca_dir.write("other.0", &root_ca("/CN=Other").der);
            assert_eq!(
                trust.refresh(NOW).unwrap().map(|new| new.len()),
                Some(usize::from(*file == "ca.pem" && written == 0))
            );
            assert_eq!(check_users(NOW), ["in", "revoked", "signing_policy"], "{written} bytes of {file}");
        }
        ca_dir.write(file, full_contents);
        trust.refresh(NOW).unwrap();
    }
    // The last good list applies until it expires or is removed.
    fs::write(ca_dir.0.path().join("ca.r0"), "").unwrap();
    trust.refresh(NOW).unwrap();
    assert_eq!((check(&alice, NOW), check(&alice, seconds_after_now(3_601))), ("in", "revocation_list"));
    fs::write(ca_dir.0.path().join("ca.pem"), "").unwrap();
    trust.refresh(NOW).unwrap();
    assert_eq!(check(&alice, NOW), "in");
    fs::remove_file(ca_dir.0.path().join("ca.pem")).unwrap();
    trust.refresh(NOW).unwrap();
    assert_eq!(check(&alice, NOW), "unknown_authority");
}
