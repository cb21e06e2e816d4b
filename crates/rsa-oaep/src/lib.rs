//! RSA-OAEP decryption (RFC 8017 §7.1.2) with separate hash functions for the label and the mask.
//!
//! AWS-LC implements this, but `aws-lc-rs` offers only one hash function for both. This crate only calls the library,
//! and can be removed as soon as `aws-lc-rs` offers the other combinations.

#![expect(unsafe_code, reason = "calls the C interface of AWS-LC")]

use std::ptr::{self, NonNull};

use aws_lc_sys as ffi;
use zeroize::Zeroizing;

/// A hash function for the label or for the mask generation function MGF1.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HashFunction {
    /// SHA-1. OAEP does not depend on its collision resistance.
    Sha1,
    /// SHA-224.
    Sha224,
    /// SHA-256.
    Sha256,
    /// SHA-384.
    Sha384,
    /// SHA-512.
    Sha512,
}

impl HashFunction {
    fn to_ffi(self) -> *const ffi::EVP_MD {
        // SAFETY: These functions have no preconditions, and return pointers to static objects.
        unsafe {
            match self {
                Self::Sha1 => ffi::EVP_sha1(),
                Self::Sha224 => ffi::EVP_sha224(),
                Self::Sha256 => ffi::EVP_sha256(),
                Self::Sha384 => ffi::EVP_sha384(),
                Self::Sha512 => ffi::EVP_sha512(),
            }
        }
    }
}

/// The hash functions with which a message was padded. The label is always empty.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OaepParameters {
    /// The hash function for the label.
    pub digest: HashFunction,
    /// The hash function for MGF1.
    pub mask: HashFunction,
}

/// An owned `EVP_PKEY_CTX`, which holds a reference to its key.
struct KeyContext(NonNull<ffi::EVP_PKEY_CTX>);

impl KeyContext {
    fn from_pkcs8(pkcs8: &[u8]) -> Option<Self> {
        let mut input = ffi::CBS { data: pkcs8.as_ptr(), len: pkcs8.len() };
        // SAFETY: `input` describes a live slice, which the parser only reads and does not retain.
        let key = NonNull::new(unsafe { ffi::EVP_parse_private_key(&raw mut input) })?;
        // SAFETY: `key` is valid, and a null engine selects the default implementation.
        let context = unsafe { ffi::EVP_PKEY_CTX_new(key.as_ptr(), ptr::null_mut()) };
        // SAFETY: This releases the parser's reference, which is not used again. The context has taken its own.
        unsafe { ffi::EVP_PKEY_free(key.as_ptr()) };
        NonNull::new(context).map(Self)
    }

    fn decrypt(self, parameters: OaepParameters, ciphertext: &[u8]) -> Option<Zeroizing<Vec<u8>>> {
        let context = self.0.as_ptr();
        // A valid ciphertext has the size of the modulus, which is the buffer size that the library requires.
        let mut plaintext = Zeroizing::new(vec![0; ciphertext.len()]);
        let mut length = plaintext.len();
        // SAFETY: `context` is valid until `self` is dropped, and the first two calls reject any key but RSA. Both
        // buffers are live and passed with their lengths, and the library writes at most `length` bytes.
        let is_decrypted = unsafe {
            ffi::EVP_PKEY_decrypt_init(context) == 1
                && ffi::EVP_PKEY_CTX_set_rsa_padding(context, ffi::RSA_PKCS1_OAEP_PADDING) == 1
                && ffi::EVP_PKEY_CTX_set_rsa_oaep_md(context, parameters.digest.to_ffi()) == 1
                && ffi::EVP_PKEY_CTX_set_rsa_mgf1_md(context, parameters.mask.to_ffi()) == 1
                && ffi::EVP_PKEY_decrypt(
                    context,
                    plaintext.as_mut_ptr(),
                    &raw mut length,
                    ciphertext.as_ptr(),
                    ciphertext.len(),
                ) == 1
        };
        plaintext.truncate(length);
        is_decrypted.then_some(plaintext)
    }
}

impl Drop for KeyContext {
    fn drop(&mut self) {
        // SAFETY: This is the only pointer to the context.
        unsafe { ffi::EVP_PKEY_CTX_free(self.0.as_ptr()) };
    }
}

/// Decrypts a message with a private key in PKCS #8. Every failure is `None`, because the cause of a padding error
/// helps to decrypt other messages. The caller must limit the size of the key.
#[must_use]
pub fn decrypt(pkcs8: &[u8], parameters: OaepParameters, ciphertext: &[u8]) -> Option<Zeroizing<Vec<u8>>> {
    let plaintext = KeyContext::from_pkcs8(pkcs8).and_then(|context| context.decrypt(parameters, ciphertext));
    // SAFETY: This has no preconditions. It empties the thread's error queue, which other users of the library share.
    unsafe { ffi::ERR_clear_error() };
    plaintext
}

#[cfg(test)]
mod tests {
    use aws_lc_rs::encoding::{AsDer as _, Pkcs8V1Der};
    use aws_lc_rs::rand::SystemRandom;
    use aws_lc_rs::rsa::{self, KeySize, OaepPublicEncryptingKey, PrivateDecryptingKey};
    use aws_lc_rs::signature::{ECDSA_P256_SHA256_ASN1_SIGNING, EcdsaKeyPair};

    use super::HashFunction::{Sha1, Sha256};
    use super::*;

    #[test]
    fn only_the_right_key_parameters_and_ciphertext_decrypt() {
        let key = PrivateDecryptingKey::generate(KeySize::Rsa2048).unwrap();
        let pkcs8: Pkcs8V1Der<'_> = key.as_der().unwrap();
        let pkcs8 = pkcs8.as_ref();
        let mut ciphertext = [0; 256];
        let recipient = OaepPublicEncryptingKey::new(key.public_key()).unwrap();
        recipient.encrypt(&rsa::OAEP_SHA256_MGF1SHA256, b"secret", &mut ciphertext, None).unwrap();
        let parameters = OaepParameters { digest: Sha256, mask: Sha256 };
        assert_eq!(decrypt(pkcs8, parameters, &ciphertext).unwrap().as_slice(), b"secret");

        for (digest, mask) in [(Sha256, Sha1), (Sha1, Sha256)] {
            assert_eq!(decrypt(pkcs8, OaepParameters { digest, mask }, &ciphertext), None);
        }
        let too_long = [ciphertext.as_slice(), &[0]].concat();
        for invalid in [&[], ciphertext.split_at(255).0, &too_long, &[0; 256], &[0xff; 256]] {
            assert_eq!(decrypt(pkcs8, parameters, invalid), None);
        }
        let ec_key = EcdsaKeyPair::generate_pkcs8(&ECDSA_P256_SHA256_ASN1_SIGNING, &SystemRandom::new()).unwrap();
        for invalid in [&[], pkcs8.split_at(100).0, ec_key.as_ref()] {
            assert_eq!(decrypt(invalid, parameters, &ciphertext), None);
        }
    }
}
