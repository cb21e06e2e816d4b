//! XML Encryption of one element (SAML Core §6): AES with a key that is wrapped with RSA-OAEP.

use aws_lc_rs::cipher::{DecryptingKey, DecryptionContext, UnboundCipherKey};
use aws_lc_rs::{aead, cipher, rand, rsa};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use woad_rsa_oaep::{HashFunction, OaepParameters};
use x509_parser::parse_x509_certificate;
use zeroize::Zeroizing;

use crate::error::SamlError;
use crate::key_pair::SamlKeyPairs;
use crate::namespaces::{ENCRYPTION, SIGNATURE};
use crate::xml::{self, Element, ElementBuilder};

const AES128_GCM: &str = "http://www.w3.org/2009/xmlenc11#aes128-gcm";
const AES256_GCM: &str = "http://www.w3.org/2009/xmlenc11#aes256-gcm";
const AES128_CBC: &str = "http://www.w3.org/2001/04/xmlenc#aes128-cbc";
const AES256_CBC: &str = "http://www.w3.org/2001/04/xmlenc#aes256-cbc";
const OAEP_MGF1P: &str = "http://www.w3.org/2001/04/xmlenc#rsa-oaep-mgf1p";
const OAEP: &str = "http://www.w3.org/2009/xmlenc11#rsa-oaep";
/// The algorithms listed in Woad's metadata, in order of preference.
pub(crate) const METHODS: [&str; 5] = [AES256_GCM, AES128_GCM, AES256_CBC, AES128_CBC, OAEP_MGF1P];

const ENCRYPTION_11: &str = "http://www.w3.org/2009/xmlenc11#";
/// Maximum number of wrapped keys per element. Each costs a private key operation.
const MAX_WRAPPED_KEYS: usize = 2;
const AES_BLOCK_BYTES: usize = 16;

/// Returns the part of the algorithm URI after `#`, or `default` if the element is absent.
fn algorithm_suffix<'a>(method: Option<&'a Element>, default: &'a str) -> &'a str {
    method.map_or(default, |method| method.attribute_or_empty("Algorithm").rsplit('#').next().unwrap_or_default())
}

fn parse_hash_function(name: &str) -> Option<HashFunction> {
    match name {
        "sha1" => Some(HashFunction::Sha1),
        "sha224" => Some(HashFunction::Sha224),
        "sha256" => Some(HashFunction::Sha256),
        "sha384" => Some(HashFunction::Sha384),
        "sha512" => Some(HashFunction::Sha512),
        _ => None,
    }
}

/// Parses the key transport algorithm (XML Encryption 1.1 §5.5.2). RSA with PKCS 1.5 padding is not supported, because
/// its errors leak the key.
fn parse_key_transport(wrapped: &Element) -> Result<OaepParameters, SamlError> {
    let method = wrapped.required_child(ENCRYPTION, "EncryptionMethod")?;
    let name = method.attribute_or_empty("Algorithm");
    if ![OAEP, OAEP_MGF1P].contains(&name) {
        return Err(SamlError::unsupported(&format!("the key transport {name}")));
    }
    let digest = algorithm_suffix(method.optional_child(SIGNATURE, "DigestMethod")?, "sha1");
    let mask = algorithm_suffix(method.optional_child(ENCRYPTION_11, "MGF")?, "mgf1sha1");
    // The older identifier fixes the mask at SHA-1, whatever the digest is.
    let mask_hash = mask
        .strip_prefix("mgf1")
        .and_then(parse_hash_function)
        .filter(|hash| name == OAEP || *hash == HashFunction::Sha1);
    let parameters = parse_hash_function(digest).zip(mask_hash).map(|(digest, mask)| OaepParameters { digest, mask });
    parameters.ok_or_else(|| SamlError::unsupported(&format!("the key transport {name} with {digest} and {mask}")))
}

fn read_ciphertext(element: &Element) -> Result<Vec<u8>, SamlError> {
    element.required_child(ENCRYPTION, "CipherData")?.required_child(ENCRYPTION, "CipherValue")?.decode_base64()
}

fn decrypt_gcm<'a>(algorithm: &'static aead::Algorithm, key: &[u8], data: &'a mut [u8]) -> Option<&'a [u8]> {
    let (nonce, rest) = data.split_first_chunk_mut::<{ aead::NONCE_LEN }>()?;
    let key = aead::LessSafeKey::new(aead::UnboundKey::new(algorithm, key).ok()?);
    Some(key.open_in_place(aead::Nonce::assume_unique_for_key(*nonce), aead::Aad::empty(), rest).ok()?)
}

fn decrypt_cbc<'a>(algorithm: &'static cipher::Algorithm, key: &[u8], data: &'a mut [u8]) -> Option<&'a [u8]> {
    let (iv, rest) = data.split_first_chunk_mut::<AES_BLOCK_BYTES>()?;
    let key = DecryptingKey::cbc(UnboundCipherKey::new(algorithm, key).ok()?).ok()?;
    let padded = key.decrypt(rest, DecryptionContext::Iv128((*iv).into())).ok()?;
    // Only the last padding byte is significant: it holds the padding length.
    let padding = Some(usize::from(*padded.last()?)).filter(|length| (1..=AES_BLOCK_BYTES).contains(length))?;
    padded.get(..padded.len().checked_sub(padding)?)
}

/// Whether AES-CBC, which does not detect changes to the ciphertext, is accepted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CbcPolicy {
    Allow,
    Reject,
}

/// An `EncryptedAssertion` or `EncryptedID` whose structure and algorithms are supported.
pub(crate) struct EncryptedElement<'a> {
    container: &'a Element,
    cipher: &'a str,
    wrapped_keys: Vec<(OaepParameters, Vec<u8>)>,
    ciphertext: Vec<u8>,
}

