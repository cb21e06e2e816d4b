//! A passkey, together with the browser's part of the WebAuthn ceremonies.

use aws_lc_rs::digest::{SHA256, digest};
use aws_lc_rs::rand::{SystemRandom, fill};
use aws_lc_rs::rsa::KeySize;
use aws_lc_rs::signature::{
    ECDSA_P256_SHA256_ASN1_SIGNING, EcdsaKeyPair, Ed25519KeyPair, KeyPair as _, RSA_PKCS1_SHA256, RsaKeyPair,
};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use coset::cbor::{Value, ser};
use serde_json::json;

/// The signature algorithm of a passkey.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PasskeyAlgorithm {
    /// ECDSA on P-256 with SHA-256.
    Es256,
    /// Ed25519.
    EdDsa,
    /// RSA PKCS #1 v1.5 with SHA-256.
    Rs256,
}

#[derive(Debug)]
enum PasskeyKeyPair {
    Es256(EcdsaKeyPair),
    EdDsa(Ed25519KeyPair),
    Rs256(RsaKeyPair),
}

/// A passkey. Tests change its fields to check how its next response is handled.
#[derive(Debug)]
pub struct Passkey {
    /// The origin that the browser reports.
    pub origin: String,
    /// The relying party ID that the authenticator signs for.
    pub rp_id: String,
    /// The flags in the authenticator data.
    pub flags: u8,
    /// The signature counter, which increases with each signature.
    pub counter: u32,
    /// The credential ID.
    pub id: Vec<u8>,
    /// The user handle of the passkey's owner.
    pub user_handle: Vec<u8>,
    key: PasskeyKeyPair,
}

fn to_cbor(value: &Value) -> Vec<u8> {
    let mut bytes = Vec::new();
    ser::into_writer(value, &mut bytes).unwrap();
    bytes
}

impl Passkey {
    /// The flag for user presence: the user touched the authenticator.
    pub const USER_PRESENT: u8 = 0x01;
    /// The flag for user verification: the authenticator verified the user.
    pub const USER_VERIFIED: u8 = 0x04;
    /// The flag for backup eligibility: the passkey may be copied to other devices.
    pub const BACKUP_ELIGIBLE: u8 = 0x08;

    /// Creates a passkey that performs user verification, in a browser at the given origin.
    #[must_use]
    pub fn new(origin: &str, algorithm: PasskeyAlgorithm) -> Self {
        let key = match algorithm {
            PasskeyAlgorithm::Es256 => {
                PasskeyKeyPair::Es256(EcdsaKeyPair::generate(&ECDSA_P256_SHA256_ASN1_SIGNING).unwrap())
            }
            PasskeyAlgorithm::EdDsa => PasskeyKeyPair::EdDsa(Ed25519KeyPair::generate().unwrap()),
            PasskeyAlgorithm::Rs256 => PasskeyKeyPair::Rs256(RsaKeyPair::generate(KeySize::Rsa2048).unwrap()),
        };
        let mut id = vec![0; 20];
        fill(&mut id).unwrap();
        let origin = origin.trim_end_matches('/').to_owned();
        let rp_id = origin.split(':').nth(1).unwrap().trim_start_matches('/').to_owned();
        Self {
            origin,
            rp_id,
            flags: Self::USER_PRESENT | Self::USER_VERIFIED,
            counter: 0,
            id,
            user_handle: Vec::new(),
            key,
        }
    }

    fn client_data(&self, kind: &str, challenge: &str) -> Vec<u8> {
        json!({ "type": kind, "challenge": challenge, "origin": self.origin }).to_string().into_bytes()
    }

    fn authenticator_data(&self, flags: u8) -> Vec<u8> {
        [digest(&SHA256, self.rp_id.as_bytes()).as_ref(), &[flags], &self.counter.to_be_bytes()].concat()
    }

