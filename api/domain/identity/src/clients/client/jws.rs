//! JSON Web Signatures (RFC 7515) that clients make: assertions, request objects and proofs of possession.

use aws_lc_rs::digest::{SHA256, digest};
use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde::de::{Error as _, IgnoredAny};
use serde::{Deserialize, Deserializer};
use serde_json::{Map, Value};

use super::key_set::{self, KeySet};
use super::kinds::AssertionAlg;
use super::public_key::PublicKey;

/// Why a text can't be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum JwsFault {
    /// It has not three parts, or its header is none, or that of another type of token.
    Malformed,
    /// Its header names an algorithm that is not served, `none` for example.
    Algorithm,
}

#[derive(Deserialize)]
struct Header {
    alg: String,
    #[serde(default)]
    kid: Option<String>,
    #[serde(default)]
    typ: Option<String>,
    #[serde(default)]
    jwk: Option<Box<Map<String, Value>>>,
    /// Asks to read the token in another way than it was signed.
    #[serde(default)]
    crit: Option<IgnoredAny>,
}

/// A signature that can be read. It proves nothing yet.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Jws {
    /// Header and claims, as they were signed.
    signed: String,
    signature: Vec<u8>,
    alg: AssertionAlg,
    kid: Option<String>,
    jwk: Option<Box<Map<String, Value>>>,
}

impl Jws {
    /// Reads one whose `typ` is among `types`, where the empty text stands for none. Returns its claims as JSON, too.
    pub(crate) fn parse(text: &str, types: &[&str]) -> Result<(Self, Vec<u8>), JwsFault> {
        let malformed = JwsFault::Malformed;
        let (signed, signature) = text.rsplit_once('.').ok_or(malformed)?;
        let (header, claims) = signed.split_once('.').ok_or(malformed)?;
        let decode = |part: &str| BASE64_URL_SAFE_NO_PAD.decode(part).map_err(|_| malformed);
        let header: Header = serde_json::from_slice(&decode(header)?).map_err(|_| malformed)?;
        let kind = header.typ.as_deref().unwrap_or_default();
        if header.crit.is_some() || !types.iter().any(|known| known.eq_ignore_ascii_case(kind)) {
            return Err(malformed);
        }
        let alg = AssertionAlg::by_name(&header.alg).ok_or(JwsFault::Algorithm)?;
        let (claims, signature) = (decode(claims)?, decode(signature)?);
        Ok((Self { signed: signed.to_owned(), signature, alg, kid: header.kid, jwk: header.jwk }, claims))
    }

    pub(crate) const fn alg(&self) -> AssertionAlg {
        self.alg
    }

    /// Whether one of these keys has signed it. A key in its own header counts for nothing here.
    pub(crate) fn is_signed_by(&self, keys: &KeySet) -> bool {
        let signed = self.signed.as_bytes();
        keys.fitting(self.alg, self.kid.as_deref()).any(|key| key.has_signed(self.alg, signed, &self.signature))
    }

    /// Whether it is signed with this secret.
    pub(super) fn is_signed_with(&self, secret: &[u8]) -> bool {
        use aws_lc_rs::hmac::{HMAC_SHA256, HMAC_SHA384, HMAC_SHA512, Key, verify};
        let by = match self.alg {
            AssertionAlg::Hs256 => HMAC_SHA256,
            AssertionAlg::Hs384 => HMAC_SHA384,
            AssertionAlg::Hs512 => HMAC_SHA512,
            _ => return false,
        };
        verify(&Key::new(by, secret), self.signed.as_bytes(), &self.signature).is_ok()
    }

    /// The thumbprint (RFC 7638) of the public key in its header, if that key has signed it.
    pub(crate) fn own_key(&self) -> Option<String> {
        let jwk = self.jwk.as_ref().filter(|jwk| !key_set::is_private(jwk))?;
        let key = PublicKey::of_jwk(jwk).ok()?;
        key.has_signed(self.alg, self.signed.as_bytes(), &self.signature).then(|| thumbprint(&key))
    }
}

/// The claims of a JWT of another issuer, as JSON, if one of these keys has signed it by one of these algorithms. Its `typ` must be
/// among `types`, where the empty text stands for none. Nothing in the claims is checked.
#[must_use]
pub fn signed_claims(text: &str, types: &[&str], algorithms: &[AssertionAlg], keys: &KeySet) -> Option<Vec<u8>> {
    let (jws, claims) = Jws::parse(text, types).ok()?;
    (algorithms.contains(&jws.alg) && jws.is_signed_by(keys)).then_some(claims)
}

fn thumbprint(key: &PublicKey) -> String {
    let mut members = key.jwk();
    members.sort_all_objects();
    BASE64_URL_SAFE_NO_PAD.encode(digest(&SHA256, members.to_string().as_bytes()))
}

/// Whole seconds since 1970. Programs also write fractions (RFC 7519 §2).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct NumericDate(pub(crate) u64);

impl<'de> Deserialize<'de> for NumericDate {
    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "checked before")]
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        let number = serde_json::Number::deserialize(from)?;
        let whole = number.as_u64().or_else(|| {
            let seconds = number.as_f64().filter(|seconds| (0.0..1e15).contains(seconds))?;
            Some(seconds as u64)
        });
        whole.map(Self).ok_or_else(|| D::Error::custom("no time"))
    }
}

/// A time that may be missing, but not null.
pub(super) fn given<'de, D: Deserializer<'de>>(from: D) -> Result<Option<NumericDate>, D::Error> {
    NumericDate::deserialize(from).map(Some)
}
