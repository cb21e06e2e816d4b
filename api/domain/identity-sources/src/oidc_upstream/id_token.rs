//! Verifies a provider's ID token (OpenID Connect Core §3.1.3.7).

use serde_json::{Map, Value};
use subtle::ConstantTimeEq as _;
use woad_identity::authentication::session::{RECENT_SIGN_IN_MS, SamlIdpSession};
use woad_identity::clients::client::{AssertionAlg, KeySet, verify_jwt_signature};
use woad_identity::text::{self, to_single_line};
use woad_identity::users::user::{LinkedIdentity, limits};
use woad_settings::source_setting;

use super::login_state::UpstreamLoginState;
use super::metadata::is_accepted_issuer;
use crate::claims::Claims;
use crate::source::SourceConfig;

/// The allowed clock skew between the provider and Woad, in seconds.
const LEEWAY_SECONDS: f64 = 60.0;

/// An error from verifying an ID token.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum UpstreamIdTokenError {
    /// The token is not signed by one of the provider's keys with an algorithm that the settings allow.
    #[error("the ID token is not signed by a key of the provider with an algorithm listed in the algorithms setting")]
    InvalidSignature,
    /// The token comes from this unexpected issuer.
    #[error("the ID token was issued by {0}, which is neither the configured issuer nor that of a listed tenant")]
    UnexpectedIssuer(String),
    /// This claim is missing or invalid.
    #[error("the ID token's {0} is missing or wrong")]
    InvalidClaim(&'static str),
    /// A signed userinfo response cannot be verified.
    #[error("the signed userinfo response has a wrong signature, issuer or audience")]
    InvalidUserinfo,
}

/// The facts of a user's authentication at an upstream provider.
#[derive(Clone, Default)]
pub struct UpstreamAuthentication {
    /// When the user authenticated, in seconds since the Unix epoch, if the provider said so.
    pub time_secs: Option<u64>,
    /// The authentication context class; empty if the provider sent none.
    pub acr: String,
    /// Whether the provider was asked for a new sign-in.
    pub login_forced: bool,
    /// Whether the provider was asked for a second factor.
    pub mfa_requested: bool,
    /// The time by which the provider requires the session to expire, in seconds since the Unix epoch.
    pub session_expires_at: Option<u64>,
    /// The provider's ID token; empty if it issues none.
    pub id_token: String,
}

impl UpstreamAuthentication {
    /// Returns whether the provider gave no time, and asking it again would not yield one.
    pub(super) fn is_presumed_recent(&self, source: &SourceConfig) -> bool {
        self.time_secs.is_none() && (self.login_forced || source.kind == source_setting::SourceKind::OAuth2)
    }

    /// Returns whether the sign-in is recent enough for the user to add a credential.
    #[must_use]
    pub fn is_recent(&self, source: &SourceConfig, now_secs: u64) -> bool {
        match self.time_secs {
            Some(time) => now_secs.saturating_sub(time) <= RECENT_SIGN_IN_MS / 1000,
            None => self.is_presumed_recent(source) || source.text(source_setting::AUTH_TIME_ABSENT) == "now",
        }
    }
}

impl std::fmt::Debug for UpstreamAuthentication {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("UpstreamAuthentication").field("time_secs", &self.time_secs).finish_non_exhaustive()
    }
}

/// An identity that an upstream provider has authenticated.
#[derive(Clone, Debug)]
pub struct UpstreamIdentity {
    /// The user's account at the provider.
    pub account: LinkedIdentity,
    /// The provider's claims about the user.
    pub claims: Map<String, Value>,
    /// Whether the provider verified a second factor in a way that the settings accept.
    pub used_mfa: bool,
    /// All identifiers that a SAML IdP sent for the user, most persistent first. `account` is one of them. Empty for
    /// other providers.
    pub identifiers: Vec<LinkedIdentity>,
    /// The user's session at a SAML IdP.
    pub session: Option<SamlIdpSession>,
    /// How and when the user authenticated.
    pub authentication: UpstreamAuthentication,
    /// Whether profile claims may be missing because a request to the provider failed.
    pub has_partial_profile: bool,
}

impl UpstreamIdentity {
    /// Creates an identity from the user information of a provider without ID tokens, or from sample claims for a test.
    /// Returns `None` if the claims contain no valid subject.
    #[must_use]
    pub fn from_claims(source: &SourceConfig, claims: Map<String, Value>) -> Option<Self> {
        let name =
            if source.kind == source_setting::SourceKind::Oidc { "sub" } else { source.text(source_setting::ID_FROM) };
        let subject = Claims::from_json(&claims).first(name).filter(|value| is_valid_subject(value))?.to_owned();
        let claimed = claims.get("iss").and_then(Value::as_str).filter(|issuer| is_accepted_issuer(source, issuer));
        let issuer = claimed.unwrap_or(source.text(source_setting::ISSUER)).to_owned();
        let account = LinkedIdentity { kind: LinkedIdentity::OIDC, issuer, subject, ..LinkedIdentity::default() };
        Some(Self {
            account,
            claims,
            used_mfa: false,
            identifiers: Vec::new(),
            session: None,
            authentication: UpstreamAuthentication::default(),
            has_partial_profile: false,
        })
    }

