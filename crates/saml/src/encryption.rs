//! XML Encryption of one element (SAML Core §6): AES with a key that is wrapped with RSA-OAEP.

use aws_lc_rs::cipher::{DecryptingKey, DecryptionContext, UnboundCipherKey};
use aws_lc_rs::{aead, cipher, rand, rsa};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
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

/// Returns the key transport algorithm. RSA with PKCS 1.5 padding is not supported, because its errors leak the key.
fn key_transport_algorithm(wrapped: &Element) -> Result<&'static rsa::OaepAlgorithm, SamlError> {
    let method = wrapped.required_child(ENCRYPTION, "EncryptionMethod")?;
    let digest = algorithm_suffix(method.optional_child(SIGNATURE, "DigestMethod")?, "sha1");
    let mask = algorithm_suffix(method.optional_child(ENCRYPTION_11, "MGF")?, "mgf1sha1");
    match (method.attribute_or_empty("Algorithm"), digest, mask) {
        (OAEP | OAEP_MGF1P, "sha1", "mgf1sha1") => Ok(&rsa::OAEP_SHA1_MGF1SHA1),
        (OAEP, "sha256", "mgf1sha256") => Ok(&rsa::OAEP_SHA256_MGF1SHA256),
        (name, ..) => Err(SamlError::unsupported(&format!("the key transport {name} with {digest} and {mask}"))),
    }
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

/// Decrypts an `EncryptedAssertion` or `EncryptedID`. `is_signed` says whether a verified signature covers the
/// ciphertext.
pub(crate) fn decrypt(container: &Element, keys: &SamlKeyPairs, is_signed: bool) -> Result<Element, SamlError> {
    let data = container.required_child(ENCRYPTION, "EncryptedData")?;
    let method = data.required_child(ENCRYPTION, "EncryptionMethod")?.attribute_or_empty("Algorithm");
    match method {
        AES128_GCM | AES256_GCM => {}
        AES128_CBC | AES256_CBC if is_signed => {}
        AES128_CBC | AES256_CBC => return Err(SamlError::UnsignedCbc),
        other => return Err(SamlError::unsupported(&format!("the cipher {other}"))),
    }
    // The wrapped key is either in the data's `KeyInfo` or next to the data.
    let locations = data.optional_child(SIGNATURE, "KeyInfo")?.into_iter().chain([container]);
    let wrapped: Vec<&Element> =
        locations.flat_map(|location| location.children_named(ENCRYPTION, "EncryptedKey")).collect();
    if wrapped.len() > MAX_WRAPPED_KEYS {
        return Err(SamlError::TooLarge("2 encrypted keys"));
    }
    for encrypted_key in wrapped {
        let Some(key) = keys.unwrap_key(key_transport_algorithm(encrypted_key)?, &read_ciphertext(encrypted_key)?)
        else {
            continue;
        };
        let mut bytes = read_ciphertext(data)?;
        let plaintext = match method {
            AES128_GCM => decrypt_gcm(&aead::AES_128_GCM, &key, &mut bytes),
            AES256_GCM => decrypt_gcm(&aead::AES_256_GCM, &key, &mut bytes),
            AES128_CBC => decrypt_cbc(&cipher::AES_128, &key, &mut bytes),
            _ => decrypt_cbc(&cipher::AES_256, &key, &mut bytes),
        };
        return xml::parse(plaintext.ok_or(SamlError::DecryptionFailed)?, container.scope.clone());
    }
    Err(SamlError::DecryptionFailed)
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
