//! Certificate signing requests (PKCS #10, RFC 2986), used to order a signer's certificate from a CA.

use crate::der::{
    CONTEXT_0, INTEGER, RSA_KEY, RSA_SHA256, SET, bit_string, element, id, object_id, octet_string, sequence,
};
use crate::{SigningKey, SigningKeyError, X500Name, to_pem};

/// A `GeneralName` that is a DNS name.
const DNS_NAME: u8 = 0x82;

impl SigningKey {
    /// Creates a PEM certificate signing request with the given subject (most CAs prepend their own RDNs) and the host
    /// name that sites know, which is empty for a user's certificate.
    ///
    /// # Errors
    /// When signing fails.
    pub fn create_csr(&self, subject: &X500Name, host: &str) -> Result<String, SigningKeyError> {
        let names = sequence(&[&element(DNS_NAME, &[host.as_bytes()])]);
        let extension = sequence(&[&object_id(id::ALTERNATIVE_NAMES), &octet_string(&names)]);
        let extensions = sequence(&[&object_id(id::EXTENSION_REQUEST), &element(SET, &[&sequence(&[&extension])])]);
        let info = sequence(&[
            &element(INTEGER, &[&[0]]),
            &subject.to_der(),
            &sequence(&[RSA_KEY, &bit_string(self.public_key())]),
            &element(CONTEXT_0, &[if host.is_empty() { &[] } else { &extensions }]),
        ]);
        let signature = self.sign(&info)?;
        Ok(to_pem("CERTIFICATE REQUEST", &sequence(&[&info, RSA_SHA256, &bit_string(&signature)])).to_string())
    }
}

#[cfg(test)]
mod tests {
    use x509_parser::certification_request::X509CertificationRequest;
    use x509_parser::extensions::{GeneralName, ParsedExtension};
    use x509_parser::pem::parse_x509_pem;
    use x509_parser::prelude::FromDer as _;

    use super::*;

    #[test]
    fn csr_is_signed_by_its_key_and_contains_the_host_name() {
        let key = SigningKey::generate().unwrap();
        let subject = X500Name::parse("/DC=example/DC=lab/OU=computers/CN=voms.lab.example").unwrap();
        let request = key.create_csr(&subject, "voms.lab.example").unwrap();
        let (rest, pem) = parse_x509_pem(request.as_bytes()).unwrap();
        assert_eq!((pem.label.as_str(), rest.len()), ("CERTIFICATE REQUEST", 0));
        let (rest, read) = X509CertificationRequest::from_der(&pem.contents).unwrap();
        assert!(rest.is_empty());
        let info = &read.certification_request_info;
        assert_eq!(X500Name::from_der(info.subject.as_raw()), Ok(subject));
        let has_host_name = read.requested_extensions().unwrap().any(|extension| match extension {
            ParsedExtension::SubjectAlternativeName(names) => {
                names.general_names == [GeneralName::DNSName("voms.lab.example")]
            }
            _ => false,
        });
        assert!(has_host_name);
        let public = aws_lc_rs::signature::UnparsedPublicKey::new(
            &aws_lc_rs::signature::RSA_PKCS1_2048_8192_SHA256,
            &info.subject_pki.subject_public_key.data,
        );
        public.verify(info.raw, &read.signature_value.data).unwrap();
    }
}
