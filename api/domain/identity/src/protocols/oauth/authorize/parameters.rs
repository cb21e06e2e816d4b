//! Parses and validates the individual parameters of an authorization request.

use super::error::AuthorizeError;
use super::pkce;
use crate::clients::client::ResponseType;
use crate::tokens::audience::{Audience, AudienceError};

/// Maximum size of a hint in bytes: the longest user name or email address. A longer hint is useless and is ignored.
const MAX_HINT_BYTES: usize = 256;

/// The response mode in which the response is sent by an HTML form post.
pub(super) const FORM_POST: &str = "form_post";

/// The decoded parameters of a request.
pub(super) struct RequestParameters<'a>(pub(super) &'a [(String, String)]);

impl<'a> RequestParameters<'a> {
    pub(super) fn get_all(&self, name: &str) -> Vec<&'a str> {
        self.0.iter().filter(|(key, _)| key == name).map(|(_, value)| value.as_str()).collect()
    }

    /// Returns a parameter's value. A parameter without a value is treated as omitted (RFC 6749 §3.1).
    pub(super) fn get(&self, name: &str) -> Option<&'a str> {
        self.get_all(name).into_iter().find(|value| !value.is_empty())
    }

    pub(super) fn is_repeated(&self, name: &str) -> bool {
        self.0.iter().filter(|(key, _)| key == name).nth(1).is_some()
    }
}

pub(super) const fn invalid_parameter(parameter: &'static str, reason: &'static str) -> AuthorizeError {
    AuthorizeError::InvalidParameter { parameter, reason }
}

/// Rejects parameters that request unsupported features and must not be silently ignored.
pub(super) fn reject_unsupported(parameters: &RequestParameters<'_>) -> Result<(), AuthorizeError> {
    if parameters.get("request_uri").is_some() {
        return Err(AuthorizeError::RequestUriNotSupported);
    }
    if parameters.get("registration").is_some() {
        return Err(AuthorizeError::RegistrationNotSupported);
    }
    if parameters.get("request").is_some() {
        return Err(AuthorizeError::RequestNotSupported);
    }
    Ok(())
}

pub(super) fn check_response_parameters(parameters: &RequestParameters<'_>) -> Result<(), AuthorizeError> {
    let response_type = parameters.get("response_type").ok_or(invalid_parameter("response_type", "missing"))?;
    if response_type != ResponseType::Code.name() {
        return Err(AuthorizeError::UnsupportedResponseType);
    }
    match parameters.get("response_mode") {
        None | Some("query" | FORM_POST) => Ok(()),
        Some(_) => Err(invalid_parameter("response_mode", "only query and form_post are supported")),
    }
}

pub(super) fn get_bounded(
    parameters: &RequestParameters<'_>,
    name: &'static str,
    max: usize,
) -> Result<Option<String>, AuthorizeError> {
    match parameters.get(name) {
        Some(value) if value.len() > max => Err(invalid_parameter(name, "too long")),
        value => Ok(value.map(str::to_owned)),
    }
}

pub(super) fn get_hint(parameters: &RequestParameters<'_>, name: &str) -> Option<String> {
    let is_usable = |value: &&str| value.len() <= MAX_HINT_BYTES && !value.chars().any(char::is_control);
    parameters.get(name).filter(is_usable).map(str::to_owned)
}

pub(super) fn parse_audience(parameters: &RequestParameters<'_>) -> Result<Audience, AuthorizeError> {
    let values_of = |name| parameters.get_all(name);
    Audience::from_params(&values_of("resource"), &values_of("aud"), &values_of("audience")).map_err(
        |error| match error {
            AudienceError::Malformed => invalid_parameter("audience", "contains a character that is not allowed"),
            other => AuthorizeError::InvalidTarget(other.to_string()),
        },
    )
}

/// Parses the PKCE challenge. Only S256 is accepted: `plain`, which an omitted method also means, gives no protection
/// against an attacker who can read the request.
pub(super) fn parse_code_challenge(parameters: &RequestParameters<'_>) -> Result<Option<String>, AuthorizeError> {
    match (parameters.get("code_challenge"), parameters.get("code_challenge_method")) {
        (None, None) => Ok(None),
        (None, Some(_)) => Err(invalid_parameter("code_challenge", "missing")),
        (Some(challenge), Some("S256")) if pkce::is_well_formed(challenge) => Ok(Some(challenge.to_owned())),
        (Some(_), Some("S256")) => {
            Err(invalid_parameter("code_challenge", "must have 43 to 128 unreserved characters"))
        }
        (Some(_), _) => Err(invalid_parameter("code_challenge_method", "must be S256")),
    }
}

pub(super) fn parse_max_age(text: &str) -> Result<u32, AuthorizeError> {
    let digits = text.len() <= 10 && text.bytes().all(|byte| byte.is_ascii_digit());
    digits.then(|| text.parse().ok()).flatten().ok_or(invalid_parameter("max_age", "must be a number of seconds"))
}
