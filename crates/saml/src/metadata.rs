//! Streams the metadata of one identity provider or of a whole federation, holding one entity in memory at a time.
//!
//! A document is read twice. [`verify`] hashes its canonical form, and only then does [`read`] return its contents.

use std::io::BufRead;

use crate::fault::Fault;
use crate::instant;
use crate::institute::{Institute, Unusable};
use crate::names::{METADATA, SIGNATURE};
use crate::signature::Promise;
use crate::xml::{Canonical, Element, Reader, Scope, Token};

const ENTITY: &str = "EntityDescriptor";
const GROUP: &str = "EntitiesDescriptor";
/// Maximum number of whitespace and processing instruction tokens before the signature. They are buffered until the
/// signature specifies how to hash them.
const MAX_LEADING: usize = 16;

/// The start of a document, up to the end of its signature.
struct Head<R> {
    reader: Reader<R>,
    root: Element,
    leading: Vec<Token>,
    /// The signed digest, or `None` if no signature is required.
    promise: Option<Promise>,
    valid_until: Option<u64>,
}

impl<R: BufRead> Head<R> {
    fn of(input: R, certificates: &[Vec<u8>], now: u64) -> Result<Self, Fault> {
        let mut reader = Reader::new(input, Scope::default());
        let root = reader.root()?;
        if !root.is(METADATA, ENTITY) && !root.is(METADATA, GROUP) {
            return Err(Fault::NotOne("EntityDescriptor or EntitiesDescriptor"));
        }
        let valid_until = instant::of(&root, "validUntil")?;
        let (mut leading, mut promise) = (Vec::new(), None);
        while !certificates.is_empty() && promise.is_none() {
            match reader.next()? {
                Token::Start(first) if first.is(SIGNATURE, "Signature") => {
                    promise = Some(Promise::of(&reader.whole(first)?, (&root, true), certificates)?);
                }
                other @ (Token::Text(_) | Token::Instruction(_)) if leading.len() < MAX_LEADING => leading.push(other),
                _ => return Err(Fault::Unsigned),
            }
        }
        if valid_until.is_some_and(|end| end <= now) {
            Err(Fault::Expired)
        } else {
            Ok(Self { reader, root, leading, promise, valid_until })
        }
    }
}

/// Checks the start of a document: that it is metadata, has not expired, and has a signature by one of these
/// certificates. It does not check that the rest of the document matches the signature.
///
/// # Errors
/// See [`Fault`].
pub fn verify_beginning(input: impl BufRead, certificates: &[Vec<u8>], now: u64) -> Result<(), Fault> {
    Head::of(input, certificates, now).map(drop)
}

/// Verifies that one of these certificates signed the whole document, and returns the document's expiry. If there are
/// no certificates, no signature is required.
///
/// # Errors
/// See [`Fault`].
pub fn verify(input: impl BufRead, certificates: &[Vec<u8>], now: u64) -> Result<Option<u64>, Fault> {
    let Head { mut reader, root, leading, promise, valid_until } = Head::of(input, certificates, now)?;
    let Some(promise) = promise else { return Ok(valid_until) };
    let mut hasher = promise.hasher();
    let mut canonical = Canonical::new(&promise.prefixes, |piece| hasher.update(piece.as_bytes()));
    canonical.start(&root);
    for token in &leading {
        canonical.token(token);
    }
    while !canonical.is_complete() {
        canonical.token(&reader.next()?);
    }
    reader.finish()?;
    promise.check(hasher).map(|()| valid_until)
}

/// Passes each identity provider in a document to `take`, until that returns `false`. Anything inside a signature is
/// ignored.
///
/// # Errors
/// When the document is not valid XML or exceeds a limit.
pub fn read(
    input: impl BufRead,
    now: u64,
    mut take: impl FnMut(Result<Institute, Unusable>) -> bool,
) -> Result<(), Fault> {
    let Head { mut reader, root, .. } = Head::of(input, &[], now)?;
    if root.is(METADATA, ENTITY) {
        let entity = reader.whole(root)?;
        reader.finish()?;
        // The document's expiry is not stored with the identity provider, because it changes every time the document is
        // published.
        Institute::of(&entity, None, now).map(|found| take(found.map(|one| Institute { valid_until: None, ..one })));
        return Ok(());
    }
    // The expiry of each open group, except the outermost.
    let mut limits = vec![None];
    while let Some(&limit) = limits.last() {
        match reader.next()? {
            Token::Start(group) if group.is(METADATA, GROUP) => {
                limits.push([limit, instant::of(&group, "validUntil")?].into_iter().flatten().min());
            }
            Token::Start(other) => {
                let other = reader.whole(other)?;
                if other.is(METADATA, ENTITY) && Institute::of(&other, limit, now).is_some_and(|found| !take(found)) {
                    return Ok(());
                }
            }
            Token::End => drop(limits.pop()),
            Token::Text(_) | Token::Instruction(_) => {}
        }
    }
    reader.finish()
}

/// Parses a small document that describes exactly one identity provider. No signature is required.
///
/// # Errors
/// When the document is unusable. The error describes the problem.
pub fn single(document: &[u8], now: u64) -> Result<Institute, String> {
    let mut all = Vec::new();
    let take = |found| {
        all.push(found);
        all.len() < 2
    };
    read(document, now, take).map_err(|fault| fault.to_string())?;
    match (all.pop(), all.pop()) {
        (Some(one), None) => one.map_err(|unusable| unusable.to_string()),
        (None, _) => Err("it does not describe a SAML 2 identity provider".to_owned()),
        (Some(_), Some(_)) => Err("it describes several identity providers, like the metadata of a federation".to_owned()),
    }
}
