//! Tells a user's certificate from a CA's and from a proxy.

use x509_parser::pem::parse_x509_pem;

use super::certificate_identity::CertificateIdentity;

/// The extensions that mark a proxy: `proxyCertInfo` of RFC 3820, and that of its draft.
const PROXY_EXTENSIONS: [&str; 2] = ["1.3.6.1.5.5.7.1.14", "1.3.6.1.4.1.3536.1.222"];
/// The common names that mark a legacy proxy, which has no such extension.
const LEGACY_PROXY_NAMES: [&str; 2] = ["proxy", "limited proxy"];

/// The position of a certificate in a chain. Only an end entity's identifies a user.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CertificateKind {
    /// The certificate of a CA, or a self-signed one.
    Ca,
    /// The certificate of a user, a robot or a host.
    EndEntity,
    /// A proxy certificate.
    Proxy,
}

impl CertificateIdentity {
    /// Returns the certificate's kind. Without its PEM text, the names reveal only a root CA, and a proxy that is named
    /// as the grid's tools do it.
    #[must_use]
    pub fn kind(&self) -> CertificateKind {
        let (subject, issuer) = (self.subject.normalised(), self.issuer.normalised());
        // A proxy's subject is its issuer's with one more common name (RFC 3820 §3.4).
        let added_name = subject
            .as_str()
            .strip_suffix(issuer.as_str())
            .and_then(|added| added.strip_prefix("CN=")?.strip_suffix(','));
        let pem = parse_x509_pem(self.pem.as_bytes()).ok().map(|(_, pem)| pem);
        let certificate = pem.as_ref().and_then(|pem| pem.parse_x509().ok());
        let is_rfc_proxy = match &certificate {
            Some(certificate) => {
                let mut ids = certificate.extensions().iter().map(|extension| extension.oid.to_id_string());
                ids.any(|id| PROXY_EXTENSIONS.contains(&id.as_str()))
            }
            None => added_name.is_some_and(|name| name.parse::<u128>().is_ok()),
        };
        if is_rfc_proxy || added_name.is_some_and(|name| LEGACY_PROXY_NAMES.contains(&name)) {
            CertificateKind::Proxy
        } else if subject == issuer || certificate.is_some_and(|certificate| certificate.is_ca()) {
            CertificateKind::Ca
        } else {
            CertificateKind::EndEntity
        }
    }
}

#[cfg(test)]
mod tests {
    use super::CertificateKind::{Ca, EndEntity, Proxy};
    use super::*;

    #[test]
    fn names_reveal_a_root_ca_and_a_proxy() {
        for (subject, issuer, expected) in [
            ("CN=CA,O=Lab", "/O=Lab/CN=CA", Ca),
            ("CN=4711,CN=Mira,O=Lab", "CN=Mira,O=Lab", Proxy),
            ("CN=limited proxy,CN=Mira,O=Lab", "CN=Mira,O=Lab", Proxy),
            ("CN=4711,CN=Mira,O=Lab", "CN=CA,O=Lab", EndEntity),
            ("CN=Mira,O=Lab", "O=Lab", EndEntity),
        ] {
            assert_eq!(CertificateIdentity::from_names(subject, issuer).unwrap().kind(), expected, "{subject}");
        }
    }

    #[test]
    fn extension_reveals_a_ca_that_is_not_a_root() {
        let root = CertificateIdentity::from_pem(include_str!("../../../testdata/user.pem")).unwrap();
        let names = CertificateIdentity::from_names("CN=Issuing CA", "CN=Root CA").unwrap();
        assert_eq!([names.kind(), CertificateIdentity { pem: root.pem, ..names }.kind()], [EndEntity, Ca]);
    }
}