    /// Returns the public key in COSE format, with the labels of RFC 9053 and RFC 8230.
    #[must_use]
    pub fn cose_key(&self) -> Vec<u8> {
        let cbor_bytes = |slice: &[u8]| Value::Bytes(slice.to_vec());
        let (kind, algorithm, rest) = match &self.key {
            PasskeyKeyPair::Es256(key) => {
                let point = key.public_key().as_ref();
                (2, -7, vec![Value::from(1), cbor_bytes(&point[1..33]), cbor_bytes(&point[33..])])
            }
            PasskeyKeyPair::EdDsa(key) => (1, -8, vec![Value::from(6), cbor_bytes(key.public_key().as_ref())]),
            PasskeyKeyPair::Rs256(key) => {
                let n = key.public_key().modulus();
                let e = key.public_key().exponent();
                (
                    3,
                    -257,
                    vec![
                        cbor_bytes(n.big_endian_without_leading_zero()),
                        cbor_bytes(e.big_endian_without_leading_zero()),
                    ],
                )
            }
        };
        let head = [(1, Value::from(kind)), (3, Value::from(algorithm))];
        let entries = head.into_iter().chain([-1, -2, -3].into_iter().zip(rest));
        to_cbor(&Value::Map(entries.map(|(label, value)| (Value::from(label), value)).collect()))
    }

    /// Registers the passkey, and returns `clientDataJSON` and `attestationObject`.
    #[must_use]
    pub fn create(&self, challenge: &str) -> [Vec<u8>; 2] {
        let length = u16::try_from(self.id.len()).unwrap().to_be_bytes();
        let data =
            [&self.authenticator_data(self.flags | 0x40)[..], &[0; 16], &length, &self.id, &self.cose_key()].concat();
        let object = [("fmt", Value::from("none")), ("attStmt", Value::Map(Vec::new())), ("authData", data.into())];
        let object = Value::Map(object.into_iter().map(|(name, value)| (Value::from(name), value)).collect());
        [self.client_data("webauthn.create", challenge), to_cbor(&object)]
    }

    /// Signs a challenge, and returns `clientDataJSON`, `authenticatorData` and the signature.
    pub fn get(&mut self, challenge: &str) -> [Vec<u8>; 3] {
        self.counter += 1;
        let client_data = self.client_data("webauthn.get", challenge);
        let data = self.authenticator_data(self.flags);
        let message = [&data[..], digest(&SHA256, &client_data).as_ref()].concat();
        let signature = match &self.key {
            PasskeyKeyPair::Es256(key) => key.sign(&SystemRandom::new(), &message).unwrap().as_ref().to_vec(),
            PasskeyKeyPair::EdDsa(key) => key.sign(&message).as_ref().to_vec(),
            PasskeyKeyPair::Rs256(key) => {
                let mut signature = vec![0; key.public_modulus_len()];
                key.sign(&RSA_PKCS1_SHA256, &SystemRandom::new(), &message, &mut signature).unwrap();
                signature
            }
        };
        [client_data, data, signature]
    }

    /// Returns the fields that the page's script would add to its form.
    pub fn respond_to_page(&mut self, html: &str) -> Vec<(&'static str, String)> {
        let (_, rest) = html.split_once("data-passkey=\"").unwrap();
        let options = rest.split_once('"').unwrap().0.replace("&#34;", "\"");
        let options: serde_json::Value = serde_json::from_str(&options).unwrap();
        let challenge = options["challenge"].as_str().unwrap();
        let fields: Vec<_> = if let Some(user) = options["user"]["id"].as_str() {
            self.user_handle = BASE64_URL_SAFE_NO_PAD.decode(user).unwrap();
            ["client_data", "attestation"].into_iter().zip(self.create(challenge)).collect()
        } else {
            let credential_fields = [("credential", self.id.clone()), ("user_handle", self.user_handle.clone())];
            ["client_data", "authenticator_data", "signature"]
                .into_iter()
                .zip(self.get(challenge))
                .chain(credential_fields)
                .collect()
        };
        fields.into_iter().map(|(name, value)| (name, BASE64_URL_SAFE_NO_PAD.encode(value))).collect()
    }
}
