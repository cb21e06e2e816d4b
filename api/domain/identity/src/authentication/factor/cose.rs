//! The public keys of passkeys (RFC 9053, RFC 8230).

use aws_lc_rs::signature::{
    ECDSA_P256_SHA256_ASN1, ED25519, ParsedPublicKey, RSA_PKCS1_2048_8192_SHA256, RsaPublicKeyComponents,
};
use coset::cbor::Value;
use coset::iana::{self, Algorithm, EllipticCurve};
use coset::{CborSerializable as _, CoseKey, KeyType, Label, RegisteredLabelWithPrivate};

/// The supported passkey algorithms as COSE identifiers, in order of preference. Windows Hello needs RS256.
pub const ALGORITHMS: [i64; 3] = [Algorithm::ES256 as i64, Algorithm::EdDSA as i64, Algorithm::RS256 as i64];

/// A public key for one of the supported algorithms.
pub(super) enum PublicKey {
    Curve(ParsedPublicKey),
    Rsa(RsaPublicKeyComponents<Vec<u8>>),
}

impl PublicKey {
    /// Parses a COSE key. Returns `None` if it is malformed, or if its algorithm is unsupported or does not match its
    /// key type.
    pub(super) fn parse(bytes: &[u8]) -> Option<Self> {
        let key = CoseKey::from_slice(bytes).ok()?;
        let (KeyType::Assigned(kind), Some(RegisteredLabelWithPrivate::Assigned(algorithm))) = (&key.kty, &key.alg)
        else {
            return None;
        };
        let key_param =
            |label| key.params.iter().find(|(candidate, _)| *candidate == Label::Int(label)).map(|(_, value)| value);
        let bytes_param = |label| key_param(label)?.as_bytes().map(Vec::as_slice);
        let has_curve = |curve: EllipticCurve| key_param(-1) == Some(&Value::from(curve as i64));
        match (kind, algorithm) {
            (iana::KeyType::EC2, Algorithm::ES256) if has_curve(EllipticCurve::P_256) => {
                let point = [&[4], bytes_param(-2)?, bytes_param(-3)?].concat();
                ParsedPublicKey::new(&ECDSA_P256_SHA256_ASN1, point).ok().map(Self::Curve)
            }
            (iana::KeyType::OKP, Algorithm::EdDSA) if has_curve(EllipticCurve::Ed25519) => {
                ParsedPublicKey::new(&ED25519, bytes_param(-2).filter(|point| point.len() == 32)?).ok().map(Self::Curve)
            }
            (iana::KeyType::RSA, Algorithm::RS256) => {
                let n = bytes_param(-1)?.to_vec();
                let e = bytes_param(-2)?.to_vec();
                ((256..=1024).contains(&n.len()) && e == [1, 0, 1])
                    .then_some(Self::Rsa(RsaPublicKeyComponents { n, e }))
            }
            _ => None,
        }
    }

    /// Returns whether this key signed the message.
    pub(super) fn verify_signature(&self, message: &[u8], signature: &[u8]) -> bool {
        match self {
            Self::Curve(key) => key.verify_sig(message, signature).is_ok(),
            Self::Rsa(key) => key.verify(&RSA_PKCS1_2048_8192_SHA256, message, signature).is_ok(),
        }
    }
}
