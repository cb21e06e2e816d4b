//! XML Encryption of one element (SAML Core §6): AES with a key that is wrapped with RSA-OAEP.

use aws_lc_rs::cipher::{DecryptingKey, DecryptionContext, UnboundCipherKey};
use aws_lc_rs::{aead, cipher, rand, rsa};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use x509_parser::parse_x509_certificate;
use zeroize::Zeroizing;

use crate::fault::Fault;
use crate::key_pair::KeyPairs;
use crate::names::{ENCRYPTION, SIGNATURE};
use crate::xml::{self, Element, Tag};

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
const MAX_WRAPPED: usize = 2;
const BLOCK: usize = 16;

/// Returns the part of the algorithm URI after `#`, or `default` if the element is absent.
fn short<'a>(method: Option<&'a Element>, default: &'a str) -> &'a str {
    method.map_or(default, |method| method.value("Algorithm").rsplit('#').next().unwrap_or_default())
}

/// Returns the key transport algorithm. RSA with PKCS 1.5 padding is not supported, because its errors leak the key.
fn wrapping(wrapped: &Element) -> Result<&'static rsa::OaepAlgorithm, Fault> {
    let method = wrapped.one(ENCRYPTION, "EncryptionMethod")?;
    let digest = short(method.optional(SIGNATURE, "DigestMethod")?, "sha1");
    let mask = short(method.optional(ENCRYPTION_11, "MGF")?, "mgf1sha1");
    match (method.value("Algorithm"), digest, mask) {
        (OAEP | OAEP_MGF1P, "sha1", "mgf1sha1") => Ok(&rsa::OAEP_SHA1_MGF1SHA1),
        (OAEP, "sha256", "mgf1sha256") => Ok(&rsa::OAEP_SHA256_MGF1SHA256),
        (name, ..) => Err(Fault::unsupported(&format!("the key transport {name} with {digest} and {mask}"))),
    }
}

fn ciphertext(of: &Element) -> Result<Vec<u8>, Fault> {
    of.one(ENCRYPTION, "CipherData")?.one(ENCRYPTION, "CipherValue")?.bytes()
}

fn gcm<'a>(algorithm: &'static aead::Algorithm, key: &[u8], data: &'a mut [u8]) -> Option<&'a [u8]> {
    let (nonce, rest) = data.split_first_chunk_mut::<{ aead::NONCE_LEN }>()?;
    let key = aead::LessSafeKey::new(aead::UnboundKey::new(algorithm, key).ok()?);
    Some(key.open_in_place(aead::Nonce::assume_unique_for_key(*nonce), aead::Aad::empty(), rest).ok()?)
}

fn cbc<'a>(algorithm: &'static cipher::Algorithm, key: &[u8], data: &'a mut [u8]) -> Option<&'a [u8]> {
    let (vector, rest) = data.split_first_chunk_mut::<BLOCK>()?;
    let key = DecryptingKey::cbc(UnboundCipherKey::new(algorithm, key).ok()?).ok()?;
    let padded = key.decrypt(rest, DecryptionContext::Iv128((*vector).into())).ok()?;
    // Only the last padding byte is significant: it holds the padding length.
    let padding = Some(usize::from(*padded.last()?)).filter(|length| (1..=BLOCK).contains(length))?;
    padded.get(..padded.len().checked_sub(padding)?)
}

/// Decrypts an `EncryptedAssertion` or `EncryptedID`. `is_signed` says whether a verified signature covers the
/// ciphertext.
pub(crate) fn decrypt(holder: &Element, keys: &KeyPairs, is_signed: bool) -> Result<Element, Fault> {
    let data = holder.one(ENCRYPTION, "EncryptedData")?;
    let method = data.one(ENCRYPTION, "EncryptionMethod")?.value("Algorithm");
    match method {
        AES128_GCM | AES256_GCM => {}
        AES128_CBC | AES256_CBC if is_signed => {}
        AES128_CBC | AES256_CBC => return Err(Fault::UnsignedCbc),
        other => return Err(Fault::unsupported(&format!("the cipher {other}"))),
    }
    // The wrapped key is either in the data's `KeyInfo` or next to the data.
    let places = data.optional(SIGNATURE, "KeyInfo")?.into_iter().chain([holder]);
    let wrapped: Vec<&Element> = places.flat_map(|place| place.all(ENCRYPTION, "EncryptedKey")).collect();
    if wrapped.len() > MAX_WRAPPED {
        return Err(Fault::TooLarge("2 encrypted keys"));
    }
    for one in wrapped {
        let Some(key) = keys.unwrap_key(wrapping(one)?, &ciphertext(one)?) else { continue };
        let mut bytes = ciphertext(data)?;
        let plain = match method {
            AES128_GCM => gcm(&aead::AES_128_GCM, &key, &mut bytes),
            AES256_GCM => gcm(&aead::AES_256_GCM, &key, &mut bytes),
            AES128_CBC => cbc(&cipher::AES_128, &key, &mut bytes),
            _ => cbc(&cipher::AES_256, &key, &mut bytes),
        };
        return xml::parse(plain.ok_or(Fault::Decryption)?, holder.scope.clone());
    }
    Err(Fault::Decryption)
}

/// Returns a certificate's key if it can be used for encryption: RSA with 2048 to 8192 bits.
pub(crate) fn recipient(certificate: &[u8]) -> Option<rsa::OaepPublicEncryptingKey> {
    let key = rsa::PublicEncryptingKey::from_der(parse_x509_certificate(certificate).ok()?.1.public_key().raw).ok()?;
    rsa::OaepPublicEncryptingKey::new(key).ok()
}

/// Encrypts an element with AES-256-GCM for a certificate's key, and returns the `EncryptedData`.
pub(crate) fn encrypt(element: &Tag, certificate: &[u8]) -> Option<Tag> {
    let (mut key, recipient) = (Zeroizing::new([0; 32]), recipient(certificate)?);
    rand::fill(key.as_mut()).ok()?;
    let (mut sealed, mut room) = (element.to_string().into_bytes(), vec![0; recipient.ciphertext_size()]);
    let sealing = aead::RandomizedNonceKey::new(&aead::AES_256_GCM, key.as_ref()).ok()?;
    let nonce = sealing.seal_in_place_append_tag(aead::Aad::empty(), &mut sealed).ok()?;
    let wrapped = recipient.encrypt(&rsa::OAEP_SHA1_MGF1SHA1, key.as_ref(), &mut room, None).ok()?;
    let begin = |name, algorithm| Tag::new(name).child(Tag::new("xenc:EncryptionMethod").with("Algorithm", algorithm));
    let data = |bytes: &[u8]| {
        Tag::new("xenc:CipherData").child(Tag::new("xenc:CipherValue").text(&BASE64_STANDARD.encode(bytes)))
    };
    let key = begin("xenc:EncryptedKey", OAEP_MGF1P).child(data(wrapped));
    Some(
        begin("xenc:EncryptedData", AES256_GCM)
            .with("xmlns:xenc", ENCRYPTION)
            .with("Type", "http://www.w3.org/2001/04/xmlenc#Element")
            .child(Tag::new("ds:KeyInfo").with("xmlns:ds", SIGNATURE).child(key))
            .child(data(&[nonce.as_ref().as_slice(), &sealed].concat())),
    )
}
