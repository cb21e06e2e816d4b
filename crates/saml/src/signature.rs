//! The subset of XML Signature that SAML allows (SAML Core §5.4): an enveloped signature with a single reference to its
//! parent element.
//!
//! `KeyInfo` is never read. Keys come from metadata or settings.

use std::collections::BTreeSet;

use aws_lc_rs::digest::{self, Context};
use aws_lc_rs::signature::{self, VerificationAlgorithm};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;

use crate::certificate::is_signed_by_any;
use crate::error::SamlError;
use crate::key_pair::SamlKeyPairs;
use crate::namespaces::SIGNATURE;
use crate::role_descriptor::build_key_info;
use crate::xml::{self, Canonicalizer, Element, ElementBuilder, InclusivePrefixes, NamespaceScope};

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
pub(crate) fn parse_algorithm(name: &str) -> Result<&'static dyn VerificationAlgorithm, SamlError> {
    Ok(match name.strip_prefix("http://www.w3.org/2001/04/xmldsig-more#") {
        Some("rsa-sha256") => &signature::RSA_PKCS1_2048_8192_SHA256,
        Some("rsa-sha384") => &signature::RSA_PKCS1_2048_8192_SHA384,
        Some("rsa-sha512") => &signature::RSA_PKCS1_2048_8192_SHA512,
        Some("ecdsa-sha256") => &signature::ECDSA_P256_SHA256_FIXED,
        Some("ecdsa-sha384") => &signature::ECDSA_P384_SHA384_FIXED,
        _ => return Err(SamlError::unsupported(&format!("the signature algorithm {name}"))),
    })
}

fn digest_algorithm(name: &str) -> Result<&'static digest::Algorithm, SamlError> {
    match name {
        SHA256 => Ok(&digest::SHA256),
        "http://www.w3.org/2001/04/xmldsig-more#sha384" => Ok(&digest::SHA384),
        "http://www.w3.org/2001/04/xmlenc#sha512" => Ok(&digest::SHA512),
        _ => Err(SamlError::unsupported(&format!("the digest {name}"))),
    }
}

/// Reads the inclusive prefixes from an element that must specify exclusive canonicalization.
fn parse_prefixes(method: &Element) -> Result<InclusivePrefixes, SamlError> {
    let name = method.attribute_or_empty("Algorithm");
    if ![EXCLUSIVE, EXCLUSIVE_WITH_COMMENTS].contains(&name) {
        return Err(SamlError::unsupported(&format!("the transform {name}")));
    }
    let list = method
        .optional_child(EXCLUSIVE, "InclusiveNamespaces")?
        .map_or("", |list| list.attribute_or_empty("PrefixList"));
    if list.split_ascii_whitespace().count() > MAX_PREFIXES {
        return Err(SamlError::TooLarge("32 inclusive prefixes"));
    }
    let parse_prefix = |word: &str| if word == "#default" { String::new() } else { word.to_owned() };
    Ok(InclusivePrefixes::Listed(list.split_ascii_whitespace().map(parse_prefix).collect()))
}

/// Whether a signature may have an empty reference, which refers to the whole document.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum EmptyReferencePolicy {
    Allow,
    Reject,
}

/// The digest of an element's canonical form, as signed by a known key.
pub(crate) struct SignedDigest {
    pub(crate) prefixes: InclusivePrefixes,
    algorithm: &'static digest::Algorithm,
    digest: Vec<u8>,
}

impl SignedDigest {
    /// Verifies a `Signature` inside `parent`, of which only the start tag needs to be known.
    pub(crate) fn from_signature(
        signature: &Element,
        parent: &Element,
        empty_reference: EmptyReferencePolicy,
        certificates: &[Vec<u8>],
    ) -> Result<Self, SamlError> {
        let info = signature.required_child(SIGNATURE, "SignedInfo")?;
        let reference = info.required_child(SIGNATURE, "Reference")?;
        let refers_to_parent = match reference.attribute("URI") {
            Some("") => empty_reference == EmptyReferencePolicy::Allow,
            Some(uri) => {
                uri.strip_prefix('#').is_some_and(|id| !id.is_empty() && id == parent.attribute_or_empty("ID"))
            }
            None => false,
        };
        if !refers_to_parent {
            return Err(SamlError::InvalidReference);
        }
        let signed_digest =
            match reference.required_child(SIGNATURE, "Transforms")?.children().collect::<Vec<_>>().as_slice() {
                [first, second] if first.attribute_or_empty("Algorithm") == ENVELOPED => Self {
                    prefixes: parse_prefixes(second)?,
                    algorithm: digest_algorithm(
                        reference.required_child(SIGNATURE, "DigestMethod")?.attribute_or_empty("Algorithm"),
                    )?,
                    digest: reference.required_child(SIGNATURE, "DigestValue")?.decode_base64()?,
                },
                _ => {
                    return Err(SamlError::unsupported(
                        "any transform other than enveloped-signature followed by xml-exc-c14n",
                    ));
                }
            };
        let method = info.required_child(SIGNATURE, "CanonicalizationMethod")?;
        let info_prefixes = if method.attribute_or_empty("Algorithm") == INCLUSIVE {
            InclusivePrefixes::All
        } else {
            parse_prefixes(method)?
        };
        let algorithm =
            parse_algorithm(info.required_child(SIGNATURE, "SignatureMethod")?.attribute_or_empty("Algorithm"))?;
        let mut signed = String::new();
        Canonicalizer::new(&info_prefixes, |chunk| signed.push_str(chunk)).write_tree(info, None);
        let value = signature.required_child(SIGNATURE, "SignatureValue")?.decode_base64()?;
        if is_signed_by_any(certificates, algorithm, signed.as_bytes(), &value) {
            Ok(signed_digest)
        } else {
            Err(SamlError::InvalidSignature)
        }
    }

