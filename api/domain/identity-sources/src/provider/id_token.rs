//! A provider's ID token (OpenID Connect Core §3.1.3.7).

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

/// By how many seconds the provider's clock may differ from ours.
const LEEWAY: f64 = 60.0;

/// Why an ID token proves nothing.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TokenFault {
    /// No key of the provider has signed it by an algorithm that the settings name.
    #[error("the ID token is not signed by a key of the provider with one of the setting's algorithms")]
    Signature,
    /// It is of this issuer.
    #[error("the ID token is of {0}, which is not the issuer, or not that of a listed tenant")]
    Issuer(String),
    /// This claim is missing or wrong.
    #[error("the ID token's {0} is missing or wrong")]
    Claim(&'static str),
}

/// Whom a provider has vouched for.
#[derive(Clone, Debug)]
pub struct Vouched {
    /// Their account there.
    pub account: LinkedIdentity,
    /// What it says of them.
    pub claims: Map<String, Value>,
    /// Whether it has checked a second factor, and the settings believe that.
    pub two_factors: bool,
    /// All that an institute knows them by, the most lasting first; `account` is one of them. None at other providers.
    pub identifiers: Vec<LinkedIdentity>,
    /// Their session at an institute.
    pub session: Option<InstituteSession>,
}

impl Vouched {
    /// By what a provider without ID tokens tells its client, or by claims that somebody wants to try; `None`: these name nobody.
    #[must_use]
    pub fn of_claims(source: &Source, claims: Map<String, Value>) -> Option<Self> {
        let name = if source.kind == idm::Kind::Oidc { "sub" } else { source.text(idm::ID_FROM) };
        let subject = Claims::of_json(&claims).first(name).filter(|it| is_subject(it))?.to_owned();
        let named = claims.get("iss").and_then(Value::as_str).filter(|issuer| accepts_issuer(source, issuer));
        let issuer = named.unwrap_or(source.text(idm::ISSUER)).to_owned();
        let account = LinkedIdentity { kind: LinkedIdentity::OIDC, issuer, subject, ..LinkedIdentity::default() };
        Some(Self { account, claims, two_factors: false, identifiers: Vec::new(), session: None })
    }

    /// Adds what userinfo says and the ID token does not.
    ///
    /// # Errors
    /// When it is about somebody else (OpenID Connect Core §5.3.2).
    pub fn add(&mut self, mut userinfo: Map<String, Value>) -> Result<(), TokenFault> {
        if userinfo.get("sub").and_then(Value::as_str) != Some(&self.account.subject) {
            return Err(TokenFault::Claim("sub, by what userinfo says,"));
        }
        // That an address is proved holds only of the one beside which it is said.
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

/// Verifies the ID token that a provider has given for a departure's code. `now` is in seconds.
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
