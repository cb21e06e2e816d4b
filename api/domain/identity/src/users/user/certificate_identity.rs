//! X.509 identities, which always consist of a subject and an issuer.

use data_encoding::BASE64;
use x509_parser::pem::parse_x509_pem;
use x509_parser::prelude::{FromDer, X509Certificate};

use super::distinguished_name::DistinguishedName;
use super::parts::{CERTIFICATE, Certificate, IdentityKey};
use super::validation::limits;

/// The subject and issuer of a certificate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CertificateIdentity {
    /// The name of the certificate's holder.
    pub subject: DistinguishedName,
    /// The name of the CA that signed the certificate.
    pub issuer: DistinguishedName,
    /// The certificate in PEM; empty if it was not supplied.
    pub pem: String,
}

/// An error from parsing a certificate or its names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CertificateError {
    /// The text has more than [`limits::PEM`] bytes.
    #[error("the certificate is too large")]
    TooLarge,
    /// The text is not exactly one certificate in PEM.
    #[error("expected exactly one certificate in PEM format")]
    NotPem,
    /// The subject or issuer is empty, or is not a distinguished name.
    #[error("subject or issuer is not a distinguished name, such as CN=Mira,O=Lab,C=IT or /C=IT/O=Lab/CN=Mira")]
    InvalidName,
}

impl CertificateIdentity {
    /// Reads both names from a certificate in PEM. Neither the signature nor the validity period is checked: the
    /// certificate is verified when it is presented.
    ///
    /// # Errors
    /// See [`CertificateError`].
    pub fn from_pem(text: &str) -> Result<Self, CertificateError> {
        if text.len() > limits::PEM {
            return Err(CertificateError::TooLarge);
        }
        let (rest, pem) = parse_x509_pem(text.trim().as_bytes()).map_err(|_| CertificateError::NotPem)?;
        let has_header = text.trim_start().starts_with("-----BEGIN CERTIFICATE-----");
        if pem.label != "CERTIFICATE" || !has_header || !rest.trim_ascii().is_empty() {
            return Err(CertificateError::NotPem);
        }
        let identity = Self::from_der(&pem.contents)?;
        Ok(Self { pem: format!("{}\n", text.trim()), ..identity })
    }

    /// Reads both names from a certificate in DER, as [`Self::from_pem`] does, and leaves `pem` empty.
    ///
    /// # Errors
    /// See [`CertificateError`].
    pub fn from_der(der: &[u8]) -> Result<Self, CertificateError> {
        let (rest, certificate) = X509Certificate::from_der(der).map_err(|_| CertificateError::NotPem)?;
        if !rest.is_empty() {
            return Err(CertificateError::NotPem);
        }
        let parse_name = |name| DistinguishedName::from_x509(name).map_err(|_| CertificateError::InvalidName);
        let subject = parse_name(certificate.subject())?;
        let issuer = parse_name(certificate.issuer())?;
        Ok(Self { subject, issuer, pem: String::new() })
    }

    /// Reads both names from a presented certificate in DER, and keeps its PEM text.
    ///
    /// # Errors
    /// See [`CertificateError`].
    pub fn from_presented(der: &[u8]) -> Result<Self, CertificateError> {
        let mut pem = "-----BEGIN CERTIFICATE-----\n".to_owned();
        for line in BASE64.encode(der).as_bytes().chunks(64) {
            pem.extend([&String::from_utf8_lossy(line), "\n"]);
        }
        pem.push_str("-----END CERTIFICATE-----\n");
        // A certificate that is too large to be stored can still be compared.
        if pem.len() > limits::PEM { Self::from_der(der) } else { Self::from_pem(&pem) }
    }

    /// Returns the certificate's expiry in seconds since 1970, if its PEM text is available.
    #[must_use]
    pub fn not_after(&self) -> Option<u64> {
        parse_not_after(&self.pem)
    }

