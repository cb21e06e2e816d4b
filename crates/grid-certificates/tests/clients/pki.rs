//! Builds arbitrary certificates and revocation lists, as CAs, client software and attackers would.

use std::sync::Arc;

use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::signature::{ECDSA_P256_SHA256_ASN1_SIGNING, EcdsaKeyPair, KeyPair};
use rustls_pki_types::{CertificateDer, PrivateKeyDer, PrivatePkcs8KeyDer};

/// ASN.1 string tags.
pub const UTF8: u8 = 0x0c;
pub const PRINTABLE: u8 = 0x13;
pub const IA5: u8 = 0x16;
pub const BMP: u8 = 0x1e;

const ECDSA_WITH_SHA256: &str = "1.2.840.10045.4.3.2";

/// Encodes a DER element.
pub fn element(tag: u8, parts: &[&[u8]]) -> Vec<u8> {
    let length: usize = parts.iter().map(|part| part.len()).sum();
    let mut out = vec![tag];
    if length < 0x80 {
        out.push(u8::try_from(length).unwrap());
    } else {
        let digits: Vec<u8> = length.to_be_bytes().into_iter().skip_while(|digit| *digit == 0).collect();
        out.push(0x80 | u8::try_from(digits.len()).unwrap());
        out.extend(digits);
    }
    out.extend(parts.concat());
    out
}

pub fn sequence(parts: &[&[u8]]) -> Vec<u8> {
    element(0x30, parts)
}

pub fn object_id(text: &str) -> Vec<u8> {
    let numbers: Vec<u64> = text.split('.').map(|number| number.parse().unwrap()).collect();
    let mut out = vec![u8::try_from(numbers[0] * 40 + numbers[1]).unwrap()];
    for number in &numbers[2..] {
        let mut digits = vec![u8::try_from(number & 0x7f).unwrap()];
        let mut rest = number >> 7;
        while rest > 0 {
            digits.push(0x80 | u8::try_from(rest & 0x7f).unwrap());
            rest >>= 7;
        }
        out.extend(digits.iter().rev());
    }
    element(6, &[&out])
}

/// Encodes a name such as `/C=IT/O=Lab/CN=Mira+emailAddress=mira@lab.example`, using `tag` for its strings.
pub fn name_with_tag(tag: u8, text: &str) -> Vec<u8> {
    let encode_attribute = |part: &str| {
        let (keyword, value) = part.split_once('=').unwrap();
        let (id, tag) = match keyword {
            "C" => ("2.5.4.6", tag),
            "O" => ("2.5.4.10", tag),
            "OU" => ("2.5.4.11", tag),
            "CN" => ("2.5.4.3", tag),
            "DC" => ("0.9.2342.19200300.100.1.25", IA5),
            "emailAddress" => ("1.2.840.113549.1.9.1", IA5),
            other => panic!("{other}"),
        };
        let value = match tag {
            BMP => value.encode_utf16().flat_map(u16::to_be_bytes).collect(),
            _ => value.as_bytes().to_vec(),
        };
        sequence(&[&object_id(id), &element(tag, &[&value])])
    };
    let encode_rdn = |part: &str| {
        element(
            0x31,
            &part.split('+').map(encode_attribute).collect::<Vec<_>>().iter().map(|a| &a[..]).collect::<Vec<_>>(),
        )
    };
    let parts: Vec<_> = text.split('/').filter(|part| !part.is_empty()).map(encode_rdn).collect();
    sequence(&parts.iter().map(|part| &part[..]).collect::<Vec<_>>())
}

pub fn name(text: &str) -> Vec<u8> {
    name_with_tag(UTF8, text)
}

/// Whether an extension is marked as critical.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Criticality {
    Critical,
    NonCritical,
}

/// Encodes an extension with a DER value.
pub fn extension(id: &str, criticality: Criticality, value: &[u8]) -> Vec<u8> {
    let critical: &[u8] = if criticality == Criticality::Critical { &[1, 1, 0xff] } else { &[] };
    sequence(&[&object_id(id), critical, &element(4, &[value])])
}

