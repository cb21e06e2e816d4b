//! VOMS proxies: short-lived certificates (RFC 3820) that a user signs for a program and that carry attribute
//! certificates.

use x509_parser::prelude::{FromDer as _, X509Certificate};

use crate::der::{
    BIT_STRING, BOOLEAN, CONTEXT_0, CONTEXT_3, INTEGER, RSA_KEY, RSA_SHA256, bit_string, certificate_time, element, id,
    object_id, octet_string, sequence,
};
use crate::{DerError, SerialNumber, SigningKey, SigningKeyError, X500Name};

/// An unsigned proxy certificate.
#[derive(Clone, Copy, Debug)]
pub struct ProxyCertificate<'a> {
    /// The DER-encoded certificate of the signer: a user's certificate or another proxy.
    pub issuer: &'a [u8],
    /// The proxy's own key.
    pub key: &'a SigningKey,
    /// The attribute certificates in the proxy, in DER.
    pub attribute_certificates: &'a [&'a [u8]],
    /// The serial number, which is also used as the proxy's common name.
    pub serial: SerialNumber,
    /// The start of the validity period, in seconds since the Unix epoch.
    pub not_before: i64,
    /// The end of the validity period. It is capped at the expiry of the issuer's certificate.
    pub not_after: i64,
}

/// The signature algorithm of the issuer's key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProxySignatureAlgorithm {
    /// RSA PKCS #1 v1.5 with SHA-256.
    RsaSha256,
    /// ECDSA with SHA-256.
    EcdsaSha256,
}

/// An error while creating a proxy certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ProxyCertificateError {
    /// The issuer is not a valid certificate or has no name.
    #[error("cannot parse the issuer's certificate")]
    InvalidIssuer(#[from] DerError),
    /// A validity time cannot be represented in a certificate.
    #[error("the validity period is out of range for a certificate")]
    TimeOutOfRange,
    /// Signing with the issuer's key failed.
    #[error("signing with the issuer's key failed")]
    SigningFailed(#[from] SigningKeyError),
}

impl ProxyCertificate<'_> {
    /// Returns the signed proxy in DER. `sign` is called once, with the bytes that the issuer's key must sign.
    ///
    /// # Errors
    /// See [`ProxyCertificateError`].
    pub fn sign(
        &self,
        algorithm: ProxySignatureAlgorithm,
        sign: impl FnOnce(&[u8]) -> Result<Vec<u8>, SigningKeyError>,
    ) -> Result<Vec<u8>, ProxyCertificateError> {
        let (_, issuer) = X509Certificate::from_der(self.issuer).map_err(|_| DerError)?;
        let not_after = self.not_after.min(issuer.validity().not_after.timestamp());
        let encode_time = |timestamp| certificate_time(timestamp).ok_or(ProxyCertificateError::TimeOutOfRange);
        // Other software writes the serial number in decimal here.
        let number = self.serial.to_decimal();
        let subject = X500Name::from_der(issuer.subject().as_raw())?.with_common_name(&number);
        let algorithm = algorithm.identifier();
        let info = sequence(&[
            // Version 3.
            &element(CONTEXT_0, &[&element(INTEGER, &[&[2]])]),
            &element(INTEGER, &[&self.serial.0]),
            algorithm,
            issuer.subject().as_raw(),
            &sequence(&[&encode_time(self.not_before)?, &encode_time(not_after)?]),
            &subject.to_der(),
            &sequence(&[RSA_KEY, &bit_string(self.key.public_key())]),
            &element(CONTEXT_3, &[&sequence(&[&self.encode_extensions()])]),
        ]);
        Ok(sequence(&[&info, algorithm, &bit_string(&sign(&info)?)]))
    }

    fn encode_extensions(&self) -> Vec<u8> {
        // The "inherit all" policy: the proxy has all permissions of its issuer.
        let policy = sequence(&[&sequence(&[&object_id(id::INHERIT_ALL)])]);
        let critical_extension =
            |oid, value: &[u8]| sequence(&[&object_id(oid), &element(BOOLEAN, &[&[0xff]]), &octet_string(value)]);
        // Digital signature and key encipherment. The leading 5 is the number of unused bits.
        let usage = element(BIT_STRING, &[&[5, 0b1010_0000]]);
        let mut extensions =
            [critical_extension(id::PROXY, &policy), critical_extension(id::KEY_USAGE, &usage)].concat();
        if !self.attribute_certificates.is_empty() {
            let list = sequence(&[&sequence(self.attribute_certificates)]);
            extensions.extend(sequence(&[&object_id(id::CERTIFICATES_IN_PROXY), &octet_string(&list)]));
        }
        extensions
    }
}

impl ProxySignatureAlgorithm {
    const fn identifier(self) -> &'static [u8] {
        match self {
            Self::RsaSha256 => RSA_SHA256,
            Self::EcdsaSha256 => b"\x30\x0a\x06\x08\x2a\x86\x48\xce\x3d\x04\x03\x02",
        }
    }
}

#[cfg(test)]
mod tests {
    use rustls_pki_types::CertificateDer;
    use rustls_pki_types::pem::PemObject as _;

    use super::*;

    const SAMPLE: &[u8] = include_bytes!("../testdata/java_ga.der");

    #[test]
    fn proxy_has_its_issuers_name_and_carries_attribute_certificates() {
        let alice = CertificateDer::from_pem_slice(include_bytes!("../../../tests/voms/pki/user.cert.pem")).unwrap();
        let alice_key = SigningKey::from_pem(include_bytes!("../../../tests/voms/pki/user.key.pem")).unwrap();
        let key = SigningKey::from_pem(include_bytes!("../../../tests/voms/pki/host.key.pem")).unwrap();
        let proxy = ProxyCertificate {
            issuer: &alice,
            key: &key,
            attribute_certificates: &[SAMPLE],
            serial: SerialNumber::from_random([0; 16]),
            not_before: 1_800_000_000,
            not_after: i64::MAX,
        };
        let der = proxy.sign(ProxySignatureAlgorithm::RsaSha256, |text| alice_key.sign(text)).unwrap();
        let (rest, read) = X509Certificate::from_der(&der).unwrap();
        assert!(rest.is_empty());
        let subject = X500Name::from_der(read.subject().as_raw()).unwrap().to_openssl();
        assert_eq!(subject, "/C=IT/O=Test Grid/CN=Alice Example/CN=85070591730234615865843651857942052864");
        // The proxy must not outlive Alice's own certificate.
        let (_, user_certificate) = X509Certificate::from_der(&alice).unwrap();
        assert_eq!(
            (read.issuer(), read.validity().not_after),
            (user_certificate.subject(), user_certificate.validity().not_after)
        );
        let proxy_extension =
            read.extensions().iter().find(|extension| extension.oid.as_bytes() == id::CERTIFICATES_IN_PROXY).unwrap();
        assert_eq!(crate::parse_proxy_extension(proxy_extension.value), Ok(vec![SAMPLE]));
        let public = aws_lc_rs::signature::UnparsedPublicKey::new(
            &aws_lc_rs::signature::RSA_PKCS1_2048_8192_SHA256,
            alice_key.public_key(),
        );
        public.verify(read.tbs_certificate.as_ref(), &read.signature_value.data).unwrap();
    }
}
