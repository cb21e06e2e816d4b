//! The interface with `passkey.js`: the options that a form passes to it, and the fields that it fills in.

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{Freshness, Stored};
use serde_json::json;
use woad_http::{Form, host};
use woad_identity::factor::{self, ALGORITHMS, Assertion, Attestation, Passkey, PasskeyFault, RelyingParty};
use woad_identity::opaque::TokenHash;
use woad_identity::user::Users;

use crate::error::PageError;
use crate::pending::Onwards;
use crate::shell;
use crate::visit::Visit;

/// Whether a page offers passkeys.
pub(super) enum Passkeys {
    /// Passkeys are not offered.
    None,
    /// Passkeys are offered, with these options for the script.
    Here(String),
    /// Passkeys work only on the issuer's host name; this is the URL of the sign-in page there.
    Elsewhere(String),
}

/// The parameters of a passkey registration or authentication ceremony.
pub(super) struct Ceremony<'a> {
    /// The token of the browser that the challenge is for.
    pub(super) browser: &'a TokenHash,
    /// The user's existing passkeys, if the user is known.
    pub(super) known: &'a [Passkey],
    /// The user for whom a new passkey is created; `None` if an existing passkey is used.
    pub(super) new_for: Option<&'a Stored<Users>>,
}

impl Passkeys {
    pub(super) async fn of(
        visit: &Visit,
        ceremony: Ceremony<'_>,
        onwards: Option<&Onwards>,
    ) -> Result<Self, PageError> {
        let realm = &visit.call.realm;
        let Some(party) = RelyingParty::of(&realm.row) else { return Ok(Self::None) };
        if !is_here(visit, &party) {
            return Ok(Self::Elsewhere(party.origin + &onwards.map_or_else(|| "/login".to_owned(), Onwards::login)));
        }
        let random = visit.random()?;
        let challenge =
            visit.view(Freshness::Local, |view| factor::challenge(view, &realm.key, ceremony.browser, &random));
        let user = ceremony.new_for.map(|Stored { key, row, .. }| {
            json!({ "id": BASE64_URL_SAFE_NO_PAD.encode(key.1.0), "name": row.user_name, "displayName": row.user_name })
        });
        let known: Vec<String> = ceremony.known.iter().map(|one| BASE64_URL_SAFE_NO_PAD.encode(&one.id)).collect();
        let options = json!({
            "challenge": challenge.await?,
            "rp": { "id": party.id, "name": shell::organisation(realm) },
            "user": user,
            "algorithms": ALGORITHMS,
            "known": known,
        });
        Ok(Self::Here(options.to_string()))
    }
}

/// Returns whether the request arrived at the only host name on which passkeys work.
fn is_here(visit: &Visit, party: &RelyingParty) -> bool {
    host::host(&visit.call.parts).is_ok_and(|here| party.is_at(here.as_str()))
}

/// Returns whether the form contains an authenticator's response.
pub(super) fn is_answered(form: &Form) -> bool {
    form.has("client_data")
}

/// Decodes a base64url field. An undecodable value becomes empty, which fails every check.
fn bytes(form: &Form, name: &str) -> Vec<u8> {
    BASE64_URL_SAFE_NO_PAD.decode(form.get(name).unwrap_or_default()).unwrap_or_default()
}

pub(super) fn assertion(form: &Form) -> Assertion {
    Assertion {
        id: bytes(form, "credential"),
        client_data: bytes(form, "client_data"),
        authenticator_data: bytes(form, "authenticator_data"),
        signature: bytes(form, "signature"),
        user: bytes(form, "user_handle"),
    }
}

pub(super) fn attestation(form: &Form) -> Attestation {
    Attestation { client_data: bytes(form, "client_data"), object: bytes(form, "attestation") }
}

/// Returns the message key for a rejected passkey response.
pub(super) const fn message(fault: PasskeyFault) -> &'static str {
    match fault {
        PasskeyFault::Challenge => "shell-expired",
        PasskeyFault::NotAlone => "factor-passkey-not-alone",
        PasskeyFault::Key => "factor-passkey-key",
        PasskeyFault::Malformed
        | PasskeyFault::OtherSite
        | PasskeyFault::NotPresent
        | PasskeyFault::Signature
        | PasskeyFault::Unknown => "factor-passkey-refused",
    }
}
