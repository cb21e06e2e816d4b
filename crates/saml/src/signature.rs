//! The subset of XML Signature that SAML allows (SAML Core §5.4): an enveloped signature with a single reference to its
//! parent element.
//!
//! `KeyInfo` is never read. Keys come from metadata or settings.

use std::collections::BTreeSet;

use aws_lc_rs::digest::{self, Context};
use aws_lc_rs::signature::{self, VerificationAlgorithm};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;

use crate::certificate::any_signed;
use crate::fault::Fault;
use crate::key_pair::KeyPairs;
use crate::names::SIGNATURE;
use crate::role::key_info;
use crate::xml::{self, Canonical, Element, Prefixes, Scope, Tag};

pub(crate) const RSA_SHA256: &str = "http://www.w3.org/2001/04/xmldsig-more#rsa-sha256";
const SHA256: &str = "http://www.w3.org/2001/04/xmlenc#sha256";
const ENVELOPED: &str = "http://www.w3.org/2000/09/xmldsig#enveloped-signature";
const EXCLUSIVE: &str = "http://www.w3.org/2001/10/xml-exc-c14n#";
/// A same-document reference excludes comments, so this algorithm produces the same bytes.
const EXCLUSIVE_WITH_COMMENTS: &str = "http://www.w3.org/2001/10/xml-exc-c14n#WithComments";
/// Several federations canonicalize their `SignedInfo` with this algorithm.
const INCLUSIVE: &str = "http://www.w3.org/TR/2001/REC-xml-c14n-20010315";
const MAX_PREFIXES: usize = 32;

/// Returns the signature algorithm with this URI. SHA-1 and HMAC are not supported.
pub(crate) fn algorithm(name: &str) -> Result<&'static dyn VerificationAlgorithm, Fault> {
    Ok(match name.strip_prefix("http://www.w3.org/2001/04/xmldsig-more#") {
        Some("rsa-sha256") => &signature::RSA_PKCS1_2048_8192_SHA256,
        Some("rsa-sha384") => &signature::RSA_PKCS1_2048_8192_SHA384,
        Some("rsa-sha512") => &signature::RSA_PKCS1_2048_8192_SHA512,
        Some("ecdsa-sha256") => &signature::ECDSA_P256_SHA256_FIXED,
        Some("ecdsa-sha384") => &signature::ECDSA_P384_SHA384_FIXED,
        _ => return Err(Fault::unsupported(&format!("the signature algorithm {name}"))),
    })
}

fn digest_algorithm(name: &str) -> Result<&'static digest::Algorithm, Fault> {
    match name {
        SHA256 => Ok(&digest::SHA256),
        "http://www.w3.org/2001/04/xmldsig-more#sha384" => Ok(&digest::SHA384),
        "http://www.w3.org/2001/04/xmlenc#sha512" => Ok(&digest::SHA512),
        _ => Err(Fault::unsupported(&format!("the digest {name}"))),
    }
}

/// Reads the inclusive prefixes from an element that must specify exclusive canonicalization.
fn prefixes(method: &Element) -> Result<Prefixes, Fault> {
    let name = method.value("Algorithm");
    if ![EXCLUSIVE, EXCLUSIVE_WITH_COMMENTS].contains(&name) {
        return Err(Fault::unsupported(&format!("the transform {name}")));
    }
    let list = method.optional(EXCLUSIVE, "InclusiveNamespaces")?.map_or("", |list| list.value("PrefixList"));
    if list.split_ascii_whitespace().count() > MAX_PREFIXES {
        return Err(Fault::TooLarge("32 inclusive prefixes"));
    }
    let prefix = |word: &str| if word == "#default" { String::new() } else { word.to_owned() };
    Ok(Prefixes::Listed(list.split_ascii_whitespace().map(prefix).collect()))
}

/// The digest of an element's canonical form, as signed by a known key.
pub(crate) struct Promise {
    pub(crate) prefixes: Prefixes,
    algorithm: &'static digest::Algorithm,
    digest: Vec<u8>,
}

