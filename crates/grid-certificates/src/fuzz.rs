//! Entry points for the fuzz targets in `tests/fuzz`. Not part of the crate's API.

use x509_parser::prelude::{FromDer, X509Name};

use crate::certificate::Certificate;
use crate::name::CertificateName;
use crate::policy;
use crate::revocation::RevocationList;

/// The format of a CA's policy file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PolicyFormat {
    /// A `.signing_policy` file.
    SigningPolicy,
    /// A `.namespaces` file.
    Namespaces,
}

/// Returns the number of entries in a revocation list, if it was issued by the given CA. Both inputs are DER.
#[must_use]
pub fn parse_revocation_list(ca: &[u8], list: &[u8]) -> Option<usize> {
    let ca = Certificate::from_der(ca).ok()?;
    RevocationList::parse_and_verify(list, std::iter::once(&ca)).ok().map(|list| list.len())
}

/// Returns whether the rules in a policy file allow a CA to certify `subject`, a DER-encoded name, or `None` if the
/// file cannot be used.
#[must_use]
pub fn permits(format: PolicyFormat, text: &str, subject: &[u8]) -> Option<bool> {
    let (_, subject) = X509Name::from_der(subject).ok()?;
    let parse = match format {
        PolicyFormat::SigningPolicy => policy::parse_signing_policy,
        PolicyFormat::Namespaces => policy::parse_namespaces,
    };
    Some(policy::is_allowed(&parse(text).ok()?, &CertificateName::from_x509(&subject)))
}