/// Encodes the `basicConstraints` of a CA, with an optional path length.
pub fn ca_extension(path_length: Option<u8>) -> Vec<u8> {
    let length = path_length.map_or(Vec::new(), |length| element(2, &[&[length]]));
    extension("2.5.29.19", Criticality::Critical, &sequence(&[&[1, 1, 0xff], &length]))
}

/// Encodes `extKeyUsage` with these purposes.
pub fn extended_key_usage(ids: &[&str]) -> Vec<u8> {
    let ids: Vec<_> = ids.iter().map(|id| object_id(id)).collect();
    extension("2.5.29.37", Criticality::NonCritical, &sequence(&[&ids.concat()]))
}

/// Encodes `proxyCertInfo` with a policy language and a path length.
pub fn proxy_cert_info(language: &str, path_length: Option<u8>) -> Vec<u8> {
    let length = path_length.map_or(Vec::new(), |length| element(2, &[&[length]]));
    extension("1.3.6.1.5.5.7.1.14", Criticality::Critical, &sequence(&[&length, &sequence(&[&object_id(language)])]))
}

pub const INHERIT_ALL: &str = "1.3.6.1.5.5.7.21.1";
pub const LIMITED: &str = "1.3.6.1.4.1.3536.1.1.1.9";

/// A certificate together with its private key.
#[derive(Clone)]
pub struct CertificateHolder {
    pub subject: Vec<u8>,
    pub der: CertificateDer<'static>,
    pub key: Arc<EcdsaKeyPair>,
}

/// The contents of a certificate that is to be signed.
#[derive(Clone)]
pub struct CertificateBuilder {
    pub subject: Vec<u8>,
    /// Overrides the issuer, which defaults to the signer's subject.
    pub issuer: Option<Vec<u8>>,
    pub serial: Vec<u8>,
    pub from: &'static str,
    pub until: &'static str,
    pub extensions: Vec<Vec<u8>>,
    /// A `SubjectPublicKeyInfo` to use instead of a new key.
    pub key_info: Option<Vec<u8>>,
    /// A key to use instead of a new one.
    pub key: Option<Arc<EcdsaKeyPair>>,
    /// Whether to build a version 1 certificate, which has no extensions.
    pub is_v1: bool,
}

impl CertificateBuilder {
    /// Starts a certificate that is valid from 2026 to 2030.
    pub fn new(subject: Vec<u8>) -> Self {
        let from = "20260101000000Z";
        let until = "20300101000000Z";
        Self {
            subject,
            issuer: None,
            serial: vec![7],
            from,
            until,
            extensions: Vec::new(),
            key_info: None,
            key: None,
            is_v1: false,
        }
    }

    pub fn with(mut self, extension: Vec<u8>) -> Self {
        self.extensions.push(extension);
        self
    }

    pub fn serial(self, serial: &[u8]) -> Self {
        Self { serial: serial.to_vec(), ..self }
    }

    pub fn valid(self, from: &'static str, until: &'static str) -> Self {
        Self { from, until, ..self }
    }

    pub fn with_key(self, key: &Arc<EcdsaKeyPair>) -> Self {
        Self { key: Some(Arc::clone(key)), ..self }
    }

    /// Signs the certificate with its own key, like a root.
    pub fn self_sign(self) -> CertificateHolder {
        let key = self.key.clone().unwrap_or_else(new_key);
        let issuer = self.subject.clone();
        self.with_key(&key).sign(&issuer, &key)
    }

    fn sign(self, issuer: &[u8], signer: &EcdsaKeyPair) -> CertificateHolder {
        let key = self.key.unwrap_or_else(new_key);
        let info = self.key_info.unwrap_or_else(|| key_info(&key));
        let algorithm = sequence(&[&object_id(ECDSA_WITH_SHA256)]);
        let valid = sequence(&[&element(0x18, &[self.from.as_bytes()]), &element(0x18, &[self.until.as_bytes()])]);
        let version = element(0xa0, &[&[2, 1, 2]]);
        let extensions = element(0xa3, &[&sequence(&[&self.extensions.concat()])]);
        let signed = sequence(&[
            if self.is_v1 { &[] } else { &version },
            &element(2, &[&self.serial]),
            &algorithm,
            self.issuer.as_deref().unwrap_or(issuer),
            &valid,
            &self.subject,
            &info,
            if self.extensions.is_empty() { &[] } else { &extensions },
        ]);
        let der = CertificateDer::from(sign_der(signer, &signed, &algorithm));
        CertificateHolder { subject: self.subject, der, key }
    }
}

