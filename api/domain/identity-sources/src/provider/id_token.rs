//! Verifies a provider's ID token (OpenID Connect Core §3.1.3.7).

use serde_json::{Map, Value};
use subtle::ConstantTimeEq as _;
use woad_identity::client::{AssertionAlg, KeySet, signed_claims};
use woad_identity::session::InstituteSession;
use woad_identity::text::{self, one_line};
use woad_identity::user::{LinkedIdentity, limits};
use woad_settings::idm;

use super::departure::Departure;
use super::metadata::accepts_issuer;
use crate::claims::Claims;
use crate::source::Source;

/// The allowed clock skew between the provider and Woad, in seconds.
const LEEWAY: f64 = 60.0;

/// An error from verifying an ID token.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TokenFault {
    /// The token is not signed by one of the provider's keys with an algorithm that the settings allow.
    #[error("the ID token is not signed by a key of the provider with an algorithm listed in the algorithms setting")]
    Signature,
    /// The token comes from this unexpected issuer.
    #[error("the ID token was issued by {0}, which is neither the configured issuer nor that of a listed tenant")]
    Issuer(String),
    /// This claim is missing or invalid.
    #[error("the ID token's {0} is missing or wrong")]
    Claim(&'static str),
}

/// An identity that an upstream provider has authenticated.
#[derive(Clone, Debug)]
pub struct Vouched {
    /// The user's account at the provider.
    pub account: LinkedIdentity,
    /// The provider's claims about the user.
    pub claims: Map<String, Value>,
    /// Whether the provider verified a second factor in a way that the settings accept.
    pub two_factors: bool,
    /// All identifiers that a SAML IdP sent for the user, most persistent first. `account` is one of them. Empty for
    /// other providers.
    pub identifiers: Vec<LinkedIdentity>,
    /// The user's session at a SAML IdP.
    pub session: Option<InstituteSession>,
}

impl Vouched {
    /// Creates an identity from the user information of a provider without ID tokens, or from sample claims for a test.
    /// Returns `None` if the claims contain no valid subject.
    #[must_use]
    pub fn of_claims(source: &Source, claims: Map<String, Value>) -> Option<Self> {
        let name = if source.kind == idm::Kind::Oidc { "sub" } else { source.text(idm::ID_FROM) };
        let subject = Claims::of_json(&claims).first(name).filter(|it| is_subject(it))?.to_owned();
        let named = claims.get("iss").and_then(Value::as_str).filter(|issuer| accepts_issuer(source, issuer));
        let issuer = named.unwrap_or(source.text(idm::ISSUER)).to_owned();
        let account = LinkedIdentity { kind: LinkedIdentity::OIDC, issuer, subject, ..LinkedIdentity::default() };
        Some(Self { account, claims, two_factors: false, identifiers: Vec::new(), session: None })
    }

    /// Adds the claims from the userinfo response that the ID token lacks.
    ///
    /// # Errors
    /// When the response is about a different subject (OpenID Connect Core §5.3.2).
    pub fn add(&mut self, mut userinfo: Map<String, Value>) -> Result<(), TokenFault> {
        if userinfo.get("sub").and_then(Value::as_str) != Some(&self.account.subject) {
            return Err(TokenFault::Claim("sub, compared with the userinfo response,"));
        }
        // `email_verified` applies only to the address in the same response.
        if self.claims.get("email").is_some_and(|email| userinfo.get("email") != Some(email)) {
            userinfo.remove("email_verified");
        }
        for (name, value) in userinfo {
            self.claims.entry(name).or_insert(value);
        }
        Ok(())
    }
}

fn is_subject(subject: &str) -> bool {
    subject.trim() == subject && text::check(subject, 1, limits::IDENTITY).is_ok()
}

/// Verifies the ID token that a provider returned for this sign-in's authorization code. `now` is in seconds.
///
/// # Errors
/// See [`TokenFault`].
pub fn id_token(
    source: &Source,
    departure: &Departure,
    (token, keys): (&str, &KeySet),
    now: u64,
) -> Result<Vouched, TokenFault> {
    let algorithms: Vec<AssertionAlg> = source.words(idm::ALGORITHMS).filter_map(AssertionAlg::by_name).collect();
    let signed = signed_claims(token, &["", "JWT"], &algorithms, keys).ok_or(TokenFault::Signature)?;
    let claims: Map<String, Value> = serde_json::from_slice(&signed).map_err(|_| TokenFault::Claim("content"))?;
    let text = |name: &str| claims.get(name).and_then(Value::as_str);
    let time = |name: &str| claims.get(name).and_then(Value::as_f64);
    let issuer = text("iss").unwrap_or_default();
    if !accepts_issuer(source, issuer) {
        return Err(TokenFault::Issuer(one_line(issuer, 200)));
    }
    let (client, named) = (source.text(idm::CLIENT_ID), Claims::of_json(&claims));
    let audiences = named.all("aud").unwrap_or_default();
    let seconds = |at: u64| f64::from(u32::try_from(at).unwrap_or(u32::MAX));
    let (now, proved_after) = (seconds(now), departure.proved_after.map(seconds));
    let checks = [
        ("aud", audiences.iter().any(|audience| audience == client)),
        ("azp", text("azp").map_or(audiences.len() == 1, |party| party == client)),
        ("exp", time("exp").is_some_and(|ends| now < ends + LEEWAY)),
        ("iat", time("iat").is_some_and(|issued| issued <= now + LEEWAY)),
        ("nbf", time("nbf").is_none_or(|begins| begins <= now + LEEWAY)),
        ("nonce", text("nonce").is_some_and(|nonce| nonce.as_bytes().ct_eq(departure.nonce().as_bytes()).into())),
        ("auth_time", proved_after.zip(time("auth_time")).is_none_or(|(after, proved)| after <= proved + LEEWAY)),
        ("sub", text("sub").is_some_and(is_subject)),
    ];
    if let Some((claim, _)) = checks.into_iter().find(|(_, holds)| !holds) {
        return Err(TokenFault::Claim(claim));
    }
    let proofs = || ["acr", "amr"].into_iter().flat_map(|name| named.all(name).unwrap_or_default());
    let two_factors = source.words(idm::SECOND_FACTOR).any(|word| proofs().any(|proof| proof == word));
    Ok(Vouched { two_factors, ..Vouched::of_claims(source, claims).ok_or(TokenFault::Claim("sub"))? })
}