    /// Parses both names, in the form of RFC 2253 or of OpenSSL.
    ///
    /// # Errors
    /// Returns [`CertificateError::InvalidName`] if either name is invalid.
    pub fn from_names(subject: &str, issuer: &str) -> Result<Self, CertificateError> {
        let parse_name = |text| DistinguishedName::parse_lenient(text).map_err(|_| CertificateError::InvalidName);
        Ok(Self { subject: parse_name(subject)?, issuer: parse_name(issuer)?, pem: String::new() })
    }

    /// Returns a copy with both names normalised by [`DistinguishedName::normalised`].
    #[must_use]
    pub fn normalised(&self) -> Self {
        Self { subject: self.subject.normalised(), issuer: self.issuer.normalised(), pem: self.pem.clone() }
    }

    /// Returns whether a stored certificate has these names.
    #[must_use]
    pub fn matches(&self, existing: &Certificate) -> bool {
        let is_same_name = |name: &DistinguishedName, existing: &str| {
            name.as_str() == existing
                || DistinguishedName::parse(existing).is_ok_and(|existing| existing.normalised() == name.normalised())
        };
        is_same_name(&self.subject, &existing.subject) && is_same_name(&self.issuer, &existing.issuer)
    }

    /// Returns the same index key as [`Certificate::identity_key`].
    #[must_use]
    pub fn identity_key(&self) -> IdentityKey {
        (CERTIFICATE, self.subject.as_str().to_owned(), self.issuer.as_str().to_owned())
    }
}

impl Certificate {
    /// Returns the certificate's expiry in seconds since 1970, if its PEM text is available.
    #[must_use]
    pub fn not_after(&self) -> Option<u64> {
        parse_not_after(&self.pem)
    }
}

fn parse_not_after(pem: &str) -> Option<u64> {
    let (_, pem) = parse_x509_pem(pem.as_bytes()).ok()?;
    let (_, certificate) = X509Certificate::from_der(&pem.contents).ok()?;
    u64::try_from(certificate.validity().not_after.timestamp()).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    const PEM: &str = include_str!("../../../testdata/user.pem");

    #[test]
    fn certificate_yields_its_subject_and_issuer() {
        let identity = CertificateIdentity::from_pem(&format!("\n{PEM}\n\n")).unwrap();
        // The output of `openssl x509 -nameopt RFC2253`, except that the email address has an object ID instead of a
        // keyword.
        let name = "1.2.840.113549.1.9.1=#1611616c696365406578616d706c652e6f7267,CN=Alice Lučić,O=Example\\, Inc.,DC=example,DC=org";
        assert_eq!((identity.subject.as_str(), identity.issuer.as_str()), (name, name));
        assert_eq!(identity.pem, PEM);
        let by_name = r"emailAddress=alice@example.org, CN=Alice Lu\C4\8Di\C4\87, O=Example\, Inc., DC=example, DC=org";
        let by_name = CertificateIdentity::from_names(by_name, by_name).unwrap();
        assert_eq!((by_name.subject, by_name.issuer), (identity.subject, identity.issuer));
    }

    #[test]
    fn anything_but_a_single_certificate_is_rejected() {
        use CertificateError::{InvalidName, NotPem, TooLarge};
        let huge = PEM.repeat(100);
        let body: Vec<&str> = PEM.lines().collect();
        let truncated_pem = format!("{}\n{}\n{}\n", body[0], body[1], body[body.len() - 1]);
        for (bad, reason) in [
            ("", NotPem),
            ("CN=a", NotPem),
            (&PEM.replace("CERTIFICATE", "PRIVATE KEY"), NotPem),
            (&format!("{PEM}{PEM}"), NotPem),
            (&format!("{PEM}x"), NotPem),
            (&format!("x\n{PEM}"), NotPem),
            (&truncated_pem, NotPem),
            (&PEM.replacen("MII", "MIJ", 1), NotPem),
            (&huge, TooLarge),
        ] {
            assert_eq!(CertificateIdentity::from_pem(bad), Err(reason), "{bad:.60}");
        }
        assert_eq!(CertificateIdentity::from_names("CN=a", ""), Err(InvalidName));
        assert_eq!(CertificateIdentity::from_names("", "CN=a"), Err(InvalidName));
    }
}