impl CertificateHolder {
    /// Issues a certificate.
    pub fn issue(&self, builder: CertificateBuilder) -> CertificateHolder {
        builder.sign(&self.subject, &self.key)
    }

    /// Issues an RFC 3820 proxy with these extensions.
    pub fn proxy(&self, extensions: &[Vec<u8>]) -> CertificateHolder {
        let last = name("/CN=12345");
        // Append one RDN inside the same SEQUENCE.
        let subject = sequence(&[der_content(&self.subject), der_content(&last)]);
        self.issue(CertificateBuilder { extensions: extensions.to_vec(), ..CertificateBuilder::new(subject) })
    }

    pub fn private_key(&self) -> PrivateKeyDer<'static> {
        let key = self.key.to_pkcs8v1().unwrap();
        PrivateKeyDer::from(PrivatePkcs8KeyDer::from(key.as_ref().to_vec()))
    }

    /// Issues a revocation list. `next` may be empty.
    pub fn revocation_list(&self, issued: &str, next: &str, revoked: &[Vec<u8>], extensions: &[Vec<u8>]) -> Vec<u8> {
        let algorithm = sequence(&[&object_id(ECDSA_WITH_SHA256)]);
        let encode_time = |time: &str| if time.is_empty() { Vec::new() } else { element(0x18, &[time.as_bytes()]) };
        let encode_entry = |serial: &Vec<u8>| sequence(&[&element(2, &[serial]), &encode_time("20260601000000Z")]);
        let entries = revoked.iter().map(encode_entry).collect::<Vec<_>>().concat();
        let entries = if revoked.is_empty() { Vec::new() } else { sequence(&[&entries]) };
        let extensions = match extensions {
            [] => Vec::new(),
            some => element(0xa0, &[&sequence(&[&some.concat()])]),
        };
        let version: &[u8] = if extensions.is_empty() { &[] } else { &[2, 1, 1] };
        let signed = sequence(&[
            version,
            &algorithm,
            &self.subject,
            &encode_time(issued),
            &encode_time(next),
            &entries,
            &extensions,
        ]);
        sign_der(&self.key, &signed, &algorithm)
    }
}

/// Creates a self-signed CA.
pub fn root_ca(subject: &str) -> CertificateHolder {
    CertificateBuilder::new(name(subject)).with(ca_extension(None)).self_sign()
}

/// Starts a user certificate.
pub fn user_certificate(subject: &str) -> CertificateBuilder {
    CertificateBuilder::new(name(subject)).with(extension("2.5.29.15", Criticality::Critical, &[3, 2, 5, 0xa0]))
}

pub fn new_key() -> Arc<EcdsaKeyPair> {
    Arc::new(EcdsaKeyPair::generate(&ECDSA_P256_SHA256_ASN1_SIGNING).unwrap())
}

fn key_info(key: &EcdsaKeyPair) -> Vec<u8> {
    let algorithm = sequence(&[&object_id("1.2.840.10045.2.1"), &object_id("1.2.840.10045.3.1.7")]);
    sequence(&[&algorithm, &element(3, &[&[0], key.public_key().as_ref()])])
}

fn sign_der(key: &EcdsaKeyPair, signed: &[u8], algorithm: &[u8]) -> Vec<u8> {
    let signature = key.sign(&SystemRandom::new(), signed).unwrap();
    sequence(&[signed, algorithm, &element(3, &[&[0], signature.as_ref()])])
}

/// Returns the content of an element of up to 64 KiB.
fn der_content(element: &[u8]) -> &[u8] {
    match element[1] {
        0x81 => &element[3..],
        0x82 => &element[4..],
        _ => &element[2..],
    }
}
