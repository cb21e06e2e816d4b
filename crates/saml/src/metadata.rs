//! Streams the metadata of one identity provider or of a whole federation, holding one entity in memory at a time.
//!
//! A document is read twice. [`verify`] hashes its canonical form, and only then does [`read_idps`] return its
//! contents.

use std::io::BufRead;

use crate::error::{SamlError, sanitize};
use crate::instant;
use crate::namespaces::{METADATA, SIGNATURE};
use crate::saml_idp::{SamlIdp, UnusableIdpError};
use crate::signature::{EmptyReferencePolicy, SignedDigest};
use crate::xml::{Canonicalizer, Element, NamespaceScope, StreamLimits, XmlReader, XmlToken};

const ENTITY: &str = "EntityDescriptor";
const GROUP: &str = "EntitiesDescriptor";
/// Maximum number of whitespace and processing instruction tokens before the signature. They are buffered until the
/// signature specifies how to hash them.
const MAX_LEADING_TOKENS: usize = 16;

/// The start of a document, up to the end of its signature.
struct DocumentHead<R> {
    reader: XmlReader<R>,
    root: Element,
    leading_tokens: Vec<XmlToken>,
    /// The signed digest, or `None` if no signature is required.
    signed_digest: Option<SignedDigest>,
    valid_until: Option<u64>,
}

impl<R: BufRead> DocumentHead<R> {
    fn read(input: R, certificates: &[Vec<u8>], now_secs: u64) -> Result<Self, SamlError> {
        let mut reader = XmlReader::new(input, NamespaceScope::default(), StreamLimits::FEED);
        let root = reader.read_root()?;
        if !root.is(METADATA, ENTITY) && !root.is(METADATA, GROUP) {
            return Err(SamlError::NotExactlyOne("EntityDescriptor or EntitiesDescriptor"));
        }
        let valid_until = instant::parse_optional(&root, "validUntil")?;
        let mut leading = Vec::new();
        let mut signed_digest = None;
        while !certificates.is_empty() && signed_digest.is_none() {
            match reader.next_token()? {
                XmlToken::Start(first) if first.is(SIGNATURE, "Signature") => {
                    let signature = reader.read_element(first)?;
                    signed_digest = Some(SignedDigest::from_signature(
                        &signature,
                        &root,
                        EmptyReferencePolicy::Allow,
                        certificates,
                    )?);
                }
                other @ (XmlToken::Text(_) | XmlToken::Instruction(_)) if leading.len() < MAX_LEADING_TOKENS => {
                    leading.push(other);
                }
                _ => return Err(SamlError::Unsigned),
            }
        }
        if valid_until.is_some_and(|expiry| expiry <= now_secs) {
            Err(SamlError::Expired)
        } else {
            Ok(Self { reader, root, leading_tokens: leading, signed_digest, valid_until })
        }
    }
}

/// Checks the start of a document: that it is metadata, has not expired, and has a signature by one of these
/// certificates. It does not check that the rest of the document matches the signature. Returns the document's expiry.
///
/// # Errors
/// See [`SamlError`].
pub fn verify_head(input: impl BufRead, certificates: &[Vec<u8>], now_secs: u64) -> Result<Option<u64>, SamlError> {
    DocumentHead::read(input, certificates, now_secs).map(|head| head.valid_until)
}

/// Verifies that one of these certificates signed the whole document, and returns the document's expiry. If there are
/// no certificates, no signature is required.
///
/// # Errors
/// See [`SamlError`].
pub fn verify(input: impl BufRead, certificates: &[Vec<u8>], now_secs: u64) -> Result<Option<u64>, SamlError> {
    let DocumentHead { mut reader, root, leading_tokens: leading, signed_digest, valid_until } =
        DocumentHead::read(input, certificates, now_secs)?;
    let Some(signed_digest) = signed_digest else { return Ok(valid_until) };
    let mut hasher = signed_digest.hasher();
    let mut canonical = Canonicalizer::new(&signed_digest.prefixes, |chunk| hasher.update(chunk.as_bytes()));
    canonical.write_start(&root);
    for token in &leading {
        canonical.write_token(token);
    }
    let mut last_entity_id = String::new();
    while !canonical.is_complete() {
        let token = reader.next_token().map_err(|error| error.near_entity(&last_entity_id))?;
        if let XmlToken::Start(entity) = &token
            && entity.is(METADATA, ENTITY)
        {
            entity.attribute_or_empty("entityID").clone_into(&mut last_entity_id);
        }
        canonical.write_token(&token);
    }
    reader.finish()?;
    signed_digest.verify_digest(hasher).map(|()| valid_until)
}

/// Passes each identity provider in a document to `visit`, until that returns `false`. Anything inside a signature is
/// ignored. An entity that is too large is passed as unusable, whatever its role.
///
/// # Errors
/// When the document is not valid XML or exceeds a limit.
pub fn read_idps(
    input: impl BufRead,
    now_secs: u64,
    mut visit: impl FnMut(Result<SamlIdp, UnusableIdpError>) -> bool,
) -> Result<(), SamlError> {
    let DocumentHead { mut reader, root, .. } = DocumentHead::read(input, &[], now_secs)?;
    if root.is(METADATA, ENTITY) {
        let entity = reader.read_element(root)?;
        reader.finish()?;
        // The document's expiry is not stored with the identity provider, because it changes every time the document is
        // published.
        SamlIdp::from_entity(&entity, None, now_secs)
            .map(|parsed| visit(parsed.map(|idp| SamlIdp { valid_until: None, ..idp })));
        return Ok(());
    }
    // The expiry of each open group, except the outermost.
    let mut limits = vec![None];
    while let Some(&limit) = limits.last() {
        match reader.next_token()? {
            XmlToken::Start(group) if group.is(METADATA, GROUP) => {
                limits.push([limit, instant::parse_optional(&group, "validUntil")?].into_iter().flatten().min());
            }
            XmlToken::Start(start) => {
                let entity_id = start.is(METADATA, ENTITY).then(|| sanitize(start.attribute_or_empty("entityID")));
                let element = reader.read_or_skip_element(start)?;
                let Some(entity_id) = entity_id else { continue };
                let parsed = match element {
                    Ok(entity) => SamlIdp::from_entity(&entity, limit, now_secs),
                    Err(error) => Some(Err(UnusableIdpError { entity_id, reason: error.to_string() })),
                };
                if parsed.is_some_and(|parsed| !visit(parsed)) {
                    return Ok(());
                }
            }
            XmlToken::End => drop(limits.pop()),
            XmlToken::Text(_) | XmlToken::Instruction(_) => {}
        }
    }
    reader.finish()
}

/// Parses a small document that describes exactly one identity provider. No signature is required.
///
/// # Errors
/// When the document is unusable. The error describes the problem.
pub fn parse_single_idp(document: &[u8], now_secs: u64) -> Result<SamlIdp, String> {
    let mut idps = Vec::new();
    let visit = |parsed| {
        idps.push(parsed);
        idps.len() < 2
    };
    read_idps(document, now_secs, visit).map_err(|error| error.to_string())?;
    match (idps.pop(), idps.pop()) {
        (Some(idp), None) => idp.map_err(|unusable| unusable.to_string()),
        (None, _) => Err("the metadata does not describe a SAML 2 identity provider".to_owned()),
        (Some(_), Some(_)) => {
            Err("the metadata describes several identity providers, as that of a federation does".to_owned())
        }
    }
}
