//! Verifies a browser's passkey responses (Web Authentication, level 3, §7.1 and §7.2). The functions are pure.
//!
//! No attestation statement is requested or checked, so any authenticator is accepted.

use aws_lc_rs::digest::{SHA256, digest};
use coset::cbor::{Value, de};
use serde::Deserialize;

use super::cose::PublicKey;
use super::record::Passkey;
use super::relying_party::RelyingParty;
use crate::ids::UserId;

/// Maximum length of a credential ID in bytes (§7.1).
const MAX_CREDENTIAL_ID_LEN: usize = 1023;
/// Maximum length of a key in bytes: an RSA key of 8192 bits with its labels.
const MAX_KEY_LEN: usize = 1100;
/// Maximum CBOR nesting depth. The certificates of an attestation are at the third level.
const MAX_DEPTH: usize = 8;

// The flags of authenticator data (§6.1).
const USER_PRESENT: u8 = 0x01;
const USER_VERIFIED: u8 = 0x04;
const BACKUP_ELIGIBLE: u8 = 0x08;
const BACKED_UP: u8 = 0x10;
const HAS_CREDENTIAL: u8 = 0x40;

/// A browser's response after creating a passkey.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Attestation {
    /// `clientDataJSON`.
    pub client_data: Vec<u8>,
    /// `attestationObject`.
    pub object: Vec<u8>,
}

/// A browser's response after a passkey has signed a challenge.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Assertion {
    /// The credential ID.
    pub id: Vec<u8>,
    /// `clientDataJSON`.
    pub client_data: Vec<u8>,
    /// `authenticatorData`: the hash of the relying party ID, the flags and the signature counter.
    pub authenticator_data: Vec<u8>,
    /// The signature over the authenticator data and the hash of the client data.
    pub signature: Vec<u8>,
    /// `userHandle`: the ID of the passkey's user; empty if the authenticator does not store it.
    pub user_handle: Vec<u8>,
}

/// The reason why a passkey response is rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PasskeyError {
    /// The response cannot be parsed, or belongs to another kind of request.
    #[error("the passkey response is malformed")]
    Malformed,
    /// The response was made for another site, or for a Woad page framed by another site.
    #[error("the passkey response is for another origin or relying party")]
    WrongOrigin,
    /// The authenticator did not detect user presence.
    #[error("the authenticator did not detect user presence")]
    UserNotPresent,
    /// The key's algorithm is not among [`ALGORITHMS`](super::ALGORITHMS).
    #[error("the key is not supported")]
    UnsupportedKey,
    /// The response is not signed by the passkey.
    #[error("the signature is invalid")]
    InvalidSignature,
    /// The challenge was not issued to this browser, has expired, or was already used.
    #[error("the challenge is unknown, already used or expired")]
    InvalidChallenge,
    /// The user has no such passkey.
    #[error("the passkey is unknown")]
    UnknownCredential,
    /// The passkey was used without a password, but did not verify the user, or was added only as a second factor.
    #[error("the passkey cannot be used without a password")]
    PasswordlessNotAllowed,
}

/// The content of a valid response.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct AuthenticatorResponse {
    /// The challenge in base64url. The caller has to check it.
    pub(super) challenge: String,
    /// Whether the authenticator verified the user by PIN, fingerprint or face.
    pub(super) user_verified: bool,
    pub(super) backup_eligible: bool,
    pub(super) counter: u32,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct ClientData {
    #[serde(rename = "type")]
    kind: String,
    challenge: String,
    origin: String,
    #[serde(default)]
    cross_origin: bool,
    top_origin: Option<String>,
}

