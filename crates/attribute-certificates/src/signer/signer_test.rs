use aws_lc_rs::digest::{SHA1_FOR_LEGACY_USE_ONLY, digest};
use rcgen::{CertificateParams, DnType, IsCa, KeyIdMethod, string::Ia5String};

use super::*;
use crate::{AttributeCertificate, AttributeCertificateContent, SerialNumber};

const KEY: &str = include_str!("../../../../tests/voms/pki/host.key.pem");
const CERTIFICATE: &str = include_str!("../../../../tests/voms/pki/host.cert.pem");
const CA_CERTIFICATE: &str = include_str!("../../../../tests/voms/pki/ca.cert.pem");
const EC_KEY: &str = include_str!("../../../../tests/voms/pki/hostec.key.pem");
const EC_CERTIFICATE: &str = include_str!("../../../../tests/voms/pki/hostec.cert.pem");
const NOW: i64 = 1_800_000_000;

/// Builds a valid certificate for the test key, with `change` applied to its parameters.
fn build_certificate(change: impl FnOnce(&mut CertificateParams)) -> String {
    let key = rcgen::KeyPair::from_pem(KEY).unwrap();
    let mut params = CertificateParams::new(vec!["voms.lab.example".to_owned()]).unwrap();
    params.distinguished_name = rcgen::DistinguishedName::new();
    params.distinguished_name.push(DnType::CommonName, "voms.lab.example");
    params.is_ca = IsCa::ExplicitNoCa;
    params.key_identifier_method =
        KeyIdMethod::PreSpecified(digest(&SHA1_FOR_LEGACY_USE_ONLY, key.public_key_raw()).as_ref().to_vec());
    params.not_after = time::OffsetDateTime::from_unix_timestamp(NOW + 7200).unwrap();
    change(&mut params);
    params.self_signed(&key).unwrap().pem()
}

#[test]
fn signer_is_loaded_from_common_pem_layouts() {
    let small = KEY.replace('\n', "\r\n  ");
    let pkcs1 = include_str!("../../testdata/host.pkcs1.pem");
    for (chain, key, certificates) in [
        (CERTIFICATE.to_owned(), KEY, 1),
        (format!("{CA_CERTIFICATE}{CERTIFICATE}"), KEY, 2),
        (format!("Subject: x\n{CERTIFICATE}{EC_CERTIFICATE}{CA_CERTIFICATE}"), pkcs1, 2),
        (CERTIFICATE.replace('\n', "\r\n\t"), small.as_str(), 1),
    ] {
        let signer = AttributeCertificateSigner::new(chain.as_bytes(), key.as_bytes()).unwrap();
        assert_eq!(signer.subject().to_openssl(), "/C=IT/O=Test Grid/CN=voms.test.example");
        assert_eq!(signer.issuer().to_openssl(), "/C=IT/O=Test Grid/CN=Test Grid CA");
        assert_eq!(signer.chain().len(), certificates);
        assert_eq!(signer.validate("VOMS.test.example", NOW), Ok(vec![]));
    }
}

#[test]
fn certificates_that_clients_or_sites_reject_are_rejected() {
    let other_key = rcgen::KeyPair::generate_for(&rcgen::PKCS_RSA_SHA256).unwrap().serialize_pem();
    let no_name = build_certificate(|params| params.distinguished_name = rcgen::DistinguishedName::new());
    let no_key_id = build_certificate(|params| params.is_ca = IsCa::NoCa);
    let other_key_id = build_certificate(|params| params.key_identifier_method = KeyIdMethod::Sha256);
    let encrypted = KEY.replace("PRIVATE", "ENCRYPTED PRIVATE");
    let truncated_pem = format!("{}\n-----END CERTIFICATE-----\n", &CERTIFICATE[..200]);
    let small = include_str!("../../testdata/small.key.pem");
    for (chain, key, error) in [
        ("", KEY, SignerError::NoCertificate),
        (KEY, KEY, SignerError::NoCertificate),
        (truncated_pem.as_str(), KEY, SignerError::InvalidCertificate),
        (CERTIFICATE, "", SignerError::NoKey),
        (CERTIFICATE, CERTIFICATE, SignerError::NoKey),
        (CERTIFICATE, &encrypted, SignerError::EncryptedKey),
        (CERTIFICATE, &KEY.replace("MII", "MIJ"), SignerError::InvalidKey),
        (EC_CERTIFICATE, EC_KEY, SignerError::NotRsa),
        (EC_CERTIFICATE, KEY, SignerError::NotRsa),
        (CERTIFICATE, small, SignerError::KeyTooSmall(1024)),
        (CERTIFICATE, &other_key, SignerError::KeyMismatch("/C=IT/O=Test Grid/CN=voms.test.example".to_owned())),
        (&no_name, KEY, SignerError::NoSubject),
        (&no_key_id, KEY, SignerError::NoKeyIdentifier),
        (&other_key_id, KEY, SignerError::NonStandardKeyIdentifier),
    ] {
        assert_eq!(
            AttributeCertificateSigner::new(chain.as_bytes(), key.as_bytes()).err(),
            Some(error.clone()),
            "{error}"
        );
    }
}

