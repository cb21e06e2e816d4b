//! Certificate revocation lists. Each is parsed and verified once, so a request only looks up a serial number.

use woad_der::{DerError, DerReader, normalise_integer, tag};
use x509_parser::prelude::{AlgorithmIdentifier, FromDer, X509Name};
use x509_parser::time::ASN1Time;

use crate::certificate::Certificate;
use crate::key::{CertificateKey, SignedData};
use crate::name::CertificateName;

/// `issuingDistributionPoint`: the scope of the list.
const DISTRIBUTION_POINT: &[u8] = b"\x55\x1d\x1c";
/// `deltaCRLIndicator`: the list contains only the changes since another list.
const DELTA_CRL_INDICATOR: &[u8] = b"\x55\x1d\x1b";

/// A verified revocation list of a CA.
#[derive(Debug)]
pub(crate) struct RevocationList {
    pub(crate) issuer: CertificateName,
    /// The key that signed the list.
    pub(crate) signer: CertificateKey,
    pub(crate) this_update: i64,
    /// The time by which a newer list is due, if the list specifies one.
    pub(crate) next_update: Option<i64>,
    /// The revoked serial numbers, sorted.
    revoked_serials: Vec<Box<[u8]>>,
}

/// The reason a revocation list cannot be loaded.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum CrlLoadError {
    /// The list cannot be parsed, so its issuer is unknown too.
    #[error("it cannot be parsed or is truncated")]
    Unreadable,
    /// The list's issuer is not an installed CA.
    #[error("it was issued by {0}, which is not installed")]
    UnknownIssuer(CertificateName),
    /// The list belongs to the CA with this name, but is invalid.
    #[error("{1}")]
    Invalid(CertificateName, &'static str),
}

impl RevocationList {
    /// Parses a revocation list and verifies that one of the given CAs signed it.
    pub(crate) fn parse_and_verify<'c>(
        der: &[u8],
        cas: impl Iterator<Item = &'c Certificate>,
    ) -> Result<Self, CrlLoadError> {
        let mut outer = DerReader::lenient(der);
        let mut list = outer.read_sequence().map_err(|DerError| CrlLoadError::Unreadable)?;
        let signed = list.read_tagged(tag::SEQUENCE).map_err(|DerError| CrlLoadError::Unreadable)?;
        let mut inner = DerReader::lenient(signed.content);
        let issuer = read_issuer(&mut inner).map_err(|DerError| CrlLoadError::Unreadable)?;
        let invalid = |error| CrlLoadError::Invalid(issuer.clone(), error);
        let unreadable_error = |DerError| invalid("it cannot be parsed or is truncated");

        let cas: Vec<_> = cas.filter(|ca| ca.subject == issuer).collect();
        if cas.is_empty() {
            return Err(CrlLoadError::UnknownIssuer(issuer));
        }
        let algorithm = list.read_tagged(tag::SEQUENCE).map_err(unreadable_error)?;
        let signature = list.read_tagged(tag::BIT_STRING).map_err(unreadable_error)?;
        let (_, algorithm) =
            AlgorithmIdentifier::from_der(algorithm.encoded).map_err(|_| unreadable_error(DerError))?;
        let signature = signature.content.strip_prefix(&[0]).ok_or(DerError).map_err(unreadable_error)?;
        let signed = SignedData::new(signed.encoded, &algorithm, signature);
        let signer = cas.iter().find(|ca| ca.key.verify_allowing_sha1(signed).is_ok());
        let signer = signer.ok_or_else(|| invalid("it was not signed by the CA"))?.key.clone();

        let this_update = read_time(&mut inner).map_err(unreadable_error)?;
        let has_next_update = matches!(inner.next_tag(), Some(tag::UTC_TIME | tag::GENERALIZED_TIME));
        let next_update = has_next_update.then(|| read_time(&mut inner)).transpose().map_err(unreadable_error)?;
        let entries = inner.read_optional(tag::SEQUENCE).map_err(unreadable_error)?;
        let revoked = entries.map_or(Ok(Some(Vec::new())), |entries| read_revoked_serials(DerReader::lenient(entries)));
        let revoked =
            revoked.map_err(unreadable_error)?.ok_or_else(|| invalid("it covers certificates of other CAs"))?;
        if !is_complete(inner).map_err(unreadable_error)? {
            return Err(invalid("it covers only some certificates"));
        }
        Ok(Self { issuer, signer, this_update, next_update, revoked_serials: revoked })
    }

    /// Returns the number of revoked certificates.
    pub(crate) fn len(&self) -> usize {
        self.revoked_serials.len()
    }

    /// Returns whether both are copies of the same list.
    pub(crate) fn is_same(&self, other: &Self) -> bool {
        (self.this_update, self.next_update) == (other.this_update, other.next_update)
            && self.signer == other.signer
            && self.issuer == other.issuer
            && self.revoked_serials == other.revoked_serials
    }

    /// Returns whether the certificate with this serial number is revoked.
    pub(crate) fn contains(&self, serial: &[u8]) -> bool {
        self.revoked_serials.binary_search_by(|revoked| revoked.as_ref().cmp(normalise_integer(serial))).is_ok()
    }
}

