//! Signs with a parsed key. Parsing an RSA key again for each signature would cost 2.6 times as much.

use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::signature::{
    ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, Ed25519KeyPair, RSA_PKCS1_SHA256, RSA_PKCS1_SHA384,
    RSA_PKCS1_SHA512, RSA_PSS_SHA256, RSA_PSS_SHA384, RSA_PSS_SHA512, RsaEncoding, RsaKeyPair,
};
use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;

use super::generate::KeyError;
use super::low_s;
use super::record::SigningAlg;
use crate::clients::client::IdTokenAlg;
use crate::ids::Kid;

/// The length in bytes of a P-256 signature (r ‖ s) and of an Ed25519 signature.
const SHORT_SIGNATURE_LEN: usize = 64;

enum ParsedKeyPair {
    Ec(EcdsaKeyPair),
    Rsa(RsaKeyPair),
    Ed(Ed25519KeyPair),
}

/// The `typ` in a JWT's header.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum JwtType {
    /// No `typ`, as in INDIGO IAM.
    Absent,
    /// `at+jwt`, which prevents an access token from being mistaken for any other JWT (RFC 9068 §2.1).
    AccessToken,
}

/// The `typ` of an RFC 9068 access token.
pub(super) const AT_JWT: &str = "at+jwt";

/// A private key, parsed once, with its encoded JOSE headers.
pub struct Signer {
    kid: Kid,
    header: String,
    access_token_header: String,
    key_pair: ParsedKeyPair,
    rng: SystemRandom,
}

/// Signing failed. This is an error of this machine, not of the request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("signing failed")]
pub struct SignError;

impl std::fmt::Debug for Signer {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Signer").field("kid", &self.kid).finish_non_exhaustive()
    }
}

