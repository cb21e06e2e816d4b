//! Public keys that clients register, and signature verification with them.

use aws_lc_rs::signature::{
    ECDSA_P256_SHA256_FIXED, ECDSA_P384_SHA384_FIXED, ECDSA_P521_SHA512_FIXED, ED25519, ParsedPublicKey,
    RSA_PKCS1_2048_8192_SHA256, RSA_PKCS1_2048_8192_SHA384, RSA_PKCS1_2048_8192_SHA512, RSA_PSS_2048_8192_SHA256,
    RSA_PSS_2048_8192_SHA384, RSA_PSS_2048_8192_SHA512, RsaParameters, RsaPublicKeyComponents, UnparsedPublicKey,
    VerificationAlgorithm,
};
use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde_json::{Map, Value, json};
use x509_parser::prelude::{FromDer, SubjectPublicKeyInfo};
use x509_parser::public_key::PublicKey as X509PublicKey;

use super::field_enums::AssertionAlg;

/// Accepted size of an RSA modulus: 2048 to 8192 bits. Smaller keys are too weak, and larger ones could be used to
/// waste CPU time.
const MODULUS_BYTES: std::ops::RangeInclusive<usize> = 256..=1024;
/// Maximum size of an RSA exponent. 65537 takes three bytes.
const MAX_EXPONENT_BYTES: usize = 4;
/// The object ID of Ed25519 keys (RFC 8410).
const ED25519_OID: &str = "1.3.101.112";
/// The first byte of an uncompressed point (SEC 1, §2.3.3).
const UNCOMPRESSED_PREFIX: u8 = 4;

/// An elliptic curve.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Curve {
    P256,
    P384,
    P521,
}

impl Curve {
    /// Each curve with its JWK name, its object ID in a certificate, and the size of a coordinate in bytes.
    const ALL: [(Self, &'static str, &'static str, usize); 3] = [
        (Self::P256, "P-256", "1.2.840.10045.3.1.7", 32),
        (Self::P384, "P-384", "1.3.132.0.34", 48),
        (Self::P521, "P-521", "1.3.132.0.35", 66),
    ];

    fn verification(self) -> &'static dyn VerificationAlgorithm {
        match self {
            Self::P256 => &ECDSA_P256_SHA256_FIXED,
            Self::P384 => &ECDSA_P384_SHA384_FIXED,
            Self::P521 => &ECDSA_P521_SHA512_FIXED,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum PublicKey {
    Rsa {
        modulus: Vec<u8>,
        exponent: Vec<u8>,
    },
    /// The point is uncompressed.
    Ec(Curve, Vec<u8>),
    Ed25519(Vec<u8>),
}

/// An error from parsing a public key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum PublicKeyError {
    #[error("a key is neither RSA nor on P-256, P-384, P-521 or Ed25519")]
    UnsupportedType,
    #[error("an RSA key must have 2048 to 8192 bits")]
    UnsupportedSize,
    #[error("a key's parameters are malformed")]
    Malformed,
}

fn decode_member(key: &Map<String, Value>, member: &str) -> Result<Vec<u8>, PublicKeyError> {
    let text = key.get(member).and_then(Value::as_str).ok_or(PublicKeyError::Malformed)?;
    BASE64_URL_SAFE_NO_PAD.decode(text.trim_end_matches('=')).map_err(|_| PublicKeyError::Malformed)
}

/// Removes the leading zero bytes that some implementations add.
fn strip_leading_zeros(bytes: &[u8]) -> Vec<u8> {
    bytes.iter().copied().skip_while(|byte| *byte == 0).collect()
}

impl PublicKey {
    /// Parses a JSON Web Key (RFC 7518 §6).
    pub(super) fn from_jwk(key: &Map<String, Value>) -> Result<Self, PublicKeyError> {
        let string_member = |member| key.get(member).and_then(Value::as_str);
        let parsed = match (string_member("kty"), string_member("crv")) {
            (Some("RSA"), _) => Self::Rsa {
                modulus: strip_leading_zeros(&decode_member(key, "n")?),
                exponent: strip_leading_zeros(&decode_member(key, "e")?),
            },
            (Some("EC"), Some(name)) => {
                let (curve, .., length) =
                    Curve::ALL.into_iter().find(|curve| curve.1 == name).ok_or(PublicKeyError::UnsupportedType)?;
                let mut point = vec![UNCOMPRESSED_PREFIX];
                for member in ["x", "y"] {
                    let coordinate = strip_leading_zeros(&decode_member(key, member)?);
                    let missing = length.checked_sub(coordinate.len()).ok_or(PublicKeyError::Malformed)?;
                    point.extend(std::iter::repeat_n(0, missing).chain(coordinate));
                }
                Self::Ec(curve, point)
            }
            (Some("OKP"), Some("Ed25519")) => Self::Ed25519(decode_member(key, "x")?),
            _ => return Err(PublicKeyError::UnsupportedType),
        };
        parsed.validate()
    }

