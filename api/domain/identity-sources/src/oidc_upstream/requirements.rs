//! Passes a client's requirements on to an OpenID provider (OpenID Connect Core §3.1.2.1).

use serde_json::Value;
use woad_identity::protocols::oauth::authorize::LoginRequirements;
use woad_settings::source_setting::{self, SourceKind};

use super::metadata::ProviderMetadata;
use crate::source::SourceConfig;

/// The `claims` parameter that requests the authentication time, which is otherwise optional.
const AUTH_TIME_REQUEST: &str = r#"{"id_token":{"auth_time":{"essential":true}}}"#;

/// Returns whether a source can be asked for a second factor that Woad would accept. The `amr` value `mfa` cannot be
/// requested.
#[must_use]
pub fn can_request_mfa(source: &SourceConfig) -> bool {
    let mut accepted = source.items(source_setting::SECOND_FACTOR);
    let required_contexts: Vec<&str> = source.items(source_setting::AUTHN_CONTEXTS).collect();
    match source.kind {
        SourceKind::Oidc => accepted.any(|value| value != "mfa"),
        SourceKind::Saml => accepted.any(|class| required_contexts.is_empty() || required_contexts.contains(&class)),
        _ => false,
    }
}

fn is_listed(list: &Value, value: &str) -> bool {
    list.as_array().is_some_and(|values| values.iter().any(|listed| listed == value))
}

/// Returns the parameters of the authentication request that express the requirements.
pub(super) fn to_parameters(
    requirements: &LoginRequirements,
    source: &SourceConfig,
    metadata: &ProviderMetadata,
) -> Vec<(&'static str, String)> {
    // Providers may reject a prompt that they do not support.
    let selects_account =
        requirements.selects_account && is_listed(&metadata.prompt_values_supported, "select_account");
    let prompt = match (requirements.max_age == Some(0), selects_account) {
        (true, true) => Some("login select_account"),
        (true, false) => Some("login"),
        (false, true) => Some("select_account"),
        (false, false) => None,
    };
    // The setting also holds `amr` values, which cannot be requested.
    let is_class = |value: &&str| value.contains(':') || is_listed(&metadata.acr_values_supported, value);
    let classes: Vec<&str> = source.items(source_setting::SECOND_FACTOR).filter(is_class).collect();
    // In the request object of a federation, `claims` could not be a string.
    let requests_auth_time = metadata.claims_parameter_supported == true && metadata.trust_chain_expires_at.is_none();
    let parameters = [
        ("prompt", prompt.map(str::to_owned)),
        ("max_age", requirements.max_age.map(|seconds| seconds.to_string())),
        ("login_hint", requirements.login_hint.clone().filter(|_| !selects_account)),
        ("acr_values", (requirements.needs_mfa && !classes.is_empty()).then(|| classes.join(" "))),
        ("claims", requests_auth_time.then(|| AUTH_TIME_REQUEST.to_owned())),
    ];
    parameters.into_iter().filter_map(|(name, value)| Some((name, value?))).collect()
}