impl<'a> EncryptedElement<'a> {
    /// Reads everything that needs no key, so its errors reveal nothing about the plaintext.
    pub(crate) fn parse(container: &'a Element, cbc: CbcPolicy) -> Result<Self, SamlError> {
        let data = container.required_child(ENCRYPTION, "EncryptedData")?;
        let cipher = data.required_child(ENCRYPTION, "EncryptionMethod")?.attribute_or_empty("Algorithm");
        match cipher {
            AES128_GCM | AES256_GCM => {}
            AES128_CBC | AES256_CBC if cbc == CbcPolicy::Allow => {}
            AES128_CBC | AES256_CBC => return Err(SamlError::UnsignedCbc),
            other => return Err(SamlError::unsupported(&format!("the cipher {other}"))),
        }
        // The wrapped key is either in the data's `KeyInfo` or next to the data.
        let locations = data.optional_child(SIGNATURE, "KeyInfo")?.into_iter().chain([container]);
        let wrapped_keys = locations
            .flat_map(|location| location.children_named(ENCRYPTION, "EncryptedKey"))
            .map(|key| Ok((parse_key_transport(key)?, read_ciphertext(key)?)))
            .collect::<Result<Vec<_>, SamlError>>()?;
        if wrapped_keys.len() > MAX_WRAPPED_KEYS {
            return Err(SamlError::TooLarge("2 encrypted keys"));
        }
        Ok(Self { container, cipher, wrapped_keys, ciphertext: read_ciphertext(data)? })
    }

    pub(crate) fn uses_cbc(&self) -> bool {
        [AES128_CBC, AES256_CBC].contains(&self.cipher)
    }

    /// Decrypts the element. `check_origin` must establish that it comes from the sender of the message, who could
    /// otherwise submit variations of another party's ciphertext. Until it has, every failure is
    /// [`SamlError::EncryptedContentRejected`].
    pub(crate) fn decrypt(
        self,
        keys: &SamlKeyPairs,
        check_origin: impl FnOnce(&Element) -> Result<(), SamlError>,
    ) -> Result<Element, SamlError> {
        self.decrypt_unchecked(keys)
            .and_then(|element| check_origin(&element).map(|()| element))
            .map_err(|cause| SamlError::EncryptedContentRejected(Box::new(cause)))
    }

    fn decrypt_unchecked(mut self, keys: &SamlKeyPairs) -> Result<Element, SamlError> {
        let key = self.wrapped_keys.iter().find_map(|(parameters, wrapped)| keys.unwrap_key(*parameters, wrapped));
        let key = key.ok_or(SamlError::DecryptionFailed)?;
        let plaintext = match self.cipher {
            AES128_GCM => decrypt_gcm(&aead::AES_128_GCM, &key, &mut self.ciphertext),
            AES256_GCM => decrypt_gcm(&aead::AES_256_GCM, &key, &mut self.ciphertext),
            AES128_CBC => decrypt_cbc(&cipher::AES_128, &key, &mut self.ciphertext),
            _ => decrypt_cbc(&cipher::AES_256, &key, &mut self.ciphertext),
        };
        let plaintext = plaintext.ok_or(SamlError::DecryptionFailed)?;
        // Each block that is spliced into a CBC ciphertext turns the block before it into random bytes. The parser
        // skips comments, where these bytes could otherwise be hidden.
        xml::check_text(plaintext)?;
        xml::parse(plaintext, self.container.scope.clone())
    }
}

/// Returns a certificate's key if it can be used for encryption: RSA with 2048 to 8192 bits.
pub(crate) fn parse_encryption_key(certificate: &[u8]) -> Option<rsa::OaepPublicEncryptingKey> {
    let key = rsa::PublicEncryptingKey::from_der(parse_x509_certificate(certificate).ok()?.1.public_key().raw).ok()?;
    rsa::OaepPublicEncryptingKey::new(key).ok()
}

/// Encrypts an element with AES-256-GCM for a certificate's key, and returns the `EncryptedData`.
pub(crate) fn encrypt(element: &ElementBuilder, certificate: &[u8]) -> Option<ElementBuilder> {
    let mut key = Zeroizing::new([0; 32]);
    let recipient = parse_encryption_key(certificate)?;
    rand::fill(key.as_mut()).ok()?;
    let mut sealed = element.to_string().into_bytes();
    let mut buffer = vec![0; recipient.ciphertext_size()];
    let sealing = aead::RandomizedNonceKey::new(&aead::AES_256_GCM, key.as_ref()).ok()?;
    let nonce = sealing.seal_in_place_append_tag(aead::Aad::empty(), &mut sealed).ok()?;
    let wrapped = recipient.encrypt(&rsa::OAEP_SHA1_MGF1SHA1, key.as_ref(), &mut buffer, None).ok()?;
    let encrypted_element = |name, algorithm| {
        ElementBuilder::new(name).child(ElementBuilder::new("xenc:EncryptionMethod").attribute("Algorithm", algorithm))
    };
    let cipher_data = |bytes: &[u8]| {
        ElementBuilder::new("xenc:CipherData")
            .child(ElementBuilder::new("xenc:CipherValue").text(&BASE64_STANDARD.encode(bytes)))
    };
    let key = encrypted_element("xenc:EncryptedKey", OAEP_MGF1P).child(cipher_data(wrapped));
    Some(
        encrypted_element("xenc:EncryptedData", AES256_GCM)
            .attribute("xmlns:xenc", ENCRYPTION)
            .attribute("Type", "http://www.w3.org/2001/04/xmlenc#Element")
            .child(ElementBuilder::new("ds:KeyInfo").attribute("xmlns:ds", SIGNATURE).child(key))
            .child(cipher_data(&[nonce.as_ref().as_slice(), &sealed].concat())),
    )
}
