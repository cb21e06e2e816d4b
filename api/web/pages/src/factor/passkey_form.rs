//! The interface with `passkey.js`: the options that a form passes to it, and the fields that it fills in.

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{Freshness, Read, StoredRecord};
use serde_json::json;
use woad_http::{Form, host};
use woad_identity::authentication::factor::{
    self, ALGORITHMS, Assertion, Attestation, Passkey, PasskeyError, RelyingParty,
};
use woad_identity::opaque_token::TokenHash;
use woad_identity::users::user::Users;

use crate::error::PageError;
use crate::layout;
use crate::page_request::PageRequest;
use crate::return_target::ReturnTarget;

/// Whether a page offers passkeys.
pub(super) enum PasskeyOffer {
    /// Passkeys are not offered.
    None,
    /// Passkeys are offered, with these options for the script.
    Available(String),
    /// Passkeys work only on the issuer's host name; this is the URL of the sign-in page there.
    OtherHost(String),
}

/// The parameters of a passkey registration or authentication ceremony.
pub(super) struct PasskeyCeremony<'a> {
    /// The token of the browser that the challenge is for.
    pub(super) browser_token: &'a TokenHash,
    /// The user's existing passkeys, if the user is known.
    pub(super) existing_passkeys: &'a [Passkey],
    /// The user for whom a new passkey is created; `None` if an existing passkey is used.
    pub(super) registering_user: Option<&'a StoredRecord<Users>>,
}

impl PasskeyOffer {
    pub(super) async fn prepare(
        page_request: &PageRequest,
        ceremony: PasskeyCeremony<'_>,
        return_target: Option<&ReturnTarget>,
    ) -> Result<Self, PageError> {
        let realm = &page_request.call.realm;
        let Some(party) = RelyingParty::from_realm(&realm.row) else { return Ok(Self::None) };
        if !is_relying_party_host(page_request, &party) {
            return Ok(Self::OtherHost(
                party.origin + &return_target.map_or_else(|| "/login".to_owned(), ReturnTarget::login_url),
            ));
        }
        let random = page_request.random()?;
        let challenge = page_request
            .view(Freshness::Local, |view| factor::issue_challenge(view, &realm.key, ceremony.browser_token, &random));
        let user = ceremony.registering_user.map(|StoredRecord { key, row, .. }| {
            json!({ "id": BASE64_URL_SAFE_NO_PAD.encode(key.1.0), "name": row.user_name, "displayName": row.user_name })
        });
        let existing: Vec<String> =
            ceremony.existing_passkeys.iter().map(|passkey| BASE64_URL_SAFE_NO_PAD.encode(&passkey.id)).collect();
        let options = json!({
            "challenge": challenge.await?,
            "rp": { "id": party.id, "name": layout::organisation_name(realm) },
            "user": user,
            "algorithms": ALGORITHMS,
            "known": existing,
        });
        Ok(Self::Available(options.to_string()))
    }
}

/// Returns whether users of this realm can have passkeys.
pub(crate) fn is_available(page_request: &PageRequest, read: &dyn Read) -> bool {
    factor::is_available(read) && RelyingParty::from_realm(&page_request.call.realm.row).is_some()
}

/// Returns the script's options for signing in with any passkey, if passkeys work on this host name. Writes nothing.
pub(crate) async fn sign_in_options(
    page_request: &PageRequest,
    browser_token: &TokenHash,
) -> Result<Option<String>, PageError> {
    let ceremony = PasskeyCeremony { browser_token, existing_passkeys: &[], registering_user: None };
    Ok(match PasskeyOffer::prepare(page_request, ceremony, None).await? {
        PasskeyOffer::Available(options) => Some(options),
        PasskeyOffer::None | PasskeyOffer::OtherHost(_) => None,
    })
}

/// Returns whether the request arrived at the only host name on which passkeys work.
pub(super) fn is_relying_party_host(page_request: &PageRequest, party: &RelyingParty) -> bool {
    host::from_parts(&page_request.call.parts).is_ok_and(|current_host| party.matches_host(current_host.as_str()))
}

/// Returns whether the form contains an authenticator's response.
pub(super) fn has_response(form: &Form) -> bool {
    form.has("client_data")
}

/// Decodes a base64url field. An undecodable value becomes empty, which fails every check.
fn decode_field(form: &Form, name: &str) -> Vec<u8> {
    BASE64_URL_SAFE_NO_PAD.decode(form.get(name).unwrap_or_default()).unwrap_or_default()
}

pub(super) fn parse_assertion(form: &Form) -> Assertion {
    Assertion {
        id: decode_field(form, "credential"),
        client_data: decode_field(form, "client_data"),
        authenticator_data: decode_field(form, "authenticator_data"),
        signature: decode_field(form, "signature"),
        user_handle: decode_field(form, "user_handle"),
    }
}

pub(super) fn parse_attestation(form: &Form) -> Attestation {
    Attestation { client_data: decode_field(form, "client_data"), object: decode_field(form, "attestation") }
}

/// Returns the message key for a rejected passkey response.
pub(super) const fn error_message_key(error: PasskeyError) -> &'static str {
    match error {
        PasskeyError::InvalidChallenge => "factor-passkey-expired",
        PasskeyError::PasswordlessNotAllowed => "factor-passkey-not-alone",
        PasskeyError::UnsupportedKey => "factor-passkey-key",
        PasskeyError::Malformed
        | PasskeyError::WrongOrigin
        | PasskeyError::UserNotPresent
        | PasskeyError::InvalidSignature
        | PasskeyError::UnknownCredential => "factor-passkey-rejected",
    }
}