    /// Extracts the key from a certificate's `SubjectPublicKeyInfo`.
    pub(super) fn from_spki(info: &SubjectPublicKeyInfo<'_>) -> Result<Self, PublicKeyError> {
        let algorithm = info.algorithm.algorithm.to_id_string();
        let parsed = match info.parsed() {
            Ok(X509PublicKey::RSA(key)) => {
                Self::Rsa { modulus: strip_leading_zeros(key.modulus), exponent: strip_leading_zeros(key.exponent) }
            }
            Ok(X509PublicKey::EC(point)) => {
                let curve_oid = info.algorithm.parameters.as_ref().and_then(|curve_oid| curve_oid.as_oid().ok());
                let curve_oid = curve_oid.ok_or(PublicKeyError::UnsupportedType)?.to_id_string();
                let (curve, ..) =
                    Curve::ALL.into_iter().find(|curve| curve.2 == curve_oid).ok_or(PublicKeyError::UnsupportedType)?;
                Self::Ec(curve, point.data().to_vec())
            }
            _ if algorithm == ED25519_OID => Self::Ed25519(info.subject_public_key.data.to_vec()),
            _ => return Err(PublicKeyError::UnsupportedType),
        };
        parsed.validate()
    }

    /// Parses a `SubjectPublicKeyInfo` in DER, as `openssl pkey -pubout` writes it.
    pub(super) fn from_der(der: &[u8]) -> Result<Self, PublicKeyError> {
        match SubjectPublicKeyInfo::from_der(der) {
            Ok(([], info)) => Self::from_spki(&info),
            _ => Err(PublicKeyError::Malformed),
        }
    }

    fn validate(self) -> Result<Self, PublicKeyError> {
        match &self {
            Self::Rsa { modulus, exponent } => {
                if !MODULUS_BYTES.contains(&modulus.len()) {
                    return Err(PublicKeyError::UnsupportedSize);
                }
                let is_odd = |number: &[u8]| number.last().is_some_and(|last| last % 2 == 1);
                let usable = is_odd(modulus)
                    && is_odd(exponent)
                    && exponent.len() <= MAX_EXPONENT_BYTES
                    && exponent.as_slice() != [1];
                usable.then_some(()).ok_or(PublicKeyError::Malformed)?;
            }
            Self::Ec(curve, point) => {
                ParsedPublicKey::new(curve.verification(), point).map_err(|_| PublicKeyError::Malformed)?;
            }
            Self::Ed25519(point) => {
                ParsedPublicKey::new(&ED25519, point).map_err(|_| PublicKeyError::Malformed)?;
            }
        }
        Ok(self)
    }

    /// Converts the key to a JSON Web Key.
    pub(super) fn to_jwk(&self) -> Value {
        let encode_base64 = |bytes: &[u8]| BASE64_URL_SAFE_NO_PAD.encode(bytes);
        match self {
            Self::Rsa { modulus, exponent } => {
                json!({"kty": "RSA", "n": encode_base64(modulus), "e": encode_base64(exponent)})
            }
            Self::Ec(curve, point) => {
                let name =
                    Curve::ALL.iter().find(|candidate| candidate.0 == *curve).map_or("", |candidate| candidate.1);
                let (x, y) = point.get(1..).unwrap_or_default().split_at(point.len() / 2);
                json!({"kty": "EC", "crv": name, "x": encode_base64(x), "y": encode_base64(y)})
            }
            Self::Ed25519(point) => json!({"kty": "OKP", "crv": "Ed25519", "x": encode_base64(point)}),
        }
    }

    /// Whether keys of this type can be used with the algorithm.
    pub(super) fn supports_alg(&self, alg: AssertionAlg) -> bool {
        match self {
            Self::Rsa { .. } => rsa_parameters(alg).is_some(),
            Self::Ec(curve, _) => matches!(
                (curve, alg),
                (Curve::P256, AssertionAlg::Es256)
                    | (Curve::P384, AssertionAlg::Es384)
                    | (Curve::P521, AssertionAlg::Es512)
            ),
            Self::Ed25519(_) => matches!(alg, AssertionAlg::EdDsa | AssertionAlg::Ed25519),
        }
    }

    /// Whether `signature` is this key's signature of the message with the algorithm.
    pub(super) fn verify(&self, alg: AssertionAlg, message: &[u8], signature: &[u8]) -> bool {
        if !self.supports_alg(alg) {
            return false;
        }
        match self {
            Self::Rsa { modulus: n, exponent: e } => rsa_parameters(alg).is_some_and(|parameters| {
                RsaPublicKeyComponents { n, e }.verify(parameters, message, signature).is_ok()
            }),
            Self::Ec(curve, point) => {
                UnparsedPublicKey::new(curve.verification(), point).verify(message, signature).is_ok()
            }
            Self::Ed25519(point) => UnparsedPublicKey::new(&ED25519, point).verify(message, signature).is_ok(),
        }
    }
}

fn rsa_parameters(alg: AssertionAlg) -> Option<&'static RsaParameters> {
    Some(match alg {
        AssertionAlg::Rs256 => &RSA_PKCS1_2048_8192_SHA256,
        AssertionAlg::Rs384 => &RSA_PKCS1_2048_8192_SHA384,
        AssertionAlg::Rs512 => &RSA_PKCS1_2048_8192_SHA512,
        AssertionAlg::Ps256 => &RSA_PSS_2048_8192_SHA256,
        AssertionAlg::Ps384 => &RSA_PSS_2048_8192_SHA384,
        AssertionAlg::Ps512 => &RSA_PSS_2048_8192_SHA512,
        _ => return None,
    })
}
