//! Parses the fields of a certificate once. Nothing is verified here.

use rustls_pki_types::CertificateDer;
use x509_parser::certificate::X509Certificate;
use x509_parser::extensions::ParsedExtension;
use x509_parser::prelude::{FromDer, X509Extension, X509Version};

use crate::key::{CertificateKey, SignatureError, SignedData};
use crate::name::CertificateName;
use crate::name_constraints::{GeneralName, SubtreeConstraints};
use crate::proxy::{self, ProxyCertInfo};

/// The extension that marks a proxy certificate: `proxyCertInfo` in RFC 3820.
const PROXY_CERT_INFO: &str = "1.3.6.1.5.5.7.1.14";
/// The draft version of that extension, as Globus Toolkit 3 wrote it.
const DRAFT_PROXY_CERT_INFO: &str = "1.3.6.1.4.1.3536.1.222";
/// The extension in which VOMS clients store their attribute certificates.
const ATTRIBUTE_CERTIFICATES: &str = "1.3.6.1.4.1.8005.100.100.5";

/// Critical extensions that are either checked here or restrict nothing that matters here. Certificate policies are not
/// evaluated, because no particular policy is required.
const RECOGNISED_EXTENSIONS: [&str; 10] = [
    "2.5.29.15", // keyUsage
    "2.5.29.17", // subjectAltName
    "2.5.29.18", // issuerAltName
    "2.5.29.19", // basicConstraints
    "2.5.29.30", // nameConstraints
    "2.5.29.31", // cRLDistributionPoints
    "2.5.29.32", // certificatePolicies
    "2.5.29.33", // policyMappings
    "2.5.29.37", // extKeyUsage
    "2.5.29.54", // inhibitAnyPolicy
];

/// A parsed X.509 certificate.
#[derive(Clone, Debug)]
pub(crate) struct Certificate {
    pub(crate) der: CertificateDer<'static>,
    pub(crate) subject: CertificateName,
    pub(crate) issuer: CertificateName,
    /// The content bytes of the serial number's INTEGER.
    pub(crate) serial: Vec<u8>,
    /// The first and last second of the validity period, since the Unix epoch.
    pub(crate) validity: (i64, i64),
    pub(crate) key: CertificateKey,
    tbs: Vec<u8>,
    algorithm: Vec<u8>,
    signature: Vec<u8>,
    pub(crate) is_v3: bool,
    /// The CA flag of `basicConstraints`, if the extension is present.
    pub(crate) is_ca: Option<bool>,
    /// The maximum number of CAs below this one.
    pub(crate) path_length: Option<u32>,
    pub(crate) key_usage: Option<KeyUsage>,
    pub(crate) extended_key_usage: Option<ExtendedKeyUsage>,
    pub(crate) alternative_names: Vec<GeneralName>,
    /// Whether there is a subject or issuer alternative name extension, even an empty one.
    pub(crate) has_alternative_names: bool,
    pub(crate) constraints: Option<SubtreeConstraints>,
    pub(crate) proxy: Option<ProxyCertInfo>,
    pub(crate) is_draft_proxy: bool,
    pub(crate) attribute_certificates: Vec<Vec<u8>>,
    /// The OID of a critical extension that is not recognised.
    pub(crate) unknown_critical_extension: Option<String>,
}

/// The relevant bits of the key usage extension.
#[derive(Clone, Copy, Debug)]
pub(crate) struct KeyUsage {
    pub(crate) digital_signature: bool,
    pub(crate) key_cert_sign: bool,
}

/// The TLS purposes in the extended key usage extension.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ExtendedKeyUsage {
    pub(crate) client: bool,
    pub(crate) server: bool,
}

/// The bytes are not a valid certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct MalformedCertificateError(pub(crate) &'static str);

impl Certificate {
    /// Parses DER that consists of exactly one certificate.
    pub(crate) fn from_der(der: &[u8]) -> Result<Self, MalformedCertificateError> {
        let (rest, certificate) = Self::parse_prefix(der)?;
        if rest.is_empty() {
            Ok(certificate)
        } else {
            Err(MalformedCertificateError("there is trailing data after the certificate"))
        }
    }