    /// Adds the claims from the userinfo response that the ID token lacks.
    ///
    /// # Errors
    /// When the response is about a different subject (OpenID Connect Core §5.3.2).
    pub fn merge_userinfo(&mut self, mut userinfo: Map<String, Value>) -> Result<(), UpstreamIdTokenError> {
        if userinfo.get("sub").and_then(Value::as_str) != Some(&self.account.subject) {
            return Err(UpstreamIdTokenError::InvalidClaim("sub, compared with the userinfo response,"));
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

fn is_valid_subject(subject: &str) -> bool {
    subject.trim() == subject && text::validate(subject, 1, limits::IDENTITY).is_ok()
}

fn verify_signature(source: &SourceConfig, token: &str, keys: &KeySet) -> Option<Vec<u8>> {
    let algorithms: Vec<AssertionAlg> =
        source.items(source_setting::ALGORITHMS).filter_map(AssertionAlg::from_name).collect();
    verify_jwt_signature(token, &["", "JWT"], &algorithms, keys)
}

/// Verifies a signed userinfo response from `issuer`, and returns its claims (OpenID Connect Core §5.3.2).
///
/// # Errors
/// [`UpstreamIdTokenError::InvalidUserinfo`].
pub fn verify_userinfo(
    source: &SourceConfig,
    issuer: &str,
    token: &str,
    keys: &KeySet,
) -> Result<Map<String, Value>, UpstreamIdTokenError> {
    let is_for_client = |claims: &Map<String, Value>| {
        let claims = Claims::from_json(claims);
        claims.first("iss") == Some(issuer)
            && claims
                .get_all("aud")
                .unwrap_or_default()
                .iter()
                .any(|audience| audience == source.text(source_setting::CLIENT_ID))
    };
    verify_signature(source, token, keys)
        .and_then(|payload| serde_json::from_slice(&payload).ok())
        .filter(is_for_client)
        .ok_or(UpstreamIdTokenError::InvalidUserinfo)
}

/// Verifies the ID token that a provider returned for this sign-in's authorization code.
///
/// # Errors
/// See [`UpstreamIdTokenError`].
pub fn verify_id_token(
    source: &SourceConfig,
    login_state: &UpstreamLoginState,
    token: &str,
    keys: &KeySet,
    now_secs: u64,
) -> Result<UpstreamIdentity, UpstreamIdTokenError> {
    let signed = verify_signature(source, token, keys).ok_or(UpstreamIdTokenError::InvalidSignature)?;
    let claims: Map<String, Value> =
        serde_json::from_slice(&signed).map_err(|_| UpstreamIdTokenError::InvalidClaim("content"))?;
    let string_claim = |name: &str| claims.get(name).and_then(Value::as_str);
    let time_claim = |name: &str| claims.get(name).and_then(Value::as_f64);
    let issuer = string_claim("iss").unwrap_or_default();
    if !is_accepted_issuer(source, issuer) {
        return Err(UpstreamIdTokenError::UnexpectedIssuer(to_single_line(issuer, 200)));
    }
    let client = source.text(source_setting::CLIENT_ID);
    let claimed = Claims::from_json(&claims);
    let audiences = claimed.get_all("aud").unwrap_or_default();
    let to_float = |seconds: u64| f64::from(u32::try_from(seconds).unwrap_or(u32::MAX));
    let now_secs = to_float(now_secs);
    let min_auth_time = login_state.min_auth_time.map(to_float);
    // Some providers send the time as a string.
    let auth_time = claimed
        .first("auth_time")
        .and_then(|time| time.split('.').next()?.parse::<u64>().ok())
        .filter(|time| *time != 0 && to_float(*time) <= now_secs + LEEWAY_SECONDS);
    let checks = [
        ("aud", audiences.iter().any(|audience| audience == client)),
        ("azp", string_claim("azp").map_or(audiences.len() == 1, |party| party == client)),
        ("exp", time_claim("exp").is_some_and(|expires_at| now_secs < expires_at + LEEWAY_SECONDS)),
        ("iat", time_claim("iat").is_some_and(|issued_at| issued_at <= now_secs + LEEWAY_SECONDS)),
        ("nbf", time_claim("nbf").is_none_or(|not_before| not_before <= now_secs + LEEWAY_SECONDS)),
        (
            "nonce",
            string_claim("nonce").is_some_and(|nonce| nonce.as_bytes().ct_eq(login_state.nonce().as_bytes()).into()),
        ),
        (
            "auth_time",
            min_auth_time
                .zip(auth_time.map(to_float))
                .is_none_or(|(after, auth_time)| after <= auth_time + LEEWAY_SECONDS),
        ),
        ("sub", string_claim("sub").is_some_and(is_valid_subject)),
    ];
    if let Some((claim, _)) = checks.into_iter().find(|(_, is_valid)| !is_valid) {
        return Err(UpstreamIdTokenError::InvalidClaim(claim));
    }
    let claimed_methods = || ["acr", "amr"].into_iter().flat_map(|name| claimed.get_all(name).unwrap_or_default());
    let used_mfa =
        source.items(source_setting::SECOND_FACTOR).any(|accepted| claimed_methods().any(|method| method == accepted));
    let authentication = UpstreamAuthentication {
        time_secs: auth_time,
        acr: claimed.first("acr").unwrap_or_default().to_owned(),
        login_forced: login_state.forces_login,
        mfa_requested: login_state.mfa_requested,
        session_expires_at: None,
        id_token: token.to_owned(),
    };
    Ok(UpstreamIdentity {
        used_mfa,
        authentication,
        ..UpstreamIdentity::from_claims(source, claims).ok_or(UpstreamIdTokenError::InvalidClaim("sub"))?
    })
}