impl Signer {
    /// Parses a PKCS#8 private key.
    ///
    /// # Errors
    /// When it is not a key for this algorithm.
    pub fn parse(alg: SigningAlg, kid: Kid, pkcs8: &[u8]) -> Result<Self, KeyError> {
        let key_pair = match alg {
            SigningAlg::Es256 => ParsedKeyPair::Ec(
                EcdsaKeyPair::from_pkcs8(&ECDSA_P256_SHA256_FIXED_SIGNING, pkcs8).map_err(|_| KeyError)?,
            ),
            SigningAlg::Rs256 => ParsedKeyPair::Rsa(RsaKeyPair::from_pkcs8(pkcs8).map_err(|_| KeyError)?),
            SigningAlg::EdDsa => ParsedKeyPair::Ed(Ed25519KeyPair::from_pkcs8(pkcs8).map_err(|_| KeyError)?),
        };
        // A key ID contains no character that JSON escapes.
        let header = BASE64_URL_SAFE_NO_PAD.encode(format!(r#"{{"kid":"{kid}","alg":"{}"}}"#, alg.name()));
        let header_json = format!(r#"{{"kid":"{kid}","alg":"{}","typ":"{AT_JWT}"}}"#, alg.name());
        let access_token_header = BASE64_URL_SAFE_NO_PAD.encode(header_json);
        Ok(Self { kid, header, access_token_header, key_pair, rng: SystemRandom::new() })
    }

    /// Returns the key ID.
    #[must_use]
    pub const fn kid(&self) -> &Kid {
        &self.kid
    }

    /// Returns the signing algorithm.
    #[must_use]
    pub const fn alg(&self) -> SigningAlg {
        match self.key_pair {
            ParsedKeyPair::Ec(_) => SigningAlg::Es256,
            ParsedKeyPair::Rsa(_) => SigningAlg::Rs256,
            ParsedKeyPair::Ed(_) => SigningAlg::EdDsa,
        }
    }

    fn header(&self, typ: JwtType) -> &str {
        match typ {
            JwtType::Absent => &self.header,
            JwtType::AccessToken => &self.access_token_header,
        }
    }

    /// Returns the length of the token that [`Self::sign_typed_jwt`] produces for claims of this length.
    #[must_use]
    pub fn jwt_len(&self, typ: JwtType, claims: usize) -> usize {
        self.header(typ).len() + 1 + encoded_len(claims) + 1 + self.signature_len()
    }

    /// Returns the length of an encoded signature.
    fn signature_len(&self) -> usize {
        encoded_len(match &self.key_pair {
            ParsedKeyPair::Ec(_) | ParsedKeyPair::Ed(_) => SHORT_SIGNATURE_LEN,
            ParsedKeyPair::Rsa(pair) => pair.public_modulus_len(),
        })
    }

    /// Signs the claims as a compact JWS with the header `{"kid":…,"alg":…}`.
    ///
    /// # Errors
    /// When the cryptographic operation fails.
    pub fn sign_jwt(&self, claims_json: &[u8]) -> Result<String, SignError> {
        self.sign_typed_jwt(JwtType::Absent, claims_json)
    }

    /// Signs the claims as a compact JWS with the given `typ` in its header.
    ///
    /// # Errors
    /// When the cryptographic operation fails.
    pub fn sign_typed_jwt(&self, typ: JwtType, claims_json: &[u8]) -> Result<String, SignError> {
        self.sign_with_header(self.header(typ), claims_json)
    }

    /// Signs the claims with a custom `typ`, so that the result is never mistaken for an access token.
    pub(crate) fn sign_with_typ(&self, typ: &str, claims_json: &[u8]) -> Result<String, SignError> {
        let header = format!(r#"{{"kid":"{}","alg":"{}","typ":"{typ}"}}"#, self.kid, self.alg().name());
        self.sign_with_header(&BASE64_URL_SAFE_NO_PAD.encode(header), claims_json)
    }

    /// Signs the claims with the given encoded header.
    pub(super) fn sign_with_header(&self, header: &str, claims_json: &[u8]) -> Result<String, SignError> {
        self.sign(header, &RSA_PKCS1_SHA256, claims_json)
    }

    /// Signs the claims with another algorithm of this RSA key and the matching encoded header.
    pub(super) fn sign_with_alg(&self, alg: IdTokenAlg, header: &str, claims_json: &[u8]) -> Result<String, SignError> {
        let encoding: &'static dyn RsaEncoding = match alg {
            IdTokenAlg::Rs384 => &RSA_PKCS1_SHA384,
            IdTokenAlg::Rs512 => &RSA_PKCS1_SHA512,
            IdTokenAlg::Ps256 => &RSA_PSS_SHA256,
            IdTokenAlg::Ps384 => &RSA_PSS_SHA384,
            IdTokenAlg::Ps512 => &RSA_PSS_SHA512,
            _ => return Err(SignError),
        };
        self.sign(header, encoding, claims_json)
    }

    fn sign(&self, header: &str, encoding: &'static dyn RsaEncoding, claims_json: &[u8]) -> Result<String, SignError> {
        let mut token = String::with_capacity(header.len() + 2 + encoded_len(claims_json.len()) + self.signature_len());
        token.push_str(header);
        token.push('.');
        BASE64_URL_SAFE_NO_PAD.encode_string(claims_json, &mut token);
        let mut rsa = Vec::new();
        let (ec, ed);
        let signature = match &self.key_pair {
            ParsedKeyPair::Ec(pair) => {
                let signed = pair.sign(&self.rng, token.as_bytes()).map_err(|_| SignError)?;
                ec = <[u8; SHORT_SIGNATURE_LEN]>::try_from(signed.as_ref()).map(with_low_s).map_err(|_| SignError)?;
                ec.as_slice()
            }
            ParsedKeyPair::Rsa(pair) => {
                rsa.resize(pair.public_modulus_len(), 0);
                pair.sign(encoding, &self.rng, token.as_bytes(), &mut rsa).map_err(|_| SignError)?;
                rsa.as_slice()
            }
            ParsedKeyPair::Ed(pair) => {
                ed = pair.try_sign(token.as_bytes()).map_err(|_| SignError)?;
                ed.as_ref()
            }
        };
        token.push('.');
        BASE64_URL_SAFE_NO_PAD.encode_string(signature, &mut token);
        Ok(token)
    }
}

fn with_low_s(mut signature: [u8; SHORT_SIGNATURE_LEN]) -> [u8; SHORT_SIGNATURE_LEN] {
    low_s::normalise(&mut signature);
    signature
}

/// Returns the length of `bytes` bytes in unpadded base64.
pub(super) const fn encoded_len(bytes: usize) -> usize {
    (bytes * 4).div_ceil(3)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tokens::keys::generate;

    #[test]
    fn header_has_only_kid_and_alg_and_the_length_is_predicted() {
        for (alg, header) in
            [(SigningAlg::Es256, r#"{"kid":"k1","alg":"ES256"}"#), (SigningAlg::Rs256, r#"{"kid":"k1","alg":"RS256"}"#)]
        {
            let kid = Kid::parse("k1").unwrap();
            let key = generate(alg, kid.clone()).unwrap();
            let signer = Signer::parse(alg, kid, &key.private_key).unwrap();
            for claims in ["{}", r#"{"a":1}"#, r#"{"a":12}"#, r#"{"a":123}"#] {
                let token = signer.sign_jwt(claims.as_bytes()).unwrap();
                let parts: Vec<&str> = token.split('.').collect();
                assert_eq!(BASE64_URL_SAFE_NO_PAD.decode(parts[0]).unwrap(), header.as_bytes());
                assert_eq!(BASE64_URL_SAFE_NO_PAD.decode(parts[1]).unwrap(), claims.as_bytes());
                assert_eq!(token.len(), signer.jwt_len(JwtType::Absent, claims.len()));
                let typed_jwt = signer.sign_typed_jwt(JwtType::AccessToken, claims.as_bytes()).unwrap();
                assert_eq!(typed_jwt.len(), signer.jwt_len(JwtType::AccessToken, claims.len()));
            }
        }
    }

    #[test]
    fn key_of_another_algorithm_is_rejected() {
        let kid = Kid::parse("k1").unwrap();
        let key = generate(SigningAlg::Es256, kid.clone()).unwrap();
        assert!(Signer::parse(SigningAlg::Rs256, kid, &key.private_key).is_err());
    }
}
