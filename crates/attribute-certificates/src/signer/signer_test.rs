use aws_lc_rs::digest::{SHA1_FOR_LEGACY_USE_ONLY, digest};
use rcgen::{CertificateParams, DnType, IsCa, KeyIdMethod, string::Ia5String};

use super::*;
use crate::{AttributeCertificate, Content, SerialNumber};

const KEY: &str = include_str!("../../../../tests/voms/pki/host.key.pem");
const CERTIFICATE: &str = include_str!("../../../../tests/voms/pki/host.cert.pem");
const AUTHORITY: &str = include_str!("../../../../tests/voms/pki/ca.cert.pem");
const EC_KEY: &str = include_str!("../../../../tests/voms/pki/hostec.key.pem");
const EC_CERTIFICATE: &str = include_str!("../../../../tests/voms/pki/hostec.cert.pem");
const NOW: i64 = 1_800_000_000;

/// Builds a valid certificate for the test key, with `change` applied to its parameters.
fn made(change: impl FnOnce(&mut CertificateParams)) -> String {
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
fn a_signer_is_read_as_people_have_it() {
    let small = KEY.replace('\n', "\r\n  ");
    let pkcs1 = include_str!("../../testdata/host.pkcs1.pem");
    for (chain, key, certificates) in [
        (CERTIFICATE.to_owned(), KEY, 1),
        (format!("{AUTHORITY}{CERTIFICATE}"), KEY, 2),
        (format!("Subject: x\n{CERTIFICATE}{EC_CERTIFICATE}{AUTHORITY}"), pkcs1, 2),
        (CERTIFICATE.replace('\n', "\r\n\t"), small.as_str(), 1),
    ] {
        let signer = Signer::new(chain.as_bytes(), key.as_bytes()).unwrap();
        assert_eq!(signer.subject().slash(), "/C=IT/O=Test Grid/CN=voms.test.example");
        assert_eq!(signer.issuer().slash(), "/C=IT/O=Test Grid/CN=Test Grid CA");
        assert_eq!(signer.chain().len(), certificates);
        assert_eq!(signer.check("VOMS.test.example", NOW), Ok(vec![]));
    }
}

#[test]
fn what_clients_or_sites_refuse_is_refused_here() {
    let other_key = rcgen::KeyPair::generate_for(&rcgen::PKCS_RSA_SHA256).unwrap().serialize_pem();
    let no_name = made(|params| params.distinguished_name = rcgen::DistinguishedName::new());
    let no_key_id = made(|params| params.is_ca = IsCa::NoCa);
    let other_key_id = made(|params| params.key_identifier_method = KeyIdMethod::Sha256);
    let encrypted = KEY.replace("PRIVATE", "ENCRYPTED PRIVATE");
    let cut = format!("{}\n-----END CERTIFICATE-----\n", &CERTIFICATE[..200]);
    let small = include_str!("../../testdata/small.key.pem");
    for (chain, key, fault) in [
        ("", KEY, SignerFault::NoCertificate),
        (KEY, KEY, SignerFault::NoCertificate),
        (cut.as_str(), KEY, SignerFault::BadCertificate),
        (CERTIFICATE, "", SignerFault::NoKey),
        (CERTIFICATE, CERTIFICATE, SignerFault::NoKey),
        (CERTIFICATE, &encrypted, SignerFault::EncryptedKey),
        (CERTIFICATE, &KEY.replace("MII", "MIJ"), SignerFault::BadKey),
        (EC_CERTIFICATE, EC_KEY, SignerFault::NotRsa),
        (EC_CERTIFICATE, KEY, SignerFault::NotRsa),
        (CERTIFICATE, small, SignerFault::SmallKey(1024)),
        (CERTIFICATE, &other_key, SignerFault::OtherKey("/C=IT/O=Test Grid/CN=voms.test.example".to_owned())),
        (&no_name, KEY, SignerFault::NoSubject),
        (&no_key_id, KEY, SignerFault::NoKeyIdentifier),
        (&other_key_id, KEY, SignerFault::OtherKeyIdentifier),
    ] {
        assert_eq!(Signer::new(chain.as_bytes(), key.as_bytes()).err(), Some(fault.clone()), "{fault}");
    }
}

#[test]
fn a_signer_must_fit_its_host_and_time() {
    let signer = |change: fn(&mut CertificateParams)| Signer::new(made(change).as_bytes(), KEY.as_bytes()).unwrap();
    let wildcard = signer(|params| {
        params.subject_alt_names = vec![rcgen::SanType::DnsName(Ia5String::try_from("*.lab.example").unwrap())];
    });
    let common_name = signer(|params| params.subject_alt_names.clear());
    for (signer, host, fits) in [
        (&wildcard, "voms.lab.example", true),
        (&wildcard, "lab.example", false),
        (&wildcard, "a.voms.lab.example", false),
        (&common_name, "voms.lab.example", true),
        (&common_name, "other.example", false),
    ] {
        assert_eq!(signer.check(host, NOW).is_ok(), fits, "{host}");
    }
    let fault = common_name.check("other.example", NOW).unwrap_err().to_string();
    assert!(fault.starts_with("the certificate is for voms.lab.example, not for other.example"), "{fault}");
    assert_eq!(common_name.check("voms.lab.example", NOW + 7200), Err(SignerFault::Expired("2027-01-15".to_owned())));
}

#[test]
fn a_slash_in_the_name_is_shown_in_both_spellings() {
    let named = made(|params| params.distinguished_name.push(DnType::CommonName, "host/voms.lab.example"));
    let warnings = Signer::new(named.as_bytes(), KEY.as_bytes()).unwrap().check("voms.lab.example", NOW).unwrap();
    let twice = SignerWarning::TwoSpellings {
        openssl3: r"/CN=host\/voms.lab.example".to_owned(),
        earlier: "/CN=host/voms.lab.example".to_owned(),
    };
    // The certificate is self-signed, so both its subject and its issuer produce a warning.
    assert_eq!(warnings, [twice.clone(), twice]);
}

fn content<'a>(fqans: &'a [String], authority: &'a str) -> Content<'a> {
    Content {
        holder: b"\x30\x00",
        holder_serial: &[1],
        authority,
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
    let signer = Signer::new(made(|_| {}).as_bytes(), KEY.as_bytes()).unwrap();
    let fqans = ["/lab".to_owned()];
    let content = content(&fqans, "lab://voms.lab.example:15000");
    let issued = signer.issue(&content).unwrap();
    let read = AttributeCertificate::read(&issued.der).unwrap();
    assert_eq!((read.not_after, issued.not_after), (NOW + 7200, NOW + 7200));
    assert_eq!((read.serial[0], read.serial.len()), (0x7f, 16));
    let later = Content { not_before: NOW + 7200, ..content };
    assert_eq!(signer.issue(&later), Err(IssueFault::SignerExpired));
}

#[test]
fn what_sites_would_refuse_is_not_signed() {
    let signer = Signer::new(CERTIFICATE.as_bytes(), KEY.as_bytes()).unwrap();
    let issue = |fqans: &[&str], authority: &str| {
        let fqans: Vec<String> = fqans.iter().map(|fqan| (*fqan).to_owned()).collect();
        signer.issue(&content(&fqans, authority)).err()
    };
    let uri = "lab://voms.lab.example:15000";
    assert_eq!(issue(&["/lab", "/lab/Role=x/Capability=NULL"], uri), None);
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
        assert_eq!(issue(fqans, authority), Some(IssueFault::Content), "{fqans:?} {authority}");
    }
}