impl Promise {
    /// Verifies a `Signature` inside `holder`, of which only the start tag needs to be known. If `is_document` is set,
    /// the reference may also be empty.
    pub(crate) fn of(
        signature: &Element,
        (holder, is_document): (&Element, bool),
        certificates: &[Vec<u8>],
    ) -> Result<Self, Fault> {
        let info = signature.one(SIGNATURE, "SignedInfo")?;
        let reference = info.one(SIGNATURE, "Reference")?;
        let is_to_holder = match reference.attribute("URI") {
            Some("") => is_document,
            Some(uri) => uri.strip_prefix('#').is_some_and(|id| !id.is_empty() && id == holder.value("ID")),
            None => false,
        };
        if !is_to_holder {
            return Err(Fault::Reference);
        }
        let promise = match reference.one(SIGNATURE, "Transforms")?.children().collect::<Vec<_>>().as_slice() {
            [first, second] if first.value("Algorithm") == ENVELOPED => Self {
                prefixes: prefixes(second)?,
                algorithm: digest_algorithm(reference.one(SIGNATURE, "DigestMethod")?.value("Algorithm"))?,
                digest: reference.one(SIGNATURE, "DigestValue")?.bytes()?,
            },
            _ => return Err(Fault::unsupported("any transform other than enveloped-signature followed by xml-exc-c14n")),
        };
        let method = info.one(SIGNATURE, "CanonicalizationMethod")?;
        let of_info = if method.value("Algorithm") == INCLUSIVE { Prefixes::All } else { prefixes(method)? };
        let algorithm = algorithm(info.one(SIGNATURE, "SignatureMethod")?.value("Algorithm"))?;
        let mut signed = String::new();
        Canonical::new(&of_info, |piece| signed.push_str(piece)).tree(info, None);
        let value = signature.one(SIGNATURE, "SignatureValue")?.bytes()?;
        if any_signed(certificates, algorithm, signed.as_bytes(), &value) { Ok(promise) } else { Err(Fault::Signature) }
    }

    /// Returns a hasher for the parent's canonical form, excluding the signature.
    pub(crate) fn hasher(&self) -> Context {
        Context::new(self.algorithm)
    }

    /// Checks that the hashed content matches the signed digest.
    pub(crate) fn check(&self, hashed: Context) -> Result<(), Fault> {
        if hashed.finish().as_ref() == self.digest { Ok(()) } else { Err(Fault::Digest) }
    }
}

/// Returns whether an element has a valid signature. An invalid signature is an error, even if another signature covers
/// the element.
pub(crate) fn is_signed(element: &Element, certificates: &[Vec<u8>]) -> Result<bool, Fault> {
    let Some(signature) = element.optional(SIGNATURE, "Signature")? else { return Ok(false) };
    let promise = Promise::of(signature, (element, false), certificates)?;
    let mut hasher = promise.hasher();
    Canonical::new(&promise.prefixes, |piece| hasher.update(piece.as_bytes())).tree(element, Some(signature));
    promise.check(hasher).map(|()| true)
}

/// Parses an outgoing element, and returns it with its canonical form.
fn canonical(tag: &Tag) -> Result<(Element, String), Fault> {
    let (element, mut form) = (xml::parse(tag.to_string().as_bytes(), Scope::default())?, String::new());
    Canonical::new(&Prefixes::Listed(BTreeSet::new()), |piece| form.push_str(piece)).tree(&element, None);
    Ok((element, form))
}

/// Signs an element, placing the signature between the children of `head` and `rest`. `head` must have the `ID` and
/// declare every prefix.
pub(crate) fn signed(head: Tag, rest: Vec<Tag>, keys: &KeyPairs) -> Result<Tag, Fault> {
    let (element, form) = canonical(&head.clone().children(rest.clone()))?;
    let method = |name, algorithm| Tag::new(name).with("Algorithm", algorithm);
    let reference = Tag::new("ds:Reference")
        .with("URI", &format!("#{}", element.value("ID")))
        .child(Tag::new("ds:Transforms").children([ENVELOPED, EXCLUSIVE].map(|one| method("ds:Transform", one))))
        .child(method("ds:DigestMethod", SHA256))
        .child(
            Tag::new("ds:DigestValue").text(&BASE64_STANDARD.encode(digest::digest(&digest::SHA256, form.as_bytes()))),
        );
    let info = Tag::new("ds:SignedInfo")
        .child(method("ds:CanonicalizationMethod", EXCLUSIVE))
        .child(method("ds:SignatureMethod", RSA_SHA256))
        .child(reference);
    let value = keys.sign(canonical(&info.clone().with("xmlns:ds", SIGNATURE))?.1.as_bytes());
    let signature = Tag::new("ds:Signature")
        .with("xmlns:ds", SIGNATURE)
        .child(info)
        .child(Tag::new("ds:SignatureValue").text(&BASE64_STANDARD.encode(value)))
        .children(keys.certificates().next().map(key_info));
    Ok(head.child(signature).children(rest))
}