/// Verifies the parts that attestations and assertions have in common. Also returns the flags, and the authenticator
/// data that follows the counter.
fn verify_common<'a>(
    kind: &str,
    origin: &str,
    rp_id: &str,
    client_data: &[u8],
    data: &'a [u8],
) -> Result<(AuthenticatorResponse, u8, &'a [u8]), PasskeyError> {
    let client: ClientData = serde_json::from_slice(client_data).map_err(|_| PasskeyError::Malformed)?;
    let (rp_hash, rest) = data.split_first_chunk::<32>().ok_or(PasskeyError::Malformed)?;
    let (&[flags, a, b, c, d], rest) = rest.split_first_chunk::<5>().ok_or(PasskeyError::Malformed)?;
    if client.kind != kind || flags & (BACKUP_ELIGIBLE | BACKED_UP) == BACKED_UP {
        return Err(PasskeyError::Malformed);
    }
    let is_framed = client.cross_origin || client.top_origin.is_some();
    if client.origin != origin || is_framed || rp_hash != digest(&SHA256, rp_id.as_bytes()).as_ref() {
        return Err(PasskeyError::WrongOrigin);
    }
    if flags & USER_PRESENT == 0 {
        return Err(PasskeyError::UserNotPresent);
    }
    let authenticator_response = AuthenticatorResponse {
        challenge: client.challenge,
        user_verified: flags & USER_VERIFIED != 0,
        backup_eligible: flags & BACKUP_ELIGIBLE != 0,
        counter: u32::from_be_bytes([a, b, c, d]),
    };
    Ok((authenticator_response, flags, rest))
}

/// Reads the first CBOR value in `bytes`, and also returns the bytes that it occupies.
fn read_cbor_value(bytes: &[u8]) -> Option<(Value, &[u8])> {
    let mut rest = bytes;
    let value = de::from_reader_with_recursion_limit(&mut rest, MAX_DEPTH).ok()?;
    Some((value, bytes.get(..bytes.len() - rest.len())?))
}

/// Parses the credential ID and the key that follow the counter (§6.5.1). Extensions may follow them.
fn parse_credential(data: &[u8]) -> Option<(&[u8], &[u8])> {
    let (_aaguid, rest) = data.split_first_chunk::<16>()?;
    let (length, rest) = rest.split_first_chunk::<2>()?;
    let (id, rest) = rest.split_at_checked(usize::from(u16::from_be_bytes(*length)))?;
    let (_, key) = read_cbor_value(rest)?;
    ((1..=MAX_CREDENTIAL_ID_LEN).contains(&id.len()) && key.len() <= MAX_KEY_LEN).then_some((id, key))
}

impl Attestation {
    /// Verifies the registration response, and returns its content and the new passkey.
    pub(super) fn verify(&self, party: &RelyingParty) -> Result<(AuthenticatorResponse, Passkey), PasskeyError> {
        let (object, _) = read_cbor_value(&self.object).ok_or(PasskeyError::Malformed)?;
        let entry =
            object.as_map().and_then(|entries| entries.iter().find(|(name, _)| name.as_text() == Some("authData")));
        let data = entry.and_then(|(_, data)| data.as_bytes()).ok_or(PasskeyError::Malformed)?;
        let (authenticator_response, flags, rest) =
            verify_common("webauthn.create", &party.origin, &party.id, &self.client_data, data)?;
        let (id, key) =
            parse_credential(rest).filter(|_| flags & HAS_CREDENTIAL != 0).ok_or(PasskeyError::Malformed)?;
        PublicKey::parse(key).ok_or(PasskeyError::UnsupportedKey)?;
        let passkey = Passkey {
            id: id.to_vec(),
            key: key.to_vec(),
            rp_id: party.id.clone(),
            counter: authenticator_response.counter,
            backup_eligible: authenticator_response.backup_eligible,
            ..Passkey::default()
        };
        Ok((authenticator_response, passkey))
    }
}

impl Assertion {
    /// Returns the user ID from the user handle, unverified. Passkeys that were created for Keycloak hold the ID as
    /// text.
    pub(crate) fn user_id(&self) -> Option<UserId> {
        let bytes = <[u8; 16]>::try_from(self.user_handle.as_slice()).ok().map(UserId);
        bytes.or_else(|| UserId::parse(std::str::from_utf8(&self.user_handle).ok()?).ok())
    }

    /// Verifies that this passkey signed the assertion, and returns the assertion's content.
    pub(super) fn verify(
        &self,
        party: &RelyingParty,
        passkey: &Passkey,
    ) -> Result<AuthenticatorResponse, PasskeyError> {
        let (authenticator_response, ..) =
            verify_common("webauthn.get", &party.origin, &passkey.rp_id, &self.client_data, &self.authenticator_data)?;
        let key = PublicKey::parse(&passkey.key).ok_or(PasskeyError::UnsupportedKey)?;
        let message = [self.authenticator_data.as_slice(), digest(&SHA256, &self.client_data).as_ref()].concat();
        if key.verify_signature(&message, &self.signature) {
            Ok(authenticator_response)
        } else {
            Err(PasskeyError::InvalidSignature)
        }
    }
}