    /// Parses the certificate at the start of `der`, and returns it with the remaining bytes.
    pub(crate) fn parse_prefix(der: &[u8]) -> Result<(&[u8], Self), MalformedCertificateError> {
        let (rest, parsed) =
            X509Certificate::from_der(der).map_err(|_| MalformedCertificateError("not a DER-encoded certificate"))?;
        if parsed.signature_algorithm != parsed.signature {
            return Err(MalformedCertificateError("its two signature algorithm fields differ"));
        }
        let signed =
            SignedData::new(parsed.tbs_certificate.as_ref(), &parsed.signature_algorithm, &parsed.signature_value.data);
        let mut certificate = Self {
            der: CertificateDer::from(parsed.as_raw().to_vec()),
            subject: CertificateName::from_x509(parsed.subject()),
            issuer: CertificateName::from_x509(parsed.issuer()),
            serial: parsed.raw_serial().to_vec(),
            validity: (parsed.validity().not_before.timestamp(), parsed.validity().not_after.timestamp()),
            key: CertificateKey::new(parsed.public_key()),
            tbs: signed.message.to_vec(),
            algorithm: signed.algorithm.to_vec(),
            signature: signed.signature.to_vec(),
            is_v3: parsed.version() == X509Version::V3,
            is_ca: None,
            path_length: None,
            key_usage: None,
            extended_key_usage: None,
            alternative_names: Vec::new(),
            has_alternative_names: false,
            constraints: None,
            proxy: None,
            is_draft_proxy: false,
            attribute_certificates: Vec::new(),
            unknown_critical_extension: None,
        };
        let mut seen_ids = Vec::new();
        for extension in parsed.extensions() {
            let id = extension.oid.to_id_string();
            certificate.apply_extension(&id, extension)?;
            seen_ids.push(id);
        }
        seen_ids.sort_unstable();
        if seen_ids.windows(2).any(|pair| matches!(pair, [a, b] if a == b)) {
            return Err(MalformedCertificateError("it has a duplicate extension"));
        }
        Ok((rest, certificate))
    }

    fn apply_extension(&mut self, id: &str, extension: &X509Extension<'_>) -> Result<(), MalformedCertificateError> {
        match extension.parsed_extension() {
            ParsedExtension::BasicConstraints(basic) => {
                self.is_ca = Some(basic.ca);
                self.path_length = basic.path_len_constraint;
            }
            ParsedExtension::KeyUsage(usage) => {
                let digital_signature = usage.digital_signature();
                let certificates = usage.key_cert_sign();
                self.key_usage = Some(KeyUsage { digital_signature, key_cert_sign: certificates });
            }
            ParsedExtension::ExtendedKeyUsage(purposes) => {
                let client = purposes.any || purposes.client_auth;
                let server = purposes.any || purposes.server_auth;
                self.extended_key_usage = Some(ExtendedKeyUsage { client, server });
            }
            ParsedExtension::SubjectAlternativeName(names) => {
                self.alternative_names = names.general_names.iter().map(GeneralName::new).collect();
                self.has_alternative_names = true;
            }
            ParsedExtension::IssuerAlternativeName(_) => self.has_alternative_names = true,
            ParsedExtension::NameConstraints(constraints) => {
                self.constraints = Some(SubtreeConstraints::new(constraints));
            }
            _ => match id {
                PROXY_CERT_INFO => self.proxy = Some(ProxyCertInfo::new(extension)?),
                DRAFT_PROXY_CERT_INFO => self.is_draft_proxy = true,
                ATTRIBUTE_CERTIFICATES => {
                    self.attribute_certificates = proxy::parse_attribute_certificates(extension.value)?;
                }
                // Key identifiers only help to find an issuer. This crate uses the name and the signature for that.
                "2.5.29.14" | "2.5.29.35" => {}
                id if extension.critical && !RECOGNISED_EXTENSIONS.contains(&id) => {
                    self.unknown_critical_extension = Some(id.to_owned());
                }
                // These extensions are checked later, so failing to parse them is an error.
                "2.5.29.15" | "2.5.29.17" | "2.5.29.18" | "2.5.29.19" | "2.5.29.30" | "2.5.29.37" => {
                    return Err(MalformedCertificateError("it has an extension that cannot be parsed"));
                }
                _ => {}
            },
        }
        Ok(())
    }

    /// Returns the signed bytes with their algorithm and signature.
    pub(crate) fn signed_data(&self) -> SignedData<'_> {
        SignedData { message: &self.tbs, algorithm: &self.algorithm, signature: &self.signature }
    }

    /// Returns whether the issuer name equals the subject of `other`. Key identifiers are ignored: many grid
    /// certificates have none or an empty one, and the signature is decisive.
    pub(crate) fn has_issuer_name_of(&self, other: &Self) -> bool {
        self.issuer == other.subject
    }

    /// Verifies that the certificate was signed with the key of `other`.
    pub(crate) fn verify_signed_by(&self, other: &Self) -> Result<(), SignatureError> {
        other.key.verify(self.signed_data())
    }

    /// Returns whether the issuer equals the subject, as in a root certificate.
    pub(crate) fn is_self_issued(&self) -> bool {
        self.subject == self.issuer
    }
}