#[test]
fn signer_must_match_its_host_and_be_unexpired() {
    let build_signer = |change: fn(&mut CertificateParams)| {
        AttributeCertificateSigner::new(build_certificate(change).as_bytes(), KEY.as_bytes()).unwrap()
    };
    let wildcard = build_signer(|params| {
        params.subject_alt_names = vec![rcgen::SanType::DnsName(Ia5String::try_from("*.lab.example").unwrap())];
    });
    let common_name = build_signer(|params| params.subject_alt_names.clear());
    for (signer, host, is_valid) in [
        (&wildcard, "voms.lab.example", true),
        (&wildcard, "lab.example", false),
        (&wildcard, "a.voms.lab.example", false),
        (&common_name, "voms.lab.example", true),
        (&common_name, "other.example", false),
    ] {
        assert_eq!(signer.validate(host, NOW).is_ok(), is_valid, "{host}");
    }
    let error = common_name.validate("other.example", NOW).unwrap_err().to_string();
    assert!(error.starts_with("the certificate is for voms.lab.example, not for other.example"), "{error}");
    assert_eq!(
        common_name.validate("voms.lab.example", NOW + 7200),
        Err(SignerError::Expired("2027-01-15".to_owned()))
    );
}

#[test]
fn slash_in_the_name_produces_a_warning_with_both_formats() {
    let host_certificate =
        build_certificate(|params| params.distinguished_name.push(DnType::CommonName, "host/voms.lab.example"));
    let warnings = AttributeCertificateSigner::new(host_certificate.as_bytes(), KEY.as_bytes())
        .unwrap()
        .validate("voms.lab.example", NOW)
        .unwrap();
    let ambiguity_warning = SignerWarning::AmbiguousName {
        openssl3: r"/CN=host\/voms.lab.example".to_owned(),
        legacy: "/CN=host/voms.lab.example".to_owned(),
    };
    // The certificate is self-signed, so both its subject and its issuer produce a warning.
    assert_eq!(warnings, [ambiguity_warning.clone(), ambiguity_warning]);
}

fn content<'a>(fqans: &'a [String], authority: &'a str) -> AttributeCertificateContent<'a> {
    AttributeCertificateContent {
        holder: b"\x30\x00",
        holder_serial: &[1],
        policy_authority: authority,
        fqans,
        attributes: &[],
        targets: &[],
        serial: SerialNumber::from_random([0xff; 16]),
        not_before: NOW,
        not_after: NOW + 43_200,
    }
}

#[test]
fn no_certificate_outlives_its_signer() {
    let signer = AttributeCertificateSigner::new(build_certificate(|_| {}).as_bytes(), KEY.as_bytes()).unwrap();
    let fqans = ["/lab".to_owned()];
    let content = content(&fqans, "lab://voms.lab.example:15000");
    let issued = signer.issue(&content).unwrap();
    let read = AttributeCertificate::from_der(&issued.der).unwrap();
    assert_eq!((read.not_after, issued.not_after), (NOW + 7200, NOW + 7200));
    assert_eq!((read.serial[0], read.serial.len()), (0x7f, 16));
    let later_content = AttributeCertificateContent { not_before: NOW + 7200, ..content };
    assert_eq!(signer.issue(&later_content), Err(IssuanceError::SignerExpired));
}

#[test]
fn content_that_sites_would_reject_is_not_signed() {
    let signer = AttributeCertificateSigner::new(CERTIFICATE.as_bytes(), KEY.as_bytes()).unwrap();
    let issuance_error = |fqans: &[&str], authority: &str| {
        let fqans: Vec<String> = fqans.iter().map(|fqan| (*fqan).to_owned()).collect();
        signer.issue(&content(&fqans, authority)).err()
    };
    let uri = "lab://voms.lab.example:15000";
    assert_eq!(issuance_error(&["/lab", "/lab/Role=x/Capability=NULL"], uri), None);
    for (fqans, authority) in [
        (&[][..], uri),
        (&["/lab", "/other"], uri),
        (&["/laboratory"], uri),
        (&["lab"], uri),
        (&["/lab"], "lab"),
        (&["/lab"], "lab://voms.lab.example"),
        (&["/lab"], "lab://voms.lab.example:x"),
        (&["/"], "://voms.lab.example:1"),
    ] {
        assert_eq!(issuance_error(fqans, authority), Some(IssuanceError::InvalidContent), "{fqans:?} {authority}");
    }
}