    /// Returns a hasher for the parent's canonical form, excluding the signature.
    pub(crate) fn hasher(&self) -> Context {
        Context::new(self.algorithm)
    }

    /// Checks that the hashed content matches the signed digest.
    pub(crate) fn verify_digest(&self, hasher: Context) -> Result<(), SamlError> {
        if hasher.finish().as_ref() == self.digest { Ok(()) } else { Err(SamlError::DigestMismatch) }
    }
}

/// Returns whether an element has a valid signature. An invalid signature is an error, even if another signature covers
/// the element.
pub(crate) fn verify_enveloped(element: &Element, certificates: &[Vec<u8>]) -> Result<bool, SamlError> {
    let Some(signature) = element.optional_child(SIGNATURE, "Signature")? else { return Ok(false) };
    let signed_digest = SignedDigest::from_signature(signature, element, EmptyReferencePolicy::Reject, certificates)?;
    let mut hasher = signed_digest.hasher();
    Canonicalizer::new(&signed_digest.prefixes, |chunk| hasher.update(chunk.as_bytes()))
        .write_tree(element, Some(signature));
    signed_digest.verify_digest(hasher).map(|()| true)
}

/// Parses an outgoing element, and returns it with its canonical form.
fn canonicalize(tag: &ElementBuilder) -> Result<(Element, String), SamlError> {
    let element = xml::parse(tag.to_string().as_bytes(), NamespaceScope::default())?;
    let mut form = String::new();
    Canonicalizer::new(&InclusivePrefixes::Listed(BTreeSet::new()), |chunk| form.push_str(chunk))
        .write_tree(&element, None);
    Ok((element, form))
}

/// Signs an element, placing the signature between the children of `head` and `rest`. `head` must have the `ID` and
/// declare every prefix.
pub(crate) fn sign_element(
    head: ElementBuilder,
    rest: Vec<ElementBuilder>,
    keys: &SamlKeyPairs,
) -> Result<ElementBuilder, SamlError> {
    let (element, form) = canonicalize(&head.clone().children(rest.clone()))?;
    let algorithm_element = |name, algorithm| ElementBuilder::new(name).attribute("Algorithm", algorithm);
    let reference = ElementBuilder::new("ds:Reference")
        .attribute("URI", &format!("#{}", element.attribute_or_empty("ID")))
        .child(
            ElementBuilder::new("ds:Transforms")
                .children([ENVELOPED, EXCLUSIVE].map(|transform| algorithm_element("ds:Transform", transform))),
        )
        .child(algorithm_element("ds:DigestMethod", SHA256))
        .child(
            ElementBuilder::new("ds:DigestValue")
                .text(&BASE64_STANDARD.encode(digest::digest(&digest::SHA256, form.as_bytes()))),
        );
    let info = ElementBuilder::new("ds:SignedInfo")
        .child(algorithm_element("ds:CanonicalizationMethod", EXCLUSIVE))
        .child(algorithm_element("ds:SignatureMethod", RSA_SHA256))
        .child(reference);
    let value = keys.sign(canonicalize(&info.clone().attribute("xmlns:ds", SIGNATURE))?.1.as_bytes());
    let signature = ElementBuilder::new("ds:Signature")
        .attribute("xmlns:ds", SIGNATURE)
        .child(info)
        .child(ElementBuilder::new("ds:SignatureValue").text(&BASE64_STANDARD.encode(value)))
        .children(keys.certificates().next().map(build_key_info));
    Ok(head.child(signature).children(rest))
}
