//! Certificate revocation lists. Each is parsed and verified once, so a request only looks up a serial number.

use x509_parser::prelude::{AlgorithmIdentifier, FromDer, X509Name};
use x509_parser::time::ASN1Time;

use crate::certificate::Certificate;
use crate::der::{BadDer, Reader, integer, tag};
use crate::key::{Key, Signed};
use crate::name::Name;

/// `issuingDistributionPoint`: the scope of the list.
const DISTRIBUTION_POINT: &[u8] = b"\x55\x1d\x1c";
/// `deltaCRLIndicator`: the list contains only the changes since another list.
const DELTA: &[u8] = b"\x55\x1d\x1b";

/// A verified revocation list of a CA.
#[derive(Debug)]
pub(crate) struct RevocationList {
    pub(crate) issuer: Name,
    /// The key that signed the list.
    pub(crate) signer: Key,
    pub(crate) issued: i64,
    /// The time by which a newer list is due, if the list specifies one.
    pub(crate) next: Option<i64>,
    /// The revoked serial numbers, sorted.
    revoked: Vec<Box<[u8]>>,
}

/// The reason a revocation list cannot be loaded.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum BadList {
    /// The list cannot be parsed, so its issuer is unknown too.
    #[error("it cannot be parsed or is truncated")]
    Unreadable,
    /// The list's issuer is not an installed CA.
    #[error("it was issued by {0}, which is not installed")]
    Stranger(Name),
    /// The list belongs to the CA with this name, but is invalid.
    #[error("{1}")]
    Of(Name, &'static str),
}

impl RevocationList {
    /// Parses a revocation list and verifies that one of the given CAs signed it.
    pub(crate) fn new<'c>(der: &[u8], authorities: impl Iterator<Item = &'c Certificate>) -> Result<Self, BadList> {
        let mut outer = Reader::new(der);
        let mut list = outer.sequence().map_err(|BadDer| BadList::Unreadable)?;
        let signed = list.expect(tag::SEQUENCE).map_err(|BadDer| BadList::Unreadable)?;
        let mut inner = Reader::new(signed.content);
        let issuer = issuer(&mut inner).map_err(|BadDer| BadList::Unreadable)?;
        let of = |fault| BadList::Of(issuer.clone(), fault);
        let unreadable = |BadDer| of("it cannot be parsed or is truncated");

        let authorities: Vec<_> = authorities.filter(|authority| authority.subject == issuer).collect();
        if authorities.is_empty() {
            return Err(BadList::Stranger(issuer));
        }
        let algorithm = list.expect(tag::SEQUENCE).map_err(unreadable)?;
        let signature = list.expect(tag::BIT_STRING).map_err(unreadable)?;
        let (_, algorithm) = AlgorithmIdentifier::from_der(algorithm.whole).map_err(|_| unreadable(BadDer))?;
        let signature = signature.content.strip_prefix(&[0]).ok_or(BadDer).map_err(unreadable)?;
        let signed = Signed::new(signed.whole, &algorithm, signature);
        let signer = authorities.iter().find(|authority| authority.key.verify_installed(signed).is_ok());
        let signer = signer.ok_or_else(|| of("it was not signed by the CA"))?.key.clone();

        let issued = time(&mut inner).map_err(unreadable)?;
        let has_next = matches!(inner.peek(), Some(tag::UTC_TIME | tag::GENERALIZED_TIME));
        let next = has_next.then(|| time(&mut inner)).transpose().map_err(unreadable)?;
        let entries = inner.optional(tag::SEQUENCE).map_err(unreadable)?;
        let revoked = entries.map_or(Ok(Some(Vec::new())), |entries| revoked(Reader::new(entries.content)));
        let revoked = revoked.map_err(unreadable)?.ok_or_else(|| of("it covers certificates of other CAs"))?;
        if !is_complete(inner).map_err(unreadable)? {
            return Err(of("it covers only some certificates"));
        }
        Ok(Self { issuer, signer, issued, next, revoked })
    }

    /// Returns the number of revoked certificates.
    pub(crate) fn len(&self) -> usize {
        self.revoked.len()
    }

    /// Returns whether both are copies of the same list.
    pub(crate) fn is_same(&self, other: &Self) -> bool {
        (self.issued, self.next) == (other.issued, other.next)
            && self.signer == other.signer
            && self.issuer == other.issuer
            && self.revoked == other.revoked
    }

    /// Returns whether the certificate with this serial number is revoked.
    pub(crate) fn has(&self, serial: &[u8]) -> bool {
        self.revoked.binary_search_by(|one| one.as_ref().cmp(integer(serial))).is_ok()
    }
}

/// Skips the version and the algorithm, and reads the issuer name.
fn issuer(list: &mut Reader<'_>) -> Result<Name, BadDer> {
    // A list without a version field is version 1, which differs only in having no extensions.
    list.optional(tag::INTEGER)?;
    list.expect(tag::SEQUENCE)?;
    let name = list.expect(tag::SEQUENCE)?;
    X509Name::from_der(name.whole).map(|(_, name)| Name::new(&name)).map_err(|_| BadDer)
}

fn time(list: &mut Reader<'_>) -> Result<i64, BadDer> {
    let (_, time) = ASN1Time::from_der(list.any()?.whole).map_err(|_| BadDer)?;
    Ok(time.timestamp())
}

/// Reads and sorts the revoked serial numbers. Returns `None` if an entry has a critical extension: the only one in use
/// belongs to lists that cover several CAs.
fn revoked(mut entries: Reader<'_>) -> Result<Option<Vec<Box<[u8]>>>, BadDer> {
    let mut found = Vec::new();
    while !entries.is_empty() {
        let mut entry = entries.sequence()?;
        found.push(Box::from(integer(entry.expect(tag::INTEGER)?.content)));
        entry.any()?;
        if let Some(extensions) = entry.optional(tag::SEQUENCE)? {
            let mut extensions = Reader::new(extensions.content);
            while !extensions.is_empty() {
                if extension(&mut extensions)?.critical {
                    return Ok(None);
                }
            }
        }
    }
    found.sort_unstable();
    Ok(Some(found))
}

struct Extension<'a> {
    id: &'a [u8],
    critical: bool,
    value: &'a [u8],
}

fn extension<'a>(extensions: &mut Reader<'a>) -> Result<Extension<'a>, BadDer> {
    let mut one = extensions.sequence()?;
    let id = one.expect(tag::OBJECT_ID)?.content;
    let critical = one.optional(tag::BOOLEAN)?.is_some_and(|critical| critical.content != [0]);
    let value = one.expect(tag::OCTET_STRING)?.content;
    Ok(Extension { id, critical, value })
}

/// Returns whether, according to its extensions, the list covers all certificates of its CA.
fn is_complete(mut list: Reader<'_>) -> Result<bool, BadDer> {
    let Some(extensions) = list.optional(tag::CONTEXT_0)? else { return Ok(true) };
    let mut extensions = Reader::new(extensions.content).sequence()?;
    while !extensions.is_empty() {
        let one = extension(&mut extensions)?;
        let tells_all = match one.id {
            DISTRIBUTION_POINT => {
                let mut scope = Reader::new(one.value).sequence()?;
                let mut all = true;
                while !scope.is_empty() {
                    // [0] gives the list's location and [1] restricts it to users and hosts. Both are acceptable here.
                    let one = scope.any()?;
                    all &= matches!(one.tag, 0xa0 | 0x81) || one.content == [0];
                }
                all
            }
            DELTA => false,
            _ => !one.critical,
        };
        if !tells_all {
            return Ok(false);
        }
    }
    Ok(true)
}