/// Skips the version and the algorithm, and reads the issuer name.
fn read_issuer(list: &mut DerReader<'_>) -> Result<CertificateName, DerError> {
    // A list without a version field is version 1, which differs only in having no extensions.
    list.read_optional(tag::INTEGER)?;
    list.read_tagged(tag::SEQUENCE)?;
    let name = list.read_tagged(tag::SEQUENCE)?;
    X509Name::from_der(name.encoded).map(|(_, name)| CertificateName::from_x509(&name)).map_err(|_| DerError)
}

fn read_time(list: &mut DerReader<'_>) -> Result<i64, DerError> {
    let (_, time) = ASN1Time::from_der(list.read_any()?.encoded).map_err(|_| DerError)?;
    Ok(time.timestamp())
}

/// Reads and sorts the revoked serial numbers. Returns `None` if an entry has a critical extension: the only one in use
/// belongs to lists that cover several CAs.
fn read_revoked_serials(mut entries: DerReader<'_>) -> Result<Option<Vec<Box<[u8]>>>, DerError> {
    let mut serials = Vec::new();
    while !entries.is_empty() {
        let mut entry = entries.read_sequence()?;
        serials.push(Box::from(normalise_integer(entry.read_tagged(tag::INTEGER)?.content)));
        entry.read_any()?;
        if let Some(extensions) = entry.read_optional(tag::SEQUENCE)? {
            let mut extensions = DerReader::lenient(extensions);
            while !extensions.is_empty() {
                if read_extension(&mut extensions)?.critical {
                    return Ok(None);
                }
            }
        }
    }
    serials.sort_unstable();
    Ok(Some(serials))
}

struct CrlExtension<'a> {
    id: &'a [u8],
    critical: bool,
    value: &'a [u8],
}

fn read_extension<'a>(extensions: &mut DerReader<'a>) -> Result<CrlExtension<'a>, DerError> {
    let mut extension = extensions.read_sequence()?;
    let id = extension.read_tagged(tag::OBJECT_ID)?.content;
    let critical = extension.read_optional(tag::BOOLEAN)?.is_some_and(|critical| critical != [0]);
    let value = extension.read_tagged(tag::OCTET_STRING)?.content;
    Ok(CrlExtension { id, critical, value })
}

/// Returns whether, according to its extensions, the list covers all certificates of its CA.
fn is_complete(mut list: DerReader<'_>) -> Result<bool, DerError> {
    let Some(extensions) = list.read_optional(tag::CONTEXT_0)? else { return Ok(true) };
    let mut extensions = DerReader::lenient(extensions).read_sequence()?;
    while !extensions.is_empty() {
        let extension = read_extension(&mut extensions)?;
        let covers_all = match extension.id {
            DISTRIBUTION_POINT => {
                let mut scope = DerReader::lenient(extension.value).read_sequence()?;
                let mut is_unrestricted = true;
                while !scope.is_empty() {
                    // [0] gives the list's location and [1] restricts it to users and hosts. Both are acceptable here.
                    let field = scope.read_any()?;
                    is_unrestricted &= matches!(field.tag, 0xa0 | 0x81) || field.content == [0];
                }
                is_unrestricted
            }
            DELTA_CRL_INDICATOR => false,
            _ => !extension.critical,
        };
        if !covers_all {
            return Ok(false);
        }
    }
    Ok(true)
}
